/** A user-defined protocol in which the first node to miss the leader's heartbeats becomes the leader. */
import { defineProtocol } from "../../protocols/define-protocol.ts";

type Message = { kind: "beat"; term: number };

interface Node {
  term: number;
  leads: boolean;
}

export const watchdog = defineProtocol({
  name: "watchdog",
  parameters: {
    heartbeatInterval: { dimension: "time", above: 0, default: 0.1, meaning: "time between heartbeats" },
  },
  durable: { empty: () => ({}), store() {} },
  boot(context): Node {
    context.setTimer("watch", (2 + context.random.uniform()) * context.settings.heartbeatInterval);
    return { term: 0, leads: false };
  },
  bytes: (_: Message) => 64,
  leads: (node) => node.leads,
  request: (_node, operation, context) => context.reply(operation, operation.id),
  timers: {
    watch(node, context) {
      const { nodes, self, settings } = context;
      if (node.leads) context.claim("served", node.term, self);
      else {
        node.term = (Math.floor(node.term / nodes) + 1) * nodes + self;
        node.leads = true;
        context.claim("leader", node.term, self);
      }
      context.broadcast({ kind: "beat", term: node.term });
      context.setTimer("watch", settings.heartbeatInterval);
    },
  },
  messages: {
    beat(node, { term }, _from, context) {
      if (term < node.term) return;
      node.term = term;
      node.leads = false;
      context.setTimer("watch", (2 + context.random.uniform()) * context.settings.heartbeatInterval);
    },
  },
});
