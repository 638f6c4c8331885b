/**
 * The Tusk and Bullshark commit rules. Once enough certificates reference a leader, the leader and its causal
 * history are ordered.
 */
import { byzantineQuorum } from "../ledger.ts";
import type { Batch, Header } from "./dag.ts";
import {
  batchTimingId,
  type Commit,
  type Ctx,
  leaderOf,
  type NarwhalRecord,
  type Replica,
  type Snapshot,
} from "./state.ts";

/** Persists the pending disk record, if any. Later sends wait until the record is durable. */
export function save(node: Replica, context: Ctx): void {
  if (node.unsaved === null) return;
  context.persist(node.unsaved);
  node.unsaved = null;
}

const EMPTY_RECORD: NarwhalRecord = { votes: [], batches: [], certificates: [], commits: [], adopted: null };

type Lists = Pick<NarwhalRecord, "votes" | "batches" | "certificates" | "commits">;

/** Adds an entry to the disk record that the next `save` will write. */
export function addToRecord<Kind extends keyof Lists>(
  node: Replica,
  kind: Kind,
  entry: Lists[Kind][number],
): void {
  node.unsaved ??= { ...EMPTY_RECORD };
  // Allocate the record's lists lazily. A node writes about one disk record per message, and most records
  // have a single entry.
  const list = node.unsaved[kind] as Lists[Kind][number][];
  if (list === EMPTY_RECORD[kind]) (node.unsaved as Record<Kind, unknown>)[kind] = [entry];
  else list.push(entry);
}

/** Adds an installed snapshot to the disk record that the next `save` will write. */
export function addSnapshotToRecord(node: Replica, adopted: Snapshot): void {
  node.unsaved = { ...(node.unsaved ?? EMPTY_RECORD), adopted };
}

/**
 * Returns whether a batch was already executed. A batch can appear in two headers, because the author
 * proposes the batch again if the first header is discarded.
 */
const isDone = ({ ledger }: Replica, { operations }: Batch): boolean =>
  operations.every(({ id }) => ledger.machine.applied.mayHave(id));

/** Returns whether a batch is still needed but not stored locally. */
export const lacks = (node: Replica, batch: Batch): boolean =>
  !node.batches.has(batch) && !isDone(node, batch);

/** Requeues unexecuted batches for the next header, if `proposesAgain` is set. */
export function proposeAgain(node: Replica, batches: readonly Batch[], context: Ctx): void {
  if (!context.settings.proposesAgain) return;
  for (const batch of batches) if (!isDone(node, batch)) node.ready.push(batch);
}

/** Requests a missing batch from another node, unless it has already been requested. */
export function requestBatch(node: Replica, batch: Batch, from: number, context: Ctx): void {
  if (node.wanted.has(batch) || from === context.self) return;
  node.wanted.add(batch);
  context.send(from, { kind: "askBatch", batch, done: node.done.round });
}

/**
 * Records an executed commit. The commit's batches are kept for lagging nodes until the commit's round is
 * garbage-collected.
 */
export function retainCommit(stored: Pick<Replica, "batches" | "executed">, last: Commit): void {
  const { batches, executed } = stored;
  executed.push(last);
  while (executed[0].leader.round <= last.floor)
    for (const header of (executed.shift() as Commit).headers)
      for (const batch of header.batches) batches.delete(batch);
}

/**
 * Returns the leaders to order when leader `last` commits, oldest first. The list contains the uncommitted
 * earlier leaders that must precede `last`, followed by `last` itself.
 */
function withEarlier(node: Replica, last: Header, context: Ctx): Header[] {
  const leaders = [last];
  for (let round = last.round - 2; round > Math.max(node.leader, node.dag.floor); round -= 2) {
    const earlier = node.dag.header(round, leaderOf(round, node));
    if (earlier !== undefined && context.rules.comesFirst(node.dag.isLinked(leaders[0], earlier)))
      leaders.unshift(earlier);
  }
  return leaders;
}

/** Finds this node's headers that can no longer be ordered, and queues their batches to be proposed again. */
function requeueDropped(node: Replica, headers: readonly Header[], context: Ctx): void {
  let settled = node.dag.floor;
  for (const { author, round } of headers)
    if (author === context.self) {
      node.own.delete(round);
      settled = Math.max(settled, round);
    }
  for (const [round, { batches }] of node.own)
    if (round <= settled) {
      node.own.delete(round);
      proposeAgain(node, batches, context);
    }
}

function commit(node: Replica, leader: Header, context: Ctx): void {
  const { counts, dag } = node;
  const floor = leader.round - context.settings.depth;
  const headers = dag.order(leader, floor);
  node.queue.push({ leader, headers, first: node.ordered, floor });
  for (const header of headers) {
    context.claim("order", node.ordered++, header.id);
    for (const batch of header.batches) {
      context.ended("orderTime", batchTimingId(batch, context));
      for (const { id } of batch.operations) context.ended("firstCommitTime", id);
    }
  }
  counts.headers += headers.length;
  counts.leaders += (leader.round - node.leader) / 2;
  counts.skipped += (leader.round - node.leader) / 2 - 1;
  node.leader = leader.round;
  dag.cut(floor);
  node.votes.forget(({ round }) => round <= dag.floor);
  requeueDropped(node, headers, context);
}

/** Applies the commit rule after a certificate for `round` arrives. */
export function decide(node: Replica, round: number, context: Ctx): void {
  const at = round - (context.settings.rule === "tusk" ? 3 : 1);
  if (at < 2 || at % 2 !== 0 || at <= node.leader) return;
  const leader = node.dag.header(at, leaderOf(at, node));
  if (leader === undefined || !context.rules.commits(node.dag.support(leader), context.nodes)) return;
  for (const next of withEarlier(node, leader, context)) commit(node, next, context);
  execute(node, context);
}

/** Returns whether all of a commit's batches are present, and requests any that are not. */
function hasAllBatches(node: Replica, { headers }: Commit, context: Ctx): boolean {
  let isWhole = true;
  for (const { author, batches } of headers)
    for (const batch of batches)
      if (lacks(node, batch)) {
        isWhole = false;
        requestBatch(node, batch, author, context);
      }
  return isWhole;
}

/** Executes queued commits in order, stopping at the first commit with a missing batch. */
export function execute(node: Replica, context: Ctx): void {
  for (
    let next = node.queue[0];
    next !== undefined && hasAllBatches(node, next, context);
    next = node.queue[0]
  ) {
    node.queue.shift();
    for (const { batches } of next.headers)
      for (const { operations } of batches) node.ledger.execute(operations, context);
    node.done = { round: next.leader.round, ordered: next.first + next.headers.length };
    addToRecord(node, "commits", next);
    retainCommit(node, next);
  }
}

/** Returns whether Bullshark can stop waiting: the leader has 2f + 1 votes, or can no longer get them. */
export function isSettled(node: Replica, leader: Header, context: Ctx): boolean {
  const quorum = byzantineQuorum(context.nodes);
  const support = node.dag.support(leader);
  const against = (node.dag.get(leader.round + 1)?.count ?? 0) - support;
  return support >= quorum || against > context.nodes - quorum;
}
