/** Checks a day's prediction intervals against values calculated by hand. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { LatencyHistogram } from "../../statistics/histogram.ts";
import { DayEstimator } from "./estimates.ts";
import { meanLatency } from "./measures.ts";
import type { Tally } from "./stretch.ts";
import { Layout } from "./totals.ts";

/** Returns the tally of one piece with 100 requests, all with the same latency. */
function piece(latency: number): Tally {
  const counts = { requests: 100, answered: 100, rejected: 0, timedOut: 0, inTime: 100 };
  const latencies = LatencyHistogram.of(new Array<number>(100).fill(latency)).toJSON();
  return { pieces: [{ index: 0, seconds: 100 * latency, ...counts }], latencies, sums: {} };
}

/** Builds an estimator in which each run simulates one required piece and samples one of nine others. */
function estimatorOf(followed: readonly number[], sampled: readonly number[]): DayEstimator {
  const layout = new Layout([...followed, ...sampled].map(piece), 1);
  return new DayEstimator(
    followed.map((latency) => layout.totalsOf([piece(latency)])),
    [sampled.map((latency) => ({ totals: layout.totalsOf([piece(latency)]), weight: 9 }))],
  );
}

/** Critical value of Student's t at 99% with 2 degrees of freedom. */
const T = 9.924843;

test("a continuously simulated piece adds one run's variance to the variance of the mean", () => {
  const { mean, low } = estimatorOf([99, 100, 101], [10, 10, 10]).mean(meanLatency);
  assert.deepEqual(
    [mean.toFixed(5), (mean - low).toFixed(5)],
    ["19.00000", (T * 0.1 * Math.sqrt(1 / 3 + 1)).toFixed(5)],
  );
});

test("a sampled piece's day-to-day variance is divided by the number of pieces that it represents", () => {
  const { mean, low } = estimatorOf([100, 100, 100], [9, 10, 11]).mean(meanLatency);
  assert.equal((mean - low).toFixed(5), (T * 0.9 * Math.sqrt(1 / 3 + 1 / 9)).toFixed(5));
});

test("quantiles are weighted by piece, and fractions allow for an unobserved burst", () => {
  const estimator = estimatorOf([100, 100, 100], [10, 10, 10]);
  for (const [p, expected] of [
    [0.85, 10],
    [0.95, 100],
  ]) {
    const { low, high } = estimator.quantile(p);
    assert.ok(low < expected && expected < high && high < 1.01 * low, `${low} to ${high}`);
  }
  // The unobserved burst is 10 requests, weighted by 1 + 9/3, out of 1000 requests.
  assert.equal(estimator.fraction((totals) => totals.get("answered")).low.toFixed(5), "0.96000");
});
