/** Tests the Kubernetes autoscaler on regular loads, for which every decision can be calculated by hand. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { WorkloadSpec } from "../../../../lib/core/spec/system.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";
import { slow } from "../../../../lib/slow.fixture.ts";
import { balanced } from "./balancing.fixture.ts";

type Given = Parameters<typeof balanced>[1];
const EVEN = { policy: "round-robin", serviceScv: 0, autoscaler: "kubernetes", scaleTarget: 0.5 } as const;

/** Returns the mean number of servers and the autoscaler's metrics. The default service time is 1 s. */
function scaled(
  servers: number,
  settings: Given,
  load: WorkloadSpec,
  operations: number,
): Readonly<Record<string, number>> {
  const system = balanced(servers, { ...EVEN, ...settings });
  const run = simulateRun(protocolNamed("balancer"), system, load, { seed: 1, operations });
  return { ...run.own, servers: run.own.machineTime / run.seconds };
}

slow("the autoscaler stays at 63 servers instead of 64, unless its tolerance is below the difference", () => {
  const load = workload.deterministic(64 * 0.5);
  const usual = scaled(80, { scaleFrom: 63 }, load, 8000);
  assert.ok(Math.abs(usual.servers - 63) < 0.3, `${usual.servers}`);
  assert.equal(usual.timeAboveTarget, 0);
  const exact = scaled(80, { scaleFrom: 63, scaleTolerance: 0.01 }, load, 16_000);
  assert.ok(exact.servers > 63.4 && exact.servers < 64.1, `${exact.servers}`);
});

slow(
  "scaling up after a load step takes the metric age (60 s), a decision (up to 15 s), and startup (210 s)",
  () => {
    const load = workload.schedule([
      { at: 0, rate: 100 },
      { at: 300, rate: 100 },
      { at: 300.1, rate: 180 },
    ]);
    const given = { scaleFrom: 10, scaleDelay: 210, serviceTime: 0.05 };
    const { timeAboveTarget, scalingReversals } = scaled(40, given, load, 110_000);
    // The autoscaler measures whole intervals of 15 s.
    assert.ok(timeAboveTarget >= 270 && timeAboveTarget <= 300, `${timeAboveTarget} s`);
    assert.equal(scalingReversals, 0);
  },
);

test("a 5-minute stabilization window delays scaling down", () => {
  const load = workload.deterministic(5);
  const used = (scaleWindow: number) => scaled(20, { scaleFrom: 20, scaleWindow }, load, 5000);
  const late = used(300);
  const soon = used(0);
  assert.ok(late.servers > soon.servers, `${late.servers}, ${soon.servers}`);
  assert.equal(late.scalingReversals, 0);
});
