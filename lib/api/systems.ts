/** Public API: describing a system, defining a protocol, and simulating one run. */

export {
  type DeterministicSpec,
  type Distribution,
  type DistributionInput,
  type DistributionSpec,
  deterministic,
  type EmpiricalSpec,
  type ErlangSpec,
  type ExponentialSpec,
  empirical,
  erlang,
  exponential,
  type HyperexponentialSpec,
  hyperexponential,
  type LognormalSpec,
  lognormal,
  type MixtureSpec,
  meanOf,
  mixture,
  type NormalTruncatedSpec,
  normalTruncated,
  type ParetoSpec,
  pareto,
  type ScaledSpec,
  type ShiftedSpec,
  scaled,
  shifted,
  toDistribution,
  type UniformSpec,
  uniform,
  type WeibullSpec,
  weibull,
} from "../core/distributions.ts";
export { DataError, DomainError, EventLimitError, LimitError, UsageError } from "../core/errors.ts";
export type {
  Access,
  CheckedOperation,
  CheckedTransaction,
  IsolationLevel,
  OperationColumns,
} from "../core/history-types.ts";
export { chiSquarePValue, kolmogorovDistance, kolmogorovPValue } from "../core/math/goodness-of-fit.ts";
export { harmonicNumber } from "../core/math/harmonic.ts";
export {
  normalCdf,
  normalDensity,
  normalQuantile,
  normalSurvival,
  studentCdf,
  studentQuantile,
} from "../core/math/special.ts";
export {
  hottestShare,
  type KeySampler,
  keySampler,
  type PopularityBuilders,
  type PopularitySpec,
  popularity,
} from "../core/random/key-popularity.ts";
export { RandomStream, type RandomStreams, randomStreams } from "../core/random/random.ts";
export type {
  AutoscalerInput,
  CallInput,
  ClientsInput,
  EndpointInput,
  HealthCheckInput,
  ServiceInput,
  ServicesInput,
  StepFields,
  StepInput,
  StoreInput,
} from "../core/services/description.ts";
export {
  type DataParameter,
  type DistributionParameter,
  drawFrom,
  type ListParameter,
  type TableParameter,
  type TextParameter,
} from "../core/settings/data-settings.ts";
export {
  type BooleanParameter,
  type ChoiceParameter,
  type GivenFor,
  lawOfSetting,
  type NumberParameter,
  type Parameter,
  type ParameterTable,
  type ValueOf,
  type ValuesOf,
  type VaryingParameter,
} from "../core/settings/parameters.ts";
export type {
  BandwidthFault,
  ClockFault,
  CommandFault,
  CrashFault,
  CutFault,
  DelayFault,
  DuplicationFault,
  FailingDiskFault,
  FaultLinks,
  FaultSpec,
  FaultTarget,
  FaultTimes,
  IsolationFault,
  LossFault,
  LyingFault,
  NodeDelayFault,
  PartitionFault,
  PauseFault,
  RandomTimes,
  ReorderingFault,
  ScheduledTimes,
  SlowDiskFault,
  SlowNodeFault,
} from "../core/spec/fault-types.ts";
export { type FaultBuilders, fault, type NodesGiven, type TimesGiven } from "../core/spec/faults.ts";
export { allFeaturesBut, type Feature, mayFillWindow } from "../core/spec/features.ts";
export { type CpuOptions, cpu, type DiskOptions, disk } from "../core/spec/machines.ts";
export type { LanOptions, MatrixOptions, PortOptions } from "../core/spec/networks.ts";
export type { PriceSpec } from "../core/spec/prices.ts";
export {
  type ArrivalSpec,
  type ClientSpec,
  type CpuSpec,
  type DiskSpec,
  type Grouping,
  majority,
  type NetworkSpec,
  type NodeId,
  type NodeMachine,
  type ReplaySpec,
  type RoleSpec,
  type ScheduleSpec,
  type SemanticsSpec,
  type StallSpec,
  type SystemSpec,
  type WorkloadSpec,
} from "../core/spec/system.ts";
export type { WorkloadOptions } from "../core/spec/workloads.ts";
export type { SpaceTime, TraceCut, TraceMark, TraceMessage, TraceSpan } from "../core/trace.ts";
export {
  type BandwidthInput,
  type BitsPerSecond,
  type Bytes,
  bytes,
  type Dimension,
  type Dimensionless,
  formatQuantity,
  Gbps,
  KiB,
  kB,
  linspace,
  logspace,
  MB,
  Mbps,
  MiB,
  ms,
  type OneWayDelay,
  type PerSecond,
  parseQuantity,
  perSecond,
  type Quantity,
  type RateInput,
  type RoundTripTime,
  type Seconds,
  type SizeInput,
  seconds,
  type TimeInput,
  us,
} from "../core/units.ts";
export type { Warning, WarningKind } from "../core/warning.ts";
export {
  type LatencyOptions,
  type MeasuredLatency,
  measuredLatency,
} from "../input/latency/file.ts";
export { type FittedLaw, fittedLaws } from "../input/latency/fit.ts";
export { type MeasuredStalls, measuredStalls } from "../input/latency/trace.ts";
export { type ArrivalOptions, arrivalInstants } from "../input/load/arrival-file.ts";
export { type WorkloadBuilders, workload } from "../input/load/recorded-load.ts";
export { type PublishedTable, publishedNames } from "../input/published-table.ts";
export { type NetworkBuilders, network, type RttMatrixOptions } from "../input/rtt/matrix.ts";
export {
  type ScalingOptions,
  scalingPoints,
} from "../input/scaling-file.ts";
export { type ProductGiven, products } from "../products/system.ts";
export { policies as balancingPolicies } from "../protocols/balancing/policies/index.ts";
export type { Policy, PolicyKind, View } from "../protocols/balancing/policies/policy.ts";
export { type Discipline, ServiceStation } from "../protocols/balancing/service-station.ts";
export {
  abd,
  atomicCommit,
  balancer,
  blockStore,
  calvin,
  causalMessages,
  chain,
  clockSync,
  commitWait,
  craq,
  crdt,
  dynamoStore,
  epaxos,
  failureDetector,
  fastPaxos,
  flexiblePaxos,
  gossip,
  hotstuff,
  jobScheduler,
  llmServing,
  lockService,
  log,
  mencius,
  monitoring,
  multiPaxos,
  multiRaft,
  mutex,
  mysticeti,
  narwhal,
  paxos,
  pbft,
  percolator,
  pigPaxos,
  primaryBackup,
  proofOfStake,
  proofOfWork,
  quorumStore,
  raft,
  redlock,
  rumourMongering,
  saga,
  sentinel,
  serviceNetwork,
  shardedStore,
  spanner,
  station,
  swim,
  tendermint,
  transactionStore,
  twoPhaseCommit,
  zab,
} from "../protocols/builders.ts";
export type { ClientContext, ClientHandlers } from "../protocols/client-handlers.ts";
export { estimateBytes } from "../protocols/complete-protocol.ts";
export {
  type ClientProtocolDefinition,
  defineProtocol,
  type OwnSystemBuilder,
  type ProtocolDefinition,
} from "../protocols/define-protocol.ts";
export { protocolIndex, protocolNamed } from "../protocols/index.ts";
export { mutantIndex, mutantNamed } from "../protocols/mutants.ts";
export { Calls, Group as CallGroup } from "../protocols/parts/calls.ts";
export { type Certificate, Certificates, type Vote } from "../protocols/parts/certificates.ts";
export { type HolderDefinition, inGroups, withParts } from "../protocols/parts/own-parts.ts";
export type { Part as ProtocolPart, PartReply } from "../protocols/parts/part.ts";
export { type Holder, type Parts, partIn } from "../protocols/parts/with-parts.ts";
export { type ServicesOptions, services } from "../protocols/services/describe-services.ts";
export type {
  AbdSettings,
  AtomicCommitSettings,
  BalancerSettings,
  BlockStoreSettings,
  CalvinSettings,
  CausalMessagesSettings,
  ChainSettings,
  ClockSyncSettings,
  CommitWaitSettings,
  CraqSettings,
  CrdtSettings,
  DynamoStoreSettings,
  EpaxosSettings,
  FailureDetectorSettings,
  FastPaxosSettings,
  FlexiblePaxosSettings,
  GossipSettings,
  HotstuffSettings,
  JobSchedulerSettings,
  LlmServingSettings,
  LockServiceSettings,
  LogSettings,
  MenciusSettings,
  MonitoringSettings,
  MultiPaxosSettings,
  MultiRaftSettings,
  MutexSettings,
  MysticetiSettings,
  NarwhalSettings,
  PaxosSettings,
  PbftSettings,
  PercolatorSettings,
  PigPaxosSettings,
  PrimaryBackupSettings,
  ProofOfStakeSettings,
  ProofOfWorkSettings,
  QuorumStoreSettings,
  RaftSettings,
  RedlockSettings,
  RumourMongeringSettings,
  SagaSettings,
  SentinelSettings,
  ServiceNetworkSettings,
  ShardedStoreSettings,
  SpannerSettings,
  StationSettings,
  SwimSettings,
  TendermintSettings,
  TransactionStoreSettings,
  TwoPhaseCommitSettings,
  ZabSettings,
} from "../protocols/settings.ts";
export {
  type BoundedLoads,
  type BoundedLoadsOptions,
  firstAccepting,
} from "../protocols/sharding/placement/bounded-loads.ts";
export { jumpBucket } from "../protocols/sharding/placement/jump.ts";
export { hashKey, type Key } from "../protocols/sharding/placement/key-hash.ts";
export type { Maglev, MaglevOptions } from "../protocols/sharding/placement/maglev.ts";
export type { Placement } from "../protocols/sharding/placement/placement.ts";
export type { KeyRange, RangeMap } from "../protocols/sharding/placement/ranges.ts";
export type { RendezvousOptions } from "../protocols/sharding/placement/rendezvous.ts";
export type { Ring, RingOptions } from "../protocols/sharding/placement/ring.ts";
export { placements } from "../protocols/sharding/placements.ts";
export type { Machines, SystemBuilder } from "../protocols/system.ts";
export {
  extendProtocol,
  type MessageOf,
  type ProtocolExtension,
} from "../protocols/variants/extend-protocol.ts";
export type { ExtensionPoints, QuorumRule } from "../protocols/variants/extension-points.ts";
export { WorkerError } from "../runs/executor.ts";
export { liftLimits } from "../runs/lift-limits.ts";
export { closeWorkers } from "../runs/threads.ts";
export { type SimSettings, type Simulation, simulation } from "../scenario/define-simulation.ts";
export { defineSemantics, semanticsIndex, semanticsOf } from "../semantics/index.ts";
export type { Asker, Call, CallRule, Plain, Semantics, SemanticsDefinition } from "../semantics/semantics.ts";
export { StateMachine } from "../semantics/state-machine.ts";
export {
  type Counts,
  counted,
  type Moment,
  type OwnMeasure,
  observed,
  type TalliedMeasure,
  type Tally as EventTally,
  timeUntil,
} from "../simulation/custom-metrics.ts";
export type { Mutant, MutantClass } from "../simulation/mutant.ts";
export { nearestNodes } from "../simulation/nearest-nodes.ts";
export type { Channel, Resource, Signal, Stock, Task } from "../simulation/processes/handles.ts";
export type { Sim } from "../simulation/processes/sim.ts";
export type { Process } from "../simulation/processes/waits.ts";
export type {
  AnyProtocol,
  Context as HandlerContext,
  MessageShape,
  Operation,
  Protocol,
  SystemFacts,
} from "../simulation/protocol.ts";
export type { FaultMark, FaultSpan, LeaderSpan } from "../simulation/timed/faults/fault-log.ts";
export { drawSwarm, type SwarmOptions } from "../simulation/timed/faults/swarm.ts";
export type { HistoryChunk, HistoryRow, HistorySink, Outcome } from "../simulation/timed/history.ts";
export { type Audit, type RunResult, type SimulateOptions, simulateRun } from "../simulation/timed/run.ts";
export { type Attribution, PARTS, type Part } from "../simulation/timed/tracer.ts";
export type { WalkAction } from "../simulation/untimed/walk-action.ts";
