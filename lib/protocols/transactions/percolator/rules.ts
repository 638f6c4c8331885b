/** What snapshot isolation, and more, rests on. */
import type { Known, Prewrite } from "./state.ts";

export interface PercolatorRules {
  /** A transaction's snapshot, by the number that the oracle has just drawn: it has all that was committed until now. */
  start(drawn: number): number;
  /** Whether a read at a snapshot must wait for who has locked the key. */
  mustWait(lock: Prewrite, start: number): boolean;
  /** Whether a key may be written by who has read it at `start`: who commits first wins. */
  mayWrite(isLocked: boolean, newest: number, start: number): boolean;
  /** Whether a rollback is written down, so that what is prewritten later is refused. */
  remembersRollback(): boolean;
  /** Whether the primary's lock must still stand when it commits. */
  needsLock(): boolean;
  /** Serializable: whether it must end: it, or one that has committed before, would stand between two dependencies. */
  isDangerous(own: Known, readBefore: readonly Known[], readOld: readonly Known[]): boolean;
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
