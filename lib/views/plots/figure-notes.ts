/** The sentences of a caption that explain a chart's marks, its models, and its missing points. */

import { chooseUnit, shortened, unitFactor } from "../../charts/axis.ts";
import { limitsOf, type ModelPoint, type SeriesInput } from "../../charts/figures/series-input.ts";
import { isBareValue } from "../../charts/narrow.ts";
import { extent, tickText } from "../../charts/ticks.ts";
import type { Dimension } from "../../core/units.ts";
import { type Note, notesOn } from "../../core/warning.ts";
import { listed } from "../../core/words.ts";
import { STATE_CAUSES } from "../../measure/diagnosis/caveats.ts";
import type { StudyRow } from "../../results/row.ts";
import { introduced, pointList } from "./figure-text.ts";

/** Returns the note that explains the stars, given the names of their experiments. */
export function starNotes(experiments: readonly string[]): Note[] {
  const names = [...new Set(experiments)].filter((name) => name !== "measured");
  const which = names.length === 0 ? "" : ` (${names.join(", ")})`;
  return notesOn(
    "stars",
    experiments.length === 0 ? [] : [`Stars are measurements of a real system${which}`],
  );
}

/** A model's line. `label` names its series, and is empty if the chart has only one. */
export interface ModelLine {
  readonly title: string;
  readonly label: string;
  readonly model: readonly ModelPoint[];
}

/**
 * Returns a warning about the measured points that a chart cannot show.
 *
 * @param hidden the titles of the metrics that each such point has
 * @param total the number of measured points, including those that are shown
 * @param needed the title of the metric that the hidden points lack
 */
export function hiddenStarWarnings(
  hidden: readonly (readonly string[])[],
  total: number,
  needed: string,
): string[] {
  if (hidden.length === 0) return [];
  const which = hidden.length === total ? "the measurements" : `${hidden.length} of ${total} measured points`;
  return [
    `${which} are not shown, because they have no ${needed}, only ${listed([...new Set(hidden.flat())])}`,
  ];
}

/** Formats the range of some counts, such as `3` or `3 to 5`. */
export const countRange = (counts: readonly number[]): string => [...new Set(extent(counts))].join(" to ");

/** A measured value, as far as a caption describes it. */
interface Star {
  readonly low?: number | null;
  /** Number of runs behind the value. */
  readonly count?: number;
}

/**
 * Fits the method notes of a simulation to the marks that are drawn. The sentence about error bars is dropped
 * without simulated points, and the error bars of stars get their own.
 */
export function barNotes(
  notes: readonly Note[],
  lines: readonly SeriesInput[],
  stars: readonly Star[],
): Note[] {
  const counts = stars.flatMap(({ low, count = 1 }) => (typeof low === "number" ? [count] : []));
  const repeated = counts.filter((count) => count > 1);
  const origins = [
    ...(repeated.length > 0 ? [`are based on ${countRange(repeated)} measured runs`] : []),
    ...(repeated.length < counts.length ? ["show the reported error"] : []),
  ];
  const hasPoints = lines.some(({ simulated = [] }) => simulated.length > 0);
  return notes.flatMap((note) => {
    if (note.code !== "intervals") return note;
    return [
      ...(hasPoints
        ? [introduced(`Error bars ${stars.length === 0 ? "" : "of simulated points "}show`, note)]
        : []),
      ...notesOn("stars", origins.length > 0 ? [`Error bars of stars ${origins.join(" or ")}`] : []),
    ];
  });
}

/** An x axis whose unit is already chosen. */
export interface AxisUnit {
  readonly dimension: Dimension;
  readonly unit: string;
}

/**
 * Chooses the unit that the x axis and the caption share. Only the swept sizes decide between kB and KiB,
 * because a curve also has points between them.
 */
export function axisUnit(
  dimension: Dimension,
  scale: "linear" | "log",
  lines: readonly SeriesInput[],
  swept: readonly number[],
): AxisUnit {
  const drawn = lines.flatMap(({ simulated = [], measured = [], model = [] }) =>
    [...simulated, ...measured, ...model].map(({ x }) => x),
  );
  return { dimension, unit: chooseUnit(dimension === "size" ? swept : drawn, dimension, scale) };
}

/** Describes each model: its series, and its saturation points in the unit of the x axis. */
export function modelNotes(
  lines: readonly ModelLine[],
  { dimension, unit }: AxisUnit = { dimension: "one", unit: "" },
  marks = "Lines",
): Note[] {
  const factor = unitFactor("plot", unit, dimension);
  const limitText = (at: number): string =>
    `${tickText(shortened(at / factor))} ${unit}`.replace(" 1/s", "/s").replace(" %", "%").trim();
  return [...new Set(lines.map(({ title }) => title))].map((title) => {
    const own = [
      ...new Map(lines.filter((one) => one.title === title).map((one) => [one.label, one])).values(),
    ];
    // In a list, `Raft (n = 3)` is easier to read than `Raft, n = 3`.
    const names = own.map(({ label }) => label.replace(/, (.*)/, " ($1)"));
    const limits = own.flatMap(({ model }, i) =>
      limitsOf(model).map((at) => `at ${limitText(at)}${own.length > 1 ? ` for ${names[i]}` : ""}`),
    );
    const [whose, link] = names[0] === "" ? ["", ", which"] : [` for ${listed(names)}`, ". It"];
    const saturation = limits.length === 0 ? "" : `${link} saturates ${listed(limits)}`;
    return { code: "model", text: `${marks} show the model “${title}”${whose}${saturation}` };
  });
}

/** Names the points without a steady state and their causes, apart for those that are drawn and those that are not. */
export function unsteadyNotes(
  rows: readonly StudyRow[],
  isDrawn: (row: StudyRow) => boolean,
  labelOf: (row: StudyRow) => string,
): string[] {
  return [false, true].flatMap((drawn) => {
    const clauses = Object.entries(STATE_CAUSES).flatMap(([state, cause]) => {
      const labels = rows.filter((row) => row.state === state && isDrawn(row) === drawn).map(labelOf);
      if (labels.length === 0) return [];
      return labels[0] === ""
        ? `, because ${cause}`
        : ` at ${pointList(labels, rows.length)}, where ${cause}`;
    });
    const start = drawn ? "No steady state" : "No simulated value";
    return clauses.length === 0 ? [] : start + clauses.join(", or");
  });
}

/** Says that a chart has only upper bounds, if every simulated value is 0. */
export function noneSeenNotes(lines: readonly SeriesInput[]): Note[] {
  const points = lines.flatMap(({ simulated = [] }) => simulated);
  const isEmpty = points.length > 0 && points.every(({ y, high = 0 }) => y === 0 && high > 0);
  return notesOn(
    "none-seen",
    isEmpty ? ["None occurred in any run, so the error bars are upper bounds"] : [],
  );
}

/** Counts the points that a caller's range hides. */
export function outOfRangeNotes(lines: readonly SeriesInput[], range?: readonly [number, number]): Note[] {
  const values = lines.flatMap(({ simulated = [], measured = [] }) => [...simulated, ...measured]);
  const { length } = values.filter(({ y }) => range && (y < range[0] || y > range[1]));
  const text = `${length} of ${values.length} points ${length === 1 ? "lies" : "lie"} beyond the axis`;
  return notesOn("out-of-range", length === 0 ? [] : [text]);
}

/** Distance between two lines, as a fraction of the axis, below which one hides the other. */
const HIDDEN = 0.02;

/** Names the series whose simulated points all lie on those of another. */
export function overlapNotes(
  lines: readonly SeriesInput[],
  scale: "linear" | "log",
  parameter?: string,
): Note[] {
  const height = (y: number): number => (scale === "log" ? Math.log(y) : y);
  const [low, high] = extent(lines.flatMap(({ simulated = [] }) => simulated.map(({ y }) => height(y))));
  const tolerance = HIDDEN * (scale === "log" ? high - low : Math.max(high, high - low));
  const named = lines.filter(({ name, simulated = [] }) => name && simulated.length > 1);
  const atX = new Map(named.map((line) => [line, Map.groupBy(line.simulated ?? [], ({ x }) => x)]));
  const covers = (a: SeriesInput, { measure, simulated = [] }: SeriesInput): boolean =>
    a.measure === measure &&
    simulated.every((p) =>
      atX
        .get(a)
        ?.get(p.x)
        ?.some((q) => Math.abs(height(q.y) - height(p.y)) <= tolerance),
    );
  const groups = named.map((a) =>
    named.flatMap((b) => (a === b || (covers(a, b) && covers(b, a)) ? (b.name ?? []) : [])),
  );
  const texts = groups
    .filter(({ length }) => length > 1)
    .map(
      (group) =>
        `The points of ${parameter && group.every(isBareValue) ? `${parameter} = ` : ""}${listed(group)} overlap`,
    );
  return notesOn("overlap", [...new Set(texts)].slice(0, 2));
}
