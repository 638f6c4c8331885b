/**
 * Commit latency of Mencius across regions, with several servers proposing concurrently.
 *
 * See "delayed commit" in Mao, Junqueira, and Marzullo, "Mencius: Building Efficient Replicated State
 * Machines for WANs", OSDI 2008, §4. The calculation is in `mencius-wan-distribution.ts`.
 */

import { majority } from "../../../core/spec/system.ts";
import { defineModel } from "../../../formula/model.ts";
import {
  type ClientPlace,
  type Delays,
  FLOW_INPUTS,
  quorumInput,
  readFlowInputs,
} from "../../flow/flow-inputs.ts";
import { checkLinkBudget } from "../../solver-budget.ts";
import { COMMIT_FUNCTIONS } from "../commit-functions.ts";
import { type Atoms, meanDelay } from "../quorums/atoms.ts";
import { MenciusWan } from "./mencius-wan-distribution.ts";
import { distributionOverRegions, sharesOf, TO_CLIENTS } from "./wan-regions.ts";

/**
 * Lower bound on the default `skipDelay`, in seconds. The default is the longest round-trip time or this
 * bound, whichever is larger.
 */
const MIN_SKIP_DELAY = 0.05;

function lawOf(
  delays: Delays,
  places: readonly ClientPlace[],
  rate: number,
  quorum: number,
  skipDelay: number,
): Atoms {
  const shares = sharesOf("menciusWanCommit", delays.length, places);
  checkLinkBudget("menciusWanCommit", delays.length, shares.filter((share) => share > 0).length);
  const longest = Math.max(...delays.flatMap((row, i) => row.map(({ mean }, j) => (i === j ? 0 : mean))));
  const wan = new MenciusWan(
    delays,
    shares.map((share) => share * rate),
    quorum || majority(delays.length),
    skipDelay || Math.max(MIN_SKIP_DELAY, 2 * longest),
  );
  return distributionOverRegions(shares, (server) => wan.lawOf(server));
}

const farthest = (delays: Delays, places: readonly ClientPlace[]): number =>
  places.reduce(
    (sum, { share, replica }) =>
      sum +
      share *
        Math.max(
          ...delays.map((row, other) =>
            other === replica ? 0 : row[replica].mean + delays[replica][other].mean,
          ),
        ),
    0,
  );

const time = (tex: string, meaning: string) => ({ tex, dimension: "time", meaning }) as const;

/**
 * Predicts the commit latency (mean, median, and p99) of Mencius across regions with concurrent proposers.
 *
 * @example
 * models.menciusWanCommit({ oneWay: [[0, "10 ms", "20 ms"], ["10 ms", 0, "20 ms"], ["20 ms", "20 ms", 0]], clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1 }).commitLatency.toFixed(9); // => "0.040000000"
 */
export const menciusWanCommit = defineModel({
  id: "menciusWanCommit",
  title: "Mencius commit latency across regions, with concurrent proposers",
  cites: ["Mao, Junqueira, Marzullo 2008, §4", "Lamport 1978 (clocks of slots)"],
  assumes: [
    "latency consists only of propagation delays, each fixed at its mean; there is no queueing or disk time",
    "arrivals are Poisson, and there are no faults",
    "the estimate of each proposer's position in the slot sequence ignores information that reaches a server indirectly through other proposers; for a remote server whose peers rarely propose, the real latency is up to 20% lower than predicted",
  ],
  covers: ["client distance", "unequal links", "concurrent proposers", "reads", "uneven keys", "headers"],
  inputs: {
    oneWay: FLOW_INPUTS.oneWay,
    clients: FLOW_INPUTS.clients,
    arrivalRate: FLOW_INPUTS.arrivalRate,
    quorum: quorumInput("quorum size, including the proposer"),
    skipDelay: {
      tex: "\\tau",
      dimension: "time",
      min: 0,
      default: 0,
      meaning:
        "interval at which a server broadcasts the number of its next slot; 0 selects the longest round-trip time or 50 ms, whichever is larger",
    },
  },
  between: {
    law: { tex: "\\mathcal{L}", type: "law", meaning: "commit latency distribution over all operations" },
  },
  outputs: {
    commitLatency: time(
      "T_c",
      "mean commit latency, from when a request reaches its server until the reply is sent",
    ),
    commitLatencyP50: time("T_{c,50}", "median commit latency"),
    commitLatencyP99: time("T_{c,99}", "99th percentile of the commit latency"),
    clientLatency: time("T", "mean latency seen by the client"),
    aloneLatency: time(
      "T_1",
      "mean latency if only one server proposed at a time, which equals the round-trip time from the proposer to its farthest peer",
    ),
  },
  functions: {
    size: {
      tex: "\\#",
      arguments: ["delays"],
      result: "one",
      meaning: "number of servers",
      compute: (delays: Delays) => delays.length,
    },
    lawOf: {
      tex: "\\mathcal{L}",
      arguments: ["delays", "places", "rate", "one", "time"],
      result: "law",
      meaning:
        "distribution of the commit latency; a proposer waits for a majority, for the other servers to skip their earlier slots, and for concurrent proposals in earlier slots to be decided (see mencius-wan-distribution.ts)",
      compute: lawOf,
    },
    mean: {
      tex: "E",
      arguments: ["law"],
      result: "time",
      meaning: "mean of a distribution",
      compute: meanDelay,
    },
    quantile: COMMIT_FUNCTIONS.quantile,
    farthest: {
      tex: "D_{\\max}",
      arguments: ["delays", "places"],
      result: "time",
      meaning: "mean round-trip time from the proposer to its farthest peer",
      compute: farthest,
    },
    toClients: TO_CLIENTS,
  },
  equations: [
    "law = lawOf(oneWay, clients, arrivalRate, quorum, skipDelay)",
    "commitLatency = mean(law)",
    "commitLatencyP50 = quantile(law, 0.5)",
    "commitLatencyP99 = quantile(law, 0.99)",
    "clientLatency = commitLatency + toClients(clients)",
    "aloneLatency = farthest(oneWay, clients)",
  ],
  requires: ["quorum <= size(oneWay)"],
  reads: ["mencius"],
  fromSystem(system, workload) {
    const { oneWay, clients, arrivalRate } = readFlowInputs(
      "menciusWanCommit",
      "mencius",
      "any",
      system,
      workload,
    );
    const { quorum, skipDelay } = system.settings;
    return { oneWay, clients, arrivalRate, quorum: Number(quorum), skipDelay: Number(skipDelay) };
  },
});
