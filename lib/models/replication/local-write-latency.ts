/** Latency of stores in which one node replies to a write without waiting for any other. */

import { DomainError } from "../../core/errors.ts";
import { countInput, MAY_BE_ALONE, remoteShareOf } from "../flow/flow-inputs.ts";
import { defineFlowModel } from "../flow/flow-model.ts";
import {
  type Action,
  ANSWER,
  allBut,
  type Flow,
  OPERATION,
  ringFrom,
  sendAll,
} from "../flow/message-flow.ts";
import { ANY_OPERATIONS } from "../readers/coverage.ts";
import { READS, readRegisterInputs, writesAndReads } from "./register-inputs.ts";

const PERSIST: Action = { persist: OPERATION };

/** Largest fraction of a link's time that gossip may take and still be left out. */
const NEGLIGIBLE_GOSSIP = 0.01;

const servedAt = (at: number, reads: number, write: readonly Action[]): Flow[] =>
  writesAndReads(reads, { at, does: write, quorums: [] }, { at, does: ANSWER, quorums: [] });

/**
 * Predicts the latency of state-based CRDTs, where every node serves requests from its own state.
 *
 * @example
 * models.crdtLatency({ oneWay: Array(4).fill(Array(4).fill("10 ms")), clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1, cpuReceive: 0.5 }).commitLatency; // => 0.75
 */
export const crdtLatency = defineFlowModel({
  id: "crdtLatency",
  title: "Latency of local updates to CRDTs",
  cites: ["Shapiro et al. 2011"],
  assumes: ["the state is small, so gossip does not delay requests or replies"],
  covers: ANY_OPERATIONS,
  // Gossip makes most of the load on the links, so the model predicts none.
  predicts: {
    commitLatency: "commitLatency",
    "commitLatency.p50": "commitLatencyP50",
    "commitLatency.p99": "commitLatencyP99",
    clientLatency: "clientLatency",
    "clientLatency.p50": "clientLatencyP50",
    "clientLatency.p99": "clientLatencyP99",
    cpuUtilisation: "cpuUtilisation",
    cpuUtilisationMax: "busiestCpu",
    diskUtilisation: "diskUtilisation",
  },
  own: { reads: READS },
  flows: (nodes, { reads }) =>
    ringFrom(0, nodes, nodes).flatMap((at) => servedAt(at, reads, [PERSIST, ...ANSWER])),
  requires: [],
  view: "0",
  reads: "crdt",
  fromSystem(system, workload) {
    const read = readRegisterInputs("crdtLatency", "crdt", system, workload);
    const interval = Number(system.settings.gossip);
    const changed = system.settings.deltas ? read.arrivalRate * interval * read.oneWay.length : workload.keys;
    const transmission = Math.min(workload.keys, changed) * read.payload * read.egressPerByte;
    if (remoteShareOf(read.clients) > 0 && transmission > NEGLIGIBLE_GOSSIP * interval)
      throw new DomainError(
        `crdtLatency: gossip about ${workload.keys} keys delays the clients' messages, which the model does not cover`,
      );
    return { ...read, reads: workload.reads };
  },
});

/**
 * Predicts the latency of a Redis-style primary, which replies to a write and then copies it to its replicas.
 *
 * @example
 * models.sentinelLatency({ oneWay: Array(4).fill(Array(4).fill("10 ms")), clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1, cpuSend: 0.2 }).commitLatency.toFixed(2); // => "0.65"
 */
export const sentinelLatency = defineFlowModel({
  id: "sentinelLatency",
  title: "Latency of a primary with asynchronous replicas (Redis)",
  cites: ["Budhiraja, Marzullo, Schneider, Toueg 1993, §8.2"],
  assumes: ["node 0 is the primary and serves all requests, and the sentinels cause no load"],
  covers: ANY_OPERATIONS,
  own: {
    servers: countInput("N", 3, "number of nodes that store data"),
    reads: READS,
    persists: {
      kind: "choice",
      choices: ["after", "before"],
      default: "after",
      tex: "w",
      meaning: "whether the primary writes to disk before or after it replies",
    },
    ...MAY_BE_ALONE,
  },
  flows(_nodes, { servers, reads, persists }) {
    const sends = [...ANSWER, ...sendAll(allBut(0, servers), OPERATION, () => [PERSIST])];
    return servedAt(0, reads, persists === "before" ? [PERSIST, ...sends] : [...sends, PERSIST]);
  },
  requires: ["servers <= size(oneWay)"],
  view: "0",
  reads: "sentinel",
  fromSystem: (system, workload) => ({
    ...readRegisterInputs("sentinelLatency", "sentinel", system, workload, 0),
    servers: Number(system.settings.servers),
    reads: workload.reads,
    persists: system.settings.syncWrites === true ? ("before" as const) : ("after" as const),
  }),
});
