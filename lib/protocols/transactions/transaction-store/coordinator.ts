/**
 * The transaction coordinator, which runs on the node that receives a request. It accesses the keys one at a
 * time and then runs two-phase commit.
 */

import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { isBusy } from "../../consensus/retransmission.ts";
import { restartFirst, scheduleRestart } from "../restarts.ts";
import { adaptiveTimeouts, armTimeoutCheck, replyToClient, serverOf, stepsOf } from "../stores.ts";
import {
  type AccessedKey,
  type Ctx,
  force,
  type MessageOf,
  type Running,
  type StoreMessage,
  type StoreNode,
} from "./state.ts";

const NO_SERVERS: readonly NodeId[] = [];
const NO_KEYS: readonly AccessedKey[] = [];

/** Starts a transaction for a client's request. */
export function request(node: StoreNode, operation: Operation, ctx: Ctx): void {
  const steps = stepsOf(operation);
  const began = ctx.localTime();
  const running: Running = {
    operation,
    steps,
    attempt: operation.id,
    saw: [],
    servers: [],
    tickets: [],
    phase: "reading",
    awaiting: NO_SERVERS,
    began,
    moved: began,
  };
  begin(node, running, ctx);
}

function begin(node: StoreNode, running: Running, ctx: Ctx): void {
  node.running.set(running.attempt, running);
  running.phase = "reading";
  armTimeoutCheck(node, ctx);
  accessNextKey(running, ctx);
}

const accessNextKey = (running: Running, ctx: Ctx): void =>
  sendRequests(running, [serverOf(running.steps[running.saw.length][1], ctx.settings)], ctx);

/** Sends the current phase's request to each of `servers`. */
function sendRequests(running: Running, servers: readonly NodeId[], ctx: Ctx): void {
  running.awaiting = servers;
  running.moved = ctx.localTime();
  for (const server of servers) ctx.send(server, requestFor(running, server, ctx));
}

function requestFor(running: Running, server: NodeId, { settings, rules }: Ctx): StoreMessage {
  const { attempt, steps, saw, phase, servers, tickets, operation } = running;
  if (phase === "reading") {
    const [kind, key] = steps[saw.length];
    return { kind: "access", attempt, key, mode: rules.mode(settings, kind === "w", steps.length === 1) };
  }
  if (phase === "validating")
    return { kind: "validate", attempt, touched: touchedAt(running, server, settings) };
  const alone = servers.length === 1;
  let written = 0;
  for (const [kind, key] of steps) if (kind === "w" && serverOf(key, settings) === server) written++;
  return {
    kind: "prepare",
    attempt,
    touched: settings.concurrency === "locking" ? NO_KEYS : touchedAt(running, server, settings, !alone),
    alone,
    ticket: tickets[servers.indexOf(server)],
    bytes: written * operation.bytes,
  };
}

/** Returns the keys accessed on `server` with the values read, for optimistic validation. */
function touchedAt(
  { steps, saw }: Running,
  server: NodeId,
  settings: Ctx["settings"],
  writtenOnly = false,
): AccessedKey[] {
  const touched: AccessedKey[] = [];
  for (const [i, [kind, key]] of steps.entries())
    if (serverOf(key, settings) === server && (kind === "w" || !writtenOnly))
      touched.push({ key, writes: kind === "w", saw: saw[i] });
  return touched;
}

export function accessed(node: StoreNode, m: MessageOf<"accessed">, from: NodeId, ctx: Ctx): void {
  const running = node.running.get(m.attempt);
  if (running?.phase !== "reading" || running.steps[running.saw.length][1] !== m.key) return;
  const { steps, saw, servers, tickets } = running;
  const mode = ctx.rules.mode(ctx.settings, steps[saw.length][0] === "w", steps.length === 1);
  saw.push(m.value);
  // Keep the first `ticket` from each server. This number identifies the server's record of this
  // transaction's locks. If the server later drops that record, the server rejects a prepare request that
  // carries the number.
  if (mode !== "brief" && mode !== "dirty" && !servers.includes(from)) {
    servers.push(from);
    tickets.push(m.ticket);
  }
  if (saw.length < steps.length) accessNextKey(running, ctx);
  else prepareAll(node, running, ctx);
}

/** Returns the servers that the transaction writes to. */
const writtenBy = ({ steps, servers }: Running, { settings }: Ctx): NodeId[] =>
  servers.filter((server) => steps.some(([kind, key]) => kind === "w" && serverOf(key, settings) === server));

function prepareAll(node: StoreNode, running: Running, ctx: Ctx): void {
  const { servers } = running;
  const written = ctx.settings.concurrency === "locking" ? servers : writtenBy(running, ctx);
  if (servers.length === 0) commit(node, running, ctx);
  else if (written.length === 0) validateAll(node, running, ctx);
  else {
    running.phase = "preparing";
    sendRequests(running, servers.length === 1 ? servers : written, ctx);
  }
}

/**
 * Under optimistic concurrency control, validates the read set once the write set is locked. Locking first
 * ensures that, of two conflicting transactions, at least one detects the conflict.
 */
function validateAll(node: StoreNode, running: Running, ctx: Ctx): void {
  const { servers, steps, phase } = running;
  const read = servers.filter((server) =>
    steps.some(([kind, key]) => kind === "r" && serverOf(key, ctx.settings) === server),
  );
  const wasAlone = phase === "preparing" && servers.length === 1;
  if (ctx.settings.concurrency === "locking" || read.length === 0 || wasAlone) commit(node, running, ctx);
  else {
    running.phase = "validating";
    sendRequests(running, read, ctx);
  }
}

export function vote(node: StoreNode, m: MessageOf<"vote">, from: NodeId, ctx: Ctx): void {
  const running = node.running.get(m.attempt);
  if (running === undefined || !running.awaiting.includes(from)) return;
  if (!ctx.rules.isAwaited(m, running.phase)) return;
  if (!ctx.rules.allows(m.yes)) {
    node.conflicts++;
    restart(node, running, ctx);
    return;
  }
  running.awaiting =
    running.awaiting.length === 1 ? NO_SERVERS : running.awaiting.filter((one) => one !== from);
  if (running.awaiting.length > 0) return;
  if (running.phase === "preparing") validateAll(node, running, ctx);
  else commit(node, running, ctx);
}

function commit(node: StoreNode, running: Running, ctx: Ctx): void {
  const { attempt, servers, operation, saw } = running;
  node.running.delete(attempt);
  node.committed++;
  const to = servers.length <= 1 ? NO_SERVERS : writtenBy(running, ctx);
  if (to.length > 0) {
    node.log.open.set(attempt, to);
    const record = { what: "committing", attempt, to } as const;
    if (ctx.rules.isForced("committing")) force(node, record, ctx);
    else node.tail.push(record);
  }
  replyToClient(operation, saw, attempt, ctx);
  for (const server of to) ctx.send(server, { kind: "decide", attempt, commits: true });
}

/** Aborts an attempt at every server that it has contacted. */
function abortAttempt(node: StoreNode, { attempt, servers, awaiting }: Running, ctx: Ctx): void {
  node.running.delete(attempt);
  for (const server of new Set([...servers, ...awaiting]))
    ctx.send(server, { kind: "decide", attempt, commits: false });
}

/**
 * Aborts the attempt and schedules a retry. The retry keeps the transaction's original age, which sets its
 * priority in lock conflicts.
 */
function restart(node: StoreNode, running: Running, ctx: Ctx): void {
  node.restarts++;
  abortAttempt(node, running, ctx);
  running.saw = [];
  running.servers = [];
  running.tickets = [];
  running.phase = "resting";
  scheduleRestart(node.resting, running, ctx);
}

export const restartNext = (node: StoreNode, ctx: Ctx): void =>
  restartFirst(node.resting, (next) => begin(node, next, ctx), ctx);

/**
 * Handles a server's request to abort a transaction. The request is ignored once the commit has begun,
 * because the transaction then no longer waits for any locks.
 */
export function abort(node: StoreNode, { attempt }: MessageOf<"abort">, _from: NodeId, ctx: Ctx): void {
  const running = node.running.get(attempt);
  if (running?.phase === "reading") restart(node, running, ctx);
}

export function decided(node: StoreNode, { attempt }: MessageOf<"decided">, from: NodeId): void {
  const left = node.log.open.get(attempt)?.filter((server) => server !== from);
  if (left === undefined) return;
  if (left.length > 0) node.log.open.set(attempt, left);
  else {
    node.log.open.delete(attempt);
    node.tail.push({ what: "ended", attempt });
  }
}

/** Replies to a server's status inquiry. An unknown transaction is presumed aborted. */
export function inquire(node: StoreNode, { attempt }: MessageOf<"inquire">, from: NodeId, ctx: Ctx): void {
  ctx.barrier();
  if (node.running.has(attempt)) ctx.send(from, { kind: "alive", attempt });
  else ctx.send(from, { kind: "decide", attempt, commits: node.log.open.has(attempt) });
}

/** Forwards a deadlock probe to the server where the transaction is waiting. */
export function probe(node: StoreNode, { attempt, path }: MessageOf<"probe">, _from: NodeId, ctx: Ctx): void {
  const running = node.running.get(attempt);
  if (running?.phase !== "reading") return;
  for (const server of running.awaiting) ctx.send(server, { kind: "chase", attempt, path });
}

/** Resends overdue requests and commits, and fails transactions that have timed out. */
export function checkTransactions(node: StoreNode, ctx: Ctx): void {
  const { rpcTimeout, transactionTimeout } = adaptiveTimeouts(ctx);
  if (isBusy(ctx.backlog(), rpcTimeout)) return;
  const now = ctx.localTime();
  for (const running of [...node.running.values()]) {
    // A one-phase commit may already have succeeded at its server, so the coordinator must not abort it on a
    // timeout. Any other transaction may be aborted.
    const canAbort = running.phase !== "preparing" || running.servers.length > 1;
    if (canAbort && now - running.began >= transactionTimeout) {
      abortAttempt(node, running, ctx);
      ctx.refuse(running.operation, null);
      continue;
    }
    if (now - running.moved < rpcTimeout) continue;
    ctx.barrier();
    sendRequests(running, running.awaiting, ctx);
  }
  resendCommits(node, ctx);
}

/** Resends commit decisions to the servers that have not acknowledged them. */
export function resendCommits(node: StoreNode, ctx: Ctx): void {
  for (const [attempt, servers] of node.log.open) {
    ctx.barrier();
    for (const server of servers) ctx.send(server, { kind: "decide", attempt, commits: true });
  }
}
