/**
 * Strict two-phase locking under load: lock waits, deadlocks, and the onset of thrashing.
 *
 * Waits are computed in `lock-waits.ts`. Deadlocks are counted as two-transaction cycles, request by request.
 * This gives a quarter to a third of the estimate in Gray et al. 1996.
 *
 * Sources: Tay, Goodman, and Suri, "Locking performance in centralized databases", TODS 10(4), 1985, who find
 * that N transactions with k locks on D keys thrash once k²N/D exceeds about 1.5; Thomasian, ICDE 1991, for
 * waits on blocked transactions.
 */
import { defineModel } from "../../formula/model.ts";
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
  othersAt,
  rootOf,
  waitAtMostOthers,
} from "./lock-waits.ts";

const one = (tex: string, meaning: string) => ({ tex, dimension: "one", meaning }) as const;
const rate = (tex: string, meaning: string) => ({ tex, dimension: "rate", meaning }) as const;
const time = (tex: string, meaning: string) => ({ tex, dimension: "time", meaning }) as const;

/** Dimensions of the trailing arguments that describe a `Locking`. */
const OF_LOCKING = ["one", "time", "time", "one"] as const;
const LOCKING = "transactionSize, holdTime, duration, conflict";
const locking = (size: number, hold: number, duration: number, conflict: number): Locking => ({
  size,
  hold,
  duration,
  conflict,
});

/**
 * Definitions shared by the open-loop and closed-loop models. Each puts its own equations for the wait
 * between `before` and `after`.
 */
const COMMON = {
  cites: ["Tay, Goodman, Suri 1985", "Thomasian 1991"],
  assumes: [
    "machines are never busy: only locks are waited for, in the order of the requests",
    "no transaction accesses a key twice; a key rarely has more than one holder",
    "deadlocks are so rare that what they cost does not count",
  ],
  requires: DURATION_REQUIRES,
  between: {
    duration: DURATION,
    conflict: one("q", "chance that two accesses are to one key and one of them writes"),
    wait: time("w", "mean wait of a request"),
    utilisation: one("\\rho", "load over the largest at which locking does not thrash"),
  },
  outputs: {
    blockingProbability: one("p_b", "probability that a request for a lock has to wait"),
    waits: one("n_w", "waits of a transaction"),
    deadlocks: one("d", "deadlocks of a transaction"),
    blockedShare: one("b", "share of their time that transactions wait"),
    commitLatency: time("T", "time from the first access to the end, waits included"),
    throughputMax: rate("X_{\\max}", "throughput from which on locking thrashes"),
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
  title: "Two-phase locking under an open load",
  cites: COMMON.cites,
  assumes: [
    ...COMMON.assumes,
    "the hottest key is an M/D/1 queue; near its capacity, transactions with several keys wait longer than that",
  ],
  inputs: {
    arrivalRate: ARRIVAL_RATE,
    ...ACCESSES,
    hottestShare: HOTTEST_SHARE,
  },
  between: {
    ...COMMON.between,
    others: rate("\\lambda'", "rate of the transactions that one may meet"),
    hotLoad: one("\\rho_h", "utilization of the hottest key"),
    evenLoad: one("\\rho_e", "utilization of a key if all were equally popular"),
    hotWait: time("w_h", "mean additional wait of a request because of the queue at the hottest key"),
  },
  outputs: COMMON.outputs,
  functions: {
    mostOthers: {
      tex: "\\lambda'_{\\max}",
      arguments: OF_LOCKING,
      result: "rate",
      meaning: "the largest rate for which there is a mean wait",
      compute: (...of: Parameters<typeof locking>) =>
        othersAt(waitAtMostOthers(locking(...of)), locking(...of)),
    },
    waitAt: {
      tex: "w",
      arguments: ["rate", ...OF_LOCKING],
      result: "time",
      meaning: "the smaller root of λ'(w) = λ' by bisection, λ'(w) as in lock-waits.ts",
      compute: (others: number, ...of: Parameters<typeof locking>) =>
        rootOf((wait) => othersAt(wait, locking(...of)) - others, waitAtMostOthers(locking(...of))),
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
    "times of accesses vary little: at the peak, throughput is up to 5 % higher if all are equal, and up to 10 % lower if they are exponential",
  ],
  inputs: { clients: CLIENTS, ...ACCESSES, thinkTime: THINK_TIME },
  between: {
    ...COMMON.between,
    others: rate("\\lambda'", "rate of the other clients' transactions while one runs"),
    solution: { tex: "\\mathcal{N}", type: "locking", meaning: "waits, and the peak of the throughput" },
  },
  outputs: {
    throughput: rate("X", "transactions committed a second"),
    ...COMMON.outputs,
    peakClients: one(
      "N^*",
      "clients at the largest throughput; with more of them it falls. Transactions of one lock come ever nearer to it",
    ),
  },
  functions: {
    solve: {
      tex: "\\mathrm{MVA}",
      arguments: ["one", "time", ...OF_LOCKING],
      result: "locking",
      meaning:
        "one client after the other: each meets the locks as the clients before it hold them (lock-waits.ts)",
      compute: (clients: number, think: number, ...of: Parameters<typeof locking>) =>
        closedLocking(clients, think, locking(...of)),
    },
    waitOf: ofSolution("w", "time", "wait", "mean wait of a request"),
    peakOf: ofSolution("N^*", "one", "peakClients", "clients at the largest throughput"),
    mostOf: ofSolution("X_{\\max}", "rate", "throughputMax", "the largest throughput"),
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
