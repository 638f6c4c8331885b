/** The result of `simulateDay`, with its summary, table, and chart. */

import type { Chart } from "../../charts/chart.ts";
import { inspect, RICH_DISPLAY } from "../../charts/display-symbols.ts";
import { DomainError } from "../../core/errors.ts";
import { formatQuantity } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { notesOn } from "../../core/warning.ts";
import { percent } from "../../core/words.ts";
import { warningSentences } from "../../measure/diagnosis/warning-text.ts";
import type { Interval } from "../../statistics/interval.ts";
import { asResult, type Result } from "../../views/common.ts";
import type { ExportedFiles } from "../../views/export/result-export.ts";
import type { RowExportOptions } from "../../views/export/row-export.ts";
import type { FigureWords } from "../../views/plots/figure-text.ts";
import { plainSource } from "../../views/plots/source.ts";
import { checkOptions } from "../../views/plots/sweep-options.ts";
import { sweepPlot } from "../../views/plots/sweep-plot.ts";
import {
  type ColumnUnit,
  columnUnit,
  digits,
  headed,
  intervalText,
  TextTable,
  withTable,
} from "../../views/tables/text-table.ts";
import type { DayMeasure } from "./measures.ts";
import { countText } from "./warnings.ts";

/** Results for one part of the day, such as the hours with the highest load. */
export interface DayPartAnswer {
  readonly name: string;
  /** Fraction of the day's requests that arrive in this part. */
  readonly share: number;
  readonly pieces: number;
  /** Number of pieces (time slices) in this part of the day that were simulated by at least one run. */
  readonly simulated: number;
  /** Mean arrival rate, in requests per second. */
  readonly rate: number;
  readonly clientLatency: Interval;
  /** The mean and the p99 of the system's main quantity, if it is a user-recorded time. */
  readonly main?: Interval & { readonly p99: number };
  readonly p99: number;
  /** Fraction of this part's requests that were rejected, failed, or got no reply. */
  readonly lostShare: number;
  /**
   * Start of the busiest time slice (piece) in this part of the day, in seconds from the start of the day.
   */
  readonly busiestAt: number;
}

/** Results for one piece (time slice) of the day, averaged over the runs that simulated it. */
export interface DayPoint {
  /** Start of the piece, in seconds from the start of the day. */
  readonly at: number;
  /** Mean client latency of successful requests, in seconds. Null if none succeeded. */
  readonly clientLatency: number | null;
  /** The mean of the system's main quantity, if it is a user-recorded time. */
  readonly main?: number | null;
  readonly lostShare: number;
}

/** The serializable fields of a `DayAnswer`. Times are in seconds. */
export interface DayData {
  readonly requests: number;
  readonly length: number;
  /** Total number of requests simulated, including the pilot simulations at a constant rate. */
  readonly simulated: number;
  readonly pieceLength: number;
  /** Number of independent runs. */
  readonly runs: number;
  /** Whether every run simulated the whole day. */
  readonly isFull: boolean;
  /**
   * Metrics by name: `clientLatency`, its percentiles (such as `clientLatency.p99`), `answeredShare`, the
   * protocol's own metrics, and costs.
   */
  readonly measures: Readonly<Record<string, DayMeasure>>;
  /** The name of the system's main quantity, unless that is the latency. */
  readonly main?: string;
  readonly parts: readonly DayPartAnswer[];
  readonly timeline: readonly DayPoint[];
  /** Warnings about overloads, backlogs, lost requests, and runs that stopped early. */
  readonly warnings: readonly Warning[];
  /** A sentence that lists the resources included in the cost. Null if the system has no prices. */
  readonly billed: string | null;
  readonly seed: number;
}

/** The result of `simulateDay`. Converting it to a string gives its summary. */
export interface DayAnswer extends DayData, Result<DayPoint> {
  /** One row per simulated time slice (piece) of the day. Same as `timeline`. */
  readonly rows: readonly DayPoint[];
  export(folder: string, options?: RowExportOptions): Promise<ExportedFiles>;
  /** The main metrics in one sentence, followed by any warnings. */
  readonly summary: string;
  /**
   * Returns a table with one row per metric. Its notes list the warnings, assumptions, and billed resources.
   */
  table(): TextTable;
  /** Charts the mean latency over the day. */
  plot(options?: FigureWords): Chart;
  toJSON(): DayData & { readonly summary: string };
}

/** Durations of at least this many seconds are shown in hours. */
const SHOW_HOURS_ABOVE = 1800;

/**
 * Formats an estimate and its interval. An interval with no upper bound reads "at least …" or "no bounds".
 */
export function boundedText(interval: Interval, unit: ColumnUnit): string {
  const { mean, low, high } = interval;
  if (Number.isNaN(mean)) return "no replies";
  if (high === Number.POSITIVE_INFINITY) {
    const bound = low > 0 ? `at least ${digits(low / unit.factor, 3)}` : "no bounds";
    return `${digits(mean / unit.factor, 3)} (${bound})`;
  }
  return intervalText(interval, unit);
}

function summaryOf({ requests, measures, warnings, main }: DayData): string {
  const name = main ?? "clientLatency";
  const { [name]: first, [`${name}.p99`]: p99, answeredShare, inTimeShare } = measures;
  const text = ({ mean, dimension }: DayMeasure): string => formatQuantity(mean, dimension);
  const lost = 1 - answeredShare.mean;
  const findings = [
    ...(first === undefined ? [] : [`${p99 ? "mean " : ""}${main ? first.title : "latency"} ${text(first)}`]),
    ...(p99 === undefined ? [] : [`p99 ${text(p99)}`]),
    ...(inTimeShare === undefined
      ? []
      : [`${percent(1 - inTimeShare.mean)} late or lost${main ? " by response time" : ""}`]),
    lost > 0 ? `${percent(lost)} lost` : "no lost requests observed",
  ];
  return [`${countText(requests)} requests: ${findings.join(", ")}.`, ...warningSentences(warnings, 4)].join(
    " ",
  );
}

function tableOf({ measures, warnings, billed, assumptions }: DayAnswer): TextTable {
  const cells = Object.values(measures).map((measure) => {
    const { title, dimension, mean, high } = measure;
    const size = mean || (Number.isFinite(high) ? high : 0);
    const isLong = dimension === "time" && size >= SHOW_HOURS_ABOVE;
    const unit = isLong ? { unit: "h", factor: 3600 } : columnUnit(dimension, [size]);
    return [headed(title, unit), boundedText(measure, unit)];
  });
  const columns = [
    { heading: "metric", align: "left" },
    { heading: "whole day", align: "left" },
  ] as const;
  const records = Object.entries(measures).map(([name, measure]) => ({ name, ...measure }));
  const notes = [...warningSentences(warnings, 4), ...assumptions, ...(billed === null ? [] : [billed])];
  return new TextTable(columns, cells, records, notes);
}

function plotOf(
  { timeline, warnings, runs, isFull, seed, requests, measures, main = "" }: DayData,
  options: FigureWords,
): Chart {
  const where = "simulateDay: plot";
  checkOptions(where, options, []);
  if (timeline.every(({ clientLatency }) => clientLatency === null))
    throw new DomainError(`${where}: there is no latency to plot, because no request succeeded`);
  const rows = timeline.map(({ at, clientLatency, main: mean = clientLatency, lostShare }) => ({
    point: { "time of day [h]": at / 3600 },
    estimate: () =>
      mean === null ? undefined : { mean, ...(lostShare > 0 && { note: `${percent(lostShare)} lost` }) },
  }));
  const own = "main" in timeline[0] ? measures[main].title : undefined;
  const subject = `mean ${own ?? "latency"} over a day of ${Math.round(requests).toLocaleString("en-US")} requests`;
  const sample = `Each point is the mean of ${runs} runs${isFull ? "" : " of a short sample at that time"}`;
  const notes = () => [{ code: "sample", text: sample, brief: sample }, ...notesOn("seed", [`Seed ${seed}`])];
  const source = plainSource(
    rows,
    { latency: [own ?? "client latency", "time"] },
    { subject, warnings, notes },
  );
  return sweepPlot(where, source, { ...options, x: "time of day [h]", xScale: "linear" });
}

/** Builds a `DayAnswer` by adding the summary and the display methods to the data. */
export function buildDayResult(data: DayData): DayAnswer {
  const summary = summaryOf(data);
  const shown = () => withTable(summaryOf({ ...data, warnings: [] }), tableOf(result));
  const members = {
    rows: data.timeline,
    warnings: data.warnings,
    table: () => tableOf(result),
    plot: (options: FigureWords = {}) => plotOf(data, options),
    toString: () => summary,
    [inspect.custom]: () => shown().text,
    [RICH_DISPLAY]: () => ({ "text/html": shown().html, "text/plain": shown().text }),
  };
  const result = asResult({ ...data, summary }, members) as DayAnswer;
  return result;
}
