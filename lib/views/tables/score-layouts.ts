/** The layouts of a table of scores in print. The last one fits a column with any number of models and settings. */
import { sentences } from "../../charts/caption.ts";
import { parameterTitle } from "../plots/figure-text.ts";
import { type Column, transposed } from "./estimate-tables.ts";
import { capitalized } from "./print-columns.ts";
import { MISSING } from "./table-text.ts";
import { TextTable } from "./text-table.ts";

/** The cells of a score. Each list has one for each measurement. */
interface ScoreCells {
  readonly keys: readonly Column[];
  readonly measured: readonly string[];
  readonly predictions: readonly {
    readonly name: string;
    readonly values: readonly string[];
    readonly errors: readonly string[];
  }[];
  /** Appends the unit of the values to a heading, if all have the same. */
  withUnit(heading: string): string;
}

const column = (heading: string, cells: readonly string[], ...groups: string[]): Column => ({
  heading: capitalized(heading),
  cells: cells.map((cell) => cell || MISSING),
  groups: groups.map(capitalized),
});

const keyText = ({ heading, cells, align }: Column, row: number): string =>
  align === "left" ? cells[row] : `${heading} = ${cells[row]}`;

/** Gives each measurement a block of rows, with its keys on the left and its values on the right. */
function inBlocks({ keys, measured, predictions, withUnit }: ScoreCells): Column[] {
  const rows = measured.flatMap((value, i) => {
    const predicted = predictions.map(({ name, values, errors }) => [name, values[i], errors[i]]);
    const right = [["measured", value], ...predicted.filter(([, own]) => own !== "")];
    return Array.from({ length: Math.max(keys.length, right.length) }, (_, line) => [
      line < keys.length ? keyText(keys[line], i) : "",
      ...(right[line] ?? []),
    ]);
  });
  return ["Point", "Source", withUnit("Value"), "Error"].map((heading, i) => ({
    heading,
    cells: rows.map((row) => row[i] ?? ""),
    ...(i < 2 && { align: "left", isKey: true }),
  }));
}

/** Returns the layouts with values and errors side by side, with only the errors, and with a row for each value. */
export function scoreLayouts(
  score: ScoreCells,
  findings: readonly string[],
  notes: readonly string[],
): TextTable[] {
  const { measured, predictions, withUnit } = score;
  const titled = score.keys.map((key) => ({ ...key, heading: capitalized(parameterTitle(key.heading)) }));
  const keys = titled.filter(({ cells }) => cells.length === 1 || new Set(cells).size > 1);
  const fixed = titled.flatMap((key) => (keys.includes(key) ? [] : `${key.heading} = ${key.cells[0]}`));
  const start = [...keys, column(withUnit("measured"), measured)];
  const both = predictions.flatMap(({ name, values, errors }) => [
    column(withUnit("value"), values, name),
    column("error", errors, name),
  ]);
  const onlyErrors = predictions.map(({ name, values, errors }) =>
    column(
      name,
      errors.map((error, i) => error || values[i]),
      "error",
    ),
  );
  const layout = { footnote: sentences([fixed.join(", "), ...findings.map(capitalized)]), isTight: true };
  return [
    [...start, ...both],
    [...start, ...onlyErrors],
    [...keys, ...onlyErrors],
    inBlocks({ ...score, keys }),
  ].map((columns) => new TextTable(columns, transposed(columns), [], notes, layout));
}
