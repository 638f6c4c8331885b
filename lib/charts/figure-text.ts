/** Text and size options shared by all figures, and their validation. */

import { checkNames, DomainError, show } from "../core/errors.ts";
import { type ShortForm, sentences } from "./caption.ts";
import { type LayoutChanges, mergeLayout } from "./layout-changes.ts";
import { isNarrow } from "./narrow.ts";
import { type FigureWidth, pixelsOf } from "./page-width.ts";
import type { SeriesColors } from "./series-colors.ts";

/** Text and size options accepted by every figure builder. */
export interface FigureText {
  /**
   * The title, ideally a finding: `At 1 MiB, the egress link dominates latency`. Omit it or pass false to
   * give the space to the plot, for example when the figure has its own caption.
   */
  readonly title?: string | false;
  /** The parameters that are held fixed, such as `3 regions, 1 Gbit/s, fsync 1 ms`. */
  readonly subtitle?: string | false;
  /** The caption: a few sentences that a reader needs, such as the number of runs. False also drops the method. */
  readonly note?: string | false;
  /** The setup and method, such as the settings and the seed. It is folded in HTML, and saved in its own file. */
  readonly method?: string | false;
  /** Problems with the run, such as `unsafe: R+W<=N` or `audit failed`. They are drawn as a banner. */
  readonly warning?: string | readonly string[];
  /** Overrides the x-axis title. The unit is appended. */
  readonly xLabel?: string;
  /** Overrides the y-axis title. The unit is appended. */
  readonly yLabel?: string;
  /**
   * A number of pixels, `"column"`, `"two columns"`, or a length such as `"89 mm"`. Defaults to 860 pixels.
   */
  readonly width?: FigureWidth;
  /** Height in pixels. Defaults to 500. For a narrow figure, the default depends on the width. */
  readonly height?: number;
  /** The colors of the series, as a list or by name: `{ raft: "#c83d7d" }`. Names that are not drawn are skipped. */
  readonly colors?: SeriesColors;
  /** Changes to the Plotly layout, such as `{ yaxis: { range: [0, 20] } }`. See `Chart.withLayout`. */
  readonly layout?: LayoutChanges;
}

/** The key under which an input repeats its title if Protolab generated it, rather than the user. */
export const DEFAULT_TITLE: unique symbol = Symbol.for("protolab.defaultTitle");

/** The key under which an input repeats the part of its note that states the confidence level. */
export const LEVEL_NOTE: unique symbol = Symbol.for("protolab.levelNote");

/** The key under which an input says what its error bars or bands show, if they are not confidence intervals. */
export const BARS_NOTE: unique symbol = Symbol.for("protolab.barsNote");

/** The key under which an input says why its missing points have no value. */
export const MISSING_NOTE: unique symbol = Symbol.for("protolab.missingNote");

/** The key that says whether the series need the name of their parameter even if their own names are words. */
export const NAMES_SERIES: unique symbol = Symbol.for("protolab.namesSeries");

/** The key that says that the points are a user's own rows, which may be simulated or measured. */
export const OF_ANY_ORIGIN: unique symbol = Symbol.for("protolab.ofAnyOrigin");

/** The key of the short forms of an input's statements, for a caption that would be too long. */
export const SHORT_FORMS: unique symbol = Symbol.for("protolab.shortForms");

/** The key of an input's caveats. They end the caption, even if the user replaces its note. */
export const CAVEATS: unique symbol = Symbol.for("protolab.caveats");

/** The key of a result's warnings. They end the caption, and no option removes them. */
export const WARNINGS: unique symbol = Symbol.for("protolab.warnings");

/** The key under which `panels` tells a chart the colors of all series. The chart then leaves out its legend. */
export const AS_PANEL: unique symbol = Symbol.for("protolab.asPanel");

/** The key under which `panels` tells a chart to dash its models, because another panel does. */
export const DASHES_MODELS: unique symbol = Symbol.for("protolab.dashesModels");

/** The key that says whether a figure without a title may explain its marks above the plot. */
export const EXPLAINS_MARKS: unique symbol = Symbol.for("protolab.explainsMarks");

/** Moves a generated title into the caption if the figure is narrow, where the plot needs the space. */
export function withoutDefaultTitle<Text extends FigureText>(where: string, text: Text): Text {
  const isDefault =
    typeof text.title === "string" && DEFAULT_TITLE in text && text[DEFAULT_TITLE] === text.title;
  if (!isDefault || !isNarrow(frameText(where, text).width)) return text;
  return { ...withOverrides(text, { title: false }), [EXPLAINS_MARKS]: text.subtitle !== false };
}

/** The keys of `FigureText`, used to reject unknown options. */
export const TEXT_KEYS = [
  "title",
  "subtitle",
  "note",
  "method",
  "warning",
  "xLabel",
  "yLabel",
  "width",
  "height",
  "layout",
] as const satisfies readonly (keyof FigureText)[];

/** Normalized `FigureText`: a missing title is an empty string, and the width is in pixels. */
export interface FrameText {
  readonly title: string;
  readonly subtitle?: string;
  readonly note?: string;
  readonly method?: string;
  /** Says what the marks are, such as `Lines: model`. */
  readonly marks?: readonly string[];
  /** The few of them that a reader could mistake, for a figure whose caption has the others. */
  readonly briefMarks?: readonly string[];
  /** The `marks` that those few make redundant. */
  readonly repeatedMarks?: readonly string[];
  readonly [EXPLAINS_MARKS]?: boolean;
  readonly warning?: string | readonly string[];
  readonly width?: number;
  readonly height?: number;
  readonly colors?: SeriesColors;
  /** True if the user hides or positions the legend, so that the margins reserve no space for it. */
  readonly floatingLegend?: boolean;
  /** Pixels to the right of the plot for labels at the lines. If it is set, the labels replace the legend. */
  readonly labelRoom?: number;
  /** The axes that the user has named or changed. */
  readonly changedAxes?: readonly ("x" | "y")[];
  /** The heading of a legend below the plot. */
  readonly legendTitle?: string;
  readonly [MISSING_NOTE]?: string;
  readonly [SHORT_FORMS]?: readonly ShortForm[];
  readonly [NAMES_SERIES]?: boolean;
  readonly [OF_ANY_ORIGIN]?: boolean;
  readonly [LEVEL_NOTE]?: string;
  readonly [BARS_NOTE]?: (marks: string) => string;
  readonly [CAVEATS]?: readonly string[];
  readonly [WARNINGS]?: readonly string[];
  readonly [AS_PANEL]?: Readonly<Record<string, string>>;
  readonly [DASHES_MODELS]?: boolean;
}

/** A builder's input with its text options normalized. */
export type Framed<Input extends FigureText> = Omit<Input, keyof FigureText> & FrameText;

/** Width of the narrowest figure, in pixels. Two of them fit into a column. */
export const MIN_WIDTH = 150;

/** Validates and normalizes a figure's text and size options. */
export function frameText(where: string, text: FigureText): FrameText {
  for (const key of ["title", "subtitle", "note", "method", "xLabel", "yLabel"] as const) {
    const value: unknown = text[key];
    const none = value === undefined || (value === false && !key.endsWith("Label"));
    if (!none && typeof value !== "string")
      throw new DomainError(`${where}: ${key} must be a string, got ${show(value)}`);
  }
  const width = text.width === undefined ? undefined : pixelsOf(where, text.width);
  for (const [key, value, least] of [
    ["width", width, MIN_WIDTH],
    ["height", text.height, 160],
  ] as const) {
    if (value !== undefined && !(Number.isInteger(value) && value >= least && value <= 8000))
      throw new DomainError(
        `${where}: ${key} must be an integer from ${least} to 8000 pixels, got ${show(value)}`,
      );
  }
  const { title, subtitle, note, method, warning, height } = text;
  const { [AS_PANEL]: colors } = text as FrameText;
  return {
    title: title || "",
    ...(subtitle ? { subtitle } : {}),
    ...(note ? { note } : {}),
    ...(method && note !== false ? { method } : {}),
    ...(note === false && { [CAVEATS]: [] }),
    ...(title === false &&
      subtitle === false && { [EXPLAINS_MARKS]: (text as FrameText)[EXPLAINS_MARKS] === true }),
    ...(colors && { [AS_PANEL]: colors, colors, floatingLegend: true }),
    ...(warning === undefined ? {} : { warning }),
    ...(width === undefined ? {} : { width }),
    ...(height === undefined ? {} : { height }),
  };
}

/** Checks that a builder's input is an object with only known options, and returns its normalized text. */
export function checkInput(where: string, input: FigureText, keys: readonly string[]): FrameText {
  if (input === null || typeof input !== "object")
    throw new DomainError(`${where}: input must be an object, got ${show(input)}`);
  checkNames(where, "option", Object.keys(input), [...TEXT_KEYS, ...keys]);
  return frameText(where, input);
}

/**
 * Applies overrides to text options. Removing the title moves it into the caption, and so does the subtitle,
 * unless a new one is given.
 */
export function withOverrides<Text extends FigureText>(given: Text, overrides: FigureText): Text {
  const text = withLayoutOptions(given);
  const changes = withLayoutOptions(overrides);
  const merged = { ...text, ...changes };
  const layout = text.layout && changes.layout ? { layout: mergeLayout(text.layout, changes.layout) } : {};
  if (changes.title !== false) return { ...merged, ...layout };
  const subtitle = changes.subtitle ?? false;
  const below = changes.subtitle === undefined && text.subtitle;
  // Below a generated title, the subtitle lists the fixed parameters, which are no sentence.
  const isJoined = below && DEFAULT_TITLE in text && text[DEFAULT_TITLE] === text.title;
  const moved = isJoined ? [`${text.title} (${below})`] : [text.title, below];
  const note = merged.note === false ? false : sentences([...moved, merged.note]);
  return { ...merged, ...layout, subtitle, note };
}

/** Moves the layout's size and title text into the options of the same names, from which margins are computed. */
export function withLayoutOptions<Text extends FigureText>(text: Text): Text {
  if (typeof text?.layout !== "object" || text.layout === null || Array.isArray(text.layout)) return text;
  const { width, height, title, ...rest } = text.layout as Readonly<Record<string, unknown>>;
  const { text: heading, ...style } = (typeof title === "string" ? { text: title } : (title ?? {})) as {
    text?: string;
  };
  const lifted = Object.entries({ width, height, title: heading }).filter(([, value]) => value !== undefined);
  const layout = Object.keys(style).length === 0 ? rest : { ...rest, title: style };
  return { ...text, ...Object.fromEntries(lifted), layout };
}
