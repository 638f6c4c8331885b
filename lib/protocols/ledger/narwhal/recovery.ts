/** Catch-up and crash recovery in Narwhal: fetching batches, certificates, and snapshots. */

import { StateMachine } from "../../../semantics/state-machine.ts";
import type { NodeId } from "../../../simulation/protocol.ts";
import { Certificates } from "../../parts/certificates.ts";
import { addBit, hasBit } from "../bits.ts";
import { byzantineQuorum, execute, Ledger } from "../ledger.ts";
import { type Batch, Dag, type Header } from "./dag.ts";
import { onCertificate, requestParents, retryHeaders } from "./headers.ts";
import { addSnapshotToRecord, addToRecord, proposeAgain, retainCommit, save } from "./order.ts";
import {
  type Ctx,
  type Disk,
  leaderOrder,
  type Message,
  type NarwhalRecord,
  type Replica,
  type Snapshot,
} from "./state.ts";

type CertificateRequest = Extract<Message, { kind: "ask" }>;

/** Sends a snapshot, unless this node is itself missing batches for a commit. */
function sendState({ dag, queue, done, ledger }: Replica, to: NodeId, context: Ctx): void {
  if (queue.length > 0) return;
  context.send(to, { kind: "state", done, machine: ledger.machine.copy(), dag: dag.copy() });
}

/** Replies to a batch request with the batch, or with a snapshot if the batch has been garbage-collected. */
export function onBatchRequest(
  node: Replica,
  { batch, done }: Extract<Message, { kind: "askBatch" }>,
  to: NodeId,
  context: Ctx,
): void {
  if (context.isByzantine) return;
  if (node.batches.has(batch)) context.send(to, { kind: "batch", batch });
  else if (node.done.round > done) sendState(node, to, context);
}

/**
 * Replies to a certificate request with the certificates, or with a snapshot if the certificates have been
 * garbage-collected.
 */
export function onCertificateRequest(
  node: Replica,
  { round, links, top }: CertificateRequest,
  to: NodeId,
  context: Ctx,
): void {
  const { dag } = node;
  if (context.isByzantine) return;
  if (round <= dag.floor || top < dag.floor) {
    sendState(node, to, context);
    return;
  }
  const certificates = dag.after(top).filter(({ of }) => of.round < round);
  for (const one of dag.get(round)?.certificates ?? [])
    if (one !== undefined && hasBit(links, one.of.author)) certificates.push(one);
  if (certificates.length > 0) context.send(to, { kind: "certificates", certificates });
}

/** Installs a snapshot from a node that is ahead. */
export function installSnapshot(node: Replica, adopted: Snapshot, context: Ctx): void {
  const { done, machine, dag } = adopted;
  if (done.round <= node.done.round) return;
  const known = node.dag.after(dag.floor);
  node.dag.adopt(dag);
  node.ledger.adopt(machine, context);
  node.queue.length = 0;
  node.done = done;
  node.leader = done.round;
  node.ordered = done.ordered;
  node.round = Math.max(node.round, dag.top);
  addSnapshotToRecord(node, adopted);
  for (const [round, { batches }] of node.own)
    if (round <= dag.floor) {
      node.own.delete(round);
      proposeAgain(node, batches, context);
    }
  save(node, context);
  node.wanted.clear();
  for (const one of [...known, ...node.dag.waiting()]) onCertificate(node, one, context.self, context);
}

/** Requests each missing batch and parent certificate from a random node. */
function retryRequests(node: Replica, context: Ctx): void {
  const { random, nodes, self } = context;
  const other = (): NodeId => (self + 1 + random.integer(nodes - 1)) % nodes;
  for (const batch of node.wanted) context.send(other(), { kind: "askBatch", batch, done: node.done.round });
  for (const lacking of node.dag.incompleteHeaders()) requestParents(node, lacking, other(), context);
}

/**
 * Sends the digest of each batch that a quorum has not yet acknowledged. Also resends the latest certificates
 * if no new round has begun since the previous check.
 */
export function resend(node: Replica, context: Ctx): void {
  context.setTimer("resend", context.settings.resendDelay, "adaptive");
  retryRequests(node, context);
  for (const [batch, stored] of node.spreading) {
    if (stored.isOld)
      for (let to = 0; to < context.nodes; to++)
        if (!stored.by.has(to)) context.send(to, { kind: "offer", batch });
    stored.isOld = true;
  }
  const { round, dag, before } = node;
  node.before = round;
  if (round !== before) return;
  const own = dag.get(round)?.voted[context.self];
  if (own !== undefined && dag.header(round, context.self) === undefined) {
    context.broadcast({ kind: "header", header: own });
    context.send(context.self, { kind: "vote", vote: node.votes.sign(own, context) });
  }
  const certificates = dag.after(dag.top - 1);
  if (certificates.length > 0) context.broadcast({ kind: "certificates", certificates });
}

/**
 * Handles a batch digest that its author has resent. Acknowledges the batch again if it is stored here, and
 * otherwise fetches it.
 */
export function onOffer(node: Replica, batch: Batch, context: Ctx): void {
  context.barrier();
  if (node.batches.has(batch)) context.send(batch.by, { kind: "stored", batch });
  else context.send(batch.by, { kind: "askBatch", batch, done: node.done.round });
}

export function onBatch(node: Replica, batch: Batch, context: Ctx): void {
  node.batches.add(batch);
  addToRecord(node, "batches", batch);
  save(node, context);
  context.send(batch.by, { kind: "stored", batch });
  if (!node.wanted.delete(batch)) return;
  // A node behind a full connection buffers many headers, and few of them list this batch.
  for (const round of node.dag.rounds())
    if (node.dag.get(round)?.headers.some(({ batches }) => batches.includes(batch)))
      retryHeaders(node, round, context);
}

// Durable state.

export const emptyDisk = (nodes: number): Disk => ({
  done: { round: 0, ordered: 0 },
  machine: new StateMachine(),
  dag: new Dag(nodes),
  batches: new Set(),
  executed: [],
});

export function store(disk: Disk, record: NarwhalRecord): void {
  const { votes, batches, certificates, commits, adopted } = record;
  const quorum = byzantineQuorum(disk.dag.nodes);
  if (adopted !== null) {
    disk.dag.adopt(adopted.dag);
    disk.machine = adopted.machine.copy();
    disk.done = adopted.done;
  }
  const { dag } = disk;
  for (const batch of batches) disk.batches.add(batch);
  for (const header of votes)
    if (header.round > dag.floor) dag.at(header.round).voted[header.author] = header;
  for (const one of certificates) if (one.of.round > dag.floor) dag.add(one, quorum);
  for (const commit of commits) {
    const { leader, headers, first, floor } = commit;
    for (const { round, author, batches } of headers) {
      addBit(dag.at(round).ordered, author);
      for (const { operations } of batches)
        for (const operation of operations) execute(disk.machine, operation);
    }
    disk.done = { round: leader.round, ordered: first + headers.length };
    dag.cut(floor);
    retainCommit(disk, commit);
  }
}

/** Returns this node's headers that have not been ordered yet, keyed by round. */
function ownHeaders(dag: Dag, self: NodeId): Map<number, Header> {
  const own = new Map<number, Header>();
  for (const round of dag.rounds()) {
    const header = dag.get(round)?.voted[self];
    if (header !== undefined && !hasBit(dag.at(round).ordered, self)) own.set(round, header);
  }
  return own;
}

export function boot(context: Ctx, disk: Disk | null): Replica {
  const { self, nodes, rules, settings } = context;
  const ledger = new Ledger();
  if (disk !== null) ledger.machine = disk.machine.copy();
  const dag = disk?.dag.copy() ?? new Dag(nodes);
  const own = ownHeaders(dag, self);
  const done = disk?.done ?? { round: 0, ordered: 0 };
  context.setTimer("header", settings.headerDelay);
  context.setTimer("resend", settings.resendDelay, "adaptive");
  return {
    ledger,
    dag,
    own,
    done,
    leader: done.round,
    ordered: done.ordered,
    queue: [],
    votes: new Certificates<Header>(byzantineQuorum(nodes), rules.voterOf),
    leaders: leaderOrder(context),
    round: Math.max(dag.top, ...own.keys()),
    headerDelayElapsed: false,
    sawLeader: false,
    before: -1,
    ready: [],
    spreading: new Map(),
    batches: new Set(disk?.batches),
    wanted: new Set(),
    executed: disk?.executed.slice() ?? [],
    unsent: [],
    unsentBytes: 0,
    unsaved: null,
    counts: { rounds: 0, headers: 0, leaders: 0, skipped: 0, checked: 0 },
  };
}
