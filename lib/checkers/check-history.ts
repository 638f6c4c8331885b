/** Input validation shared by the checkers of operation histories. */
import { DomainError, show } from "../core/errors.ts";
import { type CheckedOperation, NO_VALUE } from "../core/history-types.ts";

const NUMBERS = ["id", "client", "key", "value", "invoked", "completed"] as const;
export const KINDS: readonly unknown[] = ["read", "write"];
export const OUTCOMES: readonly unknown[] = ["ok", "failed", "unknown"];

/**
 * Rejects a history that is empty or malformed. An empty history would pass every check vacuously.
 *
 * @throws DomainError if the history is empty, a field is missing or has the wrong type, an operation ends
 *   before it begins, a write's value is `NO_VALUE`, or an ID is repeated
 */
export function checkHistory(where: string, history: readonly CheckedOperation[]): void {
  if (!Array.isArray(history))
    throw new DomainError(`${where}: history must be a list of operations, got ${show(history)}`);
  if (history.length === 0) throw new DomainError(`${where}: history must have at least 1 operation, got 0`);
  const ids = new Set<number>();
  for (let row = 0; row < history.length; row++) {
    const operation = history[row];
    checkFields(where, operation, row);
    const { id, kind, invoked, completed, value } = operation;
    if (!(completed >= invoked) || invoked === Number.POSITIVE_INFINITY) {
      throw new DomainError(
        `${where}: operation ${id} must end at or after ${show(invoked)} s, got ${show(completed)} s`,
      );
    }
    if (Number.isNaN(value) || (kind === "write" && value === NO_VALUE)) {
      throw new DomainError(
        `${where}: value of ${kind} ${id} must be a number${kind === "write" ? ` other than ${NO_VALUE}` : ""}, got ${value}`,
      );
    }
    if (ids.has(id)) throw new DomainError(`${where}: ids must be unique, got ${id} twice`);
    ids.add(id);
  }
}

/**
 * Checks field types. Without this, an operation with a misspelled outcome would be ignored and hide
 * violations.
 */
function checkFields(where: string, operation: CheckedOperation, row: number): void {
  const fail = (what: string, value: unknown): never => {
    throw new DomainError(`${where}: history[${row}]${what}, got ${show(value)}`);
  };
  if (operation === null || typeof operation !== "object") fail(" must be an operation", operation);
  for (const name of NUMBERS)
    if (typeof operation[name] !== "number") fail(`.${name} must be a number`, operation[name]);
  const { kind, outcome } = operation;
  if (!KINDS.includes(kind)) fail('.kind must be "read" or "write"', kind);
  if (!OUTCOMES.includes(outcome)) fail('.outcome must be "ok", "failed" or "unknown"', outcome);
}
