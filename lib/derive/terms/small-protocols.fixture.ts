import { defineProtocol } from "../../protocols/define-protocol.ts";
import type { Operation } from "../../simulation/protocol.ts";

type Exchange =
  | { readonly kind: "check"; readonly operation: Operation }
  | { readonly kind: "checked"; readonly operation: Operation };

/** The leader writes to its disk. From four nodes on, it then checks with node 1 before it replies. */
export const checking = defineProtocol({
  name: "test-checking",
  entry: "leader",
  answers: "none",
  boot: (): object => ({}),
  bytes: (_message: Exchange) => 40,
  request(_node, operation, context) {
    context.persist(operation);
    if (context.nodes < 4) context.reply(operation, operation.id);
    else context.send(1, { kind: "check", operation });
  },
  messages: {
    check: (_node, { operation }, from, context) => context.send(from, { kind: "checked", operation }),
    checked: (_node, { operation }, _from, context) => context.reply(operation, operation.id),
  },
});

/** The node where a request enters checks it with all others. */
export const checkingAll = defineProtocol({
  name: "test-checking-all",
  entry: "any",
  answers: "none",
  boot: () => ({ replies: 0 }),
  bytes: (_message: Exchange) => 40,
  request: (_node, operation, context) => context.broadcast({ kind: "check", operation }),
  messages: {
    check: (_node, { operation }, from, context) => context.send(from, { kind: "checked", operation }),
    checked(node, { operation }, _from, context) {
      if (++node.replies % (context.nodes - 1) === 0) context.reply(operation, operation.id);
    },
  },
});

/**
 * The leader gathers writes until a timer fires or a limit is reached, and then sends one message for all.
 */
export const lingering = defineProtocol({
  name: "test-lingering",
  entry: "leader",
  answers: "none",
  parameters: {
    linger: { dimension: "time", min: 0, default: 0.001, meaning: "time for which a batch stays open" },
    batch: {
      dimension: "one",
      integer: true,
      min: 1,
      max: 500,
      default: 8,
      meaning: "most requests in a batch",
    },
    fullAt: { dimension: "size", min: 0, default: 0, meaning: "bytes that fill a batch, or 0 for no limit" },
    holdsReads: { kind: "boolean", default: false, meaning: "whether reads join the batches" },
  },
  boot: (): Operation[] => [],
  bytes: (_message: { readonly kind: "flush" }) => 40,
  request(waiting, operation, context) {
    const { linger, batch, fullAt, holdsReads } = context.settings;
    if (operation.kind === "read" && !holdsReads) return context.reply(operation, operation.id);
    const size = waiting.push(operation);
    if (size >= batch || (fullAt > 0 && size * operation.bytes >= fullAt)) {
      for (const one of waiting.splice(0)) context.reply(one, one.id);
      context.send(1, { kind: "flush" });
    } else if (size === 1) context.setTimer("linger", linger);
  },
  messages: { flush() {} },
  timers: {
    linger(waiting, context) {
      if (waiting.length === 0) return;
      for (const one of waiting.splice(0)) context.reply(one, one.id);
      context.send(1, { kind: "flush" });
    },
  },
});

/** Node 0 replies at once, and every other node checks with node 0 first. */
export const forwarding = defineProtocol({
  name: "test-forwarding",
  entry: "any",
  answers: "none",
  boot: (): object => ({}),
  bytes: (_message: Exchange) => 40,
  request(_node, operation, context) {
    if (context.self === 0) context.reply(operation, operation.id);
    else context.send(0, { kind: "check", operation });
  },
  messages: {
    check: (_node, { operation }, from, context) => context.send(from, { kind: "checked", operation }),
    checked: (_node, { operation }, _from, context) => context.reply(operation, operation.id),
  },
});

/** The leader checks each write with one follower. The followers take turns. */
export const rotating = defineProtocol({
  name: "test-rotating",
  entry: "leader",
  answers: "none",
  boot: () => ({ writes: 0 }),
  bytes: (_message: Exchange) => 40,
  request: (node, operation, context) =>
    context.send(1 + (node.writes++ % (context.nodes - 1)), { kind: "check", operation }),
  messages: {
    check: (_node, { operation }, from, context) => context.send(from, { kind: "checked", operation }),
    checked: (_node, { operation }, _from, context) => context.reply(operation, operation.id),
  },
});
