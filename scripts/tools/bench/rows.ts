/** Aggregates the runs of a workload into one result row per engine. */
import { DomainError } from "../../../lib/core/errors.ts";
import { agreements } from "./agreement.ts";
import type { Report } from "./report.ts";
import type { Workload } from "./workloads.ts";

/** The result of one engine on one workload. */
export interface BenchRow {
  readonly workload: string;
  readonly engine: string;
  /** Median over the runs, in `unit`. */
  readonly rate: number;
  /** Median ratio of this engine's result to the baseline's result in the same round. */
  readonly ratio: number;
  /** Minimum and maximum of the per-round ratios, which show how noisy the machine was. */
  readonly ratioSpread: readonly [min: number, max: number];
  /** Name of the engine or limit that the ratio is relative to. */
  readonly baseline: string;
  /** The workload's mean result over all runs. The benchmark fails if the engines' means disagree. */
  readonly mean: number;
  /** The expected mean. Sampling noise may move `mean` away from it by up to `tolerance`. */
  readonly expected: number;
  readonly tolerance: number;
  /** Minimum and maximum rate over the runs. */
  readonly spread: readonly [min: number, max: number];
  /** Number of measured runs, excluding the warm-up. */
  readonly runs: number;
  /** Operations per run. */
  readonly operations: number;
  readonly unit: string;
  /** Non-default settings of this row, and an explanation of its result. */
  readonly note?: string;
}

/**
 * The runs of one engine. The warm-up run counts toward the workload's mean result, but not toward the
 * measured speed.
 */
export interface EngineRuns {
  readonly engine: string;
  readonly warmUp: Report | null;
  readonly measured: readonly Report[];
}

/** Returns the median. For an even count, this is the mean of the two middle values. */
export function median(values: readonly number[]): number {
  if (values.length === 0) throw new DomainError("bench: median requires at least 1 value, got 0");
  const sorted = [...values].sort((a, b) => a - b);
  const half = sorted.length >> 1;
  return sorted.length % 2 === 1 ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;
}

export const extent = (values: readonly number[]): [min: number, max: number] => [
  Math.min(...values),
  Math.max(...values),
];

/**
 * Builds a workload's rows from runs taken in rounds, where each round runs every engine once.
 *
 * A machine's speed drifts over time, so ratios are computed within each round. The row reports their median.
 *
 * @throws DomainError if an engine's mean disagrees, because that engine is not running the same workload
 */
export function makeRows(workload: Workload, engines: readonly EngineRuns[]): BenchRow[] {
  const baseline = engines[0];
  const checks = agreements(
    engines.map(({ engine, warmUp, measured }) => {
      const all = warmUp === null ? measured : [warmUp, ...measured];
      return { engine, means: all.map((run) => run.mean), operations: all.map((run) => run.operations) };
    }),
    workload.mean.expected,
  );
  const wrong = checks.find((check) => !check.agrees);
  if (wrong !== undefined) {
    throw new DomainError(
      `bench: ${workload.name} on ${wrong.engine}: mean of ${workload.mean.of} must be ${wrong.expected.toPrecision(6)} within ${wrong.tolerance.toPrecision(2)}, got ${wrong.mean.toPrecision(6)}`,
    );
  }
  const { limit, unit, name } = workload;
  const base = limit === undefined ? readings(workload, baseline) : null;
  return engines.map((runs, i) => {
    const values = readings(workload, runs);
    const ratios = values.map((value, round) => value / (base?.[round] ?? limit?.value ?? Number.NaN));
    return {
      workload: name,
      engine: runs.engine,
      rate: median(values),
      ratio: median(ratios),
      ratioSpread: extent(ratios),
      baseline: limit?.name ?? baseline.engine,
      mean: checks[i].mean,
      expected: checks[i].expected,
      tolerance: checks[i].tolerance,
      spread: extent(values),
      runs: values.length,
      operations: runs.measured[0].operations,
      unit,
    };
  });
}

function readings(workload: Workload, { engine, measured }: EngineRuns): number[] {
  return measured.map((run) => {
    if (workload.reading === "time") return (1000 * run.seconds) / run.operations;
    if (workload.reading !== "peak") return run.rate;
    if (run.peak === undefined) throw new DomainError(`bench: ${engine}: peak must be reported, got none`);
    return run.peak;
  });
}
