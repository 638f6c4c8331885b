import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { atomicCommit } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";

type Given = Omit<Parameters<typeof atomicCommit>[0], "network">;

/** The last node coordinates all transactions, as the hand calculations below assume. */
const ONE = { coordinator: "one" } as const;

/** Runs a transaction every 100 ms at node 0, with 2 ms links and 1 ms disk writes. */
function run(nodes: number, given: Given, operations = 20): RunResult {
  const system = atomicCommit({
    network: networks.lan({ nodes, oneWay: ms(2) }),
    disk: disk.fsync(ms(1)),
    ...given,
  });
  const load = workload.deterministic(10, { clients: "node 0", timeout: 30 });
  return simulateRun(protocolNamed("atomic-commit"), system, load, { seed: 1, operations, history: "keep" });
}

const near = (value: number, expected: number, by = 1e-9): void =>
  assert.ok(Math.abs(value - expected) < by, `${value} is not ${expected}`);

test("with a fixed coordinator, each variant's latency matches its number of delays and writes", () => {
  const acceptors = { toleratedFaults: 1 };
  for (const [variant, delays, writes, nodes, more] of [
    ["presumed-abort", 4, 3, 4, {}],
    ["presumed-commit", 4, 3, 4, {}],
    ["three-phase", 6, 4, 4, {}],
    ["paxos", 5, 3, 6, acceptors],
    ["faster-paxos", 4, 3, 6, acceptors],
  ] as const)
    for (const { invoked, completed } of run(nodes, { ...ONE, variant, ...more }).history)
      near(completed - invoked, delays * ms(2) + writes * ms(1));
});

test("with the receiving site as coordinator, 2PC takes two delays and two writes, and 3PC adds a phase", () => {
  for (const [variant, delays, writes] of [
    ["two-phase", 2, 2],
    ["presumed-abort", 2, 2],
    ["presumed-commit", 2, 3],
    ["three-phase", 4, 3],
  ] as const)
    for (const { invoked, completed } of run(4, { variant }).history)
      near(completed - invoked, delays * ms(2) + writes * ms(1));
});

test("a crashed site blocks only its own transactions, but a crashed fixed coordinator blocks all", () => {
  // A transaction writes to the two sites after its own, so node 1's do not involve nodes 0 and 4.
  const committedBy = (coordinator: "site" | "one"): number => {
    const system = atomicCommit({
      network: networks.lan({ nodes: 5, oneWay: ms(2) }),
      participants: 2,
      coordinator,
      faults: [fault.crash({ node: "leader", at: 1 })],
    });
    const load = workload.deterministic(10, { clients: "node 1", timeout: 1 });
    const { history } = simulateRun(protocolNamed("atomic-commit"), system, load, {
      seed: 1,
      operations: 60,
      history: "keep",
    });
    return history.filter(({ outcome, invoked }) => outcome === "ok" && invoked > 1).length;
  };
  assert.equal(committedBy("one"), 0);
  assert.ok(committedBy("site") > 0);
});

test("participants count as blocked during a long or permanent coordinator outage", () => {
  for (const coordinator of ["one", "site"] as const)
    for (const lasts of [15, undefined]) {
      // The transaction starts at 100 ms. By 106 ms, all have voted, but no decision has been sent.
      const faults = [fault.crash({ node: "leader", at: 0.1045, ...(lasts === undefined ? {} : { lasts }) })];
      const system = atomicCommit({
        network: networks.lan({ nodes: 4, oneWay: ms(2) }),
        // Disable cooperative termination, or participants that have not voted would abort when queried.
        disk: disk.fsync(ms(1)),
        coordinator,
        faults,
        cooperative: false,
      });
      const load = workload.deterministic(10, { clients: "node 0", timeout: 1 });
      const { own } = simulateRun(protocolNamed("atomic-commit"), system, load, { seed: 1, operations: 50 });
      assert.ok(own.blockedShare > 0.5, `${coordinator}, ${lasts}: ${own.blockedShare}`);
      assert.ok(own.blockedTime > 1, `${coordinator}, ${lasts}: ${own.blockedTime} s`);
    }
});

slow("a transaction commits only if every participant votes yes", () => {
  const { own } = run(4, { noVotes: 0.2 }, 3000);
  near(own.abortShare, 1 - 0.8 ** 3, 4 * Math.sqrt(0.25 / 3000));
});

test("a coordinator crash after prepare blocks 2PC, but not 3PC or Paxos Commit", () => {
  // The transaction starts at 100 ms. By 107 ms, all have received prepare, but none has the outcome.
  const faults = [fault.crash({ node: "leader", at: 0.107, lasts: 5 })];
  const first = (nodes: number, given: Given): number => {
    const { history } = run(nodes, { ...ONE, faults, ...given }, 70);
    const [{ invoked, completed }] = [...history].sort((a, b) => a.invoked - b.invoked);
    return completed - invoked;
  };
  near(first(4, { variant: "presumed-abort" }), 5, 0.02);
  near(first(4, { variant: "presumed-commit" }), 5, 0.02);
  for (const given of [
    { variant: "three-phase" },
    { variant: "paxos", toleratedFaults: 1 },
    { variant: "faster-paxos", toleratedFaults: 1 },
  ] as const)
    assert.ok(first(given.variant === "three-phase" ? 4 : 6, given) < 0.5, given.variant);
});

test("in three-phase commit, a partition makes one side commit and the other abort", () => {
  // At 110 ms, node 0 has received the precommit, but nodes 1 and 2 have not.
  const faults = [
    fault.partition({
      groups: [
        [0, 3],
        [1, 2],
      ],
      at: 0.11,
      lasts: 5,
    }),
  ];
  assert.throws(
    () => run(4, { ...ONE, variant: "three-phase", faults }),
    /claim outcome for slot 0 must stay 0, got 1/,
  );
  assert.ok(run(4, { ...ONE, variant: "two-phase", faults }).operations.ok > 0);
});

test("incompatible settings are rejected", () => {
  const refused = (nodes: number, given: Given, message: string): void =>
    assert.throws(() => run(nodes, given), { name: "DomainError", message: `atomic-commit: ${message}` });
  refused(
    4,
    { toleratedFaults: 1 },
    "toleratedFaults must be 0 with presumed-abort, which has a single coordinator, got 1",
  );
  refused(
    4,
    { variant: "paxos", readOnly: 0.1 },
    "readOnly must be 0 with paxos, which has no read-only vote, got 0.1",
  );
  refused(
    4,
    { variant: "paxos", toleratedFaults: 1 },
    "nodes must be >= 5 (2 participants plus 3 to coordinate), got 4",
  );
  refused(4, { participants: 4 }, "participants must be <= 3 with 4 nodes, got 4");
  refused(
    4,
    { variant: "paxos", toleratedFaults: 2, colocated: true },
    "toleratedFaults must be <= 1 when the acceptors run on 4 participants, got 2",
  );
});

slow(
  "without any fault, a disk write that outlasts the timeout breaks 3PC, and the error gives the condition",
  () => {
    const slowDisk = { variant: "three-phase", disk: disk.fsync({ p50: ms(4), p99: ms(200) }) } as const;
    assert.throws(
      () => run(6, { ...slowDisk, rpcTimeout: ms(50) }, 2000),
      /claim outcome .* only if every timeout is due to a crash/,
    );
    assert.equal(run(6, { ...slowDisk, rpcTimeout: 10 }, 2000).operations.failed, 0);
  },
);
