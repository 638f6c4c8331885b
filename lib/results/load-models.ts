/** Compares default models with the load in the views that show it. A result's own verdicts cover it only on request. */
import { IMPLIED_LOAD } from "../measure/comparison/predicted-metrics.ts";
import { compare, withDoubts } from "../measure/comparison/verdicts.ts";
import type { Estimates } from "../measure/estimation/estimates.ts";
import { UTILIZATION } from "../measure/metrics/load-metrics.ts";
import { resultOriginOf, withResultOrigin } from "./origin.ts";
import type { ResultData } from "./result-data.ts";
import type { StudyRow } from "./row.ts";

const LOAD = { measure: UTILIZATION, statistic: "mean" } as const;

const hasLoad = ({ predictions, measures }: StudyRow, id: string): boolean =>
  UTILIZATION in measures &&
  predictions.some(({ model, outputs }) => model === id && outputs?.[IMPLIED_LOAD] !== undefined);

/** Returns a result whose default models are also compared with the utilization, unless some model already is. */
export function withLoadModels<R extends ResultData>(result: R): R {
  const { compared } = result.study;
  if (compared.some(({ map }) => map.some(({ reference }) => reference.measure === UTILIZATION)))
    return result;
  const added = compared
    .filter(({ model, protocols }) => protocols && result.rows.some((row) => hasLoad(row, model.id)))
    .map((spec) => ({
      ...spec,
      map: [{ reference: LOAD, output: IMPLIED_LOAD, tolerance: spec.tolerance }],
    }));
  if (added.length === 0) return result;
  const rows = result.rows.map((row) => {
    const estimates = { [UTILIZATION]: row.measures[UTILIZATION] ?? undefined } as unknown as Estimates;
    const all = added.flatMap((spec) => {
      const prediction = row.predictions.find(({ model }) => model === spec.model.id);
      return prediction ? compare(spec, prediction, { state: row.state, estimates, unserved: 0 }) : [];
    });
    // As for any metric, the first default model that applies predicts it.
    const first = all.find(({ verdict }) => verdict !== null);
    return { ...row, comparisons: [...row.comparisons, ...(first ? [withDoubts(first, row)] : [])] };
  });
  const joined = compared.map((spec) => ({
    ...spec,
    map: [...spec.map, ...(added.find(({ model }) => model === spec.model)?.map ?? [])],
  }));
  const study = Object.create(result.study, { compared: { value: joined } });
  const view = Object.create(result, { rows: { value: rows }, study: { value: study } }) as R;
  return withResultOrigin(view, resultOriginOf(result));
}
