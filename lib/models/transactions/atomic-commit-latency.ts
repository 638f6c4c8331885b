/**
 * Latency of atomic commit protocols under open-loop load, derived from their message flows. Every
 * participant must vote yes, so the slowest one determines the latency.
 *
 * Sources: Mohan, Lindsay, and Obermarck, TODS 11(4), 1986, §2 to 4; Skeen, SIGMOD 1981; Gray and Lamport,
 * TODS 31(1), 2006, §3 to 5.
 */
import { DomainError } from "../../core/errors.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { readFlowInputs } from "../flow/flow-inputs.ts";
import { defineFlowModel } from "../flow/flow-model.ts";
import {
  type Action,
  type Carried,
  type Flow,
  HEADER,
  OPERATION,
  type Quorum,
} from "../flow/message-flow.ts";
import { COMMIT_VARIANTS, type CommitVariant } from "./commit-costs.ts";

/**
 * One transaction. `origin` is the node that receives the client's request. `acceptors` holds the
 * coordinator, followed by F more acceptors in Paxos Commit.
 */
interface Transaction {
  readonly variant: CommitVariant;
  readonly origin: number;
  readonly participants: readonly number[];
  readonly acceptors: readonly number[];
}

const FORCED_WRITE: Action = { persist: HEADER };

/**
 * Sends a message that makes node `to` run the actions in `does`. If `to` is the sender, runs the actions
 * without a message.
 */
export const send = (
  from: number,
  to: number,
  carried: Carried,
  does: readonly Action[],
): readonly Action[] => (from === to ? does : [{ send: carried, to, does }]);

/**
 * Calls `send` for each node in `to`. The sender's own actions come last, because handlers send before they
 * do local work.
 */
export const sendToAll = (
  from: number,
  to: readonly number[],
  carried: Carried,
  does: (node: number) => readonly Action[],
): Action[] =>
  [...to.filter((one) => one !== from), ...to.filter((one) => one === from)].flatMap((one) =>
    send(from, one, carried, does(one)),
  );

/**
 * Broadcasts the transaction's outcome to the participants. Each participant logs and acknowledges the
 * outcome if the chosen commit protocol requires that.
 */
function broadcastOutcome({ variant, origin, participants, acceptors: [leader] }: Transaction): Action[] {
  const isAcknowledged = variant === "two-phase" || variant === "presumed-abort";
  return sendToAll(leader, participants, HEADER, (one) => [
    ...(one === origin ? [{ answer: true } as const] : []),
    ...(isAcknowledged ? [FORCED_WRITE, ...send(one, leader, HEADER, [])] : []),
  ]);
}

/**
 * Builds the flow of 2PC or 3PC. The coordinator collects the votes, logs its decision, and broadcasts it.
 */
function coordinatorFlow(transaction: Transaction): Flow {
  const { variant, origin, participants, acceptors } = transaction;
  const [leader] = acceptors;
  const votes = "votes";
  const ready = "ready";
  const requestVotes = (some: readonly number[]): Action[] =>
    sendToAll(leader, some, OPERATION, (one) => [
      FORCED_WRITE,
      ...send(one, leader, HEADER, [{ vote: votes }]),
    ]);
  const others = participants.filter((one) => one !== origin);
  // If the coordinating site is not a participant, it has no vote of its own.
  const isApart = !participants.includes(origin);
  const does = isApart
    ? [...(variant === "presumed-commit" ? [FORCED_WRITE] : []), ...requestVotes(participants)]
    : variant === "presumed-commit"
      ? send(origin, leader, OPERATION, [FORCED_WRITE, ...requestVotes(participants)])
      : [FORCED_WRITE, ...send(origin, leader, OPERATION, [{ vote: votes }, ...requestVotes(others)])];
  const all = { at: leader, needed: participants.length };
  const outcome = [
    FORCED_WRITE,
    ...broadcastOutcome(transaction),
    // The coordinator sends the decision first, so the reply waits for those sends.
    ...(isApart ? [{ answer: true } as const] : []),
  ];
  const preCommit = sendToAll(leader, participants, HEADER, (one) => [
    FORCED_WRITE,
    ...send(one, leader, HEADER, [{ vote: ready }]),
  ]);
  const quorums: readonly Quorum[] =
    variant === "three-phase"
      ? [
          { name: votes, ...all, does: preCommit },
          { name: ready, ...all, does: outcome },
        ]
      : [{ name: votes, ...all, does: outcome }];
  return { at: origin, does, quorums };
}

/**
 * Builds the flow of Paxos Commit. Each acceptor collects all votes and reports to the leader, or directly to
 * the participants in the faster variant.
 */
function paxosCommitFlow(transaction: Transaction): Flow {
  const { variant, origin, participants, acceptors } = transaction;
  const [leader, ...further] = acceptors;
  const votesAt = (acceptor: number) => `votes at ${acceptor}`;
  const vote = (from: number, to: readonly number[]): Action[] =>
    sendToAll(from, to, HEADER, (acceptor) => [{ vote: votesAt(acceptor) }]);
  const others = participants.filter((one) => one !== origin);
  const requestVotes = sendToAll(leader, others, OPERATION, (one) => [FORCED_WRITE, ...vote(one, acceptors)]);
  const begin = send(origin, leader, OPERATION, [{ vote: votesAt(leader) }, ...requestVotes]);
  const learns = variant === "paxos" ? leader : origin;
  const learners = variant === "paxos" ? [leader] : participants;
  const accepts: readonly Action[] = [{ vote: "accepted" }];
  return {
    at: origin,
    does: [FORCED_WRITE, ...begin, ...vote(origin, further)],
    quorums: [
      ...acceptors.map((acceptor) => ({
        name: votesAt(acceptor),
        at: acceptor,
        needed: participants.length,
        does: [
          FORCED_WRITE,
          ...sendToAll(acceptor, learners, HEADER, (one) => (one === learns ? accepts : [])),
        ],
      })),
      {
        name: "accepted",
        at: learns,
        needed: acceptors.length,
        // The acceptors' delays are correlated, because all of them wait for the same slowest participant.
        inStep: true,
        does: variant === "paxos" ? broadcastOutcome(transaction) : [{ answer: true }],
      },
    ],
  };
}

const count = { dimension: "one", integer: true, min: 0, default: 0 } as const;

/**
 * Predicts the mean latency of a successful atomic commit, with a breakdown by component.
 *
 * @example
 * models.atomicCommitLatency({ oneWay: [[0, "10 ms", "10 ms"], ["10 ms", 0, "10 ms"], ["10 ms", "10 ms", 0]], clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1 }).commitLatency; // => 0.04
 */
export const atomicCommitLatency = defineFlowModel({
  id: "atomicCommitLatency",
  title: "Latency of atomic commit",
  cites: ["Mohan, Lindsay, Obermarck 1986, §2 to 4", "Skeen 1981", "Gray, Lamport 2006, §3 to 5"],
  assumes: ["all participants vote yes, and no node crashes"],
  covers: [],
  ignores: ["cores"],
  own: {
    variant: {
      kind: "choice",
      choices: COMMIT_VARIANTS,
      default: "presumed-abort",
      tex: "\\mathit{variant}",
      meaning: "commit protocol",
    },
    coordinator: {
      kind: "choice",
      choices: ["one", "site"],
      default: "one",
      tex: "\\mathit{coordinator}",
      meaning:
        'whether one dedicated node coordinates all transactions ("one"), or each transaction is coordinated by the site where it began ("site")',
    },
    participants: {
      ...count,
      tex: "N",
      meaning:
        "number of participants per transaction; the participants are consecutive nodes, starting at the first node or at the coordinating site; 0 means all nodes except those dedicated to the coordinator and acceptors",
    },
    toleratedFaults: {
      ...count,
      tex: "F",
      meaning: "number of acceptor failures to tolerate, out of 2F + 1 acceptors",
    },
    colocated: {
      kind: "choice",
      choices: ["no", "yes"],
      default: "no",
      tex: "\\mathit{colocated}",
      meaning: "whether the coordinator and acceptors run on the first participants' nodes",
    },
  },
  flows(nodes, { variant, participants, toleratedFaults, colocated, coordinator }) {
    const isTogether = colocated === "yes";
    const size = participants || nodes - (isTogether ? 0 : 2 * toleratedFaults + 1);
    if (size < 1)
      throw new DomainError(
        `atomicCommitLatency: ${nodes} nodes leave no participant; add nodes, or set colocated to "yes"`,
      );
    const all = Array.from({ length: size }, (_, one) => one);
    const first = isTogether ? 0 : size;
    const acceptors = Array.from({ length: toleratedFaults + 1 }, (_, i) => first + i);
    const isPaxos = variant === "paxos" || variant === "faster-paxos";
    if (coordinator === "site" && !isPaxos) {
      const after = isTogether ? 0 : 1;
      return Array.from({ length: nodes }, (_, origin) =>
        coordinatorFlow({
          variant,
          origin,
          acceptors: [origin],
          participants: all.map((one) => (origin + after + one) % nodes),
        }),
      );
    }
    const flowOf = isPaxos ? paxosCommitFlow : coordinatorFlow;
    return all.map((origin) => flowOf({ variant, origin, participants: all, acceptors }));
  },
  requires: ["participants <= size(oneWay)", "2 * toleratedFaults < size(oneWay)"],
  view: "0",
  reads: "atomic-commit",
  fromSystem: (system, workload) => ({
    ...readFlowInputs("atomicCommitLatency", "atomic-commit", "any", system, { ...workload, reads: 0 }),
    ...commitSettings(system),
  }),
});

/** Converts a system's commit settings to this model's inputs. */
function commitSettings({ settings }: SystemSpec) {
  return {
    variant: settings.variant as CommitVariant,
    participants: Number(settings.participants),
    toleratedFaults: Number(settings.toleratedFaults),
    colocated: settings.colocated ? ("yes" as const) : ("no" as const),
    coordinator: settings.coordinator === "site" ? ("site" as const) : ("one" as const),
  };
}
