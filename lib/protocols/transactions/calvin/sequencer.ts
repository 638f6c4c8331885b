/** Calvin's sequencer, which runs on each node. It batches, logs, and distributes client requests. */
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { isBusy } from "../../consensus/retransmission.ts";
import { serverOf, stepsOf } from "../stores.ts";
import { schedule } from "./scheduler.ts";
import {
  applyEpoch,
  type CalvinNode,
  type Collector,
  type Ctx,
  type EpochRecord,
  epochOf,
  hasAllReads,
  type MessageOf,
  mergeReads,
  positionOf,
  type Transaction,
  UNREAD,
  writersOf,
} from "./state.ts";

export function request(node: CalvinNode, operation: Operation): void {
  node.gathering.push(operation);
}

export function endEpoch(node: CalvinNode, ctx: Ctx): void {
  closeEpoch(node, node.log.epoch + 1, ctx);
}

/** Ends an epoch: orders the pending requests, logs them, and sends each node a batch, even an empty one. */
function closeEpoch(node: CalvinNode, epoch: number, ctx: Ctx): void {
  const { log, executed, inputs } = node;
  const after = log.epoch;
  const record: EpochRecord = {
    nodes: ctx.nodes,
    epoch,
    transactions: assignPositions(node, epoch, ctx),
    executed,
    done: lastBefore(node.active, node.scheduled, ctx),
    settled: ctx.rules.settled(inputs.map(({ done }) => done)),
  };
  node.executed = [];
  applyEpoch(log, record);
  if (ctx.rules.isForced()) ctx.persist(record);
  for (let to = 0; to < ctx.nodes; to++) sendBatch(node, to, after, record.transactions, ctx);
  if (!ctx.rules.isForced()) ctx.persist(record);
  retryOverdueReads(node, ctx);
  ctx.setTimer("endEpoch", ctx.settings.epoch);
}

function assignPositions(node: CalvinNode, epoch: number, ctx: Ctx): Transaction[] {
  const since = ctx.localTime();
  const { rpcTimeout } = ctx.settings;
  const transactions = node.gathering.map((operation, i): Transaction => {
    const steps = stepsOf(operation);
    const place = positionOf(epoch, ctx.self, i, ctx.nodes);
    node.asked.set(place, { operation, steps, reads: steps.map(() => UNREAD), since, rpcTimeout });
    const bytes = operation.bytes * steps.filter(([kind]) => kind === "w").length;
    return { place, steps, writers: writersOf(steps, ctx.settings), bytes };
  });
  node.gathering = [];
  return transactions;
}

/**
 * Returns the epoch before the earliest transaction in `left`, or `otherwise` if that is smaller or if `left`
 * is empty. The keys of `left` are positions in the global transaction order, and must be in ascending order.
 */
function lastBefore(left: ReadonlyMap<number, unknown>, otherwise: number, { nodes }: Ctx): number {
  const [first] = left.keys();
  return first === undefined ? otherwise : Math.min(otherwise, epochOf(first, nodes) - 1);
}

function sendBatch(
  node: CalvinNode,
  to: NodeId,
  after: number,
  transactions: readonly Transaction[],
  ctx: Ctx,
): void {
  const { settings } = ctx;
  const { epoch, done } = node.log;
  ctx.send(to, {
    kind: "batch",
    after,
    epoch,
    done: lastBefore(node.asked, done, ctx),
    transactions: transactions.filter(({ steps }) => steps.some(([, key]) => serverOf(key, settings) === to)),
  });
}

/** Handles a batch from any sequencer, including this node's. Requests a resend if there is a gap. */
export function batch(node: CalvinNode, m: MessageOf<"batch">, from: NodeId, ctx: Ctx): void {
  const inputs = node.inputs[from];
  const heard = node.heard[from];
  inputs.done = Math.max(inputs.done, m.done);
  if (m.after > heard) {
    const now = ctx.localTime();
    if (now - inputs.resendRequestedAt < adaptiveTimeout(ctx.settings.rpcTimeout, ctx)) return;
    inputs.resendRequestedAt = now;
    ctx.send(from, { kind: "resend", after: heard });
  } else if (m.epoch > heard) {
    for (const transaction of m.transactions)
      if (epochOf(transaction.place, ctx.nodes) > heard) inputs.transactions.push(transaction);
    node.heard[from] = m.epoch;
    inputs.resendRequestedAt = Number.NEGATIVE_INFINITY;
    schedule(node, ctx);
  }
  // An epoch cannot execute until all nodes have ended it, so a slow node catches up with the fastest.
  if (m.epoch > node.log.epoch) closeEpoch(node, m.epoch, ctx);
}

export function resend(node: CalvinNode, { after }: MessageOf<"resend">, from: NodeId, ctx: Ctx): void {
  ctx.barrier();
  sendBatch(
    node,
    from,
    after,
    node.log.transactions.filter(({ place }) => epochOf(place, ctx.nodes) > after),
    ctx,
  );
}

/** Requests overdue reads again, with exponential backoff. */
function retryOverdueReads(node: CalvinNode, ctx: Ctx): void {
  const now = ctx.localTime();
  const { rpcTimeout } = ctx.settings;
  if (now - node.checkedAt < rpcTimeout || isBusy(ctx.backlog(), rpcTimeout)) return;
  node.checkedAt = now;
  for (const [place, active] of node.active)
    if (active.locksLeft === 0) requestMissingReads(place, active, now, ctx);
  for (const [place, asked] of node.asked) requestMissingReads(place, asked, now, ctx);
}

function requestMissingReads(place: number, waiting: Collector, now: number, ctx: Ctx): void {
  if (now - waiting.since < adaptiveTimeout(waiting.rpcTimeout, ctx)) return;
  waiting.since = now;
  waiting.rpcTimeout *= 2;
  const missing = waiting.steps.filter((_, step) => waiting.reads[step] === UNREAD);
  for (const server of new Set(missing.map(([, key]) => serverOf(key, ctx.settings))))
    ctx.send(server, { kind: "ask", place });
}

/** Merges reads for a local client's transaction, and replies once all have arrived. */
export function collect(node: CalvinNode, { place, reads }: MessageOf<"reads">, ctx: Ctx): void {
  const asked = node.asked.get(place);
  if (asked === undefined) return;
  const { operation, reads: saw } = asked;
  mergeReads(saw, reads);
  if (!hasAllReads(saw)) return;
  node.asked.delete(place);
  node.committed++;
  if (operation.call !== undefined) ctx.reply(operation, operation.id, 0, { saw });
  else ctx.reply(operation, operation.kind === "read" ? saw[0] : operation.id);
}
