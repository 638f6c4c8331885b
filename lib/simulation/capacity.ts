/** Optional parts of a protocol that describe its limits. The diagnosis of runs and the sizing search use them. */
import type { PopularitySpec } from "../core/key-popularity.ts";
import type { NodeId } from "../core/system.ts";
import type { ServedLoad } from "./system-facts.ts";

/** The load that clients offer, and the nodes that are available to serve it. */
export interface OfferedLoad extends ServedLoad {
  /** Requests per second from all clients. */
  readonly rate: number;
  /** Absent if all keys are equally likely. */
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
  /** A singular noun phrase without an article: "worker pool of db". */
  readonly resource: string;
  /** Demand divided by capacity. */
  readonly utilization: number;
  /** True if the resource drops excess work, so its backlog cannot grow without bound. */
  readonly isBounded?: boolean;
  /** True if every job takes the same time. Evenly spaced arrivals can then use 100% of the capacity. */
  readonly isConstant?: boolean;
}

/** The current state of a resource that a protocol manages itself, such as a worker pool. */
export interface ResourceState {
  /** A singular noun without an article: "worker pool". */
  readonly name: string;
  /** Jobs that are waiting for it. */
  readonly waiting: number;
  /**
   * Seconds of work done since the node started, divided by the number of workers. Defaults to the time that the
   * node reported through `context.work` and `context.served`.
   */
  readonly busy?: number;
  /** True if it serves larger batches under more load, so that being always busy does not mean overload. */
  readonly batches?: boolean;
  /**
   * Number of layers of resources that a job may wait for while it holds this one. Defaults to 0. Of several
   * saturated resources, the one with the fewest layers is the bottleneck, because it blocks the others.
   */
  readonly layers?: number;
}

export interface Capacity<Settings, Node> {
  /** Lists lower bounds on demand. A study reports an overload if an unbounded resource reaches 100%. */
  readonly demands?: (settings: Settings, load: OfferedLoad) => readonly Demand[];
  /** Minimum number of calls to other nodes that the client's node makes per request. Defaults to 0. */
  readonly callsPerRequest?: (settings: Settings) => number;
  /** Whether a request can finish sooner than the service time that it `brings`, as with retries or hedges. */
  readonly beatsServiceTime?: (settings: Settings) => boolean;
  /** Names the hardware that the settings describe, if they come from measurements of one. Prices do not change it. */
  readonly hardware?: (settings: Settings) => string | null;
  /** Lists the resources of a node other than its CPU, links, and disk. `now` is in seconds. */
  resources?(node: Node, now: number): readonly ResourceState[];
  /** Lists the lifetime of the entries of each cache, in seconds; Infinity if they do not expire. Empty without caches. */
  readonly cacheExpiries?: (settings: Settings) => readonly number[];
  /** Counts the entries in a node's caches. A day is simulated without gaps until this stops growing. */
  cachedEntries?(node: Node): number;
  /**
   * Names the class of a node, such as "fast server". Nodes with the same class, site, and machine must be
   * interchangeable, because sizing crashes only the first ones. Without it, sizing tries more nodes.
   */
  nodeClass?(node: NodeId, settings: Settings): string;
}
