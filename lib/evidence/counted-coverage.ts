/**
 * How often the intervals of counted events hold the truth: studies of a few short runs, one a seed, of events from rare to
 * common.
 */
import { study } from "../study/study.ts";
import { COUNTED_CASES, type CountedCase, type LEVELS } from "./counted-cases.ts";
import { countCovered, coverageCsv, type SeedOptions, studiesBySeed } from "./coverage-by-seed.ts";

/** The intervals of one measure at one level. */
export interface CountedCoverage {
  readonly measure: string;
  readonly level: string;
  readonly truth: number;
  /** Whether the truth is a formula's; else it is what all studies have counted. */
  readonly isExact: boolean;
  readonly intervals: number;
  readonly covered: number;
  /** Intervals that lie below the truth. */
  readonly tooLow: number;
  /** Studies without a single event. */
  readonly noneSeen: number;
  /** Operations in a study; seconds where nobody asks. */
  readonly operations: number;
}

export interface CountedCoverageOptions extends SeedOptions {
  /** Default: all. */
  readonly measures?: readonly string[];
}

/** Runs in a study. */
const RUNS = 20;
/** Operations in each run, by level: some events in a study of rare ones, and no more than it takes of common ones. */
const OPERATIONS: Readonly<Record<(typeof LEVELS)[number], number>> = {
  "0.005 %": 1250,
  "0.1 %": 500,
  "1 %": 250,
  "50 %": 250,
};
const WARM_UP = 20;

interface Given {
  readonly mean: number;
  readonly low: number;
  readonly high: number;
}

async function intervalOf(
  { measure, level, system, load }: CountedCase,
  seed: number,
  { executor, signal }: CountedCoverageOptions,
): Promise<Given | null> {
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
      minReplications: RUNS,
      maxReplications: RUNS,
      histories: measure === "staleShare",
    },
    executor,
  );
  return rows[0]?.measures[measure] ?? null;
}

function summary({ measure, level, truth: exact }: CountedCase, given: readonly Given[]): CountedCoverage {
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

/** Measures coverage case by case; one that a signal interrupted is left out. */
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
  measure: "a share, or a rate by operation or second",
  level: "about how common its events are",
  truth: "the value itself",
  isExact: "1: by a formula; 0: as all studies together have counted",
  intervals: "studies, each with an interval of 95 %",
  covered: "intervals that hold the truth",
  tooLow: "intervals below it",
  noneSeen: "studies without an event",
  operations: "in a study, in 20 runs; seconds where there are no clients",
};

/** The table as CSV. */
export const countedCoverageTable = (rows: readonly CountedCoverage[]): string => coverageCsv(rows, MEANINGS);
