/** A service in a saga. It runs or compensates its step, and handles duplicate requests idempotently. */
import type { NodeId } from "../../../simulation/protocol.ts";
import { type Ctx, isApplied, type MessageOf, type SagaNode, type Work, write } from "./state.ts";

export function act(node: SagaNode, { saga, undoes }: MessageOf<"act">, from: NodeId, ctx: Ctx): void {
  const { log, working } = node;
  if (log.undone.has(saga) || (log.done.has(saga) && !undoes)) sendReply(node, saga, undoes, from, ctx);
  else if (undoes && !log.done.has(saga)) {
    // The step to be compensated may still be in flight or in progress. Cancel the step, and log that it must
    // not run later.
    if (node.active.delete(saga))
      working.splice(
        working.findLastIndex((work) => work.saga === saga),
        1,
      );
    setFinishTimer(node, ctx);
    if (ctx.rules.remembersUndone()) write(node, { what: "undone", saga }, ctx);
    sendReply(node, saga, undoes, from, ctx);
  } else if (!node.active.has(saga)) begin(node, saga, undoes, from, ctx);
}

function sendReply(node: SagaNode, saga: number, undoes: boolean, to: NodeId, ctx: Ctx): void {
  ctx.barrier();
  ctx.send(to, { kind: "acted", saga, undoes, stands: isApplied(node.log, saga) });
}

function begin(node: SagaNode, saga: number, undoes: boolean, coordinator: NodeId, ctx: Ctx): void {
  const { stepTime, compensationTime } = ctx.settings;
  const until = ctx.runTime() + (undoes ? compensationTime : stepTime);
  const work: Work = { saga, undoes, coordinator, until };
  let at = node.working.length;
  while (at > node.finished && node.working[at - 1].until > until) at--;
  node.working.splice(at, 0, work);
  node.active.add(saga);
  if (at === node.finished) setFinishTimer(node, ctx);
}

function setFinishTimer({ working, finished }: SagaNode, ctx: Ctx): void {
  if (working.length === finished) ctx.clearTimer("finish");
  else ctx.setWorkTimer("finish", Math.max(0, working[finished].until - ctx.runTime()));
}

/** Completes the work with the earliest deadline. A step that fails needs no compensation. */
export function finish(node: SagaNode, ctx: Ctx): void {
  const work = node.working.at(node.finished);
  if (work !== undefined) node.finished++;
  // Removing each entry at once would move all others, of which an overloaded service has tens of thousands.
  if (2 * node.finished >= node.working.length) {
    node.working.splice(0, node.finished);
    node.finished = 0;
  }
  setFinishTimer(node, ctx);
  if (work === undefined) return;
  const { saga, undoes, coordinator } = work;
  node.active.delete(saga);
  const fails = !undoes && ctx.random.uniform() < ctx.settings.failureShare;
  write(node, { what: undoes || fails ? "undone" : "done", saga }, ctx);
  sendReply(node, saga, undoes, coordinator, ctx);
}
