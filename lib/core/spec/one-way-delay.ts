/**
 * Finds the one-way delay for a given distribution of round-trip times.
 *
 * The two directions draw their delays independently, so the one-way delay must be a convolution square root of
 * the round trip. Half of the round trip would average two draws and shorten the tail. The root is fitted by
 * expectation maximization, as the weights of a fixed set of delays. Some distributions have no exact root,
 * and get the closest fit. For a sample of only a few values, that fit exceeds the largest of them.
 */

import {
  type Distribution,
  type DistributionSpec,
  distributionFrom,
  empirical,
  scaled,
} from "../distributions.ts";
import { bisect } from "../math/bisect.ts";
import { sum } from "../math/sum.ts";
import { formatQuantity } from "../units.ts";
import { notesWithin, withFileNotes } from "./file-notes.ts";
import type { SystemSpec } from "./system.ts";

/** Probabilities at which the round trip is matched, from 0.0009 to 0.999994. They are densest in the middle. */
const LEVELS = Array.from({ length: 77 }, (_, i) => 1 / (1 + Math.exp(7 - i / 4)));
const ITERATIONS = 200;
/** Delays with a smaller probability are dropped. */
const NEGLIGIBLE = 1e-9;
/** Relative allowance for rounding, when a sum of two delays is compared with a round trip. */
const ROUNDING = 1e-9;
/** A single round-trip time with at least this probability is matched by itself. */
const NOTABLE_ATOM = 0.01;

/** Relative error of the p99 from which a note says that the fit is poor. */
const POOR_FIT = 0.1;
/** The largest probability of a sum of delays beyond the longest round trips. A larger one would show in a p99.9. */
const MAX_BEYOND = 3e-4;

/** The root of the round trips that `key` identifies, and the notes on its misses. */
interface Fit {
  readonly key: string;
  readonly root: Distribution;
  readonly misses: readonly string[];
}

/** The last fit, because a sweep builds the same network for many points. */
let last: Fit | undefined;

/** Returns the distribution of which two independent draws add up to `roundTrip`. It has half the mean. */
export function oneWayDelay(roundTrip: Distribution): Distribution {
  if (roundTrip.variance === 0 || !Number.isFinite(roundTrip.mean)) return scaled(roundTrip, 0.5);
  const fit = fitOf(roundTrip);
  // Each network gets its own spec, because equal round trips may come from different files.
  const root = distributionFrom(fit.root.spec);
  withFileNotes(root.spec, [...notesWithin(roundTrip.spec), ...fit.misses]);
  return root;
}

/** Whether two independent one-way delays can add up to these round trips. */
export const hasIndependentHalves = (roundTrip: Distribution): boolean =>
  roundTrip.variance === 0 || !Number.isFinite(roundTrip.mean) || fitOf(roundTrip).misses.length === 0;

function fitOf(roundTrip: Distribution): Fit {
  const key = JSON.stringify(roundTrip.spec);
  if (last?.key !== key) {
    const root = fittedRoot(roundTrip);
    last = { key, root, misses: missesOf(root, roundTrip) };
  }
  return last;
}

/** Returns a note if two draws from `root` miss the tail of the round trip, as they do if both can be in a slow mode. */
function missesOf(root: Distribution, roundTrip: Distribution): string[] {
  const { values, weights = [] } = root.spec as Extract<DistributionSpec, { distribution: "empirical" }>;
  const probabilityUpTo = (time: number): number =>
    sum(values.map((value, i) => (weights[i] ?? 1) * root.cdf(time - value))) /
    (sum(weights) || values.length);
  const p99 = bisect(0, 2 * root.maximum, (time) => probabilityUpTo(time) < 0.99, { steps: 20 }).high;
  // A p99 next to a gap between two modes may fall on either side.
  const isClose =
    p99 >= (1 - POOR_FIT) * roundTrip.quantile(0.985) && p99 <= (1 + POOR_FIT) * roundTrip.quantile(0.995);
  const longest = roundTrip.quantile(0.9999);
  const beyond = 1 - probabilityUpTo((1 + POOR_FIT) * longest);
  if (isClose && beyond <= MAX_BEYOND) return [];
  const found = formatQuantity(p99, "time");
  const stated = formatQuantity(roundTrip.quantile(0.99), "time");
  const limit = formatQuantity(longest, "time");
  const miss = isClose
    ? `${Number((100 * beyond).toPrecision(2))}% of the simulated ones are far above ${limit}`
    : `their simulated p99 is ${found} instead of ${stated}`;
  return [`rtt: no independent one-way delays add up to these round trips, so ${miss}; set oneWay instead`];
}

/** Whether the delay of any link is random. */
export const hasJitter = (s: Pick<SystemSpec, "network">): boolean =>
  s.network.oneWay.some((row) =>
    row.some((link) => link.distribution !== "deterministic" && distributionFrom(link).variance > 0),
  );

/** Whether messages wait for earlier ones that drew a longer delay. */
export const holdsBack = (s: SystemSpec): boolean =>
  s.network.order === "stream" && s.network.jitterMode === undefined && hasJitter(s);

const ascending = (values: readonly number[]): number[] => [...new Set(values)].sort((a, b) => a - b);

function fittedRoot(roundTrip: Distribution): Distribution {
  const times = ascending(LEVELS.map((level) => roundTrip.quantile(level)));
  const least = roundTrip.minimum / 2;
  // A round trip may be slow in both directions, or in one while the other is typical.
  const typical = roundTrip.quantile(0.5) / 2;
  const shortest = Math.max(least, times[0] / 4);
  const delays = ascending(times.flatMap((time) => [time / 2, Math.max(shortest, time - typical)]));
  const fitted = fittedWeights(delays, binsOf(roundTrip, times));
  const values = delays.filter((_, i) => fitted[i] > NEGLIGIBLE);
  const weights = fitted.filter((weight) => weight > NEGLIGIBLE);
  // The fit ignores where a time lies within its bin, which leaves a small error in the mean.
  const excess = empirical({ values, weights }).mean - least;
  const stretch = excess > 0 ? (roundTrip.mean / 2 - least) / excess : 1;
  return empirical({ values: values.map((value) => least + stretch * (value - least)), weights });
}

/** A range of round-trip times, which ends at `upTo`, and its probability. */
interface Bin {
  readonly upTo: number;
  readonly probability: number;
}

function binsOf(roundTrip: Distribution, times: readonly number[]): Bin[] {
  const edges = times.flatMap((time) => {
    const below = time * (1 - ROUNDING);
    const above = time * (1 + ROUNDING);
    return roundTrip.cdf(above) - roundTrip.cdf(below) >= NOTABLE_ATOM ? [below, above] : [above];
  });
  const cumulative = [0, ...edges.map((edge) => roundTrip.cdf(edge)), 1];
  return [...edges, Number.POSITIVE_INFINITY].map((upTo, i) => ({
    upTo,
    probability: Math.max(0, cumulative[i + 1] - cumulative[i]),
  }));
}

/** Returns the probabilities of the delays under which their pairwise sums fill the bins best. */
function fittedWeights(delays: readonly number[], bins: readonly Bin[]): number[] {
  const binOf = delays.map((a) => delays.map((b) => bins.findIndex(({ upTo }) => a + b <= upTo)));
  let weights = delays.map(() => 1 / delays.length);
  for (let round = 0; round < ITERATIONS; round++) {
    const filled = new Float64Array(bins.length);
    for (const [i, row] of binOf.entries())
      for (let j = 0; j < row.length; j++) filled[row[j]] += weights[i] * weights[j];
    const ratio = filled.map((mass, bin) => (mass > 0 ? bins[bin].probability / mass : 0));
    const before = weights;
    weights = binOf.map((row, i) => before[i] * row.reduce((sum, bin, j) => sum + before[j] * ratio[bin], 0));
  }
  return weights;
}
