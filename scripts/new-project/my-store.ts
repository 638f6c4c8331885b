/**
 * An example protocol to adapt: a key-value store in which node 0 acknowledges a write once enough nodes have
 * stored it.
 */
import { defineProtocol, type Operation } from "protolab";

type Message = { kind: "store"; write: Operation } | { kind: "stored"; write: Operation };

interface Node {
  /** The ID of the latest write to each key. */
  values: Map<number, number>;
  /** The nodes that have stored each write, by write ID. */
  holders: Map<number, Set<number>>;
}

export const myStore = defineProtocol({
  name: "my-store",
  entry: "leader",
  parameters: {
    copies: { dimension: "one", integer: true, min: 1, default: 2, meaning: "number of copies of a write" },
  },
  boot: (): Node => ({ values: new Map(), holders: new Map() }),
  bytes: (message: Message) => 64 + (message.kind === "store" ? message.write.bytes : 0),
  request(node, operation, context) {
    const { id, key, kind } = operation;
    if (context.self !== 0) context.refuse(operation, 0);
    else if (kind === "read") context.reply(operation, node.values.get(key) ?? -1);
    else {
      if (!node.holders.has(id)) node.values.set(key, id);
      node.holders.set(id, new Set());
      context.broadcast({ kind: "store", write: operation });
      context.persist(operation);
      context.send(0, { kind: "stored", write: operation });
    }
  },
  messages: {
    store(_node, { write }, from, context) {
      context.persist(write);
      context.send(from, { kind: "stored", write });
    },
    stored(node, { write }, from, context) {
      const holders = node.holders.get(write.id);
      if (holders?.add(from).size === context.settings.copies) context.reply(write, write.id);
    },
  },
});
