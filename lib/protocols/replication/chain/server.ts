/**
 * Update propagation and reconfiguration at a chain server.
 *
 * Each server's history is a prefix of its predecessor's (the Update Propagation Invariant, §3 of the paper).
 * A new tail therefore has every acknowledged update, and a new head has every update that any later server
 * has.
 */
import { SlidingLog } from "../../../core/collections/sliding-log.ts";
import { ValueStore } from "../../../core/collections/value-store.ts";
import { StateMachine } from "../../../semantics/state-machine.ts";
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { commandOf, operationsOf } from "../../consensus/commands.ts";
import { isBusy, RetransmitTimer } from "../../consensus/retransmission.ts";
import { rerouteReads } from "./queries.ts";
import {
  type Chain,
  type ChainNode,
  type Copy,
  type Ctx,
  type DiskCopy,
  emptyCopy,
  NO_NODE,
  positionIn,
  tailOf,
  type Update,
} from "./state.ts";

/** Marks a sequence number as unset. */
const UNSET = -1;

/**
 * Creates a server's replica of a chain.
 * @param disk the replica's durable state, or null if the server is starting for the first time
 */
export function newCopy(chain: Chain, self: NodeId, disk: DiskCopy | null): Copy {
  const log = new SlidingLog<Operation>(disk?.log.first ?? 1);
  const latest = new ValueStore();
  for (let seq = log.first; disk !== null && seq < disk.log.end; seq++) {
    const operation = disk.log.get(seq) as Operation;
    log.append(operation);
    for (const { key } of operationsOf(operation)) latest.set(key, seq);
  }
  const last = log.end - 1;
  return {
    chain,
    log,
    latest,
    last,
    ...positionIn(chain, self),
    life: disk?.life ?? 0,
    machine: disk?.machine.copy() ?? new StateMachine(true),
    stored: last,
    acked: log.first - 1,
    settled: log.first - 1,
    linked: disk === null,
    // Before the crash, this server may have reported to the master that a joining server had caught up.
    // After a restart, it must sync with that server before committing anything more.
    waitsFrom: disk === null ? UNSET : Number.POSITIVE_INFINITY,
    missing: UNSET,
    patience: new RetransmitTimer(2),
  };
}

/** Sends the successor a request for the sequence number of the last update that the successor has. */
export function sync(copy: Copy, ctx: Ctx): void {
  if (copy.next === NO_NODE) return;
  ctx.barrier();
  ctx.send(copy.next, { kind: "sync", chain: copy.chain, sent: copy.last });
}

/** Adopts a chain configuration from the master, unless it is stale. */
export function adopt(node: ChainNode, chain: Chain, ctx: Ctx): void {
  const before = node.chains[chain.id];
  if (chain.epoch <= before.epoch) return;
  node.chains[chain.id] = chain;
  const { members, joining } = chain;
  const belongs = members.includes(ctx.self) || joining === ctx.self;
  // A server that was removed may hold updates that no other server has, so it must rejoin with empty state.
  const anew = belongs && (joining === ctx.self ? before.joining !== ctx.self : !node.copies.has(chain.id));
  ctx.rules.keep({ kind: "chains", chains: [chain], anew }, ctx);
  if (anew) node.copies.set(chain.id, newCopy(chain, ctx.self, emptyCopy(chain.epoch)));
  const copy = node.copies.get(chain.id);
  if (!belongs) node.copies.delete(chain.id);
  else if (copy !== undefined) {
    if (!copy.isTail && tailOf(chain) === ctx.self) node.takenOver++;
    Object.assign(
      copy,
      { chain, linked: false, waitsFrom: UNSET, missing: UNSET },
      positionIn(chain, ctx.self),
    );
    sync(copy, ctx);
    ctx.barrier();
    notifyWhenDurable(copy, ctx);
  }
  rerouteReads(node, chain, ctx);
}

/**
 * Adopts the configuration `chain` if it is newer than this server's, and returns this server's replica of
 * the chain's data. Returns null if the server has no replica or the configuration is stale.
 */
export function copyOf(node: ChainNode, chain: Chain, ctx: Ctx): Copy | null {
  adopt(node, chain, ctx);
  const copy = node.copies.get(chain.id);
  return copy !== undefined && ctx.rules.isCurrent(copy.chain, chain) ? copy : null;
}

/** Applies the next update, persists it, and forwards it to the successor. */
function apply(_node: ChainNode, copy: Copy, update: Update, ctx: Ctx): void {
  const { seq, operation } = update;
  copy.last = seq;
  copy.log.append(operation);
  for (const write of operationsOf(operation)) {
    ctx.execute(1);
    copy.machine.writeOnce(write);
    copy.latest.set(write.key, seq);
  }
  ctx.rules.keep(update, ctx);
  if (copy.linked && copy.next !== NO_NODE) ctx.send(copy.next, update);
  if (copy.isTail || copy.next === NO_NODE) notifyWhenDurable(copy, ctx);
}

/** Sends this server a `stored` message, which arrives once all applied updates are durable. */
function notifyWhenDurable({ chain, life, last }: Copy, ctx: Ctx): void {
  ctx.send(ctx.self, { kind: "stored", id: chain.id, life, seq: last });
}

/** Advances the commit point and acknowledges it to the predecessor. The tail also replies to clients. */
export function advanceCommit(node: ChainNode, copy: Copy, ctx: Ctx): void {
  const { chain, log, isTail, previous } = copy;
  const upTo = ctx.rules.settled(copy);
  if (upTo > copy.settled) {
    for (let seq = copy.settled + 1; isTail && seq <= upTo; seq++) {
      const operation = log.get(seq);
      if (operation === undefined) continue;
      // All chains report their updates to the checker under the same name, so encode the chain ID in the
      // slot number.
      ctx.claim("update", seq * node.chains.length + chain.id, operation.id);
      for (const write of operationsOf(operation)) ctx.reply(write, write.id);
    }
    copy.settled = upTo;
    if (previous !== NO_NODE) ctx.send(previous, { kind: "ack", chain, settled: upTo });
  }
  log.dropBefore(1 + (copy.next === NO_NODE ? copy.settled : copy.acked));
}

/** Handles the successor's acknowledgment of all updates up to `settled`. */
export function handleAck(node: ChainNode, copy: Copy, settled: number, ctx: Ctx): void {
  if (settled > copy.acked) copy.acked = settled;
  advanceCommit(node, copy, ctx);
  reportCaughtUp(node, copy, ctx);
}

/** Notifies the master if the joining server has caught up. Repeats until the master promotes that server. */
function reportCaughtUp(_node: ChainNode, copy: Copy, ctx: Ctx): void {
  const { chain } = copy;
  if (chain.joining === NO_NODE || !copy.isTail || !ctx.rules.hasCaughtUp(copy)) return;
  ctx.send(ctx.nodes - 1, { kind: "caughtUp", chain });
}

/** Sends the successor the updates after `last`, or a snapshot if the log no longer has them. */
export function resend(copy: Copy, last: number, sent: number, ctx: Ctx): void {
  const { chain, log, next } = copy;
  const isKept = last + 1 >= log.first;
  // Only a joining server can need a snapshot. A full member keeps every update that it has acknowledged. If
  // a full member appears to need a snapshot, its reply must be stale.
  if (next === NO_NODE || (!isKept && chain.joining !== next)) return;
  // The successor is slow but has lost nothing.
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

/** Handles a client's update, or a batch of updates, at the head. */
export function update(node: ChainNode, copy: Copy, command: Operation, ctx: Ctx): void {
  const fresh: Operation[] = [];
  for (const write of operationsOf(command)) {
    // Deduplicate client retries.
    if (!copy.machine.applied.mayHave(write.id)) fresh.push(write);
    // If the original update is still moving down the chain, the tail will reply to the client.
    else if (!isInFlight(copy, write)) ctx.reply(write, write.id);
  }
  if (fresh.length === 0) return;
  const { chain, last, settled } = copy;
  apply(
    node,
    copy,
    { kind: "update", chain, seq: last + 1, operation: commandOf(fresh), first: settled + 1 },
    ctx,
  );
}

/** Whether an update that this server has applied is still uncommitted. */
function isInFlight({ latest, log, settled }: Copy, { id, key }: Operation): boolean {
  for (let seq = settled + 1, last = latest.get(key); seq <= last; seq++)
    if (operationsOf(log.get(seq) ?? null).some((write) => write.id === id)) return true;
  return false;
}

/**
 * Handles an update from the predecessor. Applies the update if it is next in sequence. Otherwise,
 * acknowledges the duplicate or reports the gap.
 */
export function handleUpdate(node: ChainNode, copy: Copy, update: Update, from: NodeId, ctx: Ctx): void {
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

/** Installs a snapshot of the chain's objects. */
export function installSnapshot(
  node: ChainNode,
  copy: Copy,
  last: number,
  machine: StateMachine,
  ctx: Ctx,
): void {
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

/** Syncs with each successor that has stopped making progress or whose state is unknown. */
export function checkProgress(node: ChainNode, ctx: Ctx): void {
  const backlog = ctx.backlog();
  const interval = ctx.settings.heartbeatInterval;
  for (const copy of node.copies.values()) {
    copy.missing = UNSET;
    if (copy.next === NO_NODE) continue;
    const { acked, last, patience, linked } = copy;
    if (patience.look(acked + 1, last + 1, ctx, interval) || (!linked && !isBusy(backlog, interval)))
      sync(copy, ctx);
    reportCaughtUp(node, copy, ctx);
  }
}
