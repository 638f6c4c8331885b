/**
 * A lock service with leases and fencing tokens on any replicated log, and the resource that it protects.
 *
 * Source      Gray & Cheriton, "Leases", SOSP 1989; Burrows, "The Chubby lock service", OSDI 2006, §2.4
 *             (sequencers, lock-delay) and §2.8 (sessions, keep-alives); Hunt et al., "ZooKeeper", ATC 2010,
 *             §2.4 (locks without the herd effect); Kleppmann, "How to do distributed locking", 2016
 *             (fencing)
 * Promises    With fencing, the resource never accepts a holder's write after a later holder's write, however
 *             long any process pauses.
 * Assumes     Nodes crash and recover. Messages may be lost, duplicated, or reordered, but not forged.
 *             Persisted records are durable.
 * Leaves out  Sessions with several locks, files, watches, and leader-local renewals. Here, every renewal is
 *             a log entry.
 *
 * The first nodes are the lock servers, and the last node is the resource. Clients can use any node except
 * the last. Each client operation is one "visit": the node acquires the key's lock, works for `hold`, checks
 * that its lease is still valid, and writes with its fencing token.
 *
 * To resemble a real system, use these settings:
 * - Chubby: a `lease` of 12 s and a `lockDelay` of 1 min.
 * - ZooKeeper: a `lease` equal to the session timeout, which is 4 to 40 s by default.
 * - etcd: a `lease` of 60 s.
 *
 * Handing over a lock takes one message. With `wakes: "all"`, it takes three per waiter, which is the herd
 * effect that ZooKeeper warns about.
 *
 * Safety is checked at the resource, which alone sees the order of writes. Without fencing, the locks are
 * unsafe, because a client that pauses between its lease check and its write may no longer hold the lock.
 */
import type { AnyProtocol, Protocol } from "../../../simulation/protocol.ts";
import { lockMeasures } from "../../measure-shapes.ts";
import { Calls, Group } from "../../parts/calls.ts";
import { LOGS, logOf } from "../../parts/logs.ts";
import type { Part } from "../../parts/part.ts";
import { type Own, type SharedDisk, withParts } from "../../parts/with-parts.ts";
import { lockDemand } from "../lock-use.ts";
import { begin, finishWork, lockPassed, lockState, renew, used, write } from "./lock-client.ts";
import { expire, handleLockRequest, rejected, replied } from "./lock-server.ts";
import {
  type Ctx,
  check,
  derive,
  type Fence,
  type LockMessage,
  type LockNode,
  type LockRules,
  lockRules,
  type MessageOf,
  parameters,
} from "./state.ts";

type Fences = Map<number, number>;

function boot({ settings, nodes }: Ctx, disk: Fences | null, parts: readonly Part[]): LockNode {
  return {
    parts,
    calls: new Calls("unanswered", settings.rpcTimeout),
    toServers: new Group(Array.from({ length: settings.replicas }, (_, node) => node)),
    toResource: new Group([nodes - 1]),
    operations: [],
    visit: null,
    watched: new Map(),
    fences: new Map(disk),
    latecomers: new Map(),
    isViolated: false,
    uses: 0,
    late: 0,
    refused: 0,
    expired: 0,
    abandoned: 0,
  };
}

/**
 * Handles a write at the protected resource. Records its fencing token, and detects whether a later lock
 * holder has already written.
 */
function use(node: LockNode, { id, key, owner, token }: MessageOf<"use">, from: number, ctx: Ctx): void {
  const greatest = node.fences.get(key) ?? 0;
  const accepted = ctx.rules.accepts(token, greatest, ctx.settings);
  const isLate = token < greatest;
  // Count a late write only once, even if it is retried after a lost reply.
  const isNew = !isLate || node.latecomers.get(key) !== token;
  if (isLate) node.latecomers.set(key, token);
  if (accepted) {
    ctx.claim(`holder of lock ${key}`, token, owner);
    node.uses++;
    if (isLate) {
      if (isNew) node.late++;
      node.isViolated ||= ctx.settings.fencing !== "count";
    } else {
      node.fences.set(key, token);
      ctx.persist({ key, token } satisfies Fence);
    }
  } else if (isNew) node.refused++;
  ctx.send(from, { kind: "used", id, accepted });
}

const own: Own<typeof parameters, LockNode, LockMessage, Fences, LockRules> = {
  name: "lock-service",
  title: "Lock service with leases and fencing tokens",
  source: "Gray & Cheriton, SOSP 1989; Burrows, OSDI 2006; Hunt et al., ATC 2010; Kleppmann 2016",
  promises: "with fencing, the resource never accepts a holder's write after a later holder's write",
  assumes: "messages are never forged; persisted records are durable",
  leavesOut: "sessions with several locks; watches; lease renewals that bypass the log",
  parameters,
  nodeLimit: "fleetNodes",
  defaults: { rate: "50 1/s" },
  rules: lockRules,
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
    store: (fences, record, rules) => rules.remember(fences, record as Fence),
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
  timers: { unanswered: (node, ctx) => node.calls.look(ctx), renew, work: finishWork, write, expire },
  messages: {
    replied,
    rejected,
    askLock: handleLockRequest,
    lockState,
    lockPassed,
    use,
    used,
    elsewhere: (node, { id, leader }, _from, ctx) => node.calls.redirected(id, leader, ctx),
  },
  bytes: (_message, { headerBytes }) => headerBytes,
  recordBytes: (_record, { headerBytes }) => headerBytes,
  role: (node, { replicas }) => (node < Number(replicas) ? "server" : "client"),
  leads: ({ parts }) => parts.some(({ protocol, state }) => protocol.leads?.(state) ?? false),
  always: {
    exclusion: (nodes, changed) =>
      (changed === undefined ? nodes : [changed]).every(({ isViolated }) => !isViolated),
  },
  revision: ({ isViolated }) => Number(isViolated),
  sometimes: {
    used: (nodes) => nodes.some(({ uses }) => uses > 0),
    leaseExpired: (nodes) => nodes.some(({ expired }) => expired > 0),
  },
  describe: ({ visit, watched, fences }) =>
    [
      visit === null ? "" : `${visit.phase}${visit.token > 0 ? ` with token ${visit.token}` : ""}`,
      ...[...watched].map(([key, { waiting }]) => `lock ${key} leased to ${waiting[0]}`),
      ...[...fences].map(([key, token]) => `key ${key} written with token ${token}`),
    ]
      .filter((text) => text !== "")
      .join(", "),
  counts: ({ uses, late, refused, expired, abandoned }) => ({ uses, late, refused, expired, abandoned }),
  measures: lockMeasures,
};

/** Builds the lock service over the given log protocols, either the built-in ones or a mutant. */
export const lockServiceOver = (
  logs: readonly AnyProtocol[],
  rules: LockRules = lockRules,
): Protocol<typeof parameters, LockNode, LockMessage, SharedDisk<Fences>, LockRules> =>
  withParts(
    { ...own, rules },
    {
      protocols: logs,
      inner: (settings) => logOf(logs, settings),
      seatsOf: (node, { replicas }) =>
        node < replicas ? [{ group: 0, members: Array.from({ length: replicas }, (_, i) => i) }] : [],
    },
  );

/**
 * A lock service like Chubby, ZooKeeper, or etcd, with leases and fencing tokens on a replicated log. The
 * first nodes are the lock servers, and the last node is the protected resource.
 *
 * @example lockService({ network: network.lan({ nodes: 6, rtt: ms(1) }), lease: "12 s", lockDelay: "1 min" }).settings.replicas; // => 3
 */
export const lockService = lockServiceOver(LOGS);
