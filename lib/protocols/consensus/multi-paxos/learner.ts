/**
 * The Multi-Paxos learner, which applies chosen slots in order and lets lagging nodes catch up (Lamport,
 * "Paxos Made Simple", 2001, §2.3 and §3).
 *
 * A node that needs dropped slots gets a snapshot instead (Chandra, Griesemer & Redstone, "Paxos Made Live",
 * PODC 2007, §5.5).
 */
import { SlidingLog } from "../../../core/collections/sliding-log.ts";
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { replierOf } from "../batching.ts";
import { withNewConfiguration } from "./rules.ts";
import type { Accept, Ctx, Learned, MultiPaxosNode, StateTransfer } from "./state.ts";
import { CAUGHT_UP, CHOSEN, fingerprint, RECONFIGURED, REPEATED, SNAPSHOT_INSTALLED } from "./state.ts";

/** Maximum number of slots in one catch-up reply. */
const MAX_CATCH_UP_SLOTS = 256;

function apply(node: MultiPaxosNode, operation: Operation, shouldReply: boolean, ctx: Ctx): void {
  const { machine } = node;
  if (operation.kind === "write" || shouldReply) ctx.execute(1);
  if (operation.kind === "read") {
    if (shouldReply) machine.answer(operation, replierOf(node, operation, ctx));
    return;
  }
  if (!ctx.rules.isRepeated(machine, operation)) {
    machine.applied.add(operation.id);
    machine.write(operation);
  } else {
    node.happened |= REPEATED;
    if (!machine.applied.has(operation.id)) return; // The session has expired, so the outcome is unknown.
  }
  if (shouldReply && (operation.call || ctx.settings.answerWhen === "applied"))
    machine.answer(operation, replierOf(node, operation, ctx));
}

/**
 * Applies the slots below `upTo`, which the leader of `ballot` reports as chosen. Stops at the first slot
 * whose chosen value this node does not have.
 */
export function applyUpTo(node: MultiPaxosNode, upTo: number, ballot: number, held: number, ctx: Ctx): void {
  while (node.chosen < upTo) {
    const accept = node.accepted.get(node.chosen);
    if (accept === undefined || !ctx.rules.isChosen(accept, ballot, held)) break;
    ctx.claim("chosen", accept.slot, fingerprint(accept));
    node.chosen++;
    const shouldReply = node.role === "leader";
    const { operations } = accept;
    for (let i = 0; i < operations.length; i++) apply(node, operations[i], shouldReply, ctx);
    if (accept.members === 0) continue;
    node.configs = withNewConfiguration(node.configs, accept, ctx.settings, ctx.rules);
    node.happened |= RECONFIGURED;
  }
}

/**
 * Drops the applied slots that every node has. If the `keep` setting is above 0, also drops slots beyond that
 * retention limit, even if some nodes lack them.
 */
export function compactLog(node: MultiPaxosNode, held: number, ctx: Ctx): void {
  if (held > node.held) node.held = held;
  const { keep } = ctx.settings;
  const { chosen } = node;
  const needed = keep === 0 ? node.held : Math.max(node.held, chosen - keep);
  node.accepted.dropBefore(needed < chosen ? needed : chosen);
}

/**
 * Sends node `to` a batch of chosen slots starting at `from`, or a snapshot if that slot has been dropped.
 */
export function sendCatchUp(node: MultiPaxosNode, from: number, to: NodeId, ctx: Ctx): void {
  const { accepted, chosen, machine, configs } = node;
  if (from < accepted.first && from < chosen) {
    ctx.send(to, { kind: "state", chosen, machine: machine.copy(), configs });
    return;
  }
  const entries: Accept[] = [];
  const upTo = Math.min(chosen, from + MAX_CATCH_UP_SLOTS);
  for (let slot = from; slot < upTo; slot++)
    entries.push({ ...(accepted.get(slot) as Accept), ballot: CHOSEN });
  if (entries.length > 0) ctx.send(to, { kind: "learned", entries, chosen });
}

export function handleCatchUp(node: MultiPaxosNode, m: Learned, from: NodeId, ctx: Ctx): void {
  // A leader needs no catch-up, because it fills the gaps in its log by proposing values for them.
  if (node.role === "leader") return;
  const before = node.chosen;
  for (const entry of m.entries) if (entry.slot >= node.accepted.first) node.accepted.set(entry.slot, entry);
  ctx.persist(m);
  applyUpTo(node, node.accepted.end, CHOSEN, 0, ctx);
  if (node.chosen === before) return;
  node.happened |= CAUGHT_UP;
  if (m.chosen > node.chosen) ctx.send(from, { kind: "learn", from: node.chosen });
}

export function installSnapshot(node: MultiPaxosNode, m: StateTransfer, ctx: Ctx): void {
  if (node.role === "leader" || m.chosen <= node.chosen) return;
  node.machine = m.machine.copy();
  node.configs = m.configs;
  node.chosen = m.chosen;
  if (node.accepted.end <= m.chosen) node.accepted = new SlidingLog<Accept>(m.chosen);
  else node.accepted.dropBefore(m.chosen);
  node.happened |= SNAPSHOT_INSTALLED;
  ctx.persist(m);
}
