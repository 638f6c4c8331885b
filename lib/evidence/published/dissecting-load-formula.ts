/** The load formula L = (1 + c)(Q + L_n − 2)/L_n for Paxos, EPaxos, and WPaxos. */
import { DataError } from "../../core/errors.ts";
import { models } from "../../models/index.ts";
import { asPrinted, Cases, type Reproduction } from "./case.ts";

/** Conflict probabilities to try for the table rows whose load depends on the conflict probability `c`. */
const CONFLICTS = [0, 0.25, 1];

/** Evaluates a load as the table writes it: `4`, `4/3`, or `4/3*(1+c)`. */
function publishedLoad(text: string, conflict: number): number {
  const match = /^(\d+)(?:\/(\d+))?(\*\(1\+c\))?$/.exec(text);
  if (match === null)
    throw new DataError(`dissecting_load_formula: load must have a form such as 4/3*(1+c), got "${text}"`);
  const [, above, below = "1", factor] = match;
  return (Number(above) / Number(below)) * (factor === undefined ? 1 : 1 + conflict);
}

export const dissectingLoadFormula: Reproduction = {
  table: "dissecting_load_formula",
  tried:
    "all 3 rows, computed with the analytical model; rows that depend on the conflict probability are evaluated at 0, 0.25, and 1",
  async run() {
    const cases = new Cases(this.table);
    const exact = cases.tolerance("exact");
    for (const row of cases.table.rows) {
      const open = row.conflict_c === "c";
      for (const conflict of open ? CONFLICTS : [Number(row.conflict_c)]) {
        // 4/3 is not exact in floating point, so round both values to 12 decimals.
        const published = asPrinted(publishedLoad(String(row.load), conflict), 12);
        const { load } = models.dissectingLoad({
          leaders: Number(row.leaders_L),
          quorum: Number(row.Q),
          conflict,
        });
        const name = `${row.protocol}, N ${row.N}${open ? `, c ${conflict}` : ""}`;
        cases.formula(name, "load, formula [messages per operation]", published, asPrinted(load, 12), exact);
      }
    }
    return cases.list;
  },
};
