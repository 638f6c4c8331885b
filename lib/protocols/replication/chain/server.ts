/**
 * A server of a chain: what it does with updates and queries, and when the chain changes.
 *
 * A copy's history is a prefix of its predecessor's (the paper's Update Propagation Invariant, §3): so whoever becomes tail has all
 * that was answered, and whoever becomes head knows of every update that anybody after it does.
 */
import { SlidingLog } from "../../../core/sliding-log.ts";
import { ValueStore } from "../../../core/value-store.ts";
import { StateMachine } from "../../../semantics/state-machine.ts";
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { isBusy, Patience } from "../../consensus/patience.ts";
import { askAnew } from "./queries.ts";
import {
  type Chain,
  type ChainNode,
  type Copy,
  type Ctx,
  type DiskCopy,
  emptyCopy,
  NOBODY,
  placeIn,
  tailOf,
  type Update,
} from "./state.ts";

/** Of a copy that is still to come. */
const NOTHING = -1;

/**
 * A server's copy of a chain.
 *
 * @param disk what its disk has of it, and null for a server that starts for the first time
 */
export function newCopy(chain: Chain, self: NodeId, disk: DiskCopy | null): Copy {
  const log = new SlidingLog<Operation>(disk?.log.first ?? 1);
  const latest = new ValueStore();
  for (let seq = log.first; disk !== null && seq < disk.log.end; seq++) {
    const operation = disk.log.get(seq) as Operation;
    log.append(operation);
    latest.set(operation.key, seq);
  }
  const last = log.end - 1;
  return {
    chain,
    log,
    latest,
    last,
    ...placeIn(chain, self),
    life: disk?.life ?? 0,
    machine: disk?.machine.copy() ?? new StateMachine(true),
    stored: last,
    acked: log.first - 1,
    settled: log.first - 1,
    linked: disk === null,
    // The master may have been told that whoever joins has all: nothing is answered without it any more.
    // How much that is it must say first.
    waitsFrom: disk === null ? NOTHING : Number.POSITIVE_INFINITY,
    missing: NOTHING,
    patience: new Patience(2),
  };
}

/** Asks the successor what it has. */
export function sync(copy: Copy, ctx: Ctx): void {
  if (copy.next === NOBODY) return;
  ctx.barrier();
  ctx.send(copy.next, { kind: "sync", chain: copy.chain, sent: copy.last });
}

/** Goes by what the master has ordered. */
export function adopt(node: ChainNode, chain: Chain, ctx: Ctx): void {
  const before = node.chains[chain.id];
  if (chain.epoch <= before.epoch) return;
  node.chains[chain.id] = chain;
  const { members, joining } = chain;
  const belongs = members.includes(ctx.self) || joining === ctx.self;
  // Who was removed may know of updates that nobody else does: it begins anew.
  const anew = belongs && (joining === ctx.self ? before.joining !== ctx.self : !node.copies.has(chain.id));
  ctx.rules.keep({ kind: "chains", chains: [chain], anew }, ctx);
  if (anew) node.copies.set(chain.id, newCopy(chain, ctx.self, emptyCopy(chain.epoch)));
  const copy = node.copies.get(chain.id);
  if (!belongs) node.copies.delete(chain.id);
  else if (copy !== undefined) {
    if (!copy.isTail && tailOf(chain) === ctx.self) node.takenOver++;
    Object.assign(
      copy,
      { chain, linked: false, waitsFrom: NOTHING, missing: NOTHING },
      placeIn(chain, ctx.self),
    );
    sync(copy, ctx);
    ctx.barrier();
    tellStored(copy, ctx);
  }
  askAnew(node, chain, ctx);
}

/** The own copy of a chain, if whoever speaks of it and this server mean the same one. */
export function copyOf(node: ChainNode, chain: Chain, ctx: Ctx): Copy | null {
  adopt(node, chain, ctx);
  const copy = node.copies.get(chain.id);
  return copy !== undefined && ctx.rules.isCurrent(copy.chain, chain) ? copy : null;
}

/** Applies the next update, writes it down and passes it on as it came. */
function apply(_node: ChainNode, copy: Copy, update: Update, ctx: Ctx): void {
  const { seq, operation } = update;
  copy.last = seq;
  copy.machine.writeOnce(operation);
  copy.log.append(operation);
  copy.latest.set(operation.key, seq);
  ctx.rules.keep(update, ctx);
  if (copy.linked && copy.next !== NOBODY) ctx.send(copy.next, update);
  if (copy.isTail || copy.next === NOBODY) tellStored(copy, ctx);
}

/** Tells itself, once all that it has applied by now is durable. */
function tellStored({ chain, life, last }: Copy, ctx: Ctx): void {
  ctx.send(ctx.self, { kind: "stored", id: chain.id, life, seq: last });
}

/** What is settled by now is answered, if this is the tail, and told to the predecessor. */
export function settle(node: ChainNode, copy: Copy, ctx: Ctx): void {
  const { chain, log, isTail, previous } = copy;
  const upTo = ctx.rules.settled(copy);
  if (upTo > copy.settled) {
    for (let seq = copy.settled + 1; isTail && seq <= upTo; seq++) {
      const operation = log.get(seq);
      if (operation === undefined) continue;
      // One name for all chains: its slots tell them apart.
      ctx.claim("update", seq * node.chains.length + chain.id, operation.id);
      ctx.reply(operation, operation.id);
    }
    copy.settled = upTo;
    if (previous !== NOBODY) ctx.send(previous, { kind: "ack", chain, settled: upTo });
  }
  log.dropBefore(1 + (copy.next === NOBODY ? copy.settled : copy.acked));
}

/** The successor has told up to where all is settled after it. */
export function acknowledged(node: ChainNode, copy: Copy, settled: number, ctx: Ctx): void {
  if (settled > copy.acked) copy.acked = settled;
  settle(node, copy, ctx);
  tellCaughtUp(node, copy, ctx);
}

/** Tells the master, until it has made a tail of whoever joins. */
export function tellCaughtUp(_node: ChainNode, copy: Copy, ctx: Ctx): void {
  const { chain } = copy;
  if (chain.joining === NOBODY || !copy.isTail || !ctx.rules.hasCaughtUp(copy)) return;
  ctx.send(ctx.nodes - 1, { kind: "caughtUp", chain });
}

/** The successor has told what it has: it gets the rest, or all where the rest is not kept. */
export function resend(copy: Copy, last: number, sent: number, ctx: Ctx): void {
  const { chain, log, next } = copy;
  const isKept = last + 1 >= log.first;
  // A member has all that it has acknowledged: it said so before.
  if (next === NOBODY || (!isKept && chain.joining !== next)) return;
  // It is slow, and nothing is lost.
  if (copy.linked && last >= sent) return;
  copy.linked = isKept;
  ctx.barrier();
  if (!isKept) {
    ctx.send(next, { kind: "snapshot", chain, last: copy.last, machine: copy.machine.copy() });
    return;
  }
  if (chain.joining === next && (copy.waitsFrom < 0 || copy.waitsFrom > copy.last))
    copy.waitsFrom = copy.last;
  const first = copy.settled + 1;
  for (let seq = last + 1; seq <= copy.last; seq++)
    ctx.send(next, { kind: "update", chain, seq, operation: log.get(seq) as Operation, first });
}

/** A client's update at the head. */
export function update(node: ChainNode, copy: Copy, operation: Operation, ctx: Ctx): void {
  // What is asked for again is done once.
  if (!copy.machine.applied.mayHave(operation.id))
    apply(
      node,
      copy,
      { kind: "update", chain: copy.chain, seq: copy.last + 1, operation, first: copy.settled + 1 },
      ctx,
    );
  // One that is under way is answered by the tail.
  else if (!isUnderWay(copy, operation)) ctx.reply(operation, operation.id);
}

/** Whether an update that this server has applied is not settled yet. */
function isUnderWay({ latest, log, settled }: Copy, { id, key }: Operation): boolean {
  for (let seq = settled + 1, last = latest.get(key); seq <= last; seq++)
    if (log.get(seq)?.id === id) return true;
  return false;
}

/** An update from the predecessor: the next one, one that is here already, or one before which some are missing. */
export function follow(node: ChainNode, copy: Copy, update: Update, from: NodeId, ctx: Ctx): void {
  const { chain, last } = copy;
  const { seq } = update;
  if (seq === last + 1) apply(node, copy, update, ctx);
  else if (seq <= last) ctx.send(from, { kind: "ack", chain, settled: copy.settled });
  else if (copy.missing !== last) {
    copy.missing = last;
    ctx.barrier();
    ctx.send(from, { kind: "has", chain, last, sent: seq });
  }
}

/** All of a chain at once. */
export function install(node: ChainNode, copy: Copy, last: number, machine: StateMachine, ctx: Ctx): void {
  const { chain, life } = copy;
  if (last > copy.last) {
    copy.machine = machine.copy();
    copy.log = new SlidingLog(last + 1);
    copy.latest = new ValueStore();
    Object.assign(copy, { last, stored: last, acked: last, settled: last });
    ctx.rules.keep({ kind: "copied", chain, life, last, machine }, ctx);
    node.joins++;
  } else ctx.barrier();
  ctx.send(copy.previous, { kind: "has", chain, last: copy.last, sent: last });
}

/** Looks whether updates get on; where they do not, the successor is asked what it has. */
export function look(node: ChainNode, ctx: Ctx): void {
  const [backlog, interval] = [ctx.backlog(), ctx.settings.heartbeatInterval];
  for (const copy of node.copies.values()) {
    copy.missing = NOTHING;
    if (copy.next === NOBODY) continue;
    const { acked, last, patience, linked } = copy;
    if (patience.look(acked + 1, last + 1, ctx, interval) || (!linked && !isBusy(backlog, interval)))
      sync(copy, ctx);
    tellCaughtUp(node, copy, ctx);
  }
}
