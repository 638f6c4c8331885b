/** Simulates the points of Explore's main chart, one at a time. */
import { metricInfo, readMetric } from "../../measure/metrics/metrics.ts";
import type { RunOptions } from "../../measure/planning/options.ts";
import type { Answer, ExploredPoint } from "../messages.ts";
import { TOLERANCE } from "./knobs.ts";
import { Explored } from "./study.ts";
import { type ExploreState, variantsOf } from "./table.ts";
import { forExplore } from "./warnings.ts";

/** Options for a quick preview at the lowest rate. Its result is shown as provisional until the full runs finish. */
const PREVIEW_OPTIONS = {
  operations: 200,
  warmUp: { rule: "fixed", operations: 40 },
  precision: TOLERANCE,
} as const;

/** Simulates one point. Returns null if the run was aborted. */
async function pointAt(
  explored: Explored,
  { variant, x, isPreview }: Pick<ExploredPoint, "variant" | "x" | "isPreview">,
  signal: AbortSignal,
): Promise<ExploredPoint | null> {
  const run: RunOptions = { ...explored.run, histories: false, progress: false, workers: 1, signal };
  const [row] = (await explored.study([x]).run(isPreview ? { ...run, ...PREVIEW_OPTIONS } : run)).rows;
  if (signal.aborted || row === undefined) return null;
  const { measure: name, statistic } = readMetric("explore", explored.measure);
  const estimate = row.measures[name];
  const value = statistic === "mean" ? estimate : estimate?.quantiles[statistic];
  const hasValue = value != null && Number.isFinite(value.mean);
  const compared = explored.hasModel
    ? row.comparisons.find(({ measure }) => measure === explored.measure)
    : undefined;
  const { prediction = null, error = null, verdict = null } = compared ?? {};
  return {
    variant,
    x,
    isPreview,
    dimension: metricInfo(name, [explored.system.protocol]).dimension,
    simulated: hasValue ? { mean: value.mean, low: value.low, high: value.high } : null,
    model: prediction,
    error: isPreview ? null : error,
    verdict: isPreview ? null : verdict,
    warnings: isPreview ? [] : row.warnings.map(forExplore),
  };
}

/**
 * Simulates all lines of the chart, from left to right, and reports each point as it finishes. If no model
 * predicts a line's saturation rate, the line ends at the first rate that overloads the system.
 */
export async function simulatePoints(
  id: number,
  state: ExploreState,
  signal: AbortSignal,
  report: (answer: Answer) => void,
): Promise<void> {
  const lines = variantsOf(state).map((variant) => {
    const explored = new Explored(variant.state);
    const limit = explored.limit();
    return {
      explored,
      steps: explored.steps(limit),
      isSearch: state.system.axis === "rate" && !Number.isFinite(limit),
    };
  });
  const reportSteps = (): void =>
    report({
      is: "rates",
      id,
      steps: lines.map(({ steps }) => [...steps]),
      isSearch: lines.some(({ isSearch }) => isSearch),
    });
  reportSteps();
  const [first] = lines;
  // Percentiles need full-length runs, so they get no preview.
  if (state.system.axis === "rate" && first.explored.measure === "commitLatency") {
    const point = await pointAt(first.explored, { variant: 0, x: first.steps[0], isPreview: true }, signal);
    // The preview run may end before a slow disk's first writes complete. A missing result therefore does not
    // indicate overload.
    if (point?.simulated != null) report({ is: "point", id, point });
  }
  for (let i = 0; lines.some(({ steps }) => i < steps.length); i++)
    for (const [variant, { explored, steps, isSearch }] of lines.entries()) {
      if (i >= steps.length) continue;
      const point = await pointAt(explored, { variant, x: steps[i], isPreview: false }, signal);
      if (point === null) return;
      if (isSearch && point.simulated === null) {
        steps.length = i + 1;
        reportSteps();
      }
      report({ is: "point", id, point });
    }
  report({ is: "done", id });
}
