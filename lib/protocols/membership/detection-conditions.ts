/** Conditions for timing how long failure detectors take to notice a crash. */
import type { NodeId } from "../../simulation/protocol.ts";

interface Member {
  readonly id: NodeId;
  /** Total number of nodes in the group. */
  readonly members: number;
}

/**
 * Returns a function that takes the nodes that are up and lists the nodes that are down. The function runs
 * after every event, so it reuses its previous result as long as it is passed the same array.
 */
export function downNodesFinder(): (up: readonly Member[]) => readonly NodeId[] {
  let cachedUp: readonly Member[] = [];
  let down: readonly NodeId[] = [];
  return (up) => {
    if (up === cachedUp) return down;
    const ids = new Set(up.map(({ id }) => id));
    down = Array.from({ length: up[0]?.members ?? 0 }, (_, id) => id).filter((id) => !ids.has(id));
    cachedUp = up;
    return down;
  };
}

/**
 * Returns a predicate that holds once every live node has marked every crashed node as failed. To save work,
 * each call resumes at the node where the previous call stopped.
 */
export function untilAllKnow<Node extends Member>(
  considersFailed: (node: Node, member: NodeId) => boolean,
): (up: readonly Node[]) => boolean {
  const downOf = downNodesFinder();
  let cachedDown: readonly NodeId[] = [];
  let at: number = 0;
  return (up) => {
    const down = downOf(up);
    if (down !== cachedDown) {
      cachedDown = down;
      at = 0;
    }
    while (at < up.length && down.every((member) => considersFailed(up[at], member))) at++;
    return at === up.length;
  };
}
