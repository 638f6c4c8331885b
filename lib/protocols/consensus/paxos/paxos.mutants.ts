/**
 * Single-decree Paxos mutants: variants that each break one rule of Lamport, "Paxos Made Simple", 2001,
 * §2.2–2.3. They are based on bugs seen in real implementations.
 *
 * Two changes look like bugs but are safe on their own: ballots that are not unique (P19) and promising an
 * equal ballot again (P20). Only their combination (P18) violates agreement.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import type { NodeSet } from "../vote-sets.ts";
import { type PaxosRules, paxos, paxosRules } from "./paxos.ts";

const SOURCE = "Lamport, Paxos Made Simple, 2001, §2.2";

function mutant(
  id: string,
  name: string,
  patch: Partial<PaxosRules>,
  more: Partial<Pick<Mutant, "kind" | "reason" | "nodes" | "source" | "scenario">> = {},
): Mutant {
  return {
    id,
    name,
    source: SOURCE,
    kind: "safety",
    ...more,
    protocol: erased({ ...paxos, rules: { ...paxosRules, ...patch } }),
  };
}

const nothing = (): void => {};
/** Counts messages instead of distinct nodes. */
const addMessage = (votes: NodeSet): NodeSet => (Number(votes) << 1) | 1;
const nonUniqueBallot: PaxosRules["nextBallot"] = (node, ctx) =>
  (Math.floor(Math.max(node.promised, 0) / ctx.nodes) + 1) * ctx.nodes;
const promisesEqualBallot: PaxosRules["mayPromise"] = (node, ballot) => ballot >= node.promised;

/**
 * Counting a vote twice has an effect only with five or more nodes. With three nodes, the proposer and any
 * one peer are already a quorum.
 */
const FIVE_NODES = { nodes: 5 } as const;

export const paxosMutants: readonly Mutant[] = [
  mutant("P1", "promise-not-recorded", { notePromise: nothing }),
  mutant("P2", "promise-not-persisted", { savePromise: nothing }),
  mutant("P3", "accepted-not-persisted", {
    saveAccept: (node, ctx) => ctx.persist({ promised: node.promised }),
    savePromise: (node, ctx) => ctx.persist({ promised: node.promised }),
  }),
  mutant("P4", "amnesia", { savePromise: nothing, saveAccept: nothing }),
  mutant("P5", "accept-below-promise", { mayAccept: () => true }),
  mutant(
    "P6",
    "accept-does-not-promise",
    {
      noteAccept(node, ballot, value) {
        node.acceptedBallot = ballot;
        node.accepted = value;
      },
    },
    { scenario: "paxos-accept-promises" },
  ),
  mutant("P7", "ignore-accepted-values", { adopts: () => false }),
  mutant("P8", "first-accepted-wins", { adopts: (node) => node.highestAccepted < 0 }),
  mutant("P9", "lowest-ballot-wins", {
    adopts: (node, _value, ballot) => node.highestAccepted < 0 || ballot < node.highestAccepted,
  }),
  mutant("P10", "minority-quorum", {
    promisesNeeded: (settings) => settings.prepareQuorum - 1,
    acceptancesNeeded: (settings) => settings.quorum - 1,
  }),
  mutant(
    "P11",
    "non-intersecting-flexible-quorums",
    { promisesNeeded: (settings) => settings.prepareQuorum - 1 },
    { source: "Howard, Malkhi & Spiegelman, Flexible Paxos, OPODIS 2016, §3" },
  ),
  mutant(
    "P12",
    "ballot-reuse-after-restart",
    {
      nextBallot: (node, ctx) =>
        (Math.floor(Math.max(node.ballot, 0) / ctx.nodes) + 1) * ctx.nodes + ctx.self,
      // The proposer's own durable promise normally prevents ballot reuse, so this mutant bypasses that check
      // too.
      mayPromise: (node, ballot) =>
        ballot > node.promised || (ballot === node.promised && ballot % node.group === node.id),
    },
    { scenario: "paxos-ballot-reuse" },
  ),
  mutant("P13", "count-duplicate-promises", { addPromise: addMessage }, FIVE_NODES),
  mutant("P14", "mix-ballot-promises", { isPromiseTo: () => true }),
  mutant(
    "P15",
    "mix-ballot-acceptances",
    { isAcceptanceOf: () => true },
    { ...FIVE_NODES, scenario: "paxos-stale-acceptance" },
  ),
  mutant("P16", "count-duplicate-acceptances", { addAcceptance: addMessage }, FIVE_NODES),
  mutant(
    "P17",
    "learn-across-ballots",
    {
      isAcceptanceOf: () => true,
      forget(node) {
        node.promises = 0;
        node.highestAccepted = -1;
      },
    },
    { ...FIVE_NODES, scenario: "paxos-counts-across-ballots" },
  ),
  mutant("P18", "equal-ballots-promised-and-not-unique", {
    nextBallot: nonUniqueBallot,
    mayPromise: promisesEqualBallot,
  }),
  mutant(
    "P19",
    "ballots-not-unique",
    { nextBallot: nonUniqueBallot },
    {
      kind: "equivalent",
      reason:
        "an acceptor promises each ballot only once, so at most one of two proposers with the same ballot gets a quorum",
    },
  ),
  mutant(
    "P20",
    "promise-equal-ballot",
    { mayPromise: promisesEqualBallot },
    {
      kind: "equivalent",
      reason:
        "ballots are unique, so an equal ballot is a duplicate from the same proposer, and promising it again changes nothing",
    },
  ),
];
