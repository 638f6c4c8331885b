/** Presents the simulated points as a summary sentence and a table. The table also serves screen readers. */
import { formatQuantity, SI_UNIT } from "../../core/units.ts";
import { listed } from "../../core/words.ts";
import { mergeWarnings, warningSentences } from "../../measure/diagnosis/warning-text.ts";
import { axisKnob, stepText } from "../explore/axis.ts";
import { TOLERANCE } from "../explore/knobs.ts";
import { type ExploreState, measureOf, stateText, variantsOf } from "../explore/table.ts";
import type { ExploredPoint } from "../messages.ts";
import { element } from "./dom.ts";
import type { ShownTable } from "./outputs/shown-table.ts";

export const rateText = (rate: number): string => `${rate.toLocaleString("en")}/s`;

/** Returns the name of a point, such as "2,000/s", "Random, 900/s", or "5 nodes". */
function pointName(state: ExploreState, { variant, x }: ExploredPoint): string {
  const { label } = variantsOf(state)[variant];
  const at = state.system.axis === "rate" ? rateText(x) : stepText(state.system, x);
  return label === "" ? at : `${label}, ${at}`;
}

function warningsOf(state: ExploreState, points: readonly ExploredPoint[]): string[] {
  const labeled = points.map((point) => ({ label: pointName(state, point), warnings: point.warnings ?? [] }));
  return warningSentences(mergeWarnings(labeled), 1);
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
  if (points.some(({ isPreview }) => isPreview))
    return `${noModel ?? "Showing the model's prediction."} The hollow point is provisional. Simulating…`;
  const warnings = ["", ...warningsOf(state, points)].join(" ");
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
  const judged = points.filter(({ verdict }) => verdict !== null);
  const unmodeled = variantsOf(state).flatMap(({ label }, i) => {
    const own = points.filter(({ variant }) => variant === i);
    return own.length > 0 && own.every(({ verdict }) => verdict === null) ? label : [];
  });
  const without = unmodeled.some(Boolean) ? ` There is no model for ${listed(unmodeled)}.` : "";
  if (judged.length === 0) return `${isRunning ? "Simulating…" : ""}${without}${warnings}`.trim();
  return `Model and simulation agree at ${counted("agrees")} of ${judged.length} ${unit}, within ${100 * TOLERANCE}%${rest}${pending}.${without}${warnings}`;
}

function percent(fraction: number): string {
  const rounded = Math.round(1000 * fraction) / 10;
  return `${rounded > 0 ? "+" : ""}${rounded === 0 ? "0" : rounded.toFixed(1)}%`;
}

/** Returns the significant digits, from three to six, that tell the ends of a point's interval apart. */
function digitsOf({ simulated, isPreview }: ExploredPoint): number {
  if (simulated === null || isPreview) return 3;
  const { mean, low, high } = simulated;
  if (high - low <= 1e-9 * Math.abs(mean)) return 3;
  const needed = Math.floor(Math.log10(Math.abs(mean))) - Math.floor(Math.log10(high - low)) + 2;
  return Math.max(3, Math.min(6, needed));
}

/** Returns the text for a point without a prediction. */
const noPrediction = ({ verdict, isPreview }: ExploredPoint): string =>
  isPreview ? "" : verdict === null ? "no model" : "no steady state";

const noEstimate = ({ system }: ExploreState): string =>
  system.axis === "rate" ? "no steady state reached" : "no value";

/** Returns the finished points as a table for a file, with plain numbers and the units in the headings. */
export function savedTable(state: ExploreState, all: readonly ExploredPoint[]): ShownTable {
  const points = all.filter(({ isPreview }) => !isPreview);
  const { axis } = state.system;
  const { dimension = "one" } = points[0] ?? {};
  const isShort = dimension === "time" && points.some(({ simulated }) => simulated && simulated.mean < 1);
  const [unit, factor] = isShort
    ? [" [ms]", 1000]
    : [dimension === "one" ? "" : ` [${SI_UNIT[dimension]}]`, 1];
  const text = (point: ExploredPoint, value: number): string =>
    String(Number((factor * value).toPrecision(digitsOf(point) + 1)));
  const ofAxis = axis === "rate" ? "rate" : (axisKnob(state.system)?.dimension ?? "one");
  const hasModel = points.some(({ verdict }) => verdict !== null);
  const columns: [heading: string, cell: (point: ExploredPoint) => string, isShown?: boolean][] = [
    [state.versus?.name ?? "", ({ variant }) => variantsOf(state)[variant].label, state.versus !== null],
    [ofAxis === "one" ? axis : `${axis} [${SI_UNIT[ofAxis]}]`, ({ x }) => String(x)],
    [
      `simulated ${measureOf(state)}${unit}`,
      (point) => {
        if (point.simulated === null) return noEstimate(state);
        const { mean, low, high } = point.simulated;
        return `${text(point, mean)} (${text(point, low)} to ${text(point, high)})`;
      },
    ],
    [`model${unit}`, (one) => (one.model === null ? noPrediction(one) : text(one, one.model)), hasModel],
    ["error", ({ error }) => (error === null ? "" : percent(error)), hasModel],
    ["verdict", ({ verdict }) => verdict ?? "", hasModel],
  ];
  const shown = columns.filter(([, , isShown = true]) => isShown);
  return {
    columns: shown.map(([heading]) => ({ heading })),
    cells: points.map((point) => shown.map(([, cell]) => cell(point))),
    warnings: warningsOf(state, points),
    notes: ["Intervals have 95% confidence.", stateText(state)],
  };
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
  const hasModel = points.some(({ verdict, model }) => verdict !== null || model !== null);
  const head = [
    axis,
    "simulated",
    ...(hasModel ? ["model", "error", "verdict"] : []),
    "95% confidence interval",
  ];
  const rows = points.map((point) => {
    const { x, variant, simulated, model, error, verdict, isPreview } = point;
    // Keep trailing zeros, so that the numbers line up.
    const shown = (value: number): string =>
      formatQuantity(value, point.dimension, digitsOf(point)).replace(/^\S+/, (number) =>
        Number(number) < 1000 ? Number(number).toPrecision(digitsOf(point)) : number,
      );
    const at = pointName(state, point);
    const compared = [
      model === null ? noPrediction(point) : shown(model),
      error === null ? "" : percent(error),
      verdict ?? "",
    ];
    const interval = simulated === null ? "" : `${shown(simulated.low)} to ${shown(simulated.high)}`;
    const texts = [
      simulated === null ? noEstimate(state) : shown(simulated.mean),
      ...(hasModel ? compared : []),
      isPreview ? "provisional, from a short run" : interval,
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
      { class: isPreview && "provisional" },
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
