/**
 * 300 chat requests to a real vLLM server, replayed in the simulator to compare TTFT and end-to-end latency.
 */
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { llmServing } from "../../protocols/services/llm-serving/llm-serving.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { sampleMean } from "../../statistics/descriptive.ts";
import { sampleQuantile } from "../../statistics/quantiles.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

const build = systemBuilder(llmServing);

/**
 * The number of servers and the step times of each measured run. End-to-end latency is compared for every nth
 * request, where n is `judged`.
 */
const RUNS = {
  a: {
    servers: 1,
    judged: 1,
    // These are the GPU kernel times plus 2 ms of overhead. Decode-only steps took 26 to 28 ms, of which the
    // kernels took 25 ms. A larger `stepContext` would explain that gap equally well.
    steps: { stepBase: 13.2e-3, stepRequest: 20.4e-6, stepContext: 87.8e-9, promptToken: 40.5e-6 },
  },
  d: {
    servers: 2,
    judged: 2,
    // No kernel times are published. A token's KV cache is 98 kB, which the GPU reads in 66 ns. The other
    // times are a least-squares fit to the per-token time of every second request, and only the remaining
    // requests are compared.
    steps: { stepBase: 20.9e-3, stepRequest: 120e-6, stepContext: 66e-9, promptToken: 72.5e-6 },
  },
} as const;

const MEASURES = [
  ["mean", sampleMean, "5% of mean and median"],
  ["median", (values: readonly number[]) => at(values, 0.5), "5% of mean and median"],
  ["p99", (values: readonly number[]) => at(values, 0.99), "10% of p99"],
] as const;

const at = (values: readonly number[], p: number): number =>
  sampleQuantile(
    [...values].sort((a, b) => a - b),
    p,
  );

/** Simulates a run and returns each request's TTFT and end-to-end latency, in milliseconds. */
function simulated(
  rows: readonly Readonly<Record<string, unknown>>[],
  run: (typeof RUNS)[keyof typeof RUNS],
) {
  const system = build({
    network: networks.lan({ nodes: run.servers + 1, rtt: 0 }),
    maxBatchSize: 128,
    ...run.steps,
    requests: rows.map((row) => ({ prompt: Number(row["prompt"]), answer: Number(row["answer"]) })),
  });
  const first: number[] = [];
  // Some requests arrive in the same millisecond. Offset them to keep the log's order.
  const arrivals = rows.map((row, i) => Number(row["arrival_s"]) + i * 1e-7);
  const { history } = simulateRun(protocolNamed("llm-serving"), system, workload.replay(arrivals), {
    seed: 1,
    operations: rows.length,
    warmUp: 0,
    history: "keep",
    observation: (name, value) => name === "firstToken" && first.push(1000 * value),
  });
  const done = [...history]
    .sort((a, b) => a.invoked - b.invoked)
    .map(({ invoked, completed }) => 1000 * (completed - invoked));
  return { first, done };
}

export const llmVllmRequests: Reproduction = {
  table: "llm_vllm_requests",
  onlySimulated: true,
  tried: "both runs: the mean, median, and p99 of the time to first token and of the end-to-end latency",
  async run({ signal, progress }) {
    const cases = new Cases(this.table);
    for (const [name, run] of Object.entries(RUNS)) {
      const rows = cases.table.rows.filter((row) => row.run === name);
      const ours = simulated(rows, run);
      const isCompared = (_: unknown, i: number): boolean => i % run.judged === 0;
      for (const [measure, of, words] of MEASURES) {
        const tolerance = cases.tolerance(words);
        const first = of(rows.map((row) => Number(row.first_token_ms)));
        cases.formula(`run ${name}`, `first token, ${measure} [ms]`, first, of(ours.first), tolerance);
        const done = of(rows.map((row) => Number(row.done_ms)).filter(isCompared));
        cases.formula(
          `run ${name}`,
          `whole answer, ${measure} [ms]`,
          done,
          of(ours.done.filter(isCompared)),
          tolerance,
        );
      }
      progress(name === "a" ? 0.5 : 1);
      await yieldOrAbort(signal);
    }
    return cases.list;
  },
};
