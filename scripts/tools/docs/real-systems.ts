/** The real systems that simulations were compared with, for the first table of `docs/accuracy.md`. */

/** The tables of Narwhal and Tusk. */
export const TUSK = /^bft_wan_(narwhal|workers)/;

/** A system's name, a pattern for the start of "TABLE CASE" in `reproduced.csv`, and the limits of that evidence. */
export const REAL_SYSTEMS: readonly (readonly [name: string, cases: RegExp, limits: string])[] = [
  ["LogCabin (Raft), elections", /^raft_lan/, "Two timeout ranges excluded; disk time chosen in hindsight"],
  ["LogCabin (Raft), throughput", /^logcabin/, "The misses are not explained"],
  ["Protolab's Raft over TCP", /^raft_tcp/, "Emulated links; noisy runs excluded; revised in hindsight"],
  ["EPaxos", /^epaxos/, "Median latency at three sites only"],
  ["Zab", /^zab/, "Only the change from three servers; five rows excluded"],
  [
    "Traffic of etcd, NATS, PostgreSQL, and Redis",
    /^traffic/,
    "The leader's bytes only; presets corrected after seeing them; idle traffic misses widely",
  ],
  [
    "ZooKeeper",
    /^zookeeper|^\S+ zookeeper/,
    "Network model revised in hindsight; no stalls, so p99 can miss",
  ],
  ["NATS", /^\S+ nats/, "As for ZooKeeper"],
  ["PostgreSQL", /^postgres/, "No stalls, so p99 can miss"],
  ["Redis Sentinel", /^redis/, "Failovers only"],
  ["Kafka", /^kafka/, "One producer's throughput only; no latency or failover"],
  ["Spanner", /^spanner/, "Means only; commit path revised after a miss"],
  [
    "HotStuff",
    /^bft_wan_hotstuff/,
    "Too optimistic under load; 25 slow rows excluded; disk assumed in hindsight",
  ],
  ["Narwhal and Tusk", TUSK, "TCP window fitted in hindsight; 17 slow rows excluded"],
  ["Mysticeti", /^bft_wan_mysticeti/, "Misses the rise with load; one stall left out in hindsight"],
  ["PBFT", /^pbft/, "One write latency"],
  ["CometBFT (Tendermint)", /^tendermint/, "Misses the saturation point; 10 validators instead of 175"],
  ["HAProxy and nginx", /^(load_balancers|retries|server_failure)/, "Eight servers on one machine"],
  ["vLLM", /^llm/, "One model; prompt parsing is not simulated"],
  ["Prometheus", /^prometheus/, "Alert delays on one machine"],
  ["SWIM with Lifeguard", /^lifeguard/, "False positives can miss widely; revised in hindsight"],
  ["GFS", /^gfs/, "Too optimistic for many writers"],
  ["HDFS", /^hdfs/, "One rough recovery time; simulated on an idle cluster"],
  ["MapReduce", /^mapreduce/, "Errors are relative to slowdowns and phase times in one paper"],
];

/** A score that `reproduced.csv` does not hold value by value. `link` leads from `docs/` to its source. */
interface ScoreApart {
  readonly name: string;
  readonly link: string;
  readonly values: number;
  readonly agree: number;
  readonly tolerance: string;
  readonly error?: string;
  readonly largest?: string;
  readonly pairs?: string;
  readonly limits: string;
}

export const SCORED_APART: readonly ScoreApart[] = [
  {
    name: "FrankenPaxos",
    link: "reference/comparisons.md#frankenpaxos",
    values: 68,
    agree: 24,
    tolerance: "20%",
    error: "27% to 28%",
    pairs: "74% of 42",
    limits: "Includes CPU saturation; one cost fitted per suite",
  },
  {
    name: "the EPaxos authors' code",
    link: "reference/comparisons.md#the-epaxos-authors-code",
    values: 21,
    agree: 18,
    tolerance: "10%",
    largest: "19%",
    limits: "On a virtual clock, without CPU time; one mode written after a miss",
  },
  {
    name: "etcd",
    link: "../notebooks/consensus/predict-a-real-cluster.ipynb",
    values: 36,
    agree: 24,
    tolerance: "10%",
    limits: "Measured for Protolab; 10 of the 18 p99s are too low",
  },
];
