/** The functions that a user's equations can call: those of the shipped models that take and return numbers. */
import { DomainError, unknownName } from "../../core/errors.ts";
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

/**
 * Finds a function by its name. If models use one name for different functions, `MODEL_NAME` selects one.
 *
 * @throws DomainError or UsageError if there is no such function of numbers, or several
 */
export function functionNamed(where: string, name: string, count: number): ModelFunction {
  if (Object.hasOwn(ELEMENTARY, name)) return ELEMENTARY[name];
  const all = shippedModels().flatMap(({ id, functions = {} }) =>
    Object.entries(functions).map(([key, found]) => ({ id, key, found })),
  );
  const named = all.filter(({ id, key }) => name === key || name === `${id}_${key}`);
  const numeric = named.filter(({ found }) => isNumeric(found));
  if (named.length === 0) {
    const known = all.flatMap(({ key, found }) => (isNumeric(found) ? key : []));
    throw unknownName(where, "function", name, [
      ...new Set([...Object.keys({ ...BUILT_IN, ...ELEMENTARY }), ...known]),
    ]);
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
  return (fitting[0] ?? numeric[0]).found;
}
