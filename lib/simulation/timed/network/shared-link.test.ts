import assert from "node:assert/strict";
import { test } from "node:test";
import { SharedLink } from "./shared-link.ts";

/** The distance between two doubles from 1,024 to 2,048. */
const ULP = 2 ** -42;

/** Returns when a message ends that has some work left as a second one starts, if time advances by single doubles. */
function endInSteps(work: number): number {
  const link = new SharedLink();
  const message = link.start(0, 1500 + work, 0);
  link.start(1, 10, 1500);
  for (let step = 1; step <= 100; step++) link.finishOf(message, 1500 + step * ULP);
  return message.finishedAt;
}

test("a message ends although rounding loses each step toward its end", () => {
  assert.ok(Math.abs(endInSteps(4 * ULP) - 1500) <= 10 * ULP);
});

test("such steps do not end a message that has work left", () => {
  assert.equal(endInSteps(1e-9), Number.NaN);
});
