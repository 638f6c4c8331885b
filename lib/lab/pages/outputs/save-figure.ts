/** Downloads charts as SVG or PNG files. */

/** Returns a file's name without its folder and its extension. */
export const stemOf = (path: string): string => path.replace(/^.*\/|\.\w+$/g, "");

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

/** Draws an SVG on white, with `scale` image pixels per CSS pixel. */
export async function rasterized(svg: string, scale: number): Promise<HTMLCanvasElement> {
  const image = new Image();
  image.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(svg)}`;
  await image.decode();
  const canvas = document.createElement("canvas");
  canvas.width = image.naturalWidth * scale;
  canvas.height = image.naturalHeight * scale;
  const context = canvas.getContext("2d") as CanvasRenderingContext2D;
  context.fillStyle = "white";
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas;
}

/**
 * Downloads an SVG as a PNG.
 *
 * @throws Error if the browser cannot render it
 */
export async function savePng(svg: string, name: string): Promise<void> {
  const canvas = await rasterized(svg, SCALE);
  const content = await new Promise<Blob | null>((resolve) => canvas.toBlob(resolve, "image/png"));
  if (content === null)
    throw new Error("the browser could not create the PNG; save the chart as SVG instead");
  download(content, `${name}.png`);
}
