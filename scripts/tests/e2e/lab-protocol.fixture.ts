/** A user's protocol file for the browser tests. Each request takes a fixed number of round trips. */
import { defineModel, defineProtocol, type Operation } from "protolab";

type Message =
  | { readonly kind: "ping"; readonly operation: Operation; readonly left: number }
  | { readonly kind: "pong"; readonly operation: Operation; readonly left: number };

export const mirror = defineProtocol({
  name: "mirror",
  entry: "leader",
  answers: "none",
  defaults: { rtt: "10 ms" },
  parameters: { rounds: { dimension: "one", integer: true, min: 1, default: 2, meaning: "round trips" } },
  boot: () => ({}),
  bytes: (_message: Message) => 64,
  request: (_node, operation, context) =>
    context.send(1, { kind: "ping", operation, left: context.settings.rounds }),
  messages: {
    ping: (_node, { operation, left }, from, context) =>
      context.send(from, { kind: "pong", operation, left: left - 1 }),
    pong(_node, { operation, left }, from, context) {
      if (left === 0) context.reply(operation, operation.id);
      else context.send(from, { kind: "ping", operation, left });
    },
  },
});

export const model = defineModel({
  id: "mirrorLatency",
  title: "Latency of a fixed number of round trips",
  cites: ["By construction"],
  assumes: ["no queueing"],
  inputs: {
    rounds: { tex: "k", dimension: "one", meaning: "round trips" },
    rtt: { tex: "R", dimension: "time", meaning: "round-trip time" },
  },
  outputs: { latency: { tex: "L", dimension: "time", meaning: "latency" } },
  equations: ["latency = rounds * rtt"],
});
