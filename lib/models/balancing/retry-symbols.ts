/** Inputs shared by the retry models. */
import { ARRIVAL_RATE, SERVICE_TIME } from "../queueing/queue-symbols.ts";

/** The load, the client timeout, and the retry limits. */
export const RETRY_INPUTS = {
  arrivalRate: { ...ARRIVAL_RATE, meaning: "mean requests per second at each server, retries excluded" },
  serviceTime: SERVICE_TIME,
  timeout: {
    tex: "\\tau",
    dimension: "time",
    above: 0,
    meaning: "time after which a client gives an attempt up",
  },
  retries: {
    tex: "r",
    dimension: "one",
    integer: true,
    min: 0,
    max: 1000,
    default: 3,
    meaning: "retries at most",
  },
  budget: {
    tex: "b",
    dimension: "one",
    min: 0,
    default: 1e9,
    meaning: "retries allowed for each request on average; the default is no budget",
  },
} as const;
