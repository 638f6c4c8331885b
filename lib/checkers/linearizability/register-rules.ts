/**
 * The rules that the linearizability checker uses to interpret a register's history.
 *
 * Mutation tests replace one rule at a time and must detect each change, which shows that the tests would
 * catch a bug in the checker.
 */
import { type CheckedOperation, NO_VALUE } from "../../core/history-types.ts";

export interface RegisterRules {
  /**
   * Returns the register that an operation accesses. Each register is checked separately (Herlihy & Wing
   * 1990, §3.1).
   */
  register(operation: CheckedOperation): number;
  /**
   * Returns true if the operation constrains the history. Failed operations and reads with no reply do not.
   */
  counts(operation: CheckedOperation): boolean;
  /** Returns the earliest time at which the operation can take effect, in seconds. */
  begins(operation: CheckedOperation): number;
  /**
   * Returns the latest time at which the operation can take effect, in seconds. Returns Infinity if its
   * outcome is unknown.
   */
  ends(operation: CheckedOperation): number;
  /** Returns true if a read of a register that holds `state` may return `answer`. */
  answers(state: number, answer: number): boolean;
  /** The register's initial value. */
  readonly initial: number;
  /**
   * Returns the memoization key of a search state, given the register's value and the linearized operations.
   */
  memo(state: number, linearized: bigint): string;
}

/** The rules of an atomic register whose clients may time out. */
export const REGISTER_RULES: RegisterRules = {
  register: (operation) => operation.key,
  counts: (operation) =>
    operation.outcome === "ok" || (operation.outcome === "unknown" && operation.kind === "write"),
  begins: (operation) => operation.invoked,
  ends: (operation) => (operation.outcome === "unknown" ? Number.POSITIVE_INFINITY : operation.completed),
  answers: (state, answer) => state === answer,
  initial: NO_VALUE,
  memo: (state, linearized) => `${state} ${linearized}`,
};
