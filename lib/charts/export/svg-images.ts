/**
 * Converts Protolab's SVG to PNG with resvg, and to vector PDF with PDFKit. The same SVG gives the same bytes.
 *
 * The libraries load on first use, through `require`, which also keeps them out of all bundles.
 */

import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { UsageError } from "../../core/errors.ts";
import { packageFile } from "../../files/package-file.ts";
import { imageFonts, withFallbackFonts } from "./image-fonts.ts";

type Resvg = typeof import("@resvg/resvg-wasm");

/** The part of PDFKit's API that this module uses. */
interface PdfDocument extends Readable {
  registerFont(name: string, font: object): void;
  end(): void;
}
type PdfKit = { readonly PDFDocument: new (options: object) => PdfDocument };
type SvgToPdf = (document: PdfDocument, svg: string, x: number, y: number, options: object) => void;

/** PDF points per CSS pixel. */
const POINTS = 72 / 96;

/** Returns the size of an SVG document, in pixels. */
export function svgSize(svg: string): { readonly width: number; readonly height: number } {
  const root = /<svg\s[^>]*>/.exec(svg)?.[0] ?? "";
  const [width, height] = [/\swidth="([\d.]+)"/, /\sheight="([\d.]+)"/].map((at) =>
    Number(at.exec(root)?.[1]),
  );
  if (width > 0 && height > 0) return { width, height };
  throw new UsageError("exportFigures: the SVG must have a width and a height in pixels");
}

async function loadResvg(): Promise<Resvg> {
  const require = createRequire(import.meta.url);
  const library = require("@resvg/resvg-wasm") as Resvg;
  // Optimizing resvg takes longer than drawing a report's figures, so let V8 wait for more work.
  if (!("bun" in process.versions))
    (require("node:v8") as typeof import("node:v8")).setFlagsFromString("--wasm-tiering-budget=200000000");
  await library.initWasm(readFileSync(require.resolve("@resvg/resvg-wasm/index_bg.wasm")));
  return library;
}

/** resvg can be initialized only once, but a process may hold both the bundled and the plain library. */
const RESVG = Symbol.for("protolab.resvg");
const shared = globalThis as { [RESVG]?: Promise<Resvg> };

/** Rasterizes an SVG with `scale` image pixels per CSS pixel. */
export async function pngOf(svg: string, scale: number): Promise<Uint8Array> {
  shared[RESVG] ??= loadResvg();
  const fonts = imageFonts();
  const { family } = fonts[0];
  const renderer = new (await shared[RESVG]).Resvg(withFallbackFonts(svg), {
    fitTo: { mode: "zoom", value: scale },
    background: "white",
    font: {
      fontBuffers: fonts.map(({ bytes }) => bytes),
      defaultFontFamily: family,
      sansSerifFamily: family,
    },
  });
  // WebAssembly memory is not garbage-collected.
  try {
    const image = renderer.render();
    const png = image.asPng();
    image.free();
    return png;
  } finally {
    renderer.free();
  }
}

/** Converts an SVG to a one-page PDF of the same size, with selectable text and embedded font subsets. */
export function pdfOf(svg: string, title: string): Promise<Uint8Array> {
  const require = createRequire(import.meta.url);
  const { width, height } = svgSize(svg);
  const document = new (require("pdfkit") as PdfKit).PDFDocument({
    size: [width * POINTS, height * POINTS],
    margin: 0,
    // The default is Helvetica, which PDFKit does not embed.
    font: null,
    info: {
      Title: title,
      Creator: "Protolab",
      CreationDate: new Date(Date.UTC(2000, 0, 1)),
      // PDFKit derives the file's ID from this dictionary, so it must differ between figures.
      SourceHash: createHash("sha256").update(svg).digest("hex").slice(0, 16),
    },
  });
  const fonts = imageFonts();
  for (const [i, font] of fonts.entries()) document.registerFont(`font${i}`, font.open());
  const fontCallback = (family: string, bold: boolean): string => {
    const named = fonts.findIndex((font) => font.family === family && font.bold === bold);
    return `font${named >= 0 ? named : fonts.findIndex((font) => font.bold === bold)}`;
  };
  (require(packageFile("svg-to-pdfkit/source.js")) as SvgToPdf)(document, withFallbackFonts(svg), 0, 0, {
    fontCallback,
    // The SVG of a notebook must not pull in a local file.
    imageCallback: (link: string) => (link.startsWith("data:") ? link.replace(/\s+/g, "") : ""),
  });
  document.end();
  return buffer(document);
}
