/** The hyperexponential distribution: a mixture of exponentials. Its SCV is at least 1. */
import { checkNames, DomainError, show } from "../errors.ts";
import type { RandomStream } from "../random/random.ts";
import { checkNumber } from "../settings/numbers.ts";
import { type Dimension, formatQuantity, parseQuantity, type TimeInput } from "../units.ts";
import { Base, type Distribution } from "./distribution.ts";
import { type Family, make } from "./family.ts";
import { solveQuantile } from "./solve-quantile.ts";

/** Spec of a hyperexponential distribution: with probability `p[i]`, an exponential with mean `means[i]`. */
export interface HyperexponentialSpec {
  readonly distribution: "hyperexponential";
  readonly p: readonly number[];
  readonly means: readonly number[];
}

class Hyperexponential extends Base {
  private readonly p: Float64Array;
  private readonly cumulative: Float64Array;
  private readonly means: Float64Array;

  constructor(p: readonly number[], means: readonly number[]) {
    const total = p.reduce((a, b) => a + b, 0);
    const shares = Float64Array.from(p, (x) => x / total);
    const sum = (f: (mean: number) => number) =>
      shares.reduce((all, share, i) => all + share * f(means[i]), 0);
    const mean = sum((m) => m);
    super(
      { distribution: "hyperexponential", p: [...p], means: [...means] },
      {
        mean,
        variance: sum((m) => m * m + (m - mean) * (m - mean)),
        thirdMoment: sum((m) => 6 * m * m * m),
        minimum: 0,
        maximum: Number.POSITIVE_INFINITY,
      },
    );
    this.p = shares;
    this.means = Float64Array.from(means);
    let reached = 0;
    this.cumulative = shares.map((share) => {
      reached += share;
      return reached;
    });
  }

  sample(stream: RandomStream): number {
    const u = stream.uniform();
    let i = 0;
    const last = this.means.length - 1;
    while (i < last && u >= this.cumulative[i]) i++;
    return this.means[i] * stream.exponential();
  }

  cdf(x: number): number {
    if (x <= 0) return 0;
    let sum = 0;
    for (let i = 0; i < this.p.length; i++) sum -= this.p[i] * Math.expm1(-x / this.means[i]);
    return Math.min(1, sum);
  }

  survival(x: number): number {
    if (x <= 0) return 1;
    let sum = 0;
    for (let i = 0; i < this.p.length; i++) sum += this.p[i] * Math.exp(-x / this.means[i]);
    return Math.min(1, sum);
  }

  protected inverse(p: number): number {
    const unit = -Math.log1p(-p);
    return solveQuantile(
      this,
      p,
      0.99 * unit * Math.min(...this.means),
      1.01 * unit * Math.max(...this.means),
    );
  }

  describe(dimension: Dimension = "time"): string {
    return `hyperexponential(mean ${formatQuantity(this.mean, dimension)}, scv ${Number(this.scv.toPrecision(3))})`;
  }
}

/**
 * Fits two phases that contribute equally to the mean (balanced means). Source: Whitt (1982), "Approximating
 * a point process by a renewal process".
 */
function balanced(mean: number, scv: number): Distribution {
  const root = Math.sqrt((scv - 1) / (scv + 1));
  const pFast = 0.5 * (1 + root);
  // Equals ½(1 − root), rearranged to avoid cancellation.
  const pSlow = 1 / ((scv + 1) * (1 + root));
  return new Hyperexponential([pFast, pSlow], [mean / (2 * pFast), mean / (2 * pSlow)]);
}

function listOf(where: string, name: string, given: unknown): readonly unknown[] {
  if (!Array.isArray(given) || given.length === 0)
    throw new DomainError(`${where}: ${name} must be a list of at least 1 value, got ${show(given)}`);
  return given;
}

function fromLists(where: string, data: Readonly<Record<string, unknown>>): Distribution {
  checkNames(where, "parameter", Object.getOwnPropertyNames(data), ["p", "means"]);
  const p = listOf(where, "p", data.p).map((value, i) =>
    checkNumber(where, `p[${i}]`, value, { dimension: "one", above: 0, max: 1 }),
  );
  const means = listOf(where, "means", data.means).map((value, i) => {
    const seconds = parseQuantity(`${where}: means[${i}]`, value, "time");
    return checkNumber(where, `means[${i}]`, seconds, { dimension: "time", above: 0 });
  });
  if (p.length !== means.length)
    throw new DomainError(
      `${where}: p and means must have the same length, got ${p.length} and ${means.length}`,
    );
  const total = p.reduce((a, b) => a + b, 0);
  if (Math.abs(total - 1) > 1e-9) throw new DomainError(`${where}: p must sum to 1, got ${show(total)}`);
  return new Hyperexponential(p, means);
}

export const hyperexponentialFamily: Family = {
  name: "hyperexponential",
  example: "hyperexponential(mean=1 ms, scv=4)",
  forms: [
    {
      parameters: (dimension) => ({
        mean: { dimension, above: 0, meaning: "the mean" },
        scv: { dimension: "one", min: 1, meaning: "the squared coefficient of variation" },
      }),
      make: (_where, { mean, scv }) => balanced(mean, scv),
    },
  ],
  fromData: fromLists,
};

/**
 * Creates a hyperexponential distribution: with probability `p[i]`, an exponential with mean `means[i]`.
 *
 * @throws DomainError if `p` does not sum to 1, the lists differ in length, or a mean is not positive
 * @example hyperexponential({ p: [0.5, 0.5], means: [1, 3] }).mean; // => 2
 */
export function hyperexponential(given: {
  readonly p: readonly number[];
  readonly means: readonly TimeInput[];
}): Distribution {
  return fromLists("hyperexponential", given);
}

/**
 * Creates a two-phase hyperexponential distribution with the given mean and squared coefficient of variation.
 *
 * The phases have balanced means: p₁ m₁ = p₂ m₂.
 *
 * @throws DomainError if `mean` is not positive or `scv` is less than 1
 */
export function hyperexponentialFrom(given: {
  readonly mean: TimeInput;
  readonly scv: number;
}): Distribution {
  return make("hyperexponentialFrom", hyperexponentialFamily, given);
}
