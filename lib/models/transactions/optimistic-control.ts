/**
 * Abort rates under optimistic concurrency control (OCC) and snapshot isolation, where a transaction that
 * fails validation restarts.
 *
 * Commits that write a key are modeled as a counter with dead time: after each commit, no other commit of
 * that key can succeed for a while (see `hot-keys.ts`). An access is still valid after a time V with
 * probability 1 − λk(1 − r)Vp. Here λ is the transaction rate, k is the number of accesses per transaction, r
 * is the fraction of reads, and p is the fraction of all accesses that go to the key.
 *
 * Sources: Kung and Robinson, "On optimistic methods for concurrency control", TODS 6(2), 1981, §3, for
 * validation; Berenson et al., "A critique of ANSI SQL isolation levels", SIGMOD 1995, §4.2, for
 * first-committer-wins under snapshot isolation.
 */

import { defineModel, type NumberInput } from "../../formula/model.ts";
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
import { hottestOf, meanAttempts } from "./hot-keys.ts";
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
    'which accesses are validated at commit. With "accesses", a transaction aborts if any key was overwritten after the transaction accessed it. With "reads", this check applies only to reads. With "writes" (snapshot isolation), a transaction aborts if a key that it writes was overwritten after the transaction began',
} as const;

const validatedFraction = (which: Validates, readShare: number): number =>
  which === "accesses" ? 1 : which === "reads" ? readShare : 1 - readShare;

/** Returns the mean number of attempts per transaction. See `meanAttempts` for the meaning of `commits`. */
function attemptsOf(
  commits: number,
  which: Validates,
  size: number,
  readShare: number,
  keys: number,
  hottestShare: number,
  exponent: number,
): number {
  const popularity = { keys, hottestShare, exponent };
  return meanAttempts(commits, size, validatedFraction(which, readShare), which !== "reads", popularity);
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
    rate * ((duration + pause) * attemptsOf(rate * others * exposure, ...transaction) - pause + think);
  return rootOf((rate) => clientsFor(rate) - clients, clients / (duration + think));
}

/** Attempt count reported for a transaction that never commits. */
const NEVER = 1e300;

const RESTART_DELAY = {
  tex: "\\delta",
  dimension: "time",
  min: 0,
  default: 0,
  meaning: "mean backoff before an aborted transaction restarts",
} as const satisfies NumberInput;
const UNEXPOSED_TIME = {
  tex: "u",
  dimension: "time",
  min: 0,
  default: 0,
  meaning:
    "part of the hold time in which other commits cannot cause an abort: before the snapshot is taken, and after the commit timestamp is assigned",
} as const satisfies NumberInput;
const POPULARITY = {
  hottestShare: HOTTEST_SHARE,
  exponent: {
    tex: "z",
    dimension: "one",
    min: 0,
    max: 4,
    default: 0,
    meaning:
      "Zipf exponent of key popularity. If the exponent is positive, the keys input is the actual number of keys. If the exponent is 0, keys are equally popular, except for one hot key set by the hottestShare input",
  },
} as const satisfies Record<string, NumberInput>;
const TRANSACTION = "validates, transactionSize, readShare, keys, hottestShare, exponent";
const OF_TRANSACTION = ["choice", "one", "one", "one", "one", "one"] as const;

const COMMON = {
  cites: ["Kung, Robinson 1981, §3", "Berenson et al. 1995, §4.2", "Feller 1948"],
  assumes: [
    "there is no queueing for CPUs or disks, and validation takes no time",
    "an aborted transaction retries the same accesses, and only committed writes are visible to others",
    "each access is independently a read or a write, and conflicts on different keys are independent",
  ],
  requires: [...DURATION_REQUIRES, "unexposedTime < holdTime", "exponent * hottestShare <= 0"],
  between: {
    duration: DURATION,
    exposure: {
      tex: "v",
      dimension: "time",
      meaning: "time that an access must stay valid, multiplied by the fraction of accesses that are writes",
    },
  },
  outputs: {
    attempts: one(
      "n",
      "mean number of attempts until a transaction commits; 1e300 means that the transaction never commits",
    ),
    abortShare: one("p_a", "fraction of attempts that abort"),
    commitLatency: {
      tex: "T",
      dimension: "time",
      meaning: "mean time from the first access until the transaction commits, including retries",
    },
  },
  functions: {
    windowOf: {
      tex: "V",
      arguments: ["choice", "time", "time"],
      result: "time",
      meaning:
        "time that an access must stay valid: the hold time H, or the duration S' under snapshot isolation",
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
  title: "Optimistic concurrency control under open-loop load",
  covers: SERVICE_COSTS,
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
    utilisation: one(
      "\\rho",
      "write rate of the hottest key, relative to the maximum of one commit per validation window",
    ),
  },
  outputs: COMMON.outputs,
  functions: {
    ...COMMON.functions,
    hottestOf: {
      tex: "h",
      arguments: ["choice", "one", "one", "one", "one"],
      result: "one",
      meaning:
        "fraction of transactions that access the hottest key; 0 if only reads are validated, because writes to that key then never fail",
      compute: (which: Validates, size: number, keys: number, hottestShare: number, exponent: number) =>
        which === "reads" ? 0 : hottestOf(size, { keys, hottestShare, exponent }),
    },
    triesOf: {
      tex: "n",
      arguments: ["one", ...OF_TRANSACTION],
      result: "one",
      meaning:
        "mean number of attempts, computed as the product of one factor per key of the transaction. The factor is 1/(1 − x), or e^x if only reads are validated. Here x is the mean number of other commits to the key within the validation window",
      compute: (...given: Parameters<typeof attemptsOf>) => Math.min(attemptsOf(...given), NEVER),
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
    throughput: { tex: "X", dimension: "rate", meaning: "transactions committed per second" },
    ...COMMON.outputs,
  },
  functions: {
    ...COMMON.functions,
    throughputOf: {
      tex: "X",
      arguments: ["one", "time", "time", "time", "time", ...OF_TRANSACTION],
      result: "rate",
      meaning:
        "throughput X that solves X (S'n(X) + δ(n(X) − 1) + Z) = N, found by bisection. Here n(X) is the mean number of attempts in the open-loop model, counting only conflicts with the other N − 1 clients",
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
