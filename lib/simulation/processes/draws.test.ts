import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { Draws } from "./draws.ts";

test("an integer between two limits, as in Python's randint, is rejected", () => {
  const draws: { integer(...given: number[]): number } = new Draws(randomStreams(1).stream("draws"));
  assert.equal(draws.integer(1), 0);
  assert.throws(() => draws.integer(1, 6), /takes one count, got 1 and 6/);
});
