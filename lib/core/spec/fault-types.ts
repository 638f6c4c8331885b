/**
 * Fault specs. They are plain data within the system spec, so they can be sent to worker threads, saved to
 * files, and used to identify results.
 *
 * Each spec gives the fault's effect and its timing, which is either scheduled or random. All times are in
 * seconds.
 */
import type { DistributionSpec } from "../distributions.ts";

/**
 * Timing of a scheduled fault, which starts at `at`, lasts for `lasts`, and repeats with period `every`.
 *
 * The fault ends for good at `until`. If `lasts` is null, the fault never heals. If `every` is null, the
 * fault occurs once. If `until` is null, there is no cutoff.
 */
export interface ScheduledTimes {
  readonly times: "scheduled";
  readonly at: number;
  readonly lasts: number | null;
  readonly every: number | null;
  readonly until: number | null;
  /**
   * With `"worst"`, the fault comes just after every periodic timer has fired. With `"start"`, the timers run as they
   * would without the fault. Otherwise, each run draws their phases.
   */
  readonly phase?: "worst" | "start";
}

/**
 * Timing of a random fault, which alternates between a sampled time to failure and a sampled time to repair.
 *
 * The fault ends for good at `until`, unless that is null.
 */
export interface RandomTimes {
  readonly times: "random";
  readonly mttf: DistributionSpec;
  readonly mttr: DistributionSpec;
  readonly until: number | null;
}

export type FaultTimes = ScheduledTimes | RandomTimes;

/**
 * The node that a fault affects. `leader` and `random` are resolved when the fault starts. `each` applies the
 * fault to every node independently.
 */
export type FaultTarget = number | "leader" | "random" | "each";

/** Directed links, as (sender, receiver) pairs of node IDs. Null means all links. */
export type FaultLinks = readonly (readonly [from: number, to: number])[] | null;

interface Timed {
  readonly when: FaultTimes;
}
interface AtNode extends Timed {
  readonly node: FaultTarget;
  /** If the fault's target is `each`, only nodes with this protocol role are affected. */
  readonly role?: string;
  /** If the fault's target is `each`, only nodes at this site are affected. */
  readonly site?: string;
  /** If the fault's target is `each`, only these nodes are affected. */
  readonly nodes?: readonly number[];
  /** If the fault's target is `random`, the fraction of the nodes that are picked when the fault starts. */
  readonly share?: number;
}

/** A fault that crashes a node. When the fault ends, the node restarts from its disk. */
export interface CrashFault extends AtNode {
  readonly fault: "crash";
  /** If true, only the process dies. The machine closes its connections, so peers notice the crash. */
  readonly killed?: boolean;
}
/** A fault that pauses a process without losing state, like a long GC pause or a suspended VM. */
export interface PauseFault extends AtNode {
  readonly fault: "pause";
}
/** A fault that multiplies a node's CPU times by `factor`. */
export interface SlowNodeFault extends AtNode {
  readonly fault: "slow node";
  readonly factor: number;
}
/** A fault that multiplies a node's disk write times by `factor`. */
export interface SlowDiskFault extends AtNode {
  readonly fault: "slow disk";
  readonly factor: number;
}
/**
 * A fault that makes disk writes fail.
 *
 * A node whose write fails stops, because it must not acknowledge data that it could not persist. It restarts
 * when the fault ends.
 */
export interface FailingDiskFault extends AtNode {
  readonly fault: "failing disk";
}
/**
 * A fault that skews a node's clocks.
 *
 * The wall clock jumps forward by `offset` seconds (backward if negative) and keeps that offset. While the
 * fault lasts, the wall clock, the monotonic clock, and timers all run fast by `drift` (0.01 is 1%). The
 * monotonic clock never jumps.
 */
export interface ClockFault extends AtNode {
  readonly fault: "clock";
  readonly offset: number;
  readonly drift: number;
}
/** A fault that drops each message with the given probability. */
export interface LossFault extends Timed {
  readonly fault: "loss";
  readonly links: FaultLinks;
  readonly probability: number;
}
/** A fault that duplicates each message with the given probability. The copy has an independent delay. */
export interface DuplicationFault extends Timed {
  readonly fault: "duplication";
  readonly links: FaultLinks;
  readonly probability: number;
}
/**
 * A fault that delays each message by `extra` with the given probability, so that later messages overtake it.
 *
 * This also reorders messages on stream links.
 */
export interface ReorderingFault extends Timed {
  readonly fault: "reordering";
  readonly links: FaultLinks;
  readonly probability: number;
  readonly extra: DistributionSpec;
}
/** A fault that adds `extra` to the delay of every message. Stream links still deliver in order. */
export interface DelayFault extends Timed {
  readonly fault: "delay";
  readonly links: FaultLinks;
  readonly extra: DistributionSpec;
}
/** A fault that adds `extra` to every message that one node sends, including its replies to remote clients. */
export interface NodeDelayFault extends DelayFault, AtNode {}
/** A fault that multiplies a node's outgoing and incoming bandwidth by `factor`. */
export interface BandwidthFault extends AtNode {
  readonly fault: "bandwidth";
  readonly factor: number;
}
/**
 * A network partition, which blocks all traffic between groups of nodes in both directions.
 *
 * Nodes that are not listed form one more group. Clients that are colocated with a node are on that node's
 * side. Clients at a site can reach any node that at least half of the site's nodes can reach, so on a LAN
 * they stay with the majority.
 */
export interface PartitionFault extends Timed {
  readonly fault: "partition";
  readonly groups: readonly (readonly number[])[];
}
/** A fault that drops all messages on the given directed links, for one-way and partial partitions. */
export interface CutFault extends Timed {
  readonly fault: "cut";
  readonly links: readonly (readonly [from: number, to: number])[];
}
/**
 * A fault that disconnects one node, such as the leader, from all others.
 *
 * The node is resolved when the fault starts.
 */
export interface IsolationFault extends AtNode {
  readonly fault: "isolation";
  /** Direction of the blocked traffic, from the node's point of view. */
  readonly way: "both" | "in" | "out";
}
/** An operator action that sends one of the protocol's `commands` to a node. */
export interface CommandFault extends AtNode {
  readonly fault: "command";
  readonly command: string;
  readonly argument: number;
}

/**
 * A Byzantine fault, in which a node deviates from the protocol.
 *
 * The node either runs one of the protocol's known bugs, or misbehaves as its handlers choose while
 * `context.isByzantine` is true.
 */
export interface LyingFault extends AtNode {
  readonly fault: "lying";
  /**
   * Name of the known protocol bug that the node runs. If absent, the node's handlers see `context.isByzantine` as
   * true and choose how to misbehave.
   */
  readonly bug?: string;
}

export type FaultSpec =
  | CrashFault
  | PauseFault
  | SlowNodeFault
  | SlowDiskFault
  | FailingDiskFault
  | ClockFault
  | LossFault
  | DuplicationFault
  | ReorderingFault
  | DelayFault
  | NodeDelayFault
  | BandwidthFault
  | PartitionFault
  | CutFault
  | IsolationFault
  | CommandFault
  | LyingFault;
