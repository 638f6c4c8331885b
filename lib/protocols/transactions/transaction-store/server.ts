/** A server of the transaction store. It manages locks, votes, and applies committed writes. */
import type { NodeId } from "../../../simulation/protocol.ts";
import { slotOf } from "../begin-again.ts";
import { abort, type Deadlocks, deadlocksBy } from "../deadlocks.ts";
import {
  type Ctx,
  force,
  type Mode,
  type Said,
  type StoreNode,
  type Touched,
  type Visitor,
  watch,
} from "./state.ts";

const NONE: readonly number[] = [];

function visitorOf(node: StoreNode, attempt: number, coordinator: NodeId, ctx: Ctx): Visitor {
  const there = node.visitors.get(attempt);
  if (there !== undefined) return there;
  const now = ctx.localTime();
  const ticket = node.nextTicket++;
  // List the fields explicitly, because an object spread would dominate this function's cost.
  const visitor: Visitor = {
    coordinator,
    ticket,
    keys: [],
    modes: [],
    standing: "running",
    waitsSince: now,
    heard: now,
    asked: false,
  };
  node.visitors.set(attempt, visitor);
  watch(node, ctx);
  return visitor;
}

function keep({ keys, modes }: Visitor, key: number, mode: Mode): void {
  keys.push(key);
  modes.push(mode);
}

/** Handles one step: acquires the lock that its mode requires, if any, and reads the key. */
export function access(node: StoreNode, m: Said<"access">, from: NodeId, ctx: Ctx): void {
  const { attempt, key, mode } = m;
  if (mode === "dirty" || (mode === "brief" && node.locks.before(key, attempt, false).length === 0)) {
    if (mode === "brief") node.lockings++;
    answer(node, attempt, key, mode, from, ctx);
    return;
  }
  const { locks } = node;
  const visitor = visitorOf(node, attempt, from, ctx);
  visitor.heard = ctx.localTime();
  visitor.asked = false;
  if (visitor.standing !== "running" || locks.waitsFor(attempt) !== undefined) return;
  if (!visitor.keys.includes(key)) keep(visitor, key, mode);
  const writes = mode === "write";
  if (mode !== "free" && !locks.holds(key, attempt, writes)) {
    node.lockings++;
    const rule = deadlocksBy(ctx.settings);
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
  { attempt, key, mode }: Said<"access">,
  before: readonly number[],
  rule: Deadlocks,
  ctx: Ctx,
): void {
  const visitor = node.visitors.get(attempt) as Visitor;
  if (!rule.mayWait(attempt, before)) {
    abort(node, attempt, visitor, ctx);
    return;
  }
  node.waits++;
  visitor.waitsSince = ctx.localTime();
  node.locks.wait(key, attempt, mode === "write", rule.oldestFirst);
  rule.waits(node, attempt, before, ctx);
}

/** Replies to a step that has its lock. A `brief` lock is released immediately. */
function granted(node: StoreNode, attempt: number, key: number, ctx: Ctx): void {
  const visitor = node.visitors.get(attempt) as Visitor;
  const place = visitor.keys.indexOf(key);
  const mode = visitor.modes[place];
  answer(node, attempt, key, mode, visitor.coordinator, ctx);
  if (mode !== "brief") return;
  visitor.keys.splice(place, 1);
  visitor.modes.splice(place, 1);
  if (visitor.keys.length === 0) node.visitors.delete(attempt);
  release(node, key, attempt, ctx);
}

function answer(node: StoreNode, attempt: number, key: number, mode: Mode, to: NodeId, ctx: Ctx): void {
  // A dirty read returns the uncommitted value of the write lock's holder.
  const dirty = mode === "dirty" ? node.locks.writerOf(key) : undefined;
  const value = dirty ?? node.log.values.get(key);
  ctx.send(to, { kind: "accessed", attempt, key, value, ticket: node.visitors.get(attempt)?.ticket ?? -1 });
}

function release(node: StoreNode, key: number, attempt: number, ctx: Ctx): void {
  for (const next of node.locks.release(key, attempt)) {
    const visitor = node.visitors.get(next) as Visitor;
    node.waited++;
    node.secondsWaited += ctx.localTime() - visitor.waitsSince;
    granted(node, next, key, ctx);
  }
}

/** Removes a finished transaction and grants its locks to the waiters. */
function leave(node: StoreNode, attempt: number, ctx: Ctx): void {
  const visitor = node.visitors.get(attempt);
  if (visitor === undefined) return;
  node.visitors.delete(attempt);
  for (const key of visitor.keys) release(node, key, attempt, ctx);
}

/** OCC: returns whether every value read is still current and not write-locked by another transaction. */
function isStill(node: StoreNode, attempt: number, touched: readonly Touched[], { rules }: Ctx): boolean {
  return touched.every(
    (one) =>
      rules.isUnchanged(one, node.log.values.get(one.key)) &&
      !rules.minds(node.locks.writerOf(one.key), attempt),
  );
}

/** Returns whether the server can vote yes. Under OCC, this validates the keys and takes the write locks. */
function canCommit(node: StoreNode, { attempt, touched, ticket }: Said<"prepare">, ctx: Ctx): boolean {
  const visitor = node.visitors.get(attempt);
  if (visitor === undefined || !ctx.rules.mayPrepare(visitor, ticket)) return false;
  if (ctx.settings.concurrency === "locking") return true;
  if (!isStill(node, attempt, touched, ctx)) return false;
  visitor.keys.length = 0;
  visitor.modes.length = 0;
  for (const { key, writes } of touched) {
    if (!writes) continue;
    keep(visitor, key, "write");
    node.locks.take(key, attempt, true);
  }
  return true;
}

export function prepare(node: StoreNode, m: Said<"prepare">, from: NodeId, ctx: Ctx): void {
  const { attempt, alone } = m;
  const before = node.visitors.get(attempt);
  if (before?.standing === "storing") return;
  const isDone = alone && node.log.committed.has(Math.floor(attempt));
  const yes = isDone || before?.standing === "prepared" || canCommit(node, m, ctx);
  const writes = before === undefined ? NONE : writesOf(before);
  if (yes && !isDone && before?.standing === "running" && writes.length > 0) {
    before.heard = ctx.localTime();
    if (alone) {
      before.standing = "storing";
      force(node, { what: "committed", attempt, writes }, ctx);
      ctx.send(ctx.self, { kind: "stored", attempt });
      return;
    }
    promise(node, attempt, before, writes, ctx);
  }
  // The prepare record from an earlier copy of this request may not be durable yet.
  ctx.barrier();
  ctx.send(from, { kind: "vote", attempt, yes, on: "prepare" });
  // A read-only participant can release its locks, because the transaction acquires no more.
  if (!yes || writes.length === 0) leave(node, attempt, ctx);
}

function promise(
  node: StoreNode,
  attempt: number,
  visitor: Visitor,
  writes: readonly number[],
  ctx: Ctx,
): void {
  visitor.standing = "prepared";
  const record = { what: "prepared", attempt, coordinator: visitor.coordinator, writes } as const;
  node.log.prepared.set(attempt, record);
  if (ctx.rules.isForced("prepared")) force(node, record, ctx);
  else node.tail.push(record);
}

/** Makes a one-phase commit visible once its record is durable. */
export function stored(node: StoreNode, { attempt }: Said<"stored">, _from: NodeId, ctx: Ctx): void {
  const visitor = node.visitors.get(attempt) as Visitor;
  write(node, attempt, writesOf(visitor));
  ctx.send(visitor.coordinator, { kind: "vote", attempt, yes: true, on: "prepare" });
  leave(node, attempt, ctx);
}

const writesOf = ({ keys, modes }: Visitor): number[] => keys.filter((_, place) => modes[place] === "write");

function write({ log }: StoreNode, attempt: number, writes: readonly number[]): void {
  log.prepared.delete(attempt);
  log.committed.add(Math.floor(attempt));
  for (const key of writes) log.values.set(key, attempt);
}

export function validate(
  node: StoreNode,
  { attempt, touched }: Said<"validate">,
  from: NodeId,
  ctx: Ctx,
): void {
  const yes = isStill(node, attempt, touched, ctx);
  ctx.send(from, { kind: "vote", attempt, yes, on: "validate" });
  if (node.visitors.get(attempt)?.standing === "running") leave(node, attempt, ctx);
}

export function decide(node: StoreNode, { attempt, commits }: Said<"decide">, from: NodeId, ctx: Ctx): void {
  const visitor = node.visitors.get(attempt);
  if (visitor?.standing === "storing") return;
  if (visitor?.standing === "prepared") {
    const writes = writesOf(visitor);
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
  leave(node, attempt, ctx);
}

export function alive(node: StoreNode, { attempt }: Said<"alive">, _from: NodeId, ctx: Ctx): void {
  const visitor = node.visitors.get(attempt);
  if (visitor === undefined) return;
  visitor.heard = ctx.localTime();
  visitor.asked = false;
}

/** Queries the coordinators of idle transactions. Drops an unprepared one if the query goes unanswered. */
export function lookAtVisitors(node: StoreNode, ctx: Ctx): void {
  const now = ctx.localTime();
  for (const [attempt, visitor] of [...node.visitors]) {
    if (node.locks.waitsFor(attempt) !== undefined && now - visitor.waitsSince >= ctx.settings.patience)
      deadlocksBy(ctx.settings).again(node, attempt, ctx);
    if (visitor.standing === "storing" || now - visitor.heard < ctx.settings.patience) continue;
    if (visitor.asked && visitor.standing === "running") {
      leave(node, attempt, ctx);
      continue;
    }
    visitor.asked = true;
    ctx.send(visitor.coordinator, { kind: "inquire", attempt });
  }
}

/** Reacquires the locks of prepared transactions after a crash, and queries their coordinators. */
export function recoverVisitors(node: StoreNode, ctx: Ctx): void {
  for (const [attempt, { coordinator, writes }] of node.log.prepared) {
    const visitor = visitorOf(node, attempt, coordinator, ctx);
    visitor.standing = "prepared";
    for (const key of writes) {
      keep(visitor, key, "write");
      node.locks.take(key, attempt, true);
    }
    ctx.send(coordinator, { kind: "inquire", attempt });
  }
}
