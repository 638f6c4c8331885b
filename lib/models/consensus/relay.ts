/**
 * Relay nodes between a leader and its followers (PigPaxos). The relays reduce the leader's message load at
 * the cost of one extra hop in each direction.
 *
 * See Charapko, Ailijiang, and Demirbas, "PigPaxos: Devouring the Communication Bottlenecks in Distributed
 * Consensus" (SIGMOD 2021), §3 and its analysis of message loads. With n nodes and r relay groups, the leader
 * handles 2r + 2 messages per operation instead of 2(n − 1) + 2. Relays are chosen at random each round, so a
 * follower handles 2(n − r − 1)/(n − 1) + 2 messages on average.
 */
import { defineModel, type NumberInput } from "../../formula/model.ts";
import { delayInput } from "./elections/split-vote-variable.ts";
import { relayedMean } from "./relay-distribution.ts";

const message = {
  tex: "m",
  dimension: "time",
  above: 0,
  default: 1e-5,
  meaning: "time for a node to send or receive a message",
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
    "followers form groups of nearly equal size, and each round picks a random member of each group as its relay",
    "a relay replies once its whole group has replied, and no node is down",
    "all messages cost the same; round trips are independent and identically distributed; there is no queueing or disk",
  ],
  inputs: {
    nodes: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 2,
      max: 10_000,
      meaning: "number of nodes, including the leader",
    },
    groups: {
      tex: "r",
      dimension: "one",
      integer: true,
      min: 1,
      meaning: "number of relay groups; n − 1 gives plain Multi-Paxos",
    },
    roundTrip: delayInput("R", "round-trip time between two nodes"),
    messageTime: message,
  },
  between: { groupSize: { tex: "g", dimension: "one", meaning: "number of followers in the largest group" } },
  outputs: {
    leaderMessages: { tex: "M_l", dimension: "one", meaning: "messages per operation at the leader" },
    directMessages: {
      tex: "M_d",
      dimension: "one",
      meaning: "messages per operation at the leader without relays",
    },
    followerMessages: { tex: "M_f", dimension: "one", meaning: "mean messages per operation at a follower" },
    relayMessages: {
      tex: "M_r",
      dimension: "one",
      meaning: "messages per operation at the relay of the largest group",
    },
    maxThroughput: {
      tex: "X_{\\max}",
      dimension: "rate",
      meaning: "maximum throughput, limited by the leader or by the followers",
    },
    speedUp: {
      tex: "s",
      dimension: "one",
      meaning: "maximum throughput with relays, divided by the maximum throughput without relays",
    },
    latency: {
      tex: "T",
      dimension: "time",
      meaning: "mean time until enough groups have replied to form a majority",
    },
    latencyAll: { tex: "T_a", dimension: "time", meaning: "mean time until all groups have replied" },
  },
  functions: {
    relayed: {
      tex: "E_{(k)}",
      arguments: ["distribution", "one", "one", "one"],
      result: "time",
      meaning:
        "mean time until the groups that have replied contain k followers. A group's reply takes a round trip from the leader to the relay, plus a round trip from the relay to the group's slowest member",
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
