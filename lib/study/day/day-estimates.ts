/**
 * Combines independent runs of a day into prediction intervals for one full simulation of that day.
 *
 * A day is a sum of components: the pieces that were simulated without gaps, and one term per stratum. Let v be the
 * variance of a metric when only one component varies between the R runs. The component adds v/R to the variance of the
 * estimate. It adds at most v/w to the variance of the predicted day, where w is the number of pieces that a sampled
 * piece represents. The degrees of freedom are Satterthwaite's (Cochran, Sampling Techniques, 3rd ed. 1977, §5.4).
 */
import { criticalValue } from "../../statistics/critical-value.ts";
import { LatencyHistogram } from "../../statistics/histogram.ts";
import type { Interval } from "../../statistics/interval.ts";
import { Moments } from "../../statistics/moments.ts";
import type { Totals } from "./day-totals.ts";

/** One run's sample of a stratum. */
export interface Sample {
  readonly totals: Totals;
  /** Number of pieces that the sampled piece represents. */
  readonly weight: number;
}

interface Component {
  /** The day's totals with this component taken from a single run, for each run. */
  readonly variants: readonly Totals[];
  readonly weight: number;
}

export type Metric = (totals: Totals) => number;

/** Level of each interval. A day has about ten metrics, and all of their intervals should hold on nine days in ten. */
export const DAY_LEVEL = 0.99;
/** Late and lost requests come in bursts. Intervals allow for one unseen burst of this many requests. */
const BURST = 10;

export class DayEstimator {
  /** Mean totals of the runs, extrapolated to the whole day. */
  readonly day: Totals;
  private readonly followed: Totals;
  private readonly components: readonly Component[];
  private readonly runs: number;

  /**
   * @param followed by run, the totals of the pieces that were simulated without gaps
   * @param strata by stratum and run
   */
  constructor(followed: readonly Totals[], strata: readonly (readonly Sample[])[]) {
    const runs = followed.length;
    const zero = followed[0].layout.totalsOf([]);
    const meanOf = (samples: readonly Sample[]): Totals =>
      samples.reduce((sum, { totals, weight }) => sum.plus(totals, weight / runs), zero);
    const means = strata.map(meanOf);
    const sampled = means.reduce((sum, mean) => sum.plus(mean), zero);
    this.runs = runs;
    this.followed = meanOf(followed.map((totals) => ({ totals, weight: 1 })));
    this.day = this.followed.plus(sampled);
    // Runs follow backlogs for different times. The sampled pieces are rescaled to fill the rest of the day.
    const rest = (totals: Totals): number =>
      (this.day.get("pieces") - totals.get("pieces")) / (sampled.get("pieces") || 1);
    const ofStrata = strata.map((samples, i): Component => {
      const [others, weight] = [this.day.plus(means[i], -1), means[i].get("pieces")];
      const taken = samples.filter((sample) => sample.weight > 0);
      return {
        weight: Math.max(1, weight),
        variants: taken.map(({ totals }) => others.plus(totals, weight)),
      };
    });
    const variants = followed.map((totals) => totals.plus(sampled, rest(totals)));
    this.components = [{ weight: 1, variants }, ...ofStrata];
  }

  /** Interval of a non-negative metric, such as a mean latency. `least` is the smallest half-width. */
  mean(metric: Metric, least = 0): Interval {
    const value = metric(this.day);
    const half = this.halfWidth(metric);
    // Where the noise is comparable to the value, the distribution has a long right tail.
    const skew = value > 0 ? 1 + Math.min(1, half / (2 * value)) : 1;
    return this.interval(value, value - Math.hypot(half, least), value + Math.hypot(skew * half, least));
  }

  /**
   * Corrects a metric that may be proportional to the load for the load of the sampled pieces (Cochran, §6.2). Returns
   * the metric as it is if that is more precise.
   *
   * @param expected requests that the schedule has in the whole day
   */
  perLoad(metric: Metric, expected: number): Metric {
    const corrected: Metric = (totals) => (metric(totals) * expected) / totals.get("expected");
    return this.halfWidth(corrected) < this.halfWidth(metric) ? corrected : metric;
  }

  /** The fraction of the day's requests in a burst that all runs could have missed. */
  get unseenFraction(): number {
    return (BURST * this.unseenWeight(this.components)) / Math.max(1, this.day.get("requests"));
  }

  /** Interval of the fraction of the requests that `count` counts. */
  fraction(count: Metric): Interval {
    const rest = this.mean((totals) => 1 - count(totals) / totals.get("requests"), this.unseenFraction);
    return this.interval(count(this.day) / this.day.get("requests"), 1 - rest.high, 1 - rest.low);
  }

  /**
   * Interval of a metric that adds up over pieces.
   *
   * @param unit amount by which an unseen piece may differ
   * @param estimate a more precise estimate of the metric for the whole day
   */
  sum(metric: Metric, unit: number, estimate = metric): Interval {
    const quiet = this.components.filter((one) => varianceOf(one, metric) <= (1e-6 * unit) ** 2);
    const { mean, low, high } = this.mean(estimate, unit * this.unseenWeight(quiet));
    // Unseen pieces cannot undo what was simulated without gaps.
    const seen = metric(this.followed) - this.halfWidth(metric) - unit;
    return this.interval(mean, seen > low ? Math.min(seen, mean) : low, high);
  }

  /**
   * Interval of a latency quantile. It spans two intervals: one from the quantiles of the runs, and one of the latencies
   * whose tail fraction may be 1 − p (Woodruff, JASA 47, 1952). The second matters where a quantile can jump between
   * the latencies of calm and of overloaded hours.
   */
  quantile(p: number): Interval {
    const { mean, low, high } = this.mean((totals) => totals.quantile(p));
    const { buckets } = this.day.layout;
    const tail = (bucket: number): Interval => this.mean((totals) => totals.fractionFrom(bucket));
    const at = firstWhere(0, buckets.length - 1, (bucket) => buckets[bucket].high >= mean);
    const first = firstWhere(0, at, (bucket) => tail(bucket + 1).low <= 1 - p);
    const last = firstWhere(at, buckets.length - 1, (bucket) => tail(bucket + 1).high <= 1 - p);
    const resolution = 2 * LatencyHistogram.relativeError;
    return this.interval(
      mean,
      Math.min(low, buckets[first].low) * (1 - resolution),
      Math.max(high, buckets[last].high) * (1 + resolution),
    );
  }

  /** Number of times that an event may happen in a day without happening in any run. */
  private unseenWeight(components: readonly Component[]): number {
    return 1 + Math.max(0, ...components.map(({ weight }) => weight)) / this.runs;
  }

  private halfWidth(metric: Metric): number {
    let [variance, squares] = [0, 0];
    for (const component of this.components) {
      const runs = component.variants.length;
      if (runs < 2) continue;
      const term = varianceOf(component, metric) * (1 / runs + 1 / component.weight);
      variance += term;
      squares += term ** 2 / (runs - 1);
    }
    if (!(squares > 0)) return 0;
    // Variances from a few skewed values are less reliable than Satterthwaite's formula assumes.
    const degrees = Math.min(variance ** 2 / squares, 2 * (this.runs - 1));
    return criticalValue(DAY_LEVEL, Math.max(1, degrees)) * Math.sqrt(variance);
  }

  private interval(mean: number, from: number, high: number): Interval {
    const low = Math.max(Math.min(0, mean), from);
    return { mean, low, high, halfWidth: (high - low) / 2, level: DAY_LEVEL, n: this.runs };
  }
}

function varianceOf({ variants }: Component, metric: Metric): number {
  const values = variants.map(metric).filter(Number.isFinite);
  return values.length < 2 ? 0 : Moments.of(values).variance;
}

/** Bisects for the first integer from `low` to `high` at which a condition holds. Returns `high` if there is none. */
function firstWhere(low: number, high: number, holds: (index: number) => boolean): number {
  if (low >= high) return high;
  const middle = (low + high) >> 1;
  return holds(middle) ? firstWhere(low, middle, holds) : firstWhere(middle + 1, high, holds);
}
