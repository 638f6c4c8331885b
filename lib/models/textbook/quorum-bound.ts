/**
 * A version of the textbook formula for broadcast delay, d = t(n − 1)/b, in which the sender waits for a
 * majority rather than for all nodes.
 *
 * See Lamport, "Paxos Made Simple" (2001), §3, for the quorum, and Ongaro (2014), ch. 10, for the link limit.
 * The sender needs replies to only about half of its messages, so the delay is about half of the one that
 * `nicBound` predicts. Maximum throughput still falls as 1/(n − 1), because every follower must be sent a
 * copy. For unequal or random link delays, use `quorumLatencyUnequal` or `quorumLatency`.
 */
import { defineModel } from "../../formula/model.ts";

/**
 * Predicts the time until a majority replies over equal links: q − 1 transmissions plus one round trip.
 *
 * @example
 * models.quorumBound({ nodes: 5, messageSize: "1 MB", bandwidth: "8 Mbit/s", roundTrip: "10 ms" }).delay; // => 2.01
 * models.quorumBound({ nodes: 5, messageSize: "1 MB", bandwidth: "8 Mbit/s", roundTrip: "10 ms" }).maxRate; // => 0.25
 */
export const quorumBound = defineModel({
  id: "quorumBound",
  title: "Time until a majority replies, over equal links",
  cites: ["Lamport 2001, §3", "Ongaro 2014, ch. 10"],
  assumes: [
    "the sender transmits a copy of the message to each follower in turn, over a single link",
    "all links have the same constant round-trip time, and replies take no time to transmit",
    "the sender counts toward the quorum",
  ],
  covers: ["payload size", "egress bandwidth", "unequal links"],
  inputs: {
    nodes: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 2,
      meaning: "number of nodes, including the sender",
    },
    messageSize: {
      tex: "s",
      dimension: "size",
      above: 0,
      meaning: "size of the message sent to each follower",
    },
    bandwidth: { tex: "b", dimension: "bandwidth", above: 0, meaning: "bandwidth of the sender's link" },
    roundTrip: { tex: "D", dimension: "time", min: 0, meaning: "round-trip time of every link" },
  },
  between: {
    quorum: { tex: "q", dimension: "one", meaning: "size of a majority" },
    copyTime: { tex: "t", dimension: "time", meaning: "time to transmit the message to one follower" },
  },
  outputs: {
    delay: { tex: "d", dimension: "time", meaning: "time until the reply that completes the quorum arrives" },
    maxRate: {
      tex: "X_{\\max}",
      dimension: "rate",
      meaning: "operations per second at which the sender saturates",
    },
  },
  equations: [
    "quorum = floor(nodes / 2) + 1",
    "copyTime = messageSize * bitsPerByte / bandwidth",
    "delay = (quorum - 1) * copyTime + roundTrip",
    "maxRate = 1 / ((nodes - 1) * copyTime)",
  ],
});
