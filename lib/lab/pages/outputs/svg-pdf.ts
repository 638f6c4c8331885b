/**
 * Converts a chart to PDF in a page that has no server. The browser lays the SVG out, and its shapes and texts are
 * copied as vectors. A library with its fonts would add over a megabyte to every report, so the text is in the reader's
 * Helvetica.
 */
import { element } from "../dom.ts";
import { rasterized } from "./save-figure.ts";
import { outlinesOf } from "./svg-shapes.ts";

/** PDF points per CSS pixel. */
const POINTS = 0.75;
/** Image pixels per CSS pixel, for a chart that cannot be copied as vectors. */
const RASTER_SCALE = 4;
/** The font size at which a character that Helvetica lacks is rasterized, in pixels. */
const GLYPH_SIZE = 96;

/** The elements that are copied. None of them can run or load anything while the SVG is in the page. */
const PLAIN = new Set("svg g defs clipPath title desc path rect line circle ellipse text tspan".split(" "));

const isPlain = (root: Element): boolean =>
  [root, ...root.querySelectorAll("*")].every(
    ({ localName, attributes }) =>
      PLAIN.has(localName) &&
      [...attributes].every(
        ({ name, value }) => !name.startsWith("on") && (name === "clip-path" || !value.includes("url(")),
      ),
  );

/** The codes of the characters beyond Latin-1 in PDF's WinAnsi encoding. A dash stands for the minus sign. */
const CODES: Readonly<Record<string, number>> = {
  "…": 0x85,
  "‘": 0x91,
  "’": 0x92,
  "“": 0x93,
  "”": 0x94,
  "•": 0x95,
  "–": 0x96,
  "−": 0x96,
  "—": 0x97,
};
/** Matches characters that Helvetica has, as group 1, or else one other character with its marks. */
const RUNS = new RegExp(`((?:[ -~\u00a0-\u00ff${Object.keys(CODES).join("")}](?!\\p{M}))+)|.\\p{M}*`, "gsu");

const numbers = (...values: readonly number[]): string =>
  values.map((value) => Number(value.toFixed(3))).join(" ");
const hex = (codes: readonly number[], digits = 2): string =>
  codes.map((code) => code.toString(16).padStart(digits, "0")).join("");
const matrixText = ({ a, b, c, d, e, f }: DOMMatrix): string => numbers(a, b, c, d, e, f);
const matrixOf = (node: SVGGraphicsElement): DOMMatrix => DOMMatrix.fromMatrix(node.getScreenCTM() ?? {});

function pathText(shape: SVGGeometryElement, matrix: DOMMatrix): string {
  const parts = outlinesOf(shape).flatMap(({ points, isClosed }) => [
    ...points
      .map((point) => point.matrixTransform(matrix))
      .map(({ x, y }, i) => `${numbers(x, y)} ${i === 0 ? "m" : "l"}`),
    ...(isClosed ? ["h"] : []),
  ]);
  return parts.join(" ");
}

/** Returns the operators that stencil a character, in a space whose unit is the font size and whose y points up. */
function glyphText(character: string, { fontWeight, fontFamily }: CSSStyleDeclaration): string {
  const side = 2 * GLYPH_SIZE;
  const context = new OffscreenCanvas(side, side).getContext("2d") as OffscreenCanvasRenderingContext2D;
  context.font = `${fontWeight} ${GLYPH_SIZE}px ${fontFamily}`;
  context.fillText(character, side / 4, (3 * side) / 4);
  const { data } = context.getImageData(0, 0, side, side);
  const bytes = new Array<number>((side * side) / 8).fill(0);
  for (let i = 0; i < side * side; i++) if (data[4 * i + 3] > 127) bytes[i >> 3] |= 128 >> (i & 7);
  return `2 0 0 2 -0.5 -0.5 cm BI /IM true /W ${side} /H ${side} /D [1 0] /F /AHx ID ${hex(bytes)}> EI`;
}

/** The drawing operators of a page, and the opacities that they use. */
class Contents {
  readonly operators: string[] = [];
  readonly opacities = new Set<string>();

  /** Returns the operators that select a color, or an empty string if it is invisible. */
  #paint(color: string, opacity: number, isStroke: boolean): string {
    const [red, green, blue, alpha = 1] = (color.match(/[\d.]+/g) ?? []).map(Number);
    if (red === undefined || alpha * opacity === 0) return "";
    const state = `${isStroke ? "CA" : "ca"} ${numbers(alpha * opacity)}`;
    this.opacities.add(state);
    return `/${state.replace(" ", "")} gs ${numbers(red / 255, green / 255, blue / 255)} ${isStroke ? "RG" : "rg"}`;
  }

  #shape(shape: SVGGeometryElement, style: CSSStyleDeclaration, opacity: number): void {
    const matrix = matrixOf(shape);
    const scale = Math.hypot(matrix.a, matrix.b);
    const width = Number.parseFloat(style.strokeWidth) * scale;
    const fill = this.#paint(style.fill, opacity * Number(style.fillOpacity), false);
    const stroke = width > 0 ? this.#paint(style.stroke, opacity * Number(style.strokeOpacity), true) : "";
    const path = fill || stroke ? pathText(shape, matrix) : "";
    if (path === "") return;
    const dashes = (style.strokeDasharray.match(/[\d.]+/g) ?? []).map((length) => Number(length) * scale);
    const pen = `${numbers(width)} w [${numbers(...dashes)}] 0 d ${style.strokeLinejoin === "round" ? 1 : 0} j`;
    this.operators.push(`${fill} ${stroke} ${pen} ${path} ${fill && stroke ? "B" : fill ? "f" : "S"}`);
  }

  #text(text: SVGTextElement, opacity: number): void {
    const walker = document.createTreeWalker(text, NodeFilter.SHOW_TEXT);
    let start = 0;
    for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
      if (node.parentElement?.localName === "title") continue;
      const style = getComputedStyle(node.parentElement as Element);
      const size = Number.parseFloat(style.fontSize);
      const fill = this.#paint(style.fill, opacity * Number(style.fillOpacity), false);
      for (const { 0: run, 1: known, index } of (node.textContent ?? "").matchAll(RUNS)) {
        if (fill === "" || start + index >= text.getNumberOfChars()) break;
        const { x, y } = text.getStartPositionOfChar(start + index);
        const origin = matrixText(matrixOf(text).translate(x, y).scale(size, -size));
        const codes = [...run].map((sign) => CODES[sign] ?? sign.charCodeAt(0));
        const font = Number(style.fontWeight) >= 600 ? "Bold" : "Plain";
        const drawn = known ? `BT /${font} 1 Tf <${hex(codes)}> Tj ET` : glyphText(run, style);
        this.operators.push(`q ${fill} ${origin} cm ${drawn} Q`);
      }
      start += node.textContent?.length ?? 0;
    }
  }

  /** Adds an element and its descendants. */
  add(node: Element, outerOpacity = 1): void {
    const style = getComputedStyle(node);
    const isHidden = style.display === "none" || style.visibility === "hidden";
    if (!(node instanceof SVGGraphicsElement) || node.matches("defs, clipPath") || isHidden) return;
    const opacity = outerOpacity * Number(style.opacity);
    const [, id = ""] = /#([^"')]+)/.exec(style.clipPath) ?? [];
    const clip = (node.getRootNode() as ShadowRoot).getElementById(id)?.firstElementChild;
    const path = clip instanceof SVGGeometryElement ? pathText(clip, matrixOf(node)) : "";
    this.operators.push(path === "" ? "q" : `q ${path} W n`);
    if (node instanceof SVGTextElement) this.#text(node, opacity);
    else if (node instanceof SVGGeometryElement) this.#shape(node, style, opacity);
    else for (const child of node.children) this.add(child, opacity);
    this.operators.push("Q");
  }
}

/** A page in CSS pixels, with y pointing down. Texts have one character per byte. */
interface Page {
  readonly width: number;
  readonly height: number;
  readonly operators: string;
  readonly resources: string;
  /** The object with the number 6, if the resources refer to it. */
  readonly image?: string;
}

const stream = (entries: string, bytes: string): string =>
  `<< ${entries} /Length ${bytes.length} >>\nstream\n${bytes}\nendstream`;

function vectorPage(svg: Element): Page {
  const host = element("div", { style: "all:initial;position:fixed;left:0;top:0;opacity:0" });
  // With collapsed spaces, the browser would count other characters than the text has.
  const style = element("style", {}, "svg { display: block } text, tspan { white-space: pre }");
  host.attachShadow({ mode: "open" }).append(style, svg);
  document.body.append(host);
  try {
    const contents = new Contents();
    contents.add(svg);
    const font = (name: string): string =>
      `<< /Type /Font /Subtype /Type1 /BaseFont /${name} /Encoding /WinAnsiEncoding >>`;
    const states = [...contents.opacities].map((state) => `/${state.replace(" ", "")} << /${state} >>`);
    const { width, height } = svg.getBoundingClientRect();
    const fonts = `/Plain ${font("Helvetica")} /Bold ${font("Helvetica-Bold")}`;
    const resources = `/Font << ${fonts} >> /ExtGState << ${states.join(" ")} >>`;
    return { width, height, resources, operators: contents.operators.join("\n") };
  } finally {
    host.remove();
  }
}

async function rasterPage(svg: string): Promise<Page> {
  const canvas = await rasterized(svg, RASTER_SCALE);
  const width = canvas.width / RASTER_SCALE;
  const height = canvas.height / RASTER_SCALE;
  const format = "/Subtype /Image /ColorSpace /DeviceRGB /BitsPerComponent 8 /Filter /DCTDecode";
  const jpeg = atob(canvas.toDataURL("image/jpeg", 0.95).split(",")[1]);
  return {
    width,
    height,
    operators: `${numbers(width, 0, 0, -height, 0, height)} cm /Chart Do`,
    resources: "/XObject << /Chart 6 0 R >>",
    image: stream(`${format} /Width ${canvas.width} /Height ${canvas.height}`, jpeg),
  };
}

function pdfFile({ width, height, operators, resources, image }: Page, title: string): Blob {
  const box = numbers(0, 0, POINTS * width, POINTS * height);
  const units = Array.from({ length: title.length }, (_, i) => title.charCodeAt(i));
  const objects = [
    "<< /Type /Catalog /Pages 2 0 R >>",
    "<< /Type /Pages /Kids [3 0 R] /Count 1 >>",
    `<< /Type /Page /Parent 2 0 R /MediaBox [${box}] /Contents 4 0 R /Resources << ${resources} >> >>`,
    stream("", `${numbers(POINTS, 0, 0, -POINTS, 0, POINTS * height)} cm\n${operators}`),
    `<< /Title <feff${hex(units, 4)}> /Creator (Protolab) >>`,
    ...(image === undefined ? [] : [image]),
  ];
  let file = "%PDF-1.4\n%\xe2\xe3\xcf\xd3\n";
  let table = `xref\n0 ${objects.length + 1}\n0000000000 65535 f \n`;
  for (const [i, object] of objects.entries()) {
    table += `${String(file.length).padStart(10, "0")} 00000 n \n`;
    file += `${i + 1} 0 obj\n${object}\nendobj\n`;
  }
  file += `${table}trailer\n<< /Size ${objects.length + 1} /Root 1 0 R /Info 5 0 R >>\nstartxref\n${file.length}\n%%EOF\n`;
  return new Blob([Uint8Array.from(file, (byte) => byte.charCodeAt(0))], { type: "application/pdf" });
}

/** Returns a one-page PDF of the SVG's size. An SVG with images, gradients, or patterns becomes one image. */
export async function pdfInPage(svg: string, title: string): Promise<Blob> {
  const root = new DOMParser().parseFromString(svg, "image/svg+xml").documentElement;
  return pdfFile(isPlain(root) ? vectorPage(root) : await rasterPage(svg), title);
}
