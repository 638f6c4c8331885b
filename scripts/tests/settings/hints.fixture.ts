/** Per-system hints and exemptions for the tests that vary every setting. */

type Table<Value> = Readonly<Record<string, Value | undefined>>;

/**
 * The node count and simulated seconds that a system needs to fail and recover. The default is 5 nodes and 2
 * s.
 */
export const SCALES: Table<
  readonly [nodes: number, seconds: number, set?: Readonly<Record<string, string>>]
> = {
  paxos: [5, 600],
  hotstuff: [4, 2],
  pbft: [4, 2],
  tendermint: [4, 12],
  narwhal: [4, 4],
  mysticeti: [4, 2],
  services: [4, 2],
  "llm-serving": [3, 8],
  monitoring: [5, 40000],
  "block-store": [7, 3000, { blocks: "5" }],
  log: [6, 30],
  "job-scheduler": [5, 4],
  sentinel: [6, 120],
  saga: [3, 4],
  "lock-service": [5, 8],
  redlock: [6, 8],
  gossip: [12, 20],
  "rumour-mongering": [12, 20],
  "failure-detector": [3, 40],
  "clock-sync": [5, 200],
  "causal-messages": [3, 1],
  swim: [8, 40],
  "proof-of-work": [12, 60000],
  "proof-of-stake": [8, 1600],
  etcd: [3, 8],
  zookeeper: [3, 40],
  haproxy: [4, 40],
  kafka: [6, 30],
  vllm: [3, 8],
};

const BATCHES = { batchDelay: "batchMax=4" };
const LEADER_BATCHES = { ...BATCHES, batchAt: "batchMax=4; batchDelay=5 ms; clients=every node" };
const CONCURRENT = "clients=every node; keys=20; rtt=20 ms; rate=500 1/s";
const DETECTOR = {
  margin: "detector=nfd-e",
  sampleWindow: "detector=nfd-e",
  threshold: "detector=phi-accrual",
  minDeviation: "detector=phi-accrual",
};
const LATE_NODE = "depth=4; depth=10; isolation node=3 at=0.2s lasts=1.5s way=out";
const TWO_FAILOVERS = "crash node=leader at=10s lasts=10s every=25s";
const SERVED = "serviceTime=1 ms";
const RETRIES = "tryTimeout=2 ms; retries=2";
const CHECKS = "checkInterval=50 ms; tryTimeout=20 ms";
const SILENT = "crash node=1 at=0.2s lasts=0.5s";
const KILLED = `${SILENT} killed=true`;
const DOWN = "crash node=1 at=4s lasts=10s";
const SCALING = "scaleInterval=0.1 s; serviceTime=40 ms";
const KUBERNETES = `${SCALING}; autoscaler=kubernetes`;
const MOVE = "command node=0 command=resize argument=2 at=0.2s";
const STORE = "clients=every node; rate=0.01 1/s; payload=5 MB; readShare=0.5; keys=8; timeout=500 s";
const SLOW_CLIENT = "hold=0.1 s; keys=1; lease=0.3 s; writeDelay=0.4 s";

/**
 * The conditions under which a setting has an effect: other settings, faults, and values to try, separated by
 * semicolons. Most settings need no entry, because their values and scenarios are generated.
 */
export const HINTS: Table<Table<string>> = {
  raft: {
    ...LEADER_BATCHES,
    clockDriftBound: "reads=lease; clockDriftBound=0.9",
    durableReplies: "fsync=exponential(mean=5 ms)",
    sessions: "retry=2 ms; keys=1; rtt=3 ms; rate=1000 1/s",
  },
  "multi-paxos": LEADER_BATCHES,
  "flexible-paxos": LEADER_BATCHES,
  "pig-paxos": LEADER_BATCHES,
  "fast-paxos": BATCHES,
  epaxos: { ...BATCHES, execution: CONCURRENT },
  mencius: { ...BATCHES, execution: CONCURRENT },
  zab: LEADER_BATCHES,
  chain: { ...LEADER_BATCHES, batchMax: "batchDelay=5 ms" },
  craq: LEADER_BATCHES,
  "multi-raft": BATCHES,
  tendermint: {
    resendDelay: "resendDelay=1 s; loss probability=0.15",
    timeoutStep:
      "nodes=7; proposeTimeout=0.5 s; commitWait=0.1 s; crash node=1 at=0.1s; crash node=2 at=0.1s",
  },
  narwhal: { depth: LATE_NODE },
  mysticeti: { depth: LATE_NODE },
  station: {
    discipline: SERVED,
    servers: SERVED,
    places: SERVED,
    serviceScv: SERVED,
    readTime: SERVED,
    onward: SERVED,
    headerBytes: `${SERVED}; onward=0.5`,
  },
  balancer: {
    fastServers: "fastSpeed=2; fastServers=1; fastServers=2",
    fastSpeed: "fastServers=1; fastSpeed=2; fastSpeed=3",
    reportInterval: "information=reported",
    countOwn: "information=reported; reportInterval=0.1 s",
    decay: "policy=peak-ewma; decay=1 ms",
    plannedRate: "policy=static-split; fastServers=1; fastSpeed=4; plannedRate=50 1/s; plannedRate=3000 1/s",
    controlInterval: "policy=controller; controlInterval=10 ms",
    cancel: "hedgeDelay=1 ms",
    retries: "tryTimeout=2 ms",
    retryBudget: `${RETRIES}; retryBudget=0.01`,
    backoff: RETRIES,
    backoffJitter: `${RETRIES}; backoff=5 ms`,
    abort: "tryTimeout=2 ms",
    reconnects: "crash node=1 at=0.2s lasts=0.5s killed=true",
    redispatch: "reconnects=2; crash node=1 at=0.2s lasts=0.5s killed=true",
    weights: "weights=[3,1]",
    connectTimeout: `connectTimeout=20 ms; ${SILENT}`,
    nextServer: KILLED,
    nextServerTries: `nextServer=always; nextServerTries=1; ${KILLED}`,
    serverLimit: "serviceTime=1.8 ms; serverLimit=1",
    queueTimeout: "serviceTime=1.8 ms; serverLimit=1; queueTimeout=1 ms",
    maxFails: KILLED,
    failTimeout: `maxFails=1; failTimeout=0 s; ${KILLED}`,
    ejectAfter: "tryTimeout=2 ms",
    ejectFor: "tryTimeout=2 ms; ejectAfter=1",
    checkFall: CHECKS,
    checkRise: CHECKS,
    slowStart: CHECKS,
    coldTime: "coldFactor=3; coldTime=0.01 s; coldTime=1 s",
    coldFactor: "coldTime=1 s; coldFactor=2; coldFactor=3",
    scaleTarget: SCALING,
    scaleTolerance: `${SCALING}; scaleTolerance=5`,
    scaleWindow: `${KUBERNETES}; metricAge=0.1 s; scaleWindow=0.1 s`,
    metricAge: `${KUBERNETES}; scaleWindow=0.1 s; metricAge=0.1 s`,
    scaleDelay: `${SCALING}; scaleFrom=1`,
    scaleFrom: SCALING,
  },
  services: { services: 'services={"web":{"servers":2,"steps":[{"work":"1 ms"}]}}' },
  "llm-serving": {
    prompt: "prompt=100",
    answer: "answer=20",
    kvCacheTokens: "prompt=100; answer=200; kvCacheTokens=400",
    requests: 'requests=[{"prompt":100,"answer":10}]',
    prefixTokens: "prefixes=2; prefixTokens=500",
    questions: "prefixes=2",
    prefixCaching: "prefixes=2; prefixTokens=500",
    stepOverhead: "gpus=2",
    layers: "gpus=2",
    hiddenSize: "gpus=2",
    allReduceLatency: "gpus=2",
    allReduceBandwidth: "gpus=2",
  },
  monitoring: {
    peerWait: "managers=2; nodes=6; crash node=2 at=1000s",
    betweenProblems: "betweenProblems=20 min",
    problemLength: "problemLength=2 min",
  },
  "block-store": {
    clientRate: `${STORE}; clientRate=1 Mbit/s`,
    rpcTimeout: `${STORE}; loss probability=0.1`,
  },
  log: {
    minInSync: "lagLimit=1 s; minInSync=3",
    requestBytes: "partitions=12; linger=20 ms; requestBytes=1 B",
    fetchBytes: "rtt=10 ms; fetchBytes=1 B",
    batchSize: "linger=20 ms; batchSize=2000 B",
    rebalance: "partitions=4; consumers=2; consumerSession=5 s; crash node=5 at=3s",
    consumerHeartbeat: "consumerHeartbeat=0.5 s",
    zones: "rttMatrix=data/published/wan_rtt_aws14.csv; place=us-east-1=3,us-west-1=2; zones=all",
  },
  kafka: {
    "num.partitions": "num.partitions=3",
    "broker.heartbeat.interval.ms": "broker.heartbeat.interval.ms=500",
    "linger.ms": "linger.ms=20",
    "auto.commit.interval.ms": "auto.commit.interval.ms=1000",
    "heartbeat.interval.ms": "heartbeat.interval.ms=500",
    "default.replication.factor": "default.replication.factor=3",
    "min.insync.replicas": "replicas=3; lagLimit=1 s; min.insync.replicas=3; crash node=1 at=1s",
    "replica.lag.time.max.ms": "replicas=3; replica.lag.time.max.ms=1000; crash node=1 at=1s",
    "broker.session.timeout.ms": "replicas=3; broker.session.timeout.ms=3000; crash node=0 at=1s",
    "log.flush.interval.messages": "fsync=1 ms; log.flush.interval.messages=1",
    "batch.size": "linger.ms=200; batch.size=2000",
    "max.in.flight.requests.per.connection": "rtt=100 ms; max.in.flight.requests.per.connection=1",
    "max.poll.records": "work=20 ms; max.poll.records=1",
    "max.partition.fetch.bytes": "rtt=100 ms; max.partition.fetch.bytes=1",
    "session.timeout.ms": "partitions=4; consumers=2; session.timeout.ms=5000; crash node=5 at=3s",
    "partition.assignment.strategy":
      "partition.assignment.strategy=CooperativeStickyAssignor; partitions=4; consumers=2; consumerSession=5 s; crash node=5 at=3s",
  },
  vllm: {
    "tensor-parallel-size": "tensor-parallel-size=2",
    "max-num-seqs": "max-num-seqs=1",
    "max-num-batched-tokens": "max-num-batched-tokens=100",
    "data-parallel-size": "data-parallel-size=2",
    replicas: "replicas=2",
    "enable-prefix-caching": "prefixes=2; prefixTokens=500",
    "num-gpu-blocks-override": "num-gpu-blocks-override=200",
    "block-size": "num-gpu-blocks-override=100; block-size=32",
  },
  "job-scheduler": {
    stages: 'stages=[{"tasks":3,"duration":"5 ms"}]',
    slowWorkers: "slowWorkers=0.9",
    slowFactor: "slowTasks=0.3",
    speculation: "speculationInterval=5 ms",
    doneShare: "speculationInterval=5 ms",
    slowerThan: "speculationInterval=5 ms",
  },
  "sharded-store": {
    keySpace: "keySpace=16",
    slots: "placement=ring",
    valueBytes: `${MOVE}; valueBytes=100 kB`,
    chunkBytes: `${MOVE}; chunkBytes=1024 B`,
    copyWindow: `${MOVE}; chunkBytes=1024 B`,
    copyRate: `${MOVE}; chunkBytes=1024 B`,
    moves: MOVE,
    copyRetry: `${MOVE}; loss probability=0.3`,
    imbalance: "planInterval=0.2 s; imbalance=3",
    frontCache: "frontKeys=2",
    frontTime: "frontKeys=2",
  },
  crdt: { counter: "semantics=counter", set: "semantics=set" },
  "primary-backup": {
    ...LEADER_BATCHES,
    ...DETECTOR,
    sampleWindow:
      "detector=phi-accrual; minDeviation=0.1 ms; failoverTimeout=60 ms; rtt=10 ms; sampleWindow=3",
    acks: "mode=semi-synchronous",
    candidates: `mode=semi-synchronous; candidates=1; ${SILENT}`,
    backups: `mode=semi-synchronous; backups=1; ${SILENT}`,
    ackFrom: `mode=semi-synchronous; ${SILENT}`,
    backupTimeout: `mode=semi-synchronous; ackFrom=first; backupTimeout=0.2 s; ${SILENT}`,
    backupSync: "fsync=1 ms",
    idleInterval: "failover=false; idleInterval=1 s; rate=2/s",
    clockDriftBound: "clockDriftBound=0.6",
  },
  sentinel: {
    failoverTimeout: `downAfter=3 s; failoverTimeout=1 s; ${TWO_FAILOVERS}`,
    maxLag: "minReplicas=2",
    syncWrites: "fsync=1 ms",
  },
  "atomic-commit": { toleratedFaults: "variant=paxos" },
  "transaction-store": { lockTimeout: "deadlocks=lock-timeout" },
  mutex: { branches: "algorithm=raymond" },
  "lock-service": { fencing: SLOW_CLIENT, lockDelay: SLOW_CLIENT },
  redlock: {
    fencing: "hold=0.1 s; keys=1; ttl=0.3 s; writeDelay=0.4 s",
    clockDrift: "ttl=0.3 s; rtt=50 ms; clockDrift=0.8",
  },
  "failure-detector": DETECTOR,
  "clock-sync": { method: "servers=3" },
  "causal-messages": { tick: "tick=50 ms" },
  swim: { confirmations: "suspicionMaxMultiplier=6", gossipNodes: "gossipInterval=0.2 s" },
  "proof-of-work": {
    miners: "miners=[3,1]",
    attack: "attackerShare=0.3",
    giveUp: "attackerShare=0.3; attack=double-spend",
  },
  etcd: {
    "heartbeat-interval": "heartbeat-interval=20",
    "election-timeout": "election-timeout=300",
    "unsafe-no-fsync": "fsync=1 ms",
  },
  haproxy: {
    inter: "inter=500",
    fall: "fall=1",
    rise: "rise=6",
    redispatch: "crash node=1 at=4s lasts=10s killed=true",
    abortonclose: "tryTimeout=2 ms",
    abandonedWork: "tryTimeout=2 ms; abortonclose=on",
    balance: "balance=leastconn; balance=source",
    check: DOWN,
    retries: `retries=1; ${DOWN} killed=true`,
    "retry-on": `retry-on=none; ${DOWN} killed=true`,
    "timeout-connect": `timeout-connect=1s; ${DOWN}`,
    "timeout-server": "timeout-server=2",
    maxconn: "maxconn=1",
    "timeout-queue": "maxconn=1; timeout-queue=1",
  },
  nats: { sync_interval: "sync_interval=always", storage: "sync_interval=always" },
  nginx: {
    upstream: "upstream=least_conn; upstream=ip_hash",
    max_fails: `max_fails=0; ${KILLED}`,
    fail_timeout: `fail_timeout=0; ${KILLED}`,
    proxy_next_upstream: `proxy_next_upstream=off; ${KILLED}`,
    proxy_next_upstream_tries: `proxy_next_upstream_tries=1; ${KILLED}`,
    proxy_connect_timeout: `proxy_connect_timeout=20ms; ${SILENT}`,
    proxy_read_timeout: "proxy_read_timeout=2ms",
  },
  postgres: {
    synchronous_commit: "synchronous_standby_names=s1",
    synchronous_standby_names: "synchronous_standby_names=s1; synchronous_standby_names=ANY 2 (*)",
    wal_sender_timeout: `synchronous_standby_names=s1,s2; wal_sender_timeout=200; ${SILENT}`,
    pg_fsync: "fsync=1 ms",
  },
  prometheus: {
    scrape_interval: "scrape_interval=15 s",
    scrape_timeout: "scrape_timeout=0.1 ms",
    evaluation_interval: "evaluation_interval=15 s",
    for: "for=2 min",
    group_by: "group_by=instance",
    group_wait: "group_wait=5 s",
    group_interval: "group_interval=1 min",
    repeat_interval: "repeat_interval=5 min",
  },
  "redis-sentinel": {
    "down-after-milliseconds": "down-after-milliseconds=10000",
    "failover-timeout": `down-after-milliseconds=3000; failover-timeout=1000; ${TWO_FAILOVERS}`,
    "min-replicas-to-write": "min-replicas-to-write=2",
    "min-replicas-max-lag": "min-replicas-to-write=2; min-replicas-max-lag=2",
    appendonly: "appendfsync=always",
    appendfsync: "appendonly=yes",
  },
  zookeeper: { tickTime: "tickTime=20", syncLimit: "syncLimit=2", forceSync: "fsync=1 ms" },
};

/** Settings that never change a timed run, with the reason. */
export const PERMISSIONS: Table<string> = { unsafe: "it only allows other settings and faults" };

/** Settings whose effect can be shown only through the library API. `idle-settings.slow.test.ts` covers them. */
export const LIBRARY_ONLY: Table<string> = { "sharded-store": "scanTime" };

const ELECTION = "electionTimeoutMin electionTimeoutMax";

/**
 * Settings that have no effect in the default scenario, grouped by reason. They get no warning, because
 * jitter or a long queue can trigger them even without faults.
 */
export const THRESHOLDS: Readonly<Record<string, Table<string>>> = {
  "a timeout that did not expire, or what happens after one": {
    raft: `${ELECTION} tick checkQuorum`,
    "multi-paxos": `${ELECTION} keep`,
    "flexible-paxos": `${ELECTION} keep`,
    "pig-paxos": `${ELECTION} keep relayTimeout`,
    "fast-paxos": ELECTION,
    paxos: "retryDelay",
    epaxos: "rpcTimeout",
    zab: `${ELECTION} electionWait`,
    mencius: "suspectAfter revokeAhead",
    hotstuff: "viewTimeout",
    pbft: "viewTimeout",
    tendermint: "proposeTimeout voteTimeout timeoutStep gossipInterval resendDelay",
    mysticeti: "leaderTimeout",
    log: "minInSync lagLimit resend",
    kafka: "min.insync.replicas replica.lag.time.max.ms broker.session.timeout.ms",
    "job-scheduler": "deadAfter",
    "sharded-store": "askRetry",
    "multi-raft": `${ELECTION} rpcTimeout`,
    "dynamo-store": "sloppy rpcTimeout handoff",
    abd: "rpcTimeout",
    "primary-backup": "quorum failover failoverTimeout detector clockDriftBound",
    balancer: "connectTimeout nextServer maxFails",
    sentinel: "minReplicas",
    chain: "volumeBytes lease clockDriftBound",
    craq: "volumeBytes lease clockDriftBound",
    "two-phase-commit": "rpcTimeout",
    "atomic-commit": "cooperative rpcTimeout",
    "transaction-store": "transactionTimeout",
    percolator: "lockLife transactionTimeout",
    calvin: "rpcTimeout",
    spanner: `${ELECTION} leaderLease transactionTimeout rpcTimeout`,
    "lock-service": "fencing lease lockDelay drift rpcTimeout",
    redlock: "fencing ttl clockDrift askTimeout rpcTimeout",
    "failure-detector": "detector detectionTimeout",
    "commit-wait": ELECTION,
    etcd: "election-timeout",
    haproxy: "check timeout-connect",
    nginx: "max_fails fail_timeout proxy_next_upstream proxy_next_upstream_tries proxy_connect_timeout",
    prometheus: "scrape_timeout",
    "redis-sentinel": "min-replicas-to-write",
    zookeeper: "syncLimit",
  },
  "a limit that was not reached": {
    raft: "snapshotAfter",
    "multi-raft": "batchMax",
    pbft: "batchLimit",
    narwhal: "headerSize proposesAgain depth",
    mysticeti: "depth",
    log: "batchSize requestBytes fetchBytes",
    "llm-serving": "kvCacheTokens prefixCaching",
    vllm: "enable-prefix-caching",
    kafka: "max.in.flight.requests.per.connection max.poll.records max.partition.fetch.bytes",
  },
  "an interval that is longer than the run": {
    log: "commitInterval heartbeatInterval",
    kafka: "broker.heartbeat.interval.ms auto.commit.interval.ms heartbeat.interval.ms",
    "job-scheduler": "speculation doneShare slowerThan",
    spanner: "pollInterval",
    "clock-sync": "pollInterval",
    "commit-wait": "pollInterval",
    etcd: "heartbeat-interval",
    haproxy: "inter",
  },
  "a rule for conflicts, aborts, or reordered messages, of which there were none": {
    "multi-paxos": "answerWhen",
    "flexible-paxos": "answerWhen",
    "pig-paxos": "answerWhen",
    epaxos: "execution answerWhen",
    "dynamo-store": "conflicts",
    "atomic-commit": "variant",
    "transaction-store": "deadlocks restartDelay",
    percolator: "restartDelay",
    spanner: "writeLocks restartDelay",
    "lock-service": "wakes",
    redlock: "retryDelay",
    "proof-of-work": "rule tieSwitch",
  },
  "a cost that only a queue or a migration would show, of which there were none": {
    chain: "batchMax",
    hotstuff: "noDelay",
    "llm-serving": "headerBytes",
    "sharded-store": "keySpace",
  },
  "choices that coincide here, because delays are constant or timestamps have the same size": {
    "clock-sync": "method",
    "causal-messages": "clock",
  },
};
