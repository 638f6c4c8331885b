/**
 * Latency of single-decree Paxos with one proposer, which needs one round trip to a quorum for each phase.
 *
 * See Lamport, "Paxos Made Simple", 2001, §2.2.
 */

import { majority } from "../../../core/spec/system.ts";
import { MAY_BE_ALONE, quorumInput, readFlowInputs } from "../../flow/flow-inputs.ts";
import { defineFlowModel } from "../../flow/flow-model.ts";
import {
  type Action,
  ANSWER,
  allBut,
  type Carried,
  type Flow,
  HEADER,
  OPERATION,
  sendAll,
} from "../../flow/message-flow.ts";
import { ANY_OPERATIONS } from "../../readers/coverage.ts";
import { requireThat } from "../../readers/settings.ts";

const WHERE = "paxosDecisionLatency";
/** A rate, per second, at which requests never meet. A run has only one. */
const ALONE = 1e-9;

/** Returns the flow of a proposal at node `at`. The proposer persists its own promise before it asks for others. */
function proposalAt(at: number, nodes: number, prepareQuorum: number, quorum: number): Flow {
  const askOthers = (carried: Carried, vote: string): Action[] =>
    sendAll(allBut(at, nodes), carried, () => [
      { persist: carried },
      { send: HEADER, to: at, does: [{ vote }] },
    ]);
  const accept = [...askOthers(OPERATION, "accepted"), { persist: OPERATION }, { vote: "accepted" }];
  return {
    at,
    does: [{ persist: HEADER }, ...askOthers(HEADER, "promised"), { vote: "promised" }],
    quorums: [
      { name: "promised", at, needed: prepareQuorum, does: accept },
      { name: "accepted", at, needed: quorum, does: ANSWER },
    ],
  };
}

/**
 * Predicts the time in which a lone proposer gets its value chosen.
 *
 * @example
 * models.paxosDecisionLatency({ oneWay: Array(3).fill(Array(3).fill("5 ms")), clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1 }).commitLatency; // => 0.02
 */
export const paxosDecisionLatency = defineFlowModel({
  id: WHERE,
  title: "Latency of single-decree Paxos with one proposer",
  cites: ["Lamport 2001, §2.2"],
  assumes: ["one node proposes, so no ballot is preempted"],
  covers: [...ANY_OPERATIONS, "requests timed by replies", "non-Poisson arrivals"],
  predicts: { commitLatency: "commitLatency", clientLatency: "clientLatency" },
  own: {
    prepareQuorum: { ...quorumInput("number of promises that the proposer needs"), tex: "q_1" },
    quorum: quorumInput("number of acceptors that must accept the value"),
    ...MAY_BE_ALONE,
  },
  flows: (nodes, { prepareQuorum, quorum }) =>
    Array.from({ length: nodes }, (_, at) =>
      proposalAt(at, nodes, prepareQuorum || majority(nodes), quorum || majority(nodes)),
    ),
  requires: ["prepareQuorum <= size(oneWay)", "quorum <= size(oneWay)"],
  view: "0",
  reads: "paxos",
  fromSystem(system, workload) {
    const { arrivals, clients } = workload;
    const isAlone = arrivals.process === "closed" && arrivals.clients === 1 && clients.length === 1;
    const lone = { ...workload, arrivals: { process: "poisson", rate: ALONE } as const };
    const inputs = readFlowInputs(WHERE, "paxos", "any", system, lone);
    requireThat(WHERE, isAlone, "one user must propose, because the model has no contention");
    return {
      ...inputs,
      prepareQuorum: Number(system.settings.prepareQuorum),
      quorum: Number(system.settings.quorum),
    };
  },
});
