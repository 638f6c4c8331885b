import assert from "node:assert/strict";
import { test } from "node:test";
import { type LoadSample, type Pool, profileOf } from "./load-watch.ts";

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
