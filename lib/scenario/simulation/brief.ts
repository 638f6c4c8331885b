/** Chooses the metrics and settings that `simulate` prints without `--verbose`. */

import type { ShownMetric, SimulateOutcome } from "../../analyses/experiments/single-system.ts";
import type { Settings } from "../../core/settings/setting-texts.ts";
import { fittedNotes } from "../../core/spec/calibration.ts";
import { learnedPart } from "../../measure/metrics/learned-metrics.ts";
import { readMetric, SCALAR_NAMES } from "../../measure/metrics/metrics.ts";
import { faultNotes } from "../../results/fault-text.ts";
import { briefSetupNotes } from "../../results/setup.ts";
import { profileOf } from "../../simulation/profile.ts";
import { readRecoveryMetric } from "../../simulation/recovery-metric-names.ts";
import { readGroupMetric } from "../../simulation/request-groups.ts";
import { fixedSettings } from "../fixed-settings.ts";
import type { SimulateInput } from "../input.ts";

/** Number of rows up to which metrics that the user did not request are added. */
const ROWS = 10;

/** Keeps the requested metrics, and fills the table with the others, except utilizations and repeated values. */
export function briefMetrics(
  { measure, protocol }: SimulateInput,
  { measures }: SimulateOutcome,
): ShownMetric[] {
  const requested = (measure ?? []).map((text) => readMetric("simulate", text).measure);
  const [first] = measures;
  const needed = measures.filter(
    ({ name, estimate }) =>
      requested.includes(name) ||
      ["clientLatency", "fraction"].includes(readGroupMetric(name)?.latency ?? "") ||
      (readRecoveryMetric(name) !== undefined && estimate.mean > 0) ||
      [first.name, "throughput", "monthlyCost"].includes(name),
  );
  const others = measures.filter(
    ({ name, estimate, dimension }) =>
      !needed.some((one) => one.name === name) &&
      !(SCALAR_NAMES as string[]).includes(name) &&
      // A quantity may have a thousand parts.
      learnedPart(name) === undefined &&
      profileOf(protocol).quantities[name]?.kind !== "peak" &&
      (readGroupMetric(name) ?? readRecoveryMetric(name)) === undefined &&
      !(dimension === "time" && estimate.mean === first.estimate.mean),
  );
  // A count of zero, such as no stale reads, is informative only if there is room for it.
  others.sort((a, b) => Number(a.estimate.mean === 0) - Number(b.estimate.mean === 0));
  const shown = [...needed, ...others.slice(0, Math.max(0, ROWS - needed.length))];
  return measures.filter((one) => shown.includes(one));
}

export const setupLines = (input: SimulateInput, stated: Settings): string[] => [
  ...faultNotes([input]),
  ...fittedNotes([input]),
  ...briefSetupNotes(fixedSettings([input], stated)),
];
