/**
 * Converts notebooks to the form that a page edits, and back. A page gets each cell whole: as HTML to show, and
 * as JSON text to return unchanged. A save thus needs nothing but the page, and keeps outputs in any format.
 *
 * The HTML comes from the report renderer, with static images instead of Plotly charts.
 */
import { createHash } from "node:crypto";
import { formulaStyle } from "../../charts/export/typeset.ts";
import { FILE_FORMATS } from "../../core/file-format.ts";
import { parseJson, sortedJson } from "../../notebook/json-numbers.ts";
import {
  type Cell,
  type CodeCell,
  joined,
  type Notebook,
  notebookText,
  type Output,
  parseNotebook,
  storedOutput,
  type TextCell,
} from "../../notebook/notebook-file.ts";
import { filesOf, hasWritten, isOutOfDate, withFiles, withMark } from "../../notebook/out-of-date.ts";
import { MarkdownRenderer } from "../../notebook/report/markdown.ts";
import { OutputRenderer } from "../../notebook/report/outputs.ts";
import { newNotebook } from "../explore/explored-notebook.ts";
import type { CellResult, CellView, WrittenCell, WrittenNotebook } from "../messages.ts";
import { chartIn } from "../output-charts.ts";
import { HttpError } from "./http-error.ts";

export const OTHER_VERSION = "this page is from another version of Protolab, so reload it";

/**
 * Renders outputs with still images. The element of a chart names its output, in which a page finds the figure.
 *
 * @param stored the outputs as the page has them, which lack the progress of a running cell
 */
export function outputsHtml(outputs: readonly Output[], stored: readonly Output[] = outputs): string {
  const renderer = new OutputRenderer(new MarkdownRenderer(), "still");
  const render = (output: Output): string => {
    const html = renderer.render(output);
    const index = chartIn(output) === undefined ? -1 : stored.indexOf(output);
    return index < 0 ? html : html.replace(/^<\w+/, `$& data-output="${index}"`);
  };
  return outputs.map(render).join("");
}

/**
 * Renders a Markdown cell as HTML.
 *
 * @param folder the base directory for images
 */
export function textHtml(
  { source, attachments }: Pick<WrittenCell, "source" | "attachments">,
  folder: string,
): string {
  return new MarkdownRenderer(folder).render({ source, attachments } as TextCell);
}

/** Packs the outputs of a run together with the code that made them. */
export function resultOf(
  run: Omit<CellResult, "outputs" | "fingerprint">,
  outputs: readonly Output[],
): CellResult {
  const text = sortedJson(outputs.map(storedOutput));
  const fingerprint = createHash("sha256").update(`${run.count} ${text}`).digest("hex").slice(0, 16);
  return { ...run, outputs: text, fingerprint };
}

function codeView(cell: CodeCell): CellView {
  const {
    id,
    cell_type: type,
    source,
    outputs,
    execution_count: count,
    ...rest
  } = withMark(withFiles(cell), false);
  const run = { source: joined(source), count, files: filesOf(cell), writes: hasWritten(cell) };
  return {
    id,
    type,
    source: run.source,
    tags: cell.metadata.tags ?? [],
    rest: sortedJson(rest),
    html: outputsHtml(outputs),
    ...((count !== null || outputs.length > 0) && { result: resultOf(run, outputs) }),
    outOfDate: isOutOfDate(cell) || outputs.some(({ output_type }) => output_type === "error"),
  };
}

export function viewOf(notebook: Notebook, folder: string): CellView[] {
  const markdown = new MarkdownRenderer(folder);
  return notebook.cells.map((cell) => {
    if (cell.cell_type === "code") return codeView(cell);
    const { id, cell_type: type, source, attachments, ...rest } = cell;
    const html = type === "markdown" ? markdown.render(cell) : "";
    const tags = cell.metadata.tags ?? [];
    return { id, type, source: joined(source), tags, attachments, rest: sortedJson(rest), html };
  });
}

/** Returns everything but a notebook's cells, as JSON text. */
export const headOf = ({ cells: _, ...head }: Notebook): string => sortedJson(head);

/**
 * Gives a cell the outputs of a run.
 *
 * @param outOfDate whether to mark them. Defaults to true if they were made by other code.
 */
export function withResult(
  cell: CodeCell,
  { source, count, outputs, files, writes }: CellResult,
  outOfDate: boolean = source !== joined(cell.source),
): CodeCell {
  const ran = { ...cell, execution_count: count, outputs: parseJson(outputs) as Output[] };
  return withMark(withFiles(ran, { files, ...(writes && { writes }) }), outOfDate);
}

function cellOf({ id, type, source, tags, rest = "{}", attachments, result, outOfDate }: WrittenCell): Cell {
  const other = parseJson(rest) as Partial<Cell>;
  const cell = { ...other, id, source, metadata: withTags(other.metadata ?? {}, tags) };
  if (type !== "code") return { ...cell, cell_type: type, ...(attachments && { attachments }) } as Cell;
  const blank: CodeCell = { ...cell, cell_type: type, execution_count: null, outputs: [] };
  return result === undefined ? blank : withResult(blank, result, outOfDate);
}

/** Returns a cell's metadata with the given tags. Metadata whose tags are the same stays as it was written. */
function withTags(metadata: Cell["metadata"], tags: readonly string[] | undefined): Cell["metadata"] {
  const { tags: before = [], ...rest } = metadata;
  if (tags === undefined || JSON.stringify(tags) === JSON.stringify(before)) return metadata;
  return tags.length === 0 ? rest : { ...rest, tags };
}

/** Records the file format, as every notebook does that Protolab has executed. */
export function asExecuted(notebook: Notebook): Notebook {
  const protolab = {
    ...(notebook.metadata["protolab"] as object | undefined),
    format: FILE_FORMATS.notebook,
  };
  return { ...notebook, metadata: { ...notebook.metadata, protolab } };
}

/**
 * Returns the notebook that a page shows.
 *
 * @throws HttpError if the page belongs to a version that does not send its outputs
 * @throws DataError if the notebook could not be read back
 */
export function notebookOf({ head, cells }: WrittenNotebook): Notebook {
  if (typeof head !== "string" || !Array.isArray(cells)) throw new HttpError(400, OTHER_VERSION);
  const written = {
    ...((head === "" ? newNotebook([]) : parseJson(head)) as Notebook),
    cells: cells.map(cellOf),
  };
  const notebook = parseNotebook(notebookText(written), "the page");
  return cells.some(({ result }) => result?.isNew) ? asExecuted(notebook) : notebook;
}

/**
 * Returns the CSS for typeset formulas. It includes all fonts, because the user may type any formula later.
 */
export function formulasStyle(): string {
  return formulaStyle('class="katex" mathbf mathit mathcal mathbb mathsf mathtt');
}
