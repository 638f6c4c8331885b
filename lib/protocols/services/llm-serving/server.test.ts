/** Tests admission and preemption by driving one saturated server step by step. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../../core/spec/networks.ts";
import type { Operation } from "../../../simulation/protocol.ts";
import { slow } from "../../../slow.fixture.ts";
import { systemBuilder } from "../../system.ts";
import { type LlmContext, llmServing } from "./llm-serving.ts";
import { LlmServer } from "./server.ts";

/** The KV cache of Llama-3.1-8B on an RTX 4090, in tokens. */
const MEMORY = 41_408;
const REQUESTS = 200;

/** Serves a backlog of equal requests. Returns requests per second and the peak number of tokens in memory. */
function saturate(prompt: number, answer: number): { rate: number; peak: number; server: LlmServer } {
  const { settings } = systemBuilder(llmServing)({
    network: networks.lan({ nodes: 2, rtt: 0 }),
    memory: MEMORY,
  });
  const server = new LlmServer();
  let [now, step, done, peak] = [0, 0, 0, 0];
  const context = {
    settings,
    localTime: () => now,
    send: () => done++,
    work(_timer: string, seconds: number) {
      step = seconds;
      peak = Math.max(peak, server.used);
    },
  } as unknown as LlmContext;
  const progress = { read: 0, answered: 0, now: 0, first: 0 };
  for (let id = 0; id < REQUESTS; id++)
    server.take({ asked: { id } as Operation, prompt, answer, parts: [], shared: 0, ...progress }, context);
  while (done < REQUESTS) {
    now += step;
    server.end(context);
  }
  return { rate: REQUESTS / now, peak, server };
}

slow("long prompts do not thrash the KV cache, and never overfill it", () => {
  for (const [prompt, answer, expected] of [
    [4000, 500, 0.9],
    [8000, 500, 0.44],
    [16_000, 300, 0.32],
  ]) {
    const { rate, peak } = saturate(prompt, answer);
    assert.ok(Math.abs(rate / expected - 1) < 0.03, `prompt ${prompt}: ${rate}/s, expected ${expected}/s`);
    assert.ok(peak <= MEMORY, `prompt ${prompt}: ${peak} tokens`);
  }
});

test("a chunk that no longer fits preempts its request", () => {
  // Two prompts fit with 8 tokens to spare. The first request uses those up while the second is still in
  // prefill.
  const { peak, server } = saturate(20_700, 20);
  assert.ok(server.counts.evicted > 0);
  assert.ok(peak <= MEMORY, `${peak} tokens`);
});

test("a preempted request counts as one prompt", () => {
  const { counts } = saturate(850, 200).server;
  assert.ok(counts.evicted > 0);
  assert.equal(counts.prompts, REQUESTS);
});
