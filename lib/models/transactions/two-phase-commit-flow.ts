/** Latency of two-phase commit under load, with a Raft log at each participant. */

import { majority } from "../../core/spec/system.ts";
import { readFlowInputs } from "../flow/flow-inputs.ts";
import { defineFlowModel } from "../flow/flow-model.ts";
import {
  type Action,
  type Carried,
  type Flow,
  HEADER,
  OPERATION,
  type Quorum,
  sendAll,
} from "../flow/message-flow.ts";
import { numbersOf, requireSystem } from "../readers/settings.ts";
import { firstNodes } from "../readers/traffic.ts";
import { send, sendToAll } from "./atomic-commit-latency.ts";

/** Returns the flow of a transaction that node `at` coordinates. */
function flowAt(at: number, leaders: readonly number[], replicas: number): Flow {
  const [prepares, decisions]: Quorum[][] = [[], []];
  const log = (quorums: Quorum[], leader: number, entry: Carried, does: readonly Action[]): Action[] => {
    if (replicas === 1) return [{ persist: entry }, ...does];
    const name = `entry ${prepares.length + decisions.length}`;
    quorums.push({ name, at: leader, needed: majority(replicas), does });
    const followers = firstNodes(replicas - 1).map((i) => leader + 1 + i);
    const ack: Action[] = [{ persist: entry }, ...send(followers[0], leader, HEADER, [{ vote: name }])];
    return [...sendAll(followers, entry, () => ack), { persist: entry }, { vote: name }];
  };
  const does = sendToAll(at, leaders, OPERATION, (one) =>
    log(prepares, one, OPERATION, send(one, at, HEADER, [{ vote: "votes" }])),
  );
  const announce = sendToAll(at, leaders, HEADER, (one) =>
    log(decisions, one, HEADER, send(one, at, HEADER, [])),
  );
  const votes: Quorum = {
    name: "votes",
    at,
    needed: leaders.length,
    does: [{ persist: HEADER }, { answer: true }, ...announce],
  };
  return { at, does, quorums: [...prepares, votes, ...decisions] };
}

/**
 * Predicts the latency of two-phase commit, including transmission and queueing.
 *
 * @example
 * models.twoPhaseCommitFlow({ oneWay: [[0, "5 ms", "5 ms"], ["5 ms", 0, "5 ms"], ["5 ms", "5 ms", 0]], clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1 }).commitLatency; // => 0.01
 */
export const twoPhaseCommitFlow = defineFlowModel({
  id: "twoPhaseCommitFlow",
  title: "Latency of two-phase commit (2PC) under load",
  cites: ["Gray, Lamport 2006, §3"],
  assumes: [
    "all nodes but the last form replica groups, and every group votes yes in every transaction",
    "the node that receives a transaction coordinates it",
  ],
  ignores: ["reads"],
  own: {
    replicas: {
      tex: "r",
      dimension: "one",
      integer: true,
      min: 1,
      default: 1,
      meaning: "number of nodes per group",
    },
  },
  flows(nodes, { replicas }) {
    const leaders = firstNodes(Math.floor((nodes - 1) / replicas)).map((group) => group * replicas);
    return firstNodes(nodes).map((at) => flowAt(at, leaders, replicas));
  },
  requires: ["2 * replicas < size(oneWay)", "size(oneWay) <= 50"],
  view: "0",
  reads: "two-phase-commit",
  fromSystem(system, workload) {
    const where = "twoPhaseCommitFlow";
    const { replicas } = numbersOf(system, "replicas");
    const participants = (system.network.placement.length - 1) / replicas;
    requireSystem(where, system, ["two-phase-commit"], { coordinator: "site", log: "raft", participants });
    return { ...readFlowInputs(where, "two-phase-commit", "any", system, workload), replicas };
  },
});
