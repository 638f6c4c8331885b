/**
 * What `dynamo-store` holds of a key: versions, and which others their writers had seen.
 *
 * Source: DeCandia et al., "Dynamo", SOSP 2007, §4.4 (version vectors); Preguiça et al., "Dotted version vectors: logical clocks for
 * optimistic replication", arXiv:1011.5808, 2010, §4: each version has a number of its own beside the vector of what had been seen, so
 * that two writes through one coordinator at the same time are not taken for one after the other.
 */
import type { Cell, RepairRules } from "../quorum-store-repair.ts";

/** One value that was written. */
export interface Version {
  /** Its coordinator, as it is from one start to the next: after a crash it has forgotten what it had seen. */
  readonly origin: number;
  /** Rising at each origin, and nobody else's. */
  readonly number: number;
  readonly value: number;
  readonly bytes: number;
}

/** Origins, each followed by the number up to which every version of it has been seen: a few, so looked through faster than a map. */
export type Seen = readonly number[];

/** A key: its siblings in the order of their numbers, and all that they and their predecessors had seen. */
export interface Siblings extends Cell {
  readonly versions: readonly Version[];
  readonly seen: Seen;
  /** Of several only the last writer's is kept. */
  readonly lastWins: boolean;
}

function lastSeen(seen: Seen, origin: number): number {
  for (let i = 0; i < seen.length; i += 2) if (seen[i] === origin) return seen[i + 1];
  return -1;
}

export const hasSeen = (seen: Seen | undefined, { origin, number }: Version): boolean =>
  seen !== undefined && lastSeen(seen, origin) >= number;

/** Whether a cell has a version, or what its writer or a later one had put in its place. */
export const covers = (cell: Siblings | undefined, version: Version): boolean => hasSeen(cell?.seen, version);

/** Whether one vector has all of another. */
function includesAll(seen: Seen, other: Seen): boolean {
  for (let i = 0; i < other.length; i += 2) if (lastSeen(seen, other[i]) < other[i + 1]) return false;
  return true;
}

/** All that either has seen. */
export function joinedSeen(a: Seen | undefined, b: Seen): Seen {
  if (a === undefined || a === b || includesAll(b, a)) return b;
  if (includesAll(a, b)) return a;
  const joined = a.slice();
  for (let i = 0; i < b.length; i += 2) {
    const place = a.indexOf(b[i]);
    if (place < 0) joined.push(b[i], b[i + 1]);
    else joined[place + 1] = Math.max(a[place + 1], b[i + 1]);
  }
  return joined;
}

/** Bytes of an entry of a version vector. */
const ENTRY = 16;

/**
 * A cell of versions, which are in the order of their numbers. Other versions give it another number: one version gives its own, so that
 * the last writer's is the greatest.
 */
export function siblings(
  key: number,
  versions: readonly Version[],
  { seen, lastWins }: Pick<Siblings, "seen" | "lastWins">,
): Siblings {
  const overhead = (ENTRY / 2) * seen.length;
  if (versions.length === 1) {
    const { number, value, bytes } = versions[0];
    return { key, versions, seen, lastWins, version: number, value, bytes: bytes + overhead };
  }
  let [version, bytes] = [0, overhead];
  for (const sibling of versions) {
    version += sibling.number;
    bytes += sibling.bytes;
  }
  return { key, versions, seen, lastWins, version, value: versions[versions.length - 1].value, bytes };
}

/** Whether a version is one of these, which are in the order of their numbers: under overload a key has thousands. */
export function isAmong(versions: readonly Version[], version: Version): boolean {
  let [from, to] = [0, versions.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if (versions[middle].number < version.number) from = middle + 1;
    else to = middle;
  }
  return versions[from] === version;
}

/** Whether a cell has put nothing in the place of a version: it has it, or has not seen it. */
export const isUnreplaced = (version: Version, { versions, seen }: Siblings): boolean =>
  !hasSeen(seen, version) || isAmong(versions, version);

/** Versions that are not among others. Both are in the order of their numbers, so that one pass is enough. */
export function missingFrom(others: readonly Version[], versions: readonly Version[]): Version[] {
  let place = 0;
  return versions.filter((version) => {
    while (place < others.length && others[place].number < version.number) place++;
    return others[place] !== version;
  });
}

/** What both have left, each version once and in the order of their numbers. */
function concurrent(a: Siblings, b: Siblings): readonly Version[] {
  const left: Version[] = [];
  for (let [i, j] = [0, 0]; i < a.versions.length || j < b.versions.length; ) {
    const [ours, theirs] = [a.versions[i], b.versions[j]];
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

/** What is left of two cells: all siblings, or the last writer's version. */
export const joined: RepairRules["joined"] = (given, before) => {
  if (!before || given === before) return given;
  const [cell, held] = [given, before] as [Siblings, Siblings];
  // Who has seen all that the other has, has what is left of it.
  if (includesAll(held.seen, cell.seen)) return held;
  if (includesAll(cell.seen, held.seen)) return cell;
  const left = concurrent(cell, held);
  return siblings(cell.key, cell.lastWins ? lastOf(left) : left, {
    seen: joinedSeen(held.seen, cell.seen),
    lastWins: cell.lastWins,
  });
};
