/** Chain replication and CRAQ: hops, messages and work counted by hand, failures of every server, and a new tail. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { linearizable } from "../../../checkers/linearizable.ts";
import type { FaultSpec } from "../../../core/fault-types.ts";
import { fault } from "../../../core/faults.ts";
import { disk } from "../../../core/machines.ts";
import { networks } from "../../../core/networks.ts";
import { Mbps, ms } from "../../../core/units.ts";
import { workload } from "../../../core/workloads.ts";
import { models } from "../../../models/index.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { chain, craq } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";

type Given = Omit<Parameters<typeof chain>[0], "network">;
type Load = Parameters<typeof workload.deterministic>[1];

/** One operation at a time, links of 5 ms, writes of 1 ms; three servers and the master. */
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

test("an update takes every hop and every disk, and the tail's answer comes back; a query asks the tail alone", () => {
  for (const latency of latencies(run(chain, {}, {}))) near(latency, 2 * 0.005 + 3 * 0.001 + 0.005);
  for (const latency of latencies(run(chain, {}, { clients: "node 2", reads: 1 }), "read").slice(1))
    near(latency, 0);
  for (const latency of latencies(run(chain, {}, { reads: 1 }), "read").slice(1)) near(latency, 0.01);
  // Who holds no data passes an update on.
  for (const latency of latencies(run(chain, { servers: 2 }, { clients: "node 2" })))
    near(latency, 2 * 0.005 + 2 * 0.001 + 0.005);
});

test("t - 1 updates and as many acknowledgements for an update (van Renesse and Schneider 2004, §2)", () => {
  const { update, ack } = run(chain, {}, {}, 200).messages.byKind;
  // The last acknowledgements are on their way when the run ends.
  assert.deepEqual([update, ack], [400, 398]);
});

test("CRAQ answers at once where it is asked, and asks the tail for the version of what is dirty", () => {
  for (const latency of latencies(run(craq, {}, { reads: 1 }), "read").slice(1)) near(latency, 0);
  // Of one key, written all the time: there and back for a version.
  const busy = run(craq, {}, { reads: 0.5, keys: 1 }, 400, 500);
  const reads = latencies(busy, "read").slice(20);
  assert.ok(busy.own.dirtyShare > 0.9, `${busy.own.dirtyShare}`);
  assert.ok(reads.filter((latency) => Math.abs(latency - 0.01) < 1e-3).length > 0.8 * reads.length);
  assert.equal(linearizable(busy.history).verdict, "linearizable");
});

const halted = (node: number): FaultSpec => fault.crash({ node, at: 1, lasts: 60 });

test("whoever halts is replaced: served again after its lease, and nothing that was answered is lost", () => {
  for (const build of [chain, craq])
    for (const node of [0, 1, 2]) {
      const clients = `node ${(node + 1) % 3}`;
      const given = { faults: [halted(node)], lease: ms(200), heartbeatInterval: ms(50) };
      const { history, own } = run(build, given, { clients, reads: 0.5, keys: 3, timeout: 1 }, 400, 100);
      assert.equal(linearizable(history).verdict, "linearizable");
      assert.equal(own.serversRemoved, 1);
      // Lease and drift, up to a heartbeat until the master looks, and up to one since it was heard; then an update's way.
      const open = history.slice(0, -1).filter(({ invoked }) => invoked > 1 + 0.2 * (1.1 / 0.9) + 0.1 + 0.02);
      assert.ok(open.length > 200 && open.every(({ outcome }) => outcome === "ok"), `${build.name} ${node}`);
    }
});

test("a new tail takes the place of one that halted, once it has been sent the volume", () => {
  const at = (volumeBytes: number): RunResult => {
    const network = networks.lan({ nodes: 5, oneWay: ms(5), bandwidth: Mbps(800) });
    const system = chain({ network, replicas: 3, volumeBytes, faults: [halted(1)], lease: ms(200) });
    const load = workload.deterministic(100, { clients: "node 0", timeout: 1 });
    return simulateRun(protocolNamed("chain"), system, load, { seed: 1, operations: 600, history: "keep" });
  };
  assert.equal(at(0).own.chainsCopied, 1);
  assert.equal(at(1e8).own.chainsCopied, 1);
  // 100 MB a second: this volume is still on its way after the five seconds that are left.
  assert.equal(at(1e9).own.chainsCopied, 0);
  assert.ok(at(1e8).history.filter(({ outcome }) => outcome === "ok").length > 560);
});

const times = { queryTime: ms(5), updateTime: ms(50), applyTime: ms(20) };

/** 25 clients that never think, as many beside each server; the throughput over that of the formula, and the run. */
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

/** Stated before the run. */
const TOLERANCE = 0.02;

test("throughput is that of the slowest server, whatever the length of the chain and the share of updates", () => {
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

test("CRAQ under a mixed load carries more than the formula says: clients beside servers with less work ask more", () => {
  const { ratio, result } = saturated(craq, 2, 0.95);
  assert.ok(ratio > 1 + TOLERANCE, `${ratio}`);
  // By the queries that the head was really asked it is as stated. The first 13 clients stand beside it.
  const { history, throughput } = result;
  const shareOf = (is: (row: (typeof history)[number]) => boolean): number =>
    history.filter(is).length / history.length;
  const writes = shareOf(({ kind }) => kind === "write");
  const atHead = shareOf(({ kind, client }) => kind === "read" && client < 13);
  const expected = 1 / (writes * times.updateTime + atHead * times.queryTime);
  assert.ok(Math.abs(throughput / expected - 1) < TOLERANCE, `${throughput} is not ${expected}`);
});

test("what cannot be is refused", () => {
  const refused = (given: Given, message: string): void =>
    assert.throws(() => run(chain, given, {}), { name: "DomainError", message });
  refused({ servers: 4 }, "chain: servers must be < nodes 4, the last being the master, got 4");
  refused({ replicas: 4 }, "chain: replicas must be <= servers 3, got 4");
  refused(
    { lease: ms(10) },
    "chain: lease must be > heartbeatInterval 0.05 s, by which it is renewed, got 0.01 s",
  );
});

test("a retry gets the answer that was lost, although newer updates of its key are always under way", () => {
  for (const build of [chain, craq]) {
    // The tail's answers to the clients at the head are lost for 50 ms; the chain itself works.
    const faults = [fault.cut({ links: [[2, 0]], at: 0.2, lasts: ms(50) })];
    const result = run(build, { faults }, { keys: 1, retry: ms(100) }, 1000, 500);
    const early = result.history.filter(({ invoked }) => invoked < 1);
    assert.deepEqual(new Set(early.map(({ outcome }) => outcome)), new Set(["ok"]));
    // The retry goes to the next node, which passes it on to the head.
    near(Math.max(...early.map(({ invoked, completed }) => completed - invoked)), 0.1 + 2 * 0.005);
    assert.equal(linearizable(result.history).verdict, "linearizable");
  }
});
