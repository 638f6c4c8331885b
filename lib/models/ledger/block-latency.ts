/**
 * Request latency of BFT protocols with rotating leaders. A node broadcasts each request that it receives, and a
 * leader's block carries the requests that arrived since the previous block.
 */

import { mean } from "simple-statistics";
import {
  type Cluster,
  constantWait,
  defineCycleModel,
  fixedPoint,
  shareAt,
  type ValuesOf,
} from "../flow/cycle-model.ts";
import { countInput, overClients, timeInput } from "../flow/flow-inputs.ts";
import { receiveTime, replyTime, requestBytes, sendTime } from "../flow/flow-load.ts";
import { span } from "../flow/flow-model.ts";
import { requireModeledOptions } from "../flow/log-options.ts";
import { isSplit } from "../flow/tcp-delays.ts";
import { checkLinkBudget } from "../solver-budget.ts";
import { quorumOf } from "./byzantine-costs.ts";
import {
  REPLIES,
  REPLY_WAIT,
  type ReplyingCluster,
  repliedAt,
  repliesTime,
  replying,
  replyWait,
} from "./client-replies.ts";
import { readSignedInputs, SIGNATURES, SIGNED_BYTES } from "./signed-messages.ts";

/** Returns when a broadcast has been received by node `to`, if no other messages are queued. */
export function broadcastTime({ costs, delays }: Cluster, from: number, to: number, bytes: number): number {
  if (from === to) return 0;
  const position = to < from ? to + 1 : to;
  const send = sendTime(bytes, costs);
  const transmit = bytes * costs.egressPerByte;
  const copies = isSplit(bytes, costs.splitBytes ?? 0) ? delays.length - 1 : position;
  const flights = costs.tcpWindow ? Math.ceil(bytes / costs.tcpWindow) - 1 : 0;
  const left = Math.max(
    send + copies * transmit,
    position * send + transmit,
    flights * (delays[from][to].mean + delays[to][from].mean),
  );
  return left + delays[from][to].mean + receiveTime(bytes, costs);
}

export const writeTime = ({ disk }: Cluster, bytes: number): number =>
  disk === null ? 0 : disk.fsync.mean + bytes * disk.perByte;

/** Returns when `node` has verified a quorum of votes, one at a time. Its own vote needs no verification. */
export function quorumTime(arrivals: readonly number[], node: number, verifyTime: number): number {
  return [...arrivals.keys()]
    .sort((a, b) => arrivals[a] - arrivals[b])
    .slice(0, quorumOf(arrivals.length))
    .reduce((free, voter) => Math.max(free, arrivals[voter]) + (voter === node ? 0 : verifyTime), 0);
}

/** Returns the utilizations that requests cause at a node, and the mean wait behind their broadcasts. */
function loadAt(cluster: ReplyingCluster, node: number): Record<"cpu" | "gossip" | "link" | "wait", number> {
  const { costs, delays, rate } = cluster;
  const peers = delays.length - 1;
  const bytes = requestBytes(costs);
  const own = rate * shareAt(cluster, node);
  const sends = peers * sendTime(bytes, costs);
  const transmits = peers * bytes * costs.egressPerByte;
  const cpu =
    rate * receiveTime(bytes, costs) + own * sends + rate * repliedAt(cluster, node) * replyTime(costs);
  const gossip = own * transmits;
  const toOthers = rate * repliedAt(cluster, node) - own;
  const replies = toOthers * Math.max(0, costs.headerBytes - SIGNED_BYTES) * costs.egressPerByte;
  const link = gossip + replies + (rate * peers * costs.payload * costs.egressPerByte) / delays.length;
  return {
    cpu,
    gossip,
    link,
    wait: Math.max(constantWait(gossip, transmits), constantWait(cpu, sends) * shareAt(cluster, node)),
  };
}

/** Returns the highest utilization of a CPU or link, or of the block limit if a full block takes `interval`. */
function saturationAt(cluster: ReplyingCluster, blockLimit: number, interval: () => number): number {
  const busiest = Math.max(
    ...cluster.delays.map((_, node) => loadAt(cluster, node)).flatMap(({ cpu, link }) => [cpu, link]),
  );
  return busiest >= 1 ? busiest : Math.max(busiest, (cluster.rate * interval()) / blockLimit);
}

/** Averages a value over all leaders and over the nodes that receive requests. */
const overPairs = ({ clients, delays }: Cluster, of: (leader: number, contact: number) => number): number =>
  overClients(clients, ({ replica }) => mean(delays.map((_, leader) => of(leader, replica))));

/** Returns the mean time until a request reaches the leader. Its broadcast may wait behind its node's own block. */
function gossipTime(cluster: ReplyingCluster, interval: number, blockBytes: number): number {
  const { costs, delays } = cluster;
  const block = (delays.length - 1) * blockBytes * costs.egressPerByte;
  return (
    costs.cpuReceive +
    overPairs(cluster, (leader, contact) => {
      const { wait, gossip, link } = loadAt(cluster, contact);
      const behindBlock = block ** 2 / (2 * delays.length * interval);
      // Requests and blocks share one M/G/1 queue.
      const queued = (wait * (1 - gossip) + behindBlock) / (1 - link);
      return leader === contact ? 0 : queued + broadcastTime(cluster, contact, leader, requestBytes(costs));
    })
  );
}

export const BLOCKS = {
  ...SIGNATURES,
  ...REPLIES,
  blockLimit: countInput("B", 10_000, "maximum number of requests in a block"),
} as const;
const TERMS = {
  gossip: span("T_g", "mean time until a request reaches the leader"),
  blockWait: span("W_b", "mean wait for the next proposal"),
  ...REPLY_WAIT,
} as const;
const COMMON = {
  covers: ["unequal links"],
  ignores: ["headers"],
  assumes: [
    "every link and disk has its mean delay, every block has the mean size, and leaders rotate in node order",
  ],
  requires: [],
  afterReply: "replyWait",
} as const;

const HOTSTUFF = {
  ...BLOCKS,
  chain: countInput("k", 3, "number of consecutive views needed to commit a block"),
  blockInterval: timeInput("T_0", "time that a leader waits before it proposes"),
} as const;

/**
 * Returns the mean duration of a view with `size` requests, the time until a client's node has its proposal, and the
 * further wait for other nodes' replies.
 */
function viewOf(
  cluster: ReplyingCluster,
  { signTime, verifyTime, blockInterval }: ValuesOf<typeof HOTSTUFF>,
  size: number,
): Record<"duration" | "received" | "bytes", number> & { replyWait(): number } {
  const { costs, delays } = cluster;
  const signatures = 1 + quorumOf(delays.length);
  const bytes = costs.headerBytes + signatures * SIGNED_BYTES + size * costs.payload;
  const waits = delays.map((_, node) => loadAt(cluster, node).wait);
  const verified = (leader: number, node: number): number =>
    signTime +
    (leader === node
      ? 0
      : waits[leader] + broadcastTime(cluster, leader, node, bytes) + signatures * verifyTime);
  const durations = delays.map((_, leader) => {
    const next = (leader + 1) % delays.length;
    const votes = delays.map((row, voter) => {
      const signed =
        verified(leader, voter) +
        size * repliedAt(cluster, voter) * replyTime(costs) +
        writeTime(cluster, bytes) +
        signTime;
      if (voter === next) return signed;
      // The leader's vote follows its block on the link.
      const free = voter === leader ? (delays.length - 1) * bytes * costs.egressPerByte : 0;
      return (
        Math.max(signed, free) +
        waits[voter] +
        costs.cpuSend +
        costs.headerBytes * costs.egressPerByte +
        row[next].mean
      );
    });
    const replies = size * repliedAt(cluster, next) * replyTime(costs);
    return Math.max(verified(leader, next), quorumTime(votes, next, costs.cpuReceive + verifyTime)) + replies;
  });
  return {
    duration: blockInterval + mean(durations),
    received: overPairs(cluster, verified),
    bytes,
    replyWait: () =>
      mean(
        delays.map((_, leader) =>
          replyWait(
            cluster,
            delays.map((_, node) => verified(leader, node)),
          ),
        ),
      ),
  };
}

/**
 * Predicts the request latency of chained HotStuff under load.
 *
 * @example
 * models.hotstuffLatency({ oneWay: Array(4).fill(Array(4).fill("10 ms")), clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1 }).viewTime.toFixed(3); // => "0.020"
 */
export const hotstuffLatency = defineCycleModel({
  ...COMMON,
  id: "hotstuffLatency",
  // A request's own broadcast delays the proposals and votes of its node by more than the mean waits do.
  ignores: ["headers", "egress bandwidth", "framing", "cpu"],
  title: "Request latency of HotStuff",
  cites: ["Yin et al. 2019, §5"],
  own: HOTSTUFF,
  terms: {
    ...TERMS,
    viewTime: span("V", "mean duration of the views that commit a request's block"),
    delivery: span("T_d", "mean time from the last certificate until the client's node replies"),
  },
  latency: "gossip + blockWait + chain * viewTime + delivery",
  saturation(given, own) {
    const cluster = replying(given, own);
    return saturationAt(cluster, own.blockLimit, () => viewOf(cluster, own, own.blockLimit).duration);
  },
  solve(given, own) {
    const cluster = replying(given, own);
    const { rate } = cluster;
    const interval = fixedPoint(
      (time) => viewOf(cluster, own, Math.min(own.blockLimit, rate * time)).duration,
    );
    const size = rate * interval;
    const view = viewOf(cluster, own, size);
    // The chain pauses after chain + 1 views without a request, so a busy period is a wait for such a run.
    const views = Math.expm1((own.chain + 1) * size) / -Math.expm1(-size);
    const busy = 1 - 1 / (1 + size * views);
    // Views vary with their Poisson block sizes, and a request is more likely to arrive during a long one. Its block
    // is then larger too, and each later view inherits the fraction `growth` of the excess.
    const perRequest = viewOf(cluster, own, size + 1).duration - interval;
    const growth = Math.min(rate * perRequest, 1 - 1 / own.blockLimit);
    const bias = (growth * perRequest) / (1 - growth ** 2);
    const excess = ((perRequest + growth * bias) * (1 - growth ** own.chain)) / (1 - growth);
    // A request waits for its node to verify proposals, and misses a block if it arrives behind the votes.
    const quorum = quorumOf(cluster.delays.length);
    const perView = (1 + quorum) * own.verifyTime + 2 * repliesTime(cluster, size);
    const verifying = perView ** 2 / (2 * interval) + (quorum - 1) * own.verifyTime;
    return {
      gossip: gossipTime(cluster, interval, view.bytes) + busy * verifying,
      blockWait: (busy * (interval + bias)) / 2,
      viewTime: interval + excess / own.chain,
      delivery: view.received + repliesTime(cluster, size),
      replyWait: view.replyWait(),
    };
  },
  reads: ["hotstuff"],
  fromSystem(system, workload) {
    const { chain, blockInterval, blockLimit } = system.settings;
    const given = readSignedInputs("hotstuffLatency", "hotstuff", system, workload);
    requireModeledOptions("hotstuffLatency", system, { spread: "leader", batchDelay: 0, noDelay: true });
    return {
      ...given,
      chain: Number(chain),
      blockInterval: Number(blockInterval),
      blockLimit: Number(blockLimit),
    };
  },
});

const TENDERMINT = {
  ...BLOCKS,
  commitWait: timeInput("T_0", "time that a node waits after a decision before it starts the next height", 1),
  checkTime: timeInput("t_c", "CPU time to check one request of a proposed block"),
} as const;

/**
 * Returns the mean block interval with `size` requests, the time from a proposal until a client's node decides, and the
 * further wait for other nodes' replies.
 */
function heightOf(
  cluster: ReplyingCluster,
  { signTime, verifyTime, checkTime, commitWait }: ValuesOf<typeof TENDERMINT>,
  size: number,
): Record<"duration" | "decided" | "bytes", number> & { replyWait(): number } {
  const { costs, delays } = cluster;
  const bytes = costs.headerBytes + size * costs.payload;
  const sign = signTime + writeTime(cluster, costs.headerBytes);
  const decisions = delays.map((_, leader) => {
    const proposed = delays.map(
      (_, node) => sign + broadcastTime(cluster, leader, node, bytes) + verifyTime + size * checkTime,
    );
    // The leader's votes follow its block on the link.
    const free = (delays.length - 1) * bytes * costs.egressPerByte;
    const phase = (ready: readonly number[]): number[] =>
      ready.map((own, node) => {
        const votes = ready.map(
          (time, voter) =>
            Math.max(time + sign, voter === leader && voter !== node ? free : 0) +
            broadcastTime(cluster, voter, node, costs.headerBytes),
        );
        return Math.max(own, quorumTime(votes, node, verifyTime));
      });
    return phase(phase(proposed));
  });
  const untilNext = decisions.map((times, leader) => times[(leader + 1) % delays.length]);
  return {
    duration: commitWait + mean(untilNext),
    decided: overPairs(cluster, (leader, node) => decisions[leader][node]),
    replyWait: () => mean(decisions.map((times) => replyWait(cluster, times))),
    bytes,
  };
}

/**
 * Predicts the request latency of Tendermint under load.
 *
 * @example
 * models.tendermintLatency({ oneWay: Array(4).fill(Array(4).fill("10 ms")), clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1 }).decision.toFixed(3); // => "0.030"
 */
export const tendermintLatency = defineCycleModel({
  ...COMMON,
  id: "tendermintLatency",
  title: "Request latency of Tendermint",
  cites: ["Buchman, Kwon, Milosevic 2018, Algorithm 1"],
  own: TENDERMINT,
  terms: { ...TERMS, decision: span("T_d", "mean time from the proposal until the client's node replies") },
  latency: "gossip + blockWait + decision",
  saturation(given, own) {
    const cluster = replying(given, own);
    return saturationAt(cluster, own.blockLimit, () => heightOf(cluster, own, own.blockLimit).duration);
  },
  solve(given, own) {
    const cluster = replying(given, own);
    checkLinkBudget("tendermintLatency", cluster.delays.length);
    const { rate } = cluster;
    const interval = fixedPoint(
      (time) => heightOf(cluster, own, Math.min(own.blockLimit, rate * time)).duration,
    );
    const size = rate * interval;
    const height = heightOf(cluster, own, size + 1);
    return {
      gossip: gossipTime(cluster, interval, height.bytes),
      // Without requests, no height starts.
      blockWait: ((size / (size + Math.exp(-size))) * interval) / 2,
      decision: height.decided + repliesTime(cluster, size),
      replyWait: height.replyWait(),
    };
  },
  reads: ["tendermint"],
  fromSystem: (system, workload) => ({
    ...readSignedInputs("tendermintLatency", "tendermint", system, workload),
    commitWait: Number(system.settings.commitWait),
    checkTime: Number(system.settings.checkTime),
    blockLimit: Number(system.settings.blockLimit),
  }),
});
