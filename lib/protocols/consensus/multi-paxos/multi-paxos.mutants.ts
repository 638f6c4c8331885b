/**
 * Multi-Paxos mutants: variants that each break one rule.
 *
 * P1 to P18 are the single-decree bugs of `paxos.mutants.ts`, adapted to a log. M1 to M8 are specific to
 * logs. P17 is omitted. A new leader always starts with no votes, so P17 would behave exactly like P15 here.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import type { NodeSet } from "../vote-sets.ts";
import { multiPaxos } from "./multi-paxos.ts";
import { type MultiPaxosRules, multiPaxosRules } from "./rules.ts";

const SIMPLE = "Lamport, Paxos Made Simple, 2001, §2.2";
const LOG = "Lamport, Paxos Made Simple, 2001, §3";

type More = Partial<Pick<Mutant, "kind" | "reason" | "nodes" | "settings" | "source" | "scenario">>;

function mutant(id: string, name: string, patch: Partial<MultiPaxosRules>, more: More = {}): Mutant {
  const protocol = erased({ ...multiPaxos, rules: { ...multiPaxosRules, ...patch } });
  return { id, name, source: SIMPLE, kind: "safety", ...more, protocol };
}

const nothing = (): void => {};
/** Counts messages instead of distinct nodes. */
const addMessage = (votes: NodeSet): NodeSet => (Number(votes) << 1) | 1;
const { quorums, nextBallot } = multiPaxosRules;

/**
 * Counting a vote twice has an effect only with five or more nodes. With three, the leader and any one peer
 * are already a quorum.
 */
const FIVE_NODES = { nodes: 5 } as const;

export const multiPaxosMutants: readonly Mutant[] = [
  mutant("P1", "promise-not-recorded", {
    notePromise(node, ballot) {
      if (ballot % node.holds.length === node.id) node.promised = ballot;
    },
  }),
  mutant("P2", "promise-not-persisted", { savePromise: nothing }),
  mutant("P3", "accepted-not-persisted", {
    saveAccept: ({ ballot }, ctx) => ctx.persist({ kind: "promised", ballot }),
  }),
  mutant("P4", "amnesia", { savePromise: nothing, saveAccept: nothing }),
  mutant("P5", "accept-below-promise", { mayAccept: () => true }),
  mutant(
    "P6",
    "accept-does-not-promise",
    { noteAccept: nothing },
    { ...FIVE_NODES, scenario: "multi-paxos-accept-promises" },
  ),
  mutant("P7", "ignore-accepted-values", { adopts: () => false }),
  mutant("P8", "first-accepted-wins", { adopts: (known) => known === undefined }),
  mutant("P9", "lowest-ballot-wins", {
    adopts: (known, told) => known === undefined || told.ballot < known.ballot,
  }),
  mutant("P10", "minority-quorum", {
    quorums(...given) {
      const { prepareQuorum, quorum } = quorums(...given);
      return { prepareQuorum: prepareQuorum - 1, quorum: quorum - 1 };
    },
  }),
  mutant(
    "P11",
    "non-intersecting-flexible-quorums",
    {
      quorums(...given) {
        const { prepareQuorum, quorum } = quorums(...given);
        return { prepareQuorum: prepareQuorum - 1, quorum };
      },
    },
    { source: "Howard, Malkhi & Spiegelman, Flexible Paxos, OPODIS 2016, §3" },
  ),
  mutant(
    "P12",
    "ballot-reuse-after-restart",
    {
      nextBallot: (node, ctx) =>
        node.role === "acceptor" && node.promised >= 0 && node.promised % ctx.nodes === ctx.self
          ? node.promised
          : nextBallot(node, ctx),
    },
    { scenario: "multi-paxos-ballot-reuse" },
  ),
  mutant("P13", "count-duplicate-promises", { addPromise: addMessage }, FIVE_NODES),
  mutant("P14", "mix-ballot-promises", { isOfBallot: () => true }),
  mutant(
    "P15",
    "mix-ballot-votes",
    { isVoteFor: () => true },
    {
      kind: "scripted",
      scenario: "multi-paxos-stale-vote",
      reason:
        "the bug shows only if the same node becomes leader twice and proposes two values in one slot; for that, the node must crash before its own disk write is durable",
    },
  ),
  mutant("P16", "count-duplicate-votes", { addVote: addMessage }, FIVE_NODES),
  mutant("P18", "ballots-not-unique", {
    // Acceptors promise an equal ballot again, because Prepare also serves as a progress query.
    nextBallot: (node, ctx) => (Math.floor(node.promised / ctx.nodes) + 1) * ctx.nodes,
  }),
  mutant("M1", "skip-phase-1-after-leader-change", { hasPromises: () => true }, { source: LOG }),
  mutant("M2", "commit-index-from-old-leader", { isChosen: () => true }, { source: LOG }),
  mutant(
    "M3",
    "reconfiguration-without-alpha",
    { inForceFrom: (slot) => slot + 1 },
    { source: LOG, settings: { alpha: 3 } },
  ),
  mutant(
    "M4",
    "gap-not-filled-with-no-op",
    { fillsGaps: false },
    { source: LOG, kind: "liveness", settings: { alpha: 3 } },
  ),
  mutant("M5", "promises-of-an-earlier-ballot-kept", { forget: nothing }, { source: LOG }),
  mutant(
    "M6",
    "promise-of-an-acceptor-that-dropped-slots",
    { canTell: () => true },
    {
      source: "Chandra, Griesemer & Redstone, Paxos Made Live, PODC 2007, §5.5",
      settings: { keep: 1 },
    },
  ),
  mutant(
    "M7",
    "retry-applied-twice",
    { isRepeated: () => false },
    { source: "Ongaro, Consensus: Bridging Theory and Practice, 2014, §6.3" },
  ),
  mutant(
    "M8",
    "votes-of-those-outside-the-group",
    {
      quorums: (settings, members, first) => ({
        ...quorums(settings, members, first),
        prepareQuorum: members === first ? quorums(settings, members, first).prepareQuorum : 1,
        quorum: members === first ? quorums(settings, members, first).quorum : 1,
      }),
    },
    { source: LOG, settings: { alpha: 3 } },
  ),
];
