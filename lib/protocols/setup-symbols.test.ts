import assert from "node:assert/strict";
import { test } from "node:test";
import { relayTree } from "../derive/protocols.fixture.ts";
import { formula, scenario, study } from "../index.ts";
import { SETUP_SYMBOLS } from "./setup-symbols.ts";

function symbolAt(name: keyof typeof SETUP_SYMBOLS, system: string, settings: object): number {
  const one = study(scenario(system, { rate: 100, ...settings })).sweep({});
  return Number(SETUP_SYMBOLS[name].valueAt(one.systemAt({}), one.workloadAt({})));
}

function assertNear(found: number, wanted: number, tolerance = 1e-6): void {
  assert.ok(Math.abs(found - wanted) <= tolerance * wanted, `${found} is not ${wanted}`);
}

const FAR = { rtts: ["10 ms", "20 ms", "40 ms", "80 ms"] };

test("the path's delay is the round trip to the follower that completes the majority", () => {
  assertNear(symbolAt("pathDelay", "raft", FAR), 0.02);
  assertNear(symbolAt("pathDelay", "primary-backup", FAR), 0.08);
  assertNear(symbolAt("pathDelay", "raft", { rtt: "2 ms", cpuDelay: "0.5 ms" }), 0.003);
});

test("payload, bandwidth, rate, disks, and timers do not change it", () => {
  const regions = { testbed: "regions", nodes: 5 };
  const plain = symbolAt("pathDelay", "raft", regions);
  const others = [{ payload: "1 MB" }, { bandwidth: "1 Mbit/s" }, { rate: 9000 }, { fsync: "20 ms" }];
  for (const other of others) assert.equal(symbolAt("pathDelay", "raft", { ...regions, ...other }), plain);
  assertNear(symbolAt("pathDelay", "raft", { ...FAR, batchMax: 8, batchDelay: "5 ms" }), 0.02);
});

test("it is a mean over reads and writes", () => {
  assertNear(symbolAt("pathDelay", "zab", { rtt: "4 ms", readShare: 0.75, clients: "leader" }), 0.001);
});

test("the clients' delay is apart from it", () => {
  const remote = { testbed: "lan", jitter: 0, nodes: 4 };
  // The leader's own clients are half as far from it as the other three quarters.
  assertNear(symbolAt("clientDelay", "raft", remote), (100e-6 + 3 * 200e-6) / 4);
  assertNear(symbolAt("pathDelay", "raft", remote), 200e-6);
  assert.equal(symbolAt("clientDelay", "raft", {}), 0);
});

test("the spread is the delay of the slowest requests beyond the mean", () => {
  // Three quarters of the clients are 200 us from the leader, and the mean is 175 us.
  assertNear(symbolAt("delaySpread", "raft", { testbed: "lan", nodes: 4 }), 25e-6);
  // A quarter of the requests are writes, which take a round trip.
  assertNear(symbolAt("delaySpread", "zab", { rtt: "4 ms", readShare: 0.75, clients: "leader" }), 0.003);
  assert.equal(symbolAt("delaySpread", "raft", FAR), 0);
});

test("the packets' factor counts whole packets", () => {
  assert.equal(symbolAt("packetFactor", "raft", { transport: "ideal" }), 1);
  const framed = { framing: "100B/1000B", headerBytes: 0 };
  assertNear(symbolAt("packetFactor", "raft", { ...framed, payload: 3000 }), 1.1);
  assertNear(symbolAt("packetFactor", "raft", { ...framed, payload: 2500 }), 1.12);
});

test("the packets' factor has the header of a protocol that has no setting for it", () => {
  const one = study(scenario(relayTree, { rate: 100, payload: 100 })).sweep({});
  assertNear(SETUP_SYMBOLS.packetFactor.valueAt(one.systemAt({}), one.workloadAt({})), 254 / 164);
});

test("a timer's batch has the first request and those that follow in time", () => {
  assert.equal(symbolAt("meanBatch", "raft", {}), 1);
  assertNear(symbolAt("meanBatch", "raft", { rate: 3000, batchMax: 64, batchDelay: "1 ms" }), 4);
});

test("without a timer, batches grow with the load", () => {
  const at = (rate: number): number =>
    symbolAt("meanBatch", "raft", { nodes: 5, payload: 100, batchMax: 64, rate });
  assertNear(at(200), 1, 0.05);
  // The CPU spends 10 us on a request and 40 us on a batch, and keeps up with 60,000/s only with batches of 6.
  assertNear(at(60_000), 6, 0.15);
});

test("each of several leaders collects only its own requests", () => {
  const leaders = { nodes: 5, rtt: "1 ms", rate: 1000, clients: "every node", keys: 1e6 };
  // 1 + 200/s × 5 ms
  assertNear(symbolAt("meanBatch", "epaxos", { ...leaders, batchMax: 100, batchDelay: "5 ms" }), 2, 0.05);
});

test("heartbeats over a long round trip are no batches", () => {
  assertNear(symbolAt("meanBatch", "raft", { rtt: "200 ms", rate: 200, batchMax: 10 }), 1, 0.05);
});

test("a formula reads them, unless the user gives the name another value", async () => {
  const predicted = async (text: string, inputs?: () => object): Promise<number> => {
    const { rows } = await study(scenario("raft", { ...FAR, rate: 10, transport: "ideal" }))
      .compareWith(formula(text), inputs && { inputs })
      .run({ seed: 1, workers: 1, progress: false, runs: 2, operations: 50 });
    return Number(rows[0].comparisons[0].prediction);
  };
  assertNear(await predicted("commitLatency = pathDelay * packetFactor"), 0.02);
  assertNear(await predicted("pathDelay = 7 ms; commitLatency = pathDelay"), 0.007);
  assertNear(await predicted("commitLatency = pathDelay", () => ({ pathDelay: "9 ms" })), 0.009);
});

test("reads join a timer's batch only if they go through the log", () => {
  const mix = { rate: 4000, readShare: 0.5, batchMax: 64, batchDelay: "1 ms" };
  assertNear(symbolAt("meanBatch", "raft", { ...mix, reads: "log" }), 5);
  assertNear(symbolAt("meanBatch", "raft", { ...mix, reads: "lease" }), 3);
});

test("the window's delay is that of the farthest follower, for the requests that reach it", () => {
  const tcp = { ...FAR, transport: "tcp" };
  assertNear(symbolAt("windowDelay", "raft", tcp), 0.08, 0.01);
  assertNear(symbolAt("windowDelay", "raft", { ...tcp, readShare: 0.75, reads: "lease" }), 0.02, 0.01);
  assert.ok(Number.isNaN(symbolAt("windowDelay", "raft", { ...FAR, transport: "ideal" })));
});

test("without requests, a leader sends each follower a heartbeat per interval and receives its reply", () => {
  const cpu = (4 * 10e-6) / 0.05;
  assertNear(symbolAt("idleCpu", "raft", { nodes: 5 }), cpu, 0.02);
  assertNear(
    symbolAt("idleCpu", "raft", { nodes: 5, cores: 4, heartbeatInterval: "10 ms" }),
    (5 * cpu) / 4,
    0.02,
  );
  // A heartbeat has 64 B and a packet's 90 B of headers.
  assertNear(symbolAt("idleLink", "raft", { nodes: 5 }), (4 * 154 * 8) / 1e9 / 0.05, 0.02);
  assert.equal(symbolAt("idleCpu", "pbft", {}), 0);
});
