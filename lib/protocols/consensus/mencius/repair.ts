/**
 * Loss detection and retransmission for Mencius. This design is Protolab's own, because the paper relies on
 * TCP (Mao, Junqueira & Marzullo, OSDI 2008, §2).
 *
 * A message is resent only when it is certainly lost or long overdue. Values can be large, so resending one
 * that is merely delayed would add to the congestion (see `retransmission.ts`).
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import { revoke } from "./revocation.ts";
import {
  type Beat,
  CHOSEN,
  type Ctx,
  firstOf,
  isSettled,
  type MenciusNode,
  ownerOf,
  type Vote,
} from "./state.ts";

/** Maximum number of slots fetched, or suggestions retransmitted, at once. */
const MAX_BATCH = 256;

/** Sends the values of those `slots` that are known to be chosen. */
export function sendChosen(node: MenciusNode, to: NodeId, slots: readonly number[], ctx: Ctx): void {
  const votes: Vote[] = [];
  for (const slot of slots) {
    const known = node.slots.get(slot);
    if (known?.ballot === CHOSEN) votes.push({ slot, ballot: CHOSEN, operation: known.operation });
  }
  if (votes.length > 0) ctx.send(to, { kind: "chosen", votes });
}

/**
 * Returns the slot up to which this server needs to execute the log. Normally, that is the slot after the
 * server's last unexecuted operation. If the server knows of no such operation, returns the furthest point
 * that any server has executed.
 */
export function wantedUntil(node: MenciusNode): number {
  for (let slot = node.slots.end - 1; slot >= node.executed; slot--) {
    const known = node.slots.get(slot);
    if (known !== undefined && known.operation !== null) return slot + 1;
  }
  return Math.max(node.executed, ...node.executedAt);
}

/** Returns the first undecided slot among the slots that this server owns. */
export function settledUntil(node: MenciusNode): number {
  let slot = Math.max(node.settled, firstOf(node, node.id, node.slots.first));
  while (slot < node.next && isSettled(node, slot)) slot += node.group;
  node.settled = slot;
  return slot;
}

/**
 * Retransmits the suggestions that this server made before the previous heartbeat and that are still
 * undecided. The retransmissions do not announce skipped slots.
 *
 * If a suggestion was rejected, a peer may have started to revoke its slot and then given up. In that case,
 * this server revokes its own open slots.
 */
export function retransmitSuggestions(node: MenciusNode, ctx: Ctx): void {
  const { resends, nextAtLastBeat } = node;
  node.nextAtLastBeat = node.next;
  const from = settledUntil(node);
  if (!resends.look(from, node.next, ctx, ctx.settings.skipDelay)) return;
  if (node.mustRevokeOwnSlots) {
    node.mustRevokeOwnSlots = false;
    revoke(node, node.id, from, nextAtLastBeat, ctx);
    return;
  }
  ctx.barrier();
  let left = MAX_BATCH;
  for (let slot = from; slot < nextAtLastBeat && left > 0; slot += node.group) {
    const known = node.slots.get(slot);
    if (known === undefined || known.ballot !== 0 || known.operation === null) continue;
    ctx.broadcast({ kind: "suggest", slot, operation: known.operation, from: slot });
    left--;
  }
}

/**
 * Fetches the slot that blocks execution, if a heartbeat from the slot's owner suggests that a message was
 * lost.
 *
 * If the owner has decided the slot, its notification was lost. If the owner has not reached the slot, it has
 * not seen the suggestions for later slots. Those may still be in flight, so this server waits for one more
 * heartbeat. Repeated fetches back off exponentially (1, 2, 4, … heartbeats).
 *
 * @returns the number of heartbeats for which the slot has blocked execution
 */
export function fetchMissing(node: MenciusNode, from: NodeId, m: Beat, ctx: Ctx): number {
  const { executed, group } = node;
  if (ownerOf(node, executed) !== from) return 0;
  if (node.blockingSlot !== executed) {
    node.blockingSlot = executed;
    node.waited = 0;
    node.misses = m.settled > executed ? 0 : -1;
  }
  const until = wantedUntil(node);
  if (until <= executed) return 0;
  node.waited++;
  // The owner's suggestion for this slot is still in progress.
  if (m.settled <= executed && m.next > executed) return node.waited;
  const misses = ++node.misses;
  if (misses <= 0 || (misses & (misses - 1)) !== 0) return node.waited;
  const slots: number[] = [];
  for (let slot = executed; slot < m.settled && slots.length < MAX_BATCH; slot += group)
    if (!isSettled(node, slot)) slots.push(slot);
  ctx.send(from, { kind: "fetch", slots, until });
  return node.waited;
}
