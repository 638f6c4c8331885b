/** A priority queue of delayed items, ordered by due time and then by insertion order. */

interface Entry<T> {
  readonly at: number;
  readonly order: number;
  readonly item: T;
}

const isBefore = <T>(a: Entry<T>, b: Entry<T>): boolean =>
  a.at < b.at || (a.at === b.at && a.order < b.order);

/**
 * A binary min-heap of delayed items. A FIFO queue would not work, because with jitter, a backoff that starts
 * later can end sooner.
 */
export class DelayQueue<T> {
  private readonly heap: Entry<T>[] = [];
  private nextOrder = 0;

  get length(): number {
    return this.heap.length;
  }

  /** The earliest due time. The heap must not be empty. */
  get first(): number {
    return this.heap[0].at;
  }

  push(at: number, item: T): void {
    const { heap } = this;
    let hole = heap.length;
    const entry = { at, order: this.nextOrder++, item };
    heap.push(entry);
    while (hole > 0) {
      const parent = (hole - 1) >> 1;
      if (!isBefore(entry, heap[parent])) break;
      heap[hole] = heap[parent];
      hole = parent;
    }
    heap[hole] = entry;
  }

  /** Removes and returns the item that is due first. The heap must not be empty. */
  shift(): T {
    const { heap } = this;
    const { item } = heap[0];
    const last = heap.pop() as Entry<T>;
    const { length } = heap;
    if (length === 0) return item;
    let hole = 0;
    for (;;) {
      let child = 2 * hole + 1;
      if (child >= length) break;
      if (child + 1 < length && isBefore(heap[child + 1], heap[child])) child++;
      if (!isBefore(heap[child], last)) break;
      heap[hole] = heap[child];
      hole = child;
    }
    heap[hole] = last;
    return item;
  }
}
