/** Fits a few constants by nonlinear least squares, with damped Gauss-Newton steps. */
import { loadMathjs } from "./mathjs.ts";

const MAX_STEPS = 60;
const MAX_HALVINGS = 30;
/** The constants cannot be told apart if the determinant of their slopes' correlations is below this value. */
const SINGULAR = 1e-9;

const dot = (a: readonly number[], b: readonly number[]): number =>
  a.reduce((sum, x, i) => sum + x * b[i], 0);

/**
 * Returns the constants that minimize the sum of squared residuals, or null if the residuals do not determine them.
 *
 * @param residualsAt returns NaN for a point at which the constants are out of range
 */
export function fitConstants(
  residualsAt: (constants: readonly number[]) => number[],
  start: readonly number[],
): number[] | null {
  const { det, lusolve } = loadMathjs();
  const costAt = (constants: readonly number[]): number => Math.hypot(...residualsAt(constants));
  // A start that is wrong by orders of magnitude may lie beyond a pole, such as a utilization of 1.
  const starts = [0, -1, 1, -2, 2, -3, 3, -4, 4, -5, 5, -6, 6].map((power) =>
    start.map((x) => x * 10 ** power),
  );
  const [first] = starts.filter((one) => Number.isFinite(costAt(one))).sort((a, b) => costAt(a) - costAt(b));
  if (first === undefined) return null;
  let constants = first;
  for (let step = 0; step < MAX_STEPS; step++) {
    const residuals = residualsAt(constants);
    const slopes = constants.map((value, k) => {
      const change = 1e-6 * Math.max(Math.abs(value), 1e-3 * Math.abs(first[k]));
      const moved = residualsAt(constants.map((x, j) => (j === k ? x - change : x)));
      return residuals.map((residual, i) => (residual - moved[i]) / change);
    });
    const norms = slopes.map((slope) => Math.hypot(...slope));
    const matrix = slopes.map((a, i) => slopes.map((b, j) => dot(a, b) / (norms[i] * norms[j])));
    if (!matrix.flat().every(Number.isFinite) || det(matrix) < SINGULAR) return null;
    const gradient = slopes.map((slope, k) => dot(slope, residuals) / norms[k]);
    const direction = (lusolve(matrix, gradient) as number[][]).flat();
    const cost = Math.hypot(...residuals);
    const better = Array.from({ length: MAX_HALVINGS }, (_, halvings) =>
      constants.map((value, k) => value - direction[k] / norms[k] / 2 ** halvings),
    ).find((one) => costAt(one) < cost * (1 - 1e-10));
    if (better === undefined) break;
    constants = better;
  }
  return constants;
}
