/** Names the role of each node at a probed point. */
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { hasLeader, nodeRoles } from "../../simulation/timed/node-roles.ts";
import { type Point, type Subject, systemAt, workloadAt } from "./subject.ts";

export const isLed = ({ protocol, system }: Subject): boolean => hasLeader(protocol, system);

export const rolesAt = (subject: Subject, point: Point): string[] =>
  nodeRoles(subject.protocol, systemAt(subject, point), workloadAt(subject, point));

/** Returns the name that the protocol's paper has for a role, or for a part of it such as `follower that sends ack`. */
export function paperName({ roleNames = {} }: AnyProtocol, part: string): string {
  const [role, ...job] = part.split(" that ");
  return [Object.hasOwn(roleNames, role) ? roleNames[role] : role, ...job].join(" that ");
}
