/**
 * Quorum systems as explicit lists of node sets, either standard constructions or user-defined.
 *
 * Internally, a set is a bitmask in which bit i is node i. Reads and writes have separate quorums, and every
 * read quorum must intersect every write quorum.
 */
import { checkNestedKeys, DomainError, show } from "../../core/errors.ts";

/** The read quorums and write quorums of a quorum system, as lists of nodes numbered from 0. */
export interface QuorumSystem {
  readonly reads: readonly (readonly number[])[];
  readonly writes: readonly (readonly number[])[];
}

/**
 * A user-defined quorum system: one list of quorums for both reads and writes, or separate lists. If `writes`
 * is omitted, it is derived from `reads`.
 */
export type QuorumsGiven =
  | readonly (readonly number[])[]
  | { readonly reads: readonly (readonly number[])[]; readonly writes?: readonly (readonly number[])[] };

/** A quorum system with each quorum stored as a bitmask. */
export interface QuorumMasks {
  readonly nodes: number;
  readonly reads: readonly number[];
  readonly writes: readonly number[];
}

const MAX_NODES = 30;
const MAX_SETS = 20_000;

const membersOf = (mask: number): number[] =>
  Array.from({ length: MAX_NODES }, (_, node) => node).filter((node) => (mask >> node) & 1);
const sizeOf = (mask: number): number => membersOf(mask).length;

/** Removes duplicates and every set that is a superset of another. */
function minimal(masks: readonly number[]): number[] {
  const kept: number[] = [];
  const bySize = [...new Set(masks)].map((mask) => [sizeOf(mask), mask] as const);
  for (const [, mask] of bySize.sort(([a, x], [b, y]) => a - b || x - y))
    if (!kept.some((other) => (other & mask) === other)) kept.push(mask);
  return kept;
}

/** Returns the minimal sets that intersect every given set, adding one set at a time (Berge 1989, ch. 2). */
function minimalTransversals(masks: readonly number[]): number[] {
  let found = [0];
  for (const mask of masks) {
    found = minimal(
      found.flatMap((set) => (set & mask ? [set] : membersOf(mask).map((node) => set | (1 << node)))),
    );
    if (found.length > MAX_SETS)
      throw new DomainError(`quorums: the write quorums derived from reads must number at most ${MAX_SETS}`);
  }
  return found;
}

function readSets(where: string, given: unknown): number[] {
  if (!Array.isArray(given) || given.length === 0 || given.length > MAX_SETS)
    throw new DomainError(`${where} must be a list of 1 to ${MAX_SETS} sets of nodes, got ${show(given)}`);
  return given.map((set, i) => {
    const isNode = (node: unknown): boolean =>
      Number.isInteger(node) && (node as number) >= 0 && (node as number) < MAX_NODES;
    if (!Array.isArray(set) || set.length === 0 || !set.every(isNode))
      throw new DomainError(
        `${where}[${i}] must be a list of nodes, integers from 0 to ${MAX_NODES - 1}, got ${show(set)}`,
      );
    return set.reduce((mask: number, node: number) => mask | (1 << node), 0);
  });
}

/**
 * Parses and validates a quorum system.
 *
 * @throws DomainError if a quorum is malformed, or if a read quorum and a write quorum do not intersect
 */
export function readQuorums(where: string, given: QuorumsGiven): QuorumMasks {
  const both = Array.isArray(given);
  if (!both) checkNestedKeys(where, "the sets", given, ["reads", "writes"]);
  const { reads: r, writes: w } = (both ? { reads: given, writes: given } : given) as QuorumSystem;
  const name = (kind: string): string => (both ? where : `${where}.${kind}`);
  const reads = readSets(name("reads"), r);
  const writes = w === undefined ? minimalTransversals(reads) : readSets(name("writes"), w);
  for (const read of reads) {
    const missed = writes.find((write) => (write & read) === 0);
    if (missed === undefined) continue;
    const one = show(membersOf(read));
    const other = show(membersOf(missed));
    throw new DomainError(
      `${where}: every read quorum must intersect every write quorum, got ${one} and ${other}`,
    );
  }
  const all = [...reads, ...writes].reduce((a, b) => a | b, 0);
  return { nodes: 32 - Math.clz32(all), reads: minimal(reads), writes: minimal(writes) };
}

const systemOf = (reads: readonly number[], writes: readonly number[] = reads): QuorumSystem => ({
  reads: reads.map(membersOf),
  writes: writes.map(membersOf),
});

function checkInteger(name: string, value: number, least: number, most: number): number {
  if (Number.isInteger(value) && value >= least && value <= most) return value;
  throw new DomainError(`quorums: ${name} must be an integer from ${least} to ${most}, got ${show(value)}`);
}

/** Returns the minimal sets of nodes whose votes add up to at least `threshold`. */
function votesReach(votes: readonly number[], threshold: number): number[] {
  const found: number[] = [];
  const add = (from: number, mask: number, missing: number): void => {
    if (missing <= 0) found.push(mask);
    else
      for (let node = from; node < votes.length; node++)
        if (votes[node] > 0) add(node + 1, mask | (1 << node), missing - votes[node]);
    if (found.length > 8 * MAX_SETS)
      throw new DomainError(`quorums: the system must have at most ${MAX_SETS} quorums; use fewer nodes`);
  };
  add(0, 0, threshold);
  return minimal(found);
}

/**
 * Returns the quorums of the subtree rooted at `node`. Each is either `node` plus a quorum of one child's
 * subtree, or the union of a quorum from each child's subtree.
 */
function treeSets(node: number, nodes: number): number[] {
  const children = [2 * node + 1, 2 * node + 2].filter((child) => child < nodes);
  if (children.length === 0) return [1 << node];
  const below = children.map((child) => treeSets(child, nodes));
  const through = below.flat().map((set) => set | (1 << node));
  return [...through, ...below.reduce((a, b) => a.flatMap((one) => b.map((other) => one | other)))];
}

/**
 * Returns the lines of the projective plane over the integers modulo a prime. Points and lines are triples
 * whose first nonzero coordinate is 1.
 */
function planeLines(order: number): number[] {
  const triples = [[0, 0, 1]];
  for (let a = 0; a < order; a++) triples.push([0, 1, a]);
  for (let a = 0; a < order; a++) for (let b = 0; b < order; b++) triples.push([1, a, b]);
  const isOn = (p: readonly number[], l: readonly number[]): boolean =>
    (p[0] * l[0] + p[1] * l[1] + p[2] * l[2]) % order === 0;
  return triples.map((line) =>
    triples.reduce((mask, point, i) => (isOn(point, line) ? mask | (1 << i) : mask), 0),
  );
}

/**
 * Builders for standard quorum systems, for use with `models.quorumLoad` and
 * `models.quorumSystemAvailability`.
 *
 * @example
 * quorums.majority(3).reads; // => [[0, 1], [0, 2], [1, 2]]
 * quorums.readOneWriteAll(3).writes; // => [[0, 1, 2]]
 */
export const quorums = {
  /** Any majority of the nodes is a quorum (Thomas 1979). */
  majority: (nodes: number): QuorumSystem => {
    checkInteger("nodes", nodes, 1, 15);
    return systemOf(votesReach(new Array<number>(nodes).fill(1), Math.floor(nodes / 2) + 1));
  },
  /** A read uses any single node, and a write uses all nodes. */
  readOneWriteAll: (nodes: number): QuorumSystem => {
    const singles = Array.from(
      { length: checkInteger("nodes", nodes, 1, MAX_NODES) },
      (_, node) => 1 << node,
    );
    return systemOf(singles, [singles.reduce((a, b) => a | b)]);
  },
  /** A read uses one row of a grid, and a write uses one column. */
  grid: (rows: number, columns: number): QuorumSystem => {
    const [across, down] = lines(rows, columns);
    return systemOf(across, down);
  },
  /** Reads and writes both use one full row plus one full column (Maekawa 1985; Cheung et al. 1992). */
  rowAndColumn: (rows: number, columns: number): QuorumSystem => {
    const [across, down] = lines(rows, columns);
    return systemOf(across.flatMap((row) => down.map((column) => row | column)));
  },
  /**
   * A quorum is a root-to-leaf path in a binary tree. A missing node is replaced by paths through both of its
   * children (Agrawal and El Abbadi 1991).
   */
  tree: (levels: number): QuorumSystem =>
    systemOf(minimal(treeSets(0, 2 ** checkInteger("levels", levels, 1, 4) - 1))),
  /** Weighted voting: each node has some votes, and reads and writes each need a threshold (Gifford 1979). */
  weighted: (votes: readonly number[], read: number, write: number): QuorumSystem => {
    checkInteger("votes.length", votes.length, 1, MAX_NODES);
    for (const [i, vote] of votes.entries()) checkInteger(`votes[${i}]`, vote, 0, 1e6);
    const all = votes.reduce((a, b) => a + b, 0);
    checkInteger("write", write, 1, all);
    checkInteger("read", read, Math.max(1, all - write + 1), all);
    return systemOf(votesReach(votes, read), votesReach(votes, write));
  },
  /**
   * The quorums are the lines of a projective plane of order 2 or 3, which gives optimal load (Maekawa 1985).
   */
  projectivePlane: (order: number): QuorumSystem => {
    if (![2, 3].includes(order)) throw new DomainError(`quorums: order must be 2 or 3, got ${show(order)}`);
    return systemOf(planeLines(order));
  },
} as const;

/** Returns the rows and the columns of a grid as bitmasks. */
function lines(rows: number, columns: number): readonly [number[], number[]] {
  checkInteger("rows", rows, 1, MAX_NODES);
  checkInteger("columns", columns, 1, Math.floor(MAX_NODES / rows));
  const line = (length: number, at: (i: number) => number): number =>
    Array.from({ length }, (_, i) => 1 << at(i)).reduce((a, b) => a | b);
  return [
    Array.from({ length: rows }, (_, r) => line(columns, (c) => r * columns + c)),
    Array.from({ length: columns }, (_, c) => line(rows, (r) => r * columns + c)),
  ];
}
