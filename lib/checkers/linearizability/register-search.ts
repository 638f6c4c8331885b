/**
 * Checks a register's history for linearizability by search. Written values need not be unique.
 *
 * The search is from J. M. Wing & C. Gong, "Testing and verifying concurrent objects", J. Parallel and
 * Distributed Computing 17, 1993. Memoization and just-in-time linearization are from G. Lowe, "Testing for
 * linearizability", Concurrency and Computation: Practice and Experience 29(4), 2017.
 *
 * The search processes events in time order and tracks the set of possible *configurations*. Each consists of
 * the register's value and the open operations that have taken effect. When an operation completes, each
 * configuration is extended with open operations until that one has taken effect. If no configuration
 * survives, the history is not linearizable.
 *
 * The problem is NP-complete (Gibbons & Korach 1997), so the search has a step limit.
 */
import type { CheckedOperation } from "../../core/history-types.ts";
import type { RegisterRules } from "./register-rules.ts";

/**
 * The search result. On a violation, `at` is the operation that could not be linearized by its completion.
 */
export type SearchResult =
  | { readonly verdict: "linearizable" | "unknown"; readonly steps: number }
  | { readonly verdict: "violation"; readonly steps: number; readonly at: CheckedOperation };

interface Configuration {
  readonly state: number;
  /** Bit set of the open operations that have taken effect. */
  readonly linearized: bigint;
}

/** An operation in progress, and its bit in `linearized`. */
interface Open {
  readonly operation: CheckedOperation;
  readonly bit: bigint;
}

interface Event {
  readonly time: number;
  readonly isEnd: boolean;
  readonly operation: CheckedOperation;
}

/**
 * Returns invocation and completion events in time order. On a tie, invocations go first, which makes the
 * operations concurrent.
 */
function eventsOf(operations: readonly CheckedOperation[], rules: RegisterRules): Event[] {
  const read = new Set(operations.filter(({ kind }) => kind === "read").map(({ value }) => value));
  const events: Event[] = [];
  for (const operation of operations) {
    const ends = rules.ends(operation);
    // A write with an unknown outcome that was never read cannot affect the verdict.
    if (ends === Number.POSITIVE_INFINITY && !read.has(operation.value)) continue;
    events.push({ time: rules.begins(operation), isEnd: false, operation });
    if (ends < Number.POSITIVE_INFINITY) events.push({ time: ends, isEnd: true, operation });
  }
  return events.sort((a, b) =>
    a.time === b.time ? Number(a.isEnd) - Number(b.isEnd) : a.time < b.time ? -1 : 1,
  );
}

/**
 * Searches for a linearization of the operations on one register.
 *
 * @param operations the register's operations that pass `rules.counts`
 * @param steps maximum number of configurations to expand before returning `unknown`
 */
export function searchOrder(
  operations: readonly CheckedOperation[],
  rules: RegisterRules,
  steps: number,
): SearchResult {
  const open = new Map<CheckedOperation, Open>();
  const freeBits: bigint[] = [];
  let configurations: Configuration[] = [{ state: rules.initial, linearized: 0n }];
  let taken = 0;
  for (const { isEnd, operation } of eventsOf(operations, rules)) {
    if (!isEnd) {
      open.set(operation, { operation, bit: freeBits.pop() ?? 1n << BigInt(open.size) });
      continue;
    }
    const ending = open.get(operation) as Open;
    const expanded = expandConfigurations(configurations, ending, [...open.values()], rules, steps - taken);
    if (expanded === null) return { verdict: "unknown", steps };
    taken += expanded.steps;
    if (expanded.configurations.length === 0) return { verdict: "violation", steps: taken, at: operation };
    configurations = expanded.configurations;
    open.delete(operation);
    freeBits.push(ending.bit);
  }
  return { verdict: "linearizable", steps: taken };
}

/**
 * Returns every search state (register value and linearized operations) that is possible once the operation
 * `ending` completes. Returns null if the step limit is hit.
 */
function expandConfigurations(
  from: readonly Configuration[],
  ending: Open,
  open: readonly Open[],
  rules: RegisterRules,
  limit: number,
): { configurations: Configuration[]; steps: number } | null {
  const seen = new Set<string>();
  const after = new Map<string, Configuration>();
  const stack: Configuration[] = [];
  const visit = (state: number, linearized: bigint): void => {
    const key = rules.memo(state, linearized);
    if (seen.has(key)) return;
    seen.add(key);
    stack.push({ state, linearized });
  };
  for (const { state, linearized } of from) visit(state, linearized);
  let steps = 0;
  for (let here = stack.pop(); here !== undefined; here = stack.pop()) {
    if (++steps > limit) return null;
    const linearized = linearizeReads(here, open, rules);
    if ((linearized & ending.bit) !== 0n) {
      const without = linearized & ~ending.bit;
      after.set(rules.memo(here.state, without), { state: here.state, linearized: without });
      continue; // Other open operations can still take effect later.
    }
    for (const { operation, bit } of open) {
      if (operation.kind === "write" && (linearized & bit) === 0n) visit(operation.value, linearized | bit);
    }
  }
  return { configurations: [...after.values()], steps };
}

/**
 * Linearizes every in-progress read that returned the register's current value. Reads do not change the
 * value, so this never rules out a valid order.
 */
function linearizeReads(
  { state, linearized }: Configuration,
  open: readonly Open[],
  rules: RegisterRules,
): bigint {
  let now = linearized;
  for (const { operation, bit } of open) {
    if (operation.kind === "read" && rules.answers(state, operation.value)) now |= bit;
  }
  return now;
}
