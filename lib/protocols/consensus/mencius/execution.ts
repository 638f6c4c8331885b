/**
 * Mencius suggestions, skips, and execution (Mao, Junqueira & Marzullo, OSDI 2008: §4.3 for Rules 1,
 * 2, and 4, and §4.4 for piggybacked skips).
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { acknowledgeWrites, isPlainWrite, type KeyAccess, keyAccesses, operationsOf } from "../commands.ts";
import { broadcastWithCommits, deferCommit, piggybacks, repeatsValue } from "../commit-messages.ts";
import {
  CHOSEN,
  type Ctx,
  firstOf,
  isSettled,
  type MenciusNode,
  ownerOf,
  reservedAhead,
  SKIPPED,
  slotAt,
  writeBytes,
} from "./state.ts";

/**
 * Proposes ("suggests") an operation in this server's next slot (Rule 1). If the server has reserved the slot
 * in advance, it sends the suggestion while its own disk write is still in progress. The server's own vote
 * counts once that write is durable.
 */
export function suggest(node: MenciusNode, operation: Operation, ctx: Ctx): void {
  const slot = node.next;
  const from = node.skippedFrom;
  node.next = slot + node.group;
  node.skippedFrom = node.next;
  const own = slotAt(node, slot);
  own.ballot = 0;
  own.operation = operation;
  own.suggestion = operation;
  const suggestion = { kind: "suggest", slot, operation, from } as const;
  const isReserved = slot < node.reserved;
  if (isReserved) broadcastWithCommits(node.unannounced, suggestion, ctx);
  ctx.rules.saveSuggestion(node, slot, ctx);
  if (!isReserved) broadcastWithCommits(node.unannounced, suggestion, ctx);
  ctx.send(node.id, { kind: "accepted", slot, from: node.next, next: node.next });
}

/**
 * Extends the range of slots that this server has reserved, now that `next` is durable. The server may send a
 * suggestion for a reserved slot before writing the suggestion to disk.
 */
export function reserve(node: MenciusNode, next: number, ctx: Ctx): void {
  const reserved = next + reservedAhead(ctx.settings);
  if (reserved > node.reserved) node.reserved = reserved;
}

/**
 * Reserves more slots before this server's reserved range runs out. The range is used up quickly when the
 * server skips many slots.
 */
export function maybeExtendReservation(node: MenciusNode, ctx: Ctx): void {
  if (node.next - node.savingNext < reservedAhead(ctx.settings) / 4 || ctx.settings.writeFirst) return;
  node.savingNext = node.next;
  ctx.send(node.id, { kind: "saved", next: node.next });
}

/**
 * Marks `owner`'s slots from `from` up to `next` as skipped. A skip is chosen immediately, because other
 * servers can propose only no-ops in those slots.
 */
export function recordSkips(node: MenciusNode, owner: NodeId, from: number, next: number, ctx: Ctx): void {
  const { notedFrom, notedTo } = node;
  let begin = ctx.rules.skipsBegin(node, owner, from);
  if (begin >= notedFrom[owner] && begin <= notedTo[owner]) {
    if (next <= notedTo[owner]) return;
    begin = notedTo[owner];
  } else notedFrom[owner] = begin;
  notedTo[owner] = next;
  for (let slot = firstOf(node, owner, Math.max(begin, node.slots.first)); slot < next; slot += node.group) {
    if (isSettled(node, slot)) continue;
    node.slots.set(slot, SKIPPED);
    ctx.claim("chosen", slot, 0);
  }
}

/**
 * Records the value chosen for a slot. Returns true if the value differs from this server's vote and must
 * therefore be persisted.
 */
export function choose(node: MenciusNode, slot: number, operation: Operation | null, ctx: Ctx): boolean {
  if (isSettled(node, slot)) return false;
  const known = slotAt(node, slot);
  const { suggestion } = known;
  const differs = known.ballot < 0 ? operation !== null : known.operation?.id !== operation?.id;
  ctx.claim("chosen", slot, operation === null ? 0 : operation.id + 1);
  known.ballot = CHOSEN;
  known.operation = operation;
  known.suggestion = null;
  if (ownerOf(node, slot) === node.id) {
    if (slot >= node.next) ctx.rules.passRevoked(node, slot + 1);
    if (suggestion !== null && operation === null) node.toSuggestAgain.push(suggestion);
    else if (operation !== null) ctx.rules.whenChosen(node, operation, ctx);
  }
  return differs;
}

function executeCommand(node: MenciusNode, slot: number, command: Operation, ctx: Ctx): void {
  const isOwn = ownerOf(node, slot) === node.id;
  for (const operation of operationsOf(command)) {
    node.operations++;
    if (operation.kind === "write" || isOwn) ctx.execute(1);
    if (operation.kind === "write") ctx.rules.apply(node, operation);
    if (!isOwn) continue;
    node.suggestedIds.delete(operation.id);
    if (ctx.settings.answerWhen === "applied" || !isPlainWrite(operation))
      node.machine.answer(operation, ctx);
  }
}

/**
 * Acknowledges the plain writes in this server's chosen slots, up to the first slot whose suggestion is unknown.
 * That slot could still get a request that is sent after the acknowledgment, and would order it first.
 */
function acknowledgeChosen(node: MenciusNode, ctx: Ctx): void {
  for (; node.acknowledged < node.slots.end; node.acknowledged++) {
    const slot = node.slots.get(node.acknowledged);
    const isOwn = ownerOf(node, node.acknowledged) === node.id;
    if (slot === undefined || (slot.ballot !== CHOSEN && (isOwn || slot.operation === null))) return;
    if (isOwn) acknowledgeWrites(slot.operation, ctx);
  }
}

/** Records that the suggestions in these slots are chosen. */
export function learn(node: MenciusNode, slots: readonly number[], ctx: Ctx): void {
  for (const slot of slots) {
    const known = node.slots.get(slot);
    // If the suggestion was lost, this server will fetch the value once the slot blocks execution.
    if (known !== undefined && known.ballot >= 0) choose(node, slot, known.operation, ctx);
  }
}

/** Tells the other servers that this server's suggestion is chosen. */
export function announce(node: MenciusNode, slot: number, operation: Operation | null, ctx: Ctx): void {
  if (!piggybacks(ctx.settings))
    ctx.broadcast({
      kind: "learn",
      slot,
      valueBytes: repeatsValue(ctx.settings) ? writeBytes(operation) : 0,
    });
  else
    for (let peer = 0; peer < node.group; peer++)
      if (peer !== node.id) deferCommit(node.unannounced, peer, slot);
}

/**
 * Executes the chosen commands that commute with all undecided slots before them (§4.4). Such a slot can only
 * get its owner's suggestion or a no-op. Like the EPaxos authors' code, this stops at the first conflict and
 * at the first slot whose suggestion is unknown.
 */
function executeOutOfOrder(node: MenciusNode, ctx: Ctx): void {
  const undecided = new Map<number, KeyAccess["kind"]>();
  const conflicts = ({ key, kind }: KeyAccess): boolean =>
    kind === "write" ? undecided.has(key) : undecided.get(key) === "write";
  for (let at = node.executed; at < node.slots.end; at++) {
    const slot = node.slots.get(at);
    if (slot === undefined || (slot.operation === null && slot.ballot !== CHOSEN)) return;
    if (slot.operation === null || node.executedEarly.has(at)) continue;
    const accesses = keyAccesses(slot.operation);
    if (accesses.some(conflicts)) return;
    if (slot.ballot === CHOSEN) {
      node.executedEarly.add(at);
      executeCommand(node, at, slot.operation, ctx);
      continue;
    }
    // The EPaxos authors' code keeps its conflict table between scans, so a passed slot conflicts with itself.
    if (ctx.settings.execution === "pass-once" && at <= node.lastPassed) return;
    node.lastPassed = at;
    for (const { key, kind } of accesses) undecided.set(key, kind);
  }
}

/**
 * Executes all ready slots in order and replies to local clients. Then suggests again any operations whose
 * slots were revoked (Rule 4).
 */
export function executeReady(node: MenciusNode, ctx: Ctx): void {
  const { slots } = node;
  if (ctx.settings.answerWhen === "chosen") acknowledgeChosen(node, ctx);
  while (node.executed < slots.end) {
    const slot = slots.get(node.executed);
    if (!ctx.rules.isReady(slot)) break;
    const hasExecuted = node.executedEarly.size > 0 && node.executedEarly.delete(node.executed);
    if (slot !== undefined && slot.operation !== null && !hasExecuted)
      executeCommand(node, node.executed, slot.operation, ctx);
    node.executed++;
  }
  if (ctx.settings.execution !== "in-order") executeOutOfOrder(node, ctx);
  if (node.toSuggestAgain.length === 0) return;
  const again = node.toSuggestAgain;
  node.toSuggestAgain = [];
  node.suggestedAgain += again.length;
  for (const operation of again) suggest(node, operation, ctx);
}
