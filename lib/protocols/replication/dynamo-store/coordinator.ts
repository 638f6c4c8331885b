/**
 * Who coordinates an operation of `dynamo-store`: asks the key's homes, and others in the place of those that are silent.
 *
 * A node that keeps no copy of the key forwards the request to a home. It numbers the version of a write itself, so that a write that is
 * forwarded to a second home, because the first one does not answer, stays one write.
 *
 * Source: DeCandia et al., "Dynamo", SOSP 2007, §4.5 (get and put; forwarding), §4.6 (sloppy quorum: the first N healthy nodes of the preference
 * list; a hint says whom a write was meant for) and §4.8.2 (who does not answer is taken to be down by whoever asked).
 */

import { LimitError } from "../../../core/errors.ts";
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import {
  noteVersion,
  type RepairedNode,
  type RepairMessage,
  type RepairRules,
} from "../quorum-store-repair.ts";
import {
  covers,
  hasSeen,
  isAmong,
  isUnreplaced,
  joinedSeen,
  missingFrom,
  type Siblings,
  siblings,
  type Version,
} from "./versions.ts";

export type DynamoMessage =
  /** For a home; at another node it is a hint. */
  | { readonly kind: "put"; readonly id: number; readonly home: NodeId; readonly cell: Siblings }
  | { readonly kind: "get"; readonly id: number; readonly home: NodeId; readonly key: number }
  | { readonly kind: "stored"; readonly id: number; readonly home: NodeId }
  | { readonly kind: "found"; readonly id: number; readonly home: NodeId; readonly cell: Siblings | null }
  /** A request that came to a node without a copy of its key, for a home to coordinate; and the home's answer. */
  | { readonly kind: "forward"; readonly operation: Operation; readonly cell: Siblings | null }
  | { readonly kind: "done"; readonly id: number; readonly cell: Siblings | null }
  /** Hints for whom they were meant for; without any it asks whether that node is back. */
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
  readonly patience: number;
  readonly handoff: number;
  readonly readRepair: boolean;
  readonly antiEntropy: number;
  readonly headerBytes: number;
}

/** What decides which versions stay and which answers count. */
export interface DynamoRules extends RepairRules {
  /** For which node's answer one counts; null for nobody's. */
  countsFor(home: NodeId, from: NodeId, settings: Pick<DynamoSettings, "sloppy">): NodeId | null;
}

interface Pending {
  readonly operation: Operation;
  /** The node that forwarded the request; null if it came from a client. */
  readonly forwarder: NodeId | null;
  /** The node that asks the homes: this one, or the home that the request was forwarded to. */
  coordinator: NodeId;
  readonly since: number;
  /** Whose answers have come, by the home that each counts for. */
  readonly answered: NodeId[];
  /** By home: who was asked in its place; null as long as nobody was. */
  standIns: Map<NodeId, NodeId> | null;
  /** What a write stores; all that a read was told of. */
  cell: Siblings | null;
}

/** A write that was acknowledged last: so many nodes must have it. */
export interface Acknowledged {
  readonly key: number;
  readonly version: Version;
}

export interface DynamoNode extends RepairedNode {
  readonly self: NodeId;
  readonly settings: DynamoSettings & { readonly nodes: number };
  readonly cells: Map<number, Siblings>;
  /** By home and key: what is kept for nodes that did not answer. */
  readonly hints: Map<NodeId, Map<number, Siblings>>;
  readonly pending: Map<number, Pending>;
  /** What was heard of each key, and which part of it clients were told: these have seen it when they write. */
  readonly heard: Map<number, Siblings>;
  readonly told: Map<number, Siblings["seen"]>;
  /** Nodes that have let the patience pass. */
  readonly silent: Set<NodeId>;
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

/** The nodes that a key is kept at: as many as there are replicas, from one of the ring on. */
export const homesOf = (key: number, { nodes, replicas }: { nodes: number; replicas: number }): NodeId[] =>
  Array.from({ length: replicas }, (_, i) => (key + i) % nodes);

/** The first healthy node after the homes that does not stand in for another yet; else the home itself. */
function standInFor(node: DynamoNode, pending: Pending, home: NodeId, ctx: Ctx): NodeId {
  pending.standIns ??= new Map();
  const { operation, standIns } = pending;
  const taken = new Set(standIns.values());
  for (let i = ctx.settings.replicas; i < ctx.nodes; i++) {
    const other = (operation.key + i) % ctx.nodes;
    if (node.silent.has(other) || (taken.has(other) && standIns.get(home) !== other)) continue;
    standIns.set(home, other);
    return other;
  }
  return home;
}

function ask(node: DynamoNode, pending: Pending, home: NodeId, ctx: Ctx): void {
  const { id, key, kind } = pending.operation;
  const to = node.silent.has(home) ? standInFor(node, pending, home, ctx) : home;
  if (kind === "read") ctx.send(to, { kind: "get", id, home, key });
  else ctx.send(to, { kind: "put", id, home, cell: pending.cell as Siblings });
}

/**
 * With more siblings of a key a run ends: a write carries every version that no client here has seen, so that writes which arrive faster
 * than they are answered make each other longer, without end.
 */
const MAX_SIBLINGS = 2000;

const overloaded = (ctx: Ctx): string =>
  `dynamo-store: siblings of a key must be <= ${MAX_SIBLINGS}, got more at ${ctx.localTime().toPrecision(4)} s: ` +
  "writes arrive faster than they are answered, and each carries all versions that no client has seen";

/** A new version in the place of all that the clients here have seen, beside what they have not. */
function written(node: DynamoNode, { id, key, bytes }: Operation, ctx: Ctx): Siblings {
  const heard = node.heard.get(key);
  const told = node.told.get(key);
  // Above all that it replaces, so that the last writer is never one whose write had been seen.
  const above = heard === undefined ? 0 : heard.versions[heard.versions.length - 1].number / ctx.nodes;
  node.last = Math.max(node.last, Math.floor(above), Math.floor(1e6 * ctx.wallTime()) - 1) + 1;
  const number = node.last * ctx.nodes + ctx.self;
  const version = { origin: node.origin, number, value: id, bytes };
  ctx.claim("version", id, number);
  const unseen = (heard?.versions ?? []).filter((other) => !hasSeen(told, other));
  const lastWins = ctx.settings.conflicts !== "siblings";
  if (lastWins) node.counts.lost += unseen.length;
  const versions = lastWins ? [version] : [...unseen, version];
  if (versions.length > MAX_SIBLINGS) throw new LimitError(overloaded(ctx));
  const seen = joinedSeen(heard?.seen, [node.origin, number]);
  const cell = siblings(key, versions, { seen, lastWins });
  node.heard.set(key, cell);
  return cell;
}

/** The node itself if it may coordinate the request, else the first home that answers; itself again if none does. */
function coordinatorFor(node: DynamoNode, { key, kind }: Operation, ctx: Ctx): NodeId {
  const { coordinator } = ctx.settings;
  if (coordinator === "any" || (coordinator === "home for writes" && kind === "read")) return ctx.self;
  const homes = homesOf(key, node.settings);
  if (homes.includes(ctx.self)) return ctx.self;
  return homes.find((home) => !node.silent.has(home)) ?? ctx.self;
}

function begin(node: DynamoNode, pending: Pending, ctx: Ctx): void {
  const { operation, coordinator, cell } = pending;
  if (node.pending.size === 0) ctx.setTimer("impatient", ctx.settings.patience);
  node.pending.set(operation.id, pending);
  if (coordinator !== ctx.self) ctx.send(coordinator, { kind: "forward", operation, cell });
  else for (const home of homesOf(operation.key, node.settings)) ask(node, pending, home, ctx);
}

export function request(node: DynamoNode, operation: Operation, ctx: Ctx): void {
  if (node.pending.has(operation.id)) return;
  node.counts.asked++;
  const cell = operation.kind === "read" ? null : written(node, operation, ctx);
  const coordinator = coordinatorFor(node, operation, ctx);
  const since = ctx.localTime();
  begin(node, { operation, forwarder: null, coordinator, since, answered: [], standIns: null, cell }, ctx);
}

export function forward(node: DynamoNode, message: Of<"forward">, from: NodeId, ctx: Ctx): void {
  if (node.pending.has(message.operation.id)) return;
  const asked = { forwarder: from, coordinator: ctx.self, since: ctx.localTime() };
  begin(node, { answered: [], ...message, ...asked, standIns: null }, ctx);
}

/** A node that has not answered for that long is taken to be down, and others are asked. */
export function impatient(node: DynamoNode, ctx: Ctx): void {
  const { patience } = ctx.settings;
  const now = ctx.localTime();
  const timeout = adaptiveTimeout(patience, ctx);
  for (const [id, pending] of node.pending) {
    if (now - pending.since < timeout) continue;
    if (pending.coordinator === ctx.self) askOthers(node, pending, ctx);
    else {
      node.silent.add(pending.coordinator);
      pending.coordinator = coordinatorFor(node, pending.operation, ctx);
      begin(node, pending, ctx);
    }
    // Its client has given up: it was tried once more, so that hints are left.
    if (ctx.isAwaited?.(pending.operation) === false) node.pending.delete(id);
  }
  if (node.pending.size > 0) ctx.setTimer("impatient", patience, "adaptive");
}

function askOthers(node: DynamoNode, pending: Pending, ctx: Ctx): void {
  for (const home of homesOf(pending.operation.key, node.settings)) {
    if (pending.answered.includes(home)) continue;
    node.silent.add(pending.standIns?.get(home) ?? home);
    node.silent.add(home);
    ask(node, pending, home, ctx);
  }
}

type Of<Kind extends DynamoMessage["kind"]> = Extract<DynamoMessage, { kind: Kind }>;

export const stored = (node: DynamoNode, { id, home }: Of<"stored">, from: NodeId, ctx: Ctx): void =>
  answered(node, id, home, from, ctx);

/** An answer to a write, or to a read whose cell has been noted. */
function answered(node: DynamoNode, id: number, home: NodeId, from: NodeId, ctx: Ctx): void {
  node.silent.delete(from);
  const pending = node.pending.get(id);
  const counted = ctx.rules.countsFor(home, from, ctx.settings);
  if (pending === undefined || counted === null) return;
  const { operation, answered: homes, forwarder, cell } = pending;
  if (!homes.includes(counted)) homes.push(counted);
  const { read, write } = ctx.settings;
  if (homes.length < (operation.kind === "read" ? read : write)) return;
  node.pending.delete(id);
  if (forwarder === null) finish(node, operation, cell, ctx);
  else ctx.send(forwarder, { kind: "done", id, cell: operation.kind === "read" ? cell : null });
}

/** The home that a request was forwarded to has finished it. */
export function done(node: DynamoNode, { id, cell }: Of<"done">, from: NodeId, ctx: Ctx): void {
  node.silent.delete(from);
  const pending = node.pending.get(id);
  if (pending === undefined) return;
  node.pending.delete(id);
  finish(node, pending.operation, pending.operation.kind === "read" ? cell : pending.cell, ctx);
}

/** Answers a client, and notes what the clients here have now seen. */
function finish(node: DynamoNode, operation: Operation, cell: Siblings | null, ctx: Ctx): void {
  if (cell !== null) {
    node.told.set(cell.key, joinedSeen(node.told.get(cell.key), cell.seen));
    node.heard.set(cell.key, ctx.rules.joined(cell, node.heard.get(cell.key)) as Siblings);
  }
  node.counts.answered++;
  if (operation.kind === "read") {
    node.counts.answeredReads++;
    node.counts.siblingsRead += cell?.versions.length ?? 0;
    // Siblings are as new as the newest of them, which is the value that clients get.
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
  if (ctx.settings.readRepair && from === home) noteVersion(node, id, cell, from, ctx as never);
  const pending = node.pending.get(id);
  if (pending !== undefined && cell !== null) pending.cell = ctx.rules.joined(cell, pending.cell) as Siblings;
  answered(node, id, home, from, ctx);
}

/** Versions that a replica dropped though nobody who wrote since had seen them. */
export function overwritten(cell: Siblings, before: Siblings | undefined, now: Siblings): number {
  if (before === undefined || now === before) return 0;
  const given =
    now === cell ? [] : missingFrom(now.versions, cell.versions).filter((one) => isUnreplaced(one, before));
  const held = missingFrom(now.versions, before.versions).filter(
    (one) => !hasSeen(cell.seen, one) && !isAmong(cell.versions, one),
  );
  return given.length + held.length;
}

/**
 * Whether the last write that each node has acknowledged is at as many replicas as were promised: of a strict quorum at homes, of a
 * sloppy one there or as a hint for them. Nodes that are down may have it.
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
