/** A lock server. All requests go through the replicated log, and the log's leader expires leases. */
import type { NodeId } from "../../../simulation/protocol.ts";
import {
  type Ctx,
  IDS_PER_VISIT,
  type LeaseTimers,
  type LockNode,
  type MessageOf,
  type Queue,
  STILL_WAITING,
  type Step,
} from "./state.ts";

/** Request ID of a notification that is not a reply to any request. */
const UNSOLICITED = -1;
/** Requester ID of an operation that the server starts itself. */
const NO_REQUESTER = -1;

/** Submits a lock operation to the log on behalf of `requester`. */
function submitToLog(
  { parts }: LockNode,
  id: number,
  key: number,
  step: Step | "expire",
  owner: number,
  renewals: number,
  requester: NodeId,
  ctx: Ctx,
): void {
  const call = ctx.rules.locks.call(step, owner, renewals);
  const kind = step === "look" ? "read" : "write";
  parts[0]?.request({ id, key, kind, bytes: 0, client: requester, handle: -1, call }, ctx);
}

export function handleLockRequest(node: LockNode, m: MessageOf<"askLock">, from: NodeId, ctx: Ctx): void {
  submitToLog(node, m.id, m.key, m.step, m.owner, m.renewals, from, ctx);
}

/** Handles a completed log operation. Replies to the requester and announces any change of holder. */
export function replied(
  node: LockNode,
  { operation, answer }: MessageOf<"replied">,
  _from: NodeId,
  ctx: Ctx,
): void {
  const { id, key, call, client: requester } = operation;
  const queue = answer as Queue;
  const asking = call?.given[0] as number;
  const isNew = updateLeases(node, key, queue, requester === NO_REQUESTER ? NO_REQUESTER : asking, ctx);
  if (requester !== NO_REQUESTER) sendLockState(requester, id, key, asking, queue, ctx);
  if (!isNew) return;
  const { waiting } = queue;
  if (ctx.settings.wakes === "all") {
    for (const owner of waiting)
      if (owner !== asking) ctx.send(owner % ctx.nodes, { kind: "lockPassed", key, owner });
  } else if (waiting[0] !== asking)
    sendLockState(waiting[0] % ctx.nodes, UNSOLICITED, key, waiting[0], queue, ctx);
}

function sendLockState(to: NodeId, id: number, key: number, owner: number, queue: Queue, ctx: Ctx): void {
  const { token, waiting } = queue;
  ctx.send(to, { kind: "lockState", id, key, owner, token, place: waiting.indexOf(owner) });
}

/**
 * Restarts the lease of a client that acquired the lock, renewed it, or polled while waiting. Returns whether
 * the lock has a new holder.
 */
function updateLeases(
  node: LockNode,
  key: number,
  { waiting, renewals }: Queue,
  heard: number,
  ctx: Ctx,
): boolean {
  const { watched } = node;
  const known = watched.get(key);
  if (waiting.length === 0) {
    if (known !== undefined) watched.delete(key);
    return false;
  }
  const { lease, lockDelay } = ctx.settings;
  const now = ctx.localTime();
  if (watched.size === 0) ctx.setTimer("expire", lease);
  const isNew = known === undefined || known.waiting[0] !== waiting[0];
  const until =
    known === undefined ? waiting.map(() => now + lease) : expiriesOf(known, waiting, now + lease);
  if (isNew || known.renewals !== renewals) until[0] = now + lease + lockDelay;
  if (heard !== waiting[0]) {
    const place = waiting.indexOf(heard);
    if (place > 0) until[place] = now + lease;
  }
  if (known === undefined) watched.set(key, { waiting, renewals, until });
  else {
    known.waiting = waiting;
    known.renewals = renewals;
    known.until = until;
  }
  return isNew;
}

/**
 * Returns the lease expiry times for a lock's updated queue. Clients that were already queued keep their
 * expiry times, and new clients expire at `fresh`.
 */
function expiriesOf(known: LeaseTimers, waiting: readonly number[], fresh: number): number[] {
  if (known.waiting === waiting) return known.until;
  let at = 0;
  return waiting.map((owner) => {
    while (at < known.waiting.length && known.waiting[at] !== owner) at++;
    return at < known.waiting.length ? known.until[at++] : fresh;
  });
}

/**
 * Evicts clients whose leases have expired. The log ignores an eviction if the lease was renewed meanwhile.
 */
export function expire(node: LockNode, ctx: Ctx): void {
  if (node.watched.size === 0) return;
  const now = ctx.localTime();
  let next = Number.POSITIVE_INFINITY;
  const checkLease = (key: number, { waiting, renewals, until }: LeaseTimers, place: number): void => {
    next = Math.min(next, until[place] <= now ? ctx.settings.rpcTimeout : until[place] - now);
    if (until[place] > now) return;
    const owner = waiting[place];
    const last = place === 0 ? renewals : STILL_WAITING;
    const id = Math.floor(owner / ctx.nodes) * IDS_PER_VISIT + IDS_PER_VISIT / 2 + 1 + last;
    node.expired++;
    submitToLog(node, id, key, "expire", owner, last, NO_REQUESTER, ctx);
  };
  // Expire waiters first. Otherwise, a dead waiter could be granted the lock and hold it for a full lease.
  for (const [key, lock] of node.watched)
    for (let place = 1; place < lock.waiting.length; place++) checkLease(key, lock, place);
  for (const [key, lock] of node.watched) checkLease(key, lock, 0);
  ctx.setTimer("expire", next);
}

/** Handles a loss of leadership: stops tracking the lock's leases and redirects the requester. */
export function rejected(node: LockNode, m: MessageOf<"rejected">, _from: NodeId, ctx: Ctx): void {
  const { id, key, client: requester } = m.operation;
  node.watched.delete(key);
  if (requester !== NO_REQUESTER) ctx.send(requester, { kind: "elsewhere", id, leader: m.leader });
}
