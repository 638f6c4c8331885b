/**
 * Classifies linearizability violations on a register.
 *
 * Each anomaly is named after the symptom that clients observe, not after the underlying bug. A lagging
 * replica, a lost log entry, and a retry without deduplication can all look alike to clients.
 */
import type { CheckedOperation } from "../../core/history-types.ts";
import type { RegisterRules } from "./register-rules.ts";
import type { Zone, ZoneConflict } from "./register-zones.ts";

/** The kinds of linearizability violations, each with a description. */
export const ANOMALIES = {
  "phantom value": "a read returned a value that was never written to its key",
  "read of a failed write": "a read returned the value of a write that definitely failed",
  "read from the future": "a read returned the value of a write that began only after the read had ended",
  "stale read": "a read returned an older value although a newer write had ended before the read began",
  "lost write":
    "an acknowledged write disappeared: from some point on, all reads (at least two) returned older values",
  "new-old inversion":
    "during a write, one read returned the new value and a later read returned the old one",
  "double apply":
    "a value reappeared after being overwritten while its own write was still in progress, as if a retry had been applied twice",
  "no order": "no order of the operations explains the values that the reads returned",
  "wrong answer": "no order of the calls explains these results, whatever the outcome of the other calls",
} as const;

/** The name of a linearizability anomaly, as a key of `ANOMALIES`. */
export type Anomaly = keyof typeof ANOMALIES;

/**
 * Two conflicting zones, and the read of the older value that exposes the conflict. A zone is the write of
 * one value together with the reads that returned that value.
 */
interface Regression {
  readonly older: Zone;
  readonly newer: Zone;
  readonly read: CheckedOperation;
  /** True if the older write ended before the newer one began. */
  readonly ordered: boolean;
}

function endedBefore(a: Zone, b: Zone, rules: RegisterRules): boolean {
  if (b.write === null) return false;
  return a.write === null || rules.ends(a.write) < rules.begins(b.write);
}

/**
 * Decides which of two conflicting zones holds the older value. A zone is a write together with the reads
 * that returned its value. If the two writes do not overlap, their real-time order decides. Otherwise, the
 * value that was read last is taken to be the older value.
 */
function regressionOf(zones: readonly [Zone, Zone], rules: RegisterRules): Regression {
  const [a, b] = zones;
  const first = endedBefore(a, b, rules);
  const second = endedBefore(b, a, rules);
  const ordered = first || second;
  const [older, newer] = first || (!second && a.until >= b.until) ? [a, b] : [b, a];
  return { older, newer, read: older.last as CheckedOperation, ordered };
}

/**
 * Returns true if the newer write appears to be lost: after that write ended, reads returned the older value
 * at least twice and never returned the newer one. A single stale read is not enough, because it could come
 * from a lagging replica.
 */
function isLostWrite({ older, newer }: Regression, rules: RegisterRules): boolean {
  if (newer.write === null) return false;
  const done = rules.ends(newer.write);
  const staleReads = older.reads.filter((read) => rules.begins(read) > done);
  const first = Math.min(...staleReads.map((read) => rules.begins(read)));
  return staleReads.length >= 2 && newer.reads.every((read) => rules.begins(read) < first);
}

/**
 * Returns the name of the anomaly that a conflict between a register's reads and writes shows.
 *
 * @param history all operations on the register, including failed ones
 */
export function nameConflict(
  conflict: ZoneConflict,
  history: readonly CheckedOperation[],
  rules: RegisterRules,
): Anomaly {
  if (conflict.kind === "early") return "read from the future";
  if (conflict.kind === "unwritten") {
    return failedWriteOf(conflict.read, history) === undefined ? "phantom value" : "read of a failed write";
  }
  const regression = regressionOf(conflict.zones, rules);
  const { newer, read, ordered } = regression;
  if (newer.write === null || rules.ends(newer.write) >= rules.begins(read)) return "new-old inversion";
  if (!ordered) return "double apply";
  return isLostWrite(regression, rules) ? "lost write" : "stale read";
}

/** Returns the failed write whose value a read returned, if there is one. */
export function failedWriteOf(
  read: CheckedOperation,
  history: readonly CheckedOperation[],
): CheckedOperation | undefined {
  return history.find(
    ({ kind, outcome, key, value }) =>
      kind === "write" && outcome === "failed" && key === read.key && value === read.value,
  );
}
