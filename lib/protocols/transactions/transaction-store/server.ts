/** A server of the transaction store. It manages locks, votes, and applies committed writes. */
import type { NodeId } from "../../../simulation/protocol.ts";
import { abort, type DeadlockPolicy, deadlockPolicyOf } from "../deadlocks.ts";
import { slotOf } from "../restarts.ts";
import { armTimeoutCheck } from "../stores.ts";
import {
  type AccessedKey,
  type Ctx,
  force,
  type LocalTransaction,
  type MessageOf,
  type Mode,
  type StoreNode,
} from "./state.ts";

const NONE: readonly number[] = [];

function localTransactionOf(
  node: StoreNode,
  attempt: number,
  coordinator: NodeId,
  ctx: Ctx,
): LocalTransaction {
  const there = node.txns.get(attempt);
  if (there !== undefined) return there;
  const now = ctx.localTime();
  const ticket = node.nextTicket++;
  // List the fields explicitly, because an object spread would dominate this function's cost.
  const txn: LocalTransaction = {
    coordinator,
    ticket,
    keys: [],
    modes: [],
    status: "running",
    waitsSince: now,
    heard: now,
    asked: false,
  };
  node.txns.set(attempt, txn);
  armTimeoutCheck(node, ctx);
  return txn;
}

function recordKey({ keys, modes }: LocalTransaction, key: number, mode: Mode): void {
  keys.push(key);
  modes.push(mode);
}

/** Handles one step: acquires the lock that its mode requires, if any, and reads the key. */
export function access(node: StoreNode, m: MessageOf<"access">, from: NodeId, ctx: Ctx): void {
  const { attempt, key, mode } = m;
  if (mode === "dirty" || (mode === "brief" && node.locks.before(key, attempt, false).length === 0)) {
    if (mode === "brief") node.lockings++;
    sendValue(node, attempt, key, mode, from, ctx);
    return;
  }
  const { locks } = node;
  const txn = localTransactionOf(node, attempt, from, ctx);
  txn.heard = ctx.localTime();
  txn.asked = false;
  if (txn.status !== "running" || locks.waitsFor(attempt) !== undefined) return;
  if (!txn.keys.includes(key)) recordKey(txn, key, mode);
  const writes = mode === "write";
  if (mode !== "free" && !locks.holds(key, attempt, writes)) {
    node.lockings++;
    const rule = deadlockPolicyOf(ctx.settings);
    const before = locks.before(key, attempt, writes, rule.oldestFirst);
    if (before.length > 0) {
      waitOrAbort(node, m, before, rule, ctx);
      return;
    }
    locks.take(key, attempt, writes);
  }
  granted(node, attempt, key, ctx);
}

function waitOrAbort(
  node: StoreNode,
  { attempt, key, mode }: MessageOf<"access">,
  before: readonly number[],
  rule: DeadlockPolicy,
  ctx: Ctx,
): void {
  const txn = node.txns.get(attempt) as LocalTransaction;
  if (!rule.mayWait(attempt, before)) {
    abort(node, attempt, txn, ctx);
    return;
  }
  node.waits++;
  txn.waitsSince = ctx.localTime();
  node.locks.wait(key, attempt, mode === "write", rule.oldestFirst);
  rule.waits(node, attempt, before, ctx);
}

/**
 * Replies to a step once its lock has been granted. In `brief` mode (read committed), the lock is then
 * released immediately.
 */
function granted(node: StoreNode, attempt: number, key: number, ctx: Ctx): void {
  const txn = node.txns.get(attempt) as LocalTransaction;
  const index = txn.keys.indexOf(key);
  const mode = txn.modes[index];
  sendValue(node, attempt, key, mode, txn.coordinator, ctx);
  if (mode !== "brief") return;
  txn.keys.splice(index, 1);
  txn.modes.splice(index, 1);
  if (txn.keys.length === 0) node.txns.delete(attempt);
  release(node, key, attempt, ctx);
}

function sendValue(node: StoreNode, attempt: number, key: number, mode: Mode, to: NodeId, ctx: Ctx): void {
  // A dirty read returns the uncommitted value of the write lock's holder.
  const dirty = mode === "dirty" ? node.locks.writerOf(key) : undefined;
  const value = dirty ?? node.log.values.get(key);
  ctx.send(to, { kind: "accessed", attempt, key, value, ticket: node.txns.get(attempt)?.ticket ?? -1 });
}

function release(node: StoreNode, key: number, attempt: number, ctx: Ctx): void {
  for (const next of node.locks.release(key, attempt)) {
    const txn = node.txns.get(next) as LocalTransaction;
    node.waited++;
    node.secondsWaited += ctx.localTime() - txn.waitsSince;
    granted(node, next, key, ctx);
  }
}

/** Removes a finished transaction and grants its locks to the waiters. */
function releaseTransaction(node: StoreNode, attempt: number, ctx: Ctx): void {
  const txn = node.txns.get(attempt);
  if (txn === undefined) return;
  node.txns.delete(attempt);
  for (const key of txn.keys) release(node, key, attempt, ctx);
}

/** OCC: returns whether every value read is still current and not write-locked by another transaction. */
function isValid(node: StoreNode, attempt: number, touched: readonly AccessedKey[], { rules }: Ctx): boolean {
  return touched.every(
    (one) =>
      rules.isUnchanged(one, node.log.values.get(one.key)) &&
      !rules.conflicts(node.locks.writerOf(one.key), attempt),
  );
}

/** Returns whether the server can vote yes. Under OCC, this validates the keys and takes the write locks. */
function canCommit(node: StoreNode, { attempt, touched, ticket }: MessageOf<"prepare">, ctx: Ctx): boolean {
  const txn = node.txns.get(attempt);
  if (txn === undefined || !ctx.rules.mayPrepare(txn, ticket)) return false;
  if (ctx.settings.concurrency === "locking") return true;
  if (!isValid(node, attempt, touched, ctx)) return false;
  txn.keys.length = 0;
  txn.modes.length = 0;
  for (const { key, writes } of touched) {
    if (!writes) continue;
    recordKey(txn, key, "write");
    node.locks.take(key, attempt, true);
  }
  return true;
}

export function prepare(node: StoreNode, m: MessageOf<"prepare">, from: NodeId, ctx: Ctx): void {
  const { attempt, alone } = m;
  const before = node.txns.get(attempt);
  if (before?.status === "storing") return;
  const isDone = alone && node.log.committed.has(Math.floor(attempt));
  const yes = isDone || before?.status === "prepared" || canCommit(node, m, ctx);
  const writes = before === undefined ? NONE : writesOf(before);
  if (yes && !isDone && before?.status === "running" && writes.length > 0) {
    before.heard = ctx.localTime();
    if (alone) {
      before.status = "storing";
      force(node, { what: "committed", attempt, writes }, ctx);
      ctx.send(ctx.self, { kind: "stored", attempt });
      return;
    }
    logPrepare(node, attempt, before, writes, ctx);
  }
  // The prepare record from an earlier copy of this request may not be durable yet.
  ctx.barrier();
  ctx.send(from, { kind: "vote", attempt, yes, on: "prepare" });
  // A read-only participant can release its locks, because the transaction will acquire no more locks.
  if (!yes || writes.length === 0) releaseTransaction(node, attempt, ctx);
}

function logPrepare(
  node: StoreNode,
  attempt: number,
  txn: LocalTransaction,
  writes: readonly number[],
  ctx: Ctx,
): void {
  txn.status = "prepared";
  const record = { what: "prepared", attempt, coordinator: txn.coordinator, writes } as const;
  node.log.prepared.set(attempt, record);
  if (ctx.rules.isForced("prepared")) force(node, record, ctx);
  else node.tail.push(record);
}

/** Makes a one-phase commit visible once its record is durable. */
export function stored(node: StoreNode, { attempt }: MessageOf<"stored">, _from: NodeId, ctx: Ctx): void {
  const txn = node.txns.get(attempt) as LocalTransaction;
  write(node, attempt, writesOf(txn));
  ctx.send(txn.coordinator, { kind: "vote", attempt, yes: true, on: "prepare" });
  releaseTransaction(node, attempt, ctx);
}

const writesOf = ({ keys, modes }: LocalTransaction): number[] =>
  keys.filter((_, index) => modes[index] === "write");

function write({ log }: StoreNode, attempt: number, writes: readonly number[]): void {
  log.prepared.delete(attempt);
  log.committed.add(Math.floor(attempt));
  for (const key of writes) log.values.set(key, attempt);
}

export function validate(
  node: StoreNode,
  { attempt, touched }: MessageOf<"validate">,
  from: NodeId,
  ctx: Ctx,
): void {
  const yes = isValid(node, attempt, touched, ctx);
  ctx.send(from, { kind: "vote", attempt, yes, on: "validate" });
  if (node.txns.get(attempt)?.status === "running") releaseTransaction(node, attempt, ctx);
}

export function decide(
  node: StoreNode,
  { attempt, commits }: MessageOf<"decide">,
  from: NodeId,
  ctx: Ctx,
): void {
  const txn = node.txns.get(attempt);
  if (txn?.status === "storing") return;
  if (txn?.status === "prepared") {
    const writes = writesOf(txn);
    if (commits) {
      write(node, attempt, writes);
      force(node, { what: "committed", attempt, writes }, ctx);
    } else {
      node.log.prepared.delete(attempt);
      node.tail.push({ what: "aborted", attempt });
    }
    ctx.claim("outcome", slotOf(attempt), commits ? 1 : 0);
  }
  if (commits) {
    ctx.barrier();
    ctx.send(from, { kind: "decided", attempt });
  }
  releaseTransaction(node, attempt, ctx);
}

export function alive(node: StoreNode, { attempt }: MessageOf<"alive">, _from: NodeId, ctx: Ctx): void {
  const txn = node.txns.get(attempt);
  if (txn === undefined) return;
  txn.heard = ctx.localTime();
  txn.asked = false;
}

/**
 * Queries the coordinator of each idle transaction for the transaction's status. Drops the transaction if the
 * coordinator does not reply and the transaction is not prepared.
 */
export function checkLocalTransactions(node: StoreNode, ctx: Ctx): void {
  const now = ctx.localTime();
  for (const [attempt, txn] of [...node.txns]) {
    if (node.locks.waitsFor(attempt) !== undefined && now - txn.waitsSince >= ctx.settings.rpcTimeout)
      deadlockPolicyOf(ctx.settings).onLongWait(node, attempt, ctx);
    if (txn.status === "storing" || now - txn.heard < ctx.settings.rpcTimeout) continue;
    if (txn.asked && txn.status === "running") {
      releaseTransaction(node, attempt, ctx);
      continue;
    }
    txn.asked = true;
    ctx.send(txn.coordinator, { kind: "inquire", attempt });
  }
}

/** Reacquires the locks of prepared transactions after a crash, and queries their coordinators. */
export function recoverPrepared(node: StoreNode, ctx: Ctx): void {
  for (const [attempt, { coordinator, writes }] of node.log.prepared) {
    const txn = localTransactionOf(node, attempt, coordinator, ctx);
    txn.status = "prepared";
    for (const key of writes) {
      recordKey(txn, key, "write");
      node.locks.take(key, attempt, true);
    }
    ctx.send(coordinator, { kind: "inquire", attempt });
  }
}
