/**
 * Latency of the atomic register of Attiya, Bar-Noy and Dolev, under open load at any node.
 *
 * Sources: Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems", JACM 42(1), 1995, §3; for many
 * writers Lynch and Shvartsman, FTCS 1997, §3. Two rounds with a majority, and 4N messages, for a write and for a read; a read
 * that need not write back has the first round alone. What a read writes back mostly is there already, so no disk is written.
 */
import { majority } from "../../core/system.ts";
import { defineFlowModel } from "../flow/flow-model.ts";
import { type Action, type Carried, type Flow, HEADER, OPERATION, sendAll } from "../flow/message-flow.ts";
import { readRegisterInputs } from "./register-inputs.ts";

/** A round: a question to every replica, and what each does before it answers. */
function round(
  asked: number,
  replicas: number,
  question: Carried,
  answer: Carried,
  before: readonly Action[],
  vote: string,
): Action[] {
  const others = Array.from({ length: replicas }, (_, replica) => replica).filter((one) => one !== asked);
  const there = [...before, { send: answer, to: asked, does: [{ vote }] }];
  return [...sendAll(others, question, () => there), ...(asked < replicas ? [...before, { vote }] : [])];
}

/** What happens to the reads, or the writes, that a node is asked for. */
function flowAt(at: number, replicas: number, share: number, isRead: boolean, again: boolean): Flow {
  const needed = majority(replicas);
  const first = round(at, replicas, HEADER, isRead ? OPERATION : HEADER, [], "first");
  const store = round(at, replicas, OPERATION, HEADER, isRead ? [] : [{ persist: OPERATION }], "second");
  const answer: readonly Action[] = [{ answer: true }];
  return {
    at,
    share,
    does: first,
    quorums: [
      { name: "first", at, needed, does: again ? store : answer },
      ...(again ? [{ name: "second", at, needed, does: answer }] : []),
    ],
  };
}

/**
 * Mean latency of reads and writes of an ABD register, with the parts it is made of.
 *
 * @example
 * models.abdCommitLatency({ oneWay: [[0, "10 ms", "20 ms"], ["10 ms", 0, "20 ms"], ["20 ms", "20 ms", 0]], clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1 }).commitLatency; // => 0.04
 */
export const abdCommitLatency = defineFlowModel({
  id: "abdCommitLatency",
  title: "Latency of an atomic register (ABD)",
  cites: ["Attiya, Bar-Noy, Dolev 1995, §3", "Lynch, Shvartsman 1997, §3"],
  assumes: [
    "operations on one key seldom meet: replicas agree, and hold already what a read writes back",
    "`if needed` then never needs to",
  ],
  ignores: [],
  own: {
    replicas: {
      tex: "N",
      dimension: "one",
      integer: true,
      min: 0,
      default: 0,
      meaning: "nodes that hold the data, the first ones; 0 is all",
    },
    reads: { tex: "\\rho", dimension: "one", min: 0, max: 1, default: 0, meaning: "share of reads" },
    writeBack: {
      kind: "choice",
      choices: ["always", "if needed", "off"],
      default: "always",
      tex: "b",
      meaning: "whether a read writes back what it returns",
    },
  },
  flows: (nodes, { replicas, reads, writeBack }) =>
    Array.from({ length: nodes }, (_, at) => [
      flowAt(at, replicas || nodes, 1 - reads, false, true),
      flowAt(at, replicas || nodes, reads, true, writeBack === "always"),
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
