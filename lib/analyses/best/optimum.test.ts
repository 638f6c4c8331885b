import assert from "node:assert/strict";
import { test } from "node:test";
import { betweenIn, optimumOf, withOptimum } from "./optimum.ts";
import { leadsIn } from "./trial.ts";

const triedIn = (costs: Record<number, number | null>) =>
  optimumOf(Array.from({ length: 31 }, (_, i) => (i in costs ? costs[i] : 999)))?.tried;

test("the lowest cost is tried with both neighbors, even one without a prediction, and across the range", () => {
  assert.deepEqual(triedIn({ 4: null, 5: 3 }), [0, 4, 5, 6, 10, 20, 30]);
  assert.deepEqual(triedIn({ 0: -9, 5: -5 }), [0, 1, 10, 20, 30]);
  assert.deepEqual(triedIn({ 30: 1 }), [0, 10, 20, 29, 30]);
  assert.equal(optimumOf([null, null]), undefined);
});

test("equal predictions give the first value, and the last one is tried too", () => {
  assert.deepEqual(optimumOf([9, 3, 3, 3 - 1e-12, 3, 8])?.first, 1);
  assert.deepEqual(triedIn({ 1: 3, 2: 3, 3: 3 - 1e-12, 4: 3 }), [0, 1, 2, 4, 10, 20, 30]);
});

test("the four best other values within 10% are tried", () => {
  assert.deepEqual(triedIn({ 0: 100, 3: 109, 5: 111 }), [0, 1, 3, 10, 20, 30]);
  assert.deepEqual(
    triedIn({ 0: 100, 2: 109, 3: 102, 4: 103, 5: 104, 6: 105 }),
    [0, 1, 3, 4, 5, 6, 10, 20, 30],
  );
});

test("a grid gains the optimum that lies between its values", () => {
  const grid = [0, 1000, 2000, 3000];
  const refined = (cost: (value: number) => number | null, isInteger = false) =>
    withOptimum(grid, betweenIn(0, 3000, isInteger), cost, 0.03);
  const [, cliff] = refined((value) => (value < 437 ? null : value));
  assert.ok(cliff >= 437 && cliff < 439, String(cliff));
  assert.deepEqual(
    refined((value) => Math.abs(value - 37.2) + 1, true),
    [0, 37, 1000, 2000, 3000],
  );
  for (const cost of [(value: number) => value, (value: number) => -value, () => 1, () => null])
    assert.deepEqual(refined(cost), grid);
});

test("a lead is a fraction of the preferred value's metric, and overload decides alone", () => {
  const own = { mean: 10, low: 9, high: 11 };
  const differences = [{ mean: 1.5, low: 1, high: 2 }, null, null];
  const contest = { simulated: [own, own, null, null], overloaded: [false, false, true, false], differences };
  const lost = { low: Number.NEGATIVE_INFINITY, high: Number.NEGATIVE_INFINITY };
  assert.deepEqual(leadsIn(contest, "higher"), [{ low: 0.1, high: 0.2 }, lost, null]);
  assert.deepEqual(leadsIn(contest, "lower")[0], { low: -0.2, high: -0.1 });
  const overloaded = {
    simulated: [null, own, null],
    overloaded: [true, false, true],
    differences: [null, null],
  };
  assert.deepEqual(
    leadsIn(overloaded, "lower").map((one) => one?.low),
    [Number.POSITIVE_INFINITY, undefined],
  );
});
