/** Public API: scenarios, studies, and their results. */

export type { Calibration } from "../core/spec/calibration.ts";
export { type DerivedScope, derivedInputs } from "../derive/derived-inputs.ts";
export { type PolicyGridOptions, policyGrid } from "../evidence/policies/policy-grid.ts";
export type {
  Grid as PolicyGrid,
  GridRow as PolicyGridRow,
  OrderRow as PolicyOrderRow,
} from "../evidence/policies/run-grid.ts";
export type { CaseVerdict, ReproducedCase } from "../evidence/published/case.ts";
export { type ReproduceOptions, reproducePublished } from "../evidence/published/reproduce.ts";
export { type PlottableTable, publishedTable } from "../evidence/published/table-plot.ts";
export type { DeploymentFacts, ServiceFacts } from "../input/traces/facts.ts";
export type { TracedCall } from "../input/traces/read-traces.ts";
export { claim } from "../notebook/claim.ts";
export type { MetricSuffixes, SharedSettings, SystemSettings } from "../protocols/settings/names.ts";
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
export { balancerTheory } from "../study/comparison/balancer-theory.ts";
export type {
  ComparableModel,
  CompareOptions,
  CompareSpec,
  Comparison,
  Prediction,
} from "../study/comparison/comparison.ts";
export {
  type PriceOptions,
  type RentedMachine,
  rentedMachine,
  rentedMachines,
  withPrices,
} from "../study/costs/prices.ts";
export type { CrossoverOptions } from "../study/crossover/crossover.ts";
export type { Crossing, CrossoverResult, CrossoverRow } from "../study/crossover/crossover-result.ts";
export {
  type DayAnswer,
  type DayMeasure,
  type DayOptions,
  type DayPartAnswer,
  simulateDay,
} from "../study/day/simulate-day.ts";
export type { Derivation, PathDiagramOptions } from "../study/derive/derivation.ts";
export { formulaTable } from "../study/derive/formula-table.ts";
export type { PerRequest, PerRequestRow } from "../study/derive/per-request.ts";
export type { DeriveOptions } from "../study/derive-study.ts";
export type { Bottleneck } from "../study/diagnosis/diagnose.ts";
export type { LoadState } from "../study/diagnosis/state.ts";
export {
  compareDesigns,
  type DesignDifference,
  type DesignOptions,
  type SimulatedDesign,
} from "../study/difference/designs.ts";
export type { DesignComparison } from "../study/difference/result.ts";
export type { DifferenceOptions } from "../study/difference/session.ts";
export type { Estimate, Estimates } from "../study/estimation/estimates.ts";
export {
  type AvailabilityOptions,
  AvailabilityResult,
  type AvailabilityRow,
  availability,
  runAvailability,
} from "../study/experiments/availability.ts";
export {
  compareElections,
  type ElectionComparison,
  electionInputs,
} from "../study/experiments/election-models.ts";
export {
  type ElectionOptions,
  ElectionResult,
  type ElectionRow,
  elections,
  runElections,
} from "../study/experiments/elections.ts";
export {
  type PartitionMeasure,
  type PartitionOptions,
  PartitionResult,
  type PartitionRow,
  runPartitions,
} from "../study/experiments/partitions.ts";
export {
  type QueueGroup,
  type QueueOptions,
  type QueueResult,
  runQueues,
  simulateQueues,
} from "../study/experiments/queues.ts";
export {
  runStorage,
  type StorageGiven,
  type StorageOptions,
  type StorageResult,
  simulateStorage,
} from "../study/experiments/storage.ts";
export type { Calibrations } from "../study/export/calibration-file.ts";
export { bibtex } from "../study/export/references.ts";
export type { ExportedFiles, ExportOptions as StudyExportOptions } from "../study/export/result-export.ts";
export type { RowExportOptions } from "../study/export/row-export.ts";
export type { MetricName } from "../study/metrics/metrics.ts";
export { type MeasureName, type MeasureReference, quantileOfLabel } from "../study/metrics/metrics.ts";
export { type Overlay, type OverlayEntry, type OverlayOptions, overlay } from "../study/overlay.ts";
export type { PlacementResult, PlacementRow } from "../study/place/placement.ts";
export type { PlaceOptions } from "../study/place-study.ts";
export type { IdlePart } from "../study/planning/idle-machines.ts";
export type { JobOptions, JobProgress, ProgressReport } from "../study/planning/job-options.ts";
export type { RunOptions, RunSettings, WarmUp } from "../study/planning/options.ts";
export type { Axes, NumericPoint, PointShape, PointValue } from "../study/planning/points.ts";
export type { AttributionPlotOptions, BreakdownPlotOptions } from "../study/plots/breakdown-plot.ts";
export type {
  ComparisonChoice,
  ComparisonPlotOptions,
  ErrorMapOptions,
} from "../study/plots/comparison-figures.ts";
export { type ModelSweep, type ModelSweepRow, sweepModel } from "../study/plots/model-sweep.ts";
export type { CdfPlotOptions } from "../study/plots/replayed-plots.ts";
export type { LatencyThroughputOptions, TailPlotOptions } from "../study/plots/standard-plots.ts";
export type { PlotOptions, SweepPlotOptions } from "../study/plots/sweep-options.ts";
export type { TimelinePlotOptions } from "../study/plots/timeline-plot.ts";
export type { Result } from "../study/presentation/common.ts";
export type { StudyPresets, StudyQuestion } from "../study/presets.ts";
export type { ProgressLine } from "../study/progress/progress-line.ts";
export { type RepeatOptions, repeat } from "../study/repeat/repeat.ts";
export type { RepeatRecord, RepeatUnit } from "../study/repeat/repeat-record.ts";
export type { RepeatResult, RepeatRow, RepeatSelection } from "../study/repeat/repeat-result.ts";
export type { EventOptions, EventRange, ProcessEvents } from "../study/replay/events.ts";
export type { SampleOptions, SampleRecord } from "../study/replay/samples.ts";
export type { Breakdown, BreakdownPart } from "../study/results/breakdowns.ts";
export type { Measurement, MeasurementOptions } from "../study/results/measurements.ts";
export type { RunFacts } from "../study/results/result-data.ts";
export type { RowAttribution, StudyRow } from "../study/results/row.ts";
export { TimeSample } from "../study/results/time-sample.ts";
export { plot, type RowPlotOptions } from "../study/rows/plot.ts";
export { type ReadRowsOptions, readRows } from "../study/rows/read-rows.ts";
export type { ScenarioDefinition, ScenarioStudy, SettingAxes, SweptPoint } from "../study/scenario-study.ts";
export type { ParameterEffect, RangeEnd } from "../study/sensitivity/effects.ts";
export type { UncertainRange } from "../study/sensitivity/ranges.ts";
export type { SensitivityAnswer, TornadoOptions } from "../study/sensitivity/result.ts";
export type { SensitivityOptions } from "../study/sensitivity/sensitivity.ts";
export type { Range } from "../study/sizing/candidates.ts";
export type { FormulaAnswer } from "../study/sizing/formula.ts";
export type { Targets } from "../study/sizing/requirements.ts";
export type { SizingAnswer, SizingCost, SizingScenario, TriedCandidate } from "../study/sizing/result.ts";
export type { Price, SizingOptions } from "../study/sizing/smallest.ts";
export { type LoadOptions, loadResult } from "../study/stored-result.ts";
export { Study, type StudyDefinition, study } from "../study/study.ts";
export { StudyResult } from "../study/study-result.ts";
export type { KneeRequest, KneeRow, ModelledKnee } from "../study/sweep/capacity.ts";
export type { Explanation, RequestChoice } from "../study/sweep/explanation.ts";
export { type ExplainOptions, PointResult, Replay, type ReplayOptions } from "../study/sweep/replay.ts";
export { type DataCell, dataTable } from "../study/tables/data-table.ts";
export { format } from "../study/tables/format.ts";
export type { RecordOptions, ResultRecord } from "../study/tables/records.ts";
export type { Score, ScoreTable } from "../study/tables/score-table.ts";
export type { TableOptions } from "../study/tables/study-table.ts";
export type { TableColumn, TableFileOptions, TextTable } from "../study/tables/text-table.ts";
export type { Agreement, ValidityRow } from "../study/where-it-holds/agreement.ts";
export type { SearchRange, SearchRanges } from "../study/where-it-holds/axis.ts";
export type { GapOptions } from "../study/where-it-holds/gap.ts";
export type { GapResult, GapRow } from "../study/where-it-holds/gap-result.ts";
export type { ValidityOptions } from "../study/where-it-holds/holds.ts";
export type { ValidityBoundary, ValidityResult } from "../study/where-it-holds/holds-result.ts";
export type { MissedComponent } from "../study/where-it-holds/missed-component.ts";
