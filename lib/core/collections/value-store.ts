/** A map from key to latest value. Small keys are stored in an array and the rest in a `Map`. */

/**
 * Keys below this limit are stored in the array. An array for a million keys would take 8 MB per node and
 * would be refilled in each of thousands of runs, although most runs write only a few thousand keys.
 */
const ARRAY_KEYS = 1024;

export class ValueStore {
  /**
   * Values of the small keys. This is a plain array because a typed array is slower to create, and many
   * short-lived stores are created.
   */
  private values: number[] = [];
  private others: Map<number, number> | null = null;

  /** Returns the value of a key, or −1 if it has never been written. */
  get(key: number): number {
    if (key < this.values.length) return this.values[key];
    return this.others?.get(key) ?? -1;
  }

  set(key: number, value: number): void {
    if (key >= ARRAY_KEYS) {
      this.others ??= new Map();
      this.others.set(key, value);
      return;
    }
    while (this.values.length <= key) this.values.push(-1);
    this.values[key] = value;
  }

  /** Returns all written keys with their values, in ascending order of key. */
  entries(): [key: number, value: number][] {
    const written: [number, number][] = [];
    for (const [key, value] of this.values.entries()) if (value !== -1) written.push([key, value]);
    return this.others === null ? written : written.concat([...this.others].sort(([a], [b]) => a - b));
  }

  /** Returns an independent copy. */
  copy(): ValueStore {
    const copy = new ValueStore();
    copy.values = this.values.slice();
    if (this.others !== null) copy.others = new Map(this.others);
    return copy;
  }
}
