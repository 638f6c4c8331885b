/** One server's LRU cache of keys, with a time to live (TTL). */
export class KeyCache {
  private readonly entries: number;
  private readonly expires: number;
  /** Insertion time of each key, ordered from least to most recently used. */
  private readonly keys = new Map<number, number>();

  constructor(entries: number, expires: number) {
    this.entries = entries;
    this.expires = expires;
  }

  get size(): number {
    return this.keys.size;
  }

  has(key: number, now: number): boolean {
    const since = this.keys.get(key);
    if (since === undefined) return false;
    this.keys.delete(key);
    if (now - since >= this.expires) return false;
    this.keys.set(key, since);
    return true;
  }

  put(key: number, now: number): void {
    this.keys.delete(key);
    this.keys.set(key, now);
    if (this.keys.size <= this.entries) return;
    const [oldest] = this.keys.keys();
    this.keys.delete(oldest);
  }
}
