import assert from "node:assert/strict";
import { test } from "node:test";
import { batchedCommitLatency } from "../models/consensus/batched-commit-latency.ts";
import { rttPlusFsync } from "../models/consensus/rtt-plus-fsync.ts";
import { productIndex } from "../products/index.ts";
import { protocolIndex } from "../protocols/index.ts";
import { study } from "../study/study.ts";
import { type ScenarioSettings, scenario } from "./scenario.ts";
import { readSystem } from "./systems.ts";

const QUICK = { seed: 1, workers: 1, progress: false, operations: 300, maxRuns: 5 } as const;

test("scenario builds the same system as the command line for every protocol and product", () => {
  for (const name of [...protocolIndex.keys(), ...productIndex.keys()]) {
    const { system, workload } = readSystem("simulate", name, ["rtt=2ms", "bandwidth=100Mbit/s"]);
    const described = study(scenario(name, { rtt: 0.002 }));
    const point = { bandwidth: 1e8 };
    assert.deepEqual([described.systemAt(point), described.workloadAt(point)], [system, workload], name);
  }
});

test("each system is compared with its own model, and with no other", async () => {
  const settings = { rate: 200, warmUp: 50, clients: "near leader" };
  const result = await study(scenario(["raft", "zab", "etcd", "saga"], settings)).run(QUICK);
  assert.deepEqual(
    result.rows.map(({ comparisons }) =>
      comparisons
        .filter(({ measure, verdict }) => measure === "commitLatency" && verdict !== null)
        .map(({ model, verdict }) => `${model} ${verdict}`),
    ),
    [
      ["leaderCommitLatency agrees"],
      ["zabCommitLatency agrees"],
      ["naturalBatchLatency agrees"],
      ["saga agrees"],
    ],
  );
  assert.match(String(result.table()), /^system .* model \[\w+\] +error +verdict/);
});

test("a study's own model and options replace those of the scenario", async () => {
  const described = study(scenario("raft", { warmUp: 20, operations: 100 }));
  const [row] = (await described.compareWith(rttPlusFsync, { tolerance: 0.2 }).run(QUICK)).rows;
  assert.deepEqual(
    [row.warmUp, row.operations, row.predictions.map(({ model }) => model)],
    [20, 300, ["rttPlusFsync"]],
  );
});

test("a bandwidth with no effect is rejected only if the user set it", async () => {
  await assert.rejects(
    study(scenario("station", { bandwidth: 1e9 })).run(QUICK),
    /bandwidth 1 Gbit\/s has no effect/,
  );
  assert.equal((await study(scenario("station")).run(QUICK)).rows.length, 1);
});

test("a product's own setting can be swept, in the units of its manual", () => {
  const described = study(scenario("etcd")).sweep({ "heartbeat-interval": [50, 100] });
  const intervals = described.points().map((point) => described.systemAt(point).settings.heartbeatInterval);
  assert.deepEqual(intervals, [0.05, 0.1]);
});

test("bad arguments are rejected before anything runs", async () => {
  // @ts-expect-error
  assert.throws(() => scenario("raft", { node: 5 }), /unknown setting "node".*did you mean nodes/);
  assert.throws(
    () => scenario("raft", { nodes: [3, 5] } as never),
    /nodes must be a number, a string, or a boolean/,
  );
  assert.throws(
    () => scenario("raft", {}, [{ fault: "crash" }] as never),
    /faults must be an array of strings/,
  );
  await assert.rejects(
    study(scenario("raft"))
      .sweep({ precision: [0.1, 0.2] })
      .run(QUICK),
    /cannot be swept/,
  );
});

test("default models agree at the clients of a chain, a load balancer with a request delay, and a station", async () => {
  const cases = [
    scenario("chain", { rtt: "10 ms" }),
    scenario("craq", { rtt: "10 ms", nodes: 7 }),
    scenario("haproxy", { requestDelay: "5 ms", rate: 100 }),
    scenario("station", { rate: 300 }),
    scenario("station", { rate: 900, servers: 2, serviceTime: "1 ms" }),
  ];
  for (const described of cases) {
    const [{ comparisons }] = (await study(described).run({ ...QUICK, operations: 2000 })).rows;
    assert.equal(comparisons.length, 2, described.name);
    for (const { verdict, measure } of comparisons)
      assert.equal(verdict, "agrees", `${described.name} ${measure}`);
  }
});

test("a model is unstable where the leader's CPU is exactly saturated", () => {
  const { system, workload } = readSystem("test", "raft", ["nodes=5", "rate=20000/s"]);
  assert.equal(
    batchedCommitLatency.evaluate(batchedCommitLatency.fromSystem!(system, workload)).stable,
    false,
  );
});

test("targets that are given as an object are printed as --meet", async () => {
  const described = study(scenario("balancer", { serviceTime: "1 ms", rate: 500 }));
  const options = { meet: { clientLatency: 0.004 }, seed: 3, workers: 1, progress: false };
  const sized = await described.size({ servers: [1, 10] }, options);
  assert.match(sized.toCommand(), / --meet "clientLatency <= 4ms"$/);
});

test("a default model predicts nothing that depends mainly on something it ignores", async () => {
  const compared = async (name: string, settings: ScenarioSettings): Promise<string[]> => {
    const { rows } = await study(scenario(name, { rtt: "10 ms", rate: 50, warmUp: 50, ...settings })).run(
      QUICK,
    );
    return rows[0].comparisons.map(({ measure, verdict }) => `${measure} ${verdict}`);
  };
  assert.deepEqual(await compared("zab", { reads: "sync", readShare: 0.9 }), []);
  assert.deepEqual(await compared("kafka", { readShare: 0.9 }), []);
  const both = ["commitLatency agrees", "clientLatency agrees"];
  assert.deepEqual(await compared("quorum-store", { fsync: "2 ms" }), both);
  assert.deepEqual(await compared("postgres", { synchronous_standby_names: "*" }), both);
  assert.deepEqual(await compared("raft", { reads: "lease" }), both);
  assert.deepEqual(await compared("raft", { reads: "readIndex", readShare: 0.9 }), both);
});

test("a sweep without clients charts the protocol's own metric", async () => {
  const spread = await study(scenario("gossip", {}))
    .sweep({ nodes: [4, 8] })
    .run({ seed: 1, workers: 1, precision: 0.5, progress: false });
  assert.equal(spread.mainMeasure.measure, "untilAllKnow");
  assert.match(JSON.stringify(spread.plot().layout), /until all know/);
});
