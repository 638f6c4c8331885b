/**
 * The CPU and network time that one operation costs a leader, and the maximum throughput that results.
 *
 * Ailijiang, Charapko, and Demirbas (SIGMOD 2019), §3.3, add the two: t_s = 2 t_o + N t_i + 2 N s_m/b. This
 * model keeps them separate, because the CPU and the NIC work in parallel and the slower one sets the limit.
 */

import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { defineModel } from "../../formula/model.ts";
import { ANY_OPERATIONS } from "../readers/coverage.ts";
import { LEADER_PROTOCOLS, readCommitInputs } from "./commit-inputs.ts";
import { COMMIT_INPUTS } from "./commit-symbols.ts";
import { type Links, longestTrip } from "./quorums/quorum-round.ts";

/**
 * Predicts a leader's service time per operation on each resource, and its maximum throughput.
 *
 * @example
 * models.leaderServiceTime({ followers: 2, payload: 1024, egressPerByte: 8e-9 }).maxThroughput; // => 61035.15625
 */
export const leaderServiceTime = defineModel({
  id: "leaderServiceTime",
  title: "Leader service time and maximum throughput",
  cites: ["Ailijiang, Charapko, Demirbas 2019, §3.3", "Ongaro 2014, ch. 10"],
  assumes: [
    "each follower receives each operation in a separate message and acknowledges it",
    "the CPU, egress link, and ingress link work in parallel, and the busiest sets the limit",
  ],
  covers: [
    ...ANY_OPERATIONS,
    "client distance",
    "non-Poisson arrivals",
    "overload in bursts",
    "payload size",
    "payload spread",
    "headers",
    "framing",
    "egress bandwidth",
    "ingress bandwidth",
    "shared links",
    "TCP window",
    "cpu",
    "cores",
    "cost of requests",
  ],
  inputs: {
    followers: { tex: "f", dimension: "one", integer: true, min: 0, meaning: "number of followers, n − 1" },
    payload: COMMIT_INPUTS.payload,
    replyPayload: COMMIT_INPUTS.replyPayload,
    valuesOnLink: COMMIT_INPUTS.valuesOnLink,
    writesOnLink: COMMIT_INPUTS.writesOnLink,
    headerBytes: COMMIT_INPUTS.headerBytes,
    egressPerByte: COMMIT_INPUTS.egressPerByte,
    ingressPerByte: COMMIT_INPUTS.ingressPerByte,
    windowPerByte: {
      tex: "\\beta_w",
      dimension: "timePerByte",
      min: 0,
      default: 0,
      meaning: "longest round-trip time to a follower divided by the TCP window; 0 means unlimited",
    },
    cpuReceive: COMMIT_INPUTS.cpuReceive,
    cpuSend: COMMIT_INPUTS.cpuSend,
    requestMore: COMMIT_INPUTS.requestMore,
    cpuPerByte: COMMIT_INPUTS.cpuPerByte,
    cores: COMMIT_INPUTS.cores,
    remoteShare: COMMIT_INPUTS.remoteShare,
  },
  between: {
    copyBytes: { tex: "s'", dimension: "size", meaning: "size of an append or a client request" },
    replyBytes: { tex: "s_a", dimension: "size", meaning: "size of a client reply" },
  },
  outputs: {
    cpuTime: {
      tex: "S_c",
      dimension: "time",
      meaning: "CPU time per operation, divided by the number of cores",
    },
    egressTime: { tex: "S_x", dimension: "time", meaning: "egress link time per operation" },
    ingressTime: { tex: "S_y", dimension: "time", meaning: "ingress link time per operation" },
    serviceTime: { tex: "t_s", dimension: "time", meaning: "time per operation on the bottleneck resource" },
    maxThroughput: { tex: "X_{max}", dimension: "rate", meaning: "maximum operations per second" },
  },
  equations: [
    "copyBytes = payload + headerBytes",
    "replyBytes = headerBytes + replyPayload",
    "cpuTime = (requestMore + cpuReceive * (1 + followers) + cpuSend * (followers + 1) + cpuPerByte * (max(remoteShare, writesOnLink) * copyBytes + followers * (copyBytes + headerBytes) + replyBytes)) / cores",
    "egressTime = egressPerByte * (followers * copyBytes + max(remoteShare, valuesOnLink) * replyBytes)",
    "ingressTime = ingressPerByte * (max(remoteShare, writesOnLink) * copyBytes + followers * headerBytes)",
    // Every follower's ingress link carries a copy.
    "serviceTime = max(cpuTime, egressTime, ingressTime, min(followers, 1) * ingressPerByte * copyBytes, windowPerByte * copyBytes)",
    "maxThroughput = 1 / serviceTime",
  ],
  // If all costs are zero, throughput has no limit.
  requires: ["serviceTime > 0"],
  reads: LEADER_PROTOCOLS,
  fromSystem(system: SystemSpec, workload: WorkloadSpec) {
    const inputs = readCommitInputs(system, workload);
    return {
      followers: (inputs.links as Links).length,
      payload: inputs.payload,
      replyPayload: inputs.replyPayload,
      valuesOnLink: inputs.valuesOnLink ?? 0,
      writesOnLink: inputs.writesOnLink ?? 0,
      headerBytes: inputs.headerBytes,
      egressPerByte: inputs.egressPerByte,
      ingressPerByte: inputs.ingressPerByte,
      ...(inputs.tcpWindow === undefined
        ? {}
        : { windowPerByte: longestTrip(inputs.links) / inputs.tcpWindow }),
      cpuReceive: inputs.cpuReceive,
      cpuSend: inputs.cpuSend,
      requestMore: inputs.requestMore,
      cpuPerByte: inputs.cpuPerByte,
      cores: inputs.cores,
      remoteShare: inputs.remoteShare,
    };
  },
});
