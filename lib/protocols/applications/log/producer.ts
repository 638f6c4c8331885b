/** The producer role of the replicated log. It runs on every node that receives client requests. */
import type { ResourceState } from "../../../simulation/capacity.ts";
import { type NodeId, type Operation, timerName } from "../../../simulation/protocol.ts";
import { slotsName } from "./demands.ts";
import type {
  Batch,
  Ctx,
  LogNode,
  Message,
  OpenRequest,
  Outbox,
  PartitionBatch,
  Unacknowledged,
} from "./state.ts";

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
  if (consumers > 0) ctx.began("endToEndLatency", operation.id);
  outbox.operations.push(operation);
  outbox.bytes += operation.bytes;
  node.waiting.add(partition);
  if (linger === 0 || outbox.bytes >= batchSize) outbox.isDue = true;
  else if (outbox.operations.length === 1) ctx.setTimer(timerName(partition, "linger"), linger);
  sendBatches(node, partition, ctx);
}

function inFlightTo({ requests }: LogNode, to: NodeId): number {
  let count = 0;
  for (const one of requests.values()) if (one.to === to) count++;
  return count;
}

/** Sends requests to a broker while one of its partitions has a due batch, subject to the `inFlight` limit. */
function sendRequests(node: LogNode, to: NodeId, ctx: Ctx): void {
  const { acks, inFlight } = ctx.settings;
  while (to >= 0 && inFlightTo(node, to) < inFlight) {
    const waiting = [...node.waiting].filter((partition) => node.leaderships[partition].leader === to);
    const due = waiting.find((partition) => node.outboxes[partition].isDue);
    if (due === undefined) return;
    // Without acknowledgments, the socket is the only source of backpressure.
    if (acks === "none" && to !== node.id && ctx.backlog() > DRAINED) {
      ctx.setTimer(timerName(due, "linger"), ctx.backlog());
      return;
    }
    const batches = drain(node, waiting, ctx);
    ctx.send(to, { kind: "produce", batches });
    if (acks === "none") for (const { batch } of batches) acknowledgeClients(node, batch, ctx);
    else awaitReplies(node, batches, to, ctx);
  }
}

/** Sends a partition's batches if they are full or have lingered long enough. */
export function sendBatches(node: LogNode, partition: number, ctx: Ctx): void {
  if (node.outboxes[partition].isDue) sendRequests(node, node.leaderships[partition].leader, ctx);
}

/**
 * Takes one batch from each partition, even if it is still lingering, until the request is full (Kafka's
 * `RecordAccumulator.drain`). A partition with more records moves to the end of the line.
 */
function drain(node: LogNode, partitions: readonly number[], ctx: Ctx): PartitionBatch[] {
  const { batchSize, requestBytes, linger, recordsPerRequest } = ctx.settings;
  const batches: PartitionBatch[] = [];
  let bytes = 0;
  for (const partition of partitions) {
    const outbox = node.outboxes[partition];
    const batch = nextBatch(node, outbox, batchSize);
    bytes += batch.bytes;
    if (bytes > requestBytes && batches.length > 0) break;
    outbox.operations.splice(0, batch.operations.length);
    outbox.bytes -= batch.bytes;
    const hasMore = outbox.operations.length > 0;
    outbox.isDue = hasMore && (linger === 0 || outbox.bytes >= batchSize);
    ctx.clearTimer(timerName(partition, "linger"));
    if (hasMore && !outbox.isDue) ctx.setTimer(timerName(partition, "linger"), linger);
    node.waiting.delete(partition);
    if (hasMore) node.waiting.add(partition);
    node.counts.records += batch.operations.length * recordsPerRequest;
    node.counts.batches++;
    node.audit.sent(batch, partition);
    batches.push({ partition, batch });
  }
  return batches;
}

/** Returns the fraction of a container that some items take, if it holds only whole items of their mean size. */
const fillOfItems = (items: number, bytes: number, room: number): number =>
  bytes === 0 ? 0 : items / Math.max(items, Math.floor((room * items) / bytes));

/** Returns how near a request is to its own largest size or to that of a batch, and records which one is nearer. */
function fillOf({ slots }: LogNode, batches: readonly PartitionBatch[], { settings }: Ctx): number {
  let ofBatch = 0;
  let bytes = 0;
  for (const { batch } of batches) {
    ofBatch = Math.max(ofBatch, fillOfItems(batch.operations.length, batch.bytes, settings.batchSize));
    bytes += batch.bytes;
  }
  const ofRequest = batches.length > 1 ? fillOfItems(batches.length, bytes, settings.requestBytes) : 0;
  slots.label = slotsName(settings, ofRequest > ofBatch);
  return Math.max(ofBatch, ofRequest);
}

/** Describes the slots to the broker that has used them most. */
export function producerSlots({ slots: { label, busy }, outboxes }: LogNode): ResourceState {
  const waiting = outboxes.reduce((sum, { operations }) => sum + operations.length, 0);
  return { name: "limit of requests in flight", label, waiting, busy: Math.max(0, ...busy.values()) };
}

function awaitReplies(node: LogNode, batches: readonly PartitionBatch[], to: NodeId, ctx: Ctx): void {
  const request = node.nextRequest++;
  node.requests.set(request, {
    to,
    left: batches.length,
    sentAt: ctx.localTime(),
    fill: fillOf(node, batches, ctx),
  });
  for (const { partition, batch } of batches)
    node.outboxes[partition].sent.set(batch.id, { batch, at: ctx.localTime(), to, request, attempt: 0 });
}

/** Removes a batch from its request. The request stays in flight until it has no batch left. */
function release({ requests, slots }: LogNode, { request }: Unacknowledged, ctx: Ctx): void {
  const open = requests.get(request) as OpenRequest;
  if (--open.left > 0) return;
  requests.delete(request);
  const seconds = (open.fill * (ctx.localTime() - open.sentAt)) / ctx.settings.inFlight;
  slots.busy.set(open.to, (slots.busy.get(open.to) ?? 0) + seconds);
}

/** Builds a batch of at most `most` bytes from the outbox. It always takes at least one operation. */
function nextBatch(node: LogNode, { operations }: Outbox, most: number): Batch {
  let bytes = 0;
  let count = 0;
  while (count < operations.length && (count === 0 || bytes + operations[count].bytes <= most))
    bytes += operations[count++].bytes;
  return { id: operations[0].id, operations: operations.slice(0, count), bytes, producer: node.id };
}

function acknowledgeClients(node: LogNode, batch: Batch, ctx: Ctx): void {
  const { recordsPerRequest } = ctx.settings;
  let confirmed = 0;
  for (const operation of batch.operations) {
    // A client that has already timed out never sees this acknowledgment.
    if (ctx.isAwaited(operation)) confirmed += recordsPerRequest;
    ctx.reply(operation, operation.id);
  }
  node.counts.acknowledged += batch.operations.length * recordsPerRequest;
  node.counts.confirmed += confirmed;
  node.audit.confirmed(batch, confirmed);
}

export function onProduced(node: LogNode, { batches }: Message<"produced">, ctx: Ctx): void {
  let broker = -1;
  for (const { partition, id } of batches) {
    const { sent } = node.outboxes[partition];
    const one = sent.get(id);
    if (one === undefined) continue;
    sent.delete(id);
    release(node, one, ctx);
    acknowledgeClients(node, one.batch, ctx);
    broker = one.to;
  }
  sendRequests(node, broker, ctx);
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
      if (one.to !== leader) sendAgain(node, one, partition, leader, ctx);
      else if (now - one.at >= ctx.settings.resend) {
        one.at = now;
        ctx.send(leader, { kind: "probe", partition, id, attempt: one.attempt });
      }
    }
  }
  for (const partition of [...node.waiting]) sendBatches(node, partition, ctx);
}

export function onMissing(node: LogNode, { partition, id, attempt }: Message<"missing">, ctx: Ctx): void {
  const one = node.outboxes[partition].sent.get(id);
  if (one?.attempt === attempt) sendAgain(node, one, partition, one.to, ctx);
}

/** Resends a batch. For a new leader, it becomes a request of its own. */
function sendAgain(node: LogNode, one: Unacknowledged, partition: number, leader: NodeId, ctx: Ctx): void {
  if (one.to !== leader) {
    release(node, one, ctx);
    one.request = node.nextRequest++;
    node.requests.set(one.request, {
      to: leader,
      left: 1,
      sentAt: ctx.localTime(),
      fill: fillOf(node, [{ partition, batch: one.batch }], ctx),
    });
  }
  one.at = ctx.localTime();
  one.to = leader;
  one.attempt++;
  ctx.send(leader, { kind: "produce", batches: [{ partition, batch: one.batch }] });
}
