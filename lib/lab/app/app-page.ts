/**
 * Renders a notebook as an app: prose and results are visible, parameters become sliders, and code is hidden.
 *
 * The HTML is readable before any script runs, and `pages/app.ts` adds the sliders afterward. Cells run in a
 * web worker on a published site, and in the kernel in the workbench.
 */
import { resolve } from "node:path";
import { jsonInScript } from "../../charts/export/html.ts";
import { escapeHtml } from "../../core/html-text.ts";
import { fileState } from "../../notebook/kernel/read-files.ts";
import { joined, type Notebook } from "../../notebook/notebook-file.ts";
import { filesOf, hasWritten, isOutOfDate } from "../../notebook/out-of-date.ts";
import { projectRoot } from "../../notebook/project-root.ts";
import { highlight } from "../../notebook/report/code.ts";
import { MarkdownRenderer } from "../../notebook/report/markdown.ts";
import type { AppCell, AppData } from "../messages.ts";
import { cellHtml } from "./cell-html.ts";
import { hindrancesOf } from "./skipped-cells.ts";

export interface AppOptions {
  /** The shell command that opens the notebook in the workbench. */
  readonly command: string;
  /** HTML to append after the notebook. */
  readonly after?: string;
}

const allCodeCells = ({ cells }: Notebook): AppCell[] =>
  cells.flatMap((cell): AppCell[] => {
    const source = joined(cell.source);
    if (cell.cell_type !== "code" || source.trim() === "") return [];
    const { id, metadata, outputs, execution_count } = cell;
    const isParameters = metadata.tags?.includes("parameters") === true;
    const hasRun = outputs.length > 0 || execution_count !== null;
    return [
      {
        id,
        source,
        isParameters,
        hasRun,
        outOfDate: isOutOfDate(cell),
        files: filesOf(cell),
        ...(hasWritten(cell) && { writes: true }),
      },
    ];
  });

/** Returns the code cells that an app runs. */
export function codeCells(notebook: Notebook): AppCell[] {
  const all = allCodeCells(notebook);
  const found = hindrancesOf(all);
  return all.filter(({ id }) => (found.get(id)?.is ?? "lags") === "lags");
}

const NOTES = {
  writes: '<p class="note">A cell that writes files is skipped here. Open the notebook to run it.</p>',
  lags: '<p class="old-note" data-skipped>The next result comes from files. Those that a skipped cell writes do not follow the sliders.</p>',
  needs: (name: string): string =>
    `<p class="old-note">This result does not follow the sliders, because <code>${escapeHtml(name)}</code> depends on a cell that writes files. In the notebook, move the line that writes them to a separate cell.</p>`,
};

/**
 * Renders the body of an app page, without the navigation bar.
 *
 * @param folder the base directory for images in Markdown cells
 */
export function appBody(notebook: Notebook, folder: string, { command, after = "" }: AppOptions): string {
  const markdown = new MarkdownRenderer(folder, "text");
  const hindrances = hindrancesOf(allCodeCells(notebook));
  const sections = notebook.cells.map((cell) => {
    if (cell.cell_type === "markdown") return `<section class="text">${markdown.render(cell)}</section>`;
    const source = joined(cell.source);
    if (cell.cell_type !== "code" || source.trim() === "") return "";
    const why = hindrances.get(cell.id);
    if (why?.is === "writes") return NOTES.writes;
    if (why?.is === "needs")
      return `<section class="result old" data-skipped>${NOTES.needs(why.name)}<div class="outputs">${cellHtml(cell.outputs)}</div></section>`;
    return `${why ? NOTES.lags : ""}<section class="result" data-cell="${escapeHtml(cell.id)}">
<pre class="code" hidden><code>${highlight(source)}</code></pre>
<p class="old-note" hidden></p>
<div class="outputs">${cellHtml(cell.outputs)}</div>
</section>`;
  });
  const cells = codeCells(notebook);
  const root = projectRoot(folder);
  const files = Object.fromEntries(
    cells.flatMap((cell) => Object.keys(cell.files)).map((path) => [path, fileState(resolve(root, path))]),
  );
  const data: AppData = { cells, files, command };
  return `<main class="app">
<form class="controls" aria-label="Parameters"></form>
<div class="article">
${sections.filter((section) => section !== "").join("\n")}
${after}
</div>
</main>
<script type="application/json" id="notebook">${jsonInScript(data)}</script>`;
}
