/** Rejects unknown fields in a model definition. A misspelled bound would otherwise never be checked. */
import { checkNames, checkNestedKeys } from "../core/errors.ts";
import type { AnyDefinition } from "./model-program.ts";

const FIELDS = [
  "id",
  "title",
  "cites",
  "assumes",
  "covers",
  "ignores",
  "represents",
  "inputs",
  "outputs",
  "between",
  "functions",
  "equations",
  "requires",
  "stable",
  "fromSystem",
  "reads",
  "predicts",
  "loads",
];
/** A model's own members. They are ignored, so that `{ ...model, equations }` defines a variant of a model. */
const MODEL_MEMBERS = ["evaluate", "table", "latex", "symbols", "derivative", "sensitivity", "source"];
const DESCRIPTION_FIELDS = ["tex", "meaning", "source"];
const INPUT_FIELDS: Readonly<Record<string, readonly string[]>> = {
  number: [...DESCRIPTION_FIELDS, "kind", "dimension", "default", "integer", "min", "above", "max", "below"],
  choice: [...DESCRIPTION_FIELDS, "kind", "choices", "default"],
  structured: [...DESCRIPTION_FIELDS, "kind", "type", "unit", "read", "default"],
};

// Outputs and intermediate values accept input fields too, so that a model can reuse another model's input.

/**
 * Checks every part of a definition for unknown fields.
 *
 * @throws UsageError naming the first unknown field
 */
export function rejectUnknownFields(definition: AnyDefinition): void {
  const { id, inputs, outputs, between = {}, functions = {} } = definition;
  const fields = Object.keys(definition).filter((name) => !MODEL_MEMBERS.includes(name));
  checkNames(id, "field", fields, FIELDS);
  checkNames(id, "output in loads", definition.loads ?? [], Object.keys(outputs));
  for (const [name, input] of Object.entries(inputs)) {
    const { kind = "number" } = input ?? {};
    checkNames(id, `kind of inputs.${name}`, [String(kind)], Object.keys(INPUT_FIELDS));
    checkNestedKeys(id, `inputs.${name}`, input, INPUT_FIELDS[kind]);
  }
  for (const [name, output] of Object.entries(outputs))
    checkNestedKeys(id, `outputs.${name}`, output, INPUT_FIELDS.number);
  for (const [name, symbol] of Object.entries(between))
    checkNestedKeys(id, `between.${name}`, symbol, [...INPUT_FIELDS.number, "type"]);
  for (const [name, own] of Object.entries(functions))
    checkNestedKeys(id, `functions.${name}`, own, [
      "tex",
      "arguments",
      "ranges",
      "result",
      "meaning",
      "compute",
    ]);
}
