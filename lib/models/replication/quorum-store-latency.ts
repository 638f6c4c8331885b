/** Latency of stores whose coordinator sends each request to all replicas and waits for R or W replies. */

import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { ModelGiven } from "../../formula/model.ts";
import { countInput, type FLOW_INPUTS, overClients } from "../flow/flow-inputs.ts";
import { defineFlowModel } from "../flow/flow-model.ts";
import {
  ANSWER,
  type Carried,
  type Flow,
  forwardTo,
  HEADER,
  OPERATION,
  ringFrom,
} from "../flow/message-flow.ts";
import { ANY_OPERATIONS } from "../readers/coverage.ts";
import { round } from "./abd-commit-latency.ts";
import { asRead, asWrite, READS, readRegisterInputs, ringShares } from "./register-inputs.ts";

const QUORUMS = {
  replicas: countInput("N", 3, "number of replicas of a key"),
  read: countInput("R", 2, "number of replicas that must reply to a read"),
  write: countInput("W", 2, "number of replicas that must acknowledge a write"),
  reads: READS,
} as const;
type Quorums = Readonly<Record<keyof typeof QUORUMS, number>>;

const COORDINATORS = ["home", "home for writes", "any"] as const;
type Coordinator = (typeof COORDINATORS)[number];

/** Returns the flows of the writes and reads that arrive at node `at`, for a fraction `share` of the keys. */
function flowsAt(
  at: number,
  replicas: readonly number[],
  share: number,
  { read, write, reads }: Quorums,
  rule: Coordinator,
  value: Carried,
): Flow[] {
  return [false, true].map((isRead) => {
    const stays = replicas.includes(at) || rule === "any" || (isRead && rule === "home for writes");
    const coordinator = stays ? at : replicas[0];
    const [request, reply] = isRead ? [HEADER, value] : [value, HEADER];
    const sends = round(coordinator, replicas, request, reply, isRead ? [] : [{ persist: value }], "replies");
    const does = forwardTo(coordinator, at, reply, ANSWER);
    return (isRead ? asRead : asWrite)(reads, {
      at,
      share: share * (isRead ? reads : 1 - reads),
      does: forwardTo(at, coordinator, request, sends),
      quorums: [{ name: "replies", at: coordinator, needed: isRead ? read : write, does }],
    });
  });
}

const quorumsOf = ({ settings }: SystemSpec, { reads }: WorkloadSpec): Quorums => ({
  replicas: Number(settings.replicas),
  read: Number(settings.read),
  write: Number(settings.write),
  reads,
});

const COMMON = {
  cites: ["DeCandia et al. 2007, §4.5"],
  requires: ["replicas <= size(oneWay)", "read <= replicas", "write <= replicas"],
  view: "0",
} as const;
const NO_REPAIR = "read repair and anti-entropy cause no load";

/**
 * Predicts the latency of a quorum store whose replicas are the first N nodes.
 *
 * @example
 * models.quorumStoreLatency({ oneWay: Array(4).fill(Array(4).fill("10 ms")), clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1 }).commitLatency; // => 0.02
 */
export const quorumStoreLatency = defineFlowModel({
  ...COMMON,
  id: "quorumStoreLatency",
  title: "Latency of a store with read and write quorums",
  assumes: [NO_REPAIR],
  covers: [...ANY_OPERATIONS, "requests timed by replies"],
  own: QUORUMS,
  flows: (nodes, own) =>
    ringFrom(0, nodes, nodes).flatMap((at) =>
      flowsAt(at, ringFrom(0, own.replicas, nodes), 1, own, "any", OPERATION),
    ),
  reads: "quorum-store",
  fromSystem: (system, workload) => ({
    ...readRegisterInputs("quorumStoreLatency", "quorum-store", system, workload),
    ...quorumsOf(system, workload),
  }),
});

/**
 * Predicts the latency of a Dynamo-style store, which places the replicas of each key on a ring.
 *
 * @example
 * models.dynamoLatency({ oneWay: Array(4).fill(Array(4).fill("10 ms")), clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1, keys: 4 }).commitLatency.toFixed(3); // => "0.025"
 */
export const dynamoLatency = defineFlowModel({
  ...COMMON,
  id: "dynamoLatency",
  title: "Latency of a Dynamo-style store",
  assumes: [NO_REPAIR, "every value carries the mean number of siblings"],
  covers: ["reads", "requests timed by replies"],
  own: {
    ...QUORUMS,
    keys: countInput("K", 1, "number of keys; the replicas of key k start at node k, modulo the node count"),
    siblings: {
      tex: "v",
      dimension: "one",
      min: 1,
      default: 1,
      meaning: "mean number of versions in a value",
    },
    coordinator: {
      kind: "choice",
      choices: COORDINATORS,
      default: "home",
      tex: "C",
      meaning:
        "which requests a node that is not a replica forwards to the first replica: all, writes, or none",
    },
  },
  flows: (nodes, own) =>
    ringFrom(0, nodes, nodes).flatMap((at) =>
      ringShares(own.keys, nodes).flatMap((share, first) =>
        flowsAt(at, ringFrom(first, own.replicas, nodes), share, own, own.coordinator, {
          operations: own.siblings,
        }),
      ),
    ),
  reads: "dynamo-store",
  fromSystem(system, workload) {
    const { keys, reads } = workload;
    const given = {
      ...readRegisterInputs("dynamoLatency", "dynamo-store", system, workload),
      ...quorumsOf(system, workload),
      keys,
      coordinator: system.settings.coordinator as Coordinator,
    };
    const rate = (given.arrivalRate * (1 - reads) * overClients(given.clients, ({ share }) => share)) / keys;
    return { ...given, siblings: system.settings.conflicts === "siblings" ? siblingsAt(given, rate) : 1 };
  },
});

const MAX_ITERATIONS = 50;
const TOLERANCE = 0.002;

/**
 * Returns the mean number of versions in a write. It carries its node's unacknowledged writes to the same key, so
 * v = 1 + rate · T(v) by Little's law. If that has no solution, the result overloads the store.
 */
function siblingsAt(given: ModelGiven<typeof FLOW_INPUTS>, rate: number): number {
  let siblings = 1;
  for (let i = 0; i < MAX_ITERATIONS; i++) {
    const answer = dynamoLatency.evaluate({ ...given, siblings });
    const next = answer.stable ? 1 + rate * answer.outputs.commitLatency : siblings;
    if (next < siblings * (1 + TOLERANCE)) break;
    siblings = next;
  }
  return siblings;
}
