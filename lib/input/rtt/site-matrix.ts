/** Reads round-trip times from a site-by-site matrix, or from rows with no header. */
import { DataError, show } from "../../core/errors.ts";
import { siteKey } from "../file-text.ts";
import { timeColumns, unitIn, wordsOf } from "../tables/column-names.ts";
import { isGap } from "../tables/numerals.ts";
import type { Sheet, SheetRow } from "../tables/sheet.ts";
import { unitStated } from "../tables/stated-units.ts";
import {
  checkWidth,
  entriesOf,
  HEADER_SEARCH_ROWS,
  type Layout,
  NAME_SEARCH_COLUMNS,
  sharesSites,
  textsAbove,
  unitAbove,
  waysIn,
} from "./layout.ts";

const isNumberOrGap = (text: string): boolean => isGap(text) || /^[<~]?[+\-−]?[.,]?\d/.test(text);
const isNumber = (text: string): boolean => /^[\d.,+-]+(?: ?[nuµm]?s)?$/.test(text);

/** Returns true if the cells count up from 0 or 1. */
const isNumbering = (cells: readonly string[]): boolean =>
  [0, 1].some((first) => cells.every((cell, i) => cell === String(first + i)));

/**
 * Returns true if a candidate header row is really a row of data. Site names may all be numbers, but a mix of
 * numbers and text indicates data.
 */
const hasNumbers = (corner: string, names: ReadonlySet<string>): boolean =>
  isNumber(corner) ||
  (/^(?:nan|inf|-)$/i.test(corner) && [...names].every(isNumber) && !isNumbering([...names])) ||
  ([...names].some(isNumber) && ![...names].every(isNumber));

/** Returns true if one name occurs within another, like `eu-west-1` in `Europe (Ireland) eu-west-1`. */
function isPart(name: string, whole: string): boolean {
  const [part, all] = [name, whole].map((text) => ` ${wordsOf(text).join(" ")} `);
  return part.trim() !== "" && !/^ [\d ]+$/.test(part) && all.includes(part);
}

/** The column names, and the index of the column that holds the row names. */
interface Header {
  readonly names: readonly string[];
  readonly start: number;
}

/** Finds the column of row names, which is the one that shares the most values with the header. */
function headerOf({ cells }: SheetRow, below: readonly SheetRow[]): Header {
  const width = Math.max(...below.slice(0, HEADER_SEARCH_ROWS).map((row) => row.cells.length));
  const known = new Set(cells.map(siteKey));
  const common = (column: number): number =>
    below.filter((row) => (row.cells[column] ?? "") !== "" && known.has(siteKey(row.cells[column]))).length;
  // If the header has no corner cell, the row names are in an unnamed first or last column.
  const isShort = cells.length === width - 1 && cells[0] !== "";
  const names = !isShort ? cells : common(0) > 0 ? ["", ...cells] : [...cells, ""];
  const likely = names.map((_, column) =>
    column < NAME_SEARCH_COLUMNS || column === names.length - 1 ? common(column) : 0,
  );
  return { names, start: likely.indexOf(Math.max(...likely)) };
}

/** Maps each row to its site, spelled as in the header. */
function sitesOfRows({ names, start }: Header, below: readonly SheetRow[]): ReadonlyMap<SheetRow, string> {
  const columns = names.filter((name, at) => name !== "" && at !== start);
  const byKey = new Map(columns.map((name) => [siteKey(name), name]));
  const siteOf = (own: string): string => {
    const exact = byKey.get(siteKey(own));
    if (exact !== undefined) return exact;
    const parts = columns.filter((name) => isPart(name, own));
    return parts.length === 1 ? parts[0] : own;
  };
  return new Map(below.map((row) => [row, siteOf(row.cells[start] ?? "")]));
}

/** Reads a matrix whose rows and columns have matching names. Returns undefined for any other table. */
export function siteMatrix(sheet: Sheet): Layout | undefined {
  // A matrix has about as many rows as columns. Searching a long list of pairs for one would be slow.
  const width = Math.max(...sheet.rows.slice(0, 2 * HEADER_SEARCH_ROWS).map(({ cells }) => cells.length));
  if (sheet.rows.length > 10_000 * width) return undefined;
  for (const [i, header] of sheet.rows.slice(0, HEADER_SEARCH_ROWS).entries()) {
    const below = sheet.rows.slice(i + 1);
    const { names, start } = headerOf(header, below);
    const sites = sitesOfRows({ names, start }, below);
    const rowNames = new Set(sites.values());
    // In a triangular matrix, the last site has a column but no row.
    const holdsNumbers = (at: number): boolean =>
      at > start && below.every(({ cells }) => isNumberOrGap(cells[at] ?? ""));
    const columns = names.flatMap((to, at) =>
      at !== start && to !== "" && (rowNames.has(to) || holdsNumbers(at)) ? [{ at, to }] : [],
    );
    const known = new Set(columns.map(({ to }) => to));
    if (![...rowNames].some((name) => known.has(name)) || hasNumbers(names[start], known)) continue;
    const rows = below.filter((row) => isMeasured(sheet.path, row, { names, start }, columns));
    const entries = entriesOf(rows, (row) => {
      checkWidth(sheet.path, row, names.length);
      const from = sites.get(row) ?? "";
      if (from === "") return [];
      return columns.map(({ at, to }) => ({
        from,
        to,
        text: row.cells[at] ?? "",
        line: row.line,
        column: to,
      }));
    });
    const labels = [names[start], ...textsAbove(sheet, i)];
    rejectOtherUnit(sheet.path, header.line, labels);
    return {
      entries,
      unit: unitStated([names[start]]) ?? unitIn(wordsOf(names[start])) ?? unitAbove(sheet, i),
      notes: ["a matrix of sites"],
      ...waysIn(labels),
    };
  }
  return undefined;
}

type SiteColumn = { readonly at: number; readonly to: string };

/** Returns true if a row holds data. Throws a `DataError` on a second matrix or a non-numeric cell. */
function isMeasured(
  path: string,
  { cells, line }: SheetRow,
  { names, start }: Header,
  columns: readonly SiteColumn[],
): boolean {
  // A single cell is either a comment or the first row of a triangular matrix.
  if (cells.length === 1) return columns.some(({ to }) => siteKey(to) === siteKey(cells[0]));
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

/** Rejects a matrix of other quantities, such as distances or bandwidths. */
function rejectOtherUnit(path: string, line: number, texts: readonly string[]): void {
  const other = /(?:^|[\s([])(km|miles?|[kmg]bit\/s|[kmg]bps|hops?|usd|eur|\$|€)(?=$|[\s)\]])/i;
  const wrong = texts.find(
    (text) => text.length <= 40 && other.test(text) && unitIn(wordsOf(text)) === undefined,
  );
  if (wrong !== undefined)
    throw new DataError(`${path}:${line}: matrix must hold round-trip times, got ${show(wrong)}`);
}

/** Returns true if the first column is empty or just numbers the rows, like a pandas index. */
const isIndexColumn = (rows: readonly SheetRow[]): boolean =>
  rows.every(({ cells }) => cells[0] === "") || isNumbering(rows.map(({ cells }) => cells[0]));

/**
 * Reads a square matrix that has column names but no row names. Rows are in the same order as the columns.
 */
export function squareMatrix(sheet: Sheet): Layout | undefined {
  for (const [top, { cells: header }] of sheet.rows.slice(0, HEADER_SEARCH_ROWS).entries()) {
    const below = sheet.rows.slice(top + 1);
    const hasCorner = header.length === below.length + 1 && isIndexColumn(below);
    const isCorner = hasCorner && (header[0] === "" || timeColumns(header.slice(0, 1)).length > 0);
    const entries =
      (isCorner ? undefined : squareFrom(sheet, top, 0)) ??
      (hasCorner ? squareFrom(sheet, top, 1) : undefined);
    if (entries === undefined) continue;
    const corner = isCorner ? header.slice(0, 1) : [];
    return {
      entries,
      unit: unitStated(corner) ?? unitIn(corner.flatMap(wordsOf)) ?? unitAbove(sheet, top),
      notes: ["a matrix of sites, with rows in the same order as the columns"],
      ...waysIn([...corner, ...textsAbove(sheet, top)]),
    };
  }
  return undefined;
}

/**
 * Returns the entries of a square matrix whose first site is in column `start`. Returns undefined if the rows
 * do not form a square matrix.
 */
function squareFrom({ rows }: Sheet, top: number, start: number): Layout["entries"] | undefined {
  const [{ cells: header, line: above }, ...below] = rows.slice(top);
  const names = header.slice(start);
  const n = names.length;
  if (n < 2 || names.some((name) => name === "" || isNumberOrGap(name))) return undefined;
  if (below.length > n || below.length < n - 1) return undefined;
  if (below.some(({ cells }) => cells.length > start + n)) return undefined;
  // In a triangular matrix, the first or last row is empty, and the parser drops empty rows. If a row is
  // missing, derive each row's position from its line number.
  const row = (line: number, i: number): number => (below.length === n ? i : line - above - 1);
  const entries = entriesOf(below, ({ cells, line }, i) =>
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

/** Reads a matrix with row names but no header, such as `Oslo,0,183,270`. Columns are in row order. */
export function matrixWithoutHeader(sheet: Sheet): Layout | undefined {
  const { rows } = sheet;
  const names = rows.map(({ cells }) => cells[0]);
  if (
    names.length < 2 ||
    rows.every(({ cells }) => cells.length === 1) ||
    names.some(isNumberOrGap) ||
    rows.some(({ cells }) => cells.length > rows.length + 1)
  )
    return undefined;
  const entries = entriesOf(rows, ({ cells, line }, i) =>
    names.map((to, at) => ({ from: names[i], to, text: cells[at + 1] ?? "", line, column: to })),
  );
  const note = "no header: a matrix of sites, with columns in the same order as the rows";
  return isSquare(entries) ? withoutHeader(sheet, 0, entries, note) : undefined;
}

/** Returns true if all entries are numbers and each diagonal one is the smallest in its row, as round trips are. */
function isSquare(entries: Layout["entries"]): boolean {
  const read = (text: string): number =>
    isGap(text) ? Number.NaN : Number.parseFloat(text.replace(",", "."));
  const own = new Map<string, number>();
  for (const { from, to, text } of entries()) {
    if (from === undefined || !isNumberOrGap(text)) return false;
    if (from === to) own.set(from, read(text));
  }
  for (const { from, text } of entries()) if (read(text) < (own.get(from) ?? 0)) return false;
  return true;
}

/** The longest round trip, in milliseconds, that a matrix without a unit can plausibly hold. */
const MAX_PLAUSIBLE_MS = 5000;

/** Reads a square matrix of numbers alone. Its sites are numbered from 1, unless a first row numbers them. */
export function matrixWithoutNames(sheet: Sheet): Layout | undefined {
  const top = sheet.rows.findIndex(({ cells }) => cells.length > 1);
  if (top < 0) return undefined;
  const all = sheet.rows.slice(top).filter(({ cells }) => cells.length > 1);
  const [{ cells: first, line: firstLine }] = all;
  const hasHeader = all.length === first.length + 1 && isNumbering(first);
  const names = hasHeader ? first : first.map((_, i) => `${i + 1}`);
  const rows = all.slice(hasHeader ? 1 : 0);
  if (rows.some(({ cells }) => cells.length !== rows.length)) return undefined;
  const entries = entriesOf(rows, ({ cells, line }, i) =>
    cells.map((text, at) => ({ from: names[i], to: names[at], text, line, column: names[at] })),
  );
  if (!isSquare(entries)) return undefined;
  const layout = withoutHeader(
    sheet,
    top,
    entries,
    `no names: a matrix of the sites ${names[0]} to ${names.at(-1)}`,
  );
  const large = rows[0].cells.filter((cell) => Number(cell) > MAX_PLAUSIBLE_MS);
  if (layout.unit !== undefined || large.length < rows.length / 2) return layout;
  throw new DataError(
    `${sheet.path}:${firstLine}: matrix needs a unit, because ${large[0]} ms is implausible; add a first line such as "# in us"`,
  );
}

/** Reads rows such as `Oslo,Lima,183` that have no header. Sites may also be addresses or integers. */
export function pairsWithoutHeader(sheet: Sheet): Layout | undefined {
  const { rows } = sheet;
  const isName = (text: string): boolean => !isNumber(text) || /^\d+(?:\.\d+){3}$/.test(text);
  const areSites = (test: (text: string) => boolean): boolean =>
    rows.every(({ cells }) => test(cells[0]) && test(cells[1]));
  if (!rows.every(({ cells }) => cells.length === 3 && isNumberOrGap(cells[2]))) return undefined;
  if (!areSites(isName) && !(areSites((text) => /^\d+$/.test(text)) && sharesSites(rows, 0, 1)))
    return undefined;
  const entries = entriesOf(rows, ({ cells: [from, to, text], line }) => [
    { from, to, text, line, column: "3" },
  ]);
  return withoutHeader(sheet, 0, entries, "no header: columns read as from, to, and round-trip time");
}

/** Completes a layout whose unit and direction can come only from the titles and comments above it. */
function withoutHeader(sheet: Sheet, top: number, entries: Layout["entries"], note: string): Layout {
  const { ways } = waysIn(textsAbove(sheet, top));
  const notes = [note, ...(ways === 2 ? ["one-way delays doubled"] : [])];
  return { entries, unit: unitAbove(sheet, top), ways, notes };
}
