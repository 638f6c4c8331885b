/** Names the role of each node. */
import { placeOf } from "../../simulation/timed/clients/clients.ts";
import { type Point, type Subject, systemAt, workloadAt } from "../subject.ts";

export const isLed = ({ protocol, system }: Subject): boolean =>
  protocol.entry === "leader" || system.settings["initialLeader"] !== undefined;

/** Names each node's role. Without roles from the protocol, the leader or the entry node stands apart. */
export function rolesAt(subject: Subject, point: Point): string[] {
  const { protocol } = subject;
  const system = systemAt(subject, point);
  const { clients } = workloadAt(subject, point);
  const hasLeader = isLed(subject);
  const special =
    hasLeader || clients.length === 1
      ? placeOf(system, hasLeader ? "leader" : clients[0].at, protocol.entry).target
      : -1;
  const [own, others] = hasLeader
    ? ["leader", "follower"]
    : ["entry node", special < 0 ? "node" : "other node"];
  return system.network.placement.map(
    (_, node) => protocol.role?.(node, system.settings) ?? (node === special ? own : others),
  );
}
