/**
 * Commit latency of Mencius under open-loop load, with one server proposing at a time. For concurrent
 * proposers, see `mencius-wan-commit.ts`.
 *
 * See Mao, Junqueira, and Marzullo, "Mencius: Building Efficient Replicated State Machines for WANs", OSDI
 * 2008, §4. A server proposes a request in its own next slot. A majority chooses it, but it can execute only
 * after all earlier slots. The server must therefore learn which slots every other server skipped, which
 * takes the longest round trip.
 */
import { majority } from "../../core/spec/system.ts";
import { quorumInput, readFlowInputs } from "../flow/flow-inputs.ts";
import { defineFlowModel } from "../flow/flow-model.ts";
import { type Action, allBut, type Flow, HEADER, OPERATION, sendAll } from "../flow/message-flow.ts";

function suggestedBy(server: number, servers: number, quorum: number, ownWrite: string): Flow {
  const others = allBut(server, servers);
  const heard: readonly Action[] = [{ vote: "chosen" }, { vote: "skipped" }];
  const accept: readonly Action[] = [{ persist: OPERATION }, { send: HEADER, to: server, does: heard }];
  return {
    at: server,
    does:
      ownWrite === "first"
        ? [{ persist: OPERATION }, ...sendAll(others, OPERATION, () => accept), ...heard]
        : [...sendAll(others, OPERATION, () => accept), { persist: OPERATION }, ...heard],
    quorums: [
      {
        name: "chosen",
        at: server,
        needed: quorum,
        inOrder: true,
        does: [{ vote: "ready" }, ...sendAll(others, HEADER, () => [])],
      },
      { name: "skipped", at: server, needed: servers, cumulative: true, does: [{ vote: "ready" }] },
      { name: "ready", at: server, needed: 2, inStep: true, does: [{ answer: true }] },
    ],
  };
}

/**
 * Predicts the commit latency, client latency, and latency breakdown of Mencius with one proposer at a time.
 *
 * @example
 * models.menciusCommitLatency({ oneWay: [[0, "10 ms", "20 ms"], ["10 ms", 0, "20 ms"], ["20 ms", "20 ms", 0]], clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1 }).commitLatency; // => 0.04
 */
export const menciusCommitLatency = defineFlowModel({
  id: "menciusCommitLatency",
  title: "Commit latency with rotating slot ownership (Mencius)",
  cites: ["Mao, Junqueira, Marzullo 2008, §4"],
  assumes: [
    "no other server has a proposal in flight in an earlier slot, so the proposer only needs to learn that the other servers have skipped their earlier slots",
  ],
  ignores: ["concurrent proposers"],
  own: {
    quorum: quorumInput("quorum size, including the proposer"),
    ownWrite: {
      kind: "choice",
      tex: "w",
      choices: ["beside", "first"],
      default: "beside",
      meaning:
        'whether a server persists its proposal while sending the proposal ("beside") or before sending it ("first")',
    },
  },
  flows: (servers, { quorum, ownWrite }) =>
    Array.from({ length: servers }, (_, server) =>
      suggestedBy(server, servers, quorum || majority(servers), ownWrite),
    ),
  requires: ["quorum <= size(oneWay)"],
  view: "0",
  reads: "mencius",
  fromSystem: (system, workload) => ({
    ...readFlowInputs("menciusCommitLatency", "mencius", "any", system, workload),
    quorum: Number(system.settings.quorum),
    ownWrite: system.settings.writeFirst === true ? ("first" as const) : ("beside" as const),
  }),
});
