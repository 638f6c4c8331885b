/**
 * Exports figures to files. SVG, PNG, and PDF are rendered by a local Chromium. HTML and JSON need no
 * browser.
 *
 * Output is byte-for-byte reproducible: Plotly's random IDs are seeded, and PDF timestamps are fixed.
 */
import { createHash } from "node:crypto";
import { rmSync } from "node:fs";
import { DomainError, refuseMisplaced, show, unknownName } from "../core/errors.ts";
import { writeAtomic } from "./atomic-file.ts";
import { type BrowserSession, findBrowser, NO_BROWSER_HINT, NoBrowserError } from "./browser.ts";
import type { BrowserPage } from "./browser-page.ts";
import { type Drawing, isDrawing } from "./drawing.ts";
import { type DrawingPages, withDrawingPages } from "./drawing-browser.ts";
import type { Figure } from "./figure.ts";
import { escapeHtml, figureTitle, standaloneHtml } from "./html.ts";
import { staticSvg } from "./static-svg.ts";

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
  /** Receives the warning about a missing browser. Defaults to `console.warn`. */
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
  /** Files that were skipped because no browser was available. Any older copies have been deleted. */
  readonly skipped: string[];
  /** A one-line explanation of why files were skipped, with advice on how to fix it. */
  readonly hint?: string;
}

/**
 * Exports figures as SVG, PNG, PDF, HTML, or JSON files.
 *
 * Each file is written atomically, and all exports in a process share one browser. Without a browser, HTML,
 * JSON, and SVG (using `staticSvg`) are still written. PNG and PDF are then skipped with a warning, and older
 * copies of them are deleted.
 *
 * @throws DomainError if a size is out of range or two jobs write the same file
 * @throws UsageError for an unknown format
 * @throws the signal's reason if it aborts; files already written are kept
 * @example
 * exportFigures([]) instanceof Promise; // => true
 */
export async function exportFigures(
  jobs: readonly ExportJob[],
  options: ExportOptions = {},
): Promise<ExportResult> {
  refuseMisplaced("exportFigures", "option", options, ["signal", "warn", "onFile", "onFailure"]);
  checkJobs(jobs);
  const { signal, warn = (line: string) => console.warn(line) } = options;
  signal?.throwIfAborted();
  const files: string[] = [];
  const write = async (job: ExportJob, format: FigureFormat, content: string | Uint8Array) => {
    signal?.throwIfAborted();
    await writeAtomic(`${job.path}.${format}`, content);
    files.push(`${job.path}.${format}`);
    options.onFile?.(`${job.path}.${format}`);
  };
  const each = async (list: readonly ExportJob[], make: (job: ExportJob) => Promise<void>): Promise<void> => {
    for (const job of list) {
      try {
        await make(job);
      } catch (error) {
        if (options.onFailure === undefined || signal?.aborted) throw error;
        options.onFailure(job.path, error);
      }
    }
  };
  await each(jobs, async (job) => {
    const { plain, page } = textRenderers(job);
    if (job.formats.includes("json")) await write(job, "json", `${JSON.stringify(plain())}\n`);
    if (job.formats.includes("html")) await write(job, "html", page());
    // A drawing renders its own SVG, so it needs no browser.
    if (job.formats.includes("svg") && isDrawing(job.figure)) await write(job, "svg", job.figure.svg());
  });
  const drawn = jobs.filter((job) => job.formats.some((format) => needsBrowser(format, job)));
  if (drawn.length === 0) return { files, skipped: [] };
  try {
    const browser = findBrowser();
    if (browser === undefined) throw new NoBrowserError(NO_BROWSER_HINT);
    await withDrawingPages(browser, signal, (pages) => drawAll(pages, drawn, write, each));
    return { files, skipped: [] };
  } catch (error) {
    if (!(error instanceof NoBrowserError)) throw error;
    await each(drawn, async (job) => {
      if (job.formats.includes("svg") && !isDrawing(job.figure))
        await write(job, "svg", staticSvg(resized(job, job.figure).figure));
    });
    const skipped = drawn.flatMap((job) =>
      FIGURE_FORMATS.filter((f) => job.formats.includes(f) && (f === "png" || f === "pdf")).map(
        (f) => `${job.path}.${f}`,
      ),
    );
    // Delete stale images, which could be mistaken for renderings of the new data.
    for (const path of skipped) rmSync(path, { force: true });
    if (skipped.length === 0) return { files, skipped };
    warn(error.message);
    return { files, skipped, hint: error.message };
  }
}

function needsBrowser(format: FigureFormat, { figure }: ExportJob): boolean {
  return (format === "svg" && !isDrawing(figure)) || format === "png" || format === "pdf";
}

/** Returns lazy renderers for the JSON and HTML formats, which need no browser. */
function textRenderers(job: ExportJob): { plain: () => unknown; page: () => string } {
  const { figure } = job;
  if (isDrawing(figure)) return { plain: () => figure.data(), page: () => figure.html() };
  const sized = resized(job, figure).figure;
  return { plain: () => sized, page: () => standaloneHtml([sized]) };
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

interface Sized {
  readonly figure: Figure;
  readonly width: number;
  readonly height: number;
}

function resized({ width, height }: ExportJob, figure: Figure): Sized {
  const size = { width: width ?? figure.layout.width ?? 860, height: height ?? figure.layout.height ?? 500 };
  return { figure: { ...figure, layout: { ...figure.layout, ...size } }, ...size };
}

async function drawAll(
  { session, plotter, painter, printer }: DrawingPages,
  jobs: readonly ExportJob[],
  write: (job: ExportJob, format: FigureFormat, content: string | Uint8Array) => Promise<void>,
  each: (list: readonly ExportJob[], make: (job: ExportJob) => Promise<void>) => Promise<void>,
): Promise<void> {
  await each(jobs, async (job) => {
    if (isDrawing(job.figure)) return drawDrawing(session, job, job.figure, write);
    const sized = resized(job, job.figure);
    const wants = (format: FigureFormat): boolean => job.formats.includes(format);
    const png = wants("png") ? image(painter, sized, "png", job.scale ?? 2) : undefined;
    const title = figureTitle(sized.figure);
    const vectors = async (): Promise<void> => {
      const svg = cleanSvg(await image(plotter, sized, "svg", 1));
      if (wants("svg")) await write(job, "svg", svg);
      const pdf = wants("pdf") ? await pdfOf(printer, svg, { ...sized, title }) : undefined;
      if (png !== undefined) await write(job, "png", Buffer.from(await png, "base64"));
      if (pdf !== undefined) await write(job, "pdf", pdf);
    };
    // Wait for both pages, even if one fails, so that they are free for the next figure.
    const [drawn] = await Promise.allSettled([vectors(), png]);
    if (drawn.status === "rejected") throw drawn.reason;
  });
}

/** Renders a drawing's SVG to PNG and PDF. */
async function drawDrawing(
  session: BrowserSession,
  job: ExportJob,
  drawing: Drawing,
  write: (job: ExportJob, format: FigureFormat, content: string | Uint8Array) => Promise<void>,
): Promise<void> {
  const svg = drawing.svg();
  const [, width, height] = (/^<svg[^>]* width="(\d+)" height="(\d+)"/.exec(svg) ?? []).map(Number);
  const page = await session.newPage({ width, height, scale: job.scale ?? 2 });
  if (job.formats.includes("png")) {
    await page.setContent(`<!DOCTYPE html><html><body style="margin:0">${svg}</body></html>`);
    await write(job, "png", await page.screenshot());
  }
  if (job.formats.includes("pdf"))
    await write(job, "pdf", await pdfOf(page, svg, { width, height, title: drawing.title }));
  await page.close();
}

/**
 * Script that renders a figure in the page. It is a string because a compiled function may call compiler
 * helpers that the page lacks. Plotly gives clip paths random IDs, so the script reseeds `Math.random` for
 * each figure.
 */
const RENDER_SCRIPT = `async ({ figure, format, width, height, scale }) => {
  let state = 1;
  Math.random = () => (state = (state * 48271) % 2147483647) / 2147483647;
  const address = await Plotly.toImage(figure, { format, width, height, scale });
  return format === "svg"
    ? decodeURIComponent(address.slice(address.indexOf(",") + 1))
    : address.slice(address.indexOf(",") + 1);
}`;

async function image(
  page: BrowserPage,
  { figure, width, height }: Sized,
  format: "svg" | "png",
  scale: number,
): Promise<string> {
  const argument = JSON.stringify({ figure, format, width, height, scale });
  const drawn: unknown = await page.evaluate(`(${RENDER_SCRIPT})(${argument})`);
  if (typeof drawn !== "string" || drawn === "")
    throw new Error(`exportFigures: the browser failed to render the ${format}, got ${show(drawn)}`);
  return drawn;
}

const TAG = /<([A-Za-z][\w:]*)((?:\s+[\w:.-]+="[^"]*")+)\s*(\/?)>/g;
const ATTRIBUTE = /[\w:.-]+="[^"]*"/g;

/**
 * Sorts each tag's attributes by name, because Plotly's order differs between the first and later renders.
 */
function sortedAttributes(svg: string): string {
  return svg.replace(TAG, (_, name: string, attributes: string, end: string) => {
    const sorted = (attributes.match(ATTRIBUTE) ?? []).sort((a, b) => (a < b ? -1 : 1));
    return `<${name} ${sorted.join(" ")}${end}>`;
  });
}

/**
 * Makes an SVG's IDs deterministic and unique, so that several SVGs can be embedded in one page. IDs are
 * numbered in order and prefixed with a hash of the content.
 */
export function cleanSvg(drawn: string): string {
  const svg = sortedAttributes(drawn);
  const ids = [...new Set([...svg.matchAll(/\sid="([^"]+)"/g)].map((match) => match[1]))];
  const numbered = new Map(ids.map((id, i) => [id, `i${i + 1}`]));
  const renamed = (prefix: string) =>
    svg
      .replace(/\sid="([^"]+)"/g, (_, id: string) => ` id="${prefix}${numbered.get(id) ?? id}"`)
      .replace(
        /(url\((?:&quot;|['"])?#|href="#)([^"')&]+)/g,
        (_, open: string, id: string) => `${open}${prefix}${numbered.get(id) ?? id}`,
      );
  const contentHash = createHash("sha256").update(renamed("")).digest("hex").slice(0, 8);
  return `${renamed(`f${contentHash}-`).trim()}\n`;
}

/** Prints an SVG as a one-page vector PDF of exactly the figure's size. */
async function pdfOf(
  page: BrowserPage,
  svg: string,
  { title: name, width, height }: { readonly title: string; readonly width: number; readonly height: number },
): Promise<Uint8Array> {
  const title = `<title>${escapeHtml(name)}</title>`;
  const style = `@page{size:${width}px ${height}px;margin:0}html,body{margin:0;padding:0}svg{display:block}`;
  await page.setContent(
    `<!DOCTYPE html><html><head>${title}<style>${style}</style></head><body>${svg}</body></html>`,
  );
  const pdf = await page.pdf({
    width: `${width}px`,
    height: `${height}px`,
    printBackground: true,
    pageRanges: "1",
  });
  return withoutDates(pdf);
}

/** Replaces a PDF's timestamps with a fixed date of the same length, so that byte offsets stay valid. */
function withoutDates(pdf: Uint8Array): Uint8Array {
  const text = Buffer.from(pdf).toString("latin1");
  const fixed = text.replace(
    /\/(CreationDate|ModDate) \(D:\d{14}/g,
    (_, name: string) => `/${name} (D:20000101000000`,
  );
  return Buffer.from(fixed, "latin1");
}
