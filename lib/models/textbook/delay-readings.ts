/**
 * Corrected versions of the textbook formula for broadcast delay, d = t(n − 1)/b. With its printed units,
 * that formula does not yield a time. Each model here gives the symbols a meaning under which the result is a
 * time. The models cover a sender limited by its link, a sender limited by its CPU, parallel senders, and a
 * broadcast tree.
 *
 * The link limit matches Ongaro, "Consensus: Bridging Theory and Practice" (2014), ch. 10, where 1 KiB
 * entries over 1 Gbit/s limit three servers to about 60,000 entries per second. All of these models give the
 * time to reach the last follower. A quorum needs only the (q − 1)-th reply (see `quorumLatency`).
 */

import type { NumberInput, Quantity } from "../../formula/model.ts";
import { defineModel } from "../../formula/model.ts";

const nodes = {
  tex: "n",
  dimension: "one",
  integer: true,
  min: 2,
  meaning: "number of nodes, including the sender",
} as const satisfies NumberInput;
const messageTime = {
  tex: "t",
  dimension: "time",
  above: 0,
  meaning: "time to send one message",
} as const satisfies NumberInput;
const delay = {
  tex: "d",
  dimension: "time",
  meaning: "time until the last follower's copy has been sent",
} as const satisfies Quantity;
const maxRate = {
  tex: "X_{\\max}",
  dimension: "rate",
  meaning: "operations per second at which the sender saturates",
} as const satisfies Quantity;

/**
 * Predicts broadcast delay and maximum throughput when n − 1 copies share the sender's network link.
 *
 * @example
 * models.nicBound({ nodes: 5, messageSize: "1 MB", bandwidth: "8 Mbit/s" }).delay; // => 4
 */
export const nicBound = defineModel({
  id: "nicBound",
  title: "NIC-bound broadcast: n - 1 copies sent sequentially",
  cites: ["Ongaro 2014, ch. 10"],
  assumes: ["copies are sent one after another over a single link", "no other traffic uses the link"],
  covers: ["payload size", "egress bandwidth"],
  inputs: {
    nodes,
    messageSize: { tex: "s", dimension: "size", above: 0, meaning: "size of one copy" },
    bandwidth: { tex: "b", dimension: "bandwidth", above: 0, meaning: "bandwidth of the sender's link" },
  },
  outputs: { delay, maxRate },
  equations: ["delay = (nodes - 1) * messageSize * bitsPerByte / bandwidth", "maxRate = 1 / delay"],
});

/**
 * Predicts broadcast delay and maximum throughput when one CPU core sends n − 1 messages sequentially.
 *
 * @example
 * models.cpuBound({ nodes: 5, messageTime: us(25) }).delay; // => 1e-4
 */
export const cpuBound = defineModel({
  id: "cpuBound",
  title: "CPU-bound broadcast: n - 1 messages sent sequentially",
  cites: ["the rule of thumb d = t(n-1)/b, with t as the CPU time of a message"],
  assumes: ["one core handles one message at a time", "nothing else uses the core"],
  covers: ["cpu"],
  inputs: { nodes, messageTime },
  outputs: { delay, maxRate },
  equations: ["delay = (nodes - 1) * messageTime", "maxRate = 1 / delay"],
});

/**
 * Predicts broadcast delay when b threads send n − 1 messages, b at a time.
 *
 * @example
 * models.parallelSends({ nodes: 8, messageTime: ms(1), senders: 3 }).delay; // => 0.003
 */
export const parallelSends = defineModel({
  id: "parallelSends",
  title: "Parallel broadcast: n - 1 messages, b at a time",
  cites: ["the rule of thumb d = t(n-1)/b, with b as the number of messages sent at once"],
  assumes: ["b threads send at the same speed and share nothing"],
  covers: ["cpu"],
  inputs: {
    nodes,
    messageTime,
    senders: {
      tex: "b",
      dimension: "one",
      integer: true,
      min: 1,
      meaning: "number of messages sent in parallel",
    },
  },
  outputs: { delay },
  equations: ["delay = ceil((nodes - 1) / senders) * messageTime"],
});

/**
 * Returns the rounds needed to reach all nodes if each informed node forwards to `fanOut` others per round.
 * Computes ⌈log_{b+1} n⌉ with a loop, because floating-point logarithms can add a round at exact powers.
 */
function treeRounds(nodes: number, fanOut: number): number {
  let rounds = 0;
  for (let informed = 1; informed < nodes; informed *= fanOut + 1) rounds++;
  return rounds;
}

/**
 * Predicts broadcast delay when every node that has the message forwards it to b others in each round.
 *
 * @example
 * models.treeFanOut({ nodes: 125, fanOut: 4, hopTime: ms(2) }).delay; // => 0.006
 */
export const treeFanOut = defineModel({
  id: "treeFanOut",
  title: "Tree broadcast: each node forwards to b others per round",
  cites: ["the rule of thumb d = t(n-1)/b, with b as the fan-out of a tree"],
  assumes: ["all rounds take the same time", "every node that has the message forwards it in every round"],
  covers: [],
  inputs: {
    nodes: { ...nodes, min: 1 },
    fanOut: {
      tex: "b",
      dimension: "one",
      integer: true,
      min: 1,
      meaning: "messages that each node forwards per round",
    },
    hopTime: { tex: "t", dimension: "time", above: 0, meaning: "duration of one round" },
  },
  outputs: {
    hops: { tex: "h", dimension: "one", meaning: "number of rounds until all nodes have the message" },
    delay: { tex: "d", dimension: "time", meaning: "time until the last node has the message" },
  },
  functions: {
    treeRounds: {
      tex: "\\left\\lceil\\log_{b+1} n\\right\\rceil",
      arguments: ["one", "one"],
      ranges: [{ min: 0, max: 1e12 }, { min: 1 }],
      result: "one",
      meaning: "smallest h with (b + 1)^h >= n, computed in integers",
      compute: treeRounds,
    },
  },
  equations: ["hops = treeRounds(nodes, fanOut)", "delay = hops * hopTime"],
});
