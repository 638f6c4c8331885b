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
  const hasWords = /\p{L}.* /u.test(first);
  if (!hasWords && (cells.length > 1 || data.cells.length === 1)) return false;
  const isSentence = hasWords && /[.:!?]$/.test(cells[cells.length - 1]) && cells.every(isName);
  if (data.cells.length === 1) return isSentence;
  const replacesNumber = hasWords && /^\d/.test(data.cells[0]);
  // A sentence may contain the separator.
  if (cells.length > 1) return isSentence && (isApart || replacesNumber);
  const isLabeled = /^\p{L}+: /u.test(first);
  return isComment(first) || isSentence || isLabeled || (isName(first) && (isApart || replacesNumber));
}

/** Marks the remarks below the first row that has a number. Each becomes a single cell. */
export function* withRemarks(rows: Iterable<SheetRow>): Generator<SheetRow, void, undefined> {
  let data: SheetRow | undefined;
  let previous: SheetRow | undefined;
  for (const row of rows) {
    const { line, cells } = row;
    const isRemark = data !== undefined && isText(row, data, isApart(row, previous));
    // A lone number may be a title above a wider table.
    const isBetter = data === undefined || (data.cells.length === 1 && cells.length > 1);
    if (isBetter && cells.some(isAmount)) data = row;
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
