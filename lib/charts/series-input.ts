/** Input types and validation for line charts. */
import { DomainError, refuseStray, refuseUnknown, show } from "../core/errors.ts";
import type { AxisInput } from "./axis.ts";
import { finite, interval, nonEmpty } from "./checks.ts";

/**
 * A simulated value and its confidence interval at one point of a sweep, in SI units. An infinite bound is
 * drawn to the edge of the plot.
 */
export interface EstimatePoint {
  readonly x: number;
  readonly y: number;
  readonly low?: number;
  readonly high?: number;
  /** Extra tooltip text, such as `90% got no reply`. */
  readonly note?: string;
}

/** A model's prediction at one point, in SI units, or the reason why the model is unstable there. */
export type ModelPoint =
  | { readonly x: number; readonly y: number }
  | { readonly x: number; readonly unstable: string };

/** One line of a chart, with simulated points, model points, or both. */
export interface SeriesInput {
  /** Series name, such as `1 MiB`. Lines of the same series share a color. */
  readonly series?: string;
  /** Metric name, such as `p50` or `p99`. Metrics of the same series differ in marker fill. */
  readonly measure?: string;
  readonly simulated?: readonly EstimatePoint[];
  readonly model?: readonly ModelPoint[];
  /** Legend name for the model, to distinguish it from other models in the chart. Defaults to `model`. */
  readonly modelName?: string;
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
}

/** A validated line, with its points sorted by x. */
export interface SeriesLine {
  readonly series: string;
  readonly measure: string;
  readonly simulated: readonly EstimatePoint[];
  readonly model: readonly ModelPoint[];
  readonly modelName: string;
}

const POINT_KEYS = ["x", "y", "low", "high", "note"];
const SERIES_KEYS = ["series", "measure", "simulated", "model", "modelName"];

/** Validates a panel and returns its lines. */
export function readLines(where: string, panel: PanelInput): SeriesLine[] {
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
    refuseStray(where, `knees[${i}]`, knee, ["x", "label"]);
    finite(where, `knees[${i}].x`, knee.x);
  }
  if (panel.target !== undefined) {
    refuseStray(where, "target", panel.target, ["y", "label"]);
    finite(where, "target.y", panel.target.y);
  }
  return lines;
}

function readLine(where: string, name: string, input: SeriesInput): SeriesLine {
  if (input === null || typeof input !== "object")
    throw new DomainError(`${where}: ${name} must be { series, simulated, model }, got ${show(input)}`);
  refuseUnknown(where, `option of ${name}`, Object.keys(input), SERIES_KEYS);
  const { series = "", measure = "", simulated = [], model = [], modelName = "" } = input;
  if (simulated.length + model.length === 0)
    throw new DomainError(`${where}: ${name} must contain at least one simulated or model point, got none`);
  for (const [i, point] of simulated.entries()) {
    refuseStray(where, `${name}.simulated[${i}]`, point, POINT_KEYS);
    finite(where, `${name}.simulated[${i}].x`, point.x);
    finite(where, `${name}.simulated[${i}].y`, point.y);
    interval(where, `${name}.simulated[${i}]`, point.y, point);
  }
  for (const [i, point] of model.entries()) {
    refuseStray(where, `${name}.model[${i}]`, point, ["x", "unstable" in point ? "unstable" : "y"]);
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
    simulated: [...simulated].sort((a, b) => a.x - b.x),
    model: [...model].sort((a, b) => a.x - b.x),
    modelName,
  };
}

/** Collects all x and y values that the panels' axes must cover, in SI units. */
export function valuesOf(
  panels: readonly { lines: readonly SeriesLine[]; input: PanelInput }[],
  y: AxisInput,
) {
  const [xs, ys]: [number[], number[]] = [[], []];
  for (const { lines, input } of panels) {
    for (const { simulated, model } of lines) {
      for (const { x } of [...simulated, ...model]) xs.push(x);
      for (const point of simulated) ys.push(point.y, ...endsToShow(point, y));
      for (const point of model) if (!("unstable" in point)) ys.push(point.y);
    }
    for (const knee of input.knees ?? []) xs.push(knee.x);
    if (input.target !== undefined) ys.push(input.target.y);
  }
  return { xs, ys };
}

/**
 * Returns the interval bounds that the axis must cover. Skips infinite bounds and, on a log axis, bounds more
 * than 10 times above or below the estimate.
 */
function endsToShow({ y: value, low, high }: EstimatePoint, y: AxisInput): number[] {
  const ends = [low, high].filter((end): end is number => end !== undefined && Number.isFinite(end));
  return y.scale === "log" ? ends.filter((end) => end >= value / 10 && end <= value * 10) : ends;
}
