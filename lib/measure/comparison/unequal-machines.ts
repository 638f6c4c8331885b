/** Judges a model of equal machines on a system in which some nodes have other hardware. */

import { deterministic } from "../../core/distributions.ts";
import { withEqualMachines } from "../../core/spec/equal-machines.ts";
import type { Declaring } from "../../core/spec/features.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { majority, type SystemSpec, type WorkloadSpec } from "../../core/spec/system.ts";
import { unrepresented } from "../../protocols/declarations.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { placeOf } from "../../simulation/timed/clients/places.ts";
import { IDLE_RATE, type Metrics } from "./operational-laws.ts";

/** Evaluates the model for other hardware, at the point's load or without load. Returns null if it is unstable. */
export type OnHardware = (system: SystemSpec, load: "stated" | "idle") => Metrics | null;

/** Factor by which other hardware must change a prediction to rule the model out. */
const DECISIVE = 2;

/** Returns one system for each override, in which all nodes have that hardware. */
const variantsOf = (system: SystemSpec): SystemSpec[] =>
  (system.machines ?? []).map((machine) => {
    const nodes = system.network.placement.map((_, node) => node);
    return withEqualMachines({ ...system, machines: [{ ...machine, nodes }] });
  });

/** Whether the leader and enough followers for a quorum have the common hardware. */
export function sparesQuorum({ machines = [], settings, network }: SystemSpec): boolean {
  const { initialLeader, members, quorum } = settings;
  const special = new Set(machines.flatMap(({ nodes }) => nodes));
  const voters = Number(members ?? 0) || network.placement.length;
  const needed = Number(quorum ?? 0) || majority(voters);
  return (
    initialLeader !== undefined && !special.has(Number(initialLeader)) && voters - special.size >= needed
  );
}

/** Whether some replies wait for an overridden disk, whatever the quorum. */
export function waitsForOtherDisk(system: SystemSpec, { clients }: WorkloadSpec): boolean {
  if (system.settings.durableReplies !== true) return false;
  const special = (system.machines ?? []).flatMap(({ nodes, disk }) => (disk === undefined ? [] : nodes));
  return clients.some(({ at }) => special.includes(placeOf(system, at, "leader").target));
}

/**
 * Returns the highest rate with which all followers keep up. A quorum commits without a slow follower, but that
 * follower's backlog grows above this rate. Returns undefined if the model does not give a follower's load.
 */
export function followerCapacity(system: SystemSpec, on: OnHardware): number | undefined {
  const loads = variantsOf(system).map((variant) => on(variant, "idle")?.followerUtilisation ?? Number.NaN);
  return loads.some(Number.isNaN) ? undefined : IDLE_RATE / Math.max(...loads);
}

/**
 * Returns the utilization of the busiest overridden follower.
 *
 * @param unbatched its value without batches, which serves if a leader with that hardware would be overloaded
 */
export function followerLoad(system: SystemSpec, on: OnHardware, unbatched: number): number {
  return Math.max(
    ...variantsOf(system).map((variant) => on(variant, "stated")?.followerUtilisation ?? unbatched),
  );
}

/** Relative change of the latency below which a slow follower does not count as an omission. */
const NEGLIGIBLE = 0.02;

/** Returns a one-way delay in seconds that dwarfs all others of the system. */
const farDelay = ({ network }: SystemSpec): number => 1000 * (1 + longestRtt(network, "sites"));

/** Returns the system with the overridden nodes at a site so distant that their votes never count. */
function withoutTheirVotes(system: SystemSpec): SystemSpec {
  const { sites, placement, oneWay } = system.network;
  const far = deterministic(farDelay(system)).spec;
  const isSpecial = (node: number): boolean =>
    system.machines?.some(({ nodes }) => nodes.includes(node)) === true;
  const network = {
    ...system.network,
    sites: [...sites, "far"],
    placement: placement.map((site, node) => (isSpecial(node) ? sites.length : site)),
    oneWay: [...oneWay.map((row) => [...row, far]), [...sites.map(() => far), far]],
  };
  return { ...system, network };
}

/** Whether some replies wait for an overridden node, as with a synchronous backup or a client's own server. */
export function waitsForOtherNode(system: SystemSpec, { clients }: WorkloadSpec, on: OnHardware): boolean {
  const { entry } = protocolNamed(system.protocol);
  const special = (system.machines ?? []).flatMap(({ nodes }) => nodes);
  // Clients at a site would leave a distant node, so the latency below does not show that they use it.
  if (clients.some(({ at }) => special.includes(placeOf(system, at, entry).target))) return true;
  const latency = (one: SystemSpec): number => on(one, "idle")?.commitLatency ?? Number.NaN;
  return latency(withoutTheirVotes(system)) - latency(system) > NEGLIGIBLE * farDelay(system);
}

/** Whether the overridden followers are no faster than the others, and the latency is the same without their votes. */
export function commitsAsFast(system: SystemSpec, on: OnHardware): boolean {
  const latency = (one: SystemSpec): number => on(one, "idle")?.commitLatency ?? Number.NaN;
  const common = latency(system);
  return (
    variantsOf(system).every((variant) => latency(variant) >= common) &&
    latency(withoutTheirVotes(system)) <= (1 + NEGLIGIBLE) * common
  );
}

/** Whether one of the named outputs would be very different if all nodes had the hardware of an override. */
export function dependsOnHardware(system: SystemSpec, names: readonly string[], on: OnHardware): boolean {
  const common = on(system, "stated");
  return variantsOf(system).some((variant) => {
    const other = on(variant, "stated");
    if (common === null || other === null) return common !== other;
    return names.some((name) => Math.abs(Math.log(other[name] / common[name])) > Math.log(DECISIVE));
  });
}

/** Whether an override has a cost that the common hardware lacks and the model omits, so that `on` cannot show it. */
export function addsOmittedCost(model: Declaring, system: SystemSpec, workload: WorkloadSpec): boolean {
  const common = unrepresented(model, system, workload);
  return variantsOf(system).some((variant) =>
    unrepresented(model, variant, workload).some((feature) => !common.includes(feature)),
  );
}

/** Whether the hardware of an override could be much busier than the named load of the common hardware. */
export function hidesLoad(system: SystemSpec, load: string, on: OnHardware): boolean {
  const loadOf = (one: SystemSpec): number => on(one, "stated")?.[load] ?? Number.POSITIVE_INFINITY;
  const common = loadOf(system);
  return variantsOf(system).some((variant) => loadOf(variant) > DECISIVE * common);
}
