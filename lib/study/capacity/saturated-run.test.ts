import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { readSystem } from "../../scenario/systems.ts";
import { capacityIn, runSaturated, steadySystem } from "./saturated-run.ts";

test("a capacity keeps permanent faults and drops the others", () => {
  const { system } = readSystem("x", "raft", []);
  const faults = [fault.crash({ node: 2, at: 0 }), fault.crash({ node: 1, at: 1, lasts: 1 })];
  assert.deepEqual(steadySystem({ ...system, faults }).faults, [faults[0]]);
});

test("the utilization law extrapolates a run below the capacity", () => {
  const settings = ["cpuReceive=1 ms", "cpuSend=0 ms", "rate=250/s", "arrivals=deterministic"];
  const { system, workload } = readSystem("x", "station", settings);
  const run = { workload, warmUp: 100, operations: 2000, maxSeconds: 100 };
  const result = runSaturated(protocolNamed("station"), system, run, 1);
  const background = result.load?.resources[0] ?? assert.fail("no resource");
  assert.equal(capacityIn(run, result), result.throughput);
  assert.ok(Math.abs(capacityIn({ ...run, background }, result) - 1000) < 10);
});
