/** The control panel of the Explore page: the system selector, the sliders, and the seed. */
import { EXPLORED, type ExploreState, numberOf, readState, stateText } from "../explore-table.ts";
import { element, reasonOf } from "./dom.ts";
import { choiceRow, knobRow } from "./knob.ts";

/**
 * Builds the controls for the current system.
 *
 * @param change called with the new state after each edit
 */
export function fillControls(
  form: HTMLFormElement,
  state: () => ExploreState,
  change: (next: ExploreState) => void,
  complain: (text: string) => void,
): void {
  const { system, values } = state();
  const options = EXPLORED.map(({ id, title }) =>
    element("option", { value: id, selected: id === system.id }, title[0].toUpperCase() + title.slice(1)),
  );
  const choose = (event: Event): void =>
    change(readState(`system=${(event.target as HTMLSelectElement).value}&seed=${state().seed}`));
  const seed = element("input", {
    type: "number",
    min: "0",
    step: "1",
    value: String(state().seed),
    id: "seed",
  });
  seed.addEventListener("change", () => {
    try {
      change(readState(stateText({ ...state(), seed: Number(seed.value) })));
    } catch (error) {
      complain(reasonOf(error));
    }
  });
  form.replaceChildren(
    element("label", { class: "choice", for: "system" }, "System"),
    element("select", { id: "system", on: { change: choose } }, ...options),
    ...system.knobs.map((knob) => {
      const onChange = (text: string): void => {
        if (knob.choices === undefined) numberOf(system, knob, text);
        change({ ...state(), values: { ...state().values, [knob.name]: text } });
      };
      return (knob.choices === undefined ? knobRow : choiceRow)(knob, values[knob.name], onChange);
    }),
    element("div", { class: "knob" }, element("label", { for: "seed" }, "Seed"), seed),
  );
  form.onsubmit = (event) => event.preventDefault();
}
