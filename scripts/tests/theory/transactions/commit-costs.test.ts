/**
 * Checks the message and write costs of a transaction across the simulation, the model, and the published
 * papers.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { disk } from "../../../../lib/core/spec/machines.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { models } from "../../../../lib/models/index.ts";
import { COMMIT_VARIANTS, type CommitVariant } from "../../../../lib/models/transactions/commit-costs.ts";
import { buildSystem } from "../../../../lib/protocols/system.ts";
import { atomicCommit } from "../../../../lib/protocols/transactions/atomic-commit/atomic-commit.ts";
import type { CommitNode, Ctx } from "../../../../lib/protocols/transactions/atomic-commit/state.ts";
import { erased } from "../../../../lib/simulation/protocol.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";
import { slow } from "../../../../lib/slow.fixture.ts";

interface Case {
  readonly variant: CommitVariant;
  readonly participants: number;
  readonly toleratedFaults: number;
  readonly colocated: boolean;
  readonly coordinator: "one" | "site";
  readonly noVotes?: number;
  readonly readOnly?: number;
}

const isPaxos = (variant: CommitVariant): boolean => variant.endsWith("paxos");

/** Yields every variant at each size. Colocated acceptors need at least as many participants as acceptors. */
function* cases(sizes: readonly number[], faults: readonly number[]): Generator<Case> {
  for (const variant of COMMIT_VARIANTS)
    for (const participants of sizes)
      for (const toleratedFaults of isPaxos(variant) ? faults : [0])
        for (const colocated of [false, true])
          for (const coordinator of isPaxos(variant) ? (["one"] as const) : (["one", "site"] as const))
            if (!colocated || 2 * toleratedFaults + 1 <= participants)
              yield { variant, participants, toleratedFaults, colocated, coordinator };
}

/** Counts from a run of sequential transactions started at node 0. */
interface Counted {
  /** Numbers of "no" and read-only votes, by transaction. */
  readonly votes: ReadonlyMap<number, { readonly noVoters: number; readonly readers: number }>;
  readonly messages: number;
  readonly forced: number;
  readonly lazy: number;
  /** Message delays until every participant learned the outcome of the second-to-last transaction. */
  readonly delays: number;
}

/**
 * Simulates transactions and counts their costs. Links take 1 s and disks almost no time, so seconds equal
 * message delays.
 */
function count(given: Case, operations: number): Counted {
  const nodes: CommitNode[] = [];
  const votes = new Map<number, { noVoters: number; readers: number }>();
  let requests = 0;
  let invoked = 0;
  let lastKnown = 0;
  let delays = 0;
  let forced = 0;
  let lazy = 0;
  const { boot, request, messages } = atomicCommit;
  const noting =
    <Message>(handle: (node: CommitNode, m: Message, from: number, ctx: Ctx) => void) =>
    (node: CommitNode, m: Message, from: number, ctx: Ctx): void => {
      const inDoubt = node.doubts.size;
      handle(node, m, from, ctx);
      if (node.doubts.size < inDoubt) lastKnown = ctx.localTime();
    };
  const protocol = erased({
    ...atomicCommit,
    boot(ctx, disk) {
      const node = boot(ctx, disk);
      nodes.push(node);
      return node;
    },
    request(node, operation, ctx) {
      if (++requests === operations + 1) {
        delays = Math.round(lastKnown - invoked);
        forced = nodes.reduce((sum, { forcedWrites }) => sum + forcedWrites, 0);
        lazy = nodes.reduce((sum, { lazyWrites }) => sum + lazyWrites, 0);
      }
      invoked = ctx.localTime();
      request(node, operation, ctx);
    },
    messages: {
      ...messages,
      decision: noting(messages.decision),
      phase2b: noting(messages.phase2b),
      prepare(node, m, from, ctx) {
        const { readVotes } = node;
        messages.prepare(node, m, from, ctx);
        const cast = votes.get(m.transaction) ?? { noVoters: 0, readers: 0 };
        if (node.readVotes > readVotes) cast.readers++;
        else if (!node.doubts.has(m.transaction)) cast.noVoters++;
        votes.set(m.transaction, cast);
      },
    },
  } satisfies typeof atomicCommit);
  const { participants, toleratedFaults, colocated } = given;
  const size = participants + (colocated ? 0 : 2 * toleratedFaults + 1);
  const network = networks.lan({ nodes: size, oneWay: 1 });
  const system = buildSystem(protocol, { network, disk: disk.fsync(1e-6), rpcTimeout: 1000, ...given });
  const load = workload.deterministic(0.01, { clients: "node 0", timeout: 90 });
  const { sent } = simulateRun(protocol, system, load, { seed: 1, operations: operations + 1 }).messages;
  return { votes, messages: sent, forced, lazy, delays };
}

slow("simulated messages, forced and lazy writes, and message delays match the model exactly", () => {
  for (const given of cases([2, 3, 8], [0, 1, 3])) {
    const costs = models.commitCosts({ ...given, colocated: given.colocated ? "yes" : "no" });
    const { messages, forced, lazy, delays } = count(given, 3);
    // The run ends at the reply to the fourth transaction, before its acknowledgments.
    const expected = [
      4 * costs.messages + 3 * costs.acknowledgements,
      3 * costs.forcedWrites,
      3 * costs.lazyWrites,
    ];
    assert.deepEqual(
      [messages, forced, lazy, delays],
      [...expected, costs.messageDelays],
      JSON.stringify(given),
    );
  }
});

slow("the costs of aborts and read-only participants match the model for each transaction", () => {
  const operations = 60;
  for (const given of cases([2, 5], [0, 1])) {
    if (given.colocated && isPaxos(given.variant)) continue; // A "no" voter may also be an acceptor.
    const readOnly = given.variant === "three-phase" || isPaxos(given.variant) ? 0 : 0.3;
    const { votes, ...counted } = count({ ...given, noVotes: 0.2, readOnly }, operations);
    const expected = { messages: 0, forced: 0, lazy: 0 };
    for (let transaction = 0; transaction <= operations; transaction++) {
      const cast = votes.get(transaction);
      const isLast = transaction === operations;
      if (cast === undefined) {
        // The node that received the request voted no, so no other node saw the transaction.
        const isForced = given.variant === "two-phase" || given.variant === "presumed-commit";
        if (!isLast) expected[isForced ? "forced" : "lazy"]++;
        continue;
      }
      const costs = models.commitCosts({ ...given, colocated: given.colocated ? "yes" : "no", ...cast });
      expected.messages += costs.messages + (isLast ? 0 : costs.acknowledgements);
      expected.forced += isLast ? 0 : costs.forcedWrites;
      expected.lazy += isLast ? 0 : costs.lazyWrites;
    }
    const { messages, forced, lazy } = counted;
    assert.deepEqual({ messages, forced, lazy }, expected, JSON.stringify(given));
    assert.ok([...votes.values()].some(({ noVoters }) => noVoters > 0));
    // A node that begins a transaction without being one of its participants casts no vote.
    const isApart = given.coordinator === "site" && !given.colocated;
    assert.equal(votes.size <= operations, !isApart);
  }
});

test("Gray and Lamport 2006, Fig. 4: messages, delays and stable writes of N participants and F faults", () => {
  for (const given of cases([2, 3, 4, 5, 6, 7, 8, 9, 10, 50], [0, 1, 2, 7])) {
    const { variant, participants: n, toleratedFaults: f, colocated } = given;
    if (given.coordinator === "site") continue; // The paper's coordinator is not the initiator.
    const costs = models.commitCosts({ ...given, colocated: colocated ? "yes" : "no" });
    const printed: Partial<Record<CommitVariant, readonly [apart: number, together: number]>> = {
      "two-phase": [3 * n - 1, 3 * n - 3],
      paxos: [(n + 1) * (f + 3) - 4, n * f + 3 * n - 3],
      "faster-paxos": [n * (2 * f + 3) - 1, (n - 1) * (2 * f + 3)],
    };
    const messages = printed[variant];
    if (messages === undefined) continue;
    assert.equal(costs.messages, messages[colocated ? 1 : 0], JSON.stringify(given));
    assert.equal(costs.stableWrites, n + f + 1);
    assert.equal(costs.writeDelays, 2);
    // With one acceptor Paxos Commit is two-phase commit (§5).
    const delays = variant === "paxos" && f > 0 ? 5 : 4;
    assert.equal(costs.messageDelays, delays - (colocated ? 1 : 0));
  }
  // The example of §5: five resource managers, one fault, acceptors on their nodes.
  const example = COMMIT_VARIANTS.filter((variant) => variant === "two-phase" || isPaxos(variant)).map(
    (variant) =>
      models.commitCosts({ variant, participants: 5, toleratedFaults: 1, colocated: "yes" }).messages,
  );
  assert.deepEqual(example, [12, 17, 20]);
});
