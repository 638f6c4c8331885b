import assert from "node:assert/strict";
import { test } from "node:test";
import { predict } from "../measure/comparison/comparison.ts";
import { specOf } from "../measure/comparison/model-choice.ts";
import { menciusCommitLatency } from "../models/consensus/mencius-commit-latency.ts";
import { menciusWanCommit } from "../models/consensus/wan/mencius-wan-commit.ts";
import { costly } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import { defaultModels, whyNoModel } from "./default-models.ts";
import { type ScenarioSettings, scenario } from "./scenario.ts";

function caseOf(name: string, settings: ScenarioSettings) {
  const subject = study(scenario(name, settings));
  return { point: {}, system: subject.systemAt({}), workload: subject.workloadAt({}) };
}

/** Returns the default model's prediction, which is Infinity if it is unstable, or undefined without a model. */
function predicted(name: string, settings: ScenarioSettings, metric = "commitLatency"): number | undefined {
  const at = caseOf(name, settings);
  for (const spec of defaultModels([at], [metric])) {
    const output = spec.map.find(({ reference }) => reference.measure === metric)?.output;
    if (output !== undefined) return predict(spec, at).outputs?.[output] ?? Number.POSITIVE_INFINITY;
  }
  return undefined;
}

function assertNear(found: number | undefined, expected: number, tolerance: number): void {
  assert.ok(Math.abs(Number(found) / expected - 1) <= tolerance, `${found} is not ${expected}`);
}

const LARGE_READS = { testbed: "lan", bandwidth: "1 Gbit/s", payload: "100 kB", readShare: 1 };

test("the value of a read crosses the client's link once, and waits for it", () => {
  assertNear(
    predicted("raft", { ...LARGE_READS, reads: "lease", rate: 200 }, "clientLatency"),
    1.17e-3,
    0.06,
  );
});

test("the request of a read carries no value, in any store", () => {
  // Each takes one round of values, or none, before the reply.
  for (const [name, settings, most] of [
    ["raft", { reads: "readIndex" }, 0.4e-3],
    ["quorum-store", { read: 1 }, 0.4e-3],
    ["abd", { writeBack: "off" }, 1.5e-3],
  ] as const)
    assert.ok(Number(predicted(name, { ...LARGE_READS, ...settings, rate: 1 })) < most, name);
});

test("a value that a default client reads takes the node's link, unless the client is on the node", () => {
  const reads = { payload: "100 kB", readShare: 1, transport: "ideal", rate: 1 };
  for (const [name, settings] of [
    ["raft", {}],
    ["raft", { reads: "lease" }],
    ["zab", {}],
    ["etcd", {}],
  ] as const) {
    const [near, on] = ["near leader", "leader"].map((clients) =>
      Number(predicted(name, { ...reads, ...settings, clients }, "clientLatency")),
    );
    assertNear(near - on, 0.8e-3, 0.01);
  }
  assertNear(predicted("raft", reads, "capacity"), 1250, 0.01);
  assertNear(predicted("zab", reads, "capacity"), 3 * 1250, 0.01);
  // At half of the link's capacity, an M/D/1 queue adds half a transmission.
  const [idle, busy] = [1, 625].map((rate) => Number(predicted("raft", { ...reads, rate }, "clientLatency")));
  assertNear(busy - idle, 0.4e-3, 0.02);
  assert.match(whyNoModel(caseOf("sharded-store", reads), "commitLatency"), /read values on the link/);
});

test("a leader's own hardware rules out the default model, also if the other machines are ideal", () => {
  const ideal = { hardware: "ideal", rtt: "10 ms", payload: "100 kB", rate: 2 };
  for (const hardware of ["egress=10 Mbit/s", "cpuSend=20 ms"])
    assert.equal(predicted("raft", { ...ideal, machine: `node 0: ${hardware}` }), undefined, hardware);
  assertNear(predicted("raft", { ...ideal, machine: "node 2: egress=10 Mbit/s" }), 0.01, 0.01);
});

test("a service time that the default model omits rules it out", () => {
  const omitted: [string, ScenarioSettings, RegExp][] = [
    ["chain", { updateTime: "1 ms" }, /updateTime must be 0/],
    ["chain", { applyTime: "1 ms" }, /applyTime must be 0/],
    ["craq", { queryTime: "1 ms", readShare: 0.5 }, /queryTime must be 0/],
    ["epaxos", { visitTime: "1 ms" }, /visitTime must be 0/],
    ["narwhal", { verifyTime: "10 ms" }, /signatures/],
    ["narwhal", { certificateTime: "5 ms" }, /signatures/],
    ["hotstuff", { cpuExecute: "500 us" }, /the cost of execution/],
    ["transaction-store", { cpuRequest: "300 us", rate: 100 }, /the cost of requests/],
    ["saga", { cpuRequest: "300 us", rate: 1000 }, /the cost of requests/],
  ];
  for (const [name, settings, reason] of omitted) {
    assert.equal(predicted(name, settings), undefined, name);
    assert.match(whyNoModel(caseOf(name, settings), "commitLatency"), reason);
  }
});

test("a service time that no request meets, or that is small, keeps the default model", () => {
  assert.equal(predicted("chain", { queryTime: "1 ms" }), predicted("chain", {}));
  assert.ok(predicted("chain", { updateTime: "1 ms", applyTime: "1 ms", readShare: 1 }));
  assert.ok(predicted("saga", { cpuRequest: "300 us", rate: 100 }));
  assert.ok(predicted("narwhal", { verifyTime: "100 us" }));
});

test("the models of sharded groups and of a log have the time to execute and to consume", () => {
  const groups = { rate: 1, groups: 1 };
  const executing = predicted("multi-raft", { ...groups, cpuExecute: "200 us" });
  assertNear(Number(executing) - Number(predicted("multi-raft", groups)), 200e-6, 0.01);
  assertNear(predicted("log", { work: "2 ms", rate: 100 }, "capacity"), 500, 0.01);
});

test("a full TCP window, or users in step with the blocks, rule out a model that omits them", () => {
  const far = { transport: "tcp", rtt: "100 ms", payload: "10 kB", batchSize: "1 MB", rate: 100 };
  assert.ok(predicted("log", far));
  assert.match(
    whyNoModel(caseOf("log", { ...far, tcpWindow: "64 KiB" }), "commitLatency"),
    /a full TCP window/,
  );
  assert.match(whyNoModel(caseOf("tendermint", { users: 2 }), "throughput"), /keep step with the blocks/);
  assert.ok(predicted("tendermint", { users: 2, think: "10 s" }, "throughput"));
  assertNear(predicted("tendermint", { users: 80, blockLimit: 5 }, "throughput"), 4.99, 0.01);
});

test("a record that does not fit closes a producer's batch, and waits in the next one", () => {
  const large = { partitions: 1, replicas: 1, payload: "10 kB", transport: "ideal" };
  assertNear(predicted("kafka", { ...large, rate: 1000 }), 1.617e-3, 0.02);
  assertNear(predicted("kafka", { ...large, rate: 5000 }), 1.7e-3, 0.05);
  assertNear(predicted("kafka", large, "capacity"), 5426, 0.03);
  assertNear(predicted("kafka", { ...large, transport: "tcp", rate: 3000 }), 0.971e-3, 0.04);
});

const RUN = { seed: 1, workers: 1, progress: false, runs: 2, warmUp: 200, measure: "throughput" };

test("an overloaded producer's requests in flight are fully used, and the warning has the size as typed", async () => {
  const result = await study(scenario("kafka", { rate: 12_000 }))
    .sweep({ payload: ["1 kB", "10 kB"] })
    .run({ ...RUN, operations: 2000 });
  const [, { bottleneck }] = result.rows;
  assert.match(String(bottleneck?.resource), /limit of 5 requests in flight \(batch.size=16384\)/);
  assertNear(bottleneck?.utilization?.mean, 1, 0.05);
  assert.match(String(result.table()), /at payload 10 kB, /);
});

costly("the column of the saturated resource names a full block, and only a full one", async () => {
  for (const [name, settings, limit] of [
    ["tendermint", { blockLimit: 5 }, "block limit"],
    ["tendermint", { blockLimit: 5, commitWait: 0, rtt: "10 ms" }, "block limit"],
    ["hotstuff", { blockLimit: 5 }, "block limit"],
    ["mysticeti", { blockLimit: 2 }, "block limit"],
    ["pbft", { batchLimit: 2, inFlight: 2, rtt: "10 ms" }, "limit of batches in flight"],
  ] as const) {
    const result = await study(scenario(name, settings))
      .sweep({ users: [2, 80] })
      .run({ ...RUN, operations: 1600 });
    assert.match(String(result.table()), new RegExp(`\\n +2 .* nothing.*\\n +80 .* ${limit}`), name);
  }
});

test("Mencius catches up only on the writes since the last heartbeats", () => {
  const slotWait = (settings: ScenarioSettings): number => {
    const { system, workload } = caseOf("mencius", { rate: 0.1, skipDelay: "50 ms", ...settings });
    return Number(menciusCommitLatency.fromSystem?.(system, workload).slotWait);
  };
  // Two of three commands are another server's. Half of them lack a skip, for half of a heartbeat interval.
  const held = ((2 / 3) * 0.1 * 0.025) / 2;
  assertNear(slotWait({ cpuExecute: "100 us" }) - slotWait({}), held * 100e-6, 0.01);
  assertNear(slotWait({ cpuExecute: "100 us", readShare: 0.75 }) - slotWait({}), held * 25e-6, 0.01);
});

test("on ideal machines, both models of Mencius give one mean, whichever is evaluated first", () => {
  for (const rate of [2, 200]) {
    const at = caseOf("mencius", { hardware: "ideal", rtts: "10 ms,20 ms,70 ms,80 ms", rate });
    const [flow, wan] = [menciusCommitLatency, menciusWanCommit].map(
      (model) => predict(specOf(model, ["mencius"], ["commitLatency"]), at).outputs?.commitLatency,
    );
    assertNear(flow, Number(wan), 1e-6);
  }
});

costly("Raft has no model if a batch delay shifts pipelines that are always full", () => {
  const batches = { batchMax: 64, batchDelay: "1 ms", pipeline: 1, rtt: "5 ms" };
  assert.equal(predicted("raft", { ...batches, rate: 1000 }), undefined);
  assert.match(whyNoModel(caseOf("raft", { ...batches, rate: 1000 }), "commitLatency"), /full pipelines/);
  assert.ok(predicted("raft", { ...batches, rate: 300 }));
  assert.ok(predicted("raft", { ...batches, rate: 1000, batchDelay: 0 }));
  assert.ok(predicted("multi-paxos", { ...batches, rate: 1000 }));
  assertNear(predicted("raft", { ...batches, rate: 300 }, "capacity"), 10_300, 0.1);
});

test("on a busy link, small appends get a model in which they share packets", () => {
  const small = { clients: "leader", bandwidth: "10 Mbit/s", payload: "64 B" };
  // The simulation gives 4,597/s and 1.23 ms. With a packet per append, the link would be full at 2,867/s.
  assertNear(predicted("raft", { ...small, rate: 100 }, "capacity"), 4597, 0.05);
  assertNear(predicted("raft", { ...small, rate: 2800 }), 1.234e-3, 0.1);
  const modelAt = (settings: ScenarioSettings): string =>
    defaultModels([caseOf("raft", { ...small, ...settings })])[0].model.id;
  assert.deepEqual(
    [{ rate: 1400 }, { rate: 1500 }, { rate: 2000, transport: "ideal" }, { rate: 500, payload: "1 KiB" }].map(
      modelAt,
    ),
    ["leaderCommitLatency", "routedCommitLatency", "leaderCommitLatency", "leaderCommitLatency"],
  );
});

test("no model applies if many values on a slow link are sent otherwise than the mean one", () => {
  const hasModel = (name: string, mean: string, more: ScenarioSettings = {}): boolean =>
    predicted(name, { payload: `exponential(mean=${mean})`, bandwidth: "120 Mbit/s", rate: 90, ...more }) !==
    undefined;
  assert.deepEqual(
    [
      hasModel("raft", "4 KiB"),
      hasModel("raft", "1 KiB"),
      hasModel("raft", "64 KiB", { rate: 10 }),
      hasModel("raft", "4 KiB", { transport: "ideal" }),
      hasModel("chain", "4 KiB"),
    ],
    [false, true, true, true, true],
  );
});

test("Dynamo has no model if writers at several nodes leave siblings on a slow disk", () => {
  const hasModel = (more: ScenarioSettings): boolean =>
    predicted("dynamo-store", {
      keys: 1000,
      rate: 90,
      fsync: "50 us",
      diskBandwidth: "15 Mbit/s",
      ...more,
    }) !== undefined;
  assert.deepEqual([{}, { clients: "leader" }, { keys: 1e6 }, { diskBandwidth: "10 Gbit/s" }].map(hasModel), [
    false,
    true,
    true,
    true,
  ]);
});

test("the copies of a large commit record finish together", () => {
  // The simulation gives 8.73 ms, and 7.18 ms on ideal links.
  const large = { clients: "leader", rate: 7.6, payload: "16 KiB", bandwidth: "40.2 Mbit/s" };
  assertNear(predicted("commit-wait", large), 8.73e-3, 0.05);
  assertNear(predicted("commit-wait", { ...large, transport: "ideal" }), 7.18e-3, 0.05);
});

test("Mencius has no model for several proposers whose disks drift apart", () => {
  const hasModel = (mean: string, more: ScenarioSettings = {}): boolean =>
    predicted("mencius", { rtt: "1 ms", fsync: `lognormal(mean=${mean}, scv=0.25)`, ...more }) !== undefined;
  assert.deepEqual(
    [
      hasModel("0.31 ms"),
      hasModel("0.29 ms"),
      hasModel("2 ms", { clients: "leader" }),
      hasModel("2 ms", { fsync: "2 ms" }),
    ],
    [false, true, true, true],
  );
});
