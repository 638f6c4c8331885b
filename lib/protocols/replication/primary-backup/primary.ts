/** The primary role of `primary-backup`: accepts writes, replicates them, and replies to clients. */

import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { replierVia, takeOrigin } from "../../consensus/batching.ts";
import { commandOf } from "../../consensus/commands.ts";
import { priorityOrder } from "./backup-names.ts";
import {
  addWrite,
  applyUpTo,
  type Ctx,
  type Position,
  type PrimaryBackupNode,
  type PrimaryState,
  skipsHeartbeats,
  trimLog,
  versionAt,
} from "./state.ts";

/**
 * Turns a primary or candidate into a backup. A backup applies its whole log, including unacknowledged
 * writes.
 */
export const stepDown = (node: PrimaryBackupNode): void => {
  node.candidateEpoch = -1;
  if (node.lead === null) return;
  node.lead = null;
  applyUpTo(node, node.end);
};

export const becomePrimary = (node: PrimaryBackupNode, since: Position, contact: number, ctx: Ctx): void => {
  const { id, epoch, end } = node;
  const held = new Array<number>(ctx.nodes).fill(-1);
  held[id] = end;
  node.lead = {
    since,
    held,
    contact: new Array<number>(ctx.nodes).fill(contact),
    repairedAt: new Array<number>(ctx.nodes).fill(Number.NEGATIVE_INFINITY),
    reported: new Array<number>(ctx.nodes).fill(-1),
    heartbeatAt: Number.NEGATIVE_INFINITY,
    confirmedAt: ctx.nodes === 1 ? Number.POSITIVE_INFINITY : contact,
    waiting: new Map(),
  };
  node.primary = id;
  node.timesLed++;
  ctx.claim("leader", epoch, id);
  sendHeartbeat(node, node.lead, ctx);
};

/** Whether the primary may skip a heartbeat, because no backup needs repair and no timeout depends on it. */
function isIdle(node: PrimaryBackupNode, { reported, heartbeatAt }: PrimaryState, ctx: Ctx): boolean {
  const { idleInterval, heartbeatInterval, ackFrom, backupTimeout } = ctx.settings;
  if (!skipsHeartbeats(ctx.settings)) return false;
  // PostgreSQL requests a reply after half of wal_sender_timeout.
  const timesOut = ackFrom === "first" && backupTimeout > 0;
  const interval = timesOut ? Math.min(idleInterval, backupTimeout / 2) : idleInterval;
  const isDue = ctx.localTime() - heartbeatAt > interval - heartbeatInterval / 2;
  return !isDue && reported.every((end, peer) => peer === node.id || end >= node.end);
}

export function handleHeartbeatTimer(node: PrimaryBackupNode, ctx: Ctx): void {
  if (node.lead === null) return;
  if (isIdle(node, node.lead, ctx)) ctx.setTimer("beat", ctx.settings.heartbeatInterval, "periodic");
  else sendHeartbeat(node, node.lead, ctx);
}

const sendHeartbeat = (node: PrimaryBackupNode, lead: PrimaryState, ctx: Ctx): void => {
  const { epoch } = node;
  const { since, held } = lead;
  lead.heartbeatAt = ctx.localTime();
  // Advertise only durable writes. Other writes are not sent until they are on disk, so the heartbeat would
  // arrive before them.
  const end = held[node.id];
  const least = Math.min(...held);
  trimLog(node, least);
  ctx.broadcast({ kind: "beat", epoch, since, end, sent: ctx.localTime(), held: least });
  ctx.setTimer("beat", ctx.settings.heartbeatInterval, "periodic");
};

/** Accepts requests at the primary, and replicates the new writes among them as one batch. */
export const accept = (
  node: PrimaryBackupNode,
  lead: PrimaryState,
  operations: readonly Operation[],
  ctx: Ctx,
): void => {
  const { applied } = node.machine;
  const fresh: Operation[] = [];
  for (const operation of operations) {
    const { id, kind } = operation;
    const origin = takeOrigin(node, operation, node.id);
    const known = lead.waiting.get(id);
    if (known === undefined && kind === "write" && applied.forgets(id)) continue;
    const isNew = known === undefined && kind === "write" && !applied.has(id);
    const index = isNew ? node.end + 1 + fresh.length : (known?.index ?? 0);
    lead.waiting.set(id, { operation, origin, index, since: known?.since ?? ctx.localTime() });
    if (isNew) fresh.push(operation);
    else tryReply(node, lead, id, ctx);
  }
  if (fresh.length > 0) replicate(node, lead, node.end + 1, commandOf(fresh), ctx);
};

const replicate = (
  node: PrimaryBackupNode,
  lead: PrimaryState,
  index: number,
  write: Operation,
  ctx: Ctx,
): void => {
  const { epoch } = node;
  addWrite(node, index, write);
  ctx.persist({ kind: "write", index, write, held: Math.min(...lead.held) });
  ctx.broadcast({ kind: "copy", epoch, index, write });
  ctx.send(node.id, { kind: "have", epoch, end: node.end, sent: null, lacks: false });
};

const tryReply = (node: PrimaryBackupNode, lead: PrimaryState, id: number, ctx: Ctx): void => {
  const waiting = lead.waiting.get(id);
  if (waiting === undefined || waiting.index > node.applied) return;
  if (ctx.settings.failover && !ctx.rules.mayAnswer(lead, waiting.since, ctx.localTime(), ctx.settings))
    return;
  const { operation, origin } = waiting;
  lead.waiting.delete(id);
  if (operation.kind === "read") ctx.execute(1);
  const value = operation.kind === "read" ? node.machine.values.get(operation.key) : id;
  if (operation.kind === "write" && node.answered.addNew(id)) node.acknowledged++;
  // A retried write may have been accepted by an earlier primary, in which case its index is unknown here.
  const hasIndex = operation.kind === "read" || waiting.index > 0;
  const end = operation.kind === "read" ? node.applied : waiting.index;
  const seen = hasIndex ? versionAt({ epoch: node.epoch, end }) : 0;
  if (origin === node.id || ctx.settings.batchMax > 1)
    replierVia(node, origin, ctx).reply(operation, value, seen);
  else ctx.send(origin, { kind: "answer", operation, value, seen });
};

/** Returns the number of backups that have stored write `index`, among those whose acknowledgments count. */
function countCopies({ id }: PrimaryBackupNode, lead: PrimaryState, index: number, ctx: Ctx): number {
  const { acks, candidates, ackFrom, backupTimeout } = ctx.settings;
  const since = backupTimeout === 0 ? Number.NEGATIVE_INFINITY : ctx.localTime() - backupTimeout;
  let candidatesLeft = candidates || ctx.nodes;
  let acksLeft = acks;
  let copies = 0;
  for (const peer of priorityOrder(ctx.settings, ctx.nodes)) {
    if (candidatesLeft === 0) break;
    if (peer === id) continue;
    candidatesLeft--;
    const counts = ackFrom === "any" || (lead.contact[peer] > since && acksLeft-- > 0);
    if (counts && lead.held[peer] >= index) copies++;
  }
  return copies;
}

/** Applies and acknowledges the writes that are stored on the primary and on enough backups. */
export const advance = (node: PrimaryBackupNode, lead: PrimaryState, ctx: Ctx): void => {
  const needed = ctx.rules.copiesNeeded(ctx.settings);
  while (node.applied < lead.held[node.id]) {
    const next = node.applied + 1;
    if (countCopies(node, lead, next, ctx) < needed) return;
    const { id } = node.log.get(next) as Operation;
    ctx.execute(1);
    applyUpTo(node, next);
    tryReply(node, lead, id, ctx);
  }
};

/** Handles a heartbeat reply: extends the lease, then replies to the operations that were waiting for it. */
export const extendLease = (
  node: PrimaryBackupNode,
  lead: PrimaryState,
  from: NodeId,
  sent: number,
  ctx: Ctx,
): void => {
  lead.contact[from] = Math.max(lead.contact[from], sent);
  const others = lead.contact.filter((_, peer) => peer !== node.id).sort((a, b) => b - a);
  lead.confirmedAt = others[ctx.settings.quorum - 2];
  if (ctx.settings.ackFrom === "first") advance(node, lead, ctx);
  for (const id of lead.waiting.keys()) tryReply(node, lead, id, ctx);
};

export const repair = (node: PrimaryBackupNode, to: NodeId, end: number, ctx: Ctx): void => {
  const { epoch, start, applied, machine, log } = node;
  const isWhole = end < 0 || end + 1 < log.first;
  if (isWhole) ctx.send(to, { kind: "state", epoch, start, end: applied, machine: machine.copy() });
  for (let index = (isWhole ? applied : end) + 1; index <= node.end; index++)
    ctx.send(to, { kind: "copy", epoch, index, write: log.get(index) as Operation });
};
