/** The list behind a queue. It is kept in chunks, because a long array moves all of its items at each change. */

const CHUNK = 1024;

/** Returns the number of leading items for which a test holds. It must fail for all later ones. */
function leading<Item>(items: readonly Item[], holds: (item: Item) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(items[middle])) low = middle + 1;
    else high = middle;
  }
  return low;
}

export class Line<Item> {
  /** No chunk is empty, unless it is the only one. */
  private chunks: Item[][] = [[]];
  private count = 0;
  private isExposed = false;

  get length(): number {
    return this.isExposed ? this.chunks[0].length : this.count;
  }

  /** The items as one array, which stays up to date and which a user may change. The line then stays in one chunk. */
  get array(): Item[] {
    if (this.chunks.length > 1) this.chunks = [this.chunks.flat()];
    this.isExposed = true;
    return this.chunks[0];
  }

  get first(): Item {
    return this.chunks[0][0];
  }

  get last(): Item {
    const chunk = this.chunks[this.chunks.length - 1];
    return chunk[chunk.length - 1];
  }

  /** Counts the leading items for which a test holds, in a line that is sorted by it. */
  countLeading(holds: (item: Item) => boolean): number {
    const { chunks } = this;
    if (this.length === 0 || holds(this.last)) return this.length;
    const whole = leading(chunks, (chunk) => holds(chunk[chunk.length - 1]));
    let count = leading(chunks[whole], holds);
    for (let i = 0; i < whole; i++) count += chunks[i].length;
    return count;
  }

  findIndex(holds: (item: Item) => boolean): number {
    let before = 0;
    for (const chunk of this.chunks) {
      const at = chunk.findIndex((item) => holds(item));
      if (at >= 0) return before + at;
      before += chunk.length;
    }
    return -1;
  }

  insert(position: number, item: Item): void {
    const { chunks } = this;
    let index = chunks.length - 1;
    if (position === this.length) chunks[index].push(item);
    else {
      let at = position;
      for (index = 0; at > chunks[index].length; index++) at -= chunks[index].length;
      chunks[index].splice(at, 0, item);
    }
    this.count++;
    if (chunks[index].length > CHUNK && !this.isExposed)
      chunks.splice(index + 1, 0, chunks[index].splice(CHUNK / 2));
  }

  push(item: Item): void {
    this.insert(this.length, item);
  }

  takeAt(position: number): Item {
    const { chunks } = this;
    let at = position;
    let index = 0;
    for (; at >= chunks[index].length; index++) at -= chunks[index].length;
    const item = at === 0 ? (chunks[index].shift() as Item) : chunks[index].splice(at, 1)[0];
    this.count--;
    if (chunks[index].length === 0 && chunks.length > 1) chunks.splice(index, 1);
    return item;
  }

  remove(item: Item): void {
    let before = 0;
    for (const chunk of this.chunks) {
      const at = chunk.indexOf(item);
      if (at >= 0) {
        this.takeAt(before + at);
        return;
      }
      before += chunk.length;
    }
  }
}

/** A rank in a queue. A lower one goes first, and lists are compared item by item. */
export type Priority = number | string | readonly Priority[];

export function comparePriorities(a: Priority, b: Priority): number {
  if (!Array.isArray(a) && !Array.isArray(b)) return a < b ? -1 : Number(a > b);
  const [left, right] = [a, b].map((one): readonly Priority[] => (Array.isArray(one) ? one : [one]));
  for (let i = 0; i < left.length && i < right.length; i++) {
    const order = comparePriorities(left[i], right[i]);
    if (order !== 0) return order;
  }
  return left.length - right.length;
}
