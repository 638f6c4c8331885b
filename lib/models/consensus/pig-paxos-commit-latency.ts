/**
 * Commit latency of PigPaxos (Multi-Paxos through relay nodes) with a stable leader under open-loop load.
 *
 * See Charapko, Ailijiang, and Demirbas, "PigPaxos: Devouring the Communication Bottlenecks in Distributed
 * Consensus", SIGMOD 2021, §3. For each operation, the leader picks a random relay in each group of
 * followers. The relay forwards the accept and replies for the whole group once every member has voted, so a
 * group is as slow as its slowest member.
 */

import { DomainError, show } from "../../core/errors.ts";
import { realPlacement } from "../../core/spec/real-sites.ts";
import { majority } from "../../core/spec/system.ts";
import type { StructuredInput } from "../../formula/model.ts";
import {
  announcing,
  type CommitCosts,
  commitInputs,
  executing,
  executingEarlier,
  readCommitCosts,
  syncing,
} from "../flow/commit-costs.ts";
import { leaderInput, leaderOf, quorumInput, readFlowInputs } from "../flow/flow-inputs.ts";
import { defineFlowModel } from "../flow/flow-model.ts";
import { TO_ALL } from "../flow/log-options.ts";
import {
  type Action,
  allBut,
  type Flow,
  HEADER,
  OPERATION,
  type Quorum,
  sendAll,
} from "../flow/message-flow.ts";
import { ANY_OPERATIONS } from "../readers/coverage.ts";
import { votersOf } from "./commit-inputs.ts";
import { COMMIT_INPUTS } from "./commit-symbols.ts";

/** The input that assigns each node to a region. It is null if groups are not based on regions. */
const regions: StructuredInput<readonly number[] | null, readonly number[] | null> & {
  readonly default: null;
} = {
  kind: "structured",
  type: "regions",
  tex: "\\mathcal{R}",
  meaning:
    "region index of each node, used to form one relay group per region; if null, the number of relay groups comes from the input named groups",
  unit: "1",
  default: null,
  read(where, given) {
    if (given === null || (Array.isArray(given) && given.every(Number.isInteger))) return given;
    throw new DomainError(`${where} must be null or a list of each node's region index, got ${show(given)}`);
  },
};

/**
 * Splits the followers into relay groups. If regions are given, there is one group per region. Otherwise, the
 * groups are ranges of consecutive node IDs, of nearly equal size.
 */
function groupsOf(
  followers: readonly number[],
  groups: number,
  regionOf: readonly number[] | null,
): readonly (readonly number[])[] {
  if (regionOf !== null)
    return [...new Set(followers.map((node) => regionOf[node]))].map((region) =>
      followers.filter((node) => regionOf[node] === region),
    );
  const parts = Array.from({ length: groups }, (): number[] => []);
  for (const [place, node] of followers.entries())
    parts[Math.floor((place * groups) / followers.length)].push(node);
  return parts;
}

/**
 * Returns the message-flow steps and quorums for replicating to one group of followers through the node
 * `relay`. The relay sends the leader a first reply once all but the `slack` slowest members have voted. The
 * relay sends a second reply once the remaining members have voted.
 */
function byRelay(
  leader: number,
  group: readonly number[],
  relay: number,
  slack: number,
  costs: CommitCosts,
): { does: Action[]; votes: Quorum[] } {
  const soon = Math.max(1, group.length - slack);
  const answers = soon === group.length ? [soon] : [soon, group.length];
  const names = answers.map((_, i) => `${i === 0 ? "group" : "rest"} of ${relay}`);
  const vote: readonly Action[] = names.map((name) => ({ vote: name }));
  const others = group.filter((node) => node !== relay);
  const forward = sendAll(others, OPERATION, () => [
    { persist: OPERATION },
    { send: HEADER, to: relay, does: vote },
    ...executingEarlier(costs),
  ]);
  return {
    does: [
      {
        send: OPERATION,
        to: relay,
        does: [...forward, { persist: OPERATION }, ...vote, ...executingEarlier(costs)],
      },
    ],
    votes: answers.map((needed, i) => ({
      name: names[i],
      at: relay,
      needed,
      chance: 1 / group.length,
      does: [
        {
          send: HEADER,
          to: leader,
          does: [{ vote: "accepted", weight: needed - (i === 0 ? 0 : answers[i - 1]) }],
        },
      ],
    })),
  };
}

function ledBy(
  leader: number,
  quorum: number,
  groups: readonly (readonly number[])[],
  slack: number,
  inOrder: boolean,
  costs: CommitCosts,
): Flow {
  const parts = groups.map((group) => group.map((relay) => byRelay(leader, group, relay, slack, costs)));
  const does: Action[] = [
    ...executing(costs),
    { answer: true },
    ...syncing(costs, HEADER),
    ...announcing(costs, groups.flat(), OPERATION),
  ];
  return {
    at: leader,
    does: [
      ...parts.map((relays): Action => ({ oneOf: relays.map(({ does }) => does) })),
      { persist: OPERATION },
      { vote: "accepted" },
    ],
    quorums: [
      ...parts.flat().flatMap(({ votes }) => votes),
      { name: "accepted", at: leader, needed: quorum, inOrder, does },
    ],
  };
}

/**
 * Predicts the commit latency, client latency, and latency breakdown of PigPaxos.
 *
 * @example
 * models.pigPaxosCommitLatency({ oneWay: Array(5).fill(Array(5).fill("5 ms")), clients: [{ replica: 0, share: 1, roundTrip: null }], groups: 2, arrivalRate: 1 }).commitLatency; // => 0.02
 */
export const pigPaxosCommitLatency = defineFlowModel({
  id: "pigPaxosCommitLatency",
  title: "Commit latency through relays (PigPaxos)",
  cites: ["Charapko, Ailijiang, Demirbas 2021, §3"],
  assumes: [
    "all clients send requests to one stable leader, and no relay times out",
    "each operation picks a random relay in each group",
  ],
  covers: [...ANY_OPERATIONS, "requests timed by replies", "cost of execution"],
  own: {
    leader: leaderInput(),
    quorum: quorumInput("number of nodes that must store an entry, including the leader"),
    groups: {
      tex: "r",
      dimension: "one",
      integer: true,
      min: 1,
      default: 1,
      meaning: "number of relay groups",
    },
    answers: COMMIT_INPUTS.answers,
    regions,
    relaySlack: {
      tex: "g",
      dimension: "one",
      integer: true,
      min: 0,
      default: 0,
      meaning: "number of slowest group members that a relay does not wait for",
    },
    ...commitInputs("piggybacked"),
  },
  flows: (nodes, { leader, quorum, groups, answers, regions, relaySlack, ...costs }) => {
    const parts = groupsOf(allBut(leader, nodes), groups, regions);
    return [ledBy(leader, quorum || majority(nodes), parts, relaySlack, answers === "applied", costs)];
  },
  requires: ["leader < size(oneWay)", "quorum <= size(oneWay)", "groups <= size(oneWay) - 1"],
  view: "leader",
  reads: "pig-paxos",
  fromSystem: (system, workload) => {
    const leader = leaderOf(system);
    const common = readFlowInputs("pigPaxosCommitLatency", "pig-paxos", leader, system, workload, TO_ALL);
    votersOf("pigPaxosCommitLatency", system, leader);
    return {
      ...common,
      ...readCommitCosts(system),
      leader,
      quorum: Number(system.settings.quorum),
      groups: Math.max(1, Number(system.settings.groups)),
      regions: Number(system.settings.groups) === 0 ? realPlacement(system.network) : null,
      relaySlack: Number(system.settings.relaySlack),
      answers: system.settings.answerWhen === "chosen" ? ("chosen" as const) : ("applied" as const),
    };
  },
});
