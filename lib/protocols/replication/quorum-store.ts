/**
 * A leaderless quorum store. Requests go to every replica. A read waits for R replies and a write waits for
 * W.
 *
 * Source: DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007, §4.5. Conflicts
 * are resolved by last-writer-wins on the coordinator's clock, as in Lakshman and Malik, "Cassandra", LADIS
 * 2009, §5.
 *
 * Promises: A read returns the newest version among its R replies. If R + W exceeds the number of replicas,
 * at least one of those replies reflects each completed write. Otherwise, reads may be stale, and the run
 * measures by how much.
 *
 * Assumes: Persisted records are durable. Clocks are synchronized well enough for last-writer-wins.
 *
 * Leaves out: Sloppy quorums and hinted handoff (see `dynamo-store`), and Merkle trees, which would reduce
 * anti-entropy traffic.
 */

import { DomainError } from "../../core/errors.ts";
import type { ValuesOf } from "../../core/settings/parameters.ts";
import { majority } from "../../core/spec/system.ts";
import type { Context, NodeId, Operation, Protocol, SystemFacts } from "../../simulation/protocol.ts";
import { headerBytesSetting } from "../consensus/settings.ts";
import { stalenessMeasures } from "../measure-shapes.ts";
import { countSetting, nodeCountSetting, timeSetting } from "../setting-shapes.ts";
import { LEADERLESS } from "../usual-load.ts";
import {
  beginAntiEntropy,
  bytesOf,
  type Cell,
  divergentKeys,
  mergeCell,
  NO_VERSION,
  type QuorumStoreMessage,
  type QuorumStoreNode,
  type QuorumStoreRules,
  recordReadReply,
  repairHandlers,
  repairTimers,
  replicasAgree,
} from "./quorum-store-repair.ts";

export type { QuorumStoreMessage, QuorumStoreRules } from "./quorum-store-repair.ts";

const parameters = {
  replicas: nodeCountSetting(
    "number of nodes that store data, starting from node 0; 0 means all nodes. The remaining nodes only coordinate requests",
    "automatic",
  ),
  read: countSetting(
    "read quorum R: number of replicas that must reply to a read; 0 means a majority",
    "automatic",
  ),
  write: countSetting(
    "write quorum W: number of replicas that must acknowledge a write; 0 means a majority",
    "automatic",
  ),
  readRepair: {
    kind: "boolean",
    default: false,
    meaning:
      "whether the coordinator of a read sends the newest version to replicas that returned a stale version",
    source: "DeCandia et al., Dynamo, SOSP 2007, §5",
  },
  antiEntropy: {
    ...timeSetting(
      "anti-entropy interval: how often each replica compares its versions with a random peer; 0 disables it",
      0,
    ),
    source:
      "Demers et al., Epidemic Algorithms for Replicated Database Maintenance, PODC 1987, §1.3; Dynamo, §4.7",
  },
  headerBytes: headerBytesSetting,
} as const;

type Settings = ValuesOf<typeof parameters>;

export const quorumStoreRules: QuorumStoreRules = {
  isNewer: (cell, than) => cell.version > (than?.version ?? NO_VERSION),
  quorumSize: ({ kind }, { read, write }) => (kind === "read" ? read : write),
  joined(cell, held) {
    return this.isNewer(cell, held) || !held ? cell : held;
  },
  lacks: (version, other) => version < other,
  repairOf: (newest) => newest,
  isHome: (node, _key, { replicas }) => node < replicas,
};

type Ctx = Context<Settings, QuorumStoreMessage, QuorumStoreRules>;
type MessageOf<Kind extends QuorumStoreMessage["kind"]> = Extract<QuorumStoreMessage, { kind: Kind }>;

/** Returns a globally unique version made from the wall-clock time in microseconds and the node ID. */
function nextVersion(node: QuorumStoreNode, ctx: Ctx): number {
  node.last = Math.max(node.last + 1, Math.floor(1e6 * ctx.wallTime()));
  return node.last * ctx.nodes + ctx.self;
}

function sendToReplicas(message: QuorumStoreMessage, ctx: Ctx): void {
  for (let replica = 0; replica < ctx.settings.replicas; replica++) ctx.send(replica, message);
}

function request(node: QuorumStoreNode, operation: Operation, ctx: Ctx): void {
  const { id, kind, key, bytes } = operation;
  let pending = node.pending.get(id);
  if (pending === undefined) {
    // Garbage-collect operations whose clients have given up, oldest first.
    for (const [old, { operation }] of node.pending) {
      if (ctx.isAwaited(operation)) break;
      node.pending.delete(old);
    }
    const cell = kind === "read" ? null : { key, version: nextVersion(node, ctx), value: id, bytes };
    if (cell !== null) ctx.claim("version", cell.version, id);
    pending = { operation, answered: new Set(), cell };
    node.pending.set(id, pending);
  }
  // Resend a client's retry with the original version, so that it remains the same write.
  const { cell } = pending;
  sendToReplicas(
    kind === "read" || cell === null
      ? { kind: "get", id, key, loadedBytes: bytes }
      : { kind: "put", id, cell },
    ctx,
  );
}

function put(node: QuorumStoreNode, { id, cell }: MessageOf<"put">, from: NodeId, ctx: Ctx): void {
  const [before, now] = mergeCell(node, cell, ctx);
  // The write changed nothing, because this replica already has an equal or newer version. That version may
  // not be durable yet, so wait for the disk before acknowledging.
  if (now === before) ctx.barrier();
  ctx.send(from, { kind: "stored", id });
}

function get(
  node: QuorumStoreNode,
  { id, key, loadedBytes }: MessageOf<"get">,
  from: NodeId,
  ctx: Ctx,
): void {
  const cell = node.cells.get(key) ?? null;
  ctx.send(from, { kind: "found", id, cell, bytes: cell?.bytes ?? loadedBytes });
}

function stored(node: QuorumStoreNode, { id }: MessageOf<"stored">, from: NodeId, ctx: Ctx): void {
  const pending = node.pending.get(id);
  if (pending === undefined) return;
  const { operation, cell } = pending;
  pending.answered.add(from);
  if (pending.answered.size < ctx.rules.quorumSize(operation, ctx.settings)) return;
  node.pending.delete(id);
  const value = operation.kind === "read" ? (cell?.value ?? NO_VERSION) : operation.id;
  ctx.reply(operation, value, 1 + (cell?.version ?? NO_VERSION));
}

function found(node: QuorumStoreNode, { id, cell }: MessageOf<"found">, from: NodeId, ctx: Ctx): void {
  if (ctx.settings.readRepair) recordReadReply(node, id, cell, from, ctx);
  const pending = node.pending.get(id);
  if (pending === undefined) return;
  const isFirst = pending.answered.size === 0;
  if (!isFirst && cell?.version !== pending.cell?.version) node.disagreements++;
  if (cell !== null && ctx.rules.isNewer(cell, pending.cell)) pending.cell = cell;
  stored(node, { kind: "stored", id }, from, ctx);
}

function derive(settings: Settings, { nodes }: SystemFacts): Settings {
  const replicas = settings.replicas || nodes;
  const { read, write } = settings;
  return { ...settings, replicas, read: read || majority(replicas), write: write || majority(replicas) };
}

function boot(ctx: Ctx, disk: Map<number, Cell> | null): QuorumStoreNode {
  beginAntiEntropy(ctx);
  return {
    isReplica: ctx.self < ctx.settings.replicas,
    cells: new Map(disk),
    pending: new Map(),
    last: NO_VERSION,
    disagreements: 0,
    repairs: new Map(),
  };
}

/**
 * Returns a validator that rejects more replicas than nodes, and quorums larger than the number of replicas.
 */
export const checkQuorums =
  (where: string) =>
  ({ replicas, read, write }: Pick<Settings, "replicas" | "read" | "write">, nodes: number): void => {
    if (replicas > nodes)
      throw new DomainError(`${where}: replicas must be <= nodes ${nodes}, got ${replicas}`);
    for (const [name, size] of Object.entries({ read, write }))
      if (size > replicas)
        throw new DomainError(`${where}: ${name} must be <= replicas ${replicas}, got ${size}`);
  };

/**
 * A leaderless store with tunable read and write quorums (R and W), as in Dynamo and Cassandra. Runs measure
 * read staleness.
 *
 * @example quorumStore({ network: network.lan({ nodes: 3, rtt: ms(1) }), read: 1 }).settings.write; // => 2
 */
export const quorumStore: Protocol<
  typeof parameters,
  QuorumStoreNode,
  QuorumStoreMessage,
  Map<number, Cell>,
  QuorumStoreRules
> = {
  name: "quorum-store",
  title: "Quorum store with R and W",
  source: "DeCandia et al., Dynamo, SOSP 2007, §4.5",
  promises: "a read returns the newest version among the first R replies",
  assumes: "persisted records are durable; last-writer-wins uses the coordinator's clock",
  leavesOut: "sloppy quorums, hinted handoff, Merkle trees",
  roleNames: { "entry node": "coordinator", "other node": "replica" },
  parameters,
  nodeLimit: "fleetNodes",
  rules: quorumStoreRules,
  defaults: LEADERLESS,
  entry: "any",
  traits: ({ replicas, read, write }) => ({
    copies: replicas,
    isAsynchronous: write === 1,
    quorumsOverlap: read + write > replicas,
  }),
  answers: "eventual",
  measures: stalenessMeasures,
  derive,
  check: checkQuorums("quorum-store"),
  durable: {
    empty: () => new Map(),
    store(cells, record, rules) {
      const cell = record as Cell;
      if (rules.isNewer(cell, cells.get(cell.key))) cells.set(cell.key, cell);
    },
  },
  boot,
  ready: () => true,
  request,
  timers: repairTimers,
  messages: { put, get, stored, found, ...repairHandlers(mergeCell) },
  bytes: (message, { headerBytes }) => headerBytes + bytesOf(message),
  recordBytes: (record, { headerBytes }) => headerBytes + (record as Cell).bytes,
  always: {},
  sometimes: {
    replicasDisagreed: (nodes) => nodes.some((node) => node.disagreements > 0),
  },
  recoveryConditions: { replicasAgree },
  outcome: (nodes) => ({ divergentKeys: divergentKeys(nodes) }),
  describe: ({ cells, pending }) => `${cells.size} keys, ${pending.size} operations in progress`,
};
