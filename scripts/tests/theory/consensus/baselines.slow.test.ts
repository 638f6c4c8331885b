/** Tests batching, thrifty quorums, and execution modes against closed forms and reference implementations. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { popularity } from "../../../../lib/core/random/key-popularity.ts";
import { packagePath } from "../../../../lib/files/package-paths.ts";
import { formulasReading } from "../../../../lib/measure/comparison/protocol-formulas.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { scenario } from "../../../../lib/scenario/scenario.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";

type Settings = Readonly<Record<string, string | number | boolean>>;

/** The closed forms count the messages of one entry node, on links without packets. */
const ONE_ENTRY = { clients: "leader", transport: "ideal" };

/** Simulates one run, and adds the client latencies in milliseconds. */
function run(name: string, settings: Settings, operations = 2000, faults: readonly string[] = []) {
  const { system, workload } = setupOf(name, settings, faults);
  const all: number[] = [];
  const completion = (_commit: number, client: number): number => all.push(1000 * client);
  const result = simulateRun(protocolNamed(name), system, workload, {
    seed: 1,
    operations,
    warmUp: operations / 4,
    completion,
  });
  const latencies = all.slice(-operations);
  return { ...result, latencies, mean: latencies.reduce((sum, one) => sum + one) / latencies.length };
}

function setupOf(name: string, settings: Settings, faults: readonly string[] = []) {
  const { system, workload } = scenario(name, { ...ONE_ENTRY, ...settings }, faults);
  assert.ok(typeof system === "function" && typeof workload === "function");
  return { system: system({}), workload: workload({}) };
}

function assertNear(actual: number, expected: number, tolerance: number): void {
  assert.ok(Math.abs(actual / expected - 1) <= tolerance, `expected ${expected}, got ${actual}`);
}

const SMALL = { payload: "16 B", keys: 1_000_000 };
const BUSY = { ...SMALL, nodes: 3, cpuSend: "10 us", cpuReceive: "10 us", arrivals: "closed:300" };
const FULL_BATCHES = { batchMax: 10, batchDelay: "20 ms" };
const REGIONS = {
  ...SMALL,
  rttMatrix: packagePath("data/published/wan_rtt_aws5.csv"),
  place: "VA=1,CA=1,OR=1,IR=1,JP=1",
  clients: "every node",
  rate: 100,
};

/** Messages that the busiest of three nodes handles for each request, and for each batch. */
const COSTS: readonly (readonly [name: string, perRequest: number, perBatch: number, more?: Settings])[] = [
  ["epaxos", 2, 6],
  ["mencius", 2, 6],
  ["fast-paxos", 2, 6],
  ["zab", 2, 6],
  ["primary-backup", 2, 4, { mode: "synchronous" }],
  ["multi-raft", 2, 4, { groups: 1 }],
  ["chain", 1, 2, { nodes: 2 }],
  ["craq", 1, 2, { nodes: 2 }],
];

for (const [name, perRequest, perBatch, more] of COSTS) {
  test(`${name}: a batch costs the messages of one request`, () => {
    const { throughput } = run(name, { ...BUSY, ...FULL_BATCHES, ...more }, 6000);
    assertNear(throughput, 1e5 / (perRequest + perBatch / 10), 0.05);
  });

  test(`${name}: a lone request waits for batchDelay`, () => {
    const alone = { ...BUSY, ...more, arrivals: "closed:1" };
    assertNear(run(name, { ...alone, ...FULL_BATCHES }, 20).mean - run(name, alone, 20).mean, 20, 0.01);
  });
}

for (const name of ["raft", "multi-paxos", "pig-paxos", "zab", "primary-backup", "chain"])
  test(`${name}: a contacted server forwards a batch in one message`, () => {
    const { messages, operations } = run(name, {
      ...BUSY,
      ...FULL_BATCHES,
      batchAt: "contact",
      clients: "node 1",
    });
    const { requestBatch, forward, ask, replyBatch } = messages.sentByKind;
    assertNear(requestBatch || forward || ask, operations.issued / 10, 0.15);
    if (requestBatch > 0) assert.ok(replyBatch > 0 && replyBatch <= requestBatch);
  });

test("batching before the leader comes within 20% of FrankenPaxos's 151,884/s", () => {
  const machines = {
    rtt: "0.15 ms",
    requestDelay: "0.15 ms",
    bandwidth: "10 Gbit/s",
    cpuSend: "7.56 us",
    cpuReceive: "7.56 us",
  };
  const batches = { batchMax: 20, batchDelay: "20 ms", batchAt: "contact", clients: "every node" };
  assertNear(
    run("multi-paxos", { ...BUSY, ...machines, ...batches, arrivals: "closed:2000" }, 40_000).throughput,
    151_884,
    0.2,
  );
});

for (const name of ["raft", "multi-paxos", "flexible-paxos", "epaxos"]) {
  test(`${name}: a thrifty node exchanges messages with two of its four peers`, () => {
    // EPaxos sends four commits. A leader sends two bulk messages per 64 requests, which are acknowledged.
    const messages = 2 + 4 + (name === "epaxos" ? 4 : 4 / 64);
    assertNear(
      run(name, { ...BUSY, nodes: 5, thrifty: true, arrivals: "closed:30" }, 6000).throughput,
      1e5 / messages,
      0.03,
    );
  });

  test(`${name}: a thrifty quorum is the nearest one before, during, and after a crash`, () => {
    const settings = {
      ...SMALL,
      rtts: "40ms,30ms,20ms,10ms",
      thrifty: true,
      arrivals: "deterministic",
      rate: 100,
      timeout: "2 s",
    };
    const { latencies, operations } = run(name, settings, 800, ["crash node=4 at=4s lasts=3s"]);
    assert.equal(operations.failed + operations.unknown, 0);
    for (const [from, rtt] of [
      [0, 20],
      [350, 30],
      [700, 20],
    ])
      for (const latency of latencies.slice(from, from + 100)) assertNear(latency, rtt, 0.02);
  });
}

/** Mean latencies of efficient/epaxos across five regions, in milliseconds. */
const AUTHORS_CODE: readonly (readonly [string, Settings, number])[] = [
  ["epaxos", { execution: "single-thread", popularity: "hot:0.25" }, 201],
  ["mencius", { execution: "pass-once" }, 174],
  ["mencius", { execution: "pass-once", keys: 1 }, 220],
];

for (const [name, settings, expected] of AUTHORS_CODE)
  test(`${name} takes ${expected} ms, like the authors' code, with ${JSON.stringify(settings)}`, () => {
    assertNear(run(name, { ...REGIONS, ...settings }).mean, expected, 0.1);
  });

test("out of order, commuting Mencius commands take one round trip under concurrency", () => {
  const settings = { ...SMALL, nodes: 3, rtt: "100 ms", clients: "every node", rate: 100 };
  assertNear(run("mencius", { ...settings, execution: "out-of-order" }).mean, 100, 0.01);
  assert.ok(run("mencius", { ...settings, execution: "out-of-order", keys: 1 }).mean > 120);
});

test("EPaxos transactions take one round trip unless they share a key", () => {
  const settings = { ...SMALL, nodes: 5, rtt: "100 ms", clients: "every node", rate: 50, transactionSize: 3 };
  assertNear(run("epaxos", settings, 400).mean, 100, 0.01);
  assert.ok(run("epaxos", { ...settings, keys: 5 }, 400).mean > 200);
});

test("an EPaxos request waits for two fsyncs, and for a third if it directly follows a commit", () => {
  const settings = { ...SMALL, rtt: "0.1 ms", fsync: "10 ms", arrivals: "closed:1", rpcTimeout: "100 s" };
  assertNear(run("epaxos", { ...settings, think: "20 ms" }, 20).mean, 20, 0.02);
  assertNear(run("epaxos", settings, 20).mean, 30, 0.02);
});

for (const name of ["raft", "multi-paxos", "zab", "mencius", "fast-paxos", "epaxos"])
  test(`${name}: the reply to a scan of 1 to 19 keys carries 10 values on average`, () => {
    const { system, workload } = setupOf(name, {
      keys: 100_000,
      payload: "1000 B",
      readShare: 1,
      cpuPerByte: 1e-6,
      headerBytes: 0,
      rtt: "0.1 ms",
      arrivals: "closed:1",
    });
    const scans = { ...workload, popularity: popularity.scan(popularity.uniform(100_000), { longest: 19 }) };
    assertNear(
      simulateRun(protocolNamed(name), system, scans, { seed: 1, operations: 1000 }).throughput,
      100,
      0.1,
    );
  });

test("no model predicts a capacity for options that it does not cover", () => {
  const uncovered: readonly (readonly [string, Settings])[] = [
    ...COSTS.map(([name]): [string, Settings] => [name, { batchMax: 2 }]),
    ["raft", { thrifty: true }],
    ["multi-paxos", { batchAt: "contact" }],
    ["pig-paxos", { batchAt: "contact" }],
    ["epaxos", { thrifty: true }],
    ["epaxos", { execution: "single-thread" }],
    ["mencius", { execution: "pass-once" }],
  ];
  for (const [name, settings] of uncovered) {
    const { system, workload } = setupOf(name, settings);
    // The first has only service times, which batching does not change. The second covers these routes.
    const covering = ["chainThroughput", "routedCommitLatency"];
    const models = formulasReading(name).filter(({ id }) => !covering.includes(id));
    for (const model of models)
      assert.throws(() => model.fromSystem?.(system, workload), /for this model, got/, model.id);
  }
});
