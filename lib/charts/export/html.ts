/** Renders figures as HTML fragments or as self-contained pages that work offline. */

import { DomainError, show } from "../../core/errors.ts";
import { escapeHtml } from "../../core/html-text.ts";
import { sha256Hex } from "../../core/random/sha256.ts";
import { captionOf, methodHtml } from "../caption.ts";
import type { Figure } from "../figure.ts";
import { isNarrow } from "../narrow.ts";
import { DEFAULT_WIDTH } from "../page-width.ts";
import { staticSvg } from "../svg/svg.ts";
import { FONT_FAMILY, plainLines, textWidth } from "../text.ts";
import { plotlyLibrary } from "./plotly-file.ts";

/** Escapes JavaScript source so that it cannot close its `<script>` element or open an HTML comment. */
export function inScript(source: string): string {
  return source.replace(/<(?=\/script|!--|script)/gi, "\\x3c");
}

/** Serializes a value as JSON that is safe inside a `<script>` element. */
export function jsonInScript(value: unknown): string {
  return JSON.stringify(value).replaceAll("<", "\\u003c");
}

/** Returns a figure's title as one line of plain text. */
export function figureTitle(figure: Figure): string {
  return plainLines((figure.layout.title as { text?: string } | undefined)?.text ?? "").join(" ");
}

/** Returns a figure's caption and its folded method as HTML, or an empty string if it has neither. */
export function captionHtml(
  figure: { readonly layout?: object },
  tag: "figcaption" | "p" = "figcaption",
): string {
  const caption = captionOf(figure);
  const style = "max-width:860px;margin:4px 0 0;font-size:13px;line-height:1.4;opacity:0.8";
  const text = escapeHtml(caption);
  const method = methodHtml(figure);
  // A paragraph cannot contain the folded element, and a figure must end with its caption.
  const [inside, after] = tag === "p" ? [text, method] : [text + method, ""];
  return (inside && `<${tag} style="${style}">${inside}</${tag}>`) + after;
}

/** Encodes text as base64 UTF-8. `btoa` expects one character per byte. */
export function base64(text: string): string {
  const bytesOf = (signs: string): string =>
    Array.from(new TextEncoder().encode(signs), (byte) => String.fromCharCode(byte)).join("");
  return btoa(text.replace(/\P{ASCII}+/gu, bytesOf));
}

/**
 * Wraps an SVG in an `<img>`. This keeps the SVG's element IDs from colliding with the page's IDs. It also
 * keeps HTML sanitizers from removing the SVG.
 */
export function svgImage(svg: string, title: string): string {
  return `<img alt="${escapeHtml(title)}" style="max-width:100%" src="data:image/svg+xml;base64,${base64(svg)}">`;
}

/** Lets a narrow screen show another SVG in place of the first image in some HTML. */
export function withNarrowSource(html: string, svg: string | undefined): string {
  if (svg === undefined) return html;
  const source = `<source media="screen and (max-width: 36rem)" srcset="data:image/svg+xml;base64,${base64(svg)}">`;
  return html.replace(/<img [^>]*>/, (image) => `<picture>${source}${image}</picture>`);
}

/** Returns the minimum width at which the figure's text is not clipped. Narrower pages scroll. */
function minWidth(figure: Figure): number {
  const { title, annotations = [], width } = figure.layout;
  const heading = plainLines((title as { text?: string } | undefined)?.text ?? "").map((line) =>
    textWidth(line, 17, true),
  );
  const words = annotations
    .filter((note) => note.xref === "paper" && note.xanchor === "left")
    .flatMap((note) =>
      plainLines(note.text ?? "").map((line) => textWidth(line, Number(note.font?.size ?? 12))),
    );
  // Labels were laid out for the figure's full width, and they still fit at 85% of it.
  const own = 0.85 * (width ?? DEFAULT_WIDTH);
  return Math.ceil(Math.max(own, ...heading.map((w) => w + 32), ...words.map((w) => w + 32)));
}

/**
 * Renders a figure as an HTML fragment for a page that has already loaded Plotly. The figure resizes with the
 * page and falls back to a static image if scripts are disabled.
 *
 * @param figure the result of a figure builder
 * @param options.id the element's ID; defaults to a hash of the figure
 * @param options.svg the fallback image; defaults to the output of `staticSvg`
 * @throws DomainError unless the ID is a letter followed by letters, digits, `-`, or `_`
 * @example
 * figureHtml(cdfFigure({ title: "T", x: { name: "latency" }, series: [{ name: "a", samples: [1] }] }), { id: "tail" }).includes('<div id="tail"'); // => true
 */
export function figureHtml(
  figure: Figure,
  options: { readonly id?: string; readonly svg?: string } = {},
): string {
  const { width, ...layout } = figure.layout;
  // Do not resize a narrow figure, because its legend is laid out for one exact width.
  const fixed = isNarrow(width);
  const content = jsonInScript({
    data: figure.data,
    layout: fixed ? figure.layout : { ...layout, autosize: true },
    config: { ...figure.config, responsive: !fixed, showSendToCloud: false },
  });
  const id = options.id ?? `figure-${sha256Hex(content).slice(0, 12)}`;
  if (!/^[A-Za-z][\w-]*$/.test(id))
    throw new DomainError(
      `figureHtml: id must be a letter followed by letters, digits, - or _, got ${show(id)}`,
    );
  const name = escapeHtml(figureTitle(figure));
  const size = `min-width:${minWidth(figure)}px;height:${figure.layout.height ?? 500}px`;
  return [
    `<figure class="protolab-figure" style="margin:0 0 24px;overflow-x:auto">`,
    `<div id="${id}" role="img" aria-label="${name}" style="${size}"></div>`,
    `<noscript>${svgImage(options.svg ?? staticSvg(figure), figureTitle(figure))}</noscript>`,
    `<script>(function () {`,
    `var figure = ${content};`,
    `function draw() { Plotly.newPlot("${id}", figure.data, figure.layout, figure.config); }`,
    `if (window.Plotly) draw(); else window.addEventListener("load", draw);`,
    `})();</script>`,
    `${captionHtml(figure)}</figure>`,
  ].join("\n");
}

/**
 * Renders figures as a single HTML page that embeds Plotly and works offline.
 *
 * @param figures the figures, from top to bottom
 * @param options.title the page title; defaults to the first figure's title
 * @throws DomainError if `figures` is empty
 * @example
 * standaloneHtml([cdfFigure({ title: "T", x: { name: "latency" }, series: [{ name: "a", samples: [1] }] })]).startsWith("<!DOCTYPE html>"); // => true
 */
export function standaloneHtml(
  figures: readonly Figure[],
  options: { readonly title?: string } = {},
): string {
  if (figures.length === 0)
    throw new DomainError("standaloneHtml: figures must contain at least one figure, got []");
  const title = options.title ?? figureTitle(figures[0]);
  const head = [
    `<style>body{margin:16px auto;padding:0 16px;max-width:1200px;background:#fff;font-family:${FONT_FAMILY}}</style>`,
    `<script>${inScript(plotlyLibrary())}</script>`,
  ];
  // Use numbered IDs, because two identical figures would have the same hash.
  const body = figures.map((figure, i) => figureHtml(figure, { id: `figure-${i + 1}` }));
  return htmlPage(title, head, body);
}

/** Returns a complete HTML page. Each part of the head and of the body gets a line, unless it is empty. */
export function htmlPage(title: string, head: readonly string[], body: readonly string[]): string {
  const lines = [
    "<!DOCTYPE html>",
    '<html lang="en">',
    "<head>",
    '<meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    `<title>${escapeHtml(title)}</title>`,
    ...head,
    "</head>",
    "<body>",
    ...body,
    "</body>",
    "</html>",
  ];
  return `${lines.filter((line) => line !== "").join("\n")}\n`;
}
