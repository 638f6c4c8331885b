/** Reads the run options that a sweep shares with the analyses that compare points on common random numbers. */
import { DomainError } from "../../core/errors.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { withOwnLengths } from "../../simulation/profile.ts";
import { simulatedMetrics } from "../metrics/computed-metrics.ts";
import type { MeasureReference } from "../metrics/metrics.ts";
import { isLoad } from "../metrics/metrics.ts";
import { MIN_RUNS, type RunOptions, type RunSettings, readRunOptions, withRunLimits } from "./options.ts";

/** The options of `Study.run` that set the number, the length, and the confidence level of runs. */
export const SHARED_RUN_KEYS = [
  ...(["runs", "minRuns", "maxRuns"] as const),
  ...(["operations", "duration", "warmUp", "horizon", "maxEvents", "level"] as const),
];
export type SharedRunOptions = Pick<RunOptions, (typeof SHARED_RUN_KEYS)[number]>;

/** The choices of an analysis. Those that the user also states are only defaults. */
type Usual = Pick<RunOptions, "seed" | "level" | "quantiles" | "measure"> &
  Required<Pick<RunOptions, "minRuns" | "maxRuns">>;

/** Whether a metric may need a history. Checking one takes as long as the simulation itself. */
export const needsHistory = (reference: MeasureReference): boolean =>
  simulatedMetrics([reference]).some(
    ({ measure }) => !/Latency$|throughput/.test(measure) && !isLoad(measure),
  );

/**
 * Validates an analysis's shared options, and fills in its defaults. The analysis reads `precision` in its own way.
 *
 * @param system may declare the length of its runs
 */
export function readAnalysisOptions(
  where: string,
  options: SharedRunOptions & Pick<RunOptions, "precision">,
  { minRuns, maxRuns, ...usual }: Usual,
  system: Pick<SystemSpec, "settings"> = { settings: {} },
): RunSettings {
  const stated: SharedRunOptions = Object.fromEntries(
    Object.entries(withRunLimits(options)).filter(
      ([key, value]) => value !== undefined && (SHARED_RUN_KEYS as string[]).includes(key),
    ),
  );
  const { minRuns: least, maxRuns: most } = stated;
  const settings = readRunOptions({
    ...usual,
    ...(least === undefined && { minRuns: Math.max(MIN_RUNS, Math.min(minRuns, Number(most) || minRuns)) }),
    ...(most === undefined && { maxRuns: Math.max(maxRuns, Number(least) || maxRuns) }),
    ...withOwnLengths(stated, system),
    commonRandomNumbers: true,
    controlVariate: true,
  });
  if (settings.minReplications >= MIN_RUNS) return settings;
  throw new DomainError(
    `${where}: runs must be >= ${MIN_RUNS}, because only a sweep cuts runs into batches, got ${least}`,
  );
}
