/**
 * The colors, dash patterns, and symbols used by all charts.
 *
 * The eight series colors have distinct hues. Their lightness and chroma were chosen so that any two differ by
 * a CIEDE2000 of at least 13 under normal vision, protanopia, deuteranopia, and tritanopia (G. M. Machado,
 * M. M. Oliveira, L. A. F. Fernandes, IEEE TVCG 15(6), 2009). Each has a contrast ratio of at least 3 on
 * white. `palette.test.ts` verifies these properties.
 *
 * Color is never the only cue. Each series also has its own symbol.
 */
import { DomainError, show } from "../core/errors.ts";
import { oklch, oklchOf } from "./color.ts";

/** The visual style of one series. */
export interface SeriesStyle {
  /** `#rrggbb`. */
  readonly color: string;
  /** Plotly marker symbol for the simulated points. */
  readonly symbol: string;
}

/** Series colors in the order of use: blue, orange, green, magenta, ochre, violet, black, and maroon. */
export const SERIES_COLOURS: readonly string[] = [
  "#0067c8",
  "#d97109",
  "#3a9d70",
  "#b93077",
  "#755a02",
  "#510076",
  "#1d1819",
  "#65160d",
];

/** The symbol that goes with each color. */
export const SYMBOLS: readonly string[] = [
  "circle",
  "square",
  "diamond",
  "triangle-up",
  "triangle-down",
  "cross",
  "x",
  "hexagon",
];

/** Dash patterns, in pixels, for reference lines and for lines that neither markers nor labels tell apart. */
export const DASHES: readonly string[] = [
  "7px,4px",
  "2px,3px",
  "7px,3px,2px,3px",
  "12px,4px",
  "12px,3px,2px,3px",
  "7px,3px,2px,3px,2px,3px",
  "4px,2px,4px,6px",
  "12px,3px,4px,3px",
];

/**
 * Returns a distinct style for each series. Adding a series does not change the others.
 *
 * @param count number of series, from 1 to 8
 * @param where prefix for error messages
 * @throws DomainError for more than 8 series, which would be hard to distinguish; use small multiples instead
 */
export function seriesStyles(count: number, where = "seriesStyles"): SeriesStyle[] {
  if (!Number.isInteger(count) || count < 1 || count > SERIES_COLOURS.length)
    throw new DomainError(
      `${where}: a panel must have 1 to ${SERIES_COLOURS.length} series (use small multiples for more), got ${show(count)}`,
    );
  return SERIES_COLOURS.slice(0, count).map((color, i) => ({ color, symbol: SYMBOLS[i] }));
}

/** The OKLab lightness of the shades of a hue. The lightest has a contrast ratio of about 3 on white. */
const SHADES = [0.36, 0.5, 0.65];

/** Number of variants that shades of one hue can tell apart. */
export const MAX_SHADES: number = SHADES.length;

/** Returns a color, followed by the other shades of its hue. The most different shade comes first. */
export function shadesOf(color: string): string[] {
  const [lightness, chroma, hue] = oklchOf(color);
  const others = [...SHADES].sort((x, y) => Math.abs(y - lightness) - Math.abs(x - lightness)).slice(0, -1);
  return [color, ...others.map((shade) => oklch(shade, chroma, hue))];
}

/** Colors of text, axes, and other non-data elements. */
export const INK = {
  text: "#222222",
  muted: "#595959",
  axis: "#444444",
  grid: "#e6e6e6",
  paper: "#ffffff",
  /** Background of the warning banner for unsafe runs and failed audits. */
  alarm: "#b3001b",
  missing: "#d9d9d9",
} as const;

/** Color and symbol for each verdict, so that verdicts never rely on color alone. */
export const VERDICT_STYLE = {
  agrees: { color: "#054fb9", symbol: "circle" },
  differs: { color: "#c23b00", symbol: "x" },
  undecided: { color: "#6b6b6b", symbol: "diamond-open" },
} as const;

/** A Plotly color scale: [position, color] pairs with positions from 0 to 1. */
export type Scale = readonly (readonly [number, string])[];

const STEPS = 17;

function scale(colourAt: (t: number) => string): Scale {
  return Array.from({ length: STEPS }, (_, i) => [i / (STEPS - 1), colourAt(i / (STEPS - 1))] as const);
}

/**
 * Pale yellow to deep blue, for magnitudes. OKLab lightness falls linearly, so equal differences look equal
 * and the order survives in grayscale.
 */
export const SEQUENTIAL: Scale = scale((t) =>
  oklch(0.96 - 0.7 * t, 0.05 + 0.3 * t * (1 - t) + 0.04 * t, 105 + 170 * t),
);

/**
 * Blue through near-white to vermilion, for signed errors. Lightness is symmetric around zero, so neither
 * sign looks larger. Blue and orange stay distinct under all three kinds of color blindness.
 */
export const DIVERGING: Scale = scale((t) => {
  const away = Math.abs(2 * t - 1);
  return oklch(0.97 - 0.47 * away, 0.17 * away ** 0.8, t < 0.5 ? 258 : 45);
});

/** Returns the color at a position from 0 to 1, interpolating in gamma-encoded sRGB as Plotly does. */
export function colourAt(scaleOf: Scale, position: number): string {
  const t = Math.min(1, Math.max(0, position));
  const at = Math.max(0, scaleOf.findIndex(([stop]) => stop >= t) - 1);
  const weight = (t - scaleOf[at][0]) / (scaleOf[at + 1][0] - scaleOf[at][0]);
  const from = scaleOf[at][1];
  const to = scaleOf[at + 1][1];
  const mixed = [1, 3, 5].map((i) => {
    const [a, b] = [from, to].map((hex) => Number.parseInt(hex.slice(i, i + 2), 16));
    return Math.round(a + (b - a) * weight)
      .toString(16)
      .padStart(2, "0");
  });
  return `#${mixed.join("")}`;
}
