/** Settings, messages, and node state for Spanner. */
import { DomainError } from "../../../core/errors.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import type { Step } from "../../../semantics/transaction.ts";
import type { Context, NodeId, Operation, SystemFacts, TimeInterval } from "../../../simulation/protocol.ts";
import { clockSync } from "../../clocks/clock-sync.ts";
import { headerBytesSetting, heartbeatIntervalSetting } from "../../consensus/settings.ts";
import type { Calls, Group } from "../../parts/calls.ts";
import { LOGS, logOf, logSetting } from "../../parts/logs.ts";
import type { Part, PartReply } from "../../parts/part.ts";
import type { Holder } from "../../parts/with-parts.ts";
import { nodeCountSetting, timeoutSetting } from "../../setting-shapes.ts";
import type { LockTable } from "../lock-table.ts";
import { deriveTimeouts, restartDelaySetting, rpcTimeoutSetting } from "../stores.ts";
import type { GroupState, LockedKey } from "./log.ts";
import type { SpannerRules } from "./rules.ts";

export const parameters = {
  groups: nodeCountSetting("number of replica groups (shards) that the keys are spread over", 2, 1),
  servers: nodeCountSetting(
    "number of nodes that host replicas, starting at node 0; 0 means all but the last node. The node after them is the time server",
    "automatic",
  ),
  replicas: nodeCountSetting("replicas per group; 0 means 3, or all servers if there are fewer", "automatic"),
  log: logSetting,
  leaderLease: {
    dimension: "time",
    above: 0,
    default: 10,
    meaning:
      "leader lease duration, which limits how far into the future a leader may assign timestamps; the next leader assigns only timestamps after the end of that lease",
    source: "Corbett et al., OSDI 2012, §4.1.1",
  },
  wait: {
    kind: "boolean",
    default: true,
    meaning:
      "whether a commit waits until its timestamp has passed (commit wait); without it, transactions are serializable but not externally consistent",
    source: "Corbett et al., OSDI 2012, §4.1.2",
  },
  writeLocks: {
    kind: "choice",
    choices: ["commit", "read"],
    default: "commit",
    meaning:
      "when a transaction takes the exclusive lock on a key that it reads and then writes: at commit, by upgrading its shared lock (commit), or already at the read (read)",
    source: "Corbett et al., OSDI 2012, §4.2.1",
  },
  pollInterval: clockSync.parameters.pollInterval,
  maxDrift: clockSync.parameters.maxDrift,
  leastDelay: clockSync.parameters.leastDelay,
  restartDelay: restartDelaySetting,
  transactionTimeout: timeoutSetting(
    "time after which a transaction that cannot get its locks fails; 0 means 10 × rpcTimeout",
    "automatic",
  ),
  rpcTimeout: rpcTimeoutSetting,
  heartbeatInterval: heartbeatIntervalSetting,
  electionTimeoutMin: timeoutSetting(
    "minimum election timeout of the replicated logs; 0 uses the log protocol's default",
    "automatic",
  ),
  electionTimeoutMax: timeoutSetting(
    "maximum election timeout of the replicated logs; 0 means twice the minimum",
    "automatic",
  ),
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

/** Identifies one attempt of a transaction. The attempt ID is also the value that the attempt writes. */
interface OfAttempt {
  readonly attempt: number;
}
/** A request to a group's leader. The reply carries the same `call` ID. */
interface ToGroup extends OfAttempt {
  readonly group: number;
  readonly call: number;
}

export type SpannerMessage =
  | PartReply
  /** Locks and reads a key. */
  | (ToGroup & { readonly kind: "access"; readonly key: number; readonly writes: boolean })
  | (OfAttempt & {
      readonly kind: "accessed";
      readonly call: number;
      readonly value: number;
      readonly ticket: number;
    })
  /** Reads keys at a timestamp, without locks. */
  | (ToGroup & { readonly kind: "readAt"; readonly keys: readonly number[]; readonly at: number })
  | (OfAttempt & {
      readonly kind: "wasAt";
      readonly call: number;
      readonly keys: readonly number[];
      /** The values that were read. Null if a required version has been discarded. */
      readonly values: readonly number[] | null;
    })
  /**
   * The client's commit request, sent to every group in `participants`. The first group is the two-phase
   * commit coordinator.
   */
  | (ToGroup & {
      readonly kind: "beginCommit";
      readonly ticket: number;
      readonly touched: readonly LockedKey[];
      readonly participants: readonly number[];
      /** Lower bound on the commit timestamp. */
      readonly since: number;
      readonly bytes: number;
    })
  /** A participant's vote, sent to the coordinator. `at` is the prepare timestamp, or 0 for no. */
  | (ToGroup & { readonly kind: "promised"; readonly participant: number; readonly at: number })
  /** The coordinator's decision, sent to a participant. `at` is the commit timestamp, or 0 to abort. */
  | (ToGroup & { readonly kind: "decide"; readonly coordinator: number; readonly at: number })
  | (OfAttempt & {
      readonly kind: "decided";
      readonly call: number;
      readonly group: number;
      readonly participant: number;
    })
  /** The outcome, sent to the client library. */
  | (OfAttempt & { readonly kind: "ended"; readonly commits: boolean })
  /** A redirect from a replica that is not the leader. `leader` is a hint. */
  | { readonly kind: "elsewhere"; readonly call: number; readonly leader: NodeId | null }
  /**
   * A leader's request that the client library abort this transaction, because an older transaction needs its
   * locks (wound-wait).
   */
  | (OfAttempt & { readonly kind: "abort" })
  /**
   * Sent by the client library when it is told to abort a transaction that is already committing. The
   * receiving group aborts the transaction only if the transaction is still waiting for a lock in that group.
   */
  | (OfAttempt & { readonly kind: "withdraw"; readonly group: number })
  /** Sent by the client to release the locks of an abandoned attempt. */
  | (OfAttempt & { readonly kind: "forget"; readonly group: number })
  | (OfAttempt & { readonly kind: "inquire"; readonly group: number })
  | (OfAttempt & { readonly kind: "alive"; readonly group: number });

export type MessageOf<Kind extends SpannerMessage["kind"]> = Extract<SpannerMessage, { kind: Kind }>;
/** A request that only a group's leader can serve. */
export type LeaderRequest = MessageOf<"access" | "readAt" | "beginCommit" | "promised" | "decide">;
export type Ctx = Context<Settings, SpannerMessage, SpannerRules>;

export interface ReceivedRequest<Message extends LeaderRequest = LeaderRequest> {
  readonly m: Message;
  readonly from: NodeId;
}

/**
 * A ticket is the ID under which a group's leader records a transaction's locks. This value replaces the
 * ticket for a blind write, which holds no locks before its commit.
 */
export const UNLOCKED = -1;

/** A group leader's state for one transaction. */
export interface LocalTransaction {
  /** The node whose client library runs the transaction. This is not the two-phase commit coordinator. */
  readonly coordinator: NodeId;
  /**
   * Identifies this record of the transaction. If the leader drops the transaction and later sees it again,
   * the new record has a different ticket, which reveals that the locks were lost.
   */
  readonly ticket: number;
  /** Keys locked or requested, each mapped to whether the lock is exclusive. */
  readonly keys: Map<number, boolean>;
  /**
   * A transaction starts as `running`. At a participant, it moves through `promising` (logging the prepare
   * record), `promised` (voted yes), and `settling` (logging the commit). At the coordinator, it moves
   * through `gathering` (collecting votes) and `committing` (logging and commit wait).
   */
  status: "running" | "promising" | "gathering" | "promised" | "committing" | "settling";
  /** The request that is waiting for a reply. */
  asked: ReceivedRequest | null;
  /** Call ID of the vote sent to the coordinator. */
  call: number;
  /** The prepare timestamp, replaced by the commit timestamp once that is known. */
  low: number;
  /** Yes votes received, by participant group. */
  readonly votes: Map<number, ReceivedRequest<MessageOf<"promised">>>;
  /**
   * Local time of the client's last message, in seconds. `inquired` is true if the leader has since asked the
   * client whether the transaction is still running.
   */
  heard: number;
  inquired: boolean;
}

/** A replica's leader state for one group. */
export interface LeaderState {
  readonly part: Part;
  readonly group: number;
  /**
   * The stage of this replica's takeover as leader. It first reads the log (`reading`), then logs its
   * takeover (`beginning`), and then leads (`reigning`).
   */
  phase: "idle" | "reading" | "beginning" | "reigning";
  token: number;
  state: GroupState;
  /** ID of the latest log operation. */
  last: number;
  /** Highest timestamp that has been assigned or used for a read. */
  floor: number;
  locks: LockTable;
  readonly txns: Map<number, LocalTransaction>;
  /** The attempts whose commits are logged and wait for their timestamps to pass, in the order of those. */
  inCommitWait: { readonly attempt: number; readonly at: number }[];
  deadlocks: number;
  /** Requests received during the takeover, by call ID. `reads` holds the blocked snapshot reads. */
  readonly waiting: Map<number, ReceivedRequest>;
  readonly reads: Map<number, ReceivedRequest<MessageOf<"readAt">>>;
  /** For each commit, the participants that have not acknowledged it. */
  readonly unacknowledged: Map<number, Set<number>>;
  finished: number[];
  /** Number of pending log operations. `moved` is the local time of the log's latest progress. */
  unanswered: number;
  moved: number;
  isRenewing: boolean;
}

/** The client library's state for one transaction. */
export interface Running {
  readonly operation: Operation;
  readonly steps: readonly Step[];
  readonly began: number;
  attempt: number;
  saw: number[];
  /**
   * For each group in which the transaction holds locks, the ID (ticket) under which the group's leader
   * recorded those locks. At commit, the leader uses the ticket to check that the locks were never lost.
   */
  tickets: Map<number, number>;
  phase: "reading" | "looking" | "committing" | "resting";
  /** IDs of the calls that await a reply. */
  calls: Set<number>;
  /**
   * Local time at which the commit was requested. While the transaction is backing off, this is instead the
   * time of its restart.
   */
  moved: number;
}

export interface SpannerNode extends Holder {
  readonly isTimeServer: boolean;
  readonly calls: Calls<SpannerMessage>;
  readonly groups: readonly Group[];
  readonly leaderStates: ReadonlyMap<number, LeaderState>;
  /**
   * Counter that generates call IDs and the IDs of lock records (tickets). After a crash, it starts above
   * every value used before.
   */
  serial: number;
  readonly running: Map<number, Running>;
  readonly resting: Running[];
  isTimerArmed: boolean;
  committed: number;
  restarts: number;
  reigns: number;
  recovered: number;
  commits: number;
  secondsCommitting: number;
}

/** Returns an ID that is unique across nodes and restarts. */
export const nextSerial = (node: SpannerNode, ctx: Ctx): number => node.serial++ * ctx.nodes + ctx.self;

export const groupOf = (key: number, { groups }: Settings): number => key % groups;

/** Returns a group's replicas. Groups are disjoint if there are enough servers. */
export function membersOf(group: number, { groups, replicas, servers }: Settings): NodeId[] {
  const first = Math.floor((group * servers) / groups);
  return Array.from({ length: replicas }, (_, i) => (first + i) % servers);
}

/**
 * Returns the interval that contains the true time, as reported by the node's embedded clock synchronization
 * protocol. Returns null if the clock has not been synchronized yet.
 */
export function syncedTime({ parts }: Holder): TimeInterval | null {
  const clock = parts[parts.length - 1];
  return clock.protocol.clocks?.read(clock.state, clock) ?? null;
}

/** Returns the node's TrueTime interval (`TT.now`), or null if its clock is not synchronized. */
export const timeAt = (node: SpannerNode, ctx: Pick<Ctx, "wallTime">): TimeInterval | null =>
  node.isTimeServer ? { earliest: ctx.wallTime(), latest: ctx.wallTime() } : syncedTime(node);

/** Returns whether commit wait for a timestamp is over. Always true if commit wait is disabled. */
export const hasPassed = (stamp: number, time: TimeInterval, { settings, rules }: Ctx): boolean =>
  !settings.wait || rules.hasPassed(stamp, time);

/** Sends a request to a group's leader, with retries. Returns the call ID. */
export function callLeader(node: SpannerNode, question: LeaderRequest, ctx: Ctx): number {
  node.calls.ask(question.call, node.groups[question.group], question, ctx);
  return question.call;
}

export function derive(settings: Settings, facts: SystemFacts): Settings {
  const servers = settings.servers || Math.max(1, facts.nodes - 1);
  const replicas = settings.replicas || Math.min(3, servers);
  const log = logOf(LOGS, { ...settings, replicas }, facts).settings;
  const { heartbeatInterval, electionTimeoutMin, electionTimeoutMax } = log;
  return {
    ...settings,
    ...({ heartbeatInterval, electionTimeoutMin, electionTimeoutMax } as Partial<Settings>),
    ...deriveTimeouts(settings, facts),
    servers,
    replicas,
  };
}

export function check({ replicas, servers }: Settings, nodes: number): void {
  if (servers >= nodes)
    throw new DomainError(
      `spanner: the nodes besides the time server must be >= servers ${servers}, got ${nodes - 1}`,
    );
  if (replicas > servers)
    throw new DomainError(`spanner: replicas must be <= servers ${servers}, got ${replicas}`);
}
