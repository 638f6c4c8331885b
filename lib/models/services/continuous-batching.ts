/** Latency and capacity of an LLM inference server with continuous batching. */

import { type DistributionSpec, distributionFrom } from "../../core/distributions.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { defineModel, type NumberInput } from "../../formula/model.ts";
import { ANY_OPERATIONS } from "../readers/coverage.ts";
import { dataOf, numbersOf, requireSystem, requireThat } from "../readers/settings.ts";
import { CLIENT_LATENCY, clientDelayOf, LOAD_INPUTS, rateOf } from "../readers/traffic.ts";

const time = (tex: string, fallback: number, meaning: string) =>
  ({ tex, dimension: "time", min: 0, default: fallback, meaning }) as const satisfies NumberInput;
const tokens = (tex: string, fallback: number, meaning: string) =>
  ({ tex, dimension: "one", min: 1, default: fallback, meaning }) as const satisfies NumberInput;

/**
 * Returns the mean numbers of running and waiting requests in a birth-death chain, whose step with n requests takes a
 * fixed time plus n times a time per request.
 *
 * @param base arrivals during the fixed part of all steps of one request
 * @param each arrivals during the time that one request adds to its steps
 */
function occupancyOf(slots: number, base: number, each: number): { running: number; waiting: number } {
  // Among the states up to n: the probability of state n, and the mean state
  let last = 1;
  let mean = 0;
  for (let n = 1; n <= slots && last > 1e-18; n++) {
    const odds = last * (base / n + each);
    last = odds / (1 + odds);
    mean += last * (n - mean);
  }
  const ratio = base / slots + each;
  const full = (last * ratio) / (1 - ratio);
  return { running: (mean + full * slots) / (1 + full), waiting: full / (1 - ratio) / (1 + full) };
}

/** Declares one of the results of `occupancyOf` as a function of the equations. */
const ofChain = (tex: string, key: "running" | "waiting") =>
  ({
    tex,
    arguments: ["one", "one", "one"],
    ranges: [{ min: 0, max: 1e6 }, { min: 0 }, { min: 0 }],
    result: "one",
    meaning: `mean number of ${key} requests, if response lengths are geometric`,
    compute: (slots: number, base: number, each: number) => occupancyOf(slots, base, each)[key],
  }) as const;

/** Reads the costs of a step. Tensor parallelism divides the GPU time, and adds two all-reduces per layer. */
function readStepCosts(
  system: SystemSpec,
): Record<"stepBase" | "stepRequest" | "stepContext" | "promptToken", number> {
  const one = numbersOf(system, "stepBase", "stepRequest", "stepContext", "promptToken");
  const { gpus } = numbersOf(system, "gpus");
  if (gpus === 1) return one;
  const split = numbersOf(
    system,
    "layers",
    "hiddenSize",
    "allReduceBandwidth",
    "allReduceLatency",
    "stepOverhead",
  );
  // In a ring, each GPU sends 2(n − 1)/n of a token's activations, which have 16 bits each.
  const perToken = (2 * split.layers * 32 * split.hiddenSize * (1 - 1 / gpus)) / split.allReduceBandwidth;
  const onGpu = Math.max(0, one.stepBase - split.stepOverhead);
  return {
    stepBase: one.stepBase - onGpu * (1 - 1 / gpus) + 2 * split.layers * split.allReduceLatency,
    stepRequest: one.stepRequest / gpus + perToken,
    stepContext: one.stepContext / gpus,
    promptToken: one.promptToken / gpus + perToken,
  };
}

/**
 * Predicts the step time, time to first token (TTFT), and capacity of an LLM server with continuous batching.
 *
 * Each running request gets one token per step. Longer steps keep more requests in the batch, which in turn
 * lengthens the steps. The model solves for the equilibrium, which exists only below the server's capacity.
 *
 * @example
 * models.batchedAnswers({ arrivalRate: 5 }).stepTime.toFixed(4); // => "0.0185"
 */
export const batchedAnswers = defineModel({
  id: "batchedAnswers",
  title: "LLM inference with continuous batching",
  cites: ["Yu et al. 2022, §4"],
  assumes: [
    "prompt and response lengths may have any distribution, and requests arrive at random",
    "the KV cache limits the batch to the number of average requests that fit, and no request is preempted",
  ],
  covers: [...ANY_OPERATIONS, "client distance", "delay of requests"],
  inputs: {
    arrivalRate: {
      tex: "\\lambda",
      dimension: "rate",
      min: 0,
      meaning: "total arrival rate over all servers",
    },
    prompt: tokens("P", 850, "mean prompt length, in tokens"),
    answer: tokens("L", 200, "mean response length, in tokens"),
    answerScv: {
      tex: "c^2",
      dimension: "one",
      min: 0,
      default: 1,
      meaning: "squared coefficient of variation of the response length",
    },
    promptScv: {
      tex: "c_P^2",
      dimension: "one",
      min: 0,
      default: 0,
      meaning: "squared coefficient of variation of the prompt length",
    },
    stepTokens: tokens("B", 1e9, "maximum number of tokens per step"),
    mostRunning: tokens("N", 256, "maximum batch size, in requests"),
    stepBase: { ...time("W", 0.0132, "fixed time per step"), above: 0 },
    stepRequest: time("H", 20.4e-6, "additional step time per request in the batch"),
    stepContext: time("K", 87.8e-9, "additional step time per token in the KV cache"),
    promptToken: time("R", 40.5e-6, "prefill time per prompt token"),
    servers: tokens("m", 1, "number of servers, which share the load evenly"),
    clientDelay: LOAD_INPUTS.clientDelay,
    overhead: time("o", 0, "round-trip time between the router and a server"),
  },
  between: {
    held: { tex: "C", dimension: "one", meaning: "mean number of KV cache tokens per running request" },
    work: {
      tex: "A",
      dimension: "time",
      meaning: "total time that one request adds to the steps in which it runs",
    },
    prefill: { tex: "\\rho_P", dimension: "one", meaning: "fraction of the time that prefills take" },
    seenStep: {
      tex: "s^*",
      dimension: "time",
      meaning: "mean length of the step during which a request arrives",
    },
    chunked: { tex: "S_P", dimension: "time", meaning: "time to prefill a prompt in steps that are full" },
    chunkedLoad: {
      tex: "\\rho_B",
      dimension: "one",
      meaning: "fraction of the time that such steps would take",
    },
    prefillTime: { tex: "T_P", dimension: "time", meaning: "mean time from admission until the first token" },
    ownRate: { tex: "\\lambda_1", dimension: "rate", meaning: "arrival rate at one server, kept above 0" },
    slotWait: { tex: "W_N", dimension: "time", meaning: "mean wait for a place in a full batch" },
  },
  outputs: {
    stepTime: {
      tex: "s",
      dimension: "time",
      meaning: "mean step time",
    },
    betweenTokens: {
      tex: "s_T",
      dimension: "time",
      meaning: "mean time between a request's tokens, which is longer, because long steps hold more requests",
    },
    running: { tex: "n", dimension: "one", meaning: "mean batch size" },
    firstToken: { tex: "F", dimension: "time", meaning: "mean time to first token (TTFT)" },
    answerTime: { tex: "T", dimension: "time", meaning: "mean time until the response is complete" },
    utilisation: {
      tex: "\\rho",
      dimension: "one",
      meaning: "fraction of the server's capacity that is used",
    },
    capacity: {
      tex: "\\lambda^*",
      dimension: "rate",
      meaning: "maximum requests per second",
    },
    clientLatency: CLIENT_LATENCY,
  },
  functions: { batched: ofChain("L_s", "running"), queued: ofChain("L_q", "waiting") },
  equations: [
    "held = prompt + answer * (1 + answerScv) / 2",
    "work = answer * (stepRequest + stepContext * held) + promptToken * prompt",
    "capacity = servers / (work + stepBase * max(answer / mostRunning, (prompt + answer) / stepTokens))",
    "utilisation = arrivalRate / capacity",
    "stepTime = stepBase / (1 - arrivalRate * work / servers)",
    "running = arrivalRate * answer * stepTime / servers",
    "prefill = arrivalRate * promptToken * prompt / servers",
    // A step prefills the prompts that arrived during the previous one, so the steps' lengths form an autoregression.
    "seenStep = stepTime + prefill * promptToken * prompt * (1 + promptScv) / (1 - prefill^2)",
    "chunked = promptToken * prompt + ((1 - prefill) * stepTime + stepContext * prompt / 2) * prompt / max(1, stepTokens - running)",
    "chunkedLoad = min(utilisation, arrivalRate * chunked / servers)",
    // Prompts that exceed the limit on tokens per step form an M/G/1 queue instead. A last chunk shares its step with the next prompt.
    "prefillTime = max(seenStep / 2 + prefill * seenStep + (1 - prefill) * stepTime + promptToken * prompt, stepTime / 2 + chunked * (1 + chunkedLoad * (1 + promptScv) / (2 * (1 - chunkedLoad)) + chunkedLoad * min(1, stepTokens / prompt) / 2))",
    "ownRate = max(arrivalRate / servers, 1e-9 * capacity)",
    "slotWait = queued(mostRunning, ownRate * answer * stepBase, ownRate * work) / ownRate * (1 + answerScv) / 2",
    "betweenTokens = (batched(mostRunning, ownRate * answer * stepBase, ownRate * work) / ownRate - promptToken * prompt) / answer",
    "firstToken = slotWait + prefillTime + overhead / 2",
    "answerTime = firstToken + (answer - 1) * betweenTokens + overhead / 2",
    "clientLatency = answerTime + clientDelay",
  ],
  stable: ["utilisation < 1"],
  reads: ["llm-serving"],
  predicts: {
    commitLatency: "answerTime",
    clientLatency: "clientLatency",
    firstToken: "firstToken",
    betweenTokens: "betweenTokens",
    capacity: "capacity",
  },
  fromSystem(system, workload) {
    const where = "batchedAnswers";
    requireSystem(where, system, ["llm-serving"], { prefixTokens: 0, questions: 0 });
    requireThat(
      where,
      dataOf<unknown[]>(system, "requests").length === 0,
      "lengths must come from distributions, not from a list of requests",
    );
    const [prompt, answer] = ["prompt", "answer"].map((name) =>
      distributionFrom(dataOf<DistributionSpec>(system, name)),
    );
    const { maxBatchSize, kvCacheTokens } = numbersOf(system, "maxBatchSize", "kvCacheTokens");
    return {
      ...numbersOf(system, "servers", "stepTokens"),
      ...readStepCosts(system),
      arrivalRate: rateOf(where, workload),
      clientDelay: clientDelayOf(where, system, workload),
      overhead: longestRtt(system.network, "nodes"),
      prompt: prompt.mean,
      promptScv: prompt.scv,
      answer: answer.mean,
      answerScv: answer.scv,
      // The KV cache limits the batch too.
      mostRunning: Math.min(
        maxBatchSize,
        kvCacheTokens / (prompt.mean + (answer.mean * (1 + answer.scv)) / 2),
      ),
    };
  },
});
