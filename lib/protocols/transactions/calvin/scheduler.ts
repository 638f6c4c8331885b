/** Calvin's scheduler, which runs on each server. It locks keys in order, exchanges reads, and executes. */
import type { NodeId } from "../../../simulation/protocol.ts";
import { serverOf } from "../stores.ts";
import {
  type Active,
  applyExecuted,
  type CalvinNode,
  type Ctx,
  epochOf,
  hasAllReads,
  type MessageOf,
  mergeReads,
  sequencerOf,
  type Transaction,
  UNREAD,
} from "./state.ts";

/** Schedules the transactions of every epoch for which all batches have arrived. */
export function schedule(node: CalvinNode, ctx: Ctx): void {
  const { inputs, log } = node;
  const complete = ctx.rules.complete(node.heard);
  if (complete <= node.scheduled) return;
  node.scheduled = complete;
  const next: Transaction[] = [];
  for (const { transactions } of inputs) {
    // The list is sorted and usually all of it is ready, so scan from the end.
    let end = transactions.length;
    while (end > 0 && epochOf(transactions[end - 1].place, ctx.nodes) > complete) end--;
    if (end > 0) next.push(...transactions.splice(0, end));
  }
  next.sort((a, b) => ctx.rules.compare(a.place, b.place));
  // Skip transactions that were executed before a crash.
  for (const transaction of next) if (!log.executed.has(transaction.place)) lock(node, transaction, ctx);
  for (const place of node.early.keys()) if (epochOf(place, ctx.nodes) <= complete) node.early.delete(place);
}

/**
 * Requests all of a transaction's local locks at once. Every server locks transactions in the same global
 * order, so deadlock is impossible.
 */
function lock(node: CalvinNode, { place, steps, writers }: Transaction, ctx: Ctx): void {
  const { locks, early } = node;
  const active: Active = {
    place,
    steps,
    writers,
    reads: early.get(place) ?? steps.map(() => UNREAD),
    locksLeft: 0,
    since: ctx.localTime(),
    rpcTimeout: ctx.settings.rpcTimeout,
  };
  node.active.set(place, active);
  for (const [kind, key] of steps) {
    const writes = kind === "w";
    if (serverOf(key, ctx.settings) !== ctx.self || !(writes || ctx.rules.locksReads())) continue;
    node.lockings++;
    if (locks.before(key, place, writes).length === 0) locks.take(key, place, writes);
    else {
      locks.wait(key, place, writes);
      active.locksLeft++;
      node.waits++;
    }
  }
  if (active.locksLeft === 0) proceed(node, [active], ctx);
}

/** Runs transactions that hold all their locks, and then any that their completion unblocks. */
function proceed(node: CalvinNode, ready: Active[], ctx: Ctx): void {
  for (const active of ready) {
    read(node, active, ctx);
    ready.push(...execute(node, active, ctx));
  }
}

/**
 * Reads a transaction's local keys, and sends the values to the servers that store the keys that the
 * transaction writes. For a read-only transaction, sends the values to the sequencer instead.
 */
function read(node: CalvinNode, active: Active, ctx: Ctx): void {
  const { place, steps, writers } = active;
  const { self, settings } = ctx;
  const reads = steps.map(([, key]) =>
    serverOf(key, settings) === self ? node.log.values.get(key) : UNREAD,
  );
  mergeReads(active.reads, reads);
  active.since = ctx.localTime();
  if (writers.length === 0) ctx.send(sequencerOf(place, ctx.nodes), { kind: "reads", place, reads });
  for (const other of writers) if (other !== self) ctx.send(other, { kind: "reads", place, reads });
}

/**
 * Applies a transaction's local writes and releases its locks. If this server has keys to write, the function
 * does nothing until the reads from all other servers have arrived.
 *
 * Returns the waiting transactions that now hold all their locks.
 */
function execute(node: CalvinNode, active: Active, ctx: Ctx): Active[] {
  const { place, steps, writers, reads } = active;
  const isWriter = writers.includes(ctx.self);
  if (isWriter && !hasAllReads(reads)) return [];
  const own = steps.filter(([, key]) => serverOf(key, ctx.settings) === ctx.self);
  const writes: [number, number][] = [];
  for (const [kind, key, value] of own) if (kind === "w") writes.push([key, value as number]);
  const executed = { place, reads, writes };
  applyExecuted(node.log, executed);
  node.executed.push(executed);
  node.active.delete(place);
  const client = sequencerOf(place, ctx.nodes);
  // Every server that writes knows the result, but only one of them reports the result to the sequencer. If
  // the sequencer's own node is a writer, that node reports, which saves a hop.
  if (isWriter && ctx.self === (writers.includes(client) ? client : writers[0]))
    ctx.send(client, { kind: "reads", place, reads });
  const ready: Active[] = [];
  for (const [, key] of own)
    for (const next of node.locks.release(key, place)) {
      const other = node.active.get(next) as Active;
      node.waited++;
      node.secondsWaited += ctx.localTime() - other.since;
      if (--other.locksLeft === 0) ready.push(other);
    }
  return ready;
}

/** Merges values read by another server, and executes the transaction if it is ready. */
export function handleReads(node: CalvinNode, { place, reads }: MessageOf<"reads">, ctx: Ctx): void {
  const active = node.active.get(place);
  if (active === undefined && epochOf(place, ctx.nodes) <= node.scheduled) return;
  const known = active?.reads ?? node.early.get(place) ?? reads.map(() => UNREAD);
  mergeReads(known, reads);
  if (active === undefined) node.early.set(place, known);
  else if (active.locksLeft === 0) proceed(node, execute(node, active, ctx), ctx);
}

/** Resends a transaction's reads, if this server has performed them. */
export function resendReads(node: CalvinNode, { place }: MessageOf<"ask">, from: NodeId, ctx: Ctx): void {
  const active = node.active.get(place);
  const reads = active?.locksLeft === 0 ? active.reads.slice() : node.log.executed.get(place);
  if (reads !== undefined) ctx.send(from, { kind: "reads", place, reads });
}
