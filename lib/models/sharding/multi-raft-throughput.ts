/**
 * CPU-bound throughput of Multi-Raft, which spreads the leaders' work over all nodes.
 *
 * Each node acts as a gateway for an equal fraction of the clients, leads some groups, and follows others.
 * Group g is placed on the nodes g, g + 1, …. If the groups do not divide evenly, the busiest node leads one
 * extra group.
 *
 * Source: the messages per committed entry follow Ongaro, "Consensus: Bridging Theory and Practice", 2014,
 * §10.2. Group placement follows Huang et al., "TiDB", VLDB 2020, §3. The per-node count is derived for
 * Protolab.
 */
import { distributionFrom } from "../../core/distributions.ts";
import { DomainError, show } from "../../core/errors.ts";

import { defineModel } from "../../formula/model.ts";
import { requireModeledOptions } from "../flow/log-options.ts";

const count = (tex: string, min: number, meaning: string) =>
  ({ tex, dimension: "one", integer: true, min, max: 1e6, meaning }) as const;
const ratio = (tex: string, meaning: string) => ({ tex, dimension: "one", meaning }) as const;

/**
 * Predicts the maximum throughput of Multi-Raft from the number of messages that the busiest node handles per
 * operation.
 *
 * @example
 * models.multiRaftThroughput({ nodes: 3, groups: 1, replicas: 3, messageTime: us(10) }).maxThroughput; // => 33333.333333333336
 */
export const multiRaftThroughput = defineModel({
  id: "multiRaftThroughput",
  title: "Multi-Raft throughput by number of groups",
  cites: ["Ongaro 2014, §10.2", "Huang et al. 2020, §3"],
  assumes: [
    "keys are spread evenly over the groups and clients evenly over the nodes, and every operation goes through the log",
    "CPUs are the bottleneck, and all messages, including client requests and replies, cost the same on every node",
    "there are no failures, so the first node of each group is its leader, and heartbeats are negligible",
  ],
  inputs: {
    nodes: count("n", 1, "number of nodes"),
    groups: count("G", 1, "number of Raft groups"),
    replicas: count("r", 1, "number of replicas per group"),
    messageTime: {
      tex: "m",
      dimension: "time",
      above: 0,
      meaning: "CPU time to send one message and receive one message",
    },
    arrivalRate: { tex: "\\lambda", dimension: "rate", min: 0, default: 0, meaning: "operations per second" },
  },
  between: {
    whole: ratio("w", "number of groups per node, rounded down; every node leads at least this many"),
    more: ratio("e", "number of nodes that lead one extra group"),
    led: ratio("l", "fraction of operations for which the busiest node is the leader"),
    followed: ratio("f", "fraction of operations for which the busiest node is a follower"),
  },
  outputs: {
    messages: ratio(
      "k",
      "mean number of messages that the busiest node sends per operation, which is also the number that it receives",
    ),
    maxThroughput: { tex: "X_{max}", dimension: "rate", meaning: "maximum operations per second" },
    cpuUtilisation: ratio("\\rho", "utilization of the busiest node's CPU"),
  },
  equations: [
    "whole = floor(groups / nodes)",
    "more = groups - nodes * whole",
    "led = ceil(groups / nodes) / groups",
    "followed = ((replicas - 1) * whole + min(replicas - 1, max(more - 1, 0))) / groups",
    "messages = led * (replicas - 1 + (nodes - 1) / nodes) + followed + (2 - led) / nodes",
    "maxThroughput = 1 / (messages * messageTime)",
    "cpuUtilisation = arrivalRate / maxThroughput",
  ],
  requires: ["replicas <= nodes"],
  stable: ["cpuUtilisation < 1"],
  reads: ["multi-raft"],
  covers: ["cpu"],
  fromSystem({ protocol, settings, network, cpu }, workload) {
    if (protocol !== "multi-raft")
      throw new DomainError(`multiRaftThroughput: protocol must be multi-raft, got ${show(protocol)}`);
    requireModeledOptions("multiRaftThroughput", { protocol, settings });
    return {
      nodes: network.placement.length,
      groups: Number(settings.groups),
      replicas: Number(settings.replicas),
      messageTime: distributionFrom(cpu.receive).mean + distributionFrom(cpu.send).mean,
      arrivalRate: "rate" in workload.arrivals ? workload.arrivals.rate : 0,
    };
  },
});
