/**
 * Latency and message count of two-phase commit without queueing. A participant's log may be replicated.
 * Replication makes log writes slower and adds messages.
 *
 * Sources: Gray and Lamport, "Consensus on Transaction Commit", TODS 31(1), 2006, §3, for the 3N − 1 messages
 * and four delays; Lampson and Lomet, "A New Presumed Commit Optimization for Two Phase Commit", VLDB 1993,
 * §2, for the order of log writes and messages, and for acknowledgments.
 */
import { distributionFrom } from "../../core/distributions.ts";
import { DomainError } from "../../core/errors.ts";
import { majority, type SystemSpec, type WorkloadSpec } from "../../core/spec/system.ts";
import { defineModel } from "../../formula/model.ts";
import { readFlowInputs } from "../flow/flow-inputs.ts";

/** Messages per follower to replicate one log entry, for each consensus protocol. */
const PER_FOLLOWER: Readonly<Record<string, number>> = {
  raft: 2,
  "multi-paxos": 2,
  "flexible-paxos": 2,
  zab: 3,
};

/**
 * Returns the mean of the maximum of `drawn` values sampled from `times` without replacement, or 0 if `drawn`
 * is 0.
 */
function meanMaximum(times: readonly number[], drawn: number): number {
  let mean = 0;
  let noLonger = 1;
  const longestFirst = [...times].sort((a, b) => b - a);
  for (const [longer, time] of longestFirst.entries()) {
    const isDrawn = Math.min(1, drawn / (times.length - longer));
    mean += noLonger * isDrawn * time;
    noLonger *= 1 - isDrawn;
  }
  return mean;
}

/**
 * Returns the mean time until a coordinating site has all votes, and the probability that the site is itself
 * a participant. The replica group that owns the transaction's key always participates. The other
 * participants are chosen at random.
 */
function votesAt(
  site: number,
  times: readonly number[],
  participants: number,
  keys: number,
  replicas: number,
) {
  const groups = Math.min(keys, times.length);
  let slowest = 0;
  let ownPart = 0;
  for (let group = 0; group < groups; group++) {
    const others = times.filter((_, other) => other !== group);
    const longer = others.map((one) => Math.max(one, times[group]));
    slowest += (participants > 1 ? meanMaximum(longer, participants - 1) : times[group]) / groups;
    const isDrawn = (participants - 1) / Math.max(1, others.length);
    if (site % replicas === 0 && site < times.length * replicas)
      ownPart += (site === group * replicas ? 1 : isDrawn) / groups;
  }
  return { slowest, ownPart };
}

function readInputs(system: SystemSpec, workload: WorkloadSpec) {
  const where = "twoPhaseCommitLatency";
  const { settings, network, disk } = system;
  const { clients } = readFlowInputs(where, "two-phase-commit", "any", system, workload);
  const participants = Number(settings.participants);
  const replicas = Number(settings.replicas);
  const log = String(settings.log);
  if (!(log in PER_FOLLOWER))
    throw new DomainError(`${where}: log must be one of ${Object.keys(PER_FOLLOWER).join(", ")}, got ${log}`);
  const { oneWay, placement } = network;
  const roundTrip = (a: number, b: number): number =>
    distributionFrom(oneWay[placement[a]][placement[b]]).mean +
    distributionFrom(oneWay[placement[b]][placement[a]]).mean;
  const write = disk === null ? 0 : distributionFrom(disk.fsync).mean;
  /**
   * Returns the time until a majority of a participant's replicas has persisted an entry. The participant's
   * first replica is its leader.
   */
  const logLatencyOf = (participant: number): number => {
    const leader = participant * replicas;
    const others = Array.from({ length: replicas - 1 }, (_, i) => roundTrip(leader, leader + 1 + i));
    return write + (others.sort((a, b) => a - b)[majority(replicas) - 2] ?? 0);
  };
  const groups = (placement.length - 1) / replicas;
  if (settings.coordinator === "site") {
    let slowestVote = 0;
    let ownPart = 0;
    for (const { replica, share } of clients) {
      const times = Array.from(
        { length: groups },
        (_, i) => (i * replicas === replica ? 0 : roundTrip(replica, i * replicas)) + logLatencyOf(i),
      );
      const votes = votesAt(replica, times, participants, workload.keys, replicas);
      slowestVote += share * votes.slowest;
      ownPart += share * votes.ownPart;
    }
    const logMessages = PER_FOLLOWER[log] * (replicas - 1);
    const site = { coordinator: "site" as const, ownPart: Math.min(1, ownPart) };
    const alone = { roundTrip: 0, logLatency: logLatencyOf(0) };
    return {
      participants,
      ...alone,
      slowestVote,
      write,
      logMessages,
      noVotes: Number(settings.noVotes),
      ...site,
    };
  }
  const coordinator = placement.length - 1;
  const toOthers = Array.from(
    { length: groups - 1 },
    (_, i) => roundTrip(coordinator, (i + 1) * replicas) + logLatencyOf(i + 1),
  );
  return {
    participants,
    roundTrip: roundTrip(0, coordinator),
    logLatency: logLatencyOf(0),
    slowestVote: meanMaximum(toOthers, participants - 1),
    write,
    logMessages: PER_FOLLOWER[log] * (replicas - 1),
    noVotes: Number(settings.noVotes),
  };
}

const time = (tex: string, meaning: string) => ({ tex, dimension: "time", min: 0, meaning }) as const;

/**
 * Predicts the latency and message count of two-phase commit over N participants.
 *
 * @example
 * models.twoPhaseCommitLatency({ participants: 3, roundTrip: ms(10), logLatency: ms(1), slowestVote: ms(11), write: ms(1) }).commitLatency; // => 0.023
 * models.twoPhaseCommitLatency({ participants: 3, roundTrip: ms(10), logLatency: 0, slowestVote: ms(10), write: 0 }).messages; // => 8
 */
export const twoPhaseCommitLatency = defineModel({
  id: "twoPhaseCommitLatency",
  title: "Two-phase commit (2PC): latency and messages",
  cites: ["Gray, Lamport 2006, §3", "Lampson, Lomet 1993, §2"],
  assumes: [
    "there is no queueing, and delays and write times are constant (with jitter, the slowest vote takes longer)",
    "a coordinating site requests all votes in parallel, and replies to its client once its decision is durable",
    "with a dedicated coordinator, the client contacts one participant. That participant prepares first and sends its vote with the commit request. It replies to the client when it receives the decision",
    "a transaction with a single participant commits in one phase",
    "no node crashes, and no message is retransmitted",
  ],
  inputs: {
    coordinator: {
      kind: "choice",
      choices: ["one", "site"],
      default: "one",
      tex: "\\mathit{coordinator}",
      meaning:
        'who coordinates: "one" means that a dedicated node coordinates all transactions, and "site" means that each transaction is coordinated by the site where it began',
    },
    ownPart: {
      tex: "\\pi",
      dimension: "one",
      min: 0,
      max: 1,
      default: 1,
      meaning: "fraction of transactions in which the coordinating site is also a participant",
    },
    participants: {
      tex: "N",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e6,
      meaning: "number of participants per transaction",
    },
    roundTrip: time("D_1", "round-trip time between the initiating participant and the coordinator"),
    logLatency: time("C_1", "time to commit an entry in the initiating participant's log"),
    slowestVote: time(
      "V",
      "time for the slowest requested vote, including its round trip and log write; 0 if no votes are requested",
    ),
    write: time("F", "time for the coordinator to persist its decision"),
    logMessages: {
      tex: "m",
      dimension: "one",
      min: 0,
      default: 0,
      meaning: "messages to replicate one log entry, or 0 if logs are not replicated",
    },
    noVotes: {
      tex: "q",
      dimension: "one",
      min: 0,
      max: 1,
      default: 0,
      meaning: "probability that a participant votes no",
    },
  },
  outputs: {
    commitLatency: { tex: "L", dimension: "time", meaning: "time from the client's request until the reply" },
    messages: {
      tex: "M",
      dimension: "one",
      meaning: "messages between the participants and the coordinator until all know the decision",
    },
    messagesInAll: {
      tex: "M_a",
      dimension: "one",
      meaning:
        "total messages, including acknowledgments and the replication of two log entries per participant",
    },
    commitShare: { tex: "p_c", dimension: "one", meaning: "fraction of transactions that commit" },
  },
  functions: {
    begins: {
      tex: "b",
      arguments: ["choice"],
      result: "one",
      meaning:
        "1 if an initiating participant prepares before contacting a dedicated coordinator, or 0 if the transaction's own site is the coordinator",
      compute: (coordinator: string): number => (coordinator === "site" ? 0 : 1),
    },
    spared: {
      tex: "s",
      arguments: ["choice", "one", "one"],
      result: "one",
      meaning:
        "number of messages saved, either because the initiating participant sends its vote with its commit request, or because a coordinating site sends no messages to itself",
      compute: (coordinator: string, ownPart: number, each: number): number =>
        coordinator === "site" ? each * ownPart : 1,
    },
  },
  equations: [
    "commitLatency = participants > 1 ? begins(coordinator) * (logLatency + roundTrip) + slowestVote + write : logLatency",
    "messages = participants > 1 ? 3 * participants - spared(coordinator, ownPart, 3) : 0",
    "messagesInAll = participants > 1 ? 4 * participants - spared(coordinator, ownPart, 4) + 2 * participants * logMessages : logMessages",
    "commitShare = (1 - noVotes) ^ participants",
  ],
  reads: ["two-phase-commit"],
  covers: ["client distance", "unequal links", "disk", "concurrent proposers", "interfering commands"],
  fromSystem: readInputs,
});
