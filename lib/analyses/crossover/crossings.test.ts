import assert from "node:assert/strict";
import { test } from "node:test";
import { rangeAxis } from "../where-it-holds/axis.ts";
import { duelOf } from "../where-it-holds/search.fixture.ts";
import { changesIn, matchCrossings, predictedWinner, type Solved, solveModels } from "./crossings.ts";
import type { Winner } from "./duel.ts";

const match = (solved: Solved[], winners: Record<number, Winner>) =>
  matchCrossings(
    solved,
    Object.entries(winners).map(([value, winner]) => [Number(value), duelOf(winner)]),
  );
const crossing = (value: number, above: 0 | 1 = 1): Solved => ({
  value,
  low: value - 1,
  high: value + 1,
  above,
});

async function solve(winnerAt: (value: number) => Winner, isInteger = false): Promise<Solved[]> {
  const axis = rangeAxis(
    { name: "x", dimension: "one", scale: "linear" },
    [-160, 160],
    { grid: 65, refine: 2 ** 15 },
    isInteger,
  );
  return (await solveModels(axis, winnerAt, 0.1)).solved.map((one) => ({
    ...one,
    value: Number(one.value.toFixed(2)),
  }));
}

test("the lower latency or the higher capacity wins, unless they differ only by rounding", () => {
  const { POSITIVE_INFINITY: unstable } = Number;
  for (const [low, high] of [
    [1, 2],
    [1e-6, 1.000000002e-6],
    [1, unstable],
  ]) {
    assert.deepEqual([predictedWinner([low, high], false), predictedWinner([high, low], false)], [0, 1]);
    assert.deepEqual([predictedWinner([low, high], true), predictedWinner([high, low], true)], [1, 0]);
  }
  for (const pair of [
    [null, 1],
    [1, null],
    [0, 0],
    [unstable, unstable],
    [1e6, 1e6 + 7e-4],
    [-1e6, -1e6 - 7e-4],
  ])
    assert.equal(predictedWinner(pair, false), null, `${pair}`);
});

test("a change of the winner spans the ties within it", () => {
  const winners: Winner[] = [null, 0, null, 0, null, 1, 0];
  assert.deepEqual(changesIn([...winners.entries()]), [
    { low: 3, high: 5, above: 1 },
    { low: 5, high: 6, above: 0 },
  ]);
});

test("a crossing is confirmed only if both sides have the predicted winner", () => {
  for (const [old, next] of [
    [0, 1],
    [1, 0],
  ] as const) {
    const statuses = (below: Winner) =>
      [old, null, next].map(
        (beyond) =>
          match([crossing(5, next)], { 4: below, 6: beyond }).find(({ predicted }) => predicted === 5)
            ?.status,
      );
    assert.deepEqual(statuses(old), ["contradicted", "undecided", "confirmed"]);
    assert.deepEqual(statuses(null), ["contradicted", "undecided", "undecided"]);
    assert.deepEqual(statuses(next), ["contradicted", "contradicted", "contradicted"]);
  }
});

test("a predicted crossing takes the nearest simulated one in its direction, and the rest are unpredicted", () => {
  const winners = { 1: 0, 20: 1, 30: 0, 70: 1 } as const;
  assert.deepEqual(match([crossing(26)], winners), [
    { status: "unpredicted", above: 1, predicted: null, simulated: { low: 1, high: 20 } },
    { status: "unpredicted", above: 0, predicted: null, simulated: { low: 20, high: 30 } },
    { status: "undecided", above: 1, predicted: 26, simulated: { low: 30, high: 70 } },
  ]);
  assert.deepEqual(match([crossing(24)], winners)[1].simulated, { low: 1, high: 20 });
});

test("a simulated crossing is matched only once", () => {
  assert.deepEqual(
    match([crossing(5), crossing(25)], { 20: 0, 30: 1 }).map(({ simulated }) => simulated),
    [null, { low: 20, high: 30 }],
  );
});

test("a crossing is checked one margin to either side", async () => {
  assert.deepEqual(await solve((x) => (x < 42 ? 0 : 1)), [{ value: 42, low: 37.8, high: 46.2, above: 1 }]);
  assert.deepEqual(await solve((x) => (x < -42 ? 1 : 0)), [
    { value: -42, low: -46.2, high: -37.8, above: 0 },
  ]);
});

test("the margin is halved until it excludes other crossings and ties", async () => {
  const [first, , last] = await solve((x) => (x < 104 || (x > 107 && x < 112) ? 0 : 1));
  assert.deepEqual([first.low, first.high, last.low, last.high], [93.6, 106.6, 109.2, 123.2]);
  assert.equal((await solve((x) => (x < 80 ? 0 : x < 80.3 ? 1 : null)))[0].high, 80.25);
});

test("an integer crossing is the first value with the new winner, and a range of ties is split in the middle", async () => {
  assert.deepEqual(await solve((x) => (x < 3 ? 0 : 1), true), [{ value: 3, low: 2, high: 3, above: 1 }]);
  assert.equal((await solve((x) => (x < 40 ? 0 : x < 44 ? null : 1)))[0].value, 42);
});
