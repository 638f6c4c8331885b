import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../../cases.fixture.ts";
import { md1WaitQuantile } from "../../core/math/md1-wait.ts";
import { RandomStream } from "../../core/random/random.ts";
import { clusterWaits, mixedClusterWaits, residualFraction } from "./cluster-wait.ts";
import { gammaQuantile, waitQuantile } from "./gamma-wait.ts";
import { stationWait, WAITING } from "./station-wait.ts";

const near = (actual: number, expected: number, relative = 1e-9): void =>
  assert.ok(
    Math.abs(actual - expected) <= relative * Math.abs(expected),
    `got ${actual}, expected ${expected}`,
  );

test("single jobs give M/G/1, and simultaneous jobs give M/G/1 for the whole batch", () => {
  const rate = 0.1;
  const single = clusterWaits("mg1", rate, [{ time: 0, visit: 0, mean: 5, variance: 10 }], 1, 1);
  near(single.others, (rate * 35) / 2 / 0.5);
  const batch = clusterWaits(
    "mg1",
    rate,
    [1, 2, 3].map((mean) => ({ time: 0, visit: 0, mean, variance: 0 })),
    1,
    1,
  );
  near(batch.others, (rate * 36) / 2 / 0.4, 1e-8);
  assert.deepEqual(
    batch.own.map((x) => Math.round(x * 1e6) / 1e6),
    [0, 1, 3],
  );
  // Separate visits are treated as independent.
  const apart = clusterWaits(
    "mg1",
    rate,
    [0, 1, 2].map((visit) => ({ time: 100 * visit, visit, mean: 2, variance: 0 })),
    1,
    1,
  );
  near(apart.others, (rate * 12) / 2 / 0.4);
});

test("several streams give M/G/1 for their mixture, and a load that rounds to 1 is accepted", () => {
  const jobs = (mean: number, variance = 0) => [{ time: 0, visit: 0, mean, variance }];
  const mixed = mixedClusterWaits(
    "mg1",
    [
      { rate: 0.1, jobs: jobs(5, 10) },
      { rate: 0.2, jobs: jobs(1) },
      { rate: 0, jobs: jobs(100) },
    ],
    1,
    1,
  );
  near(mixed.others, (0.1 * 35 + 0.2) / 2 / (1 - 0.7));
  // Waits within a cluster are reported separately for each stream.
  const own = mixedClusterWaits(
    "mg1",
    [
      { rate: 0.1, jobs: jobs(1) },
      { rate: 0.1, jobs: [...jobs(2), ...jobs(3)] },
    ],
    1,
    1,
  );
  assert.deepEqual(own.own, [[0], [0, 2]]);
  const third = 1 / 3;
  const full = [third, third, third + 1e-16].map((mean) => ({ rate: 1, jobs: jobs(mean) }));
  assert.ok(mixedClusterWaits("mg1", full, 1, 1).others > 1e9);
  assert.throws(
    () => mixedClusterWaits("mg1", [{ rate: 1, jobs: jobs(1.001) }], 1, 1),
    /utilisation must be < 1/,
  );
});

test("a job's residual fraction starts at 1 and decreases to 0 as the gap grows", async () => {
  assert.equal(residualFraction(0, 1, 0.5, 1), 1);
  near(residualFraction(0.25, 1, 0, 0), 0.75);
  assert.equal(residualFraction(2, 1, 0, 0), 0);
  assert.ok(residualFraction(100, 1, 0.5, 0.5) < 1e-6);
  await fc.assert(
    fc.property(
      fc.double({ min: 0.01, max: 0.95, noNaN: true }),
      fc.double({ min: 1e-3, max: 10, noNaN: true }),
      fc.double({ min: 1.01, max: 3, noNaN: true }),
      (rho, gap, more) => {
        const wait = rho / (2 * (1 - rho));
        const here = residualFraction(gap, 1, rho, wait);
        assert.ok(here >= 0 && here <= 1);
        assert.ok(residualFraction(gap * more, 1, rho, wait) <= here + 1e-9);
      },
    ),
    { seed: 51, numRuns: cases(1000) },
  );
});

test("the residual fraction matches a random-walk approximation of regulated Brownian motion", () => {
  // Compute P(no hit of 0 by time t) from level u + V₀ by backward recursion, with V₀ exponential with mean
  // V.
  const rho = 0.8;
  const wait = 2;
  const size = 1;
  const gap = 6;
  const dt = 2e-3;
  const dx = Math.sqrt(2 * (1 - rho) * wait * dt);
  const up = 0.5 * (1 - ((1 - rho) * dt) / dx);
  const cells = 1200;
  let alive = new Float64Array(cells).fill(1);
  for (let step = 0; step < gap / dt; step++) {
    const next = new Float64Array(cells).fill(1);
    for (let i = 1; i < cells - 1; i++) next[i] = up * alive[i + 1] + (1 - up) * (i === 1 ? 0 : alive[i - 1]);
    next[0] = 0;
    alive = next;
  }
  let share = 0;
  const cuts = 200;
  for (let u = 0; u < cuts; u++) {
    let chance = 0;
    let mass = 0;
    for (let i = 0; i < cells; i++) {
      const weight = Math.exp((-i * dx) / wait);
      const at = Math.min(cells - 1, Math.round(i + ((u + 0.5) / cuts) * (size / dx)));
      chance += weight * alive[at];
      mass += weight;
    }
    share += chance / mass / cuts;
  }
  near(residualFraction(gap, size, rho, wait), share, 0.02);
});

test("stationWait matches known results for all four queueing models", () => {
  const mm1 = 0.8 / 0.2;
  for (const way of WAITING) near(stationWait(way, 0.8, 1, 2, 1, 1), way === "md1" ? mm1 / 2 : mm1);
  near(stationWait("mg1", 0.8, 1, 1, 1, 1), mm1 / 2);
  near(stationWait("gg1", 0.8, 1, 5, 1, 1), (mm1 * 5) / 2);
  // The published value for M/M/2 at ρ = 0.9 is Wq = 4.26316 service times.
  near(stationWait("mm1", 1.8, 1, 2, 1, 2), 4.26316, 1e-5);
  assert.equal(stationWait("mg1", 0, 1, 1, 1, 1), 0);
  assert.throws(() => stationWait("mg1", 1, 1, 1, 1, 1), /utilisation must be < 1, got 1/);
});

test("the wait of on-off arrivals is bounded by that of an endless burst, and approaches it for long bursts", () => {
  // Simulate 1 s services with 0.6 arrivals per second during bursts. On and off periods average 200 s.
  const draw = new RandomStream(1, 2, 3, 4);
  const exponential = (mean: number): number => -mean * Math.log(1 - draw.uniform());
  const rate = 0.6;
  const on = 200;
  const customers = 200_000;
  let left = exponential(on);
  let wait = 0;
  let sum = 0;
  for (let i = 0; i < customers; i++) {
    let gap = exponential(1 / rate);
    // The gap counts only on-time, so add every off period that interrupts it.
    let apart = 0;
    for (; gap > left; left = exponential(on)) {
      apart += left + exponential(on);
      gap -= left;
    }
    left -= gap;
    wait = Math.max(0, wait + 1 - apart - gap);
    sum += wait;
  }
  const mean = rate / 2;
  const scv = 1 + 2 * rate * on * 0.25;
  const bound = stationWait("gg1", mean, 1, 1, scv, 1, 2);
  near(bound, rate / (2 * (1 - rate)));
  assert.ok(sum / customers < bound && sum / customers > 0.95 * bound, `${sum / customers} of ${bound}`);
  assert.ok(stationWait("gg1", mean, 1, 1, scv, 1) > 15 * bound);
  // The bound has no effect for short bursts, or if a burst alone would overload the server.
  assert.equal(stationWait("gg1", mean, 1, 1, 1.01, 1, 2), stationWait("gg1", mean, 1, 1, 1.01, 1));
  assert.equal(stationWait("gg1", 0.6, 1, 1, scv, 1, 2), stationWait("gg1", 0.6, 1, 1, scv, 1));
});

test("the gamma approximation is exact for M/M/1 and within 2% of the M/D/1 99th percentile", () => {
  for (const rho of [0.2, 0.5, 0.8, 0.95]) {
    near(waitQuantile(0.99, rho / (1 - rho), rho, 3), Math.log(rho / 0.01) / (1 - rho), 1e-6);
    near(waitQuantile(0.99, rho / (2 * (1 - rho)), rho, 1), md1WaitQuantile(rho, 0.99), 0.02);
  }
  assert.equal(waitQuantile(0.3, 1, 0.5, 1), 0);
  near(gammaQuantile(1, 0.5), Math.LN2);
});

const together = (count: number) => new Array(count).fill({ time: 0, visit: 0, mean: 1, variance: 0 });

test("jobs that arrive together at idle servers run side by side", () => {
  assert.deepEqual(clusterWaits("mg1", 0, together(7), 1, 3).own, [0, 0, 0, 1, 1, 1, 2]);
  assert.deepEqual(clusterWaits("mg1", 0, together(3), 1, 64).own, [0, 0, 0]);
});

test("near saturation, each earlier job of a cluster adds its time divided by the servers", () => {
  near(clusterWaits("mg1", 0.999, together(4), 1, 4).own[3], 3 / 4, 0.01);
  // At half load, the other of two servers is busy half of the time.
  near(clusterWaits("mg1", 0.5, together(2), 1, 2).own[1], 1 / 4);
});

test("clusters of b equal jobs on c servers wait like single jobs on c / b servers", () => {
  for (const groups of [1, 2, 3])
    near(
      clusterWaits("mg1", 0.6 * groups, together(4), 1, 4 * groups).others,
      stationWait("md1", 0.6 * groups, 1, 1, 1, groups),
    );
  near(clusterWaits("mg1", 0.6, together(2), 1, 2).others, stationWait("md1", 0.6, 1, 1, 1, 1));
  const waitOn = (servers: number): number => clusterWaits("mg1", 0.3, together(4), 1, servers).others;
  const waits = [4, 5, 6, 7, 8].map(waitOn);
  assert.deepEqual(
    waits,
    waits.toSorted((a, b) => b - a),
  );
});
