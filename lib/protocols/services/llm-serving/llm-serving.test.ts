/**
 * Tests LLM serving: hand-computed step times, agreement with the model under load, a full KV cache, and
 * prefix caching.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { models } from "../../../models/index.ts";
import { erased } from "../../../simulation/protocol.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { systemBuilder } from "../../system.ts";
import { llmServing } from "./llm-serving.ts";

const build = systemBuilder(llmServing);
type Given = Omit<Parameters<typeof build>[0], "network">;
const STEPS = { stepBase: 0.01, stepRequest: 0.001, stepContext: 0, promptToken: 1e-5 };

function run(
  servers: number,
  load: Parameters<typeof simulateRun>[2],
  operations: number,
  given: Given,
): RunResult & {
  readonly values: Readonly<Record<string, readonly number[]>>;
  readonly latencies: readonly number[];
} {
  const values: Record<string, number[]> = { firstToken: [], betweenTokens: [] };
  const latencies: number[] = [];
  const system = build({ network: networks.lan({ nodes: servers + 1, rtt: 0 }), ...given });
  const result = simulateRun(erased(llmServing), system, load, {
    seed: 1,
    operations,
    warmUp: 0,
    observation: (name, value) => values[name].push(value),
    completion: (latency) => latencies.push(latency),
  });
  return { ...result, values, latencies };
}

const mean = (list: readonly number[]): number => list.reduce((sum, x) => sum + x, 0) / list.length;
const near = (got: number, expected: number, tolerance = 1e-9): void =>
  assert.ok(Math.abs(got / expected - 1) < tolerance, `${got}, expected ${expected}`);

test("a single request is prefilled in chunks of stepTokens, then generates one token per step", () => {
  const { values, latencies } = run(1, workload.replay([0, 100]), 2, {
    ...STEPS,
    requests: [{ prompt: 5000, answer: 4 }],
  });
  // The chunks are 2048, 2048, and 904 tokens. The last one also generates the first output token.
  near(values.firstToken[0], 3 * 0.011 + 5000e-5);
  near(latencies[0], 6 * 0.011 + 5000e-5);
  near(mean(values.betweenTokens), 0.011);
});

slow("at half load, step time, batch size, and latency match the model within 5%", () => {
  const arrivalRate = 8;
  const { own, values, latencies } = run(1, workload.poisson(arrivalRate), 6000, {});
  const law = models.batchedAnswers({ arrivalRate });
  assert.ok(law.utilisation > 0.4 && law.utilisation < 0.6, `${law.utilisation}`);
  near(mean(values.betweenTokens), law.stepTime, 0.05);
  near(own.running, law.running, 0.05);
  near(mean(latencies), law.answerTime, 0.05);
});

test("a full KV cache preempts requests, and all of them still complete", () => {
  const requests = [{ prompt: 100, answer: 300 }];
  const { own, latencies } = run(1, workload.replay(Array.from({ length: 20 }, (_, i) => i / 100)), 20, {
    ...STEPS,
    requests,
    kvCacheTokens: 1000,
  });
  assert.equal(latencies.length, 20);
  assert.ok(own.evictions > 0);
  const exact = { ...STEPS, requests: [{ prompt: 900, answer: 100 }], kvCacheTokens: 1000 };
  near(run(1, workload.replay([0, 100]), 2, exact).own.tokenRate, 2, 0.05);
});

slow("prefix routing raises the prefix cache hit rate and lowers TTFT", () => {
  const given = {
    ...STEPS,
    prefixes: 40,
    prefixTokens: 2000,
    kvCacheTokens: 60_000,
    prompt: 100,
    answer: 20,
  };
  const [apart, together] = (["round-robin", "prefix"] as const).map((routing) =>
    run(4, workload.poisson(40), 3000, { ...given, routing }),
  );
  assert.ok(together.own.prefixHits > 0.95 && apart.own.prefixHits < 0.9);
  assert.ok(mean(together.values.firstToken) < 0.8 * mean(apart.values.firstToken));
});

test("a shared prefix is prefilled and stored once, and a repeated question needs no prefill", () => {
  const given = {
    ...STEPS,
    routing: "prefix",
    prefixes: 1,
    prefixTokens: 800,
    prompt: 101,
    answer: 10,
  } as const;
  const firsts = (more: Given) =>
    run(1, workload.replay([0, 100, 200]), 3, { ...given, ...more }).values.firstToken;
  // The first request prefills 901 tokens. Later ones prefill 101, or only the last token if the question
  // repeats too.
  const step = STEPS.stepBase + STEPS.stepRequest;
  for (const [i, tokens] of [901, 101, 101].entries()) near(firsts({})[i], step + tokens * STEPS.promptToken);
  for (const [i, tokens] of [901, 1, 1].entries())
    near(firsts({ questions: 1 })[i], step + (tokens === 1 ? 0 : tokens * STEPS.promptToken));
  // Ten concurrent requests need 800 + 10 · 111 tokens with a shared prefix, and would need 9,110 without
  // sharing.
  const together = Array.from({ length: 10 }, (_, i) => i / 1e4);
  assert.equal(run(1, workload.replay(together), 10, { ...given, kvCacheTokens: 2000 }).own.evictions, 0);
  assert.ok(run(1, workload.replay(together), 10, { ...given, kvCacheTokens: 1700 }).own.running < 9);
});
