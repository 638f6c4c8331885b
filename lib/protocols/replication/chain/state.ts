/** Settings, messages, state, and safety rules for chain replication. */

import { SlidingLog } from "../../../core/collections/sliding-log.ts";
import type { ValueStore } from "../../../core/collections/value-store.ts";
import { DomainError } from "../../../core/errors.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation, ServedLoad, SystemFacts } from "../../../simulation/protocol.ts";
import type { Batching } from "../../consensus/batching.ts";
import { operationsOf } from "../../consensus/commands.ts";
import type { RetransmitTimer } from "../../consensus/retransmission.ts";
import {
  headerBytesSetting,
  heartbeatIntervalSetting,
  leaderBatchSettings,
} from "../../consensus/settings.ts";
import { countSetting, nodeCountSetting, timeoutSetting, timeSetting } from "../../setting-shapes.ts";

export const parameters = {
  servers: nodeCountSetting(
    "number of nodes that store data, starting from node 0; 0 means all but the last node, which is the master",
    "automatic",
  ),
  replicas: nodeCountSetting("number of servers in each chain; 0 means all servers", "automatic"),
  chains: countSetting(
    "number of chains (volumes) that keys are spread over; chain i starts at server i",
    1,
    1,
  ),
  queryTime: timeSetting("service time of a query", 0),
  updateTime: timeSetting("service time of an update at the head", 0),
  applyTime: timeSetting("service time of an update at each server after the head", 0),
  volumeBytes: {
    dimension: "size",
    min: 0,
    default: 0,
    meaning: "initial size of each chain's data, which a new tail must copy",
  },
  heartbeatInterval: heartbeatIntervalSetting,
  lease: timeoutSetting(
    "duration of a server's lease from the master; a server that fails to renew its lease is removed from its chains; 0 means four heartbeat intervals",
    "automatic",
  ),
  clockDriftBound: {
    dimension: "one",
    min: 0,
    below: 1,
    default: 0.1,
    meaning:
      "maximum clock drift, as a fraction; the master waits correspondingly longer for a lease to expire",
  },
  headerBytes: headerBytesSetting,
  ...leaderBatchSettings,
} as const;

export type Settings = ValuesOf<typeof parameters>;

export const NO_NODE = -1;

/**
 * A chain configuration from the master. `members` lists the servers from head to tail. `joining` is the
 * server that is catching up to become the new tail, or −1 if there is none.
 */
export interface Chain {
  readonly id: number;
  readonly epoch: number;
  readonly members: readonly NodeId[];
  readonly joining: NodeId;
}

interface OfChain {
  readonly chain: Chain;
}

/** A client request being routed to its server. `hops` counts the times it has been forwarded. */
export interface RoutedRequest {
  readonly kind: "ask";
  readonly operation: Operation;
  readonly hops: number;
}

export interface Update extends OfChain {
  readonly kind: "update";
  readonly seq: number;
  readonly operation: Operation;
  /** The sender's first uncommitted sequence number. */
  readonly first: number;
}

export interface Sync extends OfChain {
  readonly kind: "sync";
  readonly sent: number;
}

/** Messages that go through a server's work queue. */
export type QueuedMessage = RoutedRequest | Update | Sync;

export type ChainMessage =
  | RoutedRequest
  | Update
  /**
   * Acknowledges that all updates up to `settled` have reached the tail (van Renesse and Schneider 2004, §3).
   */
  | (OfChain & { readonly kind: "ack"; readonly settled: number })
  /**
   * `sync` asks a new or unresponsive successor for its last sequence number. The successor replies with
   * `has`, which shows that the updates in the range (`last`, `sent`] were lost.
   */
  | Sync
  | (OfChain & { readonly kind: "has"; readonly last: number; readonly sent: number })
  | (OfChain & { readonly kind: "snapshot"; readonly last: number; readonly machine: StateMachine })
  /**
   * Sent by a server to itself once an update is durable. `life` identifies the incarnation of the replica.
   */
  | { readonly kind: "stored"; readonly id: number; readonly life: number; readonly seq: number }
  /** Lease renewal. The master's reply includes the chains that changed after epoch `known`. */
  | { readonly kind: "renew"; readonly at: number; readonly known: number }
  | {
      readonly kind: "renewed";
      readonly at: number;
      readonly known: number;
      readonly chains: readonly Chain[];
    }
  | (OfChain & { readonly kind: "caughtUp" })
  /** CRAQ's version query for the committed version of a key (Terrace and Freedman 2009, §2.3). */
  | { readonly kind: "askVersion"; readonly operation: Operation; readonly asker: NodeId }
  | { readonly kind: "version"; readonly operation: Operation; readonly value: number };

export type Ctx = Context<Settings, ChainMessage, ChainRules>;

/** A server's replica of one chain's objects. */
export interface Copy {
  chain: Chain;
  /** This server's predecessor and successor (−1 if none), and whether it is the tail. */
  previous: NodeId;
  next: NodeId;
  isTail: boolean;
  life: number;
  machine: StateMachine;
  /** Updates not yet known to have reached the tail. The paper calls this list `Sent`. */
  log: SlidingLog<Operation>;
  /**
   * `last` is the sequence number of the last update applied. At the tail, `stored` is the sequence number of
   * the last durable update.
   */
  last: number;
  stored: number;
  /** The highest sequence number that the successor has acknowledged, and this server's commit point. */
  acked: number;
  settled: number;
  /** Whether this server has synced with its successor and may forward updates to it. */
  linked: boolean;
  /**
   * The sequence number that a joining successor must reach to be caught up. Only the tail uses this field.
   * Later updates commit only once the successor acknowledges them. The value is −1 if commits do not wait
   * for the successor.
   */
  waitsFrom: number;
  /**
   * The value of `last` when a gap was most recently reported to the predecessor. Suppresses duplicate
   * reports.
   */
  missing: number;
  readonly patience: RetransmitTimer;
  /** The sequence number of the latest update to each key. */
  latest: ValueStore;
}

/** A query that is waiting for an update to commit or for a lease renewal. */
export interface Read {
  readonly operation: Operation;
  readonly value: number;
  readonly chain: Chain;
  readonly need: number;
  readonly at: number;
  /** The server that sent the version query, or −1 for a client's query. */
  readonly asker: NodeId;
}

/** An entry in a server's FIFO work queue. */
export interface Job {
  readonly seconds: number;
  readonly message: QueuedMessage;
  readonly from: NodeId;
}

export interface MasterNode {
  /**
   * For each server, the time of its last heartbeat, and whether a heartbeat has arrived since the last
   * failure check.
   */
  readonly lastHeartbeat: number[];
  readonly fresh: boolean[];
}

export interface ChainNode {
  readonly id: NodeId;
  readonly batching: Batching;
  readonly master: MasterNode | null;
  /** This node's view of each chain, indexed by chain ID. */
  readonly chains: Chain[];
  readonly copies: Map<number, Copy>;
  /** The epoch up to which this node has received every configuration change. */
  known: number;
  /** Start of the lease: the local time at which the latest acknowledged renewal was sent. */
  confirmedAt: number;
  reads: Read[];
  readonly jobs: Job[];
  // Counters for metrics and `sometimes` assertions.
  removals: number;
  joins: number;
  takenOver: number;
  cleanReads: number;
  dirtyReads: number;
}

/** The rules that update order and read freshness depend on. Mutants override them. */
export interface ChainRules {
  /** Whether a message belongs to the current configuration. This check fences off removed servers. */
  isCurrent(mine: Chain, theirs: Chain): boolean;
  /** Returns the commit point: the highest sequence number that every later server in the chain has. */
  settled(copy: Copy): number;
  /** Whether the server's lease allows it to reply to this read. */
  mayServe(node: ChainNode, read: Read, ctx: Ctx): boolean;
  /** Returns the server that should handle a query. */
  queried(chain: Chain, ctx: Ctx): NodeId;
  /**
   * Returns the sequence number of the update that must commit before this server may return its value of
   * `key`. Until that update commits, the object is dirty.
   */
  needed(copy: Copy, key: number): number;
  /** Whether the master may declare a server failed after `silence` seconds without a heartbeat. */
  isHalted(silence: number, settings: Settings): boolean;
  /** Whether the joining server has every committed update. */
  hasCaughtUp(copy: Copy): boolean;
  keep(record: ChainRecord, ctx: Ctx): void;
}

export const headOf = ({ members }: Chain): NodeId => members[0];
export const tailOf = ({ members }: Chain): NodeId => members[members.length - 1];

/** Returns a server's position in a chain. A joining server comes after the tail. */
export function positionIn(
  { members, joining }: Chain,
  self: NodeId,
): Pick<Copy, "previous" | "next" | "isTail"> {
  const at = members.indexOf(self);
  const last = members.length - 1;
  if (at < 0) return { previous: members[last], next: NO_NODE, isTail: false };
  return { previous: members[at - 1] ?? NO_NODE, next: members[at + 1] ?? joining, isTail: at === last };
}

export const chainRules: ChainRules = {
  isCurrent: (mine, theirs) => mine.epoch === theirs.epoch,
  settled({ next, isTail, stored, acked, waitsFrom }) {
    const isLast = next === NO_NODE || (isTail && waitsFrom < 0);
    return isLast ? stored : acked; // Updates are durable before they are forwarded.
  },
  mayServe: ({ confirmedAt }, { at }, ctx) =>
    confirmedAt >= at || ctx.localTime() < confirmedAt + ctx.settings.lease,
  queried: tailOf,
  needed: ({ latest }, key) => latest.get(key),
  isHalted: (silence, { lease, clockDriftBound }) =>
    silence > (lease * (1 + clockDriftBound)) / (1 - clockDriftBound),
  hasCaughtUp: ({ waitsFrom, acked }) => waitsFrom >= 0 && acked >= waitsFrom,
  keep: (record, ctx) => ctx.persist(record),
};

/** A record that a node persists. */
export type ChainRecord =
  /** New configurations. If `anew` is true, the stored replicas of these chains are discarded. */
  | { readonly kind: "chains"; readonly chains: readonly Chain[]; readonly anew: boolean }
  | Update
  | {
      readonly kind: "copied";
      readonly chain: Chain;
      readonly life: number;
      readonly last: number;
      readonly machine: StateMachine;
    };

export interface DiskCopy {
  readonly life: number;
  readonly machine: StateMachine;
  readonly log: SlidingLog<Operation>;
}

export interface ChainDisk {
  readonly chains: Map<number, Chain>;
  readonly copies: Map<number, DiskCopy>;
}

/** Returns the durable state of a replica that is waiting for a snapshot. */
export const emptyCopy = (life: number): DiskCopy => ({
  life,
  machine: new StateMachine(true),
  log: new SlidingLog(0),
});

export function storeRecord({ chains, copies }: ChainDisk, record: ChainRecord): void {
  if (record.kind === "chains") {
    for (const chain of record.chains) {
      chains.set(chain.id, chain);
      if (record.anew) copies.set(chain.id, emptyCopy(chain.epoch));
    }
    return;
  }
  const { id } = record.chain;
  if (record.kind === "copied") {
    const { life, machine, last } = record;
    copies.set(id, { life, machine: machine.copy(), log: new SlidingLog(last + 1) });
    return;
  }
  let copy = copies.get(id);
  if (copy === undefined) {
    copy = { life: 0, machine: new StateMachine(true), log: new SlidingLog(1) };
    copies.set(id, copy);
  }
  for (const write of operationsOf(record.operation)) copy.machine.writeOnce(write);
  copy.log.append(record.operation);
  copy.log.dropBefore(record.first);
}

/** Returns the initial chains. Chain i uses consecutive servers, starting at server i. */
export const initialChains = ({ chains, replicas, servers }: Settings): Chain[] =>
  Array.from({ length: chains }, (_, id) => ({
    id,
    epoch: 0,
    members: Array.from({ length: replicas }, (__, i) => (id + i) % servers),
    joining: NO_NODE,
  }));

export function derive(settings: Settings, { nodes, longestRtt }: SystemFacts): Settings {
  const servers = settings.servers || Math.max(1, nodes - 1);
  const heartbeatInterval = settings.heartbeatInterval || Math.max(0.05, longestRtt);
  return {
    ...settings,
    servers,
    replicas: settings.replicas || servers,
    heartbeatInterval,
    lease: settings.lease || 4 * heartbeatInterval,
  };
}

/**
 * Returns a lower bound on the utilization of the busiest server. Heads execute every update, and tails apply
 * every update. If `onlyTails` is true, tails also serve every query.
 */
export function busiestServer(
  { servers, replicas, chains, queryTime, updateTime, applyTime }: Settings,
  { rates, reads, keys }: ServedLoad,
  onlyTails: boolean,
): number {
  const rate = rates.reduce((sum, one) => sum + one, 0) / Math.min(chains, servers, keys);
  const updates = (1 - reads) * rate;
  const queries = onlyTails || replicas === 1 ? reads * rate : 0;
  if (replicas === 1) return updates * updateTime + queries * queryTime;
  return Math.max(updates * updateTime, updates * applyTime + queries * queryTime);
}

export function settingsValidator(name: string): (settings: Settings, nodes: number) => void {
  return ({ servers, replicas, lease, heartbeatInterval }, nodes) => {
    if (nodes < 2)
      throw new DomainError(`${name}: nodes must be >= 2 because the last node is the master, got ${nodes}`);
    if (servers >= nodes)
      throw new DomainError(
        `${name}: servers must be <= ${nodes - 1}, the nodes besides the master, got ${servers}`,
      );
    if (replicas > servers)
      throw new DomainError(`${name}: replicas must be <= servers ${servers}, got ${replicas}`);
    if (lease <= heartbeatInterval)
      throw new DomainError(
        `${name}: lease must be > heartbeatInterval ${heartbeatInterval} s so that it can be renewed in time, got ${lease} s`,
      );
  };
}
