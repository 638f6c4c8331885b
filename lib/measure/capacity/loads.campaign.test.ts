/**
 * Tests that the capacity behind a `load` is within 5% of the truth. Long runs with evenly spaced requests must keep up
 * at the low end of that range, and fall behind at its high end. They are independent of the search.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { protocolNamed } from "../../protocols/index.ts";
import { type ScenarioSettings, scenario } from "../../scenario/scenario.ts";
import type { ResourceUse } from "../../simulation/timed/load-watch.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { study } from "../../study/study.ts";

const TOLERANCE = 0.05;
/** A run keeps up if it serves this fraction of its rate. */
const KEPT_UP = 0.995;
const LENGTHS = { warmUp: 20_000, operations: 60_000 };

const SLOW = { bandwidth: "100 Mbit/s" };
const SETUPS: readonly (readonly [system: string, settings: ScenarioSettings])[] = [
  ["raft", { nodes: 5 }],
  ["raft", { bandwidth: "10 Mbit/s", payload: "100 B" }],
  ["raft", { batchMax: 64, batchDelay: "1 ms", payload: "200 B" }],
  ["raft", { testbed: "regions" }],
  ["multi-paxos", { ...SLOW, nodes: 7, payload: "4 kB" }],
  ["multi-paxos", { batchMax: 16, pipeline: 2, rtt: "2 ms" }],
  ["zab", { testbed: "zones" }],
  ["fast-paxos", SLOW],
  ["fast-paxos", { nodes: 5 }],
  ["epaxos", { ...SLOW, nodes: 5 }],
  ["epaxos", { testbed: "regions" }],
  ["mencius", { ...SLOW, payload: "500 B" }],
  ["pig-paxos", { nodes: 9 }],
  ["craq", { ...SLOW, payload: "8 kB" }],
  ["etcd", SLOW],
  ["multi-raft", { ...SLOW, payload: "500 B" }],
  ["two-phase-commit", { ...SLOW, nodes: 5 }],
  ["abd", { testbed: "regions" }],
  ["percolator", { ...SLOW, payload: "2 kB" }],
  ["calvin", { payload: "500 B", rtt: "0.3 ms" }],
];

/** Whether a resource is always busy, and its backlog grows. No reply waits for the link to a distant replica. */
const isBehind = ({ utilization, backlog: [middle, late, end] }: ResourceUse): boolean =>
  utilization > 0.999 && middle < late && late < end;

for (const [name, settings] of SETUPS)
  test(`the capacity behind a load of ${name} with ${JSON.stringify(settings)} is within 5%`, () => {
    const described = study(scenario(name, { ...settings, load: 0.5 }));
    const system = described.systemAt({});
    const { load, ...mix } = described.workloadAt({});
    const capacity = Number(load?.capacity);
    const keepsUp = (rate: number): boolean => {
      const workload = { ...mix, timeout: null, arrivals: { process: "deterministic", rate } } as const;
      const maxSeconds = (1.1 * (LENGTHS.warmUp + LENGTHS.operations)) / rate + 10;
      const options = { ...LENGTHS, seed: 11, maxSeconds, history: "off" } as const;
      const run = simulateRun(protocolNamed(system.protocol), system, workload, options);
      return run.throughput >= KEPT_UP * rate && !run.load?.resources.some(isBehind);
    };
    assert.ok(keepsUp(capacity / (1 + TOLERANCE)), `${capacity}/s is too high`);
    assert.ok(!keepsUp(capacity / (1 - TOLERANCE)), `${capacity}/s is too low`);
  });
