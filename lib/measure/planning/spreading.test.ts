import assert from "node:assert/strict";
import { test } from "node:test";
import { readSystem } from "../../scenario/systems.ts";
import { needsSpreading, spreadRun } from "./cycles.ts";

// The clocks synchronize every 30 s.
const { system, workload } = readSystem("x", "clock-sync", ["rate=1000/s"]);
const MEAN = [{ measure: "clientLatency", statistic: "mean" }];
const MEDIAN = [{ measure: "clientLatency", statistic: "p50" }];

test("runs are spread once a cycle has over 10,000 requests", () => {
  assert.equal(needsSpreading(system, 333, MEAN, false), false);
  assert.equal(needsSpreading(system, 334, MEAN, false), true);
});

test("runs that should cover the cycle are spread only if they cannot", () => {
  assert.equal(needsSpreading(system, 1000, MEDIAN, false), false);
  assert.equal(needsSpreading(system, 1000, MEAN, true), false);
  assert.equal(needsSpreading(system, 1e6, MEDIAN, true), true);
  assert.equal(needsSpreading(system, 1e6, [{ measure: "clockError", statistic: "mean" }], false), false);
});

test("a spread run knows the middle of its measurement, as a fraction of the cycle", () => {
  const run = spreadRun({ system, workload, warmUp: 1000, operations: 4000 }, 3);
  assert.deepEqual(run, { index: 3, middle: 0.1 });
});
