/** Renders the manual's Markdown pages and notebooks as HTML, and splits them into sections for the search. */

import { dirname, join } from "node:path";
import { Marked } from "marked";
import { escapeHtml } from "../../core/html-text.ts";
import { quoted } from "../../core/shell-word.ts";
import { withoutProgress } from "../../notebook/cell-outputs.ts";
import { joined, readNotebook } from "../../notebook/notebook-file.ts";
import { highlight } from "../../notebook/report/code.ts";
import { MarkdownRenderer } from "../../notebook/report/markdown.ts";
import { OutputRenderer } from "../../notebook/report/outputs.ts";
import { findingsOf, summaryPartOf } from "../../notebook/summary-outputs.ts";
import type { ManualSection } from "../messages.ts";
import { summarize } from "../server/notebook-list.ts";
import { INDEX, manualSources, PACKAGE_ROOT, pagePath, readSource } from "./sources.ts";

const ENTITIES: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', "#39": "'" };

/** Returns the text of an HTML fragment on one line. */
export const textOf = (html: string): string =>
  html
    .replace(/<!--.*?-->|<\/?(?:code|a|em|strong|span)\b[^>]*>/gs, "")
    .replace(/<[^>]*>/g, " ")
    .replace(/&(amp|lt|gt|quot|#39);/g, (_, name: string) => ENTITIES[name])
    .replace(/\s+/g, " ")
    .trim();

/** Renders a Markdown page. Headings get the anchors that GitHub gives them, so that the same links work. */
function markdownHtml(source: string): string {
  const used = new Map<string, number>();
  const marked = new Marked({
    gfm: true,
    renderer: {
      heading({ tokens, depth }) {
        const inner = this.parser.parseInline(tokens);
        const slug = textOf(inner)
          .toLowerCase()
          .replace(/[^\p{L}\p{N} _-]/gu, "")
          .replaceAll(" ", "-");
        const count = used.get(slug) ?? 0;
        used.set(slug, count + 1);
        return `<h${depth} id="${slug}${count === 0 ? "" : `-${count}`}">${inner}</h${depth}>\n`;
      },
      code: ({ text, lang }) =>
        `<pre><code>${lang === "ts" ? highlight(text) : escapeHtml(text)}</code></pre>\n`,
    },
  });
  return marked
    .parse(readSource(source), { async: false })
    .replace(/<table>.*?<\/table>/gs, '<div class="wide">$&</div>');
}

/** Renders a notebook with its saved outputs, static charts, and collapsed code. */
function notebookHtml(source: string): string {
  const file = join(PACKAGE_ROOT, source);
  const markdown = new MarkdownRenderer(dirname(file));
  const renderer = new OutputRenderer(markdown, "still");
  const cells = readNotebook(file).cells.map((cell) => {
    if (cell.cell_type !== "code") return cell.cell_type === "markdown" ? markdown.render(cell) : "";
    const code = `<details><summary>Code</summary><pre><code>${highlight(joined(cell.source))}</code></pre></details>`;
    const outputs = withoutProgress(cell.outputs).map((output) => renderer.render(output));
    return cell.outputs.some(summaryPartOf) ? outputs.join("") + code : code + outputs.join("");
  });
  const command = `npx protolab notebook ${quoted(source)} --report report`;
  return `${cells.join("\n")}\n<h2>Run it yourself</h2>\n<pre><code>${escapeHtml(command)}</code></pre>`;
}

export const isNotebook = (source: string): boolean => source.endsWith(".ipynb");

/** Returns the content of a page, with its links still relative to the source file. */
export const articleHtml = (source: string): string =>
  isNotebook(source) ? notebookHtml(source) : markdownHtml(source);

/** Splits HTML at its headings. The first section stands for the page. */
function splitSections(html: string, source: string): ManualSection[] {
  const path = pagePath(source);
  const parts = [...html.matchAll(/<h\d id="([^"]*)">(.*?)<\/h\d>(.*?)(?=<h\d id=|$)/gs)];
  const page = textOf(parts[0]?.[2] ?? source);
  return parts.map(([, id, title, body], i) => ({
    path: i === 0 ? path : `${path}#${id}`,
    page,
    title: textOf(title),
    text: textOf(body),
  }));
}

/** Returns the sections of a notebook's prose. The first one also has its findings. */
function notebookSections(source: string): ManualSection[] {
  const notebook = readNotebook(join(PACKAGE_ROOT, source));
  const markdown = new MarkdownRenderer();
  const prose = notebook.cells.map((cell) =>
    // Nobody searches for a formula, and typesetting takes long.
    cell.cell_type === "markdown"
      ? markdown.renderText(joined(cell.source).replace(/^\$\$[^$]+\$\$/gm, ""))
      : "",
  );
  const html = prose.join("").replace(/<span class="katex-mathml">.*?<\/math>/gs, "");
  const [first, ...others] = splitSections(html, source);
  const { title } = summarize(notebook, source);
  const text = [first?.text ?? "", ...findingsOf(notebook)].join(" ").trim();
  return [{ path: pagePath(source), page: "Notebook", title, text }, ...others];
}

/** Returns the words with which the index describes each page, by the page's path. */
function keywordsByPage(): Map<string, string> {
  const items = markdownHtml(INDEX).matchAll(/<li><a href="([^"]*)">(.*?)<\/li>/gs);
  return new Map([...items].map(([, href, words]) => [href.replace(".md", ".html"), textOf(words)]));
}

/** Returns the searchable sections of all pages, one per heading. */
export function allSections(): ManualSection[] {
  const keywords = keywordsByPage();
  return manualSources()
    .flatMap((source) =>
      isNotebook(source) ? notebookSections(source) : splitSections(markdownHtml(source), source),
    )
    .map((section) => {
      const words = keywords.get(section.path);
      return words === undefined ? section : { ...section, keywords: words };
    });
}
