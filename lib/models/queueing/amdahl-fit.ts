/**
 * Fits Amdahl's law, X(N) = λN/(1 + α(N − 1)), to measurements. Amdahl's law is the universal scalability law
 * (USL) with β = 0.
 *
 * To decide whether the data need a nonzero β, check the confidence interval for β that `fitUsl` returns.
 * That interval excludes 0 exactly when the Amdahl fit's residual sum of squares exceeds the USL fit's by
 * more than the fraction t²/(n − 3). Here, t is the Student's t critical value and n is the number of
 * measurements.
 *
 * Source: Amdahl (AFIPS 1967); Gunther, Guerrilla Capacity Planning (2007), §4.3.
 */

import { readPoints, type UslPoint } from "./usl-fit.ts";
import { bestFit, type Face, firstGuess } from "./usl-search.ts";

/** The parameters of Amdahl's law, fitted to measurements. */
export interface AmdahlFit {
  /** Throughput of one node, λ, in the unit of the data. */
  readonly single: number;
  /** Serial fraction, α. */
  readonly contention: number;
  /** Throughput limit as the number of nodes grows, λ/α. Null if α = 0. */
  readonly limit: number | null;
  /** Weighted residual sum of squares, Σ w(X − X̂)². */
  readonly residualSquares: number;
  /** The coefficients that were fitted at their lower bound of 0. */
  readonly atBound: readonly "contention"[];
}

/**
 * The two parameter regions to search. Both have β = 0, which reduces the universal scalability law to
 * Amdahl's law. In the first, α can vary. In the second, α = 0 (linear scaling).
 */
const FREE: Face = { at: ([a]) => [a, 0], from: (a) => [a] };
const LINE: Face = { at: () => [0, 0], from: () => [] };
/**
 * If a nonzero α improves the fit by less than this fraction of Σ wX², the improvement is treated as rounding
 * error. This ensures that linear data gives α = 0.
 */
const ROUNDING = 1e-20;

/**
 * Fits Amdahl's law to throughput measurements by weighted least squares, with α ≥ 0.
 *
 * @param points at least 4 measurements at 3 or more distinct node counts. Throughput may be in any unit.
 * @throws DomainError if there are too few points or a value is not positive
 * @example
 * fitAmdahl([1, 2, 4, 8].map((nodes) => ({ nodes, throughput: 5 * nodes }))).limit; // => null
 */
export function fitAmdahl(points: readonly UslPoint[]): AmdahlFit {
  const data = readPoints("fitAmdahl", points);
  const guess = firstGuess(data);
  const line = bestFit(data, [LINE], guess);
  const curve = bestFit(data, [LINE, FREE], guess);
  const whole = data.x.reduce((sum, x, i) => sum + data.w[i] * x * x, 0);
  const best = line.squares - curve.squares <= ROUNDING * whole ? line : curve;
  return {
    single: best.single,
    contention: best.a,
    limit: best.a > 0 ? best.single / best.a : null,
    residualSquares: best.squares,
    atBound: best.a === 0 ? ["contention"] : [],
  };
}
