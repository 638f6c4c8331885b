/** Reads the options of `StudyResult.table` and chooses between the full table and the layout for print. */

import { checkNames, UsageError } from "../../core/errors.ts";
import { type MeasureReference, type MetricName, referenceText } from "../../measure/metrics/metrics.ts";
import { type PointSelector, readSelector } from "../../measure/planning/point-selector.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { asRun } from "../../results/as-run.ts";
import { withLoadModels } from "../../results/load-models.ts";
import type { ResultData } from "../../results/result-data.ts";
import { withShownModels } from "../../results/shown-models.ts";
import { readRecoveryMetric } from "../../simulation/recovery-metric-names.ts";
import { countValues, isNumeric, varyingIn } from "../plots/source.ts";
import { resultTable, shownMeasures } from "./estimate-tables.ts";
import { type PrintOptions, printTable } from "./print-table.ts";
import { type Line, linesOf } from "./table-lines.ts";
import { TextTable } from "./text-table.ts";

/** Options of `StudyResult.table`. */
export interface TableOptions<P = PointShape> extends PrintOptions {
  /** The metrics to show. Defaults to the main metrics and the measured ones. */
  readonly measures?: readonly MetricName[];
  /** The points to show, such as `{ nodes: 5 }` or `(p) => p.rate < 1000`. Defaults to all points. */
  readonly where?: PointSelector<P>;
  /** Maximum number of points to show. */
  readonly first?: number;
  /** Whether to show all notes and settings below the table. By default, text omits routine ones, and HTML folds them. */
  readonly verbose?: boolean;
}

const PRINT_OPTIONS = ["columns", "across", "headings", "intervals"] as const;

/** A table makes its layouts on demand, after the call of the result's method has ended. */
const printedTable: typeof printTable = (result, ...others) =>
  asRun([result], () => printTable(result, ...others));

/** Builds the main table of a study's result. */
export function studyTable(given: ResultData, options: TableOptions): TextTable {
  const result = withShownModels(withLoadModels(given, [options.measures ?? []].flat()));
  checkNames("study: table", "option", Object.getOwnPropertyNames(options), [
    "measures",
    "first",
    "where",
    "verbose",
    ...PRINT_OPTIONS,
  ]);
  const { measures, first, where = () => true } = options;
  const keeps = readSelector("study: table: where", where, (name) => result.study.unitOf(name));
  const lines = linesOf(result)
    .filter(({ point }) => keeps(point))
    .slice(0, first);
  if (result.rows.length === 0 || first === 0)
    throw new UsageError("study: table needs at least 1 finished point, got 0");
  if (lines.length === 0)
    throw new UsageError(`study: table: where must match at least 1 point, got 0 of ${result.rows.length}`);
  const references = shownMeasures(result, measures);
  const forPrint = (): TextTable => printedTable(result, lines, references, options, "titles");
  const fitted = (table: TextTable, whole?: TextTable): TextTable =>
    options.columns !== undefined || options.across !== undefined
      ? table
      : TextTable.withLatexLayouts(table, () => latexLayouts(result, lines, references, options, whole));
  if (PRINT_OPTIONS.some((name) => options[name] !== undefined)) {
    const whole = forPrint();
    return fitted(whole, whole);
  }
  const formulas = result.study.compared.flatMap(({ model: { text, latex } }) =>
    text && latex ? { text, latex: latex() } : [],
  );
  const sources = (result.facts.notes ?? []).flatMap(({ code, text }) => (code === "latex" ? text : []));
  const table = resultTable(result, lines, references, forPrint, options);
  return fitted(TextTable.withFormulas(table, formulas, sources));
}

/** Most values of a parameter that become columns. */
const MAX_ACROSS = 5;
/** Most lines for which narrower layouts are tried. A longer table suits no paper, and each layout takes much memory. */
const MAX_FITTED_LINES = 5000;

/**
 * Yields the layouts for LaTeX. Two swept settings are pivoted, and the note then sums up the model. Otherwise, a table
 * that is too wide loses the metrics that nobody asked for, and then the predictions, which follow from the errors.
 *
 * @param whole the layout with all metrics, if it exists. A second copy takes much memory in a large sweep.
 */
function* latexLayouts(
  result: ResultData,
  lines: readonly Line[],
  references: readonly MeasureReference[],
  options: TableOptions,
  whole: TextTable | undefined,
): Generator<TextTable> {
  const laid = (shown: readonly MeasureReference[], more: PrintOptions = {}): TextTable =>
    printedTable(result, lines, shown, { ...options, ...more }, "titles");
  if (lines.length > MAX_FITTED_LINES) {
    yield whole ?? laid(references);
    return;
  }
  const isAsked = (one: MeasureReference, i: number): boolean =>
    i === 0 ||
    options.measures !== undefined ||
    readRecoveryMetric(one.measure) !== undefined ||
    [
      ...(result.facts.settings.measures ?? []).map(referenceText),
      ...result.measurements.map(({ metric }) => metric),
    ].includes(referenceText(one));
  const asked = result.facts.settings.by === undefined ? references.filter(isAsked) : references;
  const varying = varyingIn(lines).sort(
    (a, b) =>
      Number(isNumeric(lines, a)) - Number(isNumeric(lines, b)) ||
      countValues(lines, a) - countValues(lines, b),
  );
  const isGrid =
    varying.length === 2 &&
    2 * lines.length > countValues(lines, varying[0]) * countValues(lines, varying[1]);
  const hasOwnModels =
    result.measurements.length > 0 || result.study.compared.some(({ protocols }) => !protocols);
  for (const across of isGrid ? varying.filter((name) => countValues(lines, name) <= MAX_ACROSS) : [])
    yield laid(asked, hasOwnModels ? { across } : { across, columns: ["simulated"] });
  yield whole ?? laid(references);
  if (asked.length < references.length) yield laid(asked);
  if (result.measurements.length === 0) yield laid(asked, { columns: ["error"] });
  // A computed column matters more than the models, and than the metrics behind it.
  const computed = asked.filter(({ measure }) => result.facts.columns?.[measure]);
  if (computed.length > 0) yield laid(asked, { columns: ["simulated"] });
  yield laid(computed.length > 0 && options.measures === undefined ? computed : asked);
}
