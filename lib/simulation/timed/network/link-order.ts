/**
 * Enforces FIFO delivery on stream links by tracking the last arrival time on each link.
 *
 * Small clusters use a dense table of all pairs. That would take 800 MB for 10,000 nodes, so large clusters
 * use a hash table instead. When it fills up, links with no message in flight are evicted.
 */

/** Largest number of endpoints that uses the dense table, which then takes 8 MB. */
const MAX_DENSE_ENDPOINTS = 1024;
const FIRST_CAPACITY = 1 << 12;
const NONE = -1;

export class LinkOrder {
  private readonly endpoints: number;
  private readonly table: Float64Array | null;
  /** Keys of the hash table (`from * endpoints + to`). `arrivals` holds each link's last arrival time. */
  private links = new Float64Array(0);
  private arrivals = new Float64Array(0);
  private used = 0;
  /** Lower bound on the time of any future send. */
  private passed = Number.NEGATIVE_INFINITY;

  /** @param mostInTable the largest number of endpoints that uses the dense table */
  constructor(endpoints: number, mostInTable: number = MAX_DENSE_ENDPOINTS) {
    this.endpoints = endpoints;
    this.table = endpoints <= mostInTable ? new Float64Array(endpoints * endpoints) : null;
    if (this.table === null) this.allocate(FIRST_CAPACITY);
  }

  /**
   * Returns the message's arrival time, delayed if necessary so that the message does not overtake an earlier
   * message on the same link.
   */
  keep(from: number, to: number, arrival: number): number {
    const link = from * this.endpoints + to;
    const { table } = this;
    if (table === null) return this.keepHashed(link, arrival);
    const last = table[link];
    const kept = arrival < last ? last : arrival;
    table[link] = kept;
    return kept;
  }

  /** Declares that no future send is earlier than `now`, so entries for older arrivals can be evicted. */
  pass(now: number): void {
    this.passed = now;
  }

  private keepHashed(link: number, arrival: number): number {
    const at = this.findEntry(link);
    const { links, arrivals } = this;
    if (links[at] === link) {
      if (arrival > arrivals[at]) arrivals[at] = arrival;
      return arrivals[at];
    }
    links[at] = link;
    arrivals[at] = arrival;
    if (2 * ++this.used > links.length) this.rehash();
    return arrival;
  }

  /** Returns the index of a link's entry, or of the empty entry where it belongs (linear probing). */
  private findEntry(link: number): number {
    const { links } = this;
    const last = links.length - 1;
    let at = (Math.imul(link % 0x7fffffff, 0x9e3779b1) >>> 7) & last;
    while (links[at] !== NONE && links[at] !== link) at = (at + 1) & last;
    return at;
  }

  /**
   * Rebuilds the hash table, keeping only the links that have a message in flight. The new table is at most a
   * quarter full.
   */
  private rehash(): void {
    const { links, arrivals, passed } = this;
    let left = 0;
    for (let i = 0; i < links.length; i++) if (links[i] !== NONE && arrivals[i] > passed) left++;
    let capacity = FIRST_CAPACITY;
    while (capacity < 4 * left) capacity *= 2;
    this.allocate(capacity);
    for (let i = 0; i < links.length; i++) {
      if (links[i] === NONE || arrivals[i] <= passed) continue;
      const at = this.findEntry(links[i]);
      this.links[at] = links[i];
      this.arrivals[at] = arrivals[i];
    }
    this.used = left;
  }

  private allocate(capacity: number): void {
    this.links = new Float64Array(capacity).fill(NONE);
    this.arrivals = new Float64Array(capacity);
  }
}
