/** Tests the vLLM preset: its configuration, the cost of splitting a model, and `fit vllm`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { servingResults } from "../input/benchmarks/vllm-benchmark.ts";
import { sampleFiles } from "../input/sample-files.fixture.ts";
import { idleSettings } from "../protocols/idle-settings.ts";
import { fitFiles } from "../scenario/fit.ts";
import { scenario } from "../scenario/scenario.ts";
import { readSystem } from "../scenario/systems.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { slow } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import { products } from "./system.ts";

const write = sampleFiles();
const vllm = (...texts: string[]) => readSystem("simulate", "vllm", texts);

function assertNear(actual: number, expected: number, tolerance: number): void {
  assert.ok(Math.abs(actual / expected - 1) <= tolerance, `got ${actual}, expected ${expected}`);
}

/** Sends one wave of requests through the whole simulator, and returns what a benchmark would report. */
function measure(texts: readonly string[], clients: number, prompt: number, answer: number) {
  const lengths = [`prompt=${prompt}`, `answer=${answer}`];
  const { protocol, system } = vllm(...texts, ...lengths, "rtt=0 s", "cpuSend=0 s", "cpuReceive=0 s");
  const instants = Array.from({ length: clients }, (_, i) => i * 1e-9);
  const sums: Record<string, number> = { firstToken: 0, betweenTokens: 0 };
  const { history } = simulateRun(protocol, system, workload.replay([...instants, 1e3]), {
    seed: 1,
    operations: clients,
    warmUp: 0,
    history: "keep",
    observation(name, value) {
      sums[name] += value / clients;
    },
  });
  return {
    completed: clients,
    max_concurrency: clients,
    total_input_tokens: clients * prompt,
    total_output_tokens: clients * answer,
    duration: Math.max(...[...history].map(({ completed }) => completed).filter((time) => time < 1e3)),
    mean_ttft_ms: 1000 * sums["firstToken"],
    mean_tpot_ms: 1000 * sums["betweenTokens"],
  };
}

test("vllm has the defaults of the GPU that its step times come from", () => {
  const { settings } = vllm().system;
  assert.deepEqual([settings["maxBatchSize"], settings["stepTokens"]], [1024, 8192]);
  assert.deepEqual(products.vllm({ network: networks.lan({ nodes: 2, rtt: 0 }) }).settings, settings);
});

test("a model that is split across GPUs divides the work and pays for the all-reduces", () => {
  const { mean_ttft_ms } = measure(["tp=4"], 1, 1000, 2);
  const gpu = (11.2 + 0.0204 + 0.0878 + 40.5) / 4;
  // 64 all-reduces of 1,001 tokens of 8,192 bytes, of which each GPU sends 1.5 times as much, at 36.5 GB/s.
  const exchange = 64 * (0.0127 + (1.5 * 1001 * 8192) / 36.5e6);
  assertNear(mean_ttft_ms, 2 + gpu + exchange, 1e-6);
});

test("without prefix caching, every prompt is read in full", () => {
  const firstToken = (caching: string): number =>
    measure(
      ["prefixes=1", "prefixTokens=4000", "max-num-seqs=1", `enable-prefix-caching=${caching}`],
      2,
      10,
      2,
    ).mean_ttft_ms;
  // The second of two requests prefills 4,000 more tokens.
  assertNear(firstToken("False") - firstToken("True"), (4000 * 0.0405) / 2, 1e-6);
});

test("YAML, commands, and manifests give the same settings", () => {
  write("max-num-seqs: 8\ntensor_parallel_size: 2\n", "base.yaml");
  const files = {
    "a.yaml":
      "model: m\nmax_num_seqs: 64 # small\nmax-num-batched-tokens: 4K\ntensor-parallel-size: 2\nenable-prefix-caching: false\ndata-parallel-size: null\n",
    "b.sh":
      "#!/bin/sh\n# vllm serve old -tp 8\nvllm serve --no-enable-prefix-caching org/m \\\n  -tp 2 --max-num-seqs=64 \\\n  --max_num_batched_tokens 4096\n",
    "c.sh":
      "vllm serve m --max-num-seqs 64 --config base.yaml --no-enable-prefix-caching --max-num-batched-tokens 4K",
    "d.yaml":
      'spec:\n  containers:\n  - image: vllm/vllm-openai\n    args:\n    - --max-num-seqs\n    - "64"\n    - --no-enable-prefix-caching\n    - "--max-num-batched-tokens=4096"\n    - -tp\n    - "2"\n',
    "e.yaml":
      'command: ["/bin/sh", "-c"]\nargs: [\n  "vllm serve m -tp 2 --max-num-seqs 64 --no-enable-prefix-caching --max-num-batched-tokens 4096"\n]\n',
  };
  for (const [name, text] of Object.entries(files)) {
    const { maxBatchSize, stepTokens, gpus, prefixCaching } = vllm(`config=${write(text, name)}`).system
      .settings;
    assert.deepEqual([maxBatchSize, stepTokens, gpus, prefixCaching], [64, 4096, 2, false], name);
  }
});

test("a file with several servers needs a choice, and a bad value names its line", () => {
  const two = write("vllm serve small -dp 3 &\nvllm serve large -tp 4\n", "two.sh");
  assert.throws(() => vllm(`config=${two}`), /choose one server of small, large/);
  const { servers, gpus } = vllm(`config=${two}#small`).system.settings;
  assert.deepEqual([servers, gpus], [3, 1]);
  assert.throws(() => vllm("configText=model: m\nmax-num-seqs: many"), /configText:2: /);
  assert.throws(() => vllm("configText=engine:\n  max-num-seqs: 4"), /configText:2: .* at the top level/);
});

const PRINTED = `Traffic request rate: inf
Burstiness factor: 1.0 (Poisson process)
Maximum request concurrency: 8
============ Serving Benchmark Result ============
Successful requests:                     40        
Benchmark duration (s):                  12.50     
Total input tokens:                      40000     
Total generated tokens:                  4000      
Total generated tokens (retokenized):    3990      
---------------Time to First Token----------------
Mean TTFT (ms):                          500.00    
Median TTFT (ms):                        480.00    
-----Time per Output Token (excl. 1st token)------
Mean TPOT (ms):                          20.00     
==================================================
`;
const SAVED =
  '{"num_prompts": 40, "request_rate": Infinity, "burstiness": 1.0, "max_concurrency": 8, "duration": 12.5, "completed": 40, "total_input_tokens": 40000, "total_output_tokens": 4000, "mean_ttft_ms": 500, "mean_tpot_ms": 20}\n';

test("printed and saved benchmark results agree, and a file may hold several runs", () => {
  const read = (text: string) => servingResults(write(text, "run")).map(({ where: _, ...run }) => run);
  const load = { requests: 40, failed: 0, prompt: 1000, answer: 100, clients: 8, rate: null };
  const run = { ...load, duration: 12.5, firstToken: 0.5, betweenTokens: 0.02 };
  assert.deepEqual(read(PRINTED + PRINTED.replace("inf", "2.5").replace(": 8", ": None")), [
    run,
    { ...run, clients: null, rate: 2.5 },
  ]);
  assert.deepEqual(read(SAVED + SAVED.replace("Infinity", '"inf"')), [run, run]);
});

slow("fit rejects runs that it cannot use, and reports what it cannot reproduce", () => {
  const fit = (text: string): string => fitFiles("vllm", [write(text, "run")])[1].join("\n");
  assert.throws(() => fit(SAVED.replace('"num_prompts": 40', '"num_prompts": 50')), /may fail, got 10 of 50/);
  assert.throws(() => fit(PRINTED.replace(/Mean TPOT.*/, "")), /"Mean TPOT \(ms\)" .* got nothing/);
  assert.throws(() => fit(`${PRINTED.replace("factor: 1.0", "factor: 0.5")}`), /without --burstiness/);
  assert.throws(() => fit("1\n2\n"), /must be the output of vllm bench serve/);
  assert.doesNotMatch(fit(PRINTED), /Warning/);
  assert.match(fit(PRINTED), /similar batch sizes/);
  assert.match(fit(PRINTED.replace("12.50", "40.00")), /Warning: \d of 3 numbers miss/);
});

slow("fit recovers the step times with which the whole simulator ran", () => {
  const truth = { stepBase: 30_000, stepRequest: 150, stepContext: 0.05, promptToken: 120, cpuDelay: 15_000 };
  const texts = Object.entries(truth).map(([name, us]) => `${name}=${us} us`);
  const runs = [1, 32].flatMap((clients) =>
    [128, 4096].map((prompt) => measure(texts, clients, prompt, 256)),
  );
  const [data] = fitFiles("vllm", [write(JSON.stringify(runs), "runs.json")]);
  const { settings } = data as { settings: Record<string, string> };
  for (const [name, us] of Object.entries(truth)) assertNear(Number.parseFloat(settings[name]), us, 0.05);
  assert.equal(vllm(...Object.entries(settings).map((pair) => pair.join("="))).system.settings["gpus"], 1);
});

test("prefix caching can be turned off without shared prefixes, because it also affects preempted requests", () => {
  const systems = [
    vllm("enable-prefix-caching=false"),
    readSystem("simulate", "llm-serving", ["prefixCaching=false"]),
  ];
  for (const { system } of systems) assert.deepEqual(idleSettings(system, workload.poisson(1), false), []);
});

slow(
  "150 prefixes that would all fit hit in 70% of the requests, because other tokens push them out",
  async () => {
    const settings = {
      servers: 1,
      prefixes: 150,
      prefixTokens: 2000,
      rate: 1,
      operations: 1500,
      warmUp: 1000,
    };
    const result = await study(scenario("vllm", settings)).run({
      seed: 1,
      runs: 2,
      workers: 1,
      measure: "prefixHits",
    });
    // A replay of vLLM's queue of blocks gives 70.2%, and Che's approximation 70%.
    const hits = Number(result.rows[0].measures.prefixHits?.mean);
    assert.ok(Math.abs(hits - 0.7) < 0.03, `${hits}`);
  },
);
