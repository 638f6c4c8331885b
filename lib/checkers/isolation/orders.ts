/**
 * The final check for histories whose version order is only partly known. Such a history can have an acyclic
 * graph of known dependencies and still have no valid order.
 */
import type { CheckedTransaction, IsolationLevel } from "../../core/history-types.ts";
import type { IsolationRules } from "./rules.ts";
import { type ScheduleOptions, searchSchedule } from "./search.ts";

/** Maximum total number of search steps to spend on shrinking a counterexample. */
const SHRINK_STEPS = 200_000;

/**
 * Looks for keys with an ambiguous version order. Such a key has several writers, and at least one of them
 * wrote blindly. In the result, `any` is true if there is such a key. `told` is true if such a key also has a
 * write that names its predecessor in `replaced`.
 */
function unorderedKeys(
  transactions: readonly CheckedTransaction[],
  rules: IsolationRules,
): { readonly any: boolean; readonly told: boolean } {
  const writers = new Map<number, { count: number; blind: boolean; told: boolean }>();
  for (const { accesses } of transactions) {
    const read = new Map<number, number>();
    const own = new Set<number>();
    for (const access of accesses) {
      const { kind, key, value } = access;
      if (kind === "read") read.set(key, value);
      else if (!own.has(key)) {
        own.add(key);
        const known = writers.get(key) ?? { count: 0, blind: false, told: false };
        writers.set(key, known);
        known.count++;
        known.told ||= access.replaced !== undefined;
        known.blind ||= rules.replaced(access, read.get(key)) === undefined;
      }
    }
  }
  const unordered = [...writers.values()].filter(({ count, blind }) => count > 1 && blind);
  return { any: unordered.length > 0, told: unordered.some(({ told }) => told) };
}

/** The result of the version-order search. A violation comes with a minimized set of transactions. */
export type OrderSearchResult =
  | { readonly verdict: "holds" | "unknown" }
  | { readonly verdict: "violation"; readonly transactions: readonly CheckedTransaction[] };

/**
 * Checks whether some version order satisfies a level, given that the known dependencies do not violate it.
 *
 * @param transactions the committed transactions
 * @param steps step limit for the search
 */
export function tryOrders(
  transactions: readonly CheckedTransaction[],
  level: IsolationLevel,
  rules: IsolationRules,
  steps: number,
): OrderSearchResult {
  const unordered = unorderedKeys(transactions, rules);
  if (!unordered.any) return { verdict: "holds" };
  const isWeak = level.startsWith("read-");
  // The two weakest levels forbid only cycles of ww and wr edges. If no write to an ambiguously ordered key
  // names its predecessor, there is always a version order without such cycles.
  if (isWeak && !unordered.told) return { verdict: "holds" };
  const constraints = {
    serial: !level.includes("snapshot"),
    strict: level.startsWith("str"),
  };
  const { found } = searchSchedule(transactions, { ...constraints, steps }, rules);
  if (found === "order") return { verdict: "holds" };
  if (found === "unknown" || isWeak) return { verdict: "unknown" };
  return { verdict: "violation", transactions: minimize(transactions, constraints, rules) };
}

/**
 * Shrinks a set of transactions that has no valid order. A transaction is removed, along with those that
 * depend on its writes, if the remaining set still has no valid order.
 */
function minimize(
  transactions: readonly CheckedTransaction[],
  constraints: Omit<ScheduleOptions, "steps">,
  rules: IsolationRules,
): readonly CheckedTransaction[] {
  let kept = transactions;
  let left = SHRINK_STEPS;
  for (let size = Math.max(1, kept.length >> 1); left > 0; size = Math.max(1, size >> 1)) {
    const before = kept.length;
    for (let at = kept.length - size; at > -size && left > 0; at -= size) {
      const rest = without(kept, kept.slice(Math.max(0, at), at + size));
      left -= rest.length;
      const { found, steps } = searchSchedule(rest, { ...constraints, steps: left }, rules);
      left -= steps;
      if (found === "none") kept = rest;
    }
    if (size === 1 && kept.length === before) break;
  }
  return kept;
}

function without(
  transactions: readonly CheckedTransaction[],
  dropped: readonly CheckedTransaction[],
): readonly CheckedTransaction[] {
  const gone = new Set(dropped);
  const values = new Set<string>();
  const lose = ({ accesses }: CheckedTransaction): void => {
    for (const { kind, key, value } of accesses) if (kind === "write") values.add(`${key} ${value}`);
  };
  for (const one of gone) lose(one);
  const dependsOnDropped = ({ accesses }: CheckedTransaction): boolean =>
    accesses.some(({ kind, key, value, replaced }) =>
      values.has(`${key} ${kind === "read" ? value : replaced}`),
    );
  for (let more = true; more;) {
    const next = transactions.filter((one) => !gone.has(one) && dependsOnDropped(one));
    more = next.length > 0;
    for (const one of next) {
      gone.add(one);
      lose(one);
    }
  }
  return transactions.filter((one) => !gone.has(one));
}
