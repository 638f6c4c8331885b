/** One-minute guided examples for the home pages. Each has a question, an explanation, and an experiment. */
import type { ExploreState } from "./table.ts";

export interface Story {
  readonly id: string;
  readonly question: string;
  /** A short explanation. `stories.slow.test.ts` checks its numbers against the story's output. */
  readonly idea: string;
  /** An experiment for the reader to try. */
  readonly attempt: string;
  /** The settings with which the Explore page opens, as a URL query string. */
  readonly state: string;
  /** The changes to `state` that the experiment leads to, each as a query string. */
  readonly tried: readonly string[];
}

/** Returns the section that a story with this state opens on. */
export function subjectOf({ crash, storm, need }: ExploreState): "crash" | "storm" | "size" | "curve" {
  if (crash !== null) return "crash";
  if (storm !== null) return "storm";
  return need === null ? "curve" : "size";
}

/** Returns the query string that opens a story in Explore. */
export const queryOf = ({ id, state }: Story): string => `${state}&story=${id}`;

export const STORIES: readonly Story[] = [
  {
    id: "load",
    question: "Why does response time explode at 80% load?",
    idea: "This server needs 10 ms per request, so it can serve 100 requests per second. The mean response time is 20 ms at 50% load, 50 ms at 80%, and 100 ms at 90%. Everything above 10 ms is time in the queue.",
    attempt: "Set Servers to 4. Capacity quadruples, and the response time at 80% load falls to 17 ms.",
    state: "system=mmc&servers=1&serviceTime=10ms",
    tried: ["servers=4"],
  },
  {
    id: "machines",
    question: "How many machines do I need?",
    idea: "At 900 requests per second and 10 ms each, nine servers would be busy all the time. A latency target needs spare capacity on top of that. Protolab searches for the fewest servers that keep the 99th percentile under 60 ms.",
    attempt: "Check “even with one server down,” and search again.",
    state: "system=balancer&policy=least-connections&servers=10&serviceTime=10ms&need=p99,60ms,900/s",
    tried: ["need=p99,60ms,900/s,1"],
  },
  {
    id: "tail",
    question: "Why is one request in a hundred so slow?",
    idea: "A few requests need far more service time than the rest, and short requests queue behind them. Both lines have a mean service time of 10 ms. At 90% load, the long-tailed one has a 99th percentile about ten times as high.",
    attempt:
      "Set Policy to Least connections. Short requests then avoid a server that is stuck on a long one.",
    state: "system=balancer&policy=random&servers=4&serviceTime=10ms&serviceScv=10&shows=p99&vs=serviceScv:0",
    tried: ["policy=least-connections"],
  },
  {
    id: "two-choices",
    question: "Does a load balancer need to know every queue length?",
    idea: "No. With the power of two choices, it samples two servers and picks the one with the shorter queue. At 90% load, this removes more than three quarters of the queueing delay of random assignment. Least connections checks every queue and gains only a little more.",
    attempt: "Set Servers to 32. Least connections improves further, but random assignment does not.",
    state: "system=balancer&policy=d-choices&servers=10&serviceTime=10ms&vs=policy:random,least-connections",
    tried: ["servers=32"],
  },
  {
    id: "dead-server",
    question: "What do users notice when a server dies?",
    idea: "Requests that were sent to the crashed server time out after 1 s, and the load balancer retries them elsewhere. They are slow, but none fails. Health checks then remove the server, and the other three take over its load.",
    attempt: "Crash two of the four servers. The other two then run at full load, and the median rises too.",
    state: "system=balancer&policy=round-robin&servers=4&serviceTime=10ms&crash=3s",
    tried: ["down=2"],
  },
  {
    id: "retries",
    question: "What happens with one retry too many?",
    idea: "Servers at 30% load pause for half a second. The load balancer retries requests that time out, and the servers process every attempt. Two retries raise the load to 90%, so the backlog drains. Three raise it to 120%, so the service stays down although every server is healthy. This is a metastable failure.",
    attempt: "Set Retries to 3. Then choose a retry budget.",
    state: "system=balancer&policy=random&servers=4&serviceTime=10ms&load=30&retries=2",
    tried: ["retries=3", "retries=3&budget=0.1"],
  },
  {
    id: "dead-leader",
    question: "What happens when the leader dies?",
    idea: "Each message from the leader resets a follower's election timer. After the crash, the first follower whose timer expires starts an election for a new term. Writes wait until it wins, but none fails. Afterward they take longer, because the new leader is not in the clients' region.",
    attempt:
      "Click the new leader to crash it too. One node is not a majority, so elections fail until the old leader restarts.",
    state: "system=raft&place=europe&nodes=3&crash=3s",
    tried: [],
  },
  {
    id: "distance",
    question: "How much latency does replicating across continents add?",
    idea: "A write commits once a majority of the nodes has stored it. With three nodes, it therefore takes at least one round trip to the nearest follower. That makes a write across continents more than four times as slow as one within Europe.",
    attempt: "Reduce Disk write time to 0.1 ms. The latency across continents barely changes.",
    state: "system=raft&place=world&nodes=3&vs=place:europe,here",
    tried: ["fsync=0.1ms"],
  },
  {
    id: "regions",
    question: "What if two of five regions fail?",
    idea: "Frankfurt and London fail. The other three nodes still form a majority, so writes resume after an election. But every write must now reach all three, including Tokyo. It takes at least 140 ms, compared with 30 ms for a majority within Europe.",
    attempt: "Crash three nodes. Without a majority, writes wait until the nodes restart.",
    state: "system=raft&place=five&nodes=5&crash=8s&down=2",
    tried: ["down=3"],
  },
  {
    id: "more-nodes",
    question: "Do more nodes make a database faster?",
    idea: "Not if one leader sends every write to all other nodes. Nine nodes tolerate four failures, and three nodes only one. But nine nodes sustain a quarter as many writes per second, because the leader sends eight copies instead of two.",
    attempt: "Raise Nodes to 15, and watch the throughput limit fall further.",
    state: "system=raft&nodes=9&vs=nodes:5,3",
    tried: ["nodes=15"],
  },
  {
    id: "full-port",
    question: "When does the network become the bottleneck?",
    idea: "A leader with four followers sends each write four times. With 100 kB writes, its 1 Gbit/s link saturates at about 290 writes per second.",
    attempt: "Raise Bandwidth to 10 Gbit/s. The limit rises tenfold.",
    state: "system=raft&nodes=5&payload=100kB&bandwidth=1Gbit/s",
    tried: ["bandwidth=10Gbit/s"],
  },
  {
    id: "slow-disk",
    question: "Does a faster disk help?",
    idea: "It lowers latency, but it does not raise throughput here. Every write waits for the disk, but group commit stores all pending operations with one disk write. All three disks therefore reach the same limit, which the leader's network link sets.",
    attempt: "Set Payload to 2 kB. The limit falls by about half for all three disks.",
    state: "system=raft&nodes=3&fsync=10ms&vs=fsync:1ms,0.1ms",
    tried: ["payload=2kB"],
  },
  {
    id: "chain",
    question: "Why use chain replication?",
    idea: "A write passes through all replicas in turn, so its latency at light load is more than twice Raft's. But each node sends the write only once, while Raft's leader sends it four times. With 10 kB writes, the chain sustains almost four times the throughput.",
    attempt: "Reduce Nodes to 3. The gap in both latency and throughput narrows.",
    state: "system=chain&nodes=5&payload=10kB&vs=system:raft",
    tried: ["nodes=3"],
  },
  {
    id: "no-leader",
    question: "Can a database work without a leader?",
    idea: "Yes. In EPaxos, any node commits its own clients' writes after one round trip to a quorum, unless they conflict. Here, clients are in all five regions. Raft's clients also pay for the trip to the leader, so they wait longer on average.",
    attempt:
      "Set Location to the testbed lan. The latency of both protocols drops to a few milliseconds or less.",
    state: "system=epaxos&place=regions&nodes=5&vs=system:raft",
    tried: ["place=lan"],
  },
];
