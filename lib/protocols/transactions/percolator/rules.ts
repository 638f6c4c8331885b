/** The rules that isolation depends on. Mutants override them one at a time. */
import type { ConflictFlags, Prewrite } from "./state.ts";

export interface PercolatorRules {
  /**
   * Returns a transaction's start timestamp, given the oracle's newest timestamp. The start timestamp must be
   * high enough for the transaction to see all earlier commits.
   */
  start(drawn: number): number;
  /** Returns whether a read at timestamp `start` must wait for the key's lock to be released. */
  mustWait(lock: Prewrite, start: number): boolean;
  /** Returns whether a transaction that began at `start` may write the key (first committer wins). */
  mayWrite(isLocked: boolean, newest: number, start: number): boolean;
  /** Returns whether rollbacks are logged, so that a delayed prewrite is rejected. */
  remembersRollback(): boolean;
  /** Returns whether a commit requires that the primary lock is still held. */
  needsLock(): boolean;
  /**
   * For serializable snapshot isolation (SSI), returns whether the transaction must abort because its commit
   * would create a pivot. A pivot is a transaction with both an incoming and an outgoing read-write
   * antidependency. The pivot can be this transaction or a transaction that has already committed.
   */
  isDangerous(
    own: ConflictFlags,
    readBefore: readonly ConflictFlags[],
    readOld: readonly ConflictFlags[],
  ): boolean;
}

export const percolatorRules: PercolatorRules = {
  start: (drawn) => drawn,
  mustWait: (lock, start) => lock.start < start,
  mayWrite: (isLocked, newest, start) => !isLocked && newest < start,
  remembersRollback: () => true,
  needsLock: () => true,
  isDangerous: (own, readBefore, readOld) =>
    (own.readBefore && own.readOld) ||
    readBefore.some((reader) => reader.at > 0 && reader.readBefore) ||
    readOld.some((writer) => writer.at > 0 && writer.readOld),
};
