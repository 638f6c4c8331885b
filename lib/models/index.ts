/** The registry of analytical models. To add a model, write its file and list it here. */

import { unknownName } from "../core/errors.ts";
import type { AnyModel } from "../formula/model.ts";
import { blockPipeline } from "./applications/block-pipeline.ts";
import { blockRecovery } from "./applications/block-recovery.ts";
import { consumerCatchUp } from "./applications/consumer-catch-up.ts";
import { freeSlots } from "./applications/free-slots.ts";
import { jobTime } from "./applications/job-time.ts";
import { logCommitLatency } from "./applications/log-commit-latency.ts";
import { stageTime } from "./applications/stage-time.ts";
import { balancedLatency } from "./balancing/balanced-latency.ts";
import { ballsInBins } from "./balancing/balls-in-bins.ts";
import { dChoicesFluid } from "./balancing/d-choices-fluid.ts";
import { fanOutLatency, fanOutSlow } from "./balancing/fan-out.ts";
import { hedgedLatency } from "./balancing/hedged-latency.ts";
import { hedgedQueue } from "./balancing/hedged-queue.ts";
import { joinIdleQueue } from "./balancing/join-idle-queue.ts";
import { joinShortestQueue } from "./balancing/join-shortest-queue.ts";
import { retryAmplification } from "./balancing/retry-amplification.ts";
import { retryRecovery } from "./balancing/retry-recovery.ts";
import { retryThreshold } from "./balancing/retry-threshold.ts";
import { staticSplit } from "./balancing/static-split.ts";
import { supermarket } from "./balancing/supermarket.ts";
import { clockSkewLimit } from "./clocks/clock-skew-limit.ts";
import { clockUncertainty } from "./clocks/clock-uncertainty.ts";
import { commitWait } from "./clocks/commit-wait.ts";
import { hybridClock } from "./clocks/hybrid-clock.ts";
import { slowestSender } from "./clocks/slowest-sender.ts";
import { batchedCommitLatency } from "./consensus/batched-commit-latency.ts";
import { closedLoop } from "./consensus/closed-loop.ts";
import { clusterAvailability } from "./consensus/cluster-availability.ts";
import { compartmentalized } from "./consensus/compartmentalized.ts";
import { catchUp } from "./consensus/elections/catch-up.ts";
import { duellingProposers } from "./consensus/elections/duelling-proposers.ts";
import { electionTime } from "./consensus/elections/election-time.ts";
import { failover } from "./consensus/elections/failover.ts";
import { splitVote } from "./consensus/elections/split-vote.ts";
import { splitVoteVariable } from "./consensus/elections/split-vote-variable.ts";
import { fastPath } from "./consensus/fast-path.ts";
import { fastPaxosCommitLatency } from "./consensus/fast-paxos-commit-latency.ts";
import { flexiblePaxos } from "./consensus/flexible-paxos.ts";
import { keyConflict } from "./consensus/key-conflict.ts";
import { leaderCommitLatency } from "./consensus/leader-commit-latency.ts";
import { leaderScaling } from "./consensus/leader-scaling.ts";
import { leaderServiceTime } from "./consensus/leader-service-time.ts";
import { leaderlessCommitLatency } from "./consensus/leaderless-commit-latency.ts";
import { dissectingLoad } from "./consensus/load-formula.ts";
import { menciusCommitLatency } from "./consensus/mencius-commit-latency.ts";
import { messagesPerOperation } from "./consensus/messages-per-operation.ts";
import { multiLeader } from "./consensus/multi-leader.ts";
import { pigPaxosCommitLatency } from "./consensus/pig-paxos-commit-latency.ts";
import { paxosLeader } from "./consensus/published-paxos.ts";
import { paxosDecisionLatency } from "./consensus/quorums/paxos-decision-latency.ts";
import { quorumAvailability } from "./consensus/quorums/quorum-availability.ts";
import {
  quorumLatency,
  quorumLatencyExponential,
  quorumLatencyUnequal,
} from "./consensus/quorums/quorum-latency.ts";
import { relay } from "./consensus/relay.ts";
import { retransmission } from "./consensus/retransmission.ts";
import { naturalBatchLatency } from "./consensus/routes/natural-batch-latency.ts";
import { multiRaftLatency, routedCommitLatency } from "./consensus/routes/routed-commit-latency.ts";
import { rttPlusFsync } from "./consensus/rtt-plus-fsync.ts";
import { epaxosWanCommit } from "./consensus/wan/epaxos-wan-commit.ts";
import { menciusWanCommit } from "./consensus/wan/mencius-wan-commit.ts";
import { wanCommit } from "./consensus/wan/wan-commit.ts";
import { zabCommitLatency } from "./consensus/zab-commit-latency.ts";
import { hotstuffLatency, tendermintLatency } from "./ledger/block-latency.ts";
import { blockBandwidth, byzantineCosts } from "./ledger/byzantine-costs.ts";
import { certifiedRounds } from "./ledger/certified-rounds.ts";
import { chainForks } from "./ledger/chain-forks.ts";
import { mysticetiLatency, narwhalLatency } from "./ledger/dag-latency.ts";
import { confirmationsNeeded, doubleSpend } from "./ledger/double-spend.ts";
import { pbftCommitLatency } from "./ledger/pbft-commit-latency.ts";
import { lostViews, rotatingLeaders } from "./ledger/rotating-leaders.ts";
import { selfishMining } from "./ledger/selfish-mining.ts";
import { stakeFinality } from "./ledger/stake-finality.ts";
import { leaseTimes } from "./locks/lease-times.ts";
import { lockLatency } from "./locks/lock-latency.ts";
import { mutualExclusion } from "./locks/mutual-exclusion.ts";
import { outageGrace } from "./locks/outage-grace.ts";
import { failureDetectorQuality } from "./membership/failure-detector-quality.ts";
import { rumorLifetime } from "./membership/rumor-lifetime.ts";
import { rumourResidue } from "./membership/rumour-residue.ts";
import { rumourRounds } from "./membership/rumour-rounds.ts";
import { rumourSpread } from "./membership/rumour-spread.ts";
import { swimDetection, swimMistakes } from "./membership/swim-detection.ts";
import { swimDissemination } from "./membership/swim-dissemination.ts";
import { allenCunneen } from "./queueing/allen-cunneen.ts";
import { closedBounds } from "./queueing/closed-bounds.ts";
import { closedClasses } from "./queueing/closed-classes.ts";
import { closedMva, closedSchweitzer } from "./queueing/closed-network.ts";
import { dM1, ekM1 } from "./queueing/ek-m1.ts";
import { erlangB } from "./queueing/erlang-b.ts";
import { erlangBCapacity, erlangBServers } from "./queueing/erlang-b-planning.ts";
import { forkJoin } from "./queueing/fork-join.ts";
import { kingman, kraemerLangenbachBelz, marchal } from "./queueing/gg1.ts";
import { giM1 } from "./queueing/gi-m1.ts";
import { jackson } from "./queueing/jackson.ts";
import { md1 } from "./queueing/md1.ts";
import { mg1 } from "./queueing/mg1.ts";
import { mg1Preemptive, mg1Priority } from "./queueing/mg1-priority.ts";
import { mg1Ps } from "./queueing/mg1-ps.ts";
import { mg1GammaQuantile, mg1Quantiles } from "./queueing/mg1-quantiles.ts";
import { mmInf } from "./queueing/mm-inf.ts";
import { mm1 } from "./queueing/mm1.ts";
import { mm1Transient } from "./queueing/mm1-transient.ts";
import { mmc } from "./queueing/mmc.ts";
import { mm1k, mmck } from "./queueing/mmck.ts";
import { amdahl, little, usl } from "./queueing/scalability.ts";
import { stationLatency } from "./queueing/station-latency.ts";
import { stationTail } from "./queueing/station-tail.ts";
import { abdCommitLatency } from "./replication/abd-commit-latency.ts";
import { antiEntropyRepair } from "./replication/anti-entropy-repair.ts";
import { chainCommitLatency, craqCommitLatency } from "./replication/chain-commit-latency.ts";
import { chainThroughput } from "./replication/chain-throughput.ts";
import { checkpointInterval } from "./replication/checkpoint-interval.ts";
import { consistencyPrice } from "./replication/consistency-price.ts";
import { copysetCount, copysetLoss } from "./replication/copysets.ts";
import { kStaleness } from "./replication/k-staleness.ts";
import { crdtLatency, sentinelLatency } from "./replication/local-write-latency.ts";
import { partitionStaleness } from "./replication/partition-staleness.ts";
import { partitionUnavailability } from "./replication/partition-unavailability.ts";
import { primaryBackupLatency } from "./replication/primary-backup-latency.ts";
import { primaryFailover } from "./replication/primary-failover.ts";
import { quorumLoad } from "./replication/quorum-load.ts";
import { quorumStaleness } from "./replication/quorum-staleness.ts";
import { dynamoLatency, quorumStoreLatency } from "./replication/quorum-store-latency.ts";
import { quorumSystemAvailability } from "./replication/quorum-system-availability.ts";
import { recoveryTime } from "./replication/recovery-time.ts";
import { independentLoss, simultaneousFailures } from "./replication/simultaneous-failures.ts";
import { timeToDataLoss } from "./replication/time-to-data-loss.ts";
import { alertDelay } from "./services/alert-delay.ts";
import { batchedAnswers } from "./services/continuous-batching.ts";
import { layeredServices } from "./services/layered-services.ts";
import { restartHerd } from "./services/restart-herd.ts";
import { rolloutLimit } from "./services/rollout-limit.ts";
import { scalingDelay } from "./services/scaling-delay.ts";
import { boundedLoad } from "./sharding/bounded-load.ts";
import { hotShard } from "./sharding/hot-shard.ts";
import { keyShares } from "./sharding/key-shares.ts";
import { keysMoved } from "./sharding/keys-moved.ts";
import { lruHitShare } from "./sharding/lru-hit-share.ts";
import { multiRaftThroughput } from "./sharding/multi-raft-throughput.ts";
import { resharding } from "./sharding/resharding.ts";
import { ringHeirs } from "./sharding/ring-heirs.ts";
import { scanFanOut } from "./sharding/scan-fan-out.ts";
import { shardedLatency } from "./sharding/sharded-latency.ts";
import { smallCache } from "./sharding/small-cache.ts";
import { cpuBound, nicBound, parallelSends, treeFanOut } from "./textbook/delay-readings.ts";
import { centralQueue, drainTime, randomSplit } from "./textbook/load-readings.ts";
import { quorumBound } from "./textbook/quorum-bound.ts";
import { textbookDelay } from "./textbook/textbook-delay.ts";
import { textbookLoad } from "./textbook/textbook-load.ts";
import { atomicCommitLatency } from "./transactions/atomic-commit-latency.ts";
import { commitBlocking } from "./transactions/commit-blocking.ts";
import { commitCosts } from "./transactions/commit-costs.ts";
import { commitRounds } from "./transactions/commit-rounds.ts";
import { deterministicOrder } from "./transactions/deterministic-order.ts";
import { lockHoldTime } from "./transactions/lock-hold-time.ts";
import { optimisticControl, optimisticControlClosed } from "./transactions/optimistic-control.ts";
import { replicationConflicts } from "./transactions/replication-conflicts.ts";
import { saga } from "./transactions/saga.ts";
import { transactionLatency } from "./transactions/transaction-latency.ts";
import { twoPhaseCommitFlow } from "./transactions/two-phase-commit-flow.ts";
import { twoPhaseCommitLatency } from "./transactions/two-phase-commit-latency.ts";
import { twoPhaseLocking, twoPhaseLockingClosed } from "./transactions/two-phase-locking.ts";

/** All analytical models, keyed by ID. */
export const models = {
  mm1,
  mmc,
  md1,
  mg1,
  mg1Ps,
  kingman,
  marchal,
  kraemerLangenbachBelz,
  allenCunneen,
  stationLatency,
  stationTail,
  mmck,
  mm1k,
  mmInf,
  erlangB,
  erlangBCapacity,
  erlangBServers,
  mg1Priority,
  mg1Preemptive,
  giM1,
  ekM1,
  dM1,
  forkJoin,
  jackson,
  layeredServices,
  alertDelay,
  restartHerd,
  scalingDelay,
  rolloutLimit,
  stageTime,
  jobTime,
  freeSlots,
  batchedAnswers,
  blockRecovery,
  blockPipeline,
  logCommitLatency,
  consumerCatchUp,
  closedBounds,
  closedMva,
  closedSchweitzer,
  closedClasses,
  little,
  amdahl,
  usl,
  mg1Quantiles,
  mg1GammaQuantile,
  mm1Transient,
  leaderCommitLatency,
  leaderlessCommitLatency,
  zabCommitLatency,
  paxosDecisionLatency,
  pigPaxosCommitLatency,
  fastPaxosCommitLatency,
  menciusCommitLatency,
  menciusWanCommit,
  epaxosWanCommit,
  batchedCommitLatency,
  leaderServiceTime,
  rttPlusFsync,
  paxosLeader,
  leaderScaling,
  closedLoop,
  quorumLatency,
  quorumLatencyExponential,
  quorumLatencyUnequal,
  wanCommit,
  splitVote,
  splitVoteVariable,
  electionTime,
  failover,
  quorumAvailability,
  clusterAvailability,
  duellingProposers,
  keyConflict,
  fastPath,
  flexiblePaxos,
  multiLeader,
  relay,
  compartmentalized,
  catchUp,
  retransmission,
  dissectingLoad,
  messagesPerOperation,
  textbookDelay,
  nicBound,
  cpuBound,
  quorumBound,
  parallelSends,
  treeFanOut,
  textbookLoad,
  drainTime,
  randomSplit,
  centralQueue,
  balancedLatency,
  ballsInBins,
  dChoicesFluid,
  supermarket,
  joinShortestQueue,
  joinIdleQueue,
  staticSplit,
  fanOutSlow,
  fanOutLatency,
  hedgedLatency,
  hedgedQueue,
  retryAmplification,
  retryRecovery,
  retryThreshold,
  keyShares,
  keysMoved,
  ringHeirs,
  boundedLoad,
  hotShard,
  shardedLatency,
  scanFanOut,
  smallCache,
  lruHitShare,
  resharding,
  multiRaftThroughput,
  quorumStaleness,
  kStaleness,
  abdCommitLatency,
  dynamoLatency,
  quorumStoreLatency,
  crdtLatency,
  sentinelLatency,
  multiRaftLatency,
  routedCommitLatency,
  naturalBatchLatency,
  primaryBackupLatency,
  primaryFailover,
  quorumLoad,
  quorumSystemAvailability,
  timeToDataLoss,
  recoveryTime,
  simultaneousFailures,
  independentLoss,
  copysetCount,
  copysetLoss,
  checkpointInterval,
  partitionUnavailability,
  partitionStaleness,
  antiEntropyRepair,
  consistencyPrice,
  chainCommitLatency,
  craqCommitLatency,
  chainThroughput,
  twoPhaseCommitLatency,
  twoPhaseCommitFlow,
  commitCosts,
  mutualExclusion,
  lockLatency,
  leaseTimes,
  outageGrace,
  atomicCommitLatency,
  commitBlocking,
  commitRounds,
  lockHoldTime,
  twoPhaseLocking,
  twoPhaseLockingClosed,
  optimisticControl,
  optimisticControlClosed,
  deterministicOrder,
  transactionLatency,
  replicationConflicts,
  saga,
  rumourSpread,
  rumourRounds,
  rumourResidue,
  rumorLifetime,
  failureDetectorQuality,
  clockUncertainty,
  clockSkewLimit,
  commitWait,
  hybridClock,
  slowestSender,
  swimDetection,
  swimMistakes,
  swimDissemination,
  blockBandwidth,
  byzantineCosts,
  chainForks,
  stakeFinality,
  lostViews,
  pbftCommitLatency,
  hotstuffLatency,
  tendermintLatency,
  narwhalLatency,
  mysticetiLatency,
  rotatingLeaders,
  certifiedRounds,
  doubleSpend,
  confirmationsNeeded,
  selfishMining,
} as const;

/** The same models as an ordered map, without their specific input and output types. */
export const modelIndex: ReadonlyMap<string, AnyModel> = new Map(
  Object.values(models).map((model) => [model.id, model as unknown as AnyModel]),
);

/**
 * Returns the model with the given ID.
 *
 * @throws UsageError if the ID is unknown; the message lists the known IDs and suggests the closest
 * @example
 * modelNamed("mm1").title; // => "M/M/1 queue"
 */
export function modelNamed(id: string): AnyModel {
  const found = modelIndex.get(id);
  if (found === undefined) throw unknownName("models", "model", id, [...modelIndex.keys()]);
  return found;
}
