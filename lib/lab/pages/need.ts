/** The sizing form, which finds the fewest servers or nodes that meet a latency target at a given rate. */
import { crashing, type ExploreState, type Need, needOf } from "../explore-table.ts";
import { element, reasonOf } from "./dom.ts";

export interface NeedView {
  readonly box: HTMLElement;
  /** Clears the result and updates the form for a new state. */
  readonly show: (state: ExploreState) => void;
  readonly answer: (headline: string, reasons: readonly string[]) => void;
}

/**
 * Creates the sizing form.
 *
 * @param onSubmit called with the target when the user submits the form
 */
export function needView(ask: (need: Need) => void): NeedView {
  const field = (id: string, value: string): HTMLInputElement =>
    element("input", { type: "text", id, value, autocomplete: "off", spellcheck: "false" });
  const [rate, limit] = [field("need-rate", "900 1/s"), field("need-limit", "100 ms")];
  const statistic = element(
    "select",
    { id: "need-statistic", "aria-label": "Statistic" },
    element("option", { value: "p99" }, "99th percentile"),
    element("option", { value: "mean" }, "Mean"),
  );
  const survives = element("input", { type: "checkbox", id: "need-survives" });
  const survivesWords = element("label", { for: "need-survives" });
  const answer = element("p", { role: "status", class: "verdict" });
  const reasons = element("ul", { class: "note" });
  const wrong = element("p", { class: "problem", role: "alert", hidden: true });
  const begin = (event: Event): void => {
    event.preventDefault();
    wrong.hidden = true;
    try {
      const need = needOf([statistic.value, limit.value, rate.value, survives.checked ? "1" : "0"].join(","));
      answer.textContent = "Simulating candidate sizes…";
      reasons.replaceChildren();
      ask(need);
    } catch (error) {
      wrong.textContent = reasonOf(error);
      wrong.hidden = false;
    }
  };
  const box = element(
    "section",
    {},
    element("h2", {}, "How many machines do I need?"),
    element(
      "form",
      { class: "need", on: { submit: begin } },
      element("label", { for: "need-rate" }, "Requests per second"),
      rate,
      statistic,
      element("label", { for: "need-limit" }, "at most"),
      limit,
      element("span", {}, survives, survivesWords),
      element("button", { type: "submit", class: "main" }, "Find the minimum"),
    ),
    wrong,
    answer,
    reasons,
  );
  return {
    box,
    show({ system, need }) {
      answer.textContent = "";
      reasons.replaceChildren();
      const what = crashing(system)?.what;
      survivesWords.textContent = what === undefined ? "" : ` even with one ${what} down`;
      survives.hidden = what === undefined;
      if (need === null) return;
      [rate.value, limit.value] = [`${need.rate} 1/s`, need.limit];
      statistic.value = need.isTail ? "p99" : "mean";
      survives.checked = need.survives;
    },
    answer(headline, why) {
      answer.textContent = headline;
      reasons.replaceChildren(...why.map((reason) => element("li", {}, reason)));
    },
  };
}
