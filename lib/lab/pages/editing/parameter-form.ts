/**
 * Shows the cell tagged `parameters` as a form. Each `let` gets a field, and editing the field updates the
 * code.
 */
import { declaredIn, withValue } from "../../cell-parameters.ts";
import { element } from "../dom.ts";

/** Strips the quotes from a string literal for display. Other values are returned unchanged. */
const toFieldText = (value: string): string => /^"([^"\\]*)"$/.exec(value)?.[1] ?? value;
const toCode = (text: string, old: string): string => (/^"/.test(old) ? JSON.stringify(text) : text);
const isBoolean = (value: string): boolean => value === "true" || value === "false";

export interface ParameterForm {
  readonly box: HTMLElement;
  /**
   * Refreshes the fields from the code. Returns false if the declarations have changed and the form must be
   * rebuilt.
   */
  update(): boolean;
}

/**
 * Creates the form, or returns null if the code declares no parameters.
 *
 * @param code returns the cell's current source
 * @param write called with the updated source when a field changes
 */
export function parameterForm(code: () => string, write: (code: string) => void): ParameterForm | null {
  const declared = declaredIn(code());
  if (declared.length === 0) return null;
  const fields = declared.map(({ name, value }) => {
    const field = element("input", { type: isBoolean(value) ? "checkbox" : "text", "data-parameter": name });
    field.addEventListener("change", () => {
      const old = declaredIn(code()).find((found) => found.name === name)?.value ?? value;
      const text = isBoolean(old) ? String(field.checked) : toCode(field.value.trim(), old);
      if (text !== "" && text !== old) write(withValue(code(), name, text));
    });
    return field;
  });
  const update = (): boolean => {
    const now = declaredIn(code());
    const isSame = ({ name, value }: (typeof now)[number], i: number): boolean =>
      name === declared[i]?.name && isBoolean(value) === isBoolean(declared[i].value);
    if (now.length !== declared.length || !now.every(isSame)) return false;
    for (const [i, { value }] of now.entries()) {
      fields[i].checked = value === "true";
      // Do not overwrite the field that the user is typing in.
      if (fields[i] !== document.activeElement) fields[i].value = toFieldText(value);
    }
    return true;
  };
  update();
  const labels = declared.map(({ name, meaning }, i) =>
    element("label", { title: meaning }, element("span", {}, name), fields[i]),
  );
  const box = element("div", { class: "parameters", role: "group", "aria-label": "Parameters" }, ...labels);
  return { box, update };
}
