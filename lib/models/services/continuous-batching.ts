/** Latency and capacity of an LLM inference server with continuous batching. */

import { type DistributionSpec, distributionFrom } from "../../core/distributions.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { defineModel, type NumberInput } from "../../formula/model.ts";
import { ANY_OPERATIONS } from "../readers/coverage.ts";
import { dataOf, numbersOf, requireSystem, requireThat } from "../readers/settings.ts";
import { CLIENT_LATENCY, clientDelayOf, LOAD_INPUTS, rateOf } from "../readers/traffic.ts";

const time = (tex: string, fallback: number, meaning: string) =>
  ({ tex, dimension: "time", min: 0, default: fallback, meaning }) as const satisfies NumberInput;
const tokens = (tex: string, fallback: number, meaning: string) =>
  ({ tex, dimension: "one", min: 1, default: fallback, meaning }) as const satisfies NumberInput;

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
    "prompt and response lengths may have any distribution, requests arrive at random, and fluctuations in the batch size are ignored",
    "all requests fit in the KV cache and run in one batch",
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
  },
  outputs: {
    stepTime: {
      tex: "s",
      dimension: "time",
      meaning: "mean step time, which is also the time between output tokens",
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
  equations: [
    "held = prompt + answer * (1 + answerScv) / 2",
    "work = answer * (stepRequest + stepContext * held) + promptToken * prompt",
    "capacity = servers * mostRunning / (answer * stepBase + mostRunning * work)",
    "utilisation = arrivalRate / capacity",
    "stepTime = stepBase / (1 - arrivalRate * work / servers)",
    "running = arrivalRate * answer * stepTime / servers",
    "firstToken = 1.5 * stepTime + promptToken * prompt + overhead / 2",
    "answerTime = firstToken + (answer - 1) * stepTime + overhead / 2",
    "clientLatency = answerTime + clientDelay",
  ],
  stable: ["utilisation < 1"],
  reads: ["llm-serving"],
  predicts: {
    commitLatency: "answerTime",
    clientLatency: "clientLatency",
    betweenTokens: "stepTime",
    capacity: "capacity",
  },
  fromSystem(system, workload) {
    const where = "batchedAnswers";
    requireSystem(where, system, ["llm-serving"], { gpus: 1, prefixTokens: 0, questions: 0 });
    requireThat(
      where,
      dataOf<unknown[]>(system, "requests").length === 0,
      "lengths must come from distributions, not from a list of requests",
    );
    const [prompt, answer] = ["prompt", "answer"].map((name) =>
      distributionFrom(dataOf<DistributionSpec>(system, name)),
    );
    const { mostRunning, memory } = numbersOf(system, "mostRunning", "memory");
    return {
      ...numbersOf(system, "servers", "stepBase", "stepRequest", "stepContext", "promptToken"),
      arrivalRate: rateOf(where, workload),
      clientDelay: clientDelayOf(where, system, workload),
      overhead: longestRtt(system.network, "nodes"),
      prompt: prompt.mean,
      answer: answer.mean,
      answerScv: answer.scv,
      // The KV cache limits the batch too.
      mostRunning: Math.min(mostRunning, memory / (prompt.mean + (answer.mean * (1 + answer.scv)) / 2)),
    };
  },
});
