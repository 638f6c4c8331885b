/** A server of a lock service: what is asked goes through its log, and whoever leads that watches over the leases. */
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

/** In place of a question's number: nobody has asked. */
const NEWS = -1;
/** In place of a node that has asked: the server itself. */
const NOBODY = -1;

/** An operation of the log, in the name of the node that has asked for it. */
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

/** The log has done what it was asked for, and says who waits. */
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

/** Begins the lease anew of whoever has got the lock, renewed it, or waits and was heard of; tells whether the lock has a new holder. */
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

/** Until when each is left in a queue that some have left and others have joined, at its end. */
function untilOf(known: Watch, waiting: readonly number[], fresh: number): number[] {
  if (known.waiting === waiting) return known.until;
  let at = 0;
  return waiting.map((owner) => {
    while (at < known.waiting.length && known.waiting[at] !== owner) at++;
    return at < known.waiting.length ? known.until[at++] : fresh;
  });
}

/** Takes out whose leases have run out; the log knows whether they were renewed at another server. */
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
  // Who waits goes first: whoever is gone would else be given the lock, and keep it for a lease.
  for (const [key, lock] of node.watched)
    for (let place = 1; place < lock.waiting.length; place++) look(key, lock, place);
  for (const [key, lock] of node.watched) look(key, lock, 0);
  ctx.setTimer("expire", next);
}

/** Another server leads: it watches from now on, and whoever asked here goes there. */
export function turnedAway(node: LockNode, m: Said<"turnedAway">, _from: NodeId, ctx: Ctx): void {
  const { id, key, client: asker } = m.operation;
  node.watched.delete(key);
  if (asker !== NOBODY) ctx.send(asker, { kind: "elsewhere", id, leader: m.leader });
}
