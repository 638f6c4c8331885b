/**
 * The safety-critical decisions of Multi-Paxos, one function each. A mutant injects a known bug by replacing
 * one of them.
 *
 * Section numbers refer to Lamport, "Paxos Made Simple", 2001.
 */
import { majority } from "../../../core/spec/system.ts";
import type { StateMachine } from "../../../semantics/state-machine.ts";
import type { Operation } from "../../../simulation/protocol.ts";
import { countVotes, including, intersection, type NodeSet } from "../vote-sets.ts";
import {
  type Accept,
  CHOSEN,
  type Configuration,
  type Ctx,
  type MultiPaxosNode,
  type Settings,
} from "./state.ts";

export interface MultiPaxosRules {
  /** Returns a ballot that is unique to this node and higher than any it has seen. */
  nextBallot(node: MultiPaxosNode, ctx: Ctx): number;
  /**
   * An acceptor never promises or accepts a ballot lower than the highest ballot that it has promised (§2.2,
   * P1a). Promising or accepting a ballot makes that ballot the highest promised.
   */
  mayPromise(node: MultiPaxosNode, ballot: number): boolean;
  notePromise(node: MultiPaxosNode, ballot: number): void;
  mayAccept(node: MultiPaxosNode, ballot: number): boolean;
  noteAccept(node: MultiPaxosNode, ballot: number): void;
  /** `savePromise` and `saveAccept` make the acceptor's state durable before it replies. */
  savePromise(node: MultiPaxosNode, ctx: Ctx): void;
  saveAccept(accept: Accept, ctx: Ctx): void;
  /**
   * Returns whether an accepted value reported in a promise supersedes the value already known for the same
   * slot (P2c).
   */
  adopts(known: Accept | undefined, told: Accept): boolean;
  /**
   * A reply counts only toward the ballot in which it was requested, and each node's reply counts only once.
   */
  isOfBallot(node: MultiPaxosNode, ballot: number): boolean;
  isVoteFor(node: MultiPaxosNode, ballot: number): boolean;
  addPromise(promises: NodeSet, from: number): NodeSet;
  addVote(votes: NodeSet, from: number): NodeSet;
  /** Discards the previous ballot's promises. */
  forget(node: MultiPaxosNode): void;
  /**
   * Returns the phase 1 and phase 2 quorum sizes for a configuration with `members` voters. `first` is the
   * number of voters in the initial configuration.
   */
  quorums(
    settings: Settings,
    members: number,
    first: number,
  ): Pick<Configuration, "prepareQuorum" | "quorum">;
  hasPromises(config: Configuration, promises: NodeSet, ctx: Ctx): boolean;
  hasVotes(config: Configuration, votes: NodeSet, ctx: Ctx): boolean;
  /**
   * Returns whether an acceptor's promise can report on every undecided slot. An acceptor cannot report its
   * votes in slots that it has dropped from its log.
   */
  canTell(firstKept: number, firstOpen: number): boolean;
  /** Whether a new leader fills gaps in the log with no-ops (§3). */
  fillsGaps: boolean;
  /**
   * Returns whether the locally accepted value `accept` is the one that was chosen. Called when the leader of
   * `ballot` reports that the slot is chosen.
   */
  isChosen(accept: Accept, ballot: number, held: number): boolean;
  /**
   * Returns the first slot governed by a configuration chosen in `slot`, which is `alpha` slots later (§3).
   */
  inForceFrom(slot: number, alpha: number): number;
  /** Returns whether a write is a client's retry of one that may already have been applied. */
  isRepeated(machine: StateMachine, write: Operation): boolean;
}

export const multiPaxosRules: MultiPaxosRules = {
  nextBallot: (node, ctx) => (Math.floor(node.promised / ctx.nodes) + 1) * ctx.nodes + ctx.self,
  mayPromise: (node, ballot) => ballot >= node.promised,
  notePromise(node, ballot) {
    node.promised = ballot;
  },
  mayAccept: (node, ballot) => ballot >= node.promised,
  noteAccept(node, ballot) {
    node.promised = ballot;
  },
  savePromise(node, ctx) {
    if (node.savedPromise >= node.promised) {
      ctx.barrier(); // The state that the promise reports may not be durable yet.
      return;
    }
    node.savedPromise = node.promised;
    ctx.persist({ kind: "promised", ballot: node.promised });
  },
  saveAccept(accept, ctx) {
    ctx.persist(accept);
  },
  adopts: (known, told) => known === undefined || known.ballot < told.ballot,
  isOfBallot: (node, ballot) => ballot === node.promised,
  isVoteFor: (node, ballot) => ballot === node.promised,
  addPromise: (promises, from) => including(promises, from),
  addVote: (votes, from) => including(votes, from),
  forget(node) {
    node.promises = 0;
  },
  quorums(settings, members, first) {
    const common = majority(first);
    const sized = (quorum: number): number =>
      Math.max(1, Math.min(members, majority(members) + quorum - common));
    const quorum = sized(settings.quorum);
    const prepareQuorum = sized(settings.prepareQuorum ?? settings.quorum);
    // If the cluster size has changed, the configured quorum sizes may no longer intersect.
    return {
      quorum,
      prepareQuorum: members === first ? prepareQuorum : Math.max(prepareQuorum, members - quorum + 1),
    };
  },
  hasPromises: (config, promises) =>
    countVotes(intersection(promises, config.members)) >= config.prepareQuorum,
  hasVotes: (config, votes) => countVotes(intersection(votes, config.members)) >= config.quorum,
  canTell: (firstKept, firstOpen) => firstKept <= firstOpen,
  fillsGaps: true,
  /**
   * The locally accepted value is the chosen value in three cases: the current leader proposed the value,
   * this node learned that the value was chosen, or every node has the slot. Any other value was accepted in
   * a different ballot and may have been superseded.
   */
  isChosen: (accept, ballot, held) =>
    accept.ballot === ballot || accept.ballot === CHOSEN || accept.slot < held,
  inForceFrom: (slot, alpha) => slot + alpha,
  isRepeated: (machine, write) => machine.applied.mayHave(write.id),
};

/** Creates the configuration in which `members` vote from slot `from` on. */
export function configuration(
  from: number,
  members: NodeSet,
  settings: Settings,
  rules: MultiPaxosRules,
): Configuration {
  return { from, members, ...rules.quorums(settings, countVotes(members), settings.members) };
}

/**
 * Adds the configuration chosen in `slot`, and removes older configurations that no undecided slot can still
 * need.
 */
export function withNewConfiguration(
  configs: readonly Configuration[],
  { slot, members }: Accept,
  settings: Settings,
  rules: MultiPaxosRules,
): readonly Configuration[] {
  const added = [
    ...configs,
    configuration(rules.inForceFrom(slot, settings.alpha), members, settings, rules),
  ];
  return added.filter((_, i) => i + 1 === added.length || added[i + 1].from > slot);
}
