/** Summary statistics for a sample of independent times. */
import { DEFAULT_LEVEL, type Interval, momentsInterval } from "../statistics/interval.ts";
import { Moments } from "../statistics/moments.ts";
import { type QuantileInterval, quantileInterval } from "../statistics/quantiles.ts";

/**
 * A sample of times in seconds, one per independent run, with its mean, quantiles, and empirical
 * distribution.
 *
 * @example
 * new TimeSample([3, 1, 2]).mean().mean; // => 2
 * new TimeSample([3, 1, 2]).cdf(2); // => 2 / 3
 */
export class TimeSample {
  /** The times in ascending order. */
  readonly sorted: Float64Array;
  private readonly moments: Moments;

  constructor(times: Iterable<number>) {
    const given = Float64Array.from(times);
    this.moments = Moments.of(given);
    this.sorted = given.sort((a, b) => a - b);
  }

  get count(): number {
    return this.sorted.length;
  }

  get max(): number {
    return this.moments.max;
  }

  /**
   * Returns the mean with its Student's t confidence interval.
   *
   * @throws DomainError for fewer than 2 times
   */
  mean(level = DEFAULT_LEVEL): Interval {
    return momentsInterval(this.moments, level, "mean");
  }

  /**
   * Returns a quantile with a confidence interval based on order statistics.
   *
   * @throws DomainError if the sample is too small for this quantile
   */
  quantile(p: number, level = DEFAULT_LEVEL): QuantileInterval {
    return quantileInterval(this.sorted, p, level);
  }

  /** Returns the fraction of times that are at most `time`. */
  cdf(time: number): number {
    let low = 0;
    let high = this.sorted.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.sorted[middle] <= time) low = middle + 1;
      else high = middle;
    }
    return low / this.sorted.length;
  }
}
