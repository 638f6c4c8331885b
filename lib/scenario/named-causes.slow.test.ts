/** Tests that a result includes a cost or a limit, and that it names the true cause of a model's miss. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { whyNoModel } from "../measure/comparison/model-choice.ts";
import type { StudyRow } from "../results/row.ts";
import { study } from "../study/study.ts";
import { scenario } from "./scenario.ts";

type Settings = Readonly<Record<string, string | number>>;

async function rowOf(name: string, settings: Settings, operations = 100): Promise<StudyRow> {
  const warmUp = { rule: "fixed", operations } as const;
  const options = { seed: 1, workers: 1, progress: false, runs: 5, operations, warmUp } as const;
  return (await study(scenario(name, settings)).run(options)).rows[0];
}

function assertWithin(value: number | undefined, least: number, most: number): void {
  assert.ok(Number(value) >= least && Number(value) <= most, `${value} is not from ${least} to ${most}`);
}

test("a distant Kafka producer is limited by its requests in flight and its batch size", async () => {
  const row = await rowOf(
    "kafka",
    { partitions: 1, replicas: 1, rtt: "250 ms", transport: "tcp", payload: "3750 B", users: 40 },
    200,
  );
  assert.match(String(row.bottleneck?.resource), /5 requests in flight .*batch\.size=16384/);
  assertWithin(row.bottleneck?.utilization?.mean, 0.95, 1);
  assert.doesNotMatch(JSON.stringify(row.warnings), /TCP windows/);
});

test("a payload costs time on a link between sites, even on ideal machines", async () => {
  const links = { rtts: "20 ms,20 ms", hardware: "ideal", siteBandwidth: "10 Mbit/s" };
  const { measures } = await rowOf("raft", { ...links, payload: "50 kB", rate: 1 }, 40);
  assertWithin(measures.commitLatency?.mean, 0.06, 0.063);
});

test("an etcd member replies after its own disk write, and no model claims otherwise", async () => {
  const disks = { fsync: "1 ms", rate: 100, machine: "node 2: fsync=100ms" };
  const fast = await rowOf("etcd", { ...disks, clients: "node 1" });
  assertWithin(fast.measures.commitLatency?.mean, 0.0029, 0.0032);
  assert.equal(fast.comparisons[0].verdict, "agrees");
  // A write waits for half of the fsync in progress, and then for its own.
  for (const at of [{ clients: "node 2" }, { clients: "node 1", initialLeader: 2 }]) {
    const slow = await rowOf("etcd", { ...disks, ...at });
    assertWithin(slow.measures.commitLatency?.mean, 0.145, 0.16);
    assert.ok(!slow.comparisons.some(({ measure, verdict }) => /Latency/.test(measure) && verdict !== null));
  }
});

test("a model that is extended to several users names the timing of their requests", async () => {
  const { comparisons } = await rowOf("chain", { nodes: 9, payload: "1 kB", cpuReceive: "30 us", users: 32 });
  assert.ok(comparisons[0].notRepresented.includes("requests timed by replies"));
});

test("Calvin's model names the setting that keeps it from applying", () => {
  const why = (settings: Settings): string => {
    const calvin = scenario("calvin" as string, settings);
    return whyNoModel({ point: {}, system: calvin.system(), workload: calvin.workload() }, "commitLatency");
  };
  assert.match(why({ users: 4 }), /set a rate instead of users/);
  assert.match(why({ clients: "node 0" }), /set clients="every node"/);
});

test("an unsettled run keeps the latency of each site", async () => {
  const sites = { testbed: "regions", sites: "Toronto,Dallas,Madrid,Sydney", nodes: 4 } as const;
  const options = { by: "site", runs: 1, operations: 3200, seed: 6, workers: 1, progress: false } as const;
  const result = await study(scenario("raft", { ...sites, fsync: "none", users: 320 })).run(options);
  const [{ measures, transient }] = result.rows;
  const all: StudyRow["measures"] = { ...measures, ...transient };
  assertWithin(all["clientLatency(Toronto)"]?.mean, 0.109, 0.11);
  assertWithin(all["clientLatency(Sydney)"]?.mean, 0.323, 0.325);
});
