/**
 * The settings that the digests in calibrations of versions 0.3.0 and 0.4.0 cover. These files do not list them.
 * The table describes those releases, so it never changes.
 */

/** The settings of each shipped protocol in version 0.4.0. */
const SETTINGS: Readonly<Record<string, string>> = {
  raft: "quorum members initialLeader headerBytes batchMax batchDelay batchAt pipeline thrifty commitMessages syncCommit heartbeatInterval electionTimeoutMin electionTimeoutMax tick preVote checkQuorum reads clockDriftBound sessions forwarding durableReplies snapshotAfter unsafe",
  "multi-paxos":
    "quorum members initialLeader headerBytes batchMax batchDelay batchAt pipeline thrifty commitMessages syncCommit heartbeatInterval electionTimeoutMin electionTimeoutMax checkQuorum alpha keep answerWhen",
  "flexible-paxos":
    "quorum members initialLeader headerBytes batchMax batchDelay batchAt pipeline thrifty commitMessages syncCommit heartbeatInterval electionTimeoutMin electionTimeoutMax checkQuorum alpha keep answerWhen prepareQuorum unsafe",
  "fast-paxos":
    "quorum fastQuorum initialLeader headerBytes batchMax batchDelay heartbeatInterval electionTimeoutMin electionTimeoutMax unsafe",
  paxos: "quorum prepareQuorum headerBytes retryDelay backOff",
  epaxos:
    "preset headerBytes batchMax batchDelay fastQuorum fastVotes thrifty execution visitTime commitMessages syncCommit answerWhen patience",
  zab: "quorum initialLeader headerBytes batchMax batchDelay batchAt commitMessages syncCommit heartbeatInterval electionTimeoutMin electionTimeoutMax electionWait reads",
  mencius:
    "quorum headerBytes batchMax batchDelay commitMessages syncCommit answerWhen skipDelay suspectAfter revokeAhead writeFirst execution",
  "pig-paxos":
    "quorum members initialLeader headerBytes batchMax batchDelay batchAt pipeline commitMessages syncCommit heartbeatInterval electionTimeoutMin electionTimeoutMax checkQuorum alpha keep answerWhen groups relaySlack relayTimeout",
  hotstuff: "chain viewTimeout blockInterval blockLimit spread batchDelay noDelay signTime verifyTime",
  pbft: "viewTimeout batchLimit inFlight checkpointEvery signTime verifyTime",
  tendermint:
    "proposeTimeout voteTimeout timeoutStep commitWait gossipInterval resendDelay blockLimit checkTime signTime verifyTime",
  narwhal:
    "rule batchSize batchDelay headerSize headerDelay proposesAgain depth resendDelay noDelay signTime verifyTime certificateTime",
  mysticeti: "leaders leaderTimeout roundDelay blockLimit depth resendDelay signTime verifyTime",
  station: "discipline servers places serviceTime serviceScv readTime onward headerBytes",
  balancer:
    "policy servers dispatchers serviceTime serviceScv workers fastServers fastSpeed weights backups choices replacement information reportInterval countOwn decay plannedRate controlInterval fanOut hedgeDelay tied cancel tryTimeout retries retryBudget backoff backoffJitter abort connectTimeout reconnects redispatch nextServer nextServerTries serverLimit queueTimeout queueLimit inFlightLimit ejectAfter ejectFor maxFails failTimeout checkInterval checkFall checkRise slowStart coldTime coldFactor autoscaler scaleInterval scaleTarget scaleTolerance scaleWindow metricAge scaleDelay scaleFrom headerBytes",
  services: "services balancing checkInterval headerBytes",
  "llm-serving":
    "servers routing prompt answer requests prefixes prefixTokens questions prefixCaching mostRunning stepTokens memory stepBase stepRequest stepContext promptToken gpus stepOverhead layers hiddenSize allReduceLatency allReduceBandwidth headerBytes",
  monitoring:
    "scrapeInterval scrapeTimeout evaluationInterval hold resendDelay managers oneGroup groupWait groupInterval repeatInterval peerWait betweenProblems problemLength falseReadings headerBytes",
  "block-store":
    "blocks blockBytes packetBytes copies rebuiltFrom racks heartbeat deadAfter nodeStreams nodeOrders streams streamRate diskRate clientRate clientNodes patience copyTimeout headerBytes",
  log: "brokers zones partitions replicas acks minInSync lagLimit batchSize linger inFlight requestBytes recordsPerRequest consumers pollRecords fetchBytes work commitInterval rebalance heartbeatInterval consumerHeartbeat brokerSession consumerSession resend headerBytes",
  "job-scheduler":
    "stages slots startUp launch slowTasks slowWorkers slowFactor secondAttempts doneShare slowerThan lookEvery heartbeat deadAfter headerBytes",
  "sharded-store":
    "placement servers routers startServers keySpace slots valueBytes serviceTime serviceScv scanTime chunkBytes copyWindow copyRate moves planInterval imbalance askRetry copyRetry frontKeys frontCache frontTime headerBytes",
  "multi-raft":
    "groups replicas log patience heartbeatInterval electionTimeoutMin electionTimeoutMax headerBytes batchMax batchDelay",
  "quorum-store": "replicas read write readRepair antiEntropy headerBytes",
  "dynamo-store":
    "replicas read write sloppy conflicts coordinator patience handoff readRepair antiEntropy headerBytes",
  crdt: "counter set gossip deltas headerBytes",
  abd: "replicas writeBack patience headerBytes",
  "primary-backup":
    "mode acks backups candidates ackFrom backupTimeout backupSync failover reads initialLeader heartbeatInterval quorum failoverTimeout detector margin sampleWindow threshold minDeviation clockDriftBound headerBytes batchMax batchDelay batchAt",
  sentinel: "servers downAfter quorum failoverTimeout minReplicas maxLag syncWrites reads headerBytes",
  chain:
    "servers replicas chains queryTime updateTime applyTime volumeBytes heartbeatInterval lease clockDriftBound headerBytes batchMax batchDelay batchAt",
  craq: "servers replicas chains queryTime updateTime applyTime volumeBytes heartbeatInterval lease clockDriftBound headerBytes batchMax batchDelay batchAt",
  "two-phase-commit":
    "coordinator participants replicas log noVotes patience heartbeatInterval electionTimeoutMin electionTimeoutMax headerBytes",
  "atomic-commit":
    "variant coordinator participants toleratedFaults colocated noVotes readOnly cooperative patience headerBytes",
  "transaction-store":
    "concurrency isolation deadlocks lockTimeout servers restartDelay transactionTimeout patience headerBytes",
  percolator: "isolation prewrites servers lockLife restartDelay transactionTimeout patience headerBytes",
  calvin: "epoch servers patience headerBytes",
  spanner:
    "groups servers replicas log leaderLease wait writeLocks pollInterval maxDrift leastDelay restartDelay transactionTimeout patience heartbeatInterval electionTimeoutMin electionTimeoutMax headerBytes",
  saga: "services stepTime compensationTime failureShare patience headerBytes",
  mutex: "algorithm hold branches patience headerBytes",
  "lock-service":
    "fencing replicas log lease lockDelay wakes drift hold writeDelay patience heartbeatInterval electionTimeoutMin electionTimeoutMax headerBytes",
  redlock: "fencing masters ttl clockDrift askTimeout retryDelay hold writeDelay patience headerBytes",
  gossip: "mode fanout round aligned headerBytes",
  "rumour-mongering": "mode interest removal feedback round headerBytes",
  "failure-detector":
    "detector margin sampleWindow threshold minDeviation heartbeatInterval detectionTimeout headerBytes",
  "clock-sync": "method servers pollInterval maxDrift leastDelay headerBytes",
  "commit-wait":
    "groups replicas log wait pollInterval maxDrift leastDelay heartbeatInterval electionTimeoutMin electionTimeoutMax headerBytes",
  "causal-messages": "clock messageRate messages skew tick headerBytes",
  swim: "period pingTimeout indirectProbes probing suspicionMultiplier suspicionMaxMultiplier confirmations localHealthMax buddySystem retransmitMultiplier piggyback gossipInterval gossipNodes headerBytes",
  "proof-of-work":
    "interval blockBytes checkTime rule miners links minerLinks betweenMiners confirmations attack attackerShare tieSwitch giveUp",
  "proof-of-stake": "slotTime slotsPerEpoch offline blockBytes voteBytes",
};

/** The settings that version 0.4.0 added. */
const ADDED: Readonly<Record<string, readonly string[]>> = { raft: ["durableReplies"] };

/** Returns the names of a protocol's settings in each of the two releases, or nothing if they did not ship it. */
export function releasedSettings(protocol: string): (readonly string[])[] {
  if (!Object.hasOwn(SETTINGS, protocol)) return [];
  const names = SETTINGS[protocol].split(" ");
  return [names, names.filter((name) => !ADDED[protocol]?.includes(name))];
}
