/** Words the largest error of a model over some points, and its misses that have no error. */
import { listed, percent } from "../core/words.ts";
import type { Comparison } from "../measure/comparison/comparison.ts";
import type { StudyRow } from "../results/row.ts";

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

/**
 * Returns a clause such as `, which are overloaded`, for the points at which a model differs without an error. It is
 * empty if there are none.
 *
 * @param judged the comparisons of one model, each of which belongs to one of the rows
 */
export function causesText(
  rows: readonly Pick<StudyRow, "state" | "comparisons">[],
  judged: readonly Comparison[],
): string {
  const misses = new Set(judged.filter(({ verdict }) => verdict === "differs"));
  const causes = rows.flatMap(({ state, comparisons }) =>
    comparisons.flatMap((one) => {
      if (!misses.has(one) || one.error !== null) return [];
      if (one.unstable !== null) return "overloaded only in the model";
      return state === "unstable" ? "overloaded" : [];
    }),
  );
  const counts = [...Map.groupBy(causes, (cause) => cause)].map(([cause, { length }]) => ({
    length,
    text: `${length === 1 ? "is" : "are"} ${cause}`,
  }));
  if (counts.length === 0) return "";
  if (counts[0].length === misses.size) return `, which ${counts[0].text}`;
  return `, of which ${listed(counts.map(({ length, text }) => `${length} ${text}`))}`;
}
