/**
 * A lock service client. It acquires the lock, works, checks its lease, and writes with its fencing token.
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { nextAwaited } from "../waiting-clients.ts";
import {
  type Ctx,
  IDS_PER_VISIT,
  type LockNode,
  type MessageOf,
  MOST_RENEWALS,
  RENEWALS_PER_LEASE,
  type Step,
  safeLeaseDuration,
  type Visit,
} from "./state.ts";

/**
 * Returns the ID of the log operation for one step of a client operation, such as acquiring or releasing the
 * lock. A retry reuses the ID, so the step is applied only once.
 */
const idOf = ({ operation, renewals }: Visit, step: Step): number =>
  operation.id * IDS_PER_VISIT + STEP_NUMBERS[step] + (step === "renew" ? renewals : 0);
const STEP_NUMBERS: Readonly<Record<Step, number>> = { enter: 0, leave: 1, look: 2, renew: 3 };

function sendLockRequest(node: LockNode, visit: Visit, step: Step, ctx: Ctx): void {
  if (step === "renew") visit.renewals++;
  if (visit.asked !== null) node.calls.answered(visit.asked.id);
  const { owner, renewals, operation } = visit;
  const id = idOf(visit, step);
  visit.asked = { id, step, at: ctx.localTime() };
  node.calls.ask(id, node.toServers, { kind: "askLock", id, key: operation.key, owner, step, renewals }, ctx);
}

/** Starts the next queued client operation by requesting its lock, unless an operation is in progress. */
export function begin(node: LockNode, ctx: Ctx): void {
  if (node.visit !== null) return;
  const operation = nextAwaited(node.operations, ctx);
  if (operation === undefined) return;
  const owner = operation.id * ctx.nodes + ctx.self;
  const leasedFrom = Number.NEGATIVE_INFINITY;
  node.visit = { operation, owner, phase: "waiting", token: 0, renewals: 0, asked: null, leasedFrom };
  sendLockRequest(node, node.visit, "enter", ctx);
  ctx.setTimer("renew", ctx.settings.lease / RENEWALS_PER_LEASE);
}

const isLeased = ({ leasedFrom }: Visit, ctx: Ctx): boolean =>
  ctx.localTime() < leasedFrom + safeLeaseDuration(ctx.settings);

/**
 * Handles the renewal timer. A lock holder renews its lease, and a waiter polls in case it missed the grant.
 *
 * Renewals stop at `MOST_RENEWALS`, so a holder loses the lock if the protected resource stays unresponsive.
 * The holder's pending write is still guarded by the fencing token.
 */
export function renew(node: LockNode, ctx: Ctx): void {
  const { visit } = node;
  if (visit === null || visit.phase === "done" || visit.renewals === MOST_RENEWALS) return;
  ctx.setTimer("renew", ctx.settings.lease / RENEWALS_PER_LEASE);
  if (visit.asked === null) sendLockRequest(node, visit, visit.phase === "waiting" ? "look" : "renew", ctx);
}

/**
 * Polls the lock after it passes to a new holder. If a request is already pending, no poll is needed, because
 * the reply will show the new holder.
 */
export function lockPassed(
  node: LockNode,
  { owner }: MessageOf<"lockPassed">,
  _from: NodeId,
  ctx: Ctx,
): void {
  const { visit } = node;
  if (visit?.owner === owner && visit.phase === "waiting" && visit.asked === null)
    sendLockRequest(node, visit, "look", ctx);
}

export function lockState(node: LockNode, m: MessageOf<"lockState">, _from: NodeId, ctx: Ctx): void {
  const { visit } = node;
  if (visit === null || visit.owner !== m.owner) return;
  const { asked } = visit;
  if (m.id >= 0) {
    if (asked?.id !== m.id) return;
    node.calls.answered(m.id);
    visit.asked = null;
    if (asked.step === "leave") {
      node.visit = null;
      begin(node, ctx);
      return;
    }
    // Use the time at which this request was sent as a lower bound on the start of the lease. The exception
    // is a poll that finds this client already holding the lock, because a poll does not renew the lease.
    if (m.place < 0) visit.leasedFrom = Number.NEGATIVE_INFINITY;
    else if (m.place > 0 || asked.step !== "look") visit.leasedFrom = asked.at;
  }
  if (visit.phase !== "waiting") return;
  // The client is no longer in the queue. Its entry expired, perhaps after a grant that it never received.
  if (m.place < 0) abandon(node, visit, ctx);
  if (m.place !== 0) return;
  visit.token = m.token;
  if (isLeased(visit, ctx)) {
    visit.phase = "working";
    ctx.setWorkTimer("work", ctx.settings.hold);
  } else if (visit.renewals === MOST_RENEWALS) abandon(node, visit, ctx);
  else if (visit.asked === null || visit.asked.step === "look") sendLockRequest(node, visit, "renew", ctx);
}

/** Handles the end of the work. The client proceeds to its write only if its lease is still valid. */
export function finishWork(node: LockNode, ctx: Ctx): void {
  const { visit } = node;
  if (visit?.phase !== "working") return;
  if (isLeased(visit, ctx)) {
    visit.phase = "writing";
    ctx.setWorkTimer("write", ctx.settings.writeDelay);
    return;
  }
  abandon(node, visit, ctx);
}

function abandon(node: LockNode, visit: Visit, ctx: Ctx): void {
  node.abandoned++;
  end(node, visit, false, ctx);
}

/** Sends the write without rechecking the lease, which may have expired if the process was paused. */
export function write(node: LockNode, ctx: Ctx): void {
  const { visit } = node;
  if (visit?.phase !== "writing") return;
  const { owner, token, operation } = visit;
  const id = -1 - operation.id;
  node.calls.ask(id, node.toResource, { kind: "use", id, key: operation.key, owner, token }, ctx);
}

export function used(node: LockNode, { id, accepted }: MessageOf<"used">, _from: NodeId, ctx: Ctx): void {
  const { visit } = node;
  if (node.calls.answered(id) !== undefined && visit?.phase === "writing") end(node, visit, accepted, ctx);
}

function end(node: LockNode, visit: Visit, done: boolean, ctx: Ctx): void {
  const operation = node.operations.shift() as Operation;
  visit.phase = "done";
  sendLockRequest(node, visit, "leave", ctx);
  if (done) ctx.reply(operation, operation.id);
  else ctx.refuse(operation, null);
}
