/**
 * Inputs and equations shared by the contention models (two-phase locking and optimistic concurrency
 * control).
 */
import type { NumberInput, Quantity } from "../../formula/model.ts";

const count = { dimension: "one", integer: true, min: 1 } as const;
const optionalTime = { dimension: "time", min: 0, default: 0 } as const;

export const ARRIVAL_RATE = {
  tex: "\\lambda",
  dimension: "rate",
  above: 0,
  meaning: "transactions started per second; none are abandoned",
} as const satisfies NumberInput;

export const CLIENTS = {
  ...count,
  tex: "N",
  max: 1e6,
  meaning: "number of clients, each of which runs one transaction at a time",
} as const satisfies NumberInput;

export const THINK_TIME = {
  ...optionalTime,
  tex: "Z",
  meaning: "client think time between the end of one transaction and the first access of the next",
} as const satisfies NumberInput;

export const ACCESSES = {
  transactionSize: {
    ...count,
    tex: "k",
    max: 1e5,
    meaning: "number of keys that a transaction accesses, in sequence",
  },
  readShare: {
    tex: "r",
    dimension: "one",
    min: 0,
    below: 1,
    default: 0,
    meaning: "fraction of accesses that are reads",
  },
  keys: {
    tex: "D",
    dimension: "one",
    min: 1,
    max: 1e15,
    meaning:
      "number of equally popular keys; for skewed access, use 1/Σp², where p is each key's access probability (Σp² is the sameKey output of the keyConflict model)",
  },
  holdTime: {
    tex: "H",
    dimension: "time",
    above: 0,
    meaning: "mean time from an access until its transaction ends, excluding lock waits (see lockHoldTime)",
  },
  executionTime: {
    ...optionalTime,
    tex: "S",
    meaning:
      "time from the first access until the transaction ends, excluding lock waits; if 0, this time is derived from holdTime, assuming evenly spaced accesses",
  },
} as const satisfies Record<string, NumberInput>;

export const HOTTEST_SHARE = {
  tex: "p_1",
  dimension: "one",
  min: 0,
  max: 1,
  default: 0,
  meaning: "fraction of accesses that go to the hottest key, or 0 if there is no hot key",
} as const satisfies NumberInput;

export const DURATION = {
  tex: "S'",
  dimension: "time",
  meaning: "time from the first access until the transaction ends, excluding lock waits",
} as const satisfies Quantity;

/**
 * Derives a transaction's duration from the mean time for which it holds a key. Suppose that the
 * transaction's k accesses are separated by equal gaps, and that one more gap follows the last access. The
 * duration is then k gaps, and a key is held for (k + 1)/2 gaps on average.
 */
export const DURATION_EQUATION =
  "duration = executionTime > 0 ? executionTime : 2 * transactionSize / (transactionSize + 1) * holdTime";

/**
 * Bounds on a transaction's duration. The duration is at least the mean time that a key is held, because no
 * key is held for longer than the whole transaction. The duration is at most twice that mean, or else the
 * last of the evenly spaced accesses would come after the transaction ends.
 */
export const DURATION_REQUIRES = ["holdTime <= duration", "duration <= 2 * holdTime"] as const;
