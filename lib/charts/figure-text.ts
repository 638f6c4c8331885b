/** Text and size options shared by all figures, and their validation. */
import { DomainError, refuseUnknown, show } from "../core/errors.ts";
import { type FigureWidth, pixelsOf } from "./page-width.ts";

/** Text and size options accepted by every figure builder. */
export interface FigureText {
  /**
   * The title, ideally a finding: `At 1 MiB, the egress link dominates latency`. Omit it or pass false to
   * give the space to the plot, for example when the figure has its own caption.
   */
  readonly title?: string | false;
  /** The parameters that are held fixed, such as `3 regions, 1 Gbit/s, fsync 1 ms`. */
  readonly subtitle?: string | false;
  /** A footnote on the source of the data, such as the file, seed, and number of runs. */
  readonly note?: string | false;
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
}

/** The keys of `FigureText`, used to reject unknown options. */
export const TEXT_KEYS = [
  "title",
  "subtitle",
  "note",
  "warning",
  "xLabel",
  "yLabel",
  "width",
  "height",
] as const satisfies readonly (keyof FigureText)[];

/** Normalized `FigureText`: a missing title is an empty string, and the width is in pixels. */
export interface FrameText {
  readonly title: string;
  readonly subtitle?: string;
  readonly note?: string;
  readonly warning?: string | readonly string[];
  readonly width?: number;
  readonly height?: number;
}

/** A builder's input with its text options normalized. */
export type Framed<Input extends FigureText> = Omit<Input, keyof FigureText> & FrameText;

/** Validates and normalizes a figure's text and size options. */
export function frameText(where: string, text: FigureText): FrameText {
  for (const key of ["title", "subtitle", "note", "xLabel", "yLabel"] as const) {
    const value: unknown = text[key];
    const none = value === undefined || (value === false && !key.endsWith("Label"));
    if (!none && typeof value !== "string")
      throw new DomainError(`${where}: ${key} must be a string, got ${show(value)}`);
  }
  const width = text.width === undefined ? undefined : pixelsOf(where, text.width);
  for (const [key, value, least] of [
    ["width", width, 240],
    ["height", text.height, 160],
  ] as const) {
    if (value !== undefined && !(Number.isInteger(value) && value >= least && value <= 8000))
      throw new DomainError(
        `${where}: ${key} must be an integer from ${least} to 8000 pixels, got ${show(value)}`,
      );
  }
  const { title, subtitle, note, warning, height } = text;
  return {
    title: title || "",
    ...(subtitle ? { subtitle } : {}),
    ...(note ? { note } : {}),
    ...(warning === undefined ? {} : { warning }),
    ...(width === undefined ? {} : { width }),
    ...(height === undefined ? {} : { height }),
  };
}

/** Checks that a builder's input is an object with only known options, and returns its normalized text. */
export function checkInput(where: string, input: FigureText, keys: readonly string[]): FrameText {
  if (input === null || typeof input !== "object")
    throw new DomainError(`${where}: input must be an object, got ${show(input)}`);
  refuseUnknown(where, "option", Object.keys(input), [...TEXT_KEYS, ...keys]);
  return frameText(where, input);
}

/**
 * Applies overrides to text options. Removing the title also removes the subtitle, unless a new one is given.
 */
export function withOverrides<Text extends FigureText>(text: Text, changes: FigureText): Text {
  const below = changes.title === false && changes.subtitle === undefined ? { subtitle: false } : {};
  return { ...text, ...below, ...changes };
}
