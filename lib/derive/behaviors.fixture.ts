/** Tiny protocols that each show one behavior that a derivation must recognize. */
import type { SystemSpec } from "../core/spec/system.ts";
import { defineProtocol } from "../protocols/define-protocol.ts";
import type { Operation } from "../simulation/protocol.ts";
import { MACHINES } from "./structures.fixture.ts";

interface Hop {
  readonly kind: "hop";
  readonly operation: Operation;
  readonly left: number;
}

/** The handling of one request. */
interface Script {
  readonly compute?: number;
  /** Number of round trips to node 1 before the reply. */
  readonly trips?: number;
  /** Number of messages to node 2 that the reply does not wait for. */
  readonly notices?: number;
  readonly isDropped?: boolean;
}

let scripts = 0;

/** A system whose leader follows a script, given the request and its position from 1 on. */
export function scripted(
  script: (
    position: number,
    operation: Operation,
    settings: { readonly effort: number; readonly width: number },
  ) => Script,
  settings: { effort?: number; width?: number } = {},
): SystemSpec {
  return defineProtocol({
    name: `test-script-${++scripts}`,
    entry: "leader",
    answers: "none",
    parameters: {
      effort: { dimension: "time", min: 0, default: 0, meaning: "a time" },
      width: { dimension: "one", integer: true, min: 0, default: 1, meaning: "a count" },
    },
    boot: () => ({ seen: 0 }),
    bytes: (_message: Hop) => 40,
    request(node, operation, context) {
      const {
        compute = 0,
        trips = 0,
        notices = 0,
        isDropped,
      } = script(++node.seen, operation, context.settings);
      if (isDropped) return;
      context.compute(compute);
      if (trips === 0) context.reply(operation, operation.id);
      else context.send(1, { kind: "hop", operation, left: 2 * trips - 1 });
      for (let i = 0; i < notices; i++) context.send(2, { kind: "hop", operation, left: -1 });
    },
    messages: {
      hop(_node, message, from, context) {
        if (message.left === 0) context.reply(message.operation, message.operation.id);
        if (message.left > 0) context.send(from, { ...message, left: message.left - 1 });
      },
    },
  })({ ...MACHINES, ...settings });
}

/** The leader replies at once, which makes it an M/D/1 queue with a service time of 30 µs. */
export const LOCAL = scripted(() => ({}));

interface Round {
  readonly kind: "round";
  readonly size: number;
}

/** The leader has one round trip in flight at a time, for up to `batch` requests. */
export const rounds = defineProtocol({
  name: "test-rounds",
  entry: "leader",
  answers: "none",
  parameters: {
    batch: { dimension: "one", integer: true, min: 1, default: 1, meaning: "requests per round" },
  },
  boot: (): Operation[] => [],
  bytes: (_message: Round) => 40,
  request(waiting, operation, context) {
    if (waiting.push(operation) === 1) context.send(1, { kind: "round", size: 1 });
  },
  messages: {
    round(waiting, message, from, context) {
      if (from === 0) context.send(0, message);
      for (const operation of waiting.splice(0, message.size)) context.reply(operation, operation.id);
      if (waiting.length > 0)
        context.send(1, { kind: "round", size: Math.min(waiting.length, context.settings.batch) });
    },
  },
});

type Claim = { readonly kind: "claim"; readonly operation: Operation } | Hop;

/** Nodes 1 and 2 check each write with each other. A conflict costs `penalty` more round trips. */
export const rivals = defineProtocol({
  name: "test-rivals",
  entry: "any",
  answers: "none",
  parameters: {
    penalty: { dimension: "one", integer: true, min: 0, default: 1, meaning: "extra round trips" },
  },
  boot: () => ({ isWriting: false }),
  bytes: (_message: Claim) => 40,
  request(node, operation, context) {
    node.isWriting = true;
    context.send(context.self === 1 ? 2 : 1, { kind: "claim", operation });
  },
  messages: {
    claim: ({ isWriting }, { operation }, from, context) =>
      context.send(from, { kind: "hop", operation, left: isWriting ? 2 * context.settings.penalty : 0 }),
    hop(node, message, from, context) {
      if (message.left > 0) context.send(from, { ...message, left: message.left - 1 });
      else {
        node.isWriting = false;
        context.reply(message.operation, message.operation.id);
      }
    },
  },
});
