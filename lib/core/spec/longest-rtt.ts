/**
 * Finds the longest round-trip time in a network. Default settings, run lengths, and model limits scale with
 * this time.
 */
import { meanOf } from "../distributions.ts";
import type { NetworkSpec } from "./system.ts";

/** Number of sites from which a matrix's means are kept, because a study needs them many times. */
const MANY_SITES = 100;
const knownMeans = new WeakMap<object, Float64Array>();

/** Returns the mean one-way delays, row by row. Callers must not modify them. */
export function meanDelays(oneWay: NetworkSpec["oneWay"]): Float64Array {
  const known = knownMeans.get(oneWay);
  if (known !== undefined) return known;
  const means = new Float64Array(oneWay.length ** 2);
  for (const [i, row] of oneWay.entries()) means.set(row.map(meanOf), i * oneWay.length);
  if (oneWay.length >= MANY_SITES) knownMeans.set(oneWay, means);
  return means;
}

/**
 * Returns the largest mean round-trip time, in seconds.
 *
 * @param between `nodes` considers pairs of distinct nodes. `sites` considers all pairs of sites, including
 *   sites that have only clients.
 */
export function longestRtt(
  { oneWay, placement, pairDelays }: Pick<NetworkSpec, "oneWay" | "placement" | "pairDelays">,
  between: "nodes" | "sites",
): number {
  if (pairDelays !== undefined) return 2 * pairDelays.longest;
  const means = meanDelays(oneWay);
  const { length } = oneWay;
  const nodes = oneWay.map(() => (between === "sites" ? 2 : 0));
  if (between === "nodes") for (const site of placement) nodes[site]++;
  let longest = 0;
  for (let i = 0; i < length; i++)
    for (let j = i; j < length && nodes[i] > 0; j++)
      if (nodes[j] > (i === j ? 1 : 0))
        longest = Math.max(longest, means[i * length + j] + means[j * length + i]);
  return longest;
}
