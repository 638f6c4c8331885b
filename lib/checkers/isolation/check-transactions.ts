/** Input validation for transaction histories. */
import { DomainError, show } from "../../core/errors.ts";
import { type Access, type CheckedTransaction, NO_VALUE } from "../../core/history-types.ts";
import { KINDS, OUTCOMES } from "../check-history.ts";

const NUMBERS = ["id", "client", "invoked", "completed"] as const;

/**
 * Rejects a transaction history that is empty or malformed.
 *
 * @throws DomainError if the history is empty, a field of a transaction or access is missing or has the wrong
 *   type, a transaction ends before it begins, or an ID is repeated
 */
export function checkTransactions(where: string, history: readonly CheckedTransaction[]): void {
  if (!Array.isArray(history))
    throw new DomainError(`${where}: history must be a list of transactions, got ${show(history)}`);
  if (history.length === 0)
    throw new DomainError(`${where}: history must have at least 1 transaction, got 0`);
  const ids = new Set<number>();
  for (let row = 0; row < history.length; row++) {
    const transaction = history[row];
    checkFields(`${where}: history[${row}]`, transaction);
    const { id, invoked, completed, accesses } = transaction;
    if (!(completed >= invoked) || invoked === Number.POSITIVE_INFINITY) {
      throw new DomainError(
        `${where}: transaction ${id} must end at or after ${show(invoked)} s, got ${show(completed)} s`,
      );
    }
    if (ids.has(id)) throw new DomainError(`${where}: ids must be unique, got ${id} twice`);
    ids.add(id);
    for (let i = 0; i < accesses.length; i++) {
      const wrong = accessError(accesses[i]);
      if (wrong !== null) throw new DomainError(`${where}: history[${row}].accesses[${i}]${wrong}`);
    }
  }
}

function checkFields(path: string, transaction: CheckedTransaction): void {
  if (transaction === null || typeof transaction !== "object")
    throw new DomainError(`${path} must be a transaction, got ${show(transaction)}`);
  for (const name of NUMBERS)
    if (typeof transaction[name] !== "number")
      throw new DomainError(`${path}.${name} must be a number, got ${show(transaction[name])}`);
  const { outcome, accesses } = transaction;
  if (!OUTCOMES.includes(outcome))
    throw new DomainError(`${path}.outcome must be "ok", "failed" or "unknown", got ${show(outcome)}`);
  if (!Array.isArray(accesses))
    throw new DomainError(`${path}.accesses must be a list of reads and writes, got ${show(accesses)}`);
}

const isNumber = (value: unknown): boolean => typeof value === "number" && !Number.isNaN(value);

/** Returns the end of an error message if an access is malformed, or null if it is valid. */
function accessError(access: Access): string | null {
  if (access === null || typeof access !== "object") return ` must be a read or a write, got ${show(access)}`;
  const { kind, key, value, replaced } = access;
  if (!KINDS.includes(kind)) return `.kind must be "read" or "write", got ${show(kind)}`;
  if (!isNumber(key)) return `.key must be a number, got ${show(key)}`;
  if (!isNumber(value)) return `.value must be a number, got ${show(value)}`;
  if (kind === "write" && value === NO_VALUE)
    return `.value of a write must be a number other than ${NO_VALUE}, got ${value}`;
  if (replaced !== undefined && !isNumber(replaced))
    return `.replaced must be a number, got ${show(replaced)}`;
  return null;
}
