/**
 * Commit latency of a leader that batches without a timer, as etcd, NATS, and RabbitMQ do. Derived for Protolab.
 *
 * A batch stays open for the time X that its first request spends at the CPU, so it holds 1 + λX requests. When it
 * closes, the CPU has the work U that arrived during X, plus the appends to send. The next request arrives after an
 * exponential time. Until then, only votes add work, with utilization ρ. It therefore finds the transient workload of
 * an M/G/1 queue, U − (1 − ρ)/λ + E[e^(−θU)]/θ, where θ is the root of the busy-period equation. That gives the next X.
 *
 * With acknowledged commits, a vote that arrives while no batch is open also makes the leader send notices.
 */
import { majority } from "../../../core/spec/system.ts";
import {
  type Cluster,
  constantWait,
  defineCycleModel,
  fixedPoint,
  shareAt,
  type ValuesOf,
} from "../../flow/cycle-model.ts";
import {
  countInput,
  FLOW_INPUTS,
  leaderInput,
  leaderOf,
  overClients,
  quorumInput,
  readCluster,
  remoteShareOf,
} from "../../flow/flow-inputs.ts";
import {
  bytesOf,
  linkShare,
  receiveTime,
  replyBytes,
  replyTime,
  requestBytes,
  requestShare,
  sendTime,
} from "../../flow/flow-load.ts";
import { one, span } from "../../flow/flow-model.ts";
import { requireModeledOptions } from "../../flow/log-options.ts";
import { allBut } from "../../flow/message-flow.ts";
import { mostSaved, sharingProbability } from "../../flow/shared-packets.ts";
import { residualFraction } from "../../queueing/cluster-wait.ts";
import { LEADER_PROTOCOLS } from "../commit-inputs.ts";
import { type Links, longestTrip, quorumRound } from "../quorums/quorum-round.ts";
import { entryOf } from "./routed-commit-latency.ts";

const WHERE = "naturalBatchLatency";

const OWN = {
  leader: leaderInput(),
  quorum: quorumInput("number of nodes that must store an entry, including the leader"),
  batchMax: countInput("B", 1000, "maximum number of requests in a batch"),
  commitMessages: {
    kind: "choice",
    tex: "c_m",
    choices: ["piggybacked", "acknowledged"],
    default: "piggybacked",
    meaning: "whether commits travel with the next batch, or in an empty append that is acknowledged",
  },
  cores: FLOW_INPUTS.cores,
} as const;
type Own = ValuesOf<typeof OWN>;

/** CPU times in seconds, and utilizations, at a given batch size. */
function workOf(cluster: Cluster, { leader, commitMessages }: Own, batch: number) {
  const { costs, rate, clients, delays } = cluster;
  const followers = allBut(leader, delays.length);
  const links: Links = followers.map((node) => ({ out: delays[leader][node], back: delays[node][leader] }));
  const direct = shareAt(cluster, leader);
  const remote = remoteShareOf(clients);
  const bytes = bytesOf({ operations: batch }, costs);
  const fromClient =
    receiveTime(requestShare(costs, remote) * requestBytes(costs), costs) + (costs.requestMore ?? 0);
  const request = direct * fromClient + (1 - direct) * receiveTime(requestBytes(costs), costs);
  const reply = direct * replyTime(costs) + (1 - direct) * sendTime(replyBytes(costs), costs);
  const append = sendTime(bytes, costs);
  const vote = receiveTime(costs.headerBytes, costs);
  const store = receiveTime(bytes, costs) + sendTime(costs.headerBytes, costs);
  const relay =
    fromClient +
    sendTime(requestBytes(costs), costs) +
    receiveTime(replyBytes(costs), costs) +
    replyTime(costs);
  // A commit is announced only while no batch is open, which is a fraction 1 / batch of the time.
  const notices = commitMessages === "acknowledged" ? 1 / batch : 0;
  const announce = notices === 0 ? 0 : sendTime(costs.headerBytes, costs);
  const notice = notices * (announce + vote);
  const sent = bytes + notices * costs.headerBytes;
  const overLink = 1 - direct * (1 - linkShare(costs, remote));
  const perByte = (rate * links.length * costs.egressPerByte) / batch;
  const busy = perByte * sent + rate * overLink * replyBytes(costs) * costs.egressPerByte;
  const spare = perByte * (mostSaved(bytes, costs) + notices * mostSaved(costs.headerBytes, costs));
  const perConnection = (rate * (1 + notices)) / batch;
  const sharing = sharingProbability({ perConnection, busy, spare, square: (batch * busy ** 2) / rate });
  return {
    links,
    bytes,
    request,
    reply,
    append,
    vote,
    store,
    relay,
    announce,
    notices,
    notice,
    cpu: rate * (request + reply + (links.length * (append + vote + notice)) / batch),
    egress: busy - sharing * spare,
    // Appends and notices are separate jobs, so an arrival finds less of either one left.
    residual: sent > 0 ? (bytes ** 2 + notices * costs.headerBytes ** 2) / sent ** 2 : 1,
    relaying: rate * relay * Math.max(...followers.map((node) => shareAt(cluster, node))),
  };
}

/** Returns the cluster with one core that is as fast as several. Under load, they do the same work. */
function withFastCore(cluster: Cluster, cores: number): Cluster {
  const names = ["cpuReceive", "cpuSend", "cpuPerByte", "requestMore", "replyMore"] as const;
  const faster = names.map((name) => [name, (cluster.costs[name] ?? 0) / cores]);
  return { ...cluster, costs: { ...cluster.costs, ...Object.fromEntries(faster) } };
}

function saturation(stated: Cluster, own: Own): number {
  const { batchMax, cores } = own;
  const cluster = withFastCore(stated, cores);
  const { ingressPerByte, diskPerByte, tcpWindow } = cluster.costs;
  const { cpu, egress, relaying, store, bytes, links } = workOf(cluster, own, batchMax);
  const batches = cluster.rate / batchMax;
  const perByte = Math.max(ingressPerByte, diskPerByte, tcpWindow ? longestTrip(links) / tcpWindow : 0);
  // Only a busy leader's CPU makes batches grow, so the other resources see the actual batch size.
  const batch = cpu < 1 ? Math.min(batchMax, 1 + cluster.rate * openTime(cluster, own)) : batchMax;
  const actual = workOf(cluster, own, batch);
  return Math.max(
    cpu,
    egress,
    actual.egress,
    relaying + Math.max(batches * store, (cluster.rate * (actual.store + actual.notice)) / batch),
    batches * bytes * perByte,
  );
}

/** Returns the mean time X for which a batch stays open. */
function openTime(cluster: Cluster, own: Own): number {
  const { batchMax } = own;
  const { rate } = cluster;
  return fixedPoint((open) => {
    const batch = Math.min(batchMax, 1 + rate * open);
    const { links, request, reply, append, vote, announce, notices, cpu } = workOf(cluster, own, batch);
    if (cpu >= 1) return Number.POSITIVE_INFINITY;
    const votes = (links.length * rate) / batch;
    const job = vote + (batch * reply) / links.length;
    // Votes and acknowledgments of notices keep arriving. A vote causes a notice only if no batch is open.
    const utilization = (time: number): number => votes * (time + notices * vote);
    const exponentAt = (theta: number, time: number): number =>
      votes * (Math.expm1(-theta * time) + notices * Math.expm1(-theta * vote));
    const theta = 1 / fixedPoint((time) => 1 / (rate - exponentAt(1 / time, job + announce)));
    const sends = (links.length * append * (1 + rate * open)) / batch;
    const left = sends + open * (rate * request + utilization(job));
    const exponent = -theta * sends + open * (rate * Math.expm1(-theta * request) + exponentAt(theta, job));
    return request + left - (1 - utilization(job + announce)) / rate + Math.exp(exponent) / theta;
  });
}

/** Returns the mean time to pass a request to the leader and its reply back. `work` is spent at CPUs and in queues. */
function forwardingTime({ clients, costs, delays }: Cluster, leader: number, work: number): number {
  const hop = requestBytes(costs) * costs.egressPerByte;
  return overClients(clients, ({ replica, roundTrip }) => {
    const trip = delays[replica][leader].mean + delays[leader][replica].mean;
    return (
      requestShare(costs, Number(roundTrip !== null)) * hop + (replica === leader ? 0 : trip + hop + work)
    );
  });
}

type Terms = Record<keyof typeof TERMS, number>;

/** Solves the system with fast cores. Each job on a request's path then lacks the rest of its time on one real core. */
function solve(stated: Cluster, own: Own): Terms {
  const { leader, cores } = own;
  const cluster = withFastCore(stated, cores);
  const fast = onOneCore(cluster, own);
  const { request, reply, append, vote, store, relay } = workOf(cluster, own, fast.batch);
  const rest = cores - 1;
  const copies = (own.quorum || majority(cluster.delays.length)) - 1;
  return {
    ...fast,
    forwarding: fast.forwarding + rest * (1 - shareAt(cluster, leader)) * relay,
    batchWait: fast.batchWait + rest * request,
    replication: fast.replication + rest * (copies * append + store + vote),
    replies: fast.replies + (rest * reply * (1 + fast.batch)) / 2,
  };
}

function onOneCore(cluster: Cluster, own: Own): Terms {
  const { leader, quorum, batchMax } = own;
  const { rate, costs, delays, disk, order } = cluster;
  const open = openTime(cluster, own);
  const batch = Math.min(batchMax, 1 + rate * open);
  const {
    links,
    request,
    reply,
    append,
    vote,
    store,
    relay,
    announce,
    notices,
    notice,
    relaying,
    cpu,
    egress,
    residual,
  } = workOf(cluster, own, batch);
  // A request is more likely to join a batch that stays open for longer than the mean.
  const perRequest = workOf(cluster, own, batchMax).cpu / rate;
  const joined = open + (rate * perRequest ** 2) / (1 - (rate * perRequest) ** 2);
  const seen = (open + (batch - 1) * joined) / batch;
  const typical = Math.min(batchMax, 2 + rate * seen - 1 / batch);
  const ownBatch = workOf(cluster, own, typical);
  const arriving = cpu - (rate * links.length * (append + notices * announce)) / batch;
  const untilClosed = (open / batch + seen) / 2;
  const cpuWait = Math.max(0, (open - request + ((batch - 1) * joined * (1 + arriving)) / 2) / batch);
  const transmission = ownBatch.bytes * costs.egressPerByte;
  const linkWait = Math.max(0, constantWait(egress, (residual * egress) / rate) - cpuWait);
  const relayWait = constantWait(relaying, relay / 2) / (1 - (rate * (store + notice)) / batch);
  const slowerIngress =
    (ownBatch.bytes + costs.headerBytes) * Math.max(0, costs.ingressPerByte - costs.egressPerByte);
  const needed = quorum || majority(delays.length);
  const round = quorumRound(links, disk, order === "stream", {
    messageRate: rate / batch,
    arrivalPeak: 1,
    arrivalScv: 1,
    quorum: needed,
    slotWaits: [],
    recordBytes: ownBatch.bytes,
    send: ownBatch.append,
    inOrderAnswers: true,
    transmission,
    overhead: linkWait + ownBatch.store + relayWait + costs.headerBytes * costs.egressPerByte + slowerIngress,
    tcp: { splitBytes: costs.splitBytes ?? 0, tcpWindow: 0, egressQueue: linkWait },
  });
  const voted = round.times.reduce((sum, time, i) => sum + time * round.weights[i], 0);
  const earlier = round.votes
    .slice(0, Math.max(0, needed - 2))
    .reduce((sum, time) => sum + residualFraction(round.votes[needed - 2] - time, vote, cpu, cpuWait), 0);
  // Votes that return while the leader is still sending wait for it, and then for each other.
  const counted = Math.max(
    voted + cpuWait + (1 + earlier) * vote,
    links.length * ownBatch.append + (needed - 1) * vote,
  );
  return {
    batch,
    cpuUtilisation: cpu,
    egressUtilisation: egress,
    forwarding: forwardingTime(cluster, leader, relay + 2 * relayWait + linkWait),
    batchWait: untilClosed + seen * arriving + (1 - 1 / batch) * request,
    replication: counted,
    replies: (reply * (1 + typical + round.companions * batch)) / 2,
  };
}

const TERMS = {
  batch: one("m", "mean number of requests per batch"),
  cpuUtilisation: one("\\rho_c", "CPU utilization of the leader"),
  egressUtilisation: one("\\rho_x", "egress link utilization of the leader"),
  forwarding: span("T_f", "mean time to pass a request to the leader and its reply back"),
  batchWait: span("W_b", "mean time at the leader until it starts to send the request's batch"),
  replication: span("T_q", "mean time from then until the leader has handled the deciding vote"),
  replies: span("T_r", "mean time to send the replies up to the request's own"),
} as const;

/**
 * Predicts the latency and batch size of a leader that batches the requests that are queued at its CPU.
 *
 * @example
 * models.naturalBatchLatency({ oneWay: Array(4).fill(Array(4).fill("10 ms")), clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1, leader: 1 }).commitLatency.toFixed(3); // => "0.040"
 */
export const naturalBatchLatency = defineCycleModel({
  id: WHERE,
  title: "Commit latency of a stable leader whose batches grow with the load",
  cites: ["Bailey 1954 (bulk service)", "Ongaro 2014, §6.2 (forwarding)"],
  assumes: [
    "every batch stays open for the mean time, and votes reach the leader as a Poisson process",
    "several cores queue like one that is as fast as all of them",
  ],
  covers: [
    "forwarding",
    "unequal links",
    "ingress bandwidth",
    "jitter",
    "cost of requests",
    "batching",
    "batches of a busy leader",
    "acknowledged commits",
  ],
  own: OWN,
  terms: TERMS,
  latency: "forwarding + batchWait + replication + replies",
  saturation,
  solve,
  requires: ["leader < size(oneWay)", "quorum <= size(oneWay)", "batchMax > 1"],
  loads: ["cpuUtilisation", "egressUtilisation"],
  reads: LEADER_PROTOCOLS,
  fromSystem(system, workload) {
    const { settings } = system;
    const entry = entryOf(WHERE, system);
    const commitMessages =
      settings.commitMessages === "acknowledged" ? ("acknowledged" as const) : ("piggybacked" as const);
    requireModeledOptions(WHERE, system);
    if (workload.reads > 0) requireModeledOptions(WHERE, system, { reads: "log" });
    return {
      ...readCluster(WHERE, entry, system, workload),
      leader: leaderOf(system),
      quorum: Number(settings.quorum),
      commitMessages,
      batchMax: Number(settings.batchMax),
    };
  },
});
