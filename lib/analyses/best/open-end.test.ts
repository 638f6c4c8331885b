import assert from "node:assert/strict";
import { test } from "node:test";
import { openEndOf, optimumIn, reachOf } from "./open-end.ts";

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

test("a range grows as far as the system accepts, unless the count adds nodes", () => {
  const endWith = (nodesAt: (value: number) => number) =>
    openEndOf([1, 2, 3], (value) => value <= 7, nodesAt);
  const end = endWith(() => 5);
  assert.deepEqual([[3, 6, 7].map(end.above), end.ceiling], [[6, 7, undefined], 4096]);
  assert.equal(endWith((value) => 3 * value).ceiling, 3);
});

test("a formula that is best at an open end needs a wider range, or prefers the value where it levels off", () => {
  const values = [1, 2, 3, 4];
  const steep = (value: number): number => 1 + 4 / value;
  assert.equal(optimumIn(values, END, steep, 0.03).needed, 512);
  assert.equal(optimumIn(values, undefined, steep, 0.03).needed, undefined);
  const { optimum, needed } = optimumIn(values, END, (value) => 1 + 0.01 / value, 0.03);
  assert.deepEqual([optimum?.first, optimum?.last, needed], [1, 3, undefined]);
});
