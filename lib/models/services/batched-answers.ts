/** Latency and capacity of an LLM inference server with continuous batching. */
import { defineModel, type NumberInput } from "../../formula/model.ts";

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
  title: "Answers of a language model in batches",
  cites: ["Yu et al. 2022, §4"],
  assumes: [
    "prompts and answers of any lengths; requests arrive at random, and chance in their number is left out",
    "all requests fit into memory and run together",
  ],
  ignores: ["cpu", "egress bandwidth", "ingress bandwidth", "jitter"],
  inputs: {
    arrivalRate: { tex: "\\lambda", dimension: "rate", min: 0, meaning: "requests per second of a server" },
    prompt: tokens("P", 850, "mean tokens of a prompt"),
    answer: tokens("L", 200, "mean tokens of an answer"),
    answerScv: {
      tex: "c^2",
      dimension: "one",
      min: 0,
      default: 1,
      meaning: "squared coefficient of variation of the answer's length",
    },
    mostRunning: tokens("N", 256, "requests that run together"),
    stepBase: { ...time("W", 0.0132, "time of a step, whatever it does"), above: 0 },
    stepRequest: time("H", 20.4e-6, "time that each request adds"),
    stepContext: time("K", 87.8e-9, "time that each token in memory adds"),
    promptToken: time("R", 40.5e-6, "time that each token of a prompt adds when it is read"),
  },
  between: {
    held: { tex: "C", dimension: "one", meaning: "mean tokens in memory of a request" },
    work: { tex: "A", dimension: "time", meaning: "time that a request adds to all its steps together" },
  },
  outputs: {
    stepTime: { tex: "s", dimension: "time", meaning: "mean time of a step, and between two tokens" },
    running: { tex: "n", dimension: "one", meaning: "mean number of requests that run" },
    firstToken: { tex: "F", dimension: "time", meaning: "mean time to the first token" },
    answerTime: { tex: "T", dimension: "time", meaning: "mean time to the whole answer" },
    utilisation: { tex: "\\rho", dimension: "one", meaning: "share of the capacity that is asked for" },
    capacity: {
      tex: "\\lambda^*",
      dimension: "rate",
      meaning: "requests per second that a server can carry",
    },
  },
  equations: [
    "held = prompt + answer * (1 + answerScv) / 2",
    "work = answer * (stepRequest + stepContext * held) + promptToken * prompt",
    "capacity = mostRunning / (answer * stepBase + mostRunning * work)",
    "utilisation = arrivalRate / capacity",
    "stepTime = stepBase / (1 - arrivalRate * work)",
    "running = arrivalRate * answer * stepTime",
    "firstToken = 1.5 * stepTime + promptToken * prompt",
    "answerTime = firstToken + (answer - 1) * stepTime",
  ],
  stable: ["utilisation < 1"],
});
