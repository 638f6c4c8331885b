/** Draws Explore's main chart: the predicted and simulated metric against the request rate or node count. */
import type { Figure } from "../../charts/figure.ts";
import { seriesFigure } from "../../charts/figures/series.ts";
import { svgWithTips } from "../../charts/svg/svg.ts";
import { mergeWarnings, warningMessages } from "../../measure/diagnosis/warning-text.ts";
import type { ExploredPoint } from "../messages.ts";
import { axisKnob, stepText } from "./axis.ts";
import { valueLabel } from "./knobs.ts";
import type { Curve } from "./study.ts";
import { type ExploreState, measureOf, statedKnobs, variantsOf } from "./table.ts";

/** A state of the sliders, together with the latency curve that the model predicts for each of its variants. */
export interface StateWithCurves {
  readonly state: ExploreState;
  readonly curves: readonly Curve[];
}

export interface FigureOptions {
  readonly width: number;
  readonly height?: number;
  /** Whether to add a title, the settings, and warnings, for a chart that is saved as a file. */
  readonly titled?: boolean;
}

/** In a comparison, the y-axis is logarithmic if the largest value exceeds the smallest by this factor. */
const LOG_RATIO = 20;

/** Returns the title, the settings, and the warnings of a chart that is saved as a file. */
function captionsOf({ system, values, seed }: ExploreState, points: readonly ExploredPoint[]): object {
  const settings = statedKnobs(system, values).map((knob) => valueLabel(knob, values[knob.name]));
  const labeled = points.map(({ x, warnings = [] }) => ({
    label: system.axis === "rate" ? `${x}/s` : stepText(system, x),
    warnings,
  }));
  const warnings = mergeWarnings(labeled);
  return {
    title: system.question,
    subtitle: [...settings, `seed ${seed}`, "drawn by Protolab"].join("; "),
    warning: warningMessages(warnings, 1),
  };
}

/** Marks the points as provisional. */
function withHollowMarkers({ data, ...figure }: Figure): Figure {
  const hollow = data.map((trace) =>
    "marker" in trace ? { ...trace, marker: { ...trace.marker, symbol: "circle-open" } } : trace,
  );
  return { ...figure, data: hollow as Figure["data"] };
}

/** Returns the simulated point to draw, if there is one. A preview has no confidence interval. */
function markOf({ x, simulated, isPreview }: ExploredPoint) {
  if (simulated === null) return [];
  const { mean: y, low, high } = simulated;
  return [isPreview ? { x, y } : { x, y, low, high }];
}

const lineOf = ({ points }: Curve) =>
  points.map(({ rate: x, latency: y, reason }) => (y === null ? { x, unstable: reason } : { x, y }));

function spansWideRange(curves: readonly Curve[]): boolean {
  const points = curves.flatMap((curve) => curve.points);
  const predicted = points.flatMap(({ latency }) => latency ?? []);
  const lowest = Math.min(...predicted);
  return lowest > 0 && Math.max(...predicted) > LOG_RATIO * lowest;
}

function xAxisOf({ system }: ExploreState, limits: ReadonlySet<number>) {
  const { axis: name } = system;
  if (name !== "rate") return { name, dimension: axisKnob(system)?.dimension ?? "one" } as const;
  // Without a predicted limit, the simulated rates grow geometrically.
  const scale = limits.has(Number.POSITIVE_INFINITY) ? "log" : "linear";
  return { name, dimension: "rate", scale } as const;
}

const heightFor = (width: number): number => Math.round(Math.max(320, Math.min(500, width * 0.6)));

/** Draws the model's curves and the simulated points as SVG. Returns "" if there is nothing to draw yet. */
export function exploreFigure(
  { state, curves }: StateWithCurves,
  points: readonly ExploredPoint[],
  { width, height = heightFor(width), titled = false }: FigureOptions,
): string {
  const variants = variantsOf(state);
  const allSeries = variants.map(({ label }, i) => {
    const own = points.filter(({ variant }) => variant === i);
    return { name: label, simulated: own.flatMap(markOf), model: lineOf(curves[i]) };
  });
  const series = allSeries.filter(({ simulated, model }) => simulated.length + model.length > 0);
  if (series.length === 0) return "";
  const isWide = variants.length > 1 && spansWideRange(curves);
  const limits = new Set(curves.map(({ limit }) => Number(limit.toPrecision(3))));
  const finiteLimits = [...limits].filter(Number.isFinite);
  const captions = titled ? captionsOf(state, points) : ({ title: false } as const);
  const figure = seriesFigure({
    ...captions,
    x: xAxisOf(state, limits),
    y: {
      name: measureOf(state),
      dimension: points[0]?.dimension ?? "time",
      scale: isWide ? "log" : "linear",
    },
    series,
    knees: finiteLimits.map((x) => ({ x, label: "limit" })),
    width,
    height,
  });
  const hasPreview = points.some(({ isPreview }) => isPreview);
  return svgWithTips(hasPreview ? withHollowMarkers(figure) : figure);
}
