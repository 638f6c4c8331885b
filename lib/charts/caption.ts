/** A figure's caption: its method notes, stored in `layout.meta` so that they travel with the Plotly JSON. */
import { latexText } from "../core/latex-text.ts";
import type { Figure } from "./figure.ts";
import { INK } from "./palette.ts";
import { joinLines, plainLines, wrap } from "./text.ts";

/** Returns a figure's caption, or an empty string if it has none. */
export function captionOf({ layout }: { readonly layout?: object }): string {
  const caption = (layout as { meta?: { caption?: unknown } } | undefined)?.meta?.caption;
  return typeof caption === "string" ? caption : "";
}

/** Joins the non-empty parts and ends each with a period, unless it already ends a sentence. */
export function sentences(parts: readonly (string | false | undefined)[]): string {
  return parts
    .map((part) => (part || "").trim())
    .filter((part) => part !== "")
    .map((part) => (/[.?!]$/.test(part) ? part : `${part}.`))
    .join(" ");
}

/**
 * Returns the paths and contents of a figure's caption files, which are none if it has no caption. The LaTeX
 * file is meant for `\caption{\protect\input{NAME.caption.tex}}`.
 *
 * @param path the figure's path without its extension
 */
export function captionFiles(
  path: string,
  figure: { readonly layout?: object },
): [path: string, text: string][] {
  const caption = captionOf(figure);
  if (caption === "") return [];
  return [
    [`${path}.caption.txt`, `${caption}\n`],
    [`${path}.caption.tex`, `${latexText(caption)}%\n`],
  ];
}

const FOOTNOTE = "caption";
const isFootnote = (note: object): boolean => "name" in note && note.name === FOOTNOTE;
const footnoteHeight = (lines: number): number => 14 * lines + 10;

/** Draws the caption below the plot, for viewers that show nothing but the Plotly figure. */
export function withFootnote(figure: Figure): Figure {
  const { width = 860, height = 500, margin = {}, annotations = [] } = figure.layout;
  const lines = wrap(captionOf(figure), width - 32, 10.5);
  if (lines.length === 0 || annotations.some(isFootnote)) return figure;
  const added = footnoteHeight(lines.length);
  const b = (margin.b ?? 0) + added;
  const footnote = {
    name: FOOTNOTE,
    text: joinLines(lines),
    showarrow: false,
    xref: "paper",
    yref: "paper",
    x: 0,
    y: 0,
    xshift: 16 - (margin.l ?? 0),
    yshift: 7 - b,
    xanchor: "left",
    yanchor: "bottom",
    align: "left",
    borderpad: 0,
    font: { size: 10.5, color: INK.muted },
  } as const;
  const changes = {
    height: height + added,
    margin: { ...margin, b },
    annotations: [...annotations, footnote],
  };
  return { ...figure, layout: { ...figure.layout, ...changes } };
}

/** Undoes `withFootnote`, for pages that show the caption as text. */
export function withoutFootnote<F extends { readonly layout?: object }>(figure: F): F {
  const { height = 0, margin = {}, annotations } = (figure.layout ?? {}) as Figure["layout"];
  if (captionOf(figure) === "" || !Array.isArray(annotations)) return figure;
  const footnote = annotations.find(isFootnote);
  if (footnote === undefined) return figure;
  const added = footnoteHeight(plainLines(footnote.text ?? "").length);
  const changes = {
    height: height - added,
    margin: { ...margin, b: (margin.b ?? 0) - added },
    annotations: annotations.filter((note) => note !== footnote),
  };
  return { ...figure, layout: { ...figure.layout, ...changes } };
}
