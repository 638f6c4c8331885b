/** What the nodes of `sentinel` keep and send: servers with their data, and the sentinels that watch them. */
import type { ValuesOf } from "../../../core/parameters.ts";
import type { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { countSetting, timeSetting } from "../../setting-shapes.ts";

const SOURCE = "Redis 7.0, src/sentinel.c";

export const parameters = {
  servers: countSetting(
    "servers: the first nodes, node 0 being the primary at first; all others are sentinels; 0: half of the nodes",
    0,
  ),
  downAfter: timeSetting(
    "time without an answer after which a sentinel takes a server to be down",
    30,
    `${SOURCE}, sentinel_default_down_after`,
  ),
  quorum: countSetting(
    "sentinels that must take the primary to be down before one of them may replace it; 0 is a majority. That one needs the votes of a majority, too",
    0,
  ),
  failoverTimeout: timeSetting(
    "time after which an attempt to replace the primary has failed; the next one begins twice as long after the last",
    180,
    `${SOURCE}, sentinel_default_failover_timeout`,
  ),
  minReplicas: countSetting(
    "replicas that must have reported lately, or the primary refuses writes; 0: it takes them without any",
    0,
  ),
  maxLag: timeSetting(
    "of `minReplicas`: how old a replica's last report may be",
    10,
    "Redis 7.0, redis.conf: min-replicas-max-lag",
  ),
  reads: {
    kind: "choice",
    choices: ["primary", "nearest"],
    default: "primary",
    meaning: "which server answers a read: the primary, or the contacted server, however old its copy is",
  },
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

/** Everything that a server holds. */
export interface Data {
  /** The primary gives its data a number when it is appointed or restarts: offsets are comparable within a history. */
  history: number;
  /** Number of the last write, and the epoch of the primary that took it. */
  offset: number;
  era: number;
  machine: StateMachine;
}

export type SentinelMessage =
  /** A write of the primary, to its replicas. */
  | { readonly kind: "copy"; readonly history: number; readonly offset: number; readonly write: Operation }
  /** How far a replica is; and everything, for one that lacks something. */
  | { readonly kind: "held"; readonly history: number; readonly offset: number }
  | ({ readonly kind: "data" } & Data)
  /** A sentinel asks a server whether it lives, and what it is. */
  | { readonly kind: "ping" }
  | { readonly kind: "pong" }
  | { readonly kind: "info" }
  | {
      readonly kind: "role";
      /** The server that it follows; of the primary, itself. */
      readonly primary: NodeId;
      readonly epoch: number;
      readonly offset: number;
    }
  /** And orders it to be the primary, or to follow it. `order` is the epoch of the sentinel: newer orders count. */
  | { readonly kind: "promote"; readonly epoch: number }
  | { readonly kind: "follow"; readonly primary: NodeId; readonly epoch: number; readonly order: number }
  /** Is the primary down, and may this candidate replace it (−1: there is none)? */
  | { readonly kind: "ask"; readonly epoch: number; readonly candidate: NodeId }
  | { readonly kind: "opinion"; readonly isDown: boolean; readonly epoch: number; readonly vote: NodeId }
  /** Who the primary is, as decided in an epoch. */
  | {
      readonly kind: "hello";
      readonly primary: NodeId;
      readonly since: number;
      readonly epoch: number;
    }
  /** A machine has closed the connection of a process that was killed. */
  | { readonly kind: "closed" };

/** What a disk keeps: of a server its data and role, of a sentinel its vote and who the primary is. */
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
  /** Whether a sentinel that has voted in one epoch may vote in another. */
  mayVote(voted: number, asked: number): boolean;
  /** Whether a replica may take a write in: the next one. */
  isNext(held: number, offset: number): boolean;
  /** Votes that a sentinel needs to replace the primary, its own included. */
  votesNeeded(sentinels: number, quorum: number): number;
}

export type Ctx = Context<Settings, SentinelMessage, SentinelRules>;

/** A write that the primary has answered and some replica may lack. */
interface Answered {
  readonly id: number;
  readonly offset: number;
}

export interface ServerNode extends Data {
  readonly kind: "server";
  readonly id: NodeId;
  /** Whom it follows; itself as the primary. */
  primary: NodeId;
  /** In which its primary was appointed, and of the last order that it has heeded. */
  epoch: number;
  order: number;
  /** Of the primary, by server: when it last reported, how far it was, what it must have by the next check, and the last check. */
  readonly reports: { at: number; offset: number; due: number; checkedAt: number }[];
  /** Only for counting. */
  answered: Answered[];
  timesLed: number;
  acknowledged: number;
  lost: number;
  copied: number;
}

/** A server as a sentinel sees it. */
export interface Watched {
  /** When the first ping was sent that is not answered yet; NaN: all are. */
  silentSince: number;
  pingedAt: number;
  answeredAt: number;
  /** Its connection is closed, and when it was last opened again. */
  isClosed: boolean;
  openedAt: number;
  askedAt: number;
  /** What it last said of itself, and since when this is not what it should be (NaN: it is). */
  offset: number;
  toldAt: number;
  strangeSince: number;
}

/** Another sentinel's opinion, and when it came. */
export interface Opinion {
  isDown: boolean;
  at: number;
  epoch: number;
  vote: NodeId;
}

export interface WatcherNode {
  readonly kind: "sentinel";
  readonly id: NodeId;
  readonly servers: Watched[];
  /** By node. */
  readonly opinions: Map<NodeId, Opinion>;
  /** The primary, and the epoch in which it was appointed. */
  primary: NodeId;
  since: number;
  /** The newest epoch that it has heard of; its last vote and the epoch of that. */
  epoch: number;
  vote: NodeId;
  votedIn: number;
  isDown: boolean;
  /** Of an attempt to replace the primary: how far it is. */
  stage: "none" | "election" | "choice" | "order" | "promotion";
  attempt: number;
  startedAt: number;
  stageSince: number;
  chosen: NodeId;
  greetedAt: number;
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
