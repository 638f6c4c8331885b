/**
 * The timestamp oracle: one node that gives numbers in order, and, where transactions are to be serializable, says which may commit.
 *
 * Source: Peng & Dabek, OSDI 2010, §2.3, for numbers given out of a range that is written down before; Cahill, Röhm & Fekete, SIGMOD 2008,
 * §3, for what makes a snapshot's anomaly: a transaction that has read what another replaces, and replaced what a third has read. Here the
 * oracle keeps both marks, as every commit passes it.
 */
import type { NodeId } from "../../simulation/protocol.ts";
import { lastAttempt } from "./begin-again.ts";
import { type Ctx, type Known, type PercolatorNode, type Said, WINDOW } from "./percolator/state.ts";

/** Numbers that one record covers. */
const RANGE = 1e5;

function next(node: PercolatorNode, ctx: Ctx): number {
  node.clock++;
  if (node.clock > node.log.ceiling) {
    const upTo = node.clock + RANGE;
    node.log.ceiling = upTo;
    ctx.persist({ what: "ceiling", upTo });
    ctx.send(ctx.self, { kind: "reserved", upTo });
  } else if (node.clock > node.reserved) ctx.barrier();
  return node.clock;
}

/** The range is durable: from now on its numbers wait for no disk. */
export function reserved(node: PercolatorNode, { upTo }: Said<"reserved">): void {
  node.reserved = upTo;
}

export function begin(node: PercolatorNode, { attempt }: Said<"begin">, from: NodeId, ctx: Ctx): void {
  const start = ctx.rules.start(next(node, ctx));
  ctx.send(from, { kind: "begun", attempt, start, oldest: oldestBeside(node, attempt, start) });
}

/** The start of the oldest that may be under way. Whoever begins again has ended before; of whom nothing is heard it is taken for granted after a while. */
function oldestBeside({ active, clock }: PercolatorNode, attempt: number, start: number): number {
  active.delete(lastAttempt(attempt));
  // One that asks twice may go by the first answer.
  if (!active.has(attempt)) active.set(attempt, start);
  for (const [other, began] of active) {
    if (began > clock - WINDOW) return began;
    active.delete(other);
  }
  return start;
}

function knownAs(node: PercolatorNode, attempt: number): Known {
  const known = node.known.get(attempt) ?? { at: 0, readBefore: false, readOld: false };
  node.known.set(attempt, known);
  return known;
}

export function order(node: PercolatorNode, m: Said<"order">, from: NodeId, ctx: Ctx): void {
  const { attempt, start, readers, newer } = m;
  node.active.delete(attempt);
  const before = node.known.get(attempt);
  if (before !== undefined && before.at > 0) {
    ctx.send(from, { kind: "ordered", attempt, at: before.at });
    return;
  }
  if (ctx.settings.isolation === "serializable") {
    const own = knownAs(node, attempt);
    // Who had committed before this one began is not beside it.
    const beside = readers.map((other) => knownAs(node, other)).filter(({ at }) => at === 0 || at > start);
    const after = newer.map((other) => knownAs(node, other));
    const marked = {
      ...own,
      readBefore: own.readBefore || beside.length > 0,
      readOld: own.readOld || after.length > 0,
    };
    if (!isRemembered(node, m) || ctx.rules.isDangerous(marked, beside, after)) {
      ctx.send(from, { kind: "ordered", attempt, at: 0 });
      return;
    }
    for (const reader of beside) reader.readOld = true;
    for (const writer of after) writer.readBefore = true;
    Object.assign(own, marked);
  }
  const at = next(node, ctx);
  const known = knownAs(node, attempt);
  known.at = at;
  forget(node);
  ctx.send(from, { kind: "ordered", attempt, at });
}

/** Whether all that matters for it is still known: here since it began, and at the servers where it has read since it did. */
function isRemembered(node: PercolatorNode, { start, lives }: Said<"order">): boolean {
  let remembered = start > node.floor && start > node.clock - WINDOW;
  for (const [server, life] of lives) {
    const known = node.lives.get(server);
    if (known === undefined || life > known.life)
      node.lives.set(server, { life, since: known === undefined ? 0 : node.clock });
    else if (life < known.life) remembered = false;
    if (start <= (node.lives.get(server)?.since ?? 0)) remembered = false;
  }
  return remembered;
}

/** What ended long before all that may still commit began is of no use. */
function forget({ known, clock }: PercolatorNode): void {
  for (const [attempt, { at }] of known) {
    if (known.size <= 2 * WINDOW || (at > 0 && at > clock - 2 * WINDOW)) return;
    known.delete(attempt);
  }
}
