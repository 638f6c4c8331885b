/** Small protocols whose roles have sizes that settings decide. */

import { defineProtocol } from "../protocols/define-protocol.ts";
import type { Operation } from "../simulation/protocol.ts";

const count = (meaning: string, value: number) =>
  ({ dimension: "one", integer: true, min: 1, default: value, meaning, countsNodes: true }) as const;

/** The union of some kinds of messages, each of which carries a request and its number. */
type Message<Kind> = Kind extends string
  ? { readonly kind: Kind; readonly op: Operation; readonly turn: number }
  : never;

type Choice = (op: Operation, turn: number, workers: number, nodes: number) => number[];

/** Node 0 gives each request to some nodes, which compute for 1 ms in two parts. It replies after the first result. */
const poolOf = (name: string, choose: Choice) =>
  defineProtocol({
    name,
    entry: "leader",
    answers: "none",
    parameters: { workers: count("nodes that compute", 3) },
    check({ workers }, nodes) {
      if (workers >= nodes) throw new Error("too few nodes");
    },
    boot: () => ({ turn: 0, open: new Set<number>() }),
    bytes: (_message: Message<"task" | "result">) => 64,
    request(node, op, context) {
      const turn = node.turn++;
      node.open.add(turn);
      for (const to of choose(op, turn, context.settings.workers, context.nodes))
        context.send(to, { kind: "task", op, turn });
    },
    messages: {
      task(_node, message, from, context) {
        context.compute(0.0004);
        context.compute(0.0006);
        context.send(from, { ...message, kind: "result" });
      },
      result(node, { op, turn }, _from, context) {
        if (node.open.delete(turn)) context.reply(op, op.id);
      },
    },
  });

/** The workers take turns, and any other node is spare. */
export const workerPool = poolOf("test-worker-pool", (_op, turn, workers) => [1 + (turn % workers)]);
export const hashedPool = poolOf("test-hashed-pool", ({ key }, _turn, workers) => [1 + (key % workers)]);
/** The other nodes are a second pool, which gets every request too. */
export const twoPools = poolOf("test-two-pools", (_op, turn, workers, nodes) => {
  const others = nodes - 1 - workers;
  return [1 + (turn % workers), ...(others > 0 ? [1 + workers + (turn % others)] : [])];
});

/** Every `period`-th request goes to a worker, and node 0 replies to all of them at once. */
export const sampledPool = defineProtocol({
  name: "test-sampled-pool",
  entry: "leader",
  answers: "none",
  parameters: {
    workers: count("nodes that compute", 2),
    period: { dimension: "one", integer: true, min: 1, default: 50, meaning: "requests per task" },
  },
  check({ workers }, nodes) {
    if (nodes !== 1 + workers) throw new Error("the roles do not fit the nodes");
  },
  boot: () => ({ turn: 0 }),
  bytes: (_message: Message<"task">) => 64,
  request(node, op, context) {
    const { workers, period } = context.settings;
    const turn = ++node.turn / period;
    if (Number.isInteger(turn)) context.send(1 + (turn % workers), { kind: "task", op, turn });
    context.reply(op, op.id);
  },
  messages: { task: (_node, _message, _from, context) => context.compute(0.01) },
});

/** A request passes a random node of each of two tiers, which compute for 1 ms. All messages are of one kind. */
export const twoTiers = defineProtocol({
  name: "test-two-tiers",
  entry: "leader",
  answers: "none",
  parameters: { first: count("nodes of the first tier", 2), second: count("nodes of the second tier", 3) },
  check({ first, second }, nodes) {
    if (nodes !== 1 + first + second) throw new Error("the roles do not fit the nodes");
  },
  boot: () => ({}),
  bytes: (_message: Message<"hop">) => 64,
  request(_node, op, context) {
    context.send(1 + context.random.integer(context.settings.first), { kind: "hop", op, turn: 0 });
  },
  messages: {
    hop(_node, message, _from, context) {
      const { first, second } = context.settings;
      if (context.self === 0) return context.reply(message.op, message.op.id);
      context.compute(0.001);
      context.send(context.self <= first ? 1 + first + context.random.integer(second) : 0, message);
    },
  },
});

interface Sizes {
  readonly gateways: number;
  readonly logs: number;
  readonly stores: number;
}

const firstStore = ({ gateways, logs }: Sizes): number => 1 + gateways + logs;

function roleOf(node: number, sizes: Sizes): string {
  if (node === 0) return "leader";
  if (node <= sizes.gateways) return "gateway";
  return node < firstStore(sizes) ? "log" : "store";
}

/**
 * Node 0 gives each write to the next gateway. That gateway appends it to every log, and then copies it to every store.
 * The last store confirms it. The stores are the remaining nodes.
 *
 * @param isTied whether `nodes` must be the sum of the roles, so that `stores` is their number
 * @param hasRoles whether the protocol names its roles
 */
export const pipeline = (name: string, { isTied = false, hasRoles = true } = {}) =>
  defineProtocol({
    name,
    entry: "leader",
    answers: "none",
    parameters: {
      gateways: count("gateways", 3),
      logs: count("logs", 2),
      stores: count("stores, if nodes follows them", 2),
    },
    check(sizes, nodes) {
      const fits = isTied ? nodes === firstStore(sizes) + sizes.stores : nodes > firstStore(sizes);
      if (!fits) throw new Error("the roles do not fit the nodes");
    },
    ...(hasRoles && { role: roleOf }),
    boot: () => ({ turn: 0, acks: new Map<number, number>() }),
    bytes: ({ kind, op }: Message<"order" | "append" | "appended" | "copy" | "stored">) =>
      64 + (kind === "appended" || kind === "stored" ? 0 : op.bytes),
    request(node, op, context) {
      const turn = node.turn++;
      context.send(1 + (turn % context.settings.gateways), { kind: "order", op, turn });
    },
    messages: {
      order(_node, message, _from, context) {
        const { gateways, logs } = context.settings;
        for (let log = 1; log <= logs; log++) context.send(gateways + log, { ...message, kind: "append" });
      },
      append: (_node, message, from, context) => context.send(from, { ...message, kind: "appended" }),
      appended(node, message, _from, context) {
        const acks = (node.acks.get(message.turn) ?? 0) + 1;
        node.acks.set(message.turn, acks);
        if (acks < context.settings.logs) return;
        for (let store = firstStore(context.settings); store < context.nodes; store++)
          context.send(store, { ...message, kind: "copy" });
      },
      copy(_node, message, _from, context) {
        if (context.self === context.nodes - 1) context.send(0, { ...message, kind: "stored" });
      },
      stored: (_node, { op }, _from, context) => context.reply(op, op.id),
    },
  });

const childrenOf = (node: number, nodes: number): number[] =>
  [2 * node + 1, 2 * node + 2].filter((child) => child < nodes);

/** Sends each write down a binary tree, and replies when every leaf has confirmed it. */
export const fullTree = defineProtocol({
  name: "test-binary-tree",
  entry: "leader",
  answers: "none",
  boot: () => new Map<number, number>(),
  bytes: ({ kind, op }: Message<"down" | "up">) => 64 + (kind === "down" ? op.bytes : 0),
  request(_acks, op, context) {
    for (const child of childrenOf(0, context.nodes)) context.send(child, { kind: "down", op, turn: 0 });
  },
  messages: {
    down(_acks, message, from, context) {
      const children = childrenOf(context.self, context.nodes);
      for (const child of children) context.send(child, message);
      if (children.length === 0) context.send(from, { ...message, kind: "up" });
    },
    up(acks, message, _from, context) {
      const { op } = message;
      const received = (acks.get(op.id) ?? 0) + 1;
      acks.set(op.id, received);
      if (received < childrenOf(context.self, context.nodes).length) return;
      if (context.self === 0) context.reply(op, op.id);
      else context.send((context.self - 1) >> 1, message);
    },
  },
});
