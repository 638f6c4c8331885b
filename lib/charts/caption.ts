/** A figure's short caption and its setup and method. They are stored in `layout.meta`, to travel with the JSON. */

import { latexText } from "../core/latex-text.ts";
import type { Figure } from "./figure.ts";
import { DEFAULT_WIDTH } from "./page-width.ts";
import { INK } from "./palette.ts";
import { escapeText, joinLines, plainLines, wrap } from "./text.ts";

/** The statements about a figure that it does not draw. */
export interface CaptionParts {
  /** Sentences that explain the marks. Omits the marks that the subtitle explains. */
  readonly marks: readonly string[];
  readonly note: string;
  /** Statements that limit what the values show. */
  readonly caveats: readonly string[];
  /** Reasons to distrust the values. */
  readonly warnings: readonly string[];
  readonly method: string;
}

/** A statement of a caption, and the fewer words that may replace it. Without any, only the method states it. */
export type ShortForm = readonly [full: string, short: string];

/** Number of words beyond which a caption uses short forms. */
const MAX_WORDS = 60;

/**
 * Returns the `meta` of a layout, or nothing if there is no statement.
 *
 * @param shortForms reword a long caption, and then leave statements out until it is short enough. The method
 *   gets the full statements.
 */
export function captionMeta(parts: CaptionParts, shortForms: readonly ShortForm[] = []): { meta?: object } {
  const warnings = parts.warnings.map((text) => `Warning: ${text}`);
  let caption = sentences([parts.note, ...parts.marks, ...parts.caveats, ...warnings]);
  let { method } = parts;
  const isLong = (): boolean => caption.split(" ").length > MAX_WORDS;
  const forms = isLong() ? shortForms.map((form) => form.map((text) => sentences([text]))) : [];
  for (const [full, short] of forms.sort((a, b) => Number(a[1] === "") - Number(b[1] === ""))) {
    if (short === "" && !isLong()) break;
    const shorter = ` ${caption}`.replace(` ${full}`, () => short && ` ${short}`).trim();
    if (shorter.length < caption.length) [caption, method] = [shorter, sentences([method, full])];
  }
  return caption + method === "" ? {} : { meta: { caption, ...parts, method } };
}

/** Returns the parts of the caption of a builder's figure. */
export const captionParts = ({ layout }: Figure): CaptionParts => ({
  marks: [],
  note: "",
  caveats: [],
  warnings: [],
  method: "",
  ...(layout as { meta?: object }).meta,
});

function textIn(layout: object | undefined, key: "caption" | "method"): string {
  const text = (layout as { meta?: Readonly<Record<string, unknown>> } | undefined)?.meta?.[key];
  return typeof text === "string" ? text : "";
}

/** Returns a figure's caption, or an empty string if it has none. */
export const captionOf = ({ layout }: { readonly layout?: object }): string => textIn(layout, "caption");

/** Returns a figure's setup and method, or an empty string if it has none. */
export const methodOf = ({ layout }: { readonly layout?: object }): string => textIn(layout, "method");

/** Returns a figure's setup and method as a folded HTML element, or an empty string if it has none. */
export function methodHtml(figure: { readonly layout?: object }): string {
  const method = escapeText(methodOf(figure));
  return (
    method && `<details><summary><small>Setup and method</small></summary><small>${method}</small></details>`
  );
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
 * Returns the paths and contents of a figure's caption and method files, if it has such text. The LaTeX
 * file is meant for `\caption{\protect\input{NAME.caption.tex}}`.
 *
 * @param path the figure's path without its extension
 */
export function captionFiles(
  path: string,
  figure: { readonly layout?: object },
): [path: string, text: string][] {
  const caption = captionOf(figure);
  const method = methodOf(figure);
  const files: [path: string, text: string][] = [
    [`${path}.caption.txt`, caption && `${caption}\n`],
    [`${path}.caption.tex`, caption && `${latexText(caption)}%\n`],
    [`${path}.method.txt`, method && `${method}\n`],
  ];
  return files.filter(([, text]) => text !== "");
}

const FOOTNOTE = "caption";
const isFootnote = (note: object): boolean => "name" in note && note.name === FOOTNOTE;
const footnoteHeight = (lines: number): number => 14 * lines + 10;

/** Draws the caption below the plot, for viewers that show nothing but the Plotly figure. */
export function withFootnote(figure: Figure): Figure {
  const { width = DEFAULT_WIDTH, height = 500, margin = {}, annotations = [] } = figure.layout;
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
