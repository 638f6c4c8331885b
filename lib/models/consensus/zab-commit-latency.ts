/**
 * Commit latency of Zab's broadcast phase under open-loop load, with clients at any server.
 *
 * See phase 3 (propose, ack, commit) in Junqueira, Reed, and Serafini, "Zab: High-performance broadcast for
 * primary-backup systems", DSN 2011, §V. A follower forwards its clients' writes to the leader and replies
 * when it receives the commit. Those writes take one more round trip than writes sent to the leader.
 */
import { majority } from "../../core/spec/system.ts";
import { leaderInput, leaderOf, quorumInput, readFlowInputs } from "../flow/flow-inputs.ts";
import { defineFlowModel } from "../flow/flow-model.ts";
import { type Action, allBut, type Flow, HEADER, OPERATION, sendAll } from "../flow/message-flow.ts";

/** Returns the flow of a write that a client sends to server `entry`. */
function writeAt(entry: number, nodes: number, leader: number, quorum: number): Flow {
  const others = allBut(leader, nodes);
  const ack: readonly Action[] = [{ send: HEADER, to: leader, does: [{ vote: "acks" }] }];
  const propose: readonly Action[] = [
    ...sendAll(others, OPERATION, () => [{ persist: OPERATION }, ...ack]),
    { persist: OPERATION },
    { vote: "acks" },
  ];
  const answer: readonly Action[] = [{ answer: true }];
  const commit = sendAll(others, HEADER, (server) => (server === entry ? answer : []));
  return {
    at: entry,
    does: entry === leader ? propose : [{ send: OPERATION, to: leader, does: propose }],
    quorums: [
      {
        name: "acks",
        at: leader,
        needed: quorum,
        inOrder: true,
        does: entry === leader ? [...answer, ...commit] : commit,
      },
    ],
  };
}

/**
 * Predicts the commit latency, client latency, and latency breakdown of writes in Zab (ZooKeeper).
 *
 * @example
 * models.zabCommitLatency({ oneWay: [[0, "10 ms", "20 ms"], ["10 ms", 0, "20 ms"], ["20 ms", "20 ms", 0]], clients: [{ replica: 2, share: 1, roundTrip: null }], arrivalRate: 1 }).commitLatency; // => 0.06
 */
export const zabCommitLatency = defineFlowModel({
  id: "zabCommitLatency",
  title: "Commit latency of Zab (ZooKeeper)",
  cites: ["Junqueira, Reed, Serafini 2011, §V"],
  assumes: ["there is one established leader, and all operations are writes"],
  covers: ["uneven keys", "requests timed by replies"],
  own: {
    leader: leaderInput(),
    quorum: quorumInput("number of servers that must have a transaction on disk, including the leader"),
  },
  flows: (nodes, { leader, quorum }) =>
    Array.from({ length: nodes }, (_, entry) => writeAt(entry, nodes, leader, quorum || majority(nodes))),
  requires: ["leader < size(oneWay)", "quorum <= size(oneWay)"],
  view: "leader",
  reads: "zab",
  fromSystem: (system, workload) => ({
    ...readFlowInputs("zabCommitLatency", "zab", "any", system, workload),
    leader: leaderOf(system),
    quorum: Number(system.settings.quorum),
  }),
});
