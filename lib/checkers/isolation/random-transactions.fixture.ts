/** Random transaction histories from stores with various isolation guarantees. */
import type { Access, CheckedTransaction } from "../../core/history-types.ts";
import type { RandomStream } from "../../core/random/random.ts";

type Draft<T> = { -readonly [Name in keyof T]: T[Name] };

/** A running transaction and its remaining steps. */
interface Running {
  readonly id: number;
  readonly plan: { kind: "read" | "write"; key: number }[];
  readonly accesses: Draft<Access>[];
  readonly own: Map<number, number>;
  snapshot: ReadonlyMap<number, number>;
  state: "idle" | "open" | "committed" | "aborted";
  invoked: number;
  completed: number;
}

export interface TransactionShape {
  readonly transactions: number;
  readonly keys: number;
  /** Maximum number of accesses per transaction. */
  readonly accesses: number;
  /** Whether each write is preceded by a read of its key. */
  readonly updates: boolean;
}

/**
 * A store with randomly chosen isolation behavior:
 *
 * - Reads see uncommitted data, committed data, a fresh snapshot, or a stale snapshot.
 * - Writes are applied immediately or at commit.
 * - First-committer-wins is on or off.
 */
class WeakStore {
  private readonly stream: RandomStream;
  private readonly reads: "dirty" | "committed" | "snapshot" | "old snapshot";
  private readonly inPlace: boolean;
  private readonly firstWins: boolean;
  /** All versions of each key in order, and the committed state after each commit. */
  private readonly versions = new Map<number, { value: number; by: Running }[]>();
  private readonly states: ReadonlyMap<number, number>[] = [new Map()];
  written = 0;

  constructor(stream: RandomStream) {
    this.stream = stream;
    this.reads = (["dirty", "committed", "snapshot", "old snapshot"] as const)[stream.integer(4)];
    this.inPlace = stream.uniform() < 0.6;
    this.firstWins = stream.uniform() < 0.5;
  }

  private newest(key: number, isDirty: boolean): number {
    const there = (this.versions.get(key) ?? []).filter(
      ({ by }) => by.state === "committed" || (isDirty && by.state === "open"),
    );
    return there.length === 0 ? -1 : there[there.length - 1].value;
  }

  /** Executes a transaction's next step. */
  step(one: Running, now: number): void {
    const next = one.plan.shift();
    if (one.state === "idle") {
      if (next !== undefined) one.plan.unshift(next);
      const age = this.reads === "old snapshot" ? this.stream.integer(Math.min(2, this.states.length)) : 0;
      one.snapshot = this.states[this.states.length - 1 - age];
      one.state = "open";
      one.invoked = now;
    } else if (next === undefined) {
      this.end(one);
      one.completed = now;
    } else if (next.kind === "read") {
      const kept = this.reads === "dirty" || this.reads === "committed" ? null : one.snapshot;
      const seen = kept === null ? this.newest(next.key, this.reads === "dirty") : (kept.get(next.key) ?? -1);
      one.accesses.push({ ...next, value: one.own.get(next.key) ?? seen });
    } else {
      const access = { ...next, value: this.written++ };
      one.own.set(next.key, access.value);
      one.accesses.push(access);
      if (this.inPlace) this.install(one, access);
    }
  }

  private install(one: Running, access: Draft<Access>): void {
    access.replaced = this.newest(access.key, this.inPlace);
    this.versions.set(access.key, [
      ...(this.versions.get(access.key) ?? []),
      { value: access.value, by: one },
    ]);
  }

  private end(one: Running): void {
    const keys = [...one.own.keys()];
    const isLate = keys.some((key) => this.newest(key, false) !== (one.snapshot.get(key) ?? -1));
    const aborts = this.stream.uniform() < 0.08 || (this.firstWins && isLate);
    if (!this.inPlace) {
      for (const access of one.accesses) {
        if (access.kind === "read") continue;
        if (!aborts && one.own.get(access.key) === access.value) this.install(one, access);
        access.replaced = access.replaced ?? this.newest(access.key, false);
      }
    }
    one.state = aborts ? "aborted" : "committed";
    const state = new Map([...this.versions.keys()].map((key) => [key, this.newest(key, false)]));
    if (!aborts) this.states.push(state);
  }
}

/**
 * Generates a small history of interleaved transactions on a random `WeakStore`. In some histories, one read
 * is then corrupted.
 */
export function weakHistory(stream: RandomStream, shape: TransactionShape): CheckedTransaction[] {
  const store = new WeakStore(stream);
  const all = Array.from({ length: shape.transactions }, (_, id): Running => {
    const plan = Array.from({ length: 1 + stream.integer(shape.accesses) }, () => {
      const step = {
        kind: stream.uniform() < 0.5 ? "read" : "write",
        key: stream.integer(shape.keys),
      } as const;
      return shape.updates && step.kind === "write" ? [{ ...step, kind: "read" as const }, step] : [step];
    }).flat();
    const times = { invoked: 0, completed: 0 };
    return { id, plan, accesses: [], own: new Map(), snapshot: new Map(), state: "idle", ...times };
  });
  const patience = stream.uniform();
  let left = all;
  let one = all[0];
  for (let now = 0; left.length > 0; now++) {
    if (!left.includes(one) || stream.uniform() > patience) one = left[stream.integer(left.length)];
    store.step(one, now >> 1);
    left = left.filter(({ state }) => state === "idle" || state === "open");
  }
  if (stream.uniform() < 0.2) misread(stream, all, store.written);
  return all.map(({ id, accesses, invoked, completed, state }) => {
    const outcome = stream.uniform() < 0.12 ? "unknown" : state === "committed" ? "ok" : "failed";
    return { id, client: id, accesses, invoked, completed, outcome };
  });
}

/** Changes one read to any value written to its key, the initial value, or an unwritten value. */
function misread(stream: RandomStream, all: readonly Running[], unwritten: number): void {
  const accesses = all.flatMap((one) => one.accesses);
  const reads = accesses.filter(({ kind }) => kind === "read");
  if (reads.length === 0) return;
  const read = reads[stream.integer(reads.length)];
  const values = accesses
    .filter(({ kind, key }) => kind === "write" && key === read.key)
    .map(({ value }) => value);
  const any = [-1, ...values, ...(stream.uniform() < 0.1 ? [unwritten] : [])];
  read.value = any[stream.integer(any.length)];
}

/**
 * Generates a long, strictly serializable history. Each client runs one transaction at a time, so `clients:
 * 1` gives a serial history.
 */
export function longTransactions(
  stream: RandomStream,
  shape: { transactions: number; keys: number; clients: number; accesses?: number },
): Draft<CheckedTransaction>[] {
  const free = Array.from({ length: shape.clients }, () => stream.uniform());
  const effects = Array.from({ length: shape.transactions }, (_, id) => {
    const client = id % shape.clients;
    const invoked = free[client] + 0.1 * stream.exponential();
    const completed = invoked + stream.exponential();
    free[client] = completed;
    return { id, client, invoked, completed, at: invoked + stream.uniform() * (completed - invoked) };
  }).sort((a, b) => a.at - b.at);
  const store = new Map<number, number>();
  let fresh = 0;
  return effects.map(({ at: _, ...one }) => {
    const accesses = Array.from({ length: shape.accesses ?? 4 }, (): Access => {
      const key = stream.integer(shape.keys);
      const replaced = store.get(key) ?? -1;
      if (stream.uniform() < 0.5) return { kind: "read", key, value: replaced };
      store.set(key, fresh);
      return { kind: "write", key, value: fresh++, replaced };
    });
    return { ...one, accesses, outcome: "ok" };
  });
}
