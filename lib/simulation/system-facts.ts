/** Facts that drivers pass to a protocol about the system, the load, and the end of a run. */
import type { ParameterTable, ValuesOf } from "../core/settings/parameters.ts";
import type { NetworkSpec, NodeId } from "../core/spec/system.ts";

/** Properties of the system from which a protocol can derive its defaults. */
export interface SystemFacts {
  readonly nodes: number;
  /** The largest mean round-trip time between two nodes, in seconds. */
  readonly longestRtt: number;
  /** Number of regions that contain nodes. */
  readonly regions: number;
  /** The name of each node's site. */
  readonly sites?: readonly string[];
  /** Mean duration of a synchronous write on the slowest disk, in seconds, or 0 without a disk. */
  readonly write: number;
}

/** The names of a network's sites, and each node's site as an index into them. */
export type SitesOfNodes = Pick<NetworkSpec, "sites" | "placement">;

/** The load that clients put on the servers. */
export interface ServedLoad {
  /** Requests per second sent to each node. */
  readonly rates: readonly number[];
  /** Fraction of requests that are reads. */
  readonly reads: number;
  readonly keys: number;
}

/** The state of the cluster when a run ends. */
export interface RunEnd {
  /**
   * For each node, the number of nodes that it can exchange messages with, including itself. 0 if it is down.
   */
  readonly reach: readonly number[];
  readonly settings: ValuesOf<ParameterTable>;
}

/** The context of a timed driver, which can describe the links and disks of an embedded protocol's group. */
export interface KnowsLayout {
  factsAmong(members: readonly NodeId[]): SystemFacts;
}
