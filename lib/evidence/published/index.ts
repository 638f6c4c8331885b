/**
 * The registry of reproductions, each of which compares Protolab with one published table. To add a
 * reproduction, write its file and list the reproduction here.
 */
import { unknownName } from "../../core/errors.ts";
import { autoscalerDelays } from "./autoscaler-delays.ts";
import { ballsBinsFluid } from "./balls-bins-fluid.ts";
import { bitcoinStaleInterval, bitcoinStaleMiners } from "./bitcoin-stale.ts";
import { gfsPipelineBandwidth, gfsRecovery, hdfsYahoo } from "./block-stores.ts";
import type { Reproduction } from "./case.ts";
import {
  forkRateDecker,
  nakamotoConfirmations,
  nakamotoDoubleSpend,
  selfishMiningRevenue,
} from "./chain-formulas.ts";
import { chordLoad } from "./chord-load.ts";
import { commitCosts } from "./commit-costs.ts";
import { compartmentalizedPaxos } from "./compartmentalized-paxos.ts";
import { copysetsHdfsRecovery, copysetsLoad, copysetsProbability } from "./copysets.ts";
import { craqThroughput } from "./craq-throughput.ts";
import { demersAntiEntropyCin } from "./demers-anti-entropy-cin.ts";
import { demersRumourMongering } from "./demers-rumour-mongering.ts";
import { dissectingLoadFormula } from "./dissecting-load-formula.ts";
import { percolatorOverhead, spanner2pcScaling } from "./distributed-commits.ts";
import { checkpointYoungDaly, raidMttdl } from "./durability.ts";
import { dynamoDivergence } from "./dynamo-divergence.ts";
import { dynamodbOutage2015 } from "./dynamodb-outage-2015.ts";
import { edgeInversion } from "./edge-inversion.ts";
import { epaxosWanRtts } from "./epaxos-wan-rtts.ts";
import { chenTouegExample, phiAccrualExperiment } from "./failure-detectors.ts";
import { bftHotstuffRuns, bftWanHotstuff } from "./hotstuff.ts";
import { sparrowZeroWait } from "./job-slots.ts";
import { jumpHashUniformity } from "./jump-hash-uniformity.ts";
import { kafkaBatching } from "./kafka-batching.ts";
import { kafkaLinkedinThroughput, kafkaRecordSize } from "./kafka-throughput.ts";
import { leaderNicBound } from "./leader-nic-bound.ts";
import { lifeguardFalsePositives, lifeguardLatency } from "./lifeguard.ts";
import { llmRateLadder } from "./llm-rate-ladder.ts";
import { llmVllmRequests } from "./llm-vllm-requests.ts";
import { loadBalancersMeasured } from "./load-balancers-measured.ts";
import { grayDangersScaling, graySingleNodeSim } from "./lock-conflicts.ts";
import { logcabinThroughput } from "./logcabin-throughput.ts";
import { maglevImbalance } from "./maglev-imbalance.ts";
import { mapreduceBackup, mapreducePhases } from "./mapreduce.ts";
import { mesosRampup } from "./mesos-rampup.ts";
import { mutexCosts } from "./mutex-costs.ts";
import { bftWanMysticeti } from "./mysticeti.ts";
import { bftWanNarwhal, bftWanWorkers } from "./narwhal.ts";
import { paxosLanMaxThroughput } from "./paxos-lan-max-throughput.ts";
import { pbftMicrobenchmark } from "./pbft.ts";
import { pbsKStaleness, pbsTVisibility } from "./pbs.ts";
import { pbsTVisibilityWan } from "./pbs-wan.ts";
import { postgresMeasured } from "./postgres-measured.ts";
import { prometheusAlertDelay, prometheusMeasured } from "./prometheus.ts";
import { queueErlangBCapacity } from "./queue-erlang-b-capacity.ts";
import { queueErlangC } from "./queue-erlang-c.ts";
import { queueForkjoinNelsonTantawi } from "./queue-forkjoin-nelson-tantawi.ts";
import { queueMg1Pk } from "./queue-mg1-pk.ts";
import { queueMmcPublished } from "./queue-mmc-published.ts";
import { quorumAvailability } from "./quorum-availability.ts";
import { quorumLoadNaorWool } from "./quorum-load-naor-wool.ts";
import { raftLanElectionRandomness, raftLanElectionScale } from "./raft-lan-elections.ts";
import { raftSplitVote } from "./raft-split-vote.ts";
import { raftTcpMeasured } from "./raft-tcp-measured.ts";
import { readWriteQuorums } from "./read-write-quorums.ts";
import { redisFailoverMeasured } from "./redis-failover-measured.ts";
import { replicatedWritesMeasured } from "./replicated-writes-measured.ts";
import { retriesMeasured } from "./retries-measured.ts";
import { retryMetastability } from "./retry-metastability.ts";
import { rrVsRandom } from "./rr-vs-random.ts";
import { seedFormulaWellposed } from "./seed-formula-wellposed.ts";
import { serverFailureMeasured } from "./server-failure-measured.ts";
import { spannerMicrobench, spannerTruetime } from "./spanner-clocks.ts";
import { supermarketMitzenmacher } from "./supermarket-mitzenmacher.ts";
import { tailAtScaleFanout } from "./tail-at-scale-fanout.ts";
import { tailTiedRequests } from "./tail-tied-requests.ts";
import { tendermintSaturation } from "./tendermint.ts";
import { trafficMeasured } from "./traffic-measured.ts";
import { uslFits } from "./usl-fits.ts";
import { zabLatency } from "./zab-latency.ts";
import { zipfHotKeys } from "./zipf-hot-keys.ts";
import { zookeeperCreate } from "./zookeeper-create.ts";
import { zookeeperFailoverMeasured } from "./zookeeper-failover-measured.ts";
import { zookeeperThroughput } from "./zookeeper-throughput.ts";

/** All reproductions, in the order in which they run. */
export const REPRODUCTIONS: readonly Reproduction[] = [
  queueErlangC,
  queueErlangBCapacity,
  queueMmcPublished,
  queueMg1Pk,
  queueForkjoinNelsonTantawi,
  uslFits,
  rrVsRandom,
  ballsBinsFluid,
  supermarketMitzenmacher,
  tailAtScaleFanout,
  tailTiedRequests,
  retryMetastability,
  dynamodbOutage2015,
  autoscalerDelays,
  prometheusAlertDelay,
  prometheusMeasured,
  mapreducePhases,
  mapreduceBackup,
  mesosRampup,
  sparrowZeroWait,
  llmVllmRequests,
  llmRateLadder,
  loadBalancersMeasured,
  retriesMeasured,
  serverFailureMeasured,
  postgresMeasured,
  replicatedWritesMeasured,
  trafficMeasured,
  raftTcpMeasured,
  redisFailoverMeasured,
  zookeeperFailoverMeasured,
  edgeInversion,
  jumpHashUniformity,
  maglevImbalance,
  chordLoad,
  zipfHotKeys,
  kafkaBatching,
  kafkaLinkedinThroughput,
  kafkaRecordSize,
  quorumAvailability,
  quorumLoadNaorWool,
  readWriteQuorums,
  pbsKStaleness,
  pbsTVisibility,
  pbsTVisibilityWan,
  dynamoDivergence,
  raidMttdl,
  copysetsProbability,
  copysetsLoad,
  copysetsHdfsRecovery,
  gfsRecovery,
  gfsPipelineBandwidth,
  hdfsYahoo,
  checkpointYoungDaly,
  seedFormulaWellposed,
  dissectingLoadFormula,
  mutexCosts,
  commitCosts,
  craqThroughput,
  compartmentalizedPaxos,
  leaderNicBound,
  paxosLanMaxThroughput,
  chenTouegExample,
  phiAccrualExperiment,
  lifeguardFalsePositives,
  lifeguardLatency,
  demersAntiEntropyCin,
  demersRumourMongering,
  raftSplitVote,
  raftLanElectionRandomness,
  raftLanElectionScale,
  bftWanHotstuff,
  bftHotstuffRuns,
  bftWanNarwhal,
  bftWanWorkers,
  bftWanMysticeti,
  pbftMicrobenchmark,
  tendermintSaturation,
  epaxosWanRtts,
  zabLatency,
  zookeeperThroughput,
  zookeeperCreate,
  logcabinThroughput,
  spannerTruetime,
  spannerMicrobench,
  spanner2pcScaling,
  percolatorOverhead,
  grayDangersScaling,
  graySingleNodeSim,
  nakamotoDoubleSpend,
  nakamotoConfirmations,
  forkRateDecker,
  selfishMiningRevenue,
  bitcoinStaleInterval,
  bitcoinStaleMiners,
];

/** Returns the reproductions of the named tables, or all of them if `tables` is empty. */
export function reproductionsOf(tables: readonly string[]): readonly Reproduction[] {
  const known = REPRODUCTIONS.map(({ table }) => table);
  for (const table of tables)
    if (!known.includes(table)) throw unknownName("reproduce", "table", table, known);
  return tables.length === 0 ? REPRODUCTIONS : REPRODUCTIONS.filter(({ table }) => tables.includes(table));
}
