/**
 * `protolab fit vllm FILES`: finds the step times with which the simulated scheduler reproduces the results of
 * vLLM's serving benchmark.
 */

import { DataError, UsageError } from "../core/errors.ts";
import { quoted } from "../core/shell-word.ts";
import { columns, significant } from "../core/terminal-text.ts";
import { formatQuantity } from "../core/units.ts";
import { type ServingResult, servingResults } from "../input/benchmarks/vllm-benchmark.ts";
import { replayBenchmark } from "../protocols/services/llm-serving/benchmark.ts";
import type { LlmSettings } from "../protocols/services/llm-serving/llm-serving.ts";
import { signedPercent } from "../views/tables/text-table.ts";
import { fileExists } from "./files.ts";
import { readSystem } from "./systems.ts";

const TIMES = ["stepBase", "stepRequest", "stepContext", "promptToken", "cpuDelay"] as const;
type Time = (typeof TIMES)[number];
type Times = Readonly<Record<Time, number>>;

/** Relative error above which a fitted run is reported as a miss. */
const TOLERANCE = 0.1;
/** Largest fraction of failed requests in a usable run. */
const MAX_FAILED = 0.01;
/** Limit on the tokens of all runs, counting a prompt token as 1/100. The fit replays them about 100 times. */
const MAX_TOKENS = 1e7;
const MAX_ITERATIONS = 25;

const TITLES = { firstToken: "TTFT", betweenTokens: "TPOT", duration: "duration" } as const;
type Quantity = keyof typeof TITLES;

/** The duration of a run at a fixed rate says nothing about the server, so it is not compared. */
const quantitiesOf = ({ rate }: ServingResult): Quantity[] =>
  rate === null ? ["firstToken", "betweenTokens", "duration"] : ["firstToken", "betweenTokens"];

/** Returns the mean number of requests that are generating tokens, by Little's law. */
const batchOf = (run: ServingResult): number =>
  Math.max(1, (run.requests * run.answer * run.betweenTokens) / run.duration);

const spreadOf = (values: readonly number[]): number => Math.max(...values) / Math.min(...values);

/** Groups the times that the runs cannot tell apart. The times in a group keep their default proportions. */
function unknownsOf(runs: readonly ServingResult[]): { groups: Time[][]; notes: string[] } {
  const lengths = runs.filter((run) => batchOf(run) >= 4).map(({ prompt, answer }) => prompt + answer / 2);
  const groups: Time[][] = [["promptToken"]];
  const notes: string[] = [];
  if (spreadOf(runs.map(batchOf)) < 3) {
    groups.push(["stepBase", "stepRequest", "stepContext"]);
    notes.push(
      "The runs have similar batch sizes, so the times hold only near that load. Add another concurrency.",
    );
  } else if (spreadOf(lengths) < 2) {
    groups.push(["stepBase"], ["stepRequest", "stepContext"]);
    notes.push(
      "The concurrent runs have similar lengths, so the times hold only near them. Add longer prompts.",
    );
  } else groups.push(["stepBase"], ["stepRequest"], ["stepContext"]);
  if (spreadOf(runs.map(({ prompt }) => prompt)) >= 2) groups.push(["cpuDelay"]);
  else notes.push("The prompts have similar lengths, so promptToken includes the delay of the API server.");
  return { groups, notes };
}

const dot = (a: readonly number[], b: readonly number[]): number =>
  a.reduce((sum, x, i) => sum + x * b[i], 0);

/** Minimizes the squared residuals over factors >= 0, by Gauss-Newton steps with a line search. */
function minimize(residualsAt: (factors: readonly number[]) => number[], start: readonly number[]): number[] {
  let factors = [...start];
  let residuals = residualsAt(start);
  for (let iteration = 0; iteration < MAX_ITERATIONS; iteration++) {
    const slopes = factors.map((factor, i) => {
      const step = 0.05 * Math.max(factor, 0.1);
      const moved = residualsAt(factors.map((other, j) => (j === i ? other + step : other)));
      return moved.map((residual, row) => (residual - residuals[row]) / step);
    });
    // Solve the linearized problem one coordinate at a time, which makes the bounds easy to keep.
    const target = [...factors];
    const left = [...residuals];
    for (let round = 0; round < 2000; round++)
      for (const [i, slope] of slopes.entries()) {
        const change = Math.max(-target[i], -dot(slope, left) / dot(slope, slope) || 0);
        target[i] += change;
        for (const row of left.keys()) left[row] += change * slope[row];
      }
    const before = dot(residuals, residuals);
    for (let part = 1; part > 0.01 && dot(residuals, residuals) === before; part /= 2) {
      const tried = factors.map((factor, i) => factor + part * (target[i] - factor));
      const found = residualsAt(tried);
      if (dot(found, found) < before) {
        factors = tried;
        residuals = found;
      }
    }
    if (dot(residuals, residuals) > 0.99 * before) break;
  }
  return factors;
}

function checkRuns(runs: readonly ServingResult[], { kvCacheTokens }: LlmSettings): void {
  for (const { where, failed, requests, prompt, answer } of runs) {
    if (failed > MAX_FAILED * (failed + requests))
      throw new DataError(
        `${where}: at most 1% of the requests may fail, got ${failed} of ${failed + requests}`,
      );
    if (prompt + answer + 1 > kvCacheTokens)
      throw new DataError(
        `${where}: a request must fit into kvCacheTokens ${kvCacheTokens}, got ${prompt + answer}`,
      );
  }
  const tokens = runs.reduce(
    (sum, { requests, prompt, answer }) => sum + requests * (answer + prompt / 100),
    0,
  );
  if (tokens > MAX_TOKENS)
    throw new DataError(
      `fit vllm: the runs must generate <= ${MAX_TOKENS} tokens, got ${Math.round(tokens)}`,
    );
}

function fitTimes(runs: readonly ServingResult[], server: LlmSettings, groups: readonly Time[][]): Times {
  const usual: Times = { ...server, cpuDelay: 0.01 };
  const timesAt = (factors: readonly number[]): Times =>
    Object.fromEntries(
      TIMES.map((name) => [
        name,
        usual[name] * (factors[groups.findIndex((one) => one.includes(name))] ?? 0),
      ]),
    ) as Times;
  const residualsAt = (factors: readonly number[]): number[] =>
    runs.flatMap((run) => errorsOf(run, server, timesAt(factors)).map((error) => Math.log1p(error)));
  // Start with a server that is too fast, because the latency of an overloaded one says little.
  const scale = Math.min(...runs.map((run) => run.betweenTokens)) / server.stepBase / 4;
  return timesAt(
    minimize(
      residualsAt,
      groups.map(() => scale),
    ),
  );
}

function errorsOf(run: ServingResult, server: LlmSettings, times: Times): number[] {
  const simulated = replayBenchmark({ ...server, ...times }, run, times.cpuDelay);
  return quantitiesOf(run).map((name) => simulated[name] / run[name] - 1);
}

const loadText = ({ clients, rate, prompt, answer }: ServingResult): string =>
  [
    ...(clients === null ? [] : [`concurrency ${clients}`]),
    ...(rate === null ? (clients === null ? ["all at once"] : []) : [`${rate}/s`]),
    `${Math.round(prompt)} + ${Math.round(answer)} tokens`,
  ].join(", ");

/**
 * Fits the step times of a whole server to benchmark results.
 *
 * @param words the benchmark files, and any settings of the measured server, such as `config=serve.yaml`
 */
export function fitVllm(words: readonly string[]): readonly [data: object, lines: readonly string[]] {
  const stated = words.filter((word) => /^[\w-]+=/.test(word) && !fileExists(word));
  const runs = words.filter((word) => !stated.includes(word)).flatMap((path) => servingResults(path));
  if (runs.length === 0)
    throw new UsageError("fit vllm: needs the output of vllm bench serve, got only settings");
  const server = {
    ...(readSystem("fit", "vllm", stated).system.settings as unknown as LlmSettings),
    gpus: 1,
  };
  checkRuns(runs, server);
  const { groups, notes } = unknownsOf(runs);
  const times = fitTimes(runs, server, groups);
  const rows = runs.flatMap((run) => {
    const errors = errorsOf(run, server, times);
    return quantitiesOf(run).map((quantity, i) => ({ run, quantity, error: errors[i] }));
  });
  const misses = rows.filter(({ error }) => !(Math.abs(error) <= TOLERANCE)).length;
  if (misses > 0)
    notes.push(
      `Warning: ${misses} of ${rows.length} numbers miss by more than 10%. Lengths may vary, prompts may have been cached, or the server's limits may differ; add them, as in max-num-seqs=256 kvCacheTokens=50000.`,
    );
  const atBound = groups
    .flat()
    .filter((name) => times[name] === 0 && (name === "cpuDelay" || server[name] > 0));
  if (atBound.length > 0)
    notes.push(`The fit held ${atBound.join(" and ")} at 0, because no time can be negative.`);
  for (const { where, failed } of runs)
    if (failed > 0) notes.push(`${where}: ${failed} failed requests are left out.`);
  notes.push(
    "The times describe the whole server, including any exchange between its GPUs. Raise tensor-parallel-size only if you measured one GPU.",
  );
  const settings = {
    ...Object.fromEntries(
      TIMES.filter((name) => groups.flat().includes(name)).map((name) => [
        name,
        `${significant(1e6 * times[name], 4)} us`,
      ]),
    ),
    "tensor-parallel-size": "1",
  };
  const kept = stated.filter((word) => !/^(tp|gpus|tensor.parallel.size)=/.test(word));
  const options = [...kept, ...Object.entries(settings).map((pair) => pair.join("="))];
  const table = rows.map(({ run, quantity, error }) => [
    ...(quantity === "firstToken" ? [`  ${run.where}`, loadText(run)] : ["", ""]),
    TITLES[quantity],
    formatQuantity(run[quantity], "time"),
    signedPercent(error),
  ]);
  const measured = rows.map(({ run, quantity }) => run[quantity]);
  return [
    { product: "vllm", measured, settings, errors: rows.map(({ error }) => error), notes },
    [
      "vllm on your machine",
      ...columns([["  file", "load", "mean", "measured", "error of the fit"], ...table]),
      "",
      ...notes,
      "",
      "npx protolab simulate vllm \\",
      `  ${options.map((option) => `--set ${option.replace(/(?<==).*/s, quoted)}`).join(" ")}`,
    ],
  ];
}
