import assert from "node:assert/strict";
import { test } from "node:test";
import type { WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { copies } from "../../measure/diagnosis/runs.fixture.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { atPeak, loadLevels, scaled } from "./loads.ts";

const arriving = (arrivals: WorkloadSpec["arrivals"]): WorkloadSpec => ({ ...workload.poisson(1), arrivals });
const trace = (instants: number[], rate = 1) => arriving({ process: "replay", rate, instants });
const ramp = (from: number, to: number) =>
  workload.schedule([
    { at: 0, rate: from },
    { at: 100, rate: to },
  ]);
const evenly = (length: number, start: number, gap: number) =>
  Array.from({ length }, (_, i) => start + i * gap);

test("scaling multiplies rates, compresses traces, and rounds clients up", () => {
  assert.deepEqual(scaled(workload.poisson(10), 1.5), workload.poisson(15));
  assert.deepEqual(scaled(workload.closed(12), 1.1), workload.closed(14));
  assert.deepEqual(scaled(ramp(10, 30), 2), ramp(20, 60));
  assert.deepEqual(scaled(trace([0, 2, 6], 3), 2), trace([0, 1, 3], 6));
  const mixed = (size: number) =>
    workload.roles({ open: workload.poisson(10 * size), users: workload.closed(size) });
  assert.deepEqual(scaled(mixed(1), 2).roles, mixed(2).roles);
});

test("the peak of a schedule is its highest rate, and constant loads and short traces have none", () => {
  assert.deepEqual(atPeak(ramp(30, 10)), workload.poisson(30));
  for (const load of [workload.deterministic(5), trace(evenly(1000, 5, 0.5))])
    assert.deepEqual(atPeak(load), load);
});

test("the peak of a trace spans at least 1000 gaps, and is moved to time 0", () => {
  assert.deepEqual(
    atPeak(trace([...evenly(500, 0, 8), ...evenly(1001, 4000, 2), ...evenly(500, 6008, 8)])),
    trace(evenly(1001, 0, 2), 0.5),
  );
  assert.deepEqual(atPeak(trace(evenly(1001, 5, 0.5))), trace(evenly(1001, 0, 0.5), 2));
});

test("the peak of a dense trace spans 1/24 of its duration", () => {
  // The trace lasts 24,000 s. Its last 1000 s have 500 s at 1/s and 500 s at 4/s.
  const peak = atPeak(trace([...evenly(23_500, 500, 1), ...evenly(2001, 24_000, 0.25)]));
  assert.deepEqual(peak, trace([...evenly(500, 0, 1), ...evenly(2001, 500, 0.25)], 2.5));
});

test("load levels are the quantiles of the rate over the requests, with trapezoid weights", () => {
  const [peak, ...below] = loadLevels(ramp(30, 10)) ?? [];
  assert.deepEqual(peak, { workload: workload.poisson(30), weight: 1 / 48 });
  assert.deepEqual(
    below.map(({ weight }) => weight),
    [1 / 48, ...copies(23, 1 / 24)],
  );
  // On a linear ramp, the square of the rate is uniformly distributed over the requests.
  for (const [
    step,
    {
      workload: { arrivals },
    },
  ] of below.entries())
    near("rate" in arrivals ? arrivals.rate : 0, Math.sqrt(100 + (800 * step) / 24), 0.001);
  assert.deepEqual([workload.poisson(1), { ...ramp(1, 2), roles: [] }].map(loadLevels), [null, null]);
});
