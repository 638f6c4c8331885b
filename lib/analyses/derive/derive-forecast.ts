/** Tells the user early on if a derivation will take more than a minute. */
import type { Behavior } from "../../derive/trace/screening.ts";
import { isWorthNotice, longJobNotice, SETTLING_SECONDS } from "../../measure/progress/progress.ts";

/**
 * The usual work of a derivation's two stages, in steps of the first. That stage finds the idle latency and
 * the load. It takes few but long steps if timers drive the protocol.
 */
const IDLE_STEPS = { timed: 20, other: 240 } as const;
/** The second stage fits and validates the formula. This is about the fewest steps that it takes. */
const LOADED_STEPS = 90;
/** Duration of a step under load, relative to a step of the first stage. */
const LOADED_COST = { timed: 1, other: 2 } as const;

/** Receives the progress of a derivation. */
export interface DeriveForecast {
  /** Starts the first stage. */
  idle(behavior: Behavior): void;
  /** Starts the second stage. */
  loaded(): void;
  step(): void;
}

/** Estimates the duration from the time per step. Calls `announce` at most once. */
export function deriveForecast(name: string, announce: (notice: string) => void): DeriveForecast {
  const clock = (): number => performance.now() / 1000;
  const begun = clock();
  let kind: keyof typeof IDLE_STEPS = "other";
  let since = begun;
  let done = 0;
  let total = 0;
  let cost = 1;
  let isTold = false;
  return {
    idle(behavior) {
      kind = behavior === "timed" ? "timed" : "other";
      since = clock();
      total = IDLE_STEPS[kind] + LOADED_STEPS * LOADED_COST[kind];
    },
    loaded() {
      cost = LOADED_COST[kind];
      total = done + LOADED_STEPS * cost;
    },
    step() {
      done += cost;
      const now = clock();
      // The first steps include compilation, so they are slower than the rest.
      if (isTold || now - since < 2 * SETTLING_SECONDS || done < 3) return;
      const seconds = now - begun + ((total - done) * (now - since)) / done;
      if (!isWorthNotice(seconds, now - begun)) return;
      isTold = true;
      const what = kind === "timed" ? "the protocol's timers" : "the protocol's work per request";
      const cause =
        `The main cost is ${what}, because derive simulates hundreds of cluster sizes and loads. ` +
        "To finish sooner, use simulate or sweep for the points that you need.";
      announce(longJobNotice(name, seconds, "guess", cause));
    },
  };
}
