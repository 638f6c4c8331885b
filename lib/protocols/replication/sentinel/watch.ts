/**
 * The sentinel role of `sentinel`, which monitors the servers and performs failover.
 *
 * This follows Redis 7.0, src/sentinel.c. All work happens on timer ticks, 10 to 19 per second
 * (`sentinelTimer`), and a failover advances one step per tick (`sentinelFailoverStateMachine`). A failover
 * therefore takes about five ticks once a quorum of sentinels considers the primary down.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import type { Ctx, Durable, Opinion, SentinelMessage, Watched, WatcherNode } from "./state.ts";

/** Seconds between pings (at most), between is-master-down queries, and between hello messages. */
const [PING, ASK, HELLO] = [1, 1, 2];
/** Seconds between INFO requests, normally and during a failover. */
const [INFO, INFO_SOON] = [10, 1];
/** Seconds for which a reply from a replica or another sentinel remains valid. */
const OLD = 5;
/** The election timeout, and the maximum random delay that desynchronizes sentinels, both in seconds. */
const [ELECTION, DESYNC] = [10, 1];
/** Seconds for which a server may report an unexpected role before a sentinel reconfigures it. */
const STRANGE = 4 * HELLO;

type Said<Kind extends SentinelMessage["kind"]> = Extract<SentinelMessage, { kind: Kind }>;

/** Schedules the next tick. The interval is random so that sentinels do not run in lockstep. */
const nextRound = (ctx: Ctx): void => ctx.setTimer("round", 1 / (10 + ctx.random.integer(10)));

export function newWatcher(ctx: Ctx, disk: Durable | null): WatcherNode {
  nextRound(ctx);
  const now = ctx.localTime();
  const watched = (): Watched => ({
    silentSince: Number.NaN,
    pingedAt: now - PING * ctx.random.uniform(),
    answeredAt: now,
    isClosed: false,
    openedAt: Number.NEGATIVE_INFINITY,
    askedAt: Number.NEGATIVE_INFINITY,
    offset: 0,
    toldAt: now,
    strangeSince: Number.NaN,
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
    greetedAt: now,
  };
}

/**
 * Persists the vote and the current primary, so that a restarted sentinel neither votes twice nor reverts a
 * failover.
 */
const keep = ({ since, votedIn, primary, vote }: WatcherNode, ctx: Ctx): void =>
  ctx.persist({ kind: "role", epoch: since, order: votedIn, primary, vote, history: 0, era: 0 });

function others(node: WatcherNode, ctx: Ctx, send: (sentinel: NodeId) => void): void {
  for (let sentinel = ctx.settings.servers; sentinel < ctx.nodes; sentinel++)
    if (sentinel !== node.id) send(sentinel);
}

export function round(node: WatcherNode, ctx: Ctx): void {
  const now = ctx.localTime();
  const { downAfter, quorum, failoverTimeout } = ctx.settings;
  keepInTouch(node, node.servers[node.primary], node.primary, now, ctx);
  node.isDown = isDown(node.servers[node.primary], now, downAfter);
  const agree = [...node.opinions.values()].filter((one) => one.isDown && now - one.at <= OLD).length;
  const isCertain = node.isDown && 1 + agree >= quorum;
  if (isCertain && node.stage === "none" && now - node.startedAt >= 2 * failoverTimeout) {
    node.attempt = ++node.epoch;
    node.startedAt = now + DESYNC * ctx.random.uniform();
    enter(node, "election", ctx);
    others(node, ctx, (sentinel) => ask(node, sentinel, ctx));
  }
  advance(node, ctx);
  if (node.isDown)
    others(node, ctx, (sentinel) => {
      if (now - (node.opinions.get(sentinel)?.at ?? Number.NEGATIVE_INFINITY) >= ASK)
        ask(node, sentinel, ctx);
    });
  node.servers.forEach((server, id) => {
    if (id !== node.primary) keepInTouch(node, server, id, now, ctx);
  });
  if (now - node.greetedAt >= HELLO) greet(node, ctx);
  nextRound(ctx);
}

/**
 * Whether a server is subjectively down (SDOWN): it has been unresponsive, or in the wrong role, for too
 * long.
 */
const isDown = ({ silentSince, isClosed, answeredAt, strangeSince }: Watched, now: number, after: number) =>
  now - silentSince > after ||
  (Number.isNaN(silentSince) && isClosed && now - answeredAt > after) ||
  now - strangeSince > after + 2 * INFO;

/** Sends PING and INFO to a server when they are due. Reopens a closed connection at most once per second. */
function keepInTouch(node: WatcherNode, server: Watched, id: NodeId, now: number, ctx: Ctx): void {
  const every = Math.min(PING, ctx.settings.downAfter);
  if (server.isClosed) {
    if (now - server.openedAt < PING) return;
    server.isClosed = false;
    server.openedAt = now;
    ping(server, id, now, ctx);
    return;
  }
  if (now - server.answeredAt > every && now - server.pingedAt > every / 2) ping(server, id, now, ctx);
  const isUrgent = node.stage !== "none" && id !== node.primary;
  // As in Redis, the interval runs from the last reply, so a server is queried as soon as it is reachable
  // again.
  if (now - server.toldAt <= (isUrgent ? INFO_SOON : INFO) || now - server.askedAt <= INFO_SOON) return;
  server.askedAt = now;
  ctx.send(id, { kind: "info" });
}

function ping(server: Watched, id: NodeId, now: number, ctx: Ctx): void {
  server.pingedAt = now;
  if (Number.isNaN(server.silentSince)) server.silentSince = now;
  ctx.send(id, { kind: "ping" });
}

export function pong(server: Watched, now: number): void {
  server.answeredAt = now;
  server.silentSince = Number.NaN;
}

const ask = ({ stage, epoch, id }: WatcherNode, sentinel: NodeId, ctx: Ctx): void =>
  ctx.send(sentinel, { kind: "ask", epoch, candidate: stage === "none" ? -1 : id });

/** Votes at most once per epoch. A vote for another sentinel postpones this one's own failover attempt. */
function voteFor(node: WatcherNode, epoch: number, candidate: NodeId, ctx: Ctx): void {
  node.epoch = Math.max(node.epoch, epoch);
  if (!ctx.rules.mayVote(node.votedIn, epoch) || node.epoch > epoch) return;
  node.vote = candidate;
  node.votedIn = epoch;
  if (candidate !== node.id) node.startedAt = ctx.localTime() + DESYNC * ctx.random.uniform();
  keep(node, ctx);
}

export function answerAsk(node: WatcherNode, message: Said<"ask">, from: NodeId, ctx: Ctx): void {
  if (message.candidate >= 0) voteFor(node, message.epoch, message.candidate, ctx);
  ctx.send(from, { kind: "opinion", isDown: node.isDown, epoch: node.votedIn, vote: node.vote });
}

export function hearOpinion(node: WatcherNode, message: Said<"opinion">, from: NodeId, ctx: Ctx): void {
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
      now - server.answeredAt <= OLD &&
      now - server.toldAt <= OLD;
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

export function hearRole(node: WatcherNode, message: Said<"role">, from: NodeId, ctx: Ctx): void {
  const { primary, epoch, offset } = message;
  const server = node.servers[from];
  const now = ctx.localTime();
  Object.assign(server, { offset, toldAt: now });
  if (node.stage === "promotion" && from === node.chosen) {
    if (primary === from && epoch === node.attempt) {
      appoint(node, from, epoch, ctx);
      greet(node, ctx);
      for (let id = 0; id < node.servers.length; id++) lead(node, id, ctx);
    } else ctx.send(from, { kind: "promote", epoch: node.attempt });
    return;
  }
  if (primary === node.primary && epoch === node.since) server.strangeSince = Number.NaN;
  else if (Number.isNaN(server.strangeSince)) server.strangeSince = now;
  else if (now - server.strangeSince > STRANGE && !node.isDown) lead(node, from, ctx);
}

/** Tells a server to replicate from the current primary. */
function lead({ primary, since, epoch }: WatcherNode, id: NodeId, ctx: Ctx): void {
  if (id !== primary) ctx.send(id, { kind: "follow", primary, epoch: since, order: epoch });
}

function appoint(node: WatcherNode, primary: NodeId, since: number, ctx: Ctx): void {
  Object.assign(node, { primary, since, isDown: false });
  node.opinions.clear();
  // Discard the roles that servers reported earlier, and force new INFO requests.
  for (const server of node.servers)
    Object.assign(server, { strangeSince: Number.NaN, toldAt: Number.NEGATIVE_INFINITY });
  enter(node, "none", ctx);
  keep(node, ctx);
}

function greet(node: WatcherNode, ctx: Ctx): void {
  const { primary, since, epoch } = node;
  node.greetedAt = ctx.localTime();
  others(node, ctx, (sentinel) => ctx.send(sentinel, { kind: "hello", primary, since, epoch }));
}

export function hearHello(node: WatcherNode, { primary, since, epoch }: Said<"hello">, ctx: Ctx): void {
  node.epoch = Math.max(node.epoch, epoch);
  if (since > node.since) appoint(node, primary, since, ctx);
}
