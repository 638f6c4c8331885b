/** The Pareto distribution, which has a power-law tail. */
import type { RandomStream } from "../random/random.ts";
import { type Dimension, formatQuantity, type TimeInput } from "../units.ts";
import { Base, type Distribution } from "./distribution.ts";
import { type Family, make } from "./family.ts";

/**
 * Spec of a Pareto distribution: P(X > x) = (minimum/x)^shape for x ≥ minimum.
 *
 * The mean is finite if shape > 1, and the variance is finite if shape > 2.
 */
export interface ParetoSpec {
  readonly distribution: "pareto";
  readonly minimum: number;
  readonly shape: number;
}

class Pareto extends Base {
  private readonly scale: number;
  private readonly shape: number;

  constructor(minimum: number, shape: number) {
    const raw = (k: number) => (shape > k ? shape / (shape - k) : Number.POSITIVE_INFINITY);
    super(
      { distribution: "pareto", minimum, shape },
      {
        mean: minimum * raw(1),
        variance:
          shape > 2
            ? (minimum * minimum * shape) / ((shape - 1) * (shape - 1) * (shape - 2))
            : Number.POSITIVE_INFINITY,
        thirdMoment: minimum * minimum * minimum * raw(3),
        minimum,
        maximum: Number.POSITIVE_INFINITY,
      },
    );
    this.scale = minimum;
    this.shape = shape;
  }

  /** Uses the fact that log(X/minimum) is exponential with mean 1/shape. */
  sample(stream: RandomStream): number {
    return this.scale * Math.exp(stream.exponential() / this.shape);
  }

  cdf(x: number): number {
    return x <= this.scale ? 0 : -Math.expm1(this.shape * this.logRatio(x));
  }

  survival(x: number): number {
    return x <= this.scale ? 1 : Math.exp(this.shape * this.logRatio(x));
  }

  /** Returns log(minimum/x), without losing precision when x is close to the minimum. */
  private logRatio(x: number): number {
    const excess = (x - this.scale) / this.scale;
    return excess < 0.5 ? -Math.log1p(excess) : Math.log(this.scale / x);
  }

  protected inverse(p: number): number {
    return this.scale * Math.exp(-Math.log1p(-p) / this.shape);
  }

  describe(dimension: Dimension = "time"): string {
    return `pareto(minimum ${formatQuantity(this.minimum, dimension)}, shape ${this.shape})`;
  }
}

export const paretoFamily: Family = {
  name: "pareto",
  example: "pareto(minimum=1 ms, shape=2.5)",
  forms: [
    {
      parameters: (dimension) => ({
        minimum: { dimension, above: 0, meaning: "the smallest value" },
        // With a shape below 0.1, samples could overflow. At 0.1, the largest samples already reach about
        // e^(50/0.1).
        shape: { dimension: "one", min: 0.1, meaning: "the tail index" },
      }),
      make: (_where, { minimum, shape }) => new Pareto(minimum, shape),
    },
  ],
};

/**
 * Creates a Pareto distribution, with P(X > x) = (minimum/x)^shape.
 *
 * Moments of order `shape` and higher are Infinity.
 *
 * @throws DomainError if `minimum` is not positive or `shape` is less than 0.1
 * @example pareto({ minimum: "1 ms", shape: 2 }).mean; // => 0.002
 */
export function pareto(given: { readonly minimum: TimeInput; readonly shape: number }): Distribution {
  return make("pareto", paretoFamily, given);
}
