/**
 * Commit latency of the EPaxos fast path under open-loop load. Each replica leads the commands it receives.
 *
 * See Moraru, Andersen, and Kaminsky, "There Is More Consensus in Egalitarian Parliaments", SOSP 2013, §4.3.
 * As in the authors' code (efficient/epaxos, src/epaxos/epaxos.go), the first replies decide, and the client
 * gets its reply before the commit is durable.
 *
 * With a preselected ("named") fast quorum, the leader picks the replicas that reply fastest, breaking ties
 * by node ID, and persists the commit before replying.
 */

import {
  announcing,
  type CommitCosts,
  commitInputs,
  executing,
  executingEarlier,
  readCommitCosts,
  syncing,
} from "../flow/commit-costs.ts";
import { readFlowInputs } from "../flow/flow-inputs.ts";
import { defineFlowModel } from "../flow/flow-model.ts";
import { type Action, ANSWER, allBut, type Flow, sendAll } from "../flow/message-flow.ts";
import { ANY_OPERATIONS } from "../readers/coverage.ts";
import { FAST_VOTES } from "./wan/epaxos-pair.ts";

/** Returns the flow of a command led by `leader`. Each message carries one dependency per replica. */
function ledBy(
  leader: number,
  replicas: number,
  fastQuorum: number,
  dependencyBytes: number,
  named: boolean,
  costs: CommitCosts,
): Flow {
  const bytes = replicas * dependencyBytes;
  const answer = { operations: 0, bytes };
  const copy = { operations: 1, bytes };
  const others = allBut(leader, replicas);
  const accept: readonly Action[] = [
    { persist: copy },
    { send: answer, to: leader, does: [{ vote: "answers" }] },
    ...executingEarlier(costs),
  ];
  const commit = [...syncing(costs, answer), ...announcing(costs, others, copy)];
  return {
    at: leader,
    does: [{ persist: copy }, ...sendAll(others, copy, () => accept)],
    quorums: [
      {
        name: "answers",
        at: leader,
        needed: fastQuorum - 1,
        ...(named ? { among: fastQuorum - 1 } : {}),
        does: [...executing(costs), ...(named ? [...commit, ...ANSWER] : [...ANSWER, ...commit])],
      },
    ],
  };
}

/**
 * Predicts the commit latency, client latency, and latency breakdown of the EPaxos fast path.
 *
 * @example
 * models.leaderlessCommitLatency({ oneWay: [[0, "10 ms", "20 ms"], ["10 ms", 0, "20 ms"], ["20 ms", "20 ms", 0]], clients: [{ replica: 2, share: 1, roundTrip: null }], fastQuorum: 2, arrivalRate: 1 }).commitLatency; // => 0.04
 */
export const leaderlessCommitLatency = defineFlowModel({
  id: "leaderlessCommitLatency",
  title: "Commit latency without a leader (EPaxos)",
  cites: ["Moraru, Andersen, Kaminsky 2013, §4.3"],
  assumes: [
    "every replica executes every command, as it does for writes",
    "commands never interfere, so all take the fast path and none waits for dependencies",
    "a preselected fast quorum consists of the replicas with the shortest mean round trips",
  ],
  covers: [...ANY_OPERATIONS, "cost of execution"],
  ignores: ["disk bandwidth"],
  own: {
    fastQuorum: {
      tex: "Q_f",
      dimension: "one",
      integer: true,
      min: 2,
      meaning: "size of the fast quorum, including the command leader",
    },
    dependencyBytes: {
      tex: "s_d",
      dimension: "size",
      min: 0,
      default: 4,
      meaning: "size of one dependency; each message carries one per replica",
    },
    fastVotes: FAST_VOTES,
    ...commitInputs("separate", "synced"),
  },
  flows: (replicas, { fastQuorum, dependencyBytes, fastVotes, ...costs }) =>
    Array.from({ length: replicas }, (_, leader) =>
      ledBy(leader, replicas, fastQuorum, dependencyBytes, fastVotes === "named", costs),
    ),
  requires: ["fastQuorum <= size(oneWay)", "fastQuorum > size(oneWay) / 2"],
  view: "0",
  reads: "epaxos",
  fromSystem: (system, workload) => ({
    ...readFlowInputs("leaderlessCommitLatency", "epaxos", "any", system, workload),
    ...readCommitCosts(system),
    fastQuorum: Number(system.settings.fastQuorum),
    fastVotes: system.settings.fastVotes === "named" ? ("named" as const) : ("first" as const),
  }),
});
