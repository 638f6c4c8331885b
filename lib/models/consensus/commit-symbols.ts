/** Inputs, intermediate values, and outputs of the full commit-latency model. */

import type { Distribution } from "../../core/distributions.ts";
import { toDistribution } from "../../core/distributions.ts";
import { checkNames, checkNestedKeys, DomainError, show } from "../../core/errors.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import { DISK_FIELDS } from "../../core/spec/machines.ts";
import type { DiskSpec } from "../../core/spec/system.ts";
import type {
  ChoiceInput,
  NumberInput,
  Quantity,
  StructuredInput,
  StructuredSymbol,
} from "../../formula/model.ts";
import { WAITING } from "../queueing/station-wait.ts";
import type { ModelDisk } from "./group-commit.ts";
import type { Link, Links, SlotWait } from "./quorums/quorum-round.ts";

type Delay = Parameters<typeof toDistribution>[1];

/** One-way delays from the leader to a follower (`out`) and back, each a time or a distribution. */
export interface LinkGiven {
  readonly out: Delay;
  readonly back: Delay;
}

/** Parses a delay. It must be non-negative and have a finite mean and variance. */
export function readDelay(where: string, given: Delay): Distribution {
  const delay = toDistribution(where, given);
  if (delay.minimum < 0) throw new DomainError(`${where} must be >= 0 s, got ${delay.describe()}`);
  if (!Number.isFinite(delay.mean) || !Number.isFinite(delay.variance)) {
    throw new DomainError(`${where} must have a finite mean and variance, got ${delay.describe()}`);
  }
  return delay;
}

/**
 * Maximum number of links. The limit exists because the time to compute the quorum's latency is cubic in the
 * number of links.
 */
const MAX_LINKS = 100;

const linksInput: StructuredInput<Links, readonly LinkGiven[]> = {
  kind: "structured",
  type: "links",
  tex: "D_{1 \\dots n-1}",
  meaning: "one-way delays from the leader to each follower and back, in the order in which the leader sends",
  unit: "s, s",
  read(where, given) {
    if (!Array.isArray(given)) throw new DomainError(`${where} must be a list of links, got ${show(given)}`);
    if (given.length > MAX_LINKS)
      throw new DomainError(`${where} must have at most ${MAX_LINKS} links, got ${given.length}`);
    return given.map((link: LinkGiven, i): Link => {
      checkNames(`${where}[${i}]`, "field", Object.keys(link), ["out", "back"]);
      return {
        out: readDelay(`${where}[${i}].out`, link.out),
        back: readDelay(`${where}[${i}].back`, link.back),
      };
    });
  },
};

/** A fraction of the requests, and its round-trip time to the leader in seconds. */
export type ClientTrip = Readonly<Record<"share" | "roundTrip", number>>;
type Trips = readonly ClientTrip[];

const tripsInput: StructuredInput<Trips, Trips> & { readonly default: Trips } = {
  kind: "structured",
  type: "trips",
  tex: "\\mathcal{C}",
  meaning:
    "each client group's fraction of requests and round-trip time, which spread the client latency around its mean",
  unit: "1, s",
  default: [{ share: 1, roundTrip: 0 }],
  read(where, given) {
    if (!Array.isArray(given) || !given.some((trip) => trip?.share > 0))
      throw new DomainError(`${where} must be a list of { share, roundTrip }, got ${show(given)}`);
    return given.map((trip: ClientTrip, i) => ({
      share: checkNumber(`${where}[${i}]`, "share", trip.share, { dimension: "one", min: 0, meaning: "" }),
      roundTrip: checkNumber(`${where}[${i}]`, "roundTrip", trip.roundTrip, time("", "")),
    }));
  },
};

const diskInput: StructuredInput<ModelDisk | null, DiskSpec | null> & { readonly default: null } = {
  kind: "structured",
  type: "disk",
  tex: "\\mathcal{D}",
  meaning: "each node's disk (fsync time distribution and bandwidth); null if state is kept only in memory",
  unit: "s, bit/s",
  default: null,
  read(where, given) {
    if (given === null) return null;
    if (typeof given !== "object")
      throw new DomainError(`${where} must be a disk or null, got ${show(given)}`);
    checkNames(where, "field", Object.keys(given), DISK_FIELDS);
    const fsync = readDelay(`${where}.fsync`, given.fsync);
    const grouping = given.groupCommit === false ? { syncsEachRecord: true } : {};
    if (given.bandwidth === null) return { fsync, perByte: 0, ...grouping };
    const rule = { dimension: "bandwidth", above: 0, meaning: "disk bandwidth" } as const;
    return { fsync, perByte: 8 / checkNumber(where, "bandwidth", given.bandwidth, rule), ...grouping };
  },
};

const slotWaitsInput: StructuredInput<readonly SlotWait[], readonly SlotWait[]> & {
  readonly default: readonly SlotWait[];
} = {
  kind: "structured",
  type: "slotWaits",
  tex: "w_{1 \\dots n-1}",
  meaning:
    "for each link, the probability that the link's pipeline is full, and the longest wait when it is full; an empty list means that pipelines are unlimited",
  unit: "1, s",
  default: [],
  read(where, given) {
    if (!Array.isArray(given)) throw new DomainError(`${where} must be a list, got ${show(given)}`);
    for (const [i, wait] of given.entries()) checkNestedKeys(where, `[${i}]`, wait, ["chance", "longest"]);
    return given.map((wait: SlotWait, i) => ({
      chance: checkNumber(`${where}[${i}]`, "chance", wait.chance, {
        dimension: "one",
        min: 0,
        max: 1,
        meaning: "probability that the pipeline is full",
      }),
      longest: checkNumber(`${where}[${i}]`, "longest", wait.longest, {
        dimension: "time",
        min: 0,
        meaning: "longest wait",
      }),
    }));
  },
};

const time = (tex: string, meaning: string): NumberInput & { readonly default: number } => ({
  tex,
  dimension: "time",
  min: 0,
  default: 0,
  meaning,
});
const scv = (tex: string, meaning: string, value: number): NumberInput & { readonly default: number } => ({
  tex,
  dimension: "one",
  min: 0,
  default: value,
  meaning: `squared coefficient of variation of ${meaning}`,
});
const perByte = (tex: string, meaning: string): NumberInput & { readonly default: number } => ({
  tex,
  dimension: "timePerByte",
  min: 0,
  default: 0,
  meaning,
});

export const COMMIT_INPUTS = {
  links: linksInput,
  quorum: {
    tex: "q",
    dimension: "one",
    integer: true,
    min: 0,
    default: 0,
    meaning: "number of nodes that must store an entry, including the leader; 0 means a majority",
  },
  arrivalRate: { tex: "\\lambda", dimension: "rate", above: 0, meaning: "operations per second" },
  arrivalScv: scv("C_a^2", "interarrival times; used only by the G/G/1 queueing model", 1),
  arrivalPeak: {
    tex: "\\kappa",
    dimension: "one",
    min: 1,
    default: 1,
    meaning: "for on-off arrivals, the rate while on divided by the mean rate; otherwise 1",
  },
  payload: {
    tex: "s",
    dimension: "size",
    min: 0,
    default: 0,
    meaning: "mean payload that an operation carries to the followers",
  },
  payloadScv: scv("C_s^2", "the payload size", 0),
  replyPayload: {
    tex: "s_r",
    dimension: "size",
    min: 0,
    default: 0,
    meaning: "mean payload of a reply to a client",
  },
  valuesOnLink: {
    tex: "v_r",
    dimension: "one",
    integer: true,
    min: 0,
    max: 1,
    default: 0,
    meaning: "1 if the values that colocated clients read cross the outgoing link, and 0 otherwise",
  },
  writesOnLink: {
    tex: "v_w",
    dimension: "one",
    integer: true,
    min: 0,
    max: 1,
    default: 0,
    meaning: "1 if the writes of colocated clients cross the incoming link, and 0 otherwise",
  },
  headerBytes: { tex: "h", dimension: "size", min: 0, default: 0, meaning: "header size of every message" },
  egressPerByte: perByte(
    "\\beta",
    "transmission time per byte on a node's egress link (8 bits divided by the bandwidth); 0 means unlimited",
  ),
  ingressPerByte: perByte(
    "\\beta_i",
    "transmission time per byte on a node's ingress link; 0 means unlimited",
  ),
  splitBytes: {
    tex: "s_{\\mathrm{split}}",
    dimension: "size",
    min: 0,
    default: 0,
    meaning:
      "size above which messages to different nodes share the egress link; 0 means that the link is FIFO",
  },
  tcpWindow: {
    tex: "s_{\\mathrm{win}}",
    dimension: "size",
    min: 0,
    default: 0,
    meaning: "bytes that one connection can send per round trip; 0 means unlimited",
  },
  cpuReceive: time("t_i", "CPU time to receive a message"),
  cpuReceiveScv: scv("C_i^2", "the CPU time to receive a message", 0),
  cpuSend: time("t_o", "CPU time to send a message"),
  cpuSendScv: scv("C_o^2", "the CPU time to send a message", 0),
  requestMore: {
    tex: "t_r",
    dimension: "time",
    default: 0,
    meaning:
      "extra CPU time for a client request and its reply, beyond receiving and sending one peer message",
  },
  cpuPerByte: perByte("t_B", "CPU time per byte received or sent"),
  cores: { tex: "c", dimension: "one", integer: true, min: 1, default: 1, meaning: "CPU cores per node" },
  storage: diskInput,
  order: {
    kind: "choice",
    choices: ["stream", "datagram", "steady"],
    default: "stream",
    tex: "\\mathit{order}",
    meaning:
      "whether links deliver messages in order (stream), may reorder them (datagram), or vary their delays so slowly that no message waits for another (steady)",
  },
  batch: {
    tex: "m",
    dimension: "one",
    min: 1,
    default: 1,
    meaning: "mean number of operations per message; the batchedCommitLatency model can compute this value",
  },
  batchScv: scv("C_m^2", "the batch size", 0),
  gatherWait: time("w_m", "mean time that an operation waits for its batch to be sent"),
  gatherLongest: time(
    "w_m^+",
    "longest time that an operation waits for its batch; affects only the quantiles",
  ),
  slotWaits: slotWaitsInput,
  inFlight: {
    tex: "P",
    dimension: "one",
    integer: true,
    min: 0,
    default: 0,
    meaning:
      "limit on the appends in flight to a follower, or 0 for none; with 1, no append waits for a disk",
  },
  answers: {
    kind: "choice",
    choices: ["applied", "chosen"],
    default: "applied",
    tex: "\\mathit{answers}",
    meaning:
      "when the leader replies: once all earlier operations have also committed (applied), or as soon as this operation has a quorum (chosen)",
  },
  waiting: {
    kind: "choice",
    choices: WAITING,
    default: "mg1",
    tex: "\\mathit{wait}",
    meaning: "queueing model for the waits at CPUs and network links",
  },
  remoteShare: {
    tex: "r",
    dimension: "one",
    min: 0,
    max: 1,
    default: 0,
    meaning: "fraction of operations whose client is not colocated with the leader",
  },
  clientRoundTrip: time("D_L", "mean round-trip time between client and leader, over all operations"),
  clientTrips: tripsInput,
} as const satisfies Record<string, NumberInput | ChoiceInput | StructuredInput<unknown, never>>;

const one = (tex: string, meaning: string): Quantity => ({ tex, dimension: "one", meaning });
const span = (tex: string, meaning: string): Quantity => ({ tex, dimension: "time", meaning });
const square = (tex: string, meaning: string): Quantity => ({ tex, dimension: "s^2", meaning });

export const COMMIT_SYMBOLS = {
  messageRate: { tex: "\\lambda_m", dimension: "rate", meaning: "messages per second to each follower" },
  requestBytes: { tex: "s_1", dimension: "size", meaning: "size of a client request" },
  followers: one("f", "number of followers, n − 1"),
  needed: one("q'", "effective quorum size"),
  copyBytes: {
    tex: "s'",
    dimension: "size",
    meaning: "size of one append (a replication message to a follower)",
  },
  transmission: span("x", "transmission time of one append"),
  headerTransmission: span("x_h", "transmission time of a vote"),
  replyTransmission: span("x_r", "transmission time of a client reply"),
  replyShare: one("r_a", "fraction of the replies that use the leader's link"),
  requestShare: one("r_q", "fraction of the requests that use the leader's link"),
  valueWork: span("x_v", "transmission time of the values that the operations of one message read"),
  valueQueue: span("W_v", "further wait at the leader's link behind values that clients read"),
  sendCopy: span("o", "CPU time to send an append"),
  sendHeader: span("o_h", "CPU time to send a vote"),
  sendReply: span("o_r", "CPU time to send a client reply"),
  takeInRequest: span("i_r", "CPU time to receive a client request"),
  takeInCopy: span("i", "CPU time to receive an append"),
  takeInVote: span("i_h", "CPU time to receive a vote"),
  requestWork: span("S_r", "leader CPU time to receive a batch of requests and send its appends"),
  cpuWork: span("S", "total leader CPU time per batch, including votes and replies"),
  copiesWork: span("X", "egress link time for all appends of one batch"),
  requestIngress: span("y", "ingress link time of a client request"),
  requestScv: one("C_{s_1}^2", "squared coefficient of variation of the request size"),
  sizeScv: one("C_{s'}^2", "squared coefficient of variation of the append size"),
  requestVariance: square(
    "\\sigma_r^2",
    "variance of the CPU time to receive a request and send its appends",
  ),
  voteVariance: square("\\sigma_v^2", "variance of the CPU time to receive a vote"),
  followerSquare: square("E[S_f^2]", "second moment of a follower's CPU time per append"),
  egressAlone: span(
    "W_x^0",
    "wait at the leader's egress link, computed as if messages passed through no earlier queue",
  ),
  requestCpuAlone: span(
    "W_r^0",
    "wait at the leader's CPU, computed as if the CPU handled only requests and no votes",
  ),
  ingressAlone: span("W_y", "wait at the leader's ingress link"),
  egressQueue: span("W_x", "wait at the leader's egress link"),
  followerCpu: span("S_f", "follower CPU time per append"),
  followerQueue: span("W_f", "wait at a follower's CPU"),
  followerIngress: span(
    "y_f",
    "extra time for an append and its vote if ingress links are slower than egress links",
  ),
  overhead: span("h'", "delay common to all follower votes, excluding propagation, disk, and send order"),
  round: { tex: "\\mathcal{R}", type: "round", meaning: "the replication round" } as StructuredSymbol,
  byFollower: one("p_f", "probability that a follower's vote completes the quorum"),
  copies: one(
    "k",
    "mean position, in the leader's send order, of the follower whose vote completes the quorum",
  ),
  cpuWaits: {
    tex: "\\mathcal{V}",
    type: "cpuWaits",
    meaning: "queueing delays at the leader's CPU",
  } as StructuredSymbol,
  together: one("g", "mean number of other votes released by the same disk write"),
  spacing: span("u_g", "time between consecutive votes of a burst as they leave the follower"),
  burst: span("W_g", "time that a vote waits behind the other votes in its burst"),
  burstOwn: span(
    "W_g'",
    "time that a reply waits behind other replies released by the same disk write on the leader",
  ),
  rateOn: {
    tex: "\\lambda_g",
    dimension: "rate",
    meaning: "messages per second to each follower during peak arrivals",
  },
  voteJob: span("S_v", "CPU time per vote, including the vote's share of the time to send client replies"),
  wear: one("c_g", "rate at which the leader's CPU drains a burst of votes"),
  pileUp: span("P_g", "CPU backlog left by a burst of votes"),
  pile: span(
    "w_g",
    "mean backlog that bursts of votes leave at the leader's CPU, as seen by an arriving request; it adds to the ordinary queueing delay",
  ),
  cpuQueue: span("W", "wait at the leader's CPU"),
  law: { tex: "\\mathcal{L}", type: "law", meaning: "commit latency distribution" } as StructuredSymbol,
  windowUtilization: one("\\rho_w", "utilization of the TCP window to the farthest follower"),
  replyQueue: span(
    "W_r",
    "egress wait of the client reply; on a shared link, a small reply passes the appends",
  ),
  replyEgress: span("W_a", "egress wait plus transmission time of the client reply"),
} as const satisfies Record<string, Quantity | StructuredSymbol>;

export const COMMIT_OUTPUTS = {
  commitLatency: span(
    "T_c",
    "mean commit latency, from when a request reaches the leader's NIC until the reply is sent",
  ),
  clientLatency: span("T", "mean latency seen by the client"),
  commitLatencyP50: span("T_c^{(50)}", "median commit latency"),
  commitLatencyP99: span("T_c^{(99)}", "99th percentile of the commit latency"),
  clientLatencyP50: span("T^{(50)}", "median client latency"),
  clientLatencyP99: span("T^{(99)}", "99th percentile of the client latency"),
  leaderUtilisation: one("\\rho", "utilization of the leader's bottleneck resource"),
  cpuUtilisation: one("\\rho_c", "utilization of the leader's CPU"),
  egressUtilisation: one("\\rho_x", "utilization of the leader's egress link"),
  ingressUtilisation: one("\\rho_y", "utilization of the leader's ingress link"),
  followerUtilisation: one("\\rho_f", "utilization of a follower's bottleneck resource"),
  diskUtilisation: one("\\rho_d", "disk utilization"),
  clientPropagation: span("T_1", "round-trip time between client and leader"),
  ingress: span("T_2", "queueing and transmission time on ingress links"),
  cpuWait: span("T_3", "time spent queueing for CPUs"),
  cpu: span("T_4", "CPU service time"),
  egressWait: span(
    "T_5",
    "time spent queueing for egress links, including the wait behind the same operation's appends to other followers",
  ),
  egressTransmission: span(
    "T_6",
    "egress transmission time of three messages: the append to the follower that completes the quorum, that follower's vote, and the client reply",
  ),
  propagation: span("T_7", "round-trip time to the nearest follower"),
  quorumWait: span("T_8", "extra propagation delay until the vote that completes the quorum"),
  diskWait: span("T_9", "time spent waiting for the previous disk write"),
  disk: span("T_{10}", "duration of the disk write on the critical path"),
  batchWait: span(
    "T_{11}",
    "time spent waiting for a batch to fill and for a pipeline slot; if links reorder messages, it also includes the wait for earlier operations to commit",
  ),
} as const satisfies Record<string, Quantity>;
