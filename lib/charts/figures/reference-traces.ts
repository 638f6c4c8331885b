/** Draws what a chart's values are judged against: a target, or a tolerance band. */

import type { Data } from "plotly-types";
import { percent } from "../../core/words.ts";
import { valueText } from "../axis.ts";
import type { LineLabel } from "../line-labels.ts";
import { INK } from "../palette.ts";
import { escapeText } from "../text.ts";
import type { PanelInput } from "./series-input.ts";
import type { PanelAxes } from "./series-traces.ts";
import { filled, trace } from "./traces.ts";

/** The look of a tolerance band in all charts of errors. */
export const BAND = filled(INK.muted, 0.13);

const DASHED = { color: INK.muted, width: 1, dash: "dash" } as const;

export const toleranceName = (tolerance: number): string => `tolerance ±${percent(tolerance)}`;

/** Draws a line in the units of the axes. With a label, it is named where the label touches no other mark. */
const reference = (
  axes: PanelAxes,
  x: readonly number[],
  y: readonly number[],
  parts: object,
  label = "",
): Data =>
  trace(x, y, {
    name: escapeText(label),
    xaxis: axes.xref,
    yaxis: axes.yref,
    legendgroup: "target",
    ...(label && { meta: { label, color: INK.muted, isReference: true } satisfies LineLabel }),
    ...parts,
  });

export function targetTrace({ target }: PanelInput, axes: PanelAxes): Data[] {
  if (target === undefined) return [];
  const at = target.y / axes.y.factor;
  const label = `${target.label ?? "target"}: ${valueText(axes.y, target.y)}`;
  return [reference(axes, axes.x.range, [at, at], { line: DASHED }, label)];
}

/** Draws the band across the whole panel, with a dashed line at zero. */
export function toleranceTraces({ tolerance }: PanelInput, axes: PanelAxes): Data[] {
  if (tolerance === undefined) return [];
  const { label, edge } = tolerance;
  const xs = [axes.x.range[0], ...edge.map(({ x }) => x / axes.x.factor), axes.x.range[1]];
  const ys = [edge[0], ...edge, edge[edge.length - 1]].map(({ y }) => y / axes.y.factor);
  return [
    reference(axes, [...xs, ...[...xs].reverse()], [...ys, ...ys.map((y) => -y).reverse()], BAND),
    reference(axes, xs, ys, { line: { color: INK.grid, width: 0.5 } }, label),
    reference(axes, axes.x.range, [0, 0], { line: DASHED }),
  ];
}
