/**
 * Single-decree Paxos with contending proposers.
 *
 * Source: Lamport, "Paxos Made Simple", 2001, §2.
 *
 * Promises: Only a proposed value is chosen, at most one value is chosen, and only a chosen value is learned
 * (§2.1).
 *
 * Assumes: Nodes may crash and recover, and persisted records survive. Messages may be lost, duplicated, or
 * reordered, but not forged.
 *
 * Leaves out: Electing a distinguished proposer (§2.4). Dueling proposers use randomized backoff instead.
 *
 * Every node is a proposer, an acceptor, and a learner. Each client request proposes its own value, and the
 * reply is the chosen value, which may be another client's. The safety-critical decisions are in
 * `PaxosRules`, and `paxos.mutants.ts` breaks them one at a time.
 */

import { DomainError } from "../../../core/errors.ts";
import { NEAR_EVERY_NODE, NEAR_LEADER } from "../../../core/settings/shared/load.ts";
import { majority } from "../../../core/spec/system.ts";
import type { Context, Operation, Protocol } from "../../../simulation/protocol.ts";
import type { UsualSettings } from "../../../simulation/shared-settings.ts";
import { flagged } from "../../setting-shapes.ts";
import { headerBytesSetting, quorumSetting } from "../settings.ts";
import { countVotes, includes, including, type NodeSet } from "../vote-sets.ts";

const parameters = {
  quorum: quorumSetting,
  prepareQuorum: flagged(["zeroIsAutomatic"], {
    dimension: "one",
    integer: true,
    min: 0,
    default: 0,
    tex: "q_1",
    meaning:
      "phase 1 quorum size: number of promises that a proposer needs; 0 means the smallest size that is at least a majority and intersects every phase 2 quorum",
    source: "Howard, Malkhi & Spiegelman, Flexible Paxos: quorum intersection revisited, OPODIS 2016",
  }),
  headerBytes: headerBytesSetting,
  retryDelay: flagged(["zeroIsAutomatic"], {
    dimension: "time",
    min: 0,
    default: 0,
    meaning:
      "timeout after which a proposer retries, not counting the random backoff; 0 means 4 times the sum of the longest round trip and a disk write",
    source: "Protolab's choice",
  }),
  backOff: flagged(["zeroIsAutomatic"], {
    dimension: "time",
    min: 0,
    default: 0,
    tex: "B",
    meaning:
      "maximum of the uniformly random delay before a preempted proposer retries; 0 means 4 times the sum of the longest round trip and a disk write",
    source: "Protolab's choice",
  }),
} as const;

type Settings = { readonly [K in keyof typeof parameters]: number };
type Ctx = Context<Settings, PaxosMessage, PaxosRules>;

/** A proposed value, represented by the ID of the operation that proposed it. */
export interface Value {
  readonly id: number;
  readonly bytes: number;
  readonly proposer: number;
}

export type PaxosMessage =
  | { readonly kind: "prepare"; readonly ballot: number }
  | {
      readonly kind: "promise";
      readonly ballot: number;
      readonly acceptedBallot: number;
      readonly value: Value | null;
    }
  | { readonly kind: "accept"; readonly ballot: number; readonly value: Value }
  | { readonly kind: "accepted"; readonly ballot: number }
  | { readonly kind: "refused"; readonly ballot: number; readonly promised: number }
  | { readonly kind: "chosen"; readonly value: Value };

/** An acceptor's persistent state. */
export interface PaxosDurable {
  promised: number;
  acceptedBallot: number;
  accepted: Value | null;
}

export interface PaxosNode {
  readonly id: number;
  /** Number of acceptors. `quorum` of them must accept a value for it to be chosen. */
  readonly group: number;
  readonly quorum: number;
  /** Acceptor state (persistent): the highest ballot promised, and the last proposal accepted. */
  promised: number;
  acceptedBallot: number;
  accepted: Value | null;
  /** Proposer state: the current attempt's ballot, phase, and replies. */
  ballot: number;
  phase: "idle" | "prepare" | "accept" | "backing off";
  promises: NodeSet;
  acceptances: NodeSet;
  highestAccepted: number;
  proposal: Value | null;
  attempts: number;
  readonly waiting: Operation[];
  learned: Value | null;
}

/** The safety-critical decisions (§2.2, P1a, P2c). A mutant injects a known bug by replacing one of them. */
export interface PaxosRules {
  /** Returns a ballot that is unique to this node and higher than any it has seen. */
  nextBallot(node: PaxosNode, ctx: Ctx): number;
  /** An acceptor promises only a ballot higher than all its earlier promises (P1a). */
  mayPromise(node: PaxosNode, ballot: number): boolean;
  notePromise(node: PaxosNode, ballot: number): void;
  /** An acceptor accepts unless it has promised a higher ballot. Accepting also raises its promise. */
  mayAccept(node: PaxosNode, ballot: number): boolean;
  noteAccept(node: PaxosNode, ballot: number, value: Value): void;
  /** `savePromise` and `saveAccept` make the acceptor's state durable before it replies. */
  savePromise(node: PaxosNode, ctx: Ctx): void;
  saveAccept(node: PaxosNode, ctx: Ctx): void;
  /** Returns whether a value reported in a promise replaces the proposer's current value (P2c). */
  adopts(node: PaxosNode, value: Value, acceptedBallot: number): boolean;
  /** A reply counts only toward the ballot in which it was requested. */
  isPromiseTo(node: PaxosNode, ballot: number): boolean;
  isAcceptanceOf(node: PaxosNode, ballot: number): boolean;
  /** Replies form a set, so a duplicate counts once. */
  addPromise(promises: NodeSet, from: number): NodeSet;
  addAcceptance(acceptances: NodeSet, from: number): NodeSet;
  /** Discards the replies to the previous ballot. */
  forget(node: PaxosNode): void;
  promisesNeeded(settings: Settings): number;
  acceptancesNeeded(settings: Settings): number;
}

const save = (node: PaxosNode, ctx: Ctx): void => {
  const { promised, acceptedBallot, accepted } = node;
  ctx.persist({ promised, acceptedBallot, accepted } satisfies PaxosDurable);
};

export const paxosRules: PaxosRules = {
  nextBallot: (node, ctx) => (Math.floor(Math.max(node.promised, 0) / ctx.nodes) + 1) * ctx.nodes + ctx.self,
  mayPromise: (node, ballot) => ballot > node.promised,
  notePromise(node, ballot) {
    node.promised = ballot;
  },
  mayAccept: (node, ballot) => ballot >= node.promised,
  noteAccept(node, ballot, value) {
    node.promised = ballot;
    node.acceptedBallot = ballot;
    node.accepted = value;
  },
  savePromise: save,
  saveAccept: save,
  adopts: (node, _value, acceptedBallot) => acceptedBallot > node.highestAccepted,
  isPromiseTo: (node, ballot) => ballot === node.ballot,
  isAcceptanceOf: (node, ballot) => ballot === node.ballot,
  addPromise: (promises, from) => including(promises, from),
  addAcceptance: (acceptances, from) => including(acceptances, from),
  forget(node) {
    node.promises = 0;
    node.acceptances = 0;
    node.highestAccepted = -1;
  },
  promisesNeeded: (settings) => settings.prepareQuorum,
  acceptancesNeeded: (settings) => settings.quorum,
};

function learn(node: PaxosNode, value: Value, ctx: Ctx): void {
  ctx.claim("chosen", 0, value.id);
  if (node.learned === null) node.learned = value;
  node.phase = "idle";
  ctx.clearTimer("retry");
  for (const operation of node.waiting.splice(0)) ctx.reply(operation, node.learned.id);
}

/**
 * Returns the default workload: one proposer, or one for each stated user. A run decides only one value, so all
 * propose at the same time, and statistics come from many independent runs.
 */
const defaults = ({ users, arrivals }: Readonly<Record<string, unknown>>): UsualSettings => ({
  arrivals: "closed",
  clients: users !== undefined || String(arrivals).includes(":") ? NEAR_EVERY_NODE : NEAR_LEADER,
  think: "1 min",
  warmUp: 0,
  runs: 1000,
});

/**
 * Starts phase 1a (§2.2). The proposer first persists its own promise, so that it never reuses a ballot after
 * a crash.
 */
function startBallot(node: PaxosNode, ctx: Ctx): void {
  if (node.learned !== null || node.waiting.length === 0) return;
  const [own] = node.waiting;
  node.ballot = ctx.rules.nextBallot(node, ctx);
  ctx.rules.forget(node);
  node.phase = "prepare";
  node.proposal = { id: own.id, bytes: own.bytes, proposer: ctx.self };
  node.attempts++;
  ctx.setTimer("retry", ctx.settings.retryDelay + ctx.settings.backOff * ctx.random.uniform(), "adaptive");
  const { acceptedBallot, accepted: value } = node;
  ctx.rules.notePromise(node, node.ballot);
  ctx.rules.savePromise(node, ctx);
  ctx.broadcast({ kind: "prepare", ballot: node.ballot });
  ctx.send(ctx.self, { kind: "promise", ballot: node.ballot, acceptedBallot, value });
}

/**
 * Validates the quorum sizes. Every phase 1 quorum must intersect every phase 2 quorum (Howard et al. 2016,
 * §3).
 */
function checkQuorums(settings: Settings, nodes: number): void {
  const { quorum, prepareQuorum } = settings;
  for (const [name, size] of [
    ["quorum", quorum],
    ["prepareQuorum", prepareQuorum],
  ] as const) {
    if (size > nodes) throw new DomainError(`paxos: ${name} must be <= nodes ${nodes}, got ${size}`);
  }
  if (quorum + prepareQuorum <= nodes)
    throw new DomainError(
      `paxos: quorum + prepareQuorum must be > nodes ${nodes} so that the quorums of the two phases intersect, got ${quorum} and ${prepareQuorum}`,
    );
}

/**
 * Checks that a quorum of acceptors holds the learned value. Once a value is chosen, later ballots must
 * propose that same value.
 */
function learnedHasQuorum(nodes: readonly PaxosNode[]): boolean {
  for (const { learned, group, quorum } of nodes) {
    if (learned === null) continue;
    let mayHold = group - nodes.length; // Nodes that are down are assumed to hold the learned value.
    for (const { accepted } of nodes) if (accepted !== null && accepted.id === learned.id) mayHold++;
    return mayHold >= quorum;
  }
  return true;
}

/**
 * Single-decree Paxos (Lamport, 2001), which chooses one value among competing proposals.
 *
 * Every node that receives a request proposes it, and every client gets the chosen value as its reply. For a
 * replicated log, use `multiPaxos`.
 *
 * @example paxos({ network: network.lan({ nodes: 3, rtt: ms(1) }), quorum: 2 }).settings.quorum; // => 2
 */
export const paxos: Protocol<typeof parameters, PaxosNode, PaxosMessage, PaxosDurable, PaxosRules> = {
  name: "paxos",
  title: "Single-decree Paxos with contending proposers",
  source: "Lamport, Paxos Made Simple, 2001, §2",
  promises: "at most one value is chosen, and the chosen value was proposed by some node",
  assumes: "messages are never forged; persisted records survive crashes",
  leavesOut: "a distinguished proposer",
  roleNames: {
    "entry node": "proposer",
    "other node": "acceptor",
    "to prepare": "acceptor",
    "to promise": "proposer",
    "to accept": "acceptor",
    "to accepted": "proposer",
  },
  parameters,
  nodeLimit: "fleetNodes",
  defaults,
  entry: "any",
  answers: "decision",
  traits: () => ({ logVariant: "multi-paxos" }),
  derive(settings, { nodes, longestRtt, write }) {
    const wait = 4 * (longestRtt + write);
    const quorum = settings.quorum || majority(nodes);
    return {
      ...settings,
      quorum,
      prepareQuorum: settings.prepareQuorum || Math.max(majority(nodes), nodes - quorum + 1),
      retryDelay: settings.retryDelay || wait,
      backOff: settings.backOff || wait,
    };
  },
  check: checkQuorums,
  durable: {
    empty: () => ({ promised: -1, acceptedBallot: -1, accepted: null }),
    store: (disk, record) => Object.assign(disk, record),
  },
  boot: (ctx, disk) => ({
    id: ctx.self,
    group: ctx.nodes,
    quorum: ctx.settings.quorum,
    promised: disk?.promised ?? -1,
    acceptedBallot: disk?.acceptedBallot ?? -1,
    accepted: disk?.accepted ?? null,
    ballot: -1,
    phase: "idle",
    promises: 0,
    acceptances: 0,
    highestAccepted: -1,
    proposal: null,
    attempts: 0,
    waiting: [],
    learned: null,
  }),
  ready: () => true,
  request(node, operation, ctx) {
    if (node.learned !== null) {
      ctx.reply(operation, node.learned.id);
      return;
    }
    node.waiting.push(operation);
    if (node.phase === "idle") startBallot(node, ctx);
  },
  timers: { retry: startBallot },
  messages: {
    /** Phase 1b: promises not to accept lower ballots, and reports the last accepted proposal. */
    prepare(node, m, from, ctx) {
      if (!ctx.rules.mayPromise(node, m.ballot)) {
        ctx.send(from, { kind: "refused", ballot: m.ballot, promised: node.promised });
        return;
      }
      const { acceptedBallot, accepted: value } = node;
      ctx.rules.notePromise(node, m.ballot);
      ctx.rules.savePromise(node, ctx);
      ctx.send(from, { kind: "promise", ballot: m.ballot, acceptedBallot, value });
    },
    /**
     * Phase 2a: once a quorum has promised, proposes the reported value with the highest ballot. If no
     * acceptor reported a value, the proposer uses its own value.
     */
    promise(node, m, from, ctx) {
      if (node.phase !== "prepare" || !ctx.rules.isPromiseTo(node, m.ballot)) return;
      if (m.value !== null && ctx.rules.adopts(node, m.value, m.acceptedBallot)) {
        node.highestAccepted = m.acceptedBallot;
        node.proposal = m.value;
      }
      node.promises = ctx.rules.addPromise(node.promises, from);
      if (countVotes(node.promises) < ctx.rules.promisesNeeded(ctx.settings) || node.proposal === null)
        return;
      node.phase = "accept";
      ctx.broadcast({ kind: "accept", ballot: node.ballot, value: node.proposal });
      ctx.send(ctx.self, { kind: "accept", ballot: node.ballot, value: node.proposal });
    },
    /** Phase 2b: accepts the proposal unless a higher ballot has been promised. */
    accept(node, m, from, ctx) {
      if (!ctx.rules.mayAccept(node, m.ballot)) {
        ctx.send(from, { kind: "refused", ballot: m.ballot, promised: node.promised });
        return;
      }
      ctx.claim("proposed", m.ballot, m.value.id);
      ctx.rules.noteAccept(node, m.ballot, m.value);
      ctx.rules.saveAccept(node, ctx);
      ctx.send(from, { kind: "accepted", ballot: m.ballot });
    },
    accepted(node, m, from, ctx) {
      if (node.phase !== "accept" || !ctx.rules.isAcceptanceOf(node, m.ballot) || node.proposal === null)
        return;
      node.acceptances = ctx.rules.addAcceptance(node.acceptances, from);
      if (countVotes(node.acceptances) < ctx.rules.acceptancesNeeded(ctx.settings)) return;
      const value = node.proposal;
      learn(node, value, ctx);
      ctx.broadcast({ kind: "chosen", value });
    },
    /**
     * Backs off for a random time after being preempted. Otherwise, dueling proposers could livelock (§2.4).
     */
    refused(node, m, from, ctx) {
      if (m.ballot !== node.ballot || (node.phase !== "prepare" && node.phase !== "accept")) return;
      // An acceptor also rejects a prepare that is a duplicate, or that this ballot's own accept has overtaken.
      if (m.promised === m.ballot && (node.phase === "accept" || includes(node.promises, from))) return;
      node.phase = "backing off";
      node.promised = Math.max(node.promised, m.promised); // Ensures that the next ballot is higher.
      ctx.setTimer("retry", ctx.settings.backOff * ctx.random.uniform());
    },
    chosen(node, m, _from, ctx) {
      learn(node, m.value, ctx);
    },
  },
  bytes(m, settings) {
    const value = m.kind === "accept" || m.kind === "chosen" || m.kind === "promise" ? m.value : null;
    return settings.headerBytes + (value?.bytes ?? 0);
  },
  recordBytes: (record, settings) => settings.headerBytes + ((record as PaxosDurable).accepted?.bytes ?? 0),
  describe(node) {
    const accepted = node.accepted === null ? "nothing" : `${node.accepted.id} at ${node.acceptedBallot}`;
    const learned = node.learned === null ? "" : `, learned ${node.learned.id}`;
    return `${node.phase}, promised ${node.promised}, accepted ${accepted}${learned}`;
  },
  always: { learnedHasQuorum },
  sometimes: {
    somethingChosen: (nodes) => nodes.some((node) => node.learned !== null),
    proposersCollided: (nodes) => nodes.some((node) => node.attempts > 1),
    valueAdopted: (nodes) =>
      nodes.some((node) => node.proposal !== null && node.proposal.proposer !== node.id),
  },
  outcome(nodes) {
    const value = nodes.find((node) => node.learned !== null)?.learned;
    const text =
      value === undefined || value === null ? "none yet" : `${value.id} (proposed by node ${value.proposer})`;
    return { attempts: nodes.reduce((sum, node) => sum + node.attempts, 0), Value: text };
  },
  rules: paxosRules,
};
