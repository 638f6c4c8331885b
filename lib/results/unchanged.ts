/** Checks that a study's functions still give what they gave in its run. They may read variables that have changed. */
import { orElse } from "../core/errors.ts";
import { canonicalJson } from "../core/spec/system.ts";
import { type CompareSpec, type Prediction, predict } from "../measure/comparison/comparison.ts";
import type { ResultData } from "./result-data.ts";
import type { StudyRow } from "./row.ts";

type Ran = Pick<ResultData, "study" | "rows">;

/** About how many rows are checked. */
const PROBES = 8;

const probesOf = (rows: readonly StudyRow[]): StudyRow[] =>
  rows.filter((_, i) => i % Math.ceil(rows.length / PROBES) === 0 || i === rows.length - 1);

export const predictionIn = (
  { predictions }: StudyRow,
  { model: { id } }: CompareSpec,
): Prediction | undefined =>
  predictions.find(({ model, inapplicable }) => model === id && inapplicable === null);

/** Whether a value still has the fields of a later one. It may have more, such as the groups that a run adds. */
const hasFieldsOf = (then: object, now: object): boolean =>
  Object.entries(now).every(
    ([key, value]) =>
      value === Reflect.get(then, key) || canonicalJson(value) === canonicalJson(Reflect.get(then, key)),
  );

/** Whether a study still builds the systems that it ran. Only then do its other points belong to the same result. */
export const buildsSameSystems = ({ study, rows }: Ran): boolean =>
  probesOf(rows).every(({ kept, point: shown, partOf: { point } = { point: shown }, system, workload }) =>
    orElse([Error], false, () => {
      const isStated = !kept?.settings || hasFieldsOf(kept.settings, study.settingsAt?.(point) ?? {});
      // The workload at a `load` would need a search for the capacity.
      return (
        isStated &&
        hasFieldsOf(system, study.systemAt(point)) &&
        (!!workload.load || hasFieldsOf(workload, study.workloadAt(point)))
      );
    }),
  );

/** Whether a model still predicts what the rows say. One that was loaded from a file does not. */
export function predictsAsBefore(spec: CompareSpec, rows: readonly StudyRow[]): boolean {
  const outcomeOf = (one?: Prediction): string => JSON.stringify([one?.outputs, one?.unstable]);
  // Without explicit inputs, a model reads only the system. It may be slow.
  const probes = probesOf(rows.filter((row) => predictionIn(row, spec))).slice(
    0,
    spec.inputs ? undefined : 1,
  );
  return probes.every(
    (row) =>
      outcomeOf(orElse([Error], undefined, () => predict(spec, row))) === outcomeOf(predictionIn(row, spec)),
  );
}
