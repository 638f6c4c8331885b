/** Builds the table of a study's capacity limits. */
import { formatQuantity } from "../../core/units.ts";
import { hasMeans } from "../diagnosis/state.ts";
import { warningSentences } from "../diagnosis/warning-text.ts";
import type { ResultData } from "../results/result-data.ts";
import type { StudyRow } from "../results/row.ts";
import { warningsOf } from "../results/row-warnings.ts";
import { type Column, EMPTY, parameterColumns, transposed } from "../tables/estimate-tables.ts";
import { TextTable } from "../tables/text-table.ts";
import type { KneeRow } from "./capacity.ts";

/** Builds a table of capacity limits, with one row for each combination of the other parameters. */
export function kneeTable(result: ResultData, knees: readonly KneeRow[]): TextTable {
  const [first] = knees;
  const dimension = result.study.unitOf(first.parameter);
  const quantity = (value: number | null): string =>
    value === null ? EMPTY : formatQuantity(value, dimension);
  const models = [...new Set(knees.flatMap((knee) => knee.modelled.map((m) => m.model)))];
  const sides = new Set(knees.map(({ side }) => side));
  const [meets, misses] =
    sides.size > 1
      ? ["met at", "missed at"]
      : first.side === "from"
        ? ["met from", "missed up to"]
        : ["met up to", "missed from"];
  const columns: Column[] = [
    ...parameterColumns(result, knees),
    { heading: "target", align: "left", cells: knees.map((knee) => knee.target) },
    { heading: `${first.parameter}: ${meets}`, cells: knees.map((knee) => quantity(knee.simulated.meets)) },
    { heading: "estimate", cells: knees.map((knee) => quantity(knee.simulated.value)) },
    { heading: misses, cells: knees.map((knee) => quantity(knee.simulated.misses)) },
    ...models.map((model) => ({
      heading: model,
      cells: knees.map((knee) => {
        const found = knee.modelled.find((m) => m.model === model);
        return quantity(found?.value ?? null) || (found?.note ?? EMPTY);
      }),
    })),
    { heading: "note", align: "left", cells: knees.map((knee) => knee.simulated.note ?? EMPTY) },
  ];
  return new TextTable(
    columns,
    transposed(columns),
    knees,
    warningSentences(warningsOf(result, steadyRows(result))),
  );
}

const steadyRows = ({ rows }: ResultData): StudyRow[] => rows.filter(({ state }) => hasMeans(state));
