/**
 * Deterministic transaction execution, as in Calvin. All nodes execute transactions in an agreed order, so
 * there are no aborts, and the hottest key limits throughput.
 *
 * Transactions on one key arrive in a batch once per epoch. The backlog left from earlier epochs is the mean
 * maximum of a random walk (Spitzer, Trans. AMS 82, 1956).
 *
 * Source: Thomson et al., "Calvin: fast distributed transactions for partitioned database systems", SIGMOD
 * 2012, §3. Calvin uses 10 ms epochs and grants locks in log order. Its contention index is the fraction of
 * transactions that access one hot key.
 */

import { incompleteGammaP } from "../../core/math/special.ts";
import { defineModel } from "../../formula/model.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";

/** Returns E[max(0, N − x)] for a Poisson variable N. */
function meanExcess(mean: number, x: number): number {
  const next = Math.floor(x) + 1;
  const atLeast = (count: number): number => (count <= 0 ? 1 : incompleteGammaP(count, mean));
  return Math.max(0, mean * atLeast(next - 1) - x * atLeast(next));
}

/**
 * Controls how the series for the mean backlog is summed. The first terms are added one by one. Further
 * along, at index n, one term represents a group of about n/SINGLE_TERMS terms.
 */
const SINGLE_TERMS = 200;

/**
 * Returns the mean backlog at the end of an epoch, Σ E(Sₙ)⁺/n. Each epoch, a Poisson number of transactions
 * with mean `arriving` arrives, and up to `served` complete.
 */
function epochBacklog(arriving: number, served: number): number {
  if (arriving >= served) return Number.POSITIVE_INFINITY;
  let sum = 0;
  for (let n = 1, step = 1; ; n += step) {
    step = Math.max(1, Math.floor(n / SINGLE_TERMS));
    const middle = n + (step - 1) / 2;
    const term = (step * meanExcess(middle * arriving, middle * served)) / middle;
    sum += term;
    // Stop once the terms are negligible. The terms can still grow as long as n epochs together are too short
    // to complete one transaction, so do not stop at such a small n.
    if (n * served > 1 && term <= 1e-10 * step * (sum + 1e-10)) return sum;
  }
}

const time = (tex: string, meaning: string) => ({ tex, dimension: "time", meaning }) as const;

/**
 * Predicts the latency of deterministic (Calvin-style) transactions, and the throughput limit that a hot key
 * imposes.
 *
 * @example
 * models.deterministicOrder({ arrivalRate: 1000, holdTime: ms(2), hotShare: 0.01 }).throughputMax; // => 50_000
 * models.deterministicOrder({ arrivalRate: 1000, agreementTime: ms(3), holdTime: ms(2), hotShare: 0.01 }).commitLatency.toFixed(4); // => "0.0100"
 */
export const deterministicOrder = defineModel({
  id: "deterministicOrder",
  title: "Deterministic transaction ordering (Calvin)",
  covers: SERVICE_COSTS,
  cites: ["Thomson et al. 2012, §3", "Spitzer 1956"],
  assumes: [
    "each transaction acquires all its locks in log order and holds them for a constant time",
    "transactions wait only for the hottest key, and there is no queueing for CPUs or disks",
  ],
  inputs: {
    arrivalRate: { tex: "\\lambda", dimension: "rate", min: 0, meaning: "transactions started per second" },
    epoch: { ...time("e", "epoch length: the time for which requests are batched"), above: 0, default: 0.01 },
    agreementTime: {
      ...time("g", "time from the end of an epoch until its batch is replicated to all nodes"),
      min: 0,
      default: 0,
    },
    holdTime: {
      ...time("H", "time that a transaction holds its locks, including waiting for remote reads"),
      above: 0,
    },
    hotShare: {
      tex: "h",
      dimension: "one",
      above: 0,
      max: 1,
      meaning:
        "fraction of transactions that write the hottest key (Calvin's contention index, if one node holds the key)",
    },
  },
  between: {
    utilisation: {
      tex: "\\rho",
      dimension: "one",
      meaning: "fraction of time that the hottest key is locked",
    },
  },
  outputs: {
    commitLatency: time("T", "mean time from request to completion, over all transactions"),
    hotWaitingTime: time("W", "mean lock wait of transactions on the hottest key, after sequencing"),
    throughputMax: {
      tex: "X_{\\max}",
      dimension: "rate",
      meaning: "transactions per second at which the hottest key saturates",
    },
  },
  functions: {
    leftOver: {
      tex: "\\ell",
      arguments: ["one", "one"],
      ranges: [{ min: 0 }, { min: 0 }],
      result: "one",
      meaning:
        "mean backlog of transactions on the hottest key at the end of an epoch, Σ E(Sₙ)⁺/n, where Sₙ is the arrivals minus the capacity over n epochs; the relative error is 1e-5",
      compute: epochBacklog,
    },
  },
  equations: [
    "utilisation = arrivalRate * hotShare * holdTime",
    "throughputMax = 1 / (hotShare * holdTime)",
    "hotWaitingTime = holdTime * (arrivalRate * hotShare * epoch / 2 + leftOver(arrivalRate * hotShare * epoch, epoch / holdTime))",
    "commitLatency = epoch / 2 + agreementTime + holdTime + hotShare * hotWaitingTime",
  ],
  stable: ["utilisation < 1"],
});
