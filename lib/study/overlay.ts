/** Combines several results, so that one chart shows them all. */

import type { Chart } from "../charts/chart.ts";
import { checkNames, show, UsageError } from "../core/errors.ts";
import { type Dimension, SI_UNIT } from "../core/units.ts";
import { asNote, type Note } from "../core/warning.ts";
import { listed } from "../core/words.ts";
import { sweepFairness } from "../measure/diagnosis/fairness.ts";
import { metricIn, metricInfo, protocolsOf } from "../measure/metrics/metrics.ts";
import type { PointShape } from "../measure/planning/points.ts";
import { ownProtocol } from "../protocols/registry.ts";
import { asRun, viewsAsRun } from "../results/as-run.ts";
import type { StudyRow } from "../results/row.ts";
import type { Result } from "../views/common.ts";
import { type BreakdownPlotOptions, breakdownPlot } from "../views/plots/breakdown-plot.ts";
import { experimentSource } from "../views/plots/experiment-source.ts";
import { loadOrRatePlot } from "../views/plots/rate-axis.ts";
import { type CdfPlotOptions, cdfPlot } from "../views/plots/replayed-plots.ts";
import type { PlotMetric, PlotSource } from "../views/plots/source.ts";
import {
  type LatencyThroughputOptions,
  latencyThroughputPlot,
  scalingPlot,
  type TailPlotOptions,
  tailPlot,
} from "../views/plots/standard-plots.ts";
import { studyNotes, studySource } from "../views/plots/study-source.ts";
import type { SweepPlotOptions } from "../views/plots/sweep-options.ts";
import { type TimelinePlotOptions, timelinePlot } from "../views/plots/timeline-plot.ts";
import { studyMetric } from "../views/study-metric.ts";
import { StudyResult } from "./study-result.ts";

/** A result, and the parameter values that distinguish it from the other results of an overlay. */
export interface OverlayEntry {
  readonly result: Result;
  readonly point?: PointShape;
}

/** Options of `overlay`. */
export interface OverlayOptions {
  /** The parameter that holds the names of named results. Defaults to `system`. */
  readonly name?: string;
  /** Dimensions of the parameters in the entries' points, such as `{ timeout: "time" }`. */
  readonly units?: Readonly<Record<string, Dimension>>;
}

/** Several results with the charts of a single one. Create it with `overlay`. */
export class Overlay {
  readonly #source: PlotSource;

  static {
    viewsAsRun(Overlay.prototype, (self) => [
      ...new Set(self.#source.rows.flatMap(({ study }) => study?.result ?? [])),
    ]);
  }

  constructor(source: PlotSource) {
    this.#source = source;
  }

  /** Charts metrics over a parameter. By default, each named result is one series. */
  plot(options: SweepPlotOptions = {}): Chart {
    return loadOrRatePlot("overlay: plot", this.#source, options);
  }

  /** Charts latency against the achieved throughput. */
  latencyThroughputPlot(options?: LatencyThroughputOptions): Chart {
    return latencyThroughputPlot(this.#source, options);
  }

  /** Charts the latency distribution of each point. */
  cdfPlot(options?: CdfPlotOptions): Chart {
    return cdfPlot(this.#source, options);
  }

  /** Charts the percentiles of each point with their confidence intervals. */
  tailPlot(options?: TailPlotOptions): Chart {
    return tailPlot(this.#source, options);
  }

  /** Charts a metric over the number of nodes. */
  scalingPlot(options?: SweepPlotOptions): Chart {
    return scalingPlot(this.#source, options);
  }

  /** Charts throughput and latency over the time around the first fault, by replaying the first runs. */
  timelinePlot(options?: TimelinePlotOptions): Chart {
    return timelinePlot(this.#source, options);
  }

  /** Charts the components of the client latency as stacked bars. */
  breakdownPlot(options?: BreakdownPlotOptions): Chart {
    return breakdownPlot(this.#source, options);
  }
}

const WHERE = "overlay";

/**
 * Combines results of the same kind for one chart: studies, elections, availability, storage, or queues.
 *
 * @param results the results by legend label, or a list of results with the parameter values of each
 * @throws UsageError if there is no result, or if the results differ in kind or in confidence level
 * @example
 * overlay([0.3, 0.6].map((load) => ({ point: { load }, result: simulateQueues({ arrivalRate: load, serviceTime: 1 }, { seed: 1, customers: 200 }) }))).plot().layout.yaxis.title.text; // => "response time [s]"
 */
export function overlay(
  results: Readonly<Record<string, Result>> | readonly OverlayEntry[],
  options: OverlayOptions = {},
): Overlay {
  checkNames(WHERE, "option", Object.keys(options), ["name", "units"]);
  const { name = "system", units = {} } = options;
  for (const [parameter, unit] of Object.entries(units))
    checkNames(WHERE, `unit of ${parameter}`, [String(unit)], Object.keys(SI_UNIT));
  const entries: readonly OverlayEntry[] = Array.isArray(results)
    ? results
    : Object.entries(results ?? {}).map(([label, result]) => ({ result, point: { [name]: label } }));
  if (entries.length === 0) throw new UsageError(`${WHERE} needs at least 1 result, got none`);
  const studies = entries.flatMap((entry) => (entry?.result instanceof StudyResult ? [entry.result] : []));
  return asRun(studies, () => overlayOf(entries, units, Array.isArray(results) ? undefined : name));
}

/** @throws UsageError if the systems give the metric different units */
function sharedMetric(where: string, name: string, rows: readonly StudyRow[]): PlotMetric {
  const metric = studyMetric(where, name, rows);
  const measured = protocolsOf(rows.filter(({ measures }) => metricIn(metric.key) in measures));
  const units = measured.map((protocol) => SI_UNIT[metricInfo(metricIn(metric.key), [protocol]).dimension]);
  if (new Set(units).size <= 1) return metric;
  const found = measured.map((protocol, i) => `${units[i] === "1" ? "no unit" : units[i]} in ${protocol}`);
  throw new UsageError(`${where}: ${name} must have one unit in all results, got ${listed(found)}`);
}

function overlayOf(
  entries: readonly OverlayEntry[],
  units: Readonly<Record<string, Dimension>>,
  series?: string,
): Overlay {
  const sources = entries.map(sourceOf);
  const [first] = sources;
  const isStudy = entries.map(({ result }) => result instanceof StudyResult);
  if (
    sources.some(
      (one, i) => isStudy[i] !== isStudy[0] || (!isStudy[i] && one.mainMetric !== first.mainMetric),
    )
  )
    throw new UsageError(`${WHERE}: all results must be of the same kind, got several kinds`);
  const levels = [...new Set(sources.map(({ level }) => level))];
  if (levels.length > 1)
    throw new UsageError(
      `${WHERE}: all results must have the same confidence level, got ${levels.join(" and ")}`,
    );
  const rows = sources.flatMap((source, i) =>
    source.rows.map((row) => {
      const { point = {} } = entries[i];
      const twice = Object.keys(point).find((key) => key in row.point);
      if (twice !== undefined)
        throw new UsageError(`${WHERE}: ${twice} is already a parameter of a result; choose another name`);
      return { ...row, point: { ...point, ...row.point } };
    }),
  );
  const simulated = rows.flatMap(({ study }) => study?.row ?? []);
  const ownerOf = (parameter: string): PlotSource =>
    sources.find((source) => source.rows.some(({ point }) => parameter in point)) ?? first;
  const known = simulated.flatMap(({ warnings = [] }) => warnings.map(({ message }) => message));
  const cases = rows.flatMap(({ point, study }) =>
    study && !ownProtocol(study.row.system.protocol)?.isStandIn
      ? [{ ...study.row, point, protocol: study.row.system.protocol }]
      : [],
  );
  const isChosen = rows.some(({ study }) => study?.result.facts.settings.measures);
  return new Overlay({
    ...first,
    warnings: [
      ...(first.warnings ?? []),
      ...sweepFairness(cases).filter(({ message }) => !known.includes(message)),
    ],
    title: sources.every(({ title }) => title === first.title) ? first.title : "",
    // Commit latency ends at a different point in each protocol, and leaves out part of the clients' wait.
    ...(first.mainMetric === "commitLatency" &&
      (sources.some((one) => one.mainMetric === "clientLatency") ||
        (protocolsOf(simulated).length > 1 && !isChosen)) && { mainMetric: "clientLatency" }),
    rows,
    measured: sources.flatMap(({ measured = [] }, i) =>
      measured.map((row) => ({ ...row, point: { ...entries[i].point, ...row.point } })),
    ),
    ...(series !== undefined && { series }),
    metric: isStudy[0] ? (where, metric) => sharedMetric(where, metric, simulated) : first.metric,
    unitOf: (parameter) => units[parameter] ?? ownerOf(parameter).unitOf(parameter),
    notes: isStudy[0] ? studyNotes : () => distinctNotes(sources),
  });
}

function distinctNotes(sources: readonly PlotSource[]): Note[] {
  const notes = sources.flatMap((one) => one.notes(one.rows, []).map(asNote));
  return [...new Map(notes.map((note) => [note.text, note])).values()];
}

function sourceOf(entry: OverlayEntry): PlotSource {
  const result: unknown = entry?.result;
  if (result instanceof StudyResult) return studySource(result);
  if (result instanceof Promise)
    throw new UsageError(`${WHERE} needs finished results, got a promise; add await`);
  const source =
    typeof result === "object" && result !== null ? experimentSource(result as Result) : undefined;
  if (source === undefined)
    throw new UsageError(
      `${WHERE}: each result must come from a study, elections, availability, storage, or queues, got ${show(result)}`,
    );
  return source;
}
