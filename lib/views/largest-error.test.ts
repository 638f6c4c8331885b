import assert from "node:assert/strict";
import { test } from "node:test";
import type { Comparison } from "../measure/comparison/comparison.ts";
import { causesText, largestErrorText } from "./largest-error.ts";

const textOf = (...errors: (number | null)[]) =>
  largestErrorText(errors.map((error) => ({ error }) as Comparison));

test("the largest error says so if some points have none", () => {
  assert.equal(textOf(0.01, -0.024), "largest error is 2.4%");
  assert.equal(textOf(0.024, null), "largest error in a steady state is 2.4%");
  assert.equal(textOf(4e-14), "largest error is below 0.01%");
  assert.equal(textOf(null), undefined);
});

test("misses without an error are counted by their cause", () => {
  const miss = (state: "steady" | "unstable", more: Partial<Comparison> = {}) => ({
    state,
    comparisons: [{ verdict: "differs", error: null, unstable: null, ...more } as Comparison],
  });
  const causesOf = (...rows: ReturnType<typeof miss>[]): string =>
    causesText(
      rows,
      rows.flatMap(({ comparisons }) => comparisons),
    );
  const off = miss("steady", { error: 0.5 });
  assert.equal(
    causesOf(miss("unstable"), miss("unstable"), miss("steady", { verdict: "agrees" })),
    ", which are overloaded",
  );
  assert.equal(causesOf(off, miss("unstable", { error: 0.5 }), miss("steady")), "");
  assert.equal(
    causesOf(off, miss("unstable"), miss("steady", { unstable: "full" })),
    ", of which 1 is overloaded and 1 is overloaded only in the model",
  );
});
