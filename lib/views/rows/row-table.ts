import { chooseUnit, unitFactor } from "../../charts/axis.ts";
import { sentences } from "../../charts/caption.ts";
import { formatTyped } from "../../core/units.ts";
import { splitHeading } from "../../input/tables/written-unit.ts";
import { originOf } from "../../results/record-origin.ts";
import { columnFormat, exactText } from "../tables/plain-numbers.ts";
import { MISSING } from "../tables/table-text.ts";
import { headed, intervalText, signedPercent, type TableColumn, TextTable } from "../tables/text-table.ts";
import { inOneUnit } from "./axis-units.ts";
import {
  areRecords,
  ERROR_FIELDS,
  estimateIn,
  isDate,
  isLabel,
  isNumber,
  isQuantity,
  namesOf,
  numbersIn,
  RESULT_FIELDS,
  type Row,
  valuesIn,
} from "./columns.ts";
import { isInUnit, meaningAt, meaningOf } from "./meanings.ts";

/** Number of rows that plain text shows at each end of a long list. */
const ENDS = 20;
/** The most rows of a list that a page has. The limit keeps a notebook small if a cell ends with raw data. */
const MAX_PAGE_ROWS = 2000;

const hasValues = (rows: readonly Row[], name: string): boolean =>
  rows.some((row) => !Number.isNaN(row[name] ?? Number.NaN));

/** Lists the columns of records that are swept or vary, the fields that have values, and the user's own columns. */
function recordNames(rows: readonly Row[]): string[] {
  const origin = originOf(rows[0]);
  const hasIntervals = rows.every(
    (row) => isNumber(row["low"]) === isNumber(estimateIn(row, "estimate")?.low),
  );
  const hidden = [
    "unit",
    "model",
    "fitted",
    "state",
    ...(hasIntervals ? ["low", "high"] : []),
    ...("run" in rows[0] && "value" in rows[0] ? ["estimate", "prediction", "error", "verdict"] : []),
  ];
  const names = namesOf(rows).filter((name) => !hidden.includes(name));
  const own = names.slice(names.indexOf("metric") + 1).filter((name) => !RESULT_FIELDS.includes(name));
  const always = ["metric", "estimate", ...own, ...Object.keys({ ...origin?.point.row.point })];
  return names.filter(
    (name) =>
      always.includes(name) ||
      (RESULT_FIELDS.includes(name) ? hasValues(rows, name) : valuesIn(rows, name).length > 1),
  );
}

/** Returns a column's name, with the unit that only its cells stated. */
export function headingOf(rows: readonly Row[], name: string): string {
  const { unit } = meaningOf(rows, name);
  return unit && unit.text !== splitHeading(name).unit?.text ? `${name} (${unit.text})` : name;
}

/** Returns the rows with one unit in each column. */
export const forTable = (rows: readonly Row[]): readonly Row[] =>
  inOneUnit(
    rows,
    namesOf(rows).filter((name) => meaningOf(rows, name).unit),
  );

type Column = TableColumn & {
  readonly text: (row: Row) => string;
  /** Returns all digits of a plain number. */
  readonly exact: (row: Row) => string | undefined;
};

/** Formats a cell that has no finite number. */
const wordIn = (cell: unknown): string =>
  isLabel(cell) || Math.abs(Number(cell)) === Infinity
    ? String(isDate(cell) ? cell.toJSON() : cell)
    : MISSING;

/**
 * @param like the column whose values decide the unit
 * @param isSimulated whether the values may differ by chance, and so get no more digits to tell them apart
 */
function columnIn(rows: readonly Row[], name: string, like = name, isSimulated = false): Column {
  const { dimension = "one" } = meaningOf(rows, name);
  // Sizes and bandwidths span orders of magnitude, so each gets its own unit. So do the values of unlike metrics.
  const shared = ["size", "bandwidth"].includes(dimension) ? "one" : dimension;
  const chosen = chooseUnit(numbersIn(rows, like), shared);
  const unit = { unit: chosen, factor: unitFactor("table", chosen, shared) };
  const plain = (row: Row): number[] => {
    const { [name]: cell } = row;
    return isNumber(cell) && (meaningAt(row, name).dimension ?? shared) === shared ? [cell] : [];
  };
  const format = columnFormat(isSimulated ? [] : rows.flatMap(plain).map((value) => value / unit.factor), 4);
  const text = (row: Row): string => {
    const { mean, low = Number.NaN, high = Number.NaN } = { ...estimateIn(row, name) };
    const { dimension: own = shared } = meaningAt(row, name);
    if (mean === undefined) return wordIn(row[name]);
    if (own !== shared) return formatTyped(mean, own, 4);
    if (Number.isFinite(high - low)) return intervalText({ mean, low, high }, unit);
    return format(mean / unit.factor);
  };
  return {
    heading: headed(headingOf(rows, name), unit),
    align: isQuantity(rows, name) ? "right" : "left",
    text,
    exact: (row) =>
      Number.isFinite(estimateIn(row, name)?.low)
        ? undefined
        : plain(row).map((value) => exactText(value, unit.factor))[0],
  };
}

/** Like `columnIn`, but writes errors in percent, and the state in place of a missing estimate. */
function recordColumn(rows: readonly Row[], name: string): Column {
  const column = columnIn(rows, name, name.replace(/^prediction$/, "estimate"), RESULT_FIELDS.includes(name));
  const text = (row: Row): string => {
    const { [name]: cell, state = "steady" } = row;
    if (isNumber(cell))
      return ERROR_FIELDS.includes(name) && isInUnit(row, name) ? signedPercent(cell) : column.text(row);
    return name === "estimate" && state !== "steady" ? String(state) : column.text(row);
  };
  return { ...column, text, isKey: namesOf([rows[0]]).indexOf(name) <= namesOf([rows[0]]).indexOf("metric") };
}

/** Says where a record's number is, if a column that was derived from records has none. */
const emptyNotes = (rows: readonly Row[], shown: readonly string[]): string[] =>
  shown
    .filter((name) => hasValues(rows, "estimate") && !hasValues(rows, name))
    .map((name) => `${name} has no values; a record's numbers are estimate, low, high, and prediction`);

/** The fields that a table in LaTeX gives up in turn, until it fits. Those of a model go first. */
const DISPENSABLE = [[], ["verdict"], ["verdict", "prediction"], ["verdict", "prediction", "error"]];

/** Returns the layouts of records in LaTeX. A constant key moves into the note. */
function recordLayouts({ columns, cells, notes }: TextTable, names: readonly string[]): TextTable[] {
  const isFixed = columns.map(({ isKey }, i) => isKey && cells.every((line) => line[i] === cells[0][i]));
  const footnote = sentences(
    columns.map(({ heading }, i) => `${heading}: ${cells[0][i]}`).filter((_, i) => isFixed[i]),
  );
  return DISPENSABLE.map((omitted: readonly string[]) => {
    const shown = <Item>(items: readonly Item[]): Item[] =>
      items.filter((_, i) => !isFixed[i] && !omitted.includes(names[i]));
    return new TextTable(shown(columns), cells.map(shown), [], notes, { footnote });
  });
}

/** Builds the table of some rows. A long list shows only its start and its end, unless `whole` is given. */
export function rowTable(
  rows: readonly Row[],
  whole?: { readonly notes?: readonly string[]; readonly isSimulated?: boolean },
): TextTable {
  const isRecord = areRecords(rows);
  const names = isRecord ? recordNames(rows) : namesOf(rows);
  const columns = names.map((name) =>
    isRecord ? recordColumn(rows, name) : columnIn(rows, name, name, whole?.isSimulated),
  );
  const shown = forTable(rows);
  const isCut = whole === undefined && rows.length > 3 * ENDS;
  const lines = isCut ? [...shown.slice(0, ENDS), null, ...shown.slice(-ENDS)] : shown;
  const cells = lines.map((row) => columns.map(({ text }) => (row === null ? "…" : text(row))));
  const notes = isCut
    ? [`${2 * ENDS} of ${rows.length} rows are shown; dataTable(rows) shows all`]
    : (whole?.notes ?? []);
  const headings = columns.map(({ text: _, exact: __, ...column }) => column);
  if (!isRecord) {
    const exact = lines.map((row) => (row === null ? [] : columns.map((column) => column.exact(row))));
    return new TextTable(headings, cells, rows, notes, { exact });
  }
  const table = new TextTable(headings, cells, rows, [...notes, ...emptyNotes(rows, names)]);
  return TextTable.withLatexLayouts(table, () => recordLayouts(table, names));
}

/** Builds the table of some rows for a notebook, an app, or a report, whose saved files have the same rows. */
export function pageTable(rows: readonly Row[]): TextTable {
  if (rows.length <= MAX_PAGE_ROWS) return rowTable(rows, {});
  const note = `Only the first ${MAX_PAGE_ROWS} of ${rows.length} rows are shown and saved; dataTable(rows) has all`;
  return rowTable(rows.slice(0, MAX_PAGE_ROWS), { notes: [note] });
}
