/**
 * A small cache in front of the shards, which absorbs reads of hot keys.
 *
 * Sources: Fan, Lim, Andersen, and Kaminsky, "Small cache, big effect", SoCC 2011, §2 (every request passes
 * through one front end); Nishtala et al., "Scaling Memcache at Facebook", NSDI 2013, §3.2.1 (stale sets).
 *
 * A write passes through to the server and invalidates its key. A reply fills the cache only if no write to
 * the key is in flight and no other reply has shown a newer version. Hits are linearizable, because a read
 * that overlaps a write may return either value. The cache holds only copies, so a crash loses no data.
 */
import type { Operation } from "../../simulation/protocol.ts";

/** A key with requests in flight to the servers. */
interface OpenKey {
  inFlight: number;
  writes: number;
  /** The newest version in any reply since this entry was created. */
  newest: number;
}

export class FrontCache {
  readonly counts = { reads: 0, hits: 0 };
  private readonly capacity: number;
  private readonly perfect: boolean;
  /** Cached values by key, ordered from least to most recently used. */
  private readonly held = new Map<number, number>();
  private readonly open = new Map<number, OpenKey>();

  /** @param perfect cache only the most popular keys (0 … capacity − 1) instead of using LRU eviction */
  constructor(capacity: number, perfect: boolean) {
    this.capacity = capacity;
    this.perfect = perfect;
  }

  get size(): number {
    return this.held.size;
  }

  /** Returns the cached value for a read, or `undefined` for a miss or a write. */
  look(operation: Operation): number | undefined {
    if (operation.kind === "write") return undefined;
    const { key } = operation;
    this.counts.reads++;
    const value = this.held.get(key);
    if (value === undefined) return undefined;
    this.counts.hits++;
    if (!this.perfect) {
      this.held.delete(key);
      this.held.set(key, value);
    }
    return value;
  }

  /** Records that a request was sent to the key's owner. */
  requestSent({ key, kind }: Operation): void {
    const open = this.open.get(key) ?? { inFlight: 0, writes: 0, newest: 0 };
    this.open.set(key, open);
    open.inFlight++;
    if (kind === "write") open.writes++;
  }

  drop(key: number): void {
    this.held.delete(key);
  }

  /** Records the owner's reply. Returns true if its value is known to be current, and so may be cached. */
  answered({ key, kind }: Operation, version: number): boolean {
    const open = this.open.get(key);
    if (open === undefined) return false;
    const newest = open.writes === 0 && version >= open.newest;
    open.newest = Math.max(open.newest, version);
    if (kind === "write") open.writes--;
    if (--open.inFlight === 0) this.open.delete(key);
    return newest;
  }

  fill(key: number, value: number): void {
    if (this.perfect && key >= this.capacity) return;
    this.held.delete(key);
    this.held.set(key, value);
    if (this.held.size <= this.capacity) return;
    for (const oldest of this.held.keys()) {
      this.held.delete(oldest);
      return;
    }
  }
}
