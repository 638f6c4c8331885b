/**
 * Finds the values of the settings for which a model's paths hold.
 *
 * Extreme values can give requests a shorter way, as when PigPaxos has so many groups that relays alone form a majority.
 * A few random shapes do not show where that begins, so every value is traced at some sizes.
 */

import type { Shape } from "../algebra/named-counts.ts";
import { inputName } from "../algebra/symbols.ts";
import { lawTerms } from "../laws/dictionary.ts";
import type { Form } from "../laws/forms.ts";
import { type Threshold, widestThreshold } from "../laws/laws.ts";
import type { Shapes } from "../laws/shapes.ts";
import { takesShortcut } from "./paths.ts";

const SIZES = [5, 8, 13, 25];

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
