import assert from "node:assert/strict";
import { test } from "node:test";
import type { Comparison } from "../measure/comparison/comparison.ts";
import { largestErrorText } from "./largest-error.ts";

const textOf = (...errors: (number | null)[]) =>
  largestErrorText(errors.map((error) => ({ error }) as Comparison));

test("the largest error says so if some points have none", () => {
  assert.equal(textOf(0.01, -0.024), "largest error is 2.4%");
  assert.equal(textOf(0.024, null), "largest error in a steady state is 2.4%");
  assert.equal(textOf(4e-14), "largest error is below 0.01%");
  assert.equal(textOf(null), undefined);
});
