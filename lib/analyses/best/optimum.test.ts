import assert from "node:assert/strict";
import { test } from "node:test";
import { mayHideOptimum, optimumOf, statusOf } from "./optimum.ts";
import { leadsIn } from "./trial.ts";

test("the lowest cost is tried with both neighbors, even one without a prediction", () => {
  assert.deepEqual(optimumOf([9, 5, 3, 4, 8]), { first: 2, last: 2, tried: [1, 2, 3] });
  assert.deepEqual(optimumOf([null, 3, 4, 8]), { first: 1, last: 1, tried: [0, 1, 2] });
  assert.deepEqual(optimumOf([-9, -5, -3]), { first: 0, last: 0, tried: [0, 1] });
  assert.deepEqual(optimumOf([3, 2, 1])?.tried, [1, 2]);
  assert.equal(optimumOf([null, null]), undefined);
});

test("equal predictions give the first value, and the last one is tried too", () => {
  assert.deepEqual(optimumOf([9, 3, 3, 3 - 1e-12, 3, 8]), { first: 1, last: 4, tried: [0, 1, 2, 4] });
});

test("the four best other values within 10% are tried", () => {
  assert.deepEqual(optimumOf([109, 150, 105, 150, 100, 150, 111])?.tried, [0, 2, 3, 4, 5]);
  assert.deepEqual(optimumOf([100, 101, 109, 102, 103, 104, 105])?.tried, [0, 1, 3, 4, 5, 6]);
  assert.deepEqual(optimumOf([100, 100, 100, 105])?.tried, [0, 1, 2, 3]);
});

test("a value is confirmed only if no lead can exceed the tolerance", () => {
  const lead = (low: number, high: number) => ({ low, high });
  assert.equal(statusOf([lead(-0.2, -0.1), lead(0.01, 0.03)], 0.03), "confirmed");
  assert.equal(statusOf([lead(-0.2, -0.1), lead(0.03, 0.04)], 0.03), "undecided");
  assert.equal(statusOf([null, lead(0.031, 0.04)], 0.03), "contradicted");
  assert.equal(statusOf([null, lead(-0.2, -0.1)], 0.03), "undecided");
  assert.equal(statusOf([], 0.03), "undecided");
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

test("a formula that misranks the simulated values may hide one that it puts near the best", () => {
  const hides = (second: number, untried: number): boolean =>
    mayHideOptimum(
      [100, 110, untried],
      0,
      new Map([
        [0, 200],
        [1, second],
      ]),
      0.03,
    );
  assert.deepEqual(
    [hides(200, 119), hides(200, 121), hides(216, 101), hides(242, 119)],
    [true, false, false, true],
  );
});
