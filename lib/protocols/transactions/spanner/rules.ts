/** The rules that external consistency and atomicity depend on. Mutants override them one at a time. */
import type { TimeInterval } from "../../../simulation/protocol.ts";

export interface SpannerRules {
  /**
   * Returns a new timestamp that is no earlier than the true time. The timestamp must also exceed `floor`,
   * the highest timestamp that this leader has assigned or used for a read (§4.1.2 and §4.2.1).
   */
  stamp(now: TimeInterval, floor: number): number;
  /** Returns whether a timestamp is definitely in the past (`TT.after`). */
  hasPassed(stamp: number, now: TimeInterval): boolean;
  /**
   * Returns the timestamp of a read-only transaction. The timestamp must be at least that of every commit
   * that has already completed (§4.2.2).
   */
  readAt(now: TimeInterval): number;
  /** Returns whether a read at `at` must wait for a writer that will commit at `low` or later (§4.1.3). */
  mustWait(low: number, at: number): boolean;
  /**
   * Returns whether a group may prepare a transaction. The transaction must have held its locks in that group
   * without interruption.
   */
  mayPromise(locked: number | undefined, ticket: number): boolean;
  /** Returns the commit timestamp, which is at least every participant's prepare timestamp (§4.2.1). */
  commitAt(low: number, promised: readonly number[]): number;
  /** Returns whether the leader's lease covers a read at timestamp `at`. */
  isLeased(at: number, until: number): boolean;
  /** Returns whether a new leader reacquires the locks of prepared transactions. */
  recovers(): boolean;
}

/** Minimum gap between two timestamps, in seconds. */
const TICK = 1e-9;

export const spannerRules: SpannerRules = {
  stamp: ({ latest }, floor) => Math.max(latest, floor + TICK),
  hasPassed: (stamp, { earliest }) => earliest > stamp,
  readAt: ({ latest }) => latest,
  mustWait: (low, at) => low <= at,
  mayPromise: (locked, ticket) => locked === ticket,
  commitAt: (low, promised) => Math.max(low, ...promised),
  isLeased: (at, until) => at <= until,
  recovers: () => true,
};
