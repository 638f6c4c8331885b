/** Marks the points that a chart cannot draw: overloaded ones, those without a value, and those beyond the axis. */

import type { Data } from "plotly-types";
import { type Axis, fractionAt, shortened } from "../axis.ts";
import { INK } from "../palette.ts";
import { escapeText } from "../text.ts";
import { tickText } from "../ticks.ts";
import type { SeriesLine } from "./series-input.ts";
import { type Styling, styleOf } from "./series-style.ts";
import { trace } from "./traces.ts";

type Edges = Readonly<Record<"x" | "y", Axis> & Record<"xref" | "yref", string> & { isSmall?: boolean }>;

/**
 * Draws the triangles of a line's overloaded points.
 *
 * @param position the coordinates and axes of the trace
 * @param later the later lines, whose smaller marks may lie inside these
 */
export function overloadMarks(
  line: SeriesLine,
  styling: Styling,
  position: object,
  later: readonly SeriesLine[] = [],
): Data[] {
  if (line.overloaded.length === 0) return [];
  const { name, style } = styleOf(styling, line);
  const { color } = style;
  const rank = later.filter((other) => other.overloaded.some((x) => line.overloaded.includes(x))).length;
  return [
    trace([], [], {
      mode: "markers",
      name: escapeText(`${line.series} overloaded`.trim()),
      ...position,
      legendgroup: name,
      cliponaxis: false,
      marker: { symbol: "triangle-up-open", size: 9 + 7 * rank, color, line: { width: 1.4, color } },
      hoverinfo: "name",
    }),
  ];
}

/**
 * Draws the upper bounds of a line as downward triangles.
 *
 * @param position the coordinates and axes of the trace
 * @param later the later lines, whose smaller marks may lie inside these
 */
export function boundMarks(
  line: SeriesLine,
  styling: Styling,
  position: object,
  later: readonly SeriesLine[] = [],
): Data[] {
  if (line.bounds.length === 0) return [];
  const {
    name,
    style: { color },
  } = styleOf(styling, line);
  const rank = later.filter(({ bounds }) =>
    bounds.some(({ x }) => line.bounds.some((own) => own.x === x)),
  ).length;
  return [
    trace([], [], {
      mode: "markers",
      name: escapeText(`${line.series} upper bound`.trim()),
      ...position,
      legendgroup: name,
      marker: { symbol: "triangle-down-open", size: 9 + 7 * rank, color, line: { width: 1.4, color } },
      hoverinfo: "name",
    }),
  ];
}

/** The space that a word on an edge takes, as fractions of the axes. */
const WORD = { width: 0.1, height: 0.095 } as const;

/** Lists what a line writes on the edges: `n/a` for no value, and the values beyond the axis. */
function wordsOf({ simulated, missing, model }: SeriesLine, { y, isSmall }: Edges) {
  const beyond = (test: (fraction: number) => boolean): { x: number; text: string }[] =>
    simulated
      .filter((point) => test(fractionAt(y, point.y / y.factor)))
      .map((point) => ({ x: point.x, text: `(${tickText(shortened(point.y / y.factor))})` }));
  // A curve often leaves a small panel at the top just there, and the word would look like its label.
  const free = isSmall && model.length > 0 ? 0 : 1;
  return [
    { kind: "without a value", edge: free, words: missing.map((x) => ({ x, text: "n/a" })) },
    { kind: "above the axis", edge: 1, words: beyond((fraction) => fraction > 1 + 1e-9) },
    { kind: "below the axis", edge: 0, words: beyond((fraction) => fraction < -1e-9) },
  ];
}

/**
 * Writes words on the edges of a panel, because a marker there would be read as a value. The words of different lines
 * are stacked, and a line omits those that would overlap its own.
 */
export function edgeWords(lines: readonly SeriesLine[], styling: Styling, axes: Edges): Data[] {
  const [low, high] = axes.y.range;
  const acrossAt = (x: number): number => fractionAt(axes.x, x / axes.x.factor);
  // The triangles of all lines share the first row.
  const taken: { line: SeriesLine | null; edge: number; across: number }[] = lines.flatMap(({ overloaded }) =>
    overloaded.map((x) => ({ line: null, edge: 1, across: acrossAt(x) })),
  );
  return lines.flatMap((line) =>
    wordsOf(line, axes).flatMap(({ kind, edge, words }) => {
      const placed = words.flatMap(({ x, text }) => {
        const across = acrossAt(x);
        const near = taken.filter((one) => one.edge === edge && Math.abs(one.across - across) < WORD.width);
        if (near.some((one) => one.line === line)) return [];
        taken.push({ line, edge, across });
        const inward = WORD.height * new Set(near.map((one) => one.line)).size;
        const down = edge === 1 ? inward : 1 - inward - WORD.height / 2;
        return {
          x: x / axes.x.factor,
          y: axes.y.log ? high * (low / high) ** down : high - down * (high - low),
          text,
        };
      });
      if (placed.length === 0) return [];
      const { name, style } = styleOf(styling, line);
      return trace(
        placed.map(({ x }) => x),
        placed.map(({ y }) => y),
        {
          mode: "markers+text",
          // A blank marker keeps lines from striking the word out.
          marker: { symbol: "square", size: 14, color: INK.paper, line: { width: 0 } },
          text: placed.map(({ text }) => text),
          textfont: { size: 11, color: style.color },
          name: escapeText(`${line.series} ${kind}`.trim()),
          legendgroup: name,
          hoverinfo: "name",
          xaxis: axes.xref,
          yaxis: axes.yref,
          cliponaxis: false,
        },
      );
    }),
  );
}

/** Positions a trace's points on the top edge of a panel. */
export const atTop = (xs: readonly number[], { x, y, xref, yref }: Edges): object => ({
  x: xs.map((value) => value / x.factor),
  y: xs.map(() => y.range[1]),
  xaxis: xref,
  yaxis: yref,
});
