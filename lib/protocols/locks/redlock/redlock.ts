/**
 * Redlock: a lock that a majority of independent masters grants for a time, and the resource that it protects.
 *
 * Source      Sanfilippo, "Distributed Locks with Redis", redis.io, 2015 (the algorithm, delayed restarts); Kleppmann, "How to do
 *             distributed locking", 2016 (holders that stand still, clocks that jump); Sanfilippo, "Is Redlock safe?", 2016
 * Promises    with fencing, no holder overwrites what another has written since it read, whatever stands still, and for how long
 * Assumes     crash-recovery nodes; messages lost, repeated, reordered, never forged; masters forget their locks in a crash
 * Leaves out  extending a lock; masters with replicas; asking one master after the other: all are asked at once
 *
 * The first nodes are the masters, the last one is the resource, and clients stand at any but that. A client's operation is one visit: its
 * node asks all masters until a majority grants the lock of the key, reads the resource, works for `hold`, looks whether its lock is still
 * valid, and writes.
 *
 * Whether locks are safe is judged at the resource: a write is late where another holder has written since this one read. Redlock has no
 * tokens that grow, so without fencing nothing but time keeps holders apart.
 */

import { atLeastOnePer } from "../../../simulation/own-measures.ts";
import type { NodeId, Protocol } from "../../../simulation/protocol.ts";
import { lockMeasures } from "../../measure-shapes.ts";
import { Calls, Group } from "../../parts/calls.ts";
import { lockDemand } from "../lock-use.ts";
import { acquired, attempt, begin, seen, used, work, write } from "./client.ts";
import {
  type Ctx,
  check,
  derive,
  NOBODY,
  parameters,
  type RedlockMessage,
  type RedlockNode,
  type RedlockRules,
  redlockRules,
  type Said,
  type Write,
} from "./state.ts";

type Writes = Map<number, number>;

function boot(ctx: Ctx, disk: Writes | null): RedlockNode {
  const { settings, nodes, rules } = ctx;
  return {
    calls: new Calls("unanswered", settings.patience),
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

/** `SET key value NX PX ttl`. */
function acquire(node: RedlockNode, { key, value }: Said<"acquire">, from: NodeId, ctx: Ctx): void {
  if (ctx.localTime() < node.servesFrom) return;
  const now = ctx.rules.clock(ctx);
  const lock = node.locks.get(key);
  const isGranted = lock === undefined || lock.until <= now;
  if (isGranted) node.locks.set(key, { value, until: now + ctx.settings.ttl });
  ctx.send(from, { kind: "acquired", key, value, isGranted });
}

function release(node: RedlockNode, { key, value }: Said<"release">, _from: NodeId, ctx: Ctx): void {
  const lock = node.locks.get(key);
  if (lock !== undefined && ctx.rules.mayRelease(lock, value)) node.locks.delete(key);
}

function read(node: RedlockNode, { id, key }: Said<"read">, from: NodeId, ctx: Ctx): void {
  ctx.send(from, { kind: "seen", id, last: node.writes.get(key) ?? NOBODY });
}

/** The resource is written to. A write that comes again was not late before. */
function use(node: RedlockNode, { id, key, value, last }: Said<"use">, from: NodeId, ctx: Ctx): void {
  const now = node.writes.get(key) ?? NOBODY;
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
    // One whose answer was lost comes again.
    if (node.turnedAway.get(key) !== value) node.refused++;
    node.turnedAway.set(key, value);
  }
  ctx.send(from, { kind: "used", id, accepted });
}

/**
 * Redlock on independent masters, the first nodes, and the resource that it protects: the last node.
 * @example redlock({ network: network.lan({ nodes: 8, rtt: ms(1) }), ttl: "10 s" }).settings.masters; // => 5
 */
export const redlock: Protocol<typeof parameters, RedlockNode, RedlockMessage, Writes, RedlockRules> = {
  name: "redlock",
  title: "Redlock: a majority of independent masters, and the resource that it protects",
  source: "Sanfilippo, Distributed Locks with Redis, 2015; Kleppmann 2016",
  promises: "with fencing, no holder overwrites what another has written since it read",
  assumes: "messages are never forged; masters forget their locks in a crash",
  leavesOut: "extending a lock; masters with replicas; asking one master after the other",
  parameters,
  defaults: { rate: "50 1/s" },
  rules: redlockRules,
  entry: "any",
  refuses: true,
  answers: "none",
  asksOnce: true,
  commits: false,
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
  timers: { unanswered: (node, ctx) => node.calls.look(ctx), attempt, work, write },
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
      title: "tries for each visit",
      meaning: "how often a client asks the masters until it has a majority, or gives up",
      of: atLeastOnePer("tries", "visits"),
    },
  },
};
