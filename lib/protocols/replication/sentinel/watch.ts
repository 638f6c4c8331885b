/**
 * The sentinel role of `sentinel`, which monitors the servers and performs failover.
 *
 * This follows Redis 7.0, src/sentinel.c. All work happens on timer ticks, 10 to 19 per second
 * (`sentinelTimer`), and a failover advances one step per tick (`sentinelFailoverStateMachine`). A failover
 * therefore takes about five ticks once a quorum of sentinels considers the primary down.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import type { Ctx, Durable, MonitoredServer, Opinion, SentinelMessage, WatcherNode } from "./state.ts";

/**
 * Three intervals, in seconds. `PING` is the maximum time between pings, `DOWN_QUERY_INTERVAL` is the time
 * between is-master-down queries, and `HELLO` is the time between hello messages.
 */
export const PING = 1;
const DOWN_QUERY_INTERVAL = 1;
const HELLO = 2;
/** Seconds between INFO requests, normally and during a failover. */
const INFO = 10;
const INFO_IN_FAILOVER = 1;
/** Seconds for which a reply from a replica or another sentinel remains valid. */
const REPLY_VALIDITY = 5;
/** The election timeout, and the maximum random delay that desynchronizes sentinels, both in seconds. */
const ELECTION = 10;
const DESYNC = 1;
/** Seconds for which a server may report an unexpected role before a sentinel reconfigures it. */
const WRONG_ROLE_GRACE = 4 * HELLO;

type MessageOf<Kind extends SentinelMessage["kind"]> = Extract<SentinelMessage, { kind: Kind }>;

/** Schedules the next tick. The interval is random so that sentinels do not run in lockstep. */
const nextRound = (ctx: Ctx): void => ctx.setTimer("round", 1 / (10 + ctx.random.integer(10)));

export function newWatcher(ctx: Ctx, disk: Durable | null): WatcherNode {
  nextRound(ctx);
  const now = ctx.localTime();
  const watched = (): MonitoredServer => ({
    silentSince: Number.NaN,
    pingedAt: now - PING * ctx.random.uniform(),
    pongAt: now,
    isClosed: false,
    openedAt: Number.NEGATIVE_INFINITY,
    infoSentAt: Number.NEGATIVE_INFINITY,
    offset: 0,
    infoReceivedAt: now,
    wrongRoleSince: Number.NaN,
  });
  return {
    kind: "sentinel",
    id: ctx.self,
    servers: Array.from({ length: ctx.settings.servers }, watched),
    opinions: new Map(),
    primary: disk?.primary ?? 0,
    since: disk?.epoch ?? 0,
    epoch: disk?.order ?? 0,
    vote: disk?.vote ?? -1,
    votedIn: disk?.order ?? 0,
    isDown: false,
    stage: "none",
    attempt: 0,
    startedAt: Number.NEGATIVE_INFINITY,
    stageSince: now,
    chosen: -1,
    helloSentAt: now,
  };
}

/**
 * Persists the vote and the current primary, so that a restarted sentinel neither votes twice nor reverts a
 * failover.
 */
const persistState = ({ since, votedIn, primary, vote }: WatcherNode, ctx: Ctx): void =>
  ctx.persist({ kind: "role", epoch: since, order: votedIn, primary, vote, history: 0, era: 0 });

function forEachOtherSentinel(node: WatcherNode, ctx: Ctx, send: (sentinel: NodeId) => void): void {
  for (let sentinel = ctx.settings.servers; sentinel < ctx.nodes; sentinel++)
    if (sentinel !== node.id) send(sentinel);
}

export function round(node: WatcherNode, ctx: Ctx): void {
  const now = ctx.localTime();
  const { downAfter, quorum, failoverTimeout } = ctx.settings;
  monitorServer(node, node.servers[node.primary], node.primary, now, ctx);
  node.isDown = isDown(node.servers[node.primary], now, downAfter);
  const agree = [...node.opinions.values()].filter(
    (one) => one.isDown && now - one.at <= REPLY_VALIDITY,
  ).length;
  const isObjectivelyDown = node.isDown && 1 + agree >= quorum;
  if (isObjectivelyDown && node.stage === "none" && now - node.startedAt >= 2 * failoverTimeout) {
    node.attempt = ++node.epoch;
    node.startedAt = now + DESYNC * ctx.random.uniform();
    enter(node, "election", ctx);
    forEachOtherSentinel(node, ctx, (sentinel) => sendDownQuery(node, sentinel, ctx));
  }
  advance(node, ctx);
  if (node.isDown)
    forEachOtherSentinel(node, ctx, (sentinel) => {
      if (now - (node.opinions.get(sentinel)?.at ?? Number.NEGATIVE_INFINITY) >= DOWN_QUERY_INTERVAL)
        sendDownQuery(node, sentinel, ctx);
    });
  node.servers.forEach((server, id) => {
    if (id !== node.primary) monitorServer(node, server, id, now, ctx);
  });
  if (now - node.helloSentAt >= HELLO) sendHello(node, ctx);
  nextRound(ctx);
}

/**
 * Whether a server is subjectively down (SDOWN): it has been unresponsive, or in the wrong role, for too
 * long.
 */
const isDown = (
  { silentSince, isClosed, pongAt, wrongRoleSince }: MonitoredServer,
  now: number,
  after: number,
) =>
  now - silentSince > after ||
  (Number.isNaN(silentSince) && isClosed && now - pongAt > after) ||
  now - wrongRoleSince > after + 2 * INFO;

/** Sends PING and INFO to a server when they are due. Reopens a closed connection at most once per second. */
function monitorServer(node: WatcherNode, server: MonitoredServer, id: NodeId, now: number, ctx: Ctx): void {
  const every = Math.min(PING, ctx.settings.downAfter);
  if (server.isClosed) {
    if (now - server.openedAt < PING) return;
    server.isClosed = false;
    server.openedAt = now;
    ping(server, id, now, ctx);
    return;
  }
  if (now - server.pongAt > every && now - server.pingedAt > every / 2) ping(server, id, now, ctx);
  const isUrgent = node.stage !== "none" && id !== node.primary;
  // As in Redis, the INFO interval is measured from the server's last reply, so a server is queried as soon
  // as it is reachable again.
  if (
    now - server.infoReceivedAt <= (isUrgent ? INFO_IN_FAILOVER : INFO) ||
    now - server.infoSentAt <= INFO_IN_FAILOVER
  )
    return;
  server.infoSentAt = now;
  ctx.send(id, { kind: "info" });
}

function ping(server: MonitoredServer, id: NodeId, now: number, ctx: Ctx): void {
  server.pingedAt = now;
  if (Number.isNaN(server.silentSince)) server.silentSince = now;
  ctx.send(id, { kind: "ping" });
}

export function pong(server: MonitoredServer, now: number): void {
  server.pongAt = now;
  server.silentSince = Number.NaN;
}

const sendDownQuery = ({ stage, epoch, id }: WatcherNode, sentinel: NodeId, ctx: Ctx): void =>
  ctx.send(sentinel, { kind: "ask", epoch, candidate: stage === "none" ? -1 : id });

/**
 * Votes at most once per epoch. Voting for another sentinel postpones this sentinel's own failover attempt.
 */
function voteFor(node: WatcherNode, epoch: number, candidate: NodeId, ctx: Ctx): void {
  node.epoch = Math.max(node.epoch, epoch);
  if (!ctx.rules.mayVote(node.votedIn, epoch) || node.epoch > epoch) return;
  node.vote = candidate;
  node.votedIn = epoch;
  if (candidate !== node.id) node.startedAt = ctx.localTime() + DESYNC * ctx.random.uniform();
  persistState(node, ctx);
}

export function handleDownQuery(node: WatcherNode, message: MessageOf<"ask">, from: NodeId, ctx: Ctx): void {
  if (message.candidate >= 0) voteFor(node, message.epoch, message.candidate, ctx);
  ctx.send(from, { kind: "opinion", isDown: node.isDown, epoch: node.votedIn, vote: node.vote });
}

export function handleDownReply(
  node: WatcherNode,
  message: MessageOf<"opinion">,
  from: NodeId,
  ctx: Ctx,
): void {
  const { isDown, epoch, vote } = message;
  const opinion: Opinion = { isDown, at: ctx.localTime(), epoch, vote };
  node.opinions.set(from, opinion);
}

const enter = (node: WatcherNode, stage: WatcherNode["stage"], ctx: Ctx): void => {
  node.stage = stage;
  node.stageSince = ctx.localTime();
};

/** Whether this sentinel has votes from a majority and from at least `quorum` sentinels. */
function isElected(node: WatcherNode, ctx: Ctx): boolean {
  const votes = [...node.opinions.values()]
    .filter(({ epoch }) => epoch === node.attempt)
    .map(({ vote }) => vote);
  const count = (candidate: NodeId): number => votes.filter((vote) => vote === candidate).length;
  const leading = votes.reduce(
    (best, vote) => (count(vote) > count(best) ? vote : best),
    votes[0] ?? node.id,
  );
  voteFor(node, node.attempt, leading, ctx);
  const own = node.votedIn === node.attempt && node.vote === node.id ? 1 : 0;
  const { servers, quorum } = ctx.settings;
  return count(node.id) + own >= ctx.rules.votesNeeded(ctx.nodes - servers, quorum);
}

/** Returns the healthy replica with the highest offset, or −1 if there is none. */
function bestReplica({ servers, primary }: WatcherNode, ctx: Ctx): NodeId {
  const now = ctx.localTime();
  let best = -1;
  servers.forEach((server, id) => {
    const isFit =
      id !== primary &&
      !server.isClosed &&
      !isDown(server, now, ctx.settings.downAfter) &&
      now - server.pongAt <= REPLY_VALIDITY &&
      now - server.infoReceivedAt <= REPLY_VALIDITY;
    if (isFit && (best < 0 || server.offset > servers[best].offset)) best = id;
  });
  return best;
}

/** Advances the failover state machine by one step. */
function advance(node: WatcherNode, ctx: Ctx): void {
  const { failoverTimeout } = ctx.settings;
  const now = ctx.localTime();
  if (node.stage === "election") {
    if (isElected(node, ctx)) enter(node, "choice", ctx);
    else if (now - node.startedAt > Math.min(ELECTION, failoverTimeout)) enter(node, "none", ctx);
  } else if (node.stage === "choice") {
    node.chosen = bestReplica(node, ctx);
    enter(node, node.chosen < 0 ? "none" : "order", ctx);
  } else if (node.stage === "order") {
    ctx.send(node.chosen, { kind: "promote", epoch: node.attempt });
    enter(node, "promotion", ctx);
  } else if (node.stage === "promotion" && now - node.stageSince > failoverTimeout) enter(node, "none", ctx);
}

export function handleInfoReply(node: WatcherNode, message: MessageOf<"role">, from: NodeId, ctx: Ctx): void {
  const { primary, epoch, offset } = message;
  const server = node.servers[from];
  const now = ctx.localTime();
  Object.assign(server, { offset, infoReceivedAt: now });
  if (node.stage === "promotion" && from === node.chosen) {
    if (primary === from && epoch === node.attempt) {
      switchPrimary(node, from, epoch, ctx);
      sendHello(node, ctx);
      for (let id = 0; id < node.servers.length; id++) reconfigureReplica(node, id, ctx);
    } else ctx.send(from, { kind: "promote", epoch: node.attempt });
    return;
  }
  if (primary === node.primary && epoch === node.since) server.wrongRoleSince = Number.NaN;
  else if (Number.isNaN(server.wrongRoleSince)) server.wrongRoleSince = now;
  else if (now - server.wrongRoleSince > WRONG_ROLE_GRACE && !node.isDown)
    reconfigureReplica(node, from, ctx);
}

/** Tells a server to replicate from the current primary. */
function reconfigureReplica({ primary, since, epoch }: WatcherNode, id: NodeId, ctx: Ctx): void {
  if (id !== primary) ctx.send(id, { kind: "follow", primary, epoch: since, order: epoch });
}

function switchPrimary(node: WatcherNode, primary: NodeId, since: number, ctx: Ctx): void {
  Object.assign(node, { primary, since, isDown: false });
  node.opinions.clear();
  // Discard the roles that servers reported earlier, and force new INFO requests.
  for (const server of node.servers)
    Object.assign(server, { wrongRoleSince: Number.NaN, infoReceivedAt: Number.NEGATIVE_INFINITY });
  enter(node, "none", ctx);
  persistState(node, ctx);
}

function sendHello(node: WatcherNode, ctx: Ctx): void {
  const { primary, since, epoch } = node;
  node.helloSentAt = ctx.localTime();
  forEachOtherSentinel(node, ctx, (sentinel) => ctx.send(sentinel, { kind: "hello", primary, since, epoch }));
}

export function handleHello(
  node: WatcherNode,
  { primary, since, epoch }: MessageOf<"hello">,
  ctx: Ctx,
): void {
  node.epoch = Math.max(node.epoch, epoch);
  if (since > node.since) switchPrimary(node, primary, since, ctx);
}
