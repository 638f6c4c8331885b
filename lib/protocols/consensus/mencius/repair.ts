/**
 * Mencius: messages that were lost are missed, asked for, and said again.
 *
 * Source: own; the paper has TCP do it (Mao, Junqueira & Marzullo, OSDI 2008, §2). Only what is surely or long missing is
 * repeated: values may be large, and whoever repeats what is under way keeps it there (`patience.ts`).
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

/** Slots told, or suggestions made, again at a time. */
const BATCH = 256;

/** Tells of some slots what is chosen there. */
export function sendChosen(node: MenciusNode, to: NodeId, slots: readonly number[], ctx: Ctx): void {
  const votes: Vote[] = [];
  for (const slot of slots) {
    const known = node.slots.get(slot);
    if (known?.ballot === CHOSEN) votes.push({ slot, ballot: CHOSEN, operation: known.operation });
  }
  if (votes.length > 0) ctx.send(to, { kind: "chosen", votes });
}

/** The slot after the last operation this server knows of and has not executed; `executed` when there is none. */
export function wantedUntil(node: MenciusNode): number {
  for (let slot = node.slots.end - 1; slot >= node.executed; slot--) {
    const known = node.slots.get(slot);
    if (known !== undefined && known.operation !== null) return slot + 1;
  }
  return Math.max(node.executed, ...node.executedAt);
}

/** All own slots before this one are settled. */
export function settledUntil(node: MenciusNode): number {
  let slot = Math.max(node.settled, firstOf(node, node.id, node.slots.first));
  while (slot < node.next && isSettled(node, slot)) slot += node.group;
  node.settled = slot;
  return slot;
}

/**
 * Own suggestions that nobody answers are made again, those of before the last beat; without word of what was skipped. Where
 * somebody has promised a higher ballot, who wanted to revoke them may have left it at that: then the owner settles them itself.
 */
export function remind(node: MenciusNode, ctx: Ctx): void {
  const { resends, nextThen } = node;
  node.nextThen = node.next;
  const from = settledUntil(node);
  if (!resends.look(from, node.next, ctx, ctx.settings.skipDelay)) return;
  if (node.isRefused) {
    node.isRefused = false;
    revoke(node, node.id, from, nextThen, ctx);
    return;
  }
  ctx.barrier();
  let left = BATCH;
  for (let slot = from; slot < nextThen && left > 0; slot += node.group) {
    const known = node.slots.get(slot);
    if (known === undefined || known.ballot !== 0 || known.operation === null) continue;
    ctx.broadcast({ kind: "suggest", slot, operation: known.operation, from: slot });
    left--;
  }
}

/**
 * A beat of the owner of the slot that this server waits for. If that one is settled there, word of it was lost; if the owner
 * does not know of later ones, word of those was, or is under way: then the next beat decides. Asks after 1, 2, 4 … beats.
 *
 * @returns for how many beats the slot has been waited for
 */
export function missAnything(node: MenciusNode, from: NodeId, m: Beat, ctx: Ctx): number {
  const { executed, group } = node;
  if (ownerOf(node, executed) !== from) return 0;
  if (node.missed !== executed) {
    node.missed = executed;
    node.waited = 0;
    node.misses = m.settled > executed ? 0 : -1;
  }
  const until = wantedUntil(node);
  if (until <= executed) return 0;
  node.waited++;
  if (m.settled <= executed && m.next > executed) return node.waited; // it has suggested something there
  const misses = ++node.misses;
  if (misses <= 0 || (misses & (misses - 1)) !== 0) return node.waited;
  const slots: number[] = [];
  for (let slot = executed; slot < m.settled && slots.length < BATCH; slot += group)
    if (!isSettled(node, slot)) slots.push(slot);
  ctx.send(from, { kind: "fetch", slots, until });
  return node.waited;
}
