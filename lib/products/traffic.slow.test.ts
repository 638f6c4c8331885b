/** Tests the products' messages against real clusters, and the note on what their traffic leaves out. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../core/spec/networks.ts";
import { sampleFiles } from "../input/sample-files.fixture.ts";
import { settingWarnings } from "../measure/diagnosis/setup.ts";
import { scenario } from "../scenario/scenario.ts";
import { readSystem } from "../scenario/systems.ts";
import { costly } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import { productIndex } from "./index.ts";
import { products } from "./system.ts";

type Given = Readonly<Record<string, string | number>>;

const write = sampleFiles();
const RUN = { seed: 1, workers: 1, progress: false, runs: 5 };
const SMALL_WRITES = { transport: "tcp", clients: "LAN", payload: "100 B", operations: 200, warmUp: 20 };

async function meanOf(name: string, measure: string, given: Given): Promise<number> {
  const { rows } = await study(scenario(name, { measure, ...given } as never)).run(RUN);
  return rows[0].measures[measure]?.mean ?? Number.NaN;
}

function assertNear(actual: number, measured: number, tolerance: number): void {
  assert.ok(Math.abs(actual / measured - 1) <= tolerance, `got ${actual}, measured ${measured}`);
}

test("etcd's leader sends no values for the reads at a follower", async () => {
  const reads = { ...SMALL_WRITES, initialLeader: 1, readShare: 1, payload: "16 kB", rate: "150/s" };
  const slowLeader = { ...reads, machine: "node 1: bandwidth=8Mbit/s" };
  assertNear(await meanOf("etcd", "sentBytesPerOperation(node=1)", slowLeader), 762, 0.25);
});

test("etcd and NATS send as much for a small write as the real ones", async () => {
  const writes = { ...SMALL_WRITES, rate: "20/s" };
  assertNear(await meanOf("etcd", "sentBytesPerOperation", writes), 1651, 0.25);
  assertNear(await meanOf("nats", "sentBytesPerOperation", writes), 1482, 0.25);
});

test("ZooKeeper and RabbitMQ send as much as in packet captures of three servers", async () => {
  // The captures are of versions 3.8.0 and 3.10.8 on loopback, with 90 B added for each packet.
  const writes = { ...SMALL_WRITES, rate: "20/s" };
  assertNear(await meanOf("zookeeper", "sentBytesPerOperation", writes), 998, 0.25);
  assertNear(await meanOf("rabbitmq", "sentBytesPerOperation", writes), 1771, 0.25);
  assertNear(await meanOf("rabbitmq", "sentBytesPerOperation(node=1)", writes), 591, 0.25);
  assertNear(await meanOf("rabbitmq", "sentMessageRate", { clients: "none", duration: "20 s" }), 20, 0.1);
});

test("RabbitMQ accepts an election timeout below its detector's heartbeat", () => {
  const { settings } = readSystem("test", "rabbitmq", ["electionTimeoutMin=80ms"]).system;
  assert.equal(settings["heartbeatInterval"], 0.05);
});

test("Kafka's leader sends a lone record to each follower with the framing of a response and a batch", async () => {
  const sent = (replicas: number): Promise<number> =>
    meanOf("kafka", "sentBytesPerOperation(node=0)", {
      "replication.factor": replicas,
      "num.partitions": 1,
      "linger.ms": 0,
      transport: "ideal",
      payload: "100 B",
      rate: "50/s",
      arrivals: "deterministic",
      operations: 200,
      warmUp: 20,
    });
  assertNear((await sent(3)) - (await sent(2)), 77 + 61 + 100, 0.05);
});

test("the followers of etcd, NATS, and RabbitMQ learn of a commit at once", async () => {
  for (const name of ["etcd", "nats", "rabbitmq"]) {
    const lag = await meanOf(name, "replicaLag.max", { ...SMALL_WRITES, rate: "4.7/s" });
    assert.ok(lag < 0.02, `${name}: ${lag} s`);
  }
});

test("PostgreSQL's WAL adds to its writes, but not to its reads", async () => {
  assertNear(
    await meanOf("postgres", "sentBytesPerOperation", { ...SMALL_WRITES, rate: "200/s" }),
    1083,
    0.25,
  );
  const reads = { ...SMALL_WRITES, rate: "50/s", readShare: 1 };
  assertNear(await meanOf("postgres", "sentBytesPerOperation", reads), 228, 0.25);
});

test("an idle PostgreSQL exchanges one message with each standby every 10 s", async () => {
  assertNear(await meanOf("postgres", "sentMessageRate", { clients: "none", duration: "200 s" }), 0.2, 0.1);
});

test("a Redis replica behind a slow link catches up without a full copy", async () => {
  // 400 writes at 40/s, and then 50 at 5/s.
  const times = Array.from({ length: 450 }, (_, i) => (i <= 400 ? i / 40 : 10 + (i - 400) / 5));
  const burst = { replay: write(times.join("\n")), payload: "16 kB", keys: 100, operations: 450, warmUp: 0 };
  const given = { ...SMALL_WRITES, ...burst, machine: "node 2: bandwidth=4Mbit/s" };
  assertNear(await meanOf("redis-sentinel", "replicaLag.max", given), 3.99, 0.1);
});

function trafficNote(name: string, metric: string, ...texts: string[]): string | undefined {
  const { system, workload } = readSystem("test", name, texts);
  return settingWarnings(system, workload, true, [metric]).find(({ code }) => code === "small-messages")
    ?.message;
}

test("the traffic of small values or of an idle product comes with a note that names the remedy", () => {
  for (const name of [...productIndex.keys()].filter((one) => one !== "vllm"))
    assert.ok(trafficNote(name, "dataRate")?.includes(`npx protolab fit ${name} headerBytes --to`), name);
  assert.match(
    String(trafficNote("postgres", "sentBytesPerOperation(node=1)")),
    /WAL bytes of a transaction/,
  );
  assert.ok(trafficNote("redis-sentinel", "sentDataRate", "clients=none"));
  assert.equal(trafficNote("etcd", "commitLatency"), undefined);
  assert.equal(trafficNote("etcd", "dataRate", "payload=4kB"), undefined);
  assert.equal(trafficNote("etcd", "dataRate", "headerBytes=100B"), undefined);
});

const BEHIND_SLOW_LINK = {
  ...SMALL_WRITES,
  rtt: "0.1 ms",
  keys: 100,
  machine: "node 0: bandwidth=500 kbit/s",
  operations: 400,
  warmUp: 100,
};

test("etcd behind a full link serves as many small writes as the real one", async () => {
  assertNear(await meanOf("etcd", "throughput", { ...BEHIND_SLOW_LINK, users: 8 }), 80, 0.1);
});

test("the note on small messages follows a busy link, and stays away from an idle one", async () => {
  const isNoted = async (measure: string, given: Given): Promise<boolean> => {
    const result = await study(scenario("etcd", { ...BEHIND_SLOW_LINK, measure, ...given } as never)).run(
      RUN,
    );
    return /throughput of a busy link/.test(String(result.table()));
  };
  assert.ok(await isNoted("throughput", { users: 8 }));
  assert.ok(await isNoted("clientLatency", { rate: "35/s" }));
  assert.ok(!(await isNoted("clientLatency", { rate: "5/s" })));
  assert.ok(!(await isNoted("throughput", { users: 8, payload: "8 kB" })));
});

test("etcd's acknowledgment is the part of headerBytes beyond an empty message, and needs TCP", () => {
  const ackOf = (...texts: string[]): number | undefined =>
    readSystem("test", "etcd", texts).system.network.tcpAckBytes;
  const sizes = ["150B", "200B", "64B", "10B"].map((size) => ackOf("transport=tcp", `headerBytes=${size}`));
  assert.deepEqual([ackOf("transport=tcp"), ...sizes], [90, 90, 90, 4, undefined]);
  assert.equal(ackOf("transport=ideal"), undefined);
  assert.throws(() => ackOf("transport=ideal", "tcpAckBytes=9B"), /tcpAckBytes has no effect without/);
  const built = (transport: "tcp" | "ideal", given = {}): number | undefined =>
    products.etcd({ network: networks.lan({ nodes: 3, rtt: 0.001, transport }), ...given }).network
      .tcpAckBytes;
  assert.deepEqual(
    [built("tcp"), built("ideal"), built("tcp", { tcpAckBytes: "0 B" })],
    [90, undefined, undefined],
  );
});

costly(
  "the capacity of a link includes the packets that small messages share, also on a long path",
  async () => {
    const far = { transport: "tcp", rtt: "400 ms", bandwidth: "20 Mbit/s", payload: "36 B", nodes: 2 };
    // An append has 100 B, and 190 B in a packet of its own.
    const capacity = await meanOf("raft", "capacity", {
      ...far,
      clients: "leader",
      electionTimeoutMin: "5 s",
      electionTimeoutMax: "9 s",
    });
    assertNear(capacity, 2.5e6 / (100 * (1538 / 1448)), 0.05);
  },
);

test("vLLM says that its traffic omits the streamed answers", () => {
  const { system, workload } = readSystem("test", "vllm", []);
  const mentionsAnswers = (metric: string): boolean =>
    settingWarnings(system, workload, true, [metric]).some(({ message }) =>
      /bytes of an answer/.test(message),
    );
  assert.deepEqual(["dataRate", "commitLatency"].map(mentionsAnswers), [true, false]);
});

test("headerBytes can be fitted to one measured data rate", async () => {
  const given = { ...SMALL_WRITES, rate: "200/s", arrivals: "deterministic" };
  const calibration = await study(scenario("etcd", given as never))
    .calibrate("headerBytes", { sentDataRate: "1838 kbit/s" })
    .fitCosts(RUN);
  const fitted = { ...given, calibration: JSON.stringify(calibration) };
  assertNear(await meanOf("etcd", "sentDataRate", fitted), 1_838_000, 0.02);
});
