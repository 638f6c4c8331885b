import assert from "node:assert/strict";
import { test } from "node:test";
import { protocolNamed, scenario, simulateRun, study } from "../../../index.ts";
import { LagWatch } from "./replica-lag.ts";

const FREE = {
  cpuReceive: 0,
  cpuSend: 0,
  bandwidth: "none",
  rtt: "2 ms",
  nodes: 2,
  arrivals: "deterministic",
};

/** Returns the distinct delays at node 1 in ms, and the run's periods of lag. */
function watched(system: string, settings: Record<string, string | number | boolean>) {
  const subject = study(scenario(system, { ...FREE, ...settings }));
  const delays = new Set<number>();
  const { lag = [] } = simulateRun(protocolNamed(system), subject.systemAt({}), subject.workloadAt({}), {
    seed: 1,
    warmUp: 8,
    operations: 41,
    lag: new LagWatch([], { byNode: { 1: "delay" } }),
    observation: (_, value) => delays.add(Number((1000 * value).toFixed(3))),
  });
  return { delays: [...delays].sort((a, b) => a - b), lag };
}

test("a backup has a write after the way, its execution, and its fsync", () => {
  const backup = { mode: "asynchronous", rate: 10 };
  const { delays, lag } = watched("primary-backup", backup);
  assert.deepEqual([delays, lag.map(({ seconds }) => Math.round(seconds))], [[1], [2, 1, 1]]);
  assert.deepEqual(watched("primary-backup", { ...backup, machine: "node 1: cpuExecute=3ms" }).delays, [4]);
  assert.deepEqual(watched("primary-backup", { ...backup, machine: "node 1: fsync=5ms" }).delays, [6]);
});

test("the writes of a batch are executed one after another", () => {
  const batches = {
    rate: 100,
    batchMax: 4,
    batchDelay: "45 ms",
  };
  const { delays } = watched("raft", { ...batches, machine: "node 1: cpuExecute=3ms" });
  assert.deepEqual(
    delays.map((delay) => delay - delays[0]),
    [0, 3, 6, 9],
  );
});

test("a run goes on for up to 10 s until the replicas have the measured writes, which otherwise count with their age", () => {
  const delaysAt = (rtt: string): number[] =>
    watched("primary-backup", { mode: "asynchronous", rate: 100, rtt }).delays;
  assert.deepEqual(delaysAt("18 s"), [9000]);
  // The measured writes span 0.41 s.
  const ages = delaysAt("22 s");
  assert.ok(ages.length > 1 && ages.every((age) => age >= 10_000 && age <= 10_500), String(ages));
});

test("a replica that executes more slowly than the writes arrive falls behind by the difference", () => {
  const { delays } = watched("primary-backup", {
    mode: "asynchronous",
    rate: 500,
    machine: "node 1: cpuExecute=3ms",
  });
  assert.ok(delays.length >= 40, String(delays));
  assert.deepEqual(
    delays.map((delay) => delay - delays[0]),
    [...delays.keys()],
  );
});
