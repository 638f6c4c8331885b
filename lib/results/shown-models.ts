/** Decides which default models the tables and charts of a sweep show. Exports and records keep all of them. */

import type { Feature } from "../core/spec/features.ts";
import { notesOn } from "../core/warning.ts";
import { listed } from "../core/words.ts";
import { ignoredBy, type Prediction } from "../measure/comparison/comparison.ts";
import { typedName } from "../measure/comparison/ignored-settings.ts";
import { referenceText } from "../measure/metrics/metrics.ts";
import { pointKey } from "../measure/planning/points.ts";
import { resultOriginOf, withResultOrigin } from "./origin.ts";
import type { ResultData } from "./result-data.ts";
import type { StudyRow } from "./row.ts";

/** The features that a model must represent to follow a sweep of a setting with another name. */
const FEATURE_OF: Readonly<Record<string, Feature>> = {
  machine: "unequal machines",
  siteBandwidth: "bandwidth between sites",
  siteLinks: "bandwidth between sites",
  batchMax: "batching",
  arrivals: "non-Poisson arrivals",
  keys: "interfering commands",
  conflictRate: "interfering commands",
};

const predictionOf = ({ predictions }: StudyRow, id: string): Prediction | undefined =>
  predictions.find(({ model, inapplicable }) => model === id && inapplicable === null);

const bare = (name: string): string => name.toLowerCase().replace(/[^a-z\d]/g, "");

/** Lists the swept settings that a model says it ignores at a row. */
export function ignoredAt(row: StudyRow, model: string): string[] {
  const ignored = ignoredBy(predictionOf(row, model))
    .flatMap((name) => [name, typedName(row.system, name)])
    .map(bare);
  return Object.keys(row.point).filter((name) => ignored.includes(bare(FEATURE_OF[name] ?? name)));
}

/** Whether a setting has several values among rows that are otherwise alike, and the model predicts the same for all. */
function isFlat(rows: readonly StudyRow[], model: string, name: string): boolean {
  const outcomes = new Map<string, string>();
  let pairs = 0;
  for (const row of rows) {
    const own = row.comparisons.filter((one) => one.model === model);
    const key = pointKey({ ...row.point, [name]: 0 });
    const outcome = own.map(({ prediction }) => prediction?.toPrecision(9)).join();
    if (outcomes.has(key) && outcomes.get(key) !== outcome) return false;
    if (outcomes.has(key)) pairs++;
    outcomes.set(key, outcome);
  }
  return pairs > 0;
}

/** The reason that a prediction gets if it is not shown. */
const HIDDEN = "the model ignores a swept setting";

export const isHiddenAt = ({ predictions }: StudyRow, id: string): boolean =>
  predictions.some(({ model, inapplicable }) => model === id && inapplicable === HIDDEN);

const originals = new WeakMap<StudyRow, StudyRow>();

/** Returns a row with all its models. */
export const withAllModels = (row: StudyRow): StudyRow => originals.get(row) ?? row;

const views = new WeakMap<ResultData, ResultData>();

/** Returns a result without the default models that ignore a swept setting, and with a note that says so. */
export function withShownModels<R extends ResultData>(result: R): R {
  if (!views.has(result)) views.set(result, viewOf(result));
  return views.get(result) as R;
}

function viewOf(result: ResultData): ResultData {
  const hidden = result.study.compared.flatMap(({ model: { id }, map, protocols = [] }) =>
    protocols.flatMap((protocol) => {
      const rows = result.rows.filter(
        (row) =>
          row.system.protocol === protocol &&
          row.comparisons.some((one) => one.model === id && one.verdict !== null),
      );
      const names = [...new Set(rows.flatMap((row) => ignoredAt(row, id)))].filter((name) =>
        isFlat(rows, id, name),
      );
      const text = `No model is shown for ${protocol}, because ${id} ignores ${listed(names)}`;
      const isOfMain = map.some(({ reference }) =>
        result.facts.measures.map(referenceText).includes(referenceText(reference)),
      );
      return names.length === 0
        ? []
        : { id, protocol, notes: notesOn("hidden-model", isOfMain ? [text] : []) };
    }),
  );
  if (hidden.length === 0) return result;
  const rows = result.rows.map((row) => {
    const isHidden = ({ model }: { readonly model: string }): boolean =>
      hidden.some(({ id, protocol }) => id === model && protocol === row.system.protocol);
    const predicted = row.comparisons
      .filter((one) => isHidden(one) && one.verdict !== null)
      .map(({ measure }) => measure);
    return {
      ...row,
      predictions: row.predictions.map((one) =>
        isHidden(one) ? { ...one, outputs: null, unstable: null, inapplicable: HIDDEN } : one,
      ),
      comparisons: row.comparisons.filter(
        (one) => !isHidden(one) && (one.verdict !== null || !predicted.includes(one.measure)),
      ),
    };
  });
  for (const [i, row] of rows.entries()) originals.set(row, result.rows[i]);
  const notes = [...(result.facts.notes ?? []), ...hidden.flatMap((one) => one.notes)];
  const facts = { ...result.facts, notes, modelNotes: notes.map(({ text }) => text) };
  const view = Object.create(result, { rows: { value: rows }, facts: { value: facts } }) as ResultData;
  views.set(view, view);
  return withResultOrigin(view, resultOriginOf(result));
}
