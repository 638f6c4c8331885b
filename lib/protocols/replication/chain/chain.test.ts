/**
 * Tests chain replication and CRAQ: latency, message counts, throughput, server failures, and adding a tail.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { linearizable } from "../../../checkers/linearizability/linearizable.ts";
import type { FaultSpec } from "../../../core/spec/fault-types.ts";
import { fault } from "../../../core/spec/faults.ts";
import { disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { Mbps, ms } from "../../../core/units.ts";
import { models } from "../../../models/index.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { chain, craq } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";

type Given = Omit<Parameters<typeof chain>[0], "network">;
type Load = Parameters<typeof workload.deterministic>[1];

/** Runs three servers and the master, with 5 ms links and 1 ms disk writes. */
function run(
  build: typeof chain | typeof craq,
  given: Given,
  load: Load,
  operations = 20,
  rate = 10,
): RunResult {
  const network = networks.lan({ nodes: 4, oneWay: ms(5) });
  const system = build({ network, disk: disk.fsync(ms(1)), ...given });
  return simulateRun(
    protocolNamed(system.protocol),
    system,
    workload.deterministic(rate, { clients: "node 0", timeout: 30, ...load }),
    { seed: 1, operations, history: "keep" },
  );
}

const near = (value: number, expected: number): void =>
  assert.ok(Math.abs(value - expected) < 1e-9, `${value} is not ${expected}`);

const latencies = ({ history }: RunResult, kind = "write"): number[] =>
  history.filter((row) => row.kind === kind).map(({ invoked, completed }) => completed - invoked);

test("an update pays for every hop and disk plus the tail's reply; a query contacts only the tail", () => {
  for (const latency of latencies(run(chain, {}, {}))) near(latency, 2 * 0.005 + 3 * 0.001 + 0.005);
  for (const latency of latencies(run(chain, {}, { clients: "node 2", reads: 1 }), "read").slice(1))
    near(latency, 0);
  for (const latency of latencies(run(chain, {}, { reads: 1 }), "read").slice(1)) near(latency, 0.01);
  // A node outside the chain forwards the update to the head.
  for (const latency of latencies(run(chain, { servers: 2 }, { clients: "node 2" })))
    near(latency, 2 * 0.005 + 2 * 0.001 + 0.005);
});

test("a write costs t - 1 update messages and t - 1 acknowledgments (van Renesse and Schneider 2004, §2)", () => {
  const { update, ack } = run(chain, {}, {}, 200).messages.byKind;
  // The last acknowledgments are still in flight when the run ends.
  assert.deepEqual([update, ack], [400, 398]);
});

test("CRAQ reads clean objects locally and sends the tail a version query for dirty ones", () => {
  for (const latency of latencies(run(craq, {}, { reads: 1 }), "read").slice(1)) near(latency, 0);
  // The only key is written constantly, so most reads need a round trip to the tail.
  const busy = run(craq, {}, { reads: 0.5, keys: 1 }, 400, 500);
  const reads = latencies(busy, "read").slice(20);
  assert.ok(busy.own.dirtyShare > 0.9, `${busy.own.dirtyShare}`);
  assert.ok(reads.filter((latency) => Math.abs(latency - 0.01) < 1e-3).length > 0.8 * reads.length);
  assert.equal(linearizable(busy.history).verdict, "linearizable");
});

const halted = (node: number): FaultSpec => fault.crash({ node, at: 1, lasts: 60 });

test("the chain recovers from any server's crash once its lease expires, and stays linearizable", () => {
  for (const build of [chain, craq])
    for (const node of [0, 1, 2]) {
      const clients = `node ${(node + 1) % 3}`;
      const given = { faults: [halted(node)], lease: ms(200), heartbeatInterval: ms(50) };
      const { history, own } = run(build, given, { clients, reads: 0.5, keys: 3, timeout: 1 }, 400, 100);
      assert.equal(linearizable(history).verdict, "linearizable");
      assert.equal(own.serversRemoved, 1);
      // Recovery takes the drift-adjusted lease, up to two heartbeat intervals for detection, and one pass
      // through the chain.
      const open = history.slice(0, -1).filter(({ invoked }) => invoked > 1 + 0.2 * (1.1 / 0.9) + 0.1 + 0.02);
      assert.ok(open.length > 200 && open.every(({ outcome }) => outcome === "ok"), `${build.name} ${node}`);
    }
});

slow("a spare server joins as the new tail once the volume has been copied to it", () => {
  const at = (volumeBytes: number): RunResult => {
    const network = networks.lan({ nodes: 5, oneWay: ms(5), bandwidth: Mbps(800) });
    const system = chain({ network, replicas: 3, volumeBytes, faults: [halted(1)], lease: ms(200) });
    const load = workload.deterministic(100, { clients: "node 0", timeout: 1 });
    return simulateRun(protocolNamed("chain"), system, load, { seed: 1, operations: 600, history: "keep" });
  };
  assert.equal(at(0).own.chainsCopied, 1);
  assert.equal(at(1e8).own.chainsCopied, 1);
  // At 100 MB/s, this volume cannot be copied in the five seconds that remain.
  assert.equal(at(1e9).own.chainsCopied, 0);
  assert.ok(at(1e8).history.filter(({ outcome }) => outcome === "ok").length > 560);
});

const times = { queryTime: ms(5), updateTime: ms(50), applyTime: ms(20) };

/**
 * Saturates the chain with 25 closed-loop clients spread evenly over the servers. Returns the run and the
 * ratio of simulated to modeled throughput.
 */
function saturated(build: typeof chain | typeof craq, replicas: number, reads: number) {
  const network = networks.lan({ nodes: replicas + 1, oneWay: ms(1) });
  const system = build({ network, ...times });
  const clients = Array.from({ length: replicas }, (_, node) => `node ${node}`);
  const load = workload.closed(25, { clients, reads, keys: 1_000_000 });
  const options = { seed: 1, warmUp: 500, operations: 6000, history: "keep" } as const;
  const result = simulateRun(protocolNamed(system.protocol), system, load, options);
  const { throughput } = models.chainThroughput(models.chainThroughput.fromSystem?.(system, load) as never);
  return { ratio: result.throughput / throughput, result };
}

/** Chosen before running the test. */
const TOLERANCE = 0.02;

slow("the busiest server limits throughput, for any chain length and write fraction", () => {
  const within = (build: typeof chain | typeof craq, shares: readonly number[]): void => {
    for (const replicas of [2, 3])
      for (const reads of shares) {
        const { ratio } = saturated(build, replicas, reads);
        assert.ok(
          Math.abs(ratio - 1) < TOLERANCE,
          `${build.name}, ${replicas} replicas, reads ${reads}: ${ratio}`,
        );
      }
  };
  within(chain, [0, 0.5, 0.95, 1]);
  within(craq, [0, 1]);
});

test("CRAQ exceeds the model under a mixed load, because clients at less busy servers send more requests", () => {
  const { ratio, result } = saturated(craq, 2, 0.95);
  assert.ok(ratio > 1 + TOLERANCE, `${ratio}`);
  // The model holds when given the head's actual fraction of the queries. The first 13 clients are colocated
  // with the head.
  const { history, throughput } = result;
  const shareOf = (is: (row: (typeof history)[number]) => boolean): number =>
    history.filter(is).length / history.length;
  const writes = shareOf(({ kind }) => kind === "write");
  const atHead = shareOf(({ kind, client }) => kind === "read" && client < 13);
  const expected = 1 / (writes * times.updateTime + atHead * times.queryTime);
  assert.ok(Math.abs(throughput / expected - 1) < TOLERANCE, `${throughput} is not ${expected}`);
});

test("invalid settings are rejected", () => {
  const refused = (given: Given, message: string): void =>
    assert.throws(() => run(chain, given, {}), { name: "DomainError", message });
  refused({ servers: 4 }, "chain: servers must be <= 3, the nodes besides the master, got 4");
  refused({ replicas: 4 }, "chain: replicas must be <= servers 3, got 4");
  refused(
    { lease: ms(10) },
    "chain: lease must be > heartbeatInterval 0.05 s so that it can be renewed in time, got 0.01 s",
  );
});

slow("a retry after a lost reply succeeds, even while newer updates to its key are always in flight", () => {
  for (const build of [chain, craq]) {
    // For 50 ms, the tail's replies to clients at the head are lost. The chain itself keeps working.
    const faults = [fault.cut({ links: [[2, 0]], at: 0.2, lasts: ms(50) })];
    const result = run(build, { faults }, { keys: 1, retry: ms(100) }, 1000, 500);
    const early = result.history.filter(({ invoked }) => invoked < 1);
    assert.deepEqual(new Set(early.map(({ outcome }) => outcome)), new Set(["ok"]));
    // The retry goes to the next node, which forwards it to the head.
    near(Math.max(...early.map(({ invoked, completed }) => completed - invoked)), 0.1 + 2 * 0.005);
    assert.equal(linearizable(result.history).verdict, "linearizable");
  }
});
