/**
 * Measures how often confidence intervals for event fractions and rates contain the true value. For each
 * seed, the experiment runs one study that consists of a few short runs.
 */
import { study } from "../../../lib/study/study.ts";
import { COUNTED_CASES, type CountedCase, type LEVELS } from "./counted-cases.ts";
import { countCovered, coverageCsv, type SeedOptions, studiesBySeed } from "./coverage-by-seed.ts";

/** Coverage results for one metric at one event frequency. */
export interface CountedCoverage {
  readonly measure: string;
  readonly level: string;
  readonly truth: number;
  /** True if `truth` comes from a formula, and false if it is the mean over all studies. */
  readonly isExact: boolean;
  readonly intervals: number;
  readonly covered: number;
  /** Number of intervals that lie entirely below the true value. */
  readonly tooLow: number;
  /** Number of studies that observed no events. */
  readonly noneSeen: number;
  /**
   * Number of operations in each study. For a system without clients, the number of simulated seconds
   * instead.
   */
  readonly operations: number;
}

export interface CountedCoverageOptions extends SeedOptions {
  /** The metrics to check. Defaults to all. */
  readonly measures?: readonly string[];
}

/** Runs per study. */
const RUNS = 20;
/** Operations per run at each event frequency. Rare events need longer runs to occur at all. */
const OPERATIONS: Readonly<Record<(typeof LEVELS)[number], number>> = {
  "0.005%": 1250,
  "0.1%": 500,
  "1%": 250,
  "50%": 250,
};
const WARM_UP = 20;

interface Estimate {
  readonly mean: number;
  readonly low: number;
  readonly high: number;
}

async function intervalOf(
  { measure, level, system, load }: CountedCase,
  seed: number,
  { executor, signal }: CountedCoverageOptions,
): Promise<Estimate | null> {
  const operations = OPERATIONS[level];
  const length =
    load === null
      ? { horizon: operations }
      : { operations, warmUp: { rule: "fixed", operations: WARM_UP } as const };
  const { rows } = await study({
    name: "coverage",
    system,
    ...(load === null ? {} : { workload: load }),
  }).runWith(
    {
      seed,
      signal,
      measure,
      quantiles: [],
      progress: false,
      ...length,
      minRuns: RUNS,
      maxRuns: RUNS,
      histories: measure === "staleShare",
    },
    executor,
  );
  return rows[0]?.measures[measure] ?? null;
}

function summary({ measure, level, truth: exact }: CountedCase, given: readonly Estimate[]): CountedCoverage {
  const truth = exact ?? given.reduce((sum, { mean }) => sum + mean, 0) / given.length;
  return {
    measure,
    level,
    truth,
    isExact: exact !== null,
    ...countCovered(given, truth),
    noneSeen: given.filter(({ mean }) => mean === 0).length,
    operations: RUNS * OPERATIONS[level],
  };
}

/**
 * Measures, for each case, how often its confidence intervals contain the true value. After an abort, only
 * the completed cases are returned.
 */
export async function measureCountedCoverage(options: CountedCoverageOptions): Promise<CountedCoverage[]> {
  const { measures } = options;
  const cases = COUNTED_CASES.filter(({ measure }) => measures?.includes(measure) ?? true);
  const all = await studiesBySeed(
    cases,
    options,
    ({ measure, level }) => `${measure}, ${level}`,
    (one, seed) => intervalOf(one, seed, options),
  );
  return all.map(([one, given]) =>
    summary(
      one,
      given.flatMap((interval) => interval ?? []),
    ),
  );
}

const MEANINGS: Readonly<Record<keyof CountedCoverage, string>> = {
  measure: "metric: a fraction, or a rate per operation or per second",
  level: "approximate frequency of the event",
  truth: "true value of the metric",
  isExact:
    "1 if the true value comes from a formula, 0 if the mean over all studies is used as the true value",
  intervals: "number of studies, each with a 95% confidence interval",
  covered: "number of confidence intervals that contain the true value",
  tooLow: "number of confidence intervals that lie entirely below the true value",
  noneSeen: "number of studies that observed no events",
  operations:
    "total number of operations in the 20 runs of one study; for a system without clients, the number of simulated seconds instead",
};

/** Formats the results as CSV. */
export const countedCoverageTable = (rows: readonly CountedCoverage[]): string => coverageCsv(rows, MEANINGS);
