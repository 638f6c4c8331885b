/** Presents the simulated points as a summary sentence and a table. The table also serves screen readers. */
import { formatQuantity } from "../../core/units.ts";
import { mergeWarnings, warningSentences } from "../../measure/diagnosis/warning-text.ts";
import { stepText } from "../explore/axis.ts";
import { TOLERANCE } from "../explore/knobs.ts";
import { type ExploreState, measureOf, variantsOf } from "../explore/table.ts";
import type { ExploredPoint } from "../messages.ts";
import { element } from "./dom.ts";

export const rateText = (rate: number): string => `${rate.toLocaleString("en")}/s`;

/** Returns the name of a point, such as "2,000/s", "Random, 900/s", or "5 nodes". */
function pointName(state: ExploreState, { variant, x }: ExploredPoint): string {
  const { label } = variantsOf(state)[variant];
  const at = state.system.axis === "rate" ? rateText(x) : stepText(state.system, x);
  return label === "" ? at : `${label}, ${at}`;
}

/**
 * Returns a summary such as "Model and simulation agree at 7 of 8 rates, within 10%."
 *
 * @param count the number of points that will be simulated
 * @param noModel the reason why the chart has no curve, or null if it has one
 */
export function verdictLine(
  state: ExploreState,
  points: readonly ExploredPoint[],
  count: number,
  noModel: string | null,
): string {
  if (points.length === 0) return `${noModel ?? "Showing the model's prediction."} Simulating…`;
  const labeled = points.map((point) => ({ label: pointName(state, point), warnings: point.warnings ?? [] }));
  const warnings = ["", ...warningSentences(mergeWarnings(labeled), 1)].join(" ");
  const isRunning = points.length < count;
  if (noModel !== null) {
    const isEmpty = !isRunning && points.every(({ simulated }) => simulated === null);
    const shown = isEmpty
      ? "The simulation gave no value for this metric."
      : "The chart shows only the simulation.";
    return `${noModel} ${isRunning ? "Simulating…" : shown}${warnings}`;
  }
  const counted = (wanted: string): number => points.filter(({ verdict }) => verdict === wanted).length;
  const others = ["differs", "undecided"]
    .filter(counted)
    .map((verdict) => `${verdict} at ${counted(verdict)}`);
  const rest = others.length === 0 ? "" : `; ${others.join(", ")}`;
  const pending = isRunning ? `, ${count - points.length} still running` : "";
  const unit = state.versus === null ? "rates" : "points";
  return `Model and simulation agree at ${counted("agrees")} of ${points.length} ${unit}, within ${100 * TOLERANCE}%${rest}${pending}.${warnings}`;
}

function percent(fraction: number): string {
  const rounded = Math.round(1000 * fraction) / 10;
  return `${rounded > 0 ? "+" : ""}${rounded === 0 ? "0" : rounded.toFixed(1)}%`;
}

/**
 * Creates the table of simulated points.
 *
 * @param messages shows the message diagram for a rate. Omitted for systems whose nodes exchange no messages.
 */
export function pointTable(
  state: ExploreState,
  points: readonly ExploredPoint[],
  messages?: (rate: number, variant: number) => void,
): HTMLElement {
  if (points.length === 0) return element("div");
  const { axis } = state.system;
  const hasModel = points.some(({ verdict }) => verdict !== null);
  const head = [
    axis,
    "simulated",
    ...(hasModel ? ["model", "error", "verdict"] : []),
    "95% confidence interval",
  ];
  // Use three significant digits, so that the numbers line up.
  const shown = (value: number): string =>
    formatQuantity(value, points[0].dimension).replace(/^\S+/, (number) =>
      Number(number) < 1000 ? Number(number).toPrecision(3) : number,
    );
  const rows = points.map((point) => {
    const { x, variant, simulated, model, error, verdict } = point;
    const at = pointName(state, point);
    const compared = [
      model === null ? "no steady state" : shown(model),
      error === null ? "" : percent(error),
      verdict ?? "",
    ];
    const texts = [
      simulated === null ? (axis === "rate" ? "no steady state reached" : "no value") : shown(simulated.mean),
      ...(hasModel ? compared : []),
      simulated === null ? "" : `${shown(simulated.low)} to ${shown(simulated.high)}`,
    ];
    const press = { click: () => messages?.(x, variant) };
    const button = element(
      "button",
      { type: "button", "aria-label": `Messages at ${at}`, on: press },
      "Messages",
    );
    const isOwnSystem = variant === 0 || state.versus?.name !== "system";
    return element(
      "tr",
      {},
      element("th", { scope: "row" }, at),
      // On narrow screens, each row becomes a card and `data-name` labels its values.
      ...texts.map((text, i) =>
        element("td", { "data-name": head[i + 1], class: text === verdict ? text : undefined }, text),
      ),
      messages === undefined ? null : element("td", {}, isOwnSystem ? button : null),
    );
  });
  const columns = head.map((text) => element("th", { scope: "col" }, text));
  const last = messages === undefined ? null : element("td");
  return element(
    "table",
    {},
    element("caption", {}, `Simulated ${measureOf(state)}`),
    element("thead", {}, element("tr", {}, ...columns, last)),
    element("tbody", {}, ...rows),
  );
}
