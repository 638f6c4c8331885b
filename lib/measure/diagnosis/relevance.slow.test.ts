/** Tests what tables say beside their metrics. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type ScenarioSettings, scenario } from "../../scenario/scenario.ts";
import { study } from "../../study/study.ts";

const QUIET = { seed: 1, workers: 1, progress: false } as const;
const resultOf = (name: string, settings: ScenarioSettings) =>
  study(scenario(name, { runs: 5, operations: 1000, ...settings })).run(QUIET);

test("the note on stalls appears only beside a quantile", async () => {
  const result = await resultOf("nginx", {});
  assert.doesNotMatch(String(result.table({ measures: ["clientLatency"] })), /no stalls/);
  assert.match(String(result.table({ measures: ["clientLatency.p99"] })), /no stalls/);
});

test("the setup line has a design's own setting, and names a computed one", async () => {
  const designs = { Raft: "raft", Lone: { system: "raft", users: 1 } };
  const result = await study(scenario(designs, (p) => ({ nodes: p.nodes, users: 2 * Number(p.nodes) })))
    .sweep({ nodes: [3, 5] })
    .run({ ...QUIET, runs: 5, operations: 100, warmUp: 20 });
  assert.match(String(result.table()), /; Raft: users=\(computed per point\); Lone: users=1$/m);
  assert.doesNotMatch(JSON.stringify(result.records()), /computed/);
});

test("under a fault, a table of throughputs says nothing about latencies or recovery times", async () => {
  const faults = ["partition groups=0,1,2|3,4 at=100ms"];
  const settings = { nodes: 5, users: 10, clients: "every node", timeout: "1 s", runs: 5, operations: 2000 };
  const result = await study(scenario("raft", settings, faults)).run(QUIET);
  assert.match(String(result.table()), /right-censored/);
  const throughputs = String(result.table({ measures: ["throughput"] }));
  assert.match(throughputs, /Faults: partition/);
  assert.doesNotMatch(throughputs, /Latencies|right-censored/);
});

test("a model's omissions about quantiles appear only beside a quantile", async () => {
  const result = await resultOf("raft", { rate: 28_000, measure: "commitLatency,commitLatency.p99" });
  const beside = (metric: string): string => String(result.table({ measures: [metric], verbose: true }));
  assert.match(beside("commitLatency.p99"), /ignores.*quantiles at a busy/);
  assert.doesNotMatch(beside("commitLatency"), /quantiles/);
});

test("a capacity that a slow follower limits gets no advice to measure the capacity", async () => {
  const settings = { machine: "node 2: cpuReceive=200us", measure: "capacity" };
  const result = await study(scenario("raft", settings)).run(QUIET);
  assert.ok(Math.abs(Number(result.rows[0].measures.capacity?.mean) * 205e-6 - 1) < 0.02);
  assert.deepEqual(result.warnings, []);
  assert.doesNotMatch(String(result.table()), /Warning|measure=capacity/);
});
