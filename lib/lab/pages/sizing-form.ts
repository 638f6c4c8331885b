/** The sizing form, which finds the fewest servers or nodes that meet a latency target at a given rate. */

import { problemOf } from "../../core/errors.ts";
import { type ExploreState, readTarget, type SizingTarget } from "../explore/table.ts";
import { element, showDrawing } from "./dom.ts";
import { figureButtons } from "./outputs/page-files.ts";

export interface SizingForm {
  readonly box: HTMLElement;
  /** Clears the result and updates the form for a new state. */
  readonly show: (state: ExploreState) => void;
  readonly answer: (headline: string, reasons: readonly string[]) => void;
  /** Shows the chart of latency against size, or hides it if `svg` is empty. */
  readonly chart: (svg: string) => void;
}

const field = (id: string, value: string): HTMLInputElement =>
  element("input", { type: "text", id, value, autocomplete: "off", spellcheck: "false" });

const statisticList = (): HTMLSelectElement =>
  element(
    "select",
    { id: "need-statistic", "aria-label": "Statistic" },
    element("option", { value: "p99" }, "99th percentile"),
    element("option", { value: "mean" }, "Mean"),
  );

/**
 * Creates the sizing form.
 *
 * @param onSubmit called with the target when the user submits the form, or with null if it is invalid
 */
export function sizingForm(onSubmit: (need: SizingTarget | null) => void): SizingForm {
  const rate = field("need-rate", "900");
  const limit = field("need-limit", "100 ms");
  const statistic = statisticList();
  const survives = element("input", { type: "checkbox", id: "need-survives" });
  const survivesLabel = element("label", { for: "need-survives" });
  const answer = element("p", { role: "status", class: "verdict" });
  const reasons = element("ul", { class: "note" });
  const figure = element("div", { class: "figure", hidden: true });
  const errorText = element("p", { class: "problem", role: "alert", hidden: true });
  const submit = (event: Event): void => {
    event.preventDefault();
    errorText.hidden = true;
    // The former answer is not the one to these fields.
    answer.textContent = "";
    reasons.replaceChildren();
    figure.hidden = true;
    try {
      const need = readTarget(statistic.value, limit.value, rate.value, survives.checked);
      answer.textContent = "Simulating candidate sizes…";
      onSubmit(need);
    } catch (error) {
      errorText.textContent = problemOf(error);
      errorText.hidden = false;
      onSubmit(null);
    }
  };
  const box = element(
    "section",
    { class: "sizing" },
    element("h2", {}, "How many machines do I need?"),
    element(
      "form",
      { class: "need", on: { submit } },
      element("label", { for: "need-rate" }, "Requests per second"),
      rate,
      statistic,
      element("label", { for: "need-limit" }, "at most"),
      limit,
      element("span", {}, survives, survivesLabel),
      element("button", { type: "submit", class: "main" }, "Find the minimum"),
    ),
    errorText,
    answer,
    figure,
    figureButtons(figure, "sizing"),
    reasons,
  );
  return {
    box,
    show({ system, need }) {
      errorText.hidden = true;
      answer.textContent = need === null ? "" : "Simulating candidate sizes…";
      figure.hidden = true;
      reasons.replaceChildren();
      const what = system.crashes?.what;
      survivesLabel.textContent = what === undefined ? "" : ` even with one ${what} down`;
      survives.hidden = what === undefined;
      if (need === null) return;
      rate.value = String(need.rate);
      limit.value = need.limit;
      statistic.value = need.isTail ? "p99" : "mean";
      survives.checked = need.survives;
    },
    chart(svg) {
      figure.hidden = svg === "";
      showDrawing(figure, svg, "Chart of the predicted latency against the number of machines");
    },
    answer(headline, why) {
      answer.textContent = headline;
      reasons.replaceChildren(...why.map((reason) => element("li", {}, reason)));
    },
  };
}
