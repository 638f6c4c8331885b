/** Builds the table of a study's capacity limits. */
import { formatQuantity } from "../../core/units.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import { warningSentences } from "../../measure/diagnosis/warning-text.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { warningsOf } from "../../results/row-warnings.ts";
import { type Column, EMPTY, parameterColumns, transposed } from "../../views/tables/estimate-tables.ts";
import { TextTable } from "../../views/tables/text-table.ts";
import type { KneeRow } from "./capacity.ts";

/** Builds a table of capacity limits, with one row for each combination of the other parameters. */
export function capacityTable(result: ResultData, limits: readonly KneeRow[]): TextTable {
  const [first] = limits;
  const dimension = result.study.unitOf(first.parameter);
  const quantity = (value: number | null): string =>
    value === null ? EMPTY : formatQuantity(value, dimension);
  const models = [...new Set(limits.flatMap((limit) => limit.modelled.map((m) => m.model)))];
  const sides = new Set(limits.map(({ side }) => side));
  const [meets, misses] =
    sides.size > 1
      ? ["met at", "missed at"]
      : first.side === "from"
        ? ["met from", "missed up to"]
        : ["met up to", "missed from"];
  const columns: Column[] = [
    ...parameterColumns(result, limits),
    { heading: "target", align: "left", cells: limits.map((limit) => limit.target) },
    {
      heading: `${first.parameter}: ${meets}`,
      cells: limits.map((limit) => quantity(limit.simulated.meets)),
    },
    { heading: "estimate", cells: limits.map((limit) => quantity(limit.simulated.value)) },
    { heading: misses, cells: limits.map((limit) => quantity(limit.simulated.misses)) },
    ...models.map((model) => ({
      heading: model,
      cells: limits.map((limit) => {
        const found = limit.modelled.find((m) => m.model === model);
        return quantity(found?.value ?? null) || (found?.note ?? EMPTY);
      }),
    })),
    { heading: "note", align: "left", cells: limits.map((limit) => limit.simulated.note ?? EMPTY) },
  ];
  return new TextTable(
    columns,
    transposed(columns),
    limits,
    warningSentences(warningsOf(result, steadyRows(result))),
  );
}

const steadyRows = ({ rows }: ResultData): StudyRow[] => rows.filter(({ state }) => hasMeans(state));
