/** Orders nodes by their distance from the running handler. */
import type { Context, NodeId } from "./protocol.ts";

/**
 * Lists all nodes by their mean round-trip time from the caller, nearest first. A node is nearest to itself.
 * Equally distant nodes follow in ring order from the caller, so that different callers prefer different nodes.
 *
 * @example nearestNodes({ self: 0, nodes: 3, roundTripTo: (node) => [0, 0.08, 0.02][node] }); // => [0, 2, 1]
 */
export function nearestNodes(
  context: Pick<Context<unknown, never>, "self" | "nodes" | "roundTripTo">,
): NodeId[] {
  const { self, nodes } = context;
  const distance = (node: NodeId): number => (node === self ? -1 : context.roundTripTo(node));
  return Array.from({ length: nodes }, (_, i) => (self + i) % nodes).sort(
    (a, b) => distance(a) - distance(b),
  );
}
