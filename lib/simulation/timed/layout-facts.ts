/** Summarizes the network and the disks of a system, for the defaults that a protocol derives from them. */
import { meanOf } from "../../core/distributions.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { occupiedSites, realSiteNames } from "../../core/spec/real-sites.ts";
import type { NodeId } from "../../core/spec/system.ts";
import type { SystemFacts } from "../system-facts.ts";
import { type DiskLayout, diskSpecs } from "./node-machines.ts";

/** Returns the facts about a system that derived defaults may depend on. */
export function factsOf(system: DiskLayout): SystemFacts {
  const { network } = system;
  const disks = [...new Set(diskSpecs(system))];
  return {
    nodes: network.placement.length,
    longestRtt: longestRtt(network, "nodes"),
    regions: occupiedSites(network),
    sites: realSiteNames(network),
    write: disks.reduce((most, disk) => Math.max(most, disk === null ? 0 : meanOf(disk.fsync)), 0),
  };
}

/** Returns the facts about some nodes, as if they were the whole system. */
export function factsAmong(
  { network, disk, machines = [] }: DiskLayout,
  members: readonly NodeId[],
): SystemFacts {
  const renumbered = (nodes: readonly NodeId[]): NodeId[] =>
    members.flatMap((member, i) => (nodes.includes(member) ? [i] : []));
  return factsOf({
    network: { ...network, placement: members.map((member) => network.placement[member]) },
    disk,
    machines: machines.map((machine) => ({ ...machine, nodes: renumbered(machine.nodes) })),
  });
}
