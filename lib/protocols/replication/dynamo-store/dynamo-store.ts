/**
 * A Dynamo-style key-value store with sloppy quorums, hinted handoff, read repair, and anti-entropy.
 * Conflicts are kept as siblings or resolved by last-writer-wins.
 *
 * Source: DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007, §4.3–§4.8. The
 * repair code is shared with `quorum-store`.
 *
 * Promises: An acknowledged write is on W disks, either at the key's replicas or as hints for them. With
 * `conflicts: "siblings"`, a version is dropped only if the writer of a surviving version had seen it.
 *
 * Assumes: Persisted records are durable. Clients do not retry writes, because a retry would become a sibling
 * of the original. All clients of a node share one causal context.
 *
 * Leaves out: Deletes and tombstones, virtual nodes, Merkle trees (which would reduce anti-entropy traffic),
 * and membership changes.
 */

import type { ValuesOf } from "../../../core/settings/parameters.ts";
import { majority } from "../../../core/spec/system.ts";
import { type OwnMeasure, partOf, perOther, total } from "../../../simulation/custom-metrics.ts";
import type { Context, NodeId, Protocol, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { stalenessMeasures } from "../../measure-shapes.ts";
import { nodeCountSetting, timeoutSetting } from "../../setting-shapes.ts";
import { BY_KEY, LEADERLESS, measuresStaleness } from "../../usual-load.ts";
import { checkQuorums, quorumStore } from "../quorum-store.ts";
import { bytesOf, type Cell, mergeCell, repairHandlers } from "../quorum-store-repair.ts";
import {
  countLostUpdates,
  type DynamoMessage,
  type DynamoNode,
  type DynamoRules,
  done,
  forward,
  found,
  handleTimeouts,
  homesOf,
  request,
  stored,
  writesAreHeld,
} from "./coordinator.ts";
import { covers, joined, type Siblings } from "./versions.ts";

export type { DynamoMessage, DynamoRules } from "./coordinator.ts";

const DYNAMO = "DeCandia et al., Dynamo, SOSP 2007";

const { read, write, readRepair, antiEntropy } = quorumStore.parameters;

const parameters = {
  replicas: nodeCountSetting(
    "replication factor N: number of consecutive nodes on the ring that store each key; 0 means 3, or all nodes if there are fewer",
    "automatic",
  ),
  read,
  write,
  sloppy: {
    kind: "boolean",
    default: true,
    meaning:
      "whether to use a sloppy quorum, in which fallback nodes for unreachable replicas count toward the read and write quorums (R and W); otherwise, fallback nodes only store hints",
    source: `${DYNAMO}, §4.6`,
  },
  conflicts: {
    kind: "choice",
    choices: ["siblings", "last writer wins"],
    default: "siblings",
    meaning:
      "conflict resolution: keep concurrent writes as siblings until a client has seen them, or keep only the last write",
    source: `${DYNAMO}, §4.4, §6.1`,
  },
  coordinator: {
    kind: "choice",
    choices: ["home", "home for writes", "any"],
    default: "home",
    meaning:
      'which node coordinates a request: with "home", a node that is not a replica of the key forwards the request to the first healthy replica; with "home for writes", such a node forwards only writes; with "any", requests are never forwarded',
    source: `${DYNAMO}, §4.5, §6.4`,
  },
  rpcTimeout: timeoutSetting(
    "timeout after which an unresponsive node is considered down; 0 means twice the longest round-trip time plus five disk writes, at least 50 ms",
    "automatic",
  ),
  handoff: {
    dimension: "time",
    above: 0,
    default: 1,
    meaning:
      "hinted handoff interval: time between attempts to deliver hints and to probe nodes that are considered down",
    source: `${DYNAMO}, §4.6`,
  },
  readRepair,
  antiEntropy,
  headerBytes: headerBytesSetting,
} as const;

type Settings = ValuesOf<typeof parameters>;
type Ctx = Context<Settings, DynamoMessage, DynamoRules>;
type Of<Kind extends DynamoMessage["kind"]> = Extract<DynamoMessage, { kind: Kind }>;

/**
 * A node's durable state. Each disk record holds a key's versions, a hinted write, or a note that hinted
 * writes were delivered.
 */
interface Disk {
  readonly cells: Map<number, Siblings>;
  readonly hints: Map<NodeId, Map<number, Siblings>>;
}
type DiskRecord = Siblings | { readonly home: NodeId; readonly cell: Siblings } | HandedOff;
interface HandedOff {
  readonly home: NodeId;
  readonly delivered: ReadonlyMap<number, number>;
}

export const dynamoRules: DynamoRules = {
  joined,
  lacks: (version, other) => version !== other,
  repairOf: (newest) => newest,
  isHome: (node, key, { nodes, replicas }) => (node + nodes - (key % nodes)) % nodes < replicas,
  countsFor: (home, from, { sloppy }) => (sloppy || from === home ? home : null),
};

/**
 * Merges a key's incoming versions into the local store, and returns whether the store changed. Every replica
 * counts the updates that it drops in `dropped`. Only the key's first replica also counts them in `lost`, so
 * that each loss is counted once.
 */
function mergeAndCountLosses(node: DynamoNode, cell: Cell, ctx: Parameters<typeof mergeCell>[2]): boolean {
  const [before, now] = mergeCell(node, cell, ctx) as [Siblings | undefined, Siblings];
  const dropped = countLostUpdates(cell as Siblings, before, now);
  if (dropped > 0) {
    node.counts.dropped += dropped;
    if (cell.key % node.settings.nodes === node.self) node.counts.lost += dropped;
  }
  return now !== before;
}

function put(node: DynamoNode, { id, home, cell }: Of<"put">, from: NodeId, ctx: Ctx): void {
  let isNew = true;
  if (home === node.self) isNew = mergeAndCountLosses(node, cell, ctx);
  else {
    const hints = node.hints.get(home) ?? new Map<number, Siblings>();
    node.hints.set(home, hints);
    const hint = ctx.rules.joined(cell, hints.get(cell.key)) as Siblings;
    hints.set(cell.key, hint);
    ctx.persist({ home, cell: hint } satisfies DiskRecord);
    node.counts.hinted++;
  }
  // This is a duplicate, but the original may not be durable yet.
  if (!isNew) ctx.barrier();
  ctx.send(from, { kind: "stored", id, home });
}

function get(node: DynamoNode, { id, home, key, loadedBytes }: Of<"get">, from: NodeId, ctx: Ctx): void {
  const isHome = home === node.self;
  const cell = (isHome ? node.cells : node.hints.get(home))?.get(key) ?? null;
  // A fallback node has only its hints.
  ctx.send(from, { kind: "found", id, home, cell, bytes: cell?.bytes ?? (isHome ? loadedBytes : 0) });
}

/** Sends stored hints to their replicas, and probes the nodes that are presumed down. */
function handoff(node: DynamoNode, ctx: Ctx): void {
  ctx.setTimer("handoff", ctx.settings.handoff, "adaptive");
  for (const home of new Set([...node.hints.keys(), ...node.suspected]))
    if (home !== node.self)
      ctx.send(home, { kind: "handOff", cells: [...(node.hints.get(home)?.values() ?? [])] });
  node.suspected.delete(node.self);
}

function handOff(node: DynamoNode, { cells }: Of<"handOff">, from: NodeId, ctx: Ctx): void {
  for (const cell of cells) mergeAndCountLosses(node, cell, ctx);
  ctx.barrier();
  ctx.send(from, { kind: "handedOff", versions: new Map(cells.map(({ key, version }) => [key, version])) });
}

function handedOff(node: DynamoNode, { versions }: Of<"handedOff">, from: NodeId, ctx: Ctx): void {
  node.suspected.delete(from);
  if (versions.size === 0) return;
  forgetDelivered(node.hints, { home: from, delivered: versions });
  ctx.persist({ home: from, delivered: versions } satisfies DiskRecord);
}

/** Deletes delivered hints. A hint that has changed since it was sent is kept for the next handoff. */
function forgetDelivered(hints: Disk["hints"], { home, delivered }: HandedOff): void {
  const kept = hints.get(home);
  for (const [key, version] of delivered) if (kept?.get(key)?.version === version) kept.delete(key);
  if (kept?.size === 0) hints.delete(home);
}

/** Starts an anti-entropy exchange with a random node that shares keys with this one. */
function startAntiEntropy(node: DynamoNode, ctx: Ctx): void {
  const { replicas } = ctx.settings;
  ctx.setTimer("antiEntropy", ctx.settings.antiEntropy);
  const away = 1 + ctx.random.integer(replicas - 1);
  const other = (node.self + (ctx.random.integer(2) === 0 ? away : ctx.nodes - away)) % ctx.nodes;
  const shared = [...node.cells.values()].filter(({ key }) => ctx.rules.isHome(other, key, node.settings));
  ctx.send(other, { kind: "versions", versions: new Map(shared.map(({ key, version }) => [key, version])) });
}

const repairs = repairHandlers<DynamoNode>((node, cell, ctx) => {
  mergeAndCountLosses(node, cell, ctx);
  // Check that a write keeps its version number as it is passed between nodes.
  for (const { value, number } of (cell as Siblings).versions) ctx.claim("version", value, number);
});

const bytes = (message: DynamoMessage, { headerBytes }: Pick<Settings, "headerBytes">): number => {
  if (message.kind === "handOff") return headerBytes + bytesOf({ kind: "repair", cells: message.cells });
  return headerBytes + (message.kind === "get" || message.kind === "stored" ? 0 : bytesOf(message as never));
};

/** Wraps a handler to count the bytes it receives as repair traffic. */
const withRepairAccounting =
  <Message extends DynamoMessage>(
    handler: (node: DynamoNode, message: Message, from: NodeId, ctx: Ctx) => void,
  ) =>
  (node: DynamoNode, message: Message, from: NodeId, ctx: Ctx): void => {
    node.counts.repairBytes += bytes(message, ctx.settings);
    handler(node, message, from, ctx);
  };

function boot(ctx: Ctx, disk: Disk | null): DynamoNode {
  const { antiEntropy: every, handoff: handOffEvery, replicas } = ctx.settings;
  if (every > 0 && replicas > 1) ctx.setTimer("antiEntropy", ctx.random.uniform() * every);
  ctx.setTimer("handoff", ctx.random.uniform() * handOffEvery);
  const counts = { asked: 0, answered: 0, writes: 0, answeredReads: 0, siblingsRead: 0 };
  return {
    self: ctx.self,
    settings: { nodes: ctx.nodes, ...ctx.settings },
    cells: new Map(disk?.cells),
    hints: new Map([...(disk?.hints ?? [])].map(([home, cells]) => [home, new Map(cells)])),
    pending: new Map(),
    repairs: new Map(),
    known: new Map(),
    clientContext: new Map(),
    suspected: new Set(),
    origin: ctx.random.uniform(),
    last: 0,
    acknowledged: null,
    counts: { lost: 0, ...counts, dropped: 0, repairBytes: 0, hinted: 0 },
  };
}

const agree = (nodes: readonly DynamoNode[], key: number): boolean => {
  const homes = nodes.filter(({ self, settings }) => homesOf(key, settings).includes(self));
  return homes.every(({ cells }) => cells.get(key)?.version === homes[0].cells.get(key)?.version);
};

/**
 * Recovery condition: every live replica has each version of its keys that existed at the time of the fault,
 * or a version that supersedes it.
 */
function replicasAgree(atFault: readonly DynamoNode[]) {
  const known = atFault.flatMap(({ cells, hints }) =>
    [cells, ...hints.values()].flatMap((held) => [...held.values()]),
  );
  return (nodes: readonly DynamoNode[]): boolean =>
    nodes.every(({ self, cells, settings }) =>
      known.every(
        ({ key, versions }) =>
          !homesOf(key, settings).includes(self) ||
          versions.every((version) => covers(cells.get(key), version)),
      ),
    );
}

const measures: Readonly<Record<string, OwnMeasure>> = {
  ...stalenessMeasures,
  availability: {
    dimension: "one",
    title: "requests completed",
    better: "higher",
    meaning: "fraction of requests that received a reply",
    of: partOf("answered", "asked"),
  },
  siblingsPerRead: {
    dimension: "one",
    title: "siblings per read",
    better: "lower",
    meaning:
      "mean number of concurrent versions that a read returns; a key that was never written counts as 0",
    of: perOther("siblingsRead", "answeredReads"),
  },
  lostUpdates: {
    dimension: "one",
    title: "lost updates",
    better: "lower",
    meaning:
      "number of writes that were overwritten by a concurrent write, divided by the number of acknowledged writes",
    of: perOther("lost", "writes"),
  },
  repairTraffic: {
    dimension: "bandwidth",
    title: "repair traffic",
    better: "lower",
    meaning: "total traffic for read repair, hinted handoff, and anti-entropy across all nodes",
    of: (counts, seconds) => (8 * total("repairBytes")(counts, seconds)) / seconds,
  },
};

function derive(given: Settings, { nodes, longestRtt, write: writing }: SystemFacts): Settings {
  const replicas = given.replicas || Math.min(3, nodes);
  return {
    ...given,
    replicas,
    read: given.read || majority(replicas),
    write: given.write || majority(replicas),
    rpcTimeout: given.rpcTimeout || Math.max(0.05, 2 * longestRtt + 5 * writing),
  };
}

/**
 * A Dynamo-style key-value store with sloppy quorums and hinted handoff. It stays available as long as enough
 * nodes are reachable, even if they are not the key's replicas. Divergent replicas are repaired later.
 *
 * @example dynamoStore({ network: network.lan({ nodes: 5, rtt: ms(1) }), conflicts: "last writer wins" }).settings.replicas; // => 3
 */
export const dynamoStore: Protocol<typeof parameters, DynamoNode, DynamoMessage, Disk, DynamoRules> = {
  name: "dynamo-store",
  title: "Dynamo: sloppy quorums and hinted handoff",
  source: DYNAMO,
  promises:
    "an acknowledged write is on W disks, either at the key's replicas or as hints at fallback nodes; a version is dropped only after the writer of a later version has seen it",
  assumes: "persisted records are durable; clients do not retry a write",
  leavesOut: "deletes, virtual nodes, Merkle trees, membership changes",
  parameters,
  nodeLimit: "fleetNodes",
  rules: dynamoRules,
  // Among many keys, a read hardly ever follows a recent write, so a study of stale reads keeps its single key.
  defaults: ({ measure }) => ({ ...LEADERLESS, ...(!measuresStaleness(measure) && BY_KEY) }),
  entry: "any",
  traits: ({ replicas, read, write, conflicts }, nodes) => ({
    copies: replicas,
    keepsConflicts: conflicts === "siblings",
    isAsynchronous: write === 1,
    quorumsOverlap: read + write > replicas,
    shards: replicas < nodes ? nodes : 1,
  }),
  answers: "eventual",
  noWriteRetry: true,
  measures,
  derive,
  check: checkQuorums("dynamo-store"),
  durable: {
    empty: () => ({ cells: new Map(), hints: new Map() }),
    store({ cells, hints }, record) {
      const written = record as DiskRecord;
      if ("delivered" in written) forgetDelivered(hints, written);
      else if ("home" in written)
        hints.set(written.home, (hints.get(written.home) ?? new Map()).set(written.cell.key, written.cell));
      else cells.set(written.key, written);
    },
  },
  boot,
  ready: () => true,
  request,
  timers: { impatient: handleTimeouts, handoff, antiEntropy: startAntiEntropy },
  messages: {
    put,
    get,
    stored,
    found,
    forward,
    done,
    handOff: withRepairAccounting(handOff),
    handedOff: withRepairAccounting(handedOff),
    repair: withRepairAccounting(repairs.repair),
    versions: withRepairAccounting(repairs.versions),
    cells: withRepairAccounting(repairs.cells),
  },
  bytes,
  recordBytes(record, { headerBytes }) {
    const written = record as DiskRecord;
    if ("delivered" in written) return headerBytes;
    return headerBytes + ("home" in written ? written.cell.bytes : written.bytes);
  },
  always: {
    writesAreHeld,
    siblingsAreKept: (nodes) =>
      nodes.every(({ counts, settings }) => counts.dropped === 0 || settings.conflicts !== "siblings"),
  },
  sometimes: {
    writesMet: (nodes) =>
      nodes.some(
        ({ counts, cells }) =>
          counts.lost > 0 || [...cells.values()].some(({ versions }) => versions.length > 1),
      ),
    nodesStoodIn: (nodes) => nodes.some(({ counts }) => counts.hinted > 0),
  },
  recoveryConditions: { replicasAgree },
  outcome: (nodes) => ({
    divergentKeys: [...new Set(nodes.flatMap(({ cells }) => [...cells.keys()]))].filter(
      (key) => !agree(nodes, key),
    ).length,
  }),
  describe: ({ cells, hints, pending }) =>
    `${cells.size} keys, hints for ${hints.size} nodes, ${pending.size} operations in progress`,
  counts: ({ counts }) => counts,
};
