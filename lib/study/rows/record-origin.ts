/** Links each record to the result that it came from, so that it can stay a plain object. */
import type { ResultData } from "../results/result-data.ts";
import type { StudyRow } from "../results/row.ts";

export interface RecordOrigin {
  readonly result: ResultData;
  readonly row: StudyRow;
  /** The record's estimate when it was made. */
  readonly estimate: number;
}

const origins = new WeakMap<object, RecordOrigin>();

/** Remembers a record's origin, and returns the record. */
export function withRecordOrigin<R extends { readonly estimate: number }>(
  record: R,
  result: ResultData,
  row: StudyRow,
): R {
  origins.set(record, { result, row, estimate: record.estimate });
  return record;
}

/** Returns the origin of a record. A copy has none, and neither has a record whose estimate was changed. */
export function originOfRecord(record: object): RecordOrigin | undefined {
  const origin = origins.get(record);
  return Object.is(origin?.estimate, Reflect.get(record, "estimate")) ? origin : undefined;
}
