/** Request latency of DAG-based BFT protocols, in which every node broadcasts the requests of its own clients. */

import { DomainError } from "../../core/errors.ts";
import { gather } from "../../core/math/gathering.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { ETHERNET } from "../../core/spec/tcp.ts";
import { defineCycleModel, shareAt } from "../flow/cycle-model.ts";
import { countInput, overClients, timeInput } from "../flow/flow-inputs.ts";
import { replyTime } from "../flow/flow-load.ts";
import { span } from "../flow/flow-model.ts";
import { requireThat } from "../readers/settings.ts";
import { checkLinkBudget } from "../solver-budget.ts";
import { BLOCKS, broadcastTime, quorumTime, writeTime } from "./block-latency.ts";
import { orderTime, type Rule, roundTime } from "./certificate-graph.ts";
import { certifiedRounds } from "./certified-rounds.ts";
import {
  REPLIES,
  REPLY_WAIT,
  type ReplyingCluster,
  repliedAt,
  repliesTime,
  replying,
  replyWait,
} from "./client-replies.ts";
import { DIGEST_BYTES, readSignedInputs } from "./signed-messages.ts";

/** The models charge the costs of a message in an idle system. They lack the queues that lengthen the rounds. */
const COMMON = {
  requires: [],
  afterReply: "replyWait",
  ignores: ["headers", "egress bandwidth", "framing", "cpu", "disk bandwidth"],
} as const;
/** Round trips of a header, a vote, and a certificate, if Nagle's algorithm holds each back for one round trip. */
const HELD_ROUND = 3 * 1.5;
/** Fraction of a round of Narwhal from which its signatures delay requests by more than a few percent. */
const MAX_SIGNING = 0.25;
const MEAN_DELAYS = "every link and disk has its mean delay";

/** Returns the highest utilization of any node's CPU, link, or disk, or of a limit that takes `perRequest` seconds. */
function busiestNode(cluster: ReplyingCluster, perRequest = 0): number {
  const { costs, delays, rate } = cluster;
  const sent = (delays.length - 1) * costs.payload;
  const share = Math.max(...delays.map((_, node) => shareAt(cluster, node)));
  const replied = Math.max(...delays.map((_, node) => repliedAt(cluster, node)));
  const cpu = share * (costs.cpuReceive + sent * costs.cpuPerByte) + replied * replyTime(costs);
  // Every node stores every request.
  const stored = costs.payload * costs.diskPerByte;
  return rate * Math.max(stored, cpu, share * Math.max(sent * costs.egressPerByte, perRequest));
}

const MYSTICETI = {
  ...BLOCKS,
  leaders: countInput("\\ell", 2, "number of leaders per round"),
  roundDelay: timeInput("T_0", "minimum time between a node's blocks", 0.05),
} as const;

/**
 * Predicts the request latency of Mysticeti. A request waits half a round for its block. A leader's block commits with
 * a quorum of the blocks two rounds later, and any other block takes one round more.
 *
 * @example
 * models.mysticetiLatency({ oneWay: Array(4).fill(Array(4).fill("10 ms")), clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1 }).commitLatency.toFixed(3); // => "0.160"
 */
export const mysticetiLatency = defineCycleModel({
  ...COMMON,
  id: "mysticetiLatency",
  covers: ["unequal links"],
  title: "Request latency of Mysticeti",
  cites: ["Babel et al. 2023 (Mysticeti-C)"],
  assumes: [MEAN_DELAYS, "every block arrives within roundDelay, which therefore paces the rounds"],
  own: MYSTICETI,
  terms: {
    delivery: span("T_d", "mean time from the start of the deciding round until the client's node replies"),
    ...REPLY_WAIT,
  },
  latency: "(3.5 - leaders / size(oneWay)) * roundDelay + delivery",
  requires: ["leaders <= size(oneWay)"],
  saturation: (cluster, own) => busiestNode(replying(cluster, own), own.roundDelay / own.blockLimit),
  solve(given, own) {
    const { signTime, verifyTime, roundDelay } = own;
    const cluster = replying(given, own);
    const { costs, delays, rate, clients } = cluster;
    const arrivals = delays.map((_, node) =>
      delays.map((_, author) => {
        const bytes = costs.headerBytes + rate * roundDelay * shareAt(cluster, author) * costs.payload;
        return signTime + writeTime(cluster, bytes) + broadcastTime(cluster, author, node, bytes);
      }),
    );
    if (arrivals.flat().some((time) => time > roundDelay))
      throw new DomainError(
        "mysticetiLatency: some blocks take longer than roundDelay to arrive, which the model does not cover",
      );
    const commits = arrivals.map((blocks, node) => quorumTime(blocks, node, verifyTime));
    return {
      delivery:
        overClients(clients, ({ replica }) => commits[replica]) + repliesTime(cluster, rate * roundDelay),
      replyWait: replyWait(cluster, commits),
    };
  },
  reads: ["mysticeti"],
  fromSystem: (system, workload) => ({
    ...readSignedInputs("mysticetiLatency", "mysticeti", system, workload),
    leaders: Number(system.settings.leaders),
    roundDelay: Number(system.settings.roundDelay),
    blockLimit: Number(system.settings.blockLimit),
  }),
});

const size = (tex: string, fallback: number, meaning: string) =>
  ({ tex, dimension: "size", min: 0, default: fallback, meaning }) as const;

/**
 * Returns the mean time for which Nagle's algorithm holds the tail of a batch, if batches leave every `interval`
 * seconds. A connection sends one partial packet per round trip, so the wait for the next one is uniform. It ends
 * early once later batches fill the packet.
 */
function heldTail(roundTrip: number, interval: number, bytes: number): number {
  if (interval >= roundTrip) return 0;
  const longest = Math.min(roundTrip, interval * Math.max(1, ETHERNET.payload / bytes / 2));
  return longest - longest ** 2 / (2 * roundTrip);
}

/**
 * Predicts the request latency of Narwhal with Tusk or Bullshark. The ordering time is that of `certifiedRounds`.
 *
 * @example
 * models.narwhalLatency({ oneWay: Array(4).fill(Array(4).fill("10 ms")), clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 5 }).batchWait.toFixed(2); // => "0.15"
 */
export const narwhalLatency = defineCycleModel({
  ...COMMON,
  id: "narwhalLatency",
  covers: ["batch delay"],
  title: "Request latency of Narwhal",
  cites: certifiedRounds.cites,
  assumes: [
    MEAN_DELAYS,
    "batches and headers are independent in time, and ordering takes only propagation delays",
    "all nodes order a header at the same time",
    "headers, votes, and certificates never wait behind batches, which have their own connections",
    "no certificate arrives too late for the next round, as those of a distant node can",
    "no node fills its header before the others propose theirs, which costs its requests up to a round",
  ],
  own: {
    ...REPLIES,
    rule: certifiedRounds.inputs.rule,
    batchSize: size("S_b", 500_000, "size at which a batch is sent"),
    batchDelay: timeInput("T_b", "time after which a batch is sent even if it is not full", 0.2),
    headerSize: size("S_h", 1000, "size of the batch digests that fill a header"),
    headerDelay: timeInput("h", "time after which a header is proposed even if it is not full", 0.2),
    nagle: {
      kind: "choice",
      choices: ["off", "on"],
      default: "off",
      tex: "\\mathit{nagle}",
      meaning: "whether Nagle's algorithm holds back the tail of a batch",
    },
  },
  terms: {
    batchWait: span("W_b", "mean wait until the request's batch is sent"),
    dissemination: span("T_q", "mean time until a quorum has acknowledged the batch"),
    headerWait: span("W_h", "mean wait for the next header"),
    ordering: span("T_o", "mean time from proposing the header until the reply"),
    ...REPLY_WAIT,
  },
  latency: "batchWait + dissemination + headerWait + ordering",
  saturation: (cluster, own) => busiestNode(replying(cluster, own)),
  solve(given, own) {
    const { rule, batchSize, batchDelay, headerSize, headerDelay, nagle } = own;
    const cluster = replying(given, own);
    const { costs, delays, rate, clients } = cluster;
    checkLinkBudget("narwhalLatency", delays.length);
    const most = batchSize > costs.payload ? Math.ceil(batchSize / costs.payload) : 1;
    const batches = delays.map((_, node) => {
      const arrivals = rate * shareAt(cluster, node);
      const { batch, wait } = gather(arrivals, batchDelay, most);
      return { wait, interval: batch / arrivals, bytes: costs.headerBytes + batch * costs.payload };
    });
    // A round needs the headers of a quorum, so the nodes with few requests set the pace.
    const digests = Math.ceil(headerSize / DIGEST_BYTES);
    const filled = batches.map(({ interval }) => (digests === 0 ? 0 : digests * interval));
    const pace = Math.min(headerDelay, quorumTime(filled, 0, 0));
    const round = roundTime(rule, delays, pace);
    return {
      batchWait: overClients(clients, ({ replica }) => batches[replica].wait),
      dissemination: overClients(clients, ({ replica }) => {
        const { bytes, interval } = batches[replica];
        const acks = delays.map((row, node) => {
          const roundTrip = node === replica ? 0 : delays[replica][node].mean + row[replica].mean;
          const held = nagle === "on" ? heldTail(roundTrip, interval, bytes) : 0;
          return broadcastTime(cluster, replica, node, bytes) + held + row[replica].mean;
        });
        return quorumTime(acks, replica, 0) + writeTime(cluster, bytes);
      }),
      headerWait: round / 2,
      // Every second round has a leader, whose commit releases the replies.
      ordering: orderTime(rule, delays, pace) + repliesTime(cluster, 2 * rate * round),
      replyWait: replyWait(
        cluster,
        delays.map(() => 0),
      ),
    };
  },
  reads: ["narwhal"],
  fromSystem(system, workload) {
    const { rule, batchSize, batchDelay, headerSize, headerDelay, noDelay } = system.settings;
    const { signTime, verifyTime, ...read } = readSignedInputs("narwhalLatency", "narwhal", system, workload);
    // For each header, a node verifies it, a vote, and a certificate, and signs a vote.
    const nodes = read.oneWay.length;
    const perHeader = signTime + 2 * verifyTime + nodes * Number(system.settings.certificateTime);
    requireThat(
      "narwhalLatency",
      nodes * perHeader <= MAX_SIGNING * Number(headerDelay),
      "signatures must take a small part of a round, because the model omits their CPU time",
    );
    requireThat(
      "narwhalLatency",
      noDelay === true || HELD_ROUND * longestRtt(system.network, "nodes") <= Number(headerDelay),
      "noDelay must be true on links this long, because Nagle's algorithm lengthens the rounds",
    );
    return {
      ...read,
      rule: rule as Rule,
      batchSize: Number(batchSize),
      batchDelay: Number(batchDelay),
      headerSize: Number(headerSize),
      headerDelay: Number(headerDelay),
      nagle: noDelay === true ? ("off" as const) : ("on" as const),
    };
  },
});
