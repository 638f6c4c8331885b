/** Tests that a system's defaults answer the question that a first command asks. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { blockRecovery } from "../models/applications/block-recovery.ts";
import type { StudyRow } from "../results/row.ts";
import { study } from "../study/study.ts";
import { type ScenarioSettings, scenario } from "./scenario.ts";

const RUN = { seed: 1, workers: 1, progress: false, runs: 5, warn() {} };
const SHORT = { ...RUN, operations: 200, warmUp: 20 };

function assertNear(actual: number | null | undefined, expected: number, tolerance: number): void {
  assert.ok(Math.abs(Number(actual) / expected - 1) <= tolerance, `${actual} against ${expected}`);
}
const meanOf = (row: StudyRow, metric: string): number | undefined => row.measures[metric]?.mean;
const predictionOf = (row: StudyRow, metric: string): number | null | undefined =>
  row.comparisons.find(({ measure }) => measure === metric)?.prediction;

/** The seconds that 1 MB and its packets' headers take on a link of 1 Gbit/s. */
const MEGABYTE = 8e-3 * (1538 / 1448);

test("a default client's write crosses the link, also to a single node, and clients=leader bypasses it", async () => {
  const large = { payload: "1 MB", rate: 1 };
  const latencies = async (settings: ScenarioSettings): Promise<StudyRow[]> => {
    const raft = study(scenario("raft", { ...large, ...settings })).sweep({ nodes: [1, 3] });
    return [...(await raft.run(SHORT)).rows];
  };
  const [alone, three] = await latencies({});
  assertNear(meanOf(alone, "commitLatency"), MEGABYTE, 0.02);
  assertNear(meanOf(three, "commitLatency"), 3 * MEGABYTE + 5e-4, 0.02);
  for (const row of [alone, three])
    assertNear(predictionOf(row, "commitLatency"), Number(meanOf(row, "commitLatency")), 0.02);
  const [local, replicated] = await latencies({ clients: "leader" });
  assertNear(meanOf(local, "commitLatency"), 1e-5, 0.01);
  assertNear(meanOf(replicated, "commitLatency"), 2 * MEGABYTE + 5e-4, 0.02);
});

test("a written value costs CPU time per byte as a remote client's does, even on unlimited links", async () => {
  const settings = { hardware: "ideal", nodes: 1, payload: "1 MB", cpuPerByte: "1 ns/B", rate: 1 };
  const { rows } = await study(scenario("raft", settings)).run(SHORT);
  assertNear(meanOf(rows[0], "commitLatency"), 1e-3, 0.01);
});

for (const clients of ["near leader", "every site"])
  test(`the model of asynchronous replication has the queue of large writes from clients ${clients}`, async () => {
    const settings = { payload: "1 MB", rate: 5, bandwidth: "100 Mbit/s", clients };
    const [row] = (await study(scenario("postgres", settings)).run({ ...SHORT, operations: 1000 })).rows;
    // An M/D/1 queue at the primary's incoming link.
    const busy = 5 * 10 * MEGABYTE;
    const expected = 10 * MEGABYTE * (1 + busy / (2 * (1 - busy)));
    assertNear(meanOf(row, "clientLatency"), expected, 0.05);
    assertNear(predictionOf(row, "clientLatency"), expected, 0.03);
  });

for (const name of ["balancer", "sharded-store", "etcd", "zab"])
  test(`the model of ${name} follows large writes on a busy incoming link`, async () => {
    const rate = ["etcd", "zab"].includes(name) ? 65 : 130;
    const settings = { payload: "50 kB", bandwidth: "100 Mbit/s", rate };
    const options = { ...RUN, operations: 2000, measure: "clientLatency" };
    const [row] = (await study(scenario(name, settings)).run(options)).rows;
    assertNear(predictionOf(row, "clientLatency"), Number(meanOf(row, "clientLatency")), 0.1);
  });

test("a fault needs no timeout, and the setup states the one that the clients get", async () => {
  const crash = ["crash node=leader at=2s"];
  const result = await study(scenario("raft", { rate: 100 }, crash)).run(RUN);
  // The election takes less than a retry interval, so the requests that it loses succeed with their first retry.
  assertNear(meanOf(result.rows[0], "everyoneServedAfterCrash"), 1, 0.05);
  assert.match(String(result.table()), /timeout=2 s, retry=1 s/);
  const clientsOf = (name: string, settings: ScenarioSettings, faults = crash): unknown[] => {
    const { timeout, retry } = study(scenario(name, settings, faults)).workloadAt({});
    return [timeout, retry];
  };
  assert.deepEqual(clientsOf("raft", { rtt: "300 ms" }), [6, 3]);
  assert.deepEqual(clientsOf("raft", { payload: "10 MB", bandwidth: "100 Mbit/s" }), [48, 24]);
  assert.deepEqual(clientsOf("raft", { timeout: "5 s" }), [5, undefined]);
  assert.deepEqual(clientsOf("raft", { retry: "none" }), [1, undefined]);
  assert.deepEqual(clientsOf("raft", {}, ["pause node=1 at=1s lasts=1s"]), [null, undefined]);
  // A retry could apply a write twice, and a balancer's clients have no other node.
  for (const name of ["abd", "balancer"])
    assert.deepEqual(clientsOf(name, {}, ["crash node=1 at=2s"]), [1, undefined], name);
});

test("kafka is a replicated topic on all brokers, which nodes counts", () => {
  const layoutOf = (settings: ScenarioSettings): unknown[] => {
    const { settings: own, network } = study(scenario("kafka", settings)).systemAt({});
    return [own.brokers, own.partitions, own.replicas, network.placement.length];
  };
  assert.deepEqual(layoutOf({}), [3, 3, 3, 5]);
  assert.deepEqual(layoutOf({ nodes: 5 }), [5, 5, 3, 7]);
  assert.deepEqual(layoutOf({ nodes: 2 }), [2, 2, 2, 4]);
  assert.deepEqual(layoutOf({ brokers: 4, nodes: 9 }), [4, 4, 3, 9]);
  assert.deepEqual(layoutOf({ "num.partitions": 1, "replication.factor": 1 }), [3, 1, 1, 5]);
  assert.deepEqual(layoutOf({ configText: "linger.ms=20", nodes: 4 }), [4, 1, 1, 6]);
});

test("acks=all costs kafka a round trip, and a broker's crash ends with a failover", async () => {
  const result = await study(scenario("kafka"))
    .sweep({ acks: ["1", "all"] })
    .run({ ...RUN, operations: 2000 });
  const [one, all] = result.rows.map((row) => Number(meanOf(row, "commitLatency")));
  assertNear(all - one, 5.5e-4, 0.2);
  assert.match(String(result.table()), /Setup: partitions=3, replicas=3, nodes=3,/);
  assert.doesNotMatch(String(result.table()), /Warning/);
  const crashed = await study(scenario("kafka", { rate: 50 }, ["crash node=0 at=2s"])).run(RUN);
  // The session expires 9 s after the last heartbeat, which was up to 2 s before the crash.
  assertNear(meanOf(crashed.rows[0], "everyoneServedAfterCrash"), 8.5, 0.18);
  assert.equal(crashed.rows[0].state, "steady");
});

test("the throughput of one proposal is that of its decision, and a crash after it is no outage", async () => {
  const options = { ...RUN, operations: 1, warmUp: 0 };
  const [row] = (await study(scenario("paxos")).run({ ...options, measure: ["clientLatency", "throughput"] }))
    .rows;
  assertNear(meanOf(row, "throughput"), 1 / Number(meanOf(row, "clientLatency")), 0.01);
  const crashed = await study(scenario("paxos", {}, ["crash node=1 at=1s"])).run(options);
  assertNear(meanOf(crashed.rows[0], "everyoneServedAfterCrash"), Number(meanOf(row, "clientLatency")), 0.05);
});

test("the wait for the next request is no outage", async () => {
  const outageOf = async (settings: ScenarioSettings, node: string): Promise<number> => {
    const crashed = study(scenario("raft", settings, [`crash node=${node} at=1s`]));
    const result = await crashed.run({ ...RUN, runs: 8, operations: 20, warmUp: 0 });
    return Number(meanOf(result.rows[0], "everyoneServedAfterCrash"));
  };
  // A follower's crash delays no request, so a client waits for one commit.
  assert.ok((await outageOf({ rate: 1 }, "1")) < 0.005);
  assert.ok((await outageOf({ users: 1, think: "5 s" }, "1")) < 0.005);
  // The first request goes to the crashed leader, and succeeds with its retry.
  assertNear(await outageOf({ rate: 0.5 }, "leader"), 1, 0.1);
});

test("the block store has no model of a repair for which too few nodes remain", () => {
  const inputsAt = (nodes: number): unknown => {
    const store = study(scenario("block-store", { nodes }));
    return blockRecovery.fromSystem?.(store.systemAt({}), store.workloadAt({}));
  };
  assert.throws(() => inputsAt(4), /3 copies need as many data nodes after the crash, got 2/);
  assert.ok(inputsAt(5));
});

test("with acks=0, the model of kafka still counts the producer's link", async () => {
  const { rows } = await study(scenario("kafka", { acks: "0", payload: "100 kB", rate: 500 })).run({
    ...RUN,
    measure: ["commitLatency", "utilization"],
  });
  assertNear(predictionOf(rows[0], "utilization"), (500 * 8e5 * (1538 / 1448)) / 1e9, 0.01);
});

for (const [name, settings, seconds] of [
  ["swim", { nodes: 10 }, 6],
  ["failure-detector", { heartbeatInterval: "30 s" }, 45],
] as const)
  test(`${name} gives the time to detect one crash and its load, each beside a model`, async () => {
    const result = await study(scenario(name, settings)).run({ ...RUN, runs: 60 });
    const [row] = result.rows;
    for (const metric of ["failureDetectedAfterCrash", "messageRate"])
      assertNear(predictionOf(row, metric), Number(meanOf(row, metric)), 0.1);
    assertNear(meanOf(row, "failureDetectedAfterCrash"), seconds, 0.1);
    assert.match(String(result.table()), /crashAt=\d+ s/);
  });

test("a stated fault, another metric, or crashAt=none removes the default crash", async () => {
  const faultsOf = (name: string, settings: ScenarioSettings, faults: string[] = []): string[] =>
    (study(scenario(name, settings, faults)).systemAt({}).faults ?? []).map(({ fault }) => fault);
  assert.deepEqual(faultsOf("block-store", {}), ["crash"]);
  assert.deepEqual(faultsOf("block-store", { measure: "repairTime.p99" }), ["crash"]);
  assert.deepEqual(faultsOf("swim", { measure: "failureKnownAfterCrash" }), ["crash"]);
  assert.deepEqual(faultsOf("swim", {}, ["loss probability=0.1"]), ["loss"]);
  for (const settings of [{ measure: "mistakeRate" }, { crashAt: "none" }] as ScenarioSettings[])
    assert.deepEqual(faultsOf("swim", settings), []);
  const quiet = study(scenario("failure-detector", { horizon: "20 s" }));
  const asked = await quiet.run({ ...RUN, measure: "mistakeRate" });
  const predicted = await quiet.compareWith("messageRate = (nodes - 1) / heartbeatInterval").run(RUN);
  for (const { rows } of [asked, predicted]) assert.equal(rows[0].system.faults, undefined);
});

test("paxos has one proposer, who needs two round trips, unless the user states more", async () => {
  const result = await study(scenario("paxos", { rtt: "10 ms", fsync: "1 ms" }))
    .sweep({ nodes: [3, 5] })
    .run(RUN);
  for (const row of result.rows) {
    // The proposer's promise, the others' promises, and their acceptances are written one after another.
    assertNear(meanOf(row, "commitLatency"), 0.023, 0.01);
    assertNear(predictionOf(row, "commitLatency"), 0.023, 0.01);
  }
  assert.deepEqual(result.warnings, []);
  assert.equal(study(scenario("paxos", { users: 3 })).workloadAt({}).clients.length, 3);
});

test("the setup names a cost of each request, and says that default clients have no distance", async () => {
  for (const [name, shown] of [
    ["sharded-store", /Setup: serviceTime=1 ms, /],
    ["lock-service", /Setup: hold=10 ms, /],
    ["redis-sentinel", /clients=near leader \(no distance\)/],
  ] as const)
    assert.match(String((await study(scenario(name)).run(SHORT)).table()), shown);
});

const SLOW_COPIES = { payload: "250 kB", bandwidth: "24 Mbit/s", rate: 8, arrivals: "deterministic" };
for (const [name, metric, timeout, settings] of [
  ["primary-backup", "lostWrites", "failoverTimeout", { ...SLOW_COPIES, mode: "asynchronous", nodes: 4 }],
  ["sentinel", "lostWrites", "downAfter", { rate: 8 }],
] as const)
  for (const fault of ["crash node=0 at=6s", "partition groups=0 at=6s"])
    test(`${name} has no ${metric} and no bound if the runs end between a ${fault} and the failover`, async () => {
      const { rows } = await study(scenario(name, { ...settings, timeout: "1 s" }, [fault]))
        .sweep({ [timeout]: ["2 s", "200 s"] })
        .run({ ...RUN, operations: 290, warmUp: 0, measure: metric });
      assert.ok(Number(rows[0].measures[metric]?.high) > 0);
      assert.equal(rows[1].measures[metric] ?? null, null);
    });

test("kafka has no lost records and no bound while a partitioned leader awaits its replacement", async () => {
  const settings = { acks: "1", rate: 20, timeout: "1 s" };
  const { rows } = await study(scenario("kafka", settings, ["partition groups=1,3 at=2s"]))
    .sweep({ "broker.session.timeout.ms": [4000, 200_000] })
    .run({ ...RUN, operations: 400, warmUp: 0, measure: "lostRecords" });
  assert.ok(Number(rows[0].measures["lostRecords"]?.high) > 0);
  assert.equal(rows[1].measures["lostRecords"] ?? null, null);
});
