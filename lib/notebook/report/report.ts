/**
 * Renders a notebook as a single self-contained HTML page that works offline.
 *
 * Fonts, images, and one copy of Plotly are embedded. A Content Security Policy blocks everything else, so
 * nothing from the notebook can load resources or run scripts.
 */

import { createHash } from "node:crypto";
import { basename } from "node:path";
import { INNER_CHART_MIME, NARROW_MIME } from "../../charts/display-symbols.ts";
import { formulaStyle } from "../../charts/export/typeset.ts";
import { checkKeys } from "../../core/errors.ts";
import { escapeHtml } from "../../core/html-text.ts";
import { OUTPUT_STYLE, reportScript } from "../../views/export/report-parts.ts";
import { withoutProgress } from "../cell-outputs.ts";
import {
  type ChangedParameter,
  changedParameters,
  parameterText,
  statesNumbers,
} from "../changed-parameters.ts";
import type { PlotlyFigure } from "../mime.ts";
import { SYMBOL_HEAD } from "../model-display.ts";
import { type Cell, type CodeCell, joined, type Notebook, type Output } from "../notebook-file.ts";
import { hasOldOutputs, isOutOfDate, withChangedFiles } from "../out-of-date.ts";
import { projectRoot } from "../project-root.ts";
import { isOverview, liftedSummary, summaryPartOf } from "../summary-outputs.ts";
import { highlight } from "./code.ts";
import { mapOutlines, plotlySource } from "./figures.ts";
import { type Heading, MarkdownRenderer } from "./markdown.ts";
import { OutputRenderer, titleOf } from "./outputs.ts";
import type { Provenance } from "./provenance.ts";
import { REPORT_STYLE } from "./style.ts";

export interface ReportOptions {
  /** The page title. Defaults to the first heading, or else to the title of the first chart or the name of the file. */
  readonly title?: string;
  /** Contents of the final "Provenance" section. See `provenance`. */
  readonly provenance?: Provenance;
  /** Whether code is collapsed (the default), expanded, or omitted. */
  readonly code?: "folded" | "open" | "hidden";
  /** The notebook's folder, from which relative image paths are resolved. */
  readonly folder?: string;
  /** The page's language, for hyphenation and screen readers. Defaults to `en`. */
  readonly language?: string;
}

const REPORT_KEYS = ["title", "provenance", "code", "folder", "language"];

/** Renders a notebook as a self-contained HTML page. The notebook does not need to have been executed. */
export function notebookReport(given: Notebook, options: ReportOptions = {}): string {
  checkKeys("notebookReport", "option", options, REPORT_KEYS);
  const { folder } = options;
  const notebook = folder === undefined ? given : withChangedFiles(given, projectRoot(folder));
  const markdown = new MarkdownRenderer(options.folder, "text");
  const outputs = new OutputRenderer(markdown);
  const changed = changedParameters(notebook);
  const renderer = { markdown, outputs, changed, code: options.code ?? "folded" };
  const { opening, rest } = renderCells(notebook.cells, renderer);
  const top = markdown.headings.find(({ level }) => level === 1)?.text;
  const name =
    outputs.figures.map(titleOf).find(Boolean) ?? basename(options.provenance?.notebook ?? "", ".ipynb");
  const fallback = top ?? (escapeHtml(name) || (markdown.headings[0]?.text ?? "Notebook"));
  const title = options.title === undefined ? fallback : escapeHtml(options.title);
  const notices = failureNote(notebook) + (hasOldOutputs(notebook) ? STALE_PAGE_NOTICE : "");
  const heading = top === undefined ? `<header class="title"><h1>${title}</h1></header>` : "";
  const body = [
    '<div class="page">',
    heading,
    opening === "" ? "" : `<header class="opening">\n${notices}${opening}</header>`,
    contents(markdown.headings, options.provenance !== undefined),
    "<main>",
    opening === "" ? notices : "",
    ...rest,
    options.provenance === undefined ? "" : provenanceSection(options.provenance),
    "</main>",
    "</div>",
  ].join("\n");
  return page(title, options.language ?? "en", body, outputs.figures);
}

interface Renderer {
  readonly markdown: MarkdownRenderer;
  readonly outputs: OutputRenderer;
  readonly code: NonNullable<ReportOptions["code"]>;
  /** The parameters that this run overrides. */
  readonly changed: readonly ChangedParameter[];
}

const STALE_PAGE_NOTICE =
  '<p class="failed"><strong>Parts of this page are out of date.</strong> The marked outputs were computed before their code or input files changed. Run all cells again.</p>';
const STALE_CELL_NOTICE =
  '<p class="old-note">Out of date: this cell, a cell above it, or a file that it reads has changed since this output was computed.</p>';

/**
 * Renders the cells. If the first code cell holds a summary, or a tagged cell supplies one, the page opens with the
 * text above the first code cell and the summary. That cell's code follows them.
 */
function renderCells(
  cells: readonly Cell[],
  renderer: Renderer,
): { readonly opening: string; readonly rest: readonly string[] } {
  const render = (cell: Cell): string => renderCell(cell, renderer);
  const at = cells.findIndex(({ cell_type }) => cell_type === "code");
  const first: Cell | undefined = cells[at];
  const own = first?.cell_type === "code" ? first.outputs.filter(summaryPartOf) : [];
  const summary = own.length > 0 ? own : liftedSummary({ cells });
  if (first?.cell_type !== "code" || summary.length === 0) return { opening: "", rest: cells.map(render) };
  const title = cells.slice(0, at).map(render);
  const parts = summary.map((output) => summaryHtml(output, renderer.outputs));
  // An overview fills a screen, so its cell does not repeat it.
  const lifted = summary.map(overviewChart).find(Boolean);
  const isLifted = (output: Output): boolean =>
    own.includes(output) || (lifted !== undefined && overviewChart(output) === lifted);
  const rest = cells
    .slice(at)
    .map((cell) =>
      cell.cell_type === "code" ? { ...cell, outputs: cell.outputs.filter((one) => !isLifted(one)) } : cell,
    );
  return {
    opening: [...title, '<section class="summary" aria-label="Summary">', ...parts, "</section>"].join("\n"),
    rest: rest.map(render),
  };
}

const overviewChart = (output: Output): unknown => "data" in output && output.data[INNER_CHART_MIME];

/** Matches the space between a number and its unit, at which a line must not break. */
const BEFORE_UNIT = /(?<=\d) (?=(?:[mµun]?s|min|h|[KMG]i?B|[kMG]bit)\b)/g;

/** Renders one part of the summary. Returns an empty string for any other output. */
function summaryHtml(output: Output, outputs: OutputRenderer): string {
  const { part, narrow } = summaryPartOf(output) ?? {};
  if (part === undefined || !("data" in output)) return "";
  const html = outputs.render({ ...output, data: { ...output.data, [NARROW_MIME]: { svg: narrow } } });
  const shown = part === "findings" ? html.replace(BEFORE_UNIT, "\u00a0") : html;
  return `<div class="key-${isOverview(output) ? "overview" : escapeHtml(String(part))}">${shown}</div>`;
}

function renderCell(cell: Cell, { markdown, outputs, code, changed }: Renderer): string {
  if (cell.cell_type !== "code") {
    if (cell.cell_type === "raw") return "";
    const text = withParameterWarning(markdown.render(cell), changed, statesNumbers(cell));
    return `<section class="cell">\n${text}</section>`;
  }
  const found = foldedEquations(cell, outputs);
  const shown =
    found !== "" && isOutOfDate(cell) ? `<div class="old">${STALE_CELL_NOTICE}${found}</div>` : found;
  const source = code === "hidden" ? "" : codeBlock(cell, code === "open");
  return source === "" && shown === "" ? "" : `<section class="cell">\n${source}${shown}</section>`;
}

/**
 * If a text cell quotes numbers and the run overrides parameters, adds a warning below the cell's heading.
 */
function withParameterWarning(
  html: string,
  changed: readonly ChangedParameter[],
  hasNumbers: boolean,
): string {
  if (changed.length === 0 || !hasNumbers) return html;
  const [heading = ""] = /^<h\d[\s\S]*?<\/h\d>\n/.exec(html) ?? [];
  const [before, now] = (["before", "now"] as const).map((which) =>
    escapeHtml(parameterText(changed, which)),
  );
  const note = `<p class="old-note">Written for ${before}. This run uses ${now}, so rely on its tables, charts, and findings instead of the numbers in this text.</p>`;
  return `${heading}<div class="old">${note}${html.slice(heading.length)}</div>`;
}

/** Renders a cell's outputs. A model's equations and symbol table are long, so they are collapsed. */
function foldedEquations(cell: CodeCell, outputs: OutputRenderer): string {
  const given = withoutProgress(cell.outputs);
  const isSymbols = (output: Output | undefined): boolean =>
    output !== undefined &&
    "data" in output &&
    joined((output.data["text/markdown"] ?? "") as string).startsWith(SYMBOL_HEAD);
  const parts = given.map((output, i) => {
    const isEquation = "data" in output && output.data["text/latex"] !== undefined;
    return {
      isPart: isSymbols(output) || (isEquation && isSymbols(given[i + 1])),
      html: outputs.render(output),
    };
  });
  return parts
    .map(({ isPart, html }, i) => {
      const begins = isPart && parts[i - 1]?.isPart !== true;
      const ends = isPart && parts[i + 1]?.isPart !== true;
      return `${begins ? EQUATIONS : ""}${html}${ends ? "</details>\n" : ""}`;
    })
    .join("");
}

const EQUATIONS = '<details class="code equations"><summary>All equations and symbols of the model</summary>';

function codeBlock(cell: CodeCell, open: boolean): string {
  const source = joined(cell.source).trimEnd();
  if (source.trim() === "") return "";
  const tags = cell.metadata.tags ?? [];
  const label = tags.includes("injected-parameters")
    ? "Parameters of this run"
    : tags.includes("parameters")
      ? "Parameters"
      : "Code";
  const count = cell.execution_count === null ? "" : ` [${cell.execution_count}]`;
  return (
    `<details class="code"${open ? " open" : ""}><summary>${label}${count}</summary>` +
    `<pre><code>${highlight(source)}</code></pre></details>\n`
  );
}

/** Returns a banner that reports the run's first error, or an empty string if there was none. */
function failureNote(notebook: Notebook): string {
  for (const cell of notebook.cells) {
    if (cell.cell_type !== "code") continue;
    const error = cell.outputs.find((output) => output.output_type === "error");
    if (error?.output_type !== "error") continue;
    const where = cell.execution_count === null ? "" : ` in cell [${cell.execution_count}]`;
    if (error.ename === "Interrupted")
      return `<p class="failed"><strong>This run was stopped${where}.</strong> The remaining cells were not run.</p>`;
    return `<p class="failed"><strong>This run failed${where}:</strong> ${escapeHtml(error.ename)}: ${escapeHtml(error.evalue)}<br>The remaining cells were not run.</p>`;
  }
  return "";
}

function contents(headings: readonly Heading[], withProvenance: boolean): string {
  const listed = headings.filter(({ level }) => level === 2 || level === 3);
  const items = listed.map(
    ({ id, text, level }) => `<li${level === 3 ? ' class="deep"' : ""}><a href="#${id}">${text}</a></li>`,
  );
  if (withProvenance) items.push('<li><a href="#provenance">Provenance</a></li>');
  if (items.length < 2) return "";
  return `<nav class="contents" aria-label="Contents"><strong>Contents</strong>\n<ol>\n${items.join("\n")}\n</ol></nav>`;
}

/** Renders the "Provenance" section. */
export function provenanceSection(from: Provenance): string {
  const parameters = Object.entries(from.parameters ?? {}).map(
    ([name, value]) => `${name} = ${JSON.stringify(value)}`,
  );
  const defaults = Object.entries(from.defaults ?? {}).map(([name, text]) => `${name} = ${text}`);
  const commit =
    from.commit === undefined
      ? undefined
      : `${from.commit}${from.modified ? " with uncommitted changes" : ""}`;
  const rows: readonly (readonly [string, string | undefined])[] = [
    ["Notebook", from.notebook],
    ["SHA-256 of its text", from.notebookHash],
    ["Commit", commit],
    ["Parameters given", parameters.length > 0 ? parameters.join(", ") : from.parameters && "none"],
    ["Other parameters", defaults.length > 0 ? defaults.join(", ") : undefined],
    ["Seed", from.seed?.toString()],
    ["Started", from.started],
    ["Ended", from.ended],
    ["Took", from.seconds === undefined ? undefined : `${from.seconds.toFixed(1)} s`],
    ["Protolab", from.protolab],
    ["Kernel", `tslab ${from.tslab}, TypeScript ${from.typescript}`],
    ["Node", `${from.node} on ${from.platform}`],
  ];
  const cells = rows.flatMap(([name, value]) =>
    value === undefined ? [] : [`<tr><th scope="row">${name}</th><td>${escapeHtml(value)}</td></tr>`],
  );
  return `<section class="cell provenance">\n<h2 id="provenance">Provenance</h2>\n<table><tbody>\n${cells.join("\n")}\n</tbody></table>\n</section>`;
}

function page(title: string, language: string, body: string, figures: readonly PlotlyFigure[]): string {
  const hasOutputs = /<(?:figure|img|table)\b|class="katex-display/.test(body);
  const scripts = [
    ...(figures.length === 0 ? [] : [plotlySource(figures), mapOutlines(figures) ?? []].flat()),
    ...(hasOutputs ? [reportScript()] : []),
  ];
  const hashes = scripts.map((script) => `'sha256-${createHash("sha256").update(script).digest("base64")}'`);
  const policy = [
    "default-src 'none'",
    `script-src ${hashes.length === 0 ? "'none'" : hashes.join(" ")}`,
    // Plotly uses inline styles. `sanitizeHtml` removes any notebook style that contains a URL.
    "style-src 'unsafe-inline'",
    "img-src data: blob:",
    "font-src data:",
    "base-uri 'none'",
    "form-action 'none'",
  ].join("; ");
  return `<!DOCTYPE html>
<html lang="${escapeHtml(language)}">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="generator" content="Protolab">
<title>${title}</title>
<style>${formulaStyle(body)}${REPORT_STYLE}${OUTPUT_STYLE}</style>
<noscript><style>.plot { display: none; }</style></noscript>
</head>
<body>
${body}
${scripts.map((script) => `<script>${script}</script>`).join("\n")}
</body>
</html>
`;
}
