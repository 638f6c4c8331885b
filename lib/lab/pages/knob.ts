/** Input controls for one setting: a slider with a text field for exact values, or a drop-down list. */

import { problemOf } from "../../core/errors.ts";
import { parseQuantity } from "../../core/units.ts";
import { endsOf, type Knob, positionOf, SLIDER_STEPS, textAt, typedValue } from "../explore/knobs.ts";
import { element } from "./dom.ts";

const limiters = new WeakMap<Element, (range: readonly [number, number]) => void>();

/** Sets the first and the last position of the slider of this name. */
export function limitSlider(name: string, range: readonly [number, number]): void {
  const slider = document.getElementById(name)?.nextElementSibling;
  if (slider) limiters.get(slider)?.(range);
}

/**
 * Creates a slider and its text field.
 *
 * @param onChange called with each new value. If it throws, the error is shown below the field.
 */
export function knobRow(knob: Knob, text: string, onChange: (text: string) => void): HTMLElement {
  const { name, label, whole, min, max, dimension, meaning } = knob;
  const position = (value: string): string =>
    String(positionOf(knob, value === knob.off ? 0 : parseQuantity(name, value, dimension)));
  const [first, last] = endsOf(knob);
  const ends = { min: String(first), max: String(last) };
  const field = element("input", {
    type: "text",
    id: name,
    value: text,
    autocomplete: "off",
    placeholder: whole ? `${min} to ${max}` : textAt(knob, Math.round(SLIDER_STEPS / 2)),
    inputmode: whole ? "numeric" : undefined,
    spellcheck: "false",
  });
  const errorText = element("span", { class: "wrong", role: "alert" });
  const slider = element("input", { type: "range", ...ends, value: position(text), "aria-label": label });
  slider.setAttribute("aria-valuetext", text);
  const commit = (value: string): void => {
    try {
      onChange(value);
      errorText.textContent = "";
      field.removeAttribute("aria-invalid");
      slider.setAttribute("aria-valuetext", value);
    } catch (error) {
      errorText.textContent = problemOf(error);
      field.setAttribute("aria-invalid", "true");
    }
  };
  limiters.set(slider, (range) => {
    [slider.min, slider.max] = range.map(String);
    // The former range may have kept the slider from its value.
    if (slider !== document.activeElement)
      slider.value = position(slider.getAttribute("aria-valuetext") ?? text);
  });
  slider.addEventListener("input", () => {
    field.value = textAt(knob, Number(slider.value));
    commit(field.value);
  });
  field.addEventListener("change", () => {
    const value = typedValue(field.value, dimension);
    commit(value);
    if (errorText.textContent === "") slider.value = position(value);
  });
  return element(
    "div",
    { class: "knob", title: meaning },
    element("label", { for: name }, label),
    field,
    slider,
    errorText,
  );
}

/** Creates a drop-down list. */
export function choiceRow(
  { name, label, meaning, choices = {} }: Knob,
  chosen: string,
  onChange: (id: string) => void,
): HTMLElement {
  const options = Object.entries(choices).map(([id, text]) =>
    element("option", { value: id, selected: id === chosen }, text),
  );
  const select = element("select", { id: name }, ...options);
  select.addEventListener("change", () => onChange(select.value));
  return element(
    "div",
    { class: "choice-row", title: meaning },
    element("label", { for: name }, label),
    select,
  );
}
