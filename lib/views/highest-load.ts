/** Chooses the load that a figure shows if a study has measured it for several roles or nodes. */
import { referenceText } from "../measure/metrics/metrics.ts";
import { readNodeSet } from "../measure/metrics/node-sets.ts";
import type { ResultData } from "../results/result-data.ts";
import type { StudyRow } from "../results/row.ts";

const meanOf = ({ measures }: StudyRow, metric: string): number => measures[metric]?.mean || 0;

/** Lists the measured metrics that are the same load as one metric, of any role or node. */
function sameLoads({ facts }: ResultData, metric: string): string[] {
  const { stem } = readNodeSet(metric);
  if (stem === metric) return [];
  return facts.measures.map(referenceText).filter((one) => one !== stem && readNodeSet(one).stem === stem);
}

/**
 * Returns the load of the role or node that is the busiest at every point. If they take turns, it returns the load of
 * each point's busiest node, or else the load that reaches the highest value. Any other metric stays as it is.
 */
export function highestLoad(result: ResultData, metric: string): string {
  const { rows } = result;
  const rivals = sameLoads(result, metric);
  if (rivals.length < 2) return metric;
  const peakOf = (rival: string): number => rows.reduce((peak, row) => Math.max(peak, meanOf(row, rival)), 0);
  const highest = rivals.reduce((best, rival) => (peakOf(rival) > peakOf(best) ? rival : best));
  const leadsEverywhere = rows.every((row) =>
    rivals.every((rival) => meanOf(row, rival) <= meanOf(row, highest)),
  );
  const { stem } = readNodeSet(metric);
  return leadsEverywhere || !rows.some((row) => meanOf(row, stem) > 0) ? highest : stem;
}

/** Returns the metric that a result's figures show by default. */
export const shownMetric = (result: ResultData): string =>
  highestLoad(result, referenceText(result.mainMeasure));
