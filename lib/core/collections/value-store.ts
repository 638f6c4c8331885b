/** A map from key to latest value. Small keys are stored in an array and the rest in a `Map`. */

/**
 * Keys below this limit are stored in the array. An array for a million keys would take 8 MB per node and
 * would be refilled in each of thousands of runs, although most runs write only a few thousand keys.
 */
const ARRAY_KEYS = 1024;

/** Most numbers in the list of writes that no read has needed yet. */
const MAX_PENDING = 2 ** 19;

const NOTHING: readonly never[] = [];

function write(values: Map<number, number>, writes: readonly number[]): void {
  for (let at = 0; at < writes.length; at += 2) values.set(writes[at], writes[at + 1]);
}

export class ValueStore {
  /**
   * Values of the small keys. This is a plain array because a typed array is slower to create, and many
   * short-lived stores are created.
   */
  private values: number[] = [];
  private others: Map<number, number> | null = null;
  /** Whether a copy has the same `others`. The first of them to change it takes its own. */
  private sharesOthers = false;
  /** Later writes to the other keys, as key, value, key, and so on. Hashing them is costly, so it waits for a read. */
  private pending: number[] | null = null;
  /** Such lists from before the last copy, oldest first. Copies share them, so they never change. */
  private shared: readonly (readonly number[])[] = NOTHING;
  /** The numbers in `pending` and `shared`. */
  private unhashed = 0;

  /** Returns the value of a key, or −1 if it has never been written. */
  get(key: number): number {
    if (key < this.values.length) return this.values[key];
    return this.hashed()?.get(key) ?? -1;
  }

  set(key: number, value: number): void {
    if (key >= ARRAY_KEYS) {
      this.pending ??= [];
      this.pending.push(key, value);
      this.unhashed += 2;
      if (this.unhashed >= MAX_PENDING) this.hashed();
      return;
    }
    while (this.values.length <= key) this.values.push(-1);
    this.values[key] = value;
  }

  /** Returns all written keys with their values, in ascending order of key. */
  entries(): [key: number, value: number][] {
    const written: [number, number][] = [];
    for (const [key, value] of this.values.entries()) if (value !== -1) written.push([key, value]);
    return written.concat([...(this.hashed() ?? [])].sort(([a], [b]) => a - b));
  }

  /** Returns an independent copy. */
  copy(): ValueStore {
    const copy = new ValueStore();
    copy.values = this.values.slice();
    copy.others = this.others;
    this.sharesOthers = true;
    copy.sharesOthers = true;
    if (this.pending?.length) this.shared = [...this.shared, this.pending];
    this.pending = null;
    copy.shared = this.shared;
    copy.unhashed = this.unhashed;
    return copy;
  }

  /** Returns the values of the other keys, with all pending writes. */
  private hashed(): Map<number, number> | null {
    if (this.unhashed === 0) return this.others;
    if (this.others === null || this.sharesOthers) this.others = new Map(this.others);
    this.sharesOthers = false;
    for (const writes of this.shared) write(this.others, writes);
    if (this.pending !== null) {
      write(this.others, this.pending);
      this.pending.length = 0;
    }
    this.shared = NOTHING;
    this.unhashed = 0;
    return this.others;
  }
}
