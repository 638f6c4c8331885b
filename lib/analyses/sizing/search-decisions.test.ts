import assert from "node:assert/strict";
import { test } from "node:test";
import { firstGood, lowestGood } from "./search.ts";

async function tried(count: number, guess: number, from: number, to = count): Promise<number[]> {
  const log: number[] = [];
  const found = await lowestGood(count, guess, async (index) => {
    log.push(index);
    return index >= from && index <= to;
  });
  assert.deepEqual(found, from < count ? from : null);
  return log;
}

test("every boundary is found from every guess, and no candidate is tested twice", async () => {
  for (let guess = -1; guess <= 10; guess++)
    for (let from = 0; from <= 9; from++) {
      const log = await tried(9, guess, from);
      assert.ok(new Set(log).size === log.length && log.every((index) => index >= 0 && index < 9));
    }
});

test("the search doubles its steps and then bisects", async () => {
  assert.deepEqual(await tried(100, 0, 12), [0, 1, 3, 7, 15, 11, 13, 12]);
  assert.deepEqual(await tried(100, 20, 15), [20, 19, 17, 13, 15, 14]);
});

test("the search turns downward if nothing above the guess passes", async () => {
  assert.deepEqual(await tried(10, 8, 5, 6), [8, 9, 7, 5, 4]);
  assert.deepEqual(await tried(10, 9, 0, 0), [9, 8, 6, 2, 0]);
});

test("unordered candidates are tested from the first to the last", async () => {
  assert.deepEqual(await Promise.all([0, 2, 3].map((from) => firstGood(3, async (index) => index >= from))), [
    0,
    2,
    null,
  ]);
});
