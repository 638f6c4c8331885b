import assert from "node:assert/strict";
import { test } from "node:test";
import { defineProtocol } from "../../protocols/define-protocol.ts";
import { scenario } from "../../scenario/scenario.ts";
import type { Context } from "../../simulation/protocol.ts";
import { costly } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";

costly("a request that waits behind another one's timer is not reported as lost", async () => {
  const begin = (server: number, context: Context<unknown, never>): void =>
    context.setTimer(`done/${server}`, context.random.uniform() < 0.00002 ? 30 : 0.001);
  const queues = defineProtocol({
    name: "queues",
    answers: "none",
    messages: {},
    boot: () => Array.from({ length: 16 }, (): unknown[] => []),
    request(lines, operation, context) {
      const server = context.random.integer(16);
      if (lines[server].push(operation) === 1) begin(server, context);
    },
    timers: {
      done(lines, context, server = 0) {
        context.reply(lines[server].shift() as never, 0);
        if (lines[server].length > 0) begin(server, context);
      },
    },
  });
  const { warnings } = await study(scenario(queues, { nodes: 1, rate: 8000 })).run({
    seed: 1,
    runs: 5,
    operations: 20_000,
    workers: 1,
    progress: false,
  });
  assert.doesNotMatch(JSON.stringify(warnings), /never answered/);
  assert.match(JSON.stringify(warnings), /still in flight/);
});

test("explain says what a queued request was waiting for", async () => {
  const queue = defineProtocol({
    name: "slow-queue",
    answers: "none",
    messages: {},
    boot: (): unknown[] => [],
    request(line, operation, context) {
      if (line.push(operation) === 1) context.setTimer("done", operation.id === 20 ? 1000 : 1e-6);
    },
    timers: {
      done(line, context) {
        for (const operation of line.splice(0)) context.reply(operation as never, 0);
      },
    },
  });
  const options = { seed: 1, runs: 5, operations: 100, warmUp: 0, workers: 1, progress: false };
  const result = await study(scenario(queue, { nodes: 1, rate: 100 })).run(options);
  const text = String(await result.point({}).explain({ request: 30 }));
  assert.match(text, /got no reply within the run; it was still waiting for timer done at node 0/);
});
