/**
 * Checks linearizability of a key-value history: each operation must appear to take effect at one instant
 * between its invocation and its completion, and each read must return the latest write.
 *
 * Source: M. P. Herlihy & J. M. Wing, "Linearizability: a correctness condition for concurrent objects", ACM
 * TOPLAS 12(3), 1990. Each key is checked separately (§3.1, locality). If the values written to a key are
 * unique, as they are in simulations, the O(n log n) zone test applies. Otherwise, the checker searches. The
 * two methods are independent, and tests compare them with each other.
 *
 * If one operation ends at the exact instant another begins, the two count as concurrent. This is the more
 * permissive interpretation, so any reported violation is real under either. Failed operations have no
 * effect. A write with an unknown outcome may take effect at any time after its invocation, or never.
 */

import { checkNames, DomainError, show, UsageError } from "../../core/errors.ts";
import type { CheckedOperation } from "../../core/history-types.ts";
import { checkHistory } from "../check-history.ts";
import { type Anomaly, failedWriteOf, nameConflict } from "./anomalies.ts";
import { REGISTER_RULES, type RegisterRules } from "./register-rules.ts";
import { searchOrder } from "./register-search.ts";
import { valuesAreUnique, type Zone, type ZoneConflict, zoneConflict } from "./register-zones.ts";
import { inOrder, shrink, type Witness } from "./witness.ts";

/** Options for `linearizable`. */
export interface LinearizableOptions {
  /**
   * The checking method. `auto` (the default) uses the fast zone test of Gibbons and Korach if written values
   * are unique, and otherwise searches for a linearization. `search` always searches.
   */
  readonly method?: "auto" | "search";
  /** Limit on search steps across all keys, after which the verdict is `unknown`. Defaults to 1,000,000. */
  readonly steps?: number;
}

/**
 * The result of a linearizability check.
 *
 * Only `linearizable` is a pass. `unknown` means that the search hit its step limit or there was nothing to
 * check.
 */
export interface Linearizability {
  readonly verdict: "linearizable" | "violation" | "unknown";
  /** Number of operations checked. Excludes failed operations and reads with no reply. */
  readonly operations: number;
  readonly keys: number;
  /** Number of search steps taken. It is 0 if the zone test decided every key. */
  readonly steps: number;
  /**
   * The operations that demonstrate the violation, if there is one. If several keys have violations, the
   * witness is for the key that appears first in the history.
   */
  readonly witness?: Witness;
}

/**
 * Checks whether a history of reads and writes is linearizable.
 *
 * @param history operations in any order. Give those that are still in progress the outcome `unknown`.
 * @returns the verdict and, on a violation, a minimal witness that `describeWitness` can print
 * @throws DomainError if the history is empty or malformed, an operation ends before it begins, an ID is
 *   repeated, or `steps` is less than 1
 * @throws UsageError if the method or an option is unknown
 * @example
 * linearizable([{ id: 0, client: 1, kind: "read", key: 3, value: 7, invoked: 0, completed: 0.5, outcome: "ok" }]).witness?.anomaly; // => "phantom value"
 */
export function linearizable(
  history: readonly CheckedOperation[],
  options: LinearizableOptions = {},
): Linearizability {
  return checkLinearizableWithRules(REGISTER_RULES, history, options);
}

/** Like `linearizable`, but with replaceable rules, so that tests can inject bugs into the checker. */
export function checkLinearizableWithRules(
  rules: RegisterRules,
  history: readonly CheckedOperation[],
  options: LinearizableOptions = {},
): Linearizability {
  checkNames("linearizable", "option", Object.keys(options), ["method", "steps"]);
  const { method = "auto", steps = 1e6 } = options;
  if (method !== "auto" && method !== "search")
    throw new UsageError(`linearizable: method must be "auto" or "search", got ${show(method)}`);
  if (!(steps >= 1)) throw new DomainError(`linearizable: steps must be >= 1, got ${show(steps)}`);
  checkHistory("linearizable", history);
  const registers = partition(history, rules);
  let operations = 0;
  let taken = 0;
  let undecided = false;
  for (const all of registers.values()) {
    const counting = all.filter((operation) => rules.counts(operation));
    operations += counting.length;
    let violated: boolean;
    if (method === "auto" && valuesAreUnique(counting, rules)) {
      violated = zoneConflict(counting, rules) !== null;
    } else {
      const found = searchOrder(counting, rules, steps - taken);
      taken += found.steps;
      undecided ||= found.verdict === "unknown";
      violated = found.verdict === "violation";
    }
    if (violated) {
      const witness = witnessOf(all, counting, rules, steps);
      return { verdict: "violation", operations, keys: registers.size, steps: taken, witness };
    }
  }
  const verdict = undecided || operations === 0 ? "unknown" : "linearizable";
  return { verdict, operations, keys: registers.size, steps: taken };
}

function partition(
  history: readonly CheckedOperation[],
  rules: RegisterRules,
): Map<number, CheckedOperation[]> {
  const registers = Map.groupBy(history, (operation) => rules.register(operation));
  return registers;
}

/** Classifies the violation on one register and minimizes the operations that show it. */
function witnessOf(
  all: readonly CheckedOperation[],
  counting: readonly CheckedOperation[],
  rules: RegisterRules,
  steps: number,
): Witness {
  const conflict = valuesAreUnique(counting, rules) ? zoneConflict(counting, rules) : null;
  const anomaly: Anomaly = conflict === null ? "no order" : nameConflict(conflict, all, rules);
  const operations =
    conflict === null ? shrinkSearched(counting, rules, steps) : shrinkConflict(conflict, all, rules);
  return { anomaly, key: operations[0].key, operations: inOrder(operations) };
}

function shrinkConflict(
  conflict: ZoneConflict,
  all: readonly CheckedOperation[],
  rules: RegisterRules,
): readonly CheckedOperation[] {
  if (conflict.kind === "early") return [conflict.read, conflict.write];
  if (conflict.kind === "unwritten") {
    const failed = failedWriteOf(conflict.read, all);
    return failed === undefined ? [conflict.read] : [failed, conflict.read];
  }
  const [a, b] = conflict.zones;
  return shrink(
    [...boundingOperations(a), ...boundingOperations(b)],
    (rest) => zoneConflict(rest, rules) !== null,
  );
}

/**
 * Returns the operations that define a zone (a write and the reads of its value): the write, the first
 * operation to complete, and the last to be invoked.
 */
function boundingOperations({ write, first, last }: Zone): CheckedOperation[] {
  return [...new Set([write, first, last])].filter(
    (operation): operation is CheckedOperation => operation !== null,
  );
}

/** Drops the operations that began after the search got stuck, and minimizes the rest by repeated search. */
function shrinkSearched(
  counting: readonly CheckedOperation[],
  rules: RegisterRules,
  steps: number,
): readonly CheckedOperation[] {
  const found = searchOrder(counting, rules, steps);
  if (found.verdict !== "violation") return counting;
  const end = rules.ends(found.at);
  const begun = counting.filter((operation) => rules.begins(operation) <= end);
  return shrink(begun, (rest) => searchOrder(rest, rules, steps).verdict === "violation");
}
