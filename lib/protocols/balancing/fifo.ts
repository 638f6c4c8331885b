/**
 * An array-backed FIFO queue with amortized O(1) push and shift. The array is compacted once more than half
 * of it is unused.
 */

const MIN_COMPACTION = 256;

export class Fifo<T> {
  private items: T[] = [];
  private head = 0;

  get length(): number {
    return this.items.length - this.head;
  }

  /** The oldest item. The queue must not be empty. */
  get first(): T {
    return this.items[this.head];
  }

  push(item: T): void {
    this.items.push(item);
  }

  /** Inserts an item at the front of the queue. */
  unshift(item: T): void {
    if (this.head > 0) this.items[--this.head] = item;
    else this.items.unshift(item);
  }

  /** Removes and returns the oldest item. The queue must not be empty. */
  shift(): T {
    const item = this.items[this.head++];
    if (this.head === this.items.length) {
      this.items.length = 0;
      this.head = 0;
    } else if (this.head >= MIN_COMPACTION && 2 * this.head > this.items.length) {
      this.items.splice(0, this.head);
      this.head = 0;
    }
    return item;
  }

  /** Removes and returns the first item that matches `wanted`, or null if none does. Takes linear time. */
  remove(wanted: (item: T) => boolean): T | null {
    for (let at = this.head; at < this.items.length; at++)
      if (wanted(this.items[at])) return this.items.splice(at, 1)[0];
    return null;
  }
}
