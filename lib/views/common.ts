/** The interface that every result implements, and its shared implementation. */

import type { AxisInput } from "../charts/axis.ts";
import type { Chart } from "../charts/chart.ts";
import { inspect, RICH_DISPLAY } from "../charts/display-symbols.ts";
import { dotsFigure } from "../charts/figures/dots.ts";
import { checkNames, DomainError } from "../core/errors.ts";
import { fittedNotes } from "../core/spec/calibration.ts";
import { measuredNotes, networkNotes } from "../core/spec/file-notes.ts";
import type { Warning } from "../core/warning.ts";
import { freeResources } from "../measure/diagnosis/free-resources.ts";
import { scheduleNotes } from "../measure/diagnosis/schedule-notes.ts";
import { resultOriginOf, sourceOf } from "../results/origin.ts";
import type { ExportedFiles } from "./export/result-export.ts";
import { exportRows, type RowExportOptions } from "./export/row-export.ts";
import { type FigureWords, WORD_KEYS, warned } from "./plots/figure-text.ts";
import type { TextTable } from "./tables/text-table.ts";

/**
 * The members that every result has, whether it comes from a sweep, a sizing search, a day simulation, or a
 * specialized runner.
 */
export interface Result<Row extends object = object> {
  /** The data, in SI units. */
  readonly rows: readonly Row[];
  /** Warnings about the validity or interpretation of the results. */
  readonly warnings: readonly Warning[];
  /** Sentences that state the assumptions behind the results, such as CPU time being free. */
  readonly assumptions: readonly string[];
  /** Returns a table of the main metrics with their confidence intervals. */
  table(): TextTable;
  /** Returns a chart of the main metric. */
  plot(): Chart;
  /** Returns the result as plain data, including its warnings. */
  toJSON(): object;
  /** Writes the rows, the table, the chart, and the provenance into a folder. */
  export(folder: string): Promise<ExportedFiles>;
  /**
   * Returns the shell command that reproduces the result.
   *
   * @throws UsageError unless the result comes from a `scenario`
   */
  toCommand(): string;
  /**
   * Returns a TypeScript program that reproduces the result.
   *
   * @throws UsageError unless the result comes from a `scenario`
   */
  toScript(): string;
}

/** Returns a list with a result's closed forms as its one item, or an empty list if it has none. */
function closedFormsIn(result: object): object[] {
  const forms: readonly object[] = Reflect.get(result, "closedForms") ?? [];
  return forms.length > 0 ? [forms] : [];
}

/** Implements the members of `Result` that depend only on the result's origin. */
export abstract class BaseResult {
  abstract table(): TextTable;
  abstract plot(): Chart;

  /** Sentences about costs that the systems leave out, such as CPU time, and about how files were read. */
  get assumptions(): readonly string[] {
    const { added = [], cases } = resultOriginOf(this);
    return [
      ...added,
      ...fittedNotes(cases),
      ...freeResources(cases),
      ...scheduleNotes(cases),
      ...networkNotes(cases).map((note) => `Network file: ${note}`),
      ...measuredNotes(cases),
    ];
  }

  export(folder: string, options: RowExportOptions = {}): Promise<ExportedFiles> {
    return exportRows(folder, this as unknown as Result, options);
  }

  toCommand(): string {
    return sourceOf(this).command();
  }

  toScript(): string {
    return sourceOf(this).script();
  }

  toJSON(): object {
    return { ...this, assumptions: this.assumptions };
  }

  toString(): string {
    return [this.table(), ...closedFormsIn(this)].join("\n\n");
  }

  [inspect.custom](): string {
    return BaseResult.prototype.toString.call(this);
  }

  [RICH_DISPLAY](): Readonly<Record<string, unknown>> {
    const table = this.table();
    const [forms] = closedFormsIn(this);
    if (forms === undefined) return { "text/html": table.html(), "text/plain": String(table) };
    // Of all formats, only Markdown has its math typeset by every viewer.
    return {
      "text/markdown": `${table.html()}\n\n${Reflect.get(forms, RICH_DISPLAY)()["text/markdown"]}`,
      "text/plain": `${table}\n\n${forms}`,
    };
  }
}

/**
 * Adds the members of `Result` to a copy of plain data. The added members are not enumerable, so spreading or
 * comparing the result involves only the data.
 */
export function asResult<Data extends object, Row extends object>(
  data: Data,
  own: Pick<Result<Row>, "rows" | "warnings" | "table" | "plot">,
): Data & Result<Row> {
  const toJSON = (): object => ({ ...result, warnings: own.warnings, assumptions: result.assumptions });
  const { constructor: _, ...shared } = Object.getOwnPropertyDescriptors(BaseResult.prototype);
  const result = Object.defineProperties({ ...data }, shared) as Data & Result<Row>;
  const members = { toJSON, ...own };
  for (const key of Reflect.ownKeys(members))
    if (!Object.hasOwn(data, key)) Object.defineProperty(result, key, { value: Reflect.get(members, key) });
  return result;
}

/** Estimates of one metric for several named items, such as designs. */
export interface NamedEstimates {
  readonly title: string;
  /** The kind of item, such as "design". */
  readonly name: string;
  readonly metric: AxisInput;
  /** An item without an estimate gets an empty row in the chart. */
  readonly entries: readonly (readonly [name: string, estimate: Estimate | null | undefined])[];
  /** A model's predictions. Each `x` is an index into `entries`. */
  readonly model?: readonly { readonly x: number; readonly y: number }[];
  readonly warnings: readonly Warning[];
}

type Estimate = Readonly<Record<"mean" | "low" | "high", number>> & { readonly level?: number };

/**
 * Plots estimates as dots with confidence intervals.
 *
 * @throws DomainError if no item has an estimate
 */
export function plotEstimates(input: NamedEstimates, words: FigureWords = {}): Chart {
  const { title, name, metric, entries, model = [], warnings } = input;
  checkNames("plot", "option", Object.getOwnPropertyNames(words), WORD_KEYS);
  const simulated = entries.flatMap(([, one], x) =>
    one ? [{ x, y: one.mean, low: one.low, high: one.high }] : [],
  );
  if (simulated.length === 0)
    throw new DomainError(
      `plot: there is no estimate of the ${metric.name} to plot; see table() for the reason`,
    );
  const level = entries.find(([, one]) => one)?.[1]?.level ?? 0.95;
  return dotsFigure({
    title,
    ...words,
    ...warned(warnings),
    name,
    bars: metric.scale !== "log" && "horizontal",
    names: entries.map(([label]) => label),
    x: metric,
    series: [{ simulated, ...(model.length > 0 && { model }) }],
    level: Number((100 * level).toPrecision(6)),
  });
}
