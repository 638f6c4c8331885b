/** Settings, messages, node state, and safety rules for mutual exclusion. */
import { DomainError } from "../../../core/errors.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import type { Context, NodeId, Operation, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { costSetting, countSetting, timeoutSetting } from "../../setting-shapes.ts";
import type { Link, Numbered } from "../ordered-links.ts";

export const ALGORITHMS = [
  "central",
  "lamport",
  "ricart-agrawala",
  "maekawa",
  "suzuki-kasami",
  "raymond",
  "token-ring",
] as const;

export const parameters = {
  algorithm: {
    kind: "choice",
    choices: ALGORITHMS,
    default: "ricart-agrawala",
    meaning:
      "mutual exclusion algorithm: node 0 as coordinator (central), a replicated request queue (lamport), permission from all nodes (ricart-agrawala) or from a quorum (maekawa), or a token that is requested by broadcast (suzuki-kasami), requested along a tree (raymond), or passed around a ring (token-ring)",
  },
  hold: costSetting("time that a client spends in the critical section", 0.01),
  branches: countSetting("number of children per node in Raymond's tree; 1 gives a chain", 2, 1),
  rpcTimeout: timeoutSetting(
    "how long a node waits to enter the critical section before it requests retransmission of lost messages; 0 means twice the time that all nodes need to enter once each",
    "automatic",
  ),
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

/** The token. In Suzuki-Kasami, it holds each node's last granted request number and the queue of waiters. */
export interface Token {
  readonly granted: readonly number[];
  readonly waiting: readonly NodeId[];
}

type Kind =
  /** Requests the critical section. `stamp` is a Lamport timestamp or the node's own request number. */
  | "request"
  /** Grants the request with the same `stamp`. */
  | "grant"
  | "release"
  /**
   * Messages for Maekawa's deadlock avoidance. When a quorum member receives a request with higher priority,
   * it sends `inquire` to recall its grant. The grantee gives the grant back with `relinquish`. `failed`
   * informs a requester that it is queued behind another.
   */
  | "inquire"
  | "relinquish"
  | "failed"
  | "token"
  /** An alarm, which requests retransmission of unacknowledged messages. `stamp` is the alarm ID. */
  | "missing"
  /** An explicit acknowledgment, for a link with no reverse traffic. */
  | "taken";

/** A message. All kinds have the same fields, which keeps this hot path fast. */
export type MutexMessage = {
  [K in Kind]: Numbered & { readonly kind: K; readonly stamp: number; readonly token: Token | null };
}[Kind];

/** A queued request for the critical section. */
export interface Request {
  readonly node: NodeId;
  readonly stamp: number;
}

export type Phase = "outside" | "waiting" | "inside";

export interface MutexNode {
  readonly self: NodeId;
  /** The links that are in use, indexed by the node at the other end. */
  readonly links: Link<MutexMessage>[];
  /** Queued client operations. The node's current request is for the first one. */
  readonly operations: Operation[];
  phase: Phase;
  /** Lamport clock. */
  clock: number;
  /** Stamp of this node's current or most recent request. */
  stamp: number;
  /** Nodes that have granted the current request. */
  readonly grants: Set<NodeId>;
  /**
   * Requests queued at this node. In Lamport's and Raymond's algorithms, the queue includes the node's own
   * request.
   */
  requests: Request[];
  /** The request that holds this node's grant, for a central coordinator or a Maekawa quorum member. */
  granted: Request | null;
  // Maekawa state: the members that have sent `failed` or `inquire` for this node's request.
  readonly failedBy: Set<NodeId>;
  readonly inquiredBy: Set<NodeId>;
  /** Requesters that were sent `failed`. `inquired` is true once the current grant has been recalled. */
  readonly told: Set<NodeId>;
  inquired: boolean;
  // State for token-based algorithms.
  token: Token | null;
  /** Suzuki-Kasami: the highest request number received from each node. Empty in other algorithms. */
  readonly asked: number[];
  /**
   * Raymond: the neighbor in the direction of the token. `hasAsked` is true if this node has requested the
   * token from that neighbor.
   */
  towards: NodeId;
  hasAsked: boolean;
  // State for detecting lost messages: the number of timeout checks during the current wait, and the total
  // number of retransmission requests (alarms) that this node has flooded.
  checks: number;
  alarms: number;
  /**
   * For each node, the ID of the latest retransmission request (alarm) from that node that this node has
   * seen.
   */
  readonly heard: Map<NodeId, number>;
  /** Incremented on every entry and exit, so that the invariant is rechecked. */
  revision: number;
  // Metrics. `since` is the local time at which the current wait or critical section began.
  since: number;
  entries: number;
  letters: number;
  secondsWaited: number;
  secondsInside: number;
}

export type Ctx = Context<Settings, MutexMessage, MutexRules>;

/** The rules that mutual exclusion depends on. Mutants override them one at a time. */
export interface MutexRules {
  /** Returns whether `request` has priority over `other`. This must be a total order. */
  comesBefore(request: Request, other: Request): boolean;
  /** Ricart-Agrawala: returns whether to defer the reply until this node leaves the critical section. */
  mustDefer(node: MutexNode, request: Request, rules: MutexRules): boolean;
  /** Returns the number of grants needed, given the number of other nodes. */
  consentsNeeded(others: number): number;
  /** Returns whether the central coordinator may grant another request. */
  mayGrant(granted: Request | null): boolean;
  /**
   * Maekawa: returns whether this node may give a grant back. It may do so only if another quorum member has
   * replied `failed` to its request.
   */
  mayRelinquish(node: MutexNode): boolean;
  /** Returns the token that a node keeps after passing it on. The correct rule returns null. */
  afterPassing(token: Token): Token | null;
  /** Returns a replacement token for a node that suspects a lost token. The correct rule returns null. */
  replaceToken(nodes: number): Token | null;
  /** Returns whether a message may be delivered while `due` earlier messages on its link are missing. */
  isInOrder(due: number): boolean;
}

export const mutexRules: MutexRules = {
  comesBefore: (request, other) =>
    request.stamp < other.stamp || (request.stamp === other.stamp && request.node < other.node),
  mustDefer: ({ phase, self, stamp }, request, { comesBefore }) =>
    phase === "inside" || (phase === "waiting" && comesBefore({ node: self, stamp }, request)),
  consentsNeeded: (others) => others,
  mayGrant: (granted) => granted === null,
  mayRelinquish: ({ phase, failedBy }) => phase === "waiting" && failedBy.size > 0,
  afterPassing: () => null,
  replaceToken: () => null,
  isInOrder: (due) => due === 0,
};

/** The handlers that are specific to one mutual exclusion algorithm. */
export interface Algorithm {
  /**
   * Requests the critical section. The algorithm calls `enter` immediately or once the request is granted.
   */
  ask(node: MutexNode, ctx: Ctx): void;
  /** Called after the node leaves the critical section. */
  leave(node: MutexNode, ctx: Ctx): void;
  readonly on: {
    readonly [K in Kind]?: (node: MutexNode, letter: MutexMessage, from: NodeId, ctx: Ctx) => void;
  };
}

/** Enters the critical section and schedules the exit. A process pause delays the exit. */
export function enter(node: MutexNode, ctx: Ctx): void {
  const now = ctx.localTime();
  node.phase = "inside";
  node.revision++;
  node.entries++;
  node.secondsWaited += now - node.since;
  node.since = now;
  ctx.setWorkTimer("leave", ctx.settings.hold);
}

export function derive(settings: Settings, { nodes, longestRtt }: SystemFacts): Settings {
  if (settings.algorithm === "token-ring" && nodes > 1 && longestRtt === 0)
    throw new DomainError(
      "mutex: network latency must be > 0 with the token-ring algorithm, got links with a latency of 0 s",
    );
  const all = nodes * (settings.hold + longestRtt);
  const branches = settings.algorithm === "raymond" ? settings.branches : parameters.branches.default;
  return { ...settings, branches, rpcTimeout: settings.rpcTimeout || Math.max(0.1, 2 * all) };
}
