/** Presents the values of a label of processes as points of a sweep. */
import { checkNames, UsageError } from "../../core/errors.ts";
import type { MeasureReference } from "../../measure/metrics/metrics.ts";
import { type PointShape, pointKey } from "../../measure/planning/points.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import type { LabelValue } from "../../simulation/processes/model.ts";
import { shownQuantities } from "../../simulation/processes/model.ts";

/** Lists the labels that split any quantity of a result. */
export const labelsOf = ({ rows }: Pick<ResultData, "rows">): string[] => [
  ...new Set(
    rows.flatMap(({ quantities = {} }) => Object.values(quantities).flatMap(({ part }) => part?.label ?? [])),
  ),
];

const inOrder = (a: LabelValue, b: LabelValue): number =>
  typeof a === "number" && typeof b === "number" ? a - b : String(a) < String(b) ? -1 : 1;

/** Returns a row for each value of the label, with only the quantities that it splits. */
function splitRow(row: StudyRow, label: string): StudyRow[] {
  const parts = Object.entries(row.quantities ?? {}).flatMap(([name, { part, ...info }]) =>
    part?.label === label ? { name, info, ...part } : [],
  );
  const { runRanges: _, ...shared } = row;
  const empty = Object.fromEntries(parts.map(({ of }) => [of, null]));
  const quantities = Object.fromEntries(parts.map(({ of, info }) => [of, info]));
  return [...new Set(parts.map(({ value }) => value))].sort(inOrder).map((value) => {
    const point: PointShape = { ...row.point, [label]: value };
    const names = parts.filter((part) => part.value === value).map(({ of, name }) => [of, name]);
    const own = names.map(([of, name]) => [of, row.measures[name]]);
    const measures = { commitLatency: null, clientLatency: null, ...empty, ...Object.fromEntries(own) };
    // A class of jobs can be steady although the system as a whole is overloaded.
    const isSpared =
      row.state === "unstable" &&
      own.every(([, estimate]) => estimate) &&
      parts.some(({ info }) => info.kind === "sample");
    const warnings = row.warnings.filter(({ kind }) => !["overload", "losses"].includes(kind));
    return {
      ...shared,
      ...(isSpared && { state: "steady", reason: null, warnings, precisionReached: true, unanswered: 0 }),
      point,
      partOf: { point: row.point, metrics: Object.fromEntries(names) },
      key: pointKey(point),
      measures,
      quantities,
      transient: null,
      predictions: [],
      comparisons: [],
    };
  });
}

/** Returns the rows and the main metrics of `StudyResult.by`. */
export function splitByLabel(
  result: ResultData,
  label: string,
): { rows: StudyRow[]; measures: MeasureReference[] } {
  const labels = labelsOf(result);
  if (labels.length === 0)
    throw new UsageError(
      'study: by needs processes that label a quantity, as in sim.record("wait", time, { client: 3 })',
    );
  checkNames("study: by", "label", [label], labels);
  if (label in result.rows[0].point)
    throw new UsageError(`study: by: ${label} is both a label and a swept setting; rename one`);
  const rows = result.rows.flatMap((row) => splitRow(row, label));
  const quantities = Object.assign({}, ...rows.map((row) => row.quantities));
  const kept = result.facts.measures.filter(({ measure }) => measure in quantities);
  const [measure = Object.keys(quantities)[0]] = shownQuantities(quantities);
  return { rows, measures: kept.length > 0 ? kept : [{ measure, statistic: "mean" }] };
}
