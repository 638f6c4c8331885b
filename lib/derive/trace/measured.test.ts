import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { blockMean, meanOf } from "./measured.ts";

test("a mean has a standard error only if several values differ at random", () => {
  assert.deepEqual(
    [meanOf([1, 3], false), meanOf([4], true)],
    [
      { value: 2, error: 0 },
      { value: 4, error: 0 },
    ],
  );
  near(meanOf([1, 5], true).error, 2);
});

test("from a hundred values on, the error comes from eight blocks, in which turns cancel out", () => {
  const turns = (length: number) => Array.from({ length }, (_, i) => i % 2);
  near(blockMean(turns(96), true).error, 0.5 / Math.sqrt(95));
  assert.deepEqual(blockMean(turns(112), true), { value: 0.5, error: 0 });
  near(
    blockMean(
      turns(112).sort((a, b) => a - b),
      true,
    ).error,
    0.5 / Math.sqrt(7),
  );
});
