/** Words the largest error of a model over some points. */
import { percent } from "../core/words.ts";
import type { Comparison } from "../measure/comparison/comparison.ts";

/** A simulation tells no smaller error from 0. */
const SMALLEST = 1e-4;

/** Returns a clause such as `largest error is 2.4%`, or undefined if no point has an error. */
export function largestErrorText(judged: readonly Comparison[]): string | undefined {
  const errors = judged.flatMap(({ error }) => (error === null ? [] : Math.abs(error)));
  if (errors.length === 0) return undefined;
  const worst = errors.reduce((most, error) => Math.max(most, error));
  const size = worst < SMALLEST ? `below ${percent(SMALLEST)}` : percent(Number(worst.toPrecision(2)));
  return `largest error${errors.length < judged.length ? " in a steady state" : ""} is ${size}`;
}
