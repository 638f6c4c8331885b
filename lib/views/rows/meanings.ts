import { carriedBy, type Meaning } from "../../core/cell-units.ts";
import { isFields, mapValues } from "../../core/collections/records.ts";
import { orElse, REJECTIONS, UsageError } from "../../core/errors.ts";
import { dimensionOfSiUnit, SI_UNIT } from "../../core/units.ts";
import { splitHeading, writtenUnit } from "../../input/tables/written-unit.ts";
import { originOf } from "../../results/record-origin.ts";
import { dimensionTitle, parameterTitle, unitTitle } from "../plots/figure-text.ts";
import { type PlotMetric, plainMetric } from "../plots/source.ts";
import { studyMetric } from "../study-metric.ts";
import { areRecords, ERROR_FIELDS, numberIn, type Row, VALUE_FIELDS, valuesIn } from "./columns.ts";

/** Whether a field of a record is still in the record's `unit`. Without an origin, only its interval can show a change. */
export function isInUnit(record: Row, name: string): boolean {
  const origin = originOf(record);
  if (origin?.gave("unit", record["unit"])) return origin.gave(name, record[name]);
  const { estimate, low, high } = record as Readonly<Record<string, number>>;
  return origin !== undefined || !(typeof low === "number" && (estimate < low || estimate > high));
}

function ofRecord(record: Row, name: string): Meaning {
  const text = String(record["unit"]);
  const dimension = dimensionOfSiUnit(record["unit"]);
  if (!isInUnit(record, name)) return {};
  return text === SI_UNIT[dimension] ? { dimension } : { unit: writtenUnit(text) };
}

/** Returns what a cell and its result say about its number. */
export function meaningAt(row: Row, name: string): Meaning {
  const cell = row[name];
  if (isFields(cell)) return areRecords([cell]) ? ofRecord(cell, "estimate") : {};
  const carried = carriedBy(row, name);
  const origin = originOf(row);
  if (carried !== undefined) return carried;
  // A column that repeats the estimate under another name still belongs to the result.
  const field = !origin?.has(name) && cell === row["estimate"] ? "estimate" : name;
  if (areRecords([row]) && VALUE_FIELDS.includes(field)) return ofRecord(row, field);
  return origin?.gave(name, cell) ? { dimension: origin.dimensionOf(name) } : {};
}

/** Returns the meaning that all numbers of a column share. */
export function meaningOf(rows: readonly Row[], name: string): Meaning {
  const kinds = new Map<string, Meaning>();
  const written = new Map<number | string, string>();
  for (const row of rows) {
    if (numberIn(row, name) === undefined) continue;
    const meaning = meaningAt(row, name);
    const { dimension, unit } = meaning;
    // Units of one dimension are converted later. Others, such as `KB` and `MB`, cannot be.
    const kind = `${dimension} ${unit?.dimension ?? unit?.text}`;
    if (!kinds.has(kind)) kinds.set(kind, meaning);
    if (unit !== undefined) written.set(unit.factor ?? unit.text, unit.text);
  }
  if (kinds.size > 1 && written.size > 1 && !areRecords(rows))
    throw new UsageError(
      `${name} is in ${[...written.values()].join(" and ")}, and has no known unit in some rows; give readRows the option units`,
    );
  const [first = {}] = kinds.values();
  return kinds.size === 1 && (first.dimension ?? first.unit) ? first : { unit: splitHeading(name).unit };
}

/** Describes the metric of records. */
export function metricOfRecords(rows: readonly Row[]): PlotMetric {
  const name = String(rows[0]["metric"]);
  const dimension = dimensionOfSiUnit(rows[0]["unit"]);
  const simulated = rows.flatMap((row) => originOf(row)?.point.row ?? []);
  const plain = plainMetric(name, parameterTitle(name.replace(".", " ")), dimension);
  return { ...orElse(REJECTIONS, plain, () => studyMetric("plot", name, simulated)), dimension };
}

/** The words before the metric in the title of each field that holds it. */
const PREFIXES: Readonly<Record<string, string>> = { prediction: "predicted ", measured: "measured " };

/** Returns a column's title for a chart, without the unit that the user wrote. */
function wordsOf(rows: readonly Row[], name: string, meaning: Meaning): string {
  const { dimension, unit, title = parameterTitle(name.replace(/ *[[(].*/, "")) } = meaning;
  if (unit !== undefined) return parameterTitle(splitHeading(name).words);
  if (dimension === undefined || !areRecords(rows)) return title;
  if (!VALUE_FIELDS.includes(name)) return ERROR_FIELDS.includes(name) ? "relative error" : title;
  const metric =
    valuesIn(rows, "metric").length > 1 ? dimensionTitle(dimension) : metricOfRecords(rows).title;
  return (PREFIXES[name] ?? "") + metric;
}

/**
 * Describes some columns for a chart.
 *
 * @param y the columns that share an axis. If their words are equal, they are titled by their names.
 */
export function metricsOfColumns(
  rows: readonly Row[],
  meanings: Readonly<Record<string, Meaning>>,
  y: readonly string[],
): Record<string, PlotMetric> {
  const words = mapValues(meanings, (meaning, name) => wordsOf(rows, name, meaning));
  return mapValues(meanings, ({ dimension = "one", unit }, name) => {
    const alike = y.filter(
      (other) => words[other] === words[name] && meanings[other].unit?.text === unit?.text,
    );
    const own = alike.length > 1 ? name : words[name];
    const title = unit === undefined ? own : own === "" ? unitTitle(unit) : `${own} [${unitTitle(unit)}]`;
    return { ...plainMetric(name, title, dimension), unit };
  });
}
