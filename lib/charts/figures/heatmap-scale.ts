/** Heatmap color scales: maps values to scale positions, cell labels, and color bar ticks. */
import { DomainError, show } from "../../core/errors.ts";
import { coordinate, makeAxis, shortened, type Tick } from "../axis.ts";
import { colourAt, DIVERGING, type Scale, SEQUENTIAL } from "../palette.ts";
import { tickText } from "../ticks.ts";
import type { HeatmapValue } from "./heatmap.ts";

/** The color scale of one heatmap. */
export interface ColourScale {
  readonly name: string;
  readonly unit: string;
  readonly colours: Scale;
  /** `low` and `high` are the limits of the scale, in the coordinates that `place` returns. */
  readonly low: number;
  readonly high: number;
  readonly place: (value: number) => number;
  readonly text: (value: number) => string;
  readonly ticks: readonly Tick[];
}

/** Builds the color scale for a heatmap's values. */
export function colourScale(where: string, value: HeatmapValue, values: readonly number[]): ColourScale {
  const { kind, ...axis } = value;
  if (kind === "error") return value.scale === "log" ? ratioScale(where, value, values) : errorScale(value);
  const valueAxis = makeAxis(`${where}: value`, axis, values, { pad: 0 });
  return {
    name: value.name,
    unit: valueAxis.unit,
    colours: SEQUENTIAL,
    low: coordinate(valueAxis, valueAxis.range[0]),
    high: coordinate(valueAxis, valueAxis.range[1]),
    place: (v) => coordinate(valueAxis, v / valueAxis.factor),
    text: (v) => tickText(shortened(v / valueAxis.factor)),
    ticks: valueAxis.ticks.map((tick) => ({ at: coordinate(valueAxis, tick.at), text: tick.text })),
  };
}

/** Formats a relative error, such as `+4.2%`, `−37%`, or `×12`. */
export const errorText = (error: number): string =>
  error >= 9.95 ? `×${tickText(Number((1 + error).toPrecision(2)))}` : percentText(error);

function percentText(error: number): string {
  if (error >= 9.95) return `+${tickText(Number((100 * error).toPrecision(2)))}%`;
  const percent = Math.abs(error) * 100;
  const digits = percent < 9.95 ? percent.toFixed(1) : percent.toFixed(0);
  const sign = Number(digits) === 0 ? "" : error < 0 ? "−" : "+";
  return `${sign}${digits}%`;
}

/** Minimum half-range of a scale of ratios, so that small errors stay pale. */
const MIN_ERROR_RANGE = 0.1;

/** The sizes of error at which the color changes. */
const ERROR_CLASSES = [0.1, 0.25, 1];

/** Builds a scale of fixed classes, so that one large error does not hide the others. A class is one unit wide. */
function errorScale({ name }: HeatmapValue): ColourScale {
  const last = ERROR_CLASSES.length;
  const count = 2 * last + 1;
  const colours = Array.from({ length: count }, (_, i) => colourAt(DIVERGING, i / (count - 1))).flatMap(
    (colour, i) => [i, i + 1].map((edge) => [edge / count, colour] as const),
  );
  return {
    name,
    unit: "%",
    colours,
    low: -last - 0.5,
    high: last + 0.5,
    place: (error) => Math.sign(error) * ERROR_CLASSES.filter((limit) => Math.abs(error) > limit).length || 0,
    text: percentText,
    ticks: ERROR_CLASSES.flatMap((limit, i) => [
      { at: -i - 0.5, text: `−${100 * limit}` },
      { at: i + 0.5, text: `+${100 * limit}` },
    ]),
  };
}

/** Candidate ratios for the color bar's ticks. */
const RATIOS = [1e6, 1e5, 1e4, 1000, 100, 30, 10, 5, 3, 2, 1.5, 1.2, 1.1, 1.05];

/** Builds a scale of log(simulated / predicted). A ratio of 0 (error -1) is clamped to the low end. */
function ratioScale(where: string, value: HeatmapValue, values: readonly number[]): ColourScale {
  for (const error of values) {
    if (!(error >= -1))
      throw new DomainError(
        `${where}: value must be >= -1 on a log scale (a ratio >= 0), got ${show(error)}`,
      );
  }
  const logs = values.filter((error) => error > -1).map((error) => Math.abs(Math.log10(1 + error)));
  const limit = Math.max(Math.log10(1 + MIN_ERROR_RANGE), ...logs);
  const kept: number[] = [];
  for (const ratio of RATIOS) {
    const at = Math.log10(ratio);
    const last = kept.length === 0 ? Number.POSITIVE_INFINITY : Math.log10(kept[kept.length - 1]);
    if (at <= limit * (1 + 1e-9) && last - at >= 0.28 * limit && at >= 0.28 * limit) kept.push(ratio);
  }
  const up = kept.map((ratio) => ({ at: Math.log10(ratio), text: `×${tickText(ratio)}` }));
  const down = kept.map((ratio) => ({ at: -Math.log10(ratio), text: `÷${tickText(ratio)}` }));
  return {
    name: value.name,
    unit: "",
    colours: DIVERGING,
    low: -limit,
    high: limit,
    place: (error) => Math.max(-limit, Math.log10(1 + error)),
    text: errorText,
    ticks: [...down, { at: 0, text: "equal" }, ...up],
  };
}
