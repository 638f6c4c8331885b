/** Rows of a text file with columns: which character parts them is found out, and what holds nothing is left out. */
import { type Options, parse } from "csv-parse/sync";
import { DataError, show } from "../core/errors.ts";
import { unitIn, wordsOf } from "./column-names.ts";
import { tidy } from "./file-text.ts";
import { tabsForSpaces } from "./space-columns.ts";
import { startOfText, type TextSource, wholeLines } from "./text-source.ts";

/** One row with the line it ends on. */
export interface SheetRow {
  readonly line: number;
  readonly cells: readonly string[];
}

/** The comma last: it also stands inside numbers and names. */
const SEPARATORS = { "\t": "tabs", ";": "semicolons", "|": "bars", ",": "commas" } as const;
export type Separator = keyof typeof SEPARATORS;

/** A file's rows, title and header still among them. */
export interface Sheet {
  /** As the caller wrote it: first word of every error. */
  readonly path: string;
  /** Lines before the rows that begin with `#`, without it, and units below a header. */
  readonly comments: readonly string[];
  /** `json` for rows that were values, where a number is one already. */
  readonly separator: Separator | "json";
  /** No row is empty, and no row ends with an empty cell. Of a large file these are the first. */
  readonly rows: readonly SheetRow[];
  /** All rows, those of a large file read again with each call. */
  readonly every: () => Iterable<SheetRow>;
  /** What a spreadsheet adds up below a table; no part of the rows. */
  readonly totals: readonly SheetRow[];
  /** What was guessed. */
  readonly notes: readonly string[];
}

/** The rows of a text. @throws DataError for a text that has no rows, or has quotes out of place */
export function sheetOf(source: TextSource): Sheet {
  const { path, isWhole } = source;
  if (/^\s*<(?:!doctype|html|\?xml|body|table|div|p)\b/i.test(source.start))
    throw new DataError(
      `${path}:1: file must be a table, got a web page or XML; copy the table into a CSV file`,
    );
  let body = source.start;
  let skipped = 0;
  const comments: string[] = [];
  for (;;) {
    // A column may be called #.
    const line = /^(?:\s*#(?!\s*[,;\t|])(.*)|[ \t]*)(?:\r\n|\r|\n)/.exec(body);
    if (line === null) break;
    if (line[1] !== undefined) comments.push(line[1].trim());
    body = body.slice(line[0].length);
    skipped++;
  }
  // The line by which spreadsheets tell one another the separator.
  const told = /^"?sep=(.)"?(?:\r\n|\r|\n)/i.exec(body);
  if (told !== null) {
    body = body.slice(told[0].length);
    skipped++;
  }
  const toTabs = told === null ? tabsForSpaces(body) : undefined;
  const separator = told !== null && isSeparator(told[1]) ? told[1] : toTabs ? "\t" : separatorOf(body);
  const parsed = (text: string, line: number): SheetRow[] =>
    parseRows(path, toTabs?.(text) ?? text, separator, line);
  const all = parsed(body, skipped);
  const margin = marginOf(all);
  const rows = withoutMargin(all, margin);
  if (rows.length === 0) throw new DataError(`${path}:${skipped + 1}: table must have rows, got none`);
  // A spreadsheet puts remarks with commas in quotes.
  while (rows.length > 1 && /^#.{40}/.test(rows[0].cells[0]))
    comments.push(rows.shift()?.cells[0].slice(1).trim() ?? "");
  const totals = isWhole ? takeTotals(rows) : [];
  const parted = toTabs !== undefined ? "spaces" : SEPARATORS[separator];
  const plain = parted === "commas" || rows.every(({ cells }) => cells.length === 1);
  const last = rows[rows.length - 1].line;
  return {
    path,
    separator,
    rows,
    totals,
    comments: [...comments, ...takeUnits(rows)],
    notes: [
      ...(plain ? [] : [`columns parted by ${parted}`]),
      ...totals.map(({ cells }) => `row "${nameOfRow(cells)}" left out`),
    ],
    every: () =>
      isWhole
        ? rows
        : furtherRows(rows, source, (text, line) => withoutMargin(parsed(text, line), margin), last),
  };
}

/** The rows that are held, and those that follow in a large file. */
function* furtherRows(
  first: readonly SheetRow[],
  source: TextSource,
  parsed: (text: string, line: number) => SheetRow[],
  last: number,
): Generator<SheetRow, void, undefined> {
  yield* first;
  // The last rows are held back until it is known that they are the last: sums below a table are no measurements.
  let held: SheetRow[] = [];
  for (const { text, line } of wholeLines(source.pieces())) {
    const rows = parsed(text, line).filter((row) => row.line > last);
    if (rows.length < 3) held.push(...rows);
    else {
      yield* held;
      held = rows;
    }
  }
  takeTotals(held);
  yield* held;
}

const TOTAL =
  /^(?:(?:grand )?(?:totals?|sum|average|avg|mean|summe|gesamt|mittelwert|somme|moyenne|suma|promedio):?|\(?\d+ rows?\b.*)$/i;

const nameOfRow = (cells: readonly string[]): string => cells.find((cell) => cell !== "") ?? "";

/** Takes out what a spreadsheet adds up below a table, and a database's count of the rows. */
function takeTotals(rows: SheetRow[]): SheetRow[] {
  let end = rows.length;
  while (end > 2 && TOTAL.test(nameOfRow(rows[end - 1].cells))) end--;
  return rows.splice(end);
}

const timeUnit = (cell: string): string | undefined => {
  const words = wordsOf(cell);
  return words.length === 1 && unitIn(words) !== undefined ? words[0] : undefined;
};

/** What a row of units says of a column that holds no time. */
const OTHER_UNIT =
  /^(?:[-–—%#]?|[([]?(?:count|text|bytes|[kmg]?i?b(?:\/s)?|(?:1|ops|req|requests)\/s)[)\]]?)$/i;

/** Takes out a row of units below a header: one unit for all as a remark, several as parts of the names. */
function takeUnits(rows: SheetRow[]): string[] {
  const at = rows
    .slice(0, 20)
    .findIndex(
      ({ cells }, i) =>
        i > 0 &&
        cells.some((cell) => timeUnit(cell) !== undefined) &&
        cells.every((cell) => OTHER_UNIT.test(cell) || timeUnit(cell) !== undefined),
    );
  if (at < 0) return [];
  const [{ cells }] = rows.splice(at, 1);
  const units = cells.map(timeUnit);
  const different = [...new Set(units.filter((unit) => unit !== undefined))];
  if (different.length === 1) return [`in ${different[0]}`];
  const header = rows[at - 1];
  const names = header.cells.map((name, i) => (units[i] === undefined ? name : `${name} (${units[i]})`));
  rows[at - 1] = { line: header.line, cells: names };
  return [];
}

const isSeparator = (text: string): text is Separator => Object.hasOwn(SEPARATORS, text);

/** The character that gives most rows the same number of cells, 2 or more. */
function separatorOf(text: string): Separator {
  const sample = startOfText(text);
  if (hasOneColumn(sample)) return ";";
  let best: { readonly separator: Separator; readonly share: number } = { separator: ",", share: 0 };
  for (const separator of Object.keys(SEPARATORS) as Separator[]) {
    const widths = widthsOf(sample, separator);
    for (const width of new Set(widths.filter((cells) => cells > 1))) {
      const share = widths.filter((cells) => cells === width).length / widths.length;
      if (share > best.share) best = { separator, share };
    }
  }
  return best.separator;
}

/** Whether every comma stands inside a number: one column below a name without a comma, or among whole numbers. */
function hasOneColumn(sample: string): boolean {
  const lines = sample.split(/\r\n|\r|\n/).filter((line) => line.trim() !== "");
  const first = lines.findIndex((line) => /^\s*[+-]?\d+,\d+\s*$/.test(line));
  if (first < 0 || !lines.slice(first).every((line) => /^\s*[+-]?\d+(?:,\d+)?\s*$/.test(line))) return false;
  const isBare = (line: string | undefined): boolean => line !== undefined && !/[,;\t|]/.test(line);
  // 0,08 is a fraction: no second column holds 08.
  const hasFractions = first === 0 && lines.some((line) => /,0\d/.test(line));
  return hasFractions || isBare(lines[first - 1]) || lines.slice(first).some(isBare);
}

function widthsOf(sample: string, separator: Separator): number[] {
  try {
    const rows = parse(sample, { ...optionsFor(separator), to: 100 }) as unknown as string[][];
    return rows.filter((cells) => cells.some((cell) => cell.trim() !== "")).map((cells) => cells.length);
  } catch {
    return [];
  }
}

const optionsFor = (separator: Separator): Options => ({
  delimiter: separator,
  relax_column_count: true,
  // Between tabs a space is part of the text, and is cut later.
  trim: separator !== "\t",
  record_delimiter: ["\r\n", "\n", "\r"],
});

function parseRows(path: string, given: string, separator: Separator, skipped: number): SheetRow[] {
  const rows: SheetRow[] = [];
  let line = skipped;
  // A bar at the start of a line parts nothing.
  const text = separator === "|" ? given.replace(/^[ \t]*\|/gm, "") : given;
  for (const record of recordsOf(path, text, separator, skipped)) {
    line++;
    const cells = separator === "|" ? record.map((cell) => unmarked(tidy(cell))) : record.map(tidy);
    while (cells.at(-1) === "") cells.pop();
    if (cells.length > 0 && !isRule(cells)) rows.push({ line, cells });
    // A cell in quotes may go over several lines.
    for (const cell of record) if (cell.includes("\n")) line += cell.split("\n").length - 1;
  }
  return rows;
}

const firstFilled = ({ cells }: SheetRow): number => cells.findIndex((cell) => cell !== "");

/** Empty columns at the left: a table need not begin in a sheet's first one, whatever its title does. */
function marginOf(rows: readonly SheetRow[]): number {
  const wide = rows.filter(({ cells }) => cells.length > 1);
  return wide.length === 0 ? 0 : wide.reduce((least, row) => Math.min(least, firstFilled(row)), 100);
}

const withoutMargin = (rows: SheetRow[], margin: number): SheetRow[] =>
  margin === 0
    ? rows
    : rows.map((row) => ({ line: row.line, cells: row.cells.slice(Math.min(margin, firstFilled(row))) }));

/** The lines that Markdown and databases draw in a table: `|---|---:|`, `|:-:|:-:|`, `+-----+----+`. */
const isRule = (cells: readonly string[]): boolean =>
  cells.length > 1
    ? cells.every((cell) => cell === "" || /^:?-+:?$/.test(cell)) && cells.some((cell) => /--|:/.test(cell))
    : /^(?=.*\+)[-+=]{3,}$/.test(cells[0]);

/** A cell of a Markdown table without its marks: `**Oslo**`, `` `eu-west-1` ``, `[Oslo](https://…)`. */
function unmarked(cell: string): string {
  const plain = cell
    .replace(/^\[([^\]]+)\]\([^)]*\)$/, "$1")
    .replace(/^(\*\*\*|\*\*|__|~~|[*_`])(?=\S)(.*\S)\1$/, "$2");
  return plain === cell ? cell : unmarked(plain);
}

function recordsOf(path: string, text: string, separator: Separator, skipped: number): readonly string[][] {
  // Rows come by the million, and most files have no quotes: then there is nothing to parse.
  if (!text.includes('"')) {
    const lines = text.split(/\r\n|\r|\n/);
    const cut = (cell: string): string => cell.trim();
    return lines.map((line) => (separator === "\t" ? line.split("\t") : line.split(separator).map(cut)));
  }
  try {
    return parse(text, optionsFor(separator)) as unknown as string[][];
  } catch (error) {
    throw new DataError(quoteError(path, error, skipped));
  }
}

/** The parser's complaint with the line of the file. */
export function quoteError(path: string, error: unknown, skipped: number): string {
  const { message, lines } = error as { message: string; lines?: number };
  const reason = message.startsWith("Quote Not Closed")
    ? "quote must be closed before the end of the file"
    : message.startsWith("Invalid Closing Quote")
      ? "quote must end its field"
      : message.startsWith("Invalid Opening Quote")
        ? "quote must begin its field"
        : `row cannot be read (${message})`;
  return `${path}:${(lines ?? 1) + skipped}: ${reason}`;
}

/** Cells that a message shows: a row may have hundreds. */
const SHOWN = 8;

/** Cells as messages show them. */
export function cellsText(cells: readonly string[]): string {
  const more = cells.length > SHOWN ? `, and ${cells.length - SHOWN} more` : "";
  return `${cells.slice(0, SHOWN).map(show).join(", ")}${more}`;
}

/** The error for a row with more cells than the header. */
export function tooWide(path: string, { cells, line }: SheetRow, width: number): DataError {
  return new DataError(
    `${path}:${line}: row must have ${width} fields, got ${cells.length} (a decimal comma?)`,
  );
}
