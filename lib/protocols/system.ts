/** Builds a complete, validated `SystemSpec` from a protocol, its settings, and its hardware. */

import { checkKeys, DomainError, show, UsageError, unknownName } from "../core/errors.ts";
import {
  type GivenFor,
  type ParameterTable,
  readParameters,
  type ValuesOf,
} from "../core/settings/parameters.ts";
import type { FaultSpec } from "../core/spec/fault-types.ts";
import { withAttachedNotes } from "../core/spec/file-notes.ts";
import { FREE_CPU } from "../core/spec/machines.ts";
import { checkMachineKeys } from "../core/spec/spec-fields.ts";
import type { CpuSpec, DiskSpec, NetworkSpec, NodeMachine, SystemSpec } from "../core/spec/system.ts";
import { type AnyProtocol, erased, type MessageShape, type Protocol } from "../simulation/protocol.ts";
import { rejectTooManyGroups, rejectTooManyNodes } from "../simulation/size-limits.ts";
import { checkFaults } from "../simulation/timed/faults/fault-check.ts";
import { factsOf } from "../simulation/timed/layout-facts.ts";
import { withGiven } from "./given-settings.ts";
import { expandRoleFaults, type MachinesGiven, readMachines } from "./node-machines.ts";

/** The hardware that a protocol runs on, and the faults to inject. */
export interface Machines {
  readonly network: NetworkSpec;
  /** CPU costs of every node. By default, processing takes no time. */
  readonly cpu?: CpuSpec;
  /** Disk of every node. By default, nodes have no disk and writes are durable immediately. */
  readonly disk?: DiskSpec | null;
  /** Overrides by node or role: `{ "node 3": { cpu: cpu({ receive: "40 us" }) }, server: { disk } }`. */
  readonly machines?: MachinesGiven;
  /** Faults to inject, built with `fault`. Defaults to none. */
  readonly faults?: readonly FaultSpec[];
  /** The site of the initial leader. Sets `initialLeader` to the first node there. */
  readonly leaderIn?: string;
}

const MACHINE_KEYS = ["network", "cpu", "disk", "machines", "faults", "leaderIn"] as const;

/** Builds systems that run one protocol, as in `raft({ network, disk, quorum: 3 })`. */
export type SystemBuilder<Table extends ParameterTable> = (given: Machines & GivenFor<Table>) => SystemSpec;

/** Returns the system builder for a protocol, which is a function like `raft`. */
export function systemBuilder<
  Table extends ParameterTable,
  Node extends object,
  Message extends MessageShape,
  Durable,
  Rules,
>(protocol: Protocol<Table, Node, Message, Durable, Rules>): SystemBuilder<Table> {
  return (given) => buildSystem(erased(protocol), given);
}

/**
 * Builds a system from a protocol, its hardware, and its settings, filling in defaults and validating the
 * result.
 *
 * @param text true if the settings are strings from a command line
 * @param more further settings, whose names may also be those of the hardware
 * @throws UsageError if a setting is unknown
 * @throws DomainError if a value or a combination of values is invalid
 */
export function buildSystem(
  protocol: AnyProtocol,
  given: Machines & Readonly<Record<string, unknown>>,
  text = false,
  more: Readonly<Record<string, unknown>> = {},
): SystemSpec {
  const where = protocol.name;
  if (given === null || typeof given !== "object")
    throw new UsageError(`${where}: settings must be an object, got ${show(given)}`);
  const { network, cpu, disk, machines: own = {}, faults, leaderIn, ...settingsGiven } = given;
  const { parameters } = protocol;
  checkKeys(where, "parameter", settingsGiven, [...Object.keys(parameters), ...MACHINE_KEYS]);
  if (network === undefined) throw new DomainError(`${where}: network must be given, got undefined`);
  for (const [machine, made] of Object.entries({ network, cpu, disk })) requireBuilt(where, machine, made);
  checkMachineKeys(where, given);
  const settings: Record<string, unknown> = { ...settingsGiven, ...more };
  if (leaderIn !== undefined && !Object.hasOwn(parameters, "initialLeader"))
    throw new UsageError(`${where}: leaderIn has no effect, because this protocol has no leader to place`);
  if (leaderIn !== undefined) settings.initialLeader = firstNodeAt(where, network, leaderIn);
  const nodes = network.placement.length;
  rejectTooManyNodes(protocol, nodes);
  const read = readParameters(where, parameters, settings, { text });
  const derived = (machines: readonly NodeMachine[]): ValuesOf<ParameterTable> =>
    derivedSettings(protocol, read, { network, disk: disk ?? null, machines });
  // Roles depend on derived settings, and derived timeouts depend on each role's machine.
  const shared = derived([]);
  const others = readMachines(protocol, own, { nodes, settings: shared });
  const filled = others.length === 0 ? shared : derived(others);
  protocol.check?.(filled, nodes);
  rejectTooManyGroups(where, protocol.timerSets?.(filled) ?? 1, nodes);
  const placement = protocol.arrange?.(filled, network) ?? network.placement;
  const arranged = placement === network.placement ? network : { ...network, placement };
  const group = { network: arranged, cpu: cpu ?? FREE_CPU, disk: disk ?? null };
  const machines = { ...group, ...(others.length === 0 ? {} : { machines: others }) };
  const described = (spec: SystemSpec): SystemSpec => withAttachedNotes(withGiven(spec, { settings: read }));
  const system = { protocol: protocol.name, settings: filled, ...machines };
  if (faults === undefined || faults.length === 0) return described(system);
  const nodeFaults = expandRoleFaults(protocol, faults, arranged, filled);
  checkFaults(protocol, nodeFaults, nodes, filled);
  return described({ ...system, faults: nodeFaults });
}

/** Fills in the defaults that depend on a system's network and disks. */
export const derivedSettings = (
  protocol: Pick<AnyProtocol, "derive">,
  given: ValuesOf<ParameterTable>,
  layout: Parameters<typeof factsOf>[0],
): ValuesOf<ParameterTable> => protocol.derive?.(given, factsOf(layout)) ?? given;

/** For each kind of hardware, the fields that its builder produces and an example call for error messages. */
const BUILDER_OUTPUT: Readonly<Record<string, readonly [fields: readonly string[], example: string]>> = {
  network: [["sites", "placement", "oneWay"], 'network.lan({ nodes: 3, rtt: "1 ms" })'],
  cpu: [["receive", "send", "perByte", "cores"], 'cpu({ receive: "10 us" })'],
  disk: [["fsync", "bandwidth"], 'disk.fsync("1 ms")'],
};

/**
 * Rejects a hardware spec that was not created by its builder function. Such a spec would otherwise cause an
 * obscure failure much later.
 */
function requireBuilt(where: string, machine: string, given: unknown): void {
  if (given === undefined || (given === null && machine !== "network")) return;
  const [fields, example] = BUILDER_OUTPUT[machine];
  if (given !== null && typeof given === "object" && fields.every((field) => field in given)) return;
  throw new DomainError(
    `${where}: ${machine} must be created with its builder, such as ${example}, got ${show(given)}`,
  );
}

function firstNodeAt(where: string, network: NetworkSpec, site: string): number {
  const index = network.sites.indexOf(site);
  if (index < 0) throw unknownName(where, "site", site, network.sites);
  const node = network.placement.indexOf(index);
  if (node < 0)
    throw new DomainError(`${where}: leaderIn must be a site with a node, got "${site}", which has none`);
  return node;
}
