/**
 * Commit latency of Mencius under open-loop load. The wait for concurrent proposers comes from
 * `mencius-wan-commit.ts`.
 *
 * See Mao, Junqueira, and Marzullo, "Mencius: Building Efficient Replicated State Machines for WANs", OSDI
 * 2008, §4. A server proposes a request in its own next slot. A majority chooses it, but it can execute only
 * after all earlier slots. The server must therefore learn which slots every other server skipped, which
 * takes the longest round trip.
 */

import { distributionFrom } from "../../core/distributions.ts";
import { DomainError } from "../../core/errors.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { majority, type SystemSpec } from "../../core/spec/system.ts";
import {
  announcing,
  type CommitCosts,
  commitInputs,
  executing,
  readCommitCosts,
  syncing,
} from "../flow/commit-costs.ts";
import { quorumInput, readFlowInputs, timeInput } from "../flow/flow-inputs.ts";
import { defineFlowModel } from "../flow/flow-model.ts";
import { requireModeledOptions } from "../flow/log-options.ts";
import { type Action, allBut, type Flow, HEADER, OPERATION, sendAll } from "../flow/message-flow.ts";
import { ANY_OPERATIONS } from "../readers/coverage.ts";
import { solvedOnce } from "../solved-once.ts";
import { checkLinkBudget } from "../solver-budget.ts";
import { menciusWanCommit } from "./wan/mencius-wan-commit.ts";

const COMMIT_COSTS = commitInputs("separate");

function suggestedBy(
  server: number,
  servers: number,
  quorum: number,
  ownWrite: string,
  slotWait: number,
  costs: CommitCosts,
): Flow {
  const others = allBut(server, servers);
  const heard: readonly Action[] = [{ vote: "chosen" }, { vote: "skipped" }];
  const accept: readonly Action[] = [{ persist: OPERATION }, { send: HEADER, to: server, does: heard }];
  // The proposer's own write counts toward the majority, but the wait for skipped slots does not include it.
  const suggest: readonly Action[] = [...sendAll(others, OPERATION, () => accept), { vote: "skipped" }];
  return {
    at: server,
    does:
      ownWrite === "first"
        ? [{ persist: OPERATION }, ...suggest, { vote: "chosen" }]
        : [...suggest, { persist: OPERATION }, { vote: "chosen" }],
    quorums: [
      {
        name: "chosen",
        at: server,
        needed: quorum,
        inOrder: true,
        does: [{ vote: "ready" }, ...syncing(costs, HEADER), ...announcing(costs, others, OPERATION)],
      },
      { name: "skipped", at: server, needed: servers, cumulative: true, does: [{ vote: "ready" }] },
      {
        name: "ready",
        at: server,
        needed: 2,
        inStep: true,
        does: [{ wait: slotWait }, ...executing(costs), { answer: true }],
      },
    ],
  };
}

/**
 * Returns the mean time in which a server executes the earlier commands that the votes for its own request release.
 *
 * Such a command has waited because neither this server nor all of the others have proposed since. Looking back over
 * random proposers, each number of distinct ones holds one command on average. Heartbeats release them at low rates.
 * The factor for the wait behind other such bursts is fitted to simulations at 70% load.
 */
function catchUpTime(
  servers: number,
  proposers: number,
  rate: number,
  skipDelay: number,
  execute: number,
): number {
  const held = Math.min(servers - 2, proposers - 1);
  if (held <= 0) return 0;
  const kept = skipDelay > 0 ? -Math.expm1((-rate * skipDelay) / (2 * held)) : 1;
  return held * kept * execute * (1 + Math.min(1, rate * execute) ** 2 / 2);
}

/** Random writes that take more than this fraction of a round trip make the model over 10% too slow. */
const BRIEF_WRITE = 0.3;

/**
 * Whether disks drift far apart. The flow waits for the slowest one, but a server that proposes gives up its earlier
 * slots without a write.
 */
function hasUnevenDisks({ disk, network }: SystemSpec): boolean {
  const write = disk && distributionFrom(disk.fsync);
  return write !== null && write.variance > 0 && write.mean > BRIEF_WRITE * longestRtt(network, "nodes");
}

/**
 * Predicts the commit latency, client latency, and latency breakdown of Mencius.
 *
 * @example
 * models.menciusCommitLatency({ oneWay: [[0, "10 ms", "20 ms"], ["10 ms", 0, "20 ms"], ["20 ms", "20 ms", 0]], clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1 }).commitLatency; // => 0.04
 */
export const menciusCommitLatency = defineFlowModel({
  id: "menciusCommitLatency",
  title: "Commit latency with rotating slot ownership (Mencius)",
  cites: ["Mao, Junqueira, Marzullo 2008, §4"],
  assumes: [
    "every server executes every command, as it does for writes",
    "the wait for other servers' proposals in earlier slots is constant, and as long as with propagation delays alone",
  ],
  covers: [...ANY_OPERATIONS, "concurrent proposers", "cost of execution"],
  ignores: ["cores"],
  own: {
    quorum: quorumInput("quorum size, including the proposer"),
    slotWait: timeInput(
      "W_s",
      "mean wait for concurrent proposals in earlier slots (see menciusWanCommit), and for their execution",
    ),
    ownWrite: {
      kind: "choice",
      tex: "w",
      choices: ["beside", "first"],
      default: "beside",
      meaning:
        'whether a server persists its proposal while sending the proposal ("beside") or before sending it ("first")',
    },
    ...COMMIT_COSTS,
    // A piggybacked commit delays the other servers' requests, which the flow does not represent.
    commitMessages: {
      ...COMMIT_COSTS.commitMessages,
      choices: ["separate", "with-value"],
      default: "separate",
    },
  },
  flows: (servers, { quorum, ownWrite, slotWait, ...costs }) =>
    Array.from({ length: servers }, (_, server) =>
      suggestedBy(server, servers, quorum || majority(servers), ownWrite, slotWait, costs),
    ),
  requires: ["quorum <= size(oneWay)"],
  view: "0",
  reads: "mencius",
  fromSystem(system, workload) {
    const { settings } = system;
    const read = readFlowInputs("menciusCommitLatency", "mencius", "any", system, workload);
    if (settings.commitMessages !== "with-value")
      requireModeledOptions("menciusCommitLatency", system, { commitMessages: "separate" });
    const { oneWay, clients, arrivalRate } = read;
    const quorum = Number(settings.quorum);
    const proposers = new Set(clients.map(({ replica }) => replica)).size;
    if (proposers > 1 && hasUnevenDisks(system))
      throw new DomainError("menciusCommitLatency does not model several proposers whose fsync times vary");
    if (proposers > 1) checkLinkBudget("menciusCommitLatency", oneWay.length, proposers);
    const given = { oneWay, clients, arrivalRate, quorum, skipDelay: Number(settings.skipDelay) };
    const wan = proposers > 1 ? solvedOnce(menciusWanCommit, given, () => menciusWanCommit(given)) : null;
    const costs = readCommitCosts(system);
    const catchUp = catchUpTime(oneWay.length, proposers, arrivalRate, given.skipDelay, costs.cpuExecute);
    return {
      ...read,
      ...costs,
      commitMessages: settings.commitMessages as "separate" | "with-value",
      quorum,
      slotWait: (wan === null ? 0 : Math.max(0, wan.commitLatency - wan.aloneLatency)) + catchUp,
      ownWrite: settings.writeFirst === true ? ("first" as const) : ("beside" as const),
    };
  },
});
