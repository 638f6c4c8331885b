import assert from "node:assert/strict";
import { test } from "node:test";
import { endsAt, halves, type RunParts, run } from "../diagnosis/runs.fixture.ts";
import { showsNoGain } from "./confirmed-capacity.ts";

test("one overloaded run ends the search for a higher peak if it sheds nothing, or evenly serves under 90%", () => {
  const at = (throughput: number, parts: RunParts): boolean =>
    showsNoGain(run({ ...parts, scalars: { throughput } }), 100);
  assert.equal(at(120, {}), true);
  endsAt(90, (throughput) => at(throughput, { failed: 5000, lost: halves(0.5, 0.5) }));
  const inBursts = { failed: 5000, lost: halves(0, 1) };
  assert.deepEqual([at(50, inBursts), at(50, { ...inBursts, cut: true })], [false, true]);
});
