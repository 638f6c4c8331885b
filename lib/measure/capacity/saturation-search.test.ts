import assert from "node:assert/strict";
import { test } from "node:test";
import { readSystem } from "../../scenario/systems.ts";
import type { RunResult } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { saturationOf } from "../execution/capacities.ts";
import { isStillBatching, ratioToWin, scaleFor } from "./closed-peak.ts";
import { previewOf } from "./open-peak.ts";
import type { SaturatedRun } from "./saturated-run.ts";
import type { Saturation } from "./saturation.ts";
import { boundsOf } from "./saturation.ts";
import type { Trial } from "./trials.ts";

test("the bounds of a capacity combine the resolution of the search with the noise", () => {
  const errorOf = (utilization: number, more: Partial<Saturation> = {}): number => {
    const run = { workload: { arrivals: { process: "closed" } } };
    const { low, high } = boundsOf({ run, capacity: 1000, limit: { utilization }, ...more } as Saturation);
    assert.ok(Math.abs(low + high - 2000) < 1e-9);
    return Math.round(high - 1000);
  };
  assert.deepEqual(
    [errorOf(1), errorOf(0.9), errorOf(0.9, { margin: 0.04 }), errorOf(1, { lead: 0.02 })],
    [10, 30, 50, 30],
  );
});

test("a flat throughput may rise again if requests became a tenth cheaper, and no resource is 90% busy", () => {
  const run = (utilization: number, throughput: number) =>
    ({ throughput, load: { resources: [{ utilization }] } }) as unknown as Parameters<
      typeof isStillBatching
    >[0];
  const before = run(0.5, 1000);
  assert.deepEqual(
    [run(0.449, 1000), run(0.451, 1000), run(0.4, 800), run(0.89, 4000), run(0.9, 4000)].map((now) =>
      isStillBatching(now, before),
    ),
    [true, false, false, true, false],
  );
});

test("more users may tie with the best run, unless its bottleneck was always busy", () => {
  const run = (utilization: number, failed = 0): RunResult =>
    ({ operations: { failed }, load: { resources: [{ utilization }] } }) as unknown as RunResult;
  assert.equal(ratioToWin(256, run(1), run(0.999)), 0.97);
  assert.equal(ratioToWin(256, run(1), run(1)), 1);
  assert.equal(ratioToWin(1, run(0.5), undefined), 0.97);
  // Up to 64 users, a saturated run wins even if sampling noise made a shorter run faster.
  assert.equal(ratioToWin(64, run(0.97), run(1)), 0.85);
  assert.equal(ratioToWin(64, run(0.96), run(1)), 1);
  assert.equal(ratioToWin(64, run(1, 1), run(1)), 1);
});

test("rare visits lengthen the runs, up to half of the limits on requests and events", () => {
  const trial = (events: number): Trial => ({ run: { operations: 3000 }, result: { events } }) as Trial;
  assert.equal(scaleFor(trial(1000), 20), 10);
  assert.equal(scaleFor(trial(1000), 1e6), 67);
  assert.equal(scaleFor(trial(200_000), 1e6), 5);
});

test("a run of 100,000 requests is first tried at an eighth of its length, unless it must cover a cycle", () => {
  const run = { operations: 100_000, warmUp: 40_000, maxSeconds: 9 } as SaturatedRun;
  assert.deepEqual(previewOf(run), { operations: 12_500, warmUp: 5000, maxSeconds: 9 });
  assert.deepEqual(
    [
      { ...run, operations: 99_999 },
      { ...run, duration: 5 },
    ].map(previewOf),
    [null, null],
  );
});

slow("the capacity of a system that rejects requests has the noise of the runs that found it", () => {
  const { system, workload } = readSystem("x", "station", ["servers=10", "places=10", "serviceTime=10 ms"]);
  const { capacity, margin = 0, run } = saturationOf(system, workload);
  assert.equal(run.workload.arrivals.process, "poisson");
  assert.ok(Math.abs(capacity / 1000 - 1) < 0.05 && margin > 0 && margin < 0.1, `${capacity}, ${margin}`);
});

slow("an open loop fills a link that users in one batch leave idle during each round trip", () => {
  const { system, workload } = readSystem("x", "raft", ["batchMax=1000", "batchDelay=1ms", "pipeline=1"]);
  const { capacity, run } = saturationOf(system, workload);
  // The leader sends two copies of 1 KiB, in packets with 90 B of headers. The search resolves 2.5%.
  const full = 125e6 / (2 * 1024 * (1 + 90 / 1448));
  assert.equal(run.workload.arrivals.process, "deterministic");
  assert.ok(Math.abs(capacity / full - 1) < 0.025, `${capacity}/s of ${full}/s`);
});
