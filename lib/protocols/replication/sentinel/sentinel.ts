/**
 * Redis Sentinel: asynchronous primary-replica replication, with separate sentinel nodes that perform
 * failover.
 *
 * Source: Redis 7.0, src/sentinel.c and src/replication.c; Redis documentation, "High availability with Redis
 * Sentinel".
 *
 * Promises: At most one primary per epoch. After a failover, all servers follow the new primary.
 *
 * Assumes: Nodes crash and recover. Messages may be lost, duplicated, or reordered, but not forged. Servers
 * keep an append-only file.
 *
 * Leaves out: Partial resynchronization (a replica that misses a write gets a full copy), replica priorities,
 * and primary discovery in client libraries (the contacted node redirects the client instead).
 *
 * The primary acknowledges a write before any replica has it. A partitioned primary keeps accepting writes,
 * and loses them when it rejoins as a replica (see the `lostWrites` metric). Set `minReplicas` to make it
 * stop accepting them.
 */
import { DomainError } from "../../../core/errors.ts";
import { majority } from "../../../core/spec/system.ts";
import type { CountedAt } from "../../../simulation/custom-metrics.ts";
import type { Protocol, SystemFacts } from "../../../simulation/protocol.ts";
import { leaderIn } from "../../consensus/final-state.ts";
import { leaderMeasures, stalenessMeasures } from "../../measure-shapes.ts";
import { lostWrites, SILENT_INTERVALS, withMissingWrites } from "../lost-writes.ts";
import {
  copy,
  emptyDisk,
  follow,
  handleCheck,
  handleFullSync,
  handleOffsetReport,
  handleResync,
  isPrimary,
  missingWrites,
  newServer,
  promote,
  report,
  serve,
} from "./server.ts";
import {
  type Durable,
  messageBytes,
  parameters,
  recordBytes,
  type SentinelMessage,
  type SentinelNode,
  type SentinelRecord,
  type SentinelRules,
  type ServerNode,
  type Settings,
} from "./state.ts";
import {
  handleDownQuery,
  handleDownReply,
  handleHello,
  handleInfoReply,
  newWatcher,
  PING,
  pong,
  round,
} from "./watch.ts";

export const sentinelRules: SentinelRules = {
  mayVote: (voted, asked) => asked > voted,
  isNext: (last, offset) => offset === last + 1,
  votesNeeded: (sentinels, quorum) => Math.max(majority(sentinels), quorum),
};

const serversOf = (nodes: readonly SentinelNode[]): ServerNode[] =>
  nodes.filter((node): node is ServerNode => node.kind === "server");

function derive(settings: Settings, { nodes }: SystemFacts): Settings {
  const servers = settings.servers || Math.ceil(nodes / 2);
  return { ...settings, servers, quorum: settings.quorum || majority(nodes - servers) };
}

/** Returns 1 for a primary that is down, and one vote of the quorum for a sentinel that has lost contact with it. */
function pendingFailover(node: SentinelNode, { now, settings, upFor }: CountedAt<Settings>): number {
  if (node.kind === "server") return Number(isPrimary(node) && upFor(node.id) === 0);
  const isSilent = now - node.servers[node.primary].pongAt > SILENT_INTERVALS * PING;
  return isSilent ? 1 / settings.quorum : 0;
}

function check({ servers, quorum, minReplicas, downAfter }: Settings, nodes: number): void {
  const fail = (name: string, must: string, got: number): never => {
    throw new DomainError(`sentinel: ${name} must be ${must}, got ${got}`);
  };
  if (servers < 1 || servers >= nodes)
    fail("servers", `>= 1 and < nodes ${nodes} (the remaining nodes are sentinels)`, servers);
  if (quorum > nodes - servers) fail("quorum", `<= sentinels ${nodes - servers}`, quorum);
  if (minReplicas >= servers) fail("minReplicas", `< servers ${servers}`, minReplicas);
  if (downAfter === 0) fail("downAfter", "> 0 s", downAfter);
}

function store(disk: Durable, record: SentinelRecord): void {
  if (record.kind === "write") {
    disk.offset = record.offset;
    disk.machine.writeOnce(record.write);
    return;
  }
  const { kind, ...kept } = record;
  Object.assign(disk, kept, kind === "data" ? { machine: record.machine.copy() } : {});
}

/** Checks that two servers with the same history and offset have the same values. */
function isSameCopy(a: ServerNode, b: ServerNode): boolean {
  if (a.history < 0 || a.history !== b.history || a.offset !== b.offset) return true;
  const values = a.machine.values.entries();
  const others = b.machine.values.entries();
  return (
    values.length === others.length &&
    values.every(([key, value], i) => key === others[i][0] && value === others[i][1])
  );
}

/** Recovery condition: all live servers follow the same primary and have synchronized with it. */
const replicasAgree = () => (nodes: readonly SentinelNode[]) =>
  serversOf(nodes).every(
    ({ primary, history }, _, [first]) => primary === first.primary && history === first.history,
  );

/**
 * Redis Sentinel: a primary with asynchronous replicas, plus sentinel nodes that monitor it and perform
 * failover.
 *
 * @example sentinel({ network: network.lan({ nodes: 6, rtt: ms(1) }) }).settings.servers; // => 3
 */
export const sentinel: Protocol<typeof parameters, SentinelNode, SentinelMessage, Durable, SentinelRules> = {
  name: "sentinel",
  title: "Primary with replicas and sentinels (Redis)",
  source: "Redis 7.0, src/sentinel.c",
  promises: "at most one primary per epoch; writes lost in a failover are measured",
  assumes:
    "nodes crash and recover; messages may be lost, duplicated, or reordered, but not forged; servers keep an append-only file",
  leavesOut: "partial resynchronization, replica priorities, primary discovery in client libraries",
  parameters,
  nodeLimit: "groupNodes",
  defaults: { nodes: 6 },
  rules: sentinelRules,
  entry: "any",
  traits: ({ servers }) => ({ copies: servers, isAsynchronous: true }),
  answers: "eventual",
  derive,
  check,
  durable: { empty: emptyDisk, store: (disk, record) => store(disk, record as SentinelRecord) },
  boot: (ctx, disk) => (ctx.self < ctx.settings.servers ? newServer(ctx, disk) : newWatcher(ctx, disk)),
  ready: () => true,
  request(node, operation, ctx) {
    if (node.kind === "server") serve(node, operation, ctx);
    else ctx.refuse(operation, node.primary);
  },
  timers: {
    report(node, ctx) {
      if (node.kind === "server") report(node, ctx);
    },
    round(node, ctx) {
      if (node.kind === "sentinel") round(node, ctx);
    },
  },
  messages: {
    copy(node, message, from, ctx) {
      if (node.kind === "server") copy(node, message, from, ctx);
    },
    held(node, message, from, ctx) {
      if (node.kind === "server") handleOffsetReport(node, message, from, ctx);
    },
    check(node, message, from, ctx) {
      if (node.kind === "server") handleCheck(node, message, from, ctx);
    },
    resync(node, message, from, ctx) {
      if (node.kind === "server") handleResync(node, message, from, ctx);
    },
    data(node, message, from, ctx) {
      if (node.kind === "server") handleFullSync(node, message, from, ctx);
    },
    ping: (_node, _message, from, ctx) => ctx.send(from, { kind: "pong" }),
    pong(node, _message, from, ctx) {
      if (node.kind === "sentinel") pong(node.servers[from], ctx.localTime());
    },
    info(node, _message, from, ctx) {
      if (node.kind !== "server") return;
      const { primary, epoch, offset } = node;
      ctx.send(from, { kind: "role", primary, epoch, offset });
    },
    role(node, message, from, ctx) {
      if (node.kind === "sentinel") handleInfoReply(node, message, from, ctx);
    },
    promote(node, message, _from, ctx) {
      if (node.kind === "server") promote(node, message, ctx);
    },
    follow(node, message, _from, ctx) {
      if (node.kind === "server") follow(node, message, ctx);
    },
    ask(node, message, from, ctx) {
      if (node.kind === "sentinel") handleDownQuery(node, message, from, ctx);
    },
    opinion(node, message, from, ctx) {
      if (node.kind === "sentinel") handleDownReply(node, message, from, ctx);
    },
    hello(node, message, _from, ctx) {
      if (node.kind === "sentinel") handleHello(node, message, ctx);
    },
    closed(node, _message, from) {
      if (node.kind === "sentinel" && from < node.servers.length) node.servers[from].isClosed = true;
    },
  },
  closed: { kind: "closed" },
  bytes: messageBytes,
  recordBytes: (record, settings) => recordBytes(record as SentinelRecord, settings),
  role: (node, { servers }) => (node < servers ? "server" : "sentinel"),
  leads: (node) => node.kind === "server" && isPrimary(node),
  always: {
    copiesAgree: (nodes) => {
      const [first, ...others] = serversOf(nodes);
      return first === undefined || others.every((other) => isSameCopy(first, other));
    },
  },
  recoveryConditions: { replicasAgree },
  replicatedLog: {
    progress: (node) => ("offset" in node ? { applied: node.offset, epoch: node.era } : null),
  },
  sometimes: {
    replaced: (nodes) => nodes.some((node) => node.kind === "sentinel" && node.since > 0),
    copiedAll: (nodes) => serversOf(nodes).some(({ copied }) => copied > 0),
  },
  describe: (node) =>
    node.kind === "server"
      ? `${isPrimary(node) ? "primary" : `replica of ${node.primary}`} in epoch ${node.epoch}, ${node.offset} writes`
      : `sentinel, primary ${node.primary}${node.isDown ? " (down)" : ""}, ${node.stage === "none" ? "monitoring" : node.stage}`,
  // The sentinels then agree, elect one of them, and promote a replica.
  failoverTime: ({ downAfter }) => downAfter + 3 * PING,
  counts(node, at) {
    const { timesLed = 0, acknowledged = 0, lost = 0 } = node.kind === "server" ? node : {};
    return { timesLed, acknowledged, lost, pendingFailover: at ? pendingFailover(node, at) : 0 };
  },
  countOn(node, before) {
    if (node.kind === "server" && before.kind === "server") node.answered = before.answered;
  },
  finalCounts(counts, node, nodes) {
    const [latest] = serversOf(nodes)
      .filter(isPrimary)
      .sort((a, b) => b.epoch - a.epoch);
    if (latest === undefined) return counts;
    if (node.kind !== "server") return node.primary === latest.id ? counts : withMissingWrites(counts, 0);
    if (node !== latest) return withMissingWrites(counts, missingWrites(node, latest.machine));
    return { ...counts, lost: Math.min(counts["acknowledged"], counts["lost"]) };
  },
  measures: {
    ...stalenessMeasures,
    lostWrites,
    ...leaderMeasures,
  },
  outcome: (nodes, end) => ({
    leader: leaderIn(
      nodes,
      end,
      (node) => node.kind === "server" && isPrimary(node),
      (node) => (node.kind === "server" ? node.epoch : 0),
    ),
  }),
};
