/** Describes the setting on the x-axis of Explore's chart, if that is not the request rate. */

import { formatQuantity } from "../../core/units.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { type ExploredSystem, type Knob, numberOf, type Values } from "./knobs.ts";

export const axisKnob = ({ knobs, axis }: Pick<ExploredSystem, "knobs" | "axis">): Knob | undefined =>
  axis === "rate" ? undefined : knobs.find(({ name }) => name === axis);

/** Completes "at each …". */
export const axisName = ({ axis }: Pick<ExploredSystem, "axis">): string =>
  ({ rate: "request rate", nodes: "node count" })[axis] ?? `value of ${axis}`;

export const stepText = (system: ExploredSystem, x: number): string =>
  system.axis === "nodes"
    ? `${x} nodes`
    : `${system.axis} ${formatQuantity(x, axisKnob(system)?.dimension ?? "one")}`;

/** Returns the point at which the axis has the value of its slider. */
export function sliderPoint(system: ExploredSystem, values: Values): PointShape {
  const knob = axisKnob(system);
  return knob === undefined
    ? {}
    : { [knob.name]: numberOf(system, { ...knob, domain: {} }, values[knob.name]) };
}

/** Returns some values of a user's setting around that of its slider. A fraction stays at most 1. */
export function stepsAround({ whole, dimension }: Knob, value: number): number[] {
  const factors = dimension === "one" && value < 1 ? [0.25, 0.5, 0.75, 1] : [0.5, 1, 1.5, 2, 3];
  return [
    ...new Set(
      factors.map((factor) => (whole ? Math.ceil(factor * value) : Number((factor * value).toPrecision(6)))),
    ),
  ];
}
