/** The control panel of the Explore page: the system selector, the sliders, the comparison, and the seed. */

import { messageOf } from "../../core/errors.ts";
import { headingOf, type Knob, type ListedSystem, numberOf, testbedOf } from "../explore/knobs.ts";
import { type ExploreState, readState, stateText, variantsOf } from "../explore/table.ts";
import { element } from "./dom.ts";
import { exploreUrl } from "./hosting.ts";
import { choiceRow, knobRow } from "./knob.ts";

/** The storage key for the id of the drop-down list that opened this page, which gets the focus back. */
const FOCUSED = "protolab-focused";

export interface ControlOwner {
  state(): ExploreState;
  /** Called with the new state after each edit. */
  change(next: ExploreState): void;
  /** Opens a state as a new page. */
  open(next: ExploreState): void;
  complain(text: string): void;
}

/** Creates a drop-down list of systems, grouped by topic. Choosing one opens a new page, which loads it. */
function systemList(
  id: string,
  systems: readonly ListedSystem[],
  chosen: string,
  queryFor: (system: string) => string,
): HTMLSelectElement {
  const groups = [...new Set(systems.map(({ topic }) => topic))].map((label) => {
    const options = systems
      .filter(({ topic }) => topic === label)
      .sort((a, b) => a.title.localeCompare(b.title, "en"))
      .map((one) => element("option", { value: one.id, selected: one.id === chosen }, headingOf(one)));
    return element("optgroup", { label }, ...options);
  });
  const select = element("select", { id, autocomplete: "off" }, ...groups);
  select.addEventListener("change", () => {
    sessionStorage.setItem(FOCUSED, id);
    location.assign(exploreUrl(queryFor(select.value)));
  });
  return select;
}

/** Creates the list that adds another system to the chart, or removes the current comparison. */
function comparisonList(systems: readonly ListedSystem[], owner: ControlOwner): HTMLElement {
  const state = owner.state();
  const others = systems.filter(({ id, axis }) => axis === "rate" && id !== state.system.id);
  const select = systemList("versus", others, "", (id) =>
    stateText({ ...owner.state(), versus: id === "" ? null : { name: "system", values: [id] } }),
  );
  const labels = variantsOf(state)
    .slice(1)
    .map(({ label }) => label);
  select.prepend(element("option", { value: "" }, "Nothing"));
  if (labels.length > 0)
    select.prepend(element("option", { value: "current", disabled: true }, labels.join("; ")));
  select.selectedIndex = 0;
  return element("div", { class: "choice-row" }, element("label", { for: "versus" }, "Compare with"), select);
}

function seedRow(owner: ControlOwner): HTMLElement {
  const seed = element("input", {
    type: "number",
    min: "0",
    step: "1",
    value: String(owner.state().seed),
    id: "seed",
  });
  seed.addEventListener("change", () => {
    try {
      owner.change(readState(stateText({ ...owner.state(), seed: Number(seed.value) })));
    } catch (error) {
      owner.complain(messageOf(error));
    }
  });
  return element("div", { class: "knob" }, element("label", { for: "seed" }, "Seed"), seed);
}

/** Builds the controls for the page's system. */
export function controlPanel(systems: readonly ListedSystem[], owner: ControlOwner): HTMLFormElement {
  const { system, values } = owner.state();
  const row = (knob: Knob): HTMLElement => {
    const onChange = (text: string): void => {
      if (knob.choices === undefined) numberOf(system, knob, text);
      const before = owner.state();
      const next = { ...before, values: { ...before.values, ...knob.moves?.[text], [knob.name]: text } };
      if (testbedOf(next.values) === testbedOf(before.values)) {
        owner.change(next);
        return;
      }
      // A testbed changes other sliders and the metric, so open it as a new page.
      sessionStorage.setItem(FOCUSED, document.activeElement?.id ?? "");
      owner.open(next);
    };
    return (knob.choices === undefined ? knobRow : choiceRow)(knob, values[knob.name], onChange);
  };
  const folded = system.knobs.filter((knob) => knob.folded);
  const open = folded.some(({ name, start }) => values[name] !== start);
  return element(
    "form",
    { class: "controls", "aria-label": "System", on: { submit: (event) => event.preventDefault() } },
    element("label", { class: "choice", for: "system" }, "System"),
    systemList("system", systems, system.id, (id) => `system=${id}&seed=${owner.state().seed}`),
    ...system.knobs.filter((knob) => !knob.folded).map(row),
    system.axis === "rate" ? comparisonList(systems, owner) : null,
    seedRow(owner),
    folded.length === 0
      ? null
      : element("details", { open }, element("summary", {}, "More settings"), ...folded.map(row)),
  );
}

/** Gives the focus back to the drop-down list that opened this page, if one did. */
export function restoreFocus(): void {
  document.getElementById(sessionStorage.getItem(FOCUSED) ?? "")?.focus();
  sessionStorage.removeItem(FOCUSED);
}
