/**
 * The fonts of PNG and PDF files. They come from packages, so the output does not depend on installed fonts.
 *
 * Arimo has the metrics of Helvetica, which the layout assumes, and covers Latin, Greek, and Cyrillic. Two of
 * KaTeX's fonts supply the mathematical symbols that it lacks.
 */

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { packageFile } from "../../files/package-file.ts";

/** A TrueType font. `family` is the name inside the file. */
export interface ImageFont {
  readonly family: string;
  readonly bold: boolean;
  readonly bytes: Buffer;
  /** Parses the font for one PDF. A shared copy would remember glyphs, so that a PDF depended on earlier ones. */
  open(): object;
  has(character: string): boolean;
}

interface Fontkit {
  create(bytes: Buffer): {
    readonly familyName: string;
    readonly GPOS: unknown;
    hasGlyphForCodePoint(codePoint: number): boolean;
  };
}

/** Font files in order of preference. */
const FILES = [
  "@expo-google-fonts/arimo/400Regular/Arimo_400Regular.ttf",
  "@expo-google-fonts/arimo/700Bold/Arimo_700Bold.ttf",
  "katex/dist/fonts/KaTeX_Main-Regular.ttf",
  "katex/dist/fonts/KaTeX_AMS-Regular.ttf",
];

let fonts: readonly ImageFont[] | undefined;

/** Returns the fonts, loading them on the first call. The first one is the default. */
export function imageFonts(): readonly ImageFont[] {
  const require = createRequire(import.meta.url);
  fonts ??= FILES.map((file) => {
    const bytes = readFileSync(packageFile(file));
    const fontkit = require("fontkit") as Fontkit;
    const font = fontkit.create(bytes);
    return {
      family: font.familyName,
      bold: file.includes("Bold"),
      bytes,
      // Decoding the kerning table takes half of the time of a PDF, so all copies share it.
      open: () => Object.create(fontkit.create(bytes), { GPOS: { value: font.GPOS } }),
      has: (character) => font.hasGlyphForCodePoint(character.codePointAt(0) ?? 0),
    };
  });
  return fonts;
}

const TEXT_ELEMENT = /<text[\s>][\s\S]*?<\/text>/g;
const NOT_ASCII = /\P{ASCII}/gu;

const fontFor = (character: string): ImageFont | undefined =>
  imageFonts().find((font) => !font.bold && font.has(character));

/**
 * Returns the characters in an SVG's visible text that no font covers. For PDF, it includes combining marks,
 * such as the bar of x̄, because svg-to-pdfkit drops glyphs of zero width.
 */
export function missingCharacters(svg: string, format: "png" | "pdf"): string[] {
  const characters = new Set(svg.match(TEXT_ELEMENT)?.join("").normalize().match(NOT_ASCII));
  return [...characters].filter(
    (character) => fontFor(character) === undefined || (format === "pdf" && /\p{Mn}/u.test(character)),
  );
}

/** Names the font of each character that the default font lacks, because PDFKit has no font fallback. */
export function withFallbackFonts(svg: string): string {
  return svg.replace(TEXT_ELEMENT, (text) =>
    text.normalize().replace(NOT_ASCII, (character) => {
      const font = fontFor(character);
      if (font === undefined || font === imageFonts()[0]) return character;
      return `<tspan font-family="${font.family}" font-weight="normal">${character}</tspan>`;
    }),
  );
}
