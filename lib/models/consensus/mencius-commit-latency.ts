/**
 * Commit latency of Mencius under open-loop load. The wait for concurrent proposers comes from
 * `mencius-wan-commit.ts`.
 *
 * See Mao, Junqueira, and Marzullo, "Mencius: Building Efficient Replicated State Machines for WANs", OSDI
 * 2008, §4. A server proposes a request in its own next slot. A majority chooses it, but it can execute only
 * after all earlier slots. The server must therefore learn which slots every other server skipped, which
 * takes the longest round trip unless it knows of them already (`wan/mencius-skips.ts`).
 */

import { distributionFrom } from "../../core/distributions.ts";
import { DomainError } from "../../core/errors.ts";
import { sum } from "../../core/math/sum.ts";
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
import { firstNodes } from "../readers/traffic.ts";
import { READS } from "../replication/register-inputs.ts";
import { solvedOnce } from "../solved-once.ts";
import { checkLinkBudget } from "../solver-budget.ts";
import { heldCommands, knownSkips, type Proposals } from "./wan/mencius-skips.ts";
import { menciusWanCommit } from "./wan/mencius-wan-commit.ts";
import { sharesOf } from "./wan/wan-regions.ts";

const COMMIT_COSTS = commitInputs("separate");

function suggestedBy(
  server: number,
  servers: number,
  quorum: number,
  awaitsSkips: boolean,
  ownWrite: string,
  slotWait: number,
  costs: CommitCosts & { readonly reads: number },
): Flow {
  const atPeers = { ...costs, cpuExecute: (1 - costs.reads) * costs.cpuExecute };
  const others = allBut(server, servers);
  const skip: readonly Action[] = awaitsSkips ? [{ vote: "skipped" }] : [];
  const skipped: Quorum = {
    name: "skipped",
    at: server,
    needed: servers,
    cumulative: true,
    does: [{ vote: "ready" }],
  };
  const heard: readonly Action[] = [{ vote: "chosen" }, ...skip];
  const accept: readonly Action[] = [{ persist: OPERATION }, { send: HEADER, to: server, does: heard }];
  // The proposer's own write counts toward the majority, but the wait for skipped slots does not include it.
  const suggest: readonly Action[] = [...sendAll(others, OPERATION, () => accept), ...skip];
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
        does: [{ vote: "ready" }, ...syncing(costs, HEADER), ...announcing(atPeers, others, OPERATION)],
      },
      ...(awaitsSkips ? [skipped] : []),
      {
        name: "ready",
        at: server,
        needed: awaitsSkips ? 2 : 1,
        inStep: true,
        does: [{ wait: slotWait }, ...executing(costs), { answer: true }],
      },
    ],
  };
}

/**
 * Returns the mean time in which a server executes the earlier commands that the votes for its own request release.
 * With a probability of the utilization, half of an earlier such burst is still ahead of them.
 */
const catchUpTime = (proposals: Proposals, execute: number): number =>
  execute > 0 ? (heldCommands(proposals) * execute) / (1 - Math.min(1, proposals.rate * execute) / 2) : 0;

/** With more servers, one vote less saves little time, and a second flow for each server would exceed the budget. */
const FEW_SERVERS = 7;

/**
 * Returns the inputs `withoutSkips` and `slotWait`. With propagation delays alone, they give the mean of
 * `menciusWanCommit`.
 */
function amongProposers(
  given: Pick<ReturnType<typeof readFlowInputs>, "oneWay" | "clients" | "arrivalRate"> &
    Record<"quorum" | "skipDelay", number>,
  proposals: Proposals,
): Record<"withoutSkips" | "slotWait", number> {
  const { oneWay, quorum } = given;
  const servers = oneWay.length;
  // The question differs from that of `evaluatedOnce`, whose answer has another shape.
  const wan = solvedOnce(menciusWanCommit, { outputsOf: given }, () => menciusWanCommit(given));
  const extra = wan.commitLatency - wan.aloneLatency;
  const beyondQuorum = sum(
    proposals.shares.map((share, server) => {
      const trips = oneWay
        .map((row, peer) => (peer === server ? 0 : row[server].mean + oneWay[server][peer].mean))
        .sort((a, b) => a - b);
      return share * (trips[servers - 1] - trips[quorum - 1]);
    }),
  );
  // A concurrent proposal in an earlier slot takes longer than any vote. Half of those within a round trip are earlier.
  const elsewhere = 1 - sum(proposals.shares.map((share) => share ** 2));
  const isAlone = Math.exp((-proposals.rate * elsewhere * wan.aloneLatency) / 2);
  // A proposer that knows the slowest peer's skips saves one vote. One that needs no skips saves all beyond the quorum.
  const byVotes =
    servers > FEW_SERVERS || servers === quorum ? 0 : (isAlone * knownSkips(proposals)) / (servers - quorum);
  const withoutSkips = Math.min(1, Math.max(byVotes, beyondQuorum > 0 ? -extra / beyondQuorum : 0));
  return { withoutSkips, slotWait: Math.max(0, extra + withoutSkips * beyondQuorum) };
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
    "every server executes every write, and only its proposer executes a read",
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
    withoutSkips: {
      tex: "p_s",
      dimension: "one",
      min: 0,
      max: 1,
      default: 0,
      meaning:
        "fraction of proposals that wait only for a quorum, because the other servers' skips are known",
    },
    ownWrite: {
      kind: "choice",
      tex: "w",
      choices: ["beside", "first"],
      default: "beside",
      meaning:
        'whether a server persists its proposal while sending the proposal ("beside") or before sending it ("first")',
    },
    reads: READS,
    ...COMMIT_COSTS,
    // A piggybacked commit delays the other servers' requests, which the flow does not represent.
    commitMessages: {
      ...COMMIT_COSTS.commitMessages,
      choices: ["separate", "with-value"],
      default: "separate",
    },
  },
  flows(servers, { quorum, ownWrite, slotWait, withoutSkips, ...costs }) {
    const needed = quorum || majority(servers);
    return firstNodes(servers).flatMap((server) => [
      {
        ...suggestedBy(server, servers, needed, true, ownWrite, slotWait, costs),
        share: 1 - withoutSkips,
      },
      { ...suggestedBy(server, servers, needed, false, ownWrite, slotWait, costs), share: withoutSkips },
    ]);
  },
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
    const shares = sharesOf("menciusCommitLatency", oneWay.length, clients);
    const proposals = { shares, rate: arrivalRate, skipDelay: given.skipDelay };
    const { withoutSkips, slotWait } =
      proposers > 1 ? amongProposers(given, proposals) : { withoutSkips: 0, slotWait: 0 };
    const costs = readCommitCosts(system);
    return {
      ...read,
      ...costs,
      commitMessages: settings.commitMessages as "separate" | "with-value",
      quorum,
      withoutSkips,
      reads: workload.reads,
      slotWait: slotWait + catchUpTime(proposals, (1 - workload.reads) * costs.cpuExecute),
      ownWrite: settings.writeFirst === true ? ("first" as const) : ("beside" as const),
    };
  },
});
