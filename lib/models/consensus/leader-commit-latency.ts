/**
 * The full model of commit latency for a stable leader (Multi-Paxos, Flexible Paxos, Raft) under open-loop
 * load.
 *
 * Latency is decomposed into wait + service + quorum round trip, as in Ailijiang, Charapko, and Demirbas,
 * "Dissecting the Performance of Strongly-Consistent Replication Protocols" (SIGMOD 2019), §3. Here every
 * resource on the path is modeled separately.
 *
 * When queues with constant service times are in series, only the slowest adds delay (Friedman, "Reduction
 * methods for tandem queuing systems", Operations Research 13(1), 1965). The egress link therefore adds only
 * the amount by which its wait exceeds that of the queues before it.
 *
 * Waits behind other operations are taken at their steady-state means. Waits that an operation causes for
 * itself, through its own appends and votes, are counted separately because they remain even at zero load.
 */

import { defineModel } from "../../formula/model.ts";
import { ANY_QUANTILE, PROBABILITY } from "../queueing/queue-symbols.ts";
import { ANY_OPERATIONS, FLOW_FEATURES } from "../readers/coverage.ts";
import { COMMIT_FUNCTIONS } from "./commit-functions.ts";
import { LEADER_PROTOCOLS, readCommitInputs } from "./commit-inputs.ts";
import { COMMIT_INPUTS, COMMIT_OUTPUTS, COMMIT_SYMBOLS } from "./commit-symbols.ts";

/**
 * Predicts the commit latency, client latency, and latency breakdown of a cluster with a stable leader.
 *
 * @example
 * models.leaderCommitLatency({ links: [10, 20, 30, 40].map((rtt) => ({ out: ms(rtt / 2), back: ms(rtt / 2) })), arrivalRate: 1 }).commitLatency; // => 0.02
 */
export const leaderCommitLatency = defineModel({
  id: "leaderCommitLatency",
  title: "Commit latency of a stable leader",
  cites: [
    "Ailijiang, Charapko, Demirbas 2019, §3",
    "Friedman 1965 (tandem of constant stations)",
    "Bailey 1954 (bulk service: group commit)",
    "Lamport 2001, §3; Ongaro and Ousterhout 2014, §5.3 (the protocols)",
  ],
  assumes: [
    "one stable leader, no faults, steady state, open-loop arrivals",
    "the wait at each resource is replaced by its mean and is independent of the other waits",
    "when the same operations pass through several queues in series, only the slowest adds delay",
    "votes are independent given the load, except that disks with a constant write time write in lockstep",
    "arrivals at links and at followers' disks are Poisson; votes leave a disk in bursts, and different followers' bursts do not coincide",
    "without batching, each operation has its own message; with batching, all messages are treated as identical",
  ],
  covers: [...FLOW_FEATURES, ...ANY_OPERATIONS, "non-Poisson arrivals", "requests timed by replies"],
  inputs: { ...COMMIT_INPUTS, probability: PROBABILITY },
  between: COMMIT_SYMBOLS,
  outputs: { ...COMMIT_OUTPUTS, ...ANY_QUANTILE },
  functions: COMMIT_FUNCTIONS,
  equations: [
    // Sizes and costs of one operation.
    "followers = count(links)",
    "needed = quorum > 0 ? quorum : floor((followers + 1) / 2) + 1",
    "messageRate = arrivalRate / batch",
    "requestBytes = payload + headerBytes",
    "copyBytes = batch * payload + headerBytes",
    "transmission = copyBytes * egressPerByte",
    "headerTransmission = headerBytes * egressPerByte",
    "replyTransmission = (headerBytes + replyPayload) * egressPerByte",
    "replyShare = max(remoteShare, valuesOnLink)",
    "requestShare = max(remoteShare, writesOnLink)",
    "sendCopy = cpuSend + copyBytes * cpuPerByte",
    "sendHeader = cpuSend + headerBytes * cpuPerByte",
    "sendReply = cpuSend + (headerBytes + replyPayload) * cpuPerByte",
    "takeInRequest = cpuReceive + requestMore + requestShare * requestBytes * cpuPerByte",
    "takeInCopy = cpuReceive + copyBytes * cpuPerByte",
    "takeInVote = cpuReceive + headerBytes * cpuPerByte",
    // Utilization of each resource.
    "requestWork = batch * takeInRequest + followers * sendCopy",
    "cpuWork = requestWork + followers * takeInVote + batch * sendReply",
    "cpuUtilisation = messageRate * cpuWork / cores",
    "copiesWork = followers * transmission",
    "egressUtilisation = messageRate * copiesWork + arrivalRate * replyShare * replyTransmission",
    "requestIngress = requestBytes * ingressPerByte",
    "ingressUtilisation = arrivalRate * requestShare * requestIngress + messageRate * followers * headerBytes * ingressPerByte",
    "windowUtilization = tcpWindow > 0 ? messageRate * copyBytes * longestTrip(links) / tcpWindow : 0",
    "leaderUtilisation = max(cpuUtilisation, egressUtilisation, ingressUtilisation, windowUtilization)",
    "followerCpu = takeInCopy + sendHeader",
    "followerUtilisation = messageRate * max(followerCpu / cores, copyBytes * ingressPerByte, headerTransmission, copyBytes * diskPerByte(storage))",
    // Waits before the appends leave the leader.
    "sizeScv = copyBytes > 0 ? (payloadScv / batch + batchScv) * (batch * payload / copyBytes)^2 : 0",
    "requestVariance = batch * cpuReceiveScv * cpuReceive^2 + followers * cpuSendScv * cpuSend^2 + sizeScv * (followers * copyBytes * cpuPerByte)^2",
    "egressAlone = stationWait(waiting, messageRate, copiesWork, copiesWork^2 * (1 + sizeScv), arrivalScv, 1, arrivalPeak)",
    "requestCpuAlone = stationWait(waiting, messageRate, requestWork, requestWork^2 + requestVariance, arrivalScv, cores, arrivalPeak)",
    "requestScv = requestBytes > 0 ? payloadScv * (payload / requestBytes)^2 : 0",
    "ingressAlone = stationWait(waiting, arrivalRate * requestShare, requestIngress, requestIngress^2 * (1 + requestScv), arrivalScv, 1, arrivalPeak)",
    "egressQueue = max(0, egressAlone - max(ingressAlone, requestCpuAlone))",
    // The quorum round, from receiving the request until the deciding vote reaches the leader's CPU.
    "followerSquare = followerCpu^2 + cpuReceiveScv * cpuReceive^2 + cpuSendScv * cpuSend^2 + sizeScv * (copyBytes * cpuPerByte)^2",
    "followerQueue = stationWait(waiting, messageRate, followerCpu, followerSquare, arrivalScv, cores, arrivalPeak)",
    "followerIngress = (copyBytes + headerBytes) * max(0, ingressPerByte - egressPerByte)",
    "overhead = egressQueue + followerIngress + followerCpu + followerQueue + headerTransmission + ingressAlone",
    "round = quorumRound(links, storage, slotWaits, order, answers, messageRate, needed, copyBytes, sendCopy, transmission, overhead, arrivalScv, arrivalPeak, splitBytes, tcpWindow, egressQueue, inFlight)",
    "byFollower = deciderIsFollower(round)",
    "copies = deciderCopies(round)",
    // Waits at the leader's CPU, as seen by an arriving request or vote.
    "voteVariance = cpuReceiveScv * cpuReceive^2",
    "cpuWaits = leaderCpu(round, waiting, messageRate, takeInRequest, requestWork, requestVariance, takeInVote, voteVariance, batch * sendReply, arrivalScv, cores, arrivalPeak)",
    // One disk write releases many votes. They arrive in a burst, spaced out by the slowest resource.
    "together = companions(round)",
    "spacing = max(sendHeader, headerTransmission)",
    "voteJob = (takeInVote + byFollower * batch * sendReply / max(1, followers)) / cores",
    "rateOn = messageRate * arrivalPeak",
    // Rate at which the leader's CPU drains a burst of votes from one follower. Other work keeps arriving,
    // which slows the draining. However, that follower sends no more votes until its next disk write ends.
    // The model therefore adds back half of the CPU time that the follower's votes normally take.
    "wear = 1 - min(0.999, cpuUtilisation * arrivalPeak) + rateOn * voteJob / 2",
    "pileUp = together * max(0, voteJob - wear * spacing)",
    "burst = (together * spacing + pileUp) / 2",
    "burstOwn = together * batch * sendReply / cores / 2",
    "pile = followers * rateOn * voteJob * pileUp / (2 * wear)",
    "cpuQueue = cpuWaitOfOthers(cpuWaits) + pile",
    // Components of the client latency.
    "clientPropagation = clientRoundTrip",
    "ingress = requestShare * (requestIngress + ingressAlone) + byFollower * (followerIngress + ingressAlone)",
    "cpuWait = (1 + decisions(round)) * cpuQueue + byFollower * (followerQueue + burst) + (1 - byFollower) * burstOwn + cpuWaitOwn(cpuWaits)",
    "cpu = takeInRequest + copies * sendCopy + ownSends(round) + byFollower * (followerCpu + takeInVote) + sendReply * (1 + batch) / 2",
    "replyQueue = copyBytes > splitBytes ? (headerBytes + replyPayload < splitBytes ? 0 : egressQueue) : egressQueue",
    // The values that clients read lengthen the queue at the link. An operation meets them once.
    "valueWork = batch * replyShare * replyPayload * egressPerByte",
    "valueQueue = max(0, stationWait(waiting, messageRate, copiesWork + valueWork, copiesWork^2 * (1 + sizeScv) + valueWork * (batch * replyPayload + payload) * egressPerByte, arrivalScv, 1, arrivalPeak) - egressAlone)",
    "replyEgress = replyShare * (replyQueue + replyTransmission) + valueQueue",
    "egressWait = byFollower * egressQueue + (copies - byFollower) * max(0, transmission - sendCopy) + tcpWait(round) + replyShare * replyQueue + valueQueue",
    "egressTransmission = byFollower * (transmission + headerTransmission) + replyShare * replyTransmission",
    "propagation = nearestPropagation(round)",
    "quorumWait = decidingPropagation(round) - propagation",
    "diskWait = decidingDiskWait(round)",
    "disk = decidingDisk(round)",
    "diskUtilisation = diskBusy(round)",
    "batchWait = gatherWait + slotWait(round) + orderWait(round)",
    "clientLatency = clientPropagation + ingress + cpuWait + cpu + egressWait + egressTransmission + propagation + quorumWait + diskWait + disk + batchWait",
    "commitLatency = clientLatency - clientPropagation - replyEgress",
    // The wait behind bursts of votes varies little, so it only shifts the mean of the latency distribution
    // and does not change its shape.
    "law = commitLaw(round, commitLatency, cpuWaitOfOthers(cpuWaits), cpuUtilisation, cpuWork / (1 + followers), egressQueue + requestShare * ingressAlone, egressUtilisation, copiesWork, gatherWait, gatherLongest)",
    "commitLatencyP50 = quantile(law, 0.5)",
    "commitLatencyP99 = quantile(law, 0.99)",
    "clientLatencyP50 = spreadQuantile(law, clientTrips, clientRoundTrip, 0.5) + clientPropagation + replyEgress",
    "clientLatencyP99 = spreadQuantile(law, clientTrips, clientRoundTrip, 0.99) + clientPropagation + replyEgress",
    "commitLatencyQuantile = quantile(law, probability)",
    "clientLatencyQuantile = spreadQuantile(law, clientTrips, clientRoundTrip, probability) + clientPropagation + replyEgress",
  ],
  requires: ["quorum <= count(links) + 1"],
  stable: [
    "cpuUtilisation < 1",
    "egressUtilisation < 1",
    "ingressUtilisation < 1",
    "followerUtilisation < 1",
    "windowUtilization < 1",
  ],
  loads: ["leaderUtilisation", "followerUtilisation"],
  reads: LEADER_PROTOCOLS,
  fromSystem: readCommitInputs,
});
