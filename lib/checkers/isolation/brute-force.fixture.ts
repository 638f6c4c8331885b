/**
 * Brute-force oracles for isolation levels, which share no code with the checker.
 *
 * They execute the transactions against a store in every order, with every choice of start and commit points.
 * The two weakest levels are defined only by dependencies, so their oracle follows Adya's definitions
 * literally.
 */
import type { Access, CheckedTransaction } from "../../core/history-types.ts";

type Store = ReadonlyMap<number, number>;
type History = readonly CheckedTransaction[];

/** Returns true if `holds` passes for some choice of which unknown transactions committed. */
function someOutcome(history: History, holds: (committed: History) => boolean): boolean {
  const perhaps = history.filter(({ outcome }) => outcome === "unknown");
  for (let choice = 0; choice < 1 << perhaps.length; choice++) {
    const chosen = perhaps.filter((_, i) => (choice >> i) & 1);
    if (holds(history.filter((one) => one.outcome === "ok" || chosen.includes(one)))) return true;
  }
  return false;
}

/** Runs a transaction alone against a store. Returns the new store, or null if a read does not match. */
function run(accesses: readonly Access[], store: Store): Store | null {
  const own = new Map(store);
  for (const { kind, key, value } of accesses) {
    if (kind === "write") own.set(key, value);
    else if ((own.get(key) ?? -1) !== value) return null;
  }
  return own;
}

/** Returns the last value that a transaction wrote to each key. */
function writesOf({ accesses }: CheckedTransaction): Map<number, number> {
  return new Map(accesses.filter(({ kind }) => kind === "write").map(({ key, value }) => [key, value]));
}

/** Returns true if each `replaced` field matches the store or one of the transaction's own writes. */
function replaces({ accesses }: CheckedTransaction, store: Store): boolean {
  const own = new Set(accesses.map(({ kind, value }) => (kind === "write" ? value : null)));
  return accesses.every(({ key, replaced }) => {
    return replaced === undefined || own.has(replaced) || (store.get(key) ?? -1) === replaced;
  });
}

/** Returns true if some serial order explains all reads. If `strict`, it must also respect real time. */
export function bruteForceSerializable(history: History, strict: boolean): boolean {
  const some = (left: History, store: Store): boolean =>
    left.length === 0 ||
    left.some((next) => {
      const rest = left.filter((other) => other !== next);
      if (strict && rest.some((late) => late.outcome === "ok" && late.completed < next.invoked)) return false;
      const after = replaces(next, store) ? run(next.accesses, store) : null;
      return after !== null && some(rest, after);
    });
  return someOutcome(history, (committed) => some(committed, new Map()));
}

/**
 * Returns true if some start and commit points explain all reads, with no overlapping writers of a key. If
 * `strong`, each transaction must also start after the commit of all that ended before it began.
 */
export function bruteForceSnapshot(history: History, strong = false): boolean {
  const some = (idle: History, open: ReadonlyMap<CheckedTransaction, Store>, store: Store): boolean => {
    if (idle.length === 0 && open.size === 0) return true;
    for (const [one, snapshot] of open) {
      const writes = [...writesOf(one)];
      if (!writes.every(([key]) => snapshot.get(key) === store.get(key)) || !replaces(one, store)) continue;
      const rest = new Map([...open].filter(([other]) => other !== one));
      if (some(idle, rest, new Map([...store, ...writes]))) return true;
    }
    return idle.some((one) => {
      if (run(one.accesses, store) === null) return false;
      const pending = [...idle, ...open.keys()];
      if (strong && pending.some((late) => late.outcome === "ok" && late.completed < one.invoked))
        return false;
      return some(
        idle.filter((other) => other !== one),
        new Map([...open, [one, store]]),
        store,
      );
    });
  };
  return someOutcome(history, (committed) => some(committed, new Map(), new Map()));
}

/** Returns true if the graph with these edges has no cycle. */
function isAcyclic(pairs: readonly (readonly [CheckedTransaction, CheckedTransaction])[]): boolean {
  const reaches = (from: CheckedTransaction, to: CheckedTransaction, seen: CheckedTransaction[]): boolean =>
    pairs.some(([a, b]) => a === from && (b === to || (!seen.includes(b) && reaches(b, to, [...seen, b]))));
  return !pairs.some(([a]) => reaches(a, a, []));
}

/** Returns true if a read is inconsistent with its own transaction, whose earlier writes are in `own`. */
function isNonsense({ kind, key, value }: Access, own: Store, writer: unknown, self: unknown): boolean {
  if (kind === "write") return false;
  return own.has(key) ? own.get(key) !== value : writer === self;
}

/**
 * Checks G0 and, if `reads`, G1a to G1c, directly from their definitions. Writes must have `replaced` set.
 */
export function bruteForceAdya(history: History, reads: boolean): boolean {
  return someOutcome(history, (committed) => {
    const pairs: [CheckedTransaction, CheckedTransaction][] = [];
    for (const one of committed) {
      const own = new Map<number, number>();
      for (const access of one.accesses) {
        const { kind, key, replaced } = access;
        const met = kind === "read" ? access.value : replaced;
        const writer = history.find(({ accesses }) =>
          accesses.some((other) => other.kind === "write" && other.key === key && other.value === met),
        );
        if (met !== -1 && writer === undefined) return false;
        if (isNonsense(access, own, writer, one)) return false;
        if (kind === "write") own.set(key, access.value);
        if (writer === undefined || writer === one) continue;
        // At every level, observing an unknown transaction's write implies that it committed.
        if (writer.outcome === "unknown" && !committed.includes(writer)) return false;
        if (kind === "read" && !reads) continue;
        if (!committed.includes(writer) || writesOf(writer).get(key) !== met) return false;
        pairs.push([writer, one]);
      }
    }
    return isAcyclic(pairs) && !forks(committed);
  });
}

/** Returns true if two transactions report overwriting the same version. */
function forks(committed: History): boolean {
  const seen = new Map<string, CheckedTransaction>();
  for (const one of committed) {
    for (const { key, replaced } of one.accesses) {
      if (replaced === undefined) continue;
      const other = seen.get(`${key} ${replaced}`);
      if (other !== undefined && other !== one) return true;
      seen.set(`${key} ${replaced}`, one);
    }
  }
  return false;
}
