/** Compares models with the load in the views that show it. A result's own verdicts cover it only on request. */

import type { CompareSpec, Prediction } from "../measure/comparison/comparison.ts";
import { IMPLIED_LOAD } from "../measure/comparison/predicted-metrics.ts";
import { compare, withDoubts } from "../measure/comparison/verdicts.ts";
import { UTILIZATION } from "../measure/metrics/load-metrics.ts";
import { readMetric, referenceText } from "../measure/metrics/metrics.ts";
import { resultOriginOf, withResultOrigin } from "./origin.ts";
import type { ResultData } from "./result-data.ts";
import type { StudyRow } from "./row.ts";
import { estimatesOf } from "./row-estimates.ts";

/** Returns the loads that a model predicts without being judged on them, by metric. */
export const loadsOf = ({ loads, outputs }: Prediction): Readonly<Record<string, number>> =>
  loads ?? (outputs?.[IMPLIED_LOAD] === undefined ? {} : { [UTILIZATION]: outputs[IMPLIED_LOAD] });

const predictionOf = ({ predictions }: StudyRow, { model }: CompareSpec): Prediction | undefined =>
  predictions.find((one) => one.model === model.id);

/** Lists the loads that a user's models state beside the metrics on which they are judged. */
export const statedMetrics = (rows: readonly StudyRow[]): string[] => [
  ...new Set(rows.flatMap(({ predictions }) => predictions.flatMap(({ loads = {} }) => Object.keys(loads)))),
];

/** Returns a comparison of a model with one load, or nothing. A default model gives way to any that is judged on it. */
function onLoad({ rows, study }: ResultData, spec: CompareSpec, metric: string): CompareSpec["map"] {
  const isJudged = ({ map }: CompareSpec): boolean =>
    map.some(({ reference }) => referenceText(reference) === metric);
  if (spec.protocols === undefined ? isJudged(spec) : study.compared.some(isJudged)) return [];
  const predicts = rows.some((row) => {
    const prediction = predictionOf(row, spec);
    return prediction !== undefined && metric in loadsOf(prediction);
  });
  if (!predicts) return [];
  const reference = readMetric("study", metric);
  const isMeasured = rows.some(({ measures }) => reference.measure in measures);
  return isMeasured ? [{ reference, output: metric, tolerance: spec.tolerance }] : [];
}

function withComparisons(row: StudyRow, added: readonly CompareSpec[]): StudyRow {
  const simulated = { state: row.state, estimates: estimatesOf(row), unserved: 0 };
  const ofDefaults = new Set<string>();
  const comparisons = added.flatMap((spec) => {
    const prediction = predictionOf(row, spec);
    if (prediction === undefined) return [];
    const outputs = prediction.outputs && loadsOf(prediction);
    return compare(spec, { ...prediction, outputs }, simulated).filter(({ measure, verdict }) => {
      if (spec.protocols === undefined) return true;
      // As for any metric, the first default model that applies predicts it.
      if (verdict === null || ofDefaults.has(measure)) return false;
      ofDefaults.add(measure);
      return true;
    });
  });
  return { ...row, comparisons: [...row.comparisons, ...comparisons.map((one) => withDoubts(one, row))] };
}

const originals = new WeakMap<CompareSpec, CompareSpec>();

/** Returns a comparison as it was before `withLoadModels`. It has the same predictions, which charts can share. */
export const withoutLoads = (spec: CompareSpec): CompareSpec => originals.get(spec) ?? spec;

/** Returns a result whose models are also compared with those of some metrics that they predict as loads. */
export function withLoadModels<R extends ResultData>(result: R, metrics: readonly string[]): R {
  const { compared } = result.study;
  const added = compared.map((spec) => ({
    ...spec,
    map: metrics.flatMap((metric) => onLoad(result, spec, metric)),
  }));
  if (added.every(({ map }) => map.length === 0)) return result;
  const rows = result.rows.map((row) => withComparisons(row, added));
  const joined = compared.map((spec, i) => ({ ...spec, map: [...spec.map, ...added[i].map] }));
  for (const [i, spec] of joined.entries()) originals.set(spec, withoutLoads(compared[i]));
  const study = Object.create(result.study, { compared: { value: joined } });
  const view = Object.create(result, { rows: { value: rows }, study: { value: study } }) as R;
  return withResultOrigin(view, resultOriginOf(result));
}
