import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { twoPhaseCommit } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";

type Given = Omit<Parameters<typeof twoPhaseCommit>[0], "network">;

/** Runs one transaction at a time from the first participant, with 5 ms links and 1 ms disk writes. */
function run(nodes: number, given: Given = {}, operations = 20): RunResult {
  const system = twoPhaseCommit({
    network: networks.lan({ nodes, oneWay: ms(5) }),
    disk: disk.fsync(ms(1)),
    coordinator: "one",
    ...given,
  });
  const load = workload.deterministic(10, { clients: "node 0", timeout: 30 });
  return simulateRun(protocolNamed("two-phase-commit"), system, load, {
    seed: 1,
    operations,
    history: "keep",
  });
}

const latencies = ({ history }: RunResult): number[] =>
  history.map(({ invoked, completed }) => completed - invoked);

const near = (value: number, expected: number): void =>
  assert.ok(Math.abs(value - expected) < 1e-9, `${value} is not ${expected}`);

test("a commit among N participants takes 3N - 1 messages (Gray and Lamport 2006, §3) plus N acknowledgments", () => {
  // Transactions on all groups, and on a subset.
  for (const [participants, groups] of [
    [2, 2],
    [5, 5],
    [2, 5],
    [3, 20],
  ]) {
    const { messages, operations } = run(groups + 1, { participants });
    const { beginCommit, askVote, castVote, decision, done } = messages.byKind;
    // The run ends with the last reply, while the other participants' decisions are still in flight.
    const last = participants - 1;
    assert.equal(beginCommit + askVote + castVote + decision + last, operations.ok * (3 * participants - 1));
    assert.equal(done + participants, operations.ok * participants);
  }
});

test("a transaction takes four message delays and three sequential disk writes", () => {
  for (const latency of latencies(run(4))) near(latency, 4 * 0.005 + 3 * 0.001);
});

test("with the receiving site as coordinator, a transaction takes two delays and two disk writes", () => {
  const site = run(4, { coordinator: "site" });
  for (const latency of latencies(site)) near(latency, 2 * 0.005 + 2 * 0.001);
  // 3(N - 1) messages plus N - 1 acknowledgments. The run ends before the last two are sent.
  assert.equal(site.messages.sent + 2, site.operations.ok * 8);
});

slow("a crashed site blocks only its own transactions, but a crashed fixed coordinator blocks all", () => {
  const answered = (coordinator: "site" | "one", node: number): number => {
    const faults = [fault.crash({ node, at: 1 })];
    const { operations } = run(5, { coordinator, faults }, 100);
    return operations.ok;
  };
  assert.equal(answered("site", 4), 100);
  assert.ok(answered("one", 4) <= 10);
});

test("prepared participants learn the outcome when their crashed coordinator recovers", () => {
  const faults = [fault.crash({ node: 4, at: 1.008, lasts: 2 })];
  const load = workload.deterministic(10, { clients: "node 4", timeout: 5 });
  const system = twoPhaseCommit({ network: networks.lan({ nodes: 5, oneWay: ms(5) }), faults });
  const { own } = simulateRun(protocolNamed("two-phase-commit"), system, load, { seed: 1, operations: 60 });
  // One transaction's four votes are blocked until 3.008 s. The other 59 have live coordinators.
  assert.ok(Math.abs(own.blockedShare - 1 / 60) < 1e-3, `${own.blockedShare}`);
  assert.ok(Math.abs(own.blockedTime - 2) < 0.02, `${own.blockedTime}`);
});

test("a single participant commits in one phase, with one log entry and no commit messages", () => {
  for (const groups of [1, 4]) {
    const alone = run(groups + 1, { participants: 1 });
    for (const latency of latencies(alone)) near(latency, 0.001);
    assert.equal(alone.messages.sent, 0);
    // Each log's leader also writes its term and that term's first entry.
    assert.equal(alone.diskWrites, alone.operations.ok + 2 * groups);
  }
  for (const latency of latencies(run(7, { replicas: 3, participants: 1 }))) near(latency, 2 * 0.005 + 0.001);
});

test("a client that contacts the wrong group is redirected to its key's group", () => {
  const system = twoPhaseCommit({
    network: networks.lan({ nodes: 5, oneWay: ms(5) }),
    participants: 1,
    coordinator: "one",
  });
  const load = workload.deterministic(10, { clients: "node 0", keys: 4 });
  const { history } = simulateRun(protocolNamed("two-phase-commit"), system, load, {
    seed: 1,
    operations: 100,
    history: "keep",
  });
  for (const [i, { key, invoked, completed }] of history.entries()) {
    // The client first tries the group that replied last. Each group is one node, and the client is on node
    // 0.
    const asked = i === 0 ? 0 : history[i - 1].key;
    const trips = (asked === 0 ? 0 : 1) + (key === asked || key === 0 ? 0 : 1);
    near(completed - invoked, trips * 0.01);
  }
});

test("a replicated participant adds a log round trip before each vote", () => {
  for (const log of ["raft", "multi-paxos", "flexible-paxos", "zab"] as const)
    for (const latency of latencies(run(7, { replicas: 3, log }))) near(latency, 8 * 0.005 + 3 * 0.001);
});

test("each participant writes twice and the coordinator once", () => {
  const { diskWrites, operations } = run(4, {}, 200);
  assert.ok(Math.abs(diskWrites / operations.ok - 7) < 0.1, `${diskWrites / operations.ok}`);
});

slow("a transaction commits with probability (1 - q)^N, when all N participants vote yes", () => {
  const { operations } = run(4, { noVotes: 0.2 }, 3000);
  const expected = 0.8 ** 3;
  const error = Math.sqrt((expected * (1 - expected)) / 3000);
  assert.ok(Math.abs(operations.ok / 3000 - expected) < 4 * error, `${operations.ok}`);
});

test("participants that voted yes are blocked until the coordinator recovers", () => {
  const blocked = run(4, { faults: [fault.crash({ node: "leader", at: 1.01, lasts: 2 })] }, 60);
  // All three participants have voted on one transaction. During the outage, a new one starts every 100 ms
  // with one vote each, but the last two do not time out. After recovery, a commit takes another 27 ms.
  const begun = Array.from({ length: 18 }, (_, i) => 2.01 - 0.1 * (i + 1) + 0.027);
  const waits = [2.01, 2.01, 2.01, ...begun];
  const mean = waits.reduce((sum, wait) => sum + wait, 0) / waits.length;
  assert.ok(Math.abs(blocked.own.blockedTime - mean) < 0.01, `${blocked.own.blockedTime} is not ${mean}`);
  assert.ok(Math.abs(blocked.own.blockedShare - waits.length / 180) < 0.01, `${blocked.own.blockedShare}`);
  assert.equal(run(4).own.blockedShare, 0);
});

test("a participant that loses its leader between vote and decision finds the vote in its log", () => {
  const faults = [fault.crash({ node: 3, at: 0.16, lasts: 1 })];
  const { history, seen } = run(7, { replicas: 3, faults }, 40);
  assert.ok(history.every(({ outcome }) => outcome === "ok"));
  assert.ok(seen.includes("voteRecalled"));
});

test("node counts that do not fit the groups are rejected", () => {
  const refused = (nodes: number, given: Given, message: string): void =>
    assert.throws(() => run(nodes, given), { name: "DomainError", message });
  refused(
    3,
    { replicas: 3 },
    "two-phase-commit: the nodes besides the coordinator must be >= replicas 3, got 2",
  );
  refused(
    6,
    { replicas: 3 },
    "two-phase-commit: the nodes besides the coordinator must be a multiple of replicas 3, got 5",
  );
  refused(4, { participants: 4 }, "two-phase-commit: participants must be <= 3, the number of groups, got 4");
});
