/**
 * A sharded key-value store. Servers own shards, routers locate them through possibly stale maps, and a
 * monitor migrates hot shards.
 *
 * Source: Chang et al., "Bigtable", OSDI 2006, §5; Adya et al., "Slicer", OSDI 2016, §4. Live migration
 * follows Clark et al., NSDI 2005, §3.
 *
 * Promises: Every key has at most one owner at any time, no acknowledged write is lost, and every key is
 * linearizable. This holds during migrations, even if the source, target, or monitor crashes.
 *
 * Assumes: Crashed nodes recover with their disks. Messages may be lost, duplicated, or reordered. Safety
 * does not depend on clocks.
 *
 * Leaves out: Replication (a shard is unavailable while its server is down), aborting a migration, and
 * transactions. A scan is not a snapshot, and the history checker sees only its first key.
 *
 * The first `routers` nodes only route, and node 0 is also the monitor. The other nodes are servers, which
 * also route requests from their own clients. With a front cache, all requests must go through the single
 * router.
 */
import { atLeastOnePer, partOf, total } from "../../../simulation/custom-metrics.ts";
import type { NodeId, Protocol } from "../../../simulation/protocol.ts";
import { busiestShare } from "../../measure-shapes.ts";
import { layoutOf } from "../shard-layout.ts";
import type { Piece } from "../shard-map.ts";
import { type ShardDisk, shardDurable } from "./durable.ts";
import type { ShardContext, ShardMessage, ShardRecord } from "./messages.ts";
import { MonitorNode } from "./monitor.ts";
import { RouterNode } from "./router.ts";
import { type ShardRules, shardRules } from "./rules.ts";
import { ServerNode } from "./server.ts";
import {
  busiestShard,
  checkShardedStore,
  deriveShardedStore,
  type ShardedStoreSettings,
  type ShardedStoreTable,
  shardedStoreDefaults,
  shardedStoreParameters,
} from "./settings.ts";

/** A node of the store. Every node is a router, and may also be a server or the monitor. */
export interface ShardNode {
  readonly self: NodeId;
  readonly router: RouterNode;
  readonly server: ServerNode | null;
  readonly monitor: MonitorNode | null;
}

type Store = Protocol<ShardedStoreTable, ShardNode, ShardMessage, ShardDisk, ShardRules>;

const serversOf = (nodes: readonly ShardNode[]): ServerNode[] =>
  nodes.flatMap(({ server }) => (server === null ? [] : [server]));

/** Checks that no two servers own overlapping ranges. */
function oneOwner(nodes: readonly ShardNode[], changed?: ShardNode): boolean {
  if (changed !== undefined && changed.server === null) return true;
  const stretches: Piece[] = [];
  for (const { server } of nodes) {
    if (server === null) continue;
    for (const piece of server.map.pieces) if (piece.owner === server.self) stretches.push(piece);
  }
  stretches.sort(byFirst);
  for (let i = 1; i < stretches.length; i++) if (stretches[i].first < stretches[i - 1].end) return false;
  return true;
}

const byFirst = (a: Piece, b: Piece): number => a.first - b.first;

/**
 * Checks that the monitor's map matches the servers' actual ownership, except for ranges that are migrating.
 */
function mapIsTrue(nodes: readonly ShardNode[]): boolean {
  const monitor = nodes[0]?.monitor ?? null;
  if (monitor === null) return true; // The monitor is down.
  const moves = [...monitor.planned.values()];
  for (const { self, server } of nodes) {
    if (server === null) continue;
    for (const { owner, first, end } of monitor.map.pieces) {
      if (owner !== self || moves.some((move) => move.first < end && first < move.end)) continue;
      if (!server.map.ownsAll(self, first, end)) return false;
    }
  }
  return true;
}

/** Recovery condition: no migration is pending, and every shard is on a live server. */
function dataInPlace(nodes: readonly ShardNode[]): boolean {
  const monitor = nodes.find((node) => node.monitor !== null)?.monitor ?? null;
  if (monitor === null || monitor.planned.size > 0) return false;
  const up = new Set(nodes.map(({ self }) => self));
  return monitor.map.pieces.every(({ owner }) => up.has(owner));
}

/** Checks that every request either hit in the front cache or went to a server, but never both. */
const hitsReachNoServer = (nodes: readonly ShardNode[]): boolean =>
  nodes.every(
    ({ router: { counts, front } }) => counts.requests === counts.asked + (front?.counts.hits ?? 0),
  );

/** Checks that every key in a scan was read at its owner. */
const scansReadWhatIsOwned = (nodes: readonly ShardNode[]): boolean =>
  nodes.every(({ server }) => server === null || server.counts.foreign === 0);

/** Returns the size of a disk record in bytes, including per-key metadata and any values. */
function recordBytes(record: ShardRecord, { headerBytes }: ShardedStoreSettings): number {
  const keys = record.kind === "took" ? record.cells.length : 0;
  const carried =
    record.kind === "wrote" || record.kind === "staged" || record.kind === "took" ? record.bytes : 0;
  return headerBytes + 16 * keys + carried;
}

function messageBytes(message: ShardMessage, { headerBytes }: ShardedStoreSettings): number {
  switch (message.kind) {
    case "ask":
      return (
        headerBytes +
        8 * (message.keys.length - 1) +
        (message.operation.kind === "write" ? message.operation.bytes : 0)
      );
    case "answer":
    case "chunk":
      return headerBytes + message.bytes;
    case "handover":
      return headerBytes + message.bytes + 16 * message.manifest.length;
    case "missing":
      return headerBytes + 8 * (message.keys.length + message.parts.length);
    case "load":
      return headerBytes + 24 * message.pieces.length;
    default:
      return headerBytes;
  }
}

/** Summarizes a finished run: its migrations, redirects, cache hits, and load. */
function outcome(nodes: readonly ShardNode[]): Record<string, number> {
  const servers = serversOf(nodes);
  const sum = (count: (server: ServerNode) => number): number =>
    servers.reduce((total, server) => total + count(server), 0);
  const monitor = nodes[0].monitor as MonitorNode;
  return {
    moves: monitor.done,
    waiting: monitor.planned.size,
    movedBytes: sum(({ counts }) => counts.sentBytes),
    firstPlan: monitor.firstPlan,
    lastDone: monitor.lastDone,
    parked: sum(({ counts }) => counts.parked),
    refused: sum(({ counts }) => counts.refused),
    pieces: monitor.map.pieces.length,
    reads: nodes[0].router.front?.counts.reads ?? 0,
    hits: nodes[0].router.front?.counts.hits ?? 0,
    busiestServed: servers.reduce((most, { counts }) => Math.max(most, counts.served), 0),
    served: sum(({ counts }) => counts.served),
  };
}

/** Wraps a message handler so that nodes without a server role ignore the message. */
const atServer =
  <M extends ShardMessage>(
    handle: (server: ServerNode, message: M, from: NodeId, context: ShardContext) => void,
  ) =>
  (node: ShardNode, message: M, from: NodeId, context: ShardContext): void => {
    if (node.server !== null) handle(node.server, message, from, context);
  };

const timersOf: Store["timers"] = {
  again: (node, context) => node.router.again(context),
  served: (node, context) => node.server?.finish(context),
  front: (node, context) => node.router.hitServed(context),
  copy: (node, context) => node.server?.copy(context),
  report: (node, context) => node.server?.report(context),
  plan: (node, context) => node.monitor?.plan(context),
  order: (node, context) => node.monitor?.resendCommands(context),
};

const messagesOf: Store["messages"] = {
  ask: atServer((server, message, from, context) => server.take(message, from, context)),
  answer: (node, { ticket, value, version }, _from, context) =>
    node.router.answered(ticket, value, version, context),
  moved: (node, { ticket, piece }, _from, context) => node.router.moved(ticket, piece, context),
  migrate: atServer((server, message, _from, context) => server.migrate(message, context)),
  chunk: atServer((server, message, from, context) => server.chunk(message, from, context)),
  chunkTaken: atServer((server, { epoch, part }, _from, context) => server.chunkTaken(epoch, part, context)),
  handover: atServer((server, message, from, context) => server.handover(message, from, context)),
  missing: atServer((server, { epoch, parts, keys }, _from, context) =>
    server.missing(epoch, parts, keys, context),
  ),
  taken(node, { piece }, _from, context) {
    node.server?.taken(piece.epoch, context);
    node.monitor?.taken(piece, context);
  },
  load: (node, { pieces }, from) => node.monitor?.report(from, pieces),
};

/** Operator commands. Only the monitor acts on them. */
const commandsOf: NonNullable<Store["commands"]> = {
  /** Splits a shard at the given key and migrates the upper part to the next server. */
  move({ monitor }, argument, context) {
    if (monitor === null) return;
    const { routers, servers, keySpace } = context.settings;
    const position = layoutOf(context.settings).positionOf(argument % keySpace);
    const { owner, end } = monitor.map.at(position);
    monitor.order(position, end, routers + ((owner - routers + 1) % servers), context);
  },
  /** Reshards to the given number of servers. If that number is out of range, uses `startServers`. */
  resize({ monitor }, argument, context) {
    const { servers, startServers } = context.settings;
    const wanted = argument >= 1 && argument <= servers ? argument : startServers;
    monitor?.resize(wanted, context);
  },
};

const sometimes: Store["sometimes"] = {
  somethingMoved: (nodes) => serversOf(nodes).some(({ counts }) => counts.taken > 0),
  waitedForAHandover: (nodes) => serversOf(nodes).some(({ counts }) => counts.parked > 0),
  staleRouteRefused: (nodes) => nodes.some(({ router }) => router.counts.redirects > 0),
  writtenDuringTheCopy: (nodes) => serversOf(nodes).some(({ counts }) => counts.rewritten > 0),
  askedTwiceAppliedOnce: (nodes) => serversOf(nodes).some(({ counts }) => counts.repeated > 0),
};

function owned({ map, self }: ServerNode): string {
  const mine = map.pieces.filter((piece) => piece.owner === self);
  return mine.length === 0 ? "nothing" : mine.map(({ first, end }) => `${first}-${end - 1}`).join(" ");
}

/**
 * A sharded key-value store with range or hash sharding, live shard migration, automatic rebalancing of hot
 * shards, and an optional front cache.
 *
 * @example shardedStore({ network: network.lan({ nodes: 5, rtt: ms(1) }), keySpace: 1000 }).settings.servers; // => 4
 */
export const shardedStore: Store = {
  name: "sharded-store",
  title: "Sharded store with automatic rebalancing",
  source: "Chang et al., Bigtable, OSDI 2006; Adya et al., Slicer, OSDI 2016; Clark et al., NSDI 2005",
  promises:
    "each key has at most one owner at any time; no acknowledged write is lost; every key is linearizable",
  assumes:
    "crashed nodes recover with their disks; messages may be lost, duplicated, or reordered; safety does not depend on clocks",
  leavesOut: "replication, aborting a migration, transactions (a scan is not a snapshot)",
  parameters: shardedStoreParameters,
  nodeLimit: "fleetNodes",
  defaults: shardedStoreDefaults,
  derive: deriveShardedStore,
  leastUtilisation: busiestShard,
  check: checkShardedStore,
  entry: "any",
  traits: () => ({ copies: 1 }),
  durable: shardDurable,
  boot: (context, disk) => ({
    self: context.self,
    router: new RouterNode(context),
    server: context.self < context.settings.routers ? null : new ServerNode(context, disk),
    monitor: context.self === 0 ? new MonitorNode(context, disk) : null,
  }),
  ready: () => true,
  request: (node, operation, context) => node.router.request(operation, context),
  timers: timersOf,
  messages: messagesOf,
  commands: commandsOf,
  role: (node, { routers }) => (node < routers ? "router" : "server"),
  cacheExpiries: ({ frontKeys }) => (frontKeys > 0 ? [Number.POSITIVE_INFINITY] : []),
  cachedEntries: ({ router }) => router.front?.size ?? 0,
  leads: (node) => node.monitor !== null,
  bytes: messageBytes,
  recordBytes: (record, settings) => recordBytes(record as ShardRecord, settings),
  always: { oneOwner, mapIsTrue, hitsReachNoServer, scansReadWhatIsOwned },
  sometimes,
  recoveryConditions: { dataInPlace: () => dataInPlace },
  describe: ({ router, server, monitor }) =>
    [
      monitor === null ? "" : `monitor, ${monitor.planned.size} migrations pending`,
      server === null
        ? "router"
        : `server of ${owned(server)}, ${server.outgoing.length} outgoing migrations`,
      `${router.pending.size} requests pending`,
    ]
      .filter((part) => part !== "")
      .join(", "),
  scans: true,
  counts: ({ server, router }) => ({
    requests: router.counts.requests,
    parts: router.counts.parts,
    served: server?.counts.served ?? 0,
    sentBytes: server?.counts.sentBytes ?? 0,
    reads: router.front?.counts.reads ?? 0,
    hits: router.front?.counts.hits ?? 0,
  }),
  measures: {
    hitShare: {
      dimension: "one",
      title: "front cache hit rate",
      better: "higher",
      meaning: "fraction of reads served by the front cache",
      of: partOf("hits", "reads"),
    },
    partsPerRequest: {
      dimension: "one",
      title: "shards per request",
      better: "lower",
      meaning:
        "mean number of shards that a request was sent to; above 1 when scans span shards or requests are redirected",
      of: atLeastOnePer("parts", "requests"),
    },
    busiestShare: busiestShare("served"),
    movedBytes: {
      dimension: "size",
      title: "bytes moved",
      better: "lower",
      meaning: "bytes that servers copied during migrations, including retransmissions and recopied keys",
      of: total("sentBytes"),
    },
  },
  outcome,
  rules: shardRules,
};
