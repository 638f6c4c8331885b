/**
 * One rung of the ladder queue: equal-width buckets that cover a time span (see `event-queue.ts`).
 *
 * Each bucket is a linked list whose nodes the queue owns. The mapping from time to bucket is monotonic even
 * after rounding, so bucket order always agrees with time order.
 */

/** Marks the end of a list. */
const NIL = -1;

/**
 * Number of buckets per event. It balances the cost of skipping empty buckets against the cost of sorting
 * full ones.
 */
const BUCKETS_PER_EVENT = 2;

/** A time span divided into buckets. */
export class EventRung {
  /**
   * Events before this time belong to this rung or to an earlier one. -Infinity if the rung was never opened.
   */
  max = Number.NEGATIVE_INFINITY;
  /** First node of each bucket's list. Lists are ordered newest first. */
  head = new Int32Array(256).fill(NIL);
  /** Total number of events in all buckets. */
  count = 0;
  /** Index of the first bucket that has not been consumed. */
  next = 0;
  /** Index of the bucket that `takeFirst` last emptied. */
  private taken = 0;
  private start = 0;
  private bucketsPerSecond = 0;
  /**
   * Index of the overflow bucket, which follows the regular buckets. It is the only bucket that can be
   * refilled after it has been emptied.
   */
  private spare = 0;

  /**
   * Prepares this empty rung for `count` events in [min, max]. Returns false if the span cannot be divided.
   */
  open(min: number, max: number, count: number): boolean {
    const buckets = BUCKETS_PER_EVENT * count;
    const rate = buckets / (max - min);
    if (!(rate > 0 && rate < Number.POSITIVE_INFINITY)) return false;
    // Two extra buckets are needed: one for `max` itself and one for overflow.
    let length = this.head.length;
    if (length < buckets + 2) {
      while (length < buckets + 2) length *= 2;
      this.head = new Int32Array(length).fill(NIL);
    }
    this.start = min;
    this.max = max;
    this.bucketsPerSecond = rate;
    this.spare = buckets + 1;
    this.next = 0;
    this.count = 0;
    return true;
  }

  /**
   * Returns the bucket for a time below `max`. If that bucket has already been consumed, returns the first
   * unconsumed bucket instead. This preserves time order, because all other events in the returned bucket are
   * later.
   */
  bucketOf(time: number): number {
    const x = (time - this.start) * this.bucketsPerSecond;
    return x > this.next ? x | 0 : this.next;
  }

  /**
   * Removes and returns the list of the first nonempty bucket. Requires `count` > 0. The caller updates
   * `count`.
   */
  takeFirst(): number {
    const head = this.head;
    let b = this.next;
    while (head[b] === NIL) b++;
    const list = head[b];
    head[b] = NIL;
    this.taken = b;
    this.next = b < this.spare ? b + 1 : b;
    return list;
  }

  /** Undoes the last `takeFirst`. */
  putBack(list: number): void {
    this.head[this.taken] = list;
    this.next = this.taken;
  }
}
