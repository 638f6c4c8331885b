/** Latency of leader-based logs whose requests take different routes: through followers, to shards, or past the log. */

import { DomainError, show } from "../../../core/errors.ts";
import { majority, type SystemSpec, type WorkloadSpec } from "../../../core/spec/system.ts";
import type { ModelGiven } from "../../../formula/model.ts";
import {
  announcing,
  type CommitCosts,
  commitInputs,
  EXECUTION,
  executing,
  executingEarlier,
  FREE_COMMITS,
  readCommitCosts,
  readExecution,
  syncing,
} from "../../flow/commit-costs.ts";
import {
  countInput,
  type Entry,
  FLOW_INPUTS,
  leaderInput,
  leaderOf,
  MAY_BE_ALONE,
  quorumInput,
} from "../../flow/flow-inputs.ts";
import { defineFlowModel } from "../../flow/flow-model.ts";
import { requireModeledOptions } from "../../flow/log-options.ts";
import {
  type Action,
  ANSWER,
  allBut,
  type Carried,
  type Flow,
  forwardTo,
  HEADER,
  OPERATION,
  ringFrom,
  sendAll,
} from "../../flow/message-flow.ts";
import { ANY_OPERATIONS } from "../../readers/coverage.ts";
import {
  asRead,
  asWrite,
  READS,
  readRegisterInputs,
  readWholeValues,
  ringShares,
  writesAndReads,
} from "../../replication/register-inputs.ts";
import { evaluatedOnce } from "../../solved-once.ts";
import { LEADER_PROTOCOLS } from "../commit-inputs.ts";
import type { ModelDisk } from "../group-commit.ts";

const WHERE = "routedCommitLatency";
/** Limits on the entries and bytes that a thrifty leader defers. */
const MAX_DEFERRED = 64;
const MAX_DEFERRED_BYTES = 16_384;
/** Above this CPU utilization, most requests would find a queue and form batches. */
const BATCHING_UTILIZATION = 0.5;
const READ_PATHS = ["log", "lease", "readIndex"] as const;

const COMMIT_INPUTS = commitInputs("piggybacked");

/** How the followers in and outside a thrifty quorum learn of a commit. The latter get the value in bulk. */
const NOTICES = {
  piggybacked: { near: "piggybacked", far: "piggybacked" },
  separate: { near: "separate", far: "separate" },
  "with-value": { near: "with-value", far: "separate" },
  acknowledged: { near: "separate", far: "piggybacked" },
} as const;

type LeaderCosts = Omit<CommitCosts, "commitMessages"> & { readonly commitMessages: keyof typeof NOTICES };

const costsAt = (costs: LeaderCosts, followers: "near" | "far"): CommitCosts => ({
  ...costs,
  commitMessages: NOTICES[costs.commitMessages][followers],
});

/**
 * Returns the flow of an entry that node `at` receives.
 *
 * @param voters the nodes that get the entry at once, starting with the leader
 * @param far the nodes that get the entry later, in bulk
 * @param further messages that the leader sends after the appends
 */
function logged(
  at: number,
  share: number,
  voters: readonly number[],
  needed: number,
  entry: Carried,
  costs: LeaderCosts,
  far: readonly number[] = [],
  further: readonly Action[] = [],
): Flow {
  const [leader, ...near] = voters;
  const vote = { vote: "acks" };
  const append = [
    { persist: entry },
    { send: HEADER, to: leader, does: [vote] },
    ...executingEarlier(costsAt(costs, "near"), entry.operations),
  ];
  const appends = [...sendAll(near, entry, () => append), ...further, { persist: entry }, vote];
  const acknowledgment =
    costs.commitMessages === "acknowledged" ? [{ send: HEADER, to: leader, does: [] }] : [];
  const does = [
    ...executing(costs),
    ...forwardTo(leader, at, entry === HEADER ? OPERATION : HEADER, ANSWER),
    ...syncing(costsAt(costs, "near"), HEADER),
    ...announcing(costsAt(costs, "near"), near, entry, () => acknowledgment),
    ...announcing(costsAt(costs, "far"), far, entry),
  ];
  return {
    at,
    share,
    does: forwardTo(at, leader, entry, appends),
    quorums: [{ name: "acks", at: leader, needed, inOrder: true, does }],
  };
}

/** Returns the mean time until a disk with group commit has stored all of its records, at a random time. */
function untilDurable(disk: ModelDisk | null, rate: number): number {
  const fsync = disk?.fsync.mean ?? 0;
  const arrivals = rate * fsync;
  if (arrivals === 0) return 0;
  const busy = arrivals / (arrivals + Math.exp(-arrivals));
  const hasNext = 1 + Math.expm1(-arrivals) / arrivals;
  return busy * fsync * ((1 + (disk?.fsync.scv ?? 0)) / 2 + hasNext);
}

/**
 * Returns the flows of reads that wait for a round of leadership confirmation (ReadIndex). One round runs at a time, and
 * serves all reads that arrived during the previous one, as a disk does with group commit.
 *
 * @param serve the actions after the round
 * @param trip the round trip to the quorum, in seconds
 * @param held the mean time for which a confirmation waits behind a follower's votes, in seconds
 * @param rate reads per second
 */
function confirmedReads(
  { at, share = 1 }: Pick<Flow, "at" | "share">,
  [leader, ...peers]: readonly number[],
  needed: number,
  serve: readonly Action[],
  trip: number,
  held: number,
  rate: number,
): Flow[] {
  const round = trip + held;
  const readsPerRound = rate * round + Math.exp(-rate * round);
  const wait = ((rate * round) / readsPerRound) * (round / 2);
  const vote = { vote: "confirmations" };
  const confirm = sendAll(peers, HEADER, () => [{ wait: held }, { send: HEADER, to: leader, does: [vote] }]);
  return [
    {
      at,
      share: share / readsPerRound,
      does: forwardTo(at, leader, HEADER, [{ wait }, ...confirm, vote]),
      quorums: [{ name: "confirmations", at: leader, needed, does: serve }],
    },
    {
      at,
      share: share * (1 - 1 / readsPerRound),
      does: forwardTo(at, leader, HEADER, [{ wait: wait + round }, ...serve]),
      quorums: [],
    },
  ];
}

/**
 * Returns the node that the clients of a leader-based log contact.
 *
 * @throws DomainError for another protocol, or if some nodes do not vote
 */
export function entryOf(where: string, system: SystemSpec): Entry {
  const { protocol, settings, network } = system;
  if (!LEADER_PROTOCOLS.includes(protocol))
    throw new DomainError(
      `${where}: protocol must be one of ${LEADER_PROTOCOLS.join(", ")}, got ${show(protocol)}`,
    );
  requireModeledOptions(where, system, { members: network.placement.length, batchDelay: 0, pipeline: 0 });
  return settings.forwarding === true || settings.batchAt === "contact" ? "any" : leaderOf(system);
}

function readRoutes(system: SystemSpec, workload: WorkloadSpec) {
  const { settings } = system;
  const read = readWholeValues(WHERE, entryOf(WHERE, system), system, workload);
  const readsFrom = READ_PATHS.find((path) => path === settings.reads) ?? "log";
  if (workload.reads > 0) requireModeledOptions(WHERE, system, { reads: readsFrom });
  const writes = read.arrivalRate * (1 - workload.reads);
  const bulk = Math.min(
    MAX_DEFERRED,
    MAX_DEFERRED_BYTES / read.payload,
    1 + writes * Number(settings.heartbeatInterval),
  );
  const given = {
    ...read,
    ...readCommitCosts(system),
    leader: leaderOf(system),
    quorum: Number(settings.quorum),
    reads: workload.reads,
    readsFrom,
    deferred: settings.thrifty === true ? Math.ceil(bulk) : 0,
  };
  // The model of batches needs followers, and has no reads outside the log.
  const bypassesLog = workload.reads > 0 && readsFrom !== "log";
  if (Number(settings.batchMax) > 1 && !bypassesLog && read.oneWay.length > 1 && isBusy(given))
    throw new DomainError(`${WHERE}: at this rate requests form batches, which the model does not cover`);
  return given;
}

function isBusy(given: ModelGiven<typeof FLOW_INPUTS>): boolean {
  const answer = evaluatedOnce(routedCommitLatency, given);
  return !answer.stable || answer.outputs.busiestCpu > BATCHING_UTILIZATION;
}

/**
 * Predicts the latency of Raft or Multi-Paxos with forwarded requests, lease or ReadIndex reads, thrifty replication,
 * or costs after the commit.
 *
 * @example
 * models.routedCommitLatency({ oneWay: Array(4).fill(Array(4).fill("10 ms")), clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1, leader: 1 }).commitLatency; // => 0.04
 */
export const routedCommitLatency = defineFlowModel({
  id: WHERE,
  title: "Commit latency of a stable leader with forwarding, reads outside the log, or thrifty replication",
  cites: ["Ongaro 2014, §6.2 and §6.4", "Moraru, Andersen, Kaminsky 2013"],
  assumes: [
    "there is one stable leader, whose lease never lapses",
    "votes for deferred entries come too late to count",
  ],
  covers: [
    ...ANY_OPERATIONS,
    "reads that bypass the log",
    "forwarding",
    "requests timed by replies",
    "cost of execution",
    "acknowledged commits",
  ],
  own: {
    leader: leaderInput(),
    quorum: quorumInput("number of nodes that must store an entry, including the leader"),
    reads: READS,
    readsFrom: {
      kind: "choice",
      choices: READ_PATHS,
      default: "log",
      tex: "r",
      meaning:
        "whether reads go through the log, are served under a lease, or wait until a quorum confirms the leader",
    },
    deferred: {
      ...countInput(
        "m",
        0,
        "number of writes per message to the followers outside the nearest quorum; 0 if the leader is not thrifty",
      ),
      min: 0,
    },
    ...COMMIT_INPUTS,
    commitMessages: {
      ...COMMIT_INPUTS.commitMessages,
      choices: [...COMMIT_INPUTS.commitMessages.choices, "acknowledged"],
      meaning: `${COMMIT_INPUTS.commitMessages.meaning}, or in an empty append that is acknowledged`,
    },
    arrivalRate: FLOW_INPUTS.arrivalRate,
    cpuReceive: FLOW_INPUTS.cpuReceive,
    cpuSend: FLOW_INPUTS.cpuSend,
    storage: FLOW_INPUTS.storage,
    ...MAY_BE_ALONE,
  },
  flows(nodes, { leader, quorum, reads, readsFrom, deferred, arrivalRate, storage, ...costs }, delays) {
    const needed = quorum || majority(nodes);
    const trip = (node: number): number => delays[leader][node].mean + delays[node][leader].mean;
    const far =
      deferred === 0
        ? []
        : ringFrom(leader + 1, nodes - 1, nodes)
            .sort((a, b) => trip(a) - trip(b))
            .slice(needed - 1);
    const voters = [leader, ...allBut(leader, nodes).filter((node) => !far.includes(node))];
    const bulk = { operations: deferred };
    const catchUp = sendAll(far, bulk, () => [
      { persist: bulk },
      { send: HEADER, to: leader, does: [] },
      ...executingEarlier(costsAt(costs, "far"), deferred),
    ]);
    const withBulk = deferred === 0 ? 0 : (1 - reads) / deferred;
    const trips = voters.slice(1).map((node) => trip(node) + 2 * (costs.cpuReceive + costs.cpuSend));
    const toQuorum = trips.sort((a, b) => a - b)[needed - 2] ?? 0;
    const held = untilDurable(storage, arrivalRate * (1 - reads));
    const readsAt = (at: number): Flow[] => {
      if (readsFrom === "log") return [logged(at, reads, voters, needed, HEADER, costs, far)];
      const atLeader = [...executing(costs), ...forwardTo(leader, at, OPERATION, ANSWER)];
      if (readsFrom === "lease")
        return [{ at, share: reads, does: forwardTo(at, leader, HEADER, atLeader), quorums: [] }];
      // The contacted node gets only an index, and reads its own copy.
      const serve = forwardTo(leader, at, HEADER, [...executing(costs), ...ANSWER]);
      return confirmedReads({ at, share: reads }, voters, needed, serve, toQuorum, held, arrivalRate * reads);
    };
    return ringFrom(0, nodes, nodes).flatMap((at) => [
      asWrite(reads, logged(at, 1 - reads - withBulk, voters, needed, OPERATION, costs, far)),
      asWrite(reads, logged(at, withBulk, voters, needed, OPERATION, costs, far, catchUp)),
      ...readsAt(at).map((flow) => asRead(reads, flow)),
    ]);
  },
  requires: ["leader < size(oneWay)", "quorum <= size(oneWay)"],
  view: "leader",
  reads: LEADER_PROTOCOLS,
  fromSystem: readRoutes,
});

/**
 * Predicts the latency of keys that are sharded across consensus groups.
 *
 * @example
 * models.multiRaftLatency({ oneWay: Array(4).fill(Array(4).fill("10 ms")), clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1, groups: 2, keys: 2 }).commitLatency; // => 0.03
 */
export const multiRaftLatency = defineFlowModel({
  id: "multiRaftLatency",
  title: "Commit latency of sharded consensus groups (Multi-Raft)",
  cites: ["Huang et al. 2020, §3"],
  assumes: ["group g runs on consecutive nodes, and node g leads it, modulo the node count"],
  covers: ["reads", "requests timed by replies", "cost of execution"],
  own: {
    groups: countInput("G", 1, "number of groups"),
    replicas: countInput("N", 3, "number of nodes per group"),
    keys: countInput("K", 1, "number of keys, which are assigned to the groups in turn"),
    reads: READS,
    ...EXECUTION,
  },
  flows(nodes, { groups, replicas, keys, reads, cpuExecute }) {
    const costs = { ...FREE_COMMITS, cpuExecute };
    const led = new Array<number>(Math.min(nodes, groups, keys)).fill(0);
    for (const [group, share] of ringShares(keys, groups).entries()) led[group % nodes] += share;
    return ringFrom(0, nodes, nodes).flatMap((at) =>
      led.flatMap((share, leader) => {
        const [write, read] = [OPERATION, HEADER].map((entry) =>
          logged(at, share, ringFrom(leader, replicas, nodes), majority(replicas), entry, costs),
        );
        return reads > 0 ? writesAndReads(reads, write, read, share) : write;
      }),
    );
  },
  requires: ["replicas <= size(oneWay)"],
  view: "0",
  reads: "multi-raft",
  fromSystem: (system, workload) => ({
    ...readRegisterInputs("multiRaftLatency", "multi-raft", system, workload),
    ...readExecution(system),
    reads: workload.reads,
    groups: Number(system.settings.groups),
    replicas: Number(system.settings.replicas),
    keys: workload.keys,
  }),
});
