/**
 * An indexed log that keeps only a window of its entries.
 *
 * A replicated log grows without bound, but an entry is no longer needed once every node has it. The window
 * is stored in a ring buffer whose size is a power of two, so memory use depends on the window and not on the
 * length of the run.
 */
import { DomainError } from "../errors.ts";

/**
 * Returns the initial ring buffer, whose size must be a power of two. The buffer is small because randomized
 * tests create many short logs. It is written as an array literal because literals are the fastest to
 * allocate.
 */
const firstRing = (): undefined[] => [
  undefined,
  undefined,
  undefined,
  undefined,
  undefined,
  undefined,
  undefined,
  undefined,
];

/** An indexed log that supports appending, truncating a suffix, and discarding a prefix. */
export class SlidingLog<T> {
  /** Index of the oldest retained entry. */
  first: number;
  /** Index one past the last entry. */
  end: number;
  /**
   * Number of overwrites and truncations so far. If neither this count nor `end` has changed, then no
   * retained entry has changed.
   */
  rewrites = 0;
  private ring: (T | undefined)[];
  private mask: number;

  /** @param start index of the first entry to be appended */
  constructor(start: number) {
    this.first = start;
    this.end = start;
    this.ring = firstRing();
    this.mask = this.ring.length - 1;
  }

  get length(): number {
    return this.end - this.first;
  }

  /** Returns the entry at `index`, or undefined if the index is outside the window or in a gap. */
  get(index: number): T | undefined {
    return index < this.first || index >= this.end ? undefined : this.ring[index & this.mask];
  }

  append(entry: T): void {
    if (this.end - this.first > this.mask) this.grow(this.end - this.first);
    this.ring[this.end++ & this.mask] = entry;
  }

  /** Sets the entry at `index`, which must be at least `first`. Any skipped indexes become gaps. */
  set(index: number, entry: T): void {
    if (index >= this.first && index <= this.end && index - this.first <= this.mask) {
      this.ring[index & this.mask] = entry;
      if (index === this.end) this.end = index + 1;
      else this.rewrites++;
    } else {
      this.setSlowPath(index, entry);
    }
  }

  /** Slow path of `set`, for an index that leaves a gap or needs a larger buffer. */
  private setSlowPath(index: number, entry: T): void {
    if (index < this.first) throw new DomainError(`log: index must be >= ${this.first}, got ${index}`);
    if (index - this.first > this.mask) this.grow(index - this.first);
    while (this.end <= index) this.ring[this.end++ & this.mask] = undefined;
    this.ring[index & this.mask] = entry;
  }

  /** Discards the entries before `index`. Their slots are not cleared, because later entries reuse them. */
  dropBefore(index: number): void {
    // Avoids `Math.min` so that the JIT keeps `first` an integer.
    if (index > this.first) this.first = index < this.end ? index : this.end;
  }

  /** Removes the entries at `index` and later. */
  truncateFrom(index: number): void {
    const from = Math.max(index, this.first);
    if (this.end <= from) return;
    this.rewrites++;
    this.end = from;
  }

  /** Serializes only the retained entries, omitting stale slots in the buffer. */
  toJSON(): { readonly first: number; readonly entries: readonly (T | undefined)[] } {
    const entries = Array.from({ length: this.length }, (_, i) => this.get(this.first + i));
    return { first: this.first, entries };
  }

  /** Grows the buffer to fit an entry at offset `distance` from `first`. */
  private grow(distance: number): void {
    let size = 2 * this.ring.length;
    while (size <= distance) size *= 2;
    const ring = new Array<T | undefined>(size).fill(undefined);
    for (let i = this.first; i < this.end; i++) ring[i & (size - 1)] = this.ring[i & this.mask];
    this.ring = ring;
    this.mask = size - 1;
  }
}
