/**
 * Tests Fast Paxos against hand-computed latencies and message counts, and checks collision recovery and
 * quorums.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import type { WorkloadSpec } from "../../../core/spec/system.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { buildSystem } from "../../system.ts";
import { retransmitProposals } from "./member.ts";
import { fastPaxosRules } from "./rules.ts";
import type { Vote } from "./state.ts";

const protocol = protocolNamed("fast-paxos");
/** Timeouts so long that only operations cause messages. */
const QUIET = { heartbeatInterval: 1000, electionTimeoutMin: 5000 } as const;
const star = networks.star({ rtts: [ms(10), ms(20), ms(30), ms(40)] });

function run(given: Record<string, unknown>, load: WorkloadSpec, operations = 20, maxSeconds = 100) {
  const system = buildSystem(protocol, { network: networks.lan({ nodes: 3, rtt: ms(10) }), ...given });
  const result = simulateRun(protocol, system, load, { seed: 1, operations, history: "keep", maxSeconds });
  const history = result.history.filter((row) => row.outcome !== "unknown");
  return { ...result, latencies: history.map((row) => row.completed - row.invoked), history };
}
const near = (actual: number, expected: number): void =>
  assert.ok(Math.abs(actual - expected) < 1e-9, `${actual} is not ${expected}`);

test("an uncontended operation is chosen in one round trip to a fast quorum, from any node", () => {
  const at = (client: string, given: Record<string, unknown>): number => {
    const { latencies } = run({ ...QUIET, ...given }, workload.deterministic(1, { clients: client }));
    for (const latency of latencies) near(latency, latencies[0]);
    return latencies[0];
  };
  // A fast quorum is four of five, and the hub's third-nearest peer is 30 ms away. A majority would take 20
  // ms.
  near(at("node 0", { network: star }), 0.03);
  near(at("node 0", { network: star, fastQuorum: 5 }), 0.04);
  // Proposals bypass the coordinator, so each node waits only for its own links.
  const lan = networks.lan({ nodes: 5, rtt: ms(10) });
  for (const node of [0, 2, 4]) near(at(`node ${node}`, { network: lan }), 0.01);
});

test("an operation costs 3(n - 1) messages at the coordinator and 4(n - 1) elsewhere", () => {
  for (const nodes of [1, 3, 4, 7]) {
    const network = networks.lan({ nodes, rtt: ms(10) });
    for (const node of nodes === 1 ? [0] : [0, nodes - 1]) {
      const load = workload.deterministic(1, { clients: `node ${node}` });
      // The run ends at the last reply, with messages still unsent. Subtracting two runs counts only whole
      // operations.
      const [few, many] = [10, 30].map(
        (operations) => run({ ...QUIET, network }, load, operations).messages.sent,
      );
      assert.equal(many - few, 20 * (node === 0 ? 3 : 4) * (nodes - 1), `${nodes} nodes, node ${node}`);
    }
  }
});

test("when two proposals collide, the winner and the loser both take two round trips", () => {
  // Timeline:
  // - 0 ms: Nodes 1 and 2 propose and vote for their own values.
  // - 5 ms: The coordinator sees both votes, so neither value can get all three. It starts a classic round.
  // - 10 ms: Both nodes vote in it, and the loser proposes again in the next slot.
  // - 20 ms: Both learn the first slot's value, and the loser has three votes for the second.
  const { latencies, messages, seen } = run(
    QUIET,
    workload.closed(2, { clients: ["node 1", "node 2"], think: 1 }),
    2,
  );
  assert.equal(latencies.length, 2);
  for (const latency of latencies) near(latency, 0.02);
  assert.ok(seen.includes("votesCollided") && seen.includes("loserTriedAgain"));
  assert.equal(messages.byKind.accept, 2);
});

slow("a distant proposer that loses every collision is still served", () => {
  for (const [nodes, initialLeader] of [
    [3, 0],
    [3, 2],
    [5, 0],
  ]) {
    const given = { near: nodes - 1, far: 1 };
    const rtt = [
      [ms(10), ms(150)],
      [ms(150), 0],
    ];
    const network = networks.fromMatrix({ sites: ["near", "far"], rtt, place: given });
    const clients = Array.from({ length: nodes }, (_, node) => `node ${node}`);
    const users = 4 * nodes;
    const { history } = run({ network, initialLeader }, workload.closed(users, { clients }), 1e6, 20);
    const served = new Set(history.filter(({ invoked }) => invoked > 10).map(({ client }) => client));
    assert.equal(served.size, users, `${nodes} nodes, coordinator ${initialLeader}`);
  }
});

test("recovery picks any value that a fast quorum chose, for every combination of votes of 3, 4, and 5 acceptors", () => {
  let chosen = 0;
  for (const [nodes, quorum, fastQuorum] of [
    [3, 2, 3],
    [4, 3, 3],
    [5, 3, 4],
  ] as const) {
    for (let code = 0; code < 4 ** nodes; code++) {
      // Each acceptor has voted for one of three values, or not at all.
      const votes = Array.from({ length: nodes }, (_, node) => Math.floor(code / 4 ** node) % 4);
      const value = [1, 2, 3].find((v) => votes.filter((vote) => vote === v).length >= fastQuorum);
      if (value === undefined) continue;
      chosen++;
      for (let mask = 0; mask < 1 << nodes; mask++) {
        const heard = votes.filter((_, node) => ((mask >> node) & 1) === 1);
        if (heard.length < quorum) continue;
        const told = heard.filter((vote) => vote > 0).map((vote) => voteFor(vote));
        assert.equal(fastPaxosRules.pick(told, heard.length, nodes, fastQuorum)?.id, value);
      }
    }
  }
  assert.ok(chosen > 50);
});

const voteFor = (id: number, round = 0): Vote => ({
  slot: 0,
  round,
  operation: { id, kind: "write", key: 0, bytes: 1, client: 0, handle: 0 },
});

test("a later classic round overrides any number of fast votes", () => {
  const told = [voteFor(1), voteFor(1), voteFor(2, 3)];
  assert.equal(fastPaxosRules.pick(told, 3, 5, 4)?.id, 2);
  assert.equal(fastPaxosRules.pick([], 3, 5, 4), null); // Without votes, the value is a no-op.
});

test("with two of five nodes down, one slot waits for a timeout and later slots go straight to the classic round", () => {
  const back = 5;
  const faults = [3, 4].map((node) => fault.crash({ node, at: 0.5, lasts: back - 0.5 }));
  const network = networks.lan({ nodes: 5, rtt: ms(10) });
  const load = workload.deterministic(5, { clients: "node 1", timeout: 10 });
  const { history } = run({ network, faults, heartbeatInterval: 0.05 }, load, 40);
  const during = history.filter((row) => row.invoked > 0.5 && row.invoked < back);
  const [first, ...others] = during.map(({ invoked, completed }) => completed - invoked);
  // The stall is detected at the third check, after 0.1 to 0.15 s, and then takes a classic round.
  assert.ok(first > 0.1 && first < 0.2, `${first}`);
  // Five message delays: propose, vote, accept, accepted, and chosen.
  assert.ok(others.length > 18);
  for (const latency of others) near(latency, 0.025);
  // Once the nodes restart, fast rounds succeed again.
  const after = history.filter((row) => row.invoked > back + 0.5).map((row) => row.completed - row.invoked);
  assert.ok(after.length > 5);
  for (const latency of after) near(latency, 0.01);
});

test("a client's retry does not cause another proposal", () => {
  // Collecting all five votes takes 40 ms, during which each node receives the request twice.
  const load = workload.deterministic(5, { clients: "node 0", retry: ms(4) });
  const { messages, history } = run({ ...QUIET, network: star, fastQuorum: 5 }, load);
  assert.equal(history.length, 20);
  // Each node proposes to the other four. A few retries arrive after the operation is applied and take
  // another slot.
  const once = 20 * 5 * 4;
  assert.ok(messages.byKind.propose < 1.25 * once, `${messages.byKind.propose} proposals`);
});

test("a crashed coordinator is replaced, and fast rounds continue", () => {
  const faults = [fault.crash({ node: 0, at: 1, lasts: 100 })];
  const network = networks.lan({ nodes: 5, rtt: ms(10) });
  const load = workload.deterministic(50, { clients: ["node 1", "node 2"], timeout: 5 });
  const { history, seen } = run({ network, faults }, load, 400);
  assert.ok(seen.includes("coordinatorChanged"));
  const late = history.filter((row) => row.invoked > 3);
  assert.ok(late.length > 100);
  // The four live nodes form a fast quorum.
  const fast = late.filter((row) => row.completed - row.invoked < 0.010001).length;
  assert.ok(fast > 0.9 * late.length, `${fast} of ${late.length}`);
});

test("the fast quorum defaults to ceil(3n/4), and quorums that do not intersect are rejected", () => {
  for (let nodes = 1; nodes <= 31; nodes++) {
    const { settings } = buildSystem(protocol, { network: networks.lan({ nodes, rtt: ms(1) }) });
    assert.equal(settings.fastQuorum, Math.ceil((3 * nodes) / 4), `${nodes}`);
    assert.equal(settings.quorum, Math.floor(nodes / 2) + 1);
  }
  const refuse = (given: Record<string, unknown>, message: string): void =>
    assert.throws(() => buildSystem(protocol, { network: star, ...given }), { message });
  refuse(
    { fastQuorum: 3 },
    "fast-paxos: quorum + 2 * fastQuorum must be > 2 * nodes = 10 so that any two fast quorums and any classic quorum intersect, got 3 and 3",
  );
  refuse(
    { quorum: 2 },
    "fast-paxos: quorum must be > nodes/2 = 2.5 so that any two quorums intersect, got 2",
  );
  refuse({ fastQuorum: 6 }, "fast-paxos: fastQuorum must be <= nodes 5, got 6");
  refuse({ quorum: 6 }, "fast-paxos: quorum must be <= nodes 5, got 6");
  refuse({ initialLeader: 5 }, "fast-paxos: initialLeader must be < nodes 5, got 5");
  refuse(
    { heartbeatInterval: 0.2, electionTimeoutMin: 0.1 },
    "fast-paxos: heartbeatInterval must be < electionTimeoutMin 0.1 s, got 0.2 s",
  );
  assert.equal(buildSystem(protocol, { network: star, quorum: 5 }).settings.fastQuorum, 3);
  assert.equal(buildSystem(protocol, { network: star, fastQuorum: 3, unsafe: true }).settings.unsafe, true);
});

test("a fast commit is counted once, even if more votes arrive before the coordinator has the value", () => {
  // Only the link from the proposer to the coordinator is slow, so seven of nine votes arrive long before the
  // value.
  const near0 = "coordinator";
  const proposer = "proposer";
  const others = "others";
  const network = networks.fromMatrix({
    sites: [near0, proposer, others],
    rtt: [
      [0, ms(500), ms(10)],
      [ms(500), 0, ms(10)],
      [ms(10), ms(10), ms(1)],
    ],
    place: { [near0]: 1, [proposer]: 1, [others]: 7 },
  });
  const counting: typeof protocol = {
    ...protocol,
    outcome: (nodes) => ({
      fast: nodes.reduce<number>((sum, node) => sum + Number(Reflect.get(node, "fastCommits")), 0),
    }),
  };
  const system = buildSystem(counting, { ...QUIET, network, quorum: 7, fastQuorum: 6 });
  const load = workload.deterministic(1, { clients: "node 1" });
  // The run ends at the last reply, possibly before the coordinator counts it. Subtracting two runs avoids
  // that edge.
  const [few, many] = [5, 15].map((operations) =>
    Number(simulateRun(counting, system, load, { seed: 1, operations }).outcome.fast),
  );
  assert.equal(many - few, 10);
});

test("one check retransmits at most 256 proposals, oldest first", () => {
  const due = Array.from({ length: 1000 }, (_, slot) => [slot, { ballot: 0, votes: 0, age: 1 }] as const);
  const log = { first: 0, get: () => undefined };
  const node = { promised: 0, fastBallot: 0, fastFrom: 0, ownProposals: new Map(due), log };
  const sent: number[] = [];
  const context = {
    settings: { heartbeatInterval: 0.05 },
    rules: { mayVoteFast: () => false },
    backlog: () => 0,
    transferDelay: () => 0,
    broadcast: ({ slot }: { slot: number }) => sent.push(slot),
  };
  retransmitProposals(node as never, context as never);
  assert.deepEqual([sent.length, sent.at(-1)], [256, 255]);
});
