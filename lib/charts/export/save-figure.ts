/** Saves one chart to a file, at the size and font size of its target page. */

import { readFileSync } from "node:fs";
import { basename, extname } from "node:path";
import { checkNames, DataError, DomainError, show, UsageError, unknownName } from "../../core/errors.ts";
import { listed } from "../../core/words.ts";
import { isTaken } from "../../files/copy.ts";
import { FileSaver, recordOf } from "../../files/output-folder.ts";
import { asOutput, attempt, checksum } from "../../files/written-files.ts";
import { captionFiles } from "../caption.ts";
import { type Drawing, isAsBuilt, REDRAW } from "../drawing.ts";
import type { Figure } from "../figure.ts";
import { type FigureText, MIN_WIDTH, TEXT_KEYS, withLayoutOptions } from "../figure-text.ts";
import { mergeLayout } from "../layout-changes.ts";
import { DEFAULT_WIDTH, type FigureWidth, pixelsOf } from "../page-width.ts";
import { staticSvg } from "../svg/svg.ts";
import { type ExportJob, FIGURE_FORMATS, type FigureFormat, renderFigures } from "./export.ts";
import { figureTitle, standaloneHtml } from "./html.ts";

/**
 * Options for `Chart.save`. Omitted text options keep the chart's values. HTML output resizes with the
 * browser window, so it ignores the size and font size.
 */
export interface SaveOptions extends Omit<FigureText, "height"> {
  /** A number of pixels or a length such as `"60 mm"`. Defaults to the height that the plot needs. */
  readonly height?: FigureWidth;
  /** Printed font size, in points. Defaults to 8 if `width` is a string, and to 9 otherwise. */
  readonly fontSize?: number;
  /** PNG resolution, in dots per inch. Defaults to 300. */
  readonly dpi?: number;
}

/** The font size that builders use, in points (12 pixels). */
const BASE_POINTS = 9;
const PRINTED_POINTS = 8;
/** CSS pixels per inch. */
const INCH = 96;
/** The formats that get caption files. Images of one name share them. */
const IMAGE_FORMATS: readonly FigureFormat[] = FIGURE_FORMATS.filter(
  (one) => one !== "html" && one !== "json",
);

const USUAL_SIZES: readonly SaveOptions[] = [{}, { width: "column" }, { width: "two columns" }];

/** A figure whose caption is saved. */
interface Captioned {
  readonly figure: Figure;
  /** Draws the same chart at the usual sizes. A narrow figure moves some of its text into the caption. */
  readonly resized?: () => readonly Figure[];
}

/** Redraws a figure at the requested size and writes it to a file, with its caption beside it. */
export async function saveFigure(
  draw: (changes: FigureText) => Figure,
  file: string,
  options: SaveOptions,
): Promise<string> {
  const where = "figure.save";
  const { path, format } = parseFileName(where, file);
  checkNames(where, "option", Object.getOwnPropertyNames(options), [...TEXT_KEYS, "fontSize", "dpi"]);
  const { dpi = 300, ...sized } = withLayoutOptions(options as FigureText) as SaveOptions;
  const { width: _, height: __, ...unsized } = sized;
  const { figure, image } = layOut(where, draw, format === "html" ? unsized : sized);
  checkDpi(where, dpi);
  const resized = (): Figure[] =>
    USUAL_SIZES.flatMap((size) => attempt(() => layOut(where, draw, { ...unsized, ...size }).figure) ?? []);
  return exportOne({ figure: image, path, formats: [format], scale: dpi / INCH }, file, { figure, resized });
}

/** A figure that is laid out for a page, and the image to export. */
export interface PrintedFigure {
  readonly figure: Figure;
  readonly image: Figure | Drawing;
}

/** Lays a chart out as `save` does. Any other figure, and a chart with edits, keeps its size. */
export function printed(where: string, figure: Figure, options: SaveOptions): PrintedFigure {
  const draw = (figure as { [REDRAW]?: (changes: FigureText) => Figure })[REDRAW];
  return draw !== undefined && isAsBuilt(figure) ? layOut(where, draw, options) : { figure, image: figure };
}

/**
 * Draws a figure for the requested size.
 *
 * To change the font size, it lays the figure out on a smaller or larger canvas and scales the result, so
 * lines, symbols, and gaps scale too.
 */
function layOut(where: string, draw: (changes: FigureText) => Figure, options: SaveOptions): PrintedFigure {
  const { fontSize, width, height, ...textOptions } = options;
  const points = fontSize ?? (typeof width === "string" ? PRINTED_POINTS : BASE_POINTS);
  if (!(points >= 4 && points <= 36))
    throw new DomainError(`${where}: fontSize must be 4 to 36 points, got ${show(fontSize)}`);
  const scale = points / BASE_POINTS;
  const pixels = width === undefined ? undefined : pixelsOf(where, width);
  const drawAt = (factor: number, more: FigureText = {}): Figure =>
    draw({
      ...textOptions,
      ...more,
      ...(width === undefined ? {} : { width: canvasLength(where, width, factor) }),
      ...(height === undefined ? {} : { height: canvasLength(where, height, factor, 160) }),
    });
  const figure = drawAt(scale);
  if (isAsBuilt(figure)) return { figure, image: drawingOf(figure, pixels, scale) };
  // Plotly's output is not scaled afterward, so the canvas must have the final size.
  const layout = mergeLayout({ font: { size: (points * INCH) / 72 } }, textOptions.layout ?? {});
  const unscaled = drawAt(1, fontSize === undefined ? {} : { layout });
  return { figure: unscaled, image: unscaled };
}

/**
 * Saves a figure whose JSON was edited after it was built. Redrawing would lose the edits, so Plotly renders
 * the JSON as is, and text options are rejected.
 */
export async function saveEdited(figure: Figure, file: string, options: SaveOptions): Promise<string> {
  const where = "figure.save";
  const { path, format } = parseFileName(where, file);
  const { width, height, dpi = 300, ...textOptions } = options;
  const [unsupported] = Object.keys(textOptions);
  if (unsupported !== undefined)
    throw new UsageError(
      `${where}: ${unsupported} has no effect on a figure whose data or layout was edited; edit the layout directly, or pass the option when creating the plot`,
    );
  const size = {
    ...(width === undefined ? {} : { width: pixelsOf(where, width) }),
    ...(height === undefined ? {} : { height: pixelsOf(where, height) }),
  };
  return exportOne({ figure, path, formats: [format], scale: dpi / INCH, ...size }, file, { figure });
}

/** Saves a drawing at its own size and returns the file's path. */
export async function saveDrawing(drawing: Drawing, file: string, dpi = 300): Promise<string> {
  const where = "figure.save";
  const { path, format } = parseFileName(where, file);
  checkDpi(where, dpi);
  return exportOne({ figure: drawing, path, formats: [format], scale: dpi / INCH }, file);
}

function checkDpi(where: string, dpi: number): void {
  if (!(dpi >= 48 && dpi <= 768)) throw new DomainError(`${where}: dpi must be 48 to 768, got ${show(dpi)}`);
}

/**
 * Exports one file and returns its path. An image gets the caption of `captioned` beside it. Reports a skipped
 * file or an I/O error as a DataError.
 */
async function exportOne(job: ExportJob, file: string, captioned?: Captioned): Promise<string> {
  const saver = new FileSaver({ values: valuesIn(captioned?.figure ?? job.figure) });
  try {
    const { skipped, hint } = await renderFigures([job], (path, content) => void saver.write(path, content), {
      warn: () => {},
    });
    if (skipped.length > 0) throw new DataError(String(hint));
    if (hint !== undefined) console.warn(hint);
    const stale = staleFiles(job, captioned);
    if (captioned !== undefined && IMAGE_FORMATS.includes(job.formats[0]))
      for (const [name, text] of captionFiles(job.path, captioned.figure)) saver.write(name, text);
    if (stale.length > 0)
      console.error(
        `Note: ${listed(stale)} may be out of date, with other values or another caption than ${basename(file)}`,
      );
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (typeof code !== "string") throw error;
    throw new DataError(`${file}: cannot be written (${message})`);
  } finally {
    saver.report();
  }
  return `${job.path}.${job.formats[0]}`;
}

const PLOTTED_FIELDS = ["x", "y", "z"] as const;

/** Returns a checksum of the values that a figure shows. All of a drawing counts. */
const valuesIn = (shown: Figure | Drawing): string =>
  checksum([
    "svg" in shown
      ? shown.svg()
      : JSON.stringify(shown.data.map((trace) => PLOTTED_FIELDS.map((field) => Reflect.get(trace, field)))),
  ]);

/**
 * Returns the files of the same name in other formats that may show other values, or whose caption is about to be
 * replaced. An image without a record of its values may show any.
 */
function staleFiles({ figure, path, formats: [format] }: ExportJob, captioned?: Captioned): string[] {
  const others = FIGURE_FORMATS.filter((other) => other !== format && isTaken(`${path}.${other}`));
  if (others.length === 0) return [];
  const sizes = captioned === undefined ? [] : [captioned.figure, ...(captioned.resized?.() ?? [])];
  const current = (captioned === undefined ? [figure] : sizes).map(valuesIn);
  const isSaved = (one: Figure): boolean =>
    captionFiles(path, one).every(
      ([file, text]) => (attempt(() => readFileSync(asOutput(file), "utf8")) ?? text) === text,
    );
  const replacesCaption = sizes.length > 0 && IMAGE_FORMATS.includes(format) && !sizes.some(isSaved);
  const isStale = (other: FigureFormat): boolean => {
    const values = recordOf(`${path}.${other}`)?.values;
    const isImage = IMAGE_FORMATS.includes(other);
    return values === undefined ? isImage : !current.includes(values) || (isImage && replacesCaption);
  };
  return others.filter(isStale).map((other) => `${path}.${other}`);
}

/** Splits a file name into its path without the extension and its format. */
function parseFileName(
  where: string,
  file: unknown,
): { readonly path: string; readonly format: FigureFormat } {
  if (typeof file !== "string" || file === "")
    throw new UsageError(`${where}: file must be a name such as "latency.pdf", got ${show(file)}`);
  const extension = extname(file).slice(1).toLowerCase();
  const format = FIGURE_FORMATS.find((known) => known === extension);
  if (format === undefined) throw unknownName(where, "file extension", extension, FIGURE_FORMATS);
  return { path: file.slice(0, -extname(file).length), format };
}

/** Returns the canvas length, in pixels, that becomes `length` after scaling. */
function canvasLength(where: string, length: FigureWidth, scale: number, least = MIN_WIDTH): number {
  const pixels = Math.round(pixelsOf(where, length) / scale);
  if (pixels >= least) return pixels;
  throw new DomainError(
    `${where}: ${show(length)} is too small for a font size of ${Math.round(scale * BASE_POINTS)} points`,
  );
}

/** Wraps a figure as a drawing that uses `staticSvg`, scaled to the requested size. */
function drawingOf(figure: Figure, width: number | undefined, scale: number): Drawing {
  const own = { width: figure.layout.width ?? DEFAULT_WIDTH, height: figure.layout.height ?? 500 };
  const factor = width === undefined ? scale : width / own.width;
  const [across, down] = [own.width, own.height].map((length) => Math.round(length * factor));
  const svg = (): string =>
    staticSvg(figure).replace(/ width="[\d.]+" height="[\d.]+"/, ` width="${across}" height="${down}"`);
  const page = (): string => standaloneHtml([figure]);
  return {
    title: figureTitle(figure),
    svg,
    html: page,
    fragment: page,
    bundle: () => ({}),
    data: () => figure,
  };
}
