/** Prediction intervals of a day, calculated by hand. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { LatencyHistogram } from "../../statistics/histogram.ts";
import { DayEstimator } from "./day-estimates.ts";
import { meanLatency } from "./day-measures.ts";
import type { Tally } from "./day-stretch.ts";
import { Layout } from "./day-totals.ts";

/** One piece with 100 requests of the same latency. */
function piece(latency: number): Tally {
  const counts = { requests: 100, answered: 100, rejected: 0, timedOut: 0, inTime: 100 };
  const latencies = LatencyHistogram.of(new Array<number>(100).fill(latency)).toJSON();
  return { pieces: [{ index: 0, seconds: 100 * latency, ...counts }], latencies, sums: {} };
}

/** Each run follows one piece, and samples one that represents nine. */
function estimatorOf(followed: readonly number[], sampled: readonly number[]): DayEstimator {
  const layout = new Layout([...followed, ...sampled].map(piece), 1);
  return new DayEstimator(
    followed.map((latency) => layout.totalsOf([piece(latency)])),
    [sampled.map((latency) => ({ totals: layout.totalsOf([piece(latency)]), weight: 9 }))],
  );
}

/** Student's t for 99% and 2 degrees of freedom. */
const T = 9.924843;

test("a followed piece adds the variance of another run to the variance of the mean", () => {
  const { mean, low } = estimatorOf([99, 100, 101], [10, 10, 10]).mean(meanLatency);
  assert.deepEqual(
    [mean.toFixed(5), (mean - low).toFixed(5)],
    ["19.00000", (T * 0.1 * Math.sqrt(1 / 3 + 1)).toFixed(5)],
  );
});

test("a sampled piece adds only the noise of the many pieces that it represents", () => {
  const { mean, low } = estimatorOf([100, 100, 100], [9, 10, 11]).mean(meanLatency);
  assert.equal((mean - low).toFixed(5), (T * 0.9 * Math.sqrt(1 / 3 + 1 / 9)).toFixed(5));
});

test("quantiles weight the pieces, and fractions allow for a burst that no run saw", () => {
  const estimator = estimatorOf([100, 100, 100], [10, 10, 10]);
  for (const [p, expected] of [
    [0.85, 10],
    [0.95, 100],
  ]) {
    const { low, high } = estimator.quantile(p);
    assert.ok(low < expected && expected < high && high < 1.01 * low, `${low} to ${high}`);
  }
  // A burst of 10 requests, 1 + 9/3 times, among 1000.
  assert.equal(estimator.fraction((totals) => totals.get("answered")).low.toFixed(5), "0.96000");
});
