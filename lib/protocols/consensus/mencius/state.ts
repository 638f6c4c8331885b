/**
 * Mencius settings, messages, server state, and persistent state (Mao, Junqueira & Marzullo, "Mencius:
 * Building Efficient Replicated State Machines for WANs", OSDI 2008, §4).
 *
 * Each slot is an instance of the paper's "simple consensus." Only its owner may suggest a value, in ballot
 * 0. Other servers may propose only a no-op, in a higher ballot. A slot that its owner skips is therefore
 * known to be a no-op without any vote.
 */

import { SlidingLog } from "../../../core/collections/sliding-log.ts";
import type { ParameterTable, ValuesOf } from "../../../core/settings/parameters.ts";
import { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import { flagged } from "../../setting-shapes.ts";
import { type Batching, newBatching } from "../batching.ts";
import { operationsOf } from "../commands.ts";
import { type Carrier, separateCommits, type Unannounced } from "../commit-messages.ts";
import { RetransmitTimer } from "../retransmission.ts";
import { answerWhenSetting, batchSettings, headerBytesSetting, quorumSetting } from "../settings.ts";
import { type NodeSet, singleton } from "../vote-sets.ts";
import type { MenciusRules } from "./rules.ts";

export const parameters = {
  quorum: quorumSetting,
  headerBytes: headerBytesSetting,
  ...batchSettings,
  ...separateCommits,
  answerWhen: {
    ...answerWhenSetting,
    meaning:
      "when a write is acknowledged: after it is applied, or once its slot is chosen and all earlier slots are known to be used or skipped",
    source: "the EPaxos authors' code (efficient/epaxos, src/mencius/mencius.go, updateBlocking)",
  },
  skipDelay: flagged(["zeroIsAutomatic"], {
    dimension: "time",
    min: 0,
    default: 0,
    tex: "\\tau",
    meaning:
      "interval between a server's heartbeats, which also announce its skipped slots; 0 means 50 ms or the longest round trip, whichever is longer",
    source: "Mao et al., OSDI 2008, §4.4, Accelerator 1, and §7 (τ = 50 ms)",
  }),
  suspectAfter: flagged(["zeroIsAutomatic", "isTimeout"], {
    dimension: "time",
    min: 0,
    default: 0,
    meaning:
      "time without a message after which a server is suspected of having failed; 0 means 4 times skipDelay plus 5 times the longest round trip",
    source: "Protolab's choice",
  }),
  revokeAhead: {
    dimension: "one",
    integer: true,
    min: 1,
    max: 1e6,
    default: 128,
    tex: "\\beta",
    meaning:
      "how many log slots ahead a suspected server's slots are kept revoked, counted from the revoking server's own next slot; each revocation covers twice this distance",
    source: "Mao et al., OSDI 2008, §4.4, Optimization 3 (their β is 100,000)",
  },
  writeFirst: {
    kind: "boolean",
    default: false,
    meaning:
      "whether a server persists a proposal (a suggestion) before sending it; if false, the server writes to disk in parallel with replication, like a Raft leader",
    source:
      "Protolab's choice; the EPaxos authors' Mencius implementation persists first (efficient/epaxos, src/mencius/mencius.go, handlePropose)",
  },
  execution: {
    kind: "choice",
    choices: ["in-order", "out-of-order", "pass-once"],
    default: "in-order",
    meaning:
      'when a chosen command executes. With "in-order", it waits until all earlier slots are chosen. With "out-of-order", it may pass undecided slots whose suggestions are known and commute with it. With "pass-once", it may do so only when execution first reaches such a slot',
    source:
      "Mao et al., OSDI 2008, §4.4, for out-of-order; the EPaxos authors' code for pass-once (efficient/epaxos, src/mencius/mencius.go, executeCommands)",
  },
} as const satisfies ParameterTable;

export type Settings = ValuesOf<typeof parameters>;
export type Ctx = Context<Settings, MenciusMessage, MenciusRules>;

/**
 * The value accepted for a slot in a ballot. A null operation is a no-op, and `CHOSEN` outranks every ballot.
 */
export interface Vote {
  readonly slot: number;
  readonly ballot: number;
  readonly operation: Operation | null;
}
export const CHOSEN = Number.MAX_SAFE_INTEGER;

/** Announces that the sender has skipped its slots in the range [`from`, `next`). */
export interface Skips {
  readonly from: number;
  readonly next: number;
}

/** The slots of one owner in the range [`from`, `to`), which a revocation decides together. */
interface Range {
  readonly ballot: number;
  readonly owner: NodeId;
  readonly from: number;
  readonly to: number;
}

/**
 * A heartbeat. The sender has executed all slots below `executed` and decided its own slots below `settled`.
 */
export interface Beat extends Skips, Carrier<number> {
  readonly kind: "beat";
  readonly executed: number;
  readonly settled: number;
}

export type MenciusMessage =
  | (Carrier<number> & {
      readonly kind: "suggest";
      readonly slot: number;
      readonly operation: Operation;
      /** The sender has skipped its own slots in the range [`from`, `slot`) (Optimization 2). */
      readonly from: number;
    })
  /** The reply to a suggestion, with the sender's skips piggybacked (Optimization 1). */
  | (Skips & Carrier<number> & { readonly kind: "accepted"; readonly slot: number })
  /** `valueBytes` is the size of the value, if the message repeats it. */
  | { readonly kind: "learn"; readonly slot: number; readonly valueBytes: number }
  | Beat
  /** Requests the chosen values of `slots`, and makes the receiver skip its unused slots below `until`. */
  | { readonly kind: "fetch"; readonly slots: readonly number[]; readonly until: number }
  | { readonly kind: "chosen"; readonly votes: readonly Vote[] }
  | (Range & { readonly kind: "prepare" })
  | (Range & { readonly kind: "promise"; readonly votes: readonly Vote[] })
  /** Phase 2a of a revocation. Slots in the range that are missing from `votes` become no-ops. */
  | (Range & { readonly kind: "accept"; readonly votes: readonly Vote[] })
  | (Range & { readonly kind: "acceptedRange" })
  /**
   * A message that a server sends to itself. It is delivered once the server's pending disk writes are
   * durable. `next` is the next-slot counter that those writes recorded.
   */
  | { readonly kind: "saved"; readonly next: number }
  | { readonly kind: "refused"; readonly ballot: number };

/** One server's view of a slot. */
export interface Slot {
  /** Highest ballot promised. */
  promised: number;
  /** The ballot in which `operation` was accepted: -1 if none, or `CHOSEN` once it is known to be chosen. */
  ballot: number;
  operation: Operation | null;
  /**
   * The servers that have accepted `suggestion`. Both fields are used only in this server's own slots, and
   * `suggestion` is kept until the slot is decided.
   */
  votes: NodeSet;
  suggestion: Operation | null;
}

/** A single immutable `Slot` object that represents every skipped slot. */
export const SKIPPED: Slot = Object.freeze({
  promised: 0,
  ballot: CHOSEN,
  operation: null,
  votes: 0,
  suggestion: null,
});

/** The state of a revocation at the server that leads it. */
export interface Revocation extends Range {
  phase: "prepare" | "accept";
  answers: NodeSet;
  /** The highest-ballot vote reported for each slot. */
  readonly best: Map<number, Vote>;
}

export interface MenciusNode {
  readonly id: NodeId;
  readonly batching: Batching;
  /** This server's chosen slots that it has yet to piggyback. */
  readonly unannounced: Unannounced<number>;
  /** With `answerWhen: "chosen"`, the plain writes in this server's slots below this one are acknowledged. */
  acknowledged: number;
  /** The slots above `executed` that have executed out of order. */
  readonly executedEarly: Set<number>;
  /** The last undecided slot that out-of-order execution has passed, or -1. */
  lastPassed: number;
  readonly group: number;
  readonly slots: SlidingLog<Slot>;
  /** The slot for this server's next suggestion, I_p in the paper (persistent). */
  next: number;
  /**
   * The first slot that this server has skipped since its last suggestion. The server has skipped all of its
   * own slots from here up to `next` (persistent).
   */
  skippedFrom: number;
  /**
   * End of this server's reserved range of slots. After a restart, the server never reuses a reserved slot.
   * It may therefore send a suggestion for such a slot before the suggestion is on disk.
   */
  reserved: number;
  /** The value that `next` had when this server last started a disk write to reserve more slots. */
  savingNext: number;
  /** The last record that this server wrote since it started. */
  saved: MenciusRecord | null;
  /**
   * The first slot that this server has not executed. `executedAt` holds the same position for every server,
   * as each last reported it.
   */
  executed: number;
  readonly executedAt: number[];
  /** Every server has durably executed all slots below this one. */
  held: number;
  /** The last range of skips recorded for each server. */
  readonly notedFrom: number[];
  readonly notedTo: number[];
  /**
   * The peers that this server has heard from since it sent its last heartbeat. `heardWatched` holds the
   * peers heard from since the `watch` timer last fired.
   */
  heard: NodeSet;
  heardWatched: NodeSet;
  suspected: NodeSet;
  /** Number of heartbeat intervals since each server was last heard from. */
  readonly silence: number[];
  /** All slots that this server owns below this position are decided. */
  settled: number;
  /** The value of `next` at the last heartbeat. */
  nextAtLastBeat: number;
  readonly resends: RetransmitTimer;
  /** True if this server must revoke its own open slots, usually because a suggestion was rejected. */
  mustRevokeOwnSlots: boolean;
  /**
   * The slot that was blocking execution when the last heartbeat from that slot's owner arrived. `waited`
   * counts the owner's heartbeats since the slot began to block. `misses` counts the heartbeats that
   * indicated a lost message.
   */
  blockingSlot: number;
  waited: number;
  misses: number;
  /**
   * The value of `executed` when the `watch` timer last fired. `blocked` counts how many times in a row that
   * timer has found no progress.
   */
  executedWatched: number;
  blocked: number;
  /** Highest ballot seen or used (persistent). */
  highestBallot: number;
  revocation: Revocation | null;
  /** IDs of local clients' unexecuted operations, so that a retry does not take another slot. */
  readonly suggestedIds: Set<number>;
  /** Operations to suggest again, because a no-op was chosen in their slots (Rule 4). */
  toSuggestAgain: Operation[];
  readonly machine: StateMachine;
  operations: number;
  skips: number;
  revocations: number;
  recovered: number;
  suggestedAgain: number;
}

/** Returns a slot's state, creating it on first use. The slot must not have been dropped. */
export function slotAt(node: MenciusNode, slot: number): Slot {
  const known = node.slots.get(slot);
  if (known !== undefined) return known;
  const made: Slot = { promised: 0, ballot: -1, operation: null, votes: 0, suggestion: null };
  node.slots.set(slot, made);
  return made;
}

export const ownerOf = (node: MenciusNode, slot: number): NodeId => slot % node.group;

/** Returns `owner`'s first slot at or after `slot`. */
export function firstOf(node: MenciusNode, owner: NodeId, slot: number): number {
  const { group } = node;
  return slot + ((owner - (slot % group) + group) % group);
}

/** Returns whether a slot is decided: it is chosen, or was dropped after every server executed it. */
export const isSettled = (node: MenciusNode, slot: number): boolean =>
  slot < node.slots.first || node.slots.get(slot)?.ballot === CHOSEN;

// Persistent state

interface Stored extends Vote {
  readonly promised: number;
}

/** A disk record, with the changed slots and the server's progress. */
export interface MenciusRecord {
  readonly changed: readonly Stored[];
  readonly next: number;
  readonly skippedFrom: number;
  readonly executed: number;
  readonly held: number;
  readonly highestBallot: number;
}

export interface MenciusDurable {
  next: number;
  skippedFrom: number;
  /** All slots below this one are chosen. Those without a stored value are no-ops. */
  executed: number;
  highestBallot: number;
  readonly slots: SlidingLog<Stored>;
  /** The state machine after applying all slots that have been dropped from the log. */
  readonly machine: StateMachine;
}

export const durable = {
  empty: (): MenciusDurable => ({
    next: -1,
    skippedFrom: -1,
    executed: 0,
    highestBallot: 0,
    slots: new SlidingLog<Stored>(0),
    machine: new StateMachine(),
  }),
  store(disk: MenciusDurable, record: object): void {
    const { changed, next, skippedFrom, executed, held } = record as MenciusRecord;
    const { slots } = disk;
    disk.next = next;
    disk.skippedFrom = skippedFrom;
    disk.executed = executed;
    disk.highestBallot = (record as MenciusRecord).highestBallot;
    for (const stored of changed) if (stored.slot >= slots.first) slots.set(stored.slot, stored);
    for (let slot = slots.first; slot < held; slot++) apply(disk, slots.get(slot)?.operation ?? null);
    if (held > slots.end) slots.first = slots.end = held;
    else slots.dropBefore(held);
  },
};

/** Applies a write at most once, even if a client retried it or it was suggested twice. */
export function apply({ machine }: { readonly machine: StateMachine }, operation: Operation | null): void {
  for (const member of operationsOf(operation)) if (member.kind === "write") machine.writeOnce(member);
}

const PROGRESS = ["next", "skippedFrom", "executed", "held", "highestBallot"] as const;

/** Persists the given slots and the server's progress. If nothing has changed, only waits for earlier writes. */
export function save(node: MenciusNode, slots: readonly number[], ctx: Ctx): void {
  const { next, skippedFrom, executed, held, highestBallot, saved } = node;
  if (slots.length === 0 && saved !== null && PROGRESS.every((field) => saved[field] === node[field])) {
    ctx.barrier();
    return;
  }
  const changed: Stored[] = [];
  for (const slot of slots) {
    const { promised, ballot, operation } = slotAt(node, slot);
    changed.push({ slot, promised, ballot, operation });
  }
  node.saved = { changed, next, skippedFrom, executed, held, highestBallot };
  ctx.persist(node.saved);
}

/**
 * Number of slots that a server reserves ahead of its persisted next slot, as a multiple of `revokeAhead`.
 * The reservation is far larger than the number of slots used during one disk write.
 */
const RESERVATION_FACTOR = 8;

/** Returns how far past its persisted next slot a server may suggest. */
export const reservedAhead = ({ writeFirst, revokeAhead }: Settings): number =>
  writeFirst ? 0 : RESERVATION_FACTOR * revokeAhead;

/**
 * Creates a server from its persistent state.
 *
 * @param ahead how far past the persisted next slot the server may have suggested before a crash. The outcome
 *   of those slots is unknown.
 */
export function newNode(id: NodeId, group: number, disk: MenciusDurable, ahead: number): MenciusNode {
  const first = disk.slots.first;
  const slots = new SlidingLog<Slot>(first);
  const written = disk.next < 0 ? id : disk.next;
  const next = disk.next < 0 ? id : written + group * Math.ceil(ahead / group);
  for (let slot = first; slot < Math.max(disk.slots.end, disk.executed, written); slot++) {
    const stored = disk.slots.get(slot);
    if (stored === undefined || stored.ballot < 0) {
      // A slot with no value on disk is known to have been skipped in two cases. Either the slot has already
      // executed, or this server owns the slot and had moved past it before the crash.
      if (slot < disk.executed || (slot % group === id && slot < written && stored === undefined))
        slots.set(slot, SKIPPED);
      else if (stored !== undefined)
        slots.set(slot, {
          promised: stored.promised,
          ballot: -1,
          operation: null,
          votes: 0,
          suggestion: null,
        });
      continue;
    }
    const { promised, operation } = stored;
    const ballot = slot < disk.executed ? CHOSEN : stored.ballot;
    slots.set(slot, { promised, ballot, operation, votes: singleton(id), suggestion: null });
  }
  return {
    id,
    group,
    slots,
    next,
    skippedFrom: disk.skippedFrom < 0 || next > written ? next : disk.skippedFrom,
    reserved: 0,
    savingNext: next,
    saved: null,
    executed: first,
    executedAt: new Array<number>(group).fill(0),
    held: first,
    notedFrom: new Array<number>(group).fill(0),
    notedTo: new Array<number>(group).fill(0),
    heard: 0,
    heardWatched: 0,
    suspected: 0,
    silence: new Array<number>(group).fill(0),
    settled: 0,
    nextAtLastBeat: 0,
    resends: new RetransmitTimer(2),
    mustRevokeOwnSlots: false,
    blockingSlot: -1,
    waited: 0,
    misses: 0,
    executedWatched: -1,
    blocked: 0,
    highestBallot: disk.highestBallot,
    revocation: null,
    suggestedIds: new Set(),
    toSuggestAgain: [],
    batching: newBatching(),
    unannounced: new Map(),
    acknowledged: first,
    executedEarly: new Set(),
    lastPassed: -1,
    machine: disk.machine.copy(),
    operations: 0,
    skips: 0,
    revocations: 0,
    recovered: 0,
    suggestedAgain: 0,
  };
}

// Sizes and invariants

export const writeBytes = (operation: Operation | null): number =>
  operation !== null && operation.kind === "write" ? operation.bytes : 0;

const votesBytes = (votes: readonly Vote[]): number =>
  votes.reduce((sum, { operation }) => sum + writeBytes(operation), 0);

export function messageBytes(m: MenciusMessage, { headerBytes }: Settings): number {
  if (m.kind === "suggest") return headerBytes + writeBytes(m.operation);
  if (m.kind === "learn") return headerBytes + m.valueBytes;
  return "votes" in m ? headerBytes + votesBytes(m.votes) : headerBytes;
}

export const recordBytes = (record: object, { headerBytes }: Settings): number =>
  headerBytes + votesBytes((record as MenciusRecord).changed);

/** Checks that two servers agree on the last 16 slots that both have executed and still retain. */
export function sameExecuted(a: MenciusNode, b: MenciusNode): boolean {
  const upTo = Math.min(a.executed, b.executed);
  for (let slot = Math.max(a.slots.first, b.slots.first, upTo - 16); slot < upTo; slot++) {
    const x = a.slots.get(slot)?.operation;
    const y = b.slots.get(slot)?.operation;
    if (x !== y && x?.id !== y?.id) return false;
  }
  return true;
}
