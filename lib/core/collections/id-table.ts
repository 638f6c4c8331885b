/**
 * A hash table from operation IDs to small integers, stored in two typed arrays.
 *
 * IDs are sequential and short-lived, so the identity hash gives good locality. A built-in `Map` is three
 * times slower here, mostly because of garbage collection.
 *
 * It uses Robin Hood hashing (P. Celis, P.-Å. Larson & J. I. Munro, FOCS 1985) with backward-shift deletion.
 * Entries stay sorted by home slot, so lookups and removals stop early. Plain linear probing would scan to
 * the end of the cluster, and sequential IDs form one long cluster.
 */

const EMPTY = -1;
/** V8 allocates typed arrays of up to 64 bytes on its own heap, which is far cheaper for the many tables that stay small. */
const FIRST_SIZE = 8;

export class IdTable {
  private ids = new Float64Array(FIRST_SIZE).fill(EMPTY);
  private slots = new Int32Array(FIRST_SIZE);
  private mask = FIRST_SIZE - 1;
  private used = 0;

  has(id: number): boolean {
    return this.find(id) >= 0;
  }

  /** Returns the value for an ID, or −1 if it is absent. IDs are non-negative integers. */
  get(id: number): number {
    const at = this.find(id);
    return at < 0 ? -1 : this.slots[at];
  }

  /** Inserts an ID, which must not already be present. */
  add(id: number, slot: number): void {
    if (2 * ++this.used > this.mask) this.grow();
    this.insert(id, slot);
  }

  /** Removes an ID if it is present. */
  remove(id: number): void {
    const { ids, slots, mask } = this;
    let hole = this.find(id);
    if (hole < 0) return;
    this.used--;
    for (let at = (hole + 1) & mask; ids[at] !== EMPTY && ((ids[at] >>> 0) & mask) !== at;) {
      ids[hole] = ids[at];
      slots[hole] = slots[at];
      hole = at;
      at = (at + 1) & mask;
    }
    ids[hole] = EMPTY;
  }

  private find(id: number): number {
    const { ids, mask } = this;
    let at = (id >>> 0) & mask;
    for (let distance = 0; ids[at] !== EMPTY; distance++) {
      if (ids[at] === id) return at;
      // This entry is closer to its home slot than `id` would be, so `id` would have displaced it.
      if (((at - (ids[at] >>> 0)) & mask) < distance) return -1;
      at = (at + 1) & mask;
    }
    return -1;
  }

  private insert(newId: number, newSlot: number): void {
    const { ids, slots, mask } = this;
    let id = newId;
    let slot = newSlot;
    let at = (id >>> 0) & mask;
    for (let distance = 0; ids[at] !== EMPTY; distance++) {
      const other = (at - (ids[at] >>> 0)) & mask;
      if (other < distance) {
        const pushedId = ids[at];
        const pushedSlot = slots[at];
        ids[at] = id;
        slots[at] = slot;
        id = pushedId;
        slot = pushedSlot;
        distance = other;
      }
      at = (at + 1) & mask;
    }
    ids[at] = id;
    slots[at] = slot;
  }

  private grow(): void {
    const { ids, slots } = this;
    const size = (ids.length < 4096 ? 4 : 2) * ids.length;
    this.ids = new Float64Array(size).fill(EMPTY);
    this.slots = new Int32Array(size);
    this.mask = size - 1;
    for (let at = 0; at < ids.length; at++) if (ids[at] !== EMPTY) this.insert(ids[at], slots[at]);
  }
}
