/**
 * A bounded bit set of operation IDs, which count up from 0.
 *
 * A ring buffer covers the latest `WINDOW` IDs, so memory does not grow with the length of the run. Older IDs
 * are *forgotten*, and callers must assume that they may have been added.
 */

/** Number of IDs covered (128 KiB of bits). Must be a power of two. */
const WINDOW = 1 << 20;

export class IdSet {
  /** The bits, in 32-bit words. Grows to `WINDOW` bits and then wraps around. */
  private words: number[] = [];
  private highest = -1;

  /** Returns true if `id` was added and is recent enough for the set to still track it. */
  has(id: number): boolean {
    if (id > this.highest || id <= this.highest - WINDOW) return false;
    return ((this.words[(id & (WINDOW - 1)) >>> 5] >>> (id & 31)) & 1) === 1;
  }

  /** Returns true if `id` is too old for the set to know whether it was added. */
  forgets(id: number): boolean {
    return id <= this.highest - WINDOW;
  }

  /** Returns true if `id` was added, or if `id` is too old for the set to know. */
  mayHave(id: number): boolean {
    if (id > this.highest) return false; // Fast path.
    return this.forgets(id) || this.has(id);
  }

  /** Adds an ID. Has no effect if the ID is older than the window of IDs that the set tracks. */
  add(id: number): void {
    const word = (id & (WINDOW - 1)) >>> 5;
    // Fast path for consecutive IDs. The ID's own bit is about to be set, so nothing needs to be cleared.
    if (id === this.highest + 1 && word < this.words.length) this.highest = id;
    else if (id > this.highest) this.advance(id);
    else if (this.forgets(id)) return;
    this.words[word] |= 1 << (id & 31);
  }

  /** Adds `id` and returns true if it is definitely new. Otherwise, returns false. */
  addNew(id: number): boolean {
    if (this.mayHave(id)) return false;
    this.add(id);
    return true;
  }

  /** Returns an independent copy. */
  copy(): IdSet {
    const copy = new IdSet();
    copy.words = this.words.slice();
    copy.highest = this.highest;
    return copy;
  }

  /** Adds the IDs in `other`, except for IDs that are too old for `other` to track. */
  merge(other: IdSet): void {
    if (other.highest < WINDOW && this.highest < WINDOW) {
      if (other.highest > this.highest) this.advance(other.highest);
      for (let i = 0; i < other.words.length; i++) this.words[i] |= other.words[i];
      return;
    }
    for (let id = Math.max(0, other.highest - WINDOW + 1); id <= other.highest; id++)
      if (other.has(id)) this.add(id);
  }

  /** Advances the window to `id`, appending words or clearing the bits of IDs that fall out of the window. */
  private advance(id: number): void {
    const { words } = this;
    // Work a word at a time, because the gap between IDs can be large.
    for (let at = this.highest + 1; at <= id; at += 32 - (at & 31)) {
      const word = (at & (WINDOW - 1)) >>> 5;
      if (word === words.length) words.push(0);
      else if (at >= WINDOW) {
        const upTo = at - (at & 31) + 31 <= id ? -1 : (2 << (id & 31)) - 1;
        words[word] &= ~upTo | ((1 << (at & 31)) - 1);
      }
    }
    this.highest = id;
  }
}
