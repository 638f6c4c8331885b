/** Finds the availability zone of each node, and describes a deployment's placement. */

import { realSiteNames } from "../../core/spec/real-sites.ts";
import type { NodeId, SystemSpec } from "../../core/spec/system.ts";
import { protocolNamed } from "../../protocols/index.ts";

/** Returns each node's zone, which is its site unless the protocol has zones of its own. */
export const zonesOf = ({ protocol, settings, network }: SystemSpec): readonly (string | null)[] =>
  protocolNamed(protocol).deployment?.zones(settings, network) ?? realSiteNames(network);

/** Counts the nodes of each role in each zone, except those that are `down`. */
export function replicasByZone(
  system: SystemSpec,
  down: readonly NodeId[] = [],
): Map<string, Map<string, number>> {
  const { role } = protocolNamed(system.protocol);
  const counts = new Map<string, Map<string, number>>();
  for (const [node, zone] of zonesOf(system).entries()) {
    if (zone === null || down.includes(node)) continue;
    const inZone = counts.get(zone) ?? new Map<string, number>();
    const name = role?.(node, system.settings) ?? "node";
    counts.set(zone, inZone.set(name, (inZone.get(name) ?? 0) + 1));
  }
  return counts;
}

/** Describes a deployment's replicas by zone, as in `a: web 2, db 1; b: web 1`. */
export const placementText = (system: SystemSpec): string =>
  [...replicasByZone(system)]
    .map(([zone, roles]) => `${zone}: ${[...roles].map((pair) => pair.join(" ")).join(", ")}`)
    .join("; ");
