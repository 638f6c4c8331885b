import assert from "node:assert/strict";
import { test } from "node:test";
import { crossFitted } from "../../core/math/peers.ts";
import { busiestOver, type LoadSample, type Pool, profileOf } from "./load-watch.ts";

/** Returns the pool of CPUs that keep these utilizations from 2 s to 6 s, after 1 s of earlier work. */
function poolOf(utilizations: readonly number[]): Pool | undefined {
  const samples = [2, 4, 5, 6].map(
    (time): LoadSample => ({
      time,
      open: {},
      readings: utilizations.map((one, node) => ({
        name: "CPU",
        node,
        waiting: 0,
        busy: 1 + one * (time - 2),
      })),
    }),
  );
  return profileOf(samples, { latency: [], lost: [] }, () => null).resources[0].pool;
}

const equal = (count: number, utilization: number): number[] => Array(count).fill(utilization);

test("eight busy resources of a kind are a pool, and idle ones do not count", () => {
  assert.deepEqual(poolOf([...equal(8, 0.5), ...equal(20, 0)]), { size: 8, utilization: 0.5 });
  assert.equal(poolOf([...equal(7, 0.5), ...equal(20, 0)]), undefined);
});

test("a pool weights its resources by their work", () => {
  // The utilizations add up to 8, and their squares to 5.
  assert.deepEqual(poolOf([...equal(8, 0.75), ...equal(8, 0.25)]), { size: 13, utilization: 5 / 8 });
  assert.equal(poolOf([1, ...equal(50, 0.02)]), undefined);
});

test("work that is booked ahead cannot raise a pool above 100%", () => {
  assert.equal(poolOf(equal(8, 1.5))?.utilization, 1);
});

test("the work counts as moved if the halves differ by six deviations, or by more among many rivals", () => {
  const hasMoved = (low: number, rivals: number, requests: number): boolean => {
    const rest = [...equal(rivals - 2, 0.5), 0.3];
    return crossFitted([1, low, ...rest], [low, 1, ...rest], requests)[0] === 1;
  };
  // With 900 requests for each rival and half, a root has a relative deviation of 1/60, and (1 − 6/60)² = 0.81.
  assert.deepEqual([hasMoved(0.805, 2, 3600), hasMoved(0.815, 2, 3600)], [true, false]);
  // 80 rivals need two more deviations, each of 1/80 with 1,600 requests.
  assert.deepEqual([hasMoved(0.805, 80, 256_000), hasMoved(0.815, 80, 256_000)], [true, false]);
  assert.deepEqual([hasMoved(0.49, 2, 0), hasMoved(0.51, 2, 0)], [true, false]);
});

test("a run is brief if more than 20 rivals each get under ten times the requests that their queues remember", () => {
  const over = (utilizations: readonly number[], requests: number): ReturnType<typeof busiestOver> => {
    const samples = [0, 1, 4].map((time) => ({
      time,
      readings: utilizations.map((one, node) => ({ name: "CPU", node, waiting: 0, busy: one * time })),
    }));
    return busiestOver(samples, requests);
  };
  // At ρ = 1/2, a queue remembers 1 + 4ρ/(1 − ρ)² = 9 requests.
  const isBrief = (rivals: number, requests: number): boolean =>
    over([...equal(rivals, 0.5), 0.2], requests).peers.isBrief === true;
  assert.deepEqual(
    [isBrief(21, 21 * 180 - 1), isBrief(21, 21 * 180), isBrief(20, 9), isBrief(21, 0)],
    [true, false, false, false],
  );
  const { busiest, peers, most } = over([0.25, 0.5], 1000);
  assert.deepEqual(
    [busiest, peers.first, peers.second, most?.node],
    [0.5, [0.125, 0.0625], [0.375, 0.1875], 1],
  );
});
