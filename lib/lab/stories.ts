/**
 * One-minute guided examples for the front page of a published site. Each has a question, an explanation, and
 * an experiment.
 */

export interface Story {
  readonly id: string;
  readonly question: string;
  /** A short explanation. `stories.test.ts` checks its numbers against the models. */
  readonly idea: string;
  /** An experiment for the reader to try. */
  readonly attempt: string;
  /** The settings with which the Explore page opens, as a URL query string. */
  readonly state: string;
}

export const STORIES: readonly Story[] = [
  {
    id: "load",
    question: "Why does response time explode at 80% load?",
    idea: "A request that needs 10 ms of service takes 20 ms at 50% load, 50 ms at 80%, and 100 ms at 90%. Requests queue behind one another, and the queue grows faster as the server gets busier.",
    attempt: "Set Servers to 4. Capacity quadruples, and the curve stays flat up to a higher load.",
    state: "system=mmc&servers=1&serviceTime=10ms",
  },
  {
    id: "machines",
    question: "How many machines do I need?",
    idea: "Enter a request rate and a response time target. Protolab finds the fewest servers that meet the target, and uses simulation where the model cannot decide.",
    attempt: "Search again, this time with one server down.",
    state: "system=balancer&policy=least-connections&servers=10&serviceTime=10ms&need=p99,60ms,900/s",
  },
  {
    id: "tail",
    question: "Why is one request in a hundred so slow?",
    idea: "A few requests need far more service time than the rest, and short requests queue behind them. The mean hides this, but the 99th percentile reveals it.",
    attempt: "Set Service time distribution to Constant. At 90% load, the 99th percentile drops to a tenth.",
    state: "system=balancer&policy=random&servers=4&serviceTime=10ms&serviceScv=10&shows=p99",
  },
  {
    id: "two-choices",
    question: "Does a load balancer need to know every queue length?",
    idea: "No. It can sample two servers at random and pick the one with the shorter queue. At 90% load, this removes more than three quarters of the queueing delay.",
    attempt: "Compare the policies Random, Power of two choices, and Least connections.",
    state: "system=balancer&policy=d-choices&servers=10&serviceTime=10ms",
  },
  {
    id: "dead-server",
    question: "What do users notice when a server dies?",
    idea: "Requests that were sent to the failed server are retried, so they complete late. Health checks then remove the server, and the others take over its load.",
    attempt: "Click the lower chart to move the crash.",
    state: "system=balancer&policy=round-robin&servers=4&serviceTime=10ms&crash=3s",
  },
  {
    id: "retries",
    question: "What happens with one retry too many?",
    idea: "Servers at 30% load pause for half a second. The load balancer retries requests that time out, and the servers process every attempt. Two retries raise the load to 90%, so the backlog drains. Three raise it to 120%, so the service stays down although every server is healthy. This is a metastable failure.",
    attempt: "Set Retries to 3. Then choose a retry budget.",
    state: "system=balancer&policy=random&servers=4&serviceTime=10ms&load=30&retries=2",
  },
  {
    id: "dead-leader",
    question: "What happens when the leader dies?",
    idea: "Commits stop until the other nodes detect the failure and elect a new leader. Writes wait in the meantime, but no acknowledged write is lost.",
    attempt: "Set Location to Frankfurt, London, Madrid. Elections take longer across regions.",
    state: "system=raft&nodes=3&crash=3s",
  },
  {
    id: "distance",
    question: "How much latency does replicating across continents add?",
    idea: "A write commits once a majority of the nodes has stored it. It therefore takes at least one round trip to the follower that completes the majority, however fast the machines are.",
    attempt: "Set Location to Frankfurt, London, Madrid. The same write takes a fraction of the time.",
    state: "system=raft&place=world&nodes=3",
  },
  {
    id: "regions",
    question: "What if two of five regions fail?",
    idea: "Three nodes still form a majority, so writes continue. But every write must now reach all three, including Tokyo. It takes at least 140 ms, compared with 30 ms for a majority within Europe.",
    attempt: "Crash three nodes. Without a majority, writes wait until the nodes recover.",
    state: "system=raft&place=five&nodes=5&crash=8s&down=2",
  },
  {
    id: "more-nodes",
    question: "Do more nodes make a database faster?",
    idea: "Not if one leader sends every write to all other nodes. A larger cluster tolerates more failures, but sustains fewer writes per second.",
    attempt: "Reduce Nodes from 9 to 3, and watch the throughput limit rise.",
    state: "system=raft&nodes=9",
  },
  {
    id: "full-port",
    question: "When does the network become the bottleneck?",
    idea: "A leader with four followers sends each write four times. With 100 kB writes, a 1 Gbit/s link saturates at about 310 writes per second.",
    attempt: "Raise Bandwidth to 10 Gbit/s, or reduce Payload.",
    state: "system=raft&nodes=5&payload=100kB&bandwidth=1Gbit/s",
  },
  {
    id: "slow-disk",
    question: "Does a faster disk help?",
    idea: "Every write waits for the disk, but group commit stores all pending operations with one disk write. A slow disk therefore adds latency but barely reduces throughput.",
    attempt:
      "Reduce Disk write time from 10 ms to 0.1 ms. Latency drops, but the throughput limit stays the same.",
    state: "system=raft&nodes=3&fsync=10ms",
  },
  {
    id: "chain",
    question: "Why use chain replication?",
    idea: "Each node forwards a write to the next, so latency is higher than with a leader. But each node sends the write only once, so the chain has higher throughput for large writes.",
    attempt: "Switch to Raft, set Payload back to 10 kB, and compare the throughput limits.",
    state: "system=chain&nodes=5&payload=10kB",
  },
  {
    id: "no-leader",
    question: "Can a database work without a leader?",
    idea: "Yes. In EPaxos, each node commits its own clients' writes after one round trip to a quorum, so clients do not have to reach a leader first.",
    attempt:
      "Switch to Raft and choose the same location. Its curve shows latency at the leader, so clients in other regions also pay for the trip to the leader.",
    state: "system=epaxos&place=world&nodes=5",
  },
];
