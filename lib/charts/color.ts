/** Converts and compares colors that are written as `#rrggbb`. */
import {
  clampChroma,
  formatHex,
  modeLrgb,
  modeOklab,
  modeOklch,
  modeRgb,
  useMode,
  wcagContrast,
} from "culori/fn";

const toRgb = useMode(modeRgb);
const toLinear = useMode(modeLrgb);
useMode(modeOklab);
const toOklch = useMode(modeOklch);

/** Returns a color's OKLCH lightness (0 to 1), chroma, and hue (degrees). */
export function oklchOf(hex: string): readonly [lightness: number, chroma: number, hue: number] {
  const { l = 0, c = 0, h = 0 } = toOklch(hex) ?? {};
  return [l, c, h];
}

/**
 * Converts OKLCH to `#rrggbb`. A color outside the sRGB gamut loses chroma but keeps its lightness, so that lightness
 * changes evenly along a color scale.
 */
export const oklch = (l: number, c: number, h: number): string =>
  formatHex(clampChroma({ mode: "oklch", l, c, h }, "oklch"));

/** Mixes a color with a fraction of white light. */
export function paler(hex: string, white: number): string {
  const { r = 0, g = 0, b = 0 } = toLinear(hex) ?? {};
  const mixed = (part: number): number => white + (1 - white) * part;
  return formatHex({ mode: "lrgb", r: mixed(r), g: mixed(g), b: mixed(b) });
}

/** Returns a CSS `rgba(...)` color with the given opacity. */
export function withOpacity(hex: string, opacity: number): string {
  const { r = 0, g = 0, b = 0 } = toRgb(hex) ?? {};
  return `rgba(${[r, g, b].map((part) => Math.round(255 * part))},${opacity})`;
}

/** Returns black or white, whichever contrasts more with `background`. The ratio always exceeds 4.5. */
export const inkOn = (background: string): string =>
  wcagContrast(background, "#ffffff") >= wcagContrast(background, "#000000") ? "#ffffff" : "#000000";
