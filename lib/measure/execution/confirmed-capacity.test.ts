import assert from "node:assert/strict";
import { test } from "node:test";
import { endsAt, halves, type RunParts, run } from "../diagnosis/runs.fixture.ts";
import type { RunSummary } from "../estimation/task.ts";
import { showsNoGain, throughputBehind } from "./confirmed-capacity.ts";

test("one overloaded run ends the search for a higher peak if it sheds nothing, or evenly serves under 90%", () => {
  const at = (throughput: number, parts: RunParts): boolean =>
    showsNoGain(run({ ...parts, scalars: { throughput } }), 100);
  assert.equal(at(120, {}), true);
  endsAt(90, (throughput) => at(throughput, { failed: 5000, lost: halves(0.5, 0.5) }));
  const inBursts = { failed: 5000, lost: halves(0, 1) };
  assert.deepEqual([at(50, inBursts), at(50, { ...inBursts, cut: true })], [false, true]);
});

test("runs fall behind if they lose nothing, have a full resource, and serve 3% less than their rate", () => {
  const behind = (throughput: number, resource = {}, failed = 0): number | undefined => {
    const load = { resources: [{ utilization: 1, ...resource }] };
    const run = { ok: 100, failed, unknown: 0, open: 0, scalars: { throughput }, load };
    return throughputBehind([run as unknown as RunSummary], 1000);
  };
  assert.equal(behind(969), 969);
  const others = [
    behind(971),
    behind(900, { utilization: 0.99 }),
    behind(900, { batches: true }),
    behind(900, {}, 1),
  ];
  assert.deepEqual(others, [undefined, undefined, undefined, undefined]);
});
