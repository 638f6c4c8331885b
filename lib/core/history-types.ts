/**
 * Types for operation histories, shared by the code that records them and the checkers that read them.
 *
 * A history is the clients' view: when each operation was invoked, when and how it completed, and the value
 * that each read returned. Checkers use nothing else, so they treat any system as a black box.
 */

/** The value that a read returns for a key that has never been written. */
export const NO_VALUE = -1;

/**
 * A completed operation on a key-value store. Times are in seconds since the start of the run.
 *
 * `value` is the value written or returned, or `NO_VALUE` for a read of a key that has never been written. In
 * simulations, each write uses its own ID as its value.
 */
export interface CheckedOperation {
  readonly id: number;
  readonly client: number;
  readonly kind: "read" | "write";
  readonly key: number;
  readonly value: number;
  readonly invoked: number;
  readonly completed: number;
  /**
   * - `ok`: took effect at some instant between `invoked` and `completed`.
   * - `failed`: definitely did not take effect.
   * - `unknown`: the client gave up. The operation may have taken effect, may do so later, or may never.
   */
  readonly outcome: "ok" | "failed" | "unknown";
}

/**
 * Completed operations in columnar form, for runs that are too long to keep one object per operation.
 *
 * Only the first `rows` entries of each column are valid.
 */
export interface OperationColumns {
  readonly rows: number;
  readonly id: Float64Array;
  readonly client: Int32Array;
  /** 1 for a read, 0 for a write. */
  readonly isRead: Uint8Array;
  readonly key: Int32Array;
  readonly value: Float64Array;
  readonly invoked: Float64Array;
  readonly completed: Float64Array;
  /** 0 for ok, 1 for failed, and 2 for unknown. */
  readonly outcome: Uint8Array;
  /**
   * Position of the value in the store's own version order. It is 0 or absent if the store does not report
   * one.
   */
  readonly version?: Float64Array;
}

/** A read or write of one key within a transaction. Transactions list their accesses in program order. */
export interface Access {
  readonly kind: "read" | "write";
  readonly key: number;
  /**
   * The value read (`NO_VALUE` if the key was never written) or written. Written values must be unique per
   * key.
   */
  readonly value: number;
  /** For a write, the value that it overwrote, if the system reports it. This reveals the version order. */
  readonly replaced?: number;
}

/** A completed transaction on a multi-key store. Times are in seconds since the start of the run. */
export interface CheckedTransaction {
  readonly id: number;
  readonly client: number;
  readonly accesses: readonly Access[];
  readonly invoked: number;
  readonly completed: number;
  /** `ok` if it committed, `failed` if it definitely aborted, and `unknown` if the client never found out. */
  readonly outcome: "ok" | "failed" | "unknown";
}

/** A transaction isolation level. */
export type IsolationLevel =
  | "read-uncommitted"
  | "read-committed"
  | "snapshot"
  | "strong-snapshot"
  | "repeatable-read"
  | "serializable"
  | "strict-serializable";
