/** Optional protocol members through which checkers and studies look into a run. */
import type { CountedAt, Counts, OwnMeasure } from "./custom-metrics.ts";
import type { KeptClocks } from "./synchronized-clocks.ts";
import type { RunEnd } from "./system-facts.ts";

/** Support for `protolab check` and for known bugs. */
export interface Checking<Node, Rules> {
  /**
   * The safety-critical decisions, one function each, which handlers call through `context.rules`. To inject
   * a known bug, override one rule: `{ ...protocol, rules: { ...rules, mayVote: () => true } }`.
   */
  readonly rules?: Rules;
  /**
   * Returns a revision number for the node. The number must change whenever the node changes any state that
   * the invariants in `always` read. Random walks and large timed runs skip the invariants while the number
   * stays the same, although a walk still checks them at its end. Without this method, the invariants are
   * checked after every handler.
   */
  revision?(node: Node): number;
  /** Actions per random walk in `protolab check`. Defaults to 200. Raise it for message-heavy protocols. */
  readonly walkLength?: number;
}

/** A replica's position in a replicated log. Positions count writes from the start of the log. */
export interface LogProgress {
  readonly applied: number;
  /** The position up to which this node knows the log to be committed. Defaults to `applied`. */
  readonly committed?: number;
  /** The version of the log, if a failover can drop committed writes. The new primary must be the first to report it. */
  readonly epoch?: number;
  /** The nodes that should have the log, if this node decides that. By default, all that report a position. */
  readonly members?: readonly number[] | undefined;
}

/** The protocol's own metrics, and the counters behind them. */
export interface Measuring<Settings, Node, Rules> {
  /** Protocol-specific metrics. Studies estimate, tabulate, plot, and compare them like built-in ones. */
  readonly measures?: Readonly<Record<string, OwnMeasure>>;
  /**
   * Returns the node's counters since it started, from which `measures` are computed. The argument `at` is
   * passed at the end of the run. In that call, also count the time spent so far in waits that have not
   * finished. Otherwise, the longest waits will be missed.
   */
  counts?(node: Node, at?: CountedAt<Settings>): Counts;
  /**
   * Carries counters across a crash. Copy the fields that `counts` needs from `before`, the pre-crash state,
   * and nothing else. Handlers must not act on these fields, because a real node would have lost them.
   */
  countOn?(node: Node, before: Node): void;
  /**
   * Completes a node's counters at the end of a run with events that only the whole cluster shows. `counts`
   * excludes the warm-up.
   */
  finalCounts?(counts: Counts, node: Node, nodes: readonly Node[]): Counts;
  /**
   * Recovery conditions that a study can time after a fault. For example, `replicasAgree` adds the metrics
   * `replicasAgreeAfterPartitionEnd` and `replicasAgreeNeverAfterPartitionEnd`. Each function takes the nodes
   * that are up when the fault occurs and returns the predicate to wait for.
   */
  readonly recoveryConditions?: Readonly<
    Record<string, (atFault: readonly Node[]) => (nodes: readonly Node[]) => boolean>
  >;
  /** Describes the one log that all replicas apply. It gives the protocol the metrics `replicaLag` and `replicationDelay`. */
  readonly replicatedLog?: {
    /** Returns null for a node that holds no replica. */
    progress(node: Node): LogProgress | null;
    /** Returns false if these settings divide the data among several logs. */
    isSingle?(settings: Settings): boolean;
    /** Set this if a replica replays only the writes that its disk has stored. Its lag then includes that wait. */
    readonly storesFirst?: true;
  };
  /** The names that `context.tag` accepts. `by=tag` splits latencies by them. A request starts with the first. */
  readonly tags?: readonly string[];
  /**
   * The clocks that the protocol maintains. The metrics in `clockMeasures` report how far these clocks are
   * from true time, which handlers never see.
   */
  readonly clocks?: KeptClocks<Settings, Node, Rules>;
}

/** The words in which results describe the protocol. */
export interface Labels<Node> {
  /**
   * Summarizes a node in one line for scripts and diagrams: `leader of term 3, log 1 1 3, committed 2`. The
   * animation shows each part in a row, and draws parts in the form of the last two as a log.
   */
  describe?(node: Node): string;
  /**
   * Returns a human-readable summary of how a run ended, such as `Value: …` for single-decree Paxos. Crashed
   * nodes appear in their last state. Without `end`, all nodes are assumed to be up.
   */
  outcome?(nodes: readonly Node[], end?: RunEnd): Readonly<Record<string, string | number>>;
  /** False if the protocol commits nothing, like a queue. Commit latency is then labeled response time. */
  readonly commits?: false;
  /** Label for request latency in tables and charts, such as `job time` or `produce latency`. */
  readonly latencyTitle?: string;
  /** Label for node 0 in the titles of utilization metrics, such as `the load balancer`. */
  readonly firstNodeTitle?: string;
  /**
   * The papers' names of roles, for the steps of a derivation, such as `{ follower: "backup" }`. A key is a role
   * as metrics name it, or `to KIND` for the node that receives a message of that kind. Metrics and selectors
   * keep their names.
   */
  readonly roleNames?: Readonly<Record<string, string>>;
}
