/**
 * Commit latency of PBFT under open-loop load.
 *
 * The primary sends a pre-prepare, followed by all-to-all prepare and commit phases. Each phase needs a
 * quorum of 2f + 1 out of 3f + 1 nodes. Every node replies, and the client waits for f + 1 replies.
 *
 * Source: Castro and Liskov, "Practical Byzantine Fault Tolerance", OSDI 1999, §4.1 and §4.2.
 */

import { DomainError } from "../../core/errors.ts";
import type { ModelGiven } from "../../formula/model.ts";
import type { FLOW_INPUTS } from "../flow/flow-inputs.ts";
import { defineFlowModel } from "../flow/flow-model.ts";
import { type Action, allBut, type Flow, HEADER, OPERATION, sendAll } from "../flow/message-flow.ts";
import { evaluatedOnce } from "../solved-once.ts";
import { quorumOf } from "./byzantine-costs.ts";
import { REPLIES, type Replies, repliesNeeded } from "./client-replies.ts";
import { readSignedInputs, SIGNATURES, SIGNED_BYTES, type Signatures } from "./signed-messages.ts";

/** Builds the message flow for a request that arrives at node `entry`. Node 0 is the primary. */
function flowFrom(entry: number, nodes: number, own: Signatures & Replies): Flow {
  const { signTime, verifyTime } = own;
  const replies = repliesNeeded(nodes, own);
  const needed = quorumOf(nodes);
  const all = Array.from({ length: nodes }, (_, node) => node);
  const votes = (phase: string, from: number): Action[] =>
    sendAll(allBut(from, nodes), HEADER, (to) => [{ vote: `${phase} ${to}` }]);
  // The pre-prepare counts as the primary's vote.
  const prepare = (node: number): readonly Action[] => [
    { compute: 2 * verifyTime + signTime },
    { persist: OPERATION },
    { vote: `prepared ${node}`, weight: 2 },
    ...votes("prepared", node),
  ];
  const order: readonly Action[] = [
    { compute: signTime },
    { persist: OPERATION },
    { vote: "prepared 0" },
    ...sendAll(allBut(0, nodes), OPERATION, prepare),
  ];
  return {
    at: entry,
    replies,
    replySaves: SIGNED_BYTES,
    does: entry === 0 ? order : [{ send: OPERATION, to: 0, does: order }],
    quorums: [
      ...all.map((node) => ({
        name: `prepared ${node}`,
        at: node,
        needed,
        verifies: { votes: needed - (node === 0 ? 1 : 2), each: verifyTime },
        does: [
          { compute: signTime },
          { persist: HEADER },
          ...votes("committed", node),
          { vote: `committed ${node}` },
        ] as const,
      })),
      ...all.map((node) => ({
        name: `committed ${node}`,
        at: node,
        needed,
        verifies: { votes: needed - 1, each: verifyTime },
        inOrder: true,
        does: replies > 1 || node === entry ? ([{ answer: true }] as const) : [],
      })),
    ],
  };
}

/**
 * Predicts the mean commit latency and client latency of PBFT, with a breakdown by component.
 *
 * @example
 * models.pbftCommitLatency({ oneWay: Array(4).fill(Array(4).fill("10 ms")), clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1 }).commitLatency; // => 0.03
 */
export const pbftCommitLatency = defineFlowModel({
  id: "pbftCommitLatency",
  title: "Commit latency of PBFT",
  cites: ["Castro, Liskov 1999, §4.2"],
  assumes: ["node 0 is the primary, there are no view changes, and requests are not batched"],
  covers: ["uneven keys", "forwarding"],
  ignores: ["cores", "disk bandwidth", "headers"],
  own: { ...SIGNATURES, ...REPLIES },
  flows: (nodes, own) => Array.from({ length: nodes }, (_, entry) => flowFrom(entry, nodes, own)),
  requires: ["size(oneWay) >= 4"],
  view: "0",
  reads: "pbft",
  fromSystem: (system, workload) => {
    const read = readSignedInputs("pbftCommitLatency", "pbft", system, workload);
    if (fillsWindow(read, Number(system.settings.inFlight)))
      throw new DomainError(
        "pbftCommitLatency: at this rate the primary reaches its inFlight limit and batches requests, which the model does not cover",
      );
    return read;
  },
});

/** Whether the mean number of requests in flight exceeds half of the window, which is then often full. */
function fillsWindow(given: ModelGiven<typeof FLOW_INPUTS>, window: number): boolean {
  const answer = evaluatedOnce(pbftCommitLatency, given);
  return !answer.stable || Number(given.arrivalRate) * answer.outputs.commitLatency > window / 2;
}
