/** Gives published tables a chart. */
import type { Dimension } from "../../core/units.ts";
import { type PublishedTable, publishedTable as readTable } from "../../input/published-table.ts";
import { parameterTitle } from "../../views/plots/figure-text.ts";
import { metricTable, type PlotSource, plainSource } from "../../views/plots/source.ts";
import type { AnyPoint, SweepPlotOptions } from "../../views/plots/sweep-options.ts";
import { sweepPlot } from "../../views/plots/sweep-plot.ts";

/** A published table that can chart its columns. */
export interface PlottableTable extends PublishedTable {
  /** Numeric cells are numbers in the table's own units. All others are strings. */
  readonly rows: readonly AnyPoint[];
  /**
   * Charts columns as measured points. A column whose name ends in a unit, such as `p99_ms`, is converted to SI
   * units. `at`, and the point that `model`, `curves`, and `transform` receive, have the table's own units.
   */
  plot(options: SweepPlotOptions & Required<Pick<SweepPlotOptions, "x" | "y">>): ReturnType<typeof sweepPlot>;
}

/** Column name endings, and the size of each unit in SI units. */
const UNITS: readonly (readonly [ending: string, dimension: Dimension, factor: number])[] = [
  ["_per_s", "rate", 1],
  ["_s", "time", 1],
  ["_ms", "time", 1e-3],
  ["_us", "time", 1e-6],
  ["_B", "size", 1],
];

function columnOf(name: string): { title: string; dimension: Dimension; factor: number } {
  const [ending, dimension, factor] = UNITS.find(([end]) => name.endsWith(end)) ?? ["", "one", 1];
  return { title: parameterTitle(name.slice(0, name.length - ending.length)), dimension, factor };
}

/**
 * Reads a table from `data/published` by name.
 *
 * @throws UsageError if the name is unknown
 * @throws DataError if the file is malformed or lacks the comment `# source: …; …; tolerance …`
 * @example
 * publishedTable("queue_erlang_c").rows[0].Wq_over_service_time; // => 1
 * publishedTable("redis_failover_measured").plot({ x: "down_after_ms", y: "outage_mean_s" }).layout.xaxis.title.text; // => "down after [s]"
 */
export function publishedTable(name: string): PlottableTable {
  const table = readTable(name);
  const plot: PlottableTable["plot"] = (options) => {
    const { title, dimension, factor } = columnOf(String(options?.x));
    const position = (point: AnyPoint): number => factor * point[options.x];
    const isNumeric = table.rows.every((row) => typeof row[options?.x] !== "string" || row[options.x] === "");
    return sweepPlot(
      `${name}: plot`,
      sourceOf(table),
      options,
      !isNumeric
        ? undefined
        : {
            axis: { name: title, dimension },
            simulated: ({ point }) => position(point),
            predicted: ({ point }, changes) => position({ ...point, ...changes }),
          },
    );
  };
  return Object.defineProperty(table, "plot", { value: plot }) as PlottableTable;
}

function sourceOf({ rows, columns, source }: PublishedTable): PlotSource {
  // The points keep the table's units, so labels show them as plain numbers.
  const points = rows.map((point) => ({
    point,
    estimate: (column: string) => {
      const value = point[column];
      return typeof value === "number" ? { mean: value * columnOf(column).factor } : undefined;
    },
  }));
  const titles = metricTable(columns, (name) => [columnOf(name).title, columnOf(name).dimension]);
  const notes = () => [{ code: "source", text: `Source: ${source}`, brief: `Source: ${source}` }];
  return plainSource(
    points,
    titles,
    { mainMetric: columns[columns.length - 1], isMeasured: true, notes },
    "column",
  );
}
