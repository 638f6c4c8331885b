/**
 * The rules that the isolation checker uses to interpret a history. They are collected in one object so that
 * mutation tests can replace each one.
 */
import type { Access, CheckedTransaction } from "../../core/history-types.ts";

/**
 * The stages of the isolation check, from weakest to strongest. Each stage forbids everything that the
 * previous one does. The exception is `recent`, which builds on `snapshot` and also forbids stale snapshots.
 */
export const STAGE = { dirty: 0, committed: 1, snapshot: 2, serial: 3, strict: 4, recent: 5 } as const;

/** Kinds of dependency edges from one transaction to another. */
export const KIND = {
  /** ww: the second transaction overwrote a version that the first wrote. */
  write: 0,
  /**
   * Both transactions overwrote the same version. One must have overwritten the other's write, but the order
   * is unknown.
   */
  overwrite: 1,
  /** wr: the second transaction read a version that the first wrote. */
  read: 2,
  /** rw: the second transaction overwrote a version that the first read. */
  anti: 3,
  /** Real time: the first transaction ended before the second began. */
  time: 4,
} as const;

export const ISOLATION_RULES = {
  /**
   * Returns true if a transaction counts as committed. `seen` is true if a committed transaction read or
   * overwrote one of this transaction's writes.
   */
  counts: (outcome: CheckedTransaction["outcome"], seen: boolean): boolean =>
    outcome === "ok" || (outcome === "unknown" && seen),
  /**
   * Returns true if other transactions may read a version. `isLast` is true if the version is the final one
   * that its transaction wrote to the key.
   */
  mayBeRead: (isLast: boolean): boolean => isLast,
  /**
   * Returns the value that a write overwrote, if known. `read` is the value that its transaction read from
   * the key.
   */
  replaced: (write: Access, read: number | undefined): number | undefined => write.replaced ?? read,
  /** Returns the time by which a transaction had taken effect, or Infinity if its outcome is unknown. */
  ended: ({ outcome, completed }: CheckedTransaction): number =>
    outcome === "ok" ? completed : Number.POSITIVE_INFINITY,
  /** Returns true if a transaction that ended at `ended` precedes one that began at `began`. */
  precedes: (ended: number, began: number): boolean => ended < began,
  /**
   * Returns true if an edge of this kind can be part of a cycle that the stage forbids. `afterAnti` means
   * that the previous edge was an anti-dependency.
   */
  binds: (stage: number, kind: number, afterAnti: boolean): boolean => {
    if (stage === STAGE.dirty) return kind === KIND.write;
    if (stage === STAGE.committed) return kind === KIND.write || kind === KIND.read;
    if (kind === KIND.time) return stage === STAGE.strict || stage === STAGE.recent;
    return (stage !== STAGE.snapshot && stage !== STAGE.recent) || kind !== KIND.anti || !afterAnti;
  },
};

export type IsolationRules = typeof ISOLATION_RULES;
