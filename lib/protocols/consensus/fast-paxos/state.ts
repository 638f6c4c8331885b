/**
 * Fast Paxos settings, messages, and node state (Lamport, "Fast Paxos", Distributed Computing 19(2), 2006).
 *
 * A ballot b is one node's term as coordinator. It has two rounds per slot: the fast round 2b, and the
 * classic round 2b + 1, in which the coordinator resolves a collision (coordinated recovery, §3.2).
 */

import { SlidingLog } from "../../../core/collections/sliding-log.ts";
import type { ParameterTable, ValuesOf } from "../../../core/settings/parameters.ts";
import { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import { flagged } from "../../setting-shapes.ts";
import type { Batching } from "../batching.ts";
import { parameters as multiPaxosParameters } from "../multi-paxos/state.ts";
import type { RetransmitTimer } from "../retransmission.ts";
import {
  batchSettings,
  headerBytesSetting,
  heartbeatIntervalSetting,
  initialLeaderSetting,
} from "../settings.ts";
import type { NodeSet } from "../vote-sets.ts";
import type { FastPaxosRules } from "./rules.ts";

const SOURCE = "Lamport, Fast Paxos, Distributed Computing 19(2), 2006, §3.3";

export const parameters = {
  quorum: flagged(["zeroIsAutomatic"], {
    dimension: "one",
    integer: true,
    min: 0,
    default: 0,
    tex: "q_c",
    meaning:
      "classic quorum size: number of nodes, including the coordinator, needed in phase 1 and in a classic round; 0 means a majority",
    source: SOURCE,
  }),
  fastQuorum: flagged(["zeroIsAutomatic"], {
    dimension: "one",
    integer: true,
    min: 0,
    default: 0,
    tex: "q_f",
    meaning:
      "number of nodes that must accept the same value in a fast round; 0 means the smallest safe size, which is ceil(3n/4) with majority classic quorums",
    source: SOURCE,
  }),
  initialLeader: { ...initialLeaderSetting, meaning: "node that starts as the coordinator" },
  headerBytes: headerBytesSetting,
  ...batchSettings,
  heartbeatInterval: flagged(["zeroIsAutomatic"], {
    ...heartbeatIntervalSetting,
    meaning:
      "interval at which the coordinator announces its fast round and nodes check for lost proposals; 0 means a value derived from the longest round trip",
  }),
  electionTimeoutMin: multiPaxosParameters.electionTimeoutMin,
  electionTimeoutMax: multiPaxosParameters.electionTimeoutMax,
  unsafe: { kind: "boolean", default: false, meaning: "allow quorums that do not intersect" },
} as const satisfies ParameterTable;

export type Settings = ValuesOf<typeof parameters>;
export type Ctx = Context<Settings, FastPaxosMessage, FastPaxosRules>;

/** Pseudo-round that marks a value as chosen. It is higher than any real round. */
export const CHOSEN = Number.MAX_SAFE_INTEGER;
export const fastRound = (ballot: number): number => 2 * ballot;
export const classicRound = (ballot: number): number => 2 * ballot + 1;
export const isFast = (round: number): boolean => round % 2 === 0;

/** Returns a value's ID, or -1 for the no-op (null). */
export const idOf = (operation: Operation | null): number => (operation === null ? -1 : operation.id);

/** An acceptor's vote in one slot and round. */
export interface Vote {
  readonly slot: number;
  readonly round: number;
  readonly operation: Operation | null;
}

/** The phase 1b reply, with the acceptor's votes from the requested slot on. */
export interface PromiseMessage {
  readonly kind: "promise";
  readonly ballot: number;
  readonly votes: readonly Vote[];
  /** Every node has applied all slots below this one. */
  readonly held: number;
}
/** The phase 2b message, which goes to the proposer and the coordinator. */
export interface Voted {
  readonly kind: "voted";
  readonly round: number;
  readonly slot: number;
  readonly id: number;
  /** The voter has durably applied all slots below this one. */
  readonly applied: number;
}
/** The phase 2a message that opens a fast round for all slots from `from` on. It is also the heartbeat. */
export interface Any {
  readonly kind: "any";
  readonly ballot: number;
  readonly from: number;
  /** All slots below `known` are chosen. Every node has applied all slots below `held`. */
  readonly known: number;
  readonly held: number;
}

export type FastPaxosMessage =
  | Voted
  | { readonly kind: "propose"; readonly slot: number; readonly operation: Operation | null }
  /** Asks the receiver to propose an operation that keeps losing collisions. */
  | { readonly kind: "relay"; readonly operation: Operation }
  | { readonly kind: "chosen"; readonly slot: number; readonly id: number }
  | Any
  | {
      readonly kind: "accept";
      readonly ballot: number;
      readonly slot: number;
      readonly operation: Operation | null;
    }
  | { readonly kind: "prepare"; readonly ballot: number; readonly from: number }
  | PromiseMessage
  | { readonly kind: "refused"; readonly ballot: number }
  | { readonly kind: "fetch"; readonly slot: number }
  | { readonly kind: "value"; readonly slot: number; readonly operation: Operation | null }
  | { readonly kind: "learn"; readonly from: number }
  | { readonly kind: "learned"; readonly entries: readonly Vote[]; readonly known: number };

/** The coordinator's vote count for one slot in its ballot. */
export interface Tally {
  /** The value ID that each acceptor voted for in the fast round, or undefined if it has not voted. */
  readonly ids: (number | undefined)[];
  voters: number;
  /** Number of fast votes for each value ID. */
  readonly counts: Map<number, number>;
  /** The highest number of fast votes that any one value has. */
  most: number;
  /** Acceptors that have voted in the classic round. */
  classic: NodeSet;
  /** Whether the classic round has started. If so, `value` is its proposal. */
  isClassic: boolean;
  value: Operation | null;
  /** ID of the value chosen in the fast round, kept while the coordinator fetches the value itself. */
  chosenId: number | undefined;
  /** Values proposed for this slot, other than the one that the coordinator voted for. */
  readonly seen: (Operation | null)[];
  /** Number of periodic checks since the slot was first seen or its classic round started. */
  age: number;
}

/** A proposal by this node that has not been applied yet. */
export interface OwnProposal {
  readonly operation: Operation;
  /** The ballot in whose fast round the votes in `votes` were cast. */
  ballot: number;
  votes: NodeSet;
  age: number;
  /** Number of earlier slots that the operation lost. */
  readonly losses: number;
}

/**
 * Bit flags for `FastPaxosNode.happened`, which records notable events. The protocol's coverage conditions
 * (`sometimes`) read them.
 */
export const CHOSE_FAST = 1;
export const COLLIDED = 2;
export const RETRIED = 4;
export const TOOK_OVER = 8;
export const FILLED_GAP = 16;
export const CAUGHT_UP = 32;
export const REPEATED = 64;

export interface FastPaxosNode {
  readonly id: NodeId;
  readonly batching: Batching;
  readonly group: number;
  /**
   * Highest ballot promised (persistent). A ballot is k·nodes + node ID, so no two nodes use the same one.
   */
  promised: number;
  savedPromise: number;
  /** For each slot, this node's latest vote (persistent), or the chosen value once it is known. */
  readonly log: SlidingLog<Vote>;
  /** The ballot of the latest fast round opened at this acceptor. `fastFrom` is that round's first slot. */
  fastBallot: number;
  fastFrom: number;
  /** The first slot that has not been applied. */
  applied: number;
  /** Schedules catch-up requests. */
  readonly resends: RetransmitTimer;
  /**
   * The latest progress reported to this node. All slots below `known` are chosen, and every node has applied
   * all slots below `held`.
   */
  known: number;
  held: number;
  machine: StateMachine;
  // Proposer state
  /** One past the highest slot that this node has seen. */
  next: number;
  readonly ownProposals: Map<number, OwnProposal>;
  /** IDs of the operations proposed here and not yet applied, so that client retries can be ignored. */
  readonly proposedIds: Set<number>;
  /** IDs of the operations that other nodes were asked to propose too, and that are not yet applied. */
  readonly relayedIds: Set<number>;
  /** Operations that are waiting for a fast round to open. */
  pending: Operation[];
  // Coordinator state
  role: "acceptor" | "candidate" | "coordinator";
  heardAt: number;
  patience: number;
  promises: (PromiseMessage | undefined)[];
  tallies: SlidingLog<Tally>;
  readonly appliedAt: number[];
  /** Acceptors that failed to vote on a slot in time and have not voted since. */
  silent: NodeSet;
  happened: number;
  /** Number of times that the node has become coordinator since it booted. */
  timesLed: number;
  /**
   * Number of slots that this coordinator saw chosen in the fast round. `slowCommits` counts collision
   * recoveries.
   */
  fastCommits: number;
  slowCommits: number;
}

/** The disk record for a promise. */
export interface Promised {
  readonly promised: number;
}
export interface FastPaxosDurable {
  promised: number;
  readonly log: SlidingLog<Vote>;
  /** `machine` holds the result of applying all slots below `base`. */
  base: number;
  readonly machine: StateMachine;
}
/**
 * The disk record for a vote. The record includes `held`, the slot below which every node has applied the
 * log, so that the disk can compact those slots.
 */
export interface VoteRecord extends Vote {
  readonly promised: number;
  readonly held: number;
}

export const newTally = (nodes: number): Tally => ({
  ids: new Array<number | undefined>(nodes).fill(undefined),
  voters: 0,
  counts: new Map(),
  most: 0,
  classic: 0,
  isClassic: false,
  value: null,
  chosenId: undefined,
  seen: [],
  age: 0,
});

export function messageBytes(m: FastPaxosMessage, settings: Settings): number {
  const size = (operation: Operation | null): number => (operation?.kind === "write" ? operation.bytes : 0);
  const header = settings.headerBytes;
  if (m.kind === "propose" || m.kind === "accept" || m.kind === "value") return header + size(m.operation);
  if (m.kind === "relay") return header + size(m.operation);
  if (m.kind === "promise") return header + m.votes.reduce((sum, vote) => sum + size(vote.operation), 0);
  if (m.kind === "learned") return header + m.entries.reduce((sum, vote) => sum + size(vote.operation), 0);
  return header;
}

export function recordBytes(record: object, settings: Settings): number {
  const operation = "operation" in record ? (record as Vote).operation : null;
  return settings.headerBytes + (operation?.kind === "write" ? operation.bytes : 0);
}

/** Applies a write, unless it is a duplicate. */
export function applyWrite(machine: StateMachine, write: Operation, isRepeated: boolean): void {
  if (isRepeated) return;
  machine.applied.add(write.id);
  machine.write(write);
}

export const emptyLog = (from: number): SlidingLog<Vote> => new SlidingLog<Vote>(from);
export const emptyMachine = (): StateMachine => new StateMachine(false);
