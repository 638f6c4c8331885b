/**
 * A small discrete-event simulator of transactions on one node with unlimited CPU, used as a reference for
 * the contention models.
 *
 * Each access takes its key when it starts, and the commit follows the last access. Locks are granted in
 * request order. A transaction whose request closes a cycle of waits restarts. Optimistic transactions are
 * validated at the end and restart if they fail.
 */
import type { RandomStream } from "../../core/random/random.ts";

export interface Contention {
  /**
   * `locks` is strict two-phase locking. The other values name the accesses that optimistic control
   * validates. `writes` is validated from the start of the transaction, and the others from the time of the
   * access.
   */
  readonly control: "locks" | "accesses" | "reads" | "writes";
  /** A number of closed-loop clients, or a Poisson arrival rate. */
  readonly load: { readonly clients: number } | { readonly arrivalRate: number };
  readonly size: number;
  readonly readShare: number;
  readonly drawKey: () => number;
  readonly accessTime: number;
  readonly commitTime: number;
  /** Mean client think time between transactions. Defaults to 0. */
  readonly thinkTime?: number;
  /**
   * Draws access and think times as multiples of their means. Defaults to uniform on [0.5, 1.5] for accesses
   * and [0, 2] for think times.
   */
  readonly drawTime?: () => number;
  /** Number of commits to measure, after a warm-up of one fifth as many. */
  readonly commits: number;
  readonly random: RandomStream;
}

interface Access {
  readonly key: number;
  readonly writes: boolean;
}

interface Transaction {
  readonly accesses: readonly Access[];
  /** Number of accesses started. */
  done: number;
  readonly arrived: number;
  began: number;
  readAt: number[];
  waitsFor: Lock | null;
}

interface Lock {
  readonly holders: Map<Transaction, boolean>;
  readonly queue: { readonly by: Transaction; readonly writes: boolean }[];
}

/** Simulation results. All but `throughput` are means per committed transaction. */
export interface Contended {
  readonly throughput: number;
  readonly latency: number;
  /** Lock requests that had to wait. */
  readonly waits: number;
  /** Deadlocks or failed validations. */
  readonly aborts: number;
}

export function simulateContention(given: Contention): Contended {
  return new Store(given).run();
}

class Store {
  private readonly given: Contention;
  private readonly events: { readonly at: number; readonly does: () => void }[] = [];
  private readonly locks = new Map<number, Lock>();
  private readonly written = new Map<number, number>();
  private now = 0;
  private readonly total = { commits: 0, latency: 0, waits: 0, aborts: 0 };

  constructor(given: Contention) {
    this.given = given;
  }

  run(): Contended {
    const { load, commits, accessTime, size, random } = this.given;
    if ("clients" in load)
      for (let i = 0; i < load.clients; i++)
        this.after(random.uniform() * size * accessTime, () => this.arrive());
    else this.nextArrival(load.arrivalRate);
    const runUntil = (count: number): void => {
      while (this.total.commits < count) {
        const next = this.events.pop();
        if (next === undefined) throw new Error("no events left: all transactions are blocked");
        this.now = next.at;
        next.does();
      }
    };
    runUntil(commits / 5);
    Object.assign(this.total, { commits: 0, latency: 0, waits: 0, aborts: 0 });
    const began = this.now;
    runUntil(commits);
    const { latency, waits, aborts } = this.total;
    return {
      throughput: commits / (this.now - began),
      latency: latency / commits,
      waits: waits / commits,
      aborts: aborts / commits,
    };
  }

  /** Schedules an event. The list is sorted in descending time, so the next event is last. */
  private after(delay: number, does: () => void): void {
    const at = this.now + delay;
    let low = 0;
    let high = this.events.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.events[middle].at > at) low = middle + 1;
      else high = middle;
    }
    this.events.splice(low, 0, { at, does });
  }

  private nextArrival(rate: number): void {
    this.after(-Math.log(1 - this.given.random.uniform()) / rate, () => {
      this.arrive();
      this.nextArrival(rate);
    });
  }

  private arrive(): void {
    const { size, readShare, drawKey, random } = this.given;
    const keys = new Set<number>();
    while (keys.size < size) keys.add(drawKey());
    const accesses = [...keys].map((key) => ({ key, writes: random.uniform() >= readShare }));
    this.begin({ accesses, done: 0, arrived: this.now, began: 0, readAt: [], waitsFor: null });
  }

  /** Starts a transaction, or restarts it with the same accesses. */
  private begin(t: Transaction): void {
    Object.assign(t, { done: 0, began: this.now, readAt: [] });
    this.next(t);
  }

  private next(t: Transaction): void {
    if (t.done === t.accesses.length) this.after(this.given.commitTime, () => this.end(t));
    else if (this.given.control === "locks") this.ask(t, t.accesses[t.done]);
    else this.access(t);
  }

  private access(t: Transaction): void {
    t.done++;
    t.readAt.push(this.now);
    const { accessTime, random, drawTime = () => 0.5 + random.uniform() } = this.given;
    // Randomize access times so that clients do not run in lockstep.
    this.after(accessTime * drawTime(), () => this.next(t));
  }

  private ask(t: Transaction, { key, writes }: Access): void {
    const lock: Lock = this.locks.get(key) ?? { holders: new Map(), queue: [] };
    this.locks.set(key, lock);
    lock.queue.push({ by: t, writes });
    t.waitsFor = lock;
    this.grant(lock);
    if (t.waitsFor === null) return;
    this.total.waits++;
    if (!this.meets(t, t, new Set())) return;
    this.total.aborts++;
    lock.queue.pop();
    t.waitsFor = null;
    this.release(t);
    this.begin(t);
  }

  private grant(lock: Lock): void {
    for (let [first] = lock.queue; first !== undefined; [first] = lock.queue) {
      if (lock.holders.size > 0 && (first.writes || [...lock.holders.values()].includes(true))) return;
      lock.queue.shift();
      lock.holders.set(first.by, first.writes);
      first.by.waitsFor = null;
      this.access(first.by);
    }
  }

  /**
   * Returns whether the waits-for graph has a path from `from` to `to`. A request waits for the holders and
   * for all requests queued ahead of it.
   */
  private meets(from: Transaction, to: Transaction, seen: Set<Transaction>): boolean {
    const lock = from.waitsFor;
    if (lock === null || seen.has(from)) return false;
    seen.add(from);
    const before = lock.queue
      .slice(
        0,
        lock.queue.findIndex(({ by }) => by === from),
      )
      .map(({ by }) => by);
    return [...lock.holders.keys(), ...before].some((one) => one === to || this.meets(one, to, seen));
  }

  private release(t: Transaction): void {
    for (const { key } of t.accesses.slice(0, t.done)) {
      const lock = this.locks.get(key);
      if (lock === undefined) throw new Error(`key ${key} has no lock`);
      lock.holders.delete(t);
      this.grant(lock);
      if (lock.holders.size === 0) this.locks.delete(key);
    }
  }

  private end(t: Transaction): void {
    const { control, load, thinkTime = 0, random, drawTime = () => 2 * random.uniform() } = this.given;
    if (control === "locks") this.release(t);
    else if (this.isOverwritten(t, control)) {
      this.total.aborts++;
      this.begin(t);
      return;
    }
    for (const { key, writes } of t.accesses) if (writes) this.written.set(key, this.now);
    this.total.commits++;
    this.total.latency += this.now - t.arrived;
    if ("clients" in load) this.after(thinkTime * drawTime(), () => this.arrive());
  }

  private isOverwritten(t: Transaction, control: "accesses" | "reads" | "writes"): boolean {
    return t.accesses.some(({ key, writes }, i) => {
      const since = control === "writes" ? t.began : t.readAt[i];
      const isJudged = control === "accesses" || writes === (control === "writes");
      return isJudged && (this.written.get(key) ?? Number.NEGATIVE_INFINITY) > since;
    });
  }
}
