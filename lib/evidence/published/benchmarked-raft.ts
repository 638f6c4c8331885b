/**
 * LogCabin's Raft as Ongaro benchmarked its elections (2014, ch. 9): each node's log is longer than that of the next, so that two
 * of the four survivors cannot win.
 */
import { raft } from "../../protocols/consensus/raft/raft.ts";
import type { Outcomes } from "../../runs/task.ts";
import { erased } from "../../simulation/protocol.ts";
import {
  type Election,
  type ElectionTask,
  electionRunsOf,
  runElectionTask,
} from "../../study/special/election-run.ts";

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

/** Runs its elections in a worker. */
export const runBenchmarkedElections = (task: ElectionTask): Outcomes<Election> =>
  runElectionTask(task, protocol);

/** The work of its elections. */
export const benchmarkedElections = electionRunsOf(protocol, {
  module: "lib/evidence/published/benchmarked-raft",
  name: "runBenchmarkedElections",
});
