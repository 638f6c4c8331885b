/**
 * A FIFO queue in a ring buffer, with amortized O(1) push and shift. The buffer is kept when the queue
 * empties, which a server's queue does all the time.
 */

const MIN_CAPACITY = 4;

export class Fifo<T> {
  /** The size of this buffer is 0 or a power of two. */
  private ring: (T | undefined)[] = [];
  private head = 0;
  private count = 0;

  get length(): number {
    return this.count;
  }

  /** The oldest item. The queue must not be empty. */
  get first(): T {
    return this.ring[this.head] as T;
  }

  push(item: T): void {
    if (this.count === this.ring.length) this.grow();
    this.ring[this.slot(this.count++)] = item;
  }

  /** Inserts an item at the front of the queue. */
  unshift(item: T): void {
    if (this.count === this.ring.length) this.grow();
    this.head = this.slot(-1);
    this.ring[this.head] = item;
    this.count++;
  }

  /** Removes and returns the oldest item. The queue must not be empty. */
  shift(): T {
    const item = this.first;
    this.ring[this.head] = undefined;
    this.head = this.slot(1);
    this.count--;
    return item;
  }

  /** Removes and returns the first item that matches `wanted`, or null if none does. Takes linear time. */
  remove(wanted: (item: T) => boolean): T | null {
    const { ring } = this;
    for (let position = 0; position < this.count; position++) {
      const item = ring[this.slot(position)] as T;
      if (!wanted(item)) continue;
      for (let i = position; i > 0; i--) ring[this.slot(i)] = ring[this.slot(i - 1)];
      this.shift();
      return item;
    }
    return null;
  }

  /** Returns the buffer index of a position in the queue. */
  private slot(position: number): number {
    return (this.head + position) & (this.ring.length - 1);
  }

  private grow(): void {
    const ring = new Array<T | undefined>(Math.max(MIN_CAPACITY, 2 * this.count)).fill(undefined);
    for (let i = 0; i < this.count; i++) ring[i] = this.ring[this.slot(i)];
    this.ring = ring;
    this.head = 0;
  }
}
