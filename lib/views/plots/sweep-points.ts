/** Turns the rows of a sweep into the points of a chart. */
import type { EstimatePoint, SeriesInput } from "../../charts/figures/series-input.ts";
import { hasMeans, type LoadState } from "../../measure/diagnosis/state.ts";
import { metricIn } from "../../measure/metrics/metrics.ts";
import { pointKey } from "../../measure/planning/points.ts";
import { pointLabel } from "./figure-text.ts";
import type { PlotMetric, PlotRow } from "./source.ts";
import type { SweepContext } from "./sweep-plot.ts";

const positionIn = ({ derived, categories, x }: SweepContext, row: PlotRow): number | undefined =>
  derived ? derived.simulated(row) : (categories?.indexOf(row.point[x]) ?? (row.point[x] as number));

export const lacksMeans = ({ study }: PlotRow): boolean => study !== undefined && !hasMeans(study.row.state);

/** Returns the states of the points without a steady state. It is empty unless the chart marks them all. */
export function markedStates(context: SweepContext): LoadState[] {
  const unsteady = context.rows.filter(lacksMeans);
  const isMarked = (row: PlotRow): boolean =>
    Object.keys(gapsOf(context, [row], context.metrics[0])).length > 0;
  return unsteady.every(isMarked)
    ? [...new Set(unsteady.flatMap(({ study }) => study?.row.state ?? []))]
    : [];
}

const MISSING_CAUSES: Readonly<Partial<Record<LoadState, string>>> = {
  unsettled: "runs too short",
  limit: "event limit reached",
  "no answers": "too few replies",
};

/** Says why the points that are marked as missing have no value, if some have no steady state. */
export function missingCause(context: SweepContext): string | undefined {
  const causes = markedStates(context).flatMap((state) => MISSING_CAUSES[state] ?? []);
  const hasOthers = context.rows.some(
    (row) => !lacksMeans(row) && context.metrics.some(({ key }) => !row.estimate(key)),
  );
  return causes.length === 0
    ? undefined
    : [...causes, ...(hasOthers ? ["too few samples"] : [])].join(", or ");
}

/**
 * Finds the points that are overloaded or have no simulated value. Only the line of the first metric marks overload.
 * Among categories, a series that lacks only a few also marks those that were not simulated.
 */
export function gapsOf(context: SweepContext, group: readonly PlotRow[], metric: PlotMetric): SeriesInput {
  const { categories, rows, metrics, xScale } = context;
  const own = group.filter(({ experiment, isPending }) => experiment === undefined && !isPending);
  const positions = (test: (row: PlotRow) => unknown): number[] =>
    own
      .filter(test)
      .flatMap((row) => positionIn(context, row) ?? [])
      .filter((x) => x > 0 || xScale === "linear");
  const overloaded = positions(
    (row) =>
      (row.isOverloaded || row.study?.row.state === "unstable") &&
      (categories === null || row.estimate(metric.key) === undefined),
  );
  const present = positions(() => true);
  const valued = positions((row) => row.estimate(metric.key));
  const expected = categories && 2 * present.length > categories.length ? [...categories.keys()] : present;
  const isMarked =
    rows.some((row) => row.estimate(metric.key)) || (metric === metrics[0] && rows.every(lacksMeans));
  // A point that lacks the first metric too has that one's mark.
  const marked =
    categories === null && metric !== metrics[0] ? positions((row) => !row.estimate(metrics[0].key)) : [];
  const drawn = new Set([...valued, ...overloaded, ...marked]);
  const missing = isMarked ? expected.filter((x) => !drawn.has(x)) : [];
  return {
    ...(overloaded.length > 0 && metric === metrics[0] && { overloaded }),
    ...(missing.length > 0 && { missing }),
  };
}

/** Returns the name of the percentile that a metric's whisker reaches. */
export const whiskerOf = ({ key }: PlotMetric, percentile: string): string =>
  `${metricIn(key)}.${percentile}`;

/** Names the swept values of a simulated point that its position does not show. */
function settingsOf({ source, x, derived }: SweepContext, { study, point }: PlotRow): { settings?: string } {
  if (study === undefined) return {};
  const settings = pointLabel(
    source,
    point,
    Object.keys(point).filter((name) => derived || name !== x),
  );
  return settings === "" ? {} : { settings };
}

/** Returns a row's point with its interval, or none if the row has no estimate. */
export function estimatePoint(context: SweepContext, row: PlotRow, metric: PlotMetric): EstimatePoint[] {
  const { options } = context;
  const x = positionIn(context, row);
  const estimate = row.estimate(metric.key);
  if (x === undefined || estimate === undefined) return [];
  const convert = (given: number): number => options.transform?.(given, row.point) ?? given;
  const y = convert(estimate.mean);
  if (options.whisker !== undefined) {
    const end = row.estimate(whiskerOf(metric, options.whisker));
    const ends = [y, convert(end?.mean ?? estimate.mean)];
    return [{ x, y, low: Math.min(...ends), high: Math.max(...ends) }];
  }
  if (estimate.low === undefined || estimate.high === undefined) return [{ x, y }];
  const ends = [convert(estimate.low), convert(estimate.high)];
  const isMeasured = context.measured.some(
    (one) => pointKey(one.point) === pointKey(row.point) && one.estimate(metric.key),
  );
  const runs = isMeasured ? row.study?.row.runRanges?.[metric.key]?.map(convert) : undefined;
  const range = runs && { range: [Math.min(...runs), Math.max(...runs)] as const };
  return [
    {
      x,
      y,
      low: Math.min(...ends),
      high: Math.max(...ends),
      ...range,
      ...settingsOf(context, row),
      ...(context.warned.has(row) && { warned: true }),
      ...(estimate.note && { note: estimate.note }),
    },
  ];
}
