/** Chooses the Byzantine nodes for an untimed walk. */
import { RandomStream } from "../../core/random/random.ts";
import type { NodeId } from "../../core/spec/system.ts";
import type { WalkWorld } from "./walk-world.ts";

/**
 * Draws between zero and the tolerated number of Byzantine nodes. Returns null if the protocol tolerates
 * none.
 */
export function drawByzantineNodes(
  { protocol, nodes, settings }: Pick<WalkWorld, "protocol" | "nodes" | "settings">,
  seed: number,
): ReadonlySet<NodeId> | null {
  const most = protocol.maxByzantine?.(nodes, settings) ?? 0;
  if (most === 0) return null;
  const random = new RandomStream(1, 2, 3, 4);
  random.restart(seed);
  const first = random.integer(nodes);
  return new Set(Array.from({ length: random.integer(most + 1) }, (_, i) => (first + i) % nodes));
}
