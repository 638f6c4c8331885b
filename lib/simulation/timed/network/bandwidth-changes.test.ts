import assert from "node:assert/strict";
import { test } from "node:test";
import { BandwidthChanges } from "./bandwidth-changes.ts";

test("overlapping changes multiply, and the top speed counts only those that speed a link up", () => {
  const changes = new BandwidthChanges();
  changes.add(0.25, [1, 5], 0);
  changes.add(2, [3, 7], 0);
  const times = [0, 2, 4, 6, 8];
  assert.deepEqual(
    times.map((time) => changes.speedAt(time)),
    [1, 0.25, 0.5, 2, 1],
  );
  assert.deepEqual(
    times.map((time) => changes.steadyUntil(time)),
    [1, 3, 5, 7, Number.POSITIVE_INFINITY],
  );
  assert.equal(changes.topSpeed, 2);
});

test("a change that recurs holds from each start to the next end", () => {
  const changes = new BandwidthChanges();
  changes.add(0.5, [1, 2, 3, 4], 0);
  assert.deepEqual(
    [0.5, 1.5, 2.5, 3.5, 4.5].map((time) => changes.speedAt(time)),
    [1, 0.5, 1, 0.5, 1],
  );
});
