/**
 * The `Distribution` interface and its base class.
 *
 * The simulator draws samples from a distribution object, and the analytical models read the moments and CDF
 * of that same object. The simulator and the models therefore always have the same input.
 */
import { DomainError, show } from "../errors.ts";
import type { RandomStream } from "../random/random.ts";
import type { Dimension } from "../units.ts";
import type { DeterministicSpec } from "./deterministic.ts";
import type { EmpiricalSpec } from "./empirical.ts";
import type { ErlangSpec } from "./erlang.ts";
import type { ExponentialSpec } from "./exponential.ts";
import type { HyperexponentialSpec } from "./hyperexponential.ts";
import type { LognormalSpec } from "./lognormal.ts";
import type { MixtureSpec } from "./mixture.ts";
import type { NormalTruncatedSpec } from "./normal-truncated.ts";
import type { ParetoSpec } from "./pareto.ts";
import type { ScaledSpec } from "./scaled.ts";
import type { ShiftedSpec } from "./shifted.ts";
import type { UniformSpec } from "./uniform.ts";
import type { WeibullSpec } from "./weibull.ts";

/** A distribution as plain data in SI units, tagged by `distribution`. Safe for JSON and structured clone. */
export type DistributionSpec =
  | DeterministicSpec
  | UniformSpec
  | ExponentialSpec
  | ErlangSpec
  | HyperexponentialSpec
  | NormalTruncatedSpec
  | LognormalSpec
  | ParetoSpec
  | WeibullSpec
  | MixtureSpec
  | EmpiricalSpec
  | ShiftedSpec
  | ScaledSpec;

/** A univariate probability distribution. Values are in seconds unless stated otherwise. */
export interface Distribution {
  /** This distribution as plain data. */
  readonly spec: DistributionSpec;
  /** Infinity if the mean diverges. */
  readonly mean: number;
  /** Infinity if the second moment diverges. */
  readonly variance: number;
  /** Squared coefficient of variation (SCV): variance / mean². It is 0 for any constant, including 0. */
  readonly scv: number;
  /** Raw third moment, E[X³]. Infinity if it diverges. */
  readonly thirdMoment: number;
  /** Bounds of the support. `maximum` may be Infinity. */
  readonly minimum: number;
  readonly maximum: number;
  /** Draws one sample without allocating memory. */
  sample(stream: RandomStream): number;
  /** Returns P(X ≤ x). Accurate even for very small probabilities. */
  cdf(x: number): number;
  /** Returns P(X > x). Accurate even for very small probabilities. */
  survival(x: number): number;
  /**
   * Returns the smallest x with P(X ≤ x) ≥ p. Returns `minimum` for p = 0 and `maximum` for p = 1.
   *
   * @throws DomainError if p is outside [0, 1]
   */
  quantile(p: number): number;
  /** Returns a readable description, such as `exponential(mean 1 ms)`. */
  describe(dimension?: Dimension): string;
}

/** The moments and support of a distribution. */
export interface Summary {
  readonly mean: number;
  readonly variance: number;
  readonly thirdMoment: number;
  readonly minimum: number;
  readonly maximum: number;
}

/**
 * Base class of all distributions. Subclasses implement sampling, the CDF, the survival function, and the
 * inverse CDF.
 */
export abstract class Base implements Distribution {
  readonly spec: DistributionSpec;
  readonly mean: number;
  readonly variance: number;
  readonly scv: number;
  readonly thirdMoment: number;
  readonly minimum: number;
  readonly maximum: number;

  constructor(spec: DistributionSpec, summary: Summary) {
    this.spec = spec;
    this.mean = summary.mean;
    this.variance = summary.variance;
    this.thirdMoment = summary.thirdMoment;
    this.minimum = summary.minimum;
    this.maximum = summary.maximum;
    // If the variance is infinite, so is the SCV, even if the mean is infinite too.
    const { mean, variance } = summary;
    this.scv =
      variance === 0 ? 0 : variance === Number.POSITIVE_INFINITY ? variance : variance / (mean * mean);
  }

  abstract sample(stream: RandomStream): number;
  abstract cdf(x: number): number;
  abstract survival(x: number): number;
  abstract describe(dimension?: Dimension): string;
  /** Returns the quantile for 0 < p < 1. */
  protected abstract inverse(p: number): number;

  quantile(p: number): number {
    if (!(p >= 0 && p <= 1))
      throw new DomainError(`${this.spec.distribution}: p must be >= 0 and <= 1, got ${show(p)}`);
    return p === 0 ? this.minimum : p === 1 ? this.maximum : this.inverse(p);
  }
}
