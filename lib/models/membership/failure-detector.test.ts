/**
 * Checks `failureDetectorQuality` against closed forms, and `configureDetector` against its paper and the
 * model.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { slow } from "../../slow.fixture.ts";
import { configureDetector } from "./configure-detector.ts";
import { failureDetectorQuality } from "./failure-detector-quality.ts";

const near = (a: number, b: number, within = 1e-9): void =>
  assert.ok(Math.abs(a - b) <= within * Math.max(1e-300, Math.abs(b)), `${a}, expected ${b}`);

test("configureDetector matches the examples in Chen, Toueg, and Aguilera 2002, §4 and §5", () => {
  const wanted = { detectionTime: 30, mistakeRecurrence: "30 d", mistakeDuration: 60, loss: 0.01 } as const;
  const known = configureDetector({ ...wanted, delay: "exponential(mean=20 ms)" });
  near(known.heartbeatInterval, 9.97, 1e-3);
  near(known.margin, 20.03, 1e-3);
  const moments = configureDetector({ ...wanted, delay: { mean: "20 ms", variance: 0.02 } });
  near(moments.heartbeatInterval, 9.71, 1e-3);
  near(moments.margin, 20.29, 1e-3);
});

slow("the configured interval meets the requirements, and a longer one does not", () => {
  for (const [detectionTime, mistakeRecurrence, loss, mean] of [
    [3, 86_400, 0.01, 0.05],
    [2, 3600, 0.1, 0.2],
    [10, 1e7, 0.3, 0.5],
  ]) {
    const delay = `exponential(mean=${mean} s)`;
    const wanted = { detectionTime, mistakeRecurrence, mistakeDuration: 10, loss, delay };
    const { heartbeatInterval, margin } = configureDetector(wanted);
    const by = (interval: number) =>
      failureDetectorQuality({ detector: "nfd-s", interval, margin: detectionTime - interval, loss, delay });
    near(heartbeatInterval + margin, detectionTime);
    const { mistakeRecurrence: found, mistakeDuration, detectionTimeMax } = by(heartbeatInterval);
    assert.ok(found >= mistakeRecurrence * (1 - 1e-6), `${found}`);
    assert.ok(mistakeDuration <= 10);
    near(detectionTimeMax, detectionTime);
    assert.ok(by(heartbeatInterval * 1.001).mistakeRecurrence < mistakeRecurrence);
    // Without synchronized clocks or a known delay distribution, heartbeats must be more frequent.
    const apart = configureDetector({ ...wanted, clocks: "apart" });
    assert.ok(apart.heartbeatInterval < heartbeatInterval);
  }
});

test("with a constant delay, a false suspicion needs consecutive losses, and all detectors agree", () => {
  const interval = 2;
  const loss = 0.2;
  const delay = 0.3;
  for (const losses of [1, 2, 5]) {
    // Suspicion starts half an interval after the last lost heartbeat would have arrived.
    const margin = (losses - 1) * interval + delay + interval / 2;
    const given = { interval, loss, delay };
    const { detectionTime, ...nfd } = failureDetectorQuality({ ...given, detector: "nfd-s", margin });
    near(nfd.mistakeRate, ((1 - loss) * loss ** losses) / interval);
    // A mistake lasts half an interval, plus one interval per additional loss.
    near(nfd.mistakeDuration, interval / 2 + (interval * loss) / (1 - loss));
    const timeout = interval + margin - delay;
    const fixed = failureDetectorQuality({ ...given, detector: "fixed-timeout", timeout });
    for (const name of ["mistakeRate", "mistakeDuration", "queryAccuracy"] as const)
      near(fixed[name], nfd[name]);
    near(fixed.detectionTime, detectionTime, 1e-6);
    const expected = failureDetectorQuality({ ...given, detector: "nfd-e", margin: margin - delay });
    near(expected.mistakeRate, nfd.mistakeRate);
  }
});

test("with exponential delays and no loss, a timeout fires when two successive delays differ enough", () => {
  const interval = 1;
  const mean = 0.02;
  for (const late of [0.05, 0.2]) {
    const { mistakeRate, mistakeDuration } = failureDetectorQuality({
      interval,
      timeout: interval + late,
      delay: `exponential(mean=${mean} s)`,
    });
    near(mistakeRate, Math.exp(-late / mean) / 2 / interval, 1e-7);
    near(mistakeDuration, mean, 1e-6);
  }
});

/**
 * Counts the gaps that exceed the mean of the preceding window by more than `deviations` standard deviations.
 */
function mistakesWithWindow(gaps: readonly number[], window: number, deviations: number): number {
  let sum = 0;
  let squares = 0;
  let mistakes = 0;
  gaps.forEach((gap, i) => {
    const mean = sum / window;
    if (i >= window && gap > mean + deviations * Math.sqrt(squares / window - mean ** 2)) mistakes++;
    const left = i >= window ? gaps[i - window] : 0;
    sum += gap - left;
    squares += gap ** 2 - left ** 2;
  });
  return mistakes;
}

slow("with reordering, arrival statistics and false suspicions match sampled heartbeats", () => {
  const stream = randomStreams(7).stream("heartbeats");
  const beats = 300_000;
  const loss = 0.05;
  const mean = 0.3;
  const arrivals: { at: number; beat: number }[] = [];
  for (let beat = 0; beat < beats; beat++)
    if (stream.uniform() >= loss) arrivals.push({ at: beat - mean * Math.log(1 - stream.uniform()), beat });
  arrivals.sort((a, b) => a.at - b.at);
  let newest = -1;
  const heard = arrivals.filter(({ beat }) => {
    const isNews = beat > newest;
    if (isNews) newest = beat;
    return isNews;
  });
  const gaps = heard.slice(1).map(({ at }, i) => at - heard[i].at);
  const meanOf = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0) / values.length;
  const gap = meanOf(gaps);
  const deviation = Math.sqrt(meanOf(gaps.map((one) => (one - gap) ** 2)));
  const given = { interval: 1, loss, delay: `exponential(mean=${mean} s)`, threshold: 2, minDeviation: 0.1 };
  const accrual = failureDetectorQuality({ detector: "phi-accrual", ...given });
  near(accrual.arrivalInterval, gap, 2e-3);
  near(accrual.arrivalDeviation, deviation, 1e-2);
  const trust = gap + 2.3263 * deviation;
  const mistakes = gaps.filter((one) => one > trust).length;
  near(accrual.mistakeRate, mistakes / beats, 0.05);
  // As the model's assumptions state, a short window gives noisy estimates and more mistakes.
  near(mistakesWithWindow(gaps, 1000, 2.3263) / mistakes, 1.02, 0.01);
  near(mistakesWithWindow(gaps, 200, 2.3263) / mistakes, 1.09, 0.02);
  // NFD-E estimates the mean delay from in-order heartbeats only.
  const delay = meanOf(heard.map(({ at, beat }) => at - beat));
  const expected = failureDetectorQuality({ detector: "nfd-e", margin: 0.5, ...given });
  near(expected.detectionTimeMax, delay + 0.5 + 1, 3e-3);
  assert.throws(() => failureDetectorQuality({ ...given, detector: "phi-accrual", threshold: 0 }), {
    message: "failureDetectorQuality: threshold must be > 0 for phi-accrual, got 0",
  });
});

test("there are no false suspicions without loss or jitter, and impossible requirements are rejected", () => {
  const { mistakeRate, mistakeDuration, queryAccuracy, mistakeRecurrence, detectionTime } =
    failureDetectorQuality({ timeout: 3, delay: 0.1 });
  assert.deepEqual([mistakeRate, mistakeDuration, queryAccuracy, mistakeRecurrence], [0, 0, 1, 1e300]);
  near(detectionTime, 2.6);
  const wanted = { detectionTime: 1, mistakeRecurrence: 1e6, mistakeDuration: 1, delay: "20 ms" } as const;
  assert.throws(() => configureDetector({ ...wanted, loss: 1 }), {
    message: "configureDetector: loss must be >= 0 and < 1, got 1",
  });
  assert.throws(() => configureDetector({ ...wanted, delay: { mean: 2, variance: 0.1 } }), {
    message: "configureDetector: detectionTime must be > the mean delay 2 s, got 1 s",
  });
  assert.throws(
    () => configureDetector({ ...wanted, detectionTime: 0.001 }),
    /no heartbeat interval down to .* meets them/,
  );
});

test("rejects a nearly total loss only if thousands of heartbeats overtake each other", () => {
  const given = { detector: "nfd-s", interval: "1 us", margin: "5 us", loss: 0.999 } as const;
  assert.throws(
    () => failureDetectorQuality({ ...given, delay: "exponential(mean=10 ms)" }),
    /loss must be <= 0.99 if the delay varies by over 1000 heartbeat intervals, got 0.999/,
  );
  assert.ok(failureDetectorQuality({ ...given, delay: "10 ms" }).arrivalInterval > 0.00099);
});
