/**
 * Optional protocol members that describe how long a system takes to reach steady state or to adapt to load.
 */
import type { PopularitySpec } from "../core/random/key-popularity.ts";
import type { RandomStream } from "../core/random/random.ts";

/** The load from the start of a run until `seconds` later. */
export interface LoadHistory {
  /** Returns the request rate at a given time, per second. */
  readonly rateAt: (time: number) => number;
  readonly seconds: number;
  readonly random: RandomStream;
}

/** Irrational steps with small continued fractions. Any number of their multiples lie evenly in [0, 1). */
const PHASE_STEPS = [(Math.sqrt(5) - 1) / 2, Math.SQRT2 - 1, (Math.sqrt(13) - 3) / 2];

/** One of the runs that are spread over a cycle. */
export interface SpreadRun {
  readonly index: number;
  /** The time from the start of the run to the middle of its measurement, as a fraction of the cycle. */
  readonly middle: number;
}

/**
 * Returns a node's phase at the start of a spread run. Neighbors take different steps through the cycle.
 *
 * Each odd run measures the mirror image of the phases of the run before it. A latency that grows evenly during the
 * cycle thus has the same mean in every pair (antithetic sampling).
 */
export function phaseOf(run: SpreadRun | undefined, node: number): number | undefined {
  if (run === undefined) return undefined;
  const pair = Math.floor(run.index / 2);
  const phase = 0.5 + node * Math.SQRT1_2 + pair * PHASE_STEPS[node % PHASE_STEPS.length];
  const start = run.index % 2 === 0 ? phase : -phase - 2 * run.middle;
  return start - Math.floor(start);
}

export interface Settling<Settings> {
  /**
   * Returns the seconds that a request spends in the system without any queueing. Define this member if that
   * time exceeds a few round trips. Each run then lasts a large multiple of that time, so that starting with
   * an empty system does not bias the results.
   */
  readonly stay?: (settings: Settings) => number;
  /**
   * Returns the period, in seconds, with which the latency varies, as it does between two clock synchronizations.
   * Studies then measure whole periods.
   */
  readonly cycle?: (settings: Settings) => number;
  /** True if a node can start anywhere in its cycle, at the oracle's `startPhase`. */
  readonly startsInCycle?: true;
  /**
   * Describes state that starts empty, such as caches. For each such piece of state, returns the number of
   * requests needed to fill it (`warmUp`) and the number of requests in one expiry cycle (`cycle`). Studies
   * warm up and measure for at least that many requests.
   *
   * `rate` is in requests per second, and is infinite for a closed-loop workload. Without `popularity`, keys
   * are uniformly distributed.
   */
  readonly fills?: (
    settings: Settings,
    load: { readonly rate: number; readonly keys: number; readonly popularity?: PopularitySpec | undefined },
  ) => readonly { readonly warmUp: number; readonly cycle: number }[];
  /**
   * Returns the seconds that the system needs to detect and route around a node that is down from the start.
   * The sizing search starts measuring only after that time. Defaults to 1.5 times the longest duration among
   * the protocol's settings.
   */
  readonly noticesCrash?: (settings: Settings) => number;
  /** Seconds within which a failed leader is replaced, if that takes longer than a client waits. Default runs outlast them. */
  readonly failoverTime?: (settings: Settings) => number;
  /** Describes how the system adapts to its load, as an autoscaler does. */
  readonly adapts?: {
    /** Returns the time needed to adapt, or 0 if these settings disable adaptation. */
    seconds(settings: Settings): number;
    /** Returns the settings that start the system in its steady state for this request rate. */
    to(settings: Settings, rate: number): Readonly<Record<string, number>>;
    /**
     * Like `to`, but returns the settings that match the system's state after the given history of load.
     * Define this member if the system's state depends on more than the current rate.
     */
    after?(settings: Settings, history: LoadHistory): Readonly<Record<string, number>>;
  };
}
