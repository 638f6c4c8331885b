/**
 * Measures how often a study's confidence intervals contain the true value. It runs one study per seed, with
 * default settings, on an M/M/1 queue, whose response time distribution is known.
 */
import { workload } from "../../../lib/core/spec/workloads.ts";
import { network } from "../../../lib/input/rtt/matrix.ts";
import { station } from "../../../lib/protocols/builders.ts";
import { study } from "../../../lib/study/study.ts";
import { countCovered, coverageCsv, type SeedOptions, studiesBySeed } from "./coverage-by-seed.ts";

/** Utilizations at which coverage is measured. */
export const LOADS = [0.5, 0.9, 0.95] as const;
/** The response time statistics to check, each with its quantile (null for the mean). */
const STATISTICS = { mean: null, p50: 0.5, p95: 0.95, p99: 0.99 } as const;
type Statistic = keyof typeof STATISTICS;

/** Coverage results for one statistic at one utilization. */
export interface Coverage {
  readonly load: number;
  readonly statistic: Statistic;
  /** The true value, in mean service times. */
  readonly truth: number;
  /**
   * `intervals` is the number of studies that produced a confidence interval. `without` is the number that
   * produced none because they found no steady state.
   */
  readonly intervals: number;
  readonly without: number;
  readonly covered: number;
  /** Number of intervals that lie entirely below the true value. */
  readonly tooLow: number;
  /** Mean half-width of the intervals, relative to the true value. */
  readonly halfWidth: number;
}

export interface CoverageOptions extends SeedOptions {
  readonly loads: readonly number[];
}

/**
 * Returns the exact statistic. With a mean service time of 1, the M/M/1 response time is exponential with
 * mean 1/(1 − load).
 */
function truthOf(load: number, statistic: Statistic): number {
  const p = STATISTICS[statistic];
  return (p === null ? 1 : -Math.log(1 - p)) / (1 - load);
}

interface Bounds {
  readonly low: number;
  readonly high: number;
}

/** Runs one study and returns its confidence intervals. Returns null if the study found no steady state. */
async function intervalsOf(
  load: number,
  seed: number,
  { executor, signal }: CoverageOptions,
): Promise<Record<Statistic, Bounds> | null> {
  const system = station({ network: network.lan({ nodes: 1, rtt: 0 }), serviceTime: 1 });
  const { rows } = await study({ name: "coverage", system, workload: workload.poisson(load) }).runWith(
    { seed, signal, progress: false, quantiles: [0.5, 0.95, 0.99] },
    executor,
  );
  const estimate = rows[0]?.measures.commitLatency ?? null;
  if (estimate === null) return null;
  const { p50, p95, p99 } = estimate.quantiles;
  return { mean: estimate, p50, p95, p99 };
}

function summary(
  load: number,
  statistic: Statistic,
  studies: readonly (Record<Statistic, Bounds> | null)[],
): Coverage {
  const truth = truthOf(load, statistic);
  const given = studies.flatMap((one) => (one === null ? [] : [one[statistic]]));
  return {
    load,
    statistic,
    truth,
    ...countCovered(given, truth),
    without: studies.length - given.length,
    halfWidth: given.reduce((sum, { low, high }) => sum + (high - low) / 2 / truth, 0) / given.length,
  };
}

/**
 * Measures, at each utilization, how often the confidence intervals contain the true value. After an abort,
 * returns results only for the utilizations whose studies have all finished.
 */
export async function measureCoverage(options: CoverageOptions): Promise<Coverage[]> {
  const all = await studiesBySeed(
    options.loads,
    options,
    (load) => `load ${load}`,
    (load, seed) => intervalsOf(load, seed, options),
  );
  const statistics = Object.keys(STATISTICS) as Statistic[];
  return all.flatMap(([load, studies]) => statistics.map((statistic) => summary(load, statistic, studies)));
}

const MEANINGS: Readonly<Record<keyof Coverage, string>> = {
  load: "utilization of the M/M/1 queue",
  statistic: "statistic of the response time",
  truth: "true value, in mean service times",
  intervals: "number of studies, run with default settings, that produced a 95% confidence interval",
  without: "number of studies that found no steady state",
  covered: "number of confidence intervals that contain the true value",
  tooLow: "number of confidence intervals that lie entirely below the true value",
  halfWidth: "mean half-width of the confidence intervals, relative to the true value",
};

/** Formats the results as CSV. */
export const coverageTable = (rows: readonly Coverage[]): string => coverageCsv(rows, MEANINGS);
