/**
 * Columnar storage for the zones of `LinearizabilityMonitor`. A zone is the time interval from the earliest
 * completion to the latest invocation of the operations on one written value. Each zone occupies a reusable
 * slot.
 */

import { IdTable } from "../../core/collections/id-table.ts";

/** Marks a missing slot or ID. */
export const NONE = -1;

const INITIAL_CAPACITY = 1024;
const FEW_KEYS = 16;
const MANY_KEYS = 4096;

/** Permutes the low 32 bits of a key. Popular keys are neighbors, and would otherwise form one cluster in an `IdTable`. */
const scattered = (key: number): number => key - (key >>> 0) + (Math.imul(key, 0x9e3779b1) >>> 0);

export class ZoneColumns {
  /**
   * Earliest completion time of an operation on the zone's value, in seconds. Infinity until such an
   * operation completes.
   */
  since: Float64Array = new Float64Array(INITIAL_CAPACITY);
  /** Latest invocation of an operation on the value, in seconds. */
  until: Float64Array = new Float64Array(INITIAL_CAPACITY);
  /** IDs of the operations that determine `since` and `until`. */
  sinceId: Float64Array = new Float64Array(INITIAL_CAPACITY);
  untilId: Float64Array = new Float64Array(INITIAL_CAPACITY);
  /** Invocation time of the write, or NaN until the write is reported. */
  began: Float64Array = new Float64Array(INITIAL_CAPACITY);
  value: Float64Array = new Float64Array(INITIAL_CAPACITY);
  /** Index of the zone's key in `KeyColumns`. */
  key: Int32Array = new Int32Array(INITIAL_CAPACITY);
  /** Next zone of the same key, or `NONE` for the last. A zone that is not in a list points to itself. */
  next: Int32Array = new Int32Array(INITIAL_CAPACITY);
  private readonly free: number[] = [];
  private used = 0;

  take(): number {
    const freed = this.free.pop();
    if (freed !== undefined) return freed;
    if (this.used === this.since.length) this.grow();
    return this.used++;
  }

  release(slot: number): void {
    this.free.push(slot);
  }

  /** Number of zones in use. */
  get count(): number {
    return this.used - this.free.length;
  }

  private grow(): void {
    const size = 2 * this.since.length;
    const wider = (from: Float64Array) => grown(from, new Float64Array(size));
    const widerInts = (from: Int32Array) => grown(from, new Int32Array(size));
    this.since = wider(this.since);
    this.until = wider(this.until);
    this.sinceId = wider(this.sinceId);
    this.untilId = wider(this.untilId);
    this.began = wider(this.began);
    this.value = wider(this.value);
    this.key = widerInts(this.key);
    this.next = widerInts(this.next);
  }
}

/**
 * Fixed-size state for each key. A key is assigned an index only when it is first used. This saves work,
 * because a study has thousands of runs, and most runs touch only a few thousand of up to a million keys.
 */
export class KeyColumns {
  /** The key at each index. */
  key: Int32Array = new Int32Array(0);
  /** First and last zone in the key's list. */
  head: Int32Array = new Int32Array(0);
  tail: Int32Array = new Int32Array(0);
  /** Latest invocation time, in seconds, of a read that returned the initial value, and that read's ID. */
  emptyUntil: Float64Array = new Float64Array(0);
  emptyId: Float64Array = new Float64Array(0);
  /**
   * Earliest completion time of an operation on any value written to the key, and that operation's ID. Values
   * whose zones have been dropped still count.
   */
  firstSince: Float64Array = new Float64Array(0);
  firstId: Float64Array = new Float64Array(0);
  /**
   * Two invocation times per key. `heldUntil` is the latest invocation of an operation on a value that is
   * still retained. `chunkUntil` is the latest invocation of a write in the current chunk that completed
   * before all unreported operations began.
   */
  heldUntil: Float64Array = new Float64Array(0);
  chunkUntil: Float64Array = new Float64Array(0);
  /** 1 if the key has had operations since it was last checked. */
  touched: Uint8Array = new Uint8Array(0);

  private readonly indexes = new IdTable();
  private used = 0;

  /** Returns the index of a key, assigning one if needed. */
  indexOf(key: number): number {
    // A history of one register needs no lookup.
    if (this.used === 1 && this.key[0] === key) return 0;
    const id = scattered(key);
    const index = this.indexes.get(id);
    if (index !== NONE) return index;
    if (this.used === this.key.length) this.grow();
    this.key[this.used] = key;
    this.indexes.add(id, this.used);
    return this.used++;
  }

  private grow(): void {
    // A run uses either a few keys or thousands.
    const size = this.used === 0 ? FEW_KEYS : Math.max(MANY_KEYS, 2 * this.used);
    const reals = (from: Float64Array, fill: number) => grown(from, new Float64Array(size).fill(fill));
    const ints = (from: Int32Array) => grown(from, new Int32Array(size).fill(NONE));
    this.key = ints(this.key);
    this.head = ints(this.head);
    this.tail = ints(this.tail);
    this.emptyUntil = reals(this.emptyUntil, Number.NEGATIVE_INFINITY);
    this.emptyId = reals(this.emptyId, NONE);
    this.firstSince = reals(this.firstSince, Number.POSITIVE_INFINITY);
    this.firstId = reals(this.firstId, NONE);
    this.heldUntil = reals(this.heldUntil, Number.NEGATIVE_INFINITY);
    this.chunkUntil = reals(this.chunkUntil, Number.NEGATIVE_INFINITY);
    const touched = new Uint8Array(size);
    touched.set(this.touched);
    this.touched = touched;
  }

  /** Resets `chunkUntil` for the keys in a chunk. */
  forgetChunk({ rows, key }: { readonly rows: number; readonly key: ArrayLike<number> }): void {
    for (let row = 0; row < rows; row++) this.chunkUntil[this.indexOf(key[row])] = Number.NEGATIVE_INFINITY;
  }
}

function grown<A extends Float64Array | Int32Array>(from: A, to: A): A {
  to.set(from);
  return to;
}
