/** Small protocols whose counts are known on paper. */
import type { NumberParameter } from "../core/settings/parameters.ts";
import { defineProtocol } from "../protocols/define-protocol.ts";
import type { Operation } from "../simulation/protocol.ts";

type TreeMessage =
  | { readonly kind: "propose"; readonly write: Operation }
  | { readonly kind: "forward"; readonly write: Operation }
  | { readonly kind: "vote"; readonly id: number }
  | { readonly kind: "votes"; readonly id: number; readonly voters: number };

interface Open {
  readonly write: Operation;
  voters: number;
}

/** The leader sends a write to fixed relays, each of which collects the votes of all its leaves. A majority commits. */
export const relayTree = defineProtocol({
  name: "test-relay-tree",
  entry: "leader",
  answers: "none",
  parameters: { relays: { dimension: "one", integer: true, min: 1, default: 3, meaning: "relays" } },
  role: (node, { relays }) => (node === 0 ? "leader" : node <= relays ? "relay" : "leaf"),
  boot: () => new Map<number, Open>(),
  bytes: (message: TreeMessage) => 64 + ("write" in message ? message.write.bytes : 0),
  request(open, write, context) {
    open.set(write.id, { write, voters: 1 });
    const relays = Math.min(context.settings.relays, context.nodes - 1);
    for (let to = 1; to <= relays; to++) context.send(to, { kind: "propose", write });
  },
  messages: {
    propose(open, { write }, _from, context) {
      const { self, nodes, settings } = context;
      if (self + settings.relays >= nodes) context.send(0, { kind: "votes", id: write.id, voters: 1 });
      else open.set(write.id, { write, voters: 1 });
      for (let to = self + settings.relays; to < nodes; to += settings.relays)
        context.send(to, { kind: "forward", write });
    },
    forward: (_open, { write }, from, context) => context.send(from, { kind: "vote", id: write.id }),
    vote(open, { id }, _from, context) {
      const group = Math.floor((context.nodes - 1 - context.self) / context.settings.relays) + 1;
      if (++(open.get(id) as Open).voters < group) return;
      open.delete(id);
      context.send(0, { kind: "votes", id, voters: group });
    },
    votes(open, { id, voters }, _from, context) {
      const own = open.get(id);
      if (own === undefined) return;
      own.voters += voters;
      if (2 * own.voters <= context.nodes) return;
      open.delete(id);
      context.reply(own.write, id);
    },
  },
});

type Store =
  | { readonly kind: "store"; readonly write: Operation }
  | { readonly kind: "stored"; readonly write: Operation };

/** Nodes 1 and 2 vote, and every further node is a learner that spends 200 us on each write. */
export const withLearners = defineProtocol({
  name: "test-learners",
  entry: "leader",
  answers: "none",
  role: (node) => (node === 0 ? "leader" : node <= 2 ? "voter" : "learner"),
  boot: () => new Set<number>(),
  bytes: ({ kind, write }: Store) => 64 + (kind === "store" ? write.bytes : 0),
  request(open, write, context) {
    open.add(write.id);
    context.broadcast({ kind: "store", write });
  },
  messages: {
    store(_open, { write }, from, context) {
      if (context.self <= 2) context.send(from, { kind: "stored", write });
      else context.compute(0.0002);
    },
    stored(open, { write }, _from, context) {
      if (open.delete(write.id)) context.reply(write, write.id);
    },
  },
});

/** The counts of a write at one value of the setting `knob`. */
interface Collecting {
  /** The followers that get a write. Defaults to all. */
  readonly sent?: number;
  readonly needed: number;
  /** The fraction of the payload in each copy. Defaults to 1. */
  readonly part?: number;
  /** The seconds that each follower computes. */
  readonly seconds?: number;
}

type Put = Store & { readonly size: number };

/** Returns a protocol whose leader sends a write to its followers, and waits for some of them. */
export const collecting = (
  name: string,
  knob: Omit<NumberParameter, "dimension" | "meaning"> & { readonly default: number },
  plan: (knob: number, followers: number) => Collecting,
) =>
  defineProtocol({
    name: `test-${name}`,
    entry: "leader",
    answers: "none",
    parameters: {
      knob: { ...knob, dimension: "one", meaning: name },
      signTime: { dimension: "time", min: 0, default: 0, meaning: "time that the leader computes" },
    },
    boot: () => new Map<number, number>(),
    bytes: ({ size }: Put) => 64 + size,
    request(open, write, context) {
      const { nodes, settings } = context;
      const { sent = nodes - 1, needed, part = 1 } = plan(settings.knob, nodes - 1);
      open.set(write.id, needed);
      context.compute(settings.signTime);
      for (let to = 1; to <= sent; to++) context.send(to, { kind: "store", write, size: part * write.bytes });
    },
    messages: {
      store(_open, { write }, from, context) {
        const { nodes, settings } = context;
        context.compute(plan(settings.knob, nodes - 1).seconds ?? 0);
        context.send(from, { kind: "stored", write, size: 0 });
      },
      stored(open, { write }, _from, context) {
        open.set(write.id, Number(open.get(write.id)) - 1);
        if (open.get(write.id) === 0) context.reply(write, write.id);
      },
    },
  });

type Copy = Store | { readonly kind: "mark" };

/** Node 1 is the backup, and spends 500 us on each write. Every tenth write causes a broadcast. */
export const fixedBackup = defineProtocol({
  name: "test-fixed-backup",
  entry: "leader",
  answers: "none",
  boot: () => ({ writes: 0 }),
  bytes: (_: Copy) => 64,
  request(node, write, context) {
    context.send(1, { kind: "store", write });
    if (++node.writes % 10 === 0) context.broadcast({ kind: "mark" });
  },
  messages: {
    store(_node, { write }, from, context) {
      context.compute(0.0005);
      context.send(from, { kind: "stored", write });
    },
    mark() {},
    stored: (_node, { write }, _from, context) => context.reply(write, write.id),
  },
});

/** A write passes along a chain of `2 + nodes * step % 5` followers. No law gives that count. */
export const lawless = defineProtocol({
  name: "test-lawless",
  entry: "leader",
  answers: "none",
  parameters: { step: { dimension: "one", integer: true, min: 1, default: 2, meaning: "step" } },
  boot: () => ({}),
  bytes: (_: Store) => 64,
  request: (_node, write, context) => context.send(1, { kind: "store", write }),
  messages: {
    store(_node, { write }, _from, context) {
      const { nodes, settings, self } = context;
      if (self < Math.min(nodes - 1, 2 + ((nodes * settings.step) % 5)))
        context.send(self + 1, { kind: "store", write });
      else context.send(0, { kind: "stored", write });
    },
    stored: (_node, { write }, _from, context) => context.reply(write, write.id),
  },
});
