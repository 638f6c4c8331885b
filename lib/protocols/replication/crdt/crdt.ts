/**
 * State-based CRDTs: counters, sets, and registers. Replicas reply immediately and converge through gossip.
 *
 * Source: Shapiro, Preguiça, Baquero, and Zawirski, "Conflict-free replicated data types", SSS 2011, §2. Each
 * replica periodically sends its state to a peer, which merges it. Deltas follow Almeida, Shoker, and
 * Baquero, "Delta state replicated data types", JPDC 111, 2018, §4.2.
 *
 * Promises: Strong eventual consistency, meaning that replicas that have seen the same updates have the
 * same state. Every run checks this.
 *
 * Assumes: Persisted records are durable. Clients do not retry updates, because a retry would be applied
 * twice.
 *
 * Leaves out: Deltas smaller than a key, avoiding back-propagation of deltas (Enes et al., ICDE 2019), and
 * membership changes.
 */

import type { ValuesOf } from "../../../core/settings/parameters.ts";
import { total } from "../../../simulation/custom-metrics.ts";
import type { Context, NodeId, Operation, Protocol } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { stalenessMeasures } from "../../measure-shapes.ts";
import { LEADERLESS } from "../../usual-load.ts";
import {
  areConsistent,
  type CrdtRules,
  crdtRules,
  dataTypes,
  hasSeen,
  initialState,
  type KeyState,
  merged,
  stateBytes,
  type Tag,
  type TypeName,
} from "./types.ts";

export type { CrdtRules, KeyState } from "./types.ts";
export { crdtRules } from "./types.ts";

const parameters = {
  counter: {
    kind: "choice",
    choices: ["PN", "G"],
    default: "PN",
    meaning: "counter type: PN supports increments and decrements; G is grow-only and half the size",
    source: "Shapiro et al., INRIA RR-7506, 2011, §3.1",
  },
  set: {
    kind: "choice",
    choices: ["OR", "LWW"],
    default: "OR",
    meaning:
      "set type, which resolves a concurrent add and remove: in OR (observed-remove) the add wins; in LWW the last writer wins",
    source: "Shapiro et al., INRIA RR-7506, 2011, §3.3",
  },
  gossip: {
    dimension: "time",
    above: 0,
    default: 0.1,
    meaning: "gossip interval: time between a replica's messages, each sent to a random peer",
  },
  deltas: {
    kind: "boolean",
    default: false,
    meaning:
      "whether to send only the keys that changed since the receiver's last acknowledgment, instead of the full state",
    source: "Almeida et al., JPDC 2018, §4.2",
  },
  headerBytes: headerBytesSetting,
} as const;

type Settings = ValuesOf<typeof parameters>;
type States = readonly (readonly [key: number, state: KeyState])[];

export type CrdtMessage =
  | { readonly kind: "states"; readonly states: States; readonly upTo: number }
  /** Acknowledges all changes up to `upTo`. Sent only when `deltas` is on. */
  | { readonly kind: "merged"; readonly upTo: number };

export interface CrdtNode {
  readonly states: Map<number, KeyState>;
  /** For each key, the sequence number of its latest change. These numbers increase monotonically. */
  readonly changes: Map<number, number>;
  lastChange: number;
  /** For each peer, the sequence number of the latest change that the peer has acknowledged. */
  readonly acknowledged: Map<NodeId, number>;
  /** Number of merges of concurrent updates, where each side had an update that the other lacked. */
  concurrentMerges: number;
  /** Bytes sent to other replicas. */
  sent: number;
}

type Ctx = Context<Settings, CrdtMessage, CrdtRules>;

function typeOf({ call }: Operation, { counter, set }: Settings): TypeName {
  if (call === undefined) return "register";
  return call.semantics.name === "set" ? `${set}-set` : `${counter}-counter`;
}

/**
 * Allocates the sequence number of a local change. The number is based on the clock, so that it exceeds all
 * numbers issued before a crash. Peers may still send acknowledgments for those older numbers.
 */
function nextChange(node: Pick<CrdtNode, "lastChange">, ctx: Ctx): number {
  node.lastChange = Math.max(node.lastChange + 1, Math.floor(1e6 * ctx.localTime()));
  return node.lastChange;
}

function storeStates(node: CrdtNode, states: States, ctx: Ctx): void {
  if (states.length === 0) return;
  const change = nextChange(node, ctx);
  for (const [key, state] of states) {
    node.states.set(key, state);
    node.changes.set(key, change);
  }
  ctx.persist(states);
}

function tagOf(state: KeyState, { id, bytes, call }: Operation, ctx: Ctx): Tag {
  const seen = state.content.reduce<number>(
    (latest, part) => Math.max(latest, typeof part === "number" ? 0 : part.time),
    0,
  );
  return {
    origin: ctx.self,
    number: (state.clock[ctx.self] ?? 0) + 1,
    time: Math.max(seen + 1, Math.floor(1e6 * ctx.wallTime())),
    value: call === undefined ? id : Number(call.given[0]),
    isIn: call?.name !== "remove",
    bytes,
  };
}

/**
 * Returns a register's version, ordered by write time and then by origin, or 0 if it has never been written.
 */
function versionOf(state: KeyState | undefined, { nodes }: Ctx): number {
  const tag = state?.content[0];
  return typeof tag === "object" ? tag.time * nodes + tag.origin + 1 : 0;
}

function request(node: CrdtNode, operation: Operation, ctx: Ctx): void {
  const { key, kind, id, call } = operation;
  const state = node.states.get(key) ?? initialState(typeOf(operation, ctx.settings));
  const type = dataTypes[state.type];
  if (kind === "write") {
    const tag = tagOf(state, operation, ctx);
    const content = type.updated(state, operation, tag, ctx.rules);
    if (content !== state.content) {
      const clock = state.clock.slice();
      while (clock.length < ctx.self) clock.push(0);
      clock[ctx.self] = tag.number;
      storeStates(node, [[key, { type: state.type, clock, content }]], ctx);
    }
  }
  const before = type.read(state);
  if (call !== undefined) ctx.reply(operation, id, 0, call.apply(before)[1]);
  else ctx.reply(operation, kind === "write" ? id : (before as number), versionOf(node.states.get(key), ctx));
}

function send(node: CrdtNode, to: NodeId, message: CrdtMessage, ctx: Ctx): void {
  // Send only durable state. Otherwise, after a crash, this node could reuse a sequence number that peers
  // have seen.
  ctx.barrier();
  ctx.send(to, message);
  node.sent += bytes(message, ctx.settings);
}

function gossip(node: CrdtNode, ctx: Ctx): void {
  const { deltas, gossip: interval } = ctx.settings;
  ctx.setTimer("gossip", interval);
  // The previous gossip message is still in the send queue. Sending another would only lengthen the queue.
  if (ctx.backlog() > interval) return;
  const other = ctx.random.integer(ctx.nodes - 1);
  const to = other < ctx.self ? other : other + 1;
  const since = deltas ? (node.acknowledged.get(to) ?? -1) : -1;
  const states: [number, KeyState][] = [];
  for (const [key, state] of node.states)
    if ((node.changes.get(key) as number) > since) states.push([key, state]);
  if (states.length > 0) send(node, to, { kind: "states", states, upTo: node.lastChange }, ctx);
}

function merge(node: CrdtNode, { states, upTo }: Of<"states">, from: NodeId, ctx: Ctx): void {
  const news: [number, KeyState][] = [];
  for (const [key, theirs] of states) {
    const mine = node.states.get(key) ?? initialState(theirs.type);
    const both = merged(mine, theirs, ctx.rules);
    if (both === mine) continue;
    if (!hasSeen(theirs, mine)) node.concurrentMerges++;
    news.push([key, both]);
  }
  storeStates(node, news, ctx);
  if (ctx.settings.deltas) send(node, from, { kind: "merged", upTo }, ctx);
}

type Of<Kind extends CrdtMessage["kind"]> = Extract<CrdtMessage, { kind: Kind }>;

const totalStateBytes = (states: States): number =>
  states.reduce((sum, [, state]) => sum + stateBytes(state), 0);
const bytes = (message: CrdtMessage, { headerBytes }: Pick<Settings, "headerBytes">): number =>
  headerBytes + (message.kind === "states" ? totalStateBytes(message.states) : 0);

/**
 * Checks that replicas that have seen the same updates have the same state. If `changed` is given, compares
 * only that replica with the others.
 */
function equalUpdatesEqualStates(nodes: readonly CrdtNode[], changed?: CrdtNode): boolean {
  return (changed === undefined ? nodes : [changed]).every((one, i) =>
    (changed === undefined ? nodes.slice(i + 1) : nodes).every((other) => {
      for (const [key, state] of one.states) {
        const beside = other.states.get(key);
        if (beside !== undefined && !areConsistent(state, beside)) return false;
      }
      return true;
    }),
  );
}

/** Counts the keys for which replicas have seen different updates. */
function divergentKeys(nodes: readonly CrdtNode[]): number {
  const keys = new Set(nodes.flatMap(({ states }) => [...states.keys()]));
  return [...keys].filter((key) =>
    nodes.some(({ states }) => {
      const state = states.get(key);
      return nodes.some(
        (other) => other.states.has(key) && !hasSeen(state, other.states.get(key) as KeyState),
      );
    }),
  ).length;
}

/**
 * Recovery condition: every live replica has all the updates that any replica had at the time of the fault.
 */
function replicasAgree(atFault: readonly CrdtNode[]) {
  const known = atFault.flatMap(({ states }) => [...states]);
  return (nodes: readonly CrdtNode[]): boolean =>
    nodes.every(({ states }) => known.every(([key, state]) => hasSeen(states.get(key), state)));
}

/**
 * Conflict-free replicated data types (CRDTs): counters, sets, and registers whose replicas reply immediately
 * and converge through gossip.
 *
 * @example crdt({ network: network.lan({ nodes: 3, rtt: ms(1) }), set: "LWW", deltas: true }).settings.gossip; // => 0.1
 */
export const crdt: Protocol<typeof parameters, CrdtNode, CrdtMessage, Map<number, KeyState>, CrdtRules> = {
  name: "crdt",
  title: "Conflict-free replicated data types",
  source: "Shapiro et al., Conflict-free replicated data types, SSS 2011",
  promises:
    "replicas that have seen the same updates have the same state; every replica replies without coordination",
  assumes: "persisted records are durable; clients do not retry an update, which would apply it twice",
  leavesOut: "deltas smaller than a key; membership changes",
  parameters,
  nodeLimit: "fleetNodes",
  rules: crdtRules,
  defaults: LEADERLESS,
  entry: "any",
  traits: (_, nodes) => ({ copies: nodes, isAsynchronous: true }),
  answers: "eventual",
  noWriteRetry: true,
  calls: ["counter", "set"],
  measures: {
    ...stalenessMeasures,
    gossipTraffic: {
      dimension: "bandwidth",
      title: "gossip",
      better: "lower",
      meaning: "total gossip traffic between replicas",
      of: (counts, seconds) => (8 * total("sent")(counts, seconds)) / seconds,
    },
  },
  durable: {
    empty: () => new Map(),
    store(states, record) {
      for (const [key, state] of record as States) states.set(key, state);
    },
  },
  boot(ctx, disk) {
    if (ctx.nodes > 1) ctx.setTimer("gossip", ctx.random.uniform() * ctx.settings.gossip);
    const node = {
      states: new Map(disk),
      lastChange: 0,
      acknowledged: new Map(),
      concurrentMerges: 0,
      sent: 0,
    };
    const change = nextChange(node, ctx);
    return { changes: new Map([...node.states.keys()].map((key) => [key, change])), ...node };
  },
  ready: () => true,
  request,
  timers: { gossip },
  messages: {
    states: merge,
    merged(node, { upTo }, from) {
      node.acknowledged.set(from, Math.max(upTo, node.acknowledged.get(from) ?? -1));
    },
  },
  bytes,
  recordBytes: (record, { headerBytes }) => headerBytes + totalStateBytes(record as States),
  always: { equalUpdatesEqualStates },
  revision: ({ lastChange }) => lastChange,
  sometimes: {
    updatesCrossed: (nodes) => nodes.some(({ concurrentMerges }) => concurrentMerges > 0),
  },
  recoveryConditions: { replicasAgree },
  outcome: (nodes) => ({ divergentKeys: divergentKeys(nodes) }),
  describe: ({ states }) => `${states.size} keys`,
  counts: ({ sent }) => ({ sent }),
};
