/** Model accuracy plots: simulated against predicted values, or the relative error of each point. */
import type { Data } from "plotly-types";
import { checkNames, DomainError, show, UsageError } from "../../core/errors.ts";
import {
  type Axis,
  type AxisInput,
  axesIn,
  makeAxis,
  rowHeight,
  rowName,
  tickWidth,
  titleWithUnit,
  valueText,
  withTicks,
} from "../axis.ts";
import { type Chart, chart } from "../chart.ts";
import { finite, interval, nonEmpty } from "../checks.ts";
import { areaOf, baseLayout, CONFIG, type Figure } from "../figure.ts";
import type { FigureText, Framed } from "../figure-text.ts";
import { heightBelow, isNarrow, withEntries } from "../narrow.ts";
import { INK, VERDICT_STYLE } from "../palette.ts";
import { escapeText } from "../text.ts";
import { errorText } from "./heatmap-scale.ts";
import { BAND, toleranceName } from "./reference-traces.ts";
import { clamped, type Segment, strokes, trace } from "./traces.ts";

/** One point of a sweep, with its simulated value, predicted value, and verdict. Values are in SI units. */
export interface ComparisonPoint {
  /** Label of the point, such as `1 MiB, 1000/s`. */
  readonly label: string;
  readonly simulated: number;
  readonly low?: number;
  readonly high?: number;
  readonly predicted: number;
  readonly verdict: "agrees" | "differs" | "undecided";
}

/** Input to `comparisonFigure`: simulated and predicted values of one metric. */
export interface ComparisonFigureInput extends FigureText {
  /** The metric being compared, such as commit latency. */
  readonly quantity: AxisInput;
  readonly points: readonly ComparisonPoint[];
  /** Tolerance as a fraction of the prediction, such as 0.05. Choose it before the run. */
  readonly tolerance: number;
  /** `scatter` (default) plots simulated against predicted. `error` plots each point's relative error. */
  readonly view?: "scatter" | "error";
}

const KEYS = ["quantity", "points", "tolerance", "view"];
const POINT_KEYS = ["label", "simulated", "low", "high", "predicted", "verdict"];
const VERDICTS = ["agrees", "differs", "undecided"] as const;
const MAX_LABELED_POINTS = 60;

/**
 * Draws simulated values against a model's predictions. The figure shows the line of exact agreement, the
 * tolerance band, and each point with its confidence interval. Symbol and color indicate the verdict, and the
 * legend counts each verdict.
 *
 * @param input values in SI units
 * @throws DomainError if there are no points, a value is not finite, an interval does not contain its value,
 *   the tolerance is negative, or the `error` view has a prediction of 0 or more than 60 points
 * @throws UsageError for an unknown verdict or view
 * @example
 * comparisonFigure({ title: "T", quantity: { name: "latency", dimension: "time" }, points: [{ label: "a", simulated: 0.011, predicted: 0.01, verdict: "differs" }], tolerance: 0.05 }).layout.xaxis.title.text; // => "predicted latency [ms]"
 */
export function comparisonFigure(input: ComparisonFigureInput): Chart {
  return chart("comparisonFigure", KEYS, input, draw);
}

function draw(where: string, input: Framed<ComparisonFigureInput>): Figure {
  const points = nonEmpty(where, "points", input.points, "point");
  for (const [i, point] of points.entries()) checkPoint(where, `points[${i}]`, point);
  if (!(input.tolerance >= 0) || !Number.isFinite(input.tolerance))
    throw new DomainError(`${where}: tolerance must be finite and >= 0, got ${show(input.tolerance)}`);
  const view = input.view ?? "scatter";
  if (view === "scatter") return scatterView(where, input);
  if (view === "error") return errorView(where, input);
  throw new UsageError(`${where}: view must be scatter or error, got ${show(view)}`);
}

function checkPoint(where: string, at: string, point: ComparisonPoint): void {
  checkNames(where, `option of ${at}`, Object.keys(point), POINT_KEYS);
  finite(where, `${at}.simulated`, point.simulated);
  finite(where, `${at}.predicted`, point.predicted);
  interval(where, at, point.simulated, point);
  if (!VERDICTS.includes(point.verdict))
    throw new UsageError(
      `${where}: ${at}.verdict must be one of ${VERDICTS.join(", ")}, got ${show(point.verdict)}`,
    );
}

/** Returns the bounds of a point's confidence interval. Both default to the simulated value. */
function ends(point: ComparisonPoint): [number, number] {
  return [point.low ?? point.simulated, point.high ?? point.simulated];
}

function hover(point: ComparisonPoint, axis: Axis): string {
  const [low, high] = ends(point);
  const band = low === high ? "no interval" : `interval ${valueText(axis, low)} to ${valueText(axis, high)}`;
  const error = point.predicted === 0 ? "" : errorText(point.simulated / point.predicted - 1);
  return [
    `${point.label} · ${point.verdict}`,
    `simulated ${valueText(axis, point.simulated)}, ${band}`,
    `predicted ${valueText(axis, point.predicted)}`,
    ...(error === "" ? [] : [`error ${error}`]),
  ]
    .map(escapeText)
    .join("<br>");
}

/** Draws the points grouped by verdict, with each verdict's count in the legend. */
function verdictTraces(
  points: readonly ComparisonPoint[],
  axis: Axis,
  position: (point: ComparisonPoint, i: number) => readonly [number, number],
  stroke: (point: ComparisonPoint, i: number) => Segment,
): Data[] {
  return VERDICTS.flatMap((verdict): Data[] => {
    const own = points.map((point, i) => ({ point, i })).filter(({ point }) => point.verdict === verdict);
    if (own.length === 0) return [];
    const { color, symbol } = VERDICT_STYLE[verdict];
    const at = own.map(({ point, i }) => position(point, i));
    const bars = own.filter(({ point }) => point.low !== undefined).map(({ point, i }) => stroke(point, i));
    const edge = {
      width: symbol.includes("open") ? 1.8 : 0.8,
      color: symbol === "circle" ? "#ffffff" : color,
    };
    return [
      ...(bars.length === 0 ? [] : [strokes(bars, { name: "interval", line: { color, width: 1.5 } })]),
      trace(
        at.map(([x]) => x),
        at.map(([, y]) => y),
        {
          mode: "markers",
          name: `${verdict} (${own.length})`,
          legendgroup: verdict,
          showlegend: true,
          marker: { symbol, size: 8, color, line: edge },
          text: own.map(({ point }) => hover(point, axis)),
          hoverinfo: "text",
        },
      ),
    ];
  });
}

type Path = Readonly<Record<"x" | "y", readonly number[]>>;

/** Draws the tolerance band and the line of exact agreement. */
function references(tolerance: number, band: Path, exact: Path): Data[] {
  const name = toleranceName(tolerance);
  const line = { color: INK.text, width: 1.2, dash: "dash" };
  return [
    ...(tolerance > 0 ? [trace(band.x, band.y, { name, legendgroup: name, showlegend: true, ...BAND })] : []),
    trace(exact.x, exact.y, { name: "predicted = simulated", line }),
  ];
}

function scatterView(where: string, input: Framed<ComparisonFigureInput>): Figure {
  const { points, tolerance, quantity } = input;
  const log = quantity.scale === "log";
  const values = points.flatMap((point) => [point.simulated, point.predicted]);
  const bounds = points.flatMap(ends).filter((end) => Number.isFinite(end) && (!log || end > 0));
  const axis = makeAxis(`${where}: quantity`, quantity, [...values, ...bounds], { fromZero: true });
  const x = { ...axis, title: titleWithUnit(`predicted ${axis.name}`, axis.unit) };
  const y = { ...axis, title: titleWithUnit(`simulated ${axis.name}`, axis.unit) };
  const [low, high] = axis.range;
  const unit = (v: number) => v / axis.factor;
  const traces: Data[] = [
    ...references(tolerance, bandCorners(low, high, tolerance), { x: axis.range, y: axis.range }),
    ...verdictTraces(
      points,
      axis,
      (p) => [unit(p.predicted), unit(p.simulated)],
      (p) => [unit(p.predicted), clamped(axis, ends(p)[0]), unit(p.predicted), clamped(axis, ends(p)[1])],
    ),
  ];
  // Make the plot nearly square, because both axes have the same range.
  const text = { width: 700, ...(isNarrow(input.width) ? {} : { height: 560 }), ...input };
  const needs = { tickWidth: tickWidth(axis, 12), shape: 0.85 };
  const data = withEntries(traces, text.width);
  const area = areaOf(text, data, needs);
  return {
    data,
    layout: { ...baseLayout(text, data, area, needs), ...axesIn(area, x, y) },
    config: CONFIG,
  };
}

/** Returns the polygon of the band simulated = predicted × (1 ± tolerance). */
function bandCorners(low: number, high: number, tolerance: number): Path {
  const up = 1 + tolerance;
  const down = Math.max(0, 1 - tolerance);
  // End each edge at the border of the plot area, so that no clipping is needed.
  const upper: [number, number][] = [
    [low, Math.min(high, Math.max(low, low * up))],
    [high / up, high],
    [high, high],
  ];
  const lower: [number, number][] =
    down > 0 && low / down < high
      ? [
          [high, high * down],
          [Math.max(low, low / down), Math.max(low, low / down) * down],
          [low, low],
        ]
      : [
          [high, low],
          [low, low],
        ];
  const corners = [...upper, ...lower];
  return { x: corners.map(([x]) => x), y: corners.map(([, y]) => y) };
}

function errorView(where: string, input: Framed<ComparisonFigureInput>): Figure {
  const { points, tolerance } = input;
  checkErrorPoints(where, points);
  const error = (point: ComparisonPoint, v: number) => (v - point.predicted) / Math.abs(point.predicted);
  const errors = points.flatMap((p) => [
    error(p, p.simulated),
    ...ends(p)
      .filter(Number.isFinite)
      .map((end) => error(p, end)),
  ]);
  const x = makeAxis(`${where}: error`, { name: `error in ${input.quantity.name}`, unit: "%" }, [
    ...errors,
    1.3 * tolerance,
    -1.3 * tolerance,
    0,
  ]);
  const row = (i: number) => points.length - 1 - i;
  const rows = makeAxis(`${where}: points`, { name: "point", range: [-0.6, points.length - 0.4] }, [0]);
  const y = {
    ...withTicks(
      rows,
      points.map((point, i) => ({ at: row(i), text: rowName(point.label, input.width) })),
    ),
    title: "",
  };
  const quantity = makeAxis(
    `${where}: quantity`,
    { ...input.quantity, scale: "linear" },
    points.map((p) => p.simulated),
  );
  const [bottom, top] = y.range;
  const band = { x: [-1, 1, 1, -1].map((side) => 100 * tolerance * side), y: [bottom, bottom, top, top] };
  const traces: Data[] = [
    ...references(tolerance, band, { x: [0, 0], y: y.range }),
    ...verdictTraces(
      points,
      quantity,
      (p, i) => [100 * error(p, p.simulated), row(i)],
      (p, i) => [clamped(x, error(p, ends(p)[0])), row(i), clamped(x, error(p, ends(p)[1])), row(i)],
    ),
  ];
  const data = withEntries(traces, input.width);
  const around = isNarrow(input.width) ? 110 + heightBelow(data, input.width ?? 0) : 200;
  const text = { height: around + rowHeight(y) * points.length, ...input };
  const needs = { tickWidth: tickWidth(y, 12) - 26 };
  const area = areaOf(text, data, needs);
  const layout = { ...baseLayout(text, data, area, needs), ...axesIn(area, x, y, "x") };
  return { data, layout, config: CONFIG };
}

function checkErrorPoints(where: string, points: readonly ComparisonPoint[]): void {
  if (points.length > MAX_LABELED_POINTS)
    throw new DomainError(
      `${where}: view "error" can show at most ${MAX_LABELED_POINTS} points (use view "scatter" for more), got ${points.length}`,
    );
  for (const [i, point] of points.entries())
    if (point.predicted === 0)
      throw new DomainError(
        `${where}: points[${i}].predicted must be nonzero to plot a relative error, got 0`,
      );
}
