/** Checks response-time percentiles against special cases, means, and results from a separate simulator. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../cases.fixture.ts";
import { lognormal } from "../../core/distributions.ts";
import { joinIdleQueue } from "../balancing/join-idle-queue.ts";
import { staticSplit } from "../balancing/static-split.ts";
import { closedLoop } from "../consensus/closed-loop.ts";
import { forkJoin } from "./fork-join.ts";
import { mg1Preemptive, mg1Priority } from "./mg1-priority.ts";
import { mg1Quantiles } from "./mg1-quantiles.ts";
import { mmc } from "./mmc.ts";

const LEVELS = [0.5, 0.95, 0.99] as const;

/** Asserts that a model's percentiles match known values. */
function holds(of: (probability: number) => number, known: readonly number[], within: number): void {
  for (const [i, p] of LEVELS.entries())
    assert.ok(Math.abs(of(p) / known[i] - 1) <= within, `p${100 * p}: ${of(p)} against ${known[i]}`);
}

/** Approximates the mean of a distribution by averaging equally spaced quantiles. */
function meanBy(of: (probability: number) => number): number {
  const n = cases(20_000);
  return Array.from({ length: n }, (_, i) => of((i + 0.5) / n)).reduce((sum, value) => sum + value, 0) / n;
}

test("single-server M/M/c and an even split reduce to M/M/1, and quantiles average to the mean", () => {
  const exponential = LEVELS.map((p) => -5 * Math.log(1 - p));
  holds(
    (probability) => mmc({ arrivalRate: 0.8, serviceTime: 1, servers: 1, probability }).responseTimeQuantile,
    exponential,
    1e-9,
  );
  holds(
    (probability) =>
      staticSplit({ serviceRates: [1, 1], arrivalRate: 1.6, probability }).responseTimeQuantile,
    exponential,
    1e-9,
  );
  const shared = { arrivalRate: 2.7, serviceTime: 1, servers: 3 };
  const unequal = { serviceRates: [4, 1], arrivalRate: 4 };
  const loop = { clients: 20, serviceTime: 1, thinkTime: 10 };
  const idle = { arrivalRate: 900, serviceTime: 1, servers: 1000, dispatchers: 100 };
  for (const [mean, of] of [
    [mmc(shared).responseTime, (probability: number) => mmc({ ...shared, probability }).responseTimeQuantile],
    [
      staticSplit(unequal).responseTime,
      (probability: number) => staticSplit({ ...unequal, probability }).responseTimeQuantile,
    ],
    [
      closedLoop(loop).responseTime,
      (probability: number) => closedLoop({ ...loop, probability }).responseTimeQuantile,
    ],
    [
      joinIdleQueue(idle).responseTime,
      (probability: number) => joinIdleQueue({ ...idle, probability }).responseTimeQuantile,
    ],
  ] as const)
    assert.ok(Math.abs(meanBy(of) / mean - 1) < 1e-3, `${meanBy(of)} against ${mean}`);
});

test("fork-join percentiles are within 5% of simulations with 4 to 6 million jobs", () => {
  for (const [servers, load, ...known] of [
    [2, 0.5, 2.3013, 7.2629, 10.5089],
    [2, 0.9, 10.9208, 35.9626, 52.3154],
    [8, 0.5, 4.3111, 9.8597, 13.2574],
    [8, 0.9, 19.5612, 47.7322, 64.1345],
    [32, 0.5, 6.357, 12.3463, 15.8104],
    [32, 0.9, 28.1792, 60.5122, 80.05],
  ])
    holds(
      (probability) =>
        forkJoin({ arrivalRate: load, serviceTime: 1, servers, probability }).responseTimeQuantile,
      known,
      0.05,
    );
});

test("percentiles for lognormal service are within 2% of simulations with 20 million requests", () => {
  for (const [scv, load, ...known] of [
    [0.5, 0.5, 1.2961, 4.6745, 7.1914],
    [0.5, 0.8, 2.8273, 11.4705, 17.5452],
    [4.25, 0.5, 1.2199, 14.581, 33.1103],
    [4.25, 0.8, 5.2604, 42.5804, 78.5052],
  ])
    holds(
      (probability) =>
        mg1Quantiles({ arrivalRate: load, service: lognormal({ mean: 1, scv }), probability })
          .responseTimeQuantile,
      known,
      0.02,
    );
});

test("priority percentiles are within 2% of simulations with 8 million requests, with and without preemption", () => {
  const classes = { arrivalRates: [0.4, 0.2], serviceTimes: [1, 2] };
  for (const [model, scv, rank, ...known] of [
    [mg1Priority, 1, 1, 2.3699, 7.9479, 11.4359],
    [mg1Priority, 1, 2, 7.3001, 39.3586, 62.3486],
    [mg1Preemptive, 1, 1, 1.1555, 4.9985, 7.7031],
    [mg1Preemptive, 1, 2, 8.884, 41.4715, 64.4323],
    [mg1Priority, 4, 1, 2.74, 21.6846, 48.5691],
    [mg1Priority, 4, 2, 10.8906, 106.7387, 201.4334],
  ] as const)
    holds(
      (probability) => model({ ...classes, serviceScvs: [scv, scv], rank, probability }).responseTimeQuantile,
      known,
      0.02,
    );
  // A single class is M/M/1.
  const alone = { arrivalRates: [0.8], serviceTimes: [1], serviceScvs: [1] };
  for (const model of [mg1Priority, mg1Preemptive])
    holds(
      (probability) => model({ ...alone, probability }).responseTimeQuantile,
      LEVELS.map((p) => -5 * Math.log(1 - p)),
      1e-7,
    );
});
