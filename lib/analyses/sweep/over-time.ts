/** Replays the runs of a result, and gives any of its metrics over time as rows. */

import { mean as average } from "simple-statistics";
import type { Chart } from "../../charts/chart.ts";
import { checkNames, DomainError, show, UsageError, unknownName } from "../../core/errors.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import { RUN_SETTINGS } from "../../core/settings/shared-settings.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { parseQuantity, SI_UNIT, type TimeInput } from "../../core/units.ts";
import { columnInterval } from "../../measure/estimation/column-values.ts";
import { loadInterval } from "../../measure/estimation/estimates.ts";
import type { MeasuredSeries } from "../../measure/estimation/series-run.ts";
import { measureSeries } from "../../measure/estimation/series-run.ts";
import type { Column } from "../../measure/metrics/computed-metrics.ts";
import { computedMetric, simulatedMetrics } from "../../measure/metrics/computed-metrics.ts";
import {
  type MeasureReference,
  metricInfo,
  quantileOfLabel,
  readMetric,
  referenceText,
  refuseMeaningless,
} from "../../measure/metrics/metrics.ts";
import { MIN_RUNS } from "../../measure/planning/options.ts";
import { type PointSelector, readSelector } from "../../measure/planning/point-selector.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { withRecordOrigin } from "../../results/record-origin.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { metricBehind } from "../../results/row-parts.ts";
import type { QuantityInfo } from "../../simulation/processes/model.ts";
import { profileOf } from "../../simulation/profile.ts";
import type { TimeGrid, TimeSeries } from "../../simulation/timed/time-series.ts";
import type { Interval } from "../../statistics/interval.ts";
import { quantileRank } from "../../statistics/rank.ts";
import { doubtsOf, Replayer } from "../../views/replay/replayer.ts";
import { plot, type RowPlotOptions } from "../../views/rows/plot.ts";
import { columnsOf } from "./computed-column.ts";
import { requireSamples } from "./default-metrics.ts";
import { labelsOf } from "./split-by-label.ts";

/** Options of `StudyResult.overTime`. */
export interface OverTimeOptions<P = PointShape> {
  /** Length of each interval. By default, about 50 of them cover a run. */
  readonly interval?: TimeInput;
  /** End of the last interval. Defaults to the runs' `duration`, or else to their end. */
  readonly until?: TimeInput;
  /** A label that splits the metrics, such as `client`. The resources of nodes are always split by `node`. `run` gives a series for each run. */
  readonly by?: string;
  /** Number of runs to replay at each point. Defaults to the point's runs, but from 5 to 20. */
  readonly runs?: number;
  /** The index of the only run to replay, from 0. */
  readonly run?: number;
  readonly where?: PointSelector<P>;
}

/** One metric in one interval, in SI units. It also has the swept settings, and any label. */
export interface TimeRecord {
  /** The middle of the interval, or its end for a node's queue. Absent in a model of rounds. */
  readonly time: number;
  /** The number of finished rounds, in a model of rounds. */
  readonly round: number;
  readonly metric: string;
  readonly unit: string;
  /** The mean over the runs that have a value, with its confidence interval. */
  readonly estimate: number;
  readonly low: number;
  readonly high: number;
}

const WHERE = "overTime";
const OPTIONS = ["interval", "until", "by", "runs", "run", "where"] as const;
const USUAL_RUNS = 20;
const USUAL_INTERVALS = 50;
const MAX_INTERVALS = 10_000;
/** More requests than any replay sends. */
const ENDLESS = 2 ** 29;

/** Returns the stated duration, or else replays runs to find their end. With clients, the first run is enough. */
function endOf(replayer: Replayer, row: StudyRow, runs: readonly number[]): number {
  if (row.duration !== undefined) return row.duration;
  const ends = (hasClients(row.workload) ? runs.slice(0, 1) : runs).map((run) => {
    const { seconds, load } = replayer.run(run);
    return load?.to ?? seconds;
  });
  return Math.max(...ends);
}

/** Returns 1, 2, or 5 times a power of ten, near a length. */
function roundLength(seconds: number): number {
  const power = 10 ** Math.floor(Math.log10(seconds));
  return Number(
    (power * ([5, 2].find((factor) => factor * power <= seconds * (1 + 1e-9)) ?? 1)).toPrecision(1),
  );
}

function gridOf(
  options: OverTimeOptions<never>,
  end: () => number,
  hasRounds: boolean,
): Omit<TimeGrid, "wanted"> {
  const [given, stated] = (["interval", "until"] as const).map((name) =>
    options[name] === undefined ? undefined : parseQuantity(`${WHERE}: ${name}`, options[name], "time"),
  );
  const until = (stated ?? end()) + Number(hasRounds);
  if (!(until > 0) || !((given ?? 1) > 0))
    throw new DomainError(
      `${WHERE} needs runs and intervals that last longer than 0 s; a model without a clock can call sim.nextRound()`,
    );
  const interval = given ?? (hasRounds ? Math.ceil(until / 200) : roundLength(until / USUAL_INTERVALS));
  const count = Math.max(1, Math.floor(until / interval + 1e-9));
  if (count <= MAX_INTERVALS) return { interval, count };
  throw new DomainError(`${WHERE}: interval must give <= ${MAX_INTERVALS} intervals, got ${count}`);
}

function valueIn(
  { slices }: TimeSeries,
  index: number,
  name: string,
  p: number | undefined,
): number | undefined {
  const samples = slices[index]?.samples[name];
  if (samples === undefined) return p === undefined ? slices[index]?.values[name] : undefined;
  return p === undefined
    ? average(samples)
    : samples.sort((a, b) => a - b)[quantileRank(p, samples.length) - 1];
}

/** The name of a series, and its description if it is a quantity or a node's resource. */
type Part = readonly [name: string, info: QuantityInfo | undefined];

/** Lists the series of a metric: the whole, or its parts. */
function partsOf(
  row: StudyRow,
  runs: readonly TimeSeries[],
  measure: string,
  by: string | undefined,
): Part[] {
  const infos: Record<string, QuantityInfo> = Object.assign({}, ...runs.map(({ quantities }) => quantities));
  const parts = Object.entries(infos).filter(([, { part }]) => part?.of === measure);
  const { values = {} } = runs[0].slices[0] ?? {};
  if (infos[measure]?.kind === "result")
    throw new UsageError(`${WHERE}: ${measure} has one value per run; report it with sim.level`);
  const { source, watches } = metricInfo(measure, [row.system.protocol]) ?? {};
  const isSampled = source === "samples" && (watches !== undefined || measure in row.measures);
  if (parts.length === 0 && !isSampled && !(measure in values)) {
    const known = [...Object.keys(values), ...Object.keys(row.measures)];
    throw unknownName(WHERE, "metric", measure, [
      ...new Set(known.map((name) => infos[name]?.part?.of ?? name)),
    ]);
  }
  if (by === undefined) return measure in infos || parts.length === 0 ? [[measure, infos[measure]]] : parts;
  const labels = [...new Set(parts.map(([, { part }]) => String(part?.label)))];
  if (labels.length === 0)
    throw new UsageError(`${WHERE}: ${measure} has no label, so it cannot be split by ${show(by)}`);
  checkNames(WHERE, `label of ${measure}`, [by], labels);
  return parts.filter(([, { part }]) => part?.label === by);
}

/** Reads a metric and its statistic. A count stands for its rate. The resources of nodes are metrics only over time. */
function readSeriesName({ quantities }: StudyRow, text: string): MeasureReference {
  const isPlain = /\.(?:waiting|utilization)$/.test(text);
  return isPlain
    ? { measure: text, statistic: "mean" }
    : readMetric(WHERE, quantities?.[text]?.kind === "count" ? `${text}.rate` : text);
}

/** Rejects a metric that no interval has. */
function refuseTimeless(
  references: readonly MeasureReference[],
  { system, workload, quantities }: StudyRow,
): void {
  refuseMeaningless(WHERE, references, [{ protocol: system.protocol, system, workload }]);
  requireSamples(WHERE, references, { system, workload });
  for (const { measure } of simulatedMetrics(references))
    if (!quantities?.[measure] && metricInfo(measure, [system.protocol])?.source === "run")
      throw new UsageError(`${WHERE}: ${measure} has one value per run, so it has no course over time`);
}

/** Repeats one run of a row without a warm-up, for as long as the grid needs. */
function replay(replayer: Replayer, row: StudyRow, run: number, grid: TimeGrid): MeasuredSeries {
  const { maxSeconds, warmUpUntil: _, moments: __, ...usual } = replayer.options(run);
  const duration = row.duration && { duration: Math.max(row.duration, grid.count * grid.interval) };
  const lengths = hasClients(row.workload)
    ? { warmUp: 0, operations: ENDLESS, ...duration }
    : maxSeconds && { maxSeconds };
  return replayer.within(() =>
    measureSeries(replayer.protocol, replayer.task, { ...usual, ...lengths }, grid),
  );
}

/** Estimates a metric in one interval from the runs that have a value there. A single run gives no bounds. */
function estimateAt(
  runs: readonly MeasuredSeries[],
  index: number,
  [name, info]: Part,
  statistic: string,
  level: number,
): Interval {
  // A run that never reaches a label counts none of its events, and its level stays 0.
  const unreported = info?.kind === "rate" || info?.kind === "level" ? 0 : Number.NaN;
  const known = runs
    .filter(({ slices }) => index < slices.length)
    .map((run) => ({ value: valueIn(run, index, name, quantileOfLabel(statistic)) ?? unreported, run }))
    .filter(({ value }) => Number.isFinite(value));
  const values = known.map(({ value }) => value);
  if (values.length < 2)
    return {
      mean: values[0] ?? Number.NaN,
      low: Number.NaN,
      high: Number.NaN,
      halfWidth: Number.NaN,
      level,
      n: values.length,
    };
  const peers = known.map(({ run }) => run.peers[index][name]);
  return loadInterval(values, peers, level, metricInfo(name, [])?.isUtilization && 1).interval;
}

function timeRecords(
  result: ResultData,
  metrics: string | readonly string[] | undefined,
  options: OverTimeOptions<never>,
): { readonly records: TimeRecord[]; readonly doubts: readonly string[] } {
  checkNames(WHERE, "option", Object.keys(options), OPTIONS);
  const keeps = readSelector(`${WHERE}: where`, options.where ?? {}, (name) => result.study.unitOf(name));
  const rows = result.rows.filter(({ point }) => keeps(point));
  if (rows.length === 0) throw new UsageError(`${WHERE}: where must select at least 1 point, got none`);
  const references = [metrics ?? referenceText(result.mainMeasure)]
    .flat()
    .map((text) => readSeriesName(rows[0], text));
  for (const row of rows) refuseTimeless(references, row);
  const isByRun = options.by === "run" && !labelsOf(result).includes("run");
  const indexesAt = (row: StudyRow): number[] => runsToShow(row, options, isByRun ? MIN_RUNS : USUAL_RUNS);
  const replayers = rows.map((row) => new Replayer(WHERE, { result, row }));
  const { hasRounds } = profileOf(replayers[0].protocol);
  // With clients, a longer time costs more requests, so all points get the shortest. Other runs keep their last state.
  const end = (): number =>
    (hasClients(rows[0].workload) ? Math.min : Math.max)(
      ...rows.map((row, i) => endOf(replayers[i], row, indexesAt(row))),
    );
  const grid = {
    ...gridOf(options, end, hasRounds),
    wanted: simulatedMetrics(references).map(({ measure }) => measure),
  };
  const hasColumn = references.some(({ measure }) => computedMetric(measure));
  const columns = hasColumn ? columnsOf(result, result.study.units ?? {}) : new Map<string, Column>();
  const records = rows.flatMap((row, point) => {
    const indexes = indexesAt(row);
    replayers[point].confirm(indexes);
    const runs = indexes.map((run) => replay(replayers[point], row, run, grid));
    const { level } = result.facts.settings;
    const by = isByRun ? undefined : options.by;
    const estimateOf = (
      own: readonly MeasuredSeries[],
      index: number,
      part: Part,
      statistic: string,
    ): Interval => {
      const computation = columns.get(part[0])?.computation;
      if (computation === undefined) return estimateAt(own, index, part, statistic, level);
      const settings = computation.settingsAt(row);
      const inputs = computation.reads.map((one) =>
        estimateOf(own, index, seriesBehind(one.measure)[0], one.statistic),
      );
      return (
        columnInterval((values) => computation.valueAt(settings, values), inputs, level, own.length) ??
        estimateAt([], index, part, statistic, level)
      );
    };
    const seriesBehind = (measure: string, label?: string): Part[] => {
      if (!columns.has(measure)) return partsOf(row, runs, metricBehind(row, measure), label);
      if (label === undefined) return [[measure, undefined]];
      throw new UsageError(
        `${WHERE}: ${measure} is computed; split the result with by(${show(label)}) first`,
      );
    };
    return references.flatMap((reference) =>
      seriesBehind(reference.measure, by).flatMap((part) => {
        const [name, info] = part;
        const metric = referenceText(reference);
        const unit =
          columns.get(name)?.unit ?? SI_UNIT[(info ?? metricInfo(name, [row.system.protocol])).dimension];
        const label = info?.part && { [info.part.label]: info.part.value };
        const isQueueOfNode = metric.endsWith(".waiting") && !row.quantities?.[metric];
        const offset = hasRounds ? 0 : isQueueOfNode ? 1 : 0.5;
        const seriesOf = (own: readonly MeasuredSeries[], key = {}): TimeRecord[] =>
          Array.from({ length: grid.count }, (_, i) => {
            const { mean: estimate, low, high } = estimateOf(own, i, part, reference.statistic);
            const at = {
              [hasRounds ? "round" : "time"]: Number(((i + offset) * grid.interval).toPrecision(12)),
            };
            return { ...row.point, ...label, ...key, ...at, metric, unit, estimate, low, high } as never;
          });
        const series = isByRun
          ? runs.flatMap((run, i) => seriesOf([run], { run: indexes[i] }))
          : seriesOf(runs);
        return withRecordOrigin(series, result, row);
      }),
    );
  });
  return { records, doubts: doubtsOf(replayers) };
}

/** Implements `StudyResult.overTime`. */
export function overTime(...given: Parameters<typeof timeRecords>): TimeRecord[] {
  const { records, doubts } = timeRecords(...given);
  for (const doubt of doubts) console.error(`${WHERE}: ${doubt}`);
  return records;
}

/** Options of a chart over time. */
export interface TimePlotOptions extends RowPlotOptions, Omit<OverTimeOptions, "where" | "by"> {
  readonly x: "time" | "round";
}

/** Charts metrics over time. A label may be given as the series or the panels. */
export function timePlot(
  result: ResultData,
  { y, interval, until, runs, run, ...options }: TimePlotOptions,
): Chart {
  const isSwept = (name: string): boolean => name === "metric" || name in result.rows[0].point;
  const by = [options.series ?? [], options.panels ?? []].flat().find((name) => !isSwept(name));
  const where = Object.fromEntries(
    Object.entries(options.at ?? {}).filter(([name]) => name in result.rows[0].point),
  );
  const given = Object.entries({ interval, until, runs, run, by, where }).filter(
    ([, value]) => value !== undefined,
  );
  const { records, doubts } = timeRecords(result, y, Object.fromEntries(given));
  const note =
    run !== undefined
      ? `Run ${run}`
      : by === "run"
        ? "Single runs"
        : runs === 1
          ? "One run"
          : "Means over the runs";
  return plot(records, {
    subtitle: [note, ...doubts].join(". "),
    xScale: "linear",
    yScale: "linear",
    ...(by === "run" && { y: "estimate" }),
    ...options,
    x: "round" in records[0] ? "round" : "time",
  });
}

/** Returns the indexes of the runs that the options choose, or of the first `usual` runs. */
function runsToShow(
  { replications }: StudyRow,
  { run, runs }: OverTimeOptions<never>,
  usual: number,
): number[] {
  const whole = { dimension: "one", integer: true } as const;
  if (run !== undefined) return [checkNumber(WHERE, "run", run, { ...whole, min: 0, max: replications - 1 })];
  const count = runs ?? Math.min(usual, Math.max(replications, MIN_RUNS));
  return Array.from(
    { length: checkNumber(WHERE, "runs", count, { ...whole, min: 1, max: RUN_SETTINGS.runs.max }) },
    (_, i) => i,
  );
}
