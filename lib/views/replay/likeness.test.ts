import assert from "node:assert/strict";
import { test } from "node:test";
import { likenessOf } from "./likeness.ts";

/** Compares runs with a row of 4 runs whose mean is 10, between 9 and 11. */
function likeness(values: readonly number[]): string {
  const row = { replications: 4, measures: { size: { mean: 10, low: 9, high: 11 } } };
  return likenessOf(row as never, values.map((size) => ({ ok: 0, own: { size }, tallies: {} })) as never);
}

test("repeated runs confirm a row by its mean, and refute it only outside its interval", () => {
  const all = [10, 10.5, 12, 8].map((mean) => likeness([mean - 1, mean, mean, mean + 1]));
  assert.deepEqual(all, ["same", "unknown", "different", "different"]);
});

test("some of the runs refute a row only beyond their own uncertainty", () => {
  assert.deepEqual([likeness([11, 12, 13]), likeness([11.999, 12, 12.001])], ["unknown", "different"]);
});
