/**
 * The colors, dash patterns, and symbols used by all charts.
 *
 * The eight series colors were found by simulated annealing over hue and chroma, with CIE lightness fixed at
 * even steps from 18 to 60.6. The search maximized the minimum pairwise CIEDE2000 difference under normal
 * vision, protanopia, deuteranopia, and tritanopia (G. M. Machado, M. M. Oliveira, L. A. F. Fernandes, IEEE
 * TVCG 15(6), 2009). The minimum difference is 13, each color has a contrast ratio of at least 3 on white,
 * and lightness rises by 6 from one color to the next. `palette.test.ts` verifies these properties.
 *
 * Color is never the only cue. Each series also has its own symbol and dash pattern.
 */
import { DomainError, show } from "../core/errors.ts";
import { oklch } from "./color.ts";

/** The visual style of one series. */
export interface SeriesStyle {
  /** `#rrggbb`. */
  readonly color: string;
  /** Plotly marker symbol for the simulated points. */
  readonly symbol: string;
  /** Marker size in pixels. Earlier series are larger, so they stay visible under later ones. */
  readonly size: number;
  /** Dash pattern of the model's line, in pixels. It is never solid, because solid lines mean simulation. */
  readonly dash: string;
}

/** Series colors from dark to light: navy, green, wine, blue, olive, magenta, azure, and ochre. */
export const SERIES_COLOURS: readonly string[] = [
  "#1a138a",
  "#004401",
  "#8e0148",
  "#054fb9",
  "#456f01",
  "#c83d7d",
  "#477df3",
  "#ce802c",
];

const SYMBOLS = ["circle", "square", "diamond", "triangle-up", "triangle-down", "cross", "x", "hexagon"];

const DASHES = [
  "7px,4px",
  "2px,3px",
  "7px,3px,2px,3px",
  "12px,4px",
  "12px,3px,2px,3px",
  "7px,3px,2px,3px,2px,3px",
  "4px,2px,4px,6px",
  "12px,3px,4px,3px",
];

/** Order in which colors are picked for fewer than eight series. The most distinct colors come first. */
export const PRIORITY: readonly number[] = [3, 7, 1, 5, 2, 6, 0, 4];

/**
 * Returns a distinct style for each series. Colors run from dark to light, and markers from large to small.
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
  const chosen = PRIORITY.slice(0, count).sort((a, b) => a - b);
  return chosen.map((colour, i) => ({
    color: SERIES_COLOURS[colour],
    symbol: SYMBOLS[i],
    size: count === 1 ? 8 : 13 - (7 * i) / (count - 1),
    dash: DASHES[i],
  }));
}

/** Colors of text, axes, and other non-data elements. */
export const INK = {
  text: "#222222",
  muted: "#595959",
  axis: "#444444",
  grid: "#e2e2e2",
  minorGrid: "#f2f2f2",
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
  const t = Math.min(1, Math.max(0, position)) * (scaleOf.length - 1);
  const at = Math.min(Math.floor(t), scaleOf.length - 2);
  const [from, to] = [scaleOf[at][1], scaleOf[at + 1][1]];
  const mixed = [1, 3, 5].map((i) => {
    const [a, b] = [from, to].map((hex) => Number.parseInt(hex.slice(i, i + 2), 16));
    return Math.round(a + (b - a) * (t - at))
      .toString(16)
      .padStart(2, "0");
  });
  return `#${mixed.join("")}`;
}
