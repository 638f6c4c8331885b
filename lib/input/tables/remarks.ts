/** Tells the comments and sentences around a table's rows from its data. */
import { cellsText } from "./column-names.ts";
import { amountsIn } from "./literal-column.ts";
import { isGap } from "./numerals.ts";
import type { SheetRow } from "./sheet.ts";
import { isComment } from "./space-columns.ts";

export const isAmount = (cell: string): boolean => amountsIn(cell) !== undefined;

/** Whether a cell is neither a number, nor a date, nor a missing value. */
export const isName = (cell: string): boolean =>
  !/^\d[^ ]*(?: \S+)?$/.test(cell) && !isGap(cell) && !isAmount(cell);

/**
 * Whether a row below data is text. A name followed by empty cells is still data.
 *
 * @param data a row of the table that has a number
 * @param isApart whether an empty line or a remark precedes the row
 */
function isText({ cells }: SheetRow, data: SheetRow, isApart: boolean): boolean {
  const [first] = cells;
  if (cells.length === 1 && isComment(first)) return true;
  if (cells.length > 1 && !isApart) return false;
  const hasWords = /\p{L}.* /u.test(first);
  const endsSentence = /[.:!?]$/.test(cells[cells.length - 1]);
  // A sentence may contain the separator.
  if (cells.length > 1) return hasWords && endsSentence && cells.every(isName);
  return isName(first) && (isApart || (hasWords && (endsSentence || isAmount(data.cells[0]))));
}

/** Marks the remarks below the first row that has several cells and a number. Each becomes a single cell. */
export function* withRemarks(rows: Iterable<SheetRow>): Generator<SheetRow, void, undefined> {
  let data: SheetRow | undefined;
  let previous: SheetRow | undefined;
  for (const row of rows) {
    const { line, cells } = row;
    const isRemark = data !== undefined && isText(row, data, isApart(row, previous));
    if (data === undefined && cells.length > 1 && cells.some(isAmount)) data = row;
    previous = isRemark ? { line, cells: [cells.join(", ")], isRemark } : row;
    yield previous;
  }
}

/** Whether an empty line or a remark separates a row from the data above it. */
export const isApart = ({ line }: SheetRow, previous: SheetRow | undefined): boolean =>
  previous !== undefined && (previous.isRemark === true || line > previous.line + 1);

/** Returns a note that quotes the rows, or nothing if there are none. */
export const leftOutNotes = (rows: readonly SheetRow[]): string[] =>
  rows.length === 0
    ? []
    : [`left out ${cellsText(rows.map(({ line, cells }) => `line ${line}: ${cells.join(", ")}`))}`];
