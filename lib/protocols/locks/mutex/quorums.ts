/**
 * Quorums of about √N nodes of which any two meet, each node in as many as any other (Maekawa 1985, §2).
 *
 * Node i's are i + d for every d of one set whose differences are all numbers below N: cyclic quorums (Luk & Wong, "Two new
 * quorum based algorithms for distributed mutual exclusion", ICDCS 1997). Where a finite projective plane has N points, that is
 * it: K members with K(K − 1) + 1 = N (Singer, Trans. AMS 43, 1938).
 */
import type { NodeId } from "../../../simulation/protocol.ts";

/** The least set is searched for up to so many nodes; beyond, twice √N is enough. */
const SEARCHED = 31;

/** Whether any two quorums meet: every distance is a difference of two members. */
function meets(set: readonly number[], nodes: number): boolean {
  const differences = new Set(set.flatMap((a) => set.map((b) => (a - b + nodes) % nodes)));
  return differences.size === nodes;
}

/** A set of so many numbers that begins with these, or null. */
function complete(begun: number[], size: number, nodes: number): number[] | null {
  if (begun.length === size) return meets(begun, nodes) ? begun : null;
  for (let next = begun[begun.length - 1] + 1; next < nodes; next++) {
    const found = complete([...begun, next], size, nodes);
    if (found !== null) return found;
  }
  return null;
}

/** The numbers up to √N, and every multiple of it: the difference of a multiple and a small one is any number. */
function wide(nodes: number): number[] {
  const step = Math.ceil(Math.sqrt(nodes));
  const set = new Set(Array.from({ length: step }, (_, i) => i));
  for (let multiple = step; multiple < nodes; multiple += step) set.add(multiple);
  return [...set];
}

function differenceSet(nodes: number): number[] {
  if (nodes > SEARCHED) return wide(nodes);
  if (nodes <= 2) return Array.from({ length: nodes }, (_, i) => i);
  // Fewer have too few differences: K(K − 1) + 1 must be N at least.
  for (let size = Math.ceil((1 + Math.sqrt(4 * nodes - 3)) / 2); ; size++) {
    const found = complete([0, 1], size, nodes);
    if (found !== null) return found;
  }
}

/** By number of nodes: the quorums of them all. */
const known = new Map<number, readonly (readonly NodeId[])[]>();

/** Whom a node asks for consent, itself among them. */
export function quorumOf(node: NodeId, nodes: number): readonly NodeId[] {
  let quorums = known.get(nodes);
  if (quorums === undefined) {
    const set = differenceSet(nodes);
    quorums = Array.from({ length: nodes }, (_, i) => set.map((d) => (i + d) % nodes));
    known.set(nodes, quorums);
  }
  return quorums[node];
}
