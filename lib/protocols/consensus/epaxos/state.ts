/**
 * EPaxos: messages, instances, and which commands interfere.
 *
 * Source: Moraru, Andersen & Kaminsky, "There Is More Consensus in Egalitarian Parliaments", SOSP 2013, §4.
 */

import { IdSet } from "../../../core/id-set.ts";
import { SlidingLog } from "../../../core/sliding-log.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import type { NodeSet } from "../vote-sets.ts";
import type { PendingOfKey } from "./pending.ts";
import type { EPaxosRules } from "./rounds.ts";
import type { Settings } from "./settings.ts";
import { comesAfterNone, greatest, noDeps, perReplica } from "./vectors.ts";

export type Ctx = Context<Settings, EPaxosMessage, EPaxosRules>;

/** What a command is ordered by: a sequence number, and the latest interfering instance of each replica (−1 for none). */
export interface Attributes {
  readonly seq: number;
  readonly deps: readonly number[];
}

interface OfInstance {
  /** The replica whose instance it is, and its number there. */
  readonly replica: NodeId;
  readonly index: number;
}
interface Command extends OfInstance, Attributes {
  /** null is a no-op, for an instance nobody knows a command of. */
  readonly operation: Operation | null;
}

export type EPaxosMessage =
  | (Command & { readonly kind: "preAccept"; readonly ballot: number; readonly quorum: NodeSet })
  | (OfInstance &
      Attributes & {
        readonly kind: "preAccepted";
        readonly ballot: number;
        readonly executed: readonly number[];
      })
  | (Command & { readonly kind: "accept"; readonly ballot: number })
  | (OfInstance & {
      readonly kind: "accepted";
      readonly ballot: number;
      readonly executed: readonly number[];
    })
  /** `brief`: for those who have the command, which it only names (the authors' CommitShort). */
  | (Command & { readonly kind: "commit"; readonly executed: readonly number[]; readonly brief: boolean })
  /** Is it committed? `lacks`: the sender does not have the command. */
  | (OfInstance & { readonly kind: "ask"; readonly lacks: boolean })
  | (OfInstance & { readonly kind: "prepare"; readonly ballot: number })
  | (Command & {
      readonly kind: "promise";
      readonly ballot: number;
      readonly status: Status;
      readonly voted: number;
      readonly quorum: NodeSet;
      /** It is the leader's, which has crashed since it proposed: it may have committed and cannot tell. */
      readonly forgot: boolean;
    })
  | TryPreAccept
  | (OfInstance & { readonly kind: "tried"; readonly ballot: number; readonly verdict: Verdict })
  | (OfInstance & { readonly kind: "refused"; readonly ballot: number })
  /** To itself: what was executed when its last checkpoint began is on the own disk. */
  | { readonly kind: "saved"; readonly executed: readonly number[] };

/** In a recovery: may these be the attributes of a fast commit, and will what comes later come after it? */
export interface TryPreAccept extends Command {
  readonly kind: "tryPreAccept";
  readonly ballot: number;
  /** Those that may have been of the fast quorum, as a set, and how many of them it could do without. */
  readonly quorum: NodeSet;
  readonly spare: number;
}
/** Here they may; it was not committed fast; or that depends on what becomes of another instance. */
export type Verdict = "possible" | "impossible" | "open";

/** How far an instance has come. */
export type Status = "none" | "preaccepted" | "accepted" | "committed" | "executed";

/** One instance, as a replica knows it. */
export interface Instance {
  readonly replica: NodeId;
  readonly index: number;
  operation: Operation | null;
  seq: number;
  deps: readonly number[];
  status: Status;
  /** Highest ballot promised, and the ballot in which the attributes were taken (Sutra 2019: two numbers, not one). */
  ballot: number;
  voted: number;
  /**
   * Those whose votes, like this one, may commit it fast in that ballot, as a set: whom the leader named, or everybody; 0 where
   * this vote may not, since it has other attributes than the leader gave, or the ballot is not the first.
   */
  quorum: NodeSet;
  /** An own one, found on the disk after a crash: whether it was committed, and the client answered, is forgotten. */
  forgot: boolean;
  /** What this replica leads of it, or null. */
  lead: Lead | null;
  /** When it was last worked on, by this replica's clock. */
  touched: number;
  /** For how many patiences it is left alone; at first the longer, the later its turn to take over. */
  calm: number;
  /** Its leader was asked whether it is committed: next this replica takes over. */
  asked: boolean;
  /** Committed, and not executed: what it was found to wait for, by itself or through others, or null. */
  waitsFor: Instance | null;
  /** Committed, and not executed: what else of its key is; else null, and for a no-op. */
  pending: PendingOfKey | null;
  /** Not executed: what was found to wait for it; null for nothing. */
  waiters: Set<Instance> | null;
}

/** A leader's round on one instance, in one ballot. */
export interface Lead {
  phase: "preaccept" | "accept" | "prepare" | "try";
  ballot: number;
  /** Replicas that answered, as a set, this one among them. */
  answers: NodeSet;
  /** The replicas whose answers alone decide whether it commits fast, as a set; 0: it may not. */
  quorum: NodeSet;
  /** Of those, who answered; and what the first answered, null before. */
  fastAnswers: NodeSet;
  alike: Attributes | null;
  /** No two of them have answered differently. */
  fast: boolean;
  /** By this replica's clock: this round, and the first one of this leader. */
  begun: number;
  proposed: number;
  /** All that anybody answered: for the slow path. */
  seq: number;
  deps: readonly number[];
  promises: { readonly by: NodeId; readonly promise: Extract<EPaxosMessage, { kind: "promise" }> }[];
  /** What is tried; null in the other phases. */
  tried: TryPreAccept | null;
}

/** What reaches the disk: an instance as far as it has come, or several. */
export interface EPaxosRecord extends Command {
  readonly status: Status;
  readonly ballot: number;
  readonly voted: number;
  readonly quorum: NodeSet;
}
export interface EPaxosCheckpoint {
  readonly commits: readonly EPaxosRecord[];
}
export interface EPaxosDurable {
  /** By number of the instance and replica, in one number. */
  readonly instances: Map<number, EPaxosRecord>;
}

/** Latest instances that touch a key, by replica: those that write, and those that read. */
export interface KeyConflicts {
  readonly writes: number[];
  readonly reads: number[];
  /** The same of those that the log has dropped. */
  readonly goneWrites: number[];
  readonly goneReads: number[];
  /** Largest number of a write, and of a read: two reads may have the same. */
  writeSeq: number;
  readSeq: number;
}

/** Values, and how many writes each key has had: replicas with equally many must agree. */
export interface KeyState {
  /** Where it stands in the list. */
  place: number;
  readonly key: number;
  value: number;
  version: number;
}

export interface EPaxosNode {
  readonly id: NodeId;
  readonly group: number;
  /** Number of this replica's next instance. */
  next: number;
  readonly logs: readonly SlidingLog<Instance>[];
  readonly conflicts: Map<number, KeyConflicts>;
  /** By replica: every instance before this number is executed here. */
  readonly executed: number[];
  /** By replica, by replica: what others have told of their `executed`, and what is saved of the own. */
  readonly executedAt: (readonly number[])[];
  /** By replica: every instance before this number is executed and saved at all of them. */
  executedEverywhere: readonly number[];
  /** Heard to be committed since the last checkpoint: a crash would forget it. */
  unsaved: Instance[];
  readonly store: Map<number, KeyState>;
  /** The same states in a list: those written lately are among the last `COMPARED`. */
  readonly stored: KeyState[];
  readonly applied: IdSet;
  /** By peer: how long its answers take, as a moving mean of the last eight or so; 0 before the first. */
  readonly lag: number[];
  /** By replica: how long its commands take from here on, heard of (or proposed) to committed; a moving mean as well. */
  readonly usual: number[];
  /** By replica: when it last proposed a command or told of a commit, by this one's clock. */
  readonly heardAt: number[];
  /** Instances committed here whose dependencies are not: each is among the `waiters` of one that is not executed. */
  readonly blocked: Set<Instance>;
  /** What waited for those that have just been executed. */
  readonly woken: Instance[];
  /** Committed here and not executed, by key. */
  readonly pending: Map<number, PendingOfKey>;
  /** Requests kept until older commands of their key are executed: by key, by number. */
  readonly held: Map<number, Map<number, Operation>>;
  /** By replica: every instance before this number is committed here. */
  readonly gaps: number[];
  writes: number;
  heldBack: number;
  fastCommits: number;
  slowCommits: number;
  recoveries: number;
  /** Own commands committed, and the seconds that they took from their proposal on. */
  ownCommits: number;
  commitSeconds: number;
}

/** Keys whose values replicas compare: with thousands of keys an invariant must not go through them all. */
const COMPARED = 16;

/** Notes a write of a key: it takes a place among the last. */
export function noteWrite({ stored, writes }: EPaxosNode, state: KeyState): void {
  const first = stored.length - COMPARED;
  if (state.place >= first) return;
  const other = stored[first + (writes % COMPARED)];
  [stored[state.place], stored[other.place]] = [other, state];
  [state.place, other.place] = [other.place, state.place];
}

/** Replicas at which a key has had equally many writes have the same value of it. */
export function sameValues(a: EPaxosNode, b: EPaxosNode): boolean {
  return agreesWith(a, b) && (b.stored.length <= COMPARED || agreesWith(b, a));
}

function agreesWith({ stored }: EPaxosNode, { store }: EPaxosNode): boolean {
  for (let i = Math.max(0, stored.length - COMPARED); i < stored.length; i++) {
    const { key, value, version } = stored[i];
    const other = store.get(key);
    if (other !== undefined && other.version === version && other.value !== value) return false;
  }
  return true;
}

export const newNode = (id: NodeId, group: number): EPaxosNode => ({
  id,
  group,
  next: 0,
  logs: perReplica(group, () => new SlidingLog<Instance>(0)),
  conflicts: new Map(),
  executed: new Array<number>(group).fill(0),
  executedAt: perReplica(group, () => new Array<number>(group).fill(0)),
  executedEverywhere: new Array<number>(group).fill(0),
  unsaved: [],
  store: new Map(),
  stored: [],
  applied: new IdSet(),
  lag: new Array<number>(group).fill(0),
  usual: new Array<number>(group).fill(0),
  heardAt: new Array<number>(group).fill(Number.NEGATIVE_INFINITY),
  blocked: new Set(),
  woken: [],
  pending: new Map(),
  held: new Map(),
  gaps: new Array<number>(group).fill(0),
  writes: 0,
  heldBack: 0,
  fastCommits: 0,
  slowCommits: 0,
  recoveries: 0,
  ownCommits: 0,
  commitSeconds: 0,
});

/** The instance of a number, made when it is first heard of; null when every replica has executed it. */
export function instanceOf(node: EPaxosNode, replica: NodeId, index: number): Instance | null {
  const log = node.logs[replica];
  if (index < log.first) return null;
  const known = log.get(index);
  if (known !== undefined) return known;
  const made: Instance = {
    replica,
    index,
    operation: null,
    seq: 0,
    deps: comesAfterNone(node.group),
    status: "none",
    ballot: replica, // round 0 of the instance's own leader
    voted: -1,
    quorum: 0,
    forgot: false,
    lead: null,
    touched: 0,
    asked: false,
    // Its leader and the next replica look after it first.
    calm: Math.max(1, (node.id - replica + node.group) % node.group),
    waitsFor: null,
    pending: null,
    waiters: null,
  };
  log.set(index, made);
  return made;
}

export const isCommitted = (instance: Instance): boolean =>
  instance.status === "committed" || instance.status === "executed";

/**
 * §4.1: commands interfere when they touch one key and at least one of them writes. What an instance came after when
 * it was voted for before, it comes after still: the latest of its own replica may be itself by now.
 */
export function attributesFor(
  node: EPaxosNode,
  operation: Operation | null,
  { replica, index, voted, seq, deps }: Instance,
): Attributes {
  const latest = (voted < 0 ? comesAfterNone(node.group) : deps).slice();
  const before = voted < 0 ? 0 : seq;
  const known = operation === null ? undefined : node.conflicts.get(operation.key);
  if (operation === null || known === undefined)
    return { seq: Math.max(before, operation === null ? 0 : 1), deps: latest };
  for (let r = 0; r < node.group; r++) {
    const last = latestInterfering(operation, known, r);
    if (last > latest[r] && (r !== replica || last !== index)) latest[r] = last;
  }
  // Its own number is not one it must be above.
  const newest = operation.kind === "write" ? Math.max(known.writeSeq, known.readSeq) : known.writeSeq;
  const above = voted < 0 || newest > seq ? newest + 1 : seq;
  return { seq: Math.max(before, above), deps: latest };
}

/** A replica's latest instance that touches the key of an operation and interferes with it. */
export const latestInterfering = ({ kind }: Operation, { writes, reads }: KeyConflicts, r: NodeId): number =>
  kind === "write" ? Math.max(writes[r], reads[r]) : writes[r];

/** §4.1. */
export function interfere(a: Operation | null, b: Operation | null): boolean {
  return a !== null && b !== null && a.key === b.key && (a.kind === "write" || b.kind === "write");
}

/** Notes that an instance touches its key. */
export function noteConflict(node: EPaxosNode, instance: Instance): void {
  const { operation, replica, index, seq } = instance;
  if (operation === null) return;
  let known = node.conflicts.get(operation.key);
  if (known === undefined) {
    const { group } = node;
    known = {
      writes: noDeps(group),
      reads: noDeps(group),
      goneWrites: noDeps(group),
      goneReads: noDeps(group),
      writeSeq: 0,
      readSeq: 0,
    };
    node.conflicts.set(operation.key, known);
  }
  const isWrite = operation.kind === "write";
  const latest = isWrite ? known.writes : known.reads;
  if (index > latest[replica]) latest[replica] = index;
  if (isWrite && seq > known.writeSeq) known.writeSeq = seq;
  if (!isWrite && seq > known.readSeq) known.readSeq = seq;
}

/** The later of two in every respect. */
export const union = (a: Attributes, b: Attributes): Attributes => ({
  seq: Math.max(a.seq, b.seq),
  deps: greatest(a.deps, b.deps),
});

export function sameAttributes(a: Attributes, b: Attributes): boolean {
  if (a.deps === b.deps) return a.seq === b.seq;
  for (let r = 0; r < a.deps.length; r++) if (a.deps[r] !== b.deps[r]) return false;
  return a.seq === b.seq;
}
