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
  return {
    title: system.question,
    subtitle: [...settings, `seed ${seed}`, "drawn by Protolab"].join("; "),
    warning: warningMessages(mergeWarnings(labeled), 1),
  };
}

/** Marks the points as provisional. */
function withHollowMarkers({ data, ...figure }: Figure): Figure {
  const hollow = data.map((trace) =>
    "marker" in trace ? { ...trace, marker: { ...trace.marker, symbol: "circle-open" } } : trace,
  );
  return { ...figure, data: hollow as Figure["data"] };
}

/** Draws the model's curves and the simulated points as SVG. Returns "" if there is nothing to draw yet. */
export function exploreFigure(
  { state, curves }: StateWithCurves,
  points: readonly ExploredPoint[],
  { width, height = Math.round(Math.max(320, Math.min(500, width * 0.6))), titled = false }: FigureOptions,
): string {
  const variants = variantsOf(state);
  const series = variants
    .map(({ label }, i) => ({
      name: label,
      simulated: points.flatMap(({ variant, x, simulated, isPreview }) =>
        variant !== i || simulated === null
          ? []
          : [{ x, y: simulated.mean, ...(!isPreview && { low: simulated.low, high: simulated.high }) }],
      ),
      model: curves[i].points.map(({ rate: x, latency: y, reason }) =>
        y === null ? { x, unstable: reason } : { x, y },
      ),
    }))
    .filter(({ simulated, model }) => simulated.length + model.length > 0);
  if (series.length === 0) return "";
  const predicted = curves.flatMap((curve) => curve.points.flatMap(({ latency }) => latency ?? []));
  const lowest = Math.min(...predicted);
  const highest = Math.max(...predicted);
  const isWide = variants.length > 1 && lowest > 0 && highest > LOG_RATIO * lowest;
  const limits = new Set(curves.map(({ limit }) => Number(limit.toPrecision(3))));
  const { axis } = state.system;
  const figure = seriesFigure({
    ...(titled ? captionsOf(state, points) : { title: false }),
    // Without a predicted limit, the simulated rates grow geometrically.
    x:
      axis !== "rate"
        ? { name: axis, dimension: axisKnob(state.system)?.dimension ?? "one" }
        : { name: axis, dimension: "rate", scale: limits.has(Number.POSITIVE_INFINITY) ? "log" : "linear" },
    y: {
      name: measureOf(state),
      dimension: points[0]?.dimension ?? "time",
      scale: isWide ? "log" : "linear",
    },
    series,
    knees: [...limits].filter(Number.isFinite).map((x) => ({ x, label: "limit" })),
    width,
    height,
  });
  return svgWithTips(points.some(({ isPreview }) => isPreview) ? withHollowMarkers(figure) : figure);
}
