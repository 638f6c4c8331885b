/** Presents the groups of a study that ran with `by` as points, so that every chart can show them. */

import { LATENCY_NAMES, metricIn } from "../../measure/metrics/metrics.ts";
import type { Measurement } from "../../results/measured/measurements.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { groupMetric, groupsOf, readGroupMetric } from "../../simulation/request-groups.ts";

/** The option of the charts that can show groups. */
export interface SplitOption {
  /** Set to false to chart all requests together although the study ran with `by`. */
  readonly split?: boolean;
}

function splitRow(row: StudyRow): StudyRow[] {
  return groupsOf(row.system, row.workload).map(({ label, values }) => {
    const latencies = LATENCY_NAMES.map((name) => [name, row.measures[groupMetric(name, label)] ?? null]);
    // The ranges of single runs are those of all requests.
    const { runRanges: _, ...shared } = row;
    const metrics = Object.fromEntries(LATENCY_NAMES.map((name) => [name, groupMetric(name, label)]));
    const drifting: Partial<StudyRow["measures"]> = row.transient ?? {};
    const commitLatency = drifting[metrics.commitLatency];
    const clientLatency = drifting[metrics.clientLatency];
    return {
      ...shared,
      partOf: { point: row.point, metrics },
      point: { ...row.point, ...values },
      measures: { ...row.measures, ...Object.fromEntries(latencies) },
      transient: commitLatency && clientLatency ? { commitLatency, clientLatency } : null,
    };
  });
}

/** Turns the measurements of groups into those of the split rows' points. */
function splitMeasurements({ rows, measurements }: ResultData): Measurement[] {
  const groups = measurements.length === 0 ? [] : rows.flatMap((row) => groupsOf(row.system, row.workload));
  return measurements.flatMap((one) => {
    const measure = metricIn(one.metric);
    const { latency = "", label } = readGroupMetric(measure) ?? {};
    const group = groups.find((other) => other.label === label);
    const metric = latency + one.metric.slice(measure.length);
    return group === undefined ? [] : { ...one, point: { ...one.point, ...group.values }, metric };
  });
}

/**
 * Returns a result with one row for each point and group, and the options without `split`. Models, and
 * measurements of all requests, are left out. The result is unchanged unless the chart shows
 * latencies of a study that ran with `by`.
 *
 * @param usual the metric that the chart shows without the option `y`
 */
export function splitFor<Options extends { readonly y?: string | readonly string[] }>(
  result: ResultData,
  given: (Options & SplitOption) | undefined,
  usual: string = result.mainMeasure.measure,
): [ResultData, Options] {
  if (given === null || !["object", "undefined"].includes(typeof given)) return [result, given as Options];
  const { split = true, ...options } = given ?? {};
  const isLatency = (name: string): boolean => (LATENCY_NAMES as string[]).includes(metricIn(String(name)));
  if (!split || result.facts.settings.by === undefined || ![given?.y ?? usual].flat().every(isLatency))
    return [result, options as Options];
  const view = Object.create(result, {
    rows: { value: result.rows.flatMap(splitRow) },
    measurements: { value: splitMeasurements(result) },
    study: { value: Object.create(result.study, { compared: { value: [] } }) },
  }) as ResultData;
  return [view, options as Options];
}
