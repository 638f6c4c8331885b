/** Settings, messages, and state for the servers and sentinels of `sentinel`. */
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import type { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { countSetting, nodeCountSetting, timeoutSetting, timeSetting } from "../../setting-shapes.ts";

const SOURCE = "Redis 7.0, src/sentinel.c";

export const parameters = {
  servers: nodeCountSetting(
    "number of Redis servers, starting from node 0, which is the initial primary; the remaining nodes are sentinels; 0 means half of the nodes",
    "automatic",
  ),
  downAfter: timeSetting(
    "time without a reply after which a sentinel considers a server down (down-after-milliseconds in Redis)",
    30,
    `${SOURCE}, sentinel_default_down_after`,
  ),
  quorum: countSetting(
    "number of sentinels that must agree that the primary is down before a failover starts; the failover also needs votes from a majority; 0 means a majority",
    "automatic",
  ),
  failoverTimeout: timeoutSetting(
    "time after which a failover attempt is abandoned; consecutive attempts start at least twice this time apart",
    180,
    `${SOURCE}, sentinel_default_failover_timeout`,
  ),
  minReplicas: countSetting(
    "number of replicas that must have reported within `maxLag` for the primary to accept writes (min-replicas-to-write in Redis); 0 disables the check",
    0,
  ),
  maxLag: timeSetting(
    "maximum time since a replica's last report for the replica to count toward `minReplicas`; 0 disables the check",
    10,
    "Redis 7.0, redis.conf: min-replicas-max-lag",
  ),
  syncWrites: {
    kind: "boolean",
    default: false,
    meaning:
      "whether the primary acknowledges a write only after its disk has stored it (appendfsync always in Redis)",
  },
  reads: {
    kind: "choice",
    choices: ["primary", "nearest"],
    default: "primary",
    meaning:
      "which server serves reads: the primary, or the server that the client contacted, which may return stale data",
  },
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

/** A server's data set and replication position. */
export interface Data {
  /**
   * Replication ID, which a primary regenerates when it is promoted or restarts. Two offsets are comparable
   * only if they have the same replication ID.
   */
  history: number;
  /** Offset of the last write, and the epoch of the primary that accepted it. */
  offset: number;
  era: number;
  machine: StateMachine;
}

export type SentinelMessage =
  /** A write replicated from the primary. */
  | { readonly kind: "copy"; readonly history: number; readonly offset: number; readonly write: Operation }
  /**
   * A `held` message reports a replica's offset to the primary. A `data` message carries a full
   * resynchronization.
   */
  | { readonly kind: "held"; readonly history: number; readonly offset: number }
  | ({ readonly kind: "data" } & Data)
  /**
   * A `check` follows the writes up to `offset`, so a replica that lacks one on its arrival has missed it. That replica
   * replies with `resync`. Both carry the number of full copies that the primary had sent to it.
   */
  | { readonly kind: "check"; readonly history: number; readonly offset: number; readonly copies: number }
  | { readonly kind: "resync"; readonly copies: number }
  /** Sentinels monitor servers with Redis's PING and INFO commands. */
  | { readonly kind: "ping" }
  | { readonly kind: "pong" }
  | { readonly kind: "info" }
  | {
      readonly kind: "role";
      /** The primary that the server follows, or the server's own ID if the server is the primary. */
      readonly primary: NodeId;
      readonly epoch: number;
      readonly offset: number;
    }
  /**
   * Failover commands from a sentinel. `order` is the sentinel's epoch, which lets servers ignore stale
   * commands.
   */
  | { readonly kind: "promote"; readonly epoch: number }
  | { readonly kind: "follow"; readonly primary: NodeId; readonly epoch: number; readonly order: number }
  /** Redis's is-master-down-by-addr query. It also requests a vote for `candidate`, unless that is −1. */
  | { readonly kind: "ask"; readonly epoch: number; readonly candidate: NodeId }
  | { readonly kind: "opinion"; readonly isDown: boolean; readonly epoch: number; readonly vote: NodeId }
  /** Announces the current primary and the epoch in which it was promoted (`since`). */
  | {
      readonly kind: "hello";
      readonly primary: NodeId;
      readonly since: number;
      readonly epoch: number;
    }
  /** The peer's operating system closed the connection because the process was killed. */
  | { readonly kind: "closed" };

/** Durable state. A server stores its data and role. A sentinel stores its vote and the current primary. */
export interface Durable extends Data {
  epoch: number;
  order: number;
  primary: NodeId;
  vote: NodeId;
}

export type SentinelRecord =
  | { readonly kind: "write"; readonly offset: number; readonly write: Operation }
  | ({ readonly kind: "data" } & Data)
  | ({ readonly kind: "role" } & Omit<Durable, "offset" | "machine">);

export interface SentinelRules {
  /** Whether a sentinel that last voted in epoch `voted` may vote in the requested epoch. */
  mayVote(voted: number, asked: number): boolean;
  /** Whether the write at `offset` is the next one that a replica may apply. */
  isNext(held: number, offset: number): boolean;
  /** Returns the number of votes that a sentinel needs to lead a failover, including its own. */
  votesNeeded(sentinels: number, quorum: number): number;
}

export type Ctx = Context<Settings, SentinelMessage, SentinelRules>;

/** An acknowledged write that some replica may not have yet. */
interface AcknowledgedWrite {
  readonly id: number;
  readonly offset: number;
}

export interface ServerNode extends Data {
  readonly kind: "server";
  readonly id: NodeId;
  /** The primary that this server follows, or this server's own ID if this server is the primary. */
  primary: NodeId;
  /**
   * The epoch in which this server's primary was promoted. `order` holds the epoch of the last
   * sentinel command that this server accepted.
   */
  epoch: number;
  order: number;
  /**
   * The primary's record of each replica. `at` and `offset` are the time and offset of the replica's last
   * report. `due` is the primary's own offset at that report, and `copies` counts the full copies that it
   * has sent to the replica.
   */
  readonly reports: { at: number; offset: number; due: number; copies: number }[];
  /**
   * The writes that this server acknowledged as primary. They are kept only to count the writes lost in a
   * failover.
   */
  answered: AcknowledgedWrite[];
  timesLed: number;
  acknowledged: number;
  lost: number;
  copied: number;
}

/** A sentinel's view of one server. */
export interface MonitoredServer {
  /** Send time of the oldest outstanding ping, or NaN if there is none. */
  silentSince: number;
  pingedAt: number;
  pongAt: number;
  /** Whether the connection is closed, and the time of the last reconnection. */
  isClosed: boolean;
  openedAt: number;
  infoSentAt: number;
  /**
   * The replication offset in the server's last INFO reply. `infoReceivedAt` is the time of that reply.
   * `wrongRoleSince` is when the server began to report an unexpected role (NaN if its role is as expected).
   */
  offset: number;
  infoReceivedAt: number;
  wrongRoleSince: number;
}

/**
 * Another sentinel's latest report on whether the primary is down, with that sentinel's vote and the time at
 * which the report arrived.
 */
export interface Opinion {
  isDown: boolean;
  at: number;
  epoch: number;
  vote: NodeId;
}

export interface WatcherNode {
  readonly kind: "sentinel";
  readonly id: NodeId;
  readonly servers: MonitoredServer[];
  /** The other sentinels' latest reports on whether the primary is down, keyed by node ID. */
  readonly opinions: Map<NodeId, Opinion>;
  /** The current primary, and the epoch in which it was promoted. */
  primary: NodeId;
  since: number;
  /** The highest epoch seen, this sentinel's last vote, and the epoch of that vote. */
  epoch: number;
  vote: NodeId;
  votedIn: number;
  isDown: boolean;
  /** Stage of the failover that this sentinel is attempting. */
  stage: "none" | "election" | "choice" | "order" | "promotion";
  attempt: number;
  startedAt: number;
  stageSince: number;
  chosen: NodeId;
  helloSentAt: number;
}

export type SentinelNode = ServerNode | WatcherNode;

const WORDS: Readonly<Partial<Record<SentinelMessage["kind"], number>>> = { copy: 2, held: 2, role: 3 };
const WORD_BYTES = 8;

export function messageBytes(message: SentinelMessage, { headerBytes }: Settings): number {
  const values = message.kind === "copy" ? message.write.bytes : 0;
  const data = message.kind === "data" ? message.machine.bytes : 0;
  return headerBytes + WORD_BYTES * (WORDS[message.kind] ?? 1) + values + data;
}

export function recordBytes(record: SentinelRecord, { headerBytes }: Settings): number {
  if (record.kind === "write") return headerBytes + record.write.bytes;
  return headerBytes + (record.kind === "data" ? record.machine.bytes : 0);
}
