/**
 * Locks with leases, kept by any replicated log, and the resource that they protect.
 *
 * Source      Gray & Cheriton, "Leases", SOSP 1989; Burrows, "The Chubby lock service", OSDI 2006, §2.4 (sequencers, lock-delay) and
 *             §2.8 (sessions, keep-alives); Hunt et al., "ZooKeeper", ATC 2010, §2.4 (a queue without a herd); Kleppmann, "How to do
 *             distributed locking", 2016 (fencing)
 * Promises    with fencing, the resource takes no write of a holder after one of a later holder, whatever stands still, and for how long
 * Assumes     crash-recovery nodes; messages lost, repeated, reordered, never forged; what is persisted is durable
 * Leaves out  sessions of several locks, files, watches; renewals by the leader's word alone: each is an entry of the log here
 *
 * The first nodes keep the locks, the last one is the resource, and clients stand at any but that. A client's operation is one visit: its
 * node waits for the lock of the key, works for `hold`, looks whether its lease still runs, and writes with the token of its grant.
 *
 * By its settings it is like Chubby (`lease` 12 s, `lockDelay` 1 min), a ZooKeeper's locks (`lease` as its sessions, 4 to 40 s by default) or
 * etcd's (60 s). A lock that is given on costs one message; with `wakes: "all"`, the recipe that ZooKeeper warns of, three for each who waits.
 *
 * Whether locks are safe is judged at the resource: it alone knows who has written when. Without fencing they are not: who stands still
 * between the look and the write does not know that others have the lock by then.
 */
import type { AnyProtocol, Protocol } from "../../../simulation/protocol.ts";
import { lockMeasures } from "../../measure-shapes.ts";
import { Calls, Group } from "../../parts/calls.ts";
import { LOGS, logOf } from "../../parts/logs.ts";
import type { Part } from "../../parts/part.ts";
import { type Own, type SharedDisk, withParts } from "../../parts/with-parts.ts";
import { lockDemand } from "../lock-use.ts";
import { begin, lockPassed, lockState, renew, used, work, write } from "./lock-client.ts";
import { askLock, expire, replied, turnedAway } from "./lock-server.ts";
import {
  type Ctx,
  check,
  derive,
  type Fence,
  type LockMessage,
  type LockNode,
  type LockRules,
  lockRules,
  parameters,
  type Said,
} from "./state.ts";

type Fences = Map<number, number>;

function boot({ settings, nodes }: Ctx, disk: Fences | null, parts: readonly Part[]): LockNode {
  return {
    parts,
    calls: new Calls("unanswered", settings.patience),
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

/** The resource is written to: it notes the token, and whether a later holder was here before. */
function use(node: LockNode, { id, key, owner, token }: Said<"use">, from: number, ctx: Ctx): void {
  const greatest = node.fences.get(key) ?? 0;
  const accepted = ctx.rules.accepts(token, greatest, ctx.settings);
  const isLate = token < greatest;
  // One whose answer was lost comes again.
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
  title: "Locks with leases, and the resource that they protect",
  source: "Gray & Cheriton, SOSP 1989; Burrows, OSDI 2006; Hunt et al., ATC 2010; Kleppmann 2016",
  promises: "with fencing, no write of a holder after one of a later holder",
  assumes: "messages are never forged; persisted records are durable",
  leavesOut: "sessions of several locks; watches; renewals that are no entries of the log",
  parameters,
  defaults: { rate: "50 1/s" },
  rules: lockRules,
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
  timers: { unanswered: (node, ctx) => node.calls.look(ctx), renew, work, write, expire },
  messages: {
    replied,
    turnedAway,
    askLock,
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

/** A lock service over some logs: those that are shipped, or a mutant's. */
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
 * Locks with leases on any shipped log, and the resource that they protect: the last node.
 * @example lockService({ network: network.lan({ nodes: 6, rtt: ms(1) }), lease: "12 s", lockDelay: "1 min" }).settings.replicas; // => 3
 */
export const lockService = lockServiceOver(LOGS);
