/** The standard charts that need only the estimates of a study: latency against throughput, tail, scaling. */
import type { Chart } from "../../charts/chart.ts";
import { mapValues } from "../../core/collections/records.ts";
import { UsageError } from "../../core/errors.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { canonicalJson } from "../../core/spec/system.ts";
import { hasQuantiles, metricIn, quantileLabel, quantileOfLabel } from "../../measure/metrics/metrics.ts";
import type { StudyRow } from "../../results/row.ts";
import { parameterNames } from "../tables/estimate-tables.ts";
import { type Curve, isFormula } from "./curves.ts";
import {
  groupRows,
  isNumeric,
  type PlotRow,
  type PlotSource,
  selectMeasured,
  selectRows,
  varyingIn,
} from "./source.ts";
import { OFFERED_RATE } from "./study-source.ts";
import type { SweepPlotOptions } from "./sweep-options.ts";
import { defaultX } from "./sweep-options.ts";
import { sweepPlot } from "./sweep-plot.ts";

/** Options of `latencyThroughputPlot`. */
export interface LatencyThroughputOptions extends Omit<SweepPlotOptions, "x"> {
  /** The swept parameter that sets the load. Defaults to the one that changes the workload's arrivals. */
  readonly load?: string;
}

/** Options of `tailPlot`. The point that `model` and `curves` receive also has a `probability`. */
export interface TailPlotOptions
  extends Omit<SweepPlotOptions, "x" | "y" | "quantiles" | "along" | "transient"> {
  /** The metric, which must have percentiles. Defaults to the study's main latency. */
  readonly y?: string;
}

/** Returns the rows that match `at`, which must all come from studies. */
export function studyRows(where: string, source: PlotSource, at: SweepPlotOptions["at"]) {
  return selectRows(where, source, at).map((row) => {
    if (row.study === undefined) throw new UsageError(`${where} needs results of studies, got another kind`);
    return { ...row, study: row.study };
  });
}

/** Returns the main metric, with its statistic, if it has percentiles. Otherwise, returns the client latency. */
export const mainLatency = ({ mainMetric }: PlotSource): string =>
  hasQuantiles(metricIn(mainMetric)) ? mainMetric : "clientLatency";

/** Finds the numeric parameter that changes a property of the simulated setup. */
function parameterBehind(rows: readonly PlotRow[], property: (row: StudyRow) => unknown): string | undefined {
  const changes = (group: readonly PlotRow[]): boolean =>
    new Set(group.map(({ study }) => canonicalJson(study ? property(study.row) : null))).size > 1;
  const numeric = varyingIn(rows).filter((name) => isNumeric(rows, name));
  const others = (name: string): string[] => parameterNames(rows).filter((other) => other !== name);
  const found = numeric.filter((name) => groupRows(rows, others(name)).some(changes));
  // Parameters that were zipped never change alone.
  const candidates = found.length === 0 && changes(rows) ? numeric : found;
  return candidates.find((name) => /^(rate|users|clients|load)$/.test(name)) ?? candidates[0];
}

const clientsIn = ({ point }: PlotRow): number => Number(/^closed:(\d+)$/.exec(String(point.arrivals))?.[1]);

/** Replaces swept arrivals such as `closed:8` with their number of clients. Returns any other source unchanged. */
function withClientCounts(source: PlotSource): PlotSource {
  const { rows, measured = [] } = source;
  if (!varyingIn(rows).includes("arrivals") || [...rows, ...measured].map(clientsIn).some(Number.isNaN))
    return source;
  const counted = (row: PlotRow): PlotRow => ({ ...row, point: { ...row.point, arrivals: clientsIn(row) } });
  return { ...source, rows: rows.map(counted), measured: measured.map(counted) };
}

/** Charts metrics against another one. Each line follows a swept setting, so it can bend back. */
export function againstMetric(
  where: string,
  source: PlotSource,
  metric: string,
  options: SweepPlotOptions,
  load?: string,
): Chart {
  const { key, title, dimension } = source.metric(where, metric);
  const rows = studyRows(where, source, options.at);
  const free = varyingIn(rows).filter(
    (name) => isNumeric(rows, name) && ![options.series, options.panels].includes(name),
  );
  const x =
    load ??
    defaultX(
      rows.map(({ point }) => ({ point: Object.fromEntries(free.map((name) => [name, point[name]])) })),
    );
  if (x === undefined)
    throw new UsageError(`${where}: ${key} as x needs a sweep over a numeric setting, got none`);
  return sweepPlot(
    where,
    source,
    { y: source.mainMetric, along: "swept", ...options, x },
    {
      axis: { name: title, dimension },
      simulated: (row) => row.estimate(key)?.mean,
      predicted: (row, changes) => row.predict?.(key, changes),
    },
  );
}

/** Returns the rate of a system's only count, which is its throughput if it gets no requests. */
function ownThroughput(where: string, { quantities = {} }: StudyRow): string {
  const rates = Object.keys(quantities).filter(
    (name) => quantities[name].kind === "rate" && !quantities[name].part,
  );
  if (rates.length === 1) return rates[0];
  throw new UsageError(
    `${where} needs requests or exactly one count, got ${rates.length} counts; choose the axis as in plot({ x: "${rates[0] ?? "done.rate"}" })`,
  );
}

/** Charts latency against the achieved throughput, as the load rises. */
export function latencyThroughputPlot(swept: PlotSource, given: LatencyThroughputOptions = {}): Chart {
  const where = "latencyThroughputPlot";
  const { load, ...options } = given;
  const isFree = options.at?.arrivals === undefined && ![options.series, options.panels].includes("arrivals");
  const source = isFree && (load ?? "arrivals") === "arrivals" ? withClientCounts(swept) : swept;
  if ("x" in options)
    throw new UsageError(`${where}: the x axis is the throughput; name the swept parameter with "load"`);
  const rows = studyRows(where, source, options.at);
  if (!rows.some(({ study }) => hasClients(study.row.workload)))
    return againstMetric(where, source, ownThroughput(where, rows[0].study.row), options, load);
  const x = load ?? parameterBehind(rows, (row) => row.workload.arrivals);
  if (x === undefined)
    throw new UsageError(
      `${where} needs a sweep over the load, such as the rate or the number of clients, got none`,
    );
  const shown = [options.y ?? mainLatency(source), "throughput"]
    .flat()
    .map((name) => source.metric(where, name));
  const isUnknown = rows.some(({ warnings }) => warnings?.some(({ code }) => code === "counted-rejections"));
  return sweepPlot(
    where,
    isUnknown ? { ...source, about: shown } : source,
    {
      y: mainLatency(source),
      xScale: "linear",
      ...(source === swept ? {} : { along: "swept" }),
      ...options,
      x,
    },
    {
      axis: { name: "throughput", dimension: "rate" },
      simulated: (row) =>
        (
          row.estimate("throughput") ??
          (row.experiment === undefined ? undefined : row.estimate(OFFERED_RATE))
        )?.mean,
      notes: (measured) =>
        measured.every((row) => row.estimate("throughput"))
          ? []
          : ["Stars without a measured throughput are drawn at the offered rate"],
      // In a steady state, an open workload's throughput is its request rate.
      predicted(row, changes) {
        const own = row.predict?.("throughput", changes);
        return typeof own === "number" ? own : row.predict?.(OFFERED_RATE, changes);
      },
    },
  );
}

/** Charts a metric over the number of nodes. Under a closed workload, the default metric is the throughput. */
export function scalingPlot(source: PlotSource, options: SweepPlotOptions = {}): Chart {
  const where = "scalingPlot";
  const rows = studyRows(where, source, options.at);
  const x =
    options.x ??
    parameterBehind(rows, ({ system }) => [system.network.placement.length, system.settings.servers ?? 0]);
  if (x === undefined)
    throw new UsageError(
      `${where} needs a sweep over the number of nodes, got none; name another parameter with "x"`,
    );
  const isClosed = rows.every(
    ({ study }) => study.row.workload.arrivals.process === "closed" && study.row.operations > 0,
  );
  const y = isClosed && options.quantiles === undefined ? "throughput" : source.mainMetric;
  return sweepPlot(where, source, { y, ...options, x });
}

/** Returns the labels of the percentiles of a metric that a row has, such as `p99`. */
export const percentilesOf = ({ study, metrics }: PlotRow, metric: string): string[] =>
  study === undefined
    ? (metrics ?? []).flatMap((name) => {
        const [measure, statistic = ""] = name.split(/\.(.*)/);
        return measure === metric && quantileOfLabel(statistic) !== undefined ? [statistic] : [];
      })
    : Object.keys(study.row.measures[metric]?.quantiles ?? {});

/** The x parameter of a tail plot. Its value is 100 for the 99th percentile. */
const ONE_IN = "one in";

const probabilityOf = (oneIn: unknown): number => Number((1 - 1 / Number(oneIn)).toPrecision(10));

/** Charts the percentiles that the study estimated, on an axis that stretches the tail. */
export function tailPlot(source: PlotSource, options: TailPlotOptions = {}): Chart {
  const where = "tailPlot";
  for (const name of ["x", "quantiles", "along"])
    if (name in options)
      throw new UsageError(
        `${where}: ${name} does not apply, because the x axis shows the percentiles of the study`,
      );
  if ("transient" in options)
    throw new UsageError(`${where}: transient does not apply, because the chart shows only steady points`);
  const { key: y, quantity } = source.metric(where, options.y ?? metricIn(mainLatency(source)));
  if (!hasQuantiles(y)) throw new UsageError(`${where}: y must be a metric that has percentiles, got ${y}`);
  const selected = studyRows(where, source, options.at);
  const perPercentile = (row: PlotRow): PlotRow[] =>
    percentilesOf(row, y).map((label) => {
      const oneIn = 1 / (1 - (quantileOfLabel(label) as number));
      return {
        ...row,
        point: { ...row.point, [ONE_IN]: oneIn },
        estimate: () => row.estimate(`${y}.${label}`),
        predict: (_, changes) =>
          row.predict?.(`${y}.${quantileLabel(probabilityOf(changes[ONE_IN] ?? oneIn))}`, {}),
        modelTitle: () => row.modelTitle?.(`${y}.${label}`),
        verdict: () => row.verdict?.(`${y}.${label}`),
      };
    });
  const rows = selected.flatMap(perPercentile);
  const measured = selectMeasured(source, selected, [], options.at).flatMap(perPercentile);
  if (rows.length === 0)
    throw new UsageError(`${where} needs a steady point with percentiles of ${y}, got none`);
  const withProbability = (point: Readonly<Record<string, unknown>>) => ({
    ...point,
    probability: probabilityOf(point[ONE_IN]),
  });
  const { model, curves = {} } = options;
  const notes: PlotSource["notes"] = (_, metrics) =>
    source.notes(
      selected,
      metrics.map((key) => `${key}.p99`),
    );
  const metric: PlotSource["metric"] = (at, name) => ({ ...source.metric(at, name), title: quantity });
  const chart = sweepPlot(
    where,
    { ...source, rows, measured, notes, subject: `percentiles of ${quantity}`, metric },
    {
      xScale: "log",
      xLabel: "percentile",
      ...options,
      x: ONE_IN,
      y,
      ...(model === undefined ? {} : { model: (point, metric) => model(withProbability(point), metric) }),
      curves: mapValues(
        curves,
        (curve): Curve => (isFormula(curve) ? curve : (point) => curve(withProbability(point))),
      ),
    },
  );
  return withPercentileTicks(chart, [...rows, ...measured]).withLayout(options.layout ?? {});
}

/** Labels the x axis of every panel with the percentiles that are drawn. */
function withPercentileTicks(chart: Chart, rows: readonly PlotRow[]): Chart {
  const tickvals = [...new Set(rows.map(({ point }) => Number(point[ONE_IN])))].sort((a, b) => a - b);
  const ticktext = tickvals.map((oneIn) => quantileLabel(probabilityOf(oneIn)).slice(1));
  const axes = Object.keys(chart.layout).filter((key) => key.startsWith("xaxis"));
  return chart.withLayout(Object.fromEntries(axes.map((key) => [key, { tickvals, ticktext }])));
}
