/**
 * Numerically stable streaming mean and variance, and compensated summation.
 *
 * Sources: B. P. Welford, Technometrics 4(3), 1962 (updates); T. F. Chan, G. H. Golub, and R. J. LeVeque, The
 * American Statistician 37(3), 1983, and P. Pébay, Sandia report SAND2008-6212 (merging); A. Neumaier, ZAMM
 * 54, 1974 (summation).
 */
import { DomainError } from "../core/errors.ts";
import { checkEnough, checkFinite, checkInteger } from "./checks.ts";

/** The serialized form of `Moments`. `min` and `max` are null if it is empty. */
export interface MomentsData {
  readonly count: number;
  readonly mean: number;
  /** Sum of squared deviations from the mean. */
  readonly m2: number;
  readonly min: number | null;
  readonly max: number | null;
}

/**
 * Accumulates the count, mean, variance, minimum, and maximum of a stream of finite numbers.
 *
 * Merging is exact for the count, minimum, and maximum. The mean and variance depend on the merge order
 * through rounding, so merge in a fixed order, such as by run number, to get byte-identical results.
 *
 * @throws DomainError from `add` if a value is not finite, from `mean`, `min`, and `max` if there are no
 *   values, and from `variance` if there are fewer than 2
 * @example
 * Moments.of([1, 2, 3, 4]).mean; // => 2.5
 * Moments.of([1, 2, 3, 4]).variance; // => 5 / 3
 * Moments.of([1, 2]).merge(Moments.of([3, 4])).variance; // => 5 / 3
 */
export class Moments {
  #count = 0;
  #mean = 0;
  #m2 = 0;
  #min = Number.POSITIVE_INFINITY;
  #max = Number.NEGATIVE_INFINITY;

  /** Builds an accumulator from a list of numbers. */
  static of(values: Iterable<number>): Moments {
    const moments = new Moments();
    for (const value of values) moments.add(value);
    return moments;
  }

  /** Adds one finite value. */
  add(value: number): void {
    if (!Number.isFinite(value)) checkFinite("Moments", "value", value);
    const delta = value - this.#mean;
    this.#count += 1;
    this.#mean += delta / this.#count;
    this.#m2 += delta * (value - this.#mean);
    if (value < this.#min) this.#min = value;
    if (value > this.#max) this.#max = value;
  }

  /** Adds all values of another accumulator to this one. */
  merge(other: Moments): this {
    if (other.#count === 0) return this;
    const count = this.#count + other.#count;
    const delta = other.#mean - this.#mean;
    this.#m2 += other.#m2 + delta * delta * ((this.#count * other.#count) / count);
    this.#mean += delta * (other.#count / count);
    this.#count = count;
    this.#min = Math.min(this.#min, other.#min);
    this.#max = Math.max(this.#max, other.#max);
    return this;
  }

  get count(): number {
    return this.#count;
  }

  /** Arithmetic mean. */
  get mean(): number {
    return this.#some(this.#mean);
  }

  /** Sample variance, with divisor n - 1. */
  get variance(): number {
    checkEnough("Moments: variance", this.#count, 2, "values");
    return this.#m2 / (this.#count - 1);
  }

  /** Sample standard deviation, with divisor n - 1. */
  get standardDeviation(): number {
    return Math.sqrt(this.variance);
  }

  get min(): number {
    return this.#some(this.#min);
  }

  get max(): number {
    return this.#some(this.#max);
  }

  #some(value: number): number {
    checkEnough("Moments", this.#count, 1, "value");
    return value;
  }

  toJSON(): MomentsData {
    const empty = this.#count === 0;
    return {
      count: this.#count,
      mean: this.#mean,
      m2: this.#m2,
      min: empty ? null : this.#min,
      max: empty ? null : this.#max,
    };
  }

  /** Validates and restores an accumulator that `toJSON` serialized. */
  static fromJSON(data: MomentsData): Moments {
    const where = "Moments.fromJSON";
    const moments = new Moments();
    checkInteger(where, "count", data.count, 0);
    if (data.count === 0) return moments;
    for (const name of ["mean", "m2", "min", "max"] as const) checkFinite(where, name, data[name]);
    const { mean, m2, min, max } = data;
    if (m2 < 0) throw new DomainError(`${where}: m2 must be >= 0, got ${m2}`);
    if (min === null || max === null || min > max)
      throw new DomainError(`${where}: min ${min} must be <= max ${max}`);
    moments.#count = data.count;
    moments.#mean = mean;
    moments.#m2 = m2;
    moments.#min = min;
    moments.#max = max;
    return moments;
  }
}
