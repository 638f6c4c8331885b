/** Chooses each series' color by its name, so that it stays the same from figure to figure. */
import { DomainError, show, unknownName } from "../core/errors.ts";
import { SERIES_COLOURS, type SeriesStyle, SYMBOLS, seriesStyles } from "./palette.ts";

/** Colors in the order of the series, or by series, as in `{ raft: "#c83d7d", 5: "black" }`. */
export type SeriesColors = readonly string[] | Readonly<Record<string, string>>;

/** Systems that take the palette's colors in turn. Those that are often compared get different colors. */
const SYSTEMS =
  "raft epaxos multi-paxos mencius chain zab flexible-paxos pig-paxos etcd pbft hotstuff tendermint narwhal mysticeti fast-paxos primary-backup";

const CSS_COLORS: Readonly<Record<string, string>> = {
  black: "#000000",
  gray: "#808080",
  red: "#ff0000",
  orange: "#ffa500",
  green: "#008000",
  teal: "#008080",
  blue: "#0000ff",
  purple: "#800080",
};

/** Reduces a label such as `n = 3` or `Multi-Paxos` to its value, regardless of spelling. */
const keyOf = (label: string): string =>
  label
    .toLowerCase()
    .replace(/[^,]* = |(?<=[a-z])-| /g, "")
    .replace("µ", "u")
    .replace(/[\d.]+%/g, (percent) => `${Number((Number.parseFloat(percent) / 100).toPrecision(12))}`);

function readColor(where: string, color: string): string {
  const hex = CSS_COLORS[color] ?? color;
  if (/^#[\da-f]{6}$/i.test(hex)) return hex;
  throw new DomainError(
    `${where}: a color must be #rrggbb or one of ${Object.keys(CSS_COLORS).join(", ")}, got ${show(color)}`,
  );
}

/** Rejects colors that name none of the series. Further names are allowed, so that figures can share a palette. */
export function refuseUnusedColors(where: string, names: readonly string[], colors: SeriesColors = {}): void {
  const keys = Object.keys(colors);
  if (keys.length > 0 && !keys.some((key) => names.map(keyOf).includes(keyOf(key))))
    throw unknownName(`${where}: colors`, "series", keys[0], names);
}

/** Rejects colors for the rows of a bar chart, which all belong to one series. */
export function refuseRowColors(
  where: string,
  x: string,
  rows: readonly string[],
  colors: SeriesColors = {},
): void {
  const row = Array.isArray(colors)
    ? undefined
    : Object.keys(colors).find((key) => rows.map(keyOf).includes(keyOf(key)));
  if (row !== undefined)
    throw new DomainError(
      `${where}: colors apply to series, but ${show(row)} is a row, and all rows of ${x} form one series; give its color as a list, such as ["red"]`,
    );
}

/** The color that each name had in its first figure. */
const firstColors = new Map<string, string>();

/**
 * Gives names the colors that they had in earlier figures, unless two would share one, and remembers the new ones.
 *
 * @param preferred the colors for names that have none yet
 */
export function lastingColors(
  where: string,
  names: readonly string[],
  preferred: ReadonlyMap<string, string>,
): string[] {
  const taken: Record<string, string> = {};
  for (const colors of [firstColors, preferred])
    for (const name of names) {
      const color = colors.get(name);
      if (color !== undefined && !Object.values(taken).includes(color)) taken[name] ??= color;
    }
  const colors = namedStyles(where, names, taken).map(({ color }) => color);
  for (const [i, name] of names.entries()) if (!firstColors.has(name)) firstColors.set(name, colors[i]);
  return colors;
}

/** Returns the color that the user chose for a series, by its name or its position. */
export function chosenColor(
  where: string,
  colors: SeriesColors | undefined,
  name: string,
  index: number,
): string | undefined {
  const chosen = new Map(
    Object.entries(colors ?? {}).map(([key, color]) => [keyOf(key), readColor(where, color)]),
  );
  return chosen.get(Array.isArray(colors) ? `${index}` : keyOf(name));
}

/**
 * Styles the named series. A chosen color comes first, then a system's own color, and then any unused one. A
 * color of the palette brings its symbol.
 */
export function namedStyles(
  where: string,
  names: readonly string[],
  colors: SeriesColors = {},
): SeriesStyle[] {
  const styles = seriesStyles(names.length, where);
  const taken = names.map((name, i) => chosenColor(where, colors, name, i));
  const symbols: (string | undefined)[] = [];
  const offer = (list: (string | undefined)[], i: number, value: string | undefined): void => {
    if (i >= 0 && !list.includes(value)) list[i] ??= value;
  };
  for (const [rank, system] of SYSTEMS.split(" ").entries())
    offer(taken, names.map(keyOf).indexOf(keyOf(system)), SERIES_COLOURS[rank % SERIES_COLOURS.length]);
  for (const i of names.keys()) for (const color of SERIES_COLOURS) offer(taken, i, color);
  for (const [i, color] of taken.entries()) offer(symbols, i, SYMBOLS[SERIES_COLOURS.indexOf(color ?? "")]);
  for (const i of names.keys()) for (const symbol of SYMBOLS) offer(symbols, i, symbol);
  return styles.map((style, i) => ({ color: taken[i] ?? style.color, symbol: symbols[i] ?? style.symbol }));
}
