/** Checks the intervals for proportions and rates against exact values, and measures their coverage. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../core/random/random.ts";
import { slow } from "../slow.fixture.ts";
import { countedInterval, poissonBounds, rateInterval, shareInterval } from "./counted.ts";
import { replicationInterval } from "./interval.ts";

const near = (actual: number, expected: number, slack = 1e-6): void =>
  assert.ok(Math.abs(actual - expected) <= slack * expected, `${actual}, not ${expected}`);

test("zero events give an upper bound of 1 − 0.025^(1/n) for a proportion and −ln 0.025 for an expected count", () => {
  const none = shareInterval([0, 0, 0, 0, 0], [2500, 2500, 2500, 2500, 2500]);
  assert.deepEqual([none.mean, none.low, none.n], [0, 0, 5]);
  near(none.high, 1 - 0.025 ** (1 / 12_500));
  near(rateInterval([0, 0], [300, 700]).high, -Math.log(0.025) / 1000);
  const all = shareInterval([40, 60], [40, 60]);
  assert.deepEqual([all.mean, all.high], [1, 1]);
  near(all.low, 0.025 ** (1 / 100));
});

test("one independent event gives the exact interval of 0.0513 to 5.57 expected events", () => {
  // With one event in many runs, the variance between runs equals that of independent events.
  const runs = Array.from({ length: 1000 }, (_, i) => (i === 0 ? 1 : 0));
  const share = shareInterval(
    runs,
    runs.map(() => 10),
  );
  // The upper bound is Clopper–Pearson. The lower bound is −ln 0.95, because so small a value can be missed
  // on one side only.
  near(share.low, 5.1293e-6, 0.01);
  near(share.high, 5.5704e-4, 0.01);
  const rate = rateInterval(
    runs,
    runs.map(() => 10),
  );
  near(rate.low, 5.1293e-6, 0.01);
  near(rate.high, 5.5716e-4, 0.01);
});

test("Poisson bounds have at least 95% coverage at every rate, and increase with the count", () => {
  const bounds = Array.from({ length: 60 }, (_, count) => poissonBounds(count, 0.95));
  for (let mean = 0.01; mean < 25; mean += 0.01) {
    let chance = Math.exp(-mean);
    let covered = 0;
    for (const [count, [low, high]] of bounds.entries()) {
      if (low <= mean && mean <= high) covered += chance;
      chance *= mean / (count + 1);
    }
    assert.ok(covered >= 0.95 - 1e-9, `${mean}: ${covered}`);
  }
  for (let i = 1; i < bounds.length; i++)
    assert.ok(bounds[i][0] >= bounds[i - 1][0] && bounds[i][1] > bounds[i - 1][1]);
});

test("clustered events count as one: 12 events in one of 20 runs give the relative width of a single event", () => {
  const runs = Array.from({ length: 20 }, (_, i) => (i === 7 ? 12 : 0));
  const { mean, low, high } = shareInterval(
    runs,
    runs.map(() => 1000),
  );
  near(mean, 12 / 20_000);
  assert.ok(low > 0 && low < 0.05 * mean, `${low}`);
  assert.ok(high > 5.5 * mean && high < 7 * mean, `${high}`);
});

test("common events use Student's interval over the per-run proportions", () => {
  const events = [480, 510, 495, 520, 505];
  const trials = [1000, 1010, 990, 1000, 1005];
  assert.deepEqual(
    shareInterval(events, trials),
    replicationInterval(events.map((seen, i) => seen / trials[i])),
  );
});

test("the interval is offset by `least`, as for attempts per request with no retries in 1,000 requests", () => {
  const runs = [500, 500].map((among) => ({ events: 0, among }));
  const interval = countedInterval(runs, { isShare: false, least: 1 }, 0.95);
  assert.equal(interval?.mean, 1);
  near(interval?.high ?? 0, 1 - Math.log(0.025) / 1000);
  assert.equal(countedInterval([{ events: 0, among: 0 }], { isShare: true }, 0.95), undefined);
});

test("rejects invalid counts with a reason", () => {
  const refused = (call: () => unknown, message: RegExp): void => assert.throws(call, message);
  refused(
    () => shareInterval([3, 0], [2, 5]),
    /shareInterval: events must be >= 0 and at most the number of trials, got 3 in 2/,
  );
  refused(() => rateInterval([-1, 0], [2, 5]), /rateInterval: events must be >= 0, got -1 in 2/);
  refused(
    () => shareInterval([0, 0], [0, 0]),
    /shareInterval: trials must be > 0 in at least one run, got 0 in all runs/,
  );
  refused(() => shareInterval([0], [9]), /at least 2 runs/);
});

slow("intervals stay within [0, 1] and reach their coverage, from very rare to very common events", () => {
  const stream = randomStreams(7).stream("counted");
  const trials = 1000;
  for (const truth of [0.00005, 0.0005, 0.005, 0.5, 0.9995]) {
    for (const count of [5, 20]) {
      let covered = 0;
      for (let study = 0; study < 200; study++) {
        const events = Array.from({ length: count }, () => binomial(trials, truth, () => stream.uniform()));
        const { low, high } = shareInterval(
          events,
          events.map(() => trials),
        );
        assert.ok(low >= 0 && high <= 1 && low < high);
        if (low <= truth && truth <= high) covered++;
      }
      assert.ok(covered >= 184, `${truth}, ${count} runs: ${covered} of 200`);
    }
  }
});

/** Draws a binomial count from geometric gaps between successes, which is fast if either outcome is rare. */
function binomial(trials: number, p: number, uniform: () => number): number {
  if (p > 0.5) return trials - binomial(trials, 1 - p, uniform);
  let count = -1;
  for (let at = 0; at <= trials; at += 1 + Math.floor(Math.log(1 - uniform()) / Math.log1p(-p))) count++;
  return count;
}
