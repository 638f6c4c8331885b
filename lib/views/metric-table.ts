/** Builds the table and the chart for results that consist of a few metrics with one estimate each. */
import type { Chart } from "../charts/chart.ts";
import type { Dimension } from "../core/units.ts";
import { warningSentences } from "../measure/diagnosis/warning-text.ts";
import type { Interval } from "../statistics/interval.ts";
import { plotEstimates, type Result } from "./common.ts";
import type { FigureWords } from "./plots/figure-text.ts";
import { columnUnit, headed, intervalText, TextTable } from "./tables/text-table.ts";

/** A metric and its estimate, which is null if the metric could not be measured. */
export type Metric = readonly [title: string, dimension: Dimension, estimate: Interval | null];

/** Returns the notes to show below a table. */
export const notesOf = ({ warnings, assumptions }: Pick<Result, "warnings" | "assumptions">): string[] => [
  ...warningSentences(warnings),
  ...assumptions,
];

export function metricTable(metrics: readonly Metric[], notes: readonly string[]): TextTable {
  const cells = metrics.map(([title, dimension, estimate]) => {
    if (estimate === null) return [title, "not measured"];
    const unit = columnUnit(dimension, [estimate.mean || estimate.high]);
    return [headed(title, unit), intervalText(estimate, unit)];
  });
  const columns = [{ heading: "metric", align: "left" }, { heading: "estimate" }] as const;
  const records = metrics.map(([metric, , estimate]) => ({ metric, ...estimate }));
  return new TextTable(columns, cells, records, notes);
}

/** Plots the metrics that have the same dimension as the first one. */
export function metricPlot(
  [title, axis]: readonly [title: string, axis: string],
  metrics: readonly Metric[],
  warnings: Result["warnings"],
  words?: FigureWords,
): Chart {
  const [[, dimension]] = metrics;
  const entries = metrics.flatMap(([name, own, estimate]) =>
    own === dimension && estimate ? [[name, estimate] as const] : [],
  );
  return plotEstimates(
    { title, name: "metric", metric: { name: axis, dimension }, entries, warnings },
    words,
  );
}
