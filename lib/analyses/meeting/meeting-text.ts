/** Words the equations behind optima and crossovers. */
import type { Dimension } from "../../core/units.ts";
import { listed } from "../../core/words.ts";
import { quantityText } from "../where-it-holds/axis.ts";
import type { Meeting, Written } from "./meeting.ts";

/** A sentence that ends with an equation. */
export interface Stated extends Written {
  readonly lead: string;
}

/**
 * States each distinct equation once, and then its solution.
 *
 * @param found the equations, each with the label of its point, which may be empty
 * @param what the things that meet, such as `Two demands meet`
 */
export function meetingSentences(
  found: readonly (readonly [label: string, equation: Meeting | null])[],
  what: string,
  dimension: Dimension,
): Stated[] {
  const all = found.flatMap(([label, equation]) => (equation === null ? [] : { label, ...equation }));
  return [...Map.groupBy(all, ({ text, solution }) => `${text} ${solution?.text}`).values()].flatMap(
    (own) => {
      const [{ text, latex, solution }] = own;
      const where = own.length === found.length ? "" : ` at ${listed(own.map(({ label }) => label))}`;
      const equation = { lead: `${what}${where}`, text, latex };
      if (solution === null) return [equation];
      const values = listed(own.map((one) => quantityText(Number(one.solution?.value), dimension)));
      const lead = `${solution.isUnrounded ? "Apart from rounding, the" : "The"} solution gives ${values}`;
      return [equation, { lead, text: solution.text, latex: solution.latex }];
    },
  );
}
