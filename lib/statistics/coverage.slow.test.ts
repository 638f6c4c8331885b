/**
 * Measures the coverage of 95% confidence intervals on the M/M/1 queue, whose waiting-time distribution is
 * known.
 *
 * Each test runs 1,000 experiments with fixed seeds (100 in `npm test`). The standard error of the coverage
 * is then 0.69 percentage points, so the window of 92.5 to 97.5% is ±3.6 standard errors. Negative controls
 * show that the check can fail.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../cases.fixture.ts";
import { type RandomStream, randomStreams } from "../core/random/random.ts";
import { BatchMeans, batchMeans } from "./batch-means.ts";
import { LatencyHistogram } from "./histogram.ts";
import { type Interval, replicationInterval } from "./interval.ts";
import { Moments } from "./moments.ts";
import { sectionedQuantile } from "./quantiles.ts";

const EXPERIMENTS = cases(1000);
/** Half-width of the acceptance window: 3.6 standard errors of a 95% coverage. */
const WINDOW = 0.025 * Math.sqrt(1000 / EXPERIMENTS);
const REPLICATIONS = 20;

/** Returns the mean wait in an M/M/1 queue with utilization rho and mean service time 1. */
const meanWait = (rho: number) => rho / (1 - rho);
/** Returns the p-quantile of the wait, from P(W > t) = rho·exp(-(1 - rho)t). */
const waitQuantile = (rho: number, p: number) => Math.log(rho / (1 - p)) / (1 - rho);
const covers = (interval: Interval, truth: number) =>
  interval.low <= truth && truth <= interval.high ? 1 : 0;

/**
 * Fills `into` with successive waits by Lindley's recurrence, W' = max(0, W + S - A), after a warm-up from
 * empty.
 */
function waits(stream: RandomStream, rho: number, warmUp: number, into: Float64Array): void {
  const gap = 1 / rho;
  let wait = 0;
  for (let i = -warmUp; i < into.length; i++) {
    if (i >= 0) into[i] = wait;
    wait = Math.max(0, wait + stream.exponential() - gap * stream.exponential());
  }
}

function meanOf(series: Float64Array): number {
  let sum = 0;
  for (let i = 0; i < series.length; i++) sum += series[i];
  return sum / series.length;
}

/**
 * Returns the fraction of experiments whose interval covers the true value. Each has 20 runs of `length`
 * waits.
 */
function replicated(
  rho: number,
  length: number,
  warmUp: number,
  coversTruth: (runs: readonly Float64Array[]) => number,
): number {
  const streams = randomStreams(2026);
  const runs = Array.from({ length: REPLICATIONS }, () => new Float64Array(length));
  let covered = 0;
  for (let e = 0; e < EXPERIMENTS; e++) {
    runs.forEach((series, r) => {
      waits(streams.stream(`replicated ${rho} ${length} ${e} ${r}`), rho, warmUp, series);
    });
    covered += coversTruth(runs);
  }
  return covered / EXPERIMENTS;
}

const meanCovers = (rho: number) => (runs: readonly Float64Array[]) =>
  covers(replicationInterval(runs.map(meanOf)), meanWait(rho));

/**
 * Returns the coverage of batch-means and naive intervals from one run of 100,000 waits after a warm-up of
 * 1,000.
 */
function oneRun(rho: number) {
  const streams = randomStreams(2027);
  const series = new Float64Array(100_000);
  const truth = meanWait(rho);
  let batched = 0;
  let streamed = 0;
  let naive = 0;
  for (let e = 0; e < EXPERIMENTS; e++) {
    waits(streams.stream(`one run ${rho} ${e}`), rho, 1000, series);
    batched += covers(batchMeans(series), truth);
    const batches = new BatchMeans();
    const moments = new Moments();
    for (let i = 0; i < series.length; i++) {
      batches.add(series[i]);
      moments.add(series[i]);
    }
    streamed += covers(batches.interval(), truth);
    const half = (1.96 * moments.standardDeviation) / Math.sqrt(series.length);
    naive += Math.abs(moments.mean - truth) <= half ? 1 : 0;
  }
  return { batched: batched / EXPERIMENTS, streamed: streamed / EXPERIMENTS, naive: naive / EXPERIMENTS };
}

function inWindow(share: number, what: string): void {
  assert.ok(
    share >= 0.95 - WINDOW && share <= 0.95 + WINDOW,
    `coverage of ${what} is ${(100 * share).toFixed(1)}%`,
  );
}

for (const rho of [0.5, 0.8]) {
  test(`the mean of 20 runs of 5,000 waits has nominal coverage at utilization ${rho}`, (t) => {
    const share = replicated(rho, 5000, 500, meanCovers(rho));
    t.diagnostic(`coverage ${share}`);
    inWindow(share, "the mean");
  });
}

// At utilization 0.8, a run is equivalent to about 30 independent waits, so most runs miss the congestion
// that sets the p99.
for (const rho of [0.5, 0.8]) {
  test(`the sectioned p99 of 20 runs of 2,000 waits has nominal coverage at utilization ${rho}`, (t) => {
    const share = replicated(rho, 2000, 200, (runs) =>
      covers(
        sectionedQuantile(
          runs.map((series) => LatencyHistogram.of(series)),
          0.99,
        ),
        waitQuantile(rho, 0.99),
      ),
    );
    t.diagnostic(`coverage ${share}`);
    inWindow(share, "the p99");
  });
}

test("on one run of 100,000 waits at utilization 0.8, batch means have nominal coverage but the naive interval does not", (t) => {
  const share = oneRun(0.8);
  t.diagnostic(JSON.stringify(share));
  inWindow(share.batched, "20 batches");
  inWindow(share.streamed, "20 to 39 streamed batches");
  assert.ok(share.naive < 0.5, `naive ${share.naive}`);
});

test("negative control: 20 runs of 500 waits without warm-up at utilization 0.9 have coverage below 70%", (t) => {
  const share = replicated(0.9, 500, 0, meanCovers(0.9));
  t.diagnostic(`coverage ${share}`);
  assert.ok(share < 0.7, `coverage ${share}`);
});
