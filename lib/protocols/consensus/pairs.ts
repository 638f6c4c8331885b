/**
 * Checks invariants over pairs of nodes. Randomized testing checks invariants after every action, so pairs in
 * which neither node has changed are skipped to save time.
 */

/**
 * Returns whether the symmetric predicate `holds` is true for every pair of nodes.
 *
 * @param changed the only node that has changed since the predicate last held for all pairs, or undefined to
 *   check all pairs
 */
export function everyPair<Node>(
  nodes: readonly Node[],
  changed: Node | undefined,
  holds: (a: Node, b: Node) => boolean,
): boolean {
  if (changed !== undefined) return everyOther(nodes, changed, 0, holds);
  for (let i = 0; i < nodes.length; i++) if (!everyOther(nodes, nodes[i], i + 1, holds)) return false;
  return true;
}

function everyOther<Node>(
  nodes: readonly Node[],
  one: Node,
  from: number,
  holds: (a: Node, b: Node) => boolean,
): boolean {
  for (let i = from; i < nodes.length; i++) if (nodes[i] !== one && !holds(one, nodes[i])) return false;
  return true;
}
