/**
 * Reads a shipped model with some of its inputs and the output to compare, such as
 * `commitLatency = flexiblePaxos(nodeAvailability=0.99).latency`.
 */
import { checkNames, show, UsageError } from "../../core/errors.ts";
import type { Vocabulary } from "../../formula/short-equations.ts";
import type { ComparableModel } from "./comparison.ts";
import { shippedModels } from "./protocol-formulas.ts";

const CALL = /^\s*(?:([\w.]+)\s*=\s*)?(\w+)(?:\((.*)\))?(?:\.(\w+))?\s*$/s;

/** Splits a text at the commas outside parentheses and brackets. */
function itemsOf(text: string): string[] {
  const items = [""];
  let depth = 0;
  for (const character of text) {
    depth += Number("([".includes(character)) - Number(")]".includes(character));
    if (character === "," && depth === 0) items.push("");
    else items[items.length - 1] += character;
  }
  return items.flatMap((item) => item.trim() || []);
}

/** Reads a number or a list. Any other text, such as a quantity or a distribution, is for the model to read. */
function readValue(text: string): unknown {
  if (/^\[.*\]$/s.test(text)) return itemsOf(text.slice(1, -1)).map(readValue);
  return Number.isNaN(Number(text)) ? text : Number(text);
}

/** Returns undefined unless the text names a shipped model together with inputs, an output, or a metric. */
export function calledModel(text: string, { settings, metric }: Vocabulary): ComparableModel | undefined {
  const [, target, id, list, stated] = CALL.exec(text) ?? [];
  const model =
    Object.hasOwn(settings, id) && !list && !stated
      ? undefined
      : shippedModels().find((one) => one.id === id);
  if (model === undefined || (target ?? list ?? stated) === undefined) return undefined;
  const pairs = itemsOf(list ?? "").map((item): [string, string] => {
    const [, name, value] = /^(\w+)\s*=\s*(.+)$/s.exec(item) ?? [];
    if (name === undefined) throw new UsageError(`${id}: each input must be NAME=VALUE, got ${show(item)}`);
    return [name, value];
  });
  const given = Object.fromEntries(pairs);
  const outputs = Object.keys(model.outputs);
  checkNames(id, "input", Object.keys(given), Object.keys(model.inputs));
  checkNames(id, "output", stated === undefined ? [] : [stated], outputs);
  // An input whose value names a setting follows that setting through a sweep.
  const isSetting = (value: string): boolean =>
    Object.hasOwn(settings, value) && model.fromSystem === undefined;
  const open = Object.entries(model.inputs).filter(([name]) => !Object.hasOwn(given, name));
  const followed = pairs.flatMap(([name, value]) => (isSetting(value) ? [[value, model.inputs[name]]] : []));
  const { title, covers, ignores, predicts, fromSystem, latex } = model;
  const described = { id, title, outputs: model.outputs, latex, isCall: true };
  return {
    ...described,
    ...(covers ? { covers } : ignores && { ignores }),
    ...(fromSystem && { fromSystem }),
    ...((target ?? stated) === undefined
      ? predicts && { predicts }
      : { predicts: predictsOf(model, metric, target, stated) }),
    inputs: Object.fromEntries([...open, ...followed]),
    evaluate(bound: Readonly<Record<string, unknown>>) {
      const own = Object.entries(bound).filter(([name]) => name in model.inputs);
      const values = pairs.map(([name, value]) => [name, isSetting(value) ? bound[value] : readValue(value)]);
      return model.evaluate(Object.fromEntries([...own, ...values]));
    },
  };
}

/** Pairs a metric with an output. Either may be left out if only one output has the metric's dimension. */
function predictsOf(
  { id, outputs }: Pick<ComparableModel, "id" | "outputs">,
  metricNamed: Vocabulary["metric"],
  target = "commitLatency",
  stated?: string,
): Record<string, string> {
  const metric = metricNamed(target);
  if (metric === undefined)
    throw new UsageError(`${id}: ${show(target)} must be a metric, such as commitLatency`);
  const alike = Object.keys(outputs).filter((name) => outputs[name].dimension === metric.dimension);
  const output =
    stated ?? (alike.length === 1 ? alike[0] : alike.find((name) => [target, "latency"].includes(name)));
  if (output === undefined || !alike.includes(output))
    throw new UsageError(
      alike.length === 0
        ? `${id}: no output has the unit of ${target}; name another metric, as in "throughput = ${id}"`
        : `${id}: choose an output with the unit of ${target}, as in "${target} = ${id}.${alike[0]}" (known: ${alike.join(", ")})`,
    );
  return { [metric.reference]: output };
}
