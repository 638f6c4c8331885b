/** Resolves the overrides of single nodes. */
import type { NodeMachine } from "./system.ts";

/** The fields of an override that limit a node's link. */
export const LINK_FIELDS = ["bandwidth", "egress", "ingress"] as const;

/** The hardware in which a node differs from its system. */
export type OwnHardware = Omit<NodeMachine, "nodes" | "bandwidth">;

export const limitsLink = (machine: NodeMachine): boolean =>
  LINK_FIELDS.some((field) => machine[field] !== undefined);

/** Returns an override's hardware, with its `bandwidth` stated for each direction. */
export function hardwareOf({ nodes: _, bandwidth, ...parts }: NodeMachine): OwnHardware {
  return bandwidth === undefined ? parts : { egress: bandwidth, ingress: bandwidth, ...parts };
}

/** Combines the overrides that apply to a node. The last one wins. */
export const ownHardware = (machines: readonly NodeMachine[], node: number): OwnHardware =>
  Object.assign({}, ...machines.filter(({ nodes }) => nodes.includes(node)).map(hardwareOf));
