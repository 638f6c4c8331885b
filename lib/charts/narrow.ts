/**
 * Legend layout for narrow figures, such as one column of a paper. The legend goes below the plot instead of
 * to its right. All entries have the same width, so Plotly and the static renderer place them identically.
 */
import type { Data, Legend } from "plotly-types";
import { joinLines, plainLines, textWidth, wrap } from "./text.ts";

/** Minimum figure width, in pixels, for a legend beside the plot. */
const MIN_WIDTH_FOR_SIDE_LEGEND = 560;
/** Width of a chart on a phone or in a list of notebooks, in pixels. Its text is also legible in a printed column. */
export const NARROW_WIDTH = 400;
/** Left and right padding of a figure, in pixels. */
export const EDGE = 16;
const TEXT_SIZE = 12;
/** Plotly's spacing before a legend entry's text and between entries, in pixels. */
const SYMBOL_WIDTH = 40;
const ENTRY_GAP = 5;
const LINE_HEIGHT = 16;
const MAX_IN_ONE_COLUMN = 4;

export const isNarrow = (width: number | undefined): boolean =>
  (width ?? MIN_WIDTH_FOR_SIDE_LEGEND) < MIN_WIDTH_FOR_SIDE_LEGEND;

interface Entry {
  readonly type?: string;
  readonly showlegend?: boolean;
  readonly name?: string;
  readonly legendgrouptitle?: { readonly text?: string };
}

const isShown = (trace: Data): boolean => (trace as Entry).showlegend === true;

/** Returns true for a text that means nothing without its parameter's name, such as `3`, `1 KiB`, or `on`. */
export const isBareValue = (text: string): boolean =>
  /^(?:[−-]?\d[\d.,e+-]*(?:$|[\s%/×])|(?:true|false|on|off|yes|no|all|none|auto)$)/.test(text);

/** Returns a legend entry's text on one line. A named series omits its group heading. */
function textOf(trace: Data): string {
  const { name = "", legendgrouptitle } = trace as Entry;
  return [isBareValue(name) ? (legendgrouptitle?.text ?? "") : "", name]
    .flatMap(plainLines)
    .filter((line) => line !== "")
    .join(" ");
}

/** Returns the width of one legend column, using up to four columns if the entries fit. */
function columnWidth(texts: readonly string[], width: number, right: number): number {
  const full = width - EDGE - right;
  const widest = Math.max(0, ...texts.map((text) => textWidth(text, TEXT_SIZE)));
  // Columns that fill a wide figure would seem to belong to its panels.
  if (!isNarrow(width)) return Math.min(full, Math.ceil(widest) + SYMBOL_WIDTH + 2 * ENTRY_GAP);
  const fits = (columns: number): boolean => full / columns >= widest + SYMBOL_WIDTH + ENTRY_GAP;
  // Many entries take less height in two columns of wrapped text than in one column.
  const most =
    [4, 3, 2].find((count) => count <= texts.length && fits(count)) ??
    (texts.length > MAX_IN_ONE_COLUMN && full / 2 > 2 * SYMBOL_WIDTH + ENTRY_GAP ? 2 : 1);
  // Fill the rows evenly, so that no entry stands alone.
  const columns = Math.ceil(texts.length / Math.ceil(texts.length / most)) || 1;
  return Math.floor(full / columns);
}

/** Wraps the traces' legend names to the column width if the figure is narrow. */
export function withEntries(data: readonly Data[], width: number | undefined, right = EDGE): Data[] {
  return width === undefined || !isNarrow(width) ? [...data] : inColumns(data, width, right);
}

/** Wraps the traces' legend names to the width of a column of a legend below the plot. */
export function inColumns(data: readonly Data[], width: number, right = EDGE): Data[] {
  const column = columnWidth(data.filter(isShown).map(textOf), width, right);
  return data.map((trace) => {
    if (!isShown(trace)) return trace;
    const { legendgrouptitle: _, ...rest } = trace as Entry;
    return {
      ...rest,
      name: joinLines(wrap(textOf(trace), column - SYMBOL_WIDTH - ENTRY_GAP, TEXT_SIZE)),
    } as Data;
  });
}

/** Returns the height of a legend below the plot. `data` must come from `withEntries`. */
export function heightBelow(data: readonly Data[], width: number, right = EDGE, title = ""): number {
  const entries = data.filter(isShown);
  if (entries.length === 0) return 0;
  const columns = Math.floor((width - EDGE - right) / columnWidth(entries.map(textOf), width, right));
  const lines = entries.map((trace) => plainLines((trace as Entry).name ?? "").length);
  // Plotly pads a legend by shrinking the plot, which pulls a tall legend into the axis title.
  let height = columns === 1 && entries.length > 1 ? 18 : 10;
  for (let i = 0; i < lines.length; i += columns)
    height += 3 + LINE_HEIGHT * Math.max(...lines.slice(i, i + columns));
  return height + (title === "" ? 0 : LINE_HEIGHT);
}

/**
 * Returns the Plotly settings for a horizontal legend with its top left corner at `at`, in paper coordinates.
 */
export function legendBelow(
  data: readonly Data[],
  { width, right }: { readonly width: number; readonly right: number },
  at: { readonly x: number; readonly y: number },
): Partial<Legend> {
  const column = columnWidth(data.filter(isShown).map(textOf), width, right);
  return {
    orientation: "h",
    traceorder: "normal",
    entrywidth: column - SYMBOL_WIDTH - ENTRY_GAP,
    entrywidthmode: "pixels",
    maxheight: 1,
    ...at,
    xanchor: "left",
    yanchor: "top",
  } as Partial<Legend>;
}

/** Returns the font size, at least 9, at which an axis title fits in `pixels`. */
export function titleSize(title: string, pixels: number, size = 13): number {
  return Math.max(9, Math.min(size, Math.floor((size * pixels) / Math.max(1, textWidth(title, size)))));
}
