/** Chain replication: its settings, what is sent and kept, and the rules that it rests on. */
import { DomainError } from "../../../core/errors.ts";
import type { ValuesOf } from "../../../core/parameters.ts";
import { SlidingLog } from "../../../core/sliding-log.ts";
import type { ValueStore } from "../../../core/value-store.ts";
import { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation, ServedLoad, SystemFacts } from "../../../simulation/protocol.ts";
import type { Patience } from "../../consensus/patience.ts";
import { headerBytesSetting, heartbeatIntervalSetting } from "../../consensus/settings.ts";
import { countSetting, timeSetting } from "../../setting-shapes.ts";

export const parameters = {
  servers: countSetting("nodes that hold data, the first ones; 0 is all but the last, the master", 0),
  replicas: countSetting("length of a chain; 0 is all servers", 0),
  chains: countSetting("chains (volumes) that keys are spread over; chain i begins at server i", 1, 1),
  queryTime: timeSetting("work of a server for a query", 0),
  updateTime: timeSetting("work of the head for an update", 0),
  applyTime: timeSetting("work of every other server of the chain for an update", 0),
  volumeBytes: {
    dimension: "size",
    min: 0,
    default: 0,
    meaning: "bytes of a chain's objects before the run, which a new tail must copy",
  },
  heartbeatInterval: heartbeatIntervalSetting,
  lease: timeSetting(
    "time for which a server may serve after it has asked the master; one that is silent for longer is removed; 0 is four heartbeats",
    0,
  ),
  clockDriftBound: {
    dimension: "one",
    min: 0,
    below: 1,
    default: 0.1,
    meaning: "largest clock drift; the master waits longer by this share",
  },
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

export const NOBODY = -1;

/** A chain as the master has ordered it: from head to tail, and who is to be the next tail. */
export interface Chain {
  readonly id: number;
  readonly epoch: number;
  readonly members: readonly NodeId[];
  readonly joining: NodeId;
}

interface OfChain {
  readonly chain: Chain;
}

/** A request on its way to the server that it is for; passed on so often. */
export interface Ask {
  readonly kind: "ask";
  readonly operation: Operation;
  readonly hops: number;
}

export interface Update extends OfChain {
  readonly kind: "update";
  readonly seq: number;
  readonly operation: Operation;
  /** Those before it are settled at whoever sends it. */
  readonly first: number;
}

export interface Sync extends OfChain {
  readonly kind: "sync";
  readonly sent: number;
}

/** What takes its turn at a server. */
export type Served = Ask | Update | Sync;

export type ChainMessage =
  | Ask
  | Update
  /** All up to there has reached the tail (van Renesse and Schneider 2004, §3). */
  | (OfChain & { readonly kind: "ack"; readonly settled: number })
  /** To a successor that is new or silent, and its answer: of those up to `sent` what is after `last` is lost. */
  | Sync
  | (OfChain & { readonly kind: "has"; readonly last: number; readonly sent: number })
  | (OfChain & { readonly kind: "snapshot"; readonly last: number; readonly machine: StateMachine })
  /** To itself, once an update is durable; `life` tells copies of a chain apart. */
  | { readonly kind: "stored"; readonly id: number; readonly life: number; readonly seq: number }
  /** To the master and back: a lease, and chains that have changed since. */
  | { readonly kind: "renew"; readonly at: number; readonly known: number }
  | {
      readonly kind: "renewed";
      readonly at: number;
      readonly known: number;
      readonly chains: readonly Chain[];
    }
  | (OfChain & { readonly kind: "caughtUp" })
  /** Of CRAQ: which version of a key is committed? (Terrace and Freedman 2009, §2.3) */
  | { readonly kind: "askVersion"; readonly operation: Operation; readonly asker: NodeId }
  | { readonly kind: "version"; readonly operation: Operation; readonly value: number };

export type Ctx = Context<Settings, ChainMessage, ChainRules>;

/** A server's copy of a chain's objects. */
export interface Copy {
  chain: Chain;
  /** This server's place in it: who is before it and after it, −1 for nobody, and whether it is the tail. */
  previous: NodeId;
  next: NodeId;
  isTail: boolean;
  life: number;
  machine: StateMachine;
  /** Updates that the successor is not known to have passed on to the tail: `Sent` of the paper. */
  log: SlidingLog<Operation>;
  /** The last update applied, and at a tail the last of them on its disk. */
  last: number;
  stored: number;
  /** Up to where the successor has told that all is settled, and up to where it is here. */
  acked: number;
  settled: number;
  /** Whether it is known what the successor has. */
  linked: boolean;
  /** Of a tail whose successor joins: that has all once it has this update, and those after wait for it; −1 while none do. */
  waitsFrom: number;
  /** The update after which one was missing when the predecessor was told so. */
  missing: number;
  readonly patience: Patience;
  /** By key, its last update. */
  latest: ValueStore;
}

/** A query that waits: for an update to be settled, or for the master to say that this server still counts. */
export interface Read {
  readonly operation: Operation;
  readonly value: number;
  readonly chain: Chain;
  readonly need: number;
  readonly at: number;
  /** A node that has asked for the version; −1 for a client. */
  readonly asker: NodeId;
}

/** Work of a server, in the order in which it came. */
export interface Job {
  readonly seconds: number;
  readonly message: Served;
  readonly from: NodeId;
}

export interface MasterNode {
  /** By server: when it was heard last; and whether it was since the master last looked. */
  readonly heard: number[];
  readonly fresh: boolean[];
}

export interface ChainNode {
  readonly id: NodeId;
  readonly master: MasterNode | null;
  /** By number: the chains as far as this node knows. */
  readonly chains: Chain[];
  readonly copies: Map<number, Copy>;
  /** The newest epoch up to which the master has told of all. */
  known: number;
  /** When the newest question to the master was sent that it has answered, by the own clock. */
  confirmedAt: number;
  reads: Read[];
  readonly jobs: Job[];
  // What has happened, for measures and `sometimes`.
  removals: number;
  joins: number;
  takenOver: number;
  cleanReads: number;
  dirtyReads: number;
}

/** What the order of updates, and the freshness of reads, rest on. */
export interface ChainRules {
  /** Only the chain of now is served: who was removed has no say. */
  isCurrent(mine: Chain, theirs: Chain): boolean;
  /** Up to where updates are settled: all after this server have them. */
  settled(copy: Copy): number;
  /** Whether a server that asked the master then may answer queries now. */
  mayServe(node: ChainNode, read: Read, ctx: Ctx): boolean;
  /** Whom a query is for. */
  queried(chain: Chain, ctx: Ctx): NodeId;
  /** The update that must be settled before what a server has of a key may be told: until then the object is dirty. */
  needed(copy: Copy, key: number): number;
  /** Whether the master may take a server for halted that it has not heard for so long. */
  isHalted(silence: number, settings: Settings): boolean;
  /** Whether a new tail holds all that was ever answered. */
  hasCaughtUp(copy: Copy): boolean;
  keep(record: ChainRecord, ctx: Ctx): void;
}

export const headOf = ({ members }: Chain): NodeId => members[0];
export const tailOf = ({ members }: Chain): NodeId => members[members.length - 1];

/** A server's place: of one that is joining, after the tail. */
export function placeIn(
  { members, joining }: Chain,
  self: NodeId,
): Pick<Copy, "previous" | "next" | "isTail"> {
  const [at, last] = [members.indexOf(self), members.length - 1];
  if (at < 0) return { previous: members[last], next: NOBODY, isTail: false };
  return { previous: members[at - 1] ?? NOBODY, next: members[at + 1] ?? joining, isTail: at === last };
}

export const chainRules: ChainRules = {
  isCurrent: (mine, theirs) => mine.epoch === theirs.epoch,
  settled({ next, isTail, stored, acked, waitsFrom }) {
    const isLast = next === NOBODY || (isTail && waitsFrom < 0);
    return isLast ? stored : acked; // what was passed on was on the disk before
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

/** What reaches a disk. */
export type ChainRecord =
  /** `anew`: what the disk holds of them is void, as they have it no longer or not yet. */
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

/** Of a chain that is still to be copied. */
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
  copy.machine.writeOnce(record.operation);
  copy.log.append(record.operation);
  copy.log.dropBefore(record.first);
}

/** The chains as they begin: each on the servers from its own number on. */
export const firstChains = ({ chains, replicas, servers }: Settings): Chain[] =>
  Array.from({ length: chains }, (_, id) => ({
    id,
    epoch: 0,
    members: Array.from({ length: replicas }, (__, i) => (id + i) % servers),
    joining: NOBODY,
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

/** Utilisation of the busiest server at least: the heads do all updates; the tails apply them, and answer all queries where no other server does. */
export function busiestServer(
  { servers, replicas, chains, queryTime, updateTime, applyTime }: Settings,
  { rates, reads, keys }: ServedLoad,
  onlyTails: boolean,
): number {
  const rate = rates.reduce((sum, one) => sum + one, 0) / Math.min(chains, servers, keys);
  const [updates, queries] = [(1 - reads) * rate, onlyTails || replicas === 1 ? reads * rate : 0];
  if (replicas === 1) return updates * updateTime + queries * queryTime;
  return Math.max(updates * updateTime, updates * applyTime + queries * queryTime);
}

export function checkBy(name: string): (settings: Settings, nodes: number) => void {
  return ({ servers, replicas, lease, heartbeatInterval }, nodes) => {
    if (nodes < 2)
      throw new DomainError(`${name}: nodes must be >= 2, the last being the master, got ${nodes}`);
    if (servers >= nodes)
      throw new DomainError(
        `${name}: servers must be < nodes ${nodes}, the last being the master, got ${servers}`,
      );
    if (replicas > servers)
      throw new DomainError(`${name}: replicas must be <= servers ${servers}, got ${replicas}`);
    if (lease <= heartbeatInterval)
      throw new DomainError(
        `${name}: lease must be > heartbeatInterval ${heartbeatInterval} s, by which it is renewed, got ${lease} s`,
      );
  };
}
