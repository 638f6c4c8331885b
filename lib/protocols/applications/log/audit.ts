/**
 * Follows every batch of the replicated log from its producer to a consumer, to count lost and repeated records.
 *
 * A batch is lost when no copy of it can reach a consumer any more: its producer will not resend it, no message
 * carries it, and no replica that can become the leader holds it. No node can know this, so the audit uses the
 * oracle. The protocol never reads the audit.
 */
import type { Oracle } from "../../../simulation/oracle.ts";
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import type { Batch, Leadership, LogMessage, LogNode } from "./state.ts";

/** Minimum time between two periodic searches for lost batches, in seconds. */
const SEARCH_INTERVAL = 1;

interface Tracked {
  readonly batch: Batch;
  readonly partition: number;
  /** Number of its records that clients believe to be written. */
  confirmed: number;
}

type Holder = Pick<LogNode, "replicas" | "outboxes">;

export class RecordAudit {
  /** Number of confirmed records in lost batches, as of the last search. */
  lostRecords = 0;
  // A batch is in at most one of these maps, by id. It leaves them when it is consumed.
  private readonly uncommitted = new Map<number, Tracked>();
  private readonly unread = new Map<number, Tracked>();
  private readonly lost = new Map<number, Tracked>();
  private readonly holders: Holder[] = [];
  private searchedAt = 0;
  private readonly oracle: Oracle;
  private readonly leaderships: readonly Leadership[];
  private readonly hasConsumers: boolean;

  /** @param leaderships the controller's own array, which it keeps up to date */
  constructor(oracle: Oracle, leaderships: readonly Leadership[], hasConsumers: boolean) {
    this.oracle = oracle;
    this.leaderships = leaderships;
    this.hasConsumers = hasConsumers;
  }

  /** Registers a node that starts or restarts. */
  started({ id, replicas, outboxes }: LogNode): void {
    this.abandonUnsent(id);
    this.holders[id] = { replicas, outboxes };
  }

  sent(batch: Batch, partition: number): void {
    this.uncommitted.set(batch.id, { batch, partition, confirmed: 0 });
  }

  /** Notes that clients were informed that this many records of the batch are written. */
  confirmed({ id }: Batch, records: number): void {
    const tracked = this.uncommitted.get(id) ?? this.unread.get(id);
    if (tracked !== undefined) tracked.confirmed = records;
  }

  committed({ id }: Batch): void {
    const tracked = this.take(this.uncommitted, id) ?? this.recover(id);
    if (tracked !== undefined && this.hasConsumers) this.unread.set(id, tracked);
  }

  /** Returns false if a consumer has processed the batch before. */
  consumed({ id }: Batch): boolean {
    return (this.take(this.unread, id) ?? this.recover(id)) !== undefined;
  }

  searchIfDue(): void {
    if (this.oracle.time() - this.searchedAt >= SEARCH_INTERVAL) this.search();
  }

  /** Finds the batches that were lost since the last search. */
  search(): void {
    this.searchedAt = this.oracle.time();
    const statuses = this.holders.map((_, node) => this.oracle.status(node));
    const isUp = (node: NodeId): boolean => statuses[node] === "running" || statuses[node] === "paused";
    for (const node of statuses.keys()) if (!isUp(node)) this.abandonUnsent(node);
    // A replica that restarts leaves the in-sync set, unless it is the last member.
    const electable = this.leaderships.map(({ inSync }) =>
      inSync.some(isUp) ? inSync.filter(isUp) : inSync.filter((node) => statuses[node] !== "gone"),
    );
    const isHeld = ({ batch: { id, producer }, partition }: Tracked): boolean =>
      (isUp(producer) && this.holders[producer].outboxes[partition].sent.has(id)) ||
      electable[partition].some(
        (node) => this.holders[node].replicas.get(partition)?.stored.indexOf(id) !== undefined,
      );
    const suspects = [...this.uncommitted.values()].filter((tracked) => !isHeld(tracked));
    // Every in-sync replica has the committed batches.
    if (electable.some((nodes) => nodes.length === 0))
      for (const tracked of this.unread.values()) if (!isHeld(tracked)) suspects.push(tracked);
    if (suspects.length === 0) return;
    const inFlight = this.batchesInFlight();
    for (const tracked of suspects) if (!inFlight.has(tracked.batch.id)) this.lose(tracked);
  }

  private batchesInFlight(): Set<number> {
    const ids = new Set<number>();
    for (const message of this.oracle.inFlight() as readonly LogMessage[]) {
      if (message.kind === "produce") ids.add(message.batch.id);
      else if (message.kind === "produced") ids.add(message.id);
      else if ("entries" in message) for (const { batch } of message.entries) ids.add(batch.id);
    }
    return ids;
  }

  private lose(tracked: Tracked): void {
    const { id, operations } = tracked.batch;
    this.uncommitted.delete(id);
    this.unread.delete(id);
    this.lost.set(id, tracked);
    this.lostRecords += tracked.confirmed;
    this.abandon(operations);
  }

  /** Takes back a loss. This is rare: a crashed leader may be elected again after its followers have failed, too. */
  private recover(id: number): Tracked | undefined {
    const tracked = this.take(this.lost, id);
    this.lostRecords -= tracked?.confirmed ?? 0;
    return tracked;
  }

  private take(batches: Map<number, Tracked>, id: number): Tracked | undefined {
    const tracked = batches.get(id);
    batches.delete(id);
    return tracked;
  }

  /** Abandons the records that a crashed producer had not yet put into a batch. */
  private abandonUnsent(node: NodeId): void {
    for (const { operations } of this.holders[node]?.outboxes ?? []) this.abandon(operations);
  }

  /** Records that no consumer will ever see are not a backlog. */
  private abandon(operations: readonly Operation[]): void {
    for (const { id } of operations) this.oracle.abandon("untilConsumed", id);
  }
}
