import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { readSystem } from "../../scenario/systems.ts";
import type { RunResult } from "../../simulation/timed/run.ts";
import { PLAIN, startsAt, use } from "../diagnosis/runs.fixture.ts";
import { capacityIn, fallsBehind, runSaturated, steadySystem } from "./saturated-run.ts";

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

test("a resource falls behind if its backlog grows by a quarter, and exceeds the work in flight by half", () => {
  const result = { throughput: 10 } as RunResult;
  const isBehind = (end: number, users: number): boolean =>
    fallsBehind(use("CPU", 1, { backlog: [100, 110, end] }), result, users, PLAIN);
  // A quarter more than the 100 s at the middle of the run is 125 s.
  startsAt(125, (end) => isBehind(end, 1));
  // By Little's law, 2000 users at 10/s wait for 200 s each. Half as much again is 300 s.
  startsAt(300, (end) => isBehind(end, 2000));
});
