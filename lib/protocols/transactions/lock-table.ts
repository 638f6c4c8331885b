/**
 * A table of shared and exclusive locks with a wait queue per key (Gray & Reuter, "Transaction Processing:
 * Concepts and Techniques", 1993, §8.3 and §8.4).
 *
 * Transactions are identified by number. A smaller number means an older transaction.
 */

interface LockRequest {
  readonly who: number;
  readonly exclusive: boolean;
}

/** A key's lock. `queue` is null if there are no waiters, which is the common case. */
interface Lock {
  readonly holders: number[];
  /** Whether the lock is in exclusive mode, and thus has a single holder. */
  exclusive: boolean;
  queue: LockRequest[] | null;
}

const NONE: readonly number[] = [];

export class LockTable {
  private readonly locks = new Map<number, Lock>();
  /** The key that each blocked transaction is waiting for. */
  private readonly waiting = new Map<number, number>();

  /** Returns whether `who` holds the lock on `key`. If `exclusive` is set, a shared lock does not count. */
  holds(key: number, who: number, exclusive: boolean): boolean {
    const lock = this.locks.get(key);
    return lock !== undefined && (lock.exclusive || !exclusive) && lock.holders.includes(who);
  }

  /** Returns the key that `who` is waiting for, if any. */
  waitsFor(who: number): number | undefined {
    return this.waiting.size === 0 ? undefined : this.waiting.get(who);
  }

  /** Returns the holder of the exclusive lock on `key`, if any. */
  writerOf(key: number): number | undefined {
    const lock = this.locks.get(key);
    return lock?.exclusive ? lock.holders[0] : undefined;
  }

  /**
   * Returns the holders and earlier waiters that conflict with a lock request. The request need not be queued
   * yet. An empty result means that the lock can be granted.
   */
  before(key: number, who: number, exclusive: boolean, oldestFirst = false): readonly number[] {
    const lock = this.locks.get(key);
    if (lock === undefined) return NONE;
    const holders = conflictingHolders(lock, who, exclusive);
    if (lock.queue === null) return holders;
    const before = holders.slice();
    const place = queuePosition(lock.queue, who, oldestFirst);
    for (let i = 0; i < place; i++) if (exclusive || lock.queue[i].exclusive) before.push(lock.queue[i].who);
    return before;
  }

  /**
   * Returns enough wait-for edges from `who` to detect any deadlock. These are the conflicting holders or, if
   * there are none, the nearest conflicting waiter ahead in the queue.
   */
  waitForEdges(who: number): readonly number[] {
    const lock = this.locks.get(this.waiting.get(who) ?? -1);
    if (lock === undefined || lock.queue === null) return NONE;
    const at = indexOf(lock.queue, who);
    if (at < 0) return NONE;
    const { exclusive } = lock.queue[at];
    const holders = conflictingHolders(lock, who, exclusive);
    if (holders.length > 0) return holders;
    for (let i = at - 1; i >= 0; i--) if (exclusive || lock.queue[i].exclusive) return [lock.queue[i].who];
    return NONE;
  }

  /** Grants a lock. The caller must first check that `before` returns no conflicts. */
  take(key: number, who: number, exclusive: boolean): void {
    const lock = this.locks.get(key);
    if (lock === undefined) this.locks.set(key, { holders: [who], exclusive, queue: null });
    else {
      if (!lock.holders.includes(who)) lock.holders.push(who);
      lock.exclusive = exclusive;
    }
  }

  /** Queues a lock request at the tail or, with `oldestFirst`, ahead of all younger transactions. */
  wait(key: number, who: number, exclusive: boolean, oldestFirst = false): void {
    const lock = this.locks.get(key) as Lock;
    lock.queue ??= [];
    lock.queue.splice(queuePosition(lock.queue, who, oldestFirst), 0, { who, exclusive });
    this.waiting.set(who, key);
  }

  /**
   * Releases a lock or cancels a queued request. Returns the transactions that acquire the lock as a result.
   */
  release(key: number, who: number): readonly number[] {
    const lock = this.locks.get(key);
    if (lock === undefined) return NONE;
    const { holders, queue } = lock;
    const held = holders.indexOf(who);
    if (held >= 0) holders.splice(held, 1);
    if (queue === null) {
      if (holders.length === 0) this.locks.delete(key);
      return NONE;
    }
    if (this.waiting.get(who) === key) {
      this.waiting.delete(who);
      queue.splice(indexOf(queue, who), 1);
    }
    return this.grant(key, lock, queue);
  }

  /** Grants the lock to the longest compatible prefix of the queue, and returns those transactions. */
  private grant(key: number, lock: Lock, queue: LockRequest[]): readonly number[] {
    const { holders } = lock;
    const granted: number[] = [];
    while (queue.length > 0 && conflictingHolders(lock, queue[0].who, queue[0].exclusive).length === 0) {
      const next = queue.shift() as LockRequest;
      this.waiting.delete(next.who);
      // In a lock upgrade, the transaction is already a holder.
      if (!holders.includes(next.who)) holders.push(next.who);
      lock.exclusive = next.exclusive;
      granted.push(next.who);
    }
    if (queue.length === 0) lock.queue = null;
    if (holders.length === 0) this.locks.delete(key);
    return granted;
  }
}

function conflictingHolders(
  { holders, exclusive }: Lock,
  who: number,
  wantsExclusive: boolean,
): readonly number[] {
  if (!(exclusive || wantsExclusive)) return NONE;
  return holders.length === 1 && holders[0] !== who ? holders.slice() : holders.filter((one) => one !== who);
}

/**
 * Returns the index of transaction `who` in the queue, or -1. Uses a plain loop for speed, because an
 * overloaded queue can hold thousands of requests.
 */
function indexOf(queue: readonly LockRequest[], who: number): number {
  for (let i = 0; i < queue.length; i++) if (queue[i].who === who) return i;
  return -1;
}

/** Returns the index of a request in the queue, or the index at which to insert it. */
function queuePosition(queue: readonly LockRequest[], who: number, oldestFirst: boolean): number {
  const there = indexOf(queue, who);
  if (there >= 0) return there;
  const younger = oldestFirst ? queue.findIndex((claim) => claim.who > who) : -1;
  return younger < 0 ? queue.length : younger;
}
