/** PBFT's view change protocol. */
import { IdMap } from "../../../core/collections/id-map.ts";
import type { NodeId } from "../../../simulation/protocol.ts";
import { isSigned, signed, type Vote } from "../../parts/certificates.ts";
import { byzantineQuorum, chargeSignatures, maxFaulty } from "../ledger.ts";
import {
  accept,
  adoptStableCheckpoint,
  checkpoint,
  fetchMissing,
  prePrepare,
  propose,
  resetViewTimer,
  save,
  sendSync,
  verifySignatures,
} from "./order.ts";
import {
  type Ctx,
  isPrimary,
  type Message,
  type NewView,
  newViewState,
  primaryOf,
  type Replica,
  slotOf,
  type ViewChange,
} from "./state.ts";

/** Handles the view timer. The first timeout requests a catch-up, and the next starts a view change. */
export function onTimer(node: Replica, context: Ctx): void {
  if (node.ledger.waiting.size === 0) return;
  // Resend the checkpoint in case its votes were lost. Without a stable checkpoint, the window of usable
  // sequence numbers cannot advance.
  if (node.last !== null && node.last.slot > slotOf(node.stable?.of)) checkpoint(node, node.last, context);
  if (!node.hasRequestedSync && !node.isChanging) {
    node.hasRequestedSync = true;
    const done = slotOf(node.last);
    context.broadcast({ kind: "ask", done, view: node.view, pending: node.ledger.own });
    resetViewTimer(node, context);
    return;
  }
  // Repeat the view change for this view until a quorum has joined it.
  const wanted = [...node.changes.values()].filter(({ of }) => of.view === node.view).length;
  const isOver = !node.isChanging || wanted >= byzantineQuorum(context.nodes);
  startViewChange(node, isOver ? node.view + 1 : node.view, context);
}

/** Moves to `view` and broadcasts a view-change message with this node's prepared certificates. */
function startViewChange(node: Replica, view: number, context: Ctx): void {
  node.view = view;
  node.isChanging = true;
  save(node, context);
  chargeSignatures(context, 1);
  const hides = context.isByzantine && context.random.integer(2) === 0;
  const prepared = hides ? [] : context.rules.carried([...node.prepared.values()]);
  const vote = signed<ViewChange>({ view, stable: node.stable, prepared }, context);
  context.broadcast({ kind: "change", vote, done: slotOf(node.last), pending: node.ledger.own });
  node.changes.set(context.self, vote);
  resetViewTimer(node, context);
  trySendNewView(node, context);
}

function isValid(node: Replica, vote: Vote<ViewChange>): boolean {
  const { view, stable, prepared } = vote.of;
  return (
    isSigned(vote) &&
    (stable === null || node.checkpoints.holds(stable)) &&
    prepared.every((certificate) => certificate.of.view < view && node.prepares.holds(certificate))
  );
}

export function onViewChange(
  node: Replica,
  { vote, done, pending }: Extract<Message, { kind: "change" }>,
  from: NodeId,
  context: Ctx,
): void {
  verifySignatures(node, 1 + vote.of.prepared.length, context);
  fetchMissing(node, pending, from, context);
  if (!isValid(node, vote)) return;
  if (vote.of.view >= (node.changes.get(vote.by)?.of.view ?? 0)) node.changes.set(vote.by, vote);
  sendSync(node, from, done, vote.of.view - 1, context);
  const later = [...node.changes.values()].map(({ of }) => of.view).filter((view) => view > node.view);
  // Join once f + 1 nodes are in a later view, because at least one of them is correct.
  if (later.length > maxFaulty(context.nodes)) startViewChange(node, Math.min(...later), context);
  else trySendNewView(node, context);
}

/** At the new primary, starts the view once a quorum of view-change messages has arrived. */
function trySendNewView(node: Replica, context: Ctx): void {
  const { view, isChanging } = node;
  if (!isChanging || !isPrimary(node)) return;
  const changes = [...node.changes.values()].filter(({ of }) => of.view === view);
  if (changes.length < byzantineQuorum(context.nodes)) return;
  const proposals = newViewState(changes, context.rules).batches.map((batch) =>
    prePrepare(view, batch, context),
  );
  chargeSignatures(context, 1 + proposals.length);
  const message: NewView = { kind: "newView", view, changes, proposals };
  context.broadcast(message);
  enterView(node, message, context.self, context);
}

export function onNewView(node: Replica, message: NewView, from: NodeId, context: Ctx): void {
  const { view, changes, proposals } = message;
  if (view < node.view || (view === node.view && !node.isChanging)) return;
  verifySignatures(node, changes.length + proposals.length, context);
  const voters = new Set(
    changes.filter((vote) => vote.of.view === view && isValid(node, vote)).map(({ by }) => by),
  );
  if (voters.size < Math.max(changes.length, byzantineQuorum(context.nodes))) return;
  const { batches } = newViewState(changes, context.rules);
  const isRight = proposals.every(
    ({ proposal, vote }, i) =>
      (proposal.batch === batches[i] || (proposal.batch.id === 0 && batches[i]?.id === 0)) &&
      proposal.view === view &&
      isSigned(vote) &&
      vote.of === proposal &&
      vote.by === primaryOf(view, context.nodes),
  );
  if (isRight && proposals.length === batches.length) enterView(node, message, from, context);
}

function enterView(node: Replica, message: NewView, from: NodeId, context: Ctx): void {
  const { view, changes, proposals } = message;
  node.counts.views++;
  node.view = view;
  node.isChanging = false;
  node.begun = message;
  node.hasRequestedSync = false;
  node.proposed = new IdMap();
  const { stable } = newViewState(changes, context.rules);
  adoptStableCheckpoint(node, stable, from, context);
  node.next = Math.max(slotOf(stable?.of) + proposals.length, slotOf(node.last)) + 1;
  for (const one of proposals) accept(node, one, context);
  resetViewTimer(node, context);
  propose(node, context);
}
