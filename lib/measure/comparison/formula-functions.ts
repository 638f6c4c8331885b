/** The functions that a user's equations can call: those of the shipped models that take and return numbers. */

import { DomainError, UsageError, unknownName } from "../../core/errors.ts";
import { checkNumber } from "../../core/settings/numbers.ts";
import { readDimension } from "../../formula/dimension.ts";
import { BUILT_IN } from "../../formula/expression.ts";
import type { ModelFunction, Quantity } from "../../formula/model-types.ts";
import { shippedModels } from "./protocol-formulas.ts";

const ofNumber = (tex: string, meaning: string, compute: (x: number) => number): ModelFunction => ({
  tex,
  arguments: ["one"],
  result: "one",
  meaning,
  compute,
});

const ELEMENTARY: Readonly<Record<string, ModelFunction>> = {
  ln: ofNumber("\\ln", "natural logarithm", Math.log),
  log2: ofNumber("\\log_2", "binary logarithm", Math.log2),
  log10: ofNumber("\\log_{10}", "decimal logarithm", Math.log10),
  round: ofNumber("\\operatorname{round}", "nearest integer", Math.round),
};

function isDimension(type: string): boolean {
  try {
    return Boolean(readDimension("", type as Quantity["dimension"]));
  } catch {
    return false;
  }
}

const isNumeric = (one: ModelFunction): boolean => [...one.arguments, one.result].every(isDimension);

/** Lists the functions of the shipped models, each with its model's ID. */
const modelFunctions = (): { id: string; key: string; found: ModelFunction }[] =>
  shippedModels().flatMap(({ id, functions = {} }) =>
    Object.entries(functions).map(([key, found]) => ({ id, key, found })),
  );

/** Lists the functions that equations can call, apart from those of `BUILT_IN`. */
export const callableFunctions = (): ReturnType<typeof modelFunctions> => [
  ...Object.entries(ELEMENTARY).map(([key, found]) => ({ id: "", key, found })),
  ...modelFunctions().filter(({ found }) => isNumeric(found)),
];

/** Returns the ranges of a function's arguments. Of the models that share a routine, only one needs to state them. */
export const rangesOf = ({ compute }: ModelFunction): ModelFunction["ranges"] =>
  modelFunctions().find(({ found }) => found.compute === compute && found.ranges)?.found.ranges;

/** Returns the function with a check of its arguments. An empty range allows any value. */
function withinRanges(name: string, found: ModelFunction): ModelFunction {
  const ranges = rangesOf(found);
  if (ranges === undefined) return found;
  const compute = (...values: never[]): unknown => {
    for (const [i, range] of ranges.entries())
      if (Object.keys(range).length > 0)
        checkNumber(name, `argument ${i + 1}`, values[i], { ...range, dimension: "one" });
    return found.compute(...values);
  };
  return { ...found, compute };
}

/**
 * Finds a function by its name. If models use one name for different functions, `MODEL_NAME` selects one.
 *
 * @throws DomainError or UsageError if there is no such function of numbers, or several
 */
export function functionNamed(where: string, name: string, count: number): ModelFunction {
  if (Object.hasOwn(ELEMENTARY, name)) return ELEMENTARY[name];
  const named = modelFunctions().filter(({ id, key }) => name === key || name === `${id}_${key}`);
  const numeric = named.filter(({ found }) => isNumeric(found));
  if (named.length === 0) {
    const known = new Set([...Object.keys(BUILT_IN), ...callableFunctions().map(({ key }) => key)]);
    const { message } = unknownName(where, "function", name, [...known]);
    throw new UsageError(`${message}; docs/reference/functions.md lists them`);
  }
  if (numeric.length === 0)
    throw new DomainError(
      `${where} calls ${name}, which works on more than numbers; compare with its model, ${named[0].id}, instead`,
    );
  const fitting = numeric.filter(({ found }) => found.arguments.length === count);
  if (new Set(fitting.map(({ found }) => found.compute)).size > 1)
    throw new DomainError(
      `${where} calls ${name}, which several models define; write ${fitting.map(({ id }) => `${id}_${name}`).join(" or ")}`,
    );
  return withinRanges(name, (fitting[0] ?? numeric[0]).found);
}
