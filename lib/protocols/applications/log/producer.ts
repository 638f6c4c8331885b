/** The producer role of the replicated log. It runs on every node that receives client requests. */
import { type NodeId, type Operation, timerName } from "../../../simulation/protocol.ts";
import type { Batch, Ctx, LogNode, Message, Outbox, Unacknowledged } from "./state.ts";

/** Tolerance for rounding error, in seconds. A send queue with less backlog than this counts as empty. */
const DRAINED = 1e-9;

export const newOutbox = (): Outbox => ({ operations: [], bytes: 0, isDue: false, sent: new Map() });

/**
 * Handles a client request. A write joins its partition's batch. A read fetches the leader's high watermark.
 */
export function request(node: LogNode, operation: Operation, ctx: Ctx): void {
  const { partitions, linger, batchSize, consumers } = ctx.settings;
  const partition = operation.key % partitions;
  if (operation.kind === "read") {
    const { leader } = node.leaderships[partition];
    if (leader >= 0) ctx.send(leader, { kind: "look", partition, operation });
    return;
  }
  const outbox = node.outboxes[partition];
  if (consumers > 0) ctx.began?.("untilConsumed", operation.id);
  outbox.operations.push(operation);
  outbox.bytes += operation.bytes;
  if (linger === 0 || outbox.bytes >= batchSize) outbox.isDue = true;
  else if (outbox.operations.length === 1) ctx.setTimer(timerName(partition, "linger"), linger);
  sendBatches(node, partition, ctx);
}

const inFlightTo = (node: LogNode, to: NodeId): number => {
  let count = 0;
  for (const { sent } of node.outboxes) for (const one of sent.values()) if (one.to === to) count++;
  return count;
};

/**
 * Sends a partition's batches that are full or have lingered long enough, subject to the `inFlight` limit.
 */
export function sendBatches(node: LogNode, partition: number, ctx: Ctx): void {
  const { acks, batchSize, linger, inFlight, recordsPerRequest } = ctx.settings;
  const outbox = node.outboxes[partition];
  const { leader } = node.leaderships[partition];
  while (outbox.isDue && outbox.operations.length > 0 && leader >= 0) {
    if (acks !== "none" && inFlightTo(node, leader) >= inFlight) return;
    // Without acknowledgments, the socket is the only source of backpressure.
    if (acks === "none" && leader !== node.id && ctx.backlog() > DRAINED) {
      ctx.setTimer(timerName(partition, "linger"), ctx.backlog());
      return;
    }
    const batch = takeBatch(node, outbox, batchSize);
    const isFull = outbox.bytes >= batchSize;
    outbox.isDue = outbox.operations.length > 0 && (linger === 0 || isFull);
    ctx.clearTimer(timerName(partition, "linger"));
    if (outbox.operations.length > 0 && !outbox.isDue) ctx.setTimer(timerName(partition, "linger"), linger);
    node.counts.records += batch.operations.length * recordsPerRequest;
    node.counts.batches++;
    node.audit.sent(batch, partition);
    ctx.send(leader, { kind: "produce", partition, batch });
    if (acks === "none") acknowledgeClients(node, batch, ctx);
    else outbox.sent.set(batch.id, { batch, at: ctx.localTime(), to: leader, attempt: 0 });
  }
}

/** Builds a batch of at most `most` bytes from the outbox. It always takes at least one operation. */
function takeBatch(node: LogNode, outbox: Outbox, most: number): Batch {
  const { operations } = outbox;
  let [bytes, count] = [0, 0];
  while (count < operations.length && (count === 0 || bytes + operations[count].bytes <= most))
    bytes += operations[count++].bytes;
  outbox.bytes -= bytes;
  return { id: operations[0].id, operations: operations.splice(0, count), bytes, producer: node.id };
}

function acknowledgeClients(node: LogNode, batch: Batch, ctx: Ctx): void {
  const { recordsPerRequest } = ctx.settings;
  let confirmed = 0;
  for (const operation of batch.operations) {
    // A client that has already timed out never sees this acknowledgment.
    if (ctx.isAwaited?.(operation) !== false) confirmed += recordsPerRequest;
    ctx.reply(operation, operation.id);
  }
  node.counts.acknowledged += batch.operations.length * recordsPerRequest;
  node.counts.confirmed += confirmed;
  node.audit.confirmed(batch, confirmed);
}

export function onProduced(node: LogNode, { partition, id }: Message<"produced">, ctx: Ctx): void {
  const { sent } = node.outboxes[partition];
  const one = sent.get(id);
  if (one === undefined) return;
  sent.delete(id);
  acknowledgeClients(node, one.batch, ctx);
  // Send more batches, starting with the partition after the one just acknowledged. This way, partitions on
  // the same broker share the in-flight limit fairly.
  const { partitions } = ctx.settings;
  for (let next = 1; next <= partitions; next++) sendBatches(node, (partition + next) % partitions, ctx);
}

/**
 * Resends unacknowledged batches if their partition has a new leader. If the leader is unchanged, sends it a
 * probe for each overdue batch.
 *
 * An overdue batch may still be in transit, and TCP would resend it only if it had been lost. The probe
 * follows the batch on the same link, so if the leader lacks the batch when the probe arrives, the batch was
 * lost.
 */
export function resend(node: LogNode, ctx: Ctx): void {
  const now = ctx.localTime();
  for (const [partition, { sent }] of node.outboxes.entries()) {
    const { leader } = node.leaderships[partition];
    if (leader < 0) continue;
    for (const [id, one] of sent) {
      if (one.to !== leader) sendAgain(one, partition, leader, ctx);
      else if (now - one.at >= ctx.settings.resend) {
        one.at = now;
        ctx.send(leader, { kind: "probe", partition, id, attempt: one.attempt });
      }
    }
    sendBatches(node, partition, ctx);
  }
}

export function onMissing(node: LogNode, { partition, id, attempt }: Message<"missing">, ctx: Ctx): void {
  const one = node.outboxes[partition].sent.get(id);
  if (one?.attempt === attempt) sendAgain(one, partition, one.to, ctx);
}

function sendAgain(one: Unacknowledged, partition: number, leader: NodeId, ctx: Ctx): void {
  one.at = ctx.localTime();
  one.to = leader;
  one.attempt++;
  ctx.send(leader, { kind: "produce", partition, batch: one.batch });
}
