/**
 * Combines independent runs of a day into prediction intervals for one full simulation of that day.
 *
 * The day's totals are a sum of components: one for the pieces (time slices) that were simulated
 * continuously, and one for each stratum of sampled pieces. Let v be the variance of a metric when only one
 * component varies across the R runs. That component adds v/R to the variance of the estimate. It adds at
 * most v/w to the variance of the predicted day, where w is the number of pieces that each sample represents.
 * The degrees of freedom come from Satterthwaite's approximation (Cochran, Sampling Techniques, 3rd ed. 1977,
 * §5.4).
 */
import { criticalValue } from "../../statistics/critical-value.ts";
import { LatencyHistogram } from "../../statistics/histogram.ts";
import type { Interval } from "../../statistics/interval.ts";
import { Moments } from "../../statistics/moments.ts";
import type { Totals } from "./totals.ts";

/** The time slice (piece) that one run sampled from a stratum, which is a group of similar time slices. */
export interface Sample {
  readonly totals: Totals;
  /** Number of the day's time slices (pieces) that this sample represents. */
  readonly weight: number;
}

interface Component {
  /**
   * The day's totals, recomputed once per run. Entry r uses run r's value for this component and the mean
   * over all runs for every other component. The entries therefore differ only by this component's noise.
   */
  readonly variants: readonly Totals[];
  readonly weight: number;
}

export type Metric = (totals: Totals) => number;

/**
 * Confidence level of each prediction interval. A day has about ten metrics, so at 99% each, all ten
 * intervals hold together about 90% of the time.
 */
export const DAY_LEVEL = 0.99;
/** Late and lost requests come in bursts. Intervals allow for one unobserved burst of this many requests. */
const BURST = 10;

export class DayEstimator {
  /** Mean totals of the runs, extrapolated to the whole day. */
  readonly day: Totals;
  private readonly followed: Totals;
  private readonly components: readonly Component[];
  private readonly runs: number;

  /**
   * Extrapolates the totals of the runs to the whole day.
   * @param followed for each run, the totals of the pieces that it simulated continuously
   * @param strata the sampled pieces, indexed by stratum and then by run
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
    // Backlogs drain at different times in different runs, so the runs simulate different numbers of time
    // slices (pieces) continuously. Rescale the sampled time slices to cover the rest of the day.
    const rest = (totals: Totals): number =>
      (this.day.get("pieces") - totals.get("pieces")) / (sampled.get("pieces") || 1);
    const ofStrata = strata.map((samples, i): Component => {
      const others = this.day.plus(means[i], -1);
      const weight = means[i].get("pieces");
      const taken = samples.filter((sample) => sample.weight > 0);
      return {
        weight: Math.max(1, weight),
        variants: taken.map(({ totals }) => others.plus(totals, weight)),
      };
    });
    const variants = followed.map((totals) => totals.plus(sampled, rest(totals)));
    this.components = [{ weight: 1, variants }, ...ofStrata];
  }

  /**
   * Returns the interval of a non-negative metric, such as mean latency. `least` is the minimum half-width.
   */
  mean(metric: Metric, least = 0): Interval {
    const value = metric(this.day);
    const half = this.halfWidth(metric);
    // Widen the upper side of the interval. When the noise is comparable to the value, the distribution is
    // right-skewed.
    const skew = value > 0 ? 1 + Math.min(1, half / (2 * value)) : 1;
    return this.interval(value, value - Math.hypot(half, least), value + Math.hypot(skew * half, least));
  }

  /**
   * Returns a ratio estimator (Cochran, §6.2) for a metric that may be proportional to the load. The
   * estimator corrects for samples that happen to be busier or quieter than average. If the original metric
   * has a narrower interval, returns the original metric instead.
   * @param expected the expected number of requests in the whole day
   */
  perLoad(metric: Metric, expected: number): Metric {
    const corrected: Metric = (totals) => (metric(totals) * expected) / totals.get("expected");
    return this.halfWidth(corrected) < this.halfWidth(metric) ? corrected : metric;
  }

  /**
   * The size of a burst of late or lost requests that all runs could have missed, as a fraction of all
   * requests in the day.
   */
  get unseenFraction(): number {
    return (BURST * this.unseenWeight(this.components)) / Math.max(1, this.day.get("requests"));
  }

  /** Returns the interval of `count` divided by the number of requests. */
  fraction(count: Metric): Interval {
    const rest = this.mean((totals) => 1 - count(totals) / totals.get("requests"), this.unseenFraction);
    return this.interval(count(this.day) / this.day.get("requests"), 1 - rest.high, 1 - rest.low);
  }

  /**
   * Returns the interval of a metric that is a sum over the pieces of the day, such as machine time.
   * @param unit how much a single unsampled piece could change the sum
   * @param estimate a more precise estimator of the same metric, if there is one
   */
  sum(metric: Metric, unit: number, estimate = metric): Interval {
    const quiet = this.components.filter((one) => varianceOf(one, metric) <= (1e-6 * unit) ** 2);
    const { mean, low, high } = this.mean(estimate, unit * this.unseenWeight(quiet));
    // The day's total cannot be lower than the amount already observed in the time slices that were simulated
    // continuously.
    const seen = metric(this.followed) - this.halfWidth(metric) - unit;
    return this.interval(mean, seen > low ? Math.min(seen, mean) : low, high);
  }

  /**
   * Returns the interval of a latency quantile. Two intervals are computed, and the result covers both. The
   * first comes from the spread of the quantile across runs. The second is Woodruff's interval (JASA 47,
   * 1952), which contains every latency that could be exceeded by a fraction 1 − p of the requests.
   * Woodruff's interval matters when the quantile can jump between normal and overload latencies.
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

  /** Returns the number of times that an event could occur during the day without any run sampling it. */
  private unseenWeight(components: readonly Component[]): number {
    return 1 + Math.max(0, ...components.map(({ weight }) => weight)) / this.runs;
  }

  private halfWidth(metric: Metric): number {
    let variance = 0;
    let squares = 0;
    for (const component of this.components) {
      const runs = component.variants.length;
      if (runs < 2) continue;
      const term = varianceOf(component, metric) * (1 / runs + 1 / component.weight);
      variance += term;
      squares += term ** 2 / (runs - 1);
    }
    if (!(squares > 0)) return 0;
    // Cap the degrees of freedom. Satterthwaite's formula overstates them for small, skewed samples.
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

/**
 * Returns the first integer from `low` to `high` that satisfies `holds`, by bisection, or `high` if none
 * does.
 */
function firstWhere(low: number, high: number, holds: (index: number) => boolean): number {
  if (low >= high) return high;
  const middle = (low + high) >> 1;
  return holds(middle) ? firstWhere(low, middle, holds) : firstWhere(middle + 1, high, holds);
}
