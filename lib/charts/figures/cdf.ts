/** CDF plots. The empirical CDF is a step function, and the model's CDF is a dashed line. */

import type { Dash, Data } from "plotly-types";
import { checkNames, checkNestedKeys, DomainError, show, UsageError } from "../../core/errors.ts";
import { type Axis, type AxisInput, axesIn, fractionAt, makeAxis, tickWidth } from "../axis.ts";
import { type Chart, chart } from "../chart.ts";
import { finite, nonEmpty } from "../checks.ts";
import { areaOf, baseLayout, CONFIG, type Figure, legendName } from "../figure.ts";
import type { FigureText, Framed } from "../figure-text.ts";
import type { LineLabel } from "../line-labels.ts";
import { withEntries } from "../narrow.ts";
import { DASHES, INK, type SeriesStyle } from "../palette.ts";
import { namedStyles } from "../series-colors.ts";
import { escapeText } from "../text.ts";
import { checkLevel } from "./series.ts";
import { clamped, filled, legendEntry, trace } from "./traces.ts";

/** A point on a CDF: P(X <= x) = p. */
export interface ProbabilityPoint {
  readonly x: number;
  readonly p: number;
}

/** One distribution, given as samples, a model's CDF, or both. Values are in SI units. */
export interface CdfSeries {
  readonly name: string;
  readonly samples?: ArrayLike<number>;
  /** Points of an empirical CDF in ascending order, in place of its `samples`. They get no band. */
  readonly steps?: readonly ProbabilityPoint[];
  readonly model?: readonly ProbabilityPoint[];
  /** Single percentiles that a model predicts. They are drawn as open markers. */
  readonly percentiles?: readonly ProbabilityPoint[];
  /** Percentiles that were measured on a real system. They are drawn as stars. */
  readonly measured?: readonly ProbabilityPoint[];
}

/** Input to `cdfFigure`: one or more distributions of the same quantity. */
export interface CdfFigureInput extends FigureText {
  readonly x: AxisInput;
  readonly series: readonly CdfSeries[];
  /** Whether to plot the CCDF, P(X > x), on a log axis, which makes the tail visible. */
  readonly tail?: boolean;
  /**
   * Confidence level, in percent, of a band around each empirical CDF. The band uses the
   * Dvoretzky-Kiefer-Wolfowitz inequality with Massart's constant (Ann. Prob. 18(3), 1990). It is valid only
   * for independent samples, and consecutive latencies from one run are not independent.
   */
  readonly band?: number;
}

const KEYS = ["x", "series", "tail", "band", "colors"];
/** Maximum number of steps drawn per CDF. Half are spaced evenly, and half are concentrated in the tail. */
const MAX_STEPS = 400;

const isTail = ({ tail }: CdfFigureInput): boolean => tail ?? false;

type Point = readonly [number, number];

/**
 * Draws the cumulative distribution functions (CDFs) of samples and models.
 *
 * @param input up to 8 series, in SI units
 * @throws DomainError if there are no series, a sample list is empty, a value is not finite, or a probability
 *   is outside 0 to 1
 * @example
 * cdfFigure({ title: "Half within 1 ms", x: { name: "latency", dimension: "time" }, series: [{ name: "run", samples: [0.001, 0.002] }] }).layout.xaxis.title.text; // => "latency [ms]"
 */
export function cdfFigure(input: CdfFigureInput): Chart {
  return chart("cdfFigure", KEYS, input, draw);
}

function draw(where: string, input: Framed<CdfFigureInput>): Figure {
  if (input.band !== undefined) checkLevel(`${where}: band`, input.band);
  const series = nonEmpty(where, "series", input.series, "distribution").map((s, i) =>
    readSeries(where, i, s, input),
  );
  const xs = series.flatMap((s) =>
    [...s.stairs, ...s.model, ...s.percentiles, ...s.measured].map(([x]) => x),
  );
  const ps = series.flatMap((s) => [...s.stairs, ...s.model, ...s.measured].map(([, p]) => p));
  const x = makeAxis(`${where}: x`, input.x, xs);
  const y = probabilityAxis(where, input, ps);
  const styles = namedStyles(
    where,
    series.map(({ name }) => name),
    input.colors,
  );
  const traces: Data[] = [
    ...series.flatMap((s, i) => bandTrace(s, x, y, styles[i])),
    ...series.flatMap((s, i) => lineTraces(s, x, styles[i], y, series.length > 1)),
    ...series.flatMap((s, i) =>
      markerTraces(s, x, y, styles[i], series.length > 1 ? (i + 0.5) / series.length : null),
    ),
  ];
  const data = withEntries(traces, input.width);
  const needs = { tickWidth: tickWidth(y, 12) };
  const text = { ...input, marks: marksOf(series, input.band) };
  const area = areaOf(text, data, needs);
  return {
    data,
    layout: { ...baseLayout(text, data, area, needs), ...axesIn(area, x, y) },
    config: CONFIG,
  };
}

interface Distribution {
  readonly name: string;
  readonly stairs: readonly Point[];
  readonly model: readonly Point[];
  readonly percentiles: readonly Point[];
  readonly measured: readonly Point[];
  readonly low: readonly Point[];
  readonly high: readonly Point[];
}

function readSeries(where: string, index: number, series: CdfSeries, input: CdfFigureInput): Distribution {
  const at = `series[${index}]`;
  checkNames(where, `option of ${at}`, Object.keys(series), [
    "name",
    "samples",
    "steps",
    "model",
    "percentiles",
    "measured",
  ]);
  const complementary = isTail(input);
  if (typeof series.name !== "string" || series.name === "")
    throw new DomainError(`${where}: ${at}.name must be a non-empty string, got ${show(series.name)}`);
  if ((series.samples ?? series.steps ?? series.model) === undefined)
    throw new UsageError(`${where}: ${at} must have samples, a model, or both, got neither`);
  const keep = (points: readonly Point[]) =>
    complementary ? points.map(([x, p]) => [x, 1 - p] as const).filter(([, p]) => p > 0) : points;
  const [given, ...lists] = (["steps", "model", "percentiles", "measured"] as const).map((key) =>
    (series[key] ?? []).map((point, i) => {
      checkNestedKeys(where, `${at}.${key}[${i}]`, point, ["x", "p"]);
      const { x, p } = point;
      finite(where, `${at}.${key}[${i}].x`, x);
      if (!(p >= 0 && p <= 1))
        throw new DomainError(`${where}: ${at}.${key}[${i}].p must be a probability, 0 to 1, got ${show(p)}`);
      return [x, p] as const;
    }),
  );
  const [model, percentiles, measured] = lists.map(keep);
  if (series.samples === undefined)
    return {
      name: series.name,
      stairs: keep(staircase(given)),
      model,
      percentiles,
      measured,
      low: [],
      high: [],
    };
  const steps = empirical(where, at, series.samples);
  const halfWidth = input.band === undefined ? 0 : massart(series.samples.length, input.band);
  const shifted = (by: number) =>
    staircase(steps).map(([x, p]) => [x, Math.min(1, Math.max(0, p + by))] as const);
  return {
    name: series.name,
    stairs: keep(staircase(steps)),
    model,
    percentiles,
    measured,
    low: halfWidth === 0 ? [] : shifted(-halfWidth),
    high: halfWidth === 0 ? [] : shifted(halfWidth),
  };
}

/**
 * Returns the half-width of the confidence band around an empirical CDF: sqrt(ln(2/alpha) / 2n) (Massart
 * 1990).
 */
function massart(count: number, percent: number): number {
  return Math.sqrt(Math.log(2 / (1 - percent / 100)) / (2 * count));
}

/** Returns the downsampled steps of the empirical CDF as [sample, cumulative fraction] pairs. */
function empirical(where: string, at: string, samples: ArrayLike<number>): Point[] {
  if (samples.length === 0)
    throw new DomainError(`${where}: ${at}.samples must contain at least one sample, got []`);
  for (let i = 0; i < samples.length; i++) finite(where, `${at}.samples[${i}]`, samples[i]);
  const sorted = Float64Array.from(samples).sort((a, b) => a - b);
  const n = sorted.length;
  const ranks = new Set<number>([0, n - 1]);
  if (n <= MAX_STEPS) for (let i = 0; i < n; i++) ranks.add(i);
  else {
    const half = MAX_STEPS / 2;
    for (let k = 0; k <= half; k++) ranks.add(Math.round(((n - 1) * k) / half));
    // Sample the upper tail on a log scale, with 1 - p going from 1 down to 1/n.
    for (let k = 0; k <= half; k++) ranks.add(n - Math.max(1, Math.round(n ** (1 - k / half))));
  }
  return [...ranks].sort((a, b) => a - b).map((i) => [sorted[i], (i + 1) / n] as const);
}

/** Returns the corners of a step function that starts at 0. */
function staircase(steps: readonly Point[]): Point[] {
  let before = 0;
  return steps.flatMap(([x, p]) => {
    const corners: Point[] = [
      [x, before],
      [x, p],
    ];
    before = p;
    return corners;
  });
}

function probabilityAxis(where: string, input: CdfFigureInput, ps: readonly number[]): Axis {
  const name = isTail(input) ? `fraction with greater ${input.x.name}` : "cumulative probability";
  if (!isTail(input)) return makeAxis(`${where}: y`, { name, range: [0, 1.02] }, [0, 0.5, 1]);
  const least = Math.min(0.1, ...ps.filter((p) => p > 0));
  return makeAxis(`${where}: y`, { name, scale: "log", range: [least / 1.3, 1.3] }, [least, 1]);
}

/** Draws some points of a distribution. */
const traceOf = (series: Distribution, points: readonly Point[], x: Axis, parts: object): Data =>
  trace(
    points.map(([at]) => at / x.factor),
    points.map(([, p]) => p),
    { legendgroup: series.name, ...parts },
  );

function lineTraces(series: Distribution, x: Axis, style: SeriesStyle, y: Axis, isMarked: boolean): Data[] {
  const line = (points: readonly Point[], source: string, parts: Partial<Data>): Data =>
    traceOf(series, points, x, {
      name: escapeText(`${series.name} · ${source}`),
      // Use a template instead of one string per point, because a CDF has many points.
      hovertemplate: `${escapeText(`${series.name} · ${source}`)}<br>${escapeText(x.name)} %{x:.4~g} ${escapeText(x.unit)}<br>${escapeText(y.name)} %{y:.4~g}<extra></extra>`,
      ...parts,
    });
  const dashed = { color: style.color, width: 2, dash: DASHES[0] as Dash };
  const name = legendName(series.name);
  const both = series.stairs.length > 0;
  const label = isMarked && { meta: { label: series.name, color: style.color } satisfies LineLabel };
  return [
    ...(both
      ? [
          line(series.stairs, "simulated", {
            name,
            showlegend: !isMarked,
            ...label,
            line: { color: style.color, width: 1.6 },
          }),
        ]
      : []),
    ...(series.model.length > 0
      ? [line(series.model, "model", both ? { line: dashed } : { name, showlegend: true, line: dashed })]
      : []),
  ];
}

/** Number of symbols along each empirical CDF. */
const SYMBOLS = 4;

const starOf = (color: string) => ({
  symbol: "star",
  size: 10,
  color,
  line: { width: 0.8, color: INK.text },
});

/**
 * Draws predicted and measured percentiles, and symbols along the empirical CDF that identify it in grayscale.
 *
 * @param offset staggers the symbols of different series, from 0 to 1. With null, there are no symbols.
 */
function markerTraces(
  series: Distribution,
  x: Axis,
  y: Axis,
  style: SeriesStyle,
  offset: number | null,
): Data[] {
  const { color, symbol } = style;
  const marker = { symbol, size: 6, color, line: { width: 1, color } };
  const marks = (points: readonly Point[], parts: object = {}): Data =>
    traceOf(series, points, x, { mode: "markers", marker, ...parts });
  const open = { symbol: `${symbol}-open`, size: 11, color, line: { width: 1.5, color } };
  const single = [
    ...(series.percentiles.length === 0 ? [] : [marks(series.percentiles, { marker: open })]),
    ...(series.measured.length === 0
      ? []
      : [marks(series.measured, { name: escapeText(`${series.name} · measured`), marker: starOf(color) })]),
  ];
  if (offset === null || series.stairs.length === 0) return single;
  const marked = Array.from({ length: SYMBOLS }, (_, i) => {
    const distance = ([, p]: Point): number => Math.abs(fractionAt(y, p) - (i + offset) / SYMBOLS);
    return series.stairs.reduce((best, point) => (distance(point) < distance(best) ? point : best));
  });
  const key = { mode: "lines+markers", legendgroup: series.name, marker, line: { color, width: 2 } };
  return [marks(marked), legendEntry(series.name, key), ...single];
}

function bandTrace(series: Distribution, x: Axis, y: Axis, style: SeriesStyle): Data[] {
  if (series.low.length === 0) return [];
  const outline = [...series.high, ...series.low.slice().reverse()];
  const shown = outline.map(([at, p]) => [at, clamped(y, y.log ? 1 - p : p)] as const);
  const name = escapeText(`${series.name} · band`);
  return [traceOf(series, shown, x, { name, ...filled(style.color, 0.18) })];
}

/** Says what the marks are, if there are several kinds. */
function marksOf(series: readonly Distribution[], band: number | undefined): string[] {
  const has = (part: Exclude<keyof Distribution, "name">): boolean =>
    series.some((one) => one[part].length > 0);
  const marks = [
    has("stairs") && has("model") && "Solid: simulation",
    has("model") && "Dashed: model",
    has("percentiles") && "Open markers: model",
    has("measured") && "Stars: measured",
    has("low") && `Bands: ${band}% confidence`,
  ];
  return marks.filter((mark): mark is string => mark !== false);
}
