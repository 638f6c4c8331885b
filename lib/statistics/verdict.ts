/**
 * Decides whether a simulated confidence interval agrees with a prediction, within a tolerance chosen in
 * advance.
 *
 * The absence of a significant difference does not show agreement, since a short run is consistent with
 * almost anything. Agreement therefore requires the whole interval to lie within the tolerance. This is an
 * equivalence test (two one-sided tests; D. J. Schuirmann, J. Pharmacokinetics and Biopharmaceutics 15(6),
 * 1987). An interval that straddles the tolerance boundary is undecided.
 */
import { checkNames, DomainError, show } from "../core/errors.ts";
import { checkFinite } from "./checks.ts";

/** Whether a confidence interval lies inside the tolerance, lies outside it, or is too wide to decide. */
export type Verdict = "agrees" | "differs" | "undecided";

/**
 * The largest difference from a prediction that still counts as agreement.
 *
 * A number is a fraction of the prediction, so 0.05 means 5%. With `{ relative, absolute }`, the wider band
 * applies. `absolute` is in the prediction's unit, and is needed if the prediction is 0.
 */
export type Tolerance = number | { readonly relative?: number; readonly absolute?: number };

/** Returns the half-width of the tolerance band around a prediction, in the prediction's unit. */
function toleranceBand(prediction: number, tolerance: Tolerance): number {
  const where = "verdict";
  if (typeof tolerance !== "number" && (typeof tolerance !== "object" || tolerance === null))
    throw new DomainError(
      `${where}: tolerance must be a number >= 0 or { relative, absolute }, got ${show(tolerance)}`,
    );
  const given = typeof tolerance === "number" ? { relative: tolerance } : tolerance;
  checkNames(where, "key of tolerance", Object.getOwnPropertyNames(given), ["relative", "absolute"]);
  const { relative, absolute } = given as { relative?: number; absolute?: number };
  if (relative === undefined && absolute === undefined)
    throw new DomainError(
      `${where}: tolerance must have a relative or an absolute value, got ${show(tolerance)}`,
    );
  for (const [name, value] of [
    ["tolerance", relative],
    ["absolute tolerance", absolute],
  ] as const) {
    if (value !== undefined && !(typeof value === "number" && value >= 0 && Number.isFinite(value)))
      throw new DomainError(`${where}: ${name} must be finite and >= 0, got ${show(value)}`);
  }
  return Math.max((relative ?? 0) * Math.abs(prediction), absolute ?? 0);
}

/**
 * Compares a confidence interval with a prediction, within a tolerance.
 *
 * Returns `agrees` if the whole interval lies within prediction ± tolerance (inclusive), and `differs` if it
 * lies entirely outside. Otherwise, it returns `undecided`, which means that more data is needed.
 *
 * For a prediction of 0, a relative tolerance has zero width. Give an absolute tolerance too, or only an
 * exact 0 agrees.
 *
 * @param interval bounds of the simulated interval, in the prediction's unit
 * @throws DomainError if the tolerance is missing or negative, a number is not finite, or low > high
 * @example
 * verdict({ low: 0.98, high: 1.03 }, 1, 0.05); // => "agrees"
 * verdict({ low: 1.06, high: 1.09 }, 1, 0.05); // => "differs"
 * verdict({ low: 0.98, high: 1.06 }, 1, 0.05); // => "undecided"
 * verdict({ low: 0, high: 0.001 }, 0, { relative: 0.05, absolute: 0.01 }); // => "agrees"
 */
export function verdict(
  interval: { readonly low: number; readonly high: number },
  prediction: number,
  tolerance: Tolerance,
): Verdict {
  const { low, high } = interval;
  checkFinite("verdict", "low", low);
  checkFinite("verdict", "high", high);
  checkFinite("verdict", "prediction", prediction);
  if (low > high) throw new DomainError(`verdict: low ${low} must be <= high ${high}`);
  const band = toleranceBand(prediction, tolerance);
  const bottom = prediction - band;
  const top = prediction + band;
  if (low >= bottom && high <= top) return "agrees";
  return high < bottom || low > top ? "differs" : "undecided";
}

/**
 * Returns the signed relative error, (simulated - prediction)/|prediction|.
 *
 * It uses the same reference as the tolerance in `verdict`, so |relativeError| <= tolerance means that the
 * point estimate is within the band.
 *
 * @returns 0 if both are 0, or Infinity with the sign of `simulated` if only the prediction is 0
 * @throws DomainError if a number is not finite
 * @example
 * relativeError(1.1, 1); // => 0.1
 * relativeError(0, 0); // => 0
 */
export function relativeError(simulated: number, prediction: number): number {
  checkFinite("relativeError", "simulated", simulated);
  checkFinite("relativeError", "prediction", prediction);
  const difference = simulated - prediction;
  return difference === 0 ? 0 : difference / Math.abs(prediction);
}
