/**
 * Strict two-phase locking under load: lock waits, deadlocks, and the onset of thrashing.
 *
 * Waits are computed in `lock-waits.ts`. Deadlocks are estimated by summing, over a transaction's lock
 * requests, the probability that a request closes a cycle of two transactions. The result is a quarter to a
 * third of the estimate in Gray et al. 1996.
 *
 * Sources: Tay, Goodman, and Suri, "Locking performance in centralized databases", TODS 10(4), 1985, who find
 * that N transactions with k locks on D keys thrash once k²N/D exceeds about 1.5; Thomasian, ICDE 1991, for
 * waits on blocked transactions.
 */

import { defineModel } from "../../formula/model.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";
import {
  ACCESSES,
  ARRIVAL_RATE,
  CLIENTS,
  DURATION,
  DURATION_EQUATION,
  DURATION_REQUIRES,
  HOTTEST_SHARE,
  THINK_TIME,
} from "./contention-symbols.ts";
import {
  type ClosedLocking,
  closedLocking,
  type Locking,
  rateForWait,
  rootOf,
  waitAtMaxRate,
} from "./lock-waits.ts";

const one = (tex: string, meaning: string) => ({ tex, dimension: "one", meaning }) as const;
const rate = (tex: string, meaning: string) => ({ tex, dimension: "rate", meaning }) as const;
const time = (tex: string, meaning: string) => ({ tex, dimension: "time", meaning }) as const;

/**
 * Physical dimensions of the last four arguments of several model functions. The arguments are transaction
 * size, hold time, duration, and conflict probability.
 */
const OF_LOCKING = ["one", "time", "time", "one"] as const;
const LOCKING = "transactionSize, holdTime, duration, conflict";
const locking = (size: number, hold: number, duration: number, conflict: number): Locking => ({
  size,
  hold,
  duration,
  conflict,
});

/**
 * Definitions shared by the open-loop and closed-loop models. Each model inserts its own equations for the
 * lock wait between the equation lists `before` and `after`.
 */
const COMMON = {
  cites: ["Tay, Goodman, Suri 1985", "Thomasian 1991"],
  assumes: [
    "transactions wait only for locks, which are granted in request order, and never for CPUs or disks",
    "no transaction accesses a key twice, and a key rarely has more than one holder",
    "deadlocks are rare enough that their cost is negligible",
  ],
  requires: DURATION_REQUIRES,
  between: {
    duration: DURATION,
    conflict: one("q", "probability that two accesses use the same key and at least one of them writes"),
    wait: time("w", "mean wait per lock request"),
    utilisation: one("\\rho", "load relative to the point at which locking starts to thrash"),
  },
  outputs: {
    blockingProbability: one("p_b", "probability that a lock request has to wait"),
    waits: one("n_w", "mean lock waits per transaction"),
    deadlocks: one("d", "mean deadlocks per transaction"),
    blockedShare: one("b", "fraction of a transaction's time spent waiting for locks"),
    commitLatency: time(
      "T",
      "mean time from the first access until the transaction ends, including lock waits",
    ),
    throughputMax: rate("X_{\\max}", "maximum throughput before locking thrashes"),
  },
  before: [DURATION_EQUATION, "conflict = (1 - readShare ^ 2) / keys"],
  after: [
    "commitLatency = duration + transactionSize * wait",
    "blockedShare = transactionSize * wait / commitLatency",
    "blockingProbability = others * transactionSize * conflict * (holdTime + (transactionSize - 1) / 2 * wait)",
    "waits = transactionSize * blockingProbability",
    "deadlocks = others * (duration - holdTime + (transactionSize - 1) / 2 * wait) * transactionSize ^ 2 * (transactionSize ^ 2 - 1) * conflict ^ 2 / 6",
  ],
} as const;

/**
 * Predicts lock waits, deadlocks, and the thrashing point of two-phase locking under open-loop load.
 *
 * @example
 * models.twoPhaseLocking({ arrivalRate: 100, transactionSize: 5, keys: 1000, holdTime: ms(30) }).waits.toFixed(3); // => "0.076"
 * models.twoPhaseLocking.evaluate({ arrivalRate: 2000, transactionSize: 5, keys: 1000, holdTime: ms(30) }).stable; // => false
 */
export const twoPhaseLocking = defineModel({
  id: "twoPhaseLocking",
  title: "Two-phase locking under open-loop load",
  covers: SERVICE_COSTS,
  cites: COMMON.cites,
  assumes: [
    ...COMMON.assumes,
    "the hottest key is modeled as an M/D/1 queue, which underestimates the wait of multi-key transactions near saturation",
  ],
  inputs: {
    arrivalRate: ARRIVAL_RATE,
    ...ACCESSES,
    hottestShare: HOTTEST_SHARE,
  },
  between: {
    ...COMMON.between,
    others: rate("\\lambda'", "arrival rate of competing transactions"),
    hotLoad: one("\\rho_h", "utilization of the hottest key"),
    evenLoad: one("\\rho_e", "utilization of a key if all were equally popular"),
    hotWait: time("w_h", "mean additional wait per request due to queueing at the hottest key"),
  },
  outputs: COMMON.outputs,
  functions: {
    mostOthers: {
      tex: "\\lambda'_{\\max}",
      arguments: OF_LOCKING,
      result: "rate",
      meaning: "highest arrival rate that has a steady state",
      compute: (...of: Parameters<typeof locking>) =>
        rateForWait(waitAtMaxRate(locking(...of)), locking(...of)),
    },
    waitAt: {
      tex: "w",
      arguments: ["rate", ...OF_LOCKING],
      result: "time",
      meaning:
        "mean wait per lock request at a given rate of competing transactions. The equation for the wait has two solutions, and bisection finds the smaller one",
      compute: (others: number, ...of: Parameters<typeof locking>) =>
        rootOf((wait) => rateForWait(wait, locking(...of)) - others, waitAtMaxRate(locking(...of))),
    },
  },
  equations: [
    ...COMMON.before,
    "others = arrivalRate",
    "hotLoad = arrivalRate * transactionSize * hottestShare * (1 - readShare ^ 2) * holdTime",
    `utilisation = max(others / mostOthers(${LOCKING}), hotLoad)`,
    "throughputMax = arrivalRate / utilisation",
    "evenLoad = min(hotLoad, arrivalRate * transactionSize * conflict * holdTime)",
    "hotWait = hottestShare * holdTime * hotLoad / 2 * (1 / (1 - hotLoad) - 1 / (1 - evenLoad))",
    `wait = waitAt(others, ${LOCKING}) + hotWait`,
    ...COMMON.after,
  ],
  requires: COMMON.requires,
  stable: ["utilisation < 1"],
});

const ofSolution = (
  tex: string,
  result: "time" | "one" | "rate",
  name: keyof ClosedLocking,
  meaning: string,
) => ({ tex, arguments: ["locking"], result, meaning, compute: (solution: ClosedLocking) => solution[name] });

/**
 * Predicts the throughput, lock waits, and thrashing point of two-phase locking with a fixed number of
 * closed-loop clients.
 *
 * @example
 * models.twoPhaseLockingClosed({ clients: 1, transactionSize: 5, keys: 1000, holdTime: ms(30) }).throughput; // => 20
 * Math.round(models.twoPhaseLockingClosed({ clients: 1, transactionSize: 8, keys: 3000, holdTime: ms(45) }).peakClients); // => 65
 */
export const twoPhaseLockingClosed = defineModel({
  id: "twoPhaseLockingClosed",
  title: "Two-phase locking with a fixed number of clients",
  cites: COMMON.cites,
  assumes: [
    ...COMMON.assumes,
    "access times vary little (peak throughput is up to 5% higher than predicted if access times are constant, and up to 10% lower if they are exponential)",
  ],
  inputs: { clients: CLIENTS, ...ACCESSES, thinkTime: THINK_TIME },
  between: {
    ...COMMON.between,
    others: rate("\\lambda'", "transaction rate of the other clients"),
    solution: { tex: "\\mathcal{N}", type: "locking", meaning: "mean lock wait and the throughput peak" },
  },
  outputs: {
    throughput: rate("X", "transactions committed per second"),
    ...COMMON.outputs,
    peakClients: one(
      "N^*",
      "number of clients that maximizes throughput; with one lock per transaction, throughput has no peak and only approaches its maximum as clients are added",
    ),
  },
  functions: {
    solve: {
      tex: "\\mathrm{MVA}",
      arguments: ["one", "time", ...OF_LOCKING],
      result: "locking",
      meaning: "solution by mean value analysis, adding one client at a time",
      compute: (clients: number, think: number, ...of: Parameters<typeof locking>) =>
        closedLocking(clients, think, locking(...of)),
    },
    waitOf: ofSolution("w", "time", "wait", "mean wait per lock request"),
    peakOf: ofSolution("N^*", "one", "peakClients", "number of clients that maximizes throughput"),
    mostOf: ofSolution("X_{\\max}", "rate", "throughputMax", "maximum throughput"),
  },
  equations: [
    ...COMMON.before,
    `solution = solve(clients, thinkTime, ${LOCKING})`,
    "peakClients = peakOf(solution)",
    "throughputMax = mostOf(solution)",
    "utilisation = clients / peakClients",
    "wait = waitOf(solution)",
    "throughput = clients / (duration + transactionSize * wait + thinkTime)",
    "others = throughput * (clients - 1) / clients",
    ...COMMON.after,
  ],
  requires: COMMON.requires,
  stable: ["utilisation <= 1"],
});
