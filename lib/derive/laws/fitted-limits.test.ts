import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { count, FINDER, finderFor, roughly } from "../structures.fixture.ts";
import { ZERO } from "./fitted-counts.ts";

const MANY = finderFor(5, 3, 4, 6, 7, 8, 9, 10, 12, 13);
const find = (at: (n: number) => number, error = 0, finder = MANY) =>
  finder.find(finder.shapes.map(({ nodes }) => ({ value: at(nodes), error })));

slow("a count is zero within rounding plus three standard errors", () => {
  assert.deepEqual([find(() => 0.003), find(() => -0.3, 0.1)], [ZERO, ZERO]);
  assert.deepEqual(
    [find(() => 0.005), find(() => -0.32, 0.1, FINDER)].map(({ parts }) => parts.length),
    [1, 1],
  );
});

test("exact factors are multiples of a half, and must fit within about 1.6 standard errors", () => {
  assert.deepEqual(
    find((n) => 1.5 * n),
    count({ nodes: 1.5 }),
  );
  const few = finderFor(3, 5, 9, 17);
  assert.deepEqual(
    [find(() => 7.055, 0.032, few), find(() => 7.06, 0.032, few)],
    [count({ 1: 7 }), roughly(7.06)],
  );
});

test("two exact terms need six shapes, and three need ten shapes without noise", () => {
  const firstOf = (shapes: number) => finderFor(...MANY.shapes.slice(0, shapes).map(({ nodes }) => nodes));
  const two = (n: number) => 7 * n + 30;
  const three = (n: number) => two(n) + 11 * Math.floor(n / 2);
  assert.deepEqual(
    [5, 6].map((shapes) => find(two, 0, firstOf(shapes)).isExact),
    [false, true],
  );
  assert.deepEqual(
    [find(three, 0, firstOf(9)), find(three, 0.01), find(three)].map(({ isExact }) => isExact),
    [false, false, true],
  );
});

test("unusual terms are not trusted in noisy counts or in a difference", () => {
  const faults = (n: number) => 9 * Math.floor((n - 1) / 3);
  assert.equal(find(faults, 0.01).isExact, false);
  assert.deepEqual(
    [1, -1].map((sign) => find((n) => n * (n - 1) + sign * faults(n), 0, FINDER).isExact),
    [true, false],
  );
});

test("a count that holds at the user's size and at five sizes from 8 on is kept as approximate", () => {
  const except = (size: number, finder = MANY) => find((n) => (n === size ? 40.3 : 2 * n), 0, finder);
  const expected = { ...count({ nodes: 2 }), isExact: false };
  assert.deepEqual(except(7), expected);
  for (const other of [except(5), except(8), except(7, finderFor(5, 7, 8, 9, 10, 12))])
    assert.notDeepEqual(other, expected);
});

slow(
  "an approximation is short, favors the user's size, and does not turn negative in larger clusters",
  () => {
    assert.deepEqual(find((n) => 1.234 * n).parts, [{ factor: 1.23, term: "nodes" }]);
    assert.deepEqual(find((n) => 1.23 * (n - 1) + 7.7).parts, [
      { factor: 1.23, term: "nodes - 1" },
      { factor: 7.7, term: "1" },
    ]);
    // The weights are 4/(4 + 2) for the first size and 1/(8 + 2) for the two others.
    const own = find((n) => (n === 9 ? 4 : 8), 0, finderFor(9, 3, 30));
    near(own.parts[0].factor, ((4 * 4) / 9 + 8 * 0.02) / (4 / 9 + 0.02), 0.002);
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
  assert.deepEqual(FINDER.difference(count({ nodes: 1, 1: 2 }), roughly(2)), { ...nodes, isExact: false });
  assert.deepEqual(FINDER.difference(roughly(5), count({ 1: 2 })), roughly(3));
  assert.deepEqual(
    [3.003, 3.005].map((value) => FINDER.isAtMost(roughly(value), nodes)),
    [true, false],
  );
});

test("among equal counts, a whole factor is preferred to a half", () => {
  assert.deepEqual(
    find((n) => n / 2, 0, finderFor(4, 6, 8, 10)),
    count({ "floor(nodes / 2)": 1 }),
  );
});
