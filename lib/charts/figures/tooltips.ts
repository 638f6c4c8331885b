/** Writes what a point's tooltip says about its value, for line charts and charts of categories alike. */

import { type Axis, valueText } from "../axis.ts";
import type { EstimatePoint, SeriesLine } from "./series-input.ts";
import { hasPoints } from "./series-style.ts";

/** Returns the lines of a tooltip for a point of one line. */
export type ValueLines = (point: EstimatePoint) => string[];

/** The relative width that gives a value without an interval six digits. */
const EXACT = 1e-4;

/** Lists the models that a line's points are compared with: its own, its series', and those without a series. */
function modelsOf(line: SeriesLine, lines: readonly SeriesLine[]): { name: string; of: SeriesLine }[] {
  const simulated = new Set(lines.filter(hasPoints).map(({ series }) => series));
  const others = lines.filter(
    (other) => !hasPoints(other) && (other.series === line.series || !simulated.has(other.series)),
  );
  return [
    { name: line.modelName || "model", of: line },
    ...others.map((of) => ({
      name: [of.series === line.series ? "" : of.series, of.measure].filter(Boolean).join(" ") || "model",
      of,
    })),
  ];
}

/**
 * Returns the function that states a point's value, its interval, and the predictions at that point.
 *
 * @param lines the lines of the panel, or none for a point without predictions
 * @param interval the name of the interval, such as `95% interval`
 */
export function valueLines(
  line: SeriesLine,
  lines: readonly SeriesLine[],
  axis: Axis,
  interval: string,
): ValueLines {
  const curves = (lines.length === 0 ? [] : modelsOf(line, lines)).map(({ name, of }) => ({
    name,
    isOwn: of === line,
    points: new Map(of.model.map((point) => [point.x, point])),
  }));
  return ({ x, y, low, high, predicted, note }) => {
    const isBounded = low !== undefined && high !== undefined;
    const width = isBounded && high > low ? high - low : EXACT * Math.abs(y);
    const text = (value: number): string => valueText(axis, value, width);
    const predictions = curves.flatMap(({ name, isOwn, points }) => {
      const point = isOwn && predicted !== undefined ? { y: predicted } : points.get(x);
      return point === undefined ? [] : `${name} ${"y" in point ? text(point.y) : "unstable"}`;
    });
    const bounds = isBounded ? `${interval} ${text(low)} to ${text(high)}` : "no interval";
    return [`${axis.name} ${text(y)}`, bounds, ...predictions, note ?? ""];
  };
}
