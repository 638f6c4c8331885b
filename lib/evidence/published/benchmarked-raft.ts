/**
 * LogCabin's Raft as configured in Ongaro's election benchmarks (2014, ch. 9). Each node's log is longer than
 * the next node's. Of the four nodes that survive the leader's crash, the two with the shortest logs
 * therefore cannot win the election.
 */

import {
  type Election,
  type ElectionTask,
  electionRunsOf,
  runElectionTask,
} from "../../analyses/experiments/election-run.ts";
import { raft } from "../../protocols/consensus/raft/raft.ts";
import type { Outcomes } from "../../runs/task.ts";
import { erased } from "../../simulation/protocol.ts";

export const benchmarkedRaft: typeof raft = {
  ...raft,
  messages: {
    ...raft.messages,
    requestVote(node, m, from, ctx) {
      const shorter = from > node.id;
      raft.messages.requestVote(node, shorter ? { ...m, lastTerm: -1 } : m, from, ctx);
    },
  },
};
const protocol = erased(benchmarkedRaft);

/** Runs elections with `benchmarkedRaft` in a worker. */
export const runBenchmarkedElections = (task: ElectionTask): Outcomes<Election> =>
  runElectionTask(task, protocol);

/** The job definition that workers use to run these elections. */
export const benchmarkedElections = electionRunsOf(protocol, {
  module: "lib/evidence/published/benchmarked-raft",
  name: "runBenchmarkedElections",
});
