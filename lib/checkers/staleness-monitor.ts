/**
 * Measures read staleness during a run, for eventually consistent stores.
 *
 * A read is *stale* if a newer write to its key completed before the read began. Most stores report their
 * version order (`version`), which defines "newer." Without it, a write is newer only if it began after the
 * other completed, so concurrent writes cause stale reads to be undercounted.
 *
 * For each stale read, the monitor counts the newer writes that it missed and the time since the first of
 * them completed. These correspond to k-staleness and t-visibility in Bailis et al., "Probabilistically
 * Bounded Staleness for Practical Partial Quorums", PVLDB 5(8), 2012, §3.
 *
 * Each write must use its own ID as its value, as simulated writes do. The monitor retains the writes among
 * the latest `MAX_WRITES` IDs.
 */
import type { OperationColumns } from "../core/history-types.ts";

/** Number of writes retained (12 MB). Must be a power of two. */
const MAX_WRITES = 2 ** 18;
const OK = 0;

/** Staleness totals over all successful reads. */
export interface Staleness {
  readonly reads: number;
  readonly staleReads: number;
  /** Total number of newer versions that the reads missed. */
  readonly versionsMissed: number;
  /**
   * Total age of the stale reads, in seconds. A read's age runs from the completion of the first write that
   * the read missed to the invocation of the read.
   */
  readonly secondsStale: number;
}

/**
 * Counts stale reads incrementally. Operations must be added in order of completion.
 *
 * @example
 * ((monitor) => (monitor.add({ rows: 3, id: Float64Array.of(0, 1, 2), client: Int32Array.of(0, 0, 1), isRead: Uint8Array.of(0, 0, 1), key: Int32Array.of(0, 0, 0), value: Float64Array.of(0, 1, 0), invoked: Float64Array.of(0, 2, 5), completed: Float64Array.of(1, 3, 6), outcome: Uint8Array.of(0, 0, 0) }), monitor.result()))(new StalenessMonitor()); // => { reads: 1, staleReads: 1, versionsMissed: 1, secondsStale: 2 }
 */
export class StalenessMonitor {
  private readonly from: number;
  private size = 256;
  private ids = new Float64Array(this.size).fill(-1);
  private began = new Float64Array(this.size);
  private ended = new Float64Array(this.size);
  private version = new Float64Array(this.size);
  /** Highest version among this write and all writes to its key that completed earlier. */
  private newest = new Float64Array(this.size);
  /** ID of the previous write to the same key, in order of completion, or −1. */
  private before = new Float64Array(this.size);
  /** ID of the most recently completed write to each key. */
  private readonly last = new Map<number, number>();
  private readonly counts = { reads: 0, staleReads: 0, versionsMissed: 0, secondsStale: 0 };

  /** @param from ID of the first read to count. All writes are considered, regardless of ID. */
  constructor(from = 0) {
    this.from = from;
  }

  add(chunk: OperationColumns): void {
    const { rows, id, isRead, key, value, invoked, completed, outcome, version } = chunk;
    for (let row = 0; row < rows; row++) {
      if (outcome[row] !== OK) continue;
      const position = version?.[row] ?? 0;
      if (isRead[row] === 0) this.recordWrite(id[row], key[row], invoked[row], completed[row], position);
      else if (id[row] >= this.from) this.checkRead(key[row], value[row], invoked[row], position);
    }
  }

  result(): Staleness {
    return { ...this.counts };
  }

  private checkRead(key: number, value: number, invoked: number, version: number): void {
    this.counts.reads++;
    const source = this.slotOf(value);
    const isKnown = value >= 0 && this.ids[source] === value;
    if (version > 0 && value >= 0) {
      // A replica that missed writes can report a version newer than that of the value it returned. Use the
      // version of the write that produced the value, if that is known and lower.
      const own = isKnown && this.version[source] > 0 ? Math.min(version, this.version[source]) : version;
      this.count(
        key,
        invoked,
        (at) => this.newest[at] <= own,
        (at) => this.version[at] > own,
      );
      return;
    }
    // The write whose value was read is still in progress or no longer retained, so no other write is known
    // to be newer.
    if (!isKnown && value >= 0) return;
    const since = value < 0 ? Number.NEGATIVE_INFINITY : this.ended[source];
    this.count(
      key,
      invoked,
      (at) => this.ended[at] <= since,
      (at) => this.began[at] > since,
    );
  }

  /**
   * Walks back through a key's writes and counts the newer ones that completed before the read began.
   *
   * @param isOver returns true if neither this write nor any earlier one is newer, which ends the walk
   */
  private count(
    key: number,
    invoked: number,
    isOver: (slot: number) => boolean,
    isNewer: (slot: number) => boolean,
  ): void {
    let missed = 0;
    let first = invoked;
    for (let id = this.last.get(key) ?? -1; id >= 0;) {
      const slot = this.slotOf(id);
      if (this.ids[slot] !== id || isOver(slot)) break;
      if (this.ended[slot] < invoked && isNewer(slot)) {
        missed++;
        first = Math.min(first, this.ended[slot]);
      }
      id = this.before[slot];
    }
    if (missed === 0) return;
    this.counts.staleReads++;
    this.counts.versionsMissed += missed;
    this.counts.secondsStale += invoked - first;
  }

  private recordWrite(id: number, key: number, began: number, ended: number, version: number): void {
    while (this.ids[this.slotOf(id)] >= 0 && this.size < MAX_WRITES) this.grow();
    const slot = this.slotOf(id);
    if (this.ids[slot] > id) return; // Too old to retain.
    const before = this.last.get(key) ?? -1;
    const known = this.slotOf(before);
    const newest = before >= 0 && this.ids[known] === before ? this.newest[known] : 0;
    this.ids[slot] = id;
    this.began[slot] = began;
    this.ended[slot] = ended;
    this.version[slot] = version;
    this.newest[slot] = Math.max(version, newest);
    this.before[slot] = before;
    this.last.set(key, id);
  }

  private slotOf(id: number): number {
    return id & (this.size - 1);
  }

  private grow(): void {
    const { ids } = this;
    const columns = [this.began, this.ended, this.version, this.newest, this.before];
    this.size *= 2;
    const wider = columns.map(() => new Float64Array(this.size));
    this.ids = new Float64Array(this.size).fill(-1);
    for (const [from, id] of ids.entries()) {
      if (id < 0) continue;
      const slot = this.slotOf(id);
      this.ids[slot] = id;
      for (const [column, values] of columns.entries()) wider[column][slot] = values[from];
    }
    [this.began, this.ended, this.version, this.newest, this.before] = wider;
  }
}
