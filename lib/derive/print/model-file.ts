/** Writes a derived model as a TypeScript file that the user can edit. */
import type { DerivedDefinition } from "./definition.ts";

const key = (name: string): string => (/^[A-Za-z_]\w*$/.test(name) ? name : JSON.stringify(name));

/** Writes a value on one line. */
function inline(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(inline).join(", ")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).map(([name, one]) => `${key(name)}: ${inline(one)}`);
  return fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
}

/** Writes a field with one line per element. */
function block(name: string, value: object): string[] {
  const isList = Array.isArray(value);
  const lines = Object.entries(value).map(
    ([field, one]) => `    ${isList ? "" : `${key(field)}: `}${inline(one)},`,
  );
  return [`  ${name}: ${isList ? "[" : "{"}`, ...lines, `  ${isList ? "]" : "}"},`];
}

/** Returns the source of a module that exports the model. */
export function modelFile(definition: DerivedDefinition): string {
  const { id, title, assumes, ignores, inputs, between, outputs, equations, requires, stable, scope } =
    definition;
  return [
    `// A model of ${scope.protocol}, written by \`protolab derive\`. Edit it freely.`,
    "// The idle latencies and the demands are counted from the protocol's messages. The equations `fitted1` to `fitted3` are fitted.",
    'import { defineModel, derivedInputs } from "protolab";',
    "",
    `export const ${id} = defineModel({`,
    `  id: ${inline(id)},`,
    `  title: ${inline(title)},`,
    "  cites: [],",
    ...block("assumes", assumes),
    `  ignores: ${inline(ignores)},`,
    ...(definition.represents ? [`  represents: ${inline(definition.represents)},`] : []),
    ...block("inputs", inputs),
    ...block("between", between),
    ...block("outputs", outputs),
    ...block("equations", equations),
    ...(requires.length === 0 ? [] : [`  requires: ${inline(requires)},`]),
    `  stable: ${inline(stable)},`,
    "  fromSystem: (system, workload) =>",
    "    derivedInputs(system, workload, {",
    ...Object.entries(scope).map(([name, value]) => `      ${name}: ${inline(value)},`),
    "    }),",
    "});",
    "",
  ].join("\n");
}
