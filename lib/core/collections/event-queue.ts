/**
 * Priority queue of pending events, ordered by time. Events with equal times come out in FIFO order.
 *
 * This is a ladder queue (W. T. Tang, R. S. M. Goh, I. L.-J. Thng, "Ladder queue: an O(1) priority queue
 * structure for large-scale discrete event simulation", ACM TOMACS 15(3), 2005). It has three tiers:
 *
 * - The *near array* holds the next few events in sorted order. Up to `MAX_NEAR` pending events fit in it. At
 *   that size, insertion sort from the closer end is faster than a heap.
 * - *Rungs* are arrays of equal-width buckets. Each rung after the first subdivides one overfull bucket of
 *   the previous rung, so the last rung holds the earliest events.
 * - The *far list* holds, unsorted, all events later than the first rung. When the rungs are empty, it
 *   becomes the new first rung.
 *
 * Lists are ordered newest first, and every move preserves the order of equal times, so no sequence numbers
 * are needed. Push and pop take amortized O(1) time. A cluster of times that `MAX_DEPTH` nested rungs cannot
 * separate is sorted directly.
 *
 * It was chosen because it runs the hold model about twice as fast as a binary or 4-ary heap,
 * with 1,000 pending events.
 */
import { DomainError, show, UsageError } from "../errors.ts";
import { EventLists } from "./event-lists.ts";
import { EventRung } from "./event-rung.ts";

/**
 * Marks the end of a list. Defined locally because, under CommonJS, reading an imported constant is a call.
 */
const NIL = -1;
/**
 * Maximum number of events in the near array, the sorted array of the next events. When a push finds it full,
 * its events move into a new rung of buckets.
 */
const MAX_NEAR = 96;
/** Largest bucket or far list that is insertion-sorted. Larger ones are split into a new rung. */
const SPLIT_THRESHOLD = 32;
/**
 * Target size of the near array after a refill. Buckets are moved into it until it holds this many events, if
 * possible.
 */
const MIN_REFILL = 16;
/**
 * Maximum number of nested rungs. Each nested rung divides the bucket width by at least 64, and 64^12 exceeds
 * the precision of a double.
 */
const MAX_DEPTH = 12;
/**
 * Threshold for `shedTail`, which moves distant events out of the sorted array of next events. An event is
 * distant if its time after the first event exceeds this multiple of the median for that array.
 */
const OUTLIER_FACTOR = 16;
/**
 * Initial capacity of the near array. Large enough that recentering is needed only every few hundred pushes.
 */
const NEAR_LENGTH = 1024;

/** Sentinel rung. Its `max` is -Infinity, so no event belongs to it. */
const NO_RUNG = new EventRung();

/**
 * A priority queue of events, ordered by time and then by insertion order.
 *
 * A payload is any 32-bit integer, usually an index into the caller's event records. Times are finite numbers
 * in any unit. An event may be pushed with a time earlier than that of an event already popped.
 */
export class EventQueue extends EventLists {
  /** Time of the most recently popped event. Callers must not modify it. */
  time = 0;

  /** Number of events in the rungs and the far list. */
  private laterCount = 0;

  // The near events occupy indexes [nearStart, nearEnd), earliest first.
  private nearTime = new Float64Array(NEAR_LENGTH);
  private nearPayload = new Int32Array(NEAR_LENGTH);
  private nearStart = NEAR_LENGTH >> 1;
  private nearEnd = NEAR_LENGTH >> 1;
  /**
   * The boundary between the near array and the later tiers (the rungs and the far list). No event in the
   * near array is later than this time, and no event in the other tiers is earlier.
   */
  private nearMax = Number.POSITIVE_INFINITY;

  private readonly rungs: EventRung[] = [];
  private depth = 0;
  /** The rung with the earliest events, `rungs[depth - 1]`. */
  private rung = NO_RUNG;

  private far = NIL;
  private farCount = 0;
  private farMin = Number.POSITIVE_INFINITY;
  private farMax = Number.NEGATIVE_INFINITY;

  /** Number of pending events. */
  get size(): number {
    return this.nearEnd - this.nearStart + this.laterCount;
  }

  /**
   * Adds an event.
   *
   * @throws DomainError if the time is NaN or Infinity, or the payload is not a 32-bit integer
   */
  push(time: number, payload: number): void {
    if (payload !== (payload | 0)) throwBadPayload(payload);
    const { nearTime: times, nearPayload: payloads, nearStart: start, nearEnd: end } = this;
    // Take the slow path if the event is too late for the near array, the array is full or has reached the
    // end of its buffer, or the event belongs in its first half.
    if (
      !(time < this.nearMax) ||
      end - start >= MAX_NEAR ||
      end === times.length ||
      (start < end && time < times[(start + end) >> 1])
    ) {
      this.pushSlowPath(time, payload);
      return;
    }
    // Insert in sorted order by shifting later events up one slot.
    let i = end;
    while (i > start) {
      const before = times[i - 1];
      if (before <= time) break;
      times[i] = before;
      payloads[i] = payloads[i - 1];
      i--;
    }
    times[i] = time;
    payloads[i] = payload;
    this.nearEnd = end + 1;
  }

  private pushSlowPath(time: number, payload: number): void {
    const { nearStart: start, nearEnd: end } = this;
    if (!(time < this.nearMax)) this.pushLater(time, payload);
    // `nearStart` cannot reach 0: each push lowers it by at most one, and popping that event raises it again.
    else if (end - start >= MAX_NEAR || end === this.nearTime.length) this.pushCrowded(time, payload);
    else this.insertFromStart(time, payload);
  }

  /**
   * Removes the earliest event, stores its time in `time`, and returns its payload.
   *
   * @throws UsageError if the queue is empty
   */
  pop(): number {
    if (this.nearStart === this.nearEnd) this.refill();
    const i = this.nearStart++;
    this.time = this.nearTime[i];
    return this.nearPayload[i];
  }

  /**
   * Pops the earliest event if its time is < `limit` and ≤ `last`, and returns −1 otherwise.
   *
   * Combines `peekTime` and `pop` in one step. Use it only if payloads are never negative.
   */
  popBefore(limit: number, last: number): number {
    const i = this.nearStart;
    if (i === this.nearEnd) {
      if (this.laterCount === 0) return -1;
      this.refill();
      return this.popBefore(limit, last);
    }
    const time = this.nearTime[i];
    if (time >= limit || time > last) return -1;
    this.nearStart = i + 1;
    this.time = time;
    return this.nearPayload[i];
  }

  /** Returns the time of the earliest event without removing it, or Infinity if the queue is empty. */
  peekTime(): number {
    if (this.nearStart === this.nearEnd) {
      if (this.laterCount === 0) return Number.POSITIVE_INFINITY;
      this.refill();
    }
    return this.nearTime[this.nearStart];
  }

  /**
   * Inserts in sorted order by shifting earlier and simultaneous events down one slot. Requires that the near
   * array holds at least one later event.
   */
  private insertFromStart(time: number, payload: number): void {
    const { nearTime: times, nearPayload: payloads } = this;
    let i = --this.nearStart;
    while (times[i + 1] <= time) {
      times[i] = times[i + 1];
      payloads[i] = payloads[i + 1];
      i++;
    }
    times[i] = time;
    payloads[i] = payload;
  }

  /** Adds an event to the earliest rung that covers its time, or else to the far list. */
  private pushLater(time: number, payload: number): void {
    if (!(time < Number.POSITIVE_INFINITY)) {
      throw new DomainError(`event queue: time must be finite, got ${show(time)}`);
    }
    this.laterCount++;
    const k = this.node(time, payload);
    let rung = this.rung;
    for (let d = this.depth - 2; d >= 0 && time >= rung.max; d--) rung = this.rungs[d];
    if (time < rung.max) {
      this.link(rung, k);
      return;
    }
    this.nodeNext[k] = this.far;
    this.far = k;
    this.farCount++;
    if (time < this.farMin) this.farMin = time;
    if (time > this.farMax) this.farMax = time;
  }

  /** Handles a push when the near array is full or has reached the end of its buffer. */
  private pushCrowded(time: number, payload: number): void {
    const count = this.nearEnd - this.nearStart;
    this.recenterNear(count + 1);
    if (count < MAX_NEAR) {
      this.shedTail();
      this.push(time, payload);
      return;
    }
    // New events that are no earlier than the last event in the near array can go to the rungs. A burst of
    // events with equal times therefore costs O(1) per event.
    this.nearMax = this.nearTime[this.nearEnd - 1];
    if (time >= this.nearMax) {
      this.pushLater(time, payload);
      return;
    }
    if (!this.openRung(this.nearTime[this.nearStart], this.nearMax, count)) {
      this.insertFromStart(time, payload);
      return;
    }
    this.laterCount += count;
    for (let i = this.nearStart; i < this.nearEnd; i++) {
      this.link(this.rung, this.node(this.nearTime[i], this.nearPayload[i]));
    }
    this.nearStart = this.nearEnd;
    this.nearMax = Number.NEGATIVE_INFINITY;
    this.pushLater(time, payload);
  }

  /**
   * Moves outliers, mostly timers, out of the near array so that pushes need not keep shifting them. Runs
   * once every few hundred pushes.
   */
  private shedTail(): void {
    const { nearTime: times, nearPayload: payloads, nearStart: start, nearEnd: end } = this;
    // The rungs or the far list may hold more recently pushed events at time `nearMax`. Older events with the
    // same time must stay in the near array, or FIFO order would break.
    if (end === start || times[end - 1] >= this.nearMax) return;
    const first = times[start];
    const horizon = first + OUTLIER_FACTOR * (times[(start + end) >> 1] - first);
    let cut = end;
    while (times[cut - 1] > horizon) cut--;
    if (cut === end) return;
    this.nearEnd = cut;
    this.nearMax = times[cut];
    for (let i = cut; i < end; i++) this.pushLater(times[i], payloads[i]);
  }

  /** Refills the empty near array from the earliest buckets, first splitting a bucket that is too large. */
  private refill(): void {
    if (this.laterCount === 0)
      throw new UsageError("event queue: pop must follow a push, got an empty queue");
    for (;;) {
      if (this.depth === 0) {
        const count = this.farCount;
        const opened = count > SPLIT_THRESHOLD && this.openRung(this.farMin, this.farMax, count);
        const list = this.takeFar();
        if (!opened) {
          this.drain(list, count);
          // The other tiers are empty, so every new event goes into the near array until it fills up.
          this.nearMax = Number.POSITIVE_INFINITY;
          return;
        }
        this.scatter(list);
      }
      const rung = this.rung;
      if (rung.count === 0) {
        this.depth--;
        this.rung = this.depth === 0 ? NO_RUNG : this.rungs[this.depth - 1];
        continue;
      }
      if (this.takeBuckets(rung)) return;
      const list = rung.takeFirst();
      const count = this.lengthOf(list);
      rung.count -= count;
      if (this.splitList(list, count)) continue;
      this.drain(list, count);
      this.nearMax = this.nearTime[this.nearEnd - 1];
      return;
    }
  }

  /**
   * Moves the earliest buckets into the empty near array until it holds `MIN_REFILL` events. Returns false if
   * the first bucket is too large to sort.
   */
  private takeBuckets(rung: EventRung): boolean {
    const start = this.nearTime.length >> 1;
    let end = start;
    while (end - start < MIN_REFILL && end - start < rung.count) {
      const list = rung.takeFirst();
      const next = this.insertAll(list, end);
      if (next === end) {
        rung.putBack(list);
        break;
      }
      end = next;
    }
    if (end === start) return false;
    rung.count -= end - start;
    this.laterCount -= end - start;
    this.nearStart = start;
    this.nearEnd = end;
    this.nearMax = this.nearTime[end - 1];
    return true;
  }

  /** Splits a list into a new rung. Returns false if its times are too close or no more rungs are allowed. */
  private splitList(list: number, count: number): boolean {
    let min = Number.POSITIVE_INFINITY;
    let max = Number.NEGATIVE_INFINITY;
    for (let k = list; k !== NIL; k = this.nodeNext[k]) {
      min = Math.min(min, this.nodeTime[k]);
      max = Math.max(max, this.nodeTime[k]);
    }
    if (!this.openRung(min, max, count)) return false;
    this.scatter(list);
    return true;
  }

  /**
   * Opens an empty rung that subdivides part of the current rung. Returns false if `MAX_DEPTH` rungs are
   * already open or the time span is too narrow to divide.
   */
  private openRung(min: number, max: number, count: number): boolean {
    if (this.depth === MAX_DEPTH) return false;
    if (this.depth === this.rungs.length) this.rungs.push(new EventRung());
    const rung = this.rungs[this.depth];
    if (!rung.open(min, max, count)) return false;
    this.rung = rung;
    this.depth++;
    return true;
  }

  private link(rung: EventRung, k: number): void {
    const b = rung.bucketOf(this.nodeTime[k]);
    this.nodeNext[k] = rung.head[b];
    rung.head[b] = k;
    rung.count++;
  }

  /** Distributes a list over the current rung. Reverses it first, so that each bucket stays newest first. */
  private scatter(list: number): void {
    let oldest = NIL;
    for (let k = list; k !== NIL;) {
      const after = this.nodeNext[k];
      this.nodeNext[k] = oldest;
      oldest = k;
      k = after;
    }
    for (let k = oldest; k !== NIL;) {
      const after = this.nodeNext[k];
      this.link(this.rung, k);
      k = after;
    }
  }

  /** Sorts a list into the empty near array and releases its nodes. */
  private drain(list: number, count: number): void {
    if (this.nearTime.length < 4 * count) this.recenterNear(count);
    this.nearStart = this.nearEnd = (this.nearTime.length - count) >> 1;
    this.laterCount -= count;
    if (count > SPLIT_THRESHOLD) this.sortAll(list, count);
    else if (list !== NIL) this.nearEnd = this.insertAll(list, this.nearStart);
  }

  /**
   * Insertion-sorts a list into the near array at index `start`, releases its nodes, and returns the end
   * index. If the list has more than `SPLIT_THRESHOLD` events, leaves it intact and returns `start`.
   */
  private insertAll(list: number, start: number): number {
    const { nearTime: times, nearPayload: payloads, nodeNext } = this;
    let end = start;
    let last = list;
    // The list is newest first, so each event goes before any already inserted event with the same time.
    for (let k = list; k !== NIL; k = nodeNext[k]) {
      if (end - start === SPLIT_THRESHOLD) return start;
      const time = this.nodeTime[k];
      let i = end++;
      while (i > start && times[i - 1] >= time) {
        times[i] = times[i - 1];
        payloads[i] = payloads[i - 1];
        i--;
      }
      times[i] = time;
      payloads[i] = this.nodePayload[k];
      last = k;
    }
    this.releaseNodes(list, last);
    return end;
  }

  private sortAll(list: number, count: number): void {
    const nodes = new Array<number>(count);
    let n = count;
    for (let k = list; k !== NIL; k = this.nodeNext[k]) nodes[--n] = k;
    // The nodes are now oldest first, and the sort is stable, so equal times stay in FIFO order.
    nodes.sort((a, b) => this.nodeTime[a] - this.nodeTime[b]);
    for (const k of nodes) {
      this.nearTime[this.nearEnd] = this.nodeTime[k];
      this.nearPayload[this.nearEnd++] = this.nodePayload[k];
      this.releaseNodes(k, k);
    }
  }

  /**
   * Moves the events of the near array to the middle of its buffer. Grows the buffer if it has fewer than 4 ·
   * `count` slots.
   */
  private recenterNear(count: number): void {
    const { nearTime: times, nearPayload: payloads, nearStart: start, nearEnd: end } = this;
    if (times.length < 4 * count) {
      this.nearTime = new Float64Array(8 * count);
      this.nearPayload = new Int32Array(8 * count);
    }
    const to = (this.nearTime.length - (end - start)) >> 1;
    this.nearStart = to;
    this.nearEnd = to + end - start;
    if (to > start) {
      this.nearTime.set(times.subarray(start, end), to);
      this.nearPayload.set(payloads.subarray(start, end), to);
      return;
    }
    // Common case. Copying a few dozen elements is cheaper than creating subarray views.
    for (let i = 0; i < end - start; i++) {
      this.nearTime[to + i] = times[start + i];
      this.nearPayload[to + i] = payloads[start + i];
    }
  }

  private takeFar(): number {
    const list = this.far;
    this.far = NIL;
    this.farCount = 0;
    this.farMin = Number.POSITIVE_INFINITY;
    this.farMax = Number.NEGATIVE_INFINITY;
    return list;
  }
}

function throwBadPayload(payload: number): never {
  throw new DomainError(`event queue: payload must be a 32-bit integer, got ${show(payload)}`);
}
