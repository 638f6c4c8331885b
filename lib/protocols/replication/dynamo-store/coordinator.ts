/**
 * The request coordinator of `dynamo-store`. It sends each operation to the key's replicas ("homes" in the
 * code), and to fallback nodes for replicas that do not respond.
 *
 * A node that is not a replica of the key forwards the request to one that is. It assigns a write's version
 * before forwarding, so the write keeps the same version if it has to be forwarded to a second replica.
 *
 * Source: DeCandia et al., "Dynamo", SOSP 2007, §4.5 (get, put, and forwarding), §4.6 (sloppy quorums and
 * hinted handoff), and §4.8.2 (each node decides locally that an unresponsive peer is down).
 */

import { LimitError } from "../../../core/errors.ts";
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import {
  type RepairedNode,
  type RepairMessage,
  type RepairRules,
  recordReadReply,
} from "../quorum-store-repair.ts";
import {
  covers,
  hasSeen,
  isAmong,
  isUnreplaced,
  mergeVectors,
  missingFrom,
  type Siblings,
  siblings,
  type Version,
} from "./versions.ts";

export type DynamoMessage =
  /**
   * A write intended for the replica `home`. If another node receives the write, that node stores it as a
   * hint for later handoff.
   */
  | { readonly kind: "put"; readonly id: number; readonly home: NodeId; readonly cell: Siblings }
  /** A key that the run has not written has a value of `loadedBytes` from before it. */
  | {
      readonly kind: "get";
      readonly id: number;
      readonly home: NodeId;
      readonly key: number;
      readonly loadedBytes: number;
    }
  | { readonly kind: "stored"; readonly id: number; readonly home: NodeId }
  | {
      readonly kind: "found";
      readonly id: number;
      readonly home: NodeId;
      readonly cell: Siblings | null;
      readonly bytes: number;
    }
  /** `forward` passes a request to a replica of its key for coordination. `done` returns the result. */
  | { readonly kind: "forward"; readonly operation: Operation; readonly cell: Siblings | null }
  | { readonly kind: "done"; readonly id: number; readonly cell: Siblings | null; readonly bytes: number }
  /**
   * Delivers hinted writes to their intended replica. If `cells` is empty, the message only probes whether
   * that node has recovered.
   */
  | { readonly kind: "handOff"; readonly cells: readonly Siblings[] }
  | { readonly kind: "handedOff"; readonly versions: ReadonlyMap<number, number> }
  | RepairMessage;

export interface DynamoSettings {
  readonly replicas: number;
  readonly read: number;
  readonly write: number;
  readonly sloppy: boolean;
  readonly conflicts: string;
  readonly coordinator: string;
  readonly rpcTimeout: number;
  readonly handoff: number;
  readonly readRepair: boolean;
  readonly antiEntropy: number;
  readonly headerBytes: number;
}

/** The rules for merging versions and counting quorums. Mutants override them. */
export interface DynamoRules extends RepairRules {
  /** Returns the replica that a reply counts for in the quorum, or null if the reply does not count. */
  countsFor(home: NodeId, from: NodeId, settings: Pick<DynamoSettings, "sloppy">): NodeId | null;
}

interface Pending {
  readonly operation: Operation;
  /** The node that forwarded the request, or null if it came directly from a client. */
  readonly forwarder: NodeId | null;
  /**
   * The node that contacts the replicas. This is either this node or the replica to which this node forwarded
   * the request.
   */
  coordinator: NodeId;
  readonly since: number;
  /** The replicas that have replied, either directly or through a fallback node. */
  readonly answered: NodeId[];
  /** The fallback node chosen for each unresponsive replica. Null until a fallback is needed. */
  fallbacks: Map<NodeId, NodeId> | null;
  /** For a write, the versions to store. For a read, the merged versions from all replies so far. */
  cell: Siblings | null;
}

/** A node's most recently acknowledged write, which `writesAreHeld` checks. */
export interface Acknowledged {
  readonly key: number;
  readonly version: Version;
}

export interface DynamoNode extends RepairedNode {
  readonly self: NodeId;
  readonly settings: DynamoSettings & { readonly nodes: number };
  readonly cells: Map<number, Siblings>;
  /** Hinted writes, by intended replica and then by key. */
  readonly hints: Map<NodeId, Map<number, Siblings>>;
  readonly pending: Map<number, Pending>;
  /**
   * The versions of each key that this node knows of. `clientContext` holds, for each key, the version vector
   * that this node has returned to its clients. That vector is the causal context of the clients' next write.
   */
  readonly known: Map<number, Siblings>;
  readonly clientContext: Map<number, Siblings["seen"]>;
  /** Nodes that timed out and are presumed down. */
  readonly suspected: Set<NodeId>;
  readonly origin: number;
  last: number;
  acknowledged: Acknowledged | null;
  readonly counts: Record<CountName, number>;
}

export type CountName =
  | "asked"
  | "answered"
  | "writes"
  | "answeredReads"
  | "siblingsRead"
  | "lost"
  | "dropped"
  | "repairBytes"
  | "hinted";

type Ctx = Context<DynamoSettings, DynamoMessage, DynamoRules>;

/** Returns a key's preference list: `replicas` consecutive nodes on the ring. */
export const homesOf = (key: number, { nodes, replicas }: { nodes: number; replicas: number }): NodeId[] =>
  Array.from({ length: replicas }, (_, i) => (key + i) % nodes);

/**
 * Picks a fallback node for the unresponsive replica `home`. This is the first healthy node after the
 * preference list that the operation is not already using for another replica. Returns `home` if there is
 * none.
 */
function pickFallback(node: DynamoNode, pending: Pending, home: NodeId, ctx: Ctx): NodeId {
  pending.fallbacks ??= new Map();
  const { operation, fallbacks } = pending;
  const taken = new Set(fallbacks.values());
  for (let i = ctx.settings.replicas; i < ctx.nodes; i++) {
    const other = (operation.key + i) % ctx.nodes;
    if (node.suspected.has(other) || (taken.has(other) && fallbacks.get(home) !== other)) continue;
    fallbacks.set(home, other);
    return other;
  }
  return home;
}

function sendToReplica(node: DynamoNode, pending: Pending, home: NodeId, ctx: Ctx): void {
  const { id, key, kind, bytes } = pending.operation;
  const to = node.suspected.has(home) ? pickFallback(node, pending, home, ctx) : home;
  if (kind === "read") ctx.send(to, { kind: "get", id, home, key, loadedBytes: bytes });
  else ctx.send(to, { kind: "put", id, home, cell: pending.cell as Siblings });
}

/**
 * The run aborts if a key has more siblings than this. Each write carries every version that local clients
 * have not seen, so under overload the writes grow without bound.
 */
const MAX_SIBLINGS = 2000;

const tooManySiblingsMessage = (ctx: Ctx): string =>
  `dynamo-store: siblings of a key must be <= ${MAX_SIBLINGS}, got more at ${ctx.localTime().toPrecision(4)} s: ` +
  "writes arrive faster than they complete, and each one carries every version that no client has seen";

/**
 * Creates the versioned value for a write. The new version supersedes the versions that this node's clients
 * have seen, and is concurrent with all others.
 */
function newVersion(node: DynamoNode, { id, key, bytes }: Operation, ctx: Ctx): Siblings {
  const known = node.known.get(key);
  const context = node.clientContext.get(key);
  // Pick a version number higher than every known version's. Under last-writer-wins, a write then never loses
  // to an earlier write that this node knew of.
  const above = known === undefined ? 0 : known.versions[known.versions.length - 1].number / ctx.nodes;
  node.last = Math.max(node.last, Math.floor(above), Math.floor(1e6 * ctx.wallTime()) - 1) + 1;
  const number = node.last * ctx.nodes + ctx.self;
  const version = { origin: node.origin, number, value: id, bytes };
  ctx.claim("version", id, number);
  const unseen = (known?.versions ?? []).filter((other) => !hasSeen(context, other));
  const lastWins = ctx.settings.conflicts !== "siblings";
  if (lastWins) node.counts.lost += unseen.length;
  const versions = lastWins ? [version] : [...unseen, version];
  if (versions.length > MAX_SIBLINGS) throw new LimitError(tooManySiblingsMessage(ctx));
  const seen = mergeVectors(known?.seen, [node.origin, number]);
  const cell = siblings(key, versions, { seen, lastWins });
  node.known.set(key, cell);
  return cell;
}

/**
 * Returns this node if it may coordinate the request, otherwise the first healthy replica. If no replica is
 * healthy, falls back to this node.
 */
function coordinatorFor(node: DynamoNode, { key, kind }: Operation, ctx: Ctx): NodeId {
  const { coordinator } = ctx.settings;
  if (coordinator === "any" || (coordinator === "home for writes" && kind === "read")) return ctx.self;
  const homes = homesOf(key, node.settings);
  if (homes.includes(ctx.self)) return ctx.self;
  return homes.find((home) => !node.suspected.has(home)) ?? ctx.self;
}

function begin(node: DynamoNode, pending: Pending, ctx: Ctx): void {
  const { operation, coordinator, cell } = pending;
  if (node.pending.size === 0) ctx.setTimer("impatient", ctx.settings.rpcTimeout);
  node.pending.set(operation.id, pending);
  if (coordinator !== ctx.self) ctx.send(coordinator, { kind: "forward", operation, cell });
  else for (const home of homesOf(operation.key, node.settings)) sendToReplica(node, pending, home, ctx);
}

export function request(node: DynamoNode, operation: Operation, ctx: Ctx): void {
  if (node.pending.has(operation.id)) return;
  node.counts.asked++;
  const cell = operation.kind === "read" ? null : newVersion(node, operation, ctx);
  const coordinator = coordinatorFor(node, operation, ctx);
  const since = ctx.localTime();
  begin(node, { operation, forwarder: null, coordinator, since, answered: [], fallbacks: null, cell }, ctx);
}

export function forward(node: DynamoNode, message: Of<"forward">, from: NodeId, ctx: Ctx): void {
  if (node.pending.has(message.operation.id)) return;
  const route = { forwarder: from, coordinator: ctx.self, since: ctx.localTime() };
  begin(node, { answered: [], ...message, ...route, fallbacks: null }, ctx);
}

/** Handles request timeouts: marks unresponsive nodes as down and retries with other nodes. */
export function handleTimeouts(node: DynamoNode, ctx: Ctx): void {
  const { rpcTimeout } = ctx.settings;
  const now = ctx.localTime();
  const timeout = adaptiveTimeout(rpcTimeout, ctx);
  for (const [id, pending] of node.pending) {
    if (now - pending.since < timeout) continue;
    if (pending.coordinator === ctx.self) retryOnFallbacks(node, pending, ctx);
    else {
      node.suspected.add(pending.coordinator);
      pending.coordinator = coordinatorFor(node, pending.operation, ctx);
      begin(node, pending, ctx);
    }
    // The client has given up, so drop the request. The request is dropped only after it has been retried, so
    // that the retry still stores hints on the fallback nodes.
    if (!ctx.isAwaited(pending.operation)) node.pending.delete(id);
  }
  if (node.pending.size > 0) ctx.setTimer("impatient", rpcTimeout, "adaptive");
}

function retryOnFallbacks(node: DynamoNode, pending: Pending, ctx: Ctx): void {
  for (const home of homesOf(pending.operation.key, node.settings)) {
    if (pending.answered.includes(home)) continue;
    node.suspected.add(pending.fallbacks?.get(home) ?? home);
    node.suspected.add(home);
    sendToReplica(node, pending, home, ctx);
  }
}

type Of<Kind extends DynamoMessage["kind"]> = Extract<DynamoMessage, { kind: Kind }>;

export const stored = (node: DynamoNode, { id, home }: Of<"stored">, from: NodeId, ctx: Ctx): void =>
  countReply(node, id, home, from, ctx);

/** Counts a reply toward the quorum, and completes the operation once the quorum is reached. */
function countReply(node: DynamoNode, id: number, home: NodeId, from: NodeId, ctx: Ctx): void {
  node.suspected.delete(from);
  const pending = node.pending.get(id);
  const counted = ctx.rules.countsFor(home, from, ctx.settings);
  if (pending === undefined || counted === null) return;
  const { operation, answered: homes, forwarder, cell } = pending;
  if (!homes.includes(counted)) homes.push(counted);
  const { read, write } = ctx.settings;
  if (homes.length < (operation.kind === "read" ? read : write)) return;
  node.pending.delete(id);
  if (forwarder === null) finish(node, operation, cell, ctx);
  else if (operation.kind === "read")
    ctx.send(forwarder, { kind: "done", id, cell, bytes: cell?.bytes ?? operation.bytes });
  else ctx.send(forwarder, { kind: "done", id, cell: null, bytes: 0 });
}

/** Handles the result of a forwarded request. */
export function done(node: DynamoNode, { id, cell }: Of<"done">, from: NodeId, ctx: Ctx): void {
  node.suspected.delete(from);
  const pending = node.pending.get(id);
  if (pending === undefined) return;
  node.pending.delete(id);
  finish(node, pending.operation, pending.operation.kind === "read" ? cell : pending.cell, ctx);
}

/** Replies to the client and updates the causal context of local clients. */
function finish(node: DynamoNode, operation: Operation, cell: Siblings | null, ctx: Ctx): void {
  if (cell !== null) {
    node.clientContext.set(cell.key, mergeVectors(node.clientContext.get(cell.key), cell.seen));
    node.known.set(cell.key, ctx.rules.joined(cell, node.known.get(cell.key)) as Siblings);
  }
  node.counts.answered++;
  if (operation.kind === "read") {
    node.counts.answeredReads++;
    node.counts.siblingsRead += cell?.versions.length ?? 0;
    // The client receives the newest sibling, so staleness is measured from that version.
    ctx.reply(operation, cell?.value ?? -1, 1 + (cell?.versions.at(-1)?.number ?? -1));
    return;
  }
  node.counts.writes++;
  const version = cell?.versions.find(({ value }) => value === operation.id) as Version;
  node.acknowledged = { key: operation.key, version };
  ctx.reply(operation, operation.id, 1 + version.number);
}

export function found(node: DynamoNode, message: Of<"found">, from: NodeId, ctx: Ctx): void {
  const { id, home, cell } = message;
  if (ctx.settings.readRepair && from === home) recordReadReply(node, id, cell, from, ctx as never);
  const pending = node.pending.get(id);
  if (pending !== undefined && cell !== null) pending.cell = ctx.rules.joined(cell, pending.cell) as Siblings;
  countReply(node, id, home, from, ctx);
}

/** Counts lost updates. These are versions that a merge dropped even though no later writer had seen them. */
export function countLostUpdates(cell: Siblings, before: Siblings | undefined, now: Siblings): number {
  if (before === undefined || now === before) return 0;
  const given =
    now === cell ? [] : missingFrom(now.versions, cell.versions).filter((one) => isUnreplaced(one, before));
  const held = missingFrom(now.versions, before.versions).filter(
    (one) => !hasSeen(cell.seen, one) && !isAmong(cell.versions, one),
  );
  return given.length + held.length;
}

/**
 * Checks that each node's last acknowledged write is on at least W replicas. With a sloppy quorum, hints
 * count too. Nodes that are down are assumed to have the write.
 */
export function writesAreHeld(nodes: readonly DynamoNode[]): boolean {
  return nodes.every(({ acknowledged, settings }) => {
    if (acknowledged === null) return true;
    const { key, version } = acknowledged;
    const hasIt = (home: NodeId): boolean =>
      nodes.some(
        ({ self, cells, hints }) =>
          (self === home && covers(cells.get(key), version)) ||
          (settings.sloppy && covers(hints.get(home)?.get(key), version)),
      );
    const held = homesOf(key, settings).filter(hasIt).length;
    return held + settings.nodes - nodes.length >= settings.write;
  });
}
