/**
 * The consumer role of the replicated log. It fetches batches, processes them one poll at a time, and commits
 * offsets.
 */
import { type Ctx, controllerOf, type LogNode, type Message, type Reader } from "./state.ts";

/** Handles a partition assignment from the group coordinator. */
export function onAssignment(node: LogNode, message: Message<"shares">, ctx: Ctx): void {
  if (message.start !== node.start || message.serial <= node.sharesSerial) return;
  node.sharesSerial = message.serial;
  // A consumer can rejoin the group only between polls.
  const mustWait =
    node.queue.length > 0 && (message.rejoin !== null || message.shares.some(({ isOver }) => isOver));
  node.deferredShares = mustWait ? message : null;
  if (!mustWait) applyAssignment(node, message, ctx);
}

function applyAssignment(node: LogNode, { shares, rejoin }: Message<"shares">, ctx: Ctx): void {
  // Drop the partitions that the coordinator reassigned while this consumer was presumed dead.
  for (const partition of node.readers.keys())
    if (!shares.some((share) => share.partition === partition)) node.readers.delete(partition);
  for (const { partition, offset, grant, isOver } of shares) {
    const known = node.readers.get(partition);
    const reader = known?.grant === grant ? known : newReader(partition, grant, offset);
    reader.offset = Math.max(reader.offset, offset);
    if (isOver) {
      commit(reader, true, ctx);
      if (node.readers.delete(partition)) ctx.began("consumerPause", partition);
    } else if (reader !== known) {
      node.readers.set(partition, reader);
      ctx.ended("consumerPause", partition);
      poll(node, reader, false, ctx);
    }
  }
  if (rejoin !== null) ctx.send(controllerOf(ctx), { kind: "joined", generation: rejoin });
}

const newReader = (partition: number, grant: number, offset: number): Reader => ({
  partition,
  grant,
  offset,
  position: offset,
  done: offset,
  request: 0,
  fetchedAt: 0,
  isBuffering: false,
});

export function commit(reader: Reader, isLast: boolean, ctx: Ctx): void {
  const { partition, grant, done } = reader;
  const offset = ctx.rules.committable(reader);
  ctx.send(controllerOf(ctx), { kind: "commit", partition, offset, done, grant, isLast });
}

/**
 * Sends a fetch request to the partition's leader. If `again` is true, the request only checks whether the
 * previous request or its response was lost.
 */
export function poll(node: LogNode, reader: Reader, again: boolean, ctx: Ctx): void {
  const { partition, position, offset } = reader;
  const { leader } = node.leaderships[partition];
  if (!again) reader.request++;
  reader.fetchedAt = ctx.localTime();
  if (leader >= 0)
    ctx.send(leader, {
      kind: "poll",
      partition,
      offset: position,
      keep: offset,
      request: reader.request,
      again,
    });
}

/** Buffers a fetch response, split into polls of at most `pollRecords` records. Batches are never split. */
export function onPolled(
  node: LogNode,
  { partition, from, entries, request }: Message<"polled">,
  ctx: Ctx,
): void {
  const reader = node.readers.get(partition);
  if (reader === undefined || reader.isBuffering || from < reader.position) return;
  if (entries.length === 0) {
    if (request === reader.request) poll(node, reader, false, ctx);
    return;
  }
  const { pollRecords, recordsPerRequest } = ctx.settings;
  const wasIdle = node.queue.length === 0;
  reader.isBuffering = true;
  reader.position = from + entries.length;
  let first = 0;
  let records = 0;
  for (const [index, { batch }] of entries.entries()) {
    const more = batch.operations.length * recordsPerRequest;
    if (index > first && records + more > pollRecords) {
      node.queue.push({ reader, end: from + index, entries: entries.slice(first, index), left: [] });
      first = index;
      records = 0;
    }
    records += more;
  }
  node.queue.push({ reader, end: reader.position, entries: entries.slice(first), left: [] });
  if (wasIdle) work(node, ctx);
}

/**
 * Starts processing the next poll, which is a group of buffered records. If these are a partition's last
 * buffered records, the consumer also prefetches more, as Kafka's consumer does.
 */
function work(node: LogNode, ctx: Ctx): void {
  const { queue, readers } = node;
  while (queue.length > 0 && readers.get(queue[0].reader.partition) !== queue[0].reader) queue.shift();
  if (queue.length === 0) return;
  const [{ reader, end, entries }] = queue;
  if (end === reader.position) {
    reader.isBuffering = false;
    poll(node, reader, false, ctx);
  }
  queue[0].left = entries.flatMap(({ batch }) => batch.operations.map(({ id }) => id)).reverse();
  workOnNext(queue[0], ctx);
}

/** Processes the records of the next client request in the current poll. */
function workOnNext({ entries, left }: LogNode["queue"][number], ctx: Ctx): void {
  const { work, recordsPerRequest } = ctx.settings;
  ctx.work("worked", left.length === 0 ? 0 : work * recordsPerRequest, entries);
}

/**
 * Called when the consumer has processed the records of one client request. If they were the last in the
 * current poll, completes the poll.
 */
export function worked(node: LogNode, ctx: Ctx): void {
  const [job] = node.queue;
  if (job === undefined) return;
  for (const id of job.left.splice(ctx.settings.work > 0 ? -1 : 0)) ctx.ended("endToEndLatency", id);
  if (job.left.length > 0) {
    workOnNext(job, ctx);
    return;
  }
  node.queue.shift();
  for (const { batch } of job.entries) {
    const records = batch.operations.length * ctx.settings.recordsPerRequest;
    node.counts.consumed += records;
    if (!node.audit.consumed(batch)) node.counts.repeated += records;
  }
  job.reader.done = job.end;
  if (node.deferredShares !== null) applyAssignment(node, node.deferredShares, ctx);
  node.deferredShares = null;
  work(node, ctx);
}
