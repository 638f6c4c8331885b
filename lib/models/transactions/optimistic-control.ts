/**
 * Abort rates under optimistic concurrency control (OCC) and snapshot isolation, where a transaction that
 * fails validation restarts.
 *
 * Commits that write a key are modeled as a counter with dead time (see `hot-keys.ts`). An access is still
 * valid after a time V with probability 1 − λk(1 − r)Vp, where p is the key's fraction of all accesses.
 *
 * Sources: Kung and Robinson, "On optimistic methods for concurrency control", TODS 6(2), 1981, §3, for
 * validation; Berenson et al., "A critique of ANSI SQL isolation levels", SIGMOD 1995, §4.2, for
 * first-committer-wins under snapshot isolation.
 */
import { defineModel, type NumberInput } from "../../formula/model.ts";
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
import { hottestOf, triesAtKeys } from "./hot-keys.ts";
import { rootOf } from "./lock-waits.ts";

const VALIDATES = ["accesses", "reads", "writes"] as const;
type Validates = (typeof VALIDATES)[number];

const one = (tex: string, meaning: string) => ({ tex, dimension: "one", meaning }) as const;
const validates = {
  kind: "choice",
  choices: VALIDATES,
  default: "accesses",
  tex: "\\mathit{validates}",
  meaning:
    "accesses that must not have been overwritten: all, or only reads, since they happened; or writes, since the first access (snapshot isolation)",
} as const;

const judgedOf = (which: Validates, readShare: number): number =>
  which === "accesses" ? 1 : which === "reads" ? readShare : 1 - readShare;

/** Returns the mean number of attempts per transaction. See `meanAttempts` for the meaning of `commits`. */
function triesOf(
  commits: number,
  which: Validates,
  size: number,
  readShare: number,
  keys: number,
  hottestShare: number,
  exponent: number,
): number {
  const popularity = { keys, hottestShare, exponent };
  return triesAtKeys(commits, size, judgedOf(which, readShare), which !== "reads", popularity);
}

/**
 * Returns the throughput of closed-loop clients that retry until they commit. A client conflicts only with
 * the commits of the other clients.
 */
function closedThroughput(
  clients: number,
  think: number,
  duration: number,
  pause: number,
  exposure: number,
  ...transaction: [
    which: Validates,
    size: number,
    readShare: number,
    keys: number,
    hottest: number,
    exponent: number,
  ]
): number {
  const others = (clients - 1) / clients;
  const clientsFor = (rate: number): number =>
    rate * ((duration + pause) * triesOf(rate * others * exposure, ...transaction) - pause + think);
  return rootOf((rate) => clientsFor(rate) - clients, clients / (duration + think));
}

/** Attempt count reported for a transaction that never commits. */
const NEVER = 1e300;

const RESTART_DELAY = {
  tex: "\\delta",
  dimension: "time",
  min: 0,
  default: 0,
  meaning: "mean pause before a failed transaction restarts",
} as const satisfies NumberInput;
const UNEXPOSED_TIME = {
  tex: "u",
  dimension: "time",
  min: 0,
  default: 0,
  meaning:
    "part of that time in which others do no harm: before a snapshot is taken, and once its own commit has a timestamp",
} as const satisfies NumberInput;
const POPULARITY = {
  hottestShare: HOTTEST_SHARE,
  exponent: {
    tex: "z",
    dimension: "one",
    min: 0,
    max: 4,
    default: 0,
    meaning: "Zipf's exponent of the keys, which are then all of them; 0: as many alike, and the hottest",
  },
} as const satisfies Record<string, NumberInput>;
const TRANSACTION = "validates, transactionSize, readShare, keys, hottestShare, exponent";
const OF_TRANSACTION = ["choice", "one", "one", "one", "one", "one"] as const;

const COMMON = {
  cites: ["Kung, Robinson 1981, §3", "Berenson et al. 1995, §4.2", "Feller 1948"],
  assumes: [
    "machines are never busy, and validation takes no time",
    "who fails does the same again; only what commits is seen by others",
    "each access reads or writes by itself, and meets others at its key whatever the transaction meets elsewhere",
  ],
  requires: [...DURATION_REQUIRES, "unexposedTime < holdTime", "exponent * hottestShare <= 0"],
  between: {
    duration: DURATION,
    exposure: {
      tex: "v",
      dimension: "time",
      meaning: "time that an access must stay valid, times the share of accesses that write",
    },
  },
  outputs: {
    attempts: one("n", "tries until a transaction commits, mean; 1e300: it never does"),
    abortShare: one("p_a", "share of the tries that fail"),
    commitLatency: {
      tex: "T",
      dimension: "time",
      meaning: "time from the first access to the end of the try that commits",
    },
  },
  functions: {
    windowOf: {
      tex: "V",
      arguments: ["choice", "time", "time"],
      result: "time",
      meaning: "H, or S' under snapshot isolation",
      compute: (which: Validates, holdTime: number, duration: number) =>
        which === "writes" ? duration : holdTime,
    },
  },
  before: [
    DURATION_EQUATION,
    "exposure = (1 - readShare) * (windowOf(validates, holdTime, duration) - unexposedTime)",
  ],
  after: [
    "abortShare = 1 - 1 / attempts",
    "commitLatency = attempts * duration + (attempts - 1) * restartDelay",
  ],
} as const;

/**
 * Predicts the abort rate and latency of optimistic concurrency control or snapshot isolation under open-loop
 * load.
 *
 * @example
 * models.optimisticControl({ arrivalRate: 100, transactionSize: 5, keys: 1000, holdTime: ms(30) }).attempts.toFixed(3); // => "1.078"
 * models.optimisticControl({ arrivalRate: 10, transactionSize: 1, keys: 1, holdTime: ms(50) }).attempts; // => 2
 */
export const optimisticControl = defineModel({
  id: "optimisticControl",
  title: "Optimistic concurrency control under an open load",
  cites: COMMON.cites,
  assumes: COMMON.assumes,
  inputs: {
    validates,
    arrivalRate: ARRIVAL_RATE,
    ...ACCESSES,
    ...POPULARITY,
    restartDelay: RESTART_DELAY,
    unexposedTime: UNEXPOSED_TIME,
  },
  between: {
    ...COMMON.between,
    utilisation: one("\\rho", "writes of the hottest key in the time in which one of them can succeed"),
  },
  outputs: COMMON.outputs,
  functions: {
    ...COMMON.functions,
    hottestOf: {
      tex: "h",
      arguments: ["choice", "one", "one", "one", "one"],
      result: "one",
      meaning:
        "share of the transactions that ask for the hottest key; 0 where only reads are judged, so that writes do not fail there",
      compute: (which: Validates, size: number, keys: number, hottestShare: number, exponent: number) =>
        which === "reads" ? 0 : hottestOf(size, { keys, hottestShare, exponent }),
    },
    triesOf: {
      tex: "n",
      arguments: ["one", ...OF_TRANSACTION],
      result: "one",
      meaning:
        "the product over its keys, each of them once, of 1/(1 − x), where others commit x writes of the key in the time that the access must stay valid, mean over what is asked for; of e^x where only reads are judged",
      compute: (...given: Parameters<typeof triesOf>) => Math.min(triesOf(...given), NEVER),
    },
  },
  equations: [
    ...COMMON.before,
    "utilisation = arrivalRate * exposure * hottestOf(validates, transactionSize, keys, hottestShare, exponent)",
    `attempts = triesOf(arrivalRate * exposure, ${TRANSACTION})`,
    ...COMMON.after,
  ],
  requires: COMMON.requires,
  stable: ["utilisation < 1"],
});

/**
 * Predicts the throughput, abort rate, and latency of optimistic concurrency control or snapshot isolation
 * with a fixed number of clients.
 *
 * @example
 * models.optimisticControlClosed({ clients: 1, transactionSize: 5, keys: 1000, holdTime: ms(30) }).throughput; // => 20
 */
export const optimisticControlClosed = defineModel({
  id: "optimisticControlClosed",
  title: "Optimistic concurrency control with a fixed number of clients",
  cites: COMMON.cites,
  assumes: COMMON.assumes,
  inputs: {
    validates,
    clients: CLIENTS,
    ...ACCESSES,
    thinkTime: THINK_TIME,
    ...POPULARITY,
    restartDelay: RESTART_DELAY,
    unexposedTime: UNEXPOSED_TIME,
  },
  between: COMMON.between,
  outputs: {
    throughput: { tex: "X", dimension: "rate", meaning: "transactions committed a second" },
    ...COMMON.outputs,
  },
  functions: {
    ...COMMON.functions,
    throughputOf: {
      tex: "X",
      arguments: ["one", "time", "time", "time", "time", ...OF_TRANSACTION],
      result: "rate",
      meaning:
        "the root of X (S'n(X) + δ(n(X) − 1) + Z) = N by bisection, where a try meets the commits of N − 1 clients, and n is that of an open load",
      compute: closedThroughput,
    },
  },
  equations: [
    ...COMMON.before,
    `throughput = throughputOf(clients, thinkTime, duration, restartDelay, exposure, ${TRANSACTION})`,
    "attempts = max(1, (clients / throughput - thinkTime + restartDelay) / (duration + restartDelay))",
    ...COMMON.after,
  ],
  requires: COMMON.requires,
});
