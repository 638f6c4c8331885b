/**
 * Determines which nodes each hardware override applies to. An override names either a node or a role. Also
 * expands each fault that targets a role or a site into faults on individual nodes.
 */

import { checkNames, DomainError, show, unknownName } from "../core/errors.ts";
import { checkNumber, type ParameterTable, type ValuesOf } from "../core/settings/parameters.ts";
import { CPU_SETTINGS, domainOf } from "../core/settings/shared-settings.ts";
import type { FaultSpec } from "../core/spec/fault-types.ts";
import { LINK_FIELDS } from "../core/spec/own-hardware.ts";
import { nodesAtSite } from "../core/spec/real-sites.ts";
import type { CpuSpec, DiskSpec, NetworkSpec, NodeMachine } from "../core/spec/system.ts";
import { type BandwidthInput, parseQuantity } from "../core/units.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";

/** Hardware that differs from the cluster's default. */
export interface OwnMachine {
  readonly cpu?: CpuSpec;
  readonly disk?: DiskSpec;
  /** Egress and ingress bandwidth, such as `"50 Mbit/s"`. */
  readonly bandwidth?: BandwidthInput;
  /** The bandwidth of one direction. It takes precedence over `bandwidth`. */
  readonly egress?: BandwidthInput;
  readonly ingress?: BandwidthInput;
}

/** Hardware overrides, keyed by node (`node 3`) or by one of the protocol's roles (`server`). */
export type MachinesGiven = Readonly<Record<string, OwnMachine>>;

/**
 * Determines which nodes each hardware override applies to. An override for a specific node takes precedence
 * over an override for that node's role.
 *
 * @throws UsageError if the protocol has no such role
 * @throws DomainError if a node does not exist or an override is invalid
 */
export function readMachines(
  { name, role }: AnyProtocol,
  given: MachinesGiven,
  { nodes, settings }: { readonly nodes: number; readonly settings: ValuesOf<ParameterTable> },
): NodeMachine[] {
  const where = `${name}: machines`;
  const all = Array.from({ length: nodes }, (_, node) => node);
  const roles = new Set(role === undefined ? [] : all.map((node) => role(node, settings)));
  const made = Object.entries(given).map(([target, machine]) => {
    const at = /^node (\d+)$/.exec(target)?.[1];
    if (at === undefined && !roles.has(target))
      throw unknownName(where, "node or role", target, ["node 0", ...roles]);
    if (Number(at) >= nodes)
      throw new DomainError(`${where}: node must be from 0 to ${nodes - 1}, got ${at}`);
    if (machine === null || typeof machine !== "object")
      throw new DomainError(`${where}: ${target} must be { cpu, disk, bandwidth }, got ${show(machine)}`);
    checkNames(where, `part of ${target}`, Object.keys(machine), ["cpu", "disk", ...LINK_FIELDS]);
    if (machine.cpu !== undefined) checkCpu(`${where}: ${target}`, machine.cpu);
    const named = at === undefined ? all.filter((node) => role?.(node, settings) === target) : [Number(at)];
    const { bandwidth: _, egress: _out, ingress: _in, ...plain } = machine;
    const link = linkOf(`${where}: ${target}`, machine);
    return { nodes: named, ...plain, ...link, isNode: at !== undefined };
  });
  made.sort((a, b) => Number(a.isNode) - Number(b.isNode));
  return made.map(({ isNode: _, ...machine }) => machine);
}

function linkOf(where: string, machine: OwnMachine): Pick<NodeMachine, (typeof LINK_FIELDS)[number]> {
  return Object.fromEntries(
    LINK_FIELDS.flatMap((field) => {
      const given = machine[field];
      if (given === undefined) return [];
      const bits = parseQuantity(`${where}: ${field}`, given, "bandwidth");
      return [[field, checkNumber(where, field, bits, domainOf(field))]];
    }),
  );
}

/**
 * Expands each fault that targets a role or a site into one fault per node with that role and at that site.
 *
 * @throws UsageError if the protocol has no such role, or the network has no such site
 * @throws DomainError if no node matches
 */
export function expandRoleFaults(
  { name, role }: AnyProtocol,
  faults: readonly FaultSpec[],
  network: NetworkSpec,
  settings: ValuesOf<ParameterTable>,
): FaultSpec[] {
  const { sites, placement } = network;
  return faults.flatMap((spec): FaultSpec[] => {
    if (!("node" in spec) || (spec.role ?? spec.site) === undefined) return [spec];
    const { role: wanted, site, ...plain } = spec;
    const where = `${name}: ${spec.fault}`;
    let nodes = [...placement.keys()];
    if (wanted !== undefined) {
      if (role === undefined)
        throw new DomainError(
          `${where}: protocol must have roles for a fault to target role ${wanted}, got ${name}, which has none`,
        );
      const roles = nodes.map((node) => role(node, settings));
      if (!roles.includes(wanted)) throw unknownName(where, "role", wanted, [...new Set(roles)]);
      nodes = nodes.filter((node) => roles[node] === wanted);
    }
    if (site !== undefined) {
      if (!sites.includes(site)) throw unknownName(where, "site", site, sites);
      nodes = nodesAtSite(network, site).filter((node) => nodes.includes(node));
      if (nodes.length === 0)
        throw new DomainError(`${where}: site must have a ${wanted ?? "node"}, got ${site}, which has none`);
    }
    return nodes.map((node) => ({ ...plain, node }));
  });
}

/** The CPU options that an override must not set. */
export const CLUSTER_WIDE_CPU = CPU_SETTINGS.flatMap(({ option, perNode }) => (perNode ? [] : option));

/** Validates a CPU override. It may change the processing costs and cores, but delays are cluster-wide. */
function checkCpu(where: string, own: CpuSpec): void {
  for (const name of CLUSTER_WIDE_CPU)
    if (own[name as keyof CpuSpec] !== undefined)
      throw new DomainError(`${where}: ${name} must be set in the cluster-wide cpu, got it in an override`);
}
