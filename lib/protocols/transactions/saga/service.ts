/** A saga's service: it does its step and commits at once, or undoes it, each once however often it is asked. */
import type { NodeId } from "../../../simulation/protocol.ts";
import { type Ctx, type SagaNode, type Said, stands, type Work, write } from "./state.ts";

export function act(node: SagaNode, { saga, undoes }: Said<"act">, from: NodeId, ctx: Ctx): void {
  const { log, working } = node;
  const under = working.findIndex((work) => work.saga === saga);
  if (log.undone.has(saga) || (log.done.has(saga) && !undoes)) answer(node, saga, undoes, from, ctx);
  else if (undoes && !log.done.has(saga)) {
    // The request to do it may still be on its way, or be worked at.
    if (under >= 0) working.splice(under, 1);
    timeNext(node, ctx);
    if (ctx.rules.remembersUndone()) write(node, { what: "undone", saga }, ctx);
    answer(node, saga, undoes, from, ctx);
  } else if (under < 0) begin(node, saga, undoes, from, ctx);
}

function answer(node: SagaNode, saga: number, undoes: boolean, to: NodeId, ctx: Ctx): void {
  ctx.barrier();
  ctx.send(to, { kind: "acted", saga, undoes, stands: stands(node.log, saga) });
}

function begin(node: SagaNode, saga: number, undoes: boolean, coordinator: NodeId, ctx: Ctx): void {
  const { stepTime, compensationTime } = ctx.settings;
  const until = runTime(ctx) + (undoes ? compensationTime : stepTime);
  const work: Work = { saga, undoes, coordinator, until };
  const later = node.working.findIndex(({ until }) => until > work.until);
  node.working.splice(later < 0 ? node.working.length : later, 0, work);
  if (node.working[0] === work) timeNext(node, ctx);
}

/** Work is timed by how long the process has run: a pause puts it off. */
const runTime = (ctx: Ctx): number => ctx.runTime?.() ?? ctx.localTime();

function timeNext({ working }: SagaNode, ctx: Ctx): void {
  if (working.length === 0) ctx.clearTimer("finish");
  else ctx.setWorkTimer?.("finish", Math.max(0, working[0].until - runTime(ctx)));
}

/** The work that was to end first is done, or has failed: then there is nothing to undo. */
export function finish(node: SagaNode, ctx: Ctx): void {
  const work = node.working.shift();
  timeNext(node, ctx);
  if (work === undefined) return;
  const { saga, undoes, coordinator } = work;
  const fails = !undoes && ctx.random.uniform() < ctx.settings.failureShare;
  write(node, { what: undoes || fails ? "undone" : "done", saga }, ctx);
  answer(node, saga, undoes, coordinator, ctx);
}
