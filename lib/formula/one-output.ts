/** Evaluates one output of a model, although a condition fails that the output does not depend on. */
import { readCondition, readEquation } from "./equation.ts";
import { symbolsOf } from "./expression.ts";
import { defineModel } from "./model.ts";
import { LITERAL } from "./model-point.ts";
import type { AnyModel } from "./model-types.ts";

type Equations = Pick<
  AnyModel,
  "id" | "inputs" | "outputs" | "between" | "functions" | "equations" | "stable"
>;

/** Returns some names, and all that their equations read. */
export function namesBehind({ id, equations }: Equations, names: Iterable<string>): Set<string> {
  const read = equations.map((text) => readEquation(id, text));
  const all = new Set(names);
  for (const name of all) for (const one of read) if (one.target === name) symbolsOf(one.expression, all);
  return all;
}

const only = <Value>(table: Readonly<Record<string, Value>>, names: ReadonlySet<string>) =>
  Object.fromEntries(Object.entries(table).filter(([name]) => names.has(name)));

/** Returns the part of a model that gives one output. It keeps the conditions whose settings the output all reads. */
function partFor(model: Equations, output: string): AnyModel {
  const { id, inputs, outputs, between, functions = {}, equations } = model;
  const own = namesBehind(model, [output]);
  const behind = (condition: string): string[] => [
    ...namesBehind(model, symbolsOf(readCondition(id, condition).expression)),
  ];
  const stable = (model.stable ?? []).filter((condition) =>
    behind(condition).every((name) => own.has(name) || !(name in inputs) || name.startsWith(LITERAL)),
  );
  const needed = new Set([...own, ...stable.flatMap(behind)]);
  const { [output]: wanted, ...others } = only({ ...between, ...outputs }, needed);
  return defineModel({
    id,
    title: id,
    cites: [],
    assumes: [],
    inputs: only(inputs, needed),
    outputs: { [output]: wanted as AnyModel["outputs"][string] },
    between: others,
    functions,
    equations: equations.filter((text) => needed.has(readEquation(id, text).target)),
    stable,
  }) as unknown as AnyModel;
}

const parts = new WeakMap<object, Map<string, AnyModel>>();

/** Returns an output of a user's equations. It is undefined for any other model, and if the output depends on a failed condition. */
export function outputApart(model: object, output: string, inputs: object): number | undefined {
  if (!("text" in model && "equations" in model)) return undefined;
  const known = parts.get(model) ?? new Map<string, AnyModel>();
  const part = known.get(output) ?? partFor(model as unknown as Equations, output);
  parts.set(model, known.set(output, part));
  const answer = part.evaluate(only(inputs as Record<string, unknown>, new Set(Object.keys(part.inputs))));
  return answer.stable ? answer.outputs[output] : undefined;
}
