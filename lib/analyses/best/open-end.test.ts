import assert from "node:assert/strict";
import { test } from "node:test";
import { reachOf } from "./open-end.ts";

const END = { above: (value: number) => 2 * value, ceiling: 4096 };
const reach = (costAt: (value: number) => number | null, end = END) =>
  reachOf([1, 2, 3, 4], end, costAt, 0.03);

test("a range ends one doubling after the formula has leveled off, or has its optimum", () => {
  assert.deepEqual(
    reach((value) => 1 + 4 / value),
    { enough: 256, highest: 512 },
  );
  assert.deepEqual(
    reach((value) => (value > 64 ? null : value / 16 + 16 / value)),
    { enough: 16, highest: 32 },
  );
  assert.deepEqual(
    reach((value) => 1 + 0.01 / value),
    { enough: 2, highest: 4 },
  );
});

test("a slow but steady gain leads to the ceiling", () => {
  assert.deepEqual(
    reach((value) => -1000 - value),
    { enough: 4096, highest: 4096 },
  );
});
