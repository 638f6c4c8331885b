/** Public API: analytical models and statistics. */
export { defineModel } from "../formula/model.ts";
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
} from "../formula/model-types.ts";
export { optimalSplit } from "../models/balancing/static-split.ts";
export type { ElectionLaw } from "../models/consensus/elections/election-duration.ts";
export {
  type ElectionInputs,
  electionTimeLaw,
} from "../models/consensus/elections/election-time-distribution.ts";
export { defineFlowModel, type FlowDefinition } from "../models/flow/flow-model.ts";
export {
  type Action,
  allBut,
  type Carried,
  type Flow,
  HEADER,
  OPERATION,
  type Quorum,
  sendAll,
} from "../models/flow/message-flow.ts";
export { modelNamed, models } from "../models/index.ts";
export {
  configureDetector,
  type DetectorConfiguration,
  type DetectorWanted,
} from "../models/membership/configure-detector.ts";
export { type AmdahlFit, fitAmdahl } from "../models/queueing/amdahl-fit.ts";
export { jacksonStations, type NetworkStation } from "../models/queueing/jackson.ts";
export { mm1MeanAt } from "../models/queueing/mm1-transient.ts";
export { approximateMva, type ClosedSolution, exactMva, exactMvaClasses } from "../models/queueing/mva.ts";
export { fitUsl, type UslFit, type UslInterval, type UslPoint } from "../models/queueing/usl-fit.ts";
export { type QuorumSystem, type QuorumsGiven, quorums } from "../models/replication/quorum-sets.ts";
export type { ReadMix } from "../models/replication/quorum-strategy.ts";
export { type ServiceCapacity, serviceCapacity } from "../models/services/service-capacity.ts";
export { type BatchInterval, BatchMeans, batchMeans } from "../statistics/batch-means.ts";
export type { Series } from "../statistics/checks.ts";
export { rateInterval, shareInterval } from "../statistics/counted.ts";
export {
  fitLine,
  type Line,
  sampleCorrelation,
  sampleMean,
  sampleStandardDeviation,
  sampleVariance,
} from "../statistics/descriptive.ts";
export { type HistogramBucket, type HistogramData, LatencyHistogram } from "../statistics/histogram.ts";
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
} from "../statistics/interval.ts";
export {
  type KolmogorovSmirnov,
  kolmogorovSmirnov,
  kolmogorovSmirnovTwo,
} from "../statistics/kolmogorov-smirnov.ts";
export { Moments, type MomentsData } from "../statistics/moments.ts";
export { poissonRateInterval } from "../statistics/poisson-rate.ts";
export {
  type QuantileDefinition,
  type QuantileInterval,
  quantileInterval,
  sampleQuantile,
  sectionedQuantile,
} from "../statistics/quantiles.ts";
export type { PrecisionDecision, PrecisionPlan, PrecisionTarget } from "../statistics/sequential.ts";
export { relativeError, type Tolerance, type Verdict, verdict } from "../statistics/verdict.ts";
export { type MserResult, mser, mser5, type WarmUpRule } from "../statistics/warm-up.ts";
