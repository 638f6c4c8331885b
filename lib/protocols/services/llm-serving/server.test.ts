/** Tests admission and preemption by driving one saturated server step by step. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../../core/spec/networks.ts";
import type { Operation } from "../../../simulation/protocol.ts";
import { slow } from "../../../slow.fixture.ts";
import { systemBuilder } from "../../system.ts";
import { type LlmContext, type LlmSettings, llmServing } from "./llm-serving.ts";
import { type LlmRequest, LlmServer } from "./server.ts";

/** The KV cache of Llama-3.1-8B on an RTX 4090, in tokens. */
const MEMORY = 41_408;
const REQUESTS = 200;

type Lengths = Pick<LlmRequest, "prompt" | "answer"> & Partial<Pick<LlmRequest, "parts" | "shared">>;
interface Served {
  readonly rate: number;
  readonly peak: number;
  readonly server: LlmServer;
}

const saturate = (prompt: number, answer: number, prefixCaching = true): Served =>
  serve(new Array(REQUESTS).fill({ prompt, answer }), { kvCacheTokens: MEMORY, prefixCaching });

/** Serves a backlog of requests. Returns requests per second and the peak number of tokens in memory. */
function serve(requests: readonly Lengths[], given: Partial<LlmSettings>): Served {
  const { settings } = systemBuilder(llmServing)({ network: networks.lan({ nodes: 2, rtt: 0 }), ...given });
  const server = new LlmServer();
  let now = 0;
  let step = 0;
  let done = 0;
  let peak = 0;
  const context = {
    settings,
    localTime: () => now,
    send: () => done++,
    began() {},
    ended() {},
    observed() {},
    work(_timer: string, seconds: number) {
      step = seconds;
      peak = Math.max(peak, server.used);
    },
  } as unknown as LlmContext;
  const progress = { read: 0, answered: 0, now: 0, first: 0 };
  for (const [id, lengths] of requests.entries())
    server.take({ asked: { id } as Operation, parts: [], shared: 0, ...lengths, ...progress }, context);
  while (done < requests.length) {
    now += step;
    server.end(context);
  }
  return { rate: requests.length / now, peak, server };
}

slow("long prompts do not thrash the KV cache, and never overfill it", () => {
  for (const [prompt, answer, expected] of [
    [4000, 500, 0.9],
    [8000, 500, 0.44],
    [16_000, 300, 0.32],
  ]) {
    const { rate, peak } = saturate(prompt, answer, false);
    assert.ok(Math.abs(rate / expected - 1) < 0.03, `prompt ${prompt}: ${rate}/s, expected ${expected}/s`);
    assert.ok(peak <= MEMORY, `prompt ${prompt}: ${peak} tokens`);
    const cached = saturate(prompt, answer);
    assert.ok(
      cached.rate >= rate && cached.peak <= MEMORY,
      `prompt ${prompt}: ${cached.rate}/s, ${cached.peak}`,
    );
  }
});

/** Serves two requests, and returns the number of tokens that were prefilled. Each takes 1 s, and nothing else does. */
function prefilled(first: Lengths, second: Lengths, given: Partial<LlmSettings>): number {
  const costs = {
    requests: [first, second].map(({ prompt, answer }) => ({ prompt, answer })),
    stepBase: 0,
    stepRequest: 0,
    stepContext: 0,
    promptToken: 1,
  };
  return serve([first, second], { ...costs, ...given }).server.counts.busy;
}

test("a preempted request recomputes only the tokens that were overwritten", () => {
  // Both requests start in step 1 and 2. After step 11, the first holds 110 tokens and the second 109, which fills
  // the cache. The second is preempted, and the first overwrites one of its tokens in each remaining step.
  const second = { prompt: 100, answer: 20 };
  const after = (steps: number, prefixCaching = true, kvCacheTokens = 219): number =>
    prefilled({ prompt: 100, answer: 11 + steps }, second, { kvCacheTokens, prefixCaching }) - 200;
  assert.equal(after(5, true, 1000), 0);
  // The request also prefills its newest token, which was not in the cache yet.
  assert.equal(after(5), 5 + 1);
  assert.equal(after(60), 60 + 1);
  assert.equal(after(108), 108 + 1);
  assert.equal(after(5, false), 109 + 1);
  // With one token to spare, the first request takes that token, and the second preempts itself.
  assert.equal(after(5, true, 220), 4 + 1);
});

test("a preempted request's own tokens are overwritten before its prefix, and are useless without it", () => {
  const second = { prompt: 100, answer: 20, parts: [{ id: 0, tokens: 40 }], shared: 40 };
  const after = (steps: number): number =>
    prefilled({ prompt: 100, answer: 11 + steps }, second, { kvCacheTokens: 219 }) - 200;
  assert.equal(after(5), 5 + 1);
  assert.equal(after(69), 69 + 1);
  // The prefix is overwritten from its end, too.
  for (const steps of [70, 90, 108]) assert.equal(after(steps), steps + 1);
});

test("the tokens of finished requests push an idle prefix out, from its end", () => {
  const withPrefix = { prompt: 50, answer: 1, parts: [{ id: 0, tokens: 40 }], shared: 40 };
  const costs = { stepBase: 0, stepRequest: 0, stepContext: 0, promptToken: 1 };
  const recomputedAfter = (others: number): number => {
    const requests = [withPrefix, ...new Array(others).fill({ prompt: 25, answer: 1 }), withPrefix];
    const given = { ...costs, requests: [{ prompt: 25, answer: 1 }], kvCacheTokens: 100, maxBatchSize: 1 };
    return serve(requests, given).server.counts.busy - (50 + 25 * others + 10);
  };
  // The others first fill 50 unused tokens, and then overwrite the first request's own 10.
  assert.deepEqual([2, 3, 4, 9].map(recomputedAfter), [0, 15, 40, 40]);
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
