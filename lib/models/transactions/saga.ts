/**
 * Sagas. A long transaction runs as a sequence of steps that commit separately. If a step fails,
 * compensations undo the earlier ones in reverse order.
 *
 * A saga executes either T₁ … Tₙ or T₁ … Tⱼ Cⱼ … C₁ (Garcia-Molina and Salem, "Sagas", SIGMOD 1987). The
 * means are sums over the position of the failing step.
 */
import { defineModel } from "../../formula/model.ts";
import { listInput, type Numbers, sameLength } from "../queueing/queue-symbols.ts";

/**
 * The probability that all steps succeed, and the mean times spent in steps (`forward`) and in compensations
 * (`back`).
 */
interface Run {
  readonly succeeds: number;
  readonly forward: number;
  readonly back: number;
}

function runOf(times: Numbers, failures: Numbers, compensations: Numbers): Run {
  sameLength("saga", { stepTimes: times, failureShares: failures, compensationTimes: compensations });
  let [succeeds, forward, back, toUndo] = [1, 0, 0, 0];
  for (const [i, time] of times.entries()) {
    forward += succeeds * time;
    back += succeeds * failures[i] * toUndo;
    toUndo += compensations[i];
    succeeds *= 1 - failures[i];
  }
  return { succeeds, forward, back };
}

const time = (tex: string, meaning: string) => ({ tex, dimension: "time", meaning }) as const;
const read = (tex: string, result: string, meaning: string, of: (run: Run) => number) => ({
  tex,
  arguments: ["run"],
  result,
  meaning,
  compute: of,
});

/**
 * Predicts the success rate and mean duration of a saga, and the time it spends on compensation.
 *
 * @example
 * models.saga({ stepTimes: [1, 1], failureShares: [0, 0.5], compensationTimes: [3, 3] }).sagaTime; // => 3.5
 */
export const saga = defineModel({
  id: "saga",
  title: "Sagas: time and compensation",
  cites: ["Garcia-Molina, Salem 1987"],
  assumes: [
    "steps come one after the other and fail independently; a failed one takes its whole time and leaves nothing to undo",
    "compensations never fail",
  ],
  inputs: {
    stepTimes: listInput("times", "t_{1 \\dots n}", "s", {
      dimension: "time",
      above: 0,
      meaning: "mean time of each step, in their order",
    }),
    failureShares: listInput("shares", "p_{1 \\dots n}", "1", {
      dimension: "one",
      min: 0,
      below: 1,
      meaning: "probability that each step fails",
    }),
    compensationTimes: listInput("times", "c_{1 \\dots n}", "s", {
      dimension: "time",
      min: 0,
      meaning: "mean time to undo each step",
    }),
  },
  between: { run: { tex: "\\mathcal{S}", type: "run", meaning: "sums over the step that fails" } },
  outputs: {
    commitShare: { tex: "p_c", dimension: "one", meaning: "share of the sagas whose steps all succeed" },
    sagaTime: time("T", "mean time until it has succeeded, or has been undone"),
    compensationTime: time("T_c", "the mean part of it that goes into compensation"),
    timeToSuccess: time("T_s", "mean time of all tries until one succeeds"),
  },
  functions: {
    runOf: {
      tex: "\\mathcal{S}",
      arguments: ["times", "shares", "times"],
      result: "run",
      meaning: "Π(1 − pᵢ); Σ tⱼ Π(1 − pᵢ) and Σ pⱼ Π(1 − pᵢ) Σ cᵢ, over i < j",
      compute: runOf,
    },
    successOf: read("p_c", "one", "probability of success", ({ succeeds }) => succeeds),
    forwardOf: read("T_t", "time", "mean time of the steps", ({ forward }) => forward),
    backOf: read("T_c", "time", "mean time of the compensations", ({ back }) => back),
  },
  equations: [
    "run = runOf(stepTimes, failureShares, compensationTimes)",
    "commitShare = successOf(run)",
    "compensationTime = backOf(run)",
    "sagaTime = forwardOf(run) + compensationTime",
    "timeToSuccess = sagaTime / commitShare",
  ],
});
