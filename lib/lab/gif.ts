/**
 * Encodes animated GIFs, for sites that do not accept video. Each frame stores only the pixels that changed.
 */
import gifenc from "gifenc/dist/gifenc.js";

/** RGBA pixel data, as returned by a canvas. */
export type Pixels = Uint8ClampedArray | Uint8Array;

/** A GIF palette has 256 entries. One is reserved for transparent (unchanged) pixels. */
const MAX_COLORS = 255;

/**
 * Encodes frames as a looping GIF.
 *
 * @param pictures the frames, which must all have the same size
 * @param seconds the duration of each frame. The format has a resolution of 0.01 s.
 */
export function gif(
  pictures: readonly Pixels[],
  width: number,
  height: number,
  seconds: number,
): Uint8Array<ArrayBuffer> {
  const file = gifenc.GIFEncoder();
  let before: Uint32Array | undefined;
  for (const pixels of pictures) {
    const palette = gifenc.quantize(pixels, MAX_COLORS);
    const indices = gifenc.applyPalette(pixels, palette);
    const now = new Uint32Array(pixels.buffer, pixels.byteOffset, width * height);
    const transparentIndex = palette.length;
    if (before !== undefined)
      for (let i = 0; i < now.length; i++) if (now[i] === before[i]) indices[i] = transparentIndex;
    palette.push([0, 0, 0]);
    file.writeFrame(indices, width, height, {
      palette,
      delay: 1000 * seconds,
      transparent: true,
      transparentIndex,
      dispose: 1,
    });
    before = now;
  }
  file.finish();
  return file.bytes();
}
