/** Keeps the models that were defaults in 53764d1 in exports, because scripts and papers refer to their names. */
import { type CompareSpec, predict } from "../comparison/comparison.ts";
import { shippedModel } from "../comparison/protocol-formulas.ts";
import { compare } from "../comparison/verdicts.ts";
import type { Estimates } from "../estimation/estimates.ts";
import { unservedShare } from "../estimation/requests.ts";
import type { ResultData } from "../results/result-data.ts";
import type { StudyRow } from "../results/row.ts";

/** The model that each default model has replaced. */
const PREDECESSORS: Readonly<Record<string, string>> = {
  naturalBatchLatency: "leaderCommitLatency",
  quorumStoreLatency: "consistencyPrice",
  twoPhaseCommitFlow: "twoPhaseCommitLatency",
};

/** The default models of closed loops that replaced `rttPlusFsync`. */
const CLOSED_SUCCESSORS = ["leaderCommitLatency", "naturalBatchLatency"];

/** Returns the result with the replaced models among the compared ones, and with their predictions and verdicts. */
export function withReleasedModels(result: ResultData): ResultData {
  const { compared } = result.study;
  const isClosed = ({ workload }: StudyRow): boolean => workload.arrivals.process === "closed";
  const replaced = compared.flatMap((spec): CompareSpec[] => {
    const own = result.rows.filter(({ system }) => spec.protocols?.includes(system.protocol));
    if (own.length === 0) return [];
    const wasIdle = CLOSED_SUCCESSORS.includes(spec.model.id) && own.some(isClosed);
    const ids = [PREDECESSORS[spec.model.id] ?? [], wasIdle ? "rttPlusFsync" : []].flat();
    return ids.map(shippedModel).map((model) => ({
      ...spec,
      model,
      inputs: null,
      map: spec.map.filter(({ output }) => output in model.outputs),
    }));
  });
  if (replaced.length === 0) return result;
  const all = [...compared, ...replaced].filter(
    ({ model }, i, specs) => specs.findIndex((other) => other.model.id === model.id) === i,
  );
  return Object.create(result, {
    study: { value: Object.create(result.study, { compared: { value: all } }) },
    rows: { value: result.rows.map((row) => replaced.reduce(withModel, row)) },
  }) as ResultData;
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
