/**
 * An LLM server with continuous batching. Requests join and leave between steps. A step with n requests takes
 * W + H·n and produces one token for each.
 */
import { drawFrom } from "../core/settings/data-settings.ts";
import type { ValuesOf } from "../core/settings/parameters.ts";
import { counted, observed } from "../simulation/custom-metrics.ts";
import type { Context, Operation } from "../simulation/protocol.ts";
import { defineProtocol } from "./define-protocol.ts";

interface Request {
  readonly asked: Operation;
  /** Number of tokens still to generate. */
  left: number;
}

interface Server {
  readonly waiting: Request[];
  running: Request[];
  tokens: number;
}

const parameters = {
  base: { dimension: "time", above: 0, default: 0.008, meaning: "W, the fixed time per step" },
  each: {
    dimension: "time",
    min: 0,
    default: 0.0003,
    meaning: "H, the time that each request adds to a step",
  },
  most: { dimension: "one", integer: true, min: 1, default: 64, meaning: "maximum batch size" },
  answer: { kind: "distribution", dimension: "one", default: 200, meaning: "number of tokens in a response" },
} as const;

/** Fills the batch from the queue and starts a step. */
function step(server: Server, context: Context<ValuesOf<typeof parameters>, never>): void {
  const { base, each, most } = context.settings;
  server.running.push(...server.waiting.splice(0, most - server.running.length));
  const { length } = server.running;
  if (length > 0) context.work("step", base + each * length, server);
}

export const batchServer = defineProtocol({
  name: "batch-server",
  answers: "none",
  commits: false,
  latencyTitle: "time to last token",
  parameters,
  boot: (): Server => ({ waiting: [], running: [], tokens: 0 }),
  request(server, asked, context) {
    context.began("firstToken", asked.id);
    const left = Math.max(1, Math.round(drawFrom(context.settings.answer, context.random)));
    server.waiting.push({ asked, left });
    if (server.running.length === 0) step(server, context);
  },
  timers: {
    step(server, context) {
      server.tokens += server.running.length;
      for (const request of server.running) {
        context.ended("firstToken", request.asked.id);
        if (--request.left === 0) context.reply(request.asked, request.asked.id);
      }
      server.running = server.running.filter(({ left }) => left > 0);
      step(server, context);
    },
  },
  messages: {},
  counts: ({ tokens }) => ({ tokens }),
  measures: {
    firstToken: observed({
      title: "time to first token",
      meaning: "time from a request's arrival to its first token",
    }),
    tokenRate: {
      dimension: "rate",
      title: "tokens per second",
      meaning: "total token throughput of all servers",
      of: (nodes, seconds) => counted.total("tokens")(nodes, seconds) / seconds,
    },
  },
});
