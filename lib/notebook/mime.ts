/** Converts values to Jupyter MIME bundles for rich notebook output. */

import { withFootnote } from "../charts/caption.ts";
import { NARROW_MIME, PLOTLY_MIME, RICH_DISPLAY } from "../charts/display-symbols.ts";
import { isAsBuilt, REDRAW } from "../charts/drawing.ts";
import { figureBundle as chartBundle } from "../charts/export/mime.ts";
import type { Figure } from "../charts/figure.ts";
import { laidOut } from "../charts/figures/plain-plotly.ts";
import { isNarrow, NARROW_WIDTH } from "../charts/narrow.ts";
import { staticSvg } from "../charts/svg/svg.ts";
import { orElse, REJECTIONS } from "../core/errors.ts";
import { escapeHtml } from "../core/html-text.ts";
import { isRows, type Row } from "../views/rows/columns.ts";
import { pageTable, rowTable } from "../views/rows/row-table.ts";
import { derivativeBundle, isModel, modelBundle } from "./model-text.ts";

/** One output in several formats, keyed by MIME type. A viewer shows the richest format that it supports. */
export type MimeBundle = Readonly<Record<string, unknown>>;

export { PLOTLY_MIME };

/** The MIME type that marks an output as the progress line of a study. */
export const PROGRESS_MIME = "application/vnd.protolab.progress+json";

/** A chart as plain Plotly JSON. */
export interface PlotlyFigure {
  readonly data: readonly object[];
  readonly layout?: object;
  readonly config?: object;
}

/** A value that provides its own rich notebook output. */
export interface RichValue {
  [RICH_DISPLAY](): MimeBundle | Promise<MimeBundle>;
}

/**
 * Returns true if `value` looks like a Plotly figure: a layout and a list of traces, each with a type or
 * coordinates.
 */
export function isPlotlyFigure(value: unknown): value is PlotlyFigure {
  if (value === null || typeof value !== "object") return false;
  const { data, layout } = value as { data?: unknown; layout?: unknown };
  if (!Array.isArray(data) || layout === null || typeof layout !== "object") return false;
  return data.every(
    (trace) =>
      trace !== null && typeof trace === "object" && ["type", "x", "y", "z"].some((key) => key in trace),
  );
}

/** Returns the bundle of a mathjs value, or undefined. Each has a `type`, such as `Unit`, and a flag `isUnit`. */
function mathjsBundle(value: { readonly type?: unknown; toTex?(): string }): MimeBundle | undefined {
  const isMathjs = typeof value.type === "string" && Reflect.get(value, `is${value.type}`) === true;
  if (!isMathjs || [undefined, Object.prototype.toString].includes(value.toString)) return undefined;
  return { "text/plain": String(value), ...(value.toTex && { "text/latex": `$$${value.toTex()}$$` }) };
}

/**
 * Returns the MIME bundle of a cell's value: a `RichValue`, a model, a Plotly figure, a list of rows, a mathjs value, or a
 * promise. An empty bundle displays nothing. Returns `undefined` for any other value.
 */
export function asMimeBundle(value: unknown): MimeBundle | Promise<MimeBundle> | undefined {
  if (isModel(value)) return modelBundle(value);
  if (value === null || typeof value !== "object") return undefined;
  const rich = value as Partial<RichValue>;
  if (typeof rich[RICH_DISPLAY] === "function") return rich[RICH_DISPLAY]();
  if (value instanceof Promise) return { "text/plain": "Promise: put await before it to get its value" };
  if (isPlotlyFigure(value)) return withNarrowLayout(value, figureBundle(value));
  return rowsBundle(value) ?? derivativeBundle(value) ?? mathjsBundle(value);
}

/** Displays a list of flat objects as a table, and groups of such lists as one table each. */
function rowsBundle(value: object): MimeBundle | undefined {
  const isGrouped = value instanceof Map || Object.prototype.toString.call(value) === "[object Object]";
  const groups: [unknown, unknown][] = isGrouped
    ? [...(value instanceof Map ? value : Object.entries(value))]
    : [["", value]];
  if (groups.length === 0 || !groups.every(([, rows]) => isRows(rows))) return undefined;
  const lists = groups.map(([key, rows]) => [isGrouped ? String(key) : "", rows as Row[]] as const);
  return {
    "text/html": lists
      .map(([key, rows]) => `${key && `<p><b>${escapeHtml(key)}</b></p>\n`}${pageTable(rows).html()}`)
      .join("\n"),
    "text/plain": lists.map(([key, rows]) => `${key && `${key}:\n`}${rowTable(rows)}`).join("\n\n"),
  };
}

/** Makes `console.table` print a list of rows as a cell displays it, instead of with every field and digit. */
export function shortenConsoleTables(): void {
  const { table } = console;
  console.table = (rows: unknown, columns?: readonly string[]): void =>
    columns === undefined && isRows(rows)
      ? console.log(String(rowTable(rows)))
      : table(rows, columns && [...columns]);
}

/** Returns a figure's plain-text fallback: its title and trace names. */
function figureText({ data, layout }: PlotlyFigure): string {
  const title = (layout as { title?: string | { text?: string } } | undefined)?.title;
  const name = (typeof title === "string" ? title : title?.text) ?? "untitled";
  const traces = data.map((trace) => (trace as { name?: string }).name).filter((text) => text !== undefined);
  return `Figure: ${name}${traces.length > 0 ? ` (${traces.join(", ")})` : ""}`;
}

/**
 * Returns true if the layout has the fields that the static renderer needs. Plotly itself does not require
 * them.
 */
export function isBuilderFigure({ layout }: PlotlyFigure): boolean {
  const { width, height, margin, annotations, shapes } = (layout ?? {}) as Record<string, unknown>;
  const sides = (margin ?? {}) as Record<string, unknown>;
  const numbers = [width, height, sides["l"], sides["r"], sides["t"], sides["b"]];
  return numbers.every(Number.isFinite) && Array.isArray(annotations) && Array.isArray(shapes);
}

/** Returns the result of drawing a figure, or undefined if the static renderer cannot draw it. */
function ifDrawable<Result>(draw: () => Result): Result | undefined {
  return orElse(REJECTIONS, undefined, draw);
}

/** Lays out plain Plotly bars or lines for the static renderer. Returns undefined for any other figure. */
const plainFigure = ({ data, layout }: PlotlyFigure, size = {}): Figure | undefined =>
  ifDrawable(() => laidOut(data, layout, size));

/** Returns a bundle with a static image, or undefined if the static renderer cannot draw the figure. */
function staticBundle(figure: PlotlyFigure): MimeBundle | undefined {
  if (isBuilderFigure(figure)) return ifDrawable(() => chartBundle(figure as Figure));
  const simple = plainFigure(figure);
  return simple && ifDrawable(() => ({ ...chartBundle(simple), "text/plain": figureText(figure) }));
}

/** Returns a figure's MIME bundle, including a static image for viewers without Plotly, such as GitHub. */
export function figureBundle(
  figure: PlotlyFigure,
  pictures: { svg?: string; html?: string } = {},
): MimeBundle {
  const { data, layout = {}, config } = isBuilderFigure(figure) ? withFootnote(figure as Figure) : figure;
  return {
    "text/plain": figureText(figure),
    ...staticBundle(figure),
    [PLOTLY_MIME]: config === undefined ? { data, layout } : { data, layout, config },
    ...(pictures.html === undefined ? {} : { "text/html": pictures.html }),
    ...(pictures.svg === undefined ? {} : { "image/svg+xml": pictures.svg }),
  };
}

/** Returns the function that redraws a chart, unless it is Plotly JSON that was written or edited. */
function redrawOf(chart: PlotlyFigure): ((text: { title?: string; width?: number }) => Figure) | undefined {
  return REDRAW in chart && isAsBuilt(chart as unknown as Figure) ? (chart[REDRAW] as never) : undefined;
}

/** Length of the largest SVG whose chart is drawn a second time. */
const MAX_REDRAWN = 200_000;

/** Redraws a chart for phones and thumbnails. Returns undefined if only Plotly can draw the chart. */
export function narrowSvg(chart: PlotlyFigure): string | undefined {
  const size = { width: NARROW_WIDTH };
  return ifDrawable(() => {
    const narrow = redrawOf(chart)?.(size) ?? plainFigure(chart, size);
    return narrow && staticSvg(narrow);
  });
}

/**
 * Adds the narrow layout to the bundle of a wide chart. A stored chart cannot be laid out again.
 */
export function withNarrowLayout(chart: PlotlyFigure, bundle: MimeBundle): MimeBundle {
  const wide = bundle["image/svg+xml"];
  const { width } = (chart.layout ?? {}) as { readonly width?: number };
  const svg = typeof wide === "string" && wide.length <= MAX_REDRAWN && !isNarrow(width) && narrowSvg(chart);
  return svg ? { ...bundle, [NARROW_MIME]: { svg } } : bundle;
}
