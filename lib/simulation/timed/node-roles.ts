/** Names the role of each node, for metrics and for derived formulas. */
import type { NodeId, SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { AnyProtocol } from "../protocol.ts";
import { placeOf } from "./clients/clients.ts";

export const hasLeader = (protocol: AnyProtocol, { settings }: SystemSpec): boolean =>
  protocol.entry === "leader" || settings["initialLeader"] !== undefined;

/** Returns the initial leader, or node 0 if there is none. */
export const firstLeader = ({ settings }: SystemSpec): NodeId =>
  Math.max(0, Number(settings.initialLeader ?? 0));

/** Names each node's role at the start. Without roles from the protocol, the leader or the entry node stands apart. */
export function nodeRoles(
  protocol: AnyProtocol,
  system: SystemSpec,
  { clients }: Pick<WorkloadSpec, "clients">,
): string[] {
  const isLed = hasLeader(protocol, system);
  const entry = clients.length === 1 ? placeOf(system, clients[0].at, protocol.entry).target : -1;
  const special = isLed ? firstLeader(system) : entry;
  const [own, others] = isLed ? ["leader", "follower"] : ["entry node", special < 0 ? "node" : "other node"];
  return system.network.placement.map(
    (_, node) => protocol.role?.(node, system.settings) ?? (node === special ? own : others),
  );
}
