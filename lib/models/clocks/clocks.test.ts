/** Checks the clock models against published figures, special cases, and Monte Carlo sampling. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { deterministic, exponential, lognormal, shifted } from "../../core/distributions.ts";
import { RandomStream } from "../../core/random/random.ts";
import { ms, us } from "../../core/units.ts";
import { slow } from "../../slow.fixture.ts";
import { clockSkewLimit } from "./clock-skew-limit.ts";
import { clockUncertainty } from "./clock-uncertainty.ts";
import { commitWait } from "./commit-wait.ts";
import { meanBestRoundTrip, meanDistance, meanShortest } from "./exchange-distribution.ts";
import { hybridClock } from "./hybrid-clock.ts";

const near = (value: number, expected: number, tolerance = 1e-12): void =>
  assert.ok(Math.abs(value - expected) <= tolerance, `${value} is not ${expected}`);

test("matches Spanner: uncertainty of 1 to 7 ms with a mean of 4 ms, and a commit wait of twice that (OSDI 2012, §3 and §4.2.1)", () => {
  const sawtooth = clockUncertainty({ roundTrip: ms(2), maxDrift: 200e-6, pollInterval: 30 });
  near(sawtooth.uncertainty, ms(4));
  near(sawtooth.uncertaintyMax, ms(7));
  near(commitWait({ uncertainty: sawtooth.uncertainty, swing: ms(6) }).commitWait, ms(8));
});

test("without drift, the clock error is half the delay asymmetry", () => {
  const still = { roundTrip: ms(2), maxDrift: 0 };
  near(clockUncertainty(still).clockError, 0);
  near(clockUncertainty({ ...still, asymmetry: ms(-1) }).clockError, ms(0.5));
  // Cristian 1989: half the round trip minus the minimum one-way delay.
  near(clockUncertainty({ ...still, leastDelay: ms(0.8) }).uncertainty, us(200));
});

test("the mean absolute error of a drifting clock matches a numerical average", () => {
  const random = new RandomStream(1, 2, 3, 4);
  for (let i = 0; i < 100; i++) {
    const start = random.uniform() - 0.5;
    const change = 2 * (random.uniform() - 0.5);
    let sum = 0;
    for (let at = 0; at < 2000; at++) sum += Math.abs(start + (change * (at + 0.5)) / 2000);
    near(meanDistance(start, change), sum / 2000, 1e-6);
  }
});

slow("the mean of the best of several polls matches 100,000 samples", () => {
  const random = new RandomStream(1, 2, 3, 4);
  const there = shifted(exponential(ms(1)), ms(0.5));
  const back = lognormal({ mean: ms(2), scv: 0.3 });
  for (const aging of [0, ms(0.3)]) {
    let sum = 0;
    for (let i = 0; i < 100_000; i++) {
      let best = Number.POSITIVE_INFINITY;
      for (let age = 0; age < 8; age++)
        best = Math.min(best, there.sample(random) + back.sample(random) + age * aging);
      sum += best / 100_000;
    }
    near(meanBestRoundTrip(there, back, 8, aging), sum, ms(0.01));
  }
  // The minimum of n exponential delays has 1/n of their mean.
  near(meanShortest(exponential(ms(1)), 4), ms(0.25), us(0.2));
  assert.equal(meanBestRoundTrip(deterministic(1), deterministic(2), 8, 1), 3);
});

test("the skew bound is u/2 for two clocks and approaches u for many (Lundelius and Lynch 1984)", () => {
  near(clockSkewLimit({ nodes: 2, delaySpread: 1 }).skew, 0.5);
  near(clockSkewLimit({ nodes: 1, delaySpread: 1 }).skew, 0);
  near(clockSkewLimit({ nodes: 1e6, delaySpread: 1 }).skew, 1, 1e-5);
});

test("the commit wait is twice the uncertainty minus the replication overlap, averaged over the swing", () => {
  const log = { logLatency: ms(9), overlap: ms(9) };
  near(commitWait({ uncertainty: ms(4), ...log }).commitLatency, ms(9));
  near(commitWait({ uncertainty: ms(6), ...log }).commitLatency, ms(12));
  for (const swing of [ms(0.5), ms(6)]) {
    let sum = 0;
    for (let i = 0; i < 4000; i++)
      sum += Math.max(0, 2 * (ms(4) + swing * ((i + 0.5) / 4000 - 0.5)) - ms(8.2)) / 4000;
    near(commitWait({ uncertainty: ms(4), swing, logLatency: 0, overlap: ms(8.2) }).commitWait, sum, 1e-8);
  }
});

test("the hybrid clock's counter is bounded by one event per node per tick within the skew", () => {
  assert.equal(hybridClock({ nodes: 4, skew: 0, tick: 1 }).counterBound, 4);
  const { aheadBound, counterBound, vectorBytes } = hybridClock({ nodes: 10, skew: ms(5), tick: ms(1) });
  assert.deepEqual([aheadBound, counterBound, vectorBytes], [0.005, 60, 80]);
});
