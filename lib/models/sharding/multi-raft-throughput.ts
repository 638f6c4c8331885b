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
import { allFeaturesBut } from "../../core/features.ts";

import { defineModel } from "../../formula/model.ts";

const count = (tex: string, min: number, meaning: string) =>
  ({ tex, dimension: "one", integer: true, min, max: 1e6, meaning }) as const;
const share = (tex: string, meaning: string) => ({ tex, dimension: "one", meaning }) as const;

/**
 * Predicts the maximum throughput of Multi-Raft from the number of messages that the busiest node handles per
 * operation.
 *
 * @example
 * models.multiRaftThroughput({ nodes: 3, groups: 1, replicas: 3, messageTime: us(10) }).maxThroughput; // => 33333.333333333336
 */
export const multiRaftThroughput = defineModel({
  id: "multiRaftThroughput",
  title: "Multi-Raft: highest rate against the number of groups",
  cites: ["Ongaro 2014, §10.2", "Huang et al. 2020, §3"],
  assumes: [
    "keys are even over the groups and clients even over the nodes; every operation passes the log",
    "putting out and taking in a message, a request or an answer costs every node the same; processors set the limit",
    "nothing fails, so that the first node of each group leads it; heartbeats are few",
  ],
  inputs: {
    nodes: count("n", 1, "nodes"),
    groups: count("G", 1, "groups"),
    replicas: count("r", 1, "nodes of each group"),
    messageTime: {
      tex: "m",
      dimension: "time",
      above: 0,
      meaning: "processor time of a message, put out and taken in",
    },
    arrivalRate: { tex: "\\lambda", dimension: "rate", min: 0, default: 0, meaning: "operations per second" },
  },
  between: {
    whole: share("w", "groups that every node leads"),
    more: share("e", "nodes that lead one more"),
    led: share("l", "share of the operations that the busiest node leads"),
    followed: share("f", "share of the operations that it follows, each replica counted"),
  },
  outputs: {
    messages: share("k", "messages of an operation at the busiest node, put out and taken in"),
    maxThroughput: { tex: "X_{max}", dimension: "rate", meaning: "highest rate of operations" },
    cpuUtilisation: share("\\rho", "utilisation of the busiest processor"),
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
  ignores: allFeaturesBut("cpu"),
  fromSystem({ protocol, settings, network, cpu }, workload) {
    if (protocol !== "multi-raft")
      throw new DomainError(`multiRaftThroughput: protocol must be multi-raft, got ${show(protocol)}`);
    return {
      nodes: network.placement.length,
      groups: Number(settings.groups),
      replicas: Number(settings.replicas),
      messageTime: distributionFrom(cpu.receive).mean + distributionFrom(cpu.send).mean,
      arrivalRate: "rate" in workload.arrivals ? workload.arrivals.rate : 0,
    };
  },
});
