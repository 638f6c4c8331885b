/** Renders cell outputs as HTML, using the richest MIME type that works offline. */

import { stripVTControlCharacters } from "node:util";
import { captionOf, methodHtml, withoutFootnote } from "../../charts/caption.ts";
import { INNER_CHART_MIME, NARROW_MIME } from "../../charts/display-symbols.ts";
import { base64, withNarrowSource } from "../../charts/export/html.ts";
import { typeset, withTypesetFormulas } from "../../charts/export/typeset.ts";
import { plainLines } from "../../charts/text.ts";
import { escapeHtml } from "../../core/html-text.ts";
import { ignoredAttributes } from "../../upgrade/figure.ts";
import { figureData } from "../../views/export/report-parts.ts";
import { isPlotlyFigure, type MimeBundle, PLOTLY_MIME, type PlotlyFigure } from "../mime.ts";
import { joined, type MultilineText, type Output } from "../notebook-file.ts";
import { FALSE_CLAIM } from "../summary-outputs.ts";
import { pageFigure } from "./figures.ts";
import type { MarkdownRenderer } from "./markdown.ts";
import { sanitizeHtml } from "./sanitize-html.ts";

const IMAGES = ["image/svg+xml", "image/png", "image/jpeg", "image/gif", "image/webp"] as const;
const DEFAULT_HEIGHT = 450;

/** Renders the outputs of one report and collects its figures, for which the page needs Plotly. */
export class OutputRenderer {
  readonly figures: PlotlyFigure[] = [];
  readonly #markdown: MarkdownRenderer;
  readonly #charts: "live" | "still";

  /**
   * @param markdown renders Markdown outputs
   * @param charts `still` uses each chart's static image, for pages without Plotly
   */
  constructor(markdown: MarkdownRenderer, charts: "live" | "still" = "live") {
    this.#markdown = markdown;
    this.#charts = charts;
  }

  render(output: Output): string {
    switch (output.output_type) {
      case "stream": {
        return streamHtml(output.name, asPrinted(joined(output.text)));
      }
      case "error": {
        const trace = stripVTControlCharacters(output.traceback.join("\n"));
        const head = `${output.ename}: ${output.evalue}`;
        const text = trace.includes(output.evalue) ? trace : `${head}\n${trace}`;
        return `<pre class="error">${escapeHtml(text)}</pre>\n`;
      }
      default:
        return this.#bundle(output.data);
    }
  }

  #bundle(data: MimeBundle): string {
    const figure = data[PLOTLY_MIME];
    if (isPlotlyFigure(figure))
      return this.#charts === "live"
        ? this.#figure(withoutFootnote(figure), data)
        : stillFigure(figure, data);
    const html = textOf(data["text/html"]);
    if (html !== undefined) {
      const clean = sanitizeHtml(html);
      // Script-generated HTML is empty after sanitizing. In that case, fall through to another MIME type.
      if (/<img/.test(clean) || clean.replace(/<[^>]*>/g, "").trim() !== "")
        return this.#html(withNarrowSource(withTypesetFormulas(clean), narrowOf(data)), data);
    }
    const image = imageOf(data);
    if (image !== undefined) return `<figure class="picture">${image}</figure>\n`;
    const latex = textOf(data["text/latex"]);
    if (latex !== undefined)
      return `<div class="formula">${typeset(latex.trim().replace(/^\$\$?([\s\S]*?)\$\$?$/, "$1"), true)}</div>\n`;
    const markdown = textOf(data["text/markdown"]);
    if (markdown !== undefined) return `<div class="html">${this.#markdown.renderText(markdown)}</div>\n`;
    const text = textOf(data["text/plain"]);
    return text === undefined || text === ""
      ? ""
      : `<pre class="result">${escapeHtml(asPrinted(text))}</pre>\n`;
  }

  /** Adds a figure to the page. Returns its ID, and the element that holds it. */
  #add(figure: PlotlyFigure): readonly [id: string, script: string] {
    const added = pageFigure(figure);
    const id = `figure-${this.figures.push(added)}`;
    return [id, figureData(id, added)];
  }

  #html(html: string, data: MimeBundle): string {
    const figure = data[INNER_CHART_MIME];
    if (this.#charts === "still" || !isPlotlyFigure(figure)) return `<div class="html">${html}</div>\n`;
    const [id, script] = this.#add(figure);
    return `<div class="html" data-figure="${id}">${html}${script}</div>\n`;
  }

  /** Renders a chart as its SVG, which responds once it is used. Plotly draws one without an SVG at once. */
  #figure(figure: PlotlyFigure, data: MimeBundle): string {
    const [id, script] = this.#add(figure);
    const { width, height } = (figure.layout ?? {}) as { width?: unknown; height?: unknown };
    const pixels = typeof height === "number" ? height : DEFAULT_HEIGHT;
    // A figure with a width has a pixel-exact layout, so scale it down if necessary instead of reflowing it.
    const fixed = typeof width === "number";
    const size = fixed ? `width:${width}px;height:${pixels}px;--width:${width}` : `height:${pixels}px`;
    const label = escapeHtml(titleOf(figure) ?? `Figure ${this.figures.length}`);
    const still = imageOf(data);
    const lost = ignoredAttributes(figure).map(
      (attribute) =>
        `<p class="old-note">This chart is drawn by Plotly 3, which does not support ${escapeHtml(attribute)}.</p>`,
    );
    const after = `${lost.join("")}${figcaption(figure)}</figure>\n`;
    if (still !== undefined && "image/svg+xml" in data)
      return `<figure class="chart" data-figure="${id}">${withNarrowSource(still, narrowOf(data))}${script}${after}`;
    const fallback = still ?? `<p>${label}: enable JavaScript to see this interactive chart.</p>`;
    return (
      `<figure class="chart"><div class="plot${fixed ? " fixed" : ""}" id="${id}" role="img" aria-label="${label}" style="${size}"></div>` +
      `${script}<noscript>${fallback}</noscript>${after}`
    );
  }
}

/** The start of the line that `claim` prints. */
const CLAIM = "holds: ";

/** Renders printed text. Consecutive lines that `claim` printed become a list of checked statements. */
function streamHtml(name: string, text: string): string {
  return text
    .split(new RegExp(`((?:^(?:${CLAIM}|${FALSE_CLAIM}).*\\n?)+)`, "m"))
    .map((part, i) => {
      if (i % 2 === 0)
        return part.trim() === "" ? "" : `<pre class="${name}">${escapeHtml(part.trimEnd())}</pre>\n`;
      const claims = part.trimEnd().split("\n");
      const items = claims.map((line) =>
        line.startsWith(FALSE_CLAIM)
          ? `<li><mark>Does not hold:</mark> ${escapeHtml(line.slice(FALSE_CLAIM.length))}</li>`
          : `<li><b>Holds:</b> ${escapeHtml(line.slice(CLAIM.length))}</li>`,
      );
      return `<ul class="claims">${items.join("")}</ul>\n`;
    })
    .join("");
}

function stillFigure(figure: PlotlyFigure, data: MimeBundle): string {
  const still = imageOf(data);
  const title = escapeHtml(titleOf(figure) ?? "Figure");
  return still === undefined
    ? `<div class="html" data-plotly="${escapeHtml(JSON.stringify(pageFigure(figure)))}">${title}: open the report to see this interactive chart.</div>\n`
    : `<figure class="picture">${withNarrowSource(still, narrowOf(data))}${figcaption(figure)}</figure>\n`;
}

/** Returns the SVG of a chart's narrow layout, if it has one. */
const narrowOf = (data: MimeBundle): string | undefined =>
  textOf((data[NARROW_MIME] as { readonly svg?: unknown } | null | undefined)?.svg);

function figcaption(figure: PlotlyFigure): string {
  const caption = escapeHtml(captionOf(figure)) + methodHtml(figure);
  return caption === "" ? "" : `<figcaption>${caption}</figcaption>`;
}

export function titleOf(figure: PlotlyFigure): string | undefined {
  const title = (figure.layout as { title?: unknown } | undefined)?.title;
  const text = typeof title === "string" ? title : (title as { text?: unknown } | undefined)?.text;
  return typeof text === "string" ? plainLines(text).join(" ") : undefined;
}

function textOf(value: unknown): string | undefined {
  if (typeof value === "string") return value;
  return Array.isArray(value) ? joined(value as MultilineText) : undefined;
}

function imageOf(data: MimeBundle): string | undefined {
  for (const mime of IMAGES) {
    const content = textOf(data[mime]);
    if (content === undefined) continue;
    // Use a data URL in an <img>, so that an SVG's scripts do not run and its IDs cannot collide.
    const encoded = mime === "image/svg+xml" ? base64(content) : content.replace(/\s/g, "");
    const alt = escapeHtml(textOf(data["text/plain"]) ?? "picture");
    return `<img src="data:${mime};base64,${encoded}" alt="${alt}">`;
  }
  return undefined;
}

/**
 * Returns text as a terminal would show it: without color codes, and with only the last version of a line
 * that was overwritten with carriage returns.
 */
function asPrinted(text: string): string {
  return stripVTControlCharacters(text)
    .replaceAll("\r\n", "\n")
    .split("\n")
    .map(
      (line) =>
        line
          .split("\r")
          .filter((part) => part !== "")
          .at(-1) ?? "",
    )
    .join("\n")
    .trimEnd();
}
