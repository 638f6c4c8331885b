/** The facts that a row keeps about its runs, so that later views can describe those runs and no others. */
import { FILE_FORMATS } from "../core/file-format.ts";
import { distributionsOf } from "../measure/estimation/distributions.ts";
import type { PointOutcome } from "../measure/execution/point-run.ts";
import { timeLimitOf } from "../measure/execution/rounds.ts";
import type { PointShape } from "../measure/planning/points.ts";
import type { CompactDistribution } from "../statistics/compact-distribution.ts";
import type { StudyRow } from "./row.ts";
import { metricBehind } from "./row-parts.ts";

export interface KeptRuns {
  readonly format: number;
  /** The planned number of measured requests per run. */
  readonly operations: number;
  /** Limit on each run's simulated time in seconds, or null. */
  readonly maxSeconds: number | null;
  /** The recovery times that the runs measured. */
  readonly moments: readonly string[];
  /** The digests of the first runs, without separators. */
  readonly digests: string;
  /** The samples of all runs, by metric. */
  readonly distributions: Readonly<Record<string, CompactDistribution>>;
  /** The settings that a scenario stated or computed at this point, in SI units. */
  readonly settings?: PointShape;
}

/** Number of runs whose digests are kept. A change of the code shows long before that. */
const MAX_DIGESTS = 200;

export function keptRuns({ plan, warmUp, summaries, wholes = summaries }: PointOutcome): KeptRuns {
  const digests = wholes.slice(0, MAX_DIGESTS).map(({ digest }) => digest);
  return {
    format: FILE_FORMATS.keptRuns,
    operations: plan.operations,
    maxSeconds: timeLimitOf(plan, warmUp),
    moments: plan.moments,
    digests: digests.includes(undefined) ? "" : digests.join(""),
    distributions: distributionsOf(wholes),
  };
}

export const distributionAt = (row: StudyRow, metric: string): CompactDistribution | undefined =>
  row.kept?.distributions[metricBehind(row, metric)];

export const withKeptSettings = (row: StudyRow, settings: PointShape = {}): StudyRow =>
  row.kept ? { ...row, kept: { ...row.kept, settings } } : row;
