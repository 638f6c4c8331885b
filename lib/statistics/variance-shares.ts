/**
 * Sobol' sensitivity indices with confidence intervals. They attribute an output's variance to its inputs.
 *
 * An input's first-order index is the fraction of variance that would disappear if the input were known
 * exactly. Its total index also includes interactions. It is the fraction that would remain if all other
 * inputs were known.
 *
 * The estimators are from A. Saltelli et al., "Variance based sensitivity analysis of model output", Computer
 * Physics Communications 181, 2010, table 2: (b) for the first order and Jansen's (f) for the total. Each is
 * a mean of products of two outputs. For a noisy output, such as a simulation's, the two factors come from
 * different runs. The noise then averages out rather than being mistaken for an interaction.
 */
import { DomainError } from "../core/errors.ts";
import { average } from "../core/math/sum.ts";
import type { RandomStream } from "../core/random/random.ts";
import { checkEnough, type Series } from "./checks.ts";
import { DEFAULT_LEVEL, type Interval, replicationInterval } from "./interval.ts";

/** Two independent points in the input space, with each coordinate in [0, 1]. */
export interface PointPair {
  readonly a: readonly number[];
  readonly b: readonly number[];
}

/**
 * The outputs for a pair of points. Each series has one value per run, or a single value if there is no
 * noise.
 */
export interface PairOutputs {
  readonly a: Series;
  readonly b: Series;
  /**
   * One series of outputs per input. Entry i is evaluated at point `a`, except that input i takes its value
   * from point `b`.
   */
  readonly mixed: readonly Series[];
}

/** The first-order and total Sobol' indices of one input. */
export interface VarianceShare {
  readonly firstOrder: Interval;
  readonly total: Interval;
}

/** Number of independently shifted copies of the lattice. Their variation gives the confidence intervals. */
const PARTS = 8;
/**
 * The lattices from which input points are sampled, as [number of points, generator]. Each generator was
 * chosen because it gave the narrowest confidence intervals on test functions with 2 to 6 inputs: sums,
 * products, queueing formulas, and the Ishigami function.
 */
const LATTICES = [
  [31, 11],
  [127, 6],
  [509, 242],
] as const;

/** Number of available sample sizes. Each has about four times as many pairs as the previous one. */
export const SAMPLE_SIZES = LATTICES.length;
/** Maximum number of inputs. More would need larger lattices. */
export const MOST_INPUTS = 10;

/**
 * Generates pairs of points that cover the input space evenly.
 *
 * The points form rank-1 lattices with random shifts (R. Cranley and T. N. L. Patterson, SIAM Journal on
 * Numerical Analysis 13, 1976). They are folded with the tent transform, which suits nonperiodic functions
 * (F. J. Hickernell, Monte Carlo and Quasi-Monte Carlo Methods 2000, 2002).
 *
 * @param size index of the sample size, from 0 (smallest) to `SAMPLE_SIZES - 1`
 * @returns one list of pairs for each independent shift
 */
export function samplePairs(inputs: number, size: number, random: RandomStream): PointPair[][] {
  if (!(Number.isInteger(inputs) && inputs >= 1 && inputs <= MOST_INPUTS))
    throw new DomainError(`samplePairs: inputs must be an integer from 1 to ${MOST_INPUTS}, got ${inputs}`);
  const [points, generator] = LATTICES[size];
  return Array.from({ length: PARTS }, () => {
    const shifts = Array.from({ length: 2 * inputs }, () => random.uniform());
    return Array.from({ length: points }, (_, i) => {
      let factor = 1;
      const all = shifts.map((shift) => {
        const at = (shift + ((i * factor) % points) / points) % 1;
        factor = (factor * generator) % points;
        return 1 - Math.abs(2 * at - 1);
      });
      return { a: all.slice(0, inputs), b: all.slice(inputs) };
    });
  });
}

/**
 * Estimates E[x]·E[y]. With several runs, it multiplies only values from different runs, so their noise is
 * independent.
 */
function product(x: Series, y: Series): number {
  const n = x.length;
  if (n === 1) return x[0] * y[0];
  let sumX = 0;
  let sumY = 0;
  let same = 0;
  for (let i = 0; i < n; i++) {
    sumX += x[i];
    sumY += y[i];
    same += x[i] * y[i];
  }
  return (sumX * sumY - same) / (n * (n - 1));
}

const difference = (x: Series, y: Series): number[] => Array.from(x, (value, i) => value - y[i]);
/**
 * Estimates the Sobol' indices of every input.
 *
 * @param parts the outputs at the pairs from `samplePairs`
 * @returns one entry per input, in order, or null if the output is constant
 */
export function varianceShares(
  parts: readonly (readonly PairOutputs[])[],
  level = DEFAULT_LEVEL,
): VarianceShare[] | null {
  checkEnough("varianceShares", parts.length, 2, "parts");
  const mean = average(parts.flat().flatMap(({ a, b }) => [average(a), average(b)]));
  const over = (part: readonly PairOutputs[], of: (pair: PairOutputs) => number): number =>
    average(part.map(of));
  const centred = (values: Series): number[] => Array.from(values, (value) => value - mean);
  const square = (values: Series): number => product(values, values);
  const variances = parts.map((part) =>
    over(part, ({ a, b }) => (square(centred(a)) + square(centred(b))) / 2),
  );
  const variance = average(variances);
  if (!(variance > 0)) return null;
  /**
   * Returns an index and its confidence interval. The index is a ratio of means, so this uses the delta
   * method.
   */
  const share = (of: (pair: PairOutputs) => number): Interval => {
    const each = parts.map((part) => over(part, of));
    const ratio = average(each) / variance;
    return replicationInterval(
      each.map((value, i) => ratio + (value - ratio * variances[i]) / variance),
      level,
    );
  };
  return parts[0][0].mixed.map((_, input) => ({
    firstOrder: share(({ a, b, mixed }) => product(centred(b), difference(mixed[input], a))),
    total: share(({ a, mixed }) => square(difference(a, mixed[input])) / 2),
  }));
}
