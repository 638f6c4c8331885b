/**
 * Multi-Raft. Keys are sharded across many consensus groups, whose leaders are spread over the nodes.
 *
 * Source: Huang et al., "TiDB: A Raft-based HTAP Database", VLDB 2020, §3. Gateways follow Taft et al.,
 * "CockroachDB: The Resilient Geo-Distributed SQL Database", SIGMOD 2020, §2.
 *
 * Promises: Every key is linearizable.
 *
 * Assumes: The same as the groups' consensus protocol.
 *
 * Leaves out: Splitting and moving groups, and coalescing heartbeats across groups.
 *
 * Any node accepts a client's operation and forwards it to the leader of the key's group, which may be the
 * node itself. Group g runs on consecutive nodes starting at node g, and its first member leads it until
 * something fails.
 */

import { DomainError } from "../../../core/errors.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import type { Plain } from "../../../semantics/semantics.ts";
import type {
  AnyProtocol,
  Context,
  NodeId,
  Operation,
  Protocol,
  SystemFacts,
} from "../../../simulation/protocol.ts";
import { batchSettings, headerBytesSetting, heartbeatIntervalSetting } from "../../consensus/settings.ts";
import { busiestShare } from "../../measure-shapes.ts";
import { Calls, Group } from "../../parts/calls.ts";
import { LOGS, logOf, logSetting } from "../../parts/logs.ts";
import type { Part, PartReply } from "../../parts/part.ts";
import { type Holder, type Own, partIn, type SharedDisk, withParts } from "../../parts/with-parts.ts";
import { nodeCountSetting, timeoutSetting } from "../../setting-shapes.ts";
import { BY_KEY, LEADERLESS } from "../../usual-load.ts";

const parameters = {
  groups: nodeCountSetting(
    "number of consensus groups (shards) that keys are spread over; 0 means one per node",
    "automatic",
  ),
  replicas: nodeCountSetting(
    "replication factor: number of nodes in each group; 0 means three, or all nodes if there are fewer",
    "automatic",
  ),
  log: logSetting,
  rpcTimeout: timeoutSetting(
    "timeout after which a request is resent to another member of its group; 0 means a value derived from the longest round-trip time and the disk write time",
    "automatic",
  ),
  heartbeatInterval: heartbeatIntervalSetting,
  electionTimeoutMin: timeoutSetting(
    "minimum election timeout of the groups; 0 uses the consensus protocol's default",
    "automatic",
  ),
  electionTimeoutMax: timeoutSetting(
    "maximum election timeout of the groups; 0 means twice the minimum",
    "automatic",
  ),
  headerBytes: headerBytesSetting,
  ...batchSettings,
} as const;

type Settings = ValuesOf<typeof parameters>;

export type MultiRaftMessage =
  | PartReply
  | { readonly kind: "askGroup"; readonly operation: Operation }
  | {
      readonly kind: "answered";
      readonly operation: Operation;
      readonly value: number;
      readonly answer: Plain | undefined;
    }
  /** A redirect from a node that is not the group's leader. `leader` is a hint. */
  | { readonly kind: "elsewhere"; readonly operation: Operation; readonly leader: NodeId | null };

type MessageOf<Kind extends MultiRaftMessage["kind"]> = Extract<MultiRaftMessage, { kind: Kind }>;
type Ctx = Context<Settings, MultiRaftMessage>;

interface MultiRaftNode extends Holder {
  /** Client requests that this node has forwarded as a gateway, by operation ID. */
  readonly calls: Calls<MultiRaftMessage>;
  readonly groups: readonly Group[];
  /** The gateway that sent each operation now in progress in this node's groups, by operation ID. */
  readonly gateways: Map<number, NodeId>;
  served: number;
  sentOn: number;
}

const groupOf = ({ key }: Operation, { settings }: Ctx): number => key % settings.groups;

const membersOf = (group: number, { replicas }: Settings, nodes: number): NodeId[] =>
  Array.from({ length: replicas }, (_, i) => (group + i) % nodes);

function boot({ settings, nodes }: Ctx, _disk: object | null, parts: readonly Part[]): MultiRaftNode {
  const groups = Array.from({ length: settings.groups }, (_, i) => new Group(membersOf(i, settings, nodes)));
  const calls = new Calls<MultiRaftMessage>("unanswered", settings.rpcTimeout);
  return { parts, calls, groups, gateways: new Map(), served: 0, sentOn: 0 };
}

function request(node: MultiRaftNode, operation: Operation, ctx: Ctx): void {
  const group = node.groups[groupOf(operation, ctx)];
  if (group.to !== ctx.self) node.sentOn++;
  node.calls.ask(operation.id, group, { kind: "askGroup", operation }, ctx);
}

function askGroup(node: MultiRaftNode, { operation }: MessageOf<"askGroup">, from: NodeId, ctx: Ctx): void {
  node.gateways.set(operation.id, from);
  partIn(node, groupOf(operation, ctx))?.request(operation, ctx);
}

function replied(node: MultiRaftNode, m: MessageOf<"replied">, _from: NodeId, ctx: Ctx): void {
  const { operation, value, answer } = m;
  node.served++;
  ctx.send(takeGateway(node, operation, ctx), { kind: "answered", operation, value, answer });
}

function rejected(node: MultiRaftNode, m: MessageOf<"rejected">, _from: NodeId, ctx: Ctx): void {
  const { operation, leader } = m;
  ctx.send(takeGateway(node, operation, ctx), { kind: "elsewhere", operation, leader });
}

/**
 * Removes and returns the gateway (the node that forwarded an operation) that is waiting for the reply. No
 * gateway waits for a duplicate reply. In that case, returns this node's own ID, and this node then ignores
 * the reply.
 */
function takeGateway({ gateways }: MultiRaftNode, { id }: Operation, { self }: Ctx): NodeId {
  const gateway = gateways.get(id) ?? self;
  gateways.delete(id);
  return gateway;
}

function answered(node: MultiRaftNode, m: MessageOf<"answered">, _from: NodeId, ctx: Ctx): void {
  if (node.calls.answered(m.operation.id) !== undefined) ctx.reply(m.operation, m.value, 0, m.answer);
}

function derive(settings: Settings, facts: SystemFacts): Settings {
  const replicas = settings.replicas || Math.min(3, facts.nodes);
  const log = logOf(LOGS, { ...settings, replicas }, facts).settings;
  const { heartbeatInterval, electionTimeoutMin, electionTimeoutMax } = log;
  return {
    ...settings,
    ...({ heartbeatInterval, electionTimeoutMin, electionTimeoutMax } as Partial<Settings>),
    groups: settings.groups || facts.nodes,
    replicas,
    rpcTimeout: settings.rpcTimeout || Math.max(0.1, 5 * facts.longestRtt + 10 * facts.write),
  };
}

const own: Own<typeof parameters, MultiRaftNode, MultiRaftMessage, object, unknown> = {
  name: "multi-raft",
  title: "Multi-Raft: keys sharded across consensus groups",
  source: "Huang et al., TiDB, VLDB 2020, §3; Taft et al., CockroachDB, SIGMOD 2020, §2",
  promises: "every key is linearizable",
  assumes: "the same as the groups' consensus protocol",
  leavesOut: "splitting and moving groups, coalesced heartbeats",
  parameters,
  nodeLimit: "groupNodes",
  defaults: { ...LEADERLESS, ...BY_KEY },
  entry: "any",
  traits: ({ replicas, groups }) => ({ copies: replicas, shards: groups }),
  calls: true,
  derive,
  check({ replicas }, nodes) {
    if (replicas > nodes)
      throw new DomainError(`multi-raft: replicas must be <= nodes ${nodes}, got ${replicas}`);
  },
  boot,
  ready: () => true,
  request,
  timers: { unanswered: (node, ctx) => node.calls.look(ctx) },
  messages: {
    askGroup,
    replied,
    rejected,
    answered,
    elsewhere: (node, { operation, leader }, _from, ctx) => node.calls.redirected(operation.id, leader, ctx),
  },
  // A write carries its value in the request, and a read carries it in the reply.
  bytes: (message, { headerBytes }) =>
    headerBytes +
    (message.kind === "elsewhere" || (message.operation.kind === "read") === (message.kind === "askGroup")
      ? 0
      : message.operation.bytes),
  leads: ({ parts }) => parts.some(({ protocol, state }) => protocol.leads?.(state) ?? false),
  sometimes: {
    sentOn: (nodes) => nodes.some(({ sentOn }) => sentOn > 0),
    severalServe: (nodes) => nodes.filter(({ served }) => served > 0).length > 1,
  },
  counts: ({ served }) => ({ served }),
  measures: { busiestShare: busiestShare("served") },
};

/** Builds Multi-Raft over a choice of consensus protocols: the built-in ones, or a mutant. */
export const multiRaftOver = (
  logs: readonly AnyProtocol[],
): Protocol<typeof parameters, MultiRaftNode, MultiRaftMessage, SharedDisk<object>> =>
  withParts(own, {
    protocols: logs,
    groups: ({ groups }) => groups,
    inner: (settings) => logOf(logs, settings),
    seatsOf: (node, settings, nodes) =>
      Array.from({ length: settings.groups }, (_, group) => ({
        group,
        members: membersOf(group, settings, nodes),
      })).filter(({ members }) => members.includes(node)),
  });

/**
 * Multi-Raft sharding, as in TiDB and CockroachDB: each shard is a consensus group with its own leader. Any
 * node accepts requests, and the groups can run any built-in log protocol.
 *
 * @example multiRaft({ network: network.lan({ nodes: 5, rtt: ms(1) }), groups: 20 }).settings.replicas; // => 3
 */
export const multiRaft = multiRaftOver(LOGS);
