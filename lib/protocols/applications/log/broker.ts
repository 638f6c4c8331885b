/**
 * The broker role of the replicated log. Leaders append batches and advance the high watermark. Followers
 * fetch from them.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import {
  type Controller,
  type Ctx,
  controllerOf,
  type Entry,
  type FollowerProgress,
  type LeaderState,
  type Leadership,
  type LogNode,
  type Message,
  type PartitionBatch,
  type Replica,
  StoredLog,
} from "./state.ts";

const NONE: readonly Entry[] = [];

export const newReplica = (stored = new StoredLog()): Replica => ({
  stored,
  high: stored.log.first,
  epoch: -1,
  lead: null,
  request: 0,
  fetchedAt: 0,
  truncated: 0,
});

/** Applies a partition's new leader, epoch, or in-sync replica set (ISR). */
export function applyLeadership(node: LogNode, partition: number, known: Leadership, ctx: Ctx): void {
  const replica = node.replicas.get(partition);
  if (replica === undefined) return;
  const { leader, epoch, inSync } = known;
  if (epoch > replica.epoch) {
    replica.epoch = epoch;
    replica.lead = leader === node.id ? newLead(replica, inSync) : null;
    if (replica.lead === null) {
      truncateLog(partition, replica, ctx.rules.cutFirst(replica), ctx);
      fetch(node, partition, replica, false, ctx);
    } else {
      ctx.barrier();
      ctx.send(node.id, { kind: "written", partition, epoch, end: replica.stored.log.end });
    }
  } else if (epoch === replica.epoch && replica.lead !== null) {
    replica.lead.inSync = inSync;
    replica.lead.proposedInSync = null;
    advanceHighWatermark(node, partition, replica, ctx);
  }
}

const newLead = ({ stored: { log } }: Replica, inSync: readonly NodeId[]): LeaderState => ({
  written: log.first,
  since: log.end,
  followers: new Map(),
  inSync,
  proposedInSync: null,
  consumer: -1,
  wanted: 0,
  keep: log.first,
});

function truncateLog(partition: number, replica: Replica, end: number, ctx: Ctx): void {
  const { stored, high } = replica;
  if (end >= stored.log.end) return;
  replica.truncated++;
  stored.truncate(end);
  replica.high = Math.max(stored.log.first, Math.min(high, end));
  ctx.persist({ kind: "cut", partition, end });
}

/**
 * Requests the next batches from the leader. The request implicitly acknowledges all earlier batches.
 *
 * If `again` is true, the request repeats an earlier one to check for message loss. The leader then sends an
 * empty response, which travels behind any batches still in transit. If the empty response arrives without
 * those batches, they were lost, and the follower sends a new request.
 */
export function fetch(node: LogNode, partition: number, replica: Replica, again: boolean, ctx: Ctx): void {
  const { leader } = node.leaderships[partition];
  if (leader < 0 || leader === node.id) return;
  const { stored, epoch } = replica;
  const offset = stored.log.end;
  if (!again) replica.request++;
  replica.fetchedAt = ctx.localTime();
  ctx.barrier(); // A fetch acknowledges earlier batches, so they must be durable.
  const last = stored.epochAt(offset - 1);
  ctx.send(leader, { kind: "fetch", partition, epoch, offset, last, request: replica.request, again });
}

/**
 * Handles a follower's fetch. The follower has everything before `offset`, unless its log has diverged
 * (KIP-101).
 */
export function onFetch(node: LogNode, message: Message<"fetch">, from: NodeId, ctx: Ctx): void {
  const { partition, epoch, offset, last, again } = message;
  const replica = node.replicas.get(partition);
  if (replica === undefined || replica.lead === null || epoch !== replica.epoch) return;
  const { stored, lead } = replica;
  // The follower needs batches that the leader has deleted, or its log diverges within the deleted range.
  if (offset < stored.log.first || last < stored.pastEpoch) {
    ctx.send(from, { kind: "reset", partition, epoch, first: stored.log.first, last: stored.pastEpoch });
    return;
  }
  if (offset > stored.log.end || stored.epochAt(offset - 1) !== last) {
    const end = stored.endOf(last);
    const common = stored.epochAt(end - 1);
    ctx.send(from, { kind: "diverged", partition, epoch, offset, asked: last, last: common, end });
    return;
  }
  const puller = updateFollowerProgress(lead, from, message, stored.log.end, ctx);
  maybeExpandIsr(node, partition, replica, from, ctx);
  advanceHighWatermark(node, partition, replica, ctx);
  serveFollower(partition, replica, from, puller, again, ctx);
}

/**
 * Updates the leader's record of a follower's progress. At each fetch, the leader records where its own log
 * ends. As in Kafka, the follower counts as caught up if it has reached that offset by its next fetch. A
 * small constant lag therefore does not remove a follower from the in-sync replica set (ISR).
 */
function updateFollowerProgress(
  lead: LeaderState,
  from: NodeId,
  { offset, request, again }: Message<"fetch">,
  end: number,
  ctx: Ctx,
): FollowerProgress {
  const now = ctx.localTime();
  const puller = lead.followers.get(from) ?? {
    offset,
    request,
    waits: false,
    caughtUp: now,
    end,
    fetchedAt: now,
  };
  lead.followers.set(from, puller);
  if (offset >= end) puller.caughtUp = now;
  else if (offset >= puller.end) puller.caughtUp = Math.max(puller.caughtUp, puller.fetchedAt);
  puller.offset = Math.max(offset, puller.offset);
  puller.request = request;
  // To count as caught up, the follower must reach the log end offset recorded here. A repeated request
  // returns no batches, so it must not raise that offset.
  if (!again) Object.assign(puller, { end, fetchedAt: now });
  return puller;
}

function maybeExpandIsr(node: LogNode, partition: number, replica: Replica, from: NodeId, ctx: Ctx): void {
  const lead = replica.lead as LeaderState;
  const { offset } = lead.followers.get(from) as FollowerProgress;
  if (lead.inSync.includes(from) || lead.proposedInSync !== null) return;
  if (ctx.rules.hasEnough(offset, replica, lead))
    proposeIsr(node, partition, lead, [...lead.inSync, from], ctx);
}

/**
 * Proposes a new in-sync replica set (ISR) to the controller. Until the controller replies, a batch commits
 * only after it has reached every replica in both the old set and the proposed set (KIP-497).
 */
function proposeIsr(
  node: LogNode,
  partition: number,
  lead: LeaderState,
  inSync: readonly NodeId[],
  ctx: Ctx,
): void {
  const { epoch, version } = node.leaderships[partition];
  lead.proposedInSync = inSync;
  ctx.send(controllerOf(ctx), { kind: "alter", partition, epoch, version, inSync });
}

/** Removes followers from the ISR if they have not caught up within `lagLimit`. Runs twice per `lagLimit`. */
export function shrinkIsr(node: LogNode, ctx: Ctx): void {
  const now = ctx.localTime();
  for (const [partition, { lead }] of node.replicas) {
    if (lead === null) continue;
    if (lead.proposedInSync !== null) {
      // Resend the pending proposal instead of making a new one. The controller may already have accepted the
      // proposal, and the reply may have been lost (KIP-497).
      proposeIsr(node, partition, lead, lead.proposedInSync, ctx);
      continue;
    }
    const left = lead.inSync.filter((id) => {
      const { caughtUp } = lead.followers.get(id) ?? { caughtUp: 0 };
      return id === node.id || now - caughtUp <= ctx.settings.lagLimit;
    });
    if (left.length < lead.inSync.length) proposeIsr(node, partition, lead, left, ctx);
  }
}

/**
 * Advances the high watermark over batches that every in-sync replica has, then notifies producers and the
 * consumer.
 */
export function advanceHighWatermark(node: LogNode, partition: number, replica: Replica, ctx: Ctx): void {
  const { stored, lead, high } = replica;
  if (lead === null) return;
  let end = lead.written;
  for (const set of [lead.inSync, lead.proposedInSync ?? []])
    for (const id of set) if (id !== node.id) end = Math.min(end, lead.followers.get(id)?.offset ?? 0);
  if (end > high) {
    for (let index = high; index < end; index++) {
      const { batch } = stored.at(index);
      ctx.claim("committed", partition * 2 ** 32 + index, batch.id);
      node.audit.committed(batch);
      if (ctx.settings.acks === "all")
        ctx.send(batch.producer, { kind: "produced", batches: [{ partition, id: batch.id }] });
    }
    replica.high = end;
    serveConsumer(partition, replica, ctx);
  }
  const kept = lead.inSync.map((id) =>
    id === node.id ? replica.high : (lead.followers.get(id)?.offset ?? 0),
  );
  const read = ctx.settings.consumers > 0 ? lead.keep : replica.high;
  stored.drop(Math.min(replica.high, read, ...kept));
}

function serveFollower(
  partition: number,
  { stored, epoch, high }: Replica,
  id: NodeId,
  puller: FollowerProgress,
  again: boolean,
  ctx: Ctx,
): void {
  const { first, end } = stored.log;
  puller.waits = end <= puller.offset && !again;
  if (puller.waits) return;
  if (puller.offset < first) {
    ctx.send(id, { kind: "reset", partition, epoch, first, last: stored.pastEpoch });
    return;
  }
  const { offset: from, request } = puller;
  const entries = again ? NONE : stored.slice(from, end);
  ctx.send(id, { kind: "fetched", partition, epoch, request, from, entries, high, start: first });
}

const acceptsWrites = ({ inSync }: LeaderState, { settings }: Ctx): boolean =>
  settings.acks !== "all" || inSync.length >= settings.minInSync;

/**
 * Handles a batch that may be a duplicate. If it is already in the log and replicated as far as the `acks`
 * setting requires, acknowledges it again. Returns false if the batch is not in the log.
 */
function acknowledgeAgain(
  replica: Replica,
  partition: number,
  id: number,
  producer: NodeId,
  ctx: Ctx,
): boolean {
  const { acks } = ctx.settings;
  const index = replica.stored.indexOf(id);
  if (index === undefined) return false;
  const end = acks === "all" ? replica.high : (replica.lead as LeaderState).written;
  if (acks !== "none" && index < end) ctx.send(producer, { kind: "produced", batches: [{ partition, id }] });
  return true;
}

/** Handles a producer's probe for a batch whose acknowledgment is overdue. */
export function onProbe(
  node: LogNode,
  { partition, id, attempt }: Message<"probe">,
  from: NodeId,
  ctx: Ctx,
): void {
  const replica = node.replicas.get(partition);
  if (replica === undefined || replica.lead === null) return;
  if (!acknowledgeAgain(replica, partition, id, from, ctx) && acceptsWrites(replica.lead, ctx))
    ctx.send(from, { kind: "missing", partition, id, attempt });
}

/** Appends a producer's batch, and sends it to the waiting followers. Returns null if it is not appended. */
function append(node: LogNode, { partition, batch }: PartitionBatch, ctx: Ctx): Replica | null {
  const replica = node.replicas.get(partition);
  if (replica === undefined || replica.lead === null) return null;
  const { stored, lead, epoch } = replica;
  if (acknowledgeAgain(replica, partition, batch.id, batch.producer, ctx) || !acceptsWrites(lead, ctx))
    return null;
  stored.append({ epoch, batch });
  for (const [id, puller] of lead.followers)
    if (puller.waits) serveFollower(partition, replica, id, puller, false, ctx);
  return replica;
}

/** Handles a produce request. Its batches go to the followers first, so that they do not wait for the disk. */
export function onProduce(node: LogNode, { batches }: Message<"produce">, ctx: Ctx): void {
  const appended = batches.flatMap((one) => {
    const replica = append(node, one, ctx);
    return replica === null ? [] : [{ replica, ...one }];
  });
  for (const { partition, batch, replica } of appended) {
    const entries = [{ epoch: replica.epoch, batch }];
    ctx.persist({ kind: "append", partition, start: replica.stored.log.first, entries });
  }
  if (ctx.settings.acks === "leader" && appended.length > 0) {
    const ids = appended.map(({ partition, batch }) => ({ partition, id: batch.id }));
    ctx.send(batches[0].batch.producer, { kind: "produced", batches: ids });
  }
  for (const { partition, replica } of appended)
    ctx.send(node.id, { kind: "written", partition, epoch: replica.epoch, end: replica.stored.log.end });
}

export function onFetched(node: LogNode, message: Message<"fetched">, ctx: Ctx): void {
  const { partition, epoch, request, from, entries, high, start } = message;
  const replica = node.replicas.get(partition);
  if (replica === undefined || replica.lead !== null || epoch !== replica.epoch) return;
  const { stored } = replica;
  if (from !== stored.log.end || (entries.length === 0 && request !== replica.request)) return;
  for (const entry of entries) stored.append(entry);
  replica.high = Math.max(replica.high, Math.min(high, stored.log.end));
  stored.drop(Math.min(start, replica.high));
  if (entries.length > 0) ctx.persist({ kind: "append", partition, start: stored.log.first, entries });
  fetch(node, partition, replica, false, ctx);
}

export function onDiverged(node: LogNode, message: Message<"diverged">, ctx: Ctx): void {
  const { partition, epoch, offset, asked, last, end } = message;
  const replica = node.replicas.get(partition);
  if (replica === undefined || replica.lead !== null || epoch !== replica.epoch) return;
  // Ignore a duplicate of this response. The follower may already have truncated its log in response to the
  // first copy.
  if (replica.stored.log.end !== offset || replica.stored.epochAt(offset - 1) !== asked) return;
  truncateLog(partition, replica, Math.min(end, replica.stored.endOf(last)), ctx);
  fetch(node, partition, replica, false, ctx);
}

/**
 * Resets a follower's log so that it begins at the leader's log start offset. The leader has deleted all
 * batches before that offset.
 */
export function onReset(node: LogNode, { partition, epoch, first, last }: Message<"reset">, ctx: Ctx): void {
  const replica = node.replicas.get(partition);
  if (replica === undefined || replica.lead !== null || epoch !== replica.epoch) return;
  const { log } = replica.stored;
  if (first < log.first || (first <= log.end && replica.stored.epochAt(first - 1) === last)) return;
  replica.stored.reset(first, last);
  replica.high = first;
  ctx.persist({ kind: "reset", partition, first, last });
  fetch(node, partition, replica, false, ctx);
}

/**
 * Handles a consumer's fetch request. A repeated request only checks for message loss, and returns no
 * batches.
 */
export function onPoll(node: LogNode, message: Message<"poll">, from: NodeId, ctx: Ctx): void {
  const { partition, offset, keep, request, again } = message;
  const replica = node.replicas.get(partition);
  if (replica === undefined || replica.lead === null) return;
  if (again && offset < replica.high) {
    ctx.send(from, { kind: "polled", partition, from: offset, entries: NONE, request });
    return;
  }
  const { lead } = replica;
  Object.assign(lead, { consumer: from, wanted: offset, keep: Math.max(keep, lead.keep) });
  serveConsumer(partition, replica, ctx);
}

/** Sends committed batches to the waiting consumer, up to `fetchBytes` but always at least one. */
function serveConsumer(partition: number, { stored, lead, high }: Replica, ctx: Ctx): void {
  if (lead === null || lead.consumer < 0) return;
  const from = Math.max(lead.wanted, stored.log.first);
  if (from >= high) return;
  let end = from;
  let bytes = 0;
  while (end < high) {
    bytes += stored.at(end).batch.bytes;
    if (bytes > ctx.settings.fetchBytes && end > from) break;
    end++;
  }
  ctx.send(lead.consumer, { kind: "polled", partition, from, entries: stored.slice(from, end), request: -1 });
  lead.consumer = -1;
}

export const replicasAtStart = ({ replicas }: Controller, self: NodeId): Map<number, Replica> =>
  new Map(replicas.flatMap((nodes, partition) => (nodes.includes(self) ? [[partition, newReplica()]] : [])));
