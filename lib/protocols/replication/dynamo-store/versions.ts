/**
 * Versions, siblings, and version vectors for `dynamo-store`.
 *
 * Source: DeCandia et al., "Dynamo", SOSP 2007, §4.4 (version vectors); Preguiça et al., "Dotted version
 * vectors: logical clocks for optimistic replication", arXiv:1011.5808, 2010, §4. Each version has its own
 * number (the dot) in addition to the vector. Without it, two concurrent writes through the same coordinator
 * would appear to be ordered.
 */
import type { Cell, RepairRules } from "../quorum-store-repair.ts";

/** One written value. */
export interface Version {
  /**
   * Identifies the node that created this version, and that node's incarnation. A restarted node counts as a
   * new origin, because it has lost its causal context.
   */
  readonly origin: number;
  /**
   * The version's number. It is unique across all nodes, and increases with each version that a node creates.
   */
  readonly number: number;
  readonly value: number;
  readonly bytes: number;
}

/**
 * A version vector, flattened into pairs of origin and highest number seen. Vectors are short, so a linear
 * scan is faster than a map.
 */
export type Seen = readonly number[];

/** The state of a key: its siblings, sorted by number, and the version vector of their causal history. */
export interface Siblings extends Cell {
  readonly versions: readonly Version[];
  readonly seen: Seen;
  /** Whether conflicts are resolved by last-writer-wins. */
  readonly lastWins: boolean;
}

function lastSeen(seen: Seen, origin: number): number {
  for (let i = 0; i < seen.length; i += 2) if (seen[i] === origin) return seen[i + 1];
  return -1;
}

export const hasSeen = (seen: Seen | undefined, { origin, number }: Version): boolean =>
  seen !== undefined && lastSeen(seen, origin) >= number;

/** Whether a cell contains `version` or a version that supersedes it. */
export const covers = (cell: Siblings | undefined, version: Version): boolean => hasSeen(cell?.seen, version);

/** Whether the vector `seen` dominates or equals `other`. */
function includesAll(seen: Seen, other: Seen): boolean {
  for (let i = 0; i < other.length; i += 2) if (lastSeen(seen, other[i]) < other[i + 1]) return false;
  return true;
}

/** Merges two version vectors by taking the maximum for each origin. */
export function mergeVectors(a: Seen | undefined, b: Seen): Seen {
  if (a === undefined || a === b || includesAll(b, a)) return b;
  if (includesAll(a, b)) return a;
  const joined = a.slice();
  for (let i = 0; i < b.length; i += 2) {
    const index = a.indexOf(b[i]);
    if (index < 0) joined.push(b[i], b[i + 1]);
    else joined[index + 1] = Math.max(a[index + 1], b[i + 1]);
  }
  return joined;
}

/** Size of a version vector entry in bytes. */
const VECTOR_ENTRY_BYTES = 16;

/**
 * Builds a key's state from its sibling versions, which must be sorted by number.
 *
 * The `version` field of the result is the sum of the siblings' numbers, so the field changes whenever the
 * siblings change. Under last-writer-wins, there is only one sibling, so a later write has a higher
 * `version`.
 */
export function siblings(
  key: number,
  versions: readonly Version[],
  { seen, lastWins }: Pick<Siblings, "seen" | "lastWins">,
): Siblings {
  const overhead = (VECTOR_ENTRY_BYTES / 2) * seen.length;
  if (versions.length === 1) {
    const { number, value, bytes } = versions[0];
    return { key, versions, seen, lastWins, version: number, value, bytes: bytes + overhead };
  }
  let version = 0;
  let bytes = overhead;
  for (const sibling of versions) {
    version += sibling.number;
    bytes += sibling.bytes;
  }
  return { key, versions, seen, lastWins, version, value: versions[versions.length - 1].value, bytes };
}

/**
 * Whether `version` is in a list sorted by number. Uses binary search because an overloaded key can have
 * thousands of siblings.
 */
export function isAmong(versions: readonly Version[], version: Version): boolean {
  let from = 0;
  let to = versions.length;
  while (from < to) {
    const middle = (from + to) >> 1;
    if (versions[middle].number < version.number) from = middle + 1;
    else to = middle;
  }
  return versions[from] === version;
}

/**
 * Whether `version` has not been superseded in the given state of a key. That is the case if the state still
 * contains the version, or has never seen it.
 */
export const isUnreplaced = (version: Version, { versions, seen }: Siblings): boolean =>
  !hasSeen(seen, version) || isAmong(versions, version);

/** Returns the `versions` that are not in `others`. Both lists must be sorted by number. */
export function missingFrom(others: readonly Version[], versions: readonly Version[]): Version[] {
  let index = 0;
  return versions.filter((version) => {
    while (index < others.length && others[index].number < version.number) index++;
    return others[index] !== version;
  });
}

/** Returns the versions that neither cell has superseded, sorted by number and without duplicates. */
function concurrent(a: Siblings, b: Siblings): readonly Version[] {
  const left: Version[] = [];
  for (let i = 0, j = 0; i < a.versions.length || j < b.versions.length;) {
    const ours = a.versions[i];
    const theirs = b.versions[j];
    if (ours === theirs) {
      left.push(ours);
      i++;
      j++;
    } else if (j === b.versions.length || (i < a.versions.length && ours.number < theirs.number)) {
      if (!hasSeen(b.seen, ours)) left.push(ours);
      i++;
    } else {
      if (!hasSeen(a.seen, theirs)) left.push(theirs);
      j++;
    }
  }
  return left;
}

const lastOf = (versions: readonly Version[]): readonly Version[] =>
  versions.reduce<readonly Version[]>(
    (last, version) => (last.length === 0 || version.number > last[0].number ? [version] : last),
    [],
  );

/** Merges two states of a key, keeping either all concurrent siblings or only the last writer's version. */
export const joined: RepairRules["joined"] = (given, before) => {
  if (!before || given === before) return given;
  const [cell, held] = [given, before] as [Siblings, Siblings];
  // If one version vector dominates the other, the state with that vector is already the merged result.
  if (includesAll(held.seen, cell.seen)) return held;
  if (includesAll(cell.seen, held.seen)) return cell;
  const left = concurrent(cell, held);
  return siblings(cell.key, cell.lastWins ? lastOf(left) : left, {
    seen: mergeVectors(held.seen, cell.seen),
    lastWins: cell.lastWins,
  });
};
