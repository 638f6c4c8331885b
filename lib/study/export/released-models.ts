/** Keeps the columns of models that were defaults in 53764d1, because scripts read columns by their names. */
import { type CompareSpec, compare, predict } from "../comparison/comparison.ts";
import { shippedModel } from "../comparison/protocol-formulas.ts";
import type { Estimates } from "../estimation/estimates.ts";
import { unservedShare } from "../estimation/requests.ts";
import type { StudyRow } from "../results/row.ts";

/** The model that each default model has replaced. */
const PREDECESSORS: Readonly<Record<string, string>> = {
  naturalBatchLatency: "leaderCommitLatency",
  quorumStoreLatency: "consistencyPrice",
  twoPhaseCommitFlow: "twoPhaseCommitLatency",
};

/** Adds the replaced models to the compared ones, and their own predictions and verdicts to the rows. */
export function withReleasedModels(
  compared: readonly CompareSpec[],
  rows: readonly StudyRow[],
): [compared: readonly CompareSpec[], rows: readonly StudyRow[]] {
  const replaced = compared.flatMap((spec): CompareSpec[] => {
    const id = spec.protocols && PREDECESSORS[spec.model.id];
    if (id === undefined) return [];
    const model = shippedModel(id);
    return [{ ...spec, model, map: spec.map.filter(({ output }) => output in model.outputs) }];
  });
  if (replaced.length === 0) return [compared, rows];
  const isNew = ({ model }: CompareSpec): boolean => compared.every((other) => other.model !== model);
  return [[...compared, ...replaced.filter(isNew)], rows.map((row) => replaced.reduce(withModel, row))];
}

function withModel(row: StudyRow, spec: CompareSpec): StudyRow {
  const prediction = predict(spec, row);
  if (prediction.inapplicable !== null) return row;
  const measured = Object.entries(row.measures ?? {}).filter(([, estimate]) => estimate !== null);
  const comparisons = compare(spec, prediction, {
    state: row.state,
    estimates: Object.fromEntries(measured) as Estimates,
    unserved: unservedShare(row, row.system),
  });
  return {
    ...row,
    predictions: [prediction, ...row.predictions],
    comparisons: [...comparisons, ...row.comparisons],
  };
}
