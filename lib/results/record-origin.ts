/**
 * Links each record to the result that it came from, so that it can stay a plain object. A copy of a record is sought
 * by its values among the recent results. A value has its result's unit only while it is one that the result gave.
 */
import type { Fields } from "../core/collections/records.ts";
import type { Dimension } from "../core/units.ts";
import type { ResultData } from "./result-data.ts";
import type { StudyRow } from "./row.ts";

const OTHER_FIELDS: Readonly<Record<string, Dimension>> = { time: "time", rate: "rate", capacity: "rate" };

/** The values of one metric at one point of a result. */
class Origin {
  readonly point: { readonly result: ResultData; readonly row: StudyRow };
  /** The first value of each column. Most columns of records have no other. */
  private readonly first = new Map<string, unknown>();
  private readonly others = new Map<string, Set<unknown>>();

  constructor(point: Origin["point"]) {
    this.point = point;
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

  /** Returns the dimension of a setting, or of another field that is not the metric. */
  dimensionOf(name: string): Dimension {
    const { result, row } = this.point;
    const setting = name.replace(/^setting\./, "");
    const isSetting =
      setting in { ...row.point, ...row.kept?.settings } ||
      result.facts.setup?.some((one) => one.name === setting);
    return isSetting ? result.study.unitOf(setting) : (OTHER_FIELDS[name] ?? "one");
  }

  /** Lists the columns in which a row has a value that this origin did not give. */
  changesIn(row: Fields): string[] {
    return Object.keys(row).filter((name) => this.has(name) && !this.gave(name, row[name]));
  }
}

const origins = new WeakMap<object, Origin | undefined>();

/** Number of results in which the origin of a copy is sought. */
const MAX_RECENT = 64;
/** The results whose records were made last, oldest first. Each has its origins by the marks of their records. */
const results = new Map<ResultData, Map<string, Origin>>();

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
  results.delete(result);
  results.set(result, byMark);
  if (results.size > MAX_RECENT) results.delete([...results.keys()][0]);
  const own = pointMark(row, { ...records[0] });
  const origin = byMark.get(own) ?? new Origin({ result, row });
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

/** The fields in which a copy may differ from its record, and still be known by its point alone. */
const NUMBERS = ["estimate", "low", "high", "prediction", "measured", "value", "time", "unit"];

/** Finds the recent origin from which a copy differs least. */
function originOfCopy(copy: Fields): Origin | undefined {
  const marks = valueMarks(copy);
  const alike = [...results].flatMap(([{ rows }, byMark]) => {
    const atPoint = byMark.get(pointMark(rows[0], copy));
    // A user's own row may name the same metric and point, but it has no state and no run.
    const isAlike =
      ("state" in copy || "run" in copy || atPoint?.gaveAll(copy)) &&
      atPoint?.changesIn(copy).every((name) => NUMBERS.includes(name));
    return [...marks.flatMap((mark) => byMark.get(mark) ?? []), ...(isAlike ? [atPoint as Origin] : [])];
  });
  return alike.sort((a, b) => b.changesIn(copy).length - a.changesIn(copy).length).at(-1);
}

/** Returns the origin of a record, or of a copy. */
export function originOf(row: Fields): Origin | undefined {
  if (!("metric" in row)) return undefined;
  if (!origins.has(row)) origins.set(row, originOfCopy(row));
  return origins.get(row);
}

/** Gives a changed copy the origin of its row, and returns the copy. */
export function withOriginOf(row: Fields, copy: Fields): Fields {
  if ("metric" in row) origins.set(copy, originOf(row));
  return copy;
}

/** Lists the results that some rows came from. */
export const resultsOf = (rows: readonly Fields[]): ResultData[] => [
  ...new Set(rows.flatMap((row) => originOf(row)?.point.result ?? [])),
];
