/** Input types and validation for line charts. */
import { checkNames, checkNestedKeys, DomainError, show } from "../../core/errors.ts";
import type { AxisInput } from "../axis.ts";
import { finite, interval, nonEmpty } from "../checks.ts";
import { clipLine } from "../svg/clip.ts";
import { extent } from "../ticks.ts";

/**
 * A simulated value and its confidence interval at one point of a sweep, in SI units. An infinite bound is
 * drawn to the edge of the plot.
 */
export interface EstimatePoint {
  readonly x: number;
  readonly y: number;
  readonly low?: number;
  readonly high?: number;
  /** The lowest and highest value of any single run, which is drawn as a pale bar. */
  readonly range?: readonly [low: number, high: number];
  /** The point's other settings for its tooltip, such as `n = 5, bandwidth = 1 Gbit/s`. */
  readonly settings?: string;
  /** The prediction for its tooltip, if the model's line has another x at this point. */
  readonly predicted?: number;
  /** Extra tooltip text, such as `90% got no reply`. */
  readonly note?: string;
  /** Whether a warning concerns this point. It is then circled. */
  readonly warned?: boolean;
  /** Whether the simulation was fitted to this measurement. Its star is then hollow. */
  readonly fitted?: boolean;
}

/** A model's prediction at one point, in SI units, or the reason why the model is unstable there. */
export type ModelPoint =
  { readonly x: number; readonly y: number } | { readonly x: number; readonly unstable: string };

/** The ranges of x in which a model is backed by simulated points, and by those or traced requests. */
export interface Support
  extends Readonly<Record<"simulated" | "confirmed", readonly [low: number, high: number]>> {
  /** Whether traced requests contradict the model further out. */
  readonly isRefuted: boolean;
}

export const supportAt = (support: Support, x: number): "simulated" | "confirmed" | "neither" =>
  (["simulated", "confirmed"] as const).find((kind) => x >= support[kind][0] && x <= support[kind][1]) ??
  "neither";

/** One line of a chart, with any of simulated points, real measurements, and model points. */
export interface SeriesInput {
  /** Series name, such as `1 MiB`. Lines of the same series share a color. */
  readonly name?: string;
  /** Metric name, such as `p50` or `p99`. Metrics of the same series differ in marker fill. */
  readonly measure?: string;
  readonly simulated?: readonly EstimatePoint[];
  /** Whether the simulated points are connected in the given order, as for a curve that bends back. Defaults to false. */
  readonly keepsOrder?: boolean;
  /** The x values at which the simulation was overloaded. They are marked at the end of the value axis. */
  readonly overloaded?: readonly number[];
  /** The x values that have no simulated value for another reason. They get another mark. */
  readonly missing?: readonly number[];
  /** Measurements of a real system. They are drawn as stars, with their own error bars. */
  readonly measured?: readonly EstimatePoint[];
  /** Legend name for the measurements. Defaults to `measured`. */
  readonly measuredName?: string;
  readonly model?: readonly ModelPoint[];
  /** The x values at which the model does not apply. Its line is interrupted there. */
  readonly modelGaps?: readonly number[];
  /** Outside the simulated range, the model's line is thin where it is confirmed, and else dotted. */
  readonly support?: Support;
  /** Legend name for the model, to distinguish it from other models in the chart. Defaults to `model`. */
  readonly modelName?: string;
  /** False if a verdict does not confirm the model at some point, however close its line is. */
  readonly agrees?: boolean;
  /** Whether this is a model that all series share. It is drawn in black. */
  readonly isShared?: boolean;
  /** Whether the points stay unconnected. Defaults to false. */
  readonly isScatter?: boolean;
}

/** A vertical line that marks the highest load that meets a target. */
export interface KneeInput {
  readonly x: number;
  /** Label text, to which the value is appended. Defaults to `knee`. */
  readonly label?: string;
}

/** A horizontal line that marks a target, such as a latency SLO. */
export interface TargetInput {
  readonly y: number;
  /** Label text, to which the value is appended. Defaults to `target`. */
  readonly label?: string;
}

/** The contents of one panel. */
export interface PanelInput {
  readonly series: readonly SeriesInput[];
  readonly knees?: readonly KneeInput[];
  readonly target?: TargetInput;
  /** A gray band around zero, for a chart of errors. `edge` gives its positive edge in the order of x. */
  readonly tolerance?: { readonly label: string; readonly edge: readonly { x: number; y: number }[] };
}

/** A validated line, with its points in the order in which they are connected. */
export interface SeriesLine {
  readonly series: string;
  readonly measure: string;
  readonly simulated: readonly EstimatePoint[];
  /** The upper limits of the simulated values that are 0, which a log axis cannot show. */
  readonly bounds: readonly EstimatePoint[];
  readonly overloaded: readonly number[];
  readonly missing: readonly number[];
  readonly measured: readonly EstimatePoint[];
  readonly measuredName: string;
  readonly model: readonly ModelPoint[];
  readonly modelGaps: readonly number[];
  readonly support?: Support;
  readonly modelName: string;
  readonly agrees: boolean;
  readonly isShared: boolean;
  readonly isScatter: boolean;
  /** Whether the confidence intervals are drawn as a band, and the points without markers. */
  readonly isBanded: boolean;
}

/** Maximum number of points in a line with error bars. More bars would merge, so they become a band. */
export const MAX_ERROR_BARS = 40;

const POINT_KEYS = ["x", "y", "low", "high", "range", "settings", "predicted", "note", "warned", "fitted"];
const SERIES_KEYS = [
  "name",
  "measure",
  "simulated",
  "measured",
  "measuredName",
  "model",
  "modelGaps",
  "support",
  "modelName",
  "overloaded",
  "missing",
  "keepsOrder",
  "agrees",
  "isShared",
  "isScatter",
];

/** Validates a panel and returns its lines, for an axis of values with the given scale. */
export function readLines(where: string, panel: PanelInput, scale?: AxisInput["scale"]): SeriesLine[] {
  const lines = nonEmpty(where, "series", panel.series, "series").map((input, i) =>
    readLine(where, `series[${i}]`, input),
  );
  const seen = new Set<string>();
  for (const { series, measure } of lines) {
    const name = JSON.stringify([series, measure]);
    if (seen.has(name))
      throw new DomainError(
        `${where}: each pair of series and measure must be unique, got ${show([series, measure])} twice`,
      );
    seen.add(name);
  }
  for (const [i, knee] of (panel.knees ?? []).entries()) {
    checkNestedKeys(where, `knees[${i}]`, knee, ["x", "label"]);
    finite(where, `knees[${i}].x`, knee.x);
  }
  if (panel.target !== undefined) {
    checkNestedKeys(where, "target", panel.target, ["y", "label"]);
    finite(where, "target.y", panel.target.y);
  }
  return scale === "log" ? lines.map(withBounds) : lines;
}

function withBounds(line: SeriesLine): SeriesLine {
  const isUnseen = ({ y, high = 0 }: EstimatePoint): boolean => y === 0 && high > 0 && Number.isFinite(high);
  return {
    ...line,
    simulated: line.simulated.filter((point) => !isUnseen(point)),
    bounds: line.simulated.filter(isUnseen).map(({ x, high = 0 }) => ({ x, y: high })),
  };
}

function readLine(where: string, name: string, input: SeriesInput): SeriesLine {
  if (input === null || typeof input !== "object")
    throw new DomainError(`${where}: ${name} must be { name, simulated, model }, got ${show(input)}`);
  checkNames(where, `option of ${name}`, Object.keys(input), SERIES_KEYS);
  const { name: series = "", measure = "", simulated = [], model = [], modelName = "" } = input;
  const { measured = [], measuredName = "measured", modelGaps = [], overloaded = [], missing = [] } = input;
  if ([simulated, measured, model, overloaded, missing].every(({ length }) => length === 0))
    throw new DomainError(`${where}: ${name} must contain at least one simulated or model point, got none`);
  for (const [kind, points] of Object.entries({ simulated, measured }))
    for (const [i, point] of points.entries()) {
      checkNestedKeys(where, `${name}.${kind}[${i}]`, point, POINT_KEYS);
      finite(where, `${name}.${kind}[${i}].x`, point.x);
      finite(where, `${name}.${kind}[${i}].y`, point.y);
      interval(where, `${name}.${kind}[${i}]`, point.y, point);
      for (const end of point.range ?? []) finite(where, `${name}.${kind}[${i}].range`, end);
    }
  for (const [i, x] of modelGaps.entries()) finite(where, `${name}.modelGaps[${i}]`, x);
  for (const [i, x] of overloaded.entries()) finite(where, `${name}.overloaded[${i}]`, x);
  for (const [i, point] of model.entries()) {
    checkNestedKeys(where, `${name}.model[${i}]`, point, ["x", "unstable" in point ? "unstable" : "y"]);
    finite(where, `${name}.model[${i}].x`, point.x);
    if ("unstable" in point) {
      if (typeof point.unstable !== "string" || point.unstable === "")
        throw new DomainError(
          `${where}: ${name}.model[${i}].unstable must be a non-empty reason, got ${show(point.unstable)}`,
        );
    } else finite(where, `${name}.model[${i}].y`, point.y);
  }
  return {
    series,
    measure,
    simulated: input.keepsOrder ? simulated : [...simulated].sort((a, b) => a.x - b.x),
    model: [...model].sort((a, b) => a.x - b.x),
    measured: [...measured].sort((a, b) => a.x - b.x),
    bounds: [],
    measuredName,
    modelGaps,
    ...(input.support && { support: input.support }),
    modelName,
    overloaded,
    missing,
    agrees: input.agrees !== false,
    isShared: input.isShared === true,
    isScatter: input.isScatter === true,
    isBanded: !input.isScatter && simulated.length + missing.length > MAX_ERROR_BARS,
  };
}

/** Returns true if a line has a model with at least one prediction. */
export const hasPrediction = (line: Pick<SeriesInput, "model">): boolean =>
  (line.model ?? []).some((point) => !("unstable" in point));

/** Returns the inclusive index ranges of consecutive items that pass `test`. */
export function runs<T>(items: readonly T[], test: (item: T) => boolean): { from: number; to: number }[] {
  const found: { from: number; to: number }[] = [];
  for (const [i, item] of items.entries()) {
    if (!test(item)) continue;
    const last = found[found.length - 1];
    if (last !== undefined && last.to === i - 1) last.to = i;
    else found.push({ from: i, to: i });
  }
  return found;
}

/** Largest relative distance between a stable and an unstable point that still locates a saturation point. */
const LIMIT_PRECISION = 1e-3;

/** Returns the x values at which a model saturates, as far as its points locate them precisely. */
export function limitsOf(model: readonly ModelPoint[]): number[] {
  return model.slice(1).flatMap((point, i) => {
    const before = model[i];
    const isEdge = "unstable" in point !== "unstable" in before;
    const isTight = point.x - before.x <= LIMIT_PRECISION * Math.abs(point.x);
    return isEdge && isTight ? ["unstable" in point ? point.x : before.x] : [];
  });
}

/** The largest distances at which a curve covers a point, as fractions of the x range and of the point's value. */
const REACH = { x: 0.03, y: 0.12 } as const;

/** Whether a model agrees, passes by every simulated point, and is unstable at every overloaded one. */
export function isCovered(line: SeriesLine): boolean {
  const { model, overloaded, missing, agrees } = line;
  const isPredicted = (x: number): boolean => model.some((point) => point.x === x && "unstable" in point);
  return agrees && missing.length === 0 && overloaded.every(isPredicted) && passesByPoints(line);
}

/** Whether a model's curve passes by every simulated point or its interval. */
export function passesByPoints({ simulated, model, modelGaps }: SeriesLine): boolean {
  const curve = model.flatMap((point) => ("y" in point ? [point] : []));
  const [from, to] = extent([...simulated, ...curve].map(({ x }) => x));
  if (curve.length < 2 || simulated.some(({ x }) => modelGaps.includes(x))) return simulated.length === 0;
  return simulated.every(({ x, y, low = y, high = y }) => {
    const across = REACH.x * (to - from);
    const up = REACH.y * Math.abs(y) + (high - low) / 2;
    const scaled = curve.map((at) => [(100 * (at.x - x)) / across, (100 * (at.y - y)) / (up || 1)] as const);
    const around = { left: -100, top: -100, width: 200, height: 200 };
    return clipLine(around, scaled).some(Boolean);
  });
}

/** Collects all x and y values that the panels' axes must cover, in SI units. */
export function valuesOf(
  panels: readonly { lines: readonly SeriesLine[]; input: PanelInput }[],
  y: AxisInput,
  xScale?: AxisInput["scale"],
): { xs: number[]; ys: number[] } {
  const xs: number[] = [];
  const ys: number[] = [];
  for (const { lines, input } of panels) {
    const points = lines.flatMap(({ simulated, measured, bounds }) => [...simulated, ...measured, ...bounds]);
    const observed = points.flatMap((point) => [point.y, ...endsToShow(point, y), ...(point.range ?? [])]);
    for (const { x } of [...points, ...lines.flatMap((line) => line.model)]) xs.push(x);
    for (const x of lines.flatMap((line) => [...line.overloaded, ...line.missing])) xs.push(x);
    for (const value of observed) ys.push(value);
    for (const { model } of lines)
      for (const value of predictionsToShow(evenlyWeighted(model, xScale), observed, y)) ys.push(value);
    for (const knee of input.knees ?? []) xs.push(knee.x);
    // Leave space for a target's label, and for the marks of overload, which must not look like values.
    const headroom = y.scale === "log" ? 1.2 : 1.08;
    if (input.target !== undefined) ys.push(input.target.y, headroom * input.target.y);
    if (
      observed.length > 0 &&
      lines.some(({ overloaded, missing }) => overloaded.length + missing.length > 0)
    )
      ys.push(headroom * extent(observed)[1]);
    for (const { y } of input.tolerance?.edge ?? []) ys.push(1.4 * y, -1.4 * y);
  }
  return { xs, ys };
}

/** Minimum number of points from which the shape of a curve reveals an asymptote. */
const DENSE = 30;
/** Numbers of steps in a sampled curve that is straight, and in one that bends everywhere. */
const COARSE_STEPS = 12;
const FINE_STEPS = 48;

/** Repeats the points of a curve's coarse parts, so that its quantiles do not depend on where it was refined. */
function evenlyWeighted(model: readonly ModelPoint[], scale: AxisInput["scale"]): readonly ModelPoint[] {
  const stable = model.filter((point) => "y" in point);
  if (stable.length <= COARSE_STEPS) return model;
  const position = ({ x }: ModelPoint): number => (scale === "log" ? Math.log(x) : x);
  const [from, to] = extent(stable.map(position));
  return model.flatMap((point, i) => {
    const next = model[i + 1] ?? point;
    const width = "y" in point && "y" in next ? Math.abs(position(next) - position(point)) : 0;
    return new Array<ModelPoint>(Math.round((FINE_STEPS * width) / (to - from)) || 1).fill(point);
  });
}

/**
 * Returns the predictions that the axis must cover. A curve that diverges leaves the plot a little above the
 * observed values, because its asymptote would otherwise flatten them.
 */
function predictionsToShow(
  model: readonly ModelPoint[],
  observed: readonly number[],
  y: AxisInput,
): number[] {
  const values = model.flatMap((point) => ("unstable" in point ? [] : [point.y])).sort((a, b) => a - b);
  const quantile = (q: number): number => values[Math.floor(q * (values.length - 1))];
  const isSteep = values.length >= DENSE && quantile(1) > 3 * quantile(0.9);
  const diverges = observed.length > 0 ? isSteep || values.length < model.length : limitsOf(model).length > 0;
  if (!diverges || !(quantile(0.5) > 0)) return values;
  const headroom = y.scale === "log" ? 2.5 : 1.25;
  const ceiling = headroom * Math.max(extent(observed)[1], (observed.length > 0 ? 1.25 : 4) * quantile(0.5));
  return values.map((value) => Math.min(value, ceiling));
}

/**
 * Returns the interval bounds that the axis must cover. Skips infinite bounds and, on a log axis, bounds more
 * than 10 times above or below the estimate.
 */
function endsToShow({ y: value, low, high }: EstimatePoint, y: AxisInput): number[] {
  const ends = [low, high].filter((end): end is number => end !== undefined && Number.isFinite(end));
  return y.scale === "log" ? ends.filter((end) => end >= value / 10 && end <= value * 10) : ends;
}

/** Splits a line at the points without a value, which it must not bridge. */
export function stretchesOf(line: SeriesLine): SeriesLine[] {
  const valued = new Set(line.simulated.map(({ x }) => x));
  const gaps = [...line.missing, ...line.overloaded, ...line.bounds.map(({ x }) => x)].filter(
    (x) => !valued.has(x),
  );
  const before = line.simulated.map(({ x }) => gaps.filter((gap) => gap < x).length);
  return [...new Set(before)].map((count) => ({
    ...line,
    simulated: line.simulated.filter((_, i) => before[i] === count),
  }));
}
