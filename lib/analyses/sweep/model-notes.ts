/** Completes the comparison of a finished sweep: fits constants, prints equations, and explains missing models. */

import type { Note } from "../../core/warning.ts";
import {
  type CompareSpec,
  type Comparison,
  predict,
  refuseInapplicable,
} from "../../measure/comparison/comparison.ts";
import { inputsOf } from "../../measure/comparison/model-answer.ts";
import { nearestModel } from "../../measure/comparison/model-choice.ts";
import { modelLabel } from "../../measure/comparison/model-names.ts";
import { compare, withDoubts } from "../../measure/comparison/verdicts.ts";
import { unservedShare } from "../../measure/estimation/requests.ts";
import { type MeasureReference, referenceText, shownReference } from "../../measure/metrics/metrics.ts";
import type { StudyRow } from "../../results/row.ts";
import { estimatesOf } from "../../results/row-estimates.ts";
import { type Compared, requirePointsToFit, withFit } from "./fitted-constants.ts";

/** Says why no default model predicts a metric at a row. */
type Explanation = (row: StudyRow, metric: string) => string;

/** Matches a conversion to bits that the user may have written out, such as `8 * payload`. */
const FACTOR_8 = /(?<![\w.]|\/\s*)8\s*\*|(?:\*|(?:bandwidth|gress)\s*\/)\s*8(?![\w.]|\s+[a-z])/i;

function equationNotes({ model }: CompareSpec): Note[] {
  const { id, text, latex, traceAt } = model;
  if (text === undefined) return [];
  const convertsSize = (term: string): boolean => FACTOR_8.test(term) && !/cpu|rtt|fsync|delay/i.test(term);
  // In a derived formula, an 8 is a count.
  const isDoubled =
    traceAt === undefined && text.split(/[\n;,+]/).some(convertsSize) && /bandwidth|gress/i.test(text);
  const doubled = `Warning: ${id} has a factor of 8, but bytes and bits already convert by themselves.`;
  return [
    { code: "equation", model: id, text: `${modelLabel(model)}: ${text}` },
    { code: "latex", model: id, text: `${modelLabel(model)} in LaTeX: ${latex?.()}` },
    ...(isDoubled ? [{ code: "factor-of-8", model: id, text: doubled }] : []),
  ];
}

/** Warns of a function that misses a point, but would match it if the bandwidth were in bytes per second. */
function bitNotes(spec: CompareSpec, rows: readonly StudyRow[]): Note[] {
  const { model } = spec;
  const wouldAgree = (row: StudyRow, { measure, prediction, error, verdict }: Comparison): boolean => {
    if (verdict !== "differs" || prediction === null || error === null) return false;
    const given = inputsOf(spec, row) as { readonly bandwidth?: number };
    if (!model.namesRead?.(given).includes("bandwidth")) return false;
    const answer = model.evaluate({ ...given, bandwidth: Number(given.bandwidth) / 8 } as never);
    return (
      answer.stable &&
      Math.abs((prediction * (1 + error)) / answer.outputs[measure] - 1) <= Math.abs(error) / 2
    );
  };
  const isAmiss =
    model.namesRead !== undefined &&
    rows.some((row) => row.comparisons.some((one) => one.model === model.id && wouldAgree(row, one)));
  const text = `Warning: ${modelLabel(model)} may lack a factor of 8. A function gets sizes in bytes and bandwidths in bit/s, so sending takes 8 * p.payload / p.bandwidth.`;
  return isAmiss ? [{ code: "factor-of-8", model: model.id, text }] : [];
}

/** Gives one line for each protocol that lacks a prediction at some point, with the first such point's reason. The note names a model if one is built in but does not apply. */
function missingNotes(
  rows: readonly StudyRow[],
  measures: readonly MeasureReference[],
  why: Explanation,
): Note[] {
  return [...new Set(rows.map(({ system }) => system.protocol))].flatMap((protocol) => {
    const own = rows.filter(({ system }) => system.protocol === protocol);
    const byReason = new Map<string, { names: string[]; model: string | undefined }>();
    for (const reference of measures) {
      const metric = referenceText(reference);
      const lacking = own.filter(
        (row) => !row.comparisons.some((one) => one.measure === metric && one.verdict),
      );
      if (lacking.length === 0) continue;
      const some = lacking.length < own.length ? ` at ${lacking.length} of ${own.length} points` : "";
      const reason = `${some}: ${why(lacking[0], metric)}`;
      const names = [...(byReason.get(reason)?.names ?? []), shownReference(reference, [protocol])];
      byReason.set(reason, { names, model: nearestModel(lacking[0], metric) });
    }
    return [...byReason].map(([reason, { names, model }]) => ({
      code: "no-model",
      text: `No model of ${names.join(", ")} for ${protocol}${reason}`,
      ...(model && { model }),
    }));
  });
}

/** Names each of the user's models that predicts none of the main metrics. */
function unusedNotes(compared: readonly CompareSpec[], measures: readonly MeasureReference[]): Note[] {
  const wanted = measures.map(referenceText);
  return compared.flatMap(({ model, map, mapsByName }) => {
    const own = map.map(({ reference }) => referenceText(reference));
    if (!mapsByName || own.some((name) => wanted.includes(name))) return [];
    const text = `${model.id} predicts ${own.join(", ")}, not ${wanted.join(", ")}; the map option of compareWith pairs other outputs`;
    return { code: "unused-model", model: model.id, text };
  });
}

/** @param why explains a missing default model. It is absent if the user chose the models. */
export function finishComparison(
  rows: readonly StudyRow[],
  compared: readonly CompareSpec[],
  measures: readonly MeasureReference[],
  why: Explanation | undefined,
): Compared {
  const notes = [
    ...compared.flatMap((spec) => [...equationNotes(spec), ...bitNotes(spec, rows)]),
    ...(why ? missingNotes(rows, measures, why) : unusedNotes(compared, measures)),
  ];
  return compared.reduce<Compared>(
    (soFar, { model }, index) => (model.unknowns?.length ? withFit(soFar, index) : soFar),
    { rows, compared, notes },
  );
}

/** Compares the rows of a finished sweep with the last of the models, which they do not have yet. */
export function withLastModel(
  { rows, compared, notes }: Compared,
  measures: readonly MeasureReference[],
): Compared {
  const spec = compared[compared.length - 1];
  const index = compared.length - 1;
  const predictions = rows.map((row) => predict(spec, row));
  refuseInapplicable(predictions);
  const judged = rows.map((row, i) => {
    const simulated = {
      state: row.state,
      workload: row.workload,
      estimates: estimatesOf(row),
      unserved: unservedShare(row, row.system),
    };
    const own = compare(spec, predictions[i], simulated).map((one) => withDoubts(one, row));
    return {
      ...row,
      predictions: [...row.predictions, predictions[i]],
      comparisons: [...row.comparisons, ...own],
    };
  });
  const added = [...equationNotes(spec), ...bitNotes(spec, judged), ...unusedNotes([spec], measures)];
  const isCovered = judged.every(({ comparisons }) =>
    measures.every((metric) =>
      comparisons.some((one) => one.measure === referenceText(metric) && one.verdict),
    ),
  );
  const kept = notes.filter(({ code }) => !(isCovered && code === "no-model"));
  const all = { rows: judged, compared, notes: [...kept, ...added] };
  if (!spec.model.unknowns?.length) return all;
  requirePointsToFit(spec, predictions);
  return withFit(all, index);
}
