/** Public API: scenarios, studies, and their results. */

export type { BestOptions } from "../analyses/best/best.ts";
export type { BestResult, BestRow } from "../analyses/best/best-result.ts";
export type { CrossoverOptions } from "../analyses/crossover/crossover.ts";
export type { Crossing, CrossoverResult, CrossoverRow } from "../analyses/crossover/crossover-result.ts";
export {
  type DayAnswer,
  type DayMeasure,
  type DayOptions,
  type DayPartAnswer,
  simulateDay,
} from "../analyses/day/simulate-day.ts";
export type { Derivation, PathDiagramOptions } from "../analyses/derive/derivation.ts";
export { formulaTable } from "../analyses/derive/formula-table.ts";
export type { PerRequest, PerRequestRow } from "../analyses/derive/per-request.ts";
export {
  compareDesigns,
  type DesignDifference,
  type DesignOptions,
  type SimulatedDesign,
} from "../analyses/difference/designs.ts";
export type { DesignComparison } from "../analyses/difference/result.ts";
export type { DifferenceOptions } from "../analyses/difference/session.ts";
export {
  type AvailabilityOptions,
  AvailabilityResult,
  type AvailabilityRow,
  availability,
  runAvailability,
} from "../analyses/experiments/availability.ts";
export {
  compareElections,
  type ElectionComparison,
  electionInputs,
} from "../analyses/experiments/election-models.ts";
export {
  type ElectionOptions,
  ElectionResult,
  type ElectionRow,
  elections,
  runElections,
} from "../analyses/experiments/elections.ts";
export {
  type PartitionMeasure,
  type PartitionOptions,
  PartitionResult,
  type PartitionRow,
  runPartitions,
} from "../analyses/experiments/partitions.ts";
export {
  type QueueGroup,
  type QueueOptions,
  type QueueResult,
  runQueues,
  simulateQueues,
} from "../analyses/experiments/queues.ts";
export {
  runStorage,
  type StorageGiven,
  type StorageOptions,
  type StorageResult,
  simulateStorage,
} from "../analyses/experiments/storage.ts";
export type { PlacementResult, PlacementRow } from "../analyses/place/placement.ts";
export { type RepeatOptions, repeat } from "../analyses/repeat/repeat.ts";
export type { RepeatRecord, RepeatUnit } from "../analyses/repeat/repeat-record.ts";
export type { RepeatResult, RepeatRow, RepeatSelection } from "../analyses/repeat/repeat-result.ts";
export type { ParameterEffect, RangeEnd } from "../analyses/sensitivity/effects.ts";
export type { UncertainRange } from "../analyses/sensitivity/ranges.ts";
export type { SensitivityAnswer, TornadoOptions } from "../analyses/sensitivity/result.ts";
export type { SensitivityOptions } from "../analyses/sensitivity/sensitivity.ts";
export type { Range } from "../analyses/sizing/candidates.ts";
export type { FormulaAnswer } from "../analyses/sizing/formula.ts";
export type { Targets } from "../analyses/sizing/requirements.ts";
export type { SizingAnswer, SizingCost, SizingScenario, TriedCandidate } from "../analyses/sizing/result.ts";
export type { Price, SizingOptions } from "../analyses/sizing/smallest.ts";
export type { KneeRequest, KneeRow, ModelledKnee } from "../analyses/sweep/capacity.ts";
export type { Explanation, RequestChoice } from "../analyses/sweep/explanation.ts";
export type { ColumnOptions } from "../analyses/sweep/read-column.ts";
export { type ExplainOptions, PointResult, Replay, type ReplayOptions } from "../analyses/sweep/replay.ts";
export type { Agreement, ValidityRow } from "../analyses/where-it-holds/agreement.ts";
export type { SearchRange, SearchRanges } from "../analyses/where-it-holds/axis.ts";
export type { GapOptions } from "../analyses/where-it-holds/gap.ts";
export type { GapResult, GapRow } from "../analyses/where-it-holds/gap-result.ts";
export type { ValidityOptions } from "../analyses/where-it-holds/holds.ts";
export type { ValidityBoundary, ValidityResult } from "../analyses/where-it-holds/holds-result.ts";
export type { MissedComponent } from "../analyses/where-it-holds/missed-component.ts";
export type { Calibration } from "../core/spec/calibration.ts";
export { type DerivedScope, derivedInputs } from "../derive/print/derived-inputs.ts";
export type { CaseVerdict, ReproducedCase } from "../evidence/published/case.ts";
export { type ReproduceOptions, reproducePublished } from "../evidence/published/reproduce.ts";
export { type PlottableTable, publishedTable } from "../evidence/published/table-plot.ts";
export type { DeploymentFacts, ServiceFacts } from "../input/traces/facts.ts";
export type { TracedCall } from "../input/traces/read-traces.ts";
export { balancerTheory } from "../measure/comparison/balancer-theory.ts";
export type {
  ComparableModel,
  CompareOptions,
  CompareSpec,
  Comparison,
  Prediction,
} from "../measure/comparison/comparison.ts";
export {
  type PriceOptions,
  type RentedMachine,
  rentedMachine,
  rentedMachines,
  withPrices,
} from "../measure/costs/prices.ts";
export type { Bottleneck } from "../measure/diagnosis/diagnose.ts";
export type { LoadState } from "../measure/diagnosis/state.ts";
export type { Estimate, Estimates } from "../measure/estimation/estimates.ts";
export type { MetricName } from "../measure/metrics/metrics.ts";
export { type MeasureName, type MeasureReference, quantileOfLabel } from "../measure/metrics/metrics.ts";
export type { IdlePart } from "../measure/planning/idle-machines.ts";
export type { JobOptions, JobProgress, ProgressReport } from "../measure/planning/job-options.ts";
export type { RunOptions, RunSettings, WarmUp } from "../measure/planning/options.ts";
export type { Axes, NumericPoint, PointShape, PointValue } from "../measure/planning/points.ts";
export type { ProgressLine } from "../measure/progress/progress-line.ts";
export { claim } from "../notebook/claim.ts";
export type { MetricSuffixes, SharedSettings, SystemSettings } from "../protocols/settings/names.ts";
export type { Breakdown, BreakdownPart } from "../results/breakdowns.ts";
export type { ClosedForm } from "../results/closed-forms.ts";
export type { Measurement, MeasurementOptions } from "../results/measured/measurements.ts";
export type { RunFacts } from "../results/result-data.ts";
export type { RowAttribution, StudyRow } from "../results/row.ts";
export { TimeSample } from "../results/time-sample.ts";
export { type Formula, type FormulaOptions, formula } from "../scenario/formula.ts";
export {
  type ImportedEndpoint,
  importTraces,
  type TraceImport,
  type TraceImportOptions,
} from "../scenario/import-traces.ts";
export {
  type NamedSettings,
  type ScenarioDesigns,
  type ScenarioSettings,
  type ScenarioSystem,
  scenario,
} from "../scenario/scenario.ts";
export { runOnce, traceOnce } from "../scenario/simulation/run-once.ts";
export type { LoggedEvent } from "../simulation/inspection/event-log.ts";
export type { ProcessEvent } from "../simulation/processes/tracer.ts";
export { loadStudyFile, type StudyFile } from "../study/backends/study-file.ts";
export type { DeriveOptions } from "../study/derive-study.ts";
export { type Overlay, type OverlayEntry, type OverlayOptions, overlay } from "../study/overlay.ts";
export type { PlaceOptions } from "../study/place-study.ts";
export type { StudyPresets, StudyQuestion } from "../study/presets.ts";
export type { ScenarioDefinition, ScenarioStudy, SettingAxes, SweptPoint } from "../study/scenario-study.ts";
export { type LoadOptions, loadResult } from "../study/stored-result.ts";
export { Study, type StudyDefinition, study } from "../study/study.ts";
export { StudyResult } from "../study/study-result.ts";
export type { Result } from "../views/common.ts";
export type { Calibrations } from "../views/export/calibration-file.ts";
export { bibtex } from "../views/export/references.ts";
export type { ExportedFiles, ExportOptions as StudyExportOptions } from "../views/export/result-export.ts";
export type { RowExportOptions } from "../views/export/row-export.ts";
export type { Overview } from "../views/overview.ts";
export type { AttributionPlotOptions, BreakdownPlotOptions } from "../views/plots/breakdown-plot.ts";
export type {
  ComparisonChoice,
  ComparisonPlotOptions,
  ErrorMapOptions,
} from "../views/plots/comparison-figures.ts";
export type { LoadPlotOptions } from "../views/plots/load-plot.ts";
export { type ModelSweep, type ModelSweepRow, sweepModel } from "../views/plots/model-sweep.ts";
export type { CdfPlotOptions } from "../views/plots/replayed-plots.ts";
export type { LatencyThroughputOptions, TailPlotOptions } from "../views/plots/standard-plots.ts";
export type { PlotOptions, SweepPlotOptions } from "../views/plots/sweep-options.ts";
export type { TimelinePlotOptions } from "../views/plots/timeline-plot.ts";
export type { EventOptions, EventRange, ProcessEvents } from "../views/replay/events.ts";
export type { SampleOptions, SampleRecord } from "../views/replay/samples.ts";
export { plot, type RowPlotOptions } from "../views/rows/plot.ts";
export { type ReadRowsOptions, readRows } from "../views/rows/read-rows.ts";
export { type DataCell, dataTable } from "../views/tables/data-table.ts";
export { format } from "../views/tables/format.ts";
export type { RecordOptions, ResultRecord } from "../views/tables/records.ts";
export type { Score, ScoreTable } from "../views/tables/score-table.ts";
export type { TableOptions } from "../views/tables/study-table.ts";
export type { TableColumn, TableFileOptions, TextTable } from "../views/tables/text-table.ts";
