/**
 * Renders images in a browser, for the two cases that `staticSvg` and the bundled fonts do not cover: Plotly
 * JSON that was edited or written by hand, and text in other scripts, such as Chinese.
 */
import { createHash } from "node:crypto";
import { escapeHtml } from "../../core/html-text.ts";
import type { Figure } from "../figure.ts";
import { type BrowserPage, openPage } from "./browser-page.ts";
import { plotlyLibrary } from "./plotly-file.ts";
import { svgSize } from "./svg-images.ts";

/**
 * Script that renders a figure in the page. It is a string because a compiled function may call compiler
 * helpers that the page lacks. Plotly gives clip paths random IDs, so the script reseeds `Math.random` for
 * each figure.
 */
const RENDER_SCRIPT = `async (figure) => {
  let state = 1;
  Math.random = () => (state = (state * 48271) % 2147483647) / 2147483647;
  const { width, height } = figure.layout;
  return Plotly.toImage(figure, { format: "svg", width, height, imageDataOnly: true });
}`;

/** Script that selects the characters that are drawn like an unassigned code point, as an empty box. */
const WITHOUT_FONT_SCRIPT = `(characters) => {
  const drawn = (character) => {
    const canvas = Object.assign(document.createElement("canvas"), { width: 48, height: 48 });
    Object.assign(canvas.getContext("2d"), { font: "24px sans-serif" }).fillText(character, 8, 32);
    return canvas.toDataURL();
  };
  const box = drawn(String.fromCodePoint(0x50000));
  return characters.filter((character) => drawn(character) === box);
}`;

/** A browser that starts on first use. Its methods throw `NoBrowserError` if none is available. */
export class BrowserImages {
  readonly #signal: AbortSignal | undefined;
  #opened: Promise<BrowserPage> | undefined;

  constructor(signal: AbortSignal | undefined) {
    this.#signal = signal;
  }

  /** Renders a figure with Plotly, at the size in its layout. */
  async svg(figure: Figure): Promise<string> {
    const page = await this.#page();
    if (await page.evaluate('typeof Plotly === "undefined"')) await page.evaluate(`${plotlyLibrary()}\n;0`);
    return cleanSvg(String(await page.evaluate(`(${RENDER_SCRIPT})(${JSON.stringify(figure)})`)));
  }

  /** Rasterizes an SVG with `scale` image pixels per CSS pixel. */
  async png(svg: string, scale: number): Promise<Uint8Array> {
    const page = await this.#page();
    const { width, height } = svgSize(svg);
    const data = await page.evaluate(`(async () => {
      const image = new Image();
      image.src = "data:image/svg+xml," + encodeURIComponent(${JSON.stringify(svg)});
      await image.decode();
      const canvas = document.createElement("canvas");
      [canvas.width, canvas.height] = [${Math.round(width * scale)}, ${Math.round(height * scale)}];
      canvas.getContext("2d").drawImage(image, 0, 0, canvas.width, canvas.height);
      return canvas.toDataURL().split(",")[1];
    })()`);
    return Buffer.from(String(data), "base64");
  }

  /** Prints an SVG as a one-page vector PDF of the same size. */
  async pdf(svg: string, title: string): Promise<Uint8Array> {
    const page = await this.#page();
    const { width, height } = svgSize(svg);
    const style = `@page{size:${width}px ${height}px;margin:0}body{margin:0}svg{display:block}`;
    const html = `<title>${escapeHtml(title)}</title><style>${style}</style>${svg}`;
    await page.evaluate(`void (document.body.innerHTML = ${JSON.stringify(html)})`);
    const options = { preferCSSPageSize: true, printBackground: true, pageRanges: "1" };
    const { data } = await page.send("Page.printToPDF", options);
    await page.evaluate("document.body.replaceChildren()");
    return withoutDates(Buffer.from(String(data), "base64"));
  }

  /** Returns the characters for which the browser has no font. */
  async withoutFont(characters: readonly string[]): Promise<string[]> {
    const page = await this.#page();
    return (await page.evaluate(`(${WITHOUT_FONT_SCRIPT})(${JSON.stringify(characters)})`)) as string[];
  }

  /** Stops the browser if it was started. */
  async close(): Promise<void> {
    await (await this.#opened?.catch(() => undefined))?.close();
  }

  #page(): Promise<BrowserPage> {
    this.#opened ??= openPage(this.#signal);
    return this.#opened;
  }
}

const TAG = /<([A-Za-z][\w:]*)((?:\s+[\w:.-]+="[^"]*")+)\s*(\/?)>/g;
const ATTRIBUTE = /[\w:.-]+="[^"]*"/g;

/**
 * Sorts each tag's attributes by name, because Plotly's order differs between the first and later renders.
 */
function sortedAttributes(svg: string): string {
  return svg.replace(TAG, (_, name: string, attributes: string, end: string) => {
    const sorted = (attributes.match(ATTRIBUTE) ?? []).sort((a, b) => (a < b ? -1 : 1));
    return `<${name} ${sorted.join(" ")}${end}>`;
  });
}

/**
 * Makes an SVG's IDs deterministic and unique, so that several SVGs can be embedded in one page. IDs are
 * numbered in order and prefixed with a hash of the content.
 */
export function cleanSvg(drawn: string): string {
  const svg = sortedAttributes(drawn);
  const ids = [...new Set([...svg.matchAll(/\sid="([^"]+)"/g)].map((match) => match[1]))];
  const numbered = new Map(ids.map((id, i) => [id, `i${i + 1}`]));
  const renamed = (prefix: string) =>
    svg
      .replace(/\sid="([^"]+)"/g, (_, id: string) => ` id="${prefix}${numbered.get(id) ?? id}"`)
      .replace(
        /(url\((?:&quot;|['"])?#|href="#)([^"')&]+)/g,
        (_, open: string, id: string) => `${open}${prefix}${numbered.get(id) ?? id}`,
      );
  const contentHash = createHash("sha256").update(renamed("")).digest("hex").slice(0, 8);
  return `${renamed(`f${contentHash}-`).trim()}\n`;
}

/** Replaces a PDF's timestamps with a fixed date of the same length, so that byte offsets stay valid. */
function withoutDates(pdf: Uint8Array): Uint8Array {
  const text = Buffer.from(pdf).toString("latin1");
  const fixed = text.replace(
    /\/(CreationDate|ModDate) \(D:\d{14}/g,
    (_, name: string) => `/${name} (D:20000101000000`,
  );
  return Buffer.from(fixed, "latin1");
}
