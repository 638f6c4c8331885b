import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { lowestGood } from "./search.ts";

test("finds the start of a contiguous passing range from any initial guess", async () => {
  const cases = fc.tuple(fc.integer({ min: 1, max: 300 }), fc.nat(400), fc.nat(300), fc.nat(300));
  const check = async ([count, guess, from, length]: readonly number[]): Promise<void> => {
    const last = length === 0 ? count : from + length;
    const isGood = (i: number): boolean => i >= from && i <= last;
    let asked = 0;
    const found = await lowestGood(count, guess, async (i) => {
      assert.ok(i >= 0 && i < count, `tested index ${i} of ${count}`);
      asked++;
      return isGood(i);
    });
    if (found !== null) assert.ok(isGood(found) && (found === 0 || !isGood(found - 1)));
    // Doubling steps can skip a short passing range, but never one that extends to the last candidate.
    if (length === 0 && from < count) assert.equal(found, from);
    assert.ok(asked <= 4 * Math.log2(count + 1) + 4, `${asked} tests for ${count} candidates`);
  };
  await fc.assert(fc.property(cases, check), { seed: 1, numRuns: 500 });
});

test("a correct guess takes two tests", async () => {
  const asked: number[] = [];
  const found = await lowestGood(200, 10, async (i) => {
    asked.push(i);
    return i >= 10;
  });
  assert.equal(found, 10);
  assert.deepEqual(asked, [10, 9]);
});
