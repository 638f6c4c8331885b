/**
 * Says where a node really is: in which region, zone, or LAN.
 *
 * A testbed splits a site into one for each server, such as `Tokyo` and `Tokyo 2`, so that each has clients beside it.
 * Those sites decide delays and clients. Whatever concerns a failure domain, a bill, or a protocol's layout reads this file.
 */
import type { DistributionSpec } from "../distributions.ts";
import type { NetworkSpec, NodeId } from "./system.ts";

type Sites = Pick<NetworkSpec, "sites" | "placement" | "partOf">;

/** Returns the index of the site that a site was split from, which is its own if it was not. */
export const realSite = ({ partOf }: Pick<Sites, "partOf">, site: number): number => partOf?.[site] ?? site;

/** Returns each node's real site, as an index into `sites`. */
export const realPlacement = (network: Sites): readonly number[] =>
  network.partOf ? network.placement.map((site) => realSite(network, site)) : network.placement;

/** Returns the name of each node's real site. */
export const realSiteNames = (network: Sites): string[] =>
  realPlacement(network).map((site) => network.sites[site]);

/** Lists the names of the real sites, also those without a node. */
export const realSites = (network: Sites): string[] =>
  network.sites.filter((_, site) => realSite(network, site) === site);

/** Returns the number of real sites that have a node. */
export const occupiedSites = (network: Sites): number => new Set(realPlacement(network)).size;

/** Lists the nodes at a site. A name such as `Tokyo 2` means that one server. */
export function nodesAtSite(network: Sites, name: string): NodeId[] {
  const site = network.sites.indexOf(name);
  return network.placement.flatMap((own, node) =>
    own === site || realSite(network, own) === site ? node : [],
  );
}

/** Returns the delay between node 0 and another node at its real site. */
export function delayWithinSite(network: NetworkSpec): DistributionSpec {
  const { placement, oneWay } = network;
  const real = realPlacement(network);
  const neighbor = Math.max(0, real.indexOf(real[0], 1));
  return oneWay[placement[0]][placement[neighbor]];
}

/** Numbers the later occurrences of each name, as in `Tokyo`, `Oslo`, `Tokyo 2`. */
export function numberedNames(names: readonly string[]): string[] {
  const counts = new Map<string, number>();
  return names.map((name) => {
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    return count === 1 ? name : `${name} ${count}`;
  });
}
