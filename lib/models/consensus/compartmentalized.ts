/**
 * Compartmentalized MultiPaxos: a leader, proxy leaders, a grid of acceptors, and replicas that scale
 * independently. See Whittaker et al., "Scaling Replicated State Machines with Compartmentalization" (PVLDB
 * 14(11), 2021), §3.
 *
 * A plain MultiPaxos leader handles 3f + 4 messages per command: one request, f + 1 accepts, f + 1 votes, and
 * f + 1 notifications to replicas. With proxy leaders, the leader handles only 2 messages. A proxy leader
 * receives the command, collects votes from one column of the grid, and notifies all replicas.
 *
 * For f = 1, counting messages predicts a speedup of (3f + 4)/2 = 3.5. The paper measures a speedup of 6,
 * because a broadcast message costs more than a client message. This model therefore gives each role its own
 * time per message.
 */
import { defineModel, type NumberInput } from "../../formula/model.ts";

const count = (tex: string, meaning: string) =>
  ({ tex, dimension: "one", integer: true, min: 1, max: 10_000, meaning }) as const satisfies NumberInput;
const time = (tex: string, meaning: string) =>
  ({ tex, dimension: "time", min: 0, default: 1e-5, meaning }) as const satisfies NumberInput;
const messages = (tex: string, meaning: string) => ({ tex, dimension: "one", meaning }) as const;
const rate = (tex: string, meaning: string) => ({ tex, dimension: "rate", meaning }) as const;

/**
 * Predicts the messages per command and the maximum throughput of each role in compartmentalized MultiPaxos.
 *
 * @example
 * models.compartmentalized({ proxyLeaders: 10, replicas: 4 }).speedUp; // => 3.5
 */
export const compartmentalized = defineModel({
  id: "compartmentalized",
  title: "Compartmentalized MultiPaxos: bottleneck from message counts",
  cites: ["Whittaker et al. 2021, §3"],
  assumes: [
    "writes only, with no batching; each role spreads commands evenly over its machines",
    "all messages of a role take the same time, and the busiest machine limits throughput",
    "a plain MultiPaxos leader contacts f + 1 acceptors and notifies f + 1 replicas; each of its messages, except the client's request, takes the time given by the proxyTime input",
  ],
  inputs: {
    faults: { ...count("f", "number of faults to tolerate"), default: 1 },
    proxyLeaders: count("P", "number of proxy leaders"),
    rows: { ...count("\\mathit{rows}", "acceptors per column of the grid (a write quorum)"), default: 2 },
    columns: { ...count("\\mathit{cols}", "number of columns in the acceptor grid"), default: 2 },
    replicas: { ...count("m", "number of replicas"), default: 2 },
    leaderTime: time("t_l", "leader's time per message"),
    proxyTime: time(
      "t_p",
      "proxy leader's time per message; also used for the broadcasts of a plain MultiPaxos leader",
    ),
    acceptorTime: time("t_a", "acceptor's time per message"),
    replicaTime: time("t_r", "replica's time per message, including execution"),
  },
  outputs: {
    leaderMessages: messages("M_l", "messages per command at the leader"),
    proxyMessages: messages("M_p", "messages per command across all proxy leaders"),
    acceptorMessages: messages("M_a", "messages per command at each acceptor"),
    replicaMessages: messages("M_r", "messages per command at each replica"),
    directMessages: messages("M_d", "messages per command at a plain MultiPaxos leader"),
    leaderRate: rate("X_l", "throughput at which the leader saturates"),
    proxyRate: rate("X_p", "throughput at which the proxy leaders saturate"),
    replicaRate: rate("X_r", "throughput at which the replicas saturate"),
    maxThroughput: rate("X", "maximum throughput, set by the role that saturates first"),
    directThroughput: rate("X_d", "maximum throughput of plain MultiPaxos"),
    speedUp: messages("s", "maximum throughput relative to plain MultiPaxos"),
  },
  equations: [
    "leaderMessages = 2",
    "proxyMessages = 1 + 2 * rows + replicas",
    "acceptorMessages = 2 / columns",
    "replicaMessages = 1 + 1 / replicas",
    "directMessages = 3 * faults + 4",
    "leaderRate = 1 / (leaderMessages * leaderTime)",
    "proxyRate = proxyLeaders / (proxyMessages * proxyTime)",
    "replicaRate = 1 / (replicaMessages * replicaTime)",
    "maxThroughput = 1 / max(leaderMessages * leaderTime, proxyMessages * proxyTime / proxyLeaders, acceptorMessages * acceptorTime, replicaMessages * replicaTime)",
    "directThroughput = 1 / (leaderTime + (directMessages - 1) * proxyTime)",
    "speedUp = maxThroughput / directThroughput",
  ],
  requires: ["leaderTime > 0", "proxyTime > 0", "replicaTime > 0"],
});
