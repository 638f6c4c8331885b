import assert from "node:assert/strict";
import { test } from "node:test";
import { SubsetFits, subsets } from "./least-squares.ts";

const COLUMNS = [
  [1, 1, 1],
  [0, 1, 2],
  [0, 1, 4],
  [0.3, 0.4, 0.5],
  [0, 0, 0],
  [1, 1, 1.0001],
];
const fit = (chosen: number[], weights = [1, 1, 1]) =>
  new SubsetFits(COLUMNS, [1, 2, 6], weights).fit(chosen);
const rounded = (found: ReturnType<typeof fit>) =>
  found && [...found.factors, found.error].map((value) => Number(value.toFixed(9)));

test("a line and a parabola through three points have the textbook factors and errors", () => {
  assert.deepEqual(rounded(fit([1, 0])), [2.5, 0.5, 1.5]);
  assert.deepEqual(rounded(fit([0, 1, 2])), [1, -0.5, 1.5, 0]);
  assert.deepEqual(fit([]), { factors: [], error: 1 + 4 + 36 });
});

test("a weight multiplies the residual, and so counts squared", () => {
  assert.deepEqual(rounded(fit([0], [2, 1, 1])), [(4 + 2 + 6) / 6, 4 + 0 + 16]);
});

test("dependent columns have no fit at any scale, but similar ones do", () => {
  for (const weight of [1e-9, 1, 1e9]) {
    const weights = [weight, weight, weight];
    for (const chosen of [[1, 1], [0, 1, 3], [4]]) assert.equal(fit(chosen, weights), null);
    assert.notEqual(fit([0, 5], weights), null);
  }
});

test("every subset is listed once, in ascending order", () => {
  assert.deepEqual(
    [...subsets(4, 2)].map((set) => set.join("")),
    ["01", "02", "03", "12", "13", "23"],
  );
  assert.deepEqual([[...subsets(2, 0)], [...subsets(2, 3)]], [[[]], []]);
});
