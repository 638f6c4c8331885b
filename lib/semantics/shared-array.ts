/** A persistent (immutable) array, stored as a trie. An update copies only the path to the changed index. */

/** Each trie node has 2^BITS slots, except the root, which grows as needed. */
const BITS = 5;
const WIDTH = 1 << BITS;
const LEVELS = 4;
const TOP = (LEVELS - 1) * BITS;

type TrieNode = readonly unknown[];

export class SharedArray<T = number> {
  private readonly top: TrieNode;
  /** The value at every index that has never been set. */
  private readonly defaultValue: T;

  constructor(defaultValue: T, top: TrieNode = []) {
    this.defaultValue = defaultValue;
    this.top = top;
  }

  get(index: number): T {
    let part = this.top[index >> TOP] as TrieNode | undefined;
    for (let level = LEVELS - 2; level > 0 && part !== undefined; level--)
      part = part[(index >> (level * BITS)) & (WIDTH - 1)] as TrieNode | undefined;
    return (part?.[index & (WIDTH - 1)] as T | undefined) ?? this.defaultValue;
  }

  /** Returns a copy with `value` at `index`. */
  with(index: number, value: T): SharedArray<T> {
    return new SharedArray(this.defaultValue, withValue(this.top, LEVELS - 1, index, value));
  }

  toJSON(): TrieNode {
    return this.top;
  }
}

function withValue(part: TrieNode = [], level: number, index: number, value: unknown): TrieNode {
  const copy = part.slice();
  const at = level === LEVELS - 1 ? index >> TOP : (index >> (level * BITS)) & (WIDTH - 1);
  copy[at] = level === 0 ? value : withValue(part[at] as TrieNode | undefined, level - 1, index, value);
  return copy;
}
