/**
 * Checks one key's zones for conflicts, and drops zones that can no longer conflict. A zone is the time
 * interval from the earliest completion (`since`) to the latest invocation (`until`) of the operations on one
 * written value. A `key` here is an index into `KeyColumns`.
 *
 * Two zones u and v conflict if v.since < u.until and u.since < v.until. See `register-zones.ts` for the
 * proof.
 */
import { type KeyColumns, NONE, type ZoneColumns } from "./zone-columns.ts";

/**
 * Operation IDs that show a conflict: `a` ended before `b` began, and `c` ended before `d` began. `a` and `d`
 * belong to one zone, and `b` and `c` to the other.
 */
export interface Conflict {
  readonly a: number;
  readonly b: number;
  readonly c: number;
  readonly d: number;
}

export class ZoneSweep {
  private sorted = new Int32Array(256);
  /** Entry i is the zone with the latest `until` among the first i + 1 sorted zones. */
  private longest = new Int32Array(256);
  private count = 0;
  /** True if one of the loaded zones has a value that was read, but whose write has not been reported yet. */
  waits = false;
  private readonly zones: ZoneColumns;
  private readonly keys: KeyColumns;

  constructor(zones: ZoneColumns, keys: KeyColumns) {
    this.zones = zones;
    this.keys = keys;
  }

  /** Loads a key's zones, sorted by `since`. */
  gather(key: number): void {
    const { next, since, began } = this.zones;
    let count = 0;
    this.waits = false;
    for (let slot = this.keys.head[key]; slot !== NONE; slot = next[slot]) {
      if (Number.isNaN(began[slot])) this.waits = true;
      if (count === this.sorted.length) this.grow();
      this.sorted[count++] = slot;
    }
    this.count = count;
    // Zones are usually almost sorted, so try insertion sort, and fall back to a full sort if it takes too
    // long.
    const { sorted } = this;
    let moveBudget = 8 * count;
    for (let i = 1; i < count && moveBudget > 0; i++) {
      const slot = sorted[i];
      const at = since[slot];
      let j = i - 1;
      for (; j >= 0 && since[sorted[j]] > at; j--, moveBudget--) sorted[j + 1] = sorted[j];
      sorted[j + 1] = slot;
    }
    if (moveBudget <= 0) sorted.subarray(0, count).sort((a, b) => since[a] - since[b]);
    if (count > 0 && since[sorted[0]] < this.keys.firstSince[key]) {
      this.keys.firstSince[key] = since[sorted[0]];
      this.keys.firstId[key] = this.zones.sinceId[sorted[0]];
    }
  }

  /**
   * Returns a zone whose value was read before `settled` but whose write has not been reported, or `NONE`.
   */
  unwritten(settled: number): number {
    const { since, began } = this.zones;
    if (!this.waits) return NONE;
    for (let i = 0; i < this.count; i++) {
      const slot = this.sorted[i];
      if (since[slot] >= settled) break;
      if (Number.isNaN(began[slot])) return slot;
    }
    return NONE;
  }

  /** Returns the first conflict between two zones, or between a zone and the initial value, or null. */
  findConflict(key: number): Conflict | null {
    const { zones, keys, sorted, longest, count } = this;
    const { since, until, sinceId, untilId } = zones;
    if (keys.firstSince[key] < keys.emptyUntil[key]) {
      return { a: NONE, b: NONE, c: keys.firstId[key], d: keys.emptyId[key] };
    }
    for (let j = 0; j < count; j++) {
      const slot = sorted[j];
      const before = j === 0 ? NONE : longest[j - 1];
      if (before !== NONE && since[slot] < until[before]) {
        const rivals = this.countSince(j, until[slot]);
        const rival = rivals === 0 ? NONE : longest[rivals - 1];
        if (rival !== NONE && since[slot] < until[rival]) {
          return { a: sinceId[rival], b: untilId[slot], c: sinceId[slot], d: untilId[rival] };
        }
      }
      longest[j] = before === NONE || until[slot] > until[before] ? slot : before;
    }
    return null;
  }

  /**
   * Drops obsolete zones. Zone v is obsolete if v.since < settled and another zone u has u.since < settled
   * and v.since < u.until. Requires that no two zones conflict.
   *
   * Dropping v hides no violation. A future read of v would begin at or after `settled`, and so conflict with
   * u. With v gone, it is reported as a read of an unwritten value. Any other conflict needs a zone w with
   * w.since < v.until. Because v and u do not conflict, v.until ≤ u.since < settled, so no future zone
   * qualifies. An existing zone that qualifies is dropped along with v by the same rule.
   *
   * @param settled lower bound, in seconds, on the invocation time of every operation still to be reported
   * @param drop called with each dropped slot
   */
  release(key: number, settled: number, drop: (slot: number) => void): void {
    const { keys, sorted, count } = this;
    const { since, until, next } = this.zones;
    /** The latest and second-latest `until` among the zones with `since` before `settled`. */
    let latest = Number.NEGATIVE_INFINITY;
    let second = Number.NEGATIVE_INFINITY;
    let owner = NONE;
    for (let i = 0; i < count && since[sorted[i]] < settled; i++) {
      const at = until[sorted[i]];
      if (at > latest) {
        second = latest;
        latest = at;
        owner = sorted[i];
      } else if (at > second) second = at;
    }
    let last = NONE;
    let heldUntil = Number.NEGATIVE_INFINITY;
    keys.head[key] = NONE;
    for (let i = 0; i < count; i++) {
      const slot = sorted[i];
      if (since[slot] < settled && since[slot] < (slot === owner ? second : latest)) {
        drop(slot);
        continue;
      }
      if (last === NONE) keys.head[key] = slot;
      else next[last] = slot;
      next[slot] = NONE;
      last = slot;
      if (until[slot] > heldUntil) heldUntil = until[slot];
    }
    keys.tail[key] = last;
    keys.heldUntil[key] = heldUntil;
  }

  /** Counts the zones among the first `limit` whose `since` is before `time`. */
  private countSince(limit: number, time: number): number {
    const { since } = this.zones;
    let low = 0;
    let high = limit;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (since[this.sorted[middle]] < time) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  private grow(): void {
    const wider = new Int32Array(2 * this.sorted.length);
    wider.set(this.sorted);
    this.sorted = wider;
    this.longest = new Int32Array(wider.length);
  }
}
