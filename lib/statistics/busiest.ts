/**
 * Estimates the load of the busiest of many resources.
 *
 * No estimate of a maximum of means is unbiased (van Hasselt, "Estimating the Maximum Expected Value", 2013). The plain
 * maximum is too high if the resources are alike. A resource that is chosen with other data is too low if they differ
 * by less than the noise. So the estimate is of the second kind, and the interval reaches a bound of the first kind.
 */

import type { Peers } from "../core/math/peers.ts";
import { average, sum } from "../core/math/sum.ts";
import { criticalValue } from "./critical-value.ts";
import { type Interval, replicationInterval } from "./interval.ts";
import { Moments } from "./moments.ts";

export interface BusiestEstimate {
  /** One value per run. Their mean is the estimate. */
  readonly values: readonly number[];
  readonly interval: Interval;
}

/** Fraction of the half-width by which a correction must move a value to be applied. */
const NEGLIGIBLE = 0.1;
/** Number of standard errors from which the halves of the runs show that each run has its own busiest resource. */
const UNEQUAL = 0.8;

/** A resource in each run. It has 0 where it was no rival. */
interface History {
  readonly first: number[];
  readonly second: number[];
  readonly totals: number[];
  sum: number;
}

function historiesOf(runs: readonly Peers[]): History[] {
  const byKey = new Map<string, History>();
  const zeros = (): number[] => runs.map(() => 0);
  for (const [run, { keys, first, second }] of runs.entries())
    for (const [i, key] of keys.entries()) {
      const history = byKey.get(key) ?? { first: zeros(), second: zeros(), totals: zeros(), sum: 0 };
      byKey.set(key, history);
      history.first[run] = first[i];
      history.second[run] = second[i];
      history.totals[run] = first[i] + second[i];
      history.sum += history.totals[run];
    }
  return [...byKey.values()];
}

const highestBy = (all: readonly History[], of: (one: History) => number): History =>
  all.reduce((best, one) => (of(one) > of(best) ? one : best));

/** Returns the mean of some values in units of its standard error. */
function scoreOf(values: readonly number[]): number {
  const { mean, variance, count } = Moments.of(values);
  return mean / Math.sqrt(variance / count);
}

/** Whether a resource that is above its usual load in one half of a run is so in the other too, as under a random hash. */
function differsByRun(all: readonly History[]): boolean {
  const deviationsIn = (half: "first" | "second"): number[][] => {
    const usual = all.map((one) => average(one[half]));
    return all[0].totals.map((_, run) => {
      const deviations = all.map((one, i) => one[half][run] - usual[i]);
      const common = average(deviations);
      return deviations.map((deviation) => deviation - common);
    });
  };
  const late = deviationsIn("second");
  const products = deviationsIn("first").map((early, run) => sum(early.map((one, i) => one * late[run][i])));
  return scoreOf(products) > UNEQUAL;
}

/** Returns a lower bound from resources that only earlier runs have chosen, so that no luck counts twice. */
function floorOf(all: readonly History[], level: number): number {
  const later = [...all[0].totals.keys()].slice(1);
  const values = later.map((run) => highestBy(all, (one) => sum(one.totals.slice(0, run))).totals[run]);
  return values.length < 2 ? 0 : replicationInterval(values, level).low;
}

/**
 * Corrects the estimate of the highest load. If one resource is clearly the busiest, it stays as it is.
 *
 * @param withinRuns for each run, the load of a resource that the run's other half has chosen
 * @param runs at least 2
 */
export function busiestEstimate(
  withinRuns: readonly number[],
  runs: readonly Peers[],
  level: number,
): BusiestEstimate {
  const plain = replicationInterval(withinRuns, level);
  const all = historiesOf(runs);
  if (all.length < 2) return { values: withinRuns, interval: plain };
  const least = NEGLIGIBLE * plain.halfWidth + 1e-9 * plain.mean;
  // The other runs choose better than half a run does, unless each run has its own busiest resource.
  const acrossRuns = runs.map((_, run) => highestBy(all, (one) => one.sum - one.totals[run]).totals[run]);
  const maxima = runs.map((_, run) => highestBy(all, (one) => one.totals[run]).totals[run]);
  const ceiling = replicationInterval(maxima, level).high;
  const winner = replicationInterval(highestBy(all, (one) => one.sum).totals, level);
  const reach = differsByRun(all) ? ceiling : Math.min(ceiling, winner.high);
  if (runs.some(({ isBrief }) => isBrief)) {
    const found = replicationInterval(acrossRuns, level);
    const low = Math.min(found.low, floorOf(all, level));
    const high = Math.max(found.high, reach);
    return { values: acrossRuns, interval: { ...found, low, high, halfWidth: (high - low) / 2 } };
  }
  const gains = acrossRuns.map((value, run) => value - withinRuns[run]);
  const isBetter = average(gains) > least && scoreOf(gains) > 1;
  const values = isBetter ? acrossRuns : withinRuns;
  const chosen = isBetter ? replicationInterval(values, level) : plain;

  const high = reach > chosen.high + least ? reach : chosen.high;
  if (!isBetter && high === plain.high) return { values, interval: plain };

  // The winner may owe its place to luck, so its lower bound must hold for all that are close to it (Bonferroni).
  const highest = highestBy(all, (one) => one.sum).sum;
  const close = all.filter((one) => (highest - one.sum) / runs.length <= 2 * winner.halfWidth).length;
  const degrees = runs.length - 1;
  const strict = criticalValue(1 - (1 - level) / close, degrees) / criticalValue(level, degrees);
  const floor = Math.max(plain.low, winner.mean - strict * winner.halfWidth);
  const low = isBetter ? Math.min(chosen.low, floor) : plain.low;
  return { values, interval: { ...chosen, low, high, halfWidth: (high - low) / 2 } };
}
