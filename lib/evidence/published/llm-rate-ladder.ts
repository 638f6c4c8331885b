/**
 * The request rate at which an LLM's time to first token (TTFT) degrades, with and without prefix-aware
 * routing.
 */
import { exponential } from "../../core/distributions.ts";
import { randomStreams } from "../../core/random/random.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { llmServing } from "../../protocols/services/llm-serving/llm-serving.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { sampleMean } from "../../statistics/descriptive.ts";
import { sampleQuantile } from "../../statistics/quantiles.ts";
import { Cases, overRuns, type Reproduction, yieldOrAbort } from "./case.ts";

const build = systemBuilder(llmServing);
const SERVERS = 8;
/** Settings for Qwen3-32B. None is fitted to the table. */
const QWEN = {
  prefixes: 150,
  prefixTokens: 6000,
  questions: 5,
  prompt: 1200,
  answer: 1000,
  maxBatchSize: 1024,
  stepTokens: 8192,
  // Prefill runs at 15,928 tokens/s, as measured for the router (llm-d, configuration-matrix.md).
  promptToken: 61e-6,
  // Time for two GPUs to read the weights (65.5 GB) and the KV cache (262 kB per token). Each GPU is assumed
  // to reach 83% of its memory bandwidth of 3.35 TB/s.
  stepBase: 15e-3,
  stepRequest: 22e-6,
  stepContext: 46.5e-9,
  // KV cache capacity in tokens: 90% of two 80 GB GPUs, minus the weights.
  kvCacheTokens: 320_000,
};
/** The table's "round robin" is a Kubernetes Service, which actually picks a server at random. */
const ROUTINGS = { "round robin": "random", "by prefix and load": "prefix" } as const;
/**
 * Time at which the measured part of the benchmark starts, in seconds. All 750 warm-up requests have finished
 * by then, as in the published benchmark.
 */
const STAGE_START = 1000;
/** The p90 TTFT, in seconds, above which the system counts as saturated. */
const TTFT_LIMIT = 2;

interface Stage {
  readonly mean: number;
  readonly p90: number;
}

/**
 * Simulates one stage of the benchmark, which raises the request rate in stages. Returns the mean and p90
 * time to first token (TTFT).
 */
function stageOf(routing: keyof typeof ROUTINGS, rate: number, seconds: number, seed: number): Stage {
  const random = randomStreams(seed).child(rate).stream("arrivals");
  const poisson = (from: number, perSecond: number, count: number): number[] => {
    let now = from;
    const gap = exponential(1 / perSecond);
    return Array.from({ length: count }, () => (now += gap.sample(random)));
  };
  const first = poisson(0, 15, 750);
  const measured = poisson(STAGE_START, rate, rate * seconds);
  const system = build({
    network: networks.lan({ nodes: SERVERS + 1, rtt: 0 }),
    ...QWEN,
    routing: ROUTINGS[routing],
  });
  const times: number[] = [];
  simulateRun(protocolNamed("llm-serving"), system, workload.replay([...first, ...measured]), {
    seed,
    warmUp: first.length,
    operations: measured.length,
    history: "off",
    observation: (name, value) => name === "firstToken" && times.push(value),
  });
  times.sort((a, b) => a - b);
  return { mean: sampleMean(times), p90: sampleQuantile(times, 0.9) };
}

/**
 * Returns the request rate at which the time to first token exceeds `TTFT_LIMIT`, interpolating between the
 * given rates.
 */
function saturationRate(rates: readonly number[], times: readonly number[]): number {
  const above = times.findIndex((time) => time > TTFT_LIMIT);
  if (above < 1) return above === 0 ? rates[0] : (rates.at(-1) as number);
  const share = Math.log(TTFT_LIMIT / times[above - 1]) / Math.log(times[above] / times[above - 1]);
  return rates[above - 1] + share * (rates[above] - rates[above - 1]);
}

const OVERHEAD_NOTE =
  "where it differs: parsing the 7,200-token prompt and the network path to the client are not simulated, and they take about as long as everything else";

export const llmRateLadder: Reproduction = {
  table: "llm_rate_ladder",
  tried:
    "for run 1 of Qwen3-32B, the time to first token and the saturation rate without prefix routing are compared; gpt-oss-120b is omitted because neither its step times nor its memory size is published",
  async run(context) {
    const cases = new Cases(this.table);
    const rows = cases.table.rows.filter(({ deployment }) => deployment === "Qwen3-32B run 1");
    const ladder = rows.filter(({ routing }) => routing === "round robin");
    const rates = ladder.map((row) => Number(row.offered_s));
    const times = ladder.map((row) => Number(row.ttft_p90_s));
    const near = rates.slice(0, 5);
    const ours = await overRuns(context, (seed) => {
      const p90 = near.map((rate, i) => stageOf("round robin", rate, Number(ladder[i].seconds), seed).p90);
      return saturationRate(near, p90);
    });
    const knee = "rate from which first tokens are late, simulated [1/s]";
    cases.simulated(
      "round robin",
      knee,
      saturationRate(rates, times),
      ours,
      cases.tolerance("15% on the knee"),
    );
    const tried = rows.filter(({ offered_s }) => [3, 15, 30, 60].includes(Number(offered_s)));
    for (const [i, row] of tried.entries()) {
      const routing = String(row.routing) as keyof typeof ROUTINGS;
      const rate = Number(row.offered_s);
      const seconds = Number(row.seconds);
      const mean = await overRuns(context, (seed) => stageOf(routing, rate, seconds, seed).mean);
      cases.simulated(
        `${routing}, ${rate} per second`,
        "mean time to the first token, simulated [s]",
        Number(row.ttft_mean_s),
        mean,
        cases.tolerance("50% on times to the first token"),
        routing === "round robin" ? undefined : OVERHEAD_NOTE,
      );
      context.progress((i + 2) / (tried.length + 1));
      await yieldOrAbort(context.signal);
    }
    return cases.list;
  },
};
