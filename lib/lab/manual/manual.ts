/**
 * The manual as static files with relative links. The workbench serves them under `/manual/`, and a published
 * site has them in `manual/`.
 */

import { escapeHtml } from "../../core/html-text.ts";
import { formulasStyle } from "../server/notebook-view.ts";
import type { Pages } from "../site/pages.ts";
import { allSections, articleHtml, isNotebook, textOf } from "./articles.ts";
import { INDEX, manualSources, pagePath, rootFrom, withLinks } from "./sources.ts";

/** The addresses of the other main pages, relative to the folder above the manual. */
export interface MainPages {
  readonly home: string;
  readonly explore: string;
  /** True if the home page can open a notebook. */
  readonly isWorkbench?: true;
}

const POLICY = [
  "default-src 'none'",
  "script-src 'self' file:",
  "style-src 'self' file: 'unsafe-inline'",
  "img-src data:",
  "font-src data:",
  "base-uri 'none'",
  "form-action 'none'",
].join("; ");

/** Returns a function for each file of the manual that renders it, keyed by the file's path. */
export function manualFiles(pages: Pages, main: MainPages): ReadonlyMap<string, () => string> {
  const sources = manualSources();
  const contents = contentsHtml();
  return new Map([
    ["manual.css", () => pages["lab.css"] + pages["manual.css"]],
    ["formulas.css", formulasStyle],
    ["manual.js", () => pages["manual.js"]],
    // This is a script instead of JSON, because a page that is opened from disk cannot fetch files.
    ["sections.js", () => `globalThis.manualSections = ${JSON.stringify(allSections())};`],
    ...sources.map((source): [string, () => string] => [
      pagePath(source),
      () => pageHtml(source, sources, contents, main),
    ]),
  ]);
}

/** Returns the headings and links of the manual's index. The links are relative to the index. */
function contentsHtml(): string {
  const sections = articleHtml(INDEX).matchAll(/<h2[^>]*>(.*?)<\/h2>(.*?)(?=<h2|$)/gs);
  const lists = [...sections].map(([, title, body]) => {
    const links = body.match(/<a href="(?![a-z]+:).*?<\/a>/gs) ?? [];
    return `<p><strong>${title}</strong></p><ul>${links.map((link) => `<li>${link}</li>`).join("")}</ul>`;
  });
  return lists.join("\n");
}

function pageHtml(source: string, sources: readonly string[], contents: string, main: MainPages): string {
  const root = rootFrom(source);
  const article = withLinks(articleHtml(source), source, sources);
  const title = textOf(/<h1[^>]*>(.*?)<\/h1>/s.exec(article)?.[1] ?? "Manual");
  const navigation = withLinks(contents, INDEX, sources).replace(
    /<a href="([^"]*)"/g,
    (_, to: string) => `<a href="${root}${to}"${to === pagePath(source) ? ' aria-current="page"' : ""}`,
  );
  const formulas = article.includes('class="katex"')
    ? `<link rel="stylesheet" href="${root}formulas.css">`
    : "";
  const open =
    main.isWorkbench && isNotebook(source)
      ? `<p><a class="button main" href="${root}../${main.home}?open=${encodeURIComponent(source)}">Open in the workbench</a></p>`
      : "";
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${POLICY}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(title)} · Protolab</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="${root}manual.css">${formulas}
<script defer src="${root}manual.js"></script>
</head>
<body>
<header class="top"><a class="name" href="${root}../${main.home}">Protolab</a>
<nav aria-label="Pages"><a href="${root}../${main.home}">Home</a> <a href="${root}../${main.explore}">Explore</a> <a href="${root}index.html" aria-current="true">Manual</a></nav>
<input id="search" type="search" aria-label="Search the manual" placeholder="Search the manual" data-root="${root}"></header>
<div class="manual">
<main><section id="results" aria-label="Search results" hidden></section><article>
${open}${article}
</article></main>
<nav class="contents" aria-label="Manual">
${navigation}
</nav>
</div>
</body>
</html>
`;
}
