/**
 * Finds the values of the settings for which a model's paths hold.
 *
 * Extreme values can give requests a shorter way, as when PigPaxos has so many groups that relays alone form a majority.
 * A few random shapes do not show where that begins, so every value is traced at some sizes.
 */

import { inputName } from "../algebra/symbols.ts";
import type { Threshold } from "../laws/count-laws.ts";
import { type LawTerm, lawTerms } from "../laws/dictionary.ts";
import type { Form } from "../laws/forms.ts";
import type { Shapes } from "../laws/shapes.ts";
import type { Shape } from "../trace/subject.ts";
import { takesShortcut } from "./paths.ts";

const SIZES = [5, 8, 13, 25];

/** Returns the condition that excludes all of `bad`, and admits `own` and the most of `good`. The earlier term wins a tie. */
export function widestThreshold(
  terms: readonly LawTerm[],
  own: Shape,
  good: readonly Shape[],
  bad: readonly Shape[],
): Threshold | null {
  const valid = terms
    .map((term) => ({ term, least: Math.floor(Math.max(...bad.map(term.at))) + 1 }))
    .filter(({ term, least }) => Number.isFinite(least) && term.at(own) >= least);
  const admitted = valid.map(({ term, least }) => good.filter((shape) => term.at(shape) >= least).length);
  return valid[admitted.indexOf(Math.max(...admitted))] ?? null;
}

/** Returns null if no value gives a shorter path, or if no short condition excludes those that do. */
export async function settingRange(shapes: Shapes, forms: readonly Form[]): Promise<Threshold | null> {
  const { subject } = shapes.screened;
  const [own] = shapes.swept;
  const names = subject.variables.map(inputName);
  const good: Shape[] = [];
  const bad: Shape[] = [];
  for (const name of names.filter((one) => Number.isInteger(own[one])))
    for (const nodes of SIZES) {
      for (let value = 1; value < nodes; value++) {
        const shape = { ...own, nodes, [name]: value };
        const isShorter = takesShortcut(shapes, forms, { ...subject.at, shape });
        if (isShorter !== null) (isShorter ? bad : good).push(shape);
      }
      await subject.pause();
    }
  return widestThreshold(lawTerms(names), own, good, bad);
}
