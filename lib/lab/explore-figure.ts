/** Draws Explore's main chart: predicted and simulated latency against the request rate. */
import { seriesFigure } from "../charts/series-figure.ts";
import { svgWithTips } from "../charts/static-svg.ts";
import { mergeWarnings, warningMessages } from "../study/diagnosis/warning-text.ts";
import type { Curve } from "./explore-study.ts";
import { type ExploreState, measureOf } from "./explore-table.ts";
import type { ExploredPoint } from "./messages.ts";

/** A state of the sliders, together with the latency curve that the model predicts for that state. */
export interface StateWithCurve {
  readonly state: ExploreState;
  readonly curve: Curve;
}

/**
 * Draws the model's curve and the simulated points as SVG.
 *
 * @param titled whether to add a title, the settings, and warnings, for a chart that is saved as a file
 */
export function exploreFigure(
  { state, curve }: StateWithCurve,
  points: readonly ExploredPoint[],
  width: number,
  titled = false,
): string {
  const { system, values, seed } = state;
  const steady = points.flatMap(({ rate, simulated }) =>
    simulated === null ? [] : [{ x: rate, y: simulated.mean, low: simulated.low, high: simulated.high }],
  );
  const model = curve.points.map(({ rate: x, latency: y, reason }) =>
    y === null ? { x, unstable: reason } : { x, y },
  );
  const settings = system.knobs.map(
    ({ name, label, choices }) => choices?.[values[name]] ?? `${label.toLowerCase()} ${values[name]}`,
  );
  const labeled = points.map(({ rate, warnings = [] }) => ({ label: `${rate}/s`, warnings }));
  const captions = titled
    ? { title: system.question, subtitle: `${settings.join(", ")}; seed ${seed}; drawn by Protolab` }
    : { title: false as const };
  return svgWithTips(
    seriesFigure({
      ...captions,
      ...(titled ? { warning: warningMessages(mergeWarnings(labeled), 1) } : {}),
      x: { name: "rate", dimension: "rate" },
      y: { name: measureOf(state), dimension: "time" },
      series: [{ ...(steady.length > 0 ? { simulated: steady } : {}), model }],
      knees: [{ x: curve.limit, label: "limit" }],
      width,
      height: Math.round(Math.max(300, Math.min(500, width * 0.6))),
    }),
  );
}
