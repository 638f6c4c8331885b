/**
 * Color math: relative luminance, contrast ratio, and OKLCH conversion.
 *
 * Sources:
 * - sRGB transfer function: IEC 61966-2-1
 * - luminance and contrast ratio: WCAG 2.2 (W3C, 2023)
 * - OKLab: B. Ottosson, "A perceptual color space for image processing", 2020
 */
import { DomainError, show } from "../core/errors.ts";

/** Linear red, green, and blue, each from 0 to 1. */
export type LinearRgb = readonly [number, number, number];

/** Converts `#rrggbb` to linear RGB. */
export function linearRgb(hex: string): LinearRgb {
  if (!/^#[0-9a-f]{6}$/i.test(hex))
    throw new DomainError(`color: hex must be written as #rrggbb, got ${show(hex)}`);
  const channel = (at: number) => {
    const c = Number.parseInt(hex.slice(at, at + 2), 16) / 255;
    return c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4;
  };
  return [channel(1), channel(3), channel(5)];
}

/** Converts linear RGB to `#rrggbb`, clamping each channel to the range 0 to 1. */
export function hexOf(rgb: LinearRgb): string {
  const channel = (c: number) => {
    const clamped = Math.min(1, Math.max(0, c));
    const coded = clamped <= 0.0031308 ? 12.92 * clamped : 1.055 * clamped ** (1 / 2.4) - 0.055;
    return Math.round(coded * 255)
      .toString(16)
      .padStart(2, "0");
  };
  return `#${rgb.map(channel).join("")}`;
}

/** Returns the relative luminance, from 0 (black) to 1 (white). This is the color's shade in grayscale. */
export function luminance(hex: string): number {
  const [r, g, b] = linearRgb(hex);
  return 0.2126 * r + 0.7152 * g + 0.0722 * b;
}

/**
 * Returns the contrast ratio of two `#rrggbb` colors, from 1 to 21. WCAG 2.2 requires 3 for lines (1.4.11)
 * and 4.5 for text (1.4.3).
 *
 * @throws DomainError if a color is not in `#rrggbb` form
 */
export function contrastRatio(first: string, second: string): number {
  const a = luminance(first);
  const b = luminance(second);
  return (Math.max(a, b) + 0.05) / (Math.min(a, b) + 0.05);
}

/** Returns a color's OKLab coordinates: lightness (0 to 1) and the two opponent axes. */
export function oklab(hex: string): LinearRgb {
  const [r, g, b] = linearRgb(hex);
  const l = Math.cbrt(0.4122214708 * r + 0.5363325363 * g + 0.0514459929 * b);
  const m = Math.cbrt(0.2119034982 * r + 0.6806995451 * g + 0.1073969566 * b);
  const s = Math.cbrt(0.0883024619 * r + 0.2817188376 * g + 0.6299787005 * b);
  return [
    0.2104542553 * l + 0.793617785 * m - 0.0040720468 * s,
    1.9779984951 * l - 2.428592205 * m + 0.4505937099 * s,
    0.0259040371 * l + 0.7827717662 * m - 0.808675766 * s,
  ];
}

/**
 * Converts OKLCH lightness (0 to 1), chroma, and hue (degrees) to `#rrggbb`. A color outside the sRGB gamut
 * loses chroma but keeps its lightness, so that lightness changes evenly along a color scale.
 */
export function oklch(lightness: number, chroma: number, hue: number): string {
  const angle = (hue * Math.PI) / 180;
  for (let c = chroma; ; c -= 0.002) {
    const clamped = Math.max(0, c);
    const rgb = linearOfOklab(lightness, clamped * Math.cos(angle), clamped * Math.sin(angle));
    if (clamped === 0 || rgb.every((v) => v >= -1e-4 && v <= 1 + 1e-4)) return hexOf(rgb);
  }
}

function linearOfOklab(lightness: number, a: number, b: number): LinearRgb {
  const l = (lightness + 0.3963377774 * a + 0.2158037573 * b) ** 3;
  const m = (lightness - 0.1055613458 * a - 0.0638541728 * b) ** 3;
  const s = (lightness - 0.0894841775 * a - 1.291485548 * b) ** 3;
  return [
    4.0767416621 * l - 3.3077115913 * m + 0.2309699292 * s,
    -1.2684380046 * l + 2.6097574011 * m - 0.3413193965 * s,
    -0.0041960863 * l - 0.7034186147 * m + 1.707614701 * s,
  ];
}

/** Returns a CSS `rgba(...)` color with the given opacity. */
export function withOpacity(hex: string, opacity: number): string {
  const channel = (at: number) => Number.parseInt(hex.slice(at, at + 2), 16);
  return `rgba(${channel(1)},${channel(3)},${channel(5)},${opacity})`;
}

/** Returns black or white, whichever contrasts more with `background`. The ratio always exceeds 4.5. */
export function inkOn(background: string): string {
  return contrastRatio(background, "#ffffff") >= contrastRatio(background, "#000000") ? "#ffffff" : "#000000";
}
