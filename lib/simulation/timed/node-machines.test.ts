/** Tests per-node and per-role machines against hand-computed latencies. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { allFeaturesBut } from "../../core/spec/features.ts";
import { cpu, disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { pbft, raft, shardedStore } from "../../protocols/builders.ts";
import { unrepresented } from "../../protocols/declarations.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "./run.ts";

/** In seconds: the round-trip time, and the CPU cost per message on a normal and on a slow node. */
const RTT = 1e-3;
const USUAL = 1e-5;
const SLOW = 2e-4;
const network = networks.lan({ nodes: 5, rtt: RTT });
const fast = cpu({ receive: USUAL, send: USUAL });
const slow = { cpu: cpu({ receive: SLOW, send: SLOW }) };

/** Returns the commit latency of sequential writes, and asserts that it is the same for all of them. */
function latencyOf(machines: Parameters<typeof raft>[0]["machines"]): number {
  const system = raft({
    network,
    cpu: fast,
    ...(machines === undefined ? {} : { machines }),
    heartbeatInterval: 5,
    electionTimeoutMin: 20,
    electionTimeoutMax: 40,
  });
  const seen: number[] = [];
  simulateRun(protocolNamed("raft"), system, workload.closed(1, { think: 0.02 }), {
    seed: 1,
    warmUp: 5,
    operations: 50,
    completion: (commit) => seen.push(commit),
  });
  seen.sort((a, b) => a - b);
  assert.ok(seen[49] - seen[0] < 1e-12, `${seen[0]} … ${seen[49]}`);
  return seen[0];
}

/**
 * Computes the expected commit latency. The leader receives the request and sends the appends in order. The
 * second ack completes the quorum of three, and the leader then replies. `second` is the position, in send
 * order, of the follower that sends that ack.
 */
const byHand = (leader: number, second: number): number =>
  leader + second * leader + RTT + 2 * USUAL + leader + leader;

test("Raft's commit latency is unaffected by one slow follower but grows with a slow leader", () => {
  const near = (simulated: number, expected: number): void =>
    assert.ok(Math.abs(simulated - expected) < 1e-9, `simulated ${simulated}, by hand ${expected}`);
  near(latencyOf(undefined), byHand(USUAL, 2));
  near(latencyOf({ "node 4": slow }), byHand(USUAL, 2));
  // The first follower is slow, so the third sends the second ack, one append later.
  near(latencyOf({ "node 1": slow }), byHand(USUAL, 3));
  near(latencyOf({ "node 0": slow }), byHand(SLOW, 2));
  // Three of the four followers are slow, so the quorum must include one of them.
  const three = { "node 1": slow, "node 2": slow, "node 3": slow };
  near(latencyOf(three), byHand(USUAL, 1) + 2 * (SLOW - USUAL));
});

test("a role's machine applies to all of its nodes, and a per-node machine overrides it", () => {
  const system = shardedStore({
    network,
    disk: disk.fsync(0.001),
    machines: { "node 2": { disk: disk.fsync(0.02) }, server: { cpu: fast, disk: disk.fsync(0.01) } },
  });
  assert.deepEqual(
    system.machines?.map(({ nodes }) => nodes),
    [[1, 2, 3, 4], [2]],
  );
  const run = simulateRun(protocolNamed("sharded-store"), system, workload.poisson(20, { keys: 8 }), {
    seed: 1,
    operations: 400,
  });
  const [router, first, second] = run.utilisation.disk;
  assert.equal(router, 0);
  // Keys are uniformly distributed, and each server owns two of the eight.
  assert.ok(second / first > 1.4 && second / first < 2.6, `${second} against ${first}`);
  assert.ok(run.utilisation.cpu[1] > 0 && run.utilisation.cpu[0] === 0);
});

test("a fault that targets a role affects each node with that role", () => {
  const crash = fault.crash({ node: "each", role: "server", at: 1, lasts: 1 });
  const system = shardedStore({ network, routers: 2, faults: [crash] });
  assert.deepEqual(
    system.faults?.map((spec) => "node" in spec && spec.node),
    [2, 3, 4],
  );
  assert.throws(() => shardedStore({ network, faults: [{ ...crash, role: "sever" }] }), {
    message: 'sharded-store: crash: unknown role "sever" (known: router, server; did you mean server?)',
  });
  assert.throws(() => raft({ network, faults: [crash] }), {
    message:
      "raft: crash: protocol must have roles for a fault to target role server, got raft, which has none",
  });
});

test("models report unequal machines as a feature that they do not represent", () => {
  const plain = { id: "plain", ignores: allFeaturesBut("cpu") };
  const system = raft({ network, cpu: fast, machines: { "node 4": slow } });
  assert.ok(unrepresented(plain, system, workload.poisson(1)).includes("unequal machines"));
  assert.ok(unrepresented({ id: "silent" }, system, workload.poisson(1)).includes("unequal machines"));
  assert.ok(
    !unrepresented(plain, raft({ network, cpu: fast }), workload.poisson(1)).includes("unequal machines"),
  );
});

test("invalid machines are rejected with a specific message", () => {
  const refused = (machines: object, message: string): void =>
    assert.throws(() => raft({ network, machines: machines as never }), { message });
  refused({ server: slow }, 'raft: machines: unknown node or role "server" (known: node 0)');
  refused({ "node 5": slow }, "raft: machines: node must be from 0 to 4, got 5");
  refused(
    { "node 1": { cpu: cpu({ delay: 1 }) } },
    "raft: machines: node 1: delay must be set in the cluster-wide cpu, got it in an override",
  );
  refused(
    { "node 1": { ram: 4 } },
    'raft: machines: unknown part of node 1 "ram" (known: cpu, disk, bandwidth, egress, ingress)',
  );
});

test("a slow NIC delays PBFT only if it is the primary's", () => {
  const size = 1e6;
  const time = (machines: Parameters<typeof pbft>[0]["machines"] = {}): number => {
    const lan = networks.lan({ nodes: 4, rtt: RTT, bandwidth: "1 Gbit/s" });
    const system = pbft({ network: lan, machines, signTime: 0, verifyTime: 0 });
    const load = workload.closed(1, { clients: ["node 0"], payload: size, think: 1 });
    return simulateRun(protocolNamed("pbft"), system, load, { seed: 1, warmUp: 1, operations: 5 }).own[
      "batchTime"
    ];
  };
  // Each copy takes 8 ms, or 80 ms at a tenth of the bandwidth. Two of the three backups are enough.
  assert.ok(Math.abs(time() - 0.0175) < 1e-3, `${time()} s`);
  assert.ok(Math.abs(time({ "node 3": { bandwidth: "100 Mbit/s" } }) - time()) < 1e-3);
  assert.ok(Math.abs(time({ "node 0": { bandwidth: "100 Mbit/s" } }) - 0.1615) < 2e-3);
  const message = /pbft: machines: node 0: bandwidth must be > 0/;
  assert.throws(() => time({ "node 0": { bandwidth: 0 } }), { message });
});
