/**
 * Typesets a report's math with KaTeX and embeds the fonts that it needs.
 *
 * Each formula also gets MathML, for screen readers and copying. MathML alone is not enough, because browsers
 * need a math font to position subscripts and superscripts, and most machines have none.
 */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import katex from "katex";
import { messageOf } from "../../core/errors.ts";
import { escapeHtml } from "../../core/html-text.ts";

/**
 * Typesets a TeX formula. Invalid TeX is shown verbatim, with the reason.
 *
 * @param output use `mathml` to extract plain text, such as for the table of contents
 */
export function typeset(
  tex: string,
  display: boolean,
  output: "htmlAndMathml" | "mathml" = "htmlAndMathml",
): string {
  try {
    return katex.renderToString(tex, {
      output,
      displayMode: display,
      fleqn: true,
      throwOnError: true,
      strict: "ignore",
    });
  } catch (error) {
    const why = error instanceof katex.ParseError ? error.rawMessage : messageOf(error);
    const note =
      output === "mathml" ? "" : ` <small class="formula-error">(LaTeX: ${escapeHtml(why)})</small>`;
    return `<code class="formula-error">${escapeHtml(tex)}</code>${note}`;
  }
}

const ENTITIES: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', "#39": "'" };

/** Typesets the formulas that a result's HTML marks, in place of their text. */
export const withTypesetFormulas = (html: string): string =>
  html.replace(
    /<span class="tex( inline)?" title="([^"]*)">[^<]*<\/span>/g,
    (_, inline: string | undefined, tex: string) =>
      typeset(
        tex.replace(/&(amp|lt|gt|quot|#39);/g, (_, name: string) => ENTITIES[name]),
        inline === undefined,
      ),
  );

/**
 * Fonts that are embedded in every report that has math. `BY_CLASS` lists the fonts that are embedded only if
 * the page uses a particular KaTeX CSS class.
 */
const BASE_FONTS = [
  "Main-Regular",
  "Math-Italic",
  "Size1-Regular",
  "Size2-Regular",
  "Size3-Regular",
  "Size4-Regular",
];
const BY_CLASS: readonly (readonly [RegExp, string])[] = [
  [/\bmath(?:bf|bfit)\b|\btextbf\b/, "Main-Bold"],
  [/\bmathit\b|\btextit\b/, "Main-Italic"],
  [/\bboldsymbol\b/, "Math-BoldItalic"],
  [/\bmathcal\b/, "Caligraphic-Regular"],
  [/\bmathbb\b|\bamsrm\b/, "AMS-Regular"],
  [/\bmathsf\b|\btextsf\b/, "SansSerif-Regular"],
  [/\bmathtt\b|\btexttt\b/, "Typewriter-Regular"],
  [/\bmathscr\b/, "Script-Regular"],
  [/\bmathfrak\b/, "Fraktur-Regular"],
];

/** The terms of KaTeX's fonts, which differ from those of its code. Each font's name table also states them. */
const FONT_NOTICE =
  "KaTeX's fonts are copyright 2009-2010 Design Science, Inc. and 2014-2018 Khan Academy. They are licensed " +
  "under the SIL Open Font License, Version 1.1 (scripts.sil.org/OFL), with their names as Reserved Font Names.";

/**
 * Returns KaTeX's CSS with its license notices and the fonts that the page uses, or an empty string if the
 * page has no math.
 */
export function formulaStyle(html: string): string {
  if (!html.includes('class="katex"')) return "";
  const folder = dirname(createRequire(import.meta.url).resolve("katex/dist/katex.min.css"));
  const fonts = [...BASE_FONTS, ...BY_CLASS.filter(([used]) => used.test(html)).map(([, font]) => font)];
  const license = readFileSync(join(folder, "..", "LICENSE"), "utf8").trim();
  const style = readFileSync(join(folder, "katex.min.css"), "utf8").replace(
    /@font-face\{[^}]*\}/g,
    (face) => {
      const file = /url\(fonts\/KaTeX_([\w-]+)\.woff2\)/.exec(face)?.[1];
      if (file === undefined || !fonts.includes(file)) return "";
      const data = readFileSync(join(folder, "fonts", `KaTeX_${file}.woff2`)).toString("base64");
      return face.replace(/src:[^;}]*/, `src:url(data:font/woff2;base64,${data}) format("woff2")`);
    },
  );
  return `/*! KaTeX ${katex.version}\n\n${license}\n\n${FONT_NOTICE}\n*/\n${style}`;
}
