/** Reads the options of `StudyResult.table` and chooses between the full table and the layout for print. */

import { refuseUnknown, UsageError } from "../../core/errors.ts";
import type { MetricName } from "../metrics/metrics.ts";
import { type PointSelector, readSelector } from "../planning/point-selector.ts";
import type { PointShape } from "../planning/points.ts";
import type { ResultData } from "../results/result-data.ts";
import { resultTable, shownMeasures } from "./estimate-tables.ts";
import { type PrintOptions, printTable } from "./print-table.ts";
import { linesOf } from "./table-lines.ts";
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

/** Builds the main table of a study's result. */
export function studyTable(result: ResultData, options: TableOptions): TextTable {
  refuseUnknown("study: table", "option", Object.getOwnPropertyNames(options), [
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
  const forPrint = (names: "titles" | "ids"): TextTable =>
    printTable(result, lines, references, options, names);
  if (PRINT_OPTIONS.some((name) => options[name] !== undefined)) return forPrint("titles");
  const formulas = result.study.compared.flatMap(({ model: { text, latex } }) =>
    text && latex ? { text, latex: latex() } : [],
  );
  const sources = (result.facts.notes ?? []).flatMap(({ code, text }) => (code === "latex" ? text : []));
  return TextTable.withFormulas(
    resultTable(result, lines, references, forPrint, options.verbose),
    formulas,
    sources,
  );
}
