/**
 * Exports figures to files. Output is byte-for-byte reproducible.
 *
 * Images come from Protolab's own SVG and bundled fonts. `browser-images.ts` lists the exceptions.
 */

import { checkKeys, DomainError, show, unknownName } from "../../core/errors.ts";
import { listed } from "../../core/words.ts";
import { isTaken } from "../../files/copy.ts";
import { FileSaver } from "../../files/output-folder.ts";
import { type Drawing, isAsBuilt, isDrawing } from "../drawing.ts";
import type { Figure } from "../figure.ts";
import { DEFAULT_WIDTH } from "../page-width.ts";
import { staticSvg } from "../svg/svg.ts";
import { NoBrowserError } from "./browser.ts";
import { BrowserImages } from "./browser-images.ts";
import { figureTitle, standaloneHtml } from "./html.ts";
import { missingCharacters } from "./image-fonts.ts";
import { pdfOf, pngOf } from "./svg-images.ts";

/** A file format for exported figures. */
export type FigureFormat = "svg" | "png" | "pdf" | "html" | "json";

/** All export formats, in the order in which they are written. */
export const FIGURE_FORMATS: readonly FigureFormat[] = ["json", "html", "svg", "png", "pdf"];

/** A figure or drawing, and the formats to export it in. */
export interface ExportJob {
  readonly figure: Figure | Drawing;
  /** Output path without the extension. For example, `report/latency` produces `report/latency.svg`. */
  readonly path: string;
  readonly formats: readonly FigureFormat[];
  /**
   * Output width in pixels. Defaults to the figure's width. Text is not laid out again, so for a narrow
   * figure, pass the width to the builder instead. A `Drawing` cannot be resized.
   */
  readonly width?: number;
  readonly height?: number;
  /** Pixel ratio for PNG output. Defaults to 2. */
  readonly scale?: number;
}

/** Options for `exportFigures`. */
export interface ExportOptions {
  readonly signal?: AbortSignal;
  /** Receives notes on replaced files, and the warning about a missing browser or font. Defaults to `console.warn`. */
  readonly warn?: (line: string) => void;
  /** Called with each file's path once the file is complete. Use it to track progress before an abort. */
  readonly onFile?: (path: string) => void;
  /**
   * Called with a job's `path` if the job fails, after which the remaining jobs continue. Without this
   * callback, the first failure ends the export.
   */
  readonly onFailure?: (path: string, error: unknown) => void;
}

/** The files that an export wrote and skipped. */
export interface ExportResult {
  readonly files: string[];
  /** Images of hand-written Plotly JSON that were skipped without a browser. */
  readonly skipped: string[];
  /** A one-line explanation of why images were skipped or may be incomplete, with advice on how to fix it. */
  readonly hint?: string;
}

/**
 * Exports figures as SVG, PNG, PDF, HTML, or JSON files.
 *
 * Each file is written atomically. An edited or unknown file of the same name is first copied to
 * `protolab-backups`. Charts and drawings need no browser. A local Chromium renders Plotly JSON
 * that was edited or written by hand, and characters that the bundled fonts lack. Without one, such images
 * are approximated or skipped, with one warning.
 *
 * @throws DomainError if a size is out of range or two jobs write the same file
 * @throws UsageError for an unknown format
 * @throws the signal's reason if it aborts; files already written are kept
 * @example
 * typeof ((figure) => exportFigures([{ figure, path: "report/latency", formats: ["pdf"] }])); // => "function"
 */
export async function exportFigures(
  jobs: readonly ExportJob[],
  options: ExportOptions = {},
): Promise<ExportResult> {
  checkKeys("exportFigures", "option", options, ["signal", "warn", "onFile", "onFailure"]);
  const { warn = (line: string) => console.warn(line) } = options;
  const saver = new FileSaver();
  try {
    const result = await renderFigures(jobs, (file, content) => void saver.write(file, content), options);
    const stale = result.skipped.filter(isTaken);
    if (stale.length > 0) warn(`Note: not updated, and possibly stale: ${listed(stale)}`);
    return result;
  } finally {
    saver.report(warn);
  }
}

/** Renders figures as `exportFigures` does, and passes each file's contents to `write`. */
export async function renderFigures(
  jobs: readonly ExportJob[],
  write: (file: string, content: string | Uint8Array) => void | Promise<void>,
  options: ExportOptions,
): Promise<ExportResult> {
  checkJobs(jobs);
  const { signal, warn = (line: string) => console.warn(line) } = options;
  signal?.throwIfAborted();
  const files: string[] = [];
  const skipped: string[] = [];
  let hint: string | undefined;
  const browser = new BrowserImages(signal);
  const exportJob = async (job: ExportJob): Promise<void> => {
    const render = renderers(job, browser, (problem) => {
      hint ??= `${job.path}: ${problem}`;
    });
    for (const format of FIGURE_FORMATS.filter((known) => job.formats.includes(known))) {
      const file = `${job.path}.${format}`;
      const content = await render[format]();
      signal?.throwIfAborted();
      if (content === undefined) {
        skipped.push(file);
        continue;
      }
      await write(file, content);
      files.push(file);
      options.onFile?.(file);
    }
  };
  try {
    for (const job of jobs)
      await exportJob(job).catch((error: unknown) => {
        signal?.throwIfAborted();
        if (options.onFailure === undefined) throw error;
        options.onFailure(job.path, error);
      });
  } finally {
    await browser.close();
  }
  if (hint === undefined) return { files, skipped };
  warn(hint);
  return { files, skipped, hint };
}

const NO_FONT_HINT = "Install a font that has these characters, such as Noto Sans CJK for Chinese";

/** The content of a file, or undefined if it cannot be rendered without a browser. */
type Content = string | Uint8Array | undefined;

/**
 * Returns a lazy renderer for each format.
 *
 * @param report receives the consequence of a missing browser or font
 */
function renderers(
  job: ExportJob,
  browser: BrowserImages,
  report: (problem: string) => void,
): Record<FigureFormat, () => Content | Promise<Content>> {
  const figure = isDrawing(job.figure) ? job.figure : resized(job, job.figure);
  const reportMissing = (error: unknown, consequence: string): void => {
    if (!(error instanceof NoBrowserError)) throw error;
    report(`${consequence}. ${error.message}`);
  };
  const draw = async (): Promise<{ readonly svg: string | undefined; readonly byPlotly?: true }> => {
    if (isDrawing(figure)) return { svg: figure.svg() };
    if (isAsBuilt(job.figure)) return { svg: staticSvg(figure) };
    try {
      return { svg: await browser.svg(figure), byPlotly: true };
    } catch (error) {
      const svg = approximateSvg(figure);
      reportMissing(error, svg === undefined ? "no image was written" : "images may omit edits to the JSON");
      return { svg };
    }
  };
  let drawn: ReturnType<typeof draw> | undefined;
  const drawOnce = (): ReturnType<typeof draw> => {
    drawn ??= draw();
    return drawn;
  };
  const convert = async (format: "png" | "pdf"): Promise<Content> => {
    const { svg, byPlotly } = await drawOnce();
    if (svg === undefined) return undefined;
    const title = isDrawing(figure) ? figure.title : figureTitle(figure);
    const convertWith = (tool: Pick<BrowserImages, "png" | "pdf">): Promise<Uint8Array> =>
      format === "png" ? tool.png(svg, job.scale ?? 2) : tool.pdf(svg, title);
    const cannotShow = (characters: readonly string[]): string =>
      `the ${format.toUpperCase()} cannot show ${show(characters.join(""))}`;
    const missing = missingCharacters(svg, format);
    try {
      const boxes = missing.length === 0 ? [] : await browser.withoutFont(missing);
      if (boxes.length > 0) report(`${cannotShow(boxes)}. ${NO_FONT_HINT}`);
      if (byPlotly || missing.length > 0) return await convertWith(browser);
    } catch (error) {
      reportMissing(error, cannotShow(missing));
    }
    return convertWith({ png: pngOf, pdf: pdfOf });
  };
  return {
    json: () => `${JSON.stringify(isDrawing(figure) ? figure.data() : figure)}\n`,
    html: () => (isDrawing(figure) ? figure.html() : standaloneHtml([figure])),
    svg: async () => (await drawOnce()).svg,
    png: () => convert("png"),
    pdf: () => convert("pdf"),
  };
}

/** Renders arbitrary Plotly JSON with `staticSvg`. Returns undefined if it lacks the structure of a chart. */
function approximateSvg(figure: Figure): string | undefined {
  try {
    const svg = staticSvg(figure);
    return /="[^"]*NaN/.test(svg) ? undefined : svg;
  } catch {
    return undefined;
  }
}

function checkJobs(jobs: readonly ExportJob[]): void {
  const taken = new Set<string>();
  for (const job of jobs) {
    if (typeof job.path !== "string" || job.path === "" || job.path.endsWith("/"))
      throw new DomainError(
        `exportFigures: path must be a file path without an extension, got ${show(job.path)}`,
      );
    for (const format of job.formats) {
      if (!FIGURE_FORMATS.includes(format))
        throw unknownName("exportFigures", "format", String(format), FIGURE_FORMATS);
      const file = `${job.path}.${format}`;
      if (taken.has(file))
        throw new DomainError(`exportFigures: each file must be written once, got ${show(file)} twice`);
      taken.add(file);
    }
    for (const key of ["width", "height"] as const) {
      const value = job[key];
      if (value !== undefined && isDrawing(job.figure))
        throw new DomainError(
          `exportFigures: ${key} cannot be set for a drawing, which has a fixed size, got ${show(value)}`,
        );
      if (value !== undefined && !(Number.isInteger(value) && value >= 200 && value <= 8000))
        throw new DomainError(
          `exportFigures: ${key} must be an integer from 200 to 8000 pixels, got ${show(value)}`,
        );
    }
    if (job.scale !== undefined && !(job.scale >= 0.5 && job.scale <= 8))
      throw new DomainError(`exportFigures: scale must be 0.5 to 8, got ${show(job.scale)}`);
  }
}

function resized({ width, height }: ExportJob, figure: Figure): Figure {
  const size = {
    width: width ?? figure.layout.width ?? DEFAULT_WIDTH,
    height: height ?? figure.layout.height ?? 500,
  };
  return { ...figure, layout: { ...figure.layout, ...size } };
}
