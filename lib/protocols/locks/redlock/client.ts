/** A Redlock client. It locks a majority of the masters and then does a read-modify-write on the resource. */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { nextAwaited } from "../waiting-clients.ts";
import type { Ctx, MessageOf, RedlockNode, Visit } from "./state.ts";

/** Exclusive upper bound on the random value that identifies a lock attempt. */
const VALUE_RANGE = 2 ** 52;

/** Starts the next queued client operation by requesting its lock, unless an operation is in progress. */
export function begin(node: RedlockNode, ctx: Ctx): void {
  if (node.visit !== null) return;
  const operation = nextAwaited(node.operations, ctx);
  if (operation === undefined) return;
  node.visits++;
  node.visit = {
    operation,
    phase: "resting",
    value: 0,
    askedAt: 0,
    validUntil: 0,
    last: 0,
    grants: new Set(),
    refusals: new Set(),
  };
  startAttempt(node, node.visit, ctx);
}

const toMasters = (kind: "acquire" | "release", { value, operation: { key } }: Visit, ctx: Ctx): void => {
  for (let master = 0; master < ctx.settings.masters; master++) ctx.send(master, { kind, key, value });
};

function startAttempt(node: RedlockNode, visit: Visit, ctx: Ctx): void {
  node.tries++;
  visit.phase = "asking";
  visit.value = Math.floor(ctx.random.uniform() * VALUE_RANGE);
  visit.askedAt = ctx.localTime();
  visit.grants.clear();
  visit.refusals.clear();
  toMasters("acquire", visit, ctx);
  ctx.setTimer("attempt", ctx.settings.askTimeout, "adaptive");
}

/**
 * Releases a failed attempt's locks, and retries after a random delay so that clients do not collide again.
 */
function backOff(visit: Visit, ctx: Ctx): void {
  visit.phase = "resting";
  toMasters("release", visit, ctx);
  ctx.setTimer("attempt", 2 * ctx.settings.retryDelay * ctx.random.uniform());
}

/**
 * Handles the attempt timer, which fires when an attempt to acquire the lock times out or when the backoff
 * between attempts ends.
 */
export function attempt(node: RedlockNode, ctx: Ctx): void {
  const { visit } = node;
  if (visit?.phase === "asking") backOff(visit, ctx);
  else if (visit?.phase === "resting") {
    if (!ctx.isAwaited(visit.operation)) end(node, visit, false, ctx);
    else startAttempt(node, visit, ctx);
  }
}

export function acquired(node: RedlockNode, m: MessageOf<"acquired">, from: NodeId, ctx: Ctx): void {
  const { visit } = node;
  if (visit?.phase !== "asking" || visit.value !== m.value) return;
  const { settings, rules } = ctx;
  const needed = rules.quorum(settings.masters);
  (m.isGranted ? visit.grants : visit.refusals).add(from);
  if (visit.refusals.size > settings.masters - needed) backOff(visit, ctx);
  if (visit.grants.size < needed || visit.phase !== "asking") return;
  const now = ctx.localTime();
  visit.validUntil = now + rules.validity(now - visit.askedAt, settings);
  if (visit.validUntil <= now) {
    backOff(visit, ctx);
    return;
  }
  visit.phase = "reading";
  const { key, id } = visit.operation;
  node.calls.ask(id, node.toResource, { kind: "read", id, key, value: visit.value }, ctx);
}

export function seen(node: RedlockNode, { id, last }: MessageOf<"seen">, _from: NodeId, ctx: Ctx): void {
  const { visit } = node;
  if (node.calls.answered(id) === undefined || visit?.phase !== "reading") return;
  visit.last = last;
  visit.phase = "working";
  ctx.setWorkTimer("work", ctx.settings.hold);
}

/** Handles the end of the work. The client proceeds to its write only if its lock is still valid. */
export function finishWork(node: RedlockNode, ctx: Ctx): void {
  const { visit } = node;
  if (visit?.phase !== "working") return;
  if (ctx.localTime() < visit.validUntil) {
    visit.phase = "writing";
    ctx.setWorkTimer("write", ctx.settings.writeDelay);
    return;
  }
  node.abandoned++;
  end(node, visit, false, ctx);
}

/** Sends the write without rechecking the lock, which may have expired if the process was paused. */
export function write(node: RedlockNode, ctx: Ctx): void {
  const { visit } = node;
  if (visit?.phase !== "writing") return;
  const { value, last, operation } = visit;
  const id = -1 - operation.id;
  node.calls.ask(id, node.toResource, { kind: "use", id, key: operation.key, value, last }, ctx);
}

export function used(node: RedlockNode, { id, accepted }: MessageOf<"used">, _from: NodeId, ctx: Ctx): void {
  const { visit } = node;
  if (node.calls.answered(id) !== undefined && visit?.phase === "writing") end(node, visit, accepted, ctx);
}

function end(node: RedlockNode, visit: Visit, done: boolean, ctx: Ctx): void {
  const operation = node.operations.shift() as Operation;
  toMasters("release", visit, ctx);
  node.visit = null;
  if (done) ctx.reply(operation, operation.id);
  else ctx.refuse(operation, null);
  begin(node, ctx);
}
