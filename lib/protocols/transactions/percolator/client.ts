/**
 * Percolator's client library, which runs on the node that receives a request. It has no durable state,
 * because other nodes can clean up its locks after a crash.
 */

import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { isBusy } from "../../consensus/retransmission.ts";
import { restartFirst, scheduleRestart } from "../restarts.ts";
import { adaptiveTimeouts, armTimeoutCheck, replyToClient, serverOf, stepsOf } from "../stores.ts";
import {
  type Ctx,
  type MessageOf,
  ORACLE,
  type PercolatorMessage,
  type PercolatorNode,
  type Running,
} from "./state.ts";

const NONE: readonly number[] = [];

export function request(node: PercolatorNode, operation: Operation, ctx: Ctx): void {
  const steps = stepsOf(operation);
  const writes: number[] = [];
  const written: NodeId[] = [];
  for (const step of steps) {
    if (step[0] === "r") continue;
    writes.push(step[1]);
    const server = serverOf(step[1], ctx.settings);
    if (!written.includes(server)) written.push(server);
  }
  const began = ctx.localTime();
  const running: Running = {
    operation,
    steps,
    writes,
    written,
    began,
    attempt: operation.id,
    start: 0,
    oldest: 0,
    at: 0,
    saw: [],
    locked: 0,
    newer: NONE,
    readers: NONE,
    lives: [],
    phase: "starting",
    awaiting: NONE,
    moved: began,
  };
  begin(node, running, ctx);
}

function begin(node: PercolatorNode, running: Running, ctx: Ctx): void {
  node.running.set(running.attempt, running);
  armTimeoutCheck(node, ctx);
  enterPhase(running, "starting", [ORACLE], ctx);
}

/** Enters a phase and sends that phase's request to each of `nodes`. */
function enterPhase(running: Running, phase: Running["phase"], nodes: readonly NodeId[], ctx: Ctx): void {
  running.phase = phase;
  running.awaiting = nodes;
  running.moved = ctx.localTime();
  for (const node of nodes) ctx.send(node, requestFor(running, node, ctx));
}

function requestFor(running: Running, to: NodeId, ctx: Ctx): PercolatorMessage {
  const { attempt, start, steps, saw, phase, at, readers, newer, lives } = running;
  switch (phase) {
    case "starting":
      return { kind: "begin", attempt };
    case "reading":
      return { kind: "get", attempt, key: steps[saw.length][1], start };
    case "prewriting": {
      const { writes, locked } = running;
      if (ctx.settings.prewrites === "sequential") return prewriteOf(running, [writes[locked]]);
      return prewriteOf(
        running,
        writes.filter((key) => serverOf(key, ctx.settings) === to),
      );
    }
    case "ordering":
      return { kind: "order", attempt, start, readers, newer, lives };
    default:
      return { kind: "commitPrimary", attempt, at, secondaries: running.written.slice(1) };
  }
}

function prewriteOf(
  running: Running,
  keys: readonly number[],
  valueBytes = running.operation.bytes,
): PercolatorMessage {
  const { attempt, start, oldest, written } = running;
  const bytes = keys.length * valueBytes;
  return { kind: "prewrite", attempt, start, oldest, keys, primary: written[0], bytes };
}

/**
 * Locks the keys that the transaction writes. With parallel prewrites, locks all keys at once. Otherwise,
 * locks only the next key.
 */
function prewrite(running: Running, ctx: Ctx): void {
  const { writes, written, locked } = running;
  const next = ctx.settings.prewrites === "parallel" ? written : [serverOf(writes[locked], ctx.settings)];
  enterPhase(running, "prewriting", next, ctx);
}

/** Returns the transaction that is waiting for this reply, or null if the reply is stale. */
function awaitingReply(
  node: PercolatorNode,
  attempt: number,
  phase: Running["phase"],
  from: NodeId,
): Running | null {
  const running = node.running.get(attempt);
  return running?.phase === phase && running.awaiting.includes(from) ? running : null;
}

export function begun(node: PercolatorNode, m: MessageOf<"begun">, from: NodeId, ctx: Ctx): void {
  const running = awaitingReply(node, m.attempt, "starting", from);
  if (running === null) return;
  running.start = m.start;
  running.oldest = m.oldest;
  read(running, ctx);
}

function read(running: Running, ctx: Ctx): void {
  enterPhase(running, "reading", [serverOf(running.steps[running.saw.length][1], ctx.settings)], ctx);
}

export function got(node: PercolatorNode, m: MessageOf<"got">, from: NodeId, ctx: Ctx): void {
  const running = awaitingReply(node, m.attempt, "reading", from);
  if (running === null || running.steps[running.saw.length][1] !== m.key) return;
  const { saw, steps } = running;
  saw.push(m.value);
  if (ctx.settings.isolation === "serializable") {
    running.newer = [...running.newer, ...m.newer];
    running.lives = [...running.lives, [from, m.life]];
  }
  if (saw.length < steps.length) read(running, ctx);
  else if (running.writes.length > 0) prewrite(running, ctx);
  else if (ctx.settings.isolation === "serializable") enterPhase(running, "ordering", [ORACLE], ctx);
  else finish(node, running, ctx);
}

export function prewritten(node: PercolatorNode, m: MessageOf<"prewritten">, from: NodeId, ctx: Ctx): void {
  const running = awaitingReply(node, m.attempt, "prewriting", from);
  const isSequential = ctx.settings.prewrites === "sequential";
  if (running === null || (isSequential && m.key !== running.writes[running.locked])) return;
  if (!m.yes) {
    restart(node, running, ctx);
    return;
  }
  if (ctx.settings.isolation === "serializable") {
    running.readers = [...running.readers, ...m.readers];
    running.lives = [...running.lives, [from, m.life]];
  }
  running.awaiting = running.awaiting.filter((one) => one !== from);
  if (isSequential && ++running.locked < running.writes.length) prewrite(running, ctx);
  else if (running.awaiting.length === 0) enterPhase(running, "ordering", [ORACLE], ctx);
}

export function ordered(
  node: PercolatorNode,
  { attempt, at }: MessageOf<"ordered">,
  from: NodeId,
  ctx: Ctx,
): void {
  const running = awaitingReply(node, attempt, "ordering", from);
  if (running === null) return;
  running.at = at;
  if (at === 0) restart(node, running, ctx);
  else if (running.writes.length === 0) finish(node, running, ctx);
  else enterPhase(running, "committing", running.written.slice(0, 1), ctx);
}

export function committed(node: PercolatorNode, m: MessageOf<"committed">, from: NodeId, ctx: Ctx): void {
  const { attempt } = m;
  const running = awaitingReply(node, attempt, "committing", from);
  if (running === null) return;
  if (!m.yes) {
    restart(node, running, ctx);
    return;
  }
  finish(node, running, ctx);
  for (const server of running.written.slice(1))
    ctx.send(server, { kind: "commit", attempt, at: running.at });
}

function finish(node: PercolatorNode, { attempt, operation, saw }: Running, ctx: Ctx): void {
  node.running.delete(attempt);
  node.committed++;
  replyToClient(operation, saw, attempt, ctx);
}

export function tooOld(node: PercolatorNode, { attempt }: MessageOf<"tooOld">, from: NodeId, ctx: Ctx): void {
  const running = awaitingReply(node, attempt, "reading", from);
  if (running !== null) restart(node, running, ctx);
}

function abortAttempt(node: PercolatorNode, running: Running, ctx: Ctx): void {
  const { attempt, phase, start } = running;
  node.running.delete(attempt);
  if (phase === "starting" || phase === "reading") return;
  for (const server of running.written) ctx.send(server, { kind: "rollback", attempt, start });
}

/** Rolls back the attempt and schedules a retry with a new snapshot. */
function restart(node: PercolatorNode, running: Running, ctx: Ctx): void {
  node.restarts++;
  abortAttempt(node, running, ctx);
  running.saw = [];
  running.locked = 0;
  running.newer = NONE;
  running.readers = NONE;
  running.lives = [];
  running.phase = "resting";
  scheduleRestart(node.resting, running, ctx);
}

export const restartNext = (node: PercolatorNode, ctx: Ctx): void =>
  restartFirst(node.resting, (next) => begin(node, next, ctx), ctx);

/**
 * Resends overdue requests and fails transactions that have timed out. A committing transaction never times
 * out, because only the primary knows whether it committed.
 */
export function checkTransactions(node: PercolatorNode, ctx: Ctx): void {
  const { rpcTimeout, transactionTimeout } = adaptiveTimeouts(ctx);
  if (isBusy(ctx.backlog(), rpcTimeout)) return;
  const now = ctx.localTime();
  for (const running of [...node.running.values()]) {
    const isLate = now - running.began >= transactionTimeout;
    if (isLate && running.phase !== "committing") {
      abortAttempt(node, running, ctx);
      ctx.refuse(running.operation, null);
      continue;
    }
    // Send a heartbeat so that the primary lock is not cleaned up as expired. The heartbeat omits the value
    // to be written, because the server already has that value.
    if (running.locked > 0 && running.phase !== "committing")
      ctx.send(running.written[0], prewriteOf(running, running.writes.slice(0, 1), 0));
    if (now - running.moved >= rpcTimeout) enterPhase(running, running.phase, running.awaiting, ctx);
  }
}
