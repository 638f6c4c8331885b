/** Checks that replies wait for the promised disk writes, and that idle nodes do not write. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../core/spec/faults.ts";
import { disk } from "../core/spec/machines.ts";
import { networks } from "../core/spec/networks.ts";
import type { SystemSpec } from "../core/spec/system.ts";
import { workload } from "../core/spec/workloads.ts";
import { OK } from "../simulation/timed/history.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { slow } from "../slow.fixture.ts";
import { protocolIndex, protocolNamed } from "./index.ts";
import { buildSystem } from "./system.ts";

const FSYNC = 0.04;

/** The fsyncs that a write needs in sequence on four nodes: in all, and on nodes other than node 0. */
const SYNCS: Readonly<Record<string, readonly [all: number, remote: number]>> = {
  ...Object.fromEntries(
    [
      "raft",
      "multi-paxos",
      "flexible-paxos",
      "fast-paxos",
      "epaxos",
      "zab",
      "mencius",
      "pig-paxos",
      "hotstuff",
      "pbft",
      "tendermint",
      "narwhal",
      "mysticeti",
      "log",
      "sharded-store",
      "multi-raft",
      "quorum-store",
      "dynamo-store",
      "abd",
      "calvin",
      "spanner",
      "saga",
      "lock-service",
      "redlock",
      "commit-wait",
    ].map((name) => [name, [1, 1]]),
  ),
  "primary-backup": [2, 1],
  chain: [3, 2],
  craq: [3, 2],
  "two-phase-commit": [2, 1],
  "atomic-commit": [2, 1],
  "block-store": [1, 0],
  crdt: [1, 0],
  "transaction-store": [1, 0],
  percolator: [2, 0],
};

/** Protocols that keep logging without clients, because they agree on empty blocks or epochs. */
const LOGS_WHILE_IDLE = ["narwhal", "mysticeti", "calvin"];

const withSlowDisks = (name: string, settings: object = {}): SystemSpec =>
  buildSystem(protocolNamed(name), {
    network: networks.lan({ nodes: 4, rtt: 0.001 }),
    disk: disk.fsync(FSYNC),
    ...settings,
  });

/** Returns the latencies of successful writes that are too rare to wait for each other. */
function latencies(system: SystemSpec, operations = 8): number[] {
  const found: number[] = [];
  simulateRun(protocolNamed(system.protocol), system, workload.poisson(1, { timeout: 5 }), {
    seed: 1,
    operations,
    completion: (_commit, latency, _isRead, outcome) => void (outcome === OK && found.push(latency)),
  });
  assert.ok(found.length > 0, system.protocol);
  return found;
}

slow("no write is acknowledged before the promised copies are durable", () => {
  for (const [name, [all, remote]] of Object.entries(SYNCS)) {
    const slow = withSlowDisks(name);
    const fastLeader = { ...slow, machines: [{ nodes: [0], disk: disk.fsync(1e-4) }] };
    assert.ok(Math.min(...latencies(slow)) > 0.999 * all * FSYNC, name);
    assert.ok(
      Math.min(...latencies(fastLeader)) > 0.999 * remote * FSYNC,
      `${name}, with a fast disk at node 0`,
    );
  }
});

test("every protocol that writes requests to disk is checked, except for asynchronous replication", () => {
  const unchecked = [...protocolIndex].filter(([name, protocol]) => {
    if (name in SYNCS || protocol.durable === undefined) return false;
    const options = { seed: 1, operations: 2, maxSeconds: 5 };
    return simulateRun(protocol, withSlowDisks(name), workload.poisson(1), options).diskWrites > 0;
  });
  // Single-decree Paxos writes only for its first request.
  assert.deepEqual(
    unchecked.map(([name]) => name),
    ["paxos", "sentinel"],
  );
});

slow("a backup's replies to heartbeats and to repeated writes wait for its disk", () => {
  for (const settings of [{}, { mode: "semi-synchronous", acks: 1 }]) {
    const system = withSlowDisks("primary-backup", settings);
    assert.ok(Math.abs(Math.min(...latencies(system, 40)) - (2 * FSYNC + 0.001)) < 1e-9);
    const faults = [fault.duplication({ probability: 0.9 })];
    assert.ok(Math.min(...latencies(withSlowDisks("primary-backup", { ...settings, faults }))) > 2 * FSYNC);
  }
});

slow("an idle cluster stops writing to its disks", () => {
  for (const name of Object.keys(SYNCS)) {
    const writes = (maxSeconds: number): number =>
      simulateRun(protocolNamed(name), withSlowDisks(name), null, { seed: 1, maxSeconds }).diskWrites;
    assert.equal(writes(3) > writes(2), LOGS_WHILE_IDLE.includes(name), name);
  }
});

test("a write to an idle Mencius cluster takes one fsync and one round trip", () => {
  const sorted = latencies(withSlowDisks("mencius"), 20).sort((a, b) => a - b);
  assert.ok(Math.abs(sorted[10] - (FSYNC + 0.001)) < 0.001, `${sorted[10]}`);
});
