/** The real systems that simulations were compared with, for the first table of `docs/accuracy.md`. */

/** A system's name, a pattern for the start of "TABLE CASE" in `reproduced.csv`, and the limits of that evidence. */
export const REAL_SYSTEMS: readonly (readonly [name: string, cases: RegExp, limits: string])[] = [
  ["LogCabin (Raft), elections", /^raft_lan/, "Two timeout ranges excluded; disk time chosen in hindsight"],
  ["LogCabin (Raft), throughput", /^logcabin/, "The misses are not explained"],
  ["Protolab's Raft over TCP", /^raft_tcp/, "Emulated links; noisy runs excluded; revised in hindsight"],
  ["EPaxos", /^epaxos/, "Median latency at three sites only"],
  ["Zab", /^zab/, "Only the change from three servers; five rows excluded"],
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
  ["HotStuff", /^bft_wan_hotstuff/, "Too optimistic under load; 25 slow rows excluded; revised in hindsight"],
  ["Narwhal and Tusk", /^bft_wan_(narwhal|workers)/, "22 slow rows excluded; revised after a miss"],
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
