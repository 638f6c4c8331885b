/**
 * Measures, wraps, and escapes figure text.
 *
 * Layout is computed without a browser, so widths are estimated from the advance widths that Helvetica and
 * Arial share, in thousandths of the font size. A machine without these fonts or Liberation Sans falls back
 * to the wider DejaVu Sans, so estimates allow for that to avoid clipped text.
 */

/** The font stack of all figures. The first three fonts have identical metrics. */
export const FONT_FAMILY = "Helvetica, Arial, Liberation Sans, sans-serif";

const CLASSES: readonly (readonly [RegExp, number])[] = [
  [/[ijl|'’]/, 222],
  [/[ .,:;!/ft[\]\\I·]/, 278],
  [/[-r()`"*⁰¹²³⁴-⁹⁻]/, 340],
  [/[cksvxyzJ]/, 500],
  [/[a-z0-9?_$#]/, 556],
  [/[=+<>±×÷~−≤≥–]/, 584],
  [/[FTZL]/, 611],
  [/[ABEKPSVXY&]/, 667],
  [/[CDHNRUw]/, 722],
  [/[GOQ]/, 778],
  [/[mM]/, 833],
  [/[W%@—→…]/, 950],
];

/**
 * How much wider text can be in DejaVu Sans, plain or bold, than in regular Helvetica. These are the largest
 * ratios measured in Chromium on titles and notes.
 */
const WIDEST = { plain: 1.17, bold: 1.33 } as const;

const advances = new Map<string, number>();

/** Finds and stores a letter's advance width. Wrapping measures the same letters many times. */
function measure(letter: string): number {
  const advance = CLASSES.find(([letters]) => letters.test(letter))?.[1] ?? 600;
  advances.set(letter, advance);
  return advance;
}

/** Estimates the width of one line in pixels, assuming the widest fallback font. */
export function textWidth(text: string, size: number, bold = false): number {
  let sum = 0;
  for (const letter of text) sum += advances.get(letter) ?? measure(letter);
  return (sum / 1000) * size * (bold ? WIDEST.bold : WIDEST.plain);
}

/** Wraps text into lines at most `width` pixels wide. A word longer than a line is split, at a hyphen if it has one. */
export function wrap(text: string, width: number, size: number, bold = false): string[] {
  const lines: string[] = [];
  let line = "";
  for (const word of text.split(/\s+/).filter((part) => part !== "")) {
    const longer = line === "" ? word : `${line} ${word}`;
    if (textWidth(longer, size, bold) <= width) {
      line = longer;
      continue;
    }
    if (line !== "") lines.push(line);
    line = word;
    while (textWidth(line, size, bold) > width && line.length > 1) {
      let cut = line.length - 1;
      while (cut > 1 && textWidth(line.slice(0, cut), size, bold) > width) cut--;
      cut = line.lastIndexOf("-", cut - 1) + 1 || cut;
      lines.push(line.slice(0, cut));
      line = line.slice(cut);
    }
  }
  if (line !== "") lines.push(line);
  return lines;
}

/** Returns the width of a text's longest word, in pixels. */
export const wordWidth = (text: string, size: number, bold = false): number =>
  Math.max(...text.split(/\s+/).map((word) => textWidth(word, size, bold)));

/** Like `wrap`, but balances the line lengths so that the last line is not a single word. */
export function wrapEvenly(text: string, width: number, size: number, bold = false): string[] {
  const lines = wrap(text, width, size, bold);
  let narrow = Math.min(width, Math.max(width / 2, wordWidth(text, size, bold)));
  let wide = width;
  for (let i = 0; i < 8 && lines.length > 1; i++) {
    const middle = (narrow + wide) / 2;
    if (wrap(text, middle, size, bold).length > lines.length) narrow = middle;
    else wide = middle;
  }
  return lines.length > 1 ? wrap(text, wide, size, bold) : lines;
}

/** Spells the units of formatted quantities for print, such as `800 µs` and `200/s`. */
export const withPrintUnits = (text: string): string =>
  text.replace(/(?<=\d) 1\/s/g, "/s").replace(/(?<=\d) us\b/g, " µs");

/** Escapes user text so that Plotly does not interpret it as tags or entities. */
export function escapeText(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}

/** Escapes lines and joins them with `<br>` for Plotly. */
export function joinLines(lines: readonly string[]): string {
  return lines.map(escapeText).join("<br>");
}

/** Converts Plotly text to plain lines: splits at `<br>`, strips other tags, and decodes entities. */
export function plainLines(text: string): string[] {
  return text.split(/<br\s*\/?>/).map((line) =>
    line
      .replace(/<\/?[a-z][^>]*>/gi, "")
      .replaceAll("&lt;", "<")
      .replaceAll("&gt;", ">")
      .replaceAll("&amp;", "&"),
  );
}
