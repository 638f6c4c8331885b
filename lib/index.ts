/**
 * Protolab: simulators and closed-form models of distributed-systems protocols, compared with intervals.
 *
 * The only door: everything public stands here, and every type that a public value has can be named from here.
 */

// Charts
export * from "./charts/attribution-figure.ts";
export { findBrowser, NO_BROWSER_HINT } from "./charts/browser.ts";
export * from "./charts/cdf-figure.ts";
export type { Chart } from "./charts/chart.ts";
export * from "./charts/comparison-figure.ts";
export { RICH_DISPLAY } from "./charts/display-symbols.ts";
export * from "./charts/dots-figure.ts";
export type { Drawing } from "./charts/drawing.ts";
export { type ExportJob, type ExportResult, exportFigures, type FigureFormat } from "./charts/export.ts";
export type { Figure } from "./charts/figure.ts";
export type { FigureText } from "./charts/figure-text.ts";
export * from "./charts/heatmap-figure.ts";
export { figureHtml, standaloneHtml } from "./charts/html.ts";
export type { FigureWidth } from "./charts/page-width.ts";
export type { SaveOptions } from "./charts/save-figure.ts";
export { type SeriesFigureInput, seriesFigure } from "./charts/series-figure.ts";
export type {
  EstimatePoint,
  KneeInput,
  ModelPoint,
  PanelInput,
  SeriesInput,
  TargetInput,
} from "./charts/series-input.ts";
export { type PanelOfMany, type SmallMultiplesInput, smallMultiples } from "./charts/small-multiples.ts";
export { type SpaceTimeDiagram, spaceTime } from "./charts/space-time.ts";
export type { SpaceTimeOptions } from "./charts/space-time-input.ts";
export { staticSvg } from "./charts/static-svg.ts";
export * from "./charts/tornado-figure.ts";
// Checkers
export { type Decision, type Disagreement, disagreement } from "./checkers/agreement.ts";
export { ANOMALIES, type Anomaly } from "./checkers/anomalies.ts";
export type { CalledOperation } from "./checkers/call-search.ts";
export {
  type Dependency,
  type Isolation,
  type IsolationOptions,
  type IsolationWitness,
  isolation,
} from "./checkers/isolation.ts";
export { ISOLATION_ANOMALIES, type IsolationAnomaly } from "./checkers/isolation-anomalies.ts";
export { type IsolationCounts, isolationAnomalies } from "./checkers/isolation-counts.ts";
export { describeIsolation } from "./checkers/isolation-witness.ts";
export {
  LinearizabilityMonitor,
  type MonitorResult,
  type MonitorViolation,
} from "./checkers/linearizability-monitor.ts";
export { type Linearizability, type LinearizableOptions, linearizable } from "./checkers/linearizable.ts";
export { linearizableCalls } from "./checkers/linearizable-calls.ts";
export {
  SessionMonitor,
  type SessionMonitorResult,
  type SessionViolation,
} from "./checkers/session-monitor.ts";
export {
  describeSession,
  SESSION_GUARANTEES,
  type SessionGuarantee,
  type SessionOptions,
  type SessionVerdict,
  sessionGuarantees,
} from "./checkers/sessions.ts";
export { type Staleness, StalenessMonitor } from "./checkers/staleness-monitor.ts";
export { describeWitness, type Witness } from "./checkers/witness.ts";

import { cellSignal, progressDisplay } from "./notebook/display.ts";
import { useProgressLines } from "./study/progress-line.ts";
import { useStopSignal } from "./study/stop-signal.ts";

// Studies do not know what a notebook is; whoever comes through this door sees their progress in either place.
useProgressLines(progressDisplay);
useStopSignal(cellSignal);

export {
  type CampaignOptions,
  type CampaignResult,
  campaign,
  campaignSystem,
  type FailureReport,
  reportWalk,
  runsFor95,
  type Tally,
} from "./campaign/campaign.ts";
export { type PlayedScript, playScript } from "./campaign/play-script.ts";
export { type CampaignRun, type CampaignTask, runCampaigns } from "./campaign/run-campaigns.ts";
// Core: quantities, errors, randomness, distributions, systems
export { AliasTable } from "./core/alias-table.ts";
export {
  type DataParameter,
  type DistributionParameter,
  drawFrom,
  type ListParameter,
  type TableParameter,
  type TextParameter,
} from "./core/data-settings.ts";
export * from "./core/distributions.ts";
export * from "./core/errors.ts";
export { EventQueue } from "./core/event-queue.ts";
export type * from "./core/fault-types.ts";
export { type FaultBuilders, fault, type NodesGiven, type TimesGiven } from "./core/faults.ts";
export * from "./core/features.ts";
export * from "./core/goodness-of-fit.ts";
export { harmonicNumber } from "./core/harmonic.ts";
export * from "./core/history-types.ts";
export * from "./core/key-popularity.ts";
export * from "./core/machines.ts";
export type { LanOptions, MatrixOptions, PortOptions } from "./core/networks.ts";
export * from "./core/parameters.ts";
export type { PriceSpec } from "./core/prices.ts";
export * from "./core/random.ts";
export type { CallInput, ServiceInput, ServicesInput, StepInput } from "./core/service-graph.ts";
export { SlidingLog } from "./core/sliding-log.ts";
export * from "./core/special.ts";
export * from "./core/system.ts";
export type * from "./core/trace.ts";
export * from "./core/units.ts";
export type { Warning, WarningKind } from "./core/warning.ts";
export * from "./core/workloads.ts";
// Evidence: published tables and the grid of policies
export { type PolicyGridOptions, policyGrid } from "./evidence/policies/policy-grid.ts";
export type {
  Grid as PolicyGrid,
  GridRow as PolicyGridRow,
  OrderRow as PolicyOrderRow,
} from "./evidence/policies/run-grid.ts";
export type { CaseVerdict, ReproducedCase } from "./evidence/published/case.ts";
export { type ReproduceOptions, reproducePublished } from "./evidence/published/reproduce.ts";
export { defineModel } from "./formula/model.ts";
export type {
  AnyModel,
  ChoiceInput,
  Derivative,
  InputGiven,
  InputTable,
  InputValue,
  Model,
  ModelAnswer,
  ModelDefinition,
  ModelFunction,
  ModelGiven,
  ModelInput,
  ModelInputs,
  ModelOutputs,
  ModelSymbol,
  ModelTable,
  NumberInput,
  Quantity as ModelQuantity,
  StructuredInput,
  StructuredSymbol,
  SymbolRow,
  TableGiven,
} from "./formula/model-types.ts";
export { type ArrivalOptions, arrivalInstants } from "./input/arrival-file.ts";
export {
  type LatencyOptions,
  type MeasuredLatency,
  measuredLatency,
} from "./input/latency-file.ts";
export { type FittedLaw, fittedLaws } from "./input/latency-fit.ts";
export { type PublishedTable, publishedNames, publishedTable } from "./input/published-table.ts";
export { type WorkloadBuilders, workload } from "./input/recorded-load.ts";
export { type NetworkBuilders, network, type RttMatrixOptions } from "./input/rtt-matrix.ts";
export {
  type ScalingOptions,
  scalingPoints,
} from "./input/scaling-file.ts";
// Models
export { optimalSplit } from "./models/balancing/static-split.ts";
export type { ElectionLaw } from "./models/consensus/election-law.ts";
export { type ElectionInputs, electionTimeLaw } from "./models/consensus/election-time-law.ts";
export { defineFlowModel, type FlowDefinition } from "./models/flow/flow-model.ts";
export {
  type Action,
  allBut,
  type Carried,
  type Flow,
  HEADER,
  OPERATION,
  type Quorum,
  sendAll,
} from "./models/flow/message-flow.ts";
export { modelNamed, models } from "./models/index.ts";
export {
  configureDetector,
  type DetectorConfiguration,
  type DetectorWanted,
} from "./models/membership/configure-detector.ts";
export { type AmdahlFit, fitAmdahl } from "./models/queueing/amdahl-fit.ts";
export { jacksonStations, type NetworkStation } from "./models/queueing/jackson.ts";
export { mm1MeanAt } from "./models/queueing/mm1-transient.ts";
export { approximateMva, type ClosedSolution, exactMva, exactMvaClasses } from "./models/queueing/mva.ts";
export { fitUsl, type UslFit, type UslInterval, type UslPoint } from "./models/queueing/usl-fit.ts";
export { type QuorumSystem, type QuorumsGiven, quorums } from "./models/replication/quorum-sets.ts";
export type { ReadMix } from "./models/replication/quorum-strategy.ts";
// Notebooks
export {
  displayBundle,
  displayFigure,
  inNotebook,
  type ProgressDisplay,
  progressDisplay,
} from "./notebook/display.ts";
export { installKernel, kernelSpec, uninstallKernel } from "./notebook/kernel-spec.ts";
export {
  isPlotlyFigure,
  type MimeBundle,
  type PlotlyFigure,
  type RichValue,
} from "./notebook/mime.ts";
export { displayModel, type ShownModel, symbolTable } from "./notebook/model-display.ts";
export { type NotebookRun, runNotebook } from "./notebook/notebook-run.ts";
export { type Provenance, provenance } from "./notebook/provenance.ts";
export { notebookReport, type ReportOptions } from "./notebook/report.ts";
// Simulation and protocols
export { type ProductGiven, products } from "./products/system.ts";
export { policies as balancingPolicies } from "./protocols/balancing/policies/index.ts";
export type { Policy, PolicyKind, View } from "./protocols/balancing/policies/policy.ts";
export { type Discipline, ServiceStation } from "./protocols/balancing/service-station.ts";
export * from "./protocols/builders.ts";
export {
  defineProtocol,
  type OwnSystemBuilder,
  type ProtocolDefinition,
} from "./protocols/define-protocol.ts";
export { protocolIndex, protocolNamed } from "./protocols/index.ts";
export { mutantIndex, mutantNamed } from "./protocols/mutants.ts";
export { Calls, Group as CallGroup } from "./protocols/parts/calls.ts";
export { type Certificate, Certificates, type Vote } from "./protocols/parts/certificates.ts";
export { type HolderDefinition, inGroups, withParts } from "./protocols/parts/own-parts.ts";
export type { Part as ProtocolPart, PartAnswer } from "./protocols/parts/part.ts";
export { type Holder, type Parts, partIn } from "./protocols/parts/with-parts.ts";
export { type ServicesOptions, services } from "./protocols/services/describe-services.ts";
export type * from "./protocols/settings.ts";
export {
  type BoundedLoads,
  type BoundedLoadsOptions,
  firstAccepting,
} from "./protocols/sharding/placement/bounded-loads.ts";
export { jumpBucket } from "./protocols/sharding/placement/jump.ts";
export { hashKey, type Key } from "./protocols/sharding/placement/key-hash.ts";
export type { Maglev, MaglevOptions } from "./protocols/sharding/placement/maglev.ts";
export type { Placement } from "./protocols/sharding/placement/placement.ts";
export type { KeyRange, RangeMap } from "./protocols/sharding/placement/ranges.ts";
export type { RendezvousOptions } from "./protocols/sharding/placement/rendezvous.ts";
export type { Ring, RingOptions } from "./protocols/sharding/placement/ring.ts";
export { placements } from "./protocols/sharding/placements.ts";
export { buildSystem, type Machines, type SystemBuilder, systemBuilder } from "./protocols/system.ts";
export { WorkerError } from "./runs/executor.ts";
export { closeWorkers } from "./runs/threads.ts";
export * from "./scenario/index.ts";
export { defineSemantics, semanticsIndex, semanticsOf } from "./semantics/index.ts";
export type { Asker, Call, CallRule, Plain, Semantics, SemanticsDefinition } from "./semantics/semantics.ts";
export { StateMachine } from "./semantics/state-machine.ts";
export type { Mutant, MutantClass } from "./simulation/mutant.ts";
export {
  type Counts,
  counted,
  type Moment,
  type OwnMeasure,
  observed,
  type TalliedMeasure,
  type Tally as EventTally,
  timeUntil,
} from "./simulation/own-measures.ts";
export {
  type AnyProtocol,
  type Context,
  erased,
  type HandlerContext,
  type MessageShape,
  type Operation,
  type Protocol,
  type SystemFacts,
} from "./simulation/protocol.ts";
export type { FaultMark, FaultSpan, LeaderSpan } from "./simulation/timed/faults/fault-log.ts";
export { drawSwarm, type SwarmOptions } from "./simulation/timed/faults/swarm.ts";
export type { HistoryChunk, HistoryRow, HistorySink, Outcome } from "./simulation/timed/history.ts";
export { type Audit, type RunResult, type SimulateOptions, simulateRun } from "./simulation/timed/run.ts";
export { type Attribution, PARTS, type Part } from "./simulation/timed/tracer.ts";
export { formatAction, parseAction, type WalkAction } from "./simulation/untimed/walk-action.ts";
// Statistics
export * from "./statistics/batch-means.ts";
export type { Series } from "./statistics/checks.ts";
export { rateInterval, shareInterval } from "./statistics/counted.ts";
export * from "./statistics/descriptive.ts";
export * from "./statistics/histogram.ts";
export {
  DEFAULT_LEVEL,
  type Interval,
  momentsInterval,
  type PairedInterval,
  pairedDifference,
  proportionInterval,
  relativeHalfWidth,
  replicationInterval,
  simultaneousLevel,
} from "./statistics/interval.ts";
export * from "./statistics/kolmogorov-smirnov.ts";
export * from "./statistics/moments.ts";
export { poissonRateInterval } from "./statistics/poisson-rate.ts";
export * from "./statistics/quantiles.ts";
export * from "./statistics/sequential.ts";
export * from "./statistics/verdict.ts";
export * from "./statistics/warm-up.ts";
export { claim } from "./study/claim.ts";
export * from "./study/day/simulate-day.ts";
export type { Bottleneck } from "./study/diagnosis/diagnose.ts";
export type { LoadState } from "./study/diagnosis/state.ts";
export { balancerTheory } from "./study/estimation/balancer-theory.ts";
export type {
  ComparableModel,
  CompareOptions,
  CompareSpec,
  Comparison,
  Prediction,
} from "./study/estimation/comparison.ts";
export type { Estimate, Estimates } from "./study/estimation/estimates.ts";
export {
  type MeasureName,
  type MeasureReference,
  quantileLabel,
  quantileOfLabel,
} from "./study/estimation/measures.ts";
// Studies
export type { JobOptions, JobProgress } from "./study/job-options.ts";
export type { RunOptions, RunSettings, WarmUp } from "./study/options.ts";
export type { DesignComparison } from "./study/paired/design-answer.ts";
export {
  compareDesigns,
  type DesignDifference,
  type DesignOptions,
  type SimulatedDesign,
} from "./study/paired/designs.ts";
export type { DifferenceOptions } from "./study/paired/session.ts";
export type { Axes, NumericPoint, PointShape, PointValue } from "./study/points.ts";
export {
  type PriceOptions,
  type RentedMachine,
  rentedMachine,
  rentedMachines,
  withPrices,
} from "./study/prices.ts";
export type { ProgressReport } from "./study/progress.ts";
export { type ProgressLine, useProgressLines } from "./study/progress-line.ts";
export type {
  AttributionPlotOptions,
  ComparisonChoice,
  ComparisonPlotOptions,
  ErrorMapOptions,
} from "./study/results/comparison-figures.ts";
export { faultText } from "./study/results/fault-words.ts";
export type { KneeRequest, KneeRow, ModelledKnee } from "./study/results/knee.ts";
export { bibtex } from "./study/results/references.ts";
export { PointResult, Replay, type ReplayOptions } from "./study/results/replay.ts";
export { type RunFacts, StudyResult } from "./study/results/result.ts";
export type { ExportedFiles, ExportOptions as StudyExportOptions } from "./study/results/result-export.ts";
export type { PlotOptions } from "./study/results/result-figures.ts";
export type { TableColumn, TextTable } from "./study/results/result-table.ts";
export type { RowAttribution, StudyRow } from "./study/results/row.ts";
export type { RowExportOptions } from "./study/results/row-export.ts";
export { TimeSample } from "./study/results/time-sample.ts";
export type { SensitivityAnswer, TornadoOptions } from "./study/sensitivity/answer.ts";
export type { ParameterEffect, RangeEnd } from "./study/sensitivity/effects.ts";
export type { UncertainRange } from "./study/sensitivity/ranges.ts";
export type { SensitivityOptions } from "./study/sensitivity/sensitivity.ts";
export type { SizingAnswer, SizingCost, SizingScenario, TriedCandidate } from "./study/sizing/answer.ts";
export type { Range } from "./study/sizing/candidates.ts";
export type { FormulaAnswer } from "./study/sizing/formula.ts";
export type { Targets } from "./study/sizing/requirements.ts";
export type { Price, SizingOptions } from "./study/sizing/smallest.ts";
export {
  type AvailabilityOptions,
  AvailabilityResult,
  type AvailabilityRow,
  availability,
  runAvailability,
} from "./study/special/availability.ts";
export {
  compareElections,
  type ElectionComparison,
  electionInputs,
} from "./study/special/election-models.ts";
export {
  type ElectionOptions,
  ElectionResult,
  type ElectionRow,
  elections,
  runElections,
} from "./study/special/elections.ts";
export {
  type PartitionMeasure,
  type PartitionOptions,
  PartitionResult,
  type PartitionRow,
  runPartitions,
} from "./study/special/partitions.ts";
export {
  type QueueGroup,
  type QueueOptions,
  type QueueResult,
  runQueues,
  simulateQueues,
} from "./study/special/queues.ts";
export {
  runStorage,
  type StorageGiven,
  type StorageOptions,
  type StorageResult,
  simulateStorage,
} from "./study/special/storage.ts";
export { Study, type StudyDefinition, study } from "./study/study.ts";
export { loadStudyFile, type StudyFile } from "./study/study-file.ts";
