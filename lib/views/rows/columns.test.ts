import assert from "node:assert/strict";
import { test } from "node:test";
import { estimateIn } from "./columns.ts";

test("a number gets the interval beside it only if that interval contains it", () => {
  const beside = (low: unknown, high: unknown): unknown => estimateIn({ t: 2, tLow: low, tHigh: high }, "t");
  assert.deepEqual(beside(1, 3), { mean: 2, low: 1, high: 3 });
  for (const [low, high] of [
    [3, 4],
    [0, 1],
    [1, "3"],
    ["1", 3],
  ])
    assert.deepEqual(beside(low, high), { mean: 2 });
});
