/** Reliable FIFO messaging for mutual exclusion. Lost messages are resent when a node has waited too long. */
import type { NodeId } from "../../../simulation/protocol.ts";
import { isBusy, isDue } from "../../consensus/retransmission.ts";
import { linkTo } from "../ordered-links.ts";
import type { Algorithm, Ctx, MutexMessage, MutexNode, Token } from "./state.ts";

/**
 * Number of messages that a node receives on a link before it sends an explicit acknowledgment. This is
 * needed only if there is no reverse traffic to carry the acknowledgment.
 */
const ACK_INTERVAL = 1024;

/** Sends an algorithm's message reliably. A message to the node itself is free and is never lost. */
export function post(
  node: MutexNode,
  to: NodeId,
  kind: MutexMessage["kind"],
  stamp: number,
  ctx: Ctx,
  token: Token | null = null,
): void {
  if (to === node.self) {
    ctx.send(to, { kind, number: 0, taken: 0, stamp, token });
    return;
  }
  const link = linkTo(node.links, to);
  const letter: MutexMessage = { kind, number: link.kept.end, taken: link.taken, stamp, token };
  link.lastAck = link.taken;
  link.kept.append(letter);
  node.letters++;
  ctx.send(to, letter);
}

/** Sends a message reliably to all other nodes. */
export function postAll(node: MutexNode, kind: MutexMessage["kind"], stamp: number, ctx: Ctx): void {
  for (let to = 0; to < ctx.nodes; to++) if (to !== node.self) post(node, to, kind, stamp, ctx);
}

/** Delivers a message in FIFO order, followed by any buffered messages that it unblocks. */
export function deliver(
  node: MutexNode,
  letter: MutexMessage,
  from: NodeId,
  ctx: Ctx,
  algorithm: Algorithm,
): void {
  if (from === node.self) {
    algorithm.on[letter.kind]?.(node, letter, from, ctx);
    return;
  }
  const link = linkTo(node.links, from);
  link.kept.dropBefore(letter.taken);
  if (letter.number < link.taken) return; // Duplicate.
  if (!ctx.rules.isInOrder(letter.number - link.taken)) {
    link.early ??= new Map();
    link.early.set(letter.number, letter);
    return;
  }
  for (let next: MutexMessage | undefined = letter; next !== undefined; next = link.early?.get(link.taken)) {
    link.early?.delete(next.number);
    link.taken++;
    algorithm.on[next.kind]?.(node, next, from, ctx);
  }
  if (link.taken - link.lastAck >= ACK_INTERVAL) sendLinkStatus(node, from, "taken", ctx);
}

/** Sends a link's sequence numbers to the other end, as an acknowledgment or a retransmission request. */
function sendLinkStatus(
  { links }: MutexNode,
  to: NodeId,
  kind: "missing" | "taken",
  ctx: Ctx,
  alarm = 0,
): void {
  const link = linkTo(links, to);
  link.lastAck = link.taken;
  ctx.send(to, { kind, number: link.kept.end, taken: link.taken, stamp: alarm, token: null });
}

/**
 * Floods an alarm, a message that asks every node to retransmit its unacknowledged messages. All links must
 * be covered, because the lost message could be between any two nodes.
 *
 * Each node forwards an alarm once. The alarm's ID modulo the number of nodes gives the node that raised it.
 */
function floodAlarm(node: MutexNode, alarm: number, ctx: Ctx): void {
  const raisedBy = alarm % ctx.nodes;
  if ((node.heard.get(raisedBy) ?? -1) >= alarm) return;
  node.heard.set(raisedBy, alarm);
  for (let to = 0; to < ctx.nodes; to++)
    if (to !== node.self) sendLinkStatus(node, to, "missing", ctx, alarm);
}

/**
 * Handles an alarm, which reports a possibly lost message. Resends all messages that the alarm's sender has
 * not acknowledged, and forwards the alarm.
 */
export function missing(node: MutexNode, letter: MutexMessage, from: NodeId, ctx: Ctx): void {
  const { kept } = linkTo(node.links, from);
  kept.dropBefore(letter.taken);
  for (let number = kept.first; number < kept.end; number++) ctx.send(from, kept.get(number) as MutexMessage);
  floodAlarm(node, letter.stamp, ctx);
}

/**
 * Requests retransmission on all links if this node has waited too long to enter the critical section.
 * Repeated requests back off.
 */
export function checkTimeout(node: MutexNode, ctx: Ctx): void {
  const { rpcTimeout } = ctx.settings;
  if (node.phase !== "waiting") return;
  ctx.setTimer("look", rpcTimeout);
  if (isBusy(ctx.backlog(), rpcTimeout) || !isDue(++node.checks, 1)) return;
  node.alarms++;
  node.token ??= ctx.rules.replaceToken(ctx.nodes);
  floodAlarm(node, node.alarms * ctx.nodes + node.self, ctx);
}
