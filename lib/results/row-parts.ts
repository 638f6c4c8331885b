/** Links the row of one group or label to the row of all requests, whose runs it shares. */
import { pointKey } from "../measure/planning/points.ts";
import type { StudyRow } from "./row.ts";

/** Describes the whole behind a row that shows a part of it. */
export interface PartOf {
  /** The point that was simulated. */
  readonly point: StudyRow["point"];
  /** The name that the runs give each of the row's metrics, such as `wait(client=3)` for `wait`. */
  readonly metrics: Readonly<Record<string, string>>;
}

/** Returns the name under which the runs report one of a row's metrics. */
export const metricBehind = ({ partOf }: StudyRow, name: string): string => partOf?.metrics[name] ?? name;

/** Returns a row with the point that was simulated, and with the runs' names for its estimates. */
export function wholeOf(row: StudyRow): StudyRow {
  if (row.partOf === undefined) return row;
  const {
    partOf: { point },
    unadjusted: _,
    ...shared
  } = row;
  const measures = Object.entries(row.measures).map(([name, estimate]) => [
    metricBehind(row, name),
    estimate,
  ]);
  return { ...shared, point, key: pointKey(point), measures: Object.fromEntries(measures) };
}
