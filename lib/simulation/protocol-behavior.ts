/** Optional protocol members that decide how a system is built and how it runs. */
import type { IsolationLevel } from "../core/history-types.ts";
import type { NodeId } from "../core/spec/system.ts";
import type { Context, MessageShape } from "./context.ts";
import type { UsualSettings } from "./shared-settings.ts";
import type { NodeLimit } from "./size-limits.ts";
import type { SitesOfNodes, SystemFacts } from "./system-facts.ts";
import type { Traits } from "./traits.ts";

/** The defaults of the settings, and the constraints between them. */
export interface Configuration<Settings> {
  /**
   * Default machine, workload, and run settings for `npx protolab simulate`, written as on the command line:
   * `{ nodes: 1000, clients: "none" }`. Use a function if they depend on other settings. It may also
   * return defaults for the protocol's own settings.
   */
  readonly defaults?: UsualSettings | ((given: Readonly<Record<string, unknown>>) => UsualSettings);
  /** Resolves defaults that depend on the system. For example, a quorum size of 0 becomes a majority. */
  readonly derive?: (settings: Settings, facts: SystemFacts) => Settings;
  /** Validates constraints between settings, such as heartbeat < election timeout. Throws `DomainError`. */
  readonly check?: (settings: Settings, nodes: number) => void;
}

/** The number of nodes, and what each of them does. */
export interface Topology<Settings, Node> {
  /**
   * The entry of `LIMITS` above which a system has too many nodes to be built:
   *
   * - `groupNodes` (20,000) if messages or state grow with the square of the number of nodes.
   * - `fleetNodes` (100,000) if work grows linearly, but each node keeps much state.
   * - `nodes` (a million), which is the default.
   */
  readonly nodeLimit?: NodeLimit;
  /** Describes the protocol's copies, load, and conflicts, so that results can warn of an unfair or inexact comparison. */
  readonly traits?: (settings: Settings, nodes: number) => Traits;
  /** Returns a node's role, such as `router` or `server`, if nodes differ. Machines can be set per role. */
  role?(node: NodeId, settings: Settings): string;
  /** Returns whether a node is a leader. Faults and diagrams use this to find "the leader". */
  leads?(node: Node): boolean;
  /** Set this if the nodes lead in turn. The metrics of the leader then describe the first node, as without a leader. */
  readonly rotatesLeader?: true;
  /** Number of nodes, counted from the last, that hold no data. A testbed adds them to `nodes`. Defaults to 0. */
  readonly masters?: number;
  /**
   * Whether a node is billed as a machine. By default, every node is billed unless its role is `client`,
   * `dispatcher`, or `router`.
   */
  isBilled?(node: NodeId, settings: Settings): boolean;
  /**
   * Renumbers the nodes of a network, for a protocol whose roles follow from node numbers. Returns the site of
   * each node. Every site must keep its number of nodes.
   */
  arrange?(settings: Settings, network: SitesOfNodes): readonly number[];
}

/**
 * The meaning of a protocol's replies, which determines how its histories are checked.
 *
 * - `register`: a write returns its ID and a read returns the last value written. Checked for
 *   linearizability.
 * - `sessions`: like `register`, but reads may be stale. Checked for the session guarantees.
 * - `eventual`: a read returns some previously written value. Staleness is measured.
 * - `timestamps`: a reply says when the operation took effect. To clients, timestamp order should be
 *   indistinguishable from real-time order. Violations are counted.
 * - `decision`: every reply is the single decided value.
 * - `none`: replies are not checked.
 */
export type Answers = "register" | "sessions" | "eventual" | "timestamps" | "decision" | "none";

/** The requests that clients may send, and what the replies guarantee. */
export interface ClientContract<Settings> {
  /** The meaning of replies, optionally as a function of the settings. Defaults to `register`. */
  readonly answers?: Answers | ((settings: Settings) => Answers);
  /** The isolation level of multi-key transactions. Defaults to `strict-serializable`. */
  readonly isolation?: (settings: Settings) => IsolationLevel;
  /**
   * True if the protocol supports operations on any data type (any `semantics`), because all replicas apply
   * them in the same order (see `StateMachine`). To support only some semantics, list their names.
   */
  readonly calls?: boolean | readonly string[];
  /** Whether the protocol supports range scans. A scan returns the value of its first key. */
  readonly scans?: boolean;
  /** Whether the reply to a scan is as large as all values in its range. By default, it counts as one value. */
  readonly repliesWithRange?: boolean;
  /** Returns the number of different nodes whose replies a client waits for, such as f + 1. Defaults to 1. */
  readonly replyQuorum?: (nodes: number, settings: Settings) => number;
  /** Whether retrying a write is unsafe, especially at another node, because it could be applied twice. */
  readonly noWriteRetry?: boolean | ((settings: Settings) => boolean);
  /**
   * Set this if rejections are part of normal operation (aborts, held locks, full queues). Otherwise, a
   * rejection counts as an outage.
   */
  readonly refuses?: true;
  /** Set this if handlers read `operation.bytes`, so payload size matters even with unlimited bandwidth. */
  readonly readsPayload?: true;
  /** Whether handlers call `context.execute`. Otherwise, a study rejects the setting `cpuExecute`. */
  readonly executes?: boolean;
  /**
   * The only kinds of messages that wait for their handler's commands, such as a forwarded reply. Other messages and
   * disk writes then overtake them, as if another thread executed the commands. By default, all output waits, in order.
   */
  readonly sentAfterExecution?: readonly string[];
}

/** Additions to the required handlers of messages and timers. */
export interface Events<Settings, Node, Message extends MessageShape, Rules> {
  /**
   * Number of instances of each timer per node, as when a node belongs to several groups. Defaults to 1.
   * Instance 0 uses the plain name. The others add their index (`election/3`), which their handler receives.
   */
  timerSets?(settings: Settings): number;
  /** Operator commands with one numeric argument, such as "transfer leadership to 2" or "add node 4". */
  readonly commands?: Readonly<
    Record<string, (node: Node, argument: number, context: Context<Settings, Message, Rules>) => void>
  >;
  /**
   * The message that tells peers that a node's connections have closed. Peers receive it when the node's
   * process is killed, and in response to anything they send to the node while it is down. If this field is
   * absent, peers are not notified.
   */
  readonly closed?: Message;
  /**
   * The message kinds sent without TCP_NODELAY. Under Nagle's algorithm, a partial packet waits until the
   * previous partial packet to the same node is acknowledged. By default, all messages are sent immediately.
   */
  readonly nagle?: (settings: Settings) => readonly string[];
  /**
   * The message kinds that use a second connection to each peer, such as batches. It has its own order, TCP
   * window, and Nagle buffer, so other messages can overtake these. Both connections share the node's link.
   *
   * A node's incoming link serves messages in the order in which they begin to arrive. A remote client has no
   * outgoing link to interleave its messages, so they still queue together there if bandwidth is limited.
   */
  readonly secondConnection?: readonly string[];
}

/** The state that survives a crash. It is built solely from the records that the node persisted. */
export interface DurableState<Settings, Durable, Rules = unknown> {
  /** Returns the state of a node that has never written to disk. */
  empty(settings: Settings, nodes: number, rules: Rules): Durable;
  /** Applies a record that has become durable. Records arrive in the order of the `persist` calls. */
  store(durable: Durable, record: object, rules: Rules): void;
}

/** The state on disk, and the faults that the protocol tolerates. */
export interface FaultTolerance<Settings, Durable, Rules> {
  /** Required for crash recovery. Without it, runs that include crashes are rejected. */
  readonly durable?: DurableState<Settings, Durable, Rules>;
  /** Size of a record on disk, in bytes. Omit it if the protocol persists nothing. */
  recordBytes?(record: object, settings: Settings): number;
  /**
   * Returns the largest clock drift at which the protocol is still correct. Protocols that use leases have
   * such a limit. If this member is absent or returns Infinity, any drift is tolerated.
   */
  readonly driftBound?: (settings: Settings) => number;
  /** Number of Byzantine nodes tolerated. `protolab check` makes up to this many nodes Byzantine. */
  readonly maxByzantine?: (nodes: number, settings: Settings) => number;
}
