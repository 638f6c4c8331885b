import assert from "node:assert/strict";
import { test } from "node:test";
import { gapsOf } from "./gaps.ts";

const WHOLE = { capacityRatio: 1, idleRatio: 1.04, leftOut: [], refused: {} };

test("formulas that the probes confirm need no sentence", () => {
  assert.deepEqual(gapsOf(WHOLE, ["commitLatency"]), []);
});

test("a missing capacity comes with what the probes saw", () => {
  assert.match(gapsOf({ ...WHOLE, capacityRatio: 1.449 }, [])[0], /served 1\.4 times the rate/);
  assert.match(gapsOf({ ...WHOLE, capacityRatio: Number.NaN }, [])[0], /no resource limits it/);
});

test("a wrong idle latency is stated only beside a formula for the latency", () => {
  assert.match(gapsOf({ ...WHOLE, idleRatio: 1.12 }, ["clientLatency"])[0], /12% more time/);
  assert.match(gapsOf({ ...WHOLE, idleRatio: 0.9 }, ["commitLatency"])[0], /10% less time/);
  assert.deepEqual(gapsOf({ ...WHOLE, idleRatio: 1.12 }, ["utilization"]), []);
});

test("a percentile without a formula has its reason in one line", () => {
  const refused = { "commitLatency.p99": "faults decide it" };
  assert.deepEqual(gapsOf({ ...WHOLE, refused }, ["commitLatency"]), [
    "No short formula gives commitLatency.p99: faults decide it.",
  ]);
});
