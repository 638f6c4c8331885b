import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { deploymentCaveats, isolatedMetrics, nearSaturation } from "./deployment.ts";
import { findingsOf } from "./diagnose.ts";
import { evidenceOf } from "./evidence.ts";
import type { MeasuredResource } from "./resources.ts";
import { CLOSED, deployment, endsAt, pool, runs, SCHEDULED, stub } from "./runs.fixture.ts";
import type { LoadState, Runs } from "./state.ts";

function deploymentWarnings(given: Runs, cause: MeasuredResource | undefined, state: LoadState) {
  const evidence = { ...evidenceOf(given), cause };
  return [...findingsOf(nearSaturation, evidence, state), ...deploymentCaveats(evidence, state)];
}
const isolatedIn = (given: Runs, resources: MeasuredResource[]) =>
  isolatedMetrics({ ...evidenceOf(given), resources });
const TIME = { dimension: "time", title: "", meaning: "", of: () => 0, isObserved: true } as const;

test("a deployment gets a warning above 90% utilization, unless it is overloaded or a closed loop", () => {
  const point = runs({}, { system: stub({ deployment: deployment() }) });
  assert.match(
    deploymentWarnings(point, pool(0.901), "steady")[0].message,
    /the pool, 90.1% busy; above 90%/,
  );
  assert.deepEqual(deploymentWarnings(point, pool(0.9), "steady"), []);
  assert.deepEqual(deploymentWarnings(point, undefined, "steady"), []);
  assert.deepEqual(deploymentWarnings(point, pool(1), "unstable"), []);
  assert.deepEqual(deploymentWarnings({ ...point, ...CLOSED }, pool(1), "steady"), []);
  assert.deepEqual(deploymentWarnings(runs(), pool(1), "steady"), []);
});

test("a deployment's own caveats get the rate, and whether the runs stalled", () => {
  const system = stub({
    deployment: deployment({
      caveats: (_, rate, load) => [{ kind: "assumption", message: `${rate} ${load?.isStalled}` }],
    }),
  });
  const caveat = (state: LoadState) =>
    deploymentWarnings(runs({}, { system }), pool(1), state).at(-1)?.message;
  assert.deepEqual(
    [caveat("steady"), caveat("unstable"), caveat("no answers")],
    ["100 false", "100 true", "100 true"],
  );
});

test("under a constant load without faults, a metric is isolated if it avoids every service above 90%", () => {
  const system = stub({
    demands: () => [
      { resource: "", role: "a", utilization: 0.91 },
      { resource: "", role: "b", utilization: 0.9 },
    ],
    deployment: deployment({
      isolated: (_, busy) => ["a", "b", "c", "d"].filter((role) => !busy.includes(role)),
    }),
  });
  assert.deepEqual(isolatedIn(runs({}, { system }), [pool(0.91, { role: "c" }), pool(0.9, { role: "d" })]), [
    "b",
    "d",
  ]);
  for (const more of [
    {},
    { system, ...SCHEDULED },
    { system: { ...system, faults: [fault.crash({ node: 1, at: 0 })] } },
  ])
    assert.deepEqual(isolatedIn(runs({}, more), []), []);
});

test("a metric that is isolated only at this load must also stay level", () => {
  const system = stub({
    deployment: deployment({
      measures: () => ({ level: TIME, rising: TIME }),
      isolated: (_settings, _busy, load) => (load ? ["level", "rising"] : []),
    }),
  });
  assert.deepEqual(
    isolatedIn(runs({ quarters: { level: [1, 1, 1, 1], rising: [1, 2, 3, 4] } }, { system }), []),
    ["level"],
  );
  endsAt(11, (late) => isolatedIn(runs({ quarters: { level: [10, 10, late, late] } }, { system }), []));
  endsAt(12.5, (late) =>
    isolatedIn(runs({ quarters: { level: [10, 10, late, late] } }, { system, precision: 0.2 }), []),
  );
});
