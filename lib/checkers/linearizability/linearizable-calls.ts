/**
 * Checks linearizability of calls on objects with any sequential specification, such as counters or queues.
 *
 * Source: Herlihy & Wing, ACM TOPLAS 12(3), 1990. Each key is checked separately (§3.1, locality; Horn &
 * Kroening, "Faster linearizability checking via P-compositionality", FORTE 2015). As in `linearizable`, if
 * one call ends at the exact instant another begins, the two count as concurrent.
 */
import { DomainError, show } from "../../core/errors.ts";
import { checkHistory } from "../check-history.ts";
import { type CalledOperation, searchCalls } from "./call-search.ts";
import type { Linearizability, LinearizableOptions } from "./linearizable.ts";
import { inOrder } from "./witness.ts";

/**
 * Maximum total number of search steps spent on minimizing a witness (the calls that demonstrate a
 * violation).
 */
const SHRINK_STEPS = 200_000;

/**
 * Checks whether a history of calls is linearizable with respect to the calls' semantics.
 *
 * @param history operations in any order. Give those that are still in progress the outcome `unknown`.
 * @returns the verdict and, on a violation, a witness: a set of results that contradict each other regardless
 *   of the other calls
 * @throws DomainError in the same cases as `linearizable`, or if an operation has no call
 * @example linearizableCalls([{ id: 0, client: 0, kind: "write", key: 0, value: 0, invoked: 0, completed: 1, outcome: "ok", call: semanticsOf("counter").call("add", 1), answer: 2 }]).verdict; // => "violation"
 */
export function linearizableCalls(
  history: readonly CalledOperation[],
  { steps = 1e6 }: Pick<LinearizableOptions, "steps"> = {},
): Linearizability {
  const where = "linearizableCalls";
  if (!(steps >= 1)) throw new DomainError(`${where}: steps must be >= 1, got ${show(steps)}`);
  checkHistory(where, history);
  const keys = new Map<number, CalledOperation[]>();
  for (const [row, operation] of history.entries()) {
    if (typeof operation.call?.apply !== "function")
      throw new DomainError(`${where}: history[${row}].call must be a call, got ${show(operation.call)}`);
    const known = keys.get(operation.key);
    if (known === undefined) keys.set(operation.key, [operation]);
    else known.push(operation);
  }
  let operations = 0;
  let taken = 0;
  let undecided = false;
  for (const all of keys.values()) {
    const counting = all.filter(
      ({ outcome, call }) => outcome === "ok" || (outcome === "unknown" && !call.reads),
    );
    operations += counting.length;
    const found = searchCalls(counting, Math.max(1, steps - taken));
    taken += found.steps;
    undecided ||= found.verdict === "unknown";
    if (found.verdict !== "violation") continue;
    const witness = {
      anomaly: "wrong answer",
      key: all[0].key,
      operations: inOrder(witnessOf(counting, found.by)),
    } as const;
    return { verdict: "violation", operations, keys: keys.size, steps: taken, witness };
  }
  const verdict = undecided || operations === 0 ? "unknown" : "linearizable";
  return { verdict, operations, keys: keys.size, steps: taken };
}

/**
 * Returns a small set of calls whose results contradict each other.
 *
 * Removing a call would falsely contradict later calls that saw its effect. Instead, its outcome is weakened
 * to `unknown`, so any remaining violation is due to the other calls.
 */
function witnessOf(counting: readonly CalledOperation[], by: number): readonly CalledOperation[] {
  let kept = counting.filter(({ outcome, invoked }) => outcome === "ok" && invoked <= by);
  // A call that begins after every call in `kept` has ended is ordered after all of them, so that call can be
  // ignored.
  const end = kept.reduce((last, { completed }) => Math.max(last, completed), by);
  const begun = counting.filter(({ invoked }) => invoked <= end);
  let left = SHRINK_STEPS;
  const isWrong = (answered: readonly CalledOperation[]): boolean => {
    const counts = new Set(answered);
    const weaker = begun.map((operation) =>
      counts.has(operation) ? operation : ({ ...operation, outcome: "unknown" } as const),
    );
    const found = searchCalls(weaker, Math.min(left, SHRINK_STEPS / 20));
    left -= found.steps;
    return found.verdict === "violation";
  };
  // Try removing the earliest calls first, because the violation is usually near the end.
  for (let size = Math.max(1, kept.length >> 1); left > 0;) {
    const before = kept.length;
    for (let at = 0; at < kept.length && left > 0;) {
      const rest = [...kept.slice(0, at), ...kept.slice(at + size)];
      if (rest.length > 0 && isWrong(rest)) kept = rest;
      else at += size;
    }
    if (size === 1 && kept.length === before) break;
    size = Math.max(1, size >> 1);
  }
  return kept;
}
