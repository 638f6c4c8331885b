/** PBFT's normal case: pre-prepare, prepare, commit, execution, and checkpoints. */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { type Certificate, signed } from "../../parts/certificates.ts";
import { chargeSignatures } from "../ledger.ts";
import {
  type Batch,
  type Ctx,
  isPrimary,
  type PbftRecord,
  type PrePrepare,
  type Proposal,
  type Replica,
  slotOf,
} from "./state.ts";

/** Persists the view and the unsaved protocol state. Later sends wait until the record is durable. */
export function save(node: Replica, context: Ctx): void {
  const { view, isChanging, begun, stable, unsaved } = node;
  const record: PbftRecord = { view, isChanging, begun, stable, ...unsaved };
  context.persist(record);
  node.unsaved = { accepted: [], prepared: [], executed: null };
}

export function resetViewTimer(node: Replica, context: Ctx): void {
  if (node.ledger.waiting.size > 0) context.setTimer("view", context.settings.viewTimeout, "adaptive");
  else context.clearTimer("view");
}

/** Adds requests to the mempool, and starts the view timer if the mempool was empty. */
export function addToMempool(node: Replica, operations: readonly Operation[], context: Ctx): void {
  const wasIdle = node.ledger.waiting.size === 0;
  for (const operation of operations) node.ledger.addFromPeer(operation);
  if (wasIdle) resetViewTimer(node, context);
}

/** Fetches any of another node's pending requests that this node lacks. */
export function fetchMissing(node: Replica, pending: readonly Operation[], from: NodeId, context: Ctx): void {
  const missing = node.ledger.missing(pending);
  if (missing.length > 0) context.send(from, { kind: "fetch", missing });
}

export function propose(node: Replica, context: Ctx): void {
  const { inFlight, checkpointEvery, batchLimit } = context.settings;
  const ends = Math.min(slotOf(node.last) + inFlight, slotOf(node.stable?.of) + 2 * checkpointEvery);
  while (isPrimary(node) && !node.isChanging && node.next <= ends) {
    const writes = node.ledger.next(batchLimit, node.proposed);
    if (writes.length === 0) return;
    const slot = node.next++;
    const batches = Array.from({ length: context.isByzantine ? 2 : 1 }, (): Batch => {
      node.made++;
      return { slot, id: node.made * context.nodes + context.self + 1, writes };
    });
    const prepared = batches.map((batch) => prePrepare(node.view, batch, context));
    if (context.isByzantine) {
      equivocate(node, prepared, context);
      continue;
    }
    context.began("batchTime", batches[0].id);
    accept(node, prepared[0], context);
    chargeSignatures(context, 1);
    context.broadcast({ kind: "prePrepare", ...prepared[0] });
  }
}

export function prePrepare(view: number, batch: Batch, context: Ctx): PrePrepare {
  const proposal = { view, batch, commit: {} };
  return { proposal, vote: signed(proposal, context) };
}

/** Acts as a Byzantine primary. Each node receives one of the conflicting batches, both, or neither. */
function equivocate(node: Replica, prepared: readonly PrePrepare[], context: Ctx): void {
  for (const one of prepared) {
    accept(node, one, context);
    for (let to = 0; to < context.nodes; to++)
      if (to !== context.self && context.random.integer(3) > 0)
        context.send(to, { kind: "prePrepare", ...one });
  }
}

/** Accepts a pre-prepare. A backup also broadcasts its prepare message. */
export function accept(node: Replica, { proposal, vote }: PrePrepare, context: Ctx): void {
  const { batch } = proposal;
  node.accepted.set(batch.slot, proposal);
  node.unsaved.accepted.push(proposal);
  addToMempool(node, batch.writes, context);
  if (isPrimary(node) && batch.slot > slotOf(node.last))
    for (const write of batch.writes) node.proposed.add(write);
  node.prepares.add(vote);
  save(node, context);
  if (vote.by !== context.self) {
    chargeSignatures(context, 1, 1);
    const own = node.prepares.sign(proposal, context);
    node.prepares.add(own);
    context.broadcast({ kind: "prepare", vote: own });
  }
  if (context.isByzantine) sendCommit(node, proposal, context);
  advance(node, proposal, context);
}

function sendCommit(node: Replica, proposal: Proposal, context: Ctx): void {
  chargeSignatures(context, 1);
  const vote = node.commits.sign(proposal.commit, context);
  context.broadcast({ kind: "commit", proposal, vote });
  // The node's own vote counts at once, because replies and messages wait for the disk anyway. If it had to pass
  // the CPU's queue, a lagging node would verify one more vote per batch than the others, and never catch up.
  node.commits.add(vote);
  node.saving.add(proposal);
  context.send(context.self, { kind: "saved", proposal });
}

/**
 * Marks a proposal as prepared once it has a quorum of prepares, and as committed after a quorum of commits.
 */
export function advance(node: Replica, proposal: Proposal, context: Ctx): void {
  const { batch, view, commit } = proposal;
  if (node.accepted.get(batch.slot) !== proposal) return;
  const isNew = node.prepared.get(batch.slot)?.of !== proposal;
  const certificate = isNew && view === node.view && !node.isChanging ? node.prepares.get(proposal) : null;
  if (certificate !== null) {
    node.prepared.set(batch.slot, certificate);
    node.unsaved.prepared.push(certificate);
    save(node, context);
    sendCommit(node, proposal, context);
  }
  if (!node.commits.has(commit)) return;
  // Until its own vote is durable, a crash may undo this node's decision, which no one else has seen.
  if (!node.saving.has(proposal)) context.claim("batch", batch.slot, batch.id);
  if (batch.slot <= slotOf(node.last)) return;
  node.committed.set(batch.slot, batch);
  execute(node, context);
}

export function execute(node: Replica, context: Ctx): void {
  const before = node.last;
  for (let batch = node.committed.get(slotOf(node.last) + 1); batch;) {
    node.committed.delete(batch.slot);
    node.ledger.commit(batch.writes, context.settings.inFlight * context.settings.batchLimit, context);
    for (const { id } of batch.writes) node.proposed.take(id);
    node.last = batch;
    node.counts.batches++;
    context.ended("batchTime", batch.id);
    if (batch.slot % context.settings.checkpointEvery === 0) checkpoint(node, batch, context);
    batch = node.committed.get(batch.slot + 1);
  }
  if (node.last === before) return;
  node.hasRequestedSync = false;
  resetViewTimer(node, context);
  propose(node, context);
}

export function checkpoint(node: Replica, last: Batch, context: Ctx): void {
  node.unsaved.executed = { last, machine: node.ledger.machine.copy() };
  save(node, context);
  chargeSignatures(context, 1);
  const vote = node.checkpoints.sign(last, context);
  context.broadcast({ kind: "checkpoint", vote });
  context.send(context.self, { kind: "checkpoint", vote });
}

/**
 * Adopts a newer stable checkpoint and discards the log up to that checkpoint. Requests a state transfer if
 * this node is behind the checkpoint.
 */
export function adoptStableCheckpoint(
  node: Replica,
  stable: Certificate<Batch> | null,
  from: NodeId,
  context: Ctx,
): void {
  if (stable === null || stable.of.slot <= slotOf(node.stable?.of)) return;
  node.stable = stable;
  const { slot } = stable.of;
  for (const [at, { commit }] of node.accepted)
    if (at <= slot) {
      node.accepted.delete(at);
      node.commits.forget((of) => of === commit);
    }
  for (const at of node.prepared.keys()) if (at <= slot) node.prepared.delete(at);
  node.prepares.forget(({ batch }) => batch.slot <= slot);
  node.checkpoints.forget((batch) => batch.slot <= slot);
  if (slotOf(node.last) < slot && from !== context.self)
    context.send(from, { kind: "ask", done: slotOf(node.last), view: node.view, pending: [] });
}

/** Sends a lagging node a snapshot, the latest new-view message, or both. */
export function sendSync(node: Replica, to: NodeId, done: number, view: number, context: Ctx): void {
  const { last, ledger, begun } = node;
  const executed = last !== null && last.slot > done ? { last, machine: ledger.machine.copy() } : null;
  const isLater = begun !== null && begun.view > view;
  if (context.isByzantine || (executed === null && !isLater)) return;
  context.send(to, { kind: "state", executed, begun: isLater ? begun : null });
}

export function verifySignatures(node: Replica, signatures: number, context: Ctx): void {
  chargeSignatures(context, 0, signatures);
  node.counts.checked += signatures;
}
