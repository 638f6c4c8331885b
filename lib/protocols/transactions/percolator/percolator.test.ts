import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../../cases.fixture.ts";
import { fault } from "../../../core/spec/faults.ts";
import { disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { campaignOf } from "../../../fuzzing/campaign.fixture.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { percolator } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";
import {
  applyRecord,
  emptyLog,
  type PercolatorLog,
  type PercolatorNode,
  type PercolatorRecord,
  WINDOW,
} from "./state.ts";

const protocol = protocolNamed("percolator");

/** Runs one transaction at a time from a fourth node on three servers, with 5 ms links and 1 ms writes. */
function run(
  isolation: "snapshot" | "serializable",
  reads: number,
  prewrites: "sequential" | "parallel" = "parallel",
): RunResult {
  const network = networks.lan({ nodes: 4, oneWay: ms(5) });
  const system = percolator({ network, disk: disk.fsync(ms(1)), servers: 3, isolation, prewrites });
  const load = workload.deterministic(5, { clients: "node 3", reads, keys: 3, transactionSize: 3 });
  return simulateRun(protocol, system, load, { seed: 1, operations: 30, history: "keep" });
}

/**
 * Returns latencies in microseconds. Skips the first transaction, which waits for the oracle's disk write.
 */
const latencies = ({ history }: RunResult): Set<number> =>
  new Set(history.slice(1).map(({ invoked, completed }) => Math.round(1e6 * (completed - invoked))));

test("a transaction takes one round trip to start, one per read, and three plus two writes to commit", () => {
  assert.deepEqual(latencies(run("snapshot", 1)), new Set([40_000]));
  assert.deepEqual(latencies(run("serializable", 1)), new Set([50_000]));
  assert.deepEqual(latencies(run("snapshot", 0)), new Set([72_000]));
  assert.deepEqual(latencies(run("serializable", 0)), new Set([72_000]));
});

test("sequential prewrites add a round trip and a disk write for each key after the primary", () => {
  assert.deepEqual(latencies(run("snapshot", 0, "sequential")), new Set([94_000]));
  assert.deepEqual(latencies(run("serializable", 0, "sequential")), new Set([94_000]));
  // Eleven round trips of 10 ms: two for timestamps, four reads, four prewrites, and the commit.
  const system = percolator({ network: networks.lan({ nodes: 5, rtt: ms(10) }), servers: 4 });
  const load = workload.deterministic(2, { clients: "node 4", keys: 4, transactionSize: 4 });
  const four = simulateRun(protocol, system, load, { seed: 1, operations: 20, history: "keep" });
  assert.deepEqual(latencies(four), new Set([110_000]));
});

test("a transaction that outlasts the lock TTL keeps its locks by renewing them", () => {
  const system = percolator({ network: networks.lan({ nodes: 3, rtt: ms(10) }), servers: 2, lockLife: 0.2 });
  const load = workload.deterministic(0.5, { clients: "node 2", keys: 40, transactionSize: 40 });
  const { own, operations } = simulateRun(protocol, system, load, { seed: 1, operations: 5 });
  assert.deepEqual([own.restarts, operations.ok], [0, 5]);
});

test("each written key is read and prewritten, and secondaries commit after the reply", () => {
  const { messages, operations } = run("snapshot", 0);
  const { begin, get, prewrite, order, commitPrimary, commit } = messages.byKind;
  assert.deepEqual(
    // The run ends with the last reply, before the secondaries receive that commit.
    [begin, get, prewrite, order, commitPrimary, commit + 2],
    [1, 3, 3, 1, 1, 2].map((each) => each * operations.ok),
  );
});

test("the oracle issues timestamps from memory, so reads on other nodes do not wait for its disk", () => {
  const network = networks.lan({ nodes: 3, oneWay: ms(5) });
  const system = percolator({ network, disk: disk.fsync(ms(8)) });
  // With this many keys, a read almost never finds a lock.
  const load = workload.poisson(100, { clients: "node 1", reads: 0.3, keys: 30_000 });
  const { history } = simulateRun(protocol, system, load, { seed: 1, operations: 2000, history: "keep" });
  const reads = history.filter(({ kind, key, id }) => kind === "read" && key % 3 === 2 && id > 100);
  const quick = reads.filter(({ invoked, completed }) => completed - invoked < 0.0201);
  assert.ok(quick.length > 0.99 * reads.length, `${quick.length} of ${reads.length} in two round trips`);
});

slow("outcomes are garbage-collected in memory and on disk despite message loss", () => {
  const logs = new Set<PercolatorLog>();
  const watched = {
    ...protocol,
    boot: (...given: Parameters<typeof protocol.boot>) => {
      const node = protocol.boot(...given) as PercolatorNode;
      logs.add(node.log);
      return node;
    },
    durable: {
      empty: emptyLog,
      store(log: object, record: object) {
        logs.add(log as PercolatorLog);
        applyRecord(log as PercolatorLog, record as PercolatorRecord);
      },
    },
  };
  const faults = [fault.loss({ probability: 0.05, at: 0, lasts: 100 })];
  const system = percolator({
    network: networks.lan({ nodes: 3, oneWay: ms(1) }),
    disk: disk.fsync(ms(1)),
    faults,
  });
  const load = workload.poisson(500, { reads: 0, keys: 3000, transactionSize: 2, timeout: 5 });
  simulateRun(watched, system, load, { seed: 1, operations: 6000, history: "off" });
  const sizes = [...logs].map(({ outcomes }) => outcomes.size);
  // Each transaction uses at least two timestamps, and its primary is one of three servers.
  assert.ok(Math.max(...sizes) < WINDOW / 2, `${sizes}`);
  assert.ok(Math.max(...sizes) > 0);
});

test("a restarted server does not report an old, garbage-collected commit as aborted", () => {
  const disk = emptyLog();
  for (const [attempt, at] of [
    [1, 5],
    [2, 6 + WINDOW],
  ]) {
    applyRecord(disk, { what: "prewritten", attempt, start: at - 1, keys: [0], primary: 0 });
    applyRecord(disk, { what: "committed", attempt, at, outcome: { at, left: [] }, heard: [] });
  }
  const told: object[] = [];
  const system = percolator({ network: networks.lan({ nodes: 3, oneWay: ms(5) }) });
  const ctx = {
    self: 0,
    nodes: 3,
    settings: system.settings,
    rules: protocol.rules,
    localTime: () => 1,
    setTimer() {},
    barrier() {},
    send: (_to: number, message: object) => told.push(message),
  } as unknown as Parameters<typeof protocol.boot>[0];
  const node = protocol.boot(ctx, disk);
  for (const [attempt, at] of [
    [1, 5],
    [2, 6 + WINDOW],
  ])
    protocol.messages.commitPrimary(
      node,
      { kind: "commitPrimary", attempt, at, secondaries: [] } as never,
      1,
      ctx,
    );
  assert.deepEqual(told, [{ kind: "committed", attempt: 2, yes: true }]);
});

slow("short fuzzing runs find no violation at either isolation level", () => {
  for (const isolation of ["snapshot", "serializable"]) {
    const { walks, schedules } = campaignOf(protocol, {
      walks: cases(500),
      schedules: 2,
      semantics: "transaction",
      settings: { isolation },
    });
    assert.deepEqual([walks.violation, schedules.violation], [null, null], isolation);
  }
});

test("reads still blocked at the end of the run count as having waited", () => {
  // Node 3 locks all keys and then crashes permanently. Its locks outlive the run.
  const system = percolator({
    network: networks.lan({ nodes: 5, rtt: ms(10) }),
    servers: 3,
    lockLife: 1000,
    faults: [fault.crash({ node: 3, at: 1.032 })],
  });
  const load = workload.deterministic(10, {
    clients: ["node 3", "node 4"],
    reads: 0.5,
    keys: 2,
    transactionSize: 2,
    timeout: 1,
  });
  const { own } = simulateRun(protocol, system, load, { seed: 1, operations: 100 });
  assert.ok(own.readWaitShare > 0.4 && own.readWaitShare <= 1, `${own.readWaitShare}`);
});
