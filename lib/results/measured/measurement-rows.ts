/** Selects rows of measurements, and checks that unlike rows are never averaged. */
import { DataError, show } from "../../core/errors.ts";
import { cellsText } from "../../input/tables/column-names.ts";
import type { PointValue } from "../../measure/planning/points.ts";
import type { Source } from "./measurement-columns.ts";
import { words } from "./measurement-names.ts";
import { type MeasurementOptions, remedy, skipping } from "./measurement-options.ts";

/** A row of a file or a list, with its location for messages. */
export interface Row {
  readonly where: string;
  readonly cells: readonly (PointValue | undefined)[];
  /** The cells of an object, without the units that it carries. */
  readonly bare?: readonly (PointValue | undefined)[];
}

/** Returns the pattern of a run identifier, such as `run-0` for `run-12`, or null for any other text. */
function patternOf(cell: string): string | null {
  if (/^[a-z]$/i.test(cell)) return "letter";
  if (!/\d/.test(cell) || /^p\d|%/i.test(cell)) return null;
  return cell.toLowerCase().replace(/\b(?:0x)?[\da-f]{4,}\b|\d+[a-z]?\b|\d+/g, "0");
}

/** Returns a test of consecutive cells: whether each identifies a run in the same way as the first one. */
function runTest(): (cell: string) => boolean {
  let first: string | null | undefined;
  return (cell) => {
    const pattern = patternOf(cell.replace(/^-(?=\d)/, ""));
    first ??= pattern;
    return pattern !== null && pattern === first;
  };
}

/** Returns a test of consecutive row numbers. A number may repeat only if the count has restarted. */
function indexTest(): (cell: string) => boolean {
  const seen = new Set<number>();
  let previous = Number.NaN;
  return (cell) => {
    const number = Number(cell);
    const isRepeated = seen.has(number) && number > 1 && number !== previous + 1;
    seen.add(number);
    previous = number;
    return /^\d+$/.test(cell) && !isRepeated;
  };
}

const textAt = ({ cells }: Row, index: number): string => String(cells[index] ?? "");

/**
 * Checks a column of run identifiers, or an unnamed column of row numbers. The column may also be empty.
 *
 * @throws DataError for the first row that has anything else there, such as a spreadsheet's `Average`
 */
export function checkNumbering(rows: Iterable<Row>, { index, header }: Source): void {
  const fits = header === "" ? indexTest() : runTest();
  let example = "1";
  let odd: Row | undefined;
  let hasText = false;
  for (const row of rows) {
    const cell = textAt(row, index);
    if (!fits(cell)) odd ??= row;
    else if (!hasText) example = cell;
    hasText ||= cell !== "";
    if (odd !== undefined && hasText) break;
  }
  if (odd === undefined || !hasText) return;
  const got = textAt(odd, index) === "" ? "an empty cell" : show(textAt(odd, index));
  throw new DataError(
    header === ""
      ? `${odd.where}: the unnamed first column must hold row numbers, got ${got}; name it after a swept parameter, or delete it and keep only the runs of one system`
      : `${odd.where}: column ${show(header)} must identify a run, such as ${example}, got ${got}; delete the row if it is not a run, or use ${skipping(header)}`,
  );
}

/** Compares two cells as numbers if both are numbers, and otherwise as text in any case. */
const isSame = (a: string, b: string): boolean =>
  a.toLowerCase() === b.toLowerCase() || (a !== "" && b !== "" && Number(a) === Number(b));

/** Number of values listed if no row matches. */
const MAX_EXAMPLES = 8;

/**
 * Applies the `where` option.
 *
 * @throws DataError if it keeps no row
 */
export function filteredRows(
  header: Row,
  all: () => Iterable<Row>,
  where: NonNullable<MeasurementOptions["where"]>,
): { readonly rows: () => Iterable<Row>; readonly notes: readonly string[] } {
  const conditions = Object.entries(where).map(([name, values]) => {
    const index = header.cells.indexOf(name);
    const texts = [values].flat().map(String);
    const holds = (row: Row): boolean =>
      texts.some((text) => isSame(text, textAt(row, index)) || text === row.bare?.[index]?.toString());
    return { index, text: `${name}=${texts.join(",")}`, holds };
  });
  if (conditions.length === 0) return { rows: all, notes: [] };
  const isKept = (row: Row): boolean => conditions.every(({ holds }) => holds(row));
  let kept = 0;
  let total = 0;
  const examples = new Set<string>();
  for (const row of all()) {
    total++;
    if (isKept(row)) kept++;
    else if (examples.size < MAX_EXAMPLES)
      examples.add(conditions.map(({ index }) => textAt(row, index)).join(" and "));
  }
  const text = conditions.map((one) => one.text).join(" and ");
  if (kept === 0)
    throw new DataError(`${header.where}: no row has ${text} (found: ${cellsText([...examples])})`);
  return {
    *rows() {
      for (const row of all()) if (isKept(row)) yield row;
    },
    notes: kept === total ? [] : [`${total - kept} of ${total} rows left out by ${text}`],
  };
}

/** Matches the names of columns that record when a run took place or how it went. */
const OUTCOME = new RegExp(
  [
    /\b(?:latency|throughput|tput|errors?|failed|failures|timeouts|date|timestamp|stdev|stddev|p\d\d)\b/
      .source,
    /^(?:(?:min|max|mean|avg|std|sd|lat|total|count|n|ops|operations|requests|completed|success|elapsed|start|end|time|duration|cpu|mem|memory|id|[mun]?s|sec|seconds) ?)+$/
      .source,
  ].join("|"),
);

const isOutcome = ({ header }: Source): boolean =>
  OUTCOME.test(words(header)) &&
  !/\b(?:net|network|link|one ?way|injected|added|target|tolerated)\b/.test(words(header));

/** Returns true for a date or a number with many digits. Settings are round numbers or powers of two. */
const isIrregular = (cell: string): boolean =>
  /^\d+[-/]\d+[-/]\d/.test(cell) ||
  (/^[\d.,]+$/.test(cell) &&
    /[1-9]\d{2,}[1-9]/.test(cell.replace(/[.,]/g, "")) &&
    Math.log2(Number(cell)) % 1 !== 0);

/** Writes a point's key for a message, without the rounding errors of unit conversions. */
export const pointText = (key: string): string =>
  key.replace(/\d+\.\d{15,}/g, (digits) => String(Number(Number(digits).toPrecision(15))));

/** Two rows of a point that differ in a column. */
interface Difference {
  readonly where: string;
  readonly point: string;
  /** The cells of the point's first row, in all watched columns. */
  readonly first: readonly string[];
  readonly value: string;
}

/** Most rows that are kept to find a short filter. */
const MAX_KEPT_ROWS = 10_000;

/** Watches the columns that are left out, and finds those that tell apart rows of the same point or curve. */
export class HiddenSettings {
  private readonly columns: readonly Source[];
  private readonly isCurve: boolean;
  /** The cells of each point's first row. Joining them saves memory. */
  private readonly firstRows = new Map<string, string>();
  /** The first difference in each column, by its position in `columns`. */
  private readonly differences = new Map<number, Difference>();
  /** The positions of the columns that differ but do not look like settings. */
  private readonly harmless = new Set<number>();
  /** The point and watched cells of the table's distinct rows. */
  private readonly rows = new Map<string, readonly [point: string, cells: readonly string[]]>();

  /** @param isCurve whether the rows form a curve. Its load may be in any column of numbers. */
  constructor(leftOut: readonly Source[], isCurve: boolean) {
    this.columns = leftOut;
    this.isCurve = isCurve;
  }

  /** Compares a row with the first row of its point. */
  see(point: string, row: Row): void {
    const cells = this.columns.map(({ index }) => textAt(row, index));
    const joined = cells.join("\0");
    if (this.rows.size < MAX_KEPT_ROWS) this.rows.set(`${point}\0${joined}`, [point, cells]);
    const earlier = this.firstRows.get(point);
    if (earlier === undefined) this.firstRows.set(point, joined);
    if (earlier === undefined || earlier === joined) return;
    const first = earlier.split("\0");
    const isHarmless = (cell: string): boolean =>
      cell === "" || isIrregular(cell) || (this.isCurve && /^[\d.,]+$/.test(cell));
    for (const [i, value] of cells.entries()) {
      if (this.differences.has(i) || this.harmless.has(i) || isSame(first[i], value)) continue;
      if (isOutcome(this.columns[i]) || (isHarmless(first[i]) && isHarmless(value))) this.harmless.add(i);
      else this.differences.set(i, { where: row.where, point, first, value });
    }
  }

  /** Returns the columns that a filter for the `wanted` cells needs, so that no point's rows differ in `open`. */
  private neededColumns(open: readonly number[], wanted: readonly string[]): readonly number[] {
    const keptBy = (filter: readonly number[]) =>
      [...this.rows.values()].filter(([, cells]) => filter.every((i) => isSame(cells[i], wanted[i])));
    const resolves = (filter: readonly number[]): boolean => {
      const kept = keptBy(filter);
      const last = new Map(kept);
      return kept.every(([point, cells]) => open.every((i) => isSame(cells[i], last.get(point)?.[i] ?? "")));
    };
    if (this.rows.size === MAX_KEPT_ROWS) return open;
    let needed = open;
    // The conditions that drop the most rows are removed first.
    for (const column of [...open].sort((a, b) => keptBy([a]).length - keptBy([b]).length || b - a)) {
      const others = needed.filter((i) => i !== column);
      if (others.length > 0 && resolves(others)) needed = others;
    }
    return needed;
  }

  /**
   * Returns a note on the columns in which combined rows differ.
   *
   * @param skipped the headers that the user chose to skip
   * @throws DataError if any other column looks like a setting and differs
   */
  notes(skipped: readonly string[]): string[] {
    const headerAt = (i: number): string => this.columns[i].header;
    const verb = this.isCurve ? "combine" : "average";
    const open = [...this.differences].filter(([i]) => !skipped.includes(headerAt(i)));
    if (open.length > 0) {
      const [[, { first: wanted }]] = open;
      const needed = this.neededColumns(
        open.map(([i]) => i),
        wanted,
      );
      const [[column, { where, point, first, value }]] = open.filter(([i]) => needed.includes(i));
      const choose = remedy("where", ...needed.map((i) => [headerAt(i), wanted[i]] as const));
      throw new DataError(
        `${where}: rows of ${this.isCurve ? "one curve" : pointText(point)} differ in column ${show(headerAt(column))} (${show(first[column])} and ${show(value)}); choose rows with ${choose}, or ${verb} them with ${skipping(...open.map(([i]) => headerAt(i)))}`,
      );
    }
    const differing = [...this.differences.keys(), ...this.harmless].map((i) => show(headerAt(i)));
    return differing.length === 0 ? [] : [`${verb}d rows that differ in ${differing.join(", ")}`];
  }
}
