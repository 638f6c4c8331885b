/** The Redis server role of `sentinel`. The primary replies immediately and replicates asynchronously. */

import { StateMachine } from "../../../semantics/state-machine.ts";
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { versionAt } from "../primary-backup/state.ts";
import type { Ctx, Durable, SentinelMessage, ServerNode } from "./state.ts";

/** Seconds between a replica's offset reports (Redis 7.0, src/replication.c, replicationCron). */
const REPORT_INTERVAL = 1;
const HISTORIES = 2 ** 31;
/** The history of a replica that has switched to a new primary but has not yet synchronized with it. */
const NO_HISTORY = -1;

type MessageOf<Kind extends SentinelMessage["kind"]> = Extract<SentinelMessage, { kind: Kind }>;

export const isPrimary = (node: ServerNode): boolean => node.primary === node.id;

export function newServer(ctx: Ctx, disk: Durable | null): ServerNode {
  ctx.setTimer("report", REPORT_INTERVAL * ctx.random.uniform());
  const { epoch, order, primary, history, offset, era, machine } = disk ?? emptyDisk();
  const node: ServerNode = {
    kind: "server",
    id: ctx.self,
    epoch,
    order,
    primary,
    history,
    offset,
    era,
    machine: machine.copy(),
    reports: Array.from({ length: ctx.settings.servers }, () => ({
      at: ctx.localTime(),
      offset: 0,
      due: 0,
      copies: 0,
    })),
    answered: [],
    timesLed: 0,
    acknowledged: 0,
    lost: 0,
    copied: 0,
  };
  if (isPrimary(node)) becomePrimary(node, disk === null ? 0 : newHistory(ctx), ctx);
  return node;
}

export const emptyDisk = (): Durable => ({
  epoch: 0,
  order: 0,
  primary: 0,
  history: 0,
  offset: 0,
  era: 0,
  vote: -1,
  machine: new StateMachine(true),
});

const newHistory = ({ random }: Ctx): number => 1 + random.integer(HISTORIES);

function becomePrimary(node: ServerNode, history: number, ctx: Ctx): void {
  Object.assign(node, { history, era: node.epoch });
  node.timesLed++;
  const at = ctx.localTime();
  for (const report of node.reports) Object.assign(report, { at, offset: -1, due: 0, copies: 0 });
  ctx.claim("leader", node.epoch, node.id);
}

const persistRole = ({ epoch, order, primary, history, era }: ServerNode, ctx: Ctx): void =>
  ctx.persist({ kind: "role", epoch, order, primary, history, era, vote: -1 });

/** Whether at least `minReplicas` replicas have reported within `maxLag`. */
function mayWrite({ reports, id }: ServerNode, ctx: Ctx): boolean {
  const { minReplicas, maxLag } = ctx.settings;
  if (minReplicas === 0 || maxLag === 0) return true;
  const since = ctx.localTime() - maxLag;
  return reports.filter(({ at }, server) => server !== id && at >= since).length >= minReplicas;
}

export function serve(node: ServerNode, operation: Operation, ctx: Ctx): void {
  const { kind, key, id } = operation;
  const { applied, values } = node.machine;
  if (kind === "read" && (isPrimary(node) || ctx.settings.reads === "nearest"))
    ctx.reply(operation, values.get(key), versionAt({ epoch: node.era, end: node.offset }));
  else if (!isPrimary(node)) ctx.refuse(operation, node.primary);
  else if (applied.has(id)) ctx.reply(operation, id);
  else if (applied.forgets(id)) return;
  else if (mayWrite(node, ctx)) write(node, operation, ctx);
  else ctx.refuse(operation, null);
}

/** Applies a write and acknowledges it without waiting for the replicas. */
function write(node: ServerNode, operation: Operation, ctx: Ctx): void {
  const { history, era } = node;
  const offset = ++node.offset;
  node.machine.writeOnce(operation);
  node.acknowledged++;
  node.answered.push({ id: operation.id, offset });
  const record = { kind: "write", offset, write: operation };
  if (ctx.settings.syncWrites) ctx.persist(record);
  ctx.reply(operation, operation.id, versionAt({ epoch: era, end: offset }));
  for (let server = 0; server < ctx.settings.servers; server++)
    if (server !== node.id) ctx.send(server, { kind: "copy", history, offset, write: operation });
  if (!ctx.settings.syncWrites) ctx.persist(record);
}

export function report(node: ServerNode, ctx: Ctx): void {
  const { history, offset, primary } = node;
  if (!isPrimary(node)) ctx.send(primary, { kind: "held", history, offset });
  ctx.setTimer("report", REPORT_INTERVAL);
}

export function copy(node: ServerNode, message: MessageOf<"copy">, from: NodeId, ctx: Ctx): void {
  const { history, offset, write } = message;
  if (from !== node.primary || history !== node.history || !ctx.rules.isNext(node.offset, offset)) return;
  node.offset = offset;
  node.machine.writeOnce(write);
  ctx.persist({ kind: "write", offset, write });
}

function sendFullCopy(node: ServerNode, to: NodeId, ctx: Ctx): void {
  const { history, offset, era, machine } = node;
  node.reports[to].copies++;
  ctx.send(to, { kind: "data", history, offset, era, machine: machine.copy() });
}

/** Requests a full copy if the replica lacks data that the primary sent before this check. */
export function handleCheck(node: ServerNode, message: MessageOf<"check">, from: NodeId, ctx: Ctx): void {
  const { history, offset, copies } = message;
  if (from === node.primary && (history !== node.history || node.offset < offset))
    ctx.send(from, { kind: "resync", copies });
}

/** Sends a full copy, unless one was sent after the check that the replica failed. */
export function handleResync(
  node: ServerNode,
  { copies }: MessageOf<"resync">,
  from: NodeId,
  ctx: Ctx,
): void {
  if (isPrimary(node) && copies === node.reports[from].copies) sendFullCopy(node, from, ctx);
}

/**
 * Handles a replica's offset report. A replica that is behind may only be late, so it is asked to check for missing data.
 * A diverged replica gets its first full copy at once.
 */
export function handleOffsetReport(
  node: ServerNode,
  message: MessageOf<"held">,
  from: NodeId,
  ctx: Ctx,
): void {
  if (!isPrimary(node)) return;
  const { id, history, offset, reports, answered } = node;
  const report = reports[from];
  const sameHistory = message.history === history;
  Object.assign(report, { at: ctx.localTime(), offset: sameHistory ? message.offset : -1 });
  if (!sameHistory && report.copies === 0) sendFullCopy(node, from, ctx);
  else if (report.offset < report.due)
    ctx.send(from, { kind: "check", history, offset, copies: report.copies });
  report.due = offset;
  const everywhere = Math.min(...reports.filter((_, server) => server !== id).map((one) => one.offset));
  const first = answered.findIndex((one) => one.offset > everywhere);
  answered.splice(0, first < 0 ? answered.length : first);
}

/** Counts the writes that a former primary acknowledged but that another server's data lacks. */
export const missingWrites = ({ answered }: ServerNode, { applied }: StateMachine): number =>
  answered.filter(({ id }) => !applied.mayHave(id)).length;

export function handleFullSync(node: ServerNode, message: MessageOf<"data">, from: NodeId, ctx: Ctx): void {
  const { history, offset, era, machine } = message;
  if (from !== node.primary || (history === node.history && offset <= node.offset)) return;
  node.lost += missingWrites(node, machine);
  Object.assign(node, { history, offset, era, machine: machine.copy(), answered: [] });
  node.copied++;
  ctx.persist({ kind: "data", history, offset, era, machine });
}

export function promote(node: ServerNode, { epoch }: MessageOf<"promote">, ctx: Ctx): void {
  if (epoch <= node.order) return;
  Object.assign(node, { epoch, order: epoch, primary: node.id });
  becomePrimary(node, newHistory(ctx), ctx);
  persistRole(node, ctx);
}

export function follow(node: ServerNode, message: MessageOf<"follow">, ctx: Ctx): void {
  const { primary, epoch, order } = message;
  if (order < node.order || primary === node.id || (primary === node.primary && epoch === node.epoch)) return;
  Object.assign(node, { primary, epoch, order, history: NO_HISTORY });
  persistRole(node, ctx);
  ctx.send(primary, { kind: "held", history: NO_HISTORY, offset: node.offset });
}
