/** Links each record to the result that it came from, so that it can stay a plain object. */
import { readMetric } from "../metrics/metrics.ts";
import { type PointShape, pointKey } from "../planning/points.ts";
import type { ResultData } from "../results/result-data.ts";
import type { StudyRow } from "../results/row.ts";
import { simulatedAt } from "../tables/estimate-tables.ts";

export interface RecordOrigin {
  readonly result: ResultData;
  readonly row: StudyRow;
  /** The record's estimate when it was made. Absent for a copy. */
  readonly estimate?: number;
}

const origins = new WeakMap<object, RecordOrigin>();

/** Number of results in which the origin of a copy is sought. */
const MAX_RECENT = 16;
/** The results whose records were made last, newest first, each with its rows by key. */
let recent: { readonly result: ResultData; rows?: ReadonlyMap<string, StudyRow> }[] = [];

/** Remembers a record's origin, and returns the record. */
export function withRecordOrigin<R extends { readonly estimate: number }>(
  record: R,
  result: ResultData,
  row: StudyRow,
): R {
  origins.set(record, { result, row, estimate: record.estimate });
  if (recent[0]?.result !== result)
    recent = [{ result }, ...recent.filter((one) => one.result !== result)].slice(0, MAX_RECENT);
  return record;
}

/** Finds the row of a recent result that has the point of a copied record, and its estimate or its interval. */
function originOfCopy(copy: Readonly<Record<string, unknown>>): RecordOrigin | undefined {
  const { metric, estimate, low, state } = copy;
  for (const entry of typeof metric === "string" ? recent : []) {
    const { result } = entry;
    entry.rows ??= new Map(result.rows.map((row) => [row.key, row]));
    const point = Object.entries(result.rows[0].point).map(([name, value]) => [
      name,
      name in copy ? copy[name] : value,
    ]);
    const row = entry.rows.get(pointKey(Object.fromEntries(point) as PointShape));
    if (row === undefined || row.state !== state || !(String(metric).split(".")[0] in row.measures)) continue;
    const own = simulatedAt(row, readMetric("plot", String(metric)));
    if (own === undefined ? Number.isNaN(estimate) : own.mean === estimate || own.low === low)
      return { result, row };
  }
  return undefined;
}

/** Returns the origin of a record, or of a copy that still has its fields. */
export const originOfRecord = (record: Readonly<Record<string, unknown>>): RecordOrigin | undefined =>
  origins.get(record) ?? originOfCopy(record);
