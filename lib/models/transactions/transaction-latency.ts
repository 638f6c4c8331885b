/** Latency of multi-key transactions on a sharded store, including queueing, lock waits, and restarts. */

import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { defineModel, type ModelFunction } from "../../formula/model.ts";
import { leaderClock } from "../clocks/commit-wait.ts";
import { FLOW_INPUTS } from "../flow/flow-inputs.ts";
import { ARRIVAL_RATE } from "../queueing/queue-symbols.ts";
import { TRAFFIC_FEATURES } from "../readers/coverage.ts";
import { requireSystem, requireThat } from "../readers/settings.ts";
import {
  CLIENT_LATENCY,
  CLUSTER_INPUTS,
  clientDelayOf,
  clusterOf,
  duration,
  LOAD_INPUTS,
  MESSAGE_LOAD,
  rateOf,
} from "../readers/traffic.ts";
import {
  type Solution,
  solveTransactions,
  TRANSACTION_PROTOCOLS,
  type Transactions,
} from "./transaction-plans.ts";

const WHERE = "transactionLatency";
/** The settings that each protocol's plan assumes. */
const ASSUMED: Readonly<Record<string, SystemSpec["settings"]>> = {
  "transaction-store": { isolation: "serializable", deadlocks: "wound-wait" },
  percolator: { isolation: "snapshot", prewrites: "sequential" },
  calvin: {},
  spanner: { writeLocks: "commit" },
};

function fromSystem(system: SystemSpec, workload: WorkloadSpec) {
  const { protocol, settings } = system;
  requireSystem(WHERE, system, Object.keys(ASSUMED), ASSUMED[protocol]);
  requireThat(
    WHERE,
    workload.semantics === "transaction",
    "requests must be transactions (set transactionSize)",
  );
  requireThat(WHERE, workload.popularity === undefined, "all keys must be equally popular");
  const servers = Number(settings.servers);
  const cluster = clusterOf(WHERE, system, workload);
  requireThat(
    WHERE,
    protocol !== "calvin" || new Set(cluster.clients.map(({ replica }) => replica)).size === servers,
    'clients must use every server (set clients="every node")',
  );
  return {
    ...cluster,
    protocol: (settings.concurrency ?? protocol) as Transactions["protocol"],
    arrivalRate: rateOf(WHERE, workload),
    clientDelay: clientDelayOf(WHERE, system, workload),
    size: Number(workload.transactionSize),
    writeShare: 1 - workload.reads,
    keys: workload.keys,
    valuesOnLink: workload.readsCrossLink ? 1 : 0,
    servers,
    shards: Number(settings.groups ?? servers),
    replicas: Number(settings.replicas ?? 1),
    restartDelay: Number(settings.restartDelay ?? 0),
    epoch: Number(settings.epoch ?? 0),
    ...(protocol === "spanner" ? leaderClock(system, cluster, servers) : {}),
  };
}

const count = (tex: string, meaning: string) =>
  ({ tex, dimension: "one", integer: true, min: 1, meaning }) as const;
const optional = (tex: string, meaning: string) => ({ ...duration(tex, meaning), default: 0 }) as const;

const INPUTS = {
  protocol: {
    kind: "choice",
    choices: TRANSACTION_PROTOCOLS,
    default: "locking",
    meaning: "concurrency control protocol",
  },
  arrivalRate: ARRIVAL_RATE,
  size: count("k", "number of keys per transaction"),
  writeShare: {
    tex: "w",
    dimension: "one",
    min: 0,
    max: 1,
    default: 0.5,
    meaning: "probability that a transaction writes a key that it reads",
  },
  keys: count("K", "number of keys"),
  servers: count("n", "number of nodes that store keys, starting at node 0"),
  shards: { ...count("g", "number of shards, spread evenly over the servers"), max: 64 },
  replicas: { ...count("r", "number of replicas per shard"), default: 1 },
  restartDelay: optional("B", "mean backoff before a restart"),
  epoch: optional("e", "length of Calvin's epoch"),
  uncertainty: optional("\\bar\\varepsilon", "mean uncertainty of Spanner's clocks"),
  swing: optional("\\Delta", "growth of that uncertainty between two polls of the time server"),
  valuesOnLink: FLOW_INPUTS.valuesOnLink,
  ...CLUSTER_INPUTS,
} as const;

const part = (tex: string, result: string, name: keyof Solution, meaning: string): ModelFunction => ({
  tex,
  arguments: ["solution"],
  result,
  meaning,
  compute: (solution: Solution) => solution[name],
});

/**
 * Predicts the latency and restarts of transactions under two-phase locking, optimistic concurrency control,
 * Percolator, Calvin, and Spanner.
 *
 * @example
 * models.transactionLatency({ oneWay: [[0, 1], [1, 0]], clients: [{ replica: 1, share: 1, roundTrip: null }], arrivalRate: 1, size: 4, writeShare: 0, keys: 100, servers: 1, shards: 1 }).commitLatency; // => 10
 */
export const transactionLatency = defineModel({
  id: "transactionLatency",
  title: "Latency of distributed transactions under contention",
  cites: ["Peng, Dabek 2010, §2.2", "Thomson et al. 2012, §3", "Corbett et al. 2012, §4.2.1"],
  assumes: [
    "arrivals are Poisson, and a transaction reads uniformly random keys, one at a time except in Calvin",
    "CPUs and links are M/G/1 queues, and each wait is replaced by its mean",
    "a message waits at the receiver's link only for other senders, and at a link that its transaction has just used only for newer work",
    "a conflict involves two transactions, so the model is optimistic near the point of thrashing",
    "all of Spanner's groups log an equal part of the values, so its latency is too low if their transmission dominates",
    "Calvin's batches never collide at a link or overlap the next epoch, so its latency is too low on busy links",
  ],
  covers: [...TRAFFIC_FEATURES, "disk", "reads"],
  inputs: { ...INPUTS, clientDelay: LOAD_INPUTS.clientDelay },
  between: {
    solution: { tex: "\\mathcal{S}", type: "solution", meaning: "steady state of an average transaction" },
  },
  outputs: {
    utilization: { ...MESSAGE_LOAD, meaning: `${MESSAGE_LOAD.meaning}, or 1 if the transactions thrash` },
    executionTime: duration("T_e", "mean duration of an attempt that meets no conflict"),
    blockedTime: duration("T_l", "mean time that a transaction waits for locks"),
    restarts: { tex: "R", dimension: "one", meaning: "mean number of restarts per transaction" },
    commitLatency: duration("T", "mean time from a request until its reply"),
    clientLatency: CLIENT_LATENCY,
  },
  functions: {
    nodes: {
      tex: "\\#",
      arguments: ["delays"],
      result: "one",
      meaning: "number of nodes",
      compute: (delays: readonly unknown[]) => delays.length,
    },
    solve: {
      tex: "\\mathrm{Solve}",
      arguments: Object.values(INPUTS).map((one) =>
        "choices" in one ? "choice" : "type" in one ? one.type : one.dimension,
      ),
      result: "solution",
      meaning: "fixed point of the queueing delays, lock waits, and restarts (transaction-plans.ts)",
      compute: (...values: unknown[]) =>
        solveTransactions(
          Object.fromEntries(Object.keys(INPUTS).map((name, i) => [name, values[i]])) as Transactions,
        ),
    },
    busiest: part("\\rho", "one", "utilization", "highest utilization"),
    execution: part("t_e", "time", "execution", "sum of the round trips, log writes, and fixed waits"),
    blocked: part(
      "t_l",
      "time",
      "lockWait",
      "rate of conflicting locks times E[H²]/2, where H is their hold time, summed over the keys",
    ),
    aborted: part("a", "one", "restarts", "aborted attempts per transaction"),
    reply: part("t_r", "time", "reply", "time of the values that were read on the link to the client"),
    lost: part("t_a", "time", "lost", "duration of an aborted attempt"),
  },
  equations: [
    `solution = solve(${Object.keys(INPUTS).join(", ")})`,
    "utilization = busiest(solution)",
    "executionTime = execution(solution)",
    "blockedTime = blocked(solution)",
    "restarts = aborted(solution)",
    "commitLatency = executionTime + blockedTime + restarts * (lost(solution) + restartDelay)",
    "clientLatency = commitLatency + reply(solution) + clientDelay",
  ],
  requires: ["servers <= nodes(oneWay)", "replicas <= servers", "size <= keys"],
  stable: ["utilization < 1"],
  loads: ["utilization"],
  reads: Object.keys(ASSUMED),
  fromSystem,
});
