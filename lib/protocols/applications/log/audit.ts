/**
 * Tracks every batch in the replicated log from producer to consumer, in order to count lost and duplicated
 * records.
 *
 * A batch is lost when it can no longer reach a consumer: its producer will not resend it, no message in
 * flight carries it, and no electable replica stores it. No single node can determine this, so the audit uses
 * the simulator's oracle. The protocol's behavior never depends on the audit.
 */
import type { Oracle } from "../../../simulation/oracle.ts";
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import type { Batch, Leadership, LogMessage, LogNode } from "./state.ts";

/** Minimum interval between periodic searches for lost batches, in seconds. */
const SEARCH_INTERVAL = 1;

interface Tracked {
  readonly batch: Batch;
  readonly partition: number;
  /** Number of the batch's records that were acknowledged to clients. */
  confirmed: number;
}

type Holder = Pick<LogNode, "replicas" | "outboxes">;

export class RecordAudit {
  /** Number of acknowledged records in lost batches, as of the last search. */
  lostRecords = 0;
  // Keyed by batch ID. A batch is in at most one of these maps, and is removed once it is consumed.
  private readonly uncommitted = new Map<number, Tracked>();
  private readonly unread = new Map<number, Tracked>();
  private readonly lost = new Map<number, Tracked>();
  private readonly holders: Holder[] = [];
  /** The time of the last search, in seconds. */
  searchedAt = 0;
  private readonly oracle: Oracle;
  private readonly leaderships: readonly Leadership[];
  private readonly hasConsumers: boolean;

  /**
   * @param leaderships the leader and in-sync replicas of each partition. This is the controller's own array,
   *   which the controller keeps up to date.
   */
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

  /** Records how many of a batch's records have been acknowledged to clients. */
  confirmed({ id }: Batch, records: number): void {
    const tracked = this.uncommitted.get(id) ?? this.unread.get(id);
    if (tracked !== undefined) tracked.confirmed = records;
  }

  committed({ id }: Batch): void {
    const tracked = this.take(this.uncommitted, id) ?? this.recover(id);
    if (tracked !== undefined && this.hasConsumers) this.unread.set(id, tracked);
  }

  /** Marks a batch as consumed. Returns false if it had already been consumed. */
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
    // A restarted replica is removed from the in-sync set, unless it is the set's only remaining member.
    const electable = this.leaderships.map(({ inSync }) =>
      inSync.some(isUp) ? inSync.filter(isUp) : inSync.filter((node) => statuses[node] !== "gone"),
    );
    const isHeld = ({ batch: { id, producer }, partition }: Tracked): boolean =>
      (isUp(producer) && this.holders[producer].outboxes[partition].sent.has(id)) ||
      electable[partition].some(
        (node) => this.holders[node].replicas.get(partition)?.stored.indexOf(id) !== undefined,
      );
    const suspects = [...this.uncommitted.values()].filter((tracked) => !isHeld(tracked));
    // Every in-sync replica has the committed batches, so they can be lost only if no replica is electable.
    if (electable.some((nodes) => nodes.length === 0))
      for (const tracked of this.unread.values()) if (!isHeld(tracked)) suspects.push(tracked);
    if (suspects.length === 0) return;
    const inFlight = this.batchesInFlight();
    for (const tracked of suspects) if (!inFlight.has(tracked.batch.id)) this.lose(tracked);
  }

  private batchesInFlight(): Set<number> {
    const ids = new Set<number>();
    for (const message of this.oracle.inFlight() as readonly LogMessage[]) {
      if (message.kind === "produce") for (const { batch } of message.batches) ids.add(batch.id);
      else if (message.kind === "produced") for (const { id } of message.batches) ids.add(id);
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

  /**
   * Stops counting a batch as lost, because it has reappeared. This is rare, but it can happen if a crashed
   * leader is reelected after its followers also fail.
   */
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

  /** Stops waiting for records that no consumer will ever see, so that they do not count as backlog. */
  private abandon(operations: readonly Operation[]): void {
    for (const { id } of operations) this.oracle.abandon("endToEndLatency", id);
  }
}
