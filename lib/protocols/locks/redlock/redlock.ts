/**
 * Redlock, a time-limited lock granted by a majority of independent Redis masters, and the resource that it
 * protects.
 *
 * Source      Sanfilippo, "Distributed Locks with Redis", redis.io, 2015 (the algorithm, delayed restarts);
 *             Kleppmann, "How to do distributed locking", 2016 (process pauses, clock jumps); Sanfilippo, "Is
 *             Redlock safe?", 2016
 * Promises    With fencing, a holder never overwrites a write made since its own read, however long any
 *             process pauses.
 * Assumes     Nodes crash and recover. Messages may be lost, duplicated, or reordered, but not forged. A
 *             master loses its locks in a crash.
 * Leaves out  Lock extension, replicated masters, and contacting the masters sequentially.
 *
 * The first nodes are the masters, and the last node is the resource. Clients can use any node except the
 * last. Each client operation is one "visit": the node retries until a majority grants the key's lock, reads
 * the resource, works for `hold`, checks that its lock is still valid, and writes.
 *
 * Safety is checked at the resource, where a write is late if another holder has written since this holder's
 * read. Redlock has no increasing tokens, so fencing here means compare-and-set. Without it, mutual exclusion
 * depends on timing alone.
 */

import { atLeastOnePer } from "../../../simulation/custom-metrics.ts";
import type { NodeId, Protocol } from "../../../simulation/protocol.ts";
import { lockMeasures } from "../../measure-shapes.ts";
import { Calls, Group } from "../../parts/calls.ts";
import { LEADERLESS } from "../../usual-load.ts";
import { lockDemand } from "../lock-use.ts";
import { acquired, attempt, begin, finishWork, seen, used, write } from "./client.ts";
import {
  type Ctx,
  check,
  derive,
  type MessageOf,
  parameters,
  type RedlockMessage,
  type RedlockNode,
  type RedlockRules,
  redlockRules,
  UNWRITTEN,
  type Write,
} from "./state.ts";

type Writes = Map<number, number>;

function boot(ctx: Ctx, disk: Writes | null): RedlockNode {
  const { settings, nodes, rules } = ctx;
  return {
    calls: new Calls("unanswered", settings.rpcTimeout),
    toResource: new Group([nodes - 1]),
    operations: [],
    visit: null,
    locks: new Map(),
    writes: new Map(disk),
    turnedAway: new Map(),
    servesFrom: disk === null ? Number.NEGATIVE_INFINITY : ctx.localTime() + rules.restartDelay(settings),
    isViolated: false,
    uses: 0,
    late: 0,
    refused: 0,
    abandoned: 0,
    tries: 0,
    visits: 0,
  };
}

/** Implements `SET key value NX PX ttl`. */
function acquire(node: RedlockNode, { key, value }: MessageOf<"acquire">, from: NodeId, ctx: Ctx): void {
  if (ctx.localTime() < node.servesFrom) return;
  const now = ctx.rules.clock(ctx);
  const lock = node.locks.get(key);
  const isGranted = lock === undefined || lock.until <= now;
  if (isGranted) node.locks.set(key, { value, until: now + ctx.settings.ttl });
  ctx.send(from, { kind: "acquired", key, value, isGranted });
}

function release(node: RedlockNode, { key, value }: MessageOf<"release">, _from: NodeId, ctx: Ctx): void {
  const lock = node.locks.get(key);
  if (lock !== undefined && ctx.rules.mayRelease(lock, value)) node.locks.delete(key);
}

function read(node: RedlockNode, { id, key }: MessageOf<"read">, from: NodeId, ctx: Ctx): void {
  ctx.send(from, { kind: "seen", id, last: node.writes.get(key) ?? UNWRITTEN });
}

/**
 * Handles a write at the protected resource. A write is late if another holder has written since this
 * holder's read. A retry of the most recent write is not late.
 */
function use(node: RedlockNode, { id, key, value, last }: MessageOf<"use">, from: NodeId, ctx: Ctx): void {
  const now = node.writes.get(key) ?? UNWRITTEN;
  const isLate = now !== last && now !== value;
  const accepted = ctx.rules.accepts(isLate, ctx.settings);
  if (accepted) {
    node.uses++;
    if (isLate) {
      node.late++;
      node.isViolated ||= ctx.settings.fencing !== "count";
    }
    node.writes.set(key, value);
    ctx.persist({ key, value } satisfies Write);
  } else {
    // Count a rejected write only once, even if it is retried after a lost reply.
    if (node.turnedAway.get(key) !== value) node.refused++;
    node.turnedAway.set(key, value);
  }
  ctx.send(from, { kind: "used", id, accepted });
}

/**
 * Redlock, the Redis distributed lock, which a client acquires from a majority of independent masters. The
 * first nodes are the masters, and the last node is the protected resource.
 *
 * @example redlock({ network: network.lan({ nodes: 8, rtt: ms(1) }), ttl: "10 s" }).settings.masters; // => 5
 */
export const redlock: Protocol<typeof parameters, RedlockNode, RedlockMessage, Writes, RedlockRules> = {
  name: "redlock",
  title: "Redlock: a lock granted by a majority of independent masters",
  source: "Sanfilippo, Distributed Locks with Redis, 2015; Kleppmann 2016",
  promises:
    "with fencing, a lock holder never overwrites a write that another client made after the holder read the resource",
  assumes: "messages are never forged; a master loses its locks in a crash",
  leavesOut: "lock extension; replicated masters; contacting the masters sequentially",
  parameters,
  nodeLimit: "fleetNodes",
  defaults: { rate: "50 1/s", ...LEADERLESS },
  rules: redlockRules,
  entry: "any",
  refuses: true,
  answers: "none",
  noWriteRetry: true,
  commits: false,
  isSerial: true,
  demands: lockDemand,
  derive,
  check,
  durable: {
    empty: () => new Map(),
    store: (writes, record) => void writes.set((record as Write).key, (record as Write).value),
  },
  boot,
  ready: () => true,
  request(node, operation, ctx) {
    if (ctx.self === ctx.nodes - 1) {
      ctx.refuse(operation, 0);
      return;
    }
    node.operations.push(operation);
    begin(node, ctx);
  },
  timers: { unanswered: (node, ctx) => node.calls.look(ctx), attempt, work: finishWork, write },
  messages: { acquire, acquired, release, read, seen, use, used },
  bytes: (_message, { headerBytes }) => headerBytes,
  recordBytes: (_record, { headerBytes }) => headerBytes,
  role: (node, { masters }) => (node < masters ? "master" : "client"),
  always: {
    exclusion: (nodes, changed) =>
      (changed === undefined ? nodes : [changed]).every(({ isViolated }) => !isViolated),
  },
  sometimes: {
    used: (nodes) => nodes.some(({ uses }) => uses > 0),
    triedAgain: (nodes) => nodes.some(({ tries, visits }) => tries > visits),
  },
  describe: ({ visit, locks, writes }) =>
    [
      visit === null ? "" : visit.phase,
      ...[...locks].map(([key, { value }]) => `lock ${key} given to ${value}`),
      ...[...writes].map(([key, value]) => `key ${key} written by ${value}`),
    ]
      .filter((text) => text !== "")
      .join(", "),
  counts: ({ uses, late, refused, abandoned, tries, visits }) => ({
    uses,
    late,
    refused,
    abandoned,
    tries,
    visits,
  }),
  measures: {
    ...lockMeasures,
    triesPerVisit: {
      dimension: "one",
      title: "attempts per acquisition",
      better: "lower",
      meaning: "mean number of attempts until a client acquires the lock or gives up",
      of: atLeastOnePer("tries", "visits"),
    },
  },
};
