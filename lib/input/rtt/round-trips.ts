/** Reads round-trip times between sites from a table of pairs, a matrix, or nested JSON. */

import { Memo } from "../../core/collections/memo.ts";
import { DataError, show } from "../../core/errors.ts";
import { readFileText, siteKey } from "../file-text.ts";
import { unitIn } from "../tables/column-names.ts";
import { readSheet } from "../tables/json-sheet.ts";
import { isGap, Numerals, numberAndUnit } from "../tables/numerals.ts";
import { cellsText, type Sheet } from "../tables/sheet.ts";
import { type Entry, HEADER_SEARCH_ROWS, type Layout, type RowChoice } from "./layout.ts";
import { endsByContent, pairTable, splitPairColumn } from "./pair-table.ts";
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

/** A parsed file, and the rows that each choice selects from it. */
interface ParsedFile {
  readonly sheet: Sheet;
  readonly layouts: Memo<Layout>;
}

/** Parsed files by path and content. A sweep builds a network from the same files at every point. */
const parsedFiles = new Memo<ParsedFile>(4);

/** Matches a line such as `oslo lima 183 ms`. */
const TRIPLE = /^ *([\w.:-]+) +([\w.:-]+) +([\d.]+(?: ?[nuµm]?s)?) *$/gm;

/** Rewrites two layouts of programs as tables: an array's rows in braces, and triples with units. */
function asTable(text: string): string {
  const rows = text.replace(/^[ \t]*\{([\d.,\- \t]+)\},?[ \t]*(?:\/\/.*)?$/gm, "$1");
  const [first = ""] = /^ *[^#\s].*/m.exec(rows) ?? [];
  return /s *$/.test(first) && first.search(TRIPLE) === 0 ? rows.replace(TRIPLE, "$1\t$2\t$3") : rows;
}

function parsedFile(path: string): ParsedFile {
  const text = readFileText(path);
  return parsedFiles.get(`${path}\0${text}`, () => ({
    sheet: splitPairColumn(readSheet(path, asTable(text))),
    layouts: new Memo(64),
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
 * @throws DataError if the file has no round-trip times, or its numbers or dates are ambiguous
 */
export function readRoundTrips(where: string, path: string, choice: RowChoice = {}): RoundTrips {
  const { sheet, layouts } = parsedFile(path);
  const layout = layouts.get(JSON.stringify(choice), () => layoutOf(where, sheet, choice));
  const { entries, ways } = layout;
  const numerals = new Numerals(sheet);
  for (const { text, line, column } of entries) numerals.see(numberAndUnit(text)[0], line, column);
  const byPair = new Map<string, Map<string, Entry[]>>();
  const places = new Map<string, string>();
  let last: string | undefined;
  let destinations = new Map<string, Entry[]>();
  for (const entry of entries) {
    const to = entry.to.toLowerCase();
    // Most files group their rows by source, so reuse the previous lookup.
    if (entry.from !== last) {
      const from = entry.from.toLowerCase();
      if (!places.has(from)) places.set(from, entry.from);
      last = entry.from;
      destinations = byPair.get(from) ?? new Map<string, Entry[]>();
      byPair.set(from, destinations);
    }
    if (!places.has(to)) places.set(to, entry.to);
    const same = destinations.get(to);
    if (same === undefined) destinations.set(to, [entry]);
    else same.push(entry);
  }
  const find = (from: string, to: string): readonly Entry[] =>
    byPair.get(siteKey(from))?.get(siteKey(to)) ?? [];
  const measured = (entry: Entry): boolean => !isGap(entry.text);
  const unitNote =
    layout.unit === undefined && !entries.some(({ text }) => unitIn([numberAndUnit(text)[1]]) !== undefined)
      ? ["times in ms"]
      : [];
  return {
    places: [...places.values()],
    has: (place) => places.has(siteKey(place)),
    from: (from, to) =>
      find(from, to)
        .filter(measured)
        .map((entry) => ways * seconds(sheet.path, entry, numerals, layout.unit ?? 1000)),
    get pairs() {
      return [...byPair].flatMap(([from, found]) =>
        [...found].filter(([, some]) => some.some(measured)).map(([to]) => [from, to] as const),
      );
    },
    gap: (from, to) => {
      const [entry] = [...find(from, to), ...find(to, from)];
      return entry === undefined ? "" : ` (line ${entry.line}: ${show(entry.text)})`;
    },
    get notes() {
      return [...sheet.notes, ...layout.notes, ...unitNote, ...numerals.notes];
    },
  };
}

function seconds(path: string, { text, line, column }: Entry, numerals: Numerals, unit: number): number {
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
