/** Words the equations behind optima and crossovers. */
import type { Dimension } from "../../core/units.ts";
import { listed } from "../../core/words.ts";
import { quantityText } from "../where-it-holds/axis.ts";
import type { Defined, Meeting, Written } from "./meeting.ts";

/** A sentence that ends with an equation. */
export interface Stated extends Written {
  readonly lead: string;
}

/** Writes an equation, and below it one line for each definition. */
function stated(lead: string, { text, latex, definitions }: Defined): Stated {
  if (definitions.length === 0) return { lead, text, latex };
  const lines = definitions.map((one, i) => `${i === 0 ? "  where" : "       "} ${one.text}`);
  const rows = [latex, ...definitions.map((one) => one.latex)];
  return {
    lead,
    text: [text, ...lines].join("\n"),
    latex: `\\begin{gathered}\n${rows.join(" \\\\\n")}\n\\end{gathered}`,
  };
}

const wholeText = (equation: Defined | null): string => (equation === null ? "" : stated("", equation).text);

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
  const groups = Map.groupBy(all, (one) => `${wholeText(one)} ${wholeText(one.solution)}`);
  return [...groups.values()].flatMap((own) => {
    const [{ solution }] = own;
    const where = own.length === found.length ? "" : ` at ${listed(own.map(({ label }) => label))}`;
    const equation = stated(`${what}${where}`, own[0]);
    if (solution === null) return [equation];
    const values = listed(own.map((one) => quantityText(Number(one.solution?.value), dimension)));
    const lead = `${solution.isUnrounded ? "Apart from rounding, the" : "The"} solution gives ${values}`;
    return [equation, stated(lead, solution)];
  });
}
