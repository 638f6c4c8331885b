/** Fork rate and growth rate of a proof-of-work chain with block propagation delay. */

import { meanOf } from "../../core/distributions.ts";
import { delayWithinSite } from "../../core/spec/real-sites.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { sharesLinks } from "../../core/spec/tcp.ts";
import { defineModel } from "../../formula/model.ts";
import { dataOf, numbersOf, requireSystem, requireThat } from "../readers/settings.ts";
import { duration } from "../readers/traffic.ts";

/**
 * Returns the mean time until a node has validated a new block, on a random graph of equal miners. The miner
 * pushes a compact block to its peers. Every later hop takes an announcement, a request, and the full block.
 */
function floodingDelay(system: SystemSpec): number {
  const { placement, egress } = system.network;
  const { links, blockBytes, checkTime } = numbersOf(system, "links", "blockBytes", "checkTime");
  const others = placement.length - 1;
  const hop = meanOf(delayWithinSite(system.network));
  const transfer = (8 * blockBytes) / (egress ?? Infinity);
  const linked = 1 - (1 - Math.min(1, links / others)) ** 2;
  // Connections that share a link finish together. Otherwise, half of the other transfers come first.
  const ahead = sharesLinks(system.network) ? 1 : 1 / 2;
  let mean = hop + checkTime;
  let senders = linked * others;
  let left = (1 - linked) * others;
  while (left > 1e-3 && senders > 1e-3) {
    const missed = (1 - linked) ** senders;
    // A node requests the block from its first announcer. That sender also serves other requests.
    const rivals = (left * linked * (1 + missed)) / (2 - linked);
    mean += (left / others) * (3 * hop + checkTime + transfer * (1 + rivals * ahead));
    senders = left * (1 - missed);
    left = left * missed;
  }
  return mean;
}

/**
 * Predicts the fork rate, the stale-block rate, and the growth rate of a proof-of-work chain.
 *
 * @example
 * models.chainForks({ interval: 600, delay: 12.6 }).forkShare.toFixed(5); // => "0.02078"
 */
export const chainForks = defineModel({
  id: "chainForks",
  title: "Fork rate and growth of a proof-of-work chain",
  cites: ["Decker, Wattenhofer 2013", "Sompolinsky, Zohar 2015"],
  assumes: [
    "many small miners find blocks as a Poisson process, and each block reaches all other miners after the same delay",
    "for miners of unequal size, use the mean delay between distinct miners, weighting each pair by the product of their hash power",
  ],
  covers: ["egress bandwidth"],
  inputs: {
    interval: {
      tex: "T",
      dimension: "time",
      above: 0,
      default: 600,
      meaning: "mean time between mined blocks, including stale ones",
    },
    delay: {
      tex: "\\Delta",
      dimension: "time",
      min: 0,
      meaning: "block propagation delay, averaged over hash power",
    },
  },
  outputs: {
    forkShare: {
      tex: "p_f",
      dimension: "one",
      meaning: "probability that another block is mined while a block propagates",
    },
    staleBlockShare: {
      tex: "s",
      dimension: "one",
      meaning: "fraction of blocks that do not end up in the main chain",
    },
    blockRate: { tex: "g", dimension: "rate", meaning: "growth of the main chain, in blocks per second" },
    propagationTime: duration("t_p", "mean time until another miner has validated a block"),
  },
  equations: [
    "forkShare = -expm1(-delay / interval)",
    "staleBlockShare = delay / (interval + delay)",
    "blockRate = 1 / (interval + delay)",
    "propagationTime = delay",
  ],
  reads: ["proof-of-work"],
  fromSystem(system) {
    const where = "chainForks";
    requireSystem(where, system, ["proof-of-work"], {
      attackerShare: 0,
      minerLinks: 0,
      betweenMiners: "short-blocks",
    });
    const { placement } = system.network;
    requireThat(
      where,
      dataOf<unknown[]>(system, "miners").length === 0 &&
        placement.length > 1 &&
        new Set(placement).size === 1,
      "there must be several miners, with equal hash power and at one site",
    );
    return { ...numbersOf(system, "interval"), delay: floodingDelay(system) };
  },
});
