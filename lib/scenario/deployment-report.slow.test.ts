/** Checks what the report of a deployment says under overload, and about the limits of traces. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SimulateOutcome } from "../analyses/experiments/single-system.ts";
import type { ServicesInput, StepInput } from "../core/services/description.ts";
import { readGraph } from "../core/services/read-graph.ts";
import { protocolNamed } from "../protocols/index.ts";
import { isolatedEndpoints } from "../protocols/services/service-blocking.ts";
import { samplingError } from "../protocols/services/trace-sampling.ts";
import { readSimulateInput } from "./input.ts";
import { simulateText } from "./simulation/report.ts";
import { simulateOnce } from "./simulation/simulate.ts";

const fixed = (ms: number): StepInput => ({ work: { ms: [ms] } });

async function report(description: ServicesInput, rate: number): Promise<string> {
  const settings = [
    `services=${JSON.stringify(description)}`,
    `rate=${rate}/s`,
    "rtt=0ms",
    "seed=1",
    "runs=5",
    "operations=200",
    "warmUp=100",
  ];
  const { input, outcome } = await simulateOnce(readSimulateInput(protocolNamed("services"), settings, []), {
    workers: 1,
    signal: new AbortController().signal,
    progress: () => {},
  });
  return simulateText(input, outcome as SimulateOutcome).join("\n");
}

test("an overload hides only the latencies that it reaches", async () => {
  const endpoints = {
    upload: { steps: [fixed(16), { background: [{ call: "thumbs" }] }] },
    preview: { steps: [{ call: "thumbs" }] },
  };
  const thumbs = { steps: [fixed(100)] };
  const text = await report({ web: { workers: "unlimited", endpoints }, thumbs }, 15);
  assert.match(text, /latency of upload \[ms\] +16\b/);
  assert.match(text, /latency of preview +no steady mean/);
  assert.match(text, /response time +no steady mean/);
  // Previews fill any number of workers in the end.
  assert.deepEqual(
    isolatedEndpoints(readGraph("test", { web: { workers: 9999, endpoints }, thumbs }), ["thumbs"]),
    [],
  );
});

test("a consumer that falls behind hides an endpoint's latency only if its backlog reaches the database", async () => {
  const query = (ms: number, more: object = {}): StepInput => ({ call: "db", steps: [fixed(ms)], ...more });
  const jobs = (worker: object, own = query(2)): ServicesInput => ({
    api: { workers: "unlimited", endpoints: { post: { steps: [own, { queue: "worker" }] } } },
    worker: { steps: [query(20)], ...worker },
    db: {},
  });
  // A query waits for at most two of the consumer's, and for a few of the endpoint's.
  const text = await report(jobs({ workers: 2 }), 60);
  const mean = Number(/latency of post \[ms\] +([\d.]+)/.exec(text)?.[1]);
  assert.ok(mean > 22 && mean < 50, text);
  assert.match(text, /unstable: /);
  assert.match(await report(jobs({ workers: "unlimited", pool: 2 }), 60), /latency of post \[ms\]/);
  for (const growing of [
    jobs({ workers: "unlimited" }),
    jobs({ workers: 2, steps: [query(20, { timeout: "10 ms" })] }),
    jobs({ workers: 2 }, query(17)),
  ])
    assert.match(await report(growing, 60), /latency of post +no steady mean/);
  // The demand bounds leave out hedged calls, so only the measurements show this backlog.
  assert.match(
    await report(jobs({ workers: 2 }, query(12, { hedge: "1 ms" })), 60),
    /latency of post +no steady mean/,
  );
});

test("a deadlocked cycle is named, and an idle service behind it shows no utilization", async () => {
  const feed = { workers: 2, endpoints: { get: { steps: [{ call: "auth" }, { call: "redis" }] } } };
  const auth = { workers: 2, steps: [fixed(5), { call: "feed", steps: [fixed(1)] }] };
  const text = await report({ feed, auth, redis: { includesNetwork: true, steps: [fixed(20)] } }, 200);
  assert.match(text, /utilization of redis +no request reached it/);
  assert.doesNotMatch(text, /worker pool of redis, 100% busy/);
  assert.match(text, /holds a worker of feed .* can deadlock/);
  assert.match(text, /no analytical estimate: .*cycle/);
  assert.match(text, /the work of redis includes an unknown network round trip/);
});

test("the sampling error of the load covers the traced mix and durations", async () => {
  const traced = (requests: number, ...ms: number[]) => ({
    traces: [{ requests, steps: [{ work: { ms } }] }],
  });
  const api = { endpoints: { slow: traced(200, 10), free: traced(300, 0) } };
  const errorOf = (description: ServicesInput): string | undefined =>
    samplingError(readGraph("test", description), "worker pool of api")?.error.toFixed(3);
  // A binomial share: 1.96 √(0.6 / (0.4 × 500)).
  const description = { clients: { mix: { slow: 0.4, free: 0.6 } }, api };
  assert.equal(errorOf(description), "0.107");
  assert.equal(errorOf({ clients: { mix: { slow: 0.5, free: 0.5 } }, api }), "0.000");
  // The durations have a coefficient of variation of 0.5.
  assert.equal(errorOf({ api: { endpoints: { get: traced(400, 5, 15) } } }), "0.049");
  assert.match(
    await report(description, 175),
    /500 traces, the load on the worker pool of api is uncertain by ±11%, which the confidence/,
  );
  assert.doesNotMatch(await report(description, 25), /uncertain/);
});
