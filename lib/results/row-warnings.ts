/** Collects the warnings of a result's rows and labels them with their points. */
import { formatStated } from "../core/units.ts";
import type { Warning } from "../core/warning.ts";
import { isRequestLoss } from "../measure/diagnosis/caveats.ts";
import { concerns, shownStatistics, warningsAbout } from "../measure/diagnosis/relevance.ts";
import { mergeWarnings } from "../measure/diagnosis/warning-text.ts";
import { sharesText } from "../measure/estimation/requests.ts";
import type { MeasureReference } from "../measure/metrics/metrics.ts";
import type { PointShape, PointValue } from "../measure/planning/points.ts";
import type { ResultData } from "./result-data.ts";
import type { StudyRow } from "./row.ts";

/** Formats a parameter's value for legends and labels. */
export function valueText(result: Pick<ResultData, "study">, name: string, value: PointValue): string {
  if (typeof value !== "number") return String(value);
  const dimension = result.study.unitOf(name);
  return dimension === "one" ? `${value}` : formatStated(value, dimension);
}

export function pointText(
  result: Pick<ResultData, "study">,
  point: PointShape,
  leave: readonly string[] = [],
): string {
  return Object.entries(point)
    .filter(([name]) => !leave.includes(name))
    .map(([name, value]) => `${name} ${valueText(result, name, value)}`)
    .join(", ");
}

/** Returns the merged warnings of the given rows, which default to all rows. */
export function warningsOf(result: ResultData, rows: readonly StudyRow[] = result.rows): Warning[] {
  const labeled = rows.map(({ point, warnings = [] }) => ({
    label: warnings.length === 0 ? "" : pointText(result, point),
    point,
    warnings,
  }));
  return mergeWarnings(labeled);
}

/** Returns rows with only the warnings that belong beside some metrics. Without metrics, they keep all. */
export function rowsBeside(
  rows: readonly StudyRow[],
  metrics?: readonly MeasureReference[],
): readonly StudyRow[] {
  if (metrics === undefined) return rows;
  const shown = shownStatistics(metrics, rows);
  return rows.map((row) => {
    if (!row.warnings?.length) return row;
    const worded = (one: Warning): Warning =>
      isRequestLoss(one) && !concerns(one, shown)
        ? { ...one, message: sharesText(row, " of the requests") }
        : one;
    return { ...row, warnings: warningsAbout(row.warnings, shown).map(worded) };
  });
}
