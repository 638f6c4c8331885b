/** Validates and plans the points of a sweep, and evaluates its models, before anything is simulated. */

import { type CompareSpec, type Prediction, predictAll } from "../../measure/comparison/comparison.ts";
import type { RunOptions, RunSettings } from "../../measure/planning/options.ts";
import {
  type PointBuilder,
  type PointPlan,
  planPoints,
  rejectUnusedParameters,
} from "../../measure/planning/plan.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { planningForecast } from "../../measure/progress/forecast.ts";
import { announceBeforeRuns } from "../../measure/progress/progress.ts";
import { rejectIdleSettings } from "../../protocols/idle-settings.ts";
import { atOnce, runYielding } from "../../runs/yielding.ts";

/** The points of a study, ready to run. */
export interface Planned {
  readonly plans: PointPlan[];
  readonly predictions: (readonly Prediction[])[];
  /** True if the user has been told that the study is long. */
  readonly isAnnounced: boolean;
}

interface Sweep {
  readonly name: string;
  readonly points: readonly PointShape[];
  readonly builder: PointBuilder;
  readonly compared: readonly CompareSpec[];
  readonly settings: RunSettings;
  readonly moments: readonly string[];
}

/** @throws the signal's reason if it aborts */
export async function planSweep(
  { name, points, builder, compared, settings, moments }: Sweep,
  options: RunOptions,
): Promise<Planned> {
  const { signal } = options;
  const plan = (some: readonly PointShape[]) =>
    planPoints(some, builder, settings, settings.quantiles, moments);
  let isAnnounced = false;
  const watched = planningForecast({
    name,
    announce(notice) {
      isAnnounced = true;
      announceBeforeRuns(notice, points.length, settings.minReplications, options);
    },
    points: points.length,
    passes: compared.length === 0 ? 1 : 2,
    settings,
    runsHere: (options.on ?? options.journal ?? options.part) === undefined,
    planAt: (index) => atOnce(plan([points[index]]))[0],
  });
  // Validate the points first. The checks for unused parameters would hide an invalid point's error.
  const plans = await runYielding(watched(plan(points)), signal);
  rejectUnusedParameters(points, builder);
  rejectIdleSettings(plans);
  const predictions = await runYielding(watched(predictAll(plans, compared)), signal);
  return { plans, predictions, isAnnounced };
}
