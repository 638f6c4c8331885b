/** Names the role of each node at a probed point. */
import { hasLeader, nodeRoles } from "../../simulation/timed/node-roles.ts";
import { type Point, type Subject, systemAt, workloadAt } from "./subject.ts";

export const isLed = ({ protocol, system }: Subject): boolean => hasLeader(protocol, system);

export const rolesAt = (subject: Subject, point: Point): string[] =>
  nodeRoles(subject.protocol, systemAt(subject, point), workloadAt(subject, point));
