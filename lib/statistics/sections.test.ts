import assert from "node:assert/strict";
import { test } from "node:test";
import { LatencyHistogram } from "./histogram.ts";
import { sectionedQuantile } from "./quantiles.ts";

const range = (first: number, last: number): number[] =>
  Array.from({ length: last - first + 1 }, (_, i) => first + i);

test("the confidence interval of a quantile over three runs has two degrees of freedom", () => {
  // The runs hold 1 to 300 between them, and have 40%, 50%, and 60% of their values above the median.
  const runs = [
    [...range(91, 150), ...range(151, 190)],
    [...range(41, 90), ...range(191, 240)],
    [...range(1, 40), ...range(241, 300)],
  ].map((values) => LatencyHistogram.of(values));
  const { low, mean, high } = sectionedQuantile(runs, 0.5);
  // The margin is t₂ · 0.1/√3 = 4.303 · 0.0577 = 0.2484, so the ranks are ⌈300 · (0.5 ± 0.2484)⌉.
  assert.deepEqual([low, mean, high].map(Math.round), [76, 150, 225]);
});

test("skewed fractions widen the confidence interval of a quantile on the side of their long tail", () => {
  // The runs hold 1 to 500 between them, and have 45%, 45%, 45%, 45%, and 70% of their values above the median.
  const above = [45, 45, 45, 45, 70];
  const small = range(1, 250).reverse();
  const large = range(251, 500);
  const runs = above.map((count) => [...small.splice(0, 100 - count), ...large.splice(0, count)]);
  const boundsOf = (lists: readonly number[][]): number[] => {
    const { low, high } = sectionedQuantile(
      lists.map((values) => LatencyHistogram.of(values)),
      0.5,
    );
    return [low, high].map(Math.floor);
  };
  // The standard error is 0.05, and the skewness √5 adds (2 · 1.96² + 1)/6 = 1.447 to t₄ = 2.776.
  // The ranks are ⌈500 · (0.5 − 0.1388)⌉ and ⌈500 · (0.5 + 0.2112)⌉.
  assert.deepEqual(boundsOf(runs), [181, 356]);
  // In the mirror image, the median itself counts toward the first run's 55%, which adds one rank on each side.
  assert.deepEqual(boundsOf(runs.map((values) => values.map((value) => 501 - value))), [144, 321]);
});
