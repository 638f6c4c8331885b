/** Rejects systems that are too large to simulate. */
import { DomainError } from "../core/errors.ts";
import { HOW_TO_LIFT, LIMITS } from "../core/limits.ts";

/** The entries of `LIMITS` that a protocol can choose as its `nodeLimit`. */
export const NODE_LIMITS = ["groupNodes", "fleetNodes", "nodes"] as const;
export type NodeLimit = (typeof NODE_LIMITS)[number];

/** Throws a `DomainError` if a protocol has too many nodes to be simulated. */
export function rejectTooManyNodes(
  { name, nodeLimit = "nodes" }: { readonly name: string; readonly nodeLimit?: NodeLimit },
  nodes: number,
): void {
  const limit = LIMITS[nodeLimit];
  if (nodes > limit) throw new DomainError(`${name}: nodes must be <= ${limit}, got ${nodes}${HOW_TO_LIFT}`);
}

/** Throws a `DomainError` if a system has too many groups or partitions. */
export function rejectTooManyGroups(protocol: string, groups: number, nodes: number): void {
  const limit = Math.min(LIMITS.groups, Math.floor(LIMITS.nodesTimesGroups / nodes));
  if (groups > limit)
    throw new DomainError(
      `${protocol}: groups, partitions, or slots must be <= ${limit} with ${nodes} nodes, got ${groups}${HOW_TO_LIFT}`,
    );
}
