/** Downloads charts as SVG, PNG, or PDF files. */
import { fetchJson } from "./dom.ts";

/** Starts a browser download of `content`. */
export function download(content: Blob, name: string): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(content);
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
}

export function saveSvg(svg: string, name: string): void {
  download(new Blob([svg], { type: "image/svg+xml" }), `${name}.svg`);
}

/** PNGs are rendered at twice the size, for high-density screens. */
const SCALE = 2;

/**
 * Rasterizes an SVG and downloads it as a PNG.
 *
 * @throws Error if the browser cannot render it
 */
export async function savePng(svg: string, name: string): Promise<void> {
  const image = new Image();
  image.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(svg)}`;
  await image.decode();
  const canvas = document.createElement("canvas");
  canvas.width = image.naturalWidth * SCALE;
  canvas.height = image.naturalHeight * SCALE;
  canvas.getContext("2d")?.drawImage(image, 0, 0, canvas.width, canvas.height);
  const content = await new Promise<Blob | null>((resolve) => canvas.toBlob(resolve, "image/png"));
  if (content === null)
    throw new Error("the browser could not create the PNG; save the chart as SVG instead");
  download(content, `${name}.png`);
}

/** Downloads an SVG as a PDF, which the server writes as it does for an export. */
export async function savePdf(svg: string, name: string): Promise<void> {
  const { pdf } = await fetchJson<{ readonly pdf: string }>("POST", "/api/pdf", { svg, title: name });
  const bytes = Uint8Array.from(atob(pdf), (byte) => byte.charCodeAt(0));
  download(new Blob([bytes], { type: "application/pdf" }), `${name}.pdf`);
}
