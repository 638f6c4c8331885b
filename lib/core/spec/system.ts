/**
 * Specs of systems and workloads. The simulator and the analytical models both read these specs.
 *
 * Specs are plain JSON data. The builders (`network`, `disk`, `cpu`, `workload`, and one per protocol)
 * validate specs and fill in defaults. A spec can be sent to worker threads or saved to a file, and its
 * canonical JSON identifies its results. JSON has no Infinity, so `null` means unlimited bandwidth or no
 * timeout.
 */

import type { DistributionSpec } from "../distributions.ts";
import type { PopularitySpec } from "../random/key-popularity.ts";
import type { FaultSpec } from "./fault-types.ts";
import { isOrigin, type SpecOrigin } from "./origin.ts";
import type { PriceSpec } from "./prices.ts";

/** Index of a node, from 0 to nodes − 1. */
export type NodeId = number;

/** The bandwidth of the links between sites. Each direction of a pair of sites is a link of its own. */
export interface SiteLinksSpec {
  /** Bit/s from site i to site j, or null if unlimited. The diagonal is null. */
  readonly bandwidth: readonly (readonly (number | null)[])[];
  /** Whether a site's nodes share that bandwidth, or each connection has all of it. */
  readonly sharing: "shared" | "per-connection";
  /** Each site's row in `bandwidth`, if sites were split. A testbed gives every server a site of its own. */
  readonly origins?: readonly number[];
}

/** A description from which the one-way delay of any pair of nodes follows. Times are in seconds. */
export type PairDelaySource =
  /** `coordinates` has `dimensions` numbers for each node in turn. */
  | {
      readonly kind: "coordinates";
      readonly coordinates: readonly number[];
      readonly dimensions: number;
      readonly base: number;
      readonly perUnit: number;
    }
  /** `edges` has two vertices and a delay for each edge in turn. */
  | { readonly kind: "graph"; readonly vertices: number; readonly edges: readonly number[] }
  | { readonly kind: "function"; readonly code: string };

/** A network: the site of each node, the delays between sites, and bandwidth limits. */
export interface NetworkSpec {
  /** Site names, such as regions, availability zones, or a single LAN. */
  readonly sites: readonly string[];
  /** Site of each node, as an index into `sites`. Its length is the number of nodes. */
  readonly placement: readonly number[];
  /** For each site, the index of the real site that it is a part of. Absent unless a testbed has split one. */
  readonly partOf?: readonly number[];
  /** One-way delay from site i to site j, in seconds. The diagonal applies to two nodes at the same site. */
  readonly oneWay: readonly (readonly DistributionSpec[])[];
  /**
   * Present if every pair of nodes has its own delay. The network then has one site, whose `oneWay` has the mean
   * delay and the jitter. In a large network, that mean and the `longest` delay come from a sample of the pairs.
   */
  readonly pairDelays?: { readonly source: PairDelaySource; readonly longest: number };
  /** Egress bandwidth of each node in bit/s, or null if unlimited. The send queue is FIFO. */
  readonly egress: number | null;
  /** Ingress bandwidth of each node in bit/s, or null if unlimited. Reception is FIFO and cut-through. */
  readonly ingress: number | null;
  /** Absent if only the nodes' own links have a bandwidth. */
  readonly siteLinks?: SiteLinksSpec;
  /** `stream` links deliver in order, like TCP or a QUIC stream. `datagram` links may reorder, like UDP. */
  readonly order: "stream" | "datagram";
  /**
   * Splits messages into packets of up to `payload` bytes, each with `overhead` extra bytes. If this field is
   * absent, messages are not split.
   */
  readonly framing?: { readonly payload: number; readonly overhead: number };
  /**
   * How a node's connections share its outgoing link. `fifo`, the default, sends one whole message after
   * another. `fair` gives an equal share to each connection that has data to send.
   */
  readonly linkSharing?: "fifo" | "fair";
  /**
   * `bbr` spreads out the packets of large messages between nodes, as TCP's BBR congestion control does. This
   * takes up to half a round trip. Defaults to `none`.
   */
  readonly pacing?: "none" | "bbr";
  /**
   * `tcp` limits each connection between nodes by its window, and makes `linkSharing` default to `fair`.
   * Defaults to `ideal`.
   */
  readonly transport?: "ideal" | "tcp";
  /** The most bytes that a TCP connection sends per round trip. Defaults to 3 MiB. */
  readonly tcpWindow?: number;
  /** The part of each message between nodes that stands for its acknowledgment. A shared packet counts it once. */
  readonly tcpAckBytes?: number;
  /** Whether new and idle TCP connections begin with a small window. False if absent. */
  readonly tcpSlowStart?: boolean;
  /** Probability that a TCP packet between nodes is lost and sent again. 0 if absent. */
  readonly packetLoss?: number;
  /** Present if the random delays of a link depend on each other, so that they keep their mean at any rate. */
  readonly jitterMode?: "continuous";
  /** Seconds for which each link keeps a random delay. If absent, every message draws a new one. */
  readonly jitterPeriod?: number;
  /** Present if both directions of a link keep the same delay during that period, as on one route. */
  readonly sharesRoute?: true;
  /** False if timeouts keep their stated length during slow transfers. True if absent. */
  readonly extendTimeouts?: boolean;
  /**
   * Notes on a network that was read from a file. They list assumptions made about the file's format, and any
   * inconsistent measurements.
   */
  readonly notes?: readonly string[];
}

/**
 * A node's CPU, modeled as a FIFO queue with `cores` servers.
 *
 * Messages from one stream link are handled in order, regardless of the number of cores.
 */
export interface CpuSpec {
  /** CPU time to receive one message, in seconds. */
  readonly receive: DistributionSpec;
  /** CPU time to send one message, in seconds. */
  readonly send: DistributionSpec;
  /** CPU time per byte received or sent, in s/B. */
  readonly perByte: number;
  readonly cores: number;
  /**
   * CPU time to receive a client request (`request`) and to send the reply, in seconds. By default, these are
   * the same as `receive` and `send`.
   */
  readonly request?: DistributionSpec;
  readonly reply?: DistributionSpec;
  /** CPU time to execute one command of a replicated log, in seconds. None if absent. */
  readonly execute?: DistributionSpec;
  /** Whether a node with several cores executes one command at a time. False if absent. */
  readonly serialExecution?: boolean;
  /** Whether a handler executes all of its commands before its core reads another message. False if absent. */
  readonly blockingExecution?: boolean;
  /** Extra latency of each message between nodes, in seconds. It uses no CPU time. None if absent. */
  readonly delay?: DistributionSpec;
  /** Extra latency of a client request and its reply combined, in seconds. It uses no CPU time. */
  readonly requestDelay?: DistributionSpec;
  /** Replaces `requestDelay` for reads. */
  readonly readDelay?: DistributionSpec;
  /** Whether `perByte` also applies to the requests of colocated clients. False if absent. */
  readonly loopback?: boolean;
  /** Periods in which a node does no work. None if absent. */
  readonly stalls?: StallSpec;
}

/** Stalls of a node's process, such as garbage collections. They start at random times. */
export interface StallSpec {
  /** Duration of a stall, in seconds. */
  readonly lasts: DistributionSpec;
  /** Mean time from the start of one stall to the start of the next, in seconds. */
  readonly every: number;
}

/** A disk. With group commit, all writes that are queued when an fsync completes share the next fsync. */
export interface DiskSpec {
  /** Duration of one fsync, in seconds. */
  readonly fsync: DistributionSpec;
  /** Sequential write bandwidth in bit/s, or null if unlimited. Transfer time is added to the fsync time. */
  readonly bandwidth: number | null;
  /** False if each record takes its own fsync. True if absent. */
  readonly groupCommit?: boolean;
}

/**
 * Hardware overrides for specific nodes.
 *
 * Omitted fields use the system's values. If several overrides apply to a node, the last one wins.
 */
export interface NodeMachine {
  readonly nodes: readonly NodeId[];
  readonly cpu?: CpuSpec;
  readonly disk?: DiskSpec;
  /** Egress and ingress bandwidth, in bit/s. */
  readonly bandwidth?: number;
  /** The bandwidth of one direction, in bit/s. It takes precedence over this override's `bandwidth`. */
  readonly egress?: number;
  readonly ingress?: number;
}

/** A system: a protocol, its settings, and the hardware and network that it runs on. */
export interface SystemSpec {
  /** Name under which the protocol is registered. */
  readonly protocol: string;
  /** Protocol settings, with defaults filled in. */
  readonly settings: Readonly<Record<string, number | boolean | string>>;
  readonly network: NetworkSpec;
  readonly cpu: CpuSpec;
  /** Null if state is kept only in memory. */
  readonly disk: DiskSpec | null;
  /** Per-node hardware overrides. Absent if all nodes are identical. */
  readonly machines?: readonly NodeMachine[];
  /** Faults to inject. Absent if there are none. */
  readonly faults?: readonly FaultSpec[];
  /** Prices for cost estimates. Absent if no estimate is needed. */
  readonly prices?: PriceSpec;
  /** How the system was described. Warnings and notes depend on it, and runs do not. */
  readonly origin?: SpecOrigin;
}

/**
 * Poisson arrivals whose rate is interpolated linearly between points of (time in seconds, rate per second).
 * Two points with the same time make a step.
 */
export interface ScheduleSpec {
  readonly process: "schedule";
  /** Mean rate up to the last point, or over one cycle if the schedule repeats. */
  readonly rate: number;
  readonly points: readonly (readonly [at: number, rate: number])[];
  /**
   * Cycle length in seconds. The rate returns to its first value at the end of each cycle. If null, the
   * schedule does not repeat, and the last rate continues.
   */
  readonly every: number | null;
}

/**
 * Recorded arrival times, in seconds since the first arrival.
 *
 * The recording repeats, starting one mean inter-arrival time after its last arrival.
 */
export interface ReplaySpec {
  readonly process: "replay";
  readonly rate: number;
  readonly instants: readonly number[];
}

/** An arrival process. In open-loop processes, arrival times do not depend on the system's responses. */
export type ArrivalSpec =
  | { readonly process: "poisson"; readonly rate: number }
  | { readonly process: "deterministic"; readonly rate: number }
  /** Exponential on and off periods, with Poisson arrivals while on. `rate` is the long-run mean. */
  | { readonly process: "on-off"; readonly rate: number; readonly onMean: number; readonly offMean: number }
  | ScheduleSpec
  | ReplaySpec
  /** Closed loop: each of `clients` clients thinks, sends one request, and waits for the reply. */
  | {
      readonly process: "closed";
      readonly clients: number;
      readonly think: DistributionSpec;
      /** True if each request draws its location anew, so that near locations send no more than their share. */
      readonly roams?: true;
    }
  /**
   * The combined arrivals of several client groups (roles) that have different arrival processes. `rate` is
   * the total open-loop rate, and `clients` is the number of closed-loop clients.
   */
  | { readonly process: "mixed"; readonly rate: number; readonly clients: number };

/** A group of clients, either colocated with the leader or another node, or located at a site. */
export interface ClientSpec {
  /**
   * Location of the clients: `leader`, a site name, or a node such as `node 3`. Clients that are colocated
   * with a node have no network delay to that node.
   */
  readonly at: string;
  /** Fraction of all operations that these clients send. The fractions in a workload sum to 1. */
  readonly share: number;
}

/** Operation semantics other than reads and writes: the name of a built-in, or custom JavaScript source. */
export type SemanticsSpec = string | { readonly name: string; readonly code: string };

/** A named group of clients with its own workload, such as producers or consumers. */
export interface RoleSpec {
  readonly name: string;
  readonly load: WorkloadSpec;
}

/** A property by which latencies can be split: the client's site, reads and writes, the client's role, or a tag. */
export type Grouping = "site" | "kind" | "role" | "tag";

/** A workload: its arrival process, operation mix, and client locations. */
export interface WorkloadSpec {
  readonly arrivals: ArrivalSpec;
  /** Size of each operation's value, in bytes. */
  readonly payload: DistributionSpec;
  /** Fraction of operations that are reads. Read requests carry no payload. */
  readonly reads: number;
  /** Number of keys. Operations access keys 0 to `keys` − 1. */
  readonly keys: number;
  /** Key access distribution. Uniform if absent. */
  readonly popularity?: PopularitySpec;
  readonly clients: readonly ClientSpec[];
  /** Present if the values that clients at a node read cross that node's outgoing link, without a delay after it. */
  readonly readsCrossLink?: true;
  /** Present if the values that they write cross that node's incoming link, and cost CPU time per byte, as those of remote clients do. */
  readonly writesCrossLink?: true;
  /** Present if clients at a node turn to the next one when their requests time out, as remote clients do. */
  readonly failsOver?: true;
  /** Client timeout in seconds, after which the outcome is unknown. If null, clients wait forever. */
  readonly timeout: number | null;
  /**
   * Seconds without a reply after which a client resends the operation to the next node. No retries if
   * absent.
   */
  readonly retry?: number;
  /** Semantics of the operations. Reads and writes if absent. */
  readonly semantics?: SemanticsSpec;
  /** Number of keys per transaction, in transactional workloads. */
  readonly transactionSize?: number;
  /** Per-role workloads. If present, the other fields describe the aggregate of all roles. */
  readonly roles?: readonly RoleSpec[];
  /** The properties by which latencies are split. A study sets this field from its option `by`. */
  readonly by?: readonly Grouping[];
  /** The protocol's tags, if latencies are split by them. */
  readonly tags?: readonly string[];
  /** Present if the rate is a fraction of the system's measured capacity, which is in requests per second. */
  readonly load?: {
    readonly fraction: number;
    readonly capacity: number;
    /** Present if open arrivals at 90% of the capacity collapse, or do not settle. */
    readonly doubt?: "collapses" | "drifts";
    /** An upper estimate of the requests in flight, from the runs that confirmed the capacity. Absent if they are few. */
    readonly inFlight?: number;
  };
  /** How the workload was described. Warnings and notes depend on it, and runs do not. */
  readonly origin?: SpecOrigin;
}

/**
 * Serializes a value as JSON with sorted keys and no whitespace, so that equal data gives equal hashes. It omits
 * the origin of a system or workload.
 */
export function canonicalJson(value: unknown): string {
  if (value === null || typeof value !== "object") return JSON.stringify(value) ?? "null";
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(",")}]`;
  const entries = Object.entries(value)
    .filter(([key, v]) => v !== undefined && !isOrigin(value, key))
    .sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
  return `{${entries.map(([k, v]) => `${JSON.stringify(k)}:${canonicalJson(v)}`).join(",")}}`;
}

/**
 * Returns the size of a majority quorum: the smallest size at which any two sets of nodes must intersect.
 *
 * @example
 * majority(5); // => 3
 */
export function majority(nodes: number): number {
  return Math.floor(nodes / 2) + 1;
}
