/**
 * Checks a register's history for linearizability in O(n log n), provided that all written values are unique.
 *
 * Source: P. B. Gibbons & E. Korach, "Testing shared memories", SIAM J. Computing 26(4), 1997, §4.
 *
 * The write of a value and the reads that returned it form a *zone*. Its `since` is the earliest completion
 * of these operations, and its `until` is their latest invocation. Value v must precede value u (v → u)
 * exactly if v.since < u.until, and a valid order exists unless this relation has a cycle.
 *
 * Any cycle implies one of length two. Let v have the smallest `since` in the cycle … → w → u → v. Then
 * v.since ≤ w.since < u.until, so v → u as well. The history is therefore linearizable if and only if:
 *
 * - no two zones have both v.since < u.until and u.since < v.until,
 * - every read returns a value that was written, and
 * - no read ends before its write begins.
 */
import type { CheckedOperation } from "../../core/history-types.ts";
import type { RegisterRules } from "./register-rules.ts";

/** The operations on one value of a register. Times are in seconds. */
export interface Zone {
  readonly value: number;
  /** Null for the initial value. */
  readonly write: CheckedOperation | null;
  readonly reads: CheckedOperation[];
  /**
   * The earliest completion time among the zone's operations, and the operation that completed then. For the
   * initial value, they are −∞ and null.
   */
  since: number;
  first: CheckedOperation | null;
  /** The latest invocation time among the zone's operations, and the operation that was invoked then. */
  until: number;
  last: CheckedOperation | null;
}

/** The reason that a register's history is not linearizable. */
export type ZoneConflict =
  | { readonly kind: "unwritten"; readonly read: CheckedOperation }
  | { readonly kind: "early"; readonly read: CheckedOperation; readonly write: CheckedOperation }
  | { readonly kind: "cycle"; readonly zones: readonly [Zone, Zone] };

/** Returns true if all written values are distinct, which the zone test requires. */
export function valuesAreUnique(operations: readonly CheckedOperation[], rules: RegisterRules): boolean {
  const written = new Set<number>([rules.initial]);
  for (const operation of operations) {
    if (operation.kind !== "write") continue;
    if (written.has(operation.value)) return false;
    written.add(operation.value);
  }
  return true;
}

function zoneOf(value: number, write: CheckedOperation | null, rules: RegisterRules): Zone {
  const [since, until] =
    write === null
      ? [Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY]
      : [rules.ends(write), rules.begins(write)];
  return { value, write, reads: [], since, first: write, until, last: write };
}

/**
 * Returns the first conflict found on one register, or null if its history is linearizable.
 *
 * @param operations the register's operations that pass `rules.counts`. Written values must be unique.
 */
export function zoneConflict(
  operations: readonly CheckedOperation[],
  rules: RegisterRules,
): ZoneConflict | null {
  const zones = new Map<number, Zone>([[rules.initial, zoneOf(rules.initial, null, rules)]]);
  for (const operation of operations) {
    if (operation.kind === "write") zones.set(operation.value, zoneOf(operation.value, operation, rules));
  }
  for (const read of operations) {
    if (read.kind === "write") continue;
    const zone = zones.get(read.value);
    if (zone === undefined) return { kind: "unwritten", read };
    const begins = rules.begins(read);
    const ends = rules.ends(read);
    if (zone.write !== null && ends < rules.begins(zone.write))
      return { kind: "early", read, write: zone.write };
    zone.reads.push(read);
    if (ends < zone.since) {
      zone.since = ends;
      zone.first = read;
    }
    if (begins > zone.until) {
      zone.until = begins;
      zone.last = read;
    }
  }
  // If a write has an unknown outcome and was never read, its zone has `since` = ∞ and conflicts with no
  // other zone.
  return cycleOfTwo([...zones.values()]);
}

/**
 * Finds two zones that must each precede the other, or returns null.
 *
 * With zones sorted by `since`, zone j conflicts with an earlier zone i if since[i] < until[j] and since[j] <
 * until[i]. The first condition holds for a prefix of the zones, so it is enough to test the second on the
 * zone in that prefix with the latest `until`.
 */
function cycleOfTwo(zones: readonly Zone[]): ZoneConflict | null {
  const sorted = [...zones].sort((a, b) => (a.since < b.since ? -1 : a.since > b.since ? 1 : 0));
  /** Entry i is the zone with the latest `until` among zones 0 to i. */
  const longest: Zone[] = [];
  for (const [j, zone] of sorted.entries()) {
    const before = longest[j - 1];
    if (before !== undefined && zone.since < before.until) {
      const rival = longest[countSince(sorted, j, zone.until) - 1];
      if (rival !== undefined && zone.since < rival.until) return { kind: "cycle", zones: [rival, zone] };
    }
    longest.push(before === undefined || zone.until > before.until ? zone : before);
  }
  return null;
}

/** Counts the zones among the first `limit` whose `since` is before `time`. */
function countSince(sorted: readonly Zone[], limit: number, time: number): number {
  let low = 0;
  let high = limit;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (sorted[middle].since < time) low = middle + 1;
    else high = middle;
  }
  return low;
}
