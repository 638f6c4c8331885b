/** Creates sliders, checkboxes, and text fields for the parameters of a notebook app. */
import { type Declared, declaredIn, withValue } from "../cell-parameters.ts";
import { labelOf, parameterKnob } from "../parameter-knobs.ts";
import { element } from "./dom.ts";
import { knobRow } from "./knob.ts";

/**
 * Notebook parameters that get no input control, because readers should not change where a notebook writes
 * files.
 */
const HIDDEN = new Set(["reportFolder"]);

/**
 * Creates the control for one parameter.
 *
 * @param original the declaration as saved in the notebook, which determines the slider's range
 * @param onChange called with the new value as source code
 */
function row(original: Declared, value: string, onChange: (code: string) => void): HTMLElement {
  const { name, meaning } = original;
  const slider = parameterKnob(original);
  const now = parameterKnob({ ...original, value });
  if (slider !== null && now !== null)
    return knobRow(slider.knob, now.text, (text) => onChange(slider.code(text)));
  const label = meaning === "" ? labelOf(name) : `${labelOf(name)} (${meaning})`;
  if (value === "true" || value === "false") {
    const box = element("input", { type: "checkbox", id: name, checked: value === "true" });
    box.addEventListener("change", () => onChange(String(box.checked)));
    return element("label", { class: "switch", for: name }, box, label);
  }
  const isText = /^"[^"\\]*"$/.test(value);
  const field = element("input", { type: "text", id: name, value: isText ? value.slice(1, -1) : value });
  field.addEventListener("change", () => onChange(isText ? JSON.stringify(field.value) : field.value.trim()));
  return element("div", { class: "choice-row" }, element("label", { for: name }, label), field);
}

/**
 * Creates a control for each parameter.
 *
 * @param original the source of the parameters cell as saved in the notebook
 * @param code returns that source with the current values
 * @param change called with the updated source when a value changes
 */
export function parameterRows(
  original: string,
  code: () => string,
  change: (code: string) => void,
): HTMLElement[] {
  const now = new Map(declaredIn(code()).map(({ name, value }) => [name, value]));
  return declaredIn(original)
    .filter(({ name }) => !HIDDEN.has(name))
    .map((declared) =>
      row(declared, now.get(declared.name) ?? declared.value, (value) =>
        change(withValue(code(), declared.name, value)),
      ),
    );
}
