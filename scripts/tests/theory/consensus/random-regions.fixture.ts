/** Generates random regions and clients for comparing wide-area models with simulations. */

import type { RandomStream } from "../../../../lib/core/random/random.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";

/** Picks one of the values at random. */
export const oneOf = <T>(random: RandomStream, ...of: T[]): T => of[random.integer(of.length)];

/**
 * Places one node per region at random on a 120 ms by 80 ms map. Two, three, or all regions have clients,
 * with equal or random weights.
 * @param sizes numbers of nodes to draw from
 */
export function drawRegions(random: RandomStream, ...sizes: number[]) {
  const nodes = oneOf(random, ...sizes);
  const places = Array.from({ length: nodes }, () => [0.12 * random.uniform(), 0.08 * random.uniform()]);
  const rtt = places.map(([x, y]) => places.map(([u, v]) => 2 * Math.hypot(x - u, y - v)));
  const sites = places.map((_, i) => `region ${i}`);
  const weights = sites
    .slice(0, oneOf(random, 2, 3, nodes))
    .map(() => oneOf(random, 1, 1, 0.05 + random.exponential()));
  const sum = weights.reduce((all, weight) => all + weight, 0);
  const place = Object.fromEntries(sites.map((site) => [site, 1]));
  return {
    network: networks.fromMatrix({ sites, rtt, place, order: "stream" }),
    clients: weights.map((weight, i) => ({ at: sites[i], share: weight / sum })),
    longestRtt: Math.max(...rtt.flat()),
  };
}
