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
  /** The state of Explore, as a URL query string. */
  readonly state: string;
}

export const STORIES: readonly Story[] = [
  {
    id: "load",
    question: "Why does the response time explode at 80 % load?",
    idea: "A request of 10 ms takes 20 ms at half load, 50 ms at 80 % and 100 ms at 90 %. Requests wait for one another, and the fuller the server, the longer the queue.",
    attempt:
      "Set Servers to 4: the same queue carries four times as much, and the curve stays flat for longer.",
    state: "system=mmc&servers=1&serviceTime=10ms",
  },
  {
    id: "machines",
    question: "How many machines do I need?",
    idea: "State the load and the response time that you promise. Protolab looks for the fewest servers that keep the promise, by simulation where formulas cannot decide.",
    attempt: "Ask again for the case that one server is down.",
    state: "system=balancer&policy=least-connections&servers=10&serviceTime=10ms&need=p99,60ms,900/s",
  },
  {
    id: "tail",
    question: "Why is one request in a hundred so slow?",
    idea: "A few requests need much longer than the others, and short ones wait behind them. The mean hides it; the 99th percentile shows it.",
    attempt: "Set Service times to All the same: at 90 % load the 99th percentile falls to a tenth.",
    state: "system=balancer&policy=random&servers=4&serviceTime=10ms&serviceScv=10&shows=p99",
  },
  {
    id: "two-choices",
    question: "Must a load balancer know every queue?",
    idea: "No. It looks at two servers at random and takes the shorter queue. At 90 % load this removes more than three quarters of the waiting.",
    attempt: "Compare the policies Random, Shorter of two queues and Least connections.",
    state: "system=balancer&policy=d-choices&servers=10&serviceTime=10ms",
  },
  {
    id: "dead-server",
    question: "What do users notice when a server dies?",
    idea: "Requests that the dead server had are sent again and arrive late. Then health checks take it out, and the other servers share its work.",
    attempt: "Click in the lower chart to move the crash.",
    state: "system=balancer&policy=round-robin&servers=4&serviceTime=10ms&crash=3s",
  },
  {
    id: "retries",
    question: "What does one retry too many do?",
    idea: "Servers at 30 % load stop for half a second. The load balancer retries requests that time out, and the servers process every attempt. With two retries that is 90 % load, and the queue empties. With three it is 120 %: the service stays down although nothing is broken.",
    attempt: "Set Retries to 3. Then choose a retry budget.",
    state: "system=balancer&policy=random&servers=4&serviceTime=10ms&load=30&retries=2",
  },
  {
    id: "dead-leader",
    question: "What happens when the leader dies?",
    idea: "For a moment nobody commits anything: the other nodes must notice the silence and elect a new leader. Writes wait until then, and no confirmed write is lost.",
    attempt: "Place the nodes in Frankfurt, London and Madrid: elections take longer there.",
    state: "system=raft&nodes=3&crash=3s",
  },
  {
    id: "distance",
    question: "What does another continent cost?",
    idea: "A write is committed when a majority of the nodes has it. So it takes the round trip to the follower that completes the majority, whatever the machines can do.",
    attempt: "Change the location: within Europe the same write takes a fraction of the time.",
    state: "system=raft&place=world&nodes=3",
  },
  {
    id: "regions",
    question: "What if two of five regions are gone?",
    idea: "Three nodes are still a majority, so writes continue. But now each write needs all three, and waits for Tokyo: it takes at least 140 ms, where a majority in Europe took 30 ms.",
    attempt: "Let three nodes crash: without a majority, writes wait until the nodes are back.",
    state: "system=raft&place=five&nodes=5&crash=8s&down=2",
  },
  {
    id: "more-nodes",
    question: "Do more nodes make a database faster?",
    idea: "Not if one leader sends every write to all others. More nodes survive more failures, and carry fewer writes a second.",
    attempt: "Move Nodes from 9 to 3 and look at the limit.",
    state: "system=raft&nodes=9",
  },
  {
    id: "full-port",
    question: "When is the network full?",
    idea: "A leader with four followers sends each write four times. With writes of 100 kB, a port of 1 Gbit/s is full at about 310 writes a second.",
    attempt: "Choose 10 Gbit/s, or smaller writes.",
    state: "system=raft&nodes=5&payload=100kB&bandwidth=1Gbit/s",
  },
  {
    id: "slow-disk",
    question: "Does a faster disk help?",
    idea: "Every write waits for a disk, but one disk write stores all operations that have gathered. A slow disk costs latency and hardly any throughput.",
    attempt: "Move Disk write from 10 ms to 0.1 ms: the curve sinks, its limit stays.",
    state: "system=raft&nodes=3&fsync=10ms",
  },
  {
    id: "chain",
    question: "Why put servers in a chain?",
    idea: "Each node passes a write to the next one, so a write takes longer than with a leader. But every node sends it only once, and the chain carries more large writes.",
    attempt: "Choose Raft with the same sliders and compare the limits.",
    state: "system=chain&nodes=5&payload=10kB",
  },
  {
    id: "no-leader",
    question: "Can a database work without a leader?",
    idea: "Yes. In EPaxos every node commits the writes of its own clients after one round trip to enough others, so no user has to reach a leader first.",
    attempt:
      "Choose Raft with the same location: its curve begins at the leader, and users elsewhere also wait for the way to it.",
    state: "system=epaxos&place=world&nodes=5",
  },
];
