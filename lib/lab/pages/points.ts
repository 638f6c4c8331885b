/** Presents the simulated points as a summary sentence and a table. The table also serves screen readers. */
import { formatQuantity } from "../../core/units.ts";
import { mergeWarnings, warningSentences } from "../../study/diagnosis/warning-text.ts";
import { type ExploreState, measureOf, TOLERANCE } from "../explore-table.ts";
import type { ExploredPoint } from "../messages.ts";
import { element } from "./dom.ts";

/** Returns a summary such as "Model and simulation agree at 7 of 8 rates, within 10%." */
export function verdictLine(points: readonly ExploredPoint[], count: number): string {
  const within = `within ${100 * TOLERANCE}%`;
  if (points.length === 0) return "Showing the model's prediction. Simulating…";
  const agreeing = points.filter(({ verdict }) => verdict === "agrees").length;
  const others = (["differs", "undecided"] as const).flatMap((verdict) => {
    const found = points.filter((point) => point.verdict === verdict).length;
    return found === 0 ? [] : [`${verdict} at ${found}`];
  });
  const rest = others.length === 0 ? "" : `; ${others.join(", ")}`;
  const pending = points.length < count ? `, ${count - points.length} still running` : "";
  const labeled = points.map(({ rate, warnings = [] }) => ({ label: rateText(rate), warnings }));
  const warnings = ["", ...warningSentences(mergeWarnings(labeled), 1)].join(" ");
  return `Model and simulation agree at ${agreeing} of ${points.length} rates, ${within}${rest}${pending}.${warnings}`;
}

export const rateText = (rate: number): string => `${rate.toLocaleString("en")} 1/s`;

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
  messages?: (rate: number) => void,
): HTMLElement {
  if (points.length === 0) return element("div");
  const head = ["rate", "simulated", "model", "error", "verdict", "95% confidence interval"];
  // Use three significant digits, so that the numbers line up.
  const time = (value: number): string =>
    formatQuantity(value, "time").replace(/^\S+/, (number) => Number(number).toPrecision(3));
  const rows = points.map(({ rate, simulated, model, error, verdict }) => {
    const at = rateText(rate);
    const texts = [
      simulated === null ? "no steady state reached" : time(simulated.mean),
      model === null ? "no steady state" : time(model),
      error === null ? "" : percent(error),
      verdict ?? "",
      simulated === null ? "" : `${time(simulated.low)} to ${time(simulated.high)}`,
    ];
    const press = { click: () => messages?.(rate) };
    const label = `Messages at ${at}`;
    return element(
      "tr",
      {},
      element("th", { scope: "row" }, at),
      // On narrow screens, each row becomes a card and `data-name` labels its values.
      ...texts.map((text, i) =>
        element("td", { "data-name": head[i + 1], class: text === verdict ? text : undefined }, text),
      ),
      messages === undefined
        ? null
        : element(
            "td",
            {},
            element("button", { type: "button", "aria-label": label, on: press }, "Messages"),
          ),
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
