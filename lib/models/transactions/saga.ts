/**
 * Sagas. A long transaction runs as a sequence of steps that commit separately. If a step fails,
 * compensations undo the earlier steps in reverse order.
 *
 * A saga executes either T₁ … Tₙ or T₁ … Tⱼ Cⱼ … C₁ (Garcia-Molina and Salem, "Sagas", SIGMOD 1987). Mean
 * times are computed by summing over the possible positions of the failing step.
 */

import { defineModel } from "../../formula/model.ts";
import { SUMS } from "../queueing/closed-symbols.ts";
import { listInput, type Numbers, sameLength } from "../queueing/queue-symbols.ts";
import { TRAFFIC_FEATURES } from "../readers/coverage.ts";
import { numbersOf, requireSystem } from "../readers/settings.ts";
import {
  CLIENT_LATENCY,
  clusterOf,
  firstNodes,
  LOAD_INPUTS,
  loadOf,
  MESSAGE_LOAD,
  MESSAGE_WAIT,
  Traffic,
} from "../readers/traffic.ts";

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
  let succeeds = 1;
  let forward = 0;
  let back = 0;
  let toUndo = 0;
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
  title: "Saga duration and compensation cost",
  cites: ["Garcia-Molina, Salem 1987"],
  assumes: [
    "steps run in sequence and fail independently, and a failed step takes its full time but needs no compensation itself",
    "compensations never fail",
  ],
  inputs: {
    stepTimes: listInput("times", "t_{1 \\dots n}", "s", {
      dimension: "time",
      above: 0,
      meaning: "mean duration of each step, in order",
    }),
    failureShares: listInput("shares", "p_{1 \\dots n}", "1", {
      dimension: "one",
      min: 0,
      below: 1,
      meaning: "failure probability of each step",
    }),
    compensationTimes: listInput("times", "c_{1 \\dots n}", "s", {
      dimension: "time",
      min: 0,
      meaning: "mean duration of each step's compensation",
    }),
    ...LOAD_INPUTS,
  },
  between: {
    run: {
      tex: "\\mathcal{S}",
      type: "run",
      meaning: "success probability and mean times of one run of the saga",
    },
  },
  outputs: {
    commitShare: { tex: "p_c", dimension: "one", meaning: "fraction of sagas in which all steps succeed" },
    sagaTime: time("T", "mean time until the saga has either completed or been fully compensated"),
    compensationTime: time("T_c", "mean time spent on compensation per saga"),
    timeToSuccess: time("T_s", "mean time until success, if a failed saga is retried from the start"),
    compensatedShare: { tex: "p_a", dimension: "one", meaning: "fraction of sagas that are compensated" },
    commitLatency: time("L", "mean latency of a saga that succeeds"),
    clientLatency: CLIENT_LATENCY,
    throughput: { tex: "X", dimension: "rate", meaning: "successful sagas per second" },
    messageLoad: MESSAGE_LOAD,
  },
  functions: {
    runOf: {
      tex: "\\mathcal{S}",
      arguments: ["times", "shares", "times"],
      result: "run",
      meaning:
        "computes the success probability Π(1 − pᵢ), the mean time in steps Σ tⱼ Π(1 − pᵢ), and the mean time in compensations Σ pⱼ Π(1 − pᵢ) Σ cᵢ. In the two times, j ranges over all steps, and i over the steps before j",
      compute: runOf,
    },
    successOf: read("p_c", "one", "probability of success", ({ succeeds }) => succeeds),
    forwardOf: read("T_t", "time", "mean time spent in steps", ({ forward }) => forward),
    backOf: read("T_c", "time", "mean time spent in compensations", ({ back }) => back),
    total: { ...SUMS.sum, meaning: "sum over the steps" },
  },
  equations: [
    "run = runOf(stepTimes, failureShares, compensationTimes)",
    "commitShare = successOf(run)",
    "compensationTime = backOf(run)",
    "sagaTime = forwardOf(run) + compensationTime",
    "timeToSuccess = sagaTime / commitShare",
    "compensatedShare = 1 - commitShare",
    "throughput = arrivalRate * commitShare",
    "messageLoad = arrivalRate * messageTime",
    `commitLatency = total(stepTimes) + ${MESSAGE_WAIT}`,
    "clientLatency = commitLatency + clientDelay",
  ],
  stable: ["messageLoad < 1"],
  loads: ["messageLoad"],
  covers: [...TRAFFIC_FEATURES, "disk", "reads"],
  reads: ["saga"],
  fromSystem(system, workload) {
    requireSystem("saga", system, ["saga"]);
    const { services, stepTime, compensationTime, failureShare } = numbersOf(
      system,
      "services",
      "stepTime",
      "compensationTime",
      "failureShare",
    );
    const traffic = new Traffic(clusterOf("saga", system, workload));
    const reaches = (step: number): number => (1 - failureShare) ** step;
    const trips = firstNodes(services).map(() => traffic.cluster.fsync);
    const coordination = traffic.serve((node, share) => {
      // A service is called for its step, and again if a later step fails.
      for (const i of trips.keys())
        trips[i] += share * traffic.call(node, i, share * (reaches(i) + reaches(i + 1) - reaches(services)));
      return 2 * traffic.cluster.fsync;
    });
    return {
      ...loadOf("saga", system, workload, traffic),
      stepTimes: trips.map((trip) => stepTime + trip + coordination / services),
      compensationTimes: trips.map((trip) => compensationTime + trip),
      failureShares: trips.map(() => failureShare),
    };
  },
});
