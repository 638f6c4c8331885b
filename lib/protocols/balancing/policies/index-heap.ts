/**
 * A binary min-heap of server indexes, ordered by an external array of keys. Finding the minimum takes O(1),
 * and raising its key takes O(log n).
 */

export class IndexHeap {
  private readonly key: Float64Array;
  private order: number[] = [];

  /**
   * @param key each server's key; after changing the key of a server in the heap, the caller must call
   *   `rebuild`
   */
  constructor(key: Float64Array) {
    this.key = key;
  }

  get size(): number {
    return this.order.length;
  }

  get least(): number {
    return this.order[0];
  }

  rebuild(members: readonly number[]): void {
    this.order = [...members];
    for (let at = (this.order.length >> 1) - 1; at >= 0; at--) this.sink(at);
  }

  /** Increases the smallest key and restores the heap order. */
  raiseLeast(by: number): void {
    this.key[this.order[0]] += by;
    this.sink(0);
  }

  private sink(from: number): void {
    const { order, key } = this;
    const server = order[from];
    let at = from;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= order.length) break;
      if (child + 1 < order.length && key[order[child + 1]] < key[order[child]]) child++;
      if (key[order[child]] >= key[server]) break;
      order[at] = order[child];
      at = child;
    }
    order[at] = server;
  }
}
