/** The field `standalone` of `result.json`, which has the facts that a result would otherwise take from the user's code. */
import { FILE_FORMATS } from "../../core/file-format.ts";
import { type Changes, changesFrom, withChanges } from "../../core/json-changes.ts";
import type { ComputedMetrics } from "../../measure/metrics/computed-metrics.ts";
import { describeProtocol, type ProtocolDescription } from "../../protocols/stand-in.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { MeasuredPoint, MeasuredPoints } from "../../results/unsimulated.ts";

export interface Standalone {
  readonly format: number;
  readonly protocols: readonly ProtocolDescription[];
  readonly columns: ComputedMetrics;
  /** Each point that was only measured: its key, and its changes from the point before it. */
  readonly measuredPoints: readonly (readonly [string, Changes])[];
}

export function standaloneOf({
  facts: { protocols = [], columns = {}, measuredPoints = {} },
}: ResultData): Standalone {
  const points = Object.entries<MeasuredPoint>(JSON.parse(JSON.stringify(measuredPoints)));
  return {
    format: FILE_FORMATS.standalone,
    protocols: protocols.map(({ protocol }) => describeProtocol(protocol)),
    columns,
    measuredPoints: points.map(([key, point], i) => [key, changesFrom(points[i - 1]?.[1], point)]),
  };
}

export function measuredPointsIn({ measuredPoints }: Standalone): MeasuredPoints {
  let point: unknown;
  const entries = measuredPoints.map(([key, changes]) => {
    point = withChanges(point, changes);
    return [key, point];
  });
  return Object.fromEntries(entries);
}
