/** Type declarations for the parts of gifenc that Protolab uses. The package has none. */
declare module "gifenc/dist/gifenc.js" {
  type Palette = [red: number, green: number, blue: number][];
  type Pixels = Uint8ClampedArray | Uint8Array;

  interface Frame {
    readonly palette: Palette;
    /** The duration of the frame, in milliseconds. */
    readonly delay: number;
    readonly transparent: boolean;
    readonly transparentIndex: number;
    /** The disposal method. 1 keeps this frame visible under the next one. */
    readonly dispose: number;
  }

  const gifenc: {
    quantize(pixels: Pixels, colours: number): Palette;
    applyPalette(pixels: Pixels, palette: Palette): Uint8Array;
    GIFEncoder(): {
      writeFrame(indices: Uint8Array, width: number, height: number, how: Frame): void;
      finish(): void;
      bytes(): Uint8Array<ArrayBuffer>;
    };
  };
  export = gifenc;
}
