/** Validates a list of faults before a run starts. */
import { DomainError, unknownName } from "../../../core/errors.ts";
import type { ParameterTable, ValuesOf } from "../../../core/settings/parameters.ts";
import type { FaultSpec } from "../../../core/spec/fault-types.ts";
import type { AnyProtocol } from "../../protocol.ts";

/**
 * Checks faults against the protocol, its settings, and the number of nodes.
 *
 * @throws DomainError if a fault names a nonexistent node, crashes a protocol that cannot recover, or exceeds
 *   the protocol's clock drift bound
 * @throws UsageError if a command or a bug is unknown
 */
export function checkFaults(
  protocol: AnyProtocol,
  faults: readonly FaultSpec[],
  nodes: number,
  settings: ValuesOf<ParameterTable>,
): void {
  const bound = protocol.driftBound?.(settings) ?? Number.POSITIVE_INFINITY;
  for (const spec of faults) {
    const where = `${protocol.name}: ${spec.fault}`;
    if ("node" in spec && typeof spec.node === "number") checkNode(where, spec.node, nodes);
    if ("node" in spec) for (const node of spec.nodes ?? []) checkNode(where, node, nodes);
    if (spec.fault === "lying" && spec.bug !== undefined && !Object.hasOwn(protocol.bugs ?? {}, spec.bug))
      throw unknownName(where, "bug", spec.bug, Object.keys(protocol.bugs ?? {}));
    if ("node" in spec && spec.node === "leader" && protocol.leads === undefined)
      throw new DomainError(
        `${where}: node must be a number, random or each (${protocol.name} has no leader), got leader`,
      );
    if ("links" in spec && spec.links !== null) {
      for (const [from, to] of spec.links) {
        checkNode(where, from, nodes);
        checkNode(where, to, nodes);
      }
    }
    if (spec.fault === "partition") checkGroups(where, spec.groups, nodes);
    const stops = spec.fault === "crash" || spec.fault === "failing disk";
    const isPermanent = spec.when.times === "scheduled" && spec.when.lasts === null;
    if (stops && !(isPermanent && protocol.isUserDefined) && protocol.durable === undefined)
      throw new DomainError(
        `${where}: this fault needs crash recovery, but ${protocol.name} defines no durable state`,
      );
    if (spec.fault === "clock" && Math.abs(spec.drift) > bound)
      throw new DomainError(
        `${where}: drift must be within ±${bound} for leases to be safe (set unsafe to allow more), got ${spec.drift}`,
      );
    if (spec.fault === "command" && !Object.hasOwn(protocol.commands ?? {}, spec.command))
      throw unknownName(where, "command", spec.command, Object.keys(protocol.commands ?? {}));
  }
}

function checkNode(where: string, node: unknown, nodes: number): void {
  if (typeof node === "number" && Number.isInteger(node) && node >= 0 && node < nodes) return;
  throw new DomainError(`${where}: node must be from 0 to ${nodes - 1}, got ${String(node)}`);
}

function checkGroups(where: string, groups: readonly (readonly number[])[], nodes: number): void {
  const seen = new Set<number>();
  for (const node of groups.flat()) {
    checkNode(where, node, nodes);
    if (seen.has(node))
      throw new DomainError(`${where}: node ${node} must be in only one group, but is listed twice`);
    seen.add(node);
  }
  // Nodes that are not in any group form one additional group.
  const sides = groups.filter((group) => group.length > 0).length + (seen.size < nodes ? 1 : 0);
  if (sides < 2)
    throw new DomainError(`${where}: groups must split the ${nodes} nodes, but all are in one group`);
}
