/** What external consistency and atomicity rest on, in Spanner. */
import type { TimeInterval } from "../../../simulation/protocol.ts";

export interface SpannerRules {
  /** A timestamp for a transaction: not before the true time, and after all that the leader has given, or read at (§4.1.2 and §4.2.1). */
  stamp(now: TimeInterval, floor: number): number;
  /** Whether the true time is later for sure. */
  hasPassed(stamp: number, now: TimeInterval): boolean;
  /** When a read-only transaction reads: nothing may have ended before it that is later (§4.2.2). */
  readAt(now: TimeInterval): number;
  /** Whether a read must wait for one who has locked its key, and commits at `low` at the earliest (§4.1.3). */
  mustWait(low: number, at: number): boolean;
  /** Whether a group may promise to commit: it has held the locks since they were taken. */
  mayPromise(locked: number | undefined, ticket: number): boolean;
  /** The timestamp of a transaction of several groups: none of them has given a later one (§4.2.1). */
  commitAt(low: number, promised: readonly number[]): number;
  /** Whether a leader reads at timestamps that the log does not say are its own to give. */
  isLeased(at: number, until: number): boolean;
  /** Whether a new leader locks again what was promised. */
  recovers(): boolean;
}

/** Clocks and timestamps are told apart by this many seconds. */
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
