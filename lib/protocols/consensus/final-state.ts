/**
 * Summarizes a cluster's state at the end of a run, using the nodes that are up and can reach a quorum. Other
 * nodes would be misleading: a crashed or partitioned node may still believe that it is the leader, and a
 * candidate that keeps losing elections has the highest term.
 */
import type { NodeId, RunEnd } from "../../simulation/protocol.ts";

/** Returns the number of nodes that each node can reach, and the quorum size. */
function reachOf(nodes: readonly unknown[], end: RunEnd | undefined) {
  const reach = end?.reach ?? nodes.map(() => nodes.length);
  return { reach, quorum: Number(end?.settings.quorum ?? Math.floor(nodes.length / 2) + 1) };
}

/**
 * Returns the ID of the current leader, or -1 if there is none. If several nodes claim to lead and can reach
 * a quorum, returns the node with the highest term (or ballot, or epoch).
 */
export function leaderIn<Node>(
  nodes: readonly Node[],
  end: RunEnd | undefined,
  leads: (node: Node) => boolean,
  term: (node: Node) => number,
): NodeId {
  const { reach, quorum } = reachOf(nodes, end);
  let leader = -1;
  for (const [id, node] of nodes.entries()) {
    if (reach[id] < quorum || !leads(node)) continue;
    if (leader < 0 || term(node) > term(nodes[leader])) leader = id;
  }
  return leader;
}

/**
 * Calls the function `of` on each node that can reach a quorum, and returns the largest result. If no node
 * can reach a quorum, uses the nodes that are up or, failing that, all nodes.
 */
export function greatestIn<Node>(
  nodes: readonly Node[],
  end: RunEnd | undefined,
  of: (node: Node) => number,
): number {
  const { reach, quorum } = reachOf(nodes, end);
  const within = [quorum, 1, 0].map((least) => nodes.filter((_, id) => reach[id] >= least));
  return Math.max(...(within.find((some) => some.length > 0) ?? []).map(of));
}
