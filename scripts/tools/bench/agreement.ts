/**
 * Checks that benchmark engines compute the same result: their means must agree within sampling noise.
 *
 * Runs of an engine differ only in their seeds. All engines of a workload have the same variance per
 * operation, so the variance is pooled across engines. That gives more degrees of freedom than one engine's
 * few runs.
 */
import { DomainError } from "../../../lib/core/errors.ts";
import { studentQuantile } from "../../../lib/core/math/special.ts";

/** The mean and the operation count of each run of one engine. */
export interface EngineMeans {
  readonly engine: string;
  readonly means: readonly number[];
  readonly operations: readonly number[];
}

/** The result of comparing one engine's mean with the expected value. */
export interface Agreement {
  readonly engine: string;
  readonly mean: number;
  readonly expected: number;
  readonly tolerance: number;
  readonly agrees: boolean;
}

/** False-positive probability of one comparison. */
const FALSE_POSITIVE_RATE = 1e-5;
/** Relative tolerance for floating-point rounding, which differs between engines even without randomness. */
const ROUNDING_TOLERANCE = 1e-9;

/**
 * Compares each engine's mean with `expected`, or with the first engine's mean if `expected` is null.
 *
 * @throws DomainError if there are no engines, or an engine has no runs
 */
export function agreements(engines: readonly EngineMeans[], expected: number | null): Agreement[] {
  if (engines.length === 0 || engines.some((engine) => engine.means.length === 0))
    throw new DomainError("bench: comparing means requires at least one engine and one run per engine");
  const totals = engines.map(total);
  const degreesOfFreedom = engines.reduce((sum, engine) => sum + engine.means.length - 1, 0);
  const pooledSquares = engines.reduce((sum, engine, i) => sum + sumOfSquares(engine, totals[i].mean), 0);
  // If every engine has only one run, the variance is unknown, so accept any mean.
  const perOperation = degreesOfFreedom > 0 ? pooledSquares / degreesOfFreedom : Number.POSITIVE_INFINITY;
  const width = degreesOfFreedom > 0 ? studentQuantile(1 - FALSE_POSITIVE_RATE / 2, degreesOfFreedom) : 1;
  return engines.map(({ engine }, i) => {
    const { mean, operations } = totals[i];
    const reference = expected ?? totals[0].mean;
    const isReference = expected === null && i === 0;
    const variance =
      perOperation / operations + (expected === null ? perOperation / totals[0].operations : 0);
    const tolerance = isReference
      ? 0
      : width * Math.sqrt(variance) + ROUNDING_TOLERANCE * Math.abs(reference);
    return {
      engine,
      mean,
      expected: reference,
      tolerance,
      agrees: isReference || Math.abs(mean - reference) <= tolerance,
    };
  });
}

/** Returns an engine's total operation count and its mean over all those operations. */
function total({ means, operations }: EngineMeans): { mean: number; operations: number } {
  const all = operations.reduce((sum, n) => sum + n, 0);
  return { mean: means.reduce((sum, mean, i) => sum + mean * operations[i], 0) / all, operations: all };
}

/**
 * Returns the sum of squared deviations from `mean`, weighted so that each term estimates the variance per
 * operation.
 */
function sumOfSquares({ means, operations }: EngineMeans, mean: number): number {
  return means.reduce((sum, m, i) => sum + operations[i] * (m - mean) ** 2, 0);
}
