/** Round trips as a matrix with places as rows and columns, and as rows without a header. */
import { DataError, show } from "../core/errors.ts";
import { timeColumns, unitIn, unitStated, wordsOf } from "./column-names.ts";
import { placeKey } from "./file-text.ts";
import { isGap } from "./numerals.ts";
import {
  checkWidth,
  HEADER_WITHIN,
  type Layout,
  NAMES_WITHIN,
  textsAbove,
  unitAbove,
  waysIn,
} from "./rtt-layout.ts";
import type { Sheet, SheetRow } from "./sheet.ts";

const isNumberOrGap = (text: string): boolean => isGap(text) || /^[<~]?[+\-−]?[.,]?\d/.test(text);
const isNumber = (text: string): boolean => /^[\d.,+-]+$/.test(text);

/** Whether a first row is one of values: nodes may be called 1, 2 and 3, but not some of them. */
const hasNumbers = (corner: string, names: ReadonlySet<string>): boolean =>
  isNumber(corner) || ([...names].some(isNumber) && ![...names].every(isNumber));

/** Whether one name is a part of another: `eu-west-1` of `Europe (Ireland) eu-west-1`. */
function isPart(name: string, whole: string): boolean {
  const [part, all] = [name, whole].map((text) => ` ${wordsOf(text).join(" ")} `);
  return part.trim() !== "" && !/^ [\d ]+$/.test(part) && all.includes(part);
}

/** The names of the columns, and which of these columns names the rows. */
interface Header {
  readonly names: readonly string[];
  readonly start: number;
}

/** The column that names the rows has most texts in common with the header. */
function headerOf({ cells }: SheetRow, below: readonly SheetRow[]): Header {
  const width = Math.max(...below.slice(0, HEADER_WITHIN).map((row) => row.cells.length));
  const known = new Set(cells.map(placeKey));
  const common = (column: number): number =>
    below.filter((row) => (row.cells[column] ?? "") !== "" && known.has(placeKey(row.cells[column]))).length;
  // Without a corner that column has no name: it is the first, or the last.
  const isShort = cells.length === width - 1 && cells[0] !== "";
  const names = !isShort ? cells : common(0) > 0 ? ["", ...cells] : [...cells, ""];
  const likely = names.map((_, column) =>
    column < NAMES_WITHIN || column === names.length - 1 ? common(column) : 0,
  );
  return { names, start: likely.indexOf(Math.max(...likely)) };
}

/** The place of each row, by the name that its column has. */
function placesOf({ names, start }: Header, below: readonly SheetRow[]): ReadonlyMap<SheetRow, string> {
  const columns = names.filter((name, at) => name !== "" && at !== start);
  const byKey = new Map(columns.map((name) => [placeKey(name), name]));
  const placeOf = (own: string): string => {
    const exact = byKey.get(placeKey(own));
    if (exact !== undefined) return exact;
    const parts = columns.filter((name) => isPart(name, own));
    return parts.length === 1 ? parts[0] : own;
  };
  return new Map(below.map((row) => [row, placeOf(row.cells[start] ?? "")]));
}

/** A matrix whose columns are named like its rows; undefined for another table. */
export function placeMatrix(sheet: Sheet): Layout | undefined {
  for (const [i, header] of sheet.rows.slice(0, HEADER_WITHIN).entries()) {
    const below = sheet.rows.slice(i + 1);
    const { names, start } = headerOf(header, below);
    const places = placesOf({ names, start }, below);
    const rowNames = new Set(places.values());
    // The last place of half a matrix has no row.
    const holdsNumbers = (at: number): boolean =>
      at > start && below.every(({ cells }) => isNumberOrGap(cells[at] ?? ""));
    const columns = names.flatMap((to, at) =>
      at !== start && to !== "" && (rowNames.has(to) || holdsNumbers(at)) ? [{ at, to }] : [],
    );
    const known = new Set(columns.map(({ to }) => to));
    if (![...rowNames].some((name) => known.has(name)) || hasNumbers(names[start], known)) continue;
    const rows = below.filter((row) => isMeasured(sheet.path, row, { names, start }, columns));
    const entries = rows.flatMap((row) => {
      checkWidth(sheet.path, row, names.length);
      const from = places.get(row) ?? "";
      return columns.map(({ at, to }) => ({
        from,
        to,
        text: row.cells[at] ?? "",
        line: row.line,
        column: to,
      }));
    });
    const said = [names[start], ...textsAbove(sheet, i)];
    refuseOtherUnit(sheet.path, header.line, said);
    return {
      entries: entries.filter(({ from }) => from !== ""),
      unit: unitStated([names[start]]) ?? unitIn(wordsOf(names[start])) ?? unitAbove(sheet, i),
      notes: ["a matrix of places"],
      ...waysIn(said),
    };
  }
  return undefined;
}

type PlaceColumn = { readonly at: number; readonly to: string };

/** Whether a row has round trips. @throws DataError for the header of another matrix, and a cell that is no number */
function isMeasured(
  path: string,
  { cells, line }: SheetRow,
  { names, start }: Header,
  columns: readonly PlaceColumn[],
): boolean {
  // A remark, or the first row of half a matrix.
  if (cells.length === 1) return columns.some(({ to }) => placeKey(to) === placeKey(cells[0]));
  if (columns.every(({ at, to }) => cells[at] === to)) {
    if (cells[start] === names[start]) return false;
    throw new DataError(
      `${path}:${line}: file must have one matrix, got a second one (${show(cells[start])}); keep one`,
    );
  }
  const wrong = columns.find(({ at }) => !isNumberOrGap(cells[at] ?? ""));
  if (wrong === undefined) return true;
  throw new DataError(
    `${path}:${line}: column ${show(wrong.to)} must be a number >= 0, got ${show(cells[wrong.at])}`,
  );
}

/** Distances and bandwidths come in matrices, too. */
function refuseOtherUnit(path: string, line: number, texts: readonly string[]): void {
  const other = /(?:^|[\s([])(km|miles?|[kmg]bit\/s|[kmg]bps|hops?|usd|eur|\$|€)(?=$|[\s)\]])/i;
  const wrong = texts.find(
    (text) => text.length <= 40 && other.test(text) && unitIn(wordsOf(text)) === undefined,
  );
  if (wrong !== undefined)
    throw new DataError(`${path}:${line}: matrix must hold round trips, got ${show(wrong)}`);
}

/** Whether a first column holds no names: it is empty, or counts the rows as pandas does. */
const isCounted = (rows: readonly SheetRow[]): boolean =>
  rows.every(({ cells }) => cells[0] === "") ||
  [0, 1].some((first) => rows.every(({ cells }, i) => cells[0] === String(first + i)));

/** A square of numbers below the names of the places: row and column of a place have the same number. */
export function squareMatrix(sheet: Sheet): Layout | undefined {
  for (const [top, { cells: header }] of sheet.rows.slice(0, HEADER_WITHIN).entries()) {
    const below = sheet.rows.slice(top + 1);
    const hasCorner = header.length === below.length + 1 && isCounted(below);
    const isCorner = hasCorner && (header[0] === "" || timeColumns(header.slice(0, 1)).length > 0);
    const entries =
      (isCorner ? undefined : squareFrom(sheet, top, 0)) ??
      (hasCorner ? squareFrom(sheet, top, 1) : undefined);
    if (entries === undefined) continue;
    const corner = isCorner ? header.slice(0, 1) : [];
    return {
      entries,
      unit: unitStated(corner) ?? unitIn(corner.flatMap(wordsOf)) ?? unitAbove(sheet, top),
      notes: ["a matrix of places, rows in the order of the columns"],
      ...waysIn([...corner, ...textsAbove(sheet, top)]),
    };
  }
  return undefined;
}

/** The cells of a square whose first place has the column `start`; undefined for other rows. */
function squareFrom({ rows }: Sheet, top: number, start: number): Layout["entries"] | undefined {
  const [{ cells: header, line: above }, ...below] = rows.slice(top);
  const names = header.slice(start);
  const n = names.length;
  if (n < 2 || names.some((name) => name === "" || isNumberOrGap(name))) return undefined;
  if (below.length > n || below.length < n - 1) return undefined;
  if (below.some(({ cells }) => cells.length > start + n)) return undefined;
  // Of half a matrix the first or the last row is empty, and left out.
  const row = (line: number, i: number): number => (below.length === n ? i : line - above - 1);
  const entries = below.flatMap(({ cells, line }, i) =>
    names.map((to, at) => ({
      from: names[row(line, i)],
      to,
      text: cells[start + at] ?? "",
      line,
      column: to,
    })),
  );
  return isSquare(entries) ? entries : undefined;
}

/** `Oslo,0,183,270` from the first line on: columns in the order of the rows. */
export function matrixWithoutHeader({ rows }: Sheet): Layout | undefined {
  const names = rows.map(({ cells }) => cells[0]);
  if (
    names.length < 2 ||
    names.some(isNumberOrGap) ||
    rows.some(({ cells }) => cells.length > rows.length + 1)
  )
    return undefined;
  const entries = rows.flatMap(({ cells, line }, i) =>
    names.map((to, at) => ({ from: names[i], to, text: cells[at + 1] ?? "", line, column: to })),
  );
  const notes = ["no header: a matrix of places, columns in the order of the rows"];
  return isSquare(entries) ? { entries, unit: undefined, ways: 1, notes } : undefined;
}

const isSquare = (entries: Layout["entries"]): boolean =>
  entries.every(({ from, text }) => from !== undefined && isNumberOrGap(text)) && hasDiagonal(entries);

/** Whether no place is further from itself than from any other: else the numbers are no round trips. */
function hasDiagonal(entries: Layout["entries"]): boolean {
  const read = (text: string): number =>
    isGap(text) ? Number.NaN : Number.parseFloat(text.replace(",", "."));
  const own = new Map(
    entries.filter(({ from, to }) => from === to).map(({ from, text }) => [from, read(text)]),
  );
  return entries.every(({ from, text }) => !(read(text) < (own.get(from) ?? 0)));
}

/** `Oslo,Lima,183` from the first line on. */
export function pairsAlone({ rows }: Sheet): Layout | undefined {
  const plain = rows.every(
    ({ cells }) =>
      cells.length === 3 && !isNumber(cells[0]) && !isNumber(cells[1]) && isNumberOrGap(cells[2]),
  );
  if (!plain) return undefined;
  const entries = rows.map(({ cells: [from, to, text], line }) => ({ from, to, text, line, column: "3" }));
  return { entries, unit: undefined, ways: 1, notes: ["no header: from, to, round trip"] };
}
