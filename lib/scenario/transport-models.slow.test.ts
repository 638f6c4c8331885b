/** Compares the models with the simulation under `transport=tcp`. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { type CompareSpec, predict } from "../measure/comparison/comparison.ts";
import { leaderCommitLatency } from "../models/consensus/leader-commit-latency.ts";
import { leaderServiceTime } from "../models/consensus/leader-service-time.ts";
import { pigPaxosCommitLatency } from "../models/consensus/pig-paxos-commit-latency.ts";
import { zabCommitLatency } from "../models/consensus/zab-commit-latency.ts";
import { unrepresented } from "../protocols/declarations.ts";
import { protocolNamed } from "../protocols/index.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { costly } from "../slow.fixture.ts";
import type { ScenarioSettings } from "./scenario.ts";
import { specsOf } from "./specs.fixture.ts";

function predicted(model: CompareSpec["model"], name: string, settings: ScenarioSettings) {
  const [system, workload] = specsOf(name, { transport: "tcp", ...settings });
  return {
    system,
    workload,
    ...predict({ model, map: [], tolerance: 0, inputs: null }, { point: {}, system, workload }),
  };
}

function assertAgrees(model: CompareSpec["model"], name: string, settings: ScenarioSettings): void {
  const { system, workload, outputs, notRepresented } = predicted(model, name, settings);
  const operations = 20_000;
  let mean = 0;
  const completion = (_: number, client: number): void => {
    mean += client / operations;
  };
  simulateRun(protocolNamed(name), system, workload, { seed: 1, warmUp: 500, operations, completion });
  const error = Number(outputs?.["clientLatency"]) / mean - 1;
  assert.ok(Math.abs(error) < 0.05, `${name} ${JSON.stringify(settings)}: ${error}`);
  assert.ok(!notRepresented.includes("shared links"));
}

const SHARED = { nodes: 5, rtt: "14ms", egress: "100Mbit/s", payload: "100KiB", rate: 9.15 };
const LONG = { nodes: 2, rtt: "150ms", bandwidth: "10Gbit/s", payload: "1MiB" };

costly("the leader's model and the flow models are within 5% on shared links", () => {
  for (const more of [
    {},
    { transport: "ideal", linkSharing: "fair" },
    { clients: "LAN", rate: 15 },
    { payload: "1kB", rate: 2000 },
  ])
    assertAgrees(leaderCommitLatency, "raft", { ...SHARED, ...more });
  assertAgrees(zabCommitLatency, "zab", SHARED);
  assertAgrees(pigPaxosCommitLatency, "pig-paxos", { ...SHARED, nodes: 9, rate: 2 });
});

test("the models wait for the window, and count it as a capacity", () => {
  for (const [model, name] of [
    [leaderCommitLatency, "raft"],
    [zabCommitLatency, "zab"],
  ] as const) {
    assertAgrees(model, name, { ...LONG, rate: 14 });
    assert.match(String(predicted(model, name, { ...LONG, rate: 35 }).unstable), /window/);
  }
  assert.equal(predicted(leaderServiceTime, "raft", LONG).outputs?.["maxThroughput"].toFixed(1), "20.0");
});

test("other models say which parts of TCP they ignore", () => {
  const specs = specsOf("raft", { ...LONG, transport: "tcp", tcpSlowStart: true, packetLoss: 0.01 });
  assert.deepEqual(unrepresented({ id: "own" }, ...specs), [
    "shared links",
    "TCP window",
    "slow start",
    "packet loss",
  ]);
});
