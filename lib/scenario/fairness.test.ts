import assert from "node:assert/strict";
import { test } from "node:test";
import { cpu } from "../core/spec/machines.ts";
import type { WorkloadOptions } from "../core/spec/workloads.ts";
import { defineProtocol, epaxos, network, raft, workload } from "../index.ts";
import { type Contender, fairnessWarnings } from "../measure/diagnosis/fairness.ts";
import { protocolIndex } from "../protocols/index.ts";
import { slow } from "../slow.fixture.ts";
import { overlay } from "../study/overlay.ts";
import { study } from "../study/study.ts";
import { splitDesign } from "./designs.ts";
import { scenario } from "./scenario.ts";
import { readSystem } from "./systems.ts";

const SHORT = { runs: 5, operations: 40, warmUp: 5, rate: 20 };
const RUN = { seed: 1, workers: 1 };

function contender(text: string): Contender {
  const { system: name = "", settings } = splitDesign(text);
  return { ...readSystem("x", name, settings), name };
}

const warned = (...texts: string[]): string =>
  fairnessWarnings([texts.map(contender)])
    .map(({ message }) => message)
    .join("\n");

/** A contender with the defaults of the typed builders: one key, and clients on the first node. */
const built = (text: string, options: WorkloadOptions = {}): Contender => ({
  ...contender(text),
  workload: workload.poisson(1000, { payload: 1024, ...options }),
});

const warnedOf = (...contenders: Contender[]): string =>
  fairnessWarnings([contenders])
    .map(({ message }) => message)
    .join("\n");

slow(
  "a builder's default that handicaps a contender is named, but the same value is accepted if it is stated",
  () => {
    const spread = { clients: ["node 0", "node 1", "node 2"] };
    assert.match(
      warnedOf(built("raft"), built("epaxos", { keys: 9 }), built("mencius")),
      /^.*one node, so epaxos and mencius cannot spread.*$/,
    );
    assert.match(warnedOf(built("raft"), built("epaxos", spread)), /^.*every write conflicts in epaxos.*$/);
    assert.equal(warnedOf(built("raft"), built("epaxos", { clients: "leader", keys: 1 })), "");
    assert.equal(warnedOf(built("raft", { reads: 1 }), built("epaxos", { clients: "leader", reads: 1 })), "");
  },
);

slow("a scenario's defaults handicap no contender", () => {
  assert.equal(warned("raft", "multi-paxos", "zab", "epaxos", "mencius", "multi-raft", "abd"), "");
  assert.equal(warned("etcd", "zookeeper"), "");
  assert.equal(warned("multi-raft nodes=3", "multi-raft nodes=6"), "");
});

test("one system is checked only if its size varies", () => {
  assert.equal(warnedOf(built("multi-raft"), built("multi-raft")), "");
  assert.match(
    warnedOf(built("multi-raft nodes=3"), built("multi-raft nodes=6")),
    /^.*only one shard of multi-raft.*$/,
  );
});

slow("different copies, durability, and read guarantees are stated where they matter", () => {
  assert.match(
    warned("raft", "zab", "chain nodes=2"),
    /copies of each value \(3 in raft and zab, against 2 in chain\)/,
  );
  assert.match(
    warned("raft", "postgres"),
    /after replication in raft, against .* before replication in postgres/,
  );
  assert.match(
    warned("raft readShare=0.5", "zab readShare=0.5"),
    /linearizable in raft, against .* session in zab/,
  );
  assert.equal(warned("raft", "chain", "primary-backup"), "");
  assert.equal(warned("raft nodes=3", "raft nodes=5"), "");
});

test("every protocol that declares its copies has at least one, and at most one per node", () => {
  for (const [name, { traits }] of protocolIndex) {
    const { settings, network } = contender(name).system;
    const { copies = 1, shards = 1 } = traits?.(settings, network.placement.length) ?? {};
    assert.ok(copies >= 1 && copies <= network.placement.length && shards >= 1, name);
  }
});

slow("a sweep compares protocols at the client, and compares copies only within a point", async () => {
  const sweep = (names: string[]) =>
    study(scenario(names, { ...SHORT, rtt: 0.01 }))
      .sweep({ nodes: [3, 4] })
      .run(RUN);
  const result = await sweep(["raft", "chain"]);
  assert.equal(result.mainMeasure.measure, "clientLatency");
  assert.deepEqual(result.warnings, []);
  assert.match(
    String((await sweep(["raft", "two-phase-commit"])).table()),
    /Warning: the systems differ in copies/,
  );
});

slow("a measured latency without a kind is the main one, unless another column names the kind", async () => {
  const result = await study(scenario(["raft", "zab"], SHORT)).run(RUN);
  const metricsOf = (cells: Record<string, string>): string[] =>
    result.withMeasurements([{ system: "raft", ...cells }]).measurements.map(({ metric }) => metric);
  assert.deepEqual(metricsOf({ latency: "1 ms" }), ["clientLatency"]);
  assert.deepEqual(metricsOf({ commitLatency: "1 ms", p50: "1 ms" }), ["commitLatency", "commitLatency.p50"]);
});

slow("a fault shows in the main metric, and in an overlay in either order", async () => {
  const run = (...faults: string[]) =>
    study(scenario("raft", { ...SHORT, timeout: 0.2 }, faults))
      .sweep({ nodes: [3, 5] })
      .run(RUN);
  const calm = await run();
  const crash = await run("crash node=leader at=1s");
  assert.deepEqual([calm.mainMeasure.measure, crash.mainMeasure.measure], ["commitLatency", "clientLatency"]);
  for (const results of [
    { calm, crash },
    { crash, calm },
  ])
    assert.match(JSON.stringify(overlay(results).plot().layout.yaxis), /client latency/);
});

slow("a protocol that never writes to its disk is named", async () => {
  const forgetful = defineProtocol({
    name: "forgetful",
    entry: "leader",
    boot: () => ({}),
    request: (_node, operation, context) => context.reply(operation, operation.id),
    messages: {},
  });
  const { warnings } = await study(scenario(["raft", forgetful], { ...SHORT, fsync: "5 ms" })).run(RUN);
  assert.deepEqual(
    warnings.map(({ kind }) => kind),
    ["unfair"],
  );
  assert.match(warnings[0].message, /fsync in raft, against fsync has no effect in forgetful/);
  assert.equal(warned("raft fsync=1ms", "zab fsync=1ms"), "");
});

slow("typed builders and overlays are checked like scenarios", async () => {
  const lan = { network: network.lan({ nodes: 3, rtt: 0.001 }), cpu: cpu({ receive: 5e-6, send: 5e-6 }) };
  const run = { ...RUN, operations: 40, warmUp: { rule: "fixed", operations: 5 } } as const;
  const tableOf = async (options: object): Promise<string> => {
    const both = study({
      system: ({ p }) => (p === "R" ? raft(lan) : epaxos(lan)),
      workload: workload.poisson(9, options),
    });
    return String((await both.sweep({ p: ["R", "E"] }).run(run)).table());
  };
  assert.match(await tableOf({}), /^p +client latency.*so E cannot spread.*conflicts in E/s);
  assert.doesNotMatch(await tableOf({ clients: "leader", keys: 1 }), /Warning/);
  const [Raft, Chain] = await Promise.all(
    [scenario("raft", SHORT), scenario("chain", { ...SHORT, nodes: 2 })].map((one) => study(one).run(RUN)),
  );
  const layout = JSON.stringify(overlay({ Raft, Chain }).plot().layout);
  assert.match(layout, /client latency/);
  assert.match(layout, /differ in copies/);
});

slow("replicated reads are a handicap only against a protocol that reads from one node", () => {
  const reading = (...texts: string[]): string =>
    warned(...texts.map((text) => `${text} testbed=zones ycsb=b keys=100`));
  assert.match(
    reading("raft", "chain"),
    /^reads wait for a quorum in raft, but one node serves them in chain.*$/,
  );
  for (const pair of [
    ["raft reads=lease", "chain"],
    ["raft", "epaxos"],
    ["raft", "raft reads=lease"],
  ])
    assert.equal(reading(...pair), "", String(pair));
});

slow(
  "a comparison across regions states the leader's site, the chain's order, and unevenly placed users",
  async () => {
    const { rate: _, ...short } = SHORT;
    const described = scenario(["raft", "chain"], { ...short, testbed: "regions" });
    const result = await study(described)
      .sweep({ users: [1, 3] })
      .run(RUN);
    assert.match(result.assumptions.join("\n"), /raft: leaderIn=Washington DC.*chain visits the sites/s);
    const isUneven = result.rows.map(({ warnings }) =>
      warnings.some(({ message }) => /divided evenly/.test(message)),
    );
    assert.deepEqual(isUneven, [true, false, true, false]);
  },
);

slow("free conflicts, a slow replica, and Byzantine tolerance are named", async () => {
  const tableOf = async (name: string, settings: object): Promise<string> =>
    String((await study(scenario(name, { runs: 5, operations: 500, ...settings })).run(RUN)).table());
  const system = epaxos({
    network: network.lan({ nodes: 3, rtt: 1e-3 }),
    cpu: cpu({ receive: 5e-6, send: 5e-6 }),
  });
  const oneKey = study({ system, workload: workload.poisson(1000, { keys: 1 }) });
  const { warnings } = await oneKey.run({ ...RUN, runs: 5, operations: 500 });
  assert.match(warnings[0].message, /conflicts cost epaxos almost nothing/);
  const slow = { testbed: "lan", machine: "node 1: cpuSend=50us" };
  assert.match(await tableOf("raft", { ...slow, users: 100 }), /CPU of node.*node 1 is slower/s);
  assert.doesNotMatch(await tableOf("raft", { ...slow, users: 3 }), /Warning.*CPU of node|is slower/);
  assert.match(warned("raft nodes=4", "pbft"), /crashes in raft, against Byzantine nodes in pbft/);
});

test("acknowledgment modes are not compared silently without replicas", () => {
  assert.match(warned("kafka acks=1 replicas=1", "kafka acks=all replicas=1"), /only one copy/);
  assert.equal(warned("kafka acks=1", "kafka acks=all"), "");
});
