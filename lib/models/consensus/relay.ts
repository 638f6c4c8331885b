/**
 * Relay nodes between a leader and its followers (PigPaxos). They reduce the leader's message load at the
 * cost of one extra hop in each direction.
 *
 * See Charapko, Ailijiang, and Demirbas, "PigPaxos: Devouring the Communication Bottlenecks in Distributed
 * Consensus" (SIGMOD 2021), §3 and its analysis of message loads. The leader handles 2r + 2 messages per
 * operation instead of 2(n − 1) + 2. Relays are chosen at random each round, so a follower averages 2(n − r −
 * 1)/(n − 1) + 2.
 */
import { defineModel, type NumberInput } from "../../formula/model.ts";
import { relayedMean } from "./relay-law.ts";
import { delayInput } from "./split-vote-variable.ts";

const message = {
  tex: "m",
  dimension: "time",
  above: 0,
  default: 1e-5,
  meaning: "a node's time to send or take in a message",
} as const satisfies NumberInput;

/**
 * Predicts the message load, maximum throughput, and latency of PigPaxos with r relay groups.
 *
 * @example
 * models.relay({ nodes: 25, groups: 3, roundTrip: "1 ms" }).leaderMessages; // => 8
 */
export const relay = defineModel({
  id: "relay",
  title: "Relay groups between leader and followers (PigPaxos)",
  cites: ["Charapko, Ailijiang, Demirbas 2021, §3"],
  assumes: [
    "followers are in groups of nearly equal size; in each round a random member of a group is its relay",
    "a relay answers when its whole group has; no node is down",
    "every message costs a node the same; round trips are independent of one law; no queues, no disk",
  ],
  inputs: {
    nodes: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 2,
      max: 10_000,
      meaning: "nodes, the leader among them",
    },
    groups: {
      tex: "r",
      dimension: "one",
      integer: true,
      min: 1,
      meaning: "relay groups; n − 1 is Multi-Paxos",
    },
    roundTrip: delayInput("R", "round trip between two nodes"),
    messageTime: message,
  },
  between: { groupSize: { tex: "g", dimension: "one", meaning: "followers of the largest group" } },
  outputs: {
    leaderMessages: { tex: "M_l", dimension: "one", meaning: "messages of the leader per operation" },
    directMessages: { tex: "M_d", dimension: "one", meaning: "the same without relays" },
    followerMessages: { tex: "M_f", dimension: "one", meaning: "mean messages of a follower per operation" },
    relayMessages: { tex: "M_r", dimension: "one", meaning: "messages of a relay of the largest group" },
    maxThroughput: { tex: "X_{\\max}", dimension: "rate", meaning: "highest rate, by leader or followers" },
    speedUp: { tex: "s", dimension: "one", meaning: "over the rate without relays" },
    latency: { tex: "T", dimension: "time", meaning: "mean time until enough groups have answered" },
    latencyAll: { tex: "T_a", dimension: "time", meaning: "mean time until all have" },
  },
  functions: {
    relayed: {
      tex: "E_{(k)}",
      arguments: ["distribution", "one", "one", "one"],
      result: "time",
      meaning:
        "mean time until the groups that have answered hold k followers; a group takes a round trip and the slowest of its others'",
      compute: relayedMean,
    },
  },
  equations: [
    "groupSize = ceil((nodes - 1) / groups)",
    "leaderMessages = 2 * groups + 2",
    "directMessages = 2 * (nodes - 1) + 2",
    "followerMessages = 2 * (nodes - groups - 1) / (nodes - 1) + 2",
    "relayMessages = 2 * groupSize",
    "maxThroughput = 1 / (messageTime * max(leaderMessages, followerMessages))",
    "speedUp = maxThroughput * messageTime * directMessages",
    "latency = relayed(roundTrip, nodes - 1, groups, floor(nodes / 2))",
    "latencyAll = relayed(roundTrip, nodes - 1, groups, nodes - 1)",
  ],
  requires: ["groups <= nodes - 1"],
});
