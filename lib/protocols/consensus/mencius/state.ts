/**
 * Mencius' state: settings, slots, messages, what the disk holds.
 *
 * Source: Mao, Junqueira & Marzullo, "Mencius: Building Efficient Replicated State Machines for WANs", OSDI 2008, §4.
 *
 * A slot is an instance of simple consensus: its owner may suggest a value in ballot 0, everybody else may propose only
 * a no-op, and that in a higher ballot. So whoever hears an owner skip a slot knows at once that a no-op is chosen.
 */

import type { ParameterTable, ValuesOf } from "../../../core/parameters.ts";
import { SlidingLog } from "../../../core/sliding-log.ts";
import { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import { Patience } from "../patience.ts";
import { headerBytesSetting, quorumSetting } from "../settings.ts";
import { just, type NodeSet } from "../vote-sets.ts";
import type { MenciusRules } from "./rules.ts";

export const parameters = {
  quorum: quorumSetting,
  headerBytes: headerBytesSetting,
  skipDelay: {
    dimension: "time",
    min: 0,
    default: 0,
    tex: "\\tau",
    meaning:
      "time between a server's reports of skipped slots, which also show that it is alive; 0 is 50 ms or the longest round trip",
    source: "Mao et al., OSDI 2008, §4.4, Accelerator 1, and §7 (τ = 50 ms)",
  },
  suspectAfter: {
    dimension: "time",
    min: 0,
    default: 0,
    meaning:
      "time without a message after which a server is suspected; 0 is four skip delays plus five round trips",
    source: "own choice",
  },
  revokeAhead: {
    dimension: "one",
    integer: true,
    min: 1,
    default: 128,
    tex: "\\beta",
    meaning:
      "slots of a suspected server that are revoked ahead of the revoking server's own next slot; twice as many at a time",
    source: "Mao et al., OSDI 2008, §4.4, Optimization 3 (their β is 100,000)",
  },
  writeFirst: {
    kind: "boolean",
    default: false,
    meaning:
      "whether a server writes its suggestion to its own disk before sending it; false: it writes in parallel with the others, like a Raft leader",
    source:
      "own choice; true is what the Mencius of EPaxos' authors does (efficient/epaxos, src/mencius/mencius.go, handlePropose)",
  },
} as const satisfies ParameterTable;

export type Settings = ValuesOf<typeof parameters>;
export type Ctx = Context<Settings, MenciusMessage, MenciusRules>;

/** The value of a slot, null for a no-op, as accepted in a ballot; `CHOSEN` is a ballot above all. */
export interface Vote {
  readonly slot: number;
  readonly ballot: number;
  readonly operation: Operation | null;
}
export const CHOSEN = Number.MAX_SAFE_INTEGER;

/** The sender skips those of its slots that lie from `from` on and before `next`. */
export interface Skips {
  readonly from: number;
  readonly next: number;
}

/** Slots of an owner in a range, as a revocation takes them together. */
interface Range {
  readonly ballot: number;
  readonly owner: NodeId;
  readonly from: number;
  readonly to: number;
}

/** Where its sender stands: it has executed the slots before `executed`, and its own before `settled` are settled. */
export interface Beat extends Skips {
  readonly kind: "beat";
  readonly executed: number;
  readonly settled: number;
}

export type MenciusMessage =
  | {
      readonly kind: "suggest";
      readonly slot: number;
      readonly operation: Operation;
      /** Own slots from here up to this one are skipped (Optimization 2). */
      readonly from: number;
    }
  /** An answer to a suggestion; what its sender skipped for it rides along (Optimization 1). */
  | (Skips & { readonly kind: "accepted"; readonly slot: number })
  | { readonly kind: "learn"; readonly slot: number }
  | Beat
  /** Asks what is chosen in some slots, and whoever has suggested nothing before `until` to skip. */
  | { readonly kind: "fetch"; readonly slots: readonly number[]; readonly until: number }
  | { readonly kind: "chosen"; readonly votes: readonly Vote[] }
  | (Range & { readonly kind: "prepare" })
  | (Range & { readonly kind: "promise"; readonly votes: readonly Vote[] })
  /** Slots of the range that are not among the votes become no-ops. */
  | (Range & { readonly kind: "accept"; readonly votes: readonly Vote[] })
  | (Range & { readonly kind: "acceptedRange" })
  /** To itself: that its next own slot was this one is on the own disk. */
  | { readonly kind: "saved"; readonly next: number }
  | { readonly kind: "refused"; readonly ballot: number };

/** One slot, as a server knows it. */
export interface Slot {
  /** Highest ballot promised. */
  promised: number;
  /** Ballot in which `operation` was accepted: −1 for none, `CHOSEN` once it is known to be chosen. */
  ballot: number;
  operation: Operation | null;
  /** Own slots: who accepted the suggestion, and what it was, until it is known whether it was chosen. */
  votes: NodeSet;
  suggestion: Operation | null;
}

/** All skipped slots are alike. */
export const SKIPPED: Slot = Object.freeze({
  promised: 0,
  ballot: CHOSEN,
  operation: null,
  votes: 0,
  suggestion: null,
});

/** A revocation under way at the server that leads it. */
export interface Revocation extends Range {
  phase: "prepare" | "accept";
  answers: NodeSet;
  /** The accepted value of the highest ballot, by slot. */
  readonly best: Map<number, Vote>;
}

export interface MenciusNode {
  readonly id: NodeId;
  readonly group: number;
  readonly slots: SlidingLog<Slot>;
  /** The own slot to suggest in next (durable): I_p of the paper. */
  next: number;
  /** Own slots from here up to `next` were skipped; before it lies the last suggestion (durable). */
  skippedFrom: number;
  /** Own slots before this one may be used before the disk knows of it: after a crash they are left alone. */
  reserved: number;
  /** `next` when it was last asked whether the disk has it. */
  savingNext: number;
  /** Slots before this one are executed here; and, as last told by each server, there. */
  executed: number;
  readonly executedAt: number[];
  /** Every server has executed, durably, the slots before this one. */
  held: number;
  /** By server: the last range of skips noted. */
  readonly notedFrom: number[];
  readonly notedTo: number[];
  /** Servers heard of since the last beat, and since the last watch; and those suspected, as sets. */
  heard: NodeSet;
  heardWatched: NodeSet;
  suspected: NodeSet;
  /** By server: beats since it was last heard of. */
  readonly silence: number[];
  /** Own slots before this one are settled; `next` at the last beat; when suggestions are made again, in beats. */
  settled: number;
  nextThen: number;
  readonly resends: Patience;
  /** Somebody has promised a higher ballot than that of its suggestions. */
  isRefused: boolean;
  /** The slot waited for when its owner last beat, for how many of its beats, and for how many it seemed lost. */
  missed: number;
  waited: number;
  misses: number;
  /** `executed` at the last watch, and how many watches saw nothing move since. */
  executedWatched: number;
  blocked: number;
  /** No ballot above it has been seen, or used (durable). */
  highestBallot: number;
  revocation: Revocation | null;
  /** Ids of the operations of its clients that it has not executed: who asks again needs no further slot. */
  readonly asked: Set<number>;
  /** Suggestions in whose slots a no-op was chosen: to be made again (Rule 4). */
  again: Operation[];
  readonly machine: StateMachine;
  operations: number;
  skips: number;
  revocations: number;
  recovered: number;
  suggestedAgain: number;
}

/** What is known of a slot; made when it is first heard of. Only for slots that are still kept. */
export function slotAt(node: MenciusNode, slot: number): Slot {
  const known = node.slots.get(slot);
  if (known !== undefined) return known;
  const made: Slot = { promised: 0, ballot: -1, operation: null, votes: 0, suggestion: null };
  node.slots.set(slot, made);
  return made;
}

export const ownerOf = (node: MenciusNode, slot: number): NodeId => slot % node.group;

/** The first slot of an owner at or after a slot. */
export function firstOf(node: MenciusNode, owner: NodeId, slot: number): number {
  const { group } = node;
  return slot + ((owner - (slot % group) + group) % group);
}

/** True when it is settled: chosen, or so old that every server has executed it. */
export const isSettled = (node: MenciusNode, slot: number): boolean =>
  slot < node.slots.first || node.slots.get(slot)?.ballot === CHOSEN;

// ---- the disk

interface Stored extends Vote {
  readonly promised: number;
}

/** What reaches the disk: slots that changed, and how far everything is. */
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
  /** Slots before this one are chosen: as stored here, or no-ops. */
  executed: number;
  highestBallot: number;
  readonly slots: SlidingLog<Stored>;
  /** What the slots before the first one kept had written. */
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

/** Executes a write, unless it has been: a client that asked twice, or a suggestion made twice, writes once. */
export function apply({ machine }: { readonly machine: StateMachine }, operation: Operation | null): void {
  if (operation?.kind === "write") machine.writeOnce(operation);
}

/** Writes down slots as they are, and how far everything is. */
export function save(node: MenciusNode, slots: readonly number[], ctx: Ctx): void {
  const { next, skippedFrom, executed, held, highestBallot } = node;
  const changed: Stored[] = [];
  for (const slot of slots) {
    const { promised, ballot, operation } = slotAt(node, slot);
    changed.push({ slot, promised, ballot, operation });
  }
  ctx.persist({ changed, next, skippedFrom, executed, held, highestBallot } satisfies MenciusRecord);
}

/** So many times `revokeAhead`, far more slots than pass while a disk writes, are used before the disk knows of it. */
const RESERVED = 8;

/** How far beyond the next own slot that the disk knows of others may have been used. */
export const reservedAhead = ({ writeFirst, revokeAhead }: Settings): number =>
  writeFirst ? 0 : RESERVED * revokeAhead;

/** @param ahead slots beyond the next own one on the disk that may have been used: what became of them is to be found out */
export function newNode(id: NodeId, group: number, disk: MenciusDurable, ahead: number): MenciusNode {
  const first = disk.slots.first;
  const slots = new SlidingLog<Slot>(first);
  const written = disk.next < 0 ? id : disk.next;
  const next = disk.next < 0 ? id : written + group * Math.ceil(ahead / group);
  for (let slot = first; slot < Math.max(disk.slots.end, disk.executed, written); slot++) {
    const stored = disk.slots.get(slot);
    if (stored === undefined || stored.ballot < 0) {
      // Own slots of which nothing is written were skipped.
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
    slots.set(slot, { promised, ballot, operation, votes: just(id), suggestion: null });
  }
  return {
    id,
    group,
    slots,
    next,
    skippedFrom: disk.skippedFrom < 0 || next > written ? next : disk.skippedFrom,
    reserved: 0,
    savingNext: next,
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
    nextThen: 0,
    resends: new Patience(2),
    isRefused: false,
    missed: -1,
    waited: 0,
    misses: 0,
    executedWatched: -1,
    blocked: 0,
    highestBallot: disk.highestBallot,
    revocation: null,
    asked: new Set(),
    again: [],
    machine: disk.machine.copy(),
    operations: 0,
    skips: 0,
    revocations: 0,
    recovered: 0,
    suggestedAgain: 0,
  };
}

// ---- sizes, and what must always hold

const writeBytes = (operation: Operation | null): number =>
  operation !== null && operation.kind === "write" ? operation.bytes : 0;

const votesBytes = (votes: readonly Vote[]): number =>
  votes.reduce((sum, { operation }) => sum + writeBytes(operation), 0);

export function messageBytes(m: MenciusMessage, { headerBytes }: Settings): number {
  if (m.kind === "suggest") return headerBytes + writeBytes(m.operation);
  return "votes" in m ? headerBytes + votesBytes(m.votes) : headerBytes;
}

export const recordBytes = (record: object, { headerBytes }: Settings): number =>
  headerBytes + votesBytes((record as MenciusRecord).changed);

/** The last slots both have executed hold the same, as far as both still keep them. */
export function sameExecuted(a: MenciusNode, b: MenciusNode): boolean {
  const upTo = Math.min(a.executed, b.executed);
  for (let slot = Math.max(a.slots.first, b.slots.first, upTo - 16); slot < upTo; slot++) {
    const x = a.slots.get(slot)?.operation;
    const y = b.slots.get(slot)?.operation;
    if (x !== y && x?.id !== y?.id) return false;
  }
  return true;
}
