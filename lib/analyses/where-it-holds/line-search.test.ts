import assert from "node:assert/strict";
import { test } from "node:test";
import { searchLine } from "./line-search.ts";

test("only open intervals are bisected, on both sides of each midpoint", async () => {
  const axis = { between: (low: number, high: number) => (high - low > 1 ? (low + high) / 2 : null) };
  const level = async (x: number) => (x < 1 ? 0 : x < 7 ? 1 : 2);
  const samples = await searchLine(axis, [16, 0, 8, 8], level, (low, high) => low < high);
  assert.deepEqual(
    samples.map(([x]) => x),
    [0, 1, 2, 4, 6, 7, 8, 16],
  );
  assert.deepEqual(
    samples.map(([, found]) => found),
    [0, 1, 1, 1, 1, 2, 2, 2],
  );
});
