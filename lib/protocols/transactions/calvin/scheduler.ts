/** Calvin's scheduler, one at every server: locks in the order of places, reads that are shared, and execution. */
import type { NodeId } from "../../../simulation/protocol.ts";
import { serverOf } from "../stores.ts";
import {
  type Active,
  type CalvinNode,
  type Ctx,
  enterExecuted,
  epochOf,
  isWhole,
  join,
  type Said,
  sequencerOf,
  type Transaction,
  UNREAD,
} from "./state.ts";

/** Takes in the epochs of which all nodes' requests are known. */
export function schedule(node: CalvinNode, ctx: Ctx): void {
  const { inputs, log } = node;
  const complete = ctx.rules.complete(inputs.map(({ epoch }) => epoch));
  if (complete <= node.scheduled) return;
  node.scheduled = complete;
  const next: Transaction[] = [];
  for (const { transactions } of inputs) {
    // They are in order, and mostly all are next.
    let end = transactions.length;
    while (end > 0 && epochOf(transactions[end - 1].place, ctx.nodes) > complete) end--;
    next.push(...transactions.splice(0, end));
  }
  next.sort((a, b) => ctx.rules.compare(a.place, b.place));
  // Some may have been executed before a crash.
  for (const transaction of next) if (!log.executed.has(transaction.place)) lock(node, transaction, ctx);
  for (const place of node.early.keys()) if (epochOf(place, ctx.nodes) <= complete) node.early.delete(place);
}

/** Asks for all locks at once. As everybody does so in one order, nobody waits in a circle. */
function lock(node: CalvinNode, { place, steps, writers }: Transaction, ctx: Ctx): void {
  const { locks, early } = node;
  const active: Active = {
    place,
    steps,
    writers,
    reads: early.get(place) ?? steps.map(() => UNREAD),
    locksLeft: 0,
    since: ctx.localTime(),
    patience: ctx.settings.patience,
  };
  node.active.set(place, active);
  for (const [kind, key] of steps) {
    const writes = kind === "w";
    if (serverOf(key, ctx.settings) !== ctx.self || !(writes || ctx.rules.locksReads())) continue;
    node.lockings++;
    if (locks.before(key, place, writes).length === 0) locks.take(key, place, writes);
    else {
      locks.wait(key, place, writes);
      active.locksLeft++;
      node.waits++;
    }
  }
  if (active.locksLeft === 0) proceed(node, [active], ctx);
}

/** Those that have all their locks read, and then those that this one's end lets go on. */
function proceed(node: CalvinNode, ready: Active[], ctx: Ctx): void {
  for (const active of ready) {
    read(node, active, ctx);
    ready.push(...execute(node, active, ctx));
  }
}

/** Reads what is here, for those who write; for the client's node where nobody does. */
function read(node: CalvinNode, active: Active, ctx: Ctx): void {
  const { place, steps, writers } = active;
  const { self, settings } = ctx;
  const reads = steps.map(([, key]) =>
    serverOf(key, settings) === self ? node.log.values.get(key) : UNREAD,
  );
  join(active.reads, reads);
  active.since = ctx.localTime();
  if (writers.length === 0) ctx.send(sequencerOf(place, ctx.nodes), { kind: "reads", place, reads });
  for (const other of writers) if (other !== self) ctx.send(other, { kind: "reads", place, reads });
}

/** Writes what is here once all reads are known, and gives the locks back; returns those that have all of theirs now. */
function execute(node: CalvinNode, active: Active, ctx: Ctx): Active[] {
  const { place, steps, writers, reads } = active;
  const isWriter = writers.includes(ctx.self);
  if (isWriter && !isWhole(reads)) return [];
  const own = steps.filter(([, key]) => serverOf(key, ctx.settings) === ctx.self);
  const writes: [number, number][] = [];
  for (const [kind, key, value] of own) if (kind === "w") writes.push([key, value as number]);
  const executed = { place, reads, writes };
  enterExecuted(node.log, executed);
  node.executed.push(executed);
  node.active.delete(place);
  const client = sequencerOf(place, ctx.nodes);
  // All that write know the outcome; the client's node, if it is one of them, has it nearest.
  if (isWriter && ctx.self === (writers.includes(client) ? client : writers[0]))
    ctx.send(client, { kind: "reads", place, reads });
  const ready: Active[] = [];
  for (const [, key] of own)
    for (const next of node.locks.release(key, place)) {
      const other = node.active.get(next) as Active;
      node.waited++;
      node.secondsWaited += ctx.localTime() - other.since;
      if (--other.locksLeft === 0) ready.push(other);
    }
  return ready;
}

/** What another server has read. */
export function share(node: CalvinNode, { place, reads }: Said<"reads">, ctx: Ctx): void {
  const active = node.active.get(place);
  if (active === undefined && epochOf(place, ctx.nodes) <= node.scheduled) return;
  const known = active?.reads ?? node.early.get(place) ?? reads.map(() => UNREAD);
  join(known, reads);
  if (active === undefined) node.early.set(place, known);
  else if (active.locksLeft === 0) proceed(node, execute(node, active, ctx), ctx);
}

/** Tells again what was read here, if it has been. */
export function ask(node: CalvinNode, { place }: Said<"ask">, from: NodeId, ctx: Ctx): void {
  const active = node.active.get(place);
  const reads = active?.locksLeft === 0 ? active.reads.slice() : node.log.executed.get(place);
  if (reads !== undefined) ctx.send(from, { kind: "reads", place, reads });
}
