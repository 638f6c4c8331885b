/** The one test for a trend, which serves latencies, losses, backlogs, and metrics alike. */
import { average } from "../../core/math/sum.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";

/** For each run, the values of its consecutive parts. */
export type Parts = readonly (readonly number[])[];

export interface Trend {
  /** False if the runs lack values. The trend is then level at 0. */
  readonly isKnown: boolean;
  /** The mean of each part over the runs, and the means of the two halves. */
  readonly means: readonly number[];
  readonly first: number;
  readonly second: number;
  /** The second half minus the first, in each run and over all runs. */
  readonly changes: readonly number[];
  readonly change: Interval;
  /** The change within the second half. */
  readonly late: Interval;
  /** The range of the means. */
  readonly swing: number;
  /** The change that the median step would make. It is 0 for a spike or a single step, as from a fault. */
  readonly sustained: number;
  /** Whether most steps and the last ones take part in a rise. */
  readonly isEven: boolean;
}

/** Relative change that counts as growth. A linear rise from the start gives 0.33 or more, even after a long warm-up. */
export const GROWTH = 0.25;
/** Fraction of the mean step from which a step takes part in a rise. */
const EVEN = 0.33;

const halvesOf = (values: readonly number[]): number[] =>
  [values.slice(0, values.length >> 1), values.slice(-(values.length >> 1))].map(average);
const changesIn = (parts: Parts): number[] => parts.map(halvesOf).map(([from, to]) => to - from);

export function trendOf(given: Parts, level: number): Trend {
  const isKnown = given.length > 1 && given.every((one) => one.length > 1 && one.every(Number.isFinite));
  const parts = isKnown ? given : [0, 1].map(() => [0, 0]);
  const means = parts[0].map((_, at) => average(parts.map((one) => one[at])));
  const half = means.length >> 1;
  const changes = changesIn(parts);
  const [change, late] = [changes, changesIn(parts.map((one) => one.slice(-Math.max(2, half))))].map((all) =>
    replicationInterval(all, level),
  );
  const steps = means.slice(1).map((mean, at) => (mean - means[at]) * (means.length - half));
  const sustained = [...steps].sort((a, b) => a - b)[(steps.length - 1) >> 1];
  const [first, second] = halvesOf(means);
  const isEven =
    Math.min(sustained, average(steps.slice(-Math.ceil(half / 2)))) > EVEN * Math.abs(second - first);
  const swing = Math.max(...means) - Math.min(...means);
  return { isKnown, means, first, second, changes, change, late, swing, sustained, isEven };
}

/** Whether a value rises to the end of the runs, and clearly by more than `least`. */
export const grows = (trend: Trend, least = GROWTH * Math.abs(trend.first)): boolean =>
  trend.isEven && trend.change.low > least;

/** Whether the halves clearly differ by more than `least`, in either direction. */
export const drifts = ({ change }: Trend, least: number): boolean =>
  Math.max(change.low, -change.high) > least;
