/**
 * Common capacity-planning and design questions, each with its relevant models and protocols, best first.
 *
 * Catalog searches check these questions first, and the manual shows them as a table. Models and protocols
 * that are not listed here can still be found by their own descriptions.
 */

/** A common question, worded as a practitioner would put it. */
export interface Question {
  readonly asks: string;
  /** Space-separated keywords and synonyms that should also match this question. */
  readonly words: string;
  readonly models: readonly string[];
  readonly protocols: readonly string[];
}

export const QUESTIONS: readonly Question[] = [
  {
    asks: "How many servers does a workload need?",
    words:
      "machines instances workers hosts pods nodes cores replicas capacity planning sizing size scale scaling provisioning autoscaling load headroom",
    models: ["centralQueue", "mmc", "allenCunneen", "erlangBServers", "usl"],
    protocols: ["balancer", "station"],
  },
  {
    asks: "Which load-balancing policy is best?",
    words:
      "balancer dispatcher router proxy spread distribute split traffic requests policy servers backends random round robin least connections loaded shortest queue power of two choices nginx envoy haproxy",
    models: [
      "centralQueue",
      "randomSplit",
      "ekM1",
      "supermarket",
      "joinShortestQueue",
      "joinIdleQueue",
      "staticSplit",
      "ballsInBins",
      "dChoicesFluid",
    ],
    protocols: ["balancer", "sharded-store"],
  },
  {
    asks: "How long do requests wait in a queue?",
    words:
      "waiting time response latency delay utilisation busy load service queueing theory server worker pool jobs",
    models: ["mm1", "mmc", "mg1", "allenCunneen", "md1", "kingman", "little", "jackson", "layeredServices"],
    protocols: ["station", "balancer"],
  },
  {
    asks: "What is the tail latency?",
    words: "slow slowest requests p50 p90 p95 p99 p999 percentile quantile median response time long",
    models: ["mg1Quantiles", "mmc", "mg1GammaQuantile", "fanOutLatency", "hedgedLatency", "hedgedQueue"],
    protocols: ["station", "balancer"],
  },
  {
    asks: "How long do parallel calls take?",
    words:
      "fan-out fanout scatter gather fork join microservices services chain hedging hedged requests slowest",
    models: ["fanOutLatency", "fanOutSlow", "forkJoin", "hedgedLatency", "hedgedQueue", "jackson"],
    protocols: ["balancer", "station"],
  },
  {
    asks: "How many pods do my microservices need?",
    words:
      "deployment kubernetes k8s pods replicas microservices traces opentelemetry otlp jaeger zipkin tempo availability zone cpu limit hpa autoscaler",
    models: ["layeredServices"],
    protocols: ["services"],
  },
  {
    asks: "When do retries make an overload worse?",
    words: "retry storm timeout backoff back-off circuit breaker metastable failure outage overloaded budget",
    models: ["retryThreshold", "retryAmplification", "retryRecovery", "restartHerd", "retransmission"],
    protocols: ["balancer", "services"],
  },
  {
    asks: "How many requests are rejected under overload?",
    words:
      "reject rejected refuse refused drop dropped shed shedding admission control bounded queue limit rate limiting throttling connection pool loss overload",
    models: ["mmck", "mm1k", "erlangB", "erlangBCapacity", "erlangBServers"],
    protocols: ["station", "balancer"],
  },
  {
    asks: "Which requests should go first?",
    words: "priority priorities classes important urgent scheduling order short jobs processor sharing",
    models: ["mg1Priority", "mg1Preemptive", "mg1Ps"],
    protocols: ["station"],
  },
  {
    asks: "How many users can a system serve?",
    words:
      "clients customers closed loop think time concurrency connections threads load test throughput bottleneck",
    models: ["closedMva", "closedLoop", "closedBounds", "closedClasses", "closedSchweitzer", "little"],
    protocols: ["station", "balancer"],
  },
  {
    asks: "How far does a system scale?",
    words:
      "scalability scaling scale out faster more machines speedup speed-up contention coherency throughput nodes cores benchmark",
    models: ["usl", "amdahl", "leaderScaling", "closedBounds"],
    protocols: ["station", "multi-raft"],
  },
  {
    asks: "How long does a replicated write take?",
    words:
      "commit latency response time consensus replication log quorum majority database etcd zookeeper raft paxos fsync disk",
    models: [
      "leaderCommitLatency",
      "rttPlusFsync",
      "quorumLatency",
      "batchedCommitLatency",
      "zabCommitLatency",
      "leaderlessCommitLatency",
      "primaryBackupLatency",
      "chainCommitLatency",
      "craqCommitLatency",
      "abdCommitLatency",
      "dynamoLatency",
      "quorumStoreLatency",
      "crdtLatency",
      "sentinelLatency",
      "multiRaftLatency",
      "routedCommitLatency",
      "naturalBatchLatency",
      "fastPath",
    ],
    protocols: ["raft", "multi-paxos", "zab", "epaxos", "primary-backup", "chain"],
  },
  {
    asks: "In which region should the leader be?",
    words:
      "regions geo geographic wan distance place placement data centre center multi-region cross-region clients",
    models: [
      "wanCommit",
      "quorumLatencyUnequal",
      "leaderCommitLatency",
      "menciusWanCommit",
      "epaxosWanCommit",
    ],
    protocols: ["raft", "epaxos", "mencius", "spanner"],
  },
  {
    asks: "How many writes per second can a replicated group sustain?",
    words: "throughput capacity maximum highest rate bottleneck leader load messages replication consensus",
    models: [
      "leaderServiceTime",
      "paxosLeader",
      "messagesPerOperation",
      "leaderScaling",
      "multiRaftThroughput",
      "chainThroughput",
      "relay",
      "compartmentalized",
      "multiLeader",
      "dissectingLoad",
    ],
    protocols: ["raft", "multi-raft", "pig-paxos", "chain", "craq"],
  },
  {
    asks: "How long does a failover take?",
    words: "leader election crash outage recovery unavailable switch over takeover timeout primary standby",
    models: ["failover", "electionTime", "primaryFailover", "splitVote", "splitVoteVariable"],
    protocols: ["raft", "primary-backup", "zab", "multi-paxos"],
  },
  {
    asks: "How available is a replicated service?",
    words:
      "availability uptime downtime nines sla slo reliability replicas redundancy partition how many replicas",
    models: [
      "clusterAvailability",
      "quorumAvailability",
      "quorumSystemAvailability",
      "partitionUnavailability",
      "flexiblePaxos",
      "failover",
    ],
    protocols: ["raft", "primary-backup", "quorum-store"],
  },
  {
    asks: "How many replicas does data need to be durable?",
    words:
      "data loss durability copies replication factor backup erasure coding disks disk failure storage nodes lost mttdl",
    models: [
      "timeToDataLoss",
      "independentLoss",
      "copysetLoss",
      "copysetCount",
      "simultaneousFailures",
      "recoveryTime",
    ],
    protocols: ["quorum-store", "dynamo-store", "chain"],
  },
  {
    asks: "How stale can a read be?",
    words:
      "old staleness reads consistency consistent eventual quorum quorums cassandra dynamo read write replicas conflicts merge offline cap",
    models: [
      "quorumStaleness",
      "kStaleness",
      "partitionStaleness",
      "consistencyPrice",
      "antiEntropyRepair",
      "quorumLoad",
    ],
    protocols: ["quorum-store", "dynamo-store", "crdt", "abd", "primary-backup"],
  },
  {
    asks: "How evenly are keys spread over shards?",
    words:
      "sharding partitioning partitions partition consistent hashing hash ring hot key hotspot rebalancing resharding re-sharding add servers database",
    models: [
      "keyShares",
      "hotShard",
      "boundedLoad",
      "keysMoved",
      "ringHeirs",
      "resharding",
      "scanFanOut",
      "multiRaftThroughput",
      "ballsInBins",
    ],
    protocols: ["sharded-store", "multi-raft", "dynamo-store"],
  },
  {
    asks: "How large must a cache be?",
    words: "caching size hit rate ratio misses lru memory hot keys popular zipf redis memcached",
    models: ["lruHitShare", "smallCache", "hotShard"],
    protocols: ["sharded-store"],
  },
  {
    asks: "How quickly is a failed node detected?",
    words:
      "failure detection detector noticed heartbeat heartbeats health check checks timeout crash dead membership consul",
    models: ["failureDetectorQuality", "swimDetection", "swimDissemination"],
    protocols: ["failure-detector", "swim"],
  },
  {
    asks: "How fast does an update spread through a cluster?",
    words: "gossip rumour news epidemic broadcast dissemination membership service discovery configuration",
    models: ["rumourSpread", "rumourRounds", "rumourResidue", "swimDissemination"],
    protocols: ["gossip", "rumour-mongering", "swim"],
  },
  {
    asks: "How do acks=all and linger affect latency, and how fast does consumer lag drain?",
    words:
      "kafka log producer consumer partition acks linger batch in-sync replica isr lag rebalance backlog queue cost",
    models: ["logCommitLatency", "consumerCatchUp"],
    protocols: ["log"],
  },
  {
    asks: "What does a distributed transaction cost?",
    words:
      "two-phase three-phase commit 2pc 3pc atomic blocking coordinator microservices saga compensation latency",
    models: [
      "atomicCommitLatency",
      "twoPhaseCommitLatency",
      "commitCosts",
      "commitRounds",
      "commitBlocking",
      "saga",
      "deterministicOrder",
      "commitWait",
    ],
    protocols: [
      "atomic-commit",
      "two-phase-commit",
      "percolator",
      "spanner",
      "calvin",
      "saga",
      "transaction-store",
    ],
  },
  {
    asks: "How often do transactions wait or abort?",
    words:
      "locks locking deadlock deadlocks contention conflict conflicts optimistic concurrency isolation database restart",
    models: [
      "twoPhaseLocking",
      "twoPhaseLockingClosed",
      "optimisticControl",
      "optimisticControlClosed",
      "lockHoldTime",
      "replicationConflicts",
      "keyConflict",
    ],
    protocols: ["transaction-store", "percolator", "spanner"],
  },
  {
    asks: "How long does a distributed lock take, and when is it lost?",
    words: "locks lease leases mutex mutual exclusion fencing token redis expiry ttl cron",
    models: ["leaseTimes", "outageGrace", "mutualExclusion"],
    protocols: ["lock-service", "redlock", "mutex"],
  },
  {
    asks: "How accurate are the clocks?",
    words:
      "clock time synchronisation synchronised exact skew drift ntp truetime timestamps time stamps logical order",
    models: ["clockUncertainty", "clockSkewLimit", "commitWait", "hybridClock"],
    protocols: ["clock-sync", "commit-wait", "causal-messages"],
  },
  {
    asks: "How long does it take to restart or to drain a backlog?",
    words: "checkpoint checkpoints catch up catching snapshot restore recovery rebuild batch jobs backup",
    models: ["checkpointInterval", "catchUp", "recoveryTime", "drainTime", "mm1Transient"],
    protocols: ["raft", "station"],
  },
  {
    asks: "How long does it take to send something to many nodes?",
    words: "broadcast multicast copies bandwidth network port fan-out tree distribute file",
    models: ["nicBound", "cpuBound", "quorumBound", "parallelSends", "treeFanOut", "relay"],
    protocols: ["gossip", "pig-paxos"],
  },
  {
    asks: "What does Byzantine fault tolerance cost?",
    words:
      "byzantine bft lie lying malicious traitor nodes pbft hotstuff tendermint cometbft validator validators signature signatures leader rotation view round",
    models: [
      "byzantineCosts",
      "blockBandwidth",
      "lostViews",
      "rotatingLeaders",
      "certifiedRounds",
      "pbftCommitLatency",
      "hotstuffLatency",
      "tendermintLatency",
      "narwhalLatency",
      "mysticetiLatency",
    ],
    protocols: ["pbft", "hotstuff", "tendermint"],
  },
  {
    asks: "How many confirmations does a payment need?",
    words:
      "blockchain bitcoin ethereum proof of work block blocks double spend spending fork forks reorg reorganisation orphan stale finality final attack attacker selfish mining miner interval",
    models: ["confirmationsNeeded", "doubleSpend", "chainForks", "selfishMining", "stakeFinality"],
    protocols: ["proof-of-work", "proof-of-stake"],
  },
];
