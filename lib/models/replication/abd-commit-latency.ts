/**
 * Latency of the ABD atomic register under open-loop load, with clients at any node.
 *
 * See Attiya, Bar-Noy, and Dolev, "Sharing Memory Robustly in Message-Passing Systems", JACM 42(1), 1995, §3,
 * and, for multiple writers, Lynch and Shvartsman, FTCS 1997, §3. Reads and writes each take two majority
 * rounds and 4N messages. A read that needs no write-back takes only the first round. Replicas usually
 * already have the value that a read writes back, so write-backs cause no disk write.
 */

import { majority } from "../../core/spec/system.ts";
import { defineFlowModel } from "../flow/flow-model.ts";
import {
  type Action,
  type Carried,
  type Flow,
  HEADER,
  OPERATION,
  ringFrom,
  sendAll,
} from "../flow/message-flow.ts";
import { ANY_OPERATIONS } from "../readers/coverage.ts";
import { asRead, asWrite, READS, readRegisterInputs } from "./register-inputs.ts";

/**
 * Returns the message flow of one quorum round. A request goes to every replica, and each replica runs the
 * actions in `before` and then replies.
 */
export function round(
  coordinator: number,
  replicas: readonly number[],
  request: Carried,
  reply: Carried,
  before: readonly Action[],
  vote: string,
): Action[] {
  const others = replicas.filter((one) => one !== coordinator);
  const onReplica = [...before, { send: reply, to: coordinator, does: [{ vote }] }];
  return [
    ...sendAll(others, request, () => onReplica),
    ...(replicas.includes(coordinator) ? [...before, { vote }] : []),
  ];
}

/**
 * Returns the message flow of the operations that node `at` coordinates: reads if `isRead` is true, and
 * writes otherwise.
 */
function flowAt(at: number, replicas: number, share: number, isRead: boolean, secondRound: boolean): Flow {
  const needed = majority(replicas);
  const all = ringFrom(0, replicas, replicas);
  const first = round(at, all, HEADER, isRead ? OPERATION : HEADER, [], "first");
  const store = round(at, all, OPERATION, HEADER, isRead ? [] : [{ persist: OPERATION }], "second");
  const answer: readonly Action[] = [{ answer: true }];
  return {
    at,
    share,
    does: first,
    quorums: [
      { name: "first", at, needed, does: secondRound ? store : answer },
      ...(secondRound ? [{ name: "second", at, needed, does: answer }] : []),
    ],
  };
}

/**
 * Predicts the latency of reads and writes on an ABD register, with its breakdown.
 *
 * @example
 * models.abdCommitLatency({ oneWay: [[0, "10 ms", "20 ms"], ["10 ms", 0, "20 ms"], ["20 ms", "20 ms", 0]], clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1 }).commitLatency; // => 0.04
 */
export const abdCommitLatency = defineFlowModel({
  id: "abdCommitLatency",
  title: "Latency of an atomic register (ABD)",
  cites: ["Attiya, Bar-Noy, Dolev 1995, §3", "Lynch, Shvartsman 1997, §3"],
  assumes: [
    "operations on the same key rarely overlap, so replicas agree and already have the value that a read writes back",
    "if the writeBack setting is `if needed`, no read ever needs to write back",
  ],
  covers: [...ANY_OPERATIONS, "requests timed by replies"],
  own: {
    replicas: {
      tex: "N",
      dimension: "one",
      integer: true,
      min: 0,
      default: 0,
      meaning: "number of nodes that store the data, starting from node 0; 0 means all",
    },
    reads: READS,
    writeBack: {
      kind: "choice",
      choices: ["always", "if needed", "off"],
      default: "always",
      tex: "b",
      meaning: "whether a read writes back the value that it returns",
    },
  },
  flows: (nodes, { replicas, reads, writeBack }) =>
    Array.from({ length: nodes }, (_, at) => [
      asWrite(reads, flowAt(at, replicas || nodes, 1 - reads, false, true)),
      asRead(reads, flowAt(at, replicas || nodes, reads, true, writeBack === "always")),
    ]).flat(),
  requires: ["replicas <= size(oneWay)"],
  view: "0",
  reads: "abd",
  fromSystem: (system, workload) => ({
    ...readRegisterInputs("abdCommitLatency", "abd", system, workload),
    replicas: Number(system.settings.replicas),
    reads: workload.reads,
    writeBack: system.settings.writeBack as "always" | "if needed" | "off",
  }),
});
