/** Mutual exclusion: settings, what is sent, what a node knows, and the rules that safety rests on. */
import { DomainError } from "../../../core/errors.ts";
import type { ValuesOf } from "../../../core/parameters.ts";
import type { Context, NodeId, Operation, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { countSetting, timeSetting } from "../../setting-shapes.ts";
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
      "what decides which node may enter: the first node (central); a queue at all nodes (Lamport); the permission of all nodes (Ricart-Agrawala) or of a node's own quorum (Maekawa); a token, requested by broadcast (Suzuki-Kasami) or along a tree (Raymond), or passed around a ring",
  },
  hold: timeSetting("time that a client is inside", 0.01),
  branches: countSetting("children of a node in Raymond's tree; 1 is a line", 2, 1),
  patience: timeSetting(
    "time that a node waits to enter before it asks for lost messages; 0 is twice what all nodes before it can take",
    0,
  ),
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

/** Who may enter next where a token tells it: by node, the last of its requests that was granted, and who waits. */
export interface Token {
  readonly granted: readonly number[];
  readonly waiting: readonly NodeId[];
}

type Kind =
  /** Wants to enter; `stamp` numbers the request, with Lamport's clock or the node's own count. */
  | "request"
  /** Consent to the request of that stamp. */
  | "grant"
  | "release"
  /** Maekawa's: an earlier request waits, is the grant still needed? No, others have failed me; you wait for others. */
  | "inquire"
  | "relinquish"
  | "failed"
  | "token"
  /** Somebody waits for long: what each end of a link has sent and taken. `stamp` numbers the alarm. */
  | "missing"
  /** What has been taken, on a link that otherwise leads one way. */
  | "taken";

/** One shape for all: they are many. */
export type Letter = {
  [K in Kind]: Numbered & { readonly kind: K; readonly stamp: number; readonly token: Token | null };
}[Kind];

/** A request in somebody's queue. */
export interface Request {
  readonly node: NodeId;
  readonly stamp: number;
}

export type Phase = "outside" | "waiting" | "inside";

export interface MutexNode {
  readonly self: NodeId;
  readonly links: Map<NodeId, Link<Letter>>;
  /** Operations of clients here: the node asks for the first one. */
  readonly operations: Operation[];
  phase: Phase;
  /** Lamport's clock; of Suzuki and Kasami the number of requests. */
  clock: number;
  /** The stamp of the own request, the last one while outside. */
  stamp: number;
  /** Consents to it so far. */
  readonly grants: Set<NodeId>;
  /** Requests of others that wait here, and the own one where it queues with them. */
  requests: Request[];
  /** Whose request this node has granted, where it grants one at a time. */
  granted: Request | null;
  // ---- Maekawa's: who has failed the own request, or may have its grant back; and whether the grant given was asked back
  readonly failedBy: Set<NodeId>;
  readonly inquiredBy: Set<NodeId>;
  /** Requests here that were told to wait. */
  readonly told: Set<NodeId>;
  inquired: boolean;
  // ---- where there is a token
  token: Token | null;
  /** The highest request of each node; empty where tokens are not broadcast for. */
  readonly asked: number[];
  /** Raymond's: the neighbour towards the token, and whether it was asked. */
  towards: NodeId;
  hasAsked: boolean;
  // ---- waiting for long
  looks: number;
  alarms: number;
  /** By who raised it: the last alarm that was heard of. */
  readonly heard: Map<NodeId, number>;
  /** Changes of what `always` reads. */
  revision: number;
  // ---- counted for measures
  since: number;
  entries: number;
  letters: number;
  secondsWaited: number;
  secondsInside: number;
}

export type Ctx = Context<Settings, Letter, MutexRules>;

/** What exclusion rests on. */
export interface MutexRules {
  /** Requests are in one order, whoever looks. */
  comesBefore(request: Request, other: Request): boolean;
  /** Ricart and Agrawala's: whether a request is answered only when this node has left. */
  mustDefer(node: MutexNode, request: Request, rules: MutexRules): boolean;
  /** Consents that a node needs of so many others. */
  consentsNeeded(others: number): number;
  /** Whether whoever grants one request at a time may grant the next. */
  mayGrant(granted: Request | null): boolean;
  /** Maekawa's: whether a grant may be given back: once it is certain that others are missing. */
  mayRelinquish(node: MutexNode): boolean;
  /** What is left of a token at whoever has sent it on. */
  afterPassing(token: Token): Token | null;
  /** A token for whoever has waited for it so long that it might be lost. */
  replaceToken(nodes: number): Token | null;
  /** Whether a message is handled that comes when `due` others of its link must come first. */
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

/** What an algorithm adds to what all nodes do. */
export interface Algorithm {
  /** The node wants to enter; it does by `enter`, now or later. */
  ask(node: MutexNode, ctx: Ctx): void;
  /** It has left. */
  leave(node: MutexNode, ctx: Ctx): void;
  readonly on: { readonly [K in Kind]?: (node: MutexNode, letter: Letter, from: NodeId, ctx: Ctx) => void };
}

/** The node's client is inside, and leaves when it is done: a pause puts that off. */
export function enter(node: MutexNode, ctx: Ctx): void {
  const now = ctx.localTime();
  node.phase = "inside";
  node.revision++;
  node.entries++;
  node.secondsWaited += now - node.since;
  node.since = now;
  if (ctx.setWorkTimer === undefined) ctx.setTimer("leave", ctx.settings.hold);
  else ctx.setWorkTimer("leave", ctx.settings.hold);
}

export function derive(settings: Settings, { nodes, longestRtt }: SystemFacts): Settings {
  if (settings.algorithm === "token-ring" && nodes > 1 && longestRtt === 0)
    throw new DomainError("mutex: network must take time where a token goes round, got links of 0 s");
  const all = nodes * (settings.hold + longestRtt);
  const branches = settings.algorithm === "raymond" ? settings.branches : parameters.branches.default;
  return { ...settings, branches, patience: settings.patience || Math.max(0.1, 2 * all) };
}
