/** Completion and help for formulas and models, about which the types say little. */
import { SETTING_VALUES } from "../../core/spec/setting-values.ts";
import { BUILT_IN } from "../../formula/expression.ts";
import { GENERAL_NAMES } from "../../measure/metrics/metrics.ts";
import { isModel, modelText } from "../model-text.ts";

/** Matches code that ends inside the equations of `formula` or `compareWith`, and captures the word being typed. */
const IN_EQUATIONS =
  /(?:formula\(\s*(?:(["'`])[^"'`]*\1\s*,\s*)?|compareWith\(\s*(?=.[^"'`]*=))["'`](?:[^"'`]*\W)?([A-Za-z]\w*)$/;

/** Completes a shared setting, a metric, or a function inside equations. Returns undefined anywhere else. */
export function inEquations(
  code: string,
  at: number,
): { start: number; end: number; candidates: string[] } | undefined {
  const typed = IN_EQUATIONS.exec(code.slice(0, at))?.[2];
  if (typed === undefined) return undefined;
  const names = [...Object.keys({ ...SETTING_VALUES, ...BUILT_IN }), ...GENERAL_NAMES, "capacity"];
  return { start: at - typed.length, end: at, candidates: names.filter((name) => name.startsWith(typed)) };
}

/**
 * Describes the model that is named at the cursor, or whose call opens there. Returns undefined for any other code.
 *
 * @param variables the values of the notebook's variables
 */
export function modelHelp(
  code: string,
  at: number,
  variables: Readonly<Record<string, unknown>>,
): string | undefined {
  const path = /[\w.]*(?=\(?$)/.exec(code.slice(0, at) + /^\w*/.exec(code.slice(at))?.[0])?.[0] ?? "";
  const value = path.split(".").reduce<unknown>((owner, key) => Object(owner)[key], variables);
  return isModel(value) ? modelText(value) : undefined;
}
