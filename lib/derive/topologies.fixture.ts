/** Small protocols whose formulas can be worked out by hand. */
import type { SystemSpec } from "../core/spec/system.ts";
import { defineProtocol } from "../protocols/define-protocol.ts";
import { nearestNodes } from "../simulation/nearest-nodes.ts";
import type { Operation } from "../simulation/protocol.ts";

const HEADER = 40;

type RingMessage = { readonly kind: "pass"; readonly operation: Operation };

/** A write travels once around a ring, and a read is answered locally. */
export const ring = defineProtocol({
  name: "test-ring",
  entry: "leader",
  answers: "none",
  boot: (): object => ({}),
  bytes: (message: RingMessage) => HEADER + message.operation.bytes,
  request(_node, operation, context) {
    if (operation.kind === "read") context.reply(operation, -1);
    else context.send(1, { kind: "pass", operation });
  },
  messages: {
    pass(_node, message, _from, context) {
      if (context.self === 0) context.reply(message.operation, message.operation.id);
      else context.send((context.self + 1) % context.nodes, message);
    },
  },
});

type TreeMessage =
  | { readonly kind: "down"; readonly operation: Operation }
  | { readonly kind: "up"; readonly operation: Operation };

/** The number of acknowledgments that a node still needs, by request. */
interface TreeNode {
  readonly missing: Map<number, number>;
}

const childrenOf = (node: number, nodes: number): number[] =>
  [2 * node + 1, 2 * node + 2].filter((child) => child < nodes);

/** A request travels down a binary tree. Each node acknowledges it once its children have. */
export const tree = defineProtocol({
  name: "test-tree",
  entry: "leader",
  answers: "none",
  boot: (): TreeNode => ({ missing: new Map() }),
  bytes: ({ kind, operation }: TreeMessage) => HEADER + (kind === "down" ? operation.bytes : 0),
  request: (_node, operation, context) => context.send(context.self, { kind: "down", operation }),
  messages: {
    down(node, { operation }, _from, context) {
      const children = childrenOf(context.self, context.nodes);
      node.missing.set(operation.id, children.length + 1);
      for (const child of children) context.send(child, { kind: "down", operation });
      context.send(context.self, { kind: "up", operation });
    },
    up(node, { operation }, _from, context) {
      const missing = (node.missing.get(operation.id) as number) - 1;
      node.missing.set(operation.id, missing);
      if (missing > 0) return;
      node.missing.delete(operation.id);
      if (context.self === 0) context.reply(operation, operation.id);
      else context.send((context.self - 1) >> 1, { kind: "up", operation });
    },
  },
});

type EpochMessage = { readonly kind: "unused" };

/** A node answers all waiting requests every 4 ms. The period is not a setting. */
export const epochs = defineProtocol({
  name: "test-epochs",
  entry: "leader",
  answers: "none",
  boot(context): Operation[] {
    if (context.self === 0) context.setTimer("epoch", 0.004);
    return [];
  },
  bytes: (_message: EpochMessage) => HEADER,
  request: (waiting, operation) => void waiting.push(operation),
  messages: { unused() {} },
  timers: {
    epoch(waiting, context) {
      context.setTimer("epoch", 0.004);
      for (const operation of waiting.splice(0)) context.reply(operation, operation.id);
    },
  },
});

type VoteMessage =
  | { readonly kind: "propose"; readonly operation: Operation }
  | { readonly kind: "vote"; readonly operation: Operation };

/** Followers compute for 200 µs before they vote. The cluster size must be odd. */
export const voting = defineProtocol({
  name: "test-voting",
  entry: "leader",
  answers: "none",
  parameters: {
    votes: {
      dimension: "one",
      integer: true,
      min: 1,
      default: 1,
      meaning: "votes of followers that a write needs",
    },
    echo: { kind: "boolean", default: false, meaning: "whether votes carry the payload" },
  },
  boot(context): Map<number, number> {
    if (context.nodes % 2 === 0) throw new Error("needs an odd number of nodes");
    return new Map();
  },
  bytes: ({ kind, operation }: VoteMessage, { echo }: { readonly echo: boolean }) =>
    HEADER + (kind === "propose" || echo ? operation.bytes : 0),
  request: (_votes, operation, context) => context.broadcast({ kind: "propose", operation }),
  messages: {
    propose(_votes, { operation }, from, context) {
      context.compute(200e-6);
      context.send(from, { kind: "vote", operation });
    },
    vote(votes, { operation }, _from, context) {
      const count = (votes.get(operation.id) ?? 0) + 1;
      votes.set(operation.id, count);
      if (count === context.settings.votes) context.reply(operation, operation.id);
      if (count === context.nodes - 1) votes.delete(operation.id);
    },
  },
});

/** Defines a protocol whose entry node asks its nearest peers. `setting` names their number. */
export const askingNearest = (setting: string): ((options: object) => SystemSpec) =>
  defineProtocol({
    name: `test-nearest-${setting}`,
    answers: "none",
    parameters: {
      [setting]: { dimension: "one", integer: true, min: 1, default: 1, meaning: "peers to ask" },
    },
    check(settings, nodes) {
      if (2 * settings[setting] >= nodes) throw new RangeError("too few nodes");
    },
    boot: (): TreeNode => ({ missing: new Map() }),
    bytes: (_message: TreeMessage) => HEADER,
    request(node, operation, context) {
      node.missing.set(operation.id, context.settings[setting]);
      for (const peer of nearestNodes(context).slice(1, context.settings[setting] + 1))
        context.send(peer, { kind: "down", operation });
    },
    messages: {
      down(_node, { operation }, from, context) {
        context.persist(operation);
        context.send(from, { kind: "up", operation });
      },
      up({ missing }, { operation }, _from, context) {
        missing.set(operation.id, (missing.get(operation.id) ?? 0) - 1);
        if (missing.get(operation.id) === 0) context.reply(operation, operation.id);
      },
    },
  }) as never;
