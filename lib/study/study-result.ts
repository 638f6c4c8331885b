/** The result of a study: its rows, and methods that turn them into tables, charts, and files. */

import { capacitiesOf, type KneeRequest, type KneeRow } from "../analyses/sweep/capacity.ts";
import { capacityTable } from "../analyses/sweep/capacity-table.ts";
import { columnsOf, withComputedColumn } from "../analyses/sweep/computed-column.ts";
import { withLastModel } from "../analyses/sweep/model-notes.ts";
import {
  type OverTimeOptions,
  overTime,
  type TimePlotOptions,
  type TimeRecord,
  timePlot,
} from "../analyses/sweep/over-time.ts";
import type { ColumnOptions } from "../analyses/sweep/read-column.ts";
import { PointResult } from "../analyses/sweep/replay.ts";
import { labelsOf, splitByLabel } from "../analyses/sweep/split-by-label.ts";
import type { GapOptions } from "../analyses/where-it-holds/gap.ts";
import type { GapResult } from "../analyses/where-it-holds/gap-result.ts";
import type { Chart } from "../charts/chart.ts";
import { withUnitTexts } from "../core/cell-units.ts";
import { UsageError } from "../core/errors.ts";
import { fileNotes } from "../core/spec/file-notes.ts";
import type { Warning } from "../core/warning.ts";
import { DERIVED } from "../formula/solvers.ts";
import type { PointFunctions } from "../measure/comparison/compare-spec.ts";
import type { ComparableModel, CompareOptions, CompareSpec } from "../measure/comparison/comparison.ts";
import { ONLY_RUN_DERIVES } from "../measure/comparison/stated-model.ts";
import { computedMetrics } from "../measure/metrics/computed-metrics.ts";
import {
  type MeasureReference,
  type MetricName,
  metricIn,
  referenceText,
} from "../measure/metrics/metrics.ts";
import { type PointSelector, readSelector } from "../measure/planning/point-selector.ts";
import { type PointShape, pointKey } from "../measure/planning/points.ts";
import { warmUpText } from "../measure/planning/run-lengths.ts";
import { asRun, viewsAsRun } from "../results/as-run.ts";
import { timesIn } from "../results/breakdowns.ts";
import { withFitted } from "../results/calibration.ts";
import { measuredScope } from "../results/measured/measurement-columns.ts";
import {
  addMeasurements,
  type Measurement,
  type MeasurementOptions,
  type MeasurementSource,
} from "../results/measured/measurements.ts";
import { withResultOrigin, withSourceOf } from "../results/origin.ts";
import type { RunFacts } from "../results/result-data.ts";
import type { RowAttribution, StudyRow } from "../results/row.ts";
import { warningsOf } from "../results/row-warnings.ts";
import { setupNotes } from "../results/setup.ts";
import { measuredPoints } from "../results/unsimulated.ts";
import { type ShownClosedForms, shownClosedForms } from "../views/closed-forms.ts";
import { BaseResult, type Result } from "../views/common.ts";
import { type Calibrations, savable } from "../views/export/calibration-file.ts";
import { type ExportedFiles, type ExportOptions, exportResult } from "../views/export/result-export.ts";
import { resultJson } from "../views/export/result-json.ts";
import { type Overview, overview } from "../views/overview.ts";
import {
  type AttributionPlotOptions,
  attributionPlot,
  type BreakdownPlotOptions,
  breakdownPlot,
} from "../views/plots/breakdown-plot.ts";
import {
  type ComparisonPlotOptions,
  comparisonPlot,
  type ErrorMapOptions,
  errorMap,
} from "../views/plots/comparison-figures.ts";
import { type LoadPlotOptions, loadPlot } from "../views/plots/load-plot.ts";
import { studyPlot } from "../views/plots/main-figure.ts";
import { type CdfPlotOptions, cdfPlot } from "../views/plots/replayed-plots.ts";
import { type SplitOption, splitFor } from "../views/plots/split-rows.ts";
import {
  againstMetric,
  type LatencyThroughputOptions,
  latencyThroughputPlot,
  scalingPlot,
  type TailPlotOptions,
  tailPlot,
} from "../views/plots/standard-plots.ts";
import { studySource } from "../views/plots/study-source.ts";
import type { AnyPoint, PlotOptions, SweepPlotOptions } from "../views/plots/sweep-options.ts";
import { type TimelinePlotOptions, timelinePlot } from "../views/plots/timeline-plot.ts";
import { type EventOptions, type ProcessEvents, resultEvents } from "../views/replay/events.ts";
import { breakdownAt } from "../views/replay/row-breakdown.ts";
import { type SampleOptions, type SampleRecord, sampleRecords } from "../views/replay/samples.ts";
import { unsimulatedPlot } from "../views/rows/unsimulated-plot.ts";
import { attributionTable, comparisonTable } from "../views/tables/detail-tables.ts";
import { extremeOf } from "../views/tables/record-methods.ts";
import {
  largestErrorOf,
  longRecords,
  type RecordOptions,
  type ResultRecord,
  recordOf,
  verdictsOf,
} from "../views/tables/records.ts";
import { type ScoreTable, scoreTable } from "../views/tables/score-table.ts";
import { studyTable, type TableOptions } from "../views/tables/study-table.ts";
import { shownAs, type TextTable } from "../views/tables/text-table.ts";
import type { Study } from "./study.ts";
import { studyAsRun } from "./study-as-run.ts";
import { withColumnsInViews } from "./study-columns.ts";

/** The result of a study: one row per point in sweep order, with methods for tables, charts, and export. */
export class StudyResult<P extends PointShape = PointShape>
  extends BaseResult
  implements Result<StudyRow<P>>
{
  readonly study: Study<P>;
  readonly rows: readonly StudyRow<P>[];
  readonly facts: RunFacts;
  /** Measurements of a real system. Empty unless `withMeasurements` or `calibrate` added them. */
  readonly measurements: readonly Measurement[];

  constructor(
    study: Study<P>,
    rows: readonly StudyRow<P>[],
    facts: RunFacts,
    measurements: readonly Measurement[] = [],
  ) {
    super();
    this.facts =
      measurements.length === 0
        ? facts
        : { ...facts, measuredPoints: measuredPoints({ study, rows, facts, measurements }) };
    this.measurements = withFitted(measurements, { study, rows, facts: this.facts });
    this.study = study;
    this.rows = rows;
    const added = [...setupNotes(facts.setup), ...fileNotes(measurements)];
    withResultOrigin(this, {
      name: study.name,
      facts: { ...facts, seed: facts.settings.seed },
      cases: rows,
      added,
    });
  }

  override get assumptions(): readonly string[] {
    return super.assumptions;
  }

  get complete(): boolean {
    return this.facts.complete;
  }

  /** The fitted costs, with one entry for each call of `Study.calibrate`. Pass them on as the setting `calibration`. */
  get calibrations(): Calibrations {
    return savable(this.facts.calibrations ?? []);
  }

  /** The formulas of `compareWith("derived")`. A cell that ends with them shows them typeset, with their verdicts. */
  get closedForms(): ShownClosedForms {
    return shownClosedForms(this);
  }

  /** The warnings of all rows, each with its point. Tables and charts show them too. */
  get warnings(): readonly Warning[] {
    return warningsOf(this);
  }

  /**
   * The study's main metric, which tables and charts show by default. It is the first of the metrics to which
   * the `precision` option applies.
   */
  get mainMeasure(): MeasureReference {
    return this.facts.measures[0];
  }

  /** A description of the warm-up rule. */
  get warmUpRule(): string {
    return warmUpText(this.facts.settings.warmUp);
  }

  /**
   * Returns the row that matches the given parameter values. They may have units, such as `"1 Gbit/s"`.
   *
   * @throws UsageError unless exactly one row matches
   */
  at(point: Partial<P>): StudyRow<P> {
    const wanted = Object.entries(withUnitTexts(point));
    const found = this.rows.filter((row) => wanted.every(([name, value]) => row.point[name] === value));
    if (found.length === 0 && wanted.every(([name]) => name in (this.rows[0]?.point ?? {}))) {
      const matches = readSelector("study: point", point as PointShape, (name) => this.study.unitOf(name));
      found.push(...this.rows.filter((row) => matches(row.point)));
    }
    if (found.length === 1) return found[0];
    throw new UsageError(
      `study: point must match exactly one row, got ${found.length} for ${pointKey(point as PointShape)}`,
    );
  }

  /** Returns a flat record for each point and metric, with the settings, estimate, interval, and prediction. */
  records(options: RecordOptions<P> = {}): (P & ResultRecord)[] {
    return longRecords(this, options) as (P & ResultRecord)[];
  }

  /** Iterates over the records of the main metric. */
  [Symbol.iterator](): Iterator<P & ResultRecord> {
    return this.records().values();
  }

  /**
   * Returns the record of one point, by default for the main metric. In a template string, it prints with its unit.
   *
   * @throws UsageError unless exactly one row matches
   */
  record(point: Partial<P> = {}, metric?: MetricName): P & ResultRecord {
    return recordOf(this, this.at(point), metric) as P & ResultRecord;
  }

  /** Returns the record with the lowest estimate among the selected points. */
  lowest(where: PointSelector<P> = {}, metric?: MetricName): P & ResultRecord {
    return extremeOf(this.records({ where, metrics: metric }), -1);
  }

  /** Returns the record with the highest estimate among the selected points. */
  highest(where: PointSelector<P> = {}, metric?: MetricName): P & ResultRecord {
    return extremeOf(this.records({ where, metrics: metric }), 1);
  }

  /**
   * Returns whether the verdict is `agrees` for every compared metric at every selected point. If you added a model,
   * this claim, `differs`, and `largestError` are about yours, and not about the default ones.
   *
   * @throws UsageError if there is no verdict
   */
  agrees(options: RecordOptions<P> = {}): boolean {
    return verdictsOf(this, options).every((verdict) => verdict === "agrees");
  }

  /**
   * Returns whether a model's verdict is `differs` for any compared metric at a selected point.
   *
   * @throws UsageError if there is no verdict
   */
  differs(options: RecordOptions<P> = {}): boolean {
    return verdictsOf(this, options).includes("differs");
  }

  /** Returns the largest magnitude of a model's relative error. It is NaN if a selected point has no error. */
  largestError(options: RecordOptions<P> = {}): number {
    return largestErrorOf(this, options);
  }

  /**
   * Returns a copy of this result with measurements of a real system, for its tables, charts, and files.
   *
   * Columns are matched to swept parameters and metrics by name, as in `rate,clientLatency (ms),p99_ms`.
   * Repeated rows of a point give a confidence interval. So do the columns `low` and `high`, `±`, or `stddev`
   * and `n`. Other columns and empty cells are left out, and listed in `assumptions`.
   *
   * @throws DataError with the file and line, for a column or cell that cannot be read without guessing
   */
  withMeasurements(source: MeasurementSource, options: MeasurementOptions = {}): StudyResult<P> {
    const scope = measuredScope(this.study, this.rows, this.facts);
    const measurements = addMeasurements(scope, this.measurements, source, options);
    return withSourceOf(new StudyResult(this.study, this.rows, this.facts, measurements), this);
  }

  /**
   * Returns a copy of this result that is also compared with another model. Nothing is simulated again.
   *
   * @param given a formula, a model, equations as text, or a function of the point, as for `Study.compareWith`
   */
  compareWith(
    given: ComparableModel | string | PointFunctions<P>,
    options: CompareOptions<P> = {},
  ): StudyResult<P> {
    const isBare = typeof given === "function" && !("evaluate" in given);
    const model = isBare ? { [referenceText(this.mainMeasure)]: given } : given;
    const study = studyAsRun(this).compareWith(model as string, options);
    if (given === DERIVED) throw new UsageError(ONLY_RUN_DERIVES);
    if (study.compared.length === this.study.compared.length)
      throw new UsageError(
        `study: only run loads a model's file; import the model from ${given}, and pass it to compareWith`,
      );
    const last = study.compared.at(-1) as CompareSpec;
    Object.assign(last, last.reread?.(this.facts.measures.map(({ measure }) => measure)));
    const before = { rows: this.rows, compared: study.compared, notes: this.facts.notes ?? [] };
    const { rows, compared, notes } = withLastModel(before, this.facts.measures);
    // A fit gives the model its constants.
    Object.assign(last, compared.at(-1));
    const facts = { ...this.facts, notes, modelNotes: notes.map(({ text }) => text) };
    return new StudyResult(study, rows as StudyRow<P>[], facts, this.measurements);
  }

  /**
   * Returns metrics over time as rows, by replaying the first runs of each point from their start. Besides a study's
   * metrics, each node has `cpu`, `egress`, `ingress`, and `disk`, as in `cpu.utilization` and `egress.waiting`.
   */
  overTime(
    metrics?: MetricName | readonly MetricName[],
    options: OverTimeOptions<P> = {},
  ): (P & TimeRecord)[] {
    return overTime(this, metrics, options as OverTimeOptions<never>) as (P & TimeRecord)[];
  }

  /**
   * Returns every measured value of a metric as a row, such as the latency of each successful request. It replays the runs.
   *
   * @throws UsageError if the metric has no single values, as a throughput does not
   */
  samples(
    metric: MetricName = this.mainMeasure.measure,
    options: SampleOptions<P> = {},
  ): (P & SampleRecord)[] {
    return sampleRecords(this, metric, options as SampleOptions<never>) as (P & SampleRecord)[];
  }

  /**
   * Returns a copy of this result with a computed column as its main metric, such as `"perNode = commitLatency / nodes"`.
   * The equations have the syntax of `formula`, and read settings and estimates, such as `commitLatency.p99`. The last one
   * defines the column. Its unit and its confidence interval follow from theirs.
   *
   * @throws DomainError for an unknown name or inconsistent units
   */
  withColumn(equations: string, options: ColumnOptions = {}): StudyResult<P> {
    const { rows, facts } = withComputedColumn(this, equations, options, this.study.units);
    return new StudyResult(this.study, rows as StudyRow<P>[], facts, this.measurements);
  }

  /** Returns a result with a row for each point and each value of a label that processes gave their quantities. */
  by<Label extends string>(label: Label): StudyResult<P & AnyPoint> {
    const { rows, measures } = splitByLabel(this, label);
    const { study } = this;
    const unlabeled = ({ [label]: _, ...point }: PointShape): P => point as unknown as P;
    const split = Reflect.construct(study.constructor, [
      {
        name: study.name,
        title: study.title,
        units: study.units,
        system: (point: PointShape) => study.systemAt(unlabeled(point)),
        workload: (point: PointShape) => study.workloadAt(unlabeled(point)),
      },
    ]);
    const facts = {
      ...this.facts,
      measures,
      points: rows.length,
      notes: [],
      modelNotes: [],
      columns: {},
      closedForms: [],
    };
    // A computed column is split like its inputs.
    return Object.values(this.facts.columns ?? {})
      .filter(({ inputs }) => inputs.every(({ measure }) => rows.some((row) => measure in row.measures)))
      .reduce(
        (all, { meaning, better }) => all.withColumn(meaning, better && { better }),
        new StudyResult<P & AnyPoint>(split, rows as never, facts),
      );
  }

  /** Selects one point for inspection, as in `result.point({ rate: 100 }).replay().diagram()`. */
  point(point: Partial<P>): PointResult<P> {
    return new PointResult(this, this.at(point));
  }

  /**
   * Returns a table of estimates with confidence intervals, each model's prediction, error, and verdict, and
   * any measurements.
   *
   * Its LaTeX, Markdown, and CSV forms have a compact layout for print. The options `columns`, `across`,
   * `headings`, and `intervals` adjust that layout and also show it on the screen.
   */
  table(options: TableOptions<P> = {}): TextTable {
    const isUnsimulated = this.rows.length === 0 && this.complete && this.measurements.length > 0;
    return isUnsimulated ? this.score() : studyTable(this, options as TableOptions);
  }

  /**
   * Returns a table of every measurement beside the models, the simulation, and their errors. Its `summary` has the
   * mean and the largest error of each, without the fitted points.
   *
   * @throws UsageError if the result has no measurements
   */
  score(): ScoreTable {
    return scoreTable(this);
  }

  /**
   * Returns a table with one row for each point, model, and compared metric. It also lists the features that
   * each model ignores.
   */
  comparison(): TextTable {
    return comparisonTable(this);
  }

  /**
   * Finds out why a model differs from the simulation. It simulates the point with the largest error again, with each
   * feature that the model omits turned off in turn, and says which one closes the gap.
   *
   * @throws UsageError if no model has a verdict
   */
  async whyItDiffers(options: GapOptions<P> = {}): Promise<GapResult> {
    const { explainGap } = await import("../analyses/where-it-holds/gap.ts");
    if (this.facts.columns === undefined) return explainGap(this, options as GapOptions);
    const columns = asRun([this], () => columnsOf(this, this.study.units));
    return computedMetrics.during(columns, async () =>
      withColumnsInViews(await explainGap(this, options as GapOptions)),
    );
  }

  /** Replays one run of processes, and returns what each waited for and held, as rows. Their `plot()` draws a timeline. */
  events(options: EventOptions<P> = {}): ProcessEvents {
    return resultEvents(this, options as never);
  }

  /** Returns the latency breakdown of one point. Requires running the study with `attribution: true`. */
  attribution(point: Partial<P>): RowAttribution {
    const row = this.at(point) as StudyRow;
    const { attribution, breakdowns } = row;
    if (breakdowns)
      return {
        parts: timesIn(breakdownAt("attribution", this, row)) as never,
        model: {},
        untraced: 0,
        sumError: 0,
      };
    if (attribution !== null) return attribution;
    throw new UsageError("study: attribution needs a study run with attribution: true, got one without it");
  }

  /** Returns the latency breakdown of every steady point as a table. */
  attributionTable(): TextTable {
    return attributionTable(this);
  }

  /**
   * Charts a metric over a swept parameter, as in `plot({ x: "nodes", y: "commitLatency.p99" })`. Models are
   * lines. By default, it charts the main metric. With `x: "time"`, it charts the rows of `overTime`.
   */
  plot(options?: ((PlotOptions | SweepPlotOptions) & SplitOption) | TimePlotOptions): Chart {
    const { x, series, panels } = (options ?? {}) as SweepPlotOptions;
    const isNew = (name = ""): boolean => !(name in (this.rows[0]?.point ?? { [name]: 0 }));
    const label = labelsOf(this).find((name) => [x, series, panels].includes(name) && isNew(name));
    if ((x === "time" || x === "round") && isNew(x) && label !== x)
      return timePlot(this, options as TimePlotOptions);
    if (label !== undefined) return this.by(label).plot(options);
    if (this.rows.length === 0 && this.measurements.length > 0)
      return unsimulatedPlot(this, options as SweepPlotOptions);
    if (x !== undefined && isNew(x) && this.rows.some(({ quantities }) => quantities?.[metricIn(x)]))
      return againstMetric("plot", studySource(this), x, options as SweepPlotOptions);
    return studyPlot(...splitFor<SweepPlotOptions>(this, options));
  }

  /** Charts a model's relative error over two swept parameters as a heatmap. */
  errorMap(options: ErrorMapOptions): Chart {
    return errorMap(this, options);
  }

  /** Charts predicted against simulated values, with verdicts. */
  comparisonPlot(options: ComparisonPlotOptions = {}): Chart {
    return comparisonPlot(this, options);
  }

  /** Charts the latency breakdown as stacked bars, beside the model's prediction of the components. */
  attributionPlot(options: AttributionPlotOptions = {}): Chart {
    return attributionPlot(studySource(this), options);
  }

  /** Charts latency against the achieved throughput. The study must sweep the load. */
  latencyThroughputPlot(options?: LatencyThroughputOptions): Chart {
    return latencyThroughputPlot(studySource(this), options);
  }

  /** Returns the figure of latency and load, the formulas, and how far they are off. The options are those of the figure. */
  overview(options?: LoadPlotOptions): Overview {
    return overview(this, options);
  }

  /** Charts the latency above the load, each with its model. A third swept parameter gets columns. */
  loadPlot(options?: LoadPlotOptions): Chart {
    return loadPlot(this, options);
  }

  /** Charts the latency distribution of each point. */
  cdfPlot(options?: CdfPlotOptions & SplitOption): Chart {
    const [shown, others] = splitFor<CdfPlotOptions>(this, options, "clientLatency");
    return cdfPlot(studySource(shown), others);
  }

  /** Charts the percentiles of each point with their confidence intervals. */
  tailPlot(options?: TailPlotOptions & SplitOption): Chart {
    const [shown, others] = splitFor<TailPlotOptions>(this, options, "clientLatency");
    return tailPlot(studySource(shown), others);
  }

  /** Charts a metric over the number of nodes. Under a closed workload, the default is the throughput. */
  scalingPlot(options?: SweepPlotOptions): Chart {
    return scalingPlot(studySource(this), options);
  }

  /** Charts throughput and latency over the time around the first fault, by replaying the first runs. */
  timelinePlot(options?: TimelinePlotOptions): Chart {
    return timelinePlot(studySource(this), options);
  }

  /** Charts the components of the client latency as stacked bars. It replays runs that were not traced. */
  breakdownPlot(options?: BreakdownPlotOptions): Chart {
    return breakdownPlot(studySource(this), options);
  }

  /**
   * Finds the highest load, or the fewest servers, that meets a latency target. Returns the simulated and
   * predicted limit for each combination of the other parameters.
   */
  capacity(request: KneeRequest<P>): KneeRow[] {
    const limits = capacitiesOf(this, request as KneeRequest);
    return shownAs(limits, () => capacityTable(this, limits));
  }

  /** Writes the data, charts, an HTML report, and provenance into a folder. */
  override export(folder: string, options: ExportOptions = {}): Promise<ExportedFiles> {
    return exportResult(this, folder, options);
  }

  /**
   * Returns the rows and settings as plain data. Timestamps are omitted, so the same seed gives identical
   * output.
   */
  override toJSON(): object {
    return resultJson(this);
  }
}

viewsAsRun<StudyResult>(StudyResult.prototype, (result) => [result]);
