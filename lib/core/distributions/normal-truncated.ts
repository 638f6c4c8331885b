/**
 * The normal distribution truncated at 0, for durations that are given as "mean ± sd".
 *
 * The parameters describe the normal distribution before truncation. The `mean` and `variance` of the
 * resulting object describe the truncated distribution.
 */
import { DomainError, show } from "../errors.ts";
import { millsRatio, normalSurvival } from "../math/special.ts";
import type { RandomStream } from "../random/random.ts";
import { type Dimension, formatQuantity, type TimeInput } from "../units.ts";
import { Base, type Distribution } from "./distribution.ts";
import { type Family, make } from "./family.ts";
import { solveQuantile } from "./solve-quantile.ts";

/** Spec of a normal distribution conditioned on being ≥ 0. `mean` and `sd` apply before truncation. */
export interface NormalTruncatedSpec {
  readonly distribution: "normalTruncated";
  readonly mean: number;
  readonly sd: number;
}

/** If the mean is more than this many standard deviations above 0, the truncated mass is negligible. */
const NEGLIGIBLE_TRUNCATION_SDS = 30;

class NormalTruncated extends Base {
  private readonly center: number;
  private readonly sd: number;
  /** The truncation point as a z-score, and the probability mass above it. */
  private readonly cut: number;
  private readonly mass: number;

  constructor(mean: number, sd: number) {
    const cut = -mean / sd;
    // `hazard` is φ(cut)/(1 − Φ(cut)). Higher moments follow from E[Xⁿ⁺¹] = μ E[Xⁿ] + n σ² E[Xⁿ⁻¹] (Johnson,
    // Kotz & Balakrishnan 1994, 13.10.1).
    const hazard = cut < -NEGLIGIBLE_TRUNCATION_SDS ? 0 : 1 / millsRatio(cut);
    const first = mean + sd * hazard;
    const second = mean * first + sd * sd;
    super(
      { distribution: "normalTruncated", mean, sd },
      {
        mean: first,
        variance: sd * sd * (1 + cut * hazard - hazard * hazard),
        thirdMoment: mean * second + 2 * sd * sd * first,
        minimum: 0,
        maximum: Number.POSITIVE_INFINITY,
      },
    );
    this.center = mean;
    this.sd = sd;
    this.cut = cut;
    this.mass = normalSurvival(cut);
  }

  sample(stream: RandomStream): number {
    if (this.center < 0) return this.tail(stream);
    for (;;) {
      const x = this.center + this.sd * stream.normal();
      if (x >= 0) return x;
    }
  }

  /**
   * Draws a sample when the mean before truncation is negative, so that only the normal's upper tail remains.
   * Source: Robert (1995), "Simulation of truncated normal variables".
   */
  private tail(stream: RandomStream): number {
    const rate = 0.5 * (this.cut + Math.sqrt(this.cut * this.cut + 4));
    for (;;) {
      const excess = stream.exponential() / rate;
      const off = this.cut + excess - rate;
      if (stream.uniform() < Math.exp(-0.5 * off * off)) return this.sd * excess;
    }
  }

  cdf(x: number): number {
    if (x <= 0) return 0;
    const step = x / this.sd;
    if (step * Math.max(1, Math.abs(this.cut)) < 1) return this.cdfNearZero(step);
    // Compute the difference from whichever tail has the smaller probabilities, to limit cancellation.
    const between =
      this.cut < 0
        ? normalSurvival(-this.cut - step) - normalSurvival(-this.cut)
        : this.mass - normalSurvival(this.cut + step);
    return between / this.mass;
  }

  /**
   * Returns the CDF at `step` standard deviations above the truncation point, for small `step`. Integrates
   * the density's Taylor series, because subtracting two CDF values would lose precision.
   */
  private cdfNearZero(step: number): number {
    let before = 0;
    let coefficient = 1;
    let power = step;
    let sum = step;
    for (let n = 1; n < 40; n++) {
      const next = -(this.cut * coefficient + before) / n;
      before = coefficient;
      coefficient = next;
      power *= step;
      sum += (coefficient * power) / (n + 1);
    }
    return this.cut < -NEGLIGIBLE_TRUNCATION_SDS ? 0 : sum / millsRatio(this.cut);
  }

  survival(x: number): number {
    return x <= 0 ? 1 : normalSurvival(this.cut + x / this.sd) / this.mass;
  }

  protected inverse(p: number): number {
    return solveQuantile(this, p, 0, Math.max(0, this.center) + 40 * this.sd);
  }

  describe(dimension: Dimension = "time"): string {
    const value = (x: number) => formatQuantity(x, dimension);
    return `normalTruncated(mean ${value(this.center)}, sd ${value(this.sd)})`;
  }
}

export const normalTruncatedFamily: Family = {
  name: "normalTruncated",
  example: "normalTruncated(mean=5 ms, sd=1 ms)",
  forms: [
    {
      parameters: (dimension) => ({
        mean: { dimension, meaning: "the mean before truncation at 0" },
        sd: { dimension, above: 0, meaning: "the standard deviation before truncation at 0" },
      }),
      make: (where, { mean, sd }) => {
        // If the mean is more than 10 standard deviations below 0, the moments lose precision. The truncated
        // distribution is then nearly exponential anyway.
        if (mean < -10 * sd)
          throw new DomainError(`${where}: mean ${show(mean)} must be >= -10 times sd ${show(sd)}`);
        return new NormalTruncated(mean, sd);
      },
    },
  ],
};

/**
 * Creates a normal distribution truncated at 0.
 *
 * Negative samples are redrawn, not clamped. The moments of the result are those after truncation, so its
 * `mean` is larger than the given one.
 *
 * @throws DomainError if `sd` is not positive or `mean` is below −10 · `sd`
 * @example normalTruncated({ mean: 0, sd: 1 }).mean; // => Math.sqrt(2 / Math.PI)
 */
export function normalTruncated(given: { readonly mean: TimeInput; readonly sd: TimeInput }): Distribution {
  return make("normalTruncated", normalTruncatedFamily, given);
}
