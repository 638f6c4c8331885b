/** A persistent (immutable) array, stored as a trie. An update copies only the path to the changed index. */

/** Each trie node has 2^BITS slots, except the root, which grows as needed. */
const BITS = 5;
const WIDTH = 1 << BITS;
const LEVELS = 4;
const TOP = (LEVELS - 1) * BITS;

type Part = readonly unknown[];

export class SharedArray<T = number> {
  private readonly top: Part;
  /** The value at every index that has never been set. */
  private readonly otherwise: T;

  constructor(otherwise: T, top: Part = []) {
    this.otherwise = otherwise;
    this.top = top;
  }

  get(place: number): T {
    let part = this.top[place >> TOP] as Part | undefined;
    for (let level = LEVELS - 2; level > 0 && part !== undefined; level--)
      part = part[(place >> (level * BITS)) & (WIDTH - 1)] as Part | undefined;
    return (part?.[place & (WIDTH - 1)] as T | undefined) ?? this.otherwise;
  }

  /** Returns a copy with `value` at `index`. */
  with(place: number, value: T): SharedArray<T> {
    return new SharedArray(this.otherwise, changed(this.top, LEVELS - 1, place, value));
  }

  toJSON(): Part {
    return this.top;
  }
}

function changed(part: Part = [], level: number, place: number, value: unknown): Part {
  const copy = part.slice();
  const at = level === LEVELS - 1 ? place >> TOP : (place >> (level * BITS)) & (WIDTH - 1);
  copy[at] = level === 0 ? value : changed(part[at] as Part | undefined, level - 1, place, value);
  return copy;
}
