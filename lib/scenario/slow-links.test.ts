/** Tests slow links and unequal machines against closed forms. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { protocolNamed } from "../protocols/index.ts";
import { BandwidthChanges } from "../simulation/timed/network/bandwidth-changes.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { specsOf } from "./specs.fixture.ts";

/** Two nodes, between which a value takes 1 ms to transmit and 2 ms to be acknowledged. */
const PAIR = {
  transport: "ideal",
  nodes: 2,
  clients: "leader",
  rtt: "2ms",
  bandwidth: "800Mbit/s",
  payload: "100kB",
  cpuReceive: 0,
  cpuSend: 0,
};

function run(settings: Record<string, string | number>, faults: string[] = [], operations = 3) {
  const specs = specsOf("raft", { ...PAIR, arrivals: "deterministic", rate: 1, ...settings }, faults);
  const latencies: number[] = [];
  const completion = (_: number, client: number): number => latencies.push(Math.round(1e3 * client));
  const result = simulateRun(protocolNamed("raft"), ...specs, {
    seed: 1,
    operations,
    completion,
  });
  return { latencies, result };
}

test("a node's delay lengthens each of its round trips once, while the fault lasts", () => {
  assert.deepEqual(run({}, ["delay node=leader extra=50ms"]).latencies, [53, 53, 53]);
  assert.deepEqual(run({}, ["delay node=leader extra=50ms at=1.5s lasts=1s"]).latencies, [3, 53, 3]);
  assert.deepEqual(run({ clients: "LAN" }, ["delay node=0 extra=50ms"]).latencies, [106, 106, 106]);
  assert.throws(
    () => run({}, ["delay node=0 links=0>1 extra=1ms"]),
    /node and links must not be given together/,
  );
});

test("a bandwidth fault slows both directions while it lasts", () => {
  for (const node of ["leader", 1]) {
    assert.deepEqual(run({}, [`bandwidth node=${node} factor=0.1`]).latencies, [12, 12, 12]);
    assert.deepEqual(run({}, [`bandwidth node=${node} factor=0.1 at=1.5s lasts=1s`]).latencies, [3, 12, 3]);
  }
  assert.throws(
    () => run({ bandwidth: "none", cpuPerByte: 1e-9 }, ["bandwidth node=1 factor=0.1"]),
    /needs a bandwidth limit/,
  );
});

test("overlapping bandwidth faults multiply, and a backlog drains at full speed after them", () => {
  const changes = new BandwidthChanges();
  changes.add(0.5, [0, 8], 0);
  changes.add(0.5, [0, 4], 0);
  assert.deepEqual(
    [1, 2, 5].map((seconds) => changes.stretch(0, seconds)),
    [4, 6, 10],
  );
});

test("a later bandwidth fault has its own factor", () => {
  const changes = new BandwidthChanges();
  changes.add(0.5, [0, 1], 0);
  changes.add(0.25, [2, 10], 2);
  assert.equal(changes.stretch(2, 1), 4);
});

test("machine sets one node's bandwidth", () => {
  assert.deepEqual(run({ machine: "node 1: cores=2, bandwidth=80Mbit/s" }).latencies, [12, 12, 12]);
});

test("machine sets each direction of one node's link", () => {
  const latency = (machine: string, more = {}, faults: string[] = []): number =>
    run({ machine, ...more }, faults).latencies[0];
  // The value goes from node 0 to node 1, and takes 10 ms at 80 Mbit/s.
  const machines = {
    "node 1: ingress=80Mbit/s": 12,
    "node 1: egress=80Mbit/s": 3,
    "node 0: egress=80Mbit/s": 12,
    "node 0: ingress=80Mbit/s": 3,
    "node 1: bandwidth=80Mbit/s, ingress=800Mbit/s": 3,
    "node 1: egress=800Mbit/s, bandwidth=80Mbit/s": 12,
    "node 0: egress=80Mbit/s; 0: ingress=80Mbit/s": 12,
  };
  for (const [machine, expected] of Object.entries(machines))
    assert.equal(latency(machine), expected, machine);
  assert.equal(
    latency("node 1: ingress=80Mbit/s", { bandwidth: "none" }, ["bandwidth node=1 factor=0.5"]),
    22,
  );
  assert.throws(
    () => latency("node 1: ingress=1Gbit/s; node 1: ingress=2Gbit/s"),
    /ingress must be set once/,
  );
  assert.throws(() => latency("node 1: ingress=none"), /ingress of node 1 must be a limit/);
  assert.throws(
    () => latency("node 1: bandwidth=1Gbit/s, egress=1Gbit/s, ingress=1Gbit/s"),
    /bandwidth of node 1 has no effect with egress and ingress/,
  );
});

test("machine sets one node's cores, which divide its utilization", () => {
  const machine = "node 1: cpuReceive=4ms, cores=4";
  const { latencies, result } = run({ machine, rate: 500 }, [], 1000);
  assert.equal(Math.max(...latencies), 7);
  assert.ok(Math.abs(result.utilisation.cpu[1] - (500 * 4e-3) / 4) < 0.03);
});
