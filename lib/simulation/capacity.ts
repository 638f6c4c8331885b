/** Optional protocol members that describe capacity limits, for overload diagnosis and the sizing search. */

import type { Distribution } from "../core/distributions.ts";
import type { PopularitySpec } from "../core/random/key-popularity.ts";
import type { RandomStream, RandomStreams } from "../core/random/random.ts";
import type { NodeId, SystemSpec } from "../core/spec/system.ts";
import type { Deployment } from "./deployment.ts";
import type { ServedLoad } from "./system-facts.ts";

/** The load that clients offer, and the nodes that are available to serve it. */
export interface OfferedLoad extends ServedLoad {
  /** Requests per second from all clients. */
  readonly rate: number;
  /** The distribution of keys. Absent if it is uniform. */
  readonly popularity?: PopularitySpec;
  /** Lower bound on the fraction of the requests that go to the most popular key. */
  readonly hottestKey: number;
  /** Mean payload of a request, in bytes. */
  readonly payload: number;
  /** Nodes that crash and never restart. */
  readonly down: readonly NodeId[];
}

/** A lower bound on the demand for one resource, known without simulating. */
export interface Demand {
  /** Name of the resource, as a singular noun phrase without an article: "worker pool of db". */
  readonly resource: string;
  /** Demand divided by capacity. */
  readonly utilization: number;
  /** The role of the nodes that have the resource, if it is known. */
  readonly role?: string;
  /** True if the resource drops excess work, so its backlog cannot grow without bound. */
  readonly isBounded?: boolean;
  /** The time for which a job holds up all others. Present only for one server that finishes each job that it begins. */
  readonly blocksFor?: Distribution;
  /** True if every job takes the same time. Evenly spaced arrivals can then use 100% of the capacity. */
  readonly isConstant?: boolean;
  /**
   * True if runs do not sample the resource, as with a lock that passes between nodes. Its utilization then
   * follows from the demand and the measured throughput.
   */
  readonly isUnsampled?: boolean;
  /** The requests that use the resource one at a time. With `Capacity.isSerial`, runs measure its utilization. */
  readonly scope?: SerialScope;
  /** True if the utilization may be too high, so that it proves no overload. */
  readonly isEstimate?: boolean;
}

/** The requests that share a serial resource: all of them, those on one key, or those at one node. */
export type SerialScope = "system" | "key" | "node";

/** The current state of a resource that a protocol manages itself, such as a worker pool. */
export interface ResourceState {
  /** Name of the resource, as a singular noun without an article: "worker pool". */
  readonly name: string;
  /** The full name of a resource that belongs to no node, such as "link from Oslo to Lima". */
  readonly label?: string;
  /** Number of jobs waiting for the resource. */
  readonly waiting: number;
  /**
   * Seconds of work done since the node started, divided by the number of workers. Defaults to the time that the
   * node reported through `context.work` and `context.served`.
   */
  readonly busy?: number;
  /** Seconds of work for which added workers made room, in the unit of `busy`. Negative if workers were removed. */
  readonly extra?: number;
  /** Number of jobs that have joined the queue, including those that did not wait. */
  readonly arrived?: number;
  /** True if a full queue rejects jobs. */
  readonly isBounded?: boolean;
  /** True if batches grow with the load, in which case 100% utilization does not imply overload. */
  readonly batches?: boolean;
  /**
   * Length of the longest chain of other resources that a job can wait for while it holds this resource.
   * Defaults to 0. If several resources are saturated, the resource with the shortest chain is the
   * bottleneck, because the others are waiting for it.
   */
  readonly layers?: number;
}

export interface Capacity<Settings, Node> {
  /**
   * Lists a lower bound on the demand for each resource. A study reports an overload if the demand reaches
   * 100% of the capacity, unless the resource drops excess work.
   */
  readonly demands?: (settings: Settings, load: OfferedLoad, system: SystemSpec) => readonly Demand[];
  /**
   * Describes work that must pile up because all nodes that could do it are down, or returns null. The sizing
   * search then rejects the system without simulating it.
   */
  readonly outage?: (settings: Settings, load: OfferedLoad) => string | null;
  /**
   * Minimum number of calls to other nodes that a node makes for each client request that it receives.
   * Defaults to 0.
   */
  readonly callsPerRequest?: (settings: Settings) => number;
  /**
   * Returns whether a request can finish in less than the service time that was drawn for it (see
   * `brings`). This can happen with retries or hedging.
   */
  readonly beatsServiceTime?: (settings: Settings) => boolean;
  /**
   * Returns the name of the hardware on which the timings in the settings were measured, or null. The machine
   * type chosen for pricing does not change these timings.
   */
  readonly hardware?: (settings: Settings) => string | null;
  /**
   * Describes the service times of a protocol that draws one service time for each request. Returns null if
   * the protocol does not work that way under the given settings.
   *
   * - `law`: the service-time distribution.
   * - `random`: the stream from which a run with these `streams` draws service times, one per request.
   * - `servers`: the number of servers that share the work.
   * - `choice`: the stream that picks each request's server, if routing is uniform and independent of state.
   */
  readonly brings?: (
    settings: Settings,
    streams: RandomStreams,
  ) => {
    readonly choice?: RandomStream;
    readonly law: Distribution;
    readonly random: RandomStream;
    readonly servers: number;
  } | null;
  /**
   * Returns a lower bound on the utilization of the busiest server under `load`, or null if queues are
   * bounded. At a utilization of 1 or more, there is no steady state. A study can then report the overload
   * without waiting for a queue to grow.
   */
  readonly leastUtilisation?: (settings: Settings, load: ServedLoad) => number | null;
  /** Set this if one of the `demands` has a `scope`. */
  readonly isSerial?: true;
  /** Describes a system that consists of named services. */
  readonly deployment?: Deployment<Settings>;
  /** Lists the resources of a node other than its CPU, links, and disk. `now` is in seconds. */
  resources?(node: Node, now: number): readonly ResourceState[];
  /** Lists the TTL of each cache, in seconds, or Infinity if entries never expire. Empty without caches. */
  readonly cacheExpiries?: (settings: Settings) => readonly number[];
  /**
   * Counts the entries in a node's caches. A simulation of a whole day saves work by skipping stretches of
   * time, but only after this count has stopped growing.
   */
  cachedEntries?(node: Node): number;
  /**
   * Returns the class of a node, such as "fast server". Nodes with the same class, site, and machine must be
   * interchangeable, because the search for the smallest adequate system tests crashes of only the first few
   * such nodes. Without this method, the search has to test more nodes.
   */
  nodeClass?(node: NodeId, settings: Settings): string;
}
