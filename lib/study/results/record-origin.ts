/**
 * Links each row to the result or the file that it came from, so that it can stay a plain object. A value has its
 * origin's unit only while it is one of the values that the origin gave that column.
 */
import type { Fields } from "../../core/collections/records.ts";
import type { Dimension } from "../../core/units.ts";
import type { WrittenUnit } from "../../input/tables/written-unit.ts";
import type { ResultData } from "./result-data.ts";
import type { StudyRow } from "./row.ts";

/** What is known about the numbers of a column. Without a dimension or a unit, they are plain numbers. */
export interface Meaning {
  /** Present if they are in SI units, and a view may choose a readable one. */
  readonly dimension?: Dimension | undefined;
  /** Present if they are in a unit that the user wrote, which views keep. */
  readonly unit?: WrittenUnit | undefined;
  readonly title?: string | undefined;
}

const OTHER_FIELDS: Readonly<Record<string, Dimension>> = { time: "time", rate: "rate", capacity: "rate" };

/** The values that came from one file, or from one metric at one point of a result. */
export class Origin {
  point?: { readonly result: ResultData; readonly row: StudyRow };
  columns?: ReadonlyMap<string, Meaning>;
  /** The first value of each column. Most columns of records have no other. */
  private readonly first = new Map<string, unknown>();
  private readonly others = new Map<string, Set<unknown>>();
  /** The cells of each row of a file, as text. */
  readonly lines = new Set<string>();

  lineOf(row: Fields): string {
    return JSON.stringify(this.names.map((name) => row[name]));
  }

  get names(): string[] {
    return [...this.first.keys()];
  }

  add(row: Fields): void {
    for (const name in row)
      if (!this.first.has(name)) this.first.set(name, row[name]);
      else if (!Object.is(this.first.get(name), row[name]))
        this.others.set(name, (this.others.get(name) ?? new Set()).add(row[name]));
  }

  has(name: string): boolean {
    return this.first.has(name);
  }

  /** Whether a column had this value. JSON turns NaN into null. */
  gave(name: string, value: unknown): boolean {
    return (
      Object.is(this.first.get(name) ?? Number.NaN, value ?? Number.NaN) ||
      this.others.get(name)?.has(value) === true
    );
  }

  gaveAll(row: Fields): boolean {
    return Object.keys(row).every((name) => this.gave(name, row[name]));
  }

  /** Describes a column of a file, or a setting or another field of a record that is not its metric. */
  meaningOf(name: string): Meaning {
    if (this.point === undefined) return this.columns?.get(name) ?? {};
    const { result, row } = this.point;
    const setting = name.replace(/^setting\./, "");
    const isSetting =
      setting in { ...row.point, ...row.kept?.settings } ||
      result.facts.setup?.some((one) => one.name === setting);
    return { dimension: isSetting ? result.study.unitOf(setting) : (OTHER_FIELDS[name] ?? "one") };
  }

  /** Lists the columns in which a row has a value that this origin did not give. */
  changesIn(row: Fields): string[] {
    return Object.keys(row).filter((name) => this.has(name) && !this.gave(name, row[name]));
  }
}

const origins = new WeakMap<object, Origin | undefined>();

/** Number of results, and of files, in which the origin of a copy is sought. */
const MAX_RECENT = 64;
/** The results whose records were made last, oldest first. Each has its origins by the marks of their records. */
const results = new Map<ResultData, Map<string, Origin>>();
const files = new Map<string, Origin>();

function remember<Key, Value>(recent: Map<Key, Value>, key: Key, value: Value): void {
  recent.delete(key);
  recent.set(key, value);
  if (recent.size > MAX_RECENT) recent.delete([...recent.keys()][0]);
}

const pointMark = ({ point }: StudyRow, record: Fields): string =>
  JSON.stringify([
    record["metric"],
    Object.keys(point).map((name) => record[`setting.${name}`] ?? record[name] ?? point[name]),
  ]);

/** Lists the numbers that identify a record whose settings have changed. The last two survive a change of its unit. */
const valueMarks = ({ metric, estimate, low, error }: Fields): string[] =>
  [estimate, low, error, Number(low) / Number(estimate)].flatMap((value, i) =>
    value ? `${metric} ${i} ${Number(value).toPrecision(10)}` : [],
  );

/** Remembers the origin of the records of one metric at one point, and returns them. */
export function withRecordOrigin<Records extends readonly object[]>(
  records: Records,
  result: ResultData,
  row: StudyRow,
): Records {
  const byMark = results.get(result) ?? new Map<string, Origin>();
  remember(results, result, byMark);
  const own = pointMark(row, { ...records[0] });
  const origin = byMark.get(own) ?? Object.assign(new Origin(), { point: { result, row } });
  byMark.set(own, origin);
  for (const record of records as readonly Fields[]) {
    origin.add(record);
    // Samples may be millions, and are found by their point.
    if (!("estimate" in record)) continue;
    origins.set(record, origin);
    for (const mark of valueMarks(record)) byMark.set(mark, origin);
  }
  return records;
}

/** States the units of some rows, and returns the rows. Those of a file are also known in copies that keep every cell. */
export function withMeanings<Rows extends readonly Fields[]>(
  rows: Rows,
  columns: ReadonlyMap<string, Meaning>,
  file?: string,
): Rows {
  const origin = Object.assign(new Origin(), { columns });
  if (file !== undefined) remember(files, file, origin);
  for (const row of rows) {
    origin.add(row);
    if (file !== undefined) origin.lines.add(origin.lineOf(row));
    origins.set(row, origin);
  }
  return rows;
}

/** The fields in which a copy may differ from its record, and still be known by its point alone. */
const NUMBERS = ["estimate", "low", "high", "prediction", "measured", "value", "time", "unit"];

/** Finds the recent origin from which a copy differs least. */
function originOfCopy(copy: Fields): Origin | undefined {
  const marks = valueMarks(copy);
  const ofResults = [...("metric" in copy ? results : [])].flatMap(([{ rows }, byMark]) => {
    const atPoint = byMark.get(pointMark(rows[0], copy));
    // A user's own row may name the same metric and point, but it has no state and no run.
    const isAlike =
      ("state" in copy || "run" in copy || atPoint?.gaveAll(copy)) &&
      atPoint?.changesIn(copy).every((name) => NUMBERS.includes(name));
    return [...marks.flatMap((mark) => byMark.get(mark) ?? []), ...(isAlike ? [atPoint as Origin] : [])];
  });
  const ofFiles = [...files.values()].filter((origin) => origin.lines.has(origin.lineOf(copy)));
  const all = [...ofFiles, ...ofResults].sort((a, b) => b.changesIn(copy).length - a.changesIn(copy).length);
  const best = all.at(-1);
  // Equal numbers in files with different units could have come from either.
  const isRival = (other: Origin): boolean =>
    other.changesIn(copy).length === best?.changesIn(copy).length &&
    Object.keys(copy).some(
      (name) =>
        other.has(name) &&
        best.has(name) &&
        other.meaningOf(name).unit?.factor !== best.meaningOf(name).unit?.factor,
    );
  return ofFiles.some(isRival) ? undefined : best;
}

/** Names the columns of a file whose cells have another unit than in a file that was read before. */
export function unitConflicts(
  file: string,
  columns: readonly (Meaning & { readonly heading: string })[],
): string[] {
  return columns.flatMap(({ heading, unit }) =>
    [...files]
      .flatMap(([path, origin]) => {
        const other = origin.meaningOf(heading).unit;
        return path !== file &&
          unit &&
          other &&
          other.dimension === unit.dimension &&
          other.factor !== unit.factor
          ? `${heading} is in ${unit.text} here, but in ${other.text} in ${path}; to compute with both, pass { units: { ${JSON.stringify(heading)}: "${other.text}" } }`
          : [];
      })
      .slice(0, 1),
  );
}

/** Advises on a column that is about to be read in SI units, if a file had its values in another unit. */
export function unitHints(rows: readonly Fields[], name: string): string[] {
  return [...files].flatMap(([path, origin]) => {
    const { factor = 1, text } = { ...origin.meaningOf(name).unit };
    return factor !== 1 && rows.some((row) => origin.gave(name, row[name]))
      ? `${name} is read in SI units; if its values are in ${text}, as in ${path}, name the column "${name} (${text})"`
      : [];
  });
}

/** Returns the origin of a row, or of a copy. */
export function originOf(row: Fields): Origin | undefined {
  if (!origins.has(row)) origins.set(row, originOfCopy(row));
  return origins.get(row);
}

/** Gives a changed copy the origin of its row, and returns the copy. */
export function withOriginOf(row: Fields, copy: Fields): Fields {
  origins.set(copy, originOf(row));
  return copy;
}

/** Lists the results that some rows came from. */
export const resultsOf = (rows: readonly Fields[]): ResultData[] => [
  ...new Set(rows.flatMap((row) => originOf(row)?.point?.result ?? [])),
];
