/** Plans runs that represent a slow event which only runs have shown, such as a pause in a user's own code. */
import { average } from "../../core/math/sum.ts";
import type { SlowWait } from "../../simulation/timed/long-waits.ts";
import { CHEAP_REQUESTS } from "./cycles.ts";

/** The slowest wait of some runs. Times are in seconds. */
export interface ObservedCycle extends Pick<SlowWait, "what" | "longest" | "mayBeIdle"> {
  /** The time after which it repeats, or else its length. */
  readonly period: number;
  /** Whether it repeats at about the same times in all runs, so that their spread hides a partial period. */
  readonly isRegular: boolean;
  /** The standard deviation of the runs' periods, as a fraction of their mean. */
  readonly error: number;
}

/** The `error` up to which a wait is regular. */
const REGULAR = 0.2;
/** Number of periods that a run measures. It is even, because two equal waits may make up one cycle. */
export const PERIODS = 4;
/** The most requests that a run may take to cover a cycle. */
const MAX_REQUESTS = 1.5e6;

/**
 * Returns nothing if the wait is over for good, or if its period is below `shortest`. Most timeouts start no work,
 * so one counts only if runs at this `rate` cover it within its budget.
 */
export function observedCycle(
  runs: readonly (SlowWait | undefined)[],
  shortest: number,
  rate: number,
): ObservedCycle | undefined {
  const budgetOf = ({ runsOut }: SlowWait): number => (runsOut ? MAX_REQUESTS : CHEAP_REQUESTS);
  const waits = runs
    .map((one) => (one?.mayBeIdle && PERIODS * rate * one.seconds > budgetOf(one) ? one.otherwise : one))
    .filter((one): one is SlowWait => one !== undefined);
  const periods = waits.map(({ period }) => period);
  const error = Math.sqrt(average(periods.map((one) => (one / average(periods) - 1) ** 2)));
  const seconds = average(waits.map((one) => one.seconds));
  const isRegular = waits.length === runs.length && error < REGULAR;
  const period = isRegular ? average(periods) : seconds;
  const goesOn = isRegular || waits.some(({ isPending }) => isPending);
  return goesOn && period > shortest ? { ...waits[0], period, isRegular, error } : undefined;
}

/** The lengths of a run that covers a cycle, in seconds and in expected requests. */
export interface Covering {
  readonly warmUpUntil: number;
  readonly duration: number;
  readonly operations: number;
}

/** @param seconds the least time to measure */
export function covering({ period }: ObservedCycle, seconds: number, rate: number): Covering {
  const duration = Number(
    (PERIODS * Math.max(1, Math.ceil(seconds / period / PERIODS - REGULAR)) * period).toPrecision(12),
  );
  return { warmUpUntil: period, duration, operations: Math.ceil(rate * duration) };
}

export const canAfford = ({ operations }: Covering): boolean => operations <= MAX_REQUESTS;
