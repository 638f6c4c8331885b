/** Inputs shared by the retry models. */
import { ARRIVAL_RATE, SERVICE_TIME } from "../queueing/queue-symbols.ts";

/** The load, the client timeout, and the retry limits. */
export const RETRY_INPUTS = {
  arrivalRate: { ...ARRIVAL_RATE, meaning: "arrival rate per server, excluding retries" },
  serviceTime: SERVICE_TIME,
  timeout: {
    tex: "\\tau",
    dimension: "time",
    above: 0,
    meaning: "client timeout for each attempt",
  },
  retries: {
    tex: "r",
    dimension: "one",
    integer: true,
    min: 0,
    max: 1000,
    default: 3,
    meaning: "maximum retries per request",
  },
  budget: {
    tex: "b",
    dimension: "one",
    min: 0,
    default: 1e9,
    meaning:
      "retry budget: the mean number of retries allowed per request; the default is effectively unlimited",
  },
} as const;
