/** Names the role of each node, for metrics and for derived formulas. */
import type { NodeId, SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { AnyProtocol } from "../protocol.ts";
import { placeOf } from "./clients/clients.ts";

export const hasLeader = (protocol: AnyProtocol, { settings }: SystemSpec): boolean =>
  protocol.entry === "leader" || settings["initialLeader"] !== undefined;

/**
 * Names each node's role. Without roles from the protocol, the leader or the entry node stands apart.
 *
 * @param leader defaults to the initial one
 */
export function nodeRoles(
  protocol: AnyProtocol,
  system: SystemSpec,
  { clients }: Pick<WorkloadSpec, "clients">,
  leader?: NodeId,
): string[] {
  const isLed = hasLeader(protocol, system);
  const nodeAt = (place: string): NodeId => placeOf(system, place, protocol.entry).target;
  const special = isLed ? (leader ?? nodeAt("leader")) : clients.length === 1 ? nodeAt(clients[0].at) : -1;
  const [own, others] = isLed ? ["leader", "follower"] : ["entry node", special < 0 ? "node" : "other node"];
  return system.network.placement.map(
    (_, node) => protocol.role?.(node, system.settings) ?? (node === special ? own : others),
  );
}
