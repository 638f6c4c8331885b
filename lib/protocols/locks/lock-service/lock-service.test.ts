/** Tests the lock service's latency, message counts, fencing of paused holders, and settings validation. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { FaultSpec } from "../../../core/spec/fault-types.ts";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { type RunResult, type SimulateOptions, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { lockService } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";

type Given = Omit<Parameters<typeof lockService>[0], "network">;

const ONE_WAY = ms(1);
const HOLD = ms(50);
const DELAY = ms(20);

/** Runs one visit per second from a single client, on the last node before the resource. */
function run(given: Given, nodes = 6, options: Partial<SimulateOptions> = {}): RunResult {
  const network = networks.lan({ nodes, oneWay: ONE_WAY });
  const system = lockService({ network, hold: HOLD, writeDelay: DELAY, lease: 1, ...given });
  const load = workload.deterministic(1, { clients: [`node ${nodes - 2}`], timeout: 60 });
  return simulateRun(protocolNamed("lock-service"), system, load, {
    seed: 1,
    operations: 10,
    history: "keep",
    ...options,
  });
}

const near = (value: number, expected: number): void =>
  assert.ok(Math.abs(value - expected) < 1e-9, `${value} is not ${expected}`);

test("a visit takes a server round trip, a log append, the work, and a resource round trip", () => {
  for (const [replicas, ways] of [
    [1, 4],
    [3, 6],
  ])
    for (const log of ["raft", "multi-paxos", "zab"] as const)
      for (const { invoked, completed } of run({ replicas, log }).history)
        near(completed - invoked, ways * ONE_WAY + HOLD + DELAY);
});

test("a visit that outlasts its lease renews it and keeps the lock", () => {
  const { history, own } = run({ hold: 5, lease: 0.5 }, 6, { operations: 5 });
  // Visits run one at a time, and later ones queue.
  const ended = history.filter(({ outcome }) => outcome === "ok").map(({ completed }) => completed);
  assert.equal(ended.length, 5);
  for (let i = 1; i < 5; i++) near(ended[i] - ended[i - 1], 5 + DELAY + 10 * ONE_WAY);
  assert.deepEqual(own, { lateWrites: 0, refusedWrites: 0, abandonedVisits: 0 });
});

const SEED = 3;

/** Pauses node 4 between its lease check and its write. Node 3 acquires the lock in the meantime. */
function stoodStill(fencing: "on" | "off" | "count", others: readonly FaultSpec[] = []): RunResult {
  const network = networks.lan({ nodes: 6, oneWay: ONE_WAY });
  const faults = [fault.pause({ node: 4, at: 0.06, lasts: 3 }), ...others];
  const system = lockService({ network, hold: HOLD, writeDelay: DELAY, lease: 1, fencing, faults });
  const load = workload.replay([0, 0.01, 20], { clients: ["node 4", "node 3"], timeout: 10 });
  // With this seed, the first request arrives at node 4 and the second at node 3.
  return simulateRun(protocolNamed("lock-service"), system, load, {
    seed: SEED,
    operations: 2,
    history: "keep",
  });
}

test("a paused holder's late write is rejected with fencing, and is a violation without it", () => {
  const fenced = stoodStill("on");
  assert.deepEqual(
    fenced.history.map(({ outcome }) => outcome),
    ["ok", "failed"],
  );
  assert.equal(fenced.own.refusedWrites, 1);
  assert.equal(stoodStill("count").own.lateWrites, 1);
  assert.throws(() => stoodStill("off"), /lock-service: invariant exclusion must hold/);
});

test("a write that is retried after a lost reply is counted once", () => {
  const unanswered = [fault.loss({ links: [[5, 4]], probability: 1, at: 3, lasts: 2 })];
  assert.equal(stoodStill("on", unanswered).own.refusedWrites, 1);
  assert.equal(stoodStill("count", unanswered).own.lateWrites, 1);
});

slow("a visit takes seven messages, or six plus three per waiter when all waiters are woken", () => {
  for (const clients of [2, 5, 20])
    for (const wakes of ["next", "all"] as const) {
      const network = networks.lan({ nodes: clients + 2, oneWay: ONE_WAY });
      const system = lockService({ network, replicas: 1, hold: HOLD, lease: 60, wakes });
      const at = Array.from({ length: clients }, (_, i) => `node ${i + 1}`);
      const sent = (operations: number): number =>
        simulateRun(protocolNamed("lock-service"), system, workload.closed(clients, { clients: at }), {
          seed: 1,
          operations,
        }).messages.sent;
      const each = (sent(400) - sent(200)) / 200;
      // Acquire, write, and release take two messages each. Then the next waiter is notified, or all waiters
      // are notified and poll.
      const expected = 6 + (wakes === "next" ? 1 : 3 * (clients - 1));
      near(each, expected);
    }
});

test("a holder waits for a crashed resource, and later visits succeed", () => {
  const faults = [fault.crash({ node: 5, at: 0.03, lasts: 8 })];
  const { history, own } = run({ lease: 0.05, hold: ms(10), faults }, 6, { operations: 14 });
  assert.deepEqual(new Set(history.map(({ outcome }) => outcome)), new Set(["ok"]));
  assert.equal(own.abandonedVisits, 0);
});

test("a client abandons its visit if the lease is too short ever to be valid", () => {
  const { history, own } = run({ lease: ms(3), drift: 0.3, hold: 0, replicas: 1 }, 6, { operations: 5 });
  assert.deepEqual(new Set(history.map(({ outcome }) => outcome)), new Set(["failed"]));
  assert.equal(own.abandonedVisits, 5);
});

test("invalid settings are rejected", () => {
  const refused = (given: Given, message: string): void =>
    assert.throws(() => run(given), { name: "DomainError", message });
  refused(
    { replicas: 6 },
    "lock-service: replicas must be < nodes 6 because the last node is the resource, got 6",
  );
  refused({ hold: 100, lease: 1 }, "lock-service: hold must be <= 42 leases of 1 s, got 100 s");
  refused({ lease: 0 }, "lock-service: lease must be > 0 s, got 0");
});
