/** Gives every reader of a table the same rule for its decimal marks. */
import { amountsIn, numericColumn } from "./literal-column.ts";
import { type Cell, isGap, type Mark, Numerals, shownMark } from "./numerals.ts";
import type { Sheet, SheetRow } from "./sheet.ts";
import { splitHeading } from "./written-unit.ts";

/** Creates the parser of one column. `remedy` says how the user can state the mark without editing the file. */
export type NumeralsOf = (remedy?: string) => Numerals;

/** Replaces digits, so that a long column has few distinct cells. A leading 0 stays, because 0.125 has no thousands. */
const shapeOf = (text: string): string => text.replace(/[1-9]|(?<=\d)0/g, "1");

/** Returns one cell of each shape for every column, or null for a column that has text. */
function samplesOf(names: readonly string[], rows: Iterable<SheetRow>): (Map<string, Cell> | null)[] {
  const columns: (Map<string, Cell> | null)[] = [];
  for (const { cells, line, isRemark } of rows) {
    if (isRemark) continue;
    for (const [i, text] of cells.entries()) {
      if (columns[i] === null) continue;
      const samples = columns[i] ?? new Map<string, Cell>();
      const shape = shapeOf(text);
      if (samples.has(shape)) continue;
      samples.set(shape, { text, line, column: names[i] ?? String(i + 1) });
      columns[i] = isGap(text) || amountsIn(text) !== undefined ? samples : null;
    }
  }
  return columns;
}

/** Returns a cell for each decimal mark that a column of numbers shows beyond doubt. */
function marksIn(names: readonly string[], rows: Iterable<SheetRow>): Map<Mark, Cell> {
  const marks = new Map<Mark, Cell>();
  for (const samples of samplesOf(names, rows)) {
    if (samples === null) continue;
    const cells = [...samples.values()];
    const texts = cells.map(({ text }) => text);
    const numeric = numericColumn(texts, splitHeading(cells[0].column).unit);
    for (const cell of cells)
      for (const [numeral] of numeric?.cells.get(cell.text) ?? []) {
        const mark = shownMark(numeral);
        if (mark !== undefined && !marks.has(mark)) marks.set(mark, cell);
      }
  }
  return marks;
}

/**
 * Returns the source of a table's number parsers.
 *
 * @param rows all rows below the header, also those that the reader leaves out. They are read only if a column is ambiguous.
 */
export function tableNumerals(
  { path, separator }: Pick<Sheet, "path" | "separator">,
  names: readonly string[],
  rows: () => Iterable<SheetRow>,
): NumeralsOf {
  let known: ReadonlyMap<Mark, Cell> | undefined;
  const marks = (): ReadonlyMap<Mark, Cell> => {
    known ??= marksIn(names, rows());
    return known;
  };
  return (remedy) => new Numerals({ path, separator, marks }, remedy);
}
