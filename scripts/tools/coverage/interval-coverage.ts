/**
 * Measures how often a study's confidence intervals contain the true value. It runs one study per seed, with
 * default settings, on an M/M/1 queue, whose response time distribution is known.
 */
import { mapValues } from "../../../lib/core/collections/records.ts";
import { sum } from "../../../lib/core/math/sum.ts";
import { workload } from "../../../lib/core/spec/workloads.ts";
import { network } from "../../../lib/input/rtt/matrix.ts";
import { station } from "../../../lib/protocols/builders.ts";
import { study } from "../../../lib/study/study.ts";
import { readCells } from "../docs/cells.ts";
import {
  countCovered,
  countingRequests,
  coverageCsv,
  type SeedOptions,
  studiesBySeed,
} from "./coverage-by-seed.ts";

/** Utilizations at which coverage is measured. */
export const LOADS = [0.5, 0.7, 0.85, 0.9, 0.95] as const;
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
  /** Number of requests that all studies simulated, including warm-ups and discarded runs. */
  readonly requests: number;
}

export interface CoverageOptions extends SeedOptions {
  readonly loads: readonly number[];
  /** The results of the first seeds. They are kept, and only later seeds run. */
  readonly earlier?: readonly Coverage[];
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

interface Studied {
  /** Null if the study found no steady state. */
  readonly intervals: Record<Statistic, Bounds> | null;
  readonly requests: number;
}

async function runStudy(load: number, seed: number, { executor, signal }: CoverageOptions): Promise<Studied> {
  const system = station({ network: network.lan({ nodes: 1, rtt: 0 }), serviceTime: 1 });
  const counting = countingRequests(executor);
  const { rows } = await study({ name: "coverage", system, workload: workload.poisson(load) }).runWith(
    { seed, signal, progress: false, quantiles: [0.5, 0.95, 0.99] },
    counting,
  );
  const mean = rows[0]?.measures.commitLatency ?? null;
  const { p50, p95, p99 } = mean?.quantiles ?? {};
  return { intervals: mean && { mean, p50, p95, p99 }, requests: counting.requests };
}

const NOTHING = { intervals: 0, without: 0, covered: 0, tooLow: 0, halfWidth: 0, requests: 0 };

/** Adds the results of some studies to those of the earlier seeds. */
function summary(
  load: number,
  statistic: Statistic,
  studies: readonly Studied[],
  before = NOTHING,
): Coverage {
  const truth = truthOf(load, statistic);
  const given = studies.flatMap(({ intervals }) => intervals?.[statistic] ?? []);
  const { covered, tooLow } = countCovered(given, truth);
  const intervals = before.intervals + given.length;
  const widths = sum(given.map(({ low, high }) => (high - low) / 2 / truth));
  return {
    load,
    statistic,
    truth,
    intervals,
    without: before.without + studies.length - given.length,
    covered: before.covered + covered,
    tooLow: before.tooLow + tooLow,
    halfWidth: (before.halfWidth * before.intervals + widths) / intervals,
    requests: before.requests + sum(studies.map(({ requests }) => requests)),
  };
}

/**
 * Measures, at each utilization, how often the confidence intervals contain the true value. After an abort,
 * returns new results only for the utilizations whose studies have all finished.
 */
export async function measureCoverage(options: CoverageOptions): Promise<Coverage[]> {
  const { earlier = [] } = options;
  const before = (load: number, statistic: Statistic): Coverage | undefined =>
    earlier.find((row) => row.load === load && row.statistic === statistic);
  const all = await studiesBySeed(
    options.loads,
    options,
    (load) => `load ${load}`,
    (load, seed) => runStudy(load, seed, options),
    (load) => studiesIn(before(load, "mean") ?? NOTHING),
  );
  const found = all.flatMap(([load, studies]) =>
    (Object.keys(STATISTICS) as Statistic[]).map((statistic) =>
      summary(load, statistic, studies as Studied[], before(load, statistic)),
    ),
  );
  const kept = earlier.filter((row) => !found.some(({ load }) => load === row.load));
  return [...kept, ...found].sort((a, b) => a.load - b.load);
}

export const studiesIn = ({ intervals, without }: Pick<Coverage, "intervals" | "without">): number =>
  intervals + without;

const MEANINGS: Readonly<Record<keyof Coverage, string>> = {
  load: "utilization of the M/M/1 queue",
  statistic: "statistic of the response time",
  truth: "true value, in mean service times",
  intervals: "number of studies, run with default settings, that produced a 95% confidence interval",
  without: "number of studies that found no steady state",
  covered: "number of confidence intervals that contain the true value",
  tooLow: "number of confidence intervals that lie entirely below the true value",
  halfWidth: "mean half-width of the confidence intervals, relative to the true value",
  requests: "number of requests that all studies simulated, including warm-ups and discarded runs",
};

/** Formats the results as CSV. */
export const coverageTable = (rows: readonly Coverage[]): string => coverageCsv(rows, MEANINGS);

/** Reads a file that `coverageTable` has written. */
export const readCoverage = (path: string): Coverage[] =>
  readCells(path, Object.keys(MEANINGS)).map(
    (cells) =>
      mapValues(cells, (cell, name) => (name === "statistic" ? cell : Number(cell))) as unknown as Coverage,
  );
