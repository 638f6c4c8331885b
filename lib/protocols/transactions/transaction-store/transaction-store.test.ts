import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../../cases.fixture.ts";
import { RandomStream } from "../../../core/random/random.ts";
import { fault } from "../../../core/spec/faults.ts";
import { disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { campaignOf } from "../../../fuzzing/campaign.fixture.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { transactionStore } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";
import { LockTable } from "../lock-table.ts";

const protocol = protocolNamed("transaction-store");
type Given = Omit<Parameters<typeof transactionStore>[0], "network">;

const ASKED = { clients: "node 3", reads: 0, keys: 3, transactionSize: 3 } as const;

/** Runs one transaction at a time from a fourth node on three servers, with 5 ms links and 1 ms writes. */
function run(given: Given = {}, reads = 0): RunResult {
  const network = networks.lan({ nodes: 4, oneWay: ms(5) });
  const system = transactionStore({ network, disk: disk.fsync(ms(1)), servers: 3, ...given });
  const load = workload.deterministic(5, { ...ASKED, reads });
  return simulateRun(protocol, system, load, { seed: 1, operations: 30, history: "keep" });
}

const latencies = ({ history }: RunResult): Set<number> =>
  new Set(history.map(({ invoked, completed }) => Math.round(1e6 * (completed - invoked))));

test("a transaction takes a round trip per key, one more to prepare, and two sequential disk writes", () => {
  assert.deepEqual(latencies(run()), new Set([42_000]));
  assert.deepEqual(latencies(run({}, 1)), new Set([40_000]));
  // OCC validates the read set in an extra round, after the write set is locked.
  const optimistic = { concurrency: "optimistic" } as const;
  assert.deepEqual(latencies(run(optimistic)), new Set([42_000]));
  assert.deepEqual(latencies(run(optimistic, 1)), new Set([40_000]));
  assert.deepEqual(latencies(run(optimistic, 0.7)), new Set([40_000, 42_000, 52_000]));
});

test("a transaction takes two messages per key and four per server that it writes to", () => {
  const { messages, operations } = run();
  const { access, accessed, prepare, vote, decide } = messages.byKind;
  assert.deepEqual(
    // The run ends with the last reply, before the servers receive that decision.
    [access, accessed, prepare, vote, decide + 3],
    Array(5).fill(3 * operations.ok),
  );
});

test("the lock table grants only compatible locks, and never leaves a free lock with waiters", () => {
  const random = new RandomStream(1, 2, 3, 4);
  const locks = new LockTable();
  const held = new Map<number, boolean>();
  const waiting = new Map<number, boolean>();
  const give = (who: number): void => {
    held.set(who, waiting.get(who) as boolean);
    waiting.delete(who);
  };
  for (let i = 0; i < 3000; i++) {
    const who = random.integer(12);
    if (held.has(who) || waiting.has(who)) {
      for (const next of locks.release(7, who)) give(next);
      held.delete(who);
      waiting.delete(who);
    } else {
      const exclusive = random.uniform() < 0.4;
      const oldestFirst = i % 2 === 0;
      waiting.set(who, exclusive);
      if (locks.before(7, who, exclusive, oldestFirst).length > 0) locks.wait(7, who, exclusive, oldestFirst);
      else {
        locks.take(7, who, exclusive);
        give(who);
      }
    }
    const writers = [...held.values()].filter((exclusive) => exclusive).length;
    assert.ok(writers === 0 || held.size === 1, `${held.size} holders, ${writers} of them exclusive`);
    assert.ok(held.size > 0 || waiting.size === 0, "a transaction is waiting for a free lock");
    for (const one of waiting.keys())
      assert.ok(locks.waitForEdges(one).length > 0, "a waiter has no blockers");
  }
});

test("a shared lock is upgraded once the other holders release it", () => {
  const locks = new LockTable();
  for (const who of [5, 6]) locks.take(1, who, false);
  assert.deepEqual(locks.before(1, 5, true), [6]);
  locks.wait(1, 5, true);
  assert.deepEqual(locks.release(1, 6), [5]);
  assert.equal(locks.writerOf(1), 5);
  assert.deepEqual(locks.release(1, 5), []);
  assert.deepEqual(locks.before(1, 7, true), []);
});

test("a transaction times out if a server does not vote", () => {
  const network = networks.lan({ nodes: 4, oneWay: ms(5) });
  // All keys are locked 30 ms after the request arrives, and the prepare messages are then sent.
  const faults = [fault.crash({ node: 1, at: ms(232), lasts: 20 })];
  const system = transactionStore({
    network,
    disk: disk.fsync(ms(1)),
    servers: 3,
    rpcTimeout: ms(50),
    faults,
  });
  const load = workload.deterministic(5, { ...ASKED, timeout: 30 });
  const { history } = simulateRun(protocol, system, load, { seed: 1, operations: 3, history: "keep" });
  const [first] = history.filter(({ id }) => id === 0);
  assert.equal(first.outcome, "failed");
  assert.ok(first.completed - first.invoked < 0.6, `after ${first.completed - first.invoked} s`);
});

slow("short fuzzing runs find no violation in any mode", () => {
  const some = { walks: cases(1000), schedules: 1, semantics: "transaction" };
  for (const settings of [
    ...["wound-wait", "wait-die", "detection", "lock-timeout"].map((deadlocks) => ({ deadlocks })),
    { concurrency: "optimistic" },
    { concurrency: "optimistic", servers: 2 },
    { isolation: "read-committed" },
  ]) {
    const { walks, schedules } = campaignOf(protocol, { ...some, settings });
    assert.deepEqual([walks.violation, schedules.violation], [null, null], JSON.stringify(settings));
  }
});
