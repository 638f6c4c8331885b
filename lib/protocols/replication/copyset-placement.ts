/**
 * Copyset replication, which limits the sets of nodes that may hold all replicas of a chunk.
 *
 * Source: Cidon, Rumble, Stutsman, Katti, Ousterhout, and Rosenblum, "Copysets" (USENIX ATC 2013), §4.1.
 * Random permutations of the nodes are split into sets of R. Each permutation groups a node with R − 1
 * others, so S/(R − 1) permutations give a scatter width of about S. The width is lower if two permutations
 * group the same nodes.
 */
import type { RandomStream } from "../../core/random/random.ts";

/** Splits one random permutation of the nodes into copysets. Leftover nodes belong to no set. */
export function orderSets(nodes: number, replicas: number, stream: RandomStream): number[][] {
  const order = Array.from({ length: nodes }, (_, node) => node);
  for (let last = nodes - 1; last > 0; last--) {
    const other = stream.integer(last + 1);
    [order[last], order[other]] = [order[other], order[last]];
  }
  return Array.from({ length: Math.floor(nodes / replicas) }, (_, i) =>
    order.slice(i * replicas, (i + 1) * replicas),
  );
}

/**
 * Returns copysets that spread each node's data over about `scatterWidth` other nodes.
 * @param scatterWidth the target, which is reached only if no two nodes share more than one copyset
 */
export function copysetsOf(
  nodes: number,
  replicas: number,
  scatterWidth: number,
  stream: RandomStream,
): number[][] {
  const orders = replicas === 1 ? 1 : Math.ceil(scatterWidth / (replicas - 1));
  return Array.from({ length: orders }, () => orderSets(nodes, replicas, stream)).flat();
}

/** Returns, for each node, the number of copysets that it shares with each other node. */
export function sharedSets(nodes: number, copysets: readonly (readonly number[])[]): Map<number, number>[] {
  const shared = Array.from({ length: nodes }, () => new Map<number, number>());
  for (const set of copysets)
    for (const node of set)
      for (const other of set)
        if (other !== node) shared[node].set(other, (shared[node].get(other) ?? 0) + 1);
  return shared;
}
