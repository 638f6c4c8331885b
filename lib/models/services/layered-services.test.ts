/** Checks that `layeredServices` reduces to single queues and to Jackson networks. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../../cases.fixture.ts";
import { jackson } from "../queueing/jackson.ts";
import { mg1 } from "../queueing/mg1.ts";
import { mmc } from "../queueing/mmc.ts";
import { layeredServices } from "./layered-services.ts";

const near = (actual: number, expected: number): void =>
  assert.ok(Math.abs(actual - expected) <= 1e-9 * expected, `got ${actual}, expected ${expected}`);

test("a single service is M/M/c: with 4 workers at load 2, the probability of waiting is 4/23", () => {
  const one = { arrivalRate: 2, workTimes: [1], workers: [4], servers: [1], waits: [1], calls: [[0]] };
  const { commitLatency } = layeredServices(one);
  near(commitLatency, 1 + 4 / 23 / 2);
  near(commitLatency, mmc({ arrivalRate: 2, serviceTime: 1, servers: 4 }).responseTime);
});

test("one worker that blocks on a call is M/G/1 with the two work times combined", () => {
  const pair = { workTimes: [1, 1], workers: [1, 1e6], servers: [1, 1], waits: [1, 1] };
  const { commitLatency } = layeredServices({
    ...pair,
    arrivalRate: 0.25,
    calls: [
      [0, 1],
      [0, 0],
    ],
  });
  near(commitLatency, mg1({ arrivalRate: 0.25, serviceTime: 2, serviceScv: 0.5 }).responseTime);
});

test("services with asynchronous calls form a Jackson network", async () => {
  const rate = fc.double({ min: 0.01, max: 0.9, noNaN: true });
  const workers = fc.integer({ min: 1, max: 5 });
  await fc.assert(
    fc.property(
      rate,
      fc.tuple(workers, workers, workers),
      fc.tuple(rate, rate, rate),
      (arrivalRate, c, S) => {
        const given = { workTimes: S, workers: c, servers: [1, 1, 1], waits: [0, 0, 0] };
        const chain = [
          [0, 1, 0],
          [0, 0, 1],
          [0, 0, 0],
        ];
        const layered = layeredServices({ ...given, arrivalRate, calls: chain });
        const network = jackson({
          externalRates: [arrivalRate, 0, 0],
          serviceTimes: S,
          servers: c,
          routing: chain,
        });
        near(layered.commitLatency, network.responseTime);
      },
    ),
    { numRuns: cases(1000), seed: 5 },
  );
});

test("an async request that begins with a call waits for a worker twice", () => {
  const pair = { arrivalRate: 0.5, workTimes: [1, 2], workers: [1, 1e6], servers: [1, 1], waits: [0, 0] };
  const calls = [[0, 1], [0, 0]]; // biome-ignore format: a matrix
  // M/M/1 at 50% load waits for 1 s on average.
  near(layeredServices({ ...pair, calls }).commitLatency, 1 + 2 + 1);
  near(layeredServices({ ...pair, calls, callsFirst: [1, 0] }).commitLatency, 1 + 2 + 1 + 1);
});

test("rejects cyclic calls and lists of different lengths", () => {
  const given = { arrivalRate: 0.1, workTimes: [1, 1], workers: [1, 1], servers: [1, 1], waits: [1, 1] };
  assert.throws(
    () =>
      layeredServices({
        ...given,
        calls: [
          [0, 1],
          [1, 0],
        ],
      }),
    /calls must not form a cycle/,
  );
  assert.throws(
    () =>
      layeredServices({
        ...given,
        workers: [1],
        calls: [
          [0, 1],
          [0, 0],
        ],
      }),
    /must have as many entries as/,
  );
});
