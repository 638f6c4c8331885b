/** The nodes that a metric of load is about, as in `utilization(node=1)` and `sentDataRate(role=relay)`. */
import { checkNames } from "../../core/errors.ts";
import { findProtocol } from "../../protocols/index.ts";
import { nodeRoles } from "../../simulation/timed/node-roles.ts";
import { type MeasuredPoint, type Period, readNode, requireNode } from "./metric.ts";

/** One node, the nodes of a role, or all nodes if it has neither. */
export interface NodeSet {
  readonly node?: number;
  readonly role?: string;
}

/** The role that a sweep replaces with each role of its systems. */
const EVERY_ROLE = "*";

/** Splits a metric's name into its stem and its nodes. The stem of any other name is that name. */
export function readNodeSet(name: string): NodeSet & { readonly stem: string } {
  const [, stem, role] = /^(\w+)\(role=(.+)\)$/s.exec(name) ?? [];
  return stem === undefined ? readNode(name) : { stem, role };
}

export const ofRole = (stem: string, role = EVERY_ROLE): string => `${stem}(role=${role})`;

/** Names the nodes in a title, such as `node 2` or `the busiest relay`. */
export function nodeSetTitle({ node, role = EVERY_ROLE }: NodeSet): string {
  if (node !== undefined) return `node ${node}`;
  return role === "leader" ? "the leader" : `the busiest ${role === EVERY_ROLE ? "node" : role}`;
}

/** Lists the members of a set among nodes with these roles. */
export const membersOf = ({ node, role = EVERY_ROLE }: NodeSet, roles: readonly string[]): number[] =>
  [...roles.keys()].filter((at) =>
    node === undefined ? [EVERY_ROLE, roles[at]].includes(role) : at === node,
  );

/** Lists the members of a set in a period. */
export const membersIn = (set: NodeSet, period: Period): number[] =>
  membersOf(set, set.role === undefined ? period.utilisation.cpu.map(() => "") : period.roles());

/** Lists the roles at some points, in the order of their nodes. */
export function rolesAmong(points: readonly Pick<MeasuredPoint, "system" | "workload">[]): string[] {
  const roles = new Set<string>();
  for (const { system, workload } of points) {
    const protocol = system && findProtocol(system.protocol);
    for (const role of protocol ? nodeRoles(protocol, system, workload) : []) roles.add(role);
  }
  return [...roles];
}

/** Rejects a metric of a node or a role, unless some point has it. */
export function requireNodeSet(where: string, name: string, points: readonly MeasuredPoint[]): void {
  requireNode(where, name, points);
  const { role = EVERY_ROLE } = readNodeSet(name);
  if (role !== EVERY_ROLE && points.every(({ system }) => system))
    checkNames(`${where}: ${name}`, "role", [role], rolesAmong(points));
}

export const isOfEveryRole = (name: string): boolean => readNodeSet(name).role === EVERY_ROLE;

/** Replaces each metric of every role with one for each of these roles. */
export const withRoles = (names: readonly string[], roles: readonly string[]): string[] => [
  ...new Set(
    names.flatMap((name) =>
      isOfEveryRole(name) ? roles.map((role) => ofRole(readNodeSet(name).stem, role)) : name,
    ),
  ),
];
