/** Charts any list of flat objects, with the same rules as the chart of a result. */
import type { Chart } from "../../charts/chart.ts";
import type { Figure } from "../../charts/figure.ts";
import { plainChart } from "../../charts/figures/plain-plotly.ts";
import { checkNames, show, UsageError } from "../../core/errors.ts";
import { listed } from "../../core/words.ts";
import { asRun } from "../../results/as-run.ts";
import { resultsOf } from "../../results/record-origin.ts";
import { loadOrRatePlot } from "../plots/rate-axis.ts";
import type { SweepPlotOptions } from "../plots/sweep-options.ts";
import {
  areRecords,
  ERROR_FIELDS,
  isBound,
  isQuantity,
  isRows,
  namesOf,
  type Row,
  valuesIn,
} from "./columns.ts";
import { isInUnit } from "./meanings.ts";
import { type Call, plotOwn } from "./own-plot.ts";
import { panelsFor } from "./panels.ts";
import { recordSource } from "./row-source.ts";

/** Options of `plot`. `x`, `y`, `series`, and `panels` name columns. */
export interface RowPlotOptions extends Omit<SweepPlotOptions, "y" | "quantiles" | "whisker" | "transient"> {
  /** The column of the values, or several. Defaults to `estimate`, or else to the last numeric column. */
  readonly y?: string | readonly string[];
  /** Whether to draw each row as an unconnected point, instead of averaging the rows at one `x`. */
  readonly scatter?: boolean;
}

const WHERE = "plot";

const BOUNDS =
  "for error bars, add the columns NAME.low and NAME.high, or make each cell { mean, low, high }";
/** The advice for options that other libraries have. */
const NO_OPTIONS: Readonly<Record<string, string>> = {
  yerr: BOUNDS,
  errorBars: BOUNDS,
  error_y: BOUNDS,
  errorbar: BOUNDS,
};

type Columns = Readonly<Record<string, readonly (number | string | boolean | null)[]>>;

/** Turns numbers and columns into rows. Returns any other value as it is. */
function rowsOf(given: unknown): unknown {
  if (typeof given !== "object" || given === null) return given;
  if (Symbol.iterator in given)
    return [...(given as Iterable<unknown>)].map((value, index) =>
      typeof value === "number" ? { index, value } : value,
    );
  const columns = Object.entries(given);
  if (columns.length === 0 || !columns.every(([, cells]) => Array.isArray(cells))) return given;
  if (new Set(columns.map(([, { length }]) => length)).size > 1)
    throw new UsageError(
      `${WHERE}: columns must have one length, got ${listed(columns.map(([name, { length }]) => `${length} for ${name}`))}`,
    );
  return columns[0][1].map((_: unknown, i: number) =>
    Object.fromEntries(columns.map(([name, cells]) => [name, cells[i]])),
  );
}

function valueColumns(rows: readonly Row[], { x, y }: Pick<RowPlotOptions, "x" | "y">): string[] {
  const names = namesOf(rows);
  const numeric = names.filter((name) => isQuantity(rows, name));
  const last = numeric.filter((name) => name !== x && !isBound(name)).at(-1);
  const [usual = last] = [...(areRecords(rows) && "run" in rows[0] ? ["value"] : []), "estimate"].filter(
    (name) => names.includes(name),
  );
  const chosen = [y ?? usual ?? []].flat();
  if (chosen.length === 0)
    throw new UsageError(`${WHERE} needs a column of numbers for y, got ${listed(names)}`);
  const metric = chosen.find((name) => !names.includes(name) && valuesIn(rows, "metric").includes(name));
  if (metric !== undefined && valuesIn(rows, "metric").length === 1) return [usual as string];
  checkNames(WHERE, "column", chosen, names);
  const odd = chosen.find((name) => !numeric.includes(name));
  const values = valuesIn(rows, odd ?? "");
  if (odd === undefined) return chosen;
  throw new UsageError(
    `${WHERE}: column ${show(odd)} must hold numbers, got ${show(values.find((one) => typeof one === "string") ?? values[0])}`,
  );
}

/**
 * Charts a list of flat objects, such as records with a derived column, or the rows of a CSV file.
 *
 * Text columns split the lines. So do numeric columns, but only where nothing else tells rows apart. With `series: false`,
 * none do. Rows at the same point are averaged. A cell may be `{ mean, low, high }` or a record, and then gets an error bar.
 * A number is drawn as it is, unless its heading, its cell, its result, or an option states its unit.
 *
 * @param rows the rows; or an object of columns; or numbers, which are drawn over their index; or a plain Plotly
 *   figure of lines or bars, which becomes a chart that can be saved
 * @throws UsageError for an unknown column, or for rows that one chart cannot tell apart
 * @example
 * plot([{ nodes: 3, speedUp: 1 }, { nodes: 5, speedUp: 1.6 }], { y: "speedUp" }).layout.yaxis.title.text; // => "speed up"
 */
export function plot(
  rows: Iterable<object | number> | Columns | { readonly data: readonly object[]; readonly layout?: object },
  options: RowPlotOptions | (Omit<RowPlotOptions, "series"> & { readonly series: false }) = {},
): Chart {
  const { data } = (rows ?? {}) as Partial<Figure>;
  if (Array.isArray(data) && typeof data[0] !== "number") return plainChart(WHERE, rows as Figure, options);
  const given = rowsOf(rows);
  if (!isRows(given) || typeof options !== "object" || Array.isArray(options))
    throw new UsageError(
      `${WHERE} needs a list of flat objects, as in plot([{ nodes: 3, latency: 1.5 }], { x: "nodes", y: "latency" }), got ${show(given)}`,
    );
  const [odd] = Object.keys(options).filter((name) => Object.hasOwn(NO_OPTIONS, name));
  if (odd !== undefined) throw new UsageError(`${WHERE} has no option ${odd}; ${NO_OPTIONS[odd]}`);
  const { series, scatter: isScatter = false, ...others } = options;
  // `null` and `[]` mean the same as `false`.
  const [line] = [series].flat();
  const chosen = { ...others, ...(line && { series: String(series) }) };
  const named = [chosen.series, chosen.panels, ...Object.keys({ ...chosen.at, ...chosen.baseline })].filter(
    Boolean,
  ) as string[];
  const call = {
    y: valueColumns(given, options),
    named,
    isScatter,
    splits: series === undefined || Boolean(line),
  };
  return asRun(resultsOf(given), () => plotRows(given, call, chosen));
}

function plotRows(rows: readonly Row[], call: Call, options: SweepPlotOptions): Chart {
  const { y, named, isScatter, splits } = call;
  const used = [options.x ?? [], named].flat();
  checkNames(WHERE, "column", used, namesOf(rows));
  if (!areRecords(rows)) return plotOwn(rows, call, options);
  const metrics = valuesIn(rows, "metric") as string[];
  const whole = !isScatter && splits && y.join() === "estimate" && recordSource(rows, used);
  if (whole) return loadOrRatePlot(WHERE, whole, { ...panelsFor(whole, options), ...options, y: metrics });
  if (y.includes("estimate") && valuesIn(rows, "unit").length > 1)
    throw new UsageError(
      `${WHERE}: the metrics must have one unit, got ${listed(metrics)}; filter the rows first`,
    );
  const areErrors =
    !options.transform &&
    y.every((name) => ERROR_FIELDS.includes(name) && rows.every((row) => isInUnit(row, name)));
  return plotOwn(rows, call, { ...(areErrors && { yUnit: "%" }), ...options });
}
