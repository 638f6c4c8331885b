/** Messages and state of the replicated log. Offsets count batches, not records. */

import { IdSet } from "../../../core/collections/id-set.ts";
import { SlidingLog } from "../../../core/collections/sliding-log.ts";
import { UsageError } from "../../../core/errors.ts";
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import type { Oracle } from "../../../simulation/oracle.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import type { RecordAudit } from "./audit.ts";
import type { Settings } from "./settings.ts";

/** Records that a producer sends together. */
export interface Batch {
  /** ID of the batch's first operation. The ID stays the same when the batch is retried. */
  readonly id: number;
  readonly operations: readonly Operation[];
  readonly bytes: number;
  readonly producer: NodeId;
}
export interface PartitionBatch {
  readonly partition: number;
  readonly batch: Batch;
}
export interface Entry {
  /** Epoch of the leader that appended the batch. */
  readonly epoch: number;
  readonly batch: Batch;
}

/** A partition's leader and in-sync replica set (ISR), as decided by the controller. */
export interface Leadership {
  /** The partition's leader, or −1 if no eligible replica is up. */
  readonly leader: NodeId;
  readonly epoch: number;
  /** Increases with every change to the leader or the ISR. */
  readonly version: number;
  readonly inSync: readonly NodeId[];
}

/** A partition assigned to a consumer, and the offset to start reading from. */
export interface Assignment {
  readonly partition: number;
  readonly offset: number;
  /** Increases each time the partition is assigned. */
  readonly grant: number;
  /** True if the partition is being revoked. The consumer must stop reading and commit its offset. */
  readonly isOver: boolean;
}

type Of<Kind extends string, Fields> = Fields & { readonly kind: Kind; readonly partition: number };
export type LogMessage =
  | { readonly kind: "produce"; readonly batches: readonly PartitionBatch[] }
  | { readonly kind: "produced"; readonly batches: readonly { partition: number; id: number }[] }
  | Of<"probe", { readonly id: number; readonly attempt: number }>
  | Of<"missing", { readonly id: number; readonly attempt: number }>
  | Of<"look", { readonly operation: Operation }>
  | Of<"seen", { readonly operation: Operation; readonly value: number }>
  | Of<"fetch", { epoch: number; offset: number; last: number; request: number; again: boolean }>
  | Of<
      "fetched",
      { epoch: number; request: number; from: number; entries: readonly Entry[]; high: number; start: number }
    >
  | Of<"diverged", { epoch: number; offset: number; asked: number; last: number; end: number }>
  | Of<"reset", { epoch: number; first: number; last: number }>
  | Of<"written", { epoch: number; end: number }>
  | Of<"alter", { epoch: number; version: number; inSync: readonly NodeId[] }>
  | Of<"poll", { readonly offset: number; readonly keep: number; request: number; again: boolean }>
  /**
   * The response to a consumer's fetch. If the consumer repeats a fetch, the response is empty and `request`
   * holds the sequence number of the repeated fetch.
   */
  | Of<"polled", { readonly from: number; readonly entries: readonly Entry[]; request: number }>
  | Of<"commit", { readonly offset: number; readonly done: number; readonly grant: number; isLast: boolean }>
  | { readonly kind: "alive"; readonly start: number; readonly knows: number }
  | { readonly kind: "metadata"; readonly start: number; readonly all: readonly Leadership[] }
  | { readonly kind: "joined"; readonly generation: number }
  | {
      readonly kind: "shares";
      readonly start: number;
      /** Sequence number of this assignment message, which lets a consumer ignore stale assignments. */
      readonly serial: number;
      /** The generation that the consumer must join, or null if it need not rejoin. */
      readonly rejoin: number | null;
      readonly shares: readonly Assignment[];
    };
export type Message<Kind extends LogMessage["kind"]> = Extract<LogMessage, { kind: Kind }>;

/** A broker's log for one partition, in memory or on disk. */
export class StoredLog {
  log = new SlidingLog<Entry>(0);
  /** The IDs of deleted batches, kept for deduplication, and the leader epoch of the last deleted batch. */
  past = new IdSet();
  pastEpoch = -1;
  private ids = new Map<number, number>();

  append(entry: Entry): void {
    this.ids.set(entry.batch.id, this.log.end);
    this.log.append(entry);
  }

  truncate(to: number): void {
    for (let i = Math.max(to, this.log.first); i < this.log.end; i++) this.ids.delete(this.at(i).batch.id);
    this.log.truncateFrom(to);
  }

  drop(before: number): void {
    const to = Math.min(before, this.log.end);
    for (let i = this.log.first; i < to; i++) {
      const { epoch, batch } = this.at(i);
      this.ids.delete(batch.id);
      this.past.add(batch.id);
      this.pastEpoch = epoch;
    }
    this.log.dropBefore(to);
  }

  /**
   * Empties the log and restarts it at offset `first`. `epoch` is the leader epoch of the batch just before
   * that offset.
   */
  reset(first: number, epoch: number): void {
    this.log = new SlidingLog<Entry>(first);
    this.ids = new Map();
    this.pastEpoch = epoch;
  }

  at(index: number): Entry {
    return this.log.get(index) as Entry;
  }

  /** Returns a batch's offset, −1 if the batch has been deleted, or undefined if it is unknown. */
  indexOf(id: number): number | undefined {
    return this.ids.get(id) ?? (this.past.has(id) ? -1 : undefined);
  }

  epochAt(index: number): number {
    return index < this.log.first ? this.pastEpoch : this.at(index).epoch;
  }

  /** Returns the offset just past the last entry whose epoch is at most `epoch`. */
  endOf(epoch: number): number {
    let end = this.log.end;
    while (end > this.log.first && this.at(end - 1).epoch > epoch) end--;
    return end;
  }

  slice(from: number, to: number): Entry[] {
    const entries: Entry[] = [];
    for (let index = from; index < to; index++) entries.push(this.at(index));
    return entries;
  }

  copy(): StoredLog {
    const copy = new StoredLog();
    copy.reset(this.log.first, this.pastEpoch);
    for (const entry of this.slice(this.log.first, this.log.end)) copy.append(entry);
    copy.past = this.past.copy();
    return copy;
  }
}

/** A leader's record of one follower's replication progress. */
export interface FollowerProgress {
  offset: number;
  waits: boolean;
  /** Sequence number of the follower's latest fetch request. */
  request: number;
  /**
   * `caughtUp` is the last time at which the follower was caught up. `end` is the leader's log end offset at
   * the follower's last fetch, and `fetchedAt` is the time of that fetch.
   */
  caughtUp: number;
  end: number;
  fetchedAt: number;
}
export interface LeaderState {
  /** The offset up to which the leader's own log is durable. */
  written: number;
  /** The log end offset at the time that this broker became leader. */
  readonly since: number;
  readonly followers: Map<NodeId, FollowerProgress>;
  /** The ISR that the controller has confirmed, and the pending proposal, if any. */
  inSync: readonly NodeId[];
  proposedInSync: readonly NodeId[] | null;
  /** The consumer with a pending fetch (−1 if none), and the offset that it requested. */
  consumer: NodeId;
  wanted: number;
  /**
   * The consumer group's committed offset. Batches from this offset on are retained, because they may be read
   * again.
   */
  keep: number;
}
export interface Replica {
  readonly stored: StoredLog;
  /** The high watermark. All batches before it are committed. */
  high: number;
  epoch: number;
  lead: LeaderState | null;
  /** Sequence number of the latest fetch request. A repeated request keeps its number. */
  request: number;
  fetchedAt: number;
  truncated: number;
}

export interface Unacknowledged {
  readonly batch: Batch;
  /** The time at which the producer last sent this batch or checked whether the batch had been lost. */
  at: number;
  to: NodeId;
  /** Key of the batch's request in the producer's `requests`. */
  request: number;
  /** Number of times that the batch was resent. */
  attempt: number;
}
/** A produce request in flight. */
export interface OpenRequest {
  readonly to: NodeId;
  /** Number of its batches that are not yet acknowledged. */
  left: number;
  readonly sentAt: number;
  /** The fraction of a full request that it carries. */
  readonly fill: number;
}

/** The use of a producer's slots for requests in flight. */
export interface Slots {
  /** The name of the limit, which depends on the size that the last request came closer to. */
  label: string;
  /** By broker, the seconds for which all slots would have been taken if every request had been full. */
  readonly busy: Map<NodeId, number>;
}

export interface Outbox {
  operations: Operation[];
  bytes: number;
  isDue: boolean;
  readonly sent: Map<number, Unacknowledged>;
}

export interface Reader {
  readonly partition: number;
  readonly grant: number;
  /** The committed offset, as confirmed by the coordinator. Another consumer would resume from here. */
  offset: number;
  /**
   * `position` is the offset up to which batches have been fetched. `done` is the offset up to which they
   * have been processed.
   */
  position: number;
  done: number;
  /** Sequence number of the latest fetch request. A repeated request keeps its number. */
  request: number;
  fetchedAt: number;
  /** True while fetched records of this partition wait to be processed. */
  isBuffering: boolean;
}

/** The coordinator's view of the consumer group. The arrays are indexed by partition, and -1 means no consumer. */
export interface Group {
  readonly owners: NodeId[];
  /** The consumer that will own each partition once the current rebalance is complete. */
  targets: readonly NodeId[];
  readonly offsets: { offset: number; done: number; grant: number }[];
  /** Number of rebalances so far. */
  generation: number;
  /** Members that have yet to join the current generation. */
  joining: Set<NodeId>;
  /** True during an eager rebalance, in which no consumer reads until all have stopped. */
  isStopping: boolean;
  serial: number;
  /**
   * Number of batches that were never processed, because their offsets were committed too early and the
   * partition's next consumer skipped them.
   */
  skipped: number;
}
export interface Session {
  /** Identifies the node's current incarnation. */
  readonly start: number;
  readonly heardAt: number;
}
export interface Controller {
  /** The replicas of each partition, starting with its preferred leader. */
  readonly replicas: readonly (readonly NodeId[])[];
  readonly leaderships: Leadership[];
  readonly sessions: Session[];
  readonly group: Group;
}

/** A broker's logs on disk, by partition. */
export type Disk = Map<number, StoredLog>;
export interface LogNode {
  readonly id: NodeId;
  /** Identifies this incarnation of the node. It is 0 until the first restart. */
  readonly start: number;
  leaderships: readonly Leadership[];
  readonly replicas: Map<number, Replica>;
  readonly outboxes: Outbox[];
  /** The partitions that have unsent records, starting with the one that has waited longest. */
  readonly waiting: Set<number>;
  readonly requests: Map<number, OpenRequest>;
  nextRequest: number;
  readonly slots: Slots;
  readonly readers: Map<number, Reader>;
  /**
   * Fetched records that await processing, grouped into consumer polls. Each poll has the offset at which it
   * ends. The first poll in the queue is being processed.
   */
  readonly queue: {
    readonly reader: Reader;
    readonly end: number;
    readonly entries: readonly Entry[];
    /** IDs of the client requests that the current poll has yet to process, in reverse order. */
    left: number[];
  }[];
  sharesSerial: number;
  /** An assignment that is deferred until the current poll ends. */
  deferredShares: Message<"shares"> | null;
  // All nodes share these two objects.
  readonly controller: Controller;
  readonly audit: RecordAudit;
  /** The number of lost records that the run's checker had counted when this process started. */
  readonly lostAtStart: number;
  readonly counts: {
    records: number;
    batches: number;
    acknowledged: number;
    /** Number of records that were acknowledged before their clients timed out. */
    confirmed: number;
    consumed: number;
    repeated: number;
  };
}

export type LogRecord =
  | { kind: "append"; partition: number; start: number; entries: readonly Entry[] }
  | { kind: "cut"; partition: number; end: number }
  | { kind: "reset"; partition: number; first: number; last: number };

/** The rules that safety depends on. Mutants override them. */
export interface LogRules {
  /**
   * Returns the offset to which a follower truncates its log before fetching from a new leader. If the result
   * is Infinity, the follower truncates only after the leader reports where their logs diverge.
   */
  cutFirst(replica: Replica): number;
  /** Whether a live replica may be elected leader. */
  mayLead(node: NodeId, leadership: Leadership): boolean;
  /** Whether a follower has replicated enough to join the ISR. */
  hasEnough(offset: number, replica: Replica, lead: LeaderState): boolean;
  /** Returns the offset that a consumer commits. */
  committable(reader: Reader): number;
}
export type Ctx = Context<Settings, LogMessage, LogRules>;

export const isConsumer = (node: NodeId, nodes: number, { consumers }: Settings): boolean =>
  node >= nodes - consumers;

export function oracleOf({ oracle }: Ctx): Oracle {
  if (oracle === undefined) throw new UsageError("log: context must have an oracle, got none");
  return oracle;
}

/**
 * Returns the broker that sends and receives messages on behalf of the controller. This is the running broker
 * that can reach the most nodes, with ties going to the highest ID.
 */
export function controllerOf(ctx: Ctx): NodeId {
  const oracle = oracleOf(ctx);
  const reach = oracle.reach();
  let host = ctx.settings.brokers - 1;
  let most = 0;
  for (let id = host; id >= 0; id--)
    if (reach[id] > most && oracle.status(id) === "running") {
      host = id;
      most = reach[id];
    }
  return host;
}

/** Whether a node's session is still valid. The timeout is extended when slow transfers delay heartbeats. */
export const isAlive = ({ sessions }: Controller, id: NodeId, session: number, ctx: Ctx): boolean =>
  oracleOf(ctx).time() - sessions[id].heardAt <= adaptiveTimeout(session, ctx);

const bytesOf = (entries: readonly { readonly batch: Batch }[]): number =>
  entries.reduce((sum, { batch }) => sum + batch.bytes, 0);
export function messageBytes(message: LogMessage, { headerBytes }: Settings): number {
  if (message.kind === "produce") return headerBytes + bytesOf(message.batches);
  if (message.kind === "fetched" || message.kind === "polled") return headerBytes + bytesOf(message.entries);
  return headerBytes;
}
export const recordBytes = (record: LogRecord, { headerBytes }: Settings): number =>
  headerBytes + (record.kind === "append" ? bytesOf(record.entries) : 0);
