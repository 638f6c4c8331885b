import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { approximate, isMarked, isZero, type Term, textOf, valueAt, ZERO } from "../algebra/terms.ts";
import { count, FINDER, finderFor, roughly } from "../structures.fixture.ts";

const MANY = finderFor(5, 3, 4, 6, 7, 8, 9, 10, 12, 13);
const find = (at: (n: number) => number, error = 0, finder = MANY) =>
  finder.find(finder.shapes.map(({ nodes }) => ({ value: at(nodes), error })));

slow("a count is zero within rounding plus three standard errors", () => {
  assert.deepEqual([find(() => 0.003), find(() => -0.3, 0.1)], [ZERO, ZERO]);
  assert.deepEqual([find(() => 0.005), find(() => -0.32, 0.1, FINDER)].map(isZero), [false, false]);
});

test("exact factors are multiples of a half, and must fit within about 1.6 standard errors", () => {
  assert.deepEqual(
    find((n) => 1.5 * n),
    count({ nodes: 1.5 }),
  );
  const few = finderFor(3, 5, 9, 17);
  assert.deepEqual(
    [find(() => 7.05, 0.032, few), find(() => 7.06, 0.032, few)],
    [count({ 1: 7 }), roughly(7.06)],
  );
});

test("a count with two growing terms, or with one stray value, is a fit", () => {
  assert.ok(isMarked(find((n) => 7 * n + 30 + 11 * Math.floor(n / 2))));
  assert.ok(isMarked(find((n) => (n === 7 ? 40.3 : 2 * n))));
});

test("a count may be a whole number of its unit, unless it is noisy", () => {
  const headers = (error: number): Term =>
    MANY.find(
      MANY.shapes.map(({ nodes }) => ({ value: 1.125 * nodes, error })),
      1 / 64,
    );
  assert.deepEqual([headers(0), headers(0.01)].map(textOf), ["9 * nodes / 8", "≈(1.13 * nodes)"]);
});

slow(
  "an approximation is short, favors the user's size, and does not turn negative in larger clusters",
  () => {
    assert.equal(textOf(find((n) => 1.234 * n)), "≈(1.23 * nodes)");
    assert.equal(textOf(find((n) => 1.23 * (n - 1) + 7.7)), "≈(1.23 * nodes + 6.47)");
    // The weights are 4/(4 + 2) for the first size and 1/(8 + 2) for the two others.
    const own = find((n) => (n === 9 ? 4 : 8), 0, finderFor(9, 3, 30));
    near(valueAt(own, {}), ((4 * 4) / 9 + 8 * 0.02) / (4 / 9 + 0.02), 0.002);
    assert.ok(
      MANY.at(
        find((n) => 50.3 - 1.1 * n),
        { nodes: 52 },
      ) >= 0,
    );
    near(
      MANY.at(
        find((n) => 7.7 - 1.1 * n),
        { nodes: 52 },
      ),
      -49.5,
      0.01,
    );
  },
);

test("a difference is exact only if both counts are, and an order must hold at every shape", () => {
  const nodes = count({ nodes: 1 });
  assert.deepEqual(FINDER.difference(nodes, count({ "nodes - 1": 1 })), count({ 1: 1 }));
  assert.deepEqual(FINDER.difference(count({ nodes: 1, 1: 2 }), roughly(2)), approximate(nodes));
  assert.deepEqual(FINDER.difference(roughly(5), count({ 1: 2 })), roughly(3));
  assert.deepEqual(
    [3.003, 3.005].map((value) => FINDER.isAtMost(roughly(value), nodes)),
    [true, false],
  );
});
