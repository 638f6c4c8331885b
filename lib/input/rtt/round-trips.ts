/** Reads round-trip times between sites from a table of pairs, a matrix, or nested JSON. */

import { Memo } from "../../core/collections/memo.ts";
import { DataError, show } from "../../core/errors.ts";
import { readFileText, siteKey } from "../file-text.ts";
import { cellsText, endColumns, timeColumns, unitIn } from "../tables/column-names.ts";
import { readSheet, sheetIn } from "../tables/json-sheet.ts";
import { type Cell, isGap, type Numerals, numberAndUnit } from "../tables/numerals.ts";
import { isAmount } from "../tables/remarks.ts";
import type { Sheet, SheetRow } from "../tables/sheet.ts";
import { tableNumerals } from "../tables/table-numerals.ts";
import { chunkedText, startOfText } from "../text-source.ts";
import { bandwidthIn, numberOf } from "./bandwidth-column.ts";
import { HEADER_SEARCH_ROWS, type Layout, type RowChoice } from "./layout.ts";
import { endsByContent, pairTable, splitPairColumn } from "./pair-table.ts";
import { siteSheet } from "./site-json.ts";
import {
  matrixWithoutHeader,
  matrixWithoutNames,
  pairsWithoutHeader,
  siteMatrix,
  squareMatrix,
} from "./site-matrix.ts";

/** Round-trip times in seconds, from one measurement window of a file. */
export interface RoundTrips {
  readonly places: readonly string[];
  /** Returns true if a site is present, ignoring case. */
  readonly has: (place: string) => boolean;
  /** Returns all measurements from one site to another, or an empty list. */
  readonly from: (from: string, to: string) => readonly number[];
  /** The name of the column of bandwidths, if there is one. */
  readonly bandwidthColumn: string | undefined;
  /** Returns all bandwidths from one site to another in bit/s, or undefined if no row has that direction. */
  readonly bandwidths: (from: string, to: string) => readonly number[] | undefined;
  /** The distinct pairs that have at least one measurement. */
  readonly pairs: readonly (readonly [from: string, to: string])[];
  /**
   * Returns text to append to the error for a pair of sites with no measurement. The text quotes the pair's
   * non-numeric cell and gives that cell's line number. Returns "" if the file has no cell for the pair.
   */
  readonly gap: (from: string, to: string) => string;
  /** Assumptions made while reading the file. */
  readonly notes: readonly string[];
}

/** The cells of one pair of sites. A log of pings can have a million. */
interface Cells {
  readonly column: string;
  readonly texts: string[];
  readonly lines: number[];
  readonly bandwidths: Cell[];
  /** The values in seconds, once they have been read. */
  values?: readonly number[];
}

/** A parsed file, and the round trips that each choice selects from it. */
interface ParsedFile {
  readonly sheet: Sheet;
  readonly choices: Memo<RoundTrips>;
}

/** Parsed files by path and content. A sweep builds a network from the same files at every point. */
const parsedFiles = new Memo<Memo<ParsedFile>>(4);

/** Matches a line of three words, such as `oslo lima 183 ms` or its header. */
const TRIPLE = /^ *([\w.:-]+) +([\w.:-]+) +([\d.]+ [nuµm]?s|[\wµ.]+) *$/gm;

/** Rewrites two layouts of programs as tables: an array's rows in brackets, and triples with units. */
function asTable(text: string): string {
  // JSON has its own reader.
  if (/^\s*(?:\[\s*[[{]|\{\s*")/.test(text)) return text;
  const rows = text.replace(/^[ \t]*[{[]([\d.,\- \t]+)[}\]],?[ \t]*(?:\/\/.*)?$/gm, "$1");
  const start = startOfText(rows).replace(/^#.*/gm, "");
  const hasTriples = !/[,;\t|]/.test(start) && /^ *\S+ +\S+ +[\d.]+ ?[nuµm]?s *$/m.test(start);
  return hasTriples && start.replace(TRIPLE, "").trim() === "" ? rows.replace(TRIPLE, "$1\t$2\t$3") : rows;
}

/** Number of rows in the first chunk of a file from which it counts as a list and not as a matrix. */
const MIN_LIST_ROWS = 500;

/** Parses a table. The rows of a long list of pairs are not kept, but parsed again when they are needed. */
function sheetOfTrips(path: string, text: string): Sheet {
  const source = chunkedText(path, text);
  const start = source.isWhole ? undefined : sheetIn(source);
  const isHeader = ({ cells }: SheetRow): boolean =>
    !cells.some((cell) => /^\d/.test(cell)) && endColumns(cells).length > 0 && timeColumns(cells).length > 0;
  const isList = start !== undefined && start.rows.length >= MIN_LIST_ROWS && isHeader(start.rows[0]);
  return isList ? start : splitPairColumn(siteSheet(path, text) ?? readSheet(path, text));
}

function parsedFile(path: string): ParsedFile {
  const text = readFileText(path);
  return parsedFiles
    .get(path, () => new Memo(1))
    .get(text, () => ({
      sheet: sheetOfTrips(path, asTable(text)),
      choices: new Memo(64),
    }));
}

function layoutOf(where: string, sheet: Sheet, choice: RowChoice): Layout {
  const layout =
    pairTable(where, sheet, choice) ??
    (choice.region === undefined
      ? (siteMatrix(sheet) ??
        matrixWithoutNames(sheet) ??
        pairsWithoutHeader(sheet) ??
        squareMatrix(sheet) ??
        matrixWithoutHeader(sheet) ??
        pairTable(where, sheet, choice, endsByContent))
      : undefined);
  if (layout === undefined) throw noRoundTrips(sheet, choice);
  return layout;
}

/**
 * Reads the round-trip times in a file.
 *
 * @param where prefix for errors about `choice`
 * @param sites the sites whose measurements are needed. Defaults to all.
 * @throws DataError if the file has no round-trip times, or its numbers or dates are ambiguous
 */
export function readRoundTrips(
  where: string,
  path: string,
  choice: RowChoice = {},
  sites?: readonly string[],
): RoundTrips {
  const { sheet, choices } = parsedFile(path);
  return choices.get(JSON.stringify([choice, sites]), () =>
    tripsIn(sheet, layoutOf(where, sheet, choice), sites),
  );
}

/** Returns the rows that have a number, which leaves out titles and headers. */
const dataRows = (sheet: Sheet): Iterable<SheetRow> =>
  Iterator.from(sheet.every()).filter(({ cells }) => cells.length > 1 && cells.some(isAmount));

function tripsIn(sheet: Sheet, layout: Layout, sites: readonly string[] | undefined): RoundTrips {
  const { entries, ways, bandwidthColumn } = layout;
  const newNumerals = tableNumerals(sheet, [], () => dataRows(sheet));
  const numerals = newNumerals();
  const bandwidthNumerals = newNumerals();
  const byPair = new Map<string, Map<string, Cells>>();
  const places = new Map<string, string>();
  const needed = sites && new Set(sites.map(siteKey));
  let hasUnits = false;
  for (const entry of entries()) {
    const [number, unit] = numberAndUnit(entry.text);
    numerals.see(number, entry.line, entry.column);
    hasUnits ||= unit !== "" && unitIn([unit]) !== undefined;
    const from = entry.from.toLowerCase();
    const to = entry.to.toLowerCase();
    if (!places.has(from)) places.set(from, entry.from);
    if (!places.has(to)) places.set(to, entry.to);
    if (needed !== undefined && !(needed.has(from) && needed.has(to))) continue;
    const destinations = byPair.get(from) ?? new Map<string, Cells>();
    const cells = destinations.get(to) ?? { column: entry.column, texts: [], lines: [], bandwidths: [] };
    cells.texts.push(entry.text);
    cells.lines.push(entry.line);
    if (bandwidthColumn !== undefined && !isGap(entry.bandwidth ?? "")) {
      const cell = { text: entry.bandwidth ?? "", line: entry.line, column: bandwidthColumn };
      bandwidthNumerals.see(numberOf(cell.text), cell.line, cell.column);
      cells.bandwidths.push(cell);
    }
    byPair.set(from, destinations.set(to, cells));
  }
  const find = (from: string, to: string): Cells | undefined => byPair.get(siteKey(from))?.get(siteKey(to));
  const unitNote = layout.unit === undefined && !hasUnits ? ["times in ms"] : [];
  return {
    places: [...places.values()],
    has: (place) => places.has(siteKey(place)),
    from: (from, to) => {
      const cells = find(from, to);
      if (cells === undefined) return [];
      const { column, texts, lines } = cells;
      cells.values ??= texts.flatMap((text, i) =>
        isGap(text)
          ? []
          : ways * seconds(sheet.path, { text, line: lines[i], column }, numerals, layout.unit ?? 1000),
      );
      return cells.values;
    },
    bandwidthColumn,
    bandwidths: (from, to) =>
      find(from, to)?.bandwidths.map((cell) => bandwidthIn(sheet.path, cell, bandwidthNumerals)),
    get pairs() {
      return [...byPair].flatMap(([from, found]) =>
        [...found].filter(([, { texts }]) => !texts.every(isGap)).map(([to]) => [from, to] as const),
      );
    },
    gap: (from, to) => {
      const cells = find(from, to) ?? find(to, from);
      return cells === undefined ? "" : ` (line ${cells.lines[0]}: ${show(cells.texts[0])})`;
    },
    get notes() {
      return [...sheet.notes, ...layout.notes, ...unitNote, ...numerals.notes, ...bandwidthNumerals.notes];
    },
  };
}

function seconds(path: string, { text, line, column }: Cell, numerals: Numerals, unit: number): number {
  const [number, own] = numberAndUnit(text);
  const perSecond = own === "" ? unit : unitIn([own]);
  const value = numerals.read(number);
  if (value !== undefined && value >= 0 && perSecond !== undefined) return value / perSecond;
  throw new DataError(`${path}:${line}: column ${show(column)} must be a number >= 0, got ${show(text)}`);
}

function noRoundTrips({ path, rows }: Sheet, { region }: RowChoice): DataError {
  const widest = rows
    .slice(0, HEADER_SEARCH_ROWS)
    .reduce((a, b) => (b.cells.length > a.cells.length ? b : a));
  const [columns, example] =
    region === undefined
      ? ["from, to, rtt_ms, or a matrix of sites", "Oslo,Lima,183"]
      : ["region, from, to, rtt_ms", "Oslo,zone a,zone b,0.8"];
  return new DataError(
    `${path}:${widest.line}: columns must be ${columns}, got ${cellsText(widest.cells)}; a line looks like ${example}`,
  );
}
