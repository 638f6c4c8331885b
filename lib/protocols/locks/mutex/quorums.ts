/**
 * Builds quorums of about √N nodes, any two of which intersect. Every node belongs to the same number of
 * quorums (Maekawa 1985, §2).
 *
 * These are cyclic quorums (Luk & Wong, "Two new quorum based algorithms for distributed mutual exclusion",
 * ICDCS 1997). Node i's quorum is i + d (mod N) for each d in a difference cover, a set whose pairwise
 * differences include every residue mod N. If a finite projective plane has N points, the quorums are its
 * lines, with K members each and K(K − 1) + 1 = N (Singer, Trans. AMS 43, 1938).
 */
import type { NodeId } from "../../../simulation/protocol.ts";

/**
 * Largest cluster for which the smallest possible quorums are found by search. Larger clusters use a simple
 * construction whose quorums have about 2√N members.
 */
const MAX_SEARCHED_NODES = 31;

/**
 * Returns whether the pairwise differences of `set` include every residue modulo `nodes`. Such a set is a
 * difference cover, and any two quorums built from it intersect.
 */
function isDifferenceCover(set: readonly number[], nodes: number): boolean {
  const differences = new Set(set.flatMap((a) => set.map((b) => (a - b + nodes) % nodes)));
  return differences.size === nodes;
}

/** Extends `prefix` to a difference cover with `size` members. Returns null if that is impossible. */
function extendCover(prefix: number[], size: number, nodes: number): number[] | null {
  if (prefix.length === size) return isDifferenceCover(prefix, nodes) ? prefix : null;
  for (let next = prefix[prefix.length - 1] + 1; next < nodes; next++) {
    const found = extendCover([...prefix, next], size, nodes);
    if (found !== null) return found;
  }
  return null;
}

/** Returns a difference cover of about 2√N members: the numbers below √N and the multiples of √N. */
function gridCover(nodes: number): number[] {
  const step = Math.ceil(Math.sqrt(nodes));
  const set = new Set(Array.from({ length: step }, (_, i) => i));
  for (let multiple = step; multiple < nodes; multiple += step) set.add(multiple);
  return [...set];
}

function differenceSet(nodes: number): number[] {
  if (nodes > MAX_SEARCHED_NODES) return gridCover(nodes);
  if (nodes <= 2) return Array.from({ length: nodes }, (_, i) => i);
  // A set of size K has at most K(K − 1) + 1 distinct differences, so start at the first K that reaches N.
  for (let size = Math.ceil((1 + Math.sqrt(4 * nodes - 3)) / 2); ; size++) {
    const found = extendCover([0, 1], size, nodes);
    if (found !== null) return found;
  }
}

/** Cache of all nodes' quorums, by node count. */
const quorumCache = new Map<number, readonly (readonly NodeId[])[]>();

/** Returns a node's quorum, which includes the node itself. */
export function quorumOf(node: NodeId, nodes: number): readonly NodeId[] {
  let quorums = quorumCache.get(nodes);
  if (quorums === undefined) {
    const set = differenceSet(nodes);
    quorums = Array.from({ length: nodes }, (_, i) => set.map((d) => (i + d) % nodes));
    quorumCache.set(nodes, quorums);
  }
  return quorums[node];
}
