/** How the nodes of a mutual exclusion talk: in order, and asking for what was lost once somebody waits for long. */
import type { NodeId } from "../../../simulation/protocol.ts";
import { isBusy, isDue } from "../../consensus/patience.ts";
import { forget, linkTo } from "../ordered-links.ts";
import type { Algorithm, Ctx, Letter, MutexNode, Token } from "./state.ts";

/** Messages taken after which the other end is told so, where nothing else goes back. */
const TELL_AFTER = 1024;

/** Sends a message of an algorithm; one to itself costs nothing and is not lost. */
export function post(
  node: MutexNode,
  to: NodeId,
  kind: Letter["kind"],
  stamp: number,
  ctx: Ctx,
  token: Token | null = null,
): void {
  if (to === node.self) {
    ctx.send(to, { kind, number: 0, taken: 0, stamp, token });
    return;
  }
  const link = linkTo(node.links, to);
  const letter: Letter = { kind, number: link.sent++, taken: link.taken, stamp, token };
  link.told = link.taken;
  link.kept.push(letter);
  node.letters++;
  ctx.send(to, letter);
}

/** The same to all others. */
export function postAll(node: MutexNode, kind: Letter["kind"], stamp: number, ctx: Ctx): void {
  for (let to = 0; to < ctx.nodes; to++) if (to !== node.self) post(node, to, kind, stamp, ctx);
}

/** A message has come: it and what has waited for it are handled, in order. */
export function take(node: MutexNode, letter: Letter, from: NodeId, ctx: Ctx, algorithm: Algorithm): void {
  if (from === node.self) {
    algorithm.on[letter.kind]?.(node, letter, from, ctx);
    return;
  }
  const link = linkTo(node.links, from);
  forget(link, letter.taken);
  if (letter.number < link.taken) return; // it has come before
  if (!ctx.rules.isInOrder(letter.number - link.taken)) {
    link.early.set(letter.number, letter);
    return;
  }
  for (let next: Letter | undefined = letter; next !== undefined; next = link.early.get(link.taken)) {
    if (link.early.size > 0) link.early.delete(next.number);
    link.taken++;
    algorithm.on[next.kind]?.(node, next, from, ctx);
  }
  if (link.taken - link.told >= TELL_AFTER) tell(node, from, "taken", ctx);
}

/** Tells the other end of a link how far both are. */
function tell({ links }: MutexNode, to: NodeId, kind: "missing" | "taken", ctx: Ctx, alarm = 0): void {
  const link = linkTo(links, to);
  link.told = link.taken;
  ctx.send(to, { kind, number: link.sent, taken: link.taken, stamp: alarm, token: null });
}

/**
 * What was lost may be between any two nodes, so everybody asks everybody, once for each alarm. Alarms are numbered by whoever
 * raises them: the remainder by the number of nodes is who.
 */
function spread(node: MutexNode, alarm: number, ctx: Ctx): void {
  const raisedBy = alarm % ctx.nodes;
  if ((node.heard.get(raisedBy) ?? -1) >= alarm) return;
  node.heard.set(raisedBy, alarm);
  for (let to = 0; to < ctx.nodes; to++) if (to !== node.self) tell(node, to, "missing", ctx, alarm);
}

/** Somebody waits for long: what has not come is sent again. */
export function missing(node: MutexNode, letter: Letter, from: NodeId, ctx: Ctx): void {
  const { kept } = linkTo(node.links, from);
  forget(linkTo(node.links, from), letter.taken);
  for (const lost of kept) ctx.send(from, lost);
  spread(node, letter.stamp, ctx);
}

/** Looks whether the node has waited to enter for long. */
export function look(node: MutexNode, ctx: Ctx): void {
  const { patience } = ctx.settings;
  if (node.phase !== "waiting") return;
  ctx.setTimer("look", patience);
  if (isBusy(ctx.backlog(), patience) || !isDue(++node.looks, 1)) return;
  node.alarms++;
  node.token ??= ctx.rules.replaceToken(ctx.nodes);
  spread(node, node.alarms * ctx.nodes + node.self, ctx);
}
