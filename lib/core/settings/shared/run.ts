/** Settings for the seed and for the length and number of runs. */
import { COUNT, PERIOD, type Rows } from "./row.ts";

const RUNS = { ...COUNT, max: 1e6 } as const;
/** Pilot runs store every latency, at eight bytes each. */
const OPERATIONS = { ...COUNT, max: 1e8 } as const;

export const RUN_SETTINGS = {
  seed: {
    ...COUNT,
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    meaning: "random seed, from 0 to 2^53 - 1; by default, one is picked and printed",
  },
  precision: {
    dimension: "one",
    above: 0,
    below: 1,
    default: "0.05",
    meaning: "run until the confidence interval's half-width is at most this fraction of the mean",
  },
  measure: {
    listOf: "one",
    meaning:
      "metrics that the precision setting applies to, such as clientLatency.p99 or the recovery time leaderElectedAfterCrash; these metrics are listed first in the results",
  },
  by: {
    listOf: "one",
    shadowable: true,
    meaning:
      "splits the latencies by the clients' site, the kind of operation, a protocol's tag, or several (site,kind)",
  },
  horizon: {
    ...PERIOD,
    meaning:
      "with clients=none: how long a run waits for the events being timed, such as a leader election; defaults to 10 min after the last fault",
  },
  runs: {
    ...RUNS,
    meaning:
      "fixed number of independent runs; replaces the precision setting; with fewer than 5, confidence intervals come from consecutive batches",
  },
  operations: {
    ...OPERATIONS,
    replaces: ["duration"],
    meaning:
      "number of measured operations per run; by default, enough to estimate the p99 latency on the given network",
  },
  duration: {
    ...PERIOD,
    shadowable: true,
    replaces: ["operations", "horizon"],
    meaning: "simulated time for which each run measures after its warm-up; replaces the operations setting",
  },
  warmUp: {
    ...OPERATIONS,
    min: 0,
    meaning:
      "number of unmeasured operations at the start of each run, or mser-5 to detect the warm-up automatically; defaults to 1000, or more if round trips are long",
  },
} as const satisfies Rows;
