/**
 * Publishes Explore, notebooks, and the manual as a static site.
 *
 * The site works on any web host, in a subdirectory, or from disk. Explore loads each system's sliders from a
 * script in `systems/`, the manual is in `manual/`, and the other pages are self-contained. Each page embeds its
 * own Content Security Policy.
 */

import { existsSync, statSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { DataError, messageOf, UsageError } from "../../core/errors.ts";
import { escapeHtml } from "../../core/html-text.ts";
import { quoted } from "../../core/shell-word.ts";
import type { Notebook } from "../../notebook/notebook-file.ts";
import { readNotebook } from "../../notebook/notebook-file.ts";
import { projectRoot } from "../../notebook/project-root.ts";
import { MarkdownRenderer } from "../../notebook/report/markdown.ts";
import { provenance } from "../../notebook/report/provenance.ts";
import { notebookReport, provenanceSection } from "../../notebook/report/report.ts";
import { atOnce } from "../../runs/yielding.ts";
import { appBody, codeCells } from "../app/app-page.ts";
import type { PageNotebook } from "../app/bundle-notebook.ts";
import { nameIn } from "../app/embedded-files.ts";
import { exploreFigure } from "../explore/figure.ts";
import { curveOf, Explored } from "../explore/study.ts";
import { readState } from "../explore/table.ts";
import { manualFiles } from "../manual/manual.ts";
import type { StoryCard } from "../messages.ts";
import { summarize } from "../server/notebook-list.ts";
import { formulasStyle } from "../server/notebook-view.ts";
import type { Pages } from "./pages.ts";
import { type Leftovers, putSite } from "./site-folder.ts";
import { systemScripts, systemsOf } from "./system-scripts.ts";

export interface SiteOptions {
  /** The paths of the notebooks to publish, with their saved outputs. */
  readonly notebooks?: readonly string[];
  readonly pages: Pages;
  /** If it aborts, nothing is written. */
  readonly signal?: AbortSignal;
}

const POLICY = [
  "default-src 'none'",
  "script-src 'self' file: 'unsafe-inline' blob:",
  "worker-src blob:",
  "style-src 'unsafe-inline'",
  "img-src data: blob:",
  "font-src data:",
  "base-uri 'none'",
  "form-action 'none'",
].join("; ");

/**
 * Writes the static site.
 *
 * @param folder the output directory, which is created if necessary. The unedited files of an earlier site leave it.
 * @throws DataError if a notebook cannot be read or `folder` is a file
 * @throws UsageError if two notebooks have the same file name
 */
export async function writeSite(
  folder: string,
  { notebooks = [], pages, signal }: SiteOptions,
): Promise<WrittenSite> {
  if (existsSync(folder) && !statSync(folder).isDirectory())
    throw new DataError(`site: ${folder} must be a folder, got a file`);
  const reports: Report[] = [];
  for (const file of notebooks) {
    reports.push(await reportOf(file, pages));
    signal?.throwIfAborted();
  }
  const twice = reports.find(({ name }, i) => reports.findIndex((other) => other.name === name) !== i);
  if (twice !== undefined)
    throw new UsageError(`site: two notebooks would be written to ${twice.name}; rename one of them`);
  const files: Readonly<Record<string, string>> = {
    "index.html": indexPage(pages, reports),
    "explore.html": explorePage(pages),
    ...Object.fromEntries(reports.map(({ name, page }) => [name, page])),
  };
  const manual = [...manualFiles(pages, { home: "index.html", explore: "explore.html" })].map(
    ([name, render]) => [`manual/${name}`, render()] as const,
  );
  const leftovers = putSite(
    folder,
    new Map([...Object.entries({ ...files, ...systemScripts(pages) }), ...manual]),
  );
  return { files: Object.keys(files), notebooks: reports.map(({ published }) => published), ...leftovers };
}

export interface WrittenSite extends Leftovers {
  /** The relative paths of the pages. */
  readonly files: readonly string[];
  readonly notebooks: readonly PublishedNotebook[];
}

export interface PublishedNotebook extends Omit<PageNotebook, "script"> {
  readonly notebook: string;
  /** The reason why it cannot run in a browser, if its page has only the saved results. */
  readonly whyFixed?: string;
}

interface Report {
  readonly name: string;
  readonly title: string;
  readonly answer: string;
  readonly page: string;
  readonly published: PublishedNotebook;
}

/**
 * Renders a notebook as an interactive app. If the notebook requires Node.js, the page instead shows the
 * saved results and a command that runs the notebook locally.
 */
async function reportOf(file: string, pages: Pages): Promise<Report> {
  const notebook = readNotebook(file);
  const name = basename(file, ".ipynb");
  const about = { name: `notebooks/${name}.html`, ...summarize(notebook, basename(file)) };
  const command = `npx protolab lab ${quoted(basename(file))} --app`;
  const from = provenance({ path: file, notebook });
  const cells = codeCells(notebook);
  const parameters = cells.find(({ isParameters }) => isParameters)?.id;
  const pictures = picturesOf(notebook, dirname(resolve(file)));
  try {
    // Import the bundler lazily, because it loads all models. A site without notebooks does not need the
    // models.
    const { bundleNotebook } = await import("../app/bundle-notebook.ts");
    const { script, ...contents } = await bundleNotebook(cells, parameters, resolve(file));
    const body = appBody(notebook, dirname(file), { command, after: provenanceSection(from) });
    const style = `${formulasStyle()}${pages["lab.css"]}`;
    const page = htmlDocument(
      about.title,
      style,
      `${navigationBar("../")}\n${body}\n${scripts(script, pages["app.js"])}`,
    );
    return {
      ...about,
      page,
      published: { notebook: file, ...contents, files: [...contents.files, ...pictures] },
    };
  } catch (error) {
    const published = { notebook: file, files: pictures, doubts: [], whyFixed: messageOf(error) };
    const note = `<p class="old-note">This page shows saved results. To change the parameters, run this in a project that has Protolab installed: <code>${escapeHtml(command)}</code></p>`;
    const report = notebookReport(notebook, { folder: dirname(file), provenance: from });
    return { ...about, page: report.replace("<main>", () => `<main>\n${note}`), published };
  }
}

/** Returns the files that a notebook's text shows, by their paths from the project's root. */
function picturesOf({ cells }: Notebook, folder: string): string[] {
  const markdown = new MarkdownRenderer(folder);
  for (const cell of cells) if (cell.cell_type === "markdown") markdown.render(cell);
  return [...markdown.pictures].map((path) => nameIn(projectRoot(folder), path));
}

const htmlDocument = (title: string, style: string, body: string): string => `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${POLICY}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(title)}</title>
<link rel="icon" href="data:,">
<style>${style}</style>
</head>
<body>
${body}
</body>
</html>
`;

/** Escapes code for a `<script>` element. In JavaScript strings, `\x3c` is equivalent to `<`. */
const escapeScript = (code: string): string => code.replace(/<(?=\/script|!--)/gi, "\\x3c");

/** Returns the elements that embed a page's script and its worker's script. */
const scripts = (worker: string, page: string): string =>
  `<noscript>This page runs simulations in your browser and requires JavaScript.</noscript>
<script type="text/plain" id="worker-code">${escapeScript(worker)}</script>
<script type="module">${escapeScript(page)}</script>`;

/** The width of the prerendered chart, in pixels. The page scales it to fit. */
const FIRST_WIDTH = 860;

/**
 * Prerenders the default system's chart, which is shown while scripts load. The chart is removed if the URL
 * specifies its own system or slider values.
 */
function firstView(): string {
  const state = readState("");
  const svg = exploreFigure({ state, curves: [atOnce(curveOf(new Explored(state)))] }, [], {
    width: FIRST_WIDTH,
  });
  return `<div id="first">${navigationBar("")}
<main class="explore"><div class="answer"><h1>${escapeHtml(state.system.question)}</h1><p class="verdict"></p><div class="figure">${svg}</div></div></main></div>
<script>if (location.hash.length > 1) document.getElementById("first").remove();</script>`;
}

const explorePage = (pages: Pages): string =>
  htmlDocument(
    "Protolab",
    pages["lab.css"],
    `${firstView()}\n${scripts(pages["explore-worker.js"], pages["explore.js"])}`,
  );

/**
 * Returns the navigation bar.
 *
 * @param root the relative path from the page to the site's root
 */
const navigationBar = (root: string, isHome = false): string =>
  `<header class="top"><a class="name" href="${root}index.html">Protolab</a>
<nav aria-label="Pages"><a href="${root}index.html"${isHome ? ' aria-current="page"' : ""}>Home</a> <a href="${root}explore.html">Explore</a> <a href="${root}manual/index.html">Manual</a></nav></header>`;

function indexPage(pages: Pages, reports: readonly Report[]): string {
  const own = systemsOf(pages)
    .filter(({ file }) => file !== undefined)
    .map(({ id, question }) => `<li><a href="explore.html#system=${id}">${escapeHtml(question)}</a></li>`);
  const notebooks = reports.map(
    ({ name, title, answer }) =>
      `<li><a href="${name.split("/").map(encodeURIComponent).join("/")}">${escapeHtml(title)}</a><p>${escapeHtml(answer)}</p></li>`,
  );
  return htmlDocument(
    "Protolab: how fast is this distributed system?",
    pages["lab.css"],
    `${navigationBar("", true)}
<main class="gallery">
<h1>How fast is this distributed system, and how well does a model predict it?</h1>
<p>Each question opens its chart with sliders. Solid curves are a model's predictions. The points are simulated in your browser.</p>
${own.length === 0 ? "" : `<h2>Protocols of this project</h2>\n<ul>\n${own.join("\n")}\n</ul>\n<h2>Stories</h2>`}
<ul class="stories">
${(JSON.parse(pages["stories.json"]) as StoryCard[]).map(card).join("\n")}
</ul>
<p>The <a href="manual/gallery.html">gallery of notebooks</a> has complete studies, and the <a href="manual/start/tutorial.html">tutorial</a> shows how to write your own.</p>
${notebooks.length === 0 ? "" : `<h2>Notebooks</h2>\n<ul>\n${notebooks.join("\n")}\n</ul>`}
</main>`,
  );
}

const card = ({ question, query, picture }: StoryCard): string =>
  `<li><a class="card" href="explore.html#${escapeHtml(query)}"><strong>${escapeHtml(question)}</strong><img class="card-picture" src="${picture}" alt=""></a></li>`;
