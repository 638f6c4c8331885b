/**
 * Inputs and equations shared by the contention models (two-phase locking and optimistic concurrency
 * control).
 */
import type { NumberInput, Quantity } from "../../formula/model.ts";

const count = { dimension: "one", integer: true, min: 1 } as const;
const unlessStated = { dimension: "time", min: 0, default: 0 } as const;

export const ARRIVAL_RATE = {
  tex: "\\lambda",
  dimension: "rate",
  above: 0,
  meaning: "transactions begun a second, none of them given up",
} as const satisfies NumberInput;

export const CLIENTS = {
  ...count,
  tex: "N",
  max: 1e6,
  meaning: "clients, each with one transaction after the other",
} as const satisfies NumberInput;

export const THINK_TIME = {
  ...unlessStated,
  tex: "Z",
  meaning: "time of a client between the end of a transaction and the next one's first access",
} as const satisfies NumberInput;

export const ACCESSES = {
  transactionSize: {
    ...count,
    tex: "k",
    max: 1e5,
    meaning: "keys that a transaction accesses, one after the other",
  },
  readShare: {
    tex: "r",
    dimension: "one",
    min: 0,
    below: 1,
    default: 0,
    meaning: "share of the accesses that only read",
  },
  keys: {
    tex: "D",
    dimension: "one",
    min: 1,
    max: 1e15,
    meaning: "keys, all alike; of uneven ones 1/Σp², which is 1 over keyConflict's sameKey",
  },
  holdTime: {
    tex: "H",
    dimension: "time",
    above: 0,
    meaning: "mean time from an access to its transaction's end, without waits: lockHoldTime",
  },
  executionTime: {
    ...unlessStated,
    tex: "S",
    meaning: "time from the first access to the end, without waits; 0: accesses come evenly until the end",
  },
} as const satisfies Record<string, NumberInput>;

export const HOTTEST_SHARE = {
  tex: "p_1",
  dimension: "one",
  min: 0,
  max: 1,
  default: 0,
  meaning: "share of the accesses that go to the hottest key; 0: it is like the others",
} as const satisfies NumberInput;

export const DURATION = {
  tex: "S'",
  dimension: "time",
  meaning: "time from the first access to the end, without waits",
} as const satisfies Quantity;

/**
 * With k evenly spaced accesses and one more gap before the end, the duration is k gaps and the mean hold
 * time is (k + 1)/2 gaps.
 */
export const DURATION_EQUATION =
  "duration = executionTime > 0 ? executionTime : 2 * transactionSize / (transactionSize + 1) * holdTime";

/** No key is held longer than the first one, and the last access must come before the end. */
export const DURATION_REQUIRES = ["holdTime <= duration", "duration <= 2 * holdTime"] as const;
