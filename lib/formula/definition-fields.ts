/** The fields of a model's definition: a word that nothing reads would be a limit that is never checked. */
import { refuseStray, refuseUnknown } from "../core/errors.ts";
import type { AnyDefinition } from "./model-program.ts";

const FIELDS = [
  "id",
  "title",
  "cites",
  "assumes",
  "ignores",
  "inputs",
  "outputs",
  "between",
  "functions",
  "equations",
  "requires",
  "stable",
  "fromSystem",
  "reads",
];
const WORDS = ["tex", "meaning", "source"];
const INPUT_FIELDS: Readonly<Record<string, readonly string[]>> = {
  number: [...WORDS, "kind", "dimension", "default", "integer", "min", "above", "max", "below"],
  choice: [...WORDS, "kind", "choices", "default"],
  structured: [...WORDS, "kind", "type", "unit", "read", "default"],
};

// A symbol may be the input of another model, domain and all.

/** Refuses fields that a definition does not have, in all of its parts. @throws UsageError naming the first */
export function refuseStrayFields(definition: AnyDefinition): void {
  const { id, inputs, outputs, between = {}, functions = {} } = definition;
  refuseUnknown(id, "field", Object.keys(definition), FIELDS);
  for (const [name, input] of Object.entries(inputs)) {
    const { kind = "number" } = input ?? {};
    refuseUnknown(id, `kind of inputs.${name}`, [String(kind)], Object.keys(INPUT_FIELDS));
    refuseStray(id, `inputs.${name}`, input, INPUT_FIELDS[kind]);
  }
  for (const [name, output] of Object.entries(outputs))
    refuseStray(id, `outputs.${name}`, output, INPUT_FIELDS.number);
  for (const [name, symbol] of Object.entries(between))
    refuseStray(id, `between.${name}`, symbol, [...INPUT_FIELDS.number, "type"]);
  for (const [name, own] of Object.entries(functions))
    refuseStray(id, `functions.${name}`, own, ["tex", "arguments", "result", "meaning", "compute"]);
}
