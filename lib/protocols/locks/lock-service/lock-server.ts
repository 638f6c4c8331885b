/** A lock server. All requests go through the replicated log, and the log's leader expires leases. */
import type { NodeId } from "../../../simulation/protocol.ts";
import {
  type Ctx,
  type LockNode,
  type Queue,
  type Said,
  STEPS,
  type Step,
  WAITS,
  type Watch,
} from "./state.ts";

/** Request ID of a notification that is not a reply to any request. */
const NEWS = -1;
/** Requester ID of an operation that the server starts itself. */
const NOBODY = -1;

/** Submits a lock operation to the log on behalf of `requester`. */
function askLog(
  { parts }: LockNode,
  id: number,
  key: number,
  step: Step | "expire",
  owner: number,
  renewals: number,
  asker: NodeId,
  ctx: Ctx,
): void {
  const call = ctx.rules.locks.call(step, owner, renewals);
  const kind = step === "look" ? "read" : "write";
  parts[0]?.request({ id, key, kind, bytes: 0, client: asker, handle: -1, call }, ctx);
}

export function askLock(node: LockNode, m: Said<"askLock">, from: NodeId, ctx: Ctx): void {
  askLog(node, m.id, m.key, m.step, m.owner, m.renewals, from, ctx);
}

/** Handles a completed log operation. Replies to the requester and announces any change of holder. */
export function replied(
  node: LockNode,
  { operation, answer }: Said<"replied">,
  _from: NodeId,
  ctx: Ctx,
): void {
  const { id, key, call, client: asker } = operation;
  const queue = answer as Queue;
  const asking = call?.given[0] as number;
  const isNew = watch(node, key, queue, asker === NOBODY ? NOBODY : asking, ctx);
  if (asker !== NOBODY) tell(asker, id, key, asking, queue, ctx);
  if (!isNew) return;
  const { waiting } = queue;
  if (ctx.settings.wakes === "all") {
    for (const owner of waiting)
      if (owner !== asking) ctx.send(owner % ctx.nodes, { kind: "lockPassed", key, owner });
  } else if (waiting[0] !== asking) tell(waiting[0] % ctx.nodes, NEWS, key, waiting[0], queue, ctx);
}

function tell(to: NodeId, id: number, key: number, owner: number, queue: Queue, ctx: Ctx): void {
  const { token, waiting } = queue;
  ctx.send(to, { kind: "lockState", id, key, owner, token, place: waiting.indexOf(owner) });
}

/**
 * Restarts the lease of a client that acquired the lock, renewed it, or polled while waiting. Returns whether
 * the lock has a new holder.
 */
function watch(node: LockNode, key: number, { waiting, renewals }: Queue, heard: number, ctx: Ctx): boolean {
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
  const until = known === undefined ? waiting.map(() => now + lease) : untilOf(known, waiting, now + lease);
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

/** Returns the expiry times for an updated queue. Existing clients keep theirs, and new ones get `fresh`. */
function untilOf(known: Watch, waiting: readonly number[], fresh: number): number[] {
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
  const look = (key: number, { waiting, renewals, until }: Watch, place: number): void => {
    next = Math.min(next, until[place] <= now ? ctx.settings.patience : until[place] - now);
    if (until[place] > now) return;
    const owner = waiting[place];
    const last = place === 0 ? renewals : WAITS;
    const id = Math.floor(owner / ctx.nodes) * STEPS + STEPS / 2 + 1 + last;
    node.expired++;
    askLog(node, id, key, "expire", owner, last, NOBODY, ctx);
  };
  // Expire waiters first. Otherwise, a dead waiter could be granted the lock and hold it for a full lease.
  for (const [key, lock] of node.watched)
    for (let place = 1; place < lock.waiting.length; place++) look(key, lock, place);
  for (const [key, lock] of node.watched) look(key, lock, 0);
  ctx.setTimer("expire", next);
}

/** Handles a loss of leadership: stops tracking the lock's leases and redirects the requester. */
export function turnedAway(node: LockNode, m: Said<"turnedAway">, _from: NodeId, ctx: Ctx): void {
  const { id, key, client: asker } = m.operation;
  node.watched.delete(key);
  if (asker !== NOBODY) ctx.send(asker, { kind: "elsewhere", id, leader: m.leader });
}
