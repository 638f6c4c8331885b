/** Decides which of the user's protocols give the names in a formula their meaning. */

import { orElse, REJECTIONS } from "../../core/errors.ts";
import { SETTING_VALUES } from "../../core/spec/setting-values.ts";
import type { Dimension } from "../../core/units.ts";
import { allOwnProtocols, type OwnProtocol, withProtocols } from "../../protocols/registry.ts";
import { isSetupSymbol } from "../../protocols/setup-symbols.ts";
import { learnedMetrics } from "../metrics/learned-metrics.ts";
import type { ComparableModel } from "./comparison.ts";

/** The key of a formula's method that reads its text again, for the protocols in scope and a study's settings. */
export const REREAD = Symbol.for("protolab.reread");

type Units = Readonly<Record<string, Dimension>>;

/** Most protocols for which a formula is read, besides the shipped ones. */
const MAX_SCOPES = 8;

/**
 * Lists the sets of protocols that equations may be about. Those that declare the most of their names come first.
 * Shared settings and intermediate values do not put a protocol before the shipped ones.
 */
export function likelyScopes(text: string): (readonly OwnProtocol[])[] {
  const used: readonly string[] = text.replace(/#.*/g, "").match(/[A-Za-z]\w*/g) ?? [];
  const all = allOwnProtocols();
  const defined = new Set(text.match(/[A-Za-z]\w*(?=\s*=(?!=))/g));
  const isTelling = (name: string): boolean =>
    defined.has(name)
      ? used.indexOf(name) === used.lastIndexOf(name)
      : !Object.hasOwn(SETTING_VALUES, name) && !isSetupSymbol(name);
  const counted = all.map((own) => {
    const { name, parameters, measures } = own.protocol;
    const declared = { ...parameters, ...measures, ...learnedMetrics(name) };
    return { own, names: [...new Set(used)].filter((one) => Object.hasOwn(declared, one)) };
  });
  const ranked = counted
    .filter(({ names }) => names.length > 0)
    .reverse()
    .sort((a, b) => b.names.length - a.names.length);
  const [before, after] = [true, false].map((wanted) =>
    ranked
      .filter(({ names }) => names.some(isTelling) === wanted)
      .slice(0, MAX_SCOPES)
      .map(({ own }) => [own]),
  );
  return [...before, [], ...after, ...(all.length > 0 ? [all] : [])];
}

/** Returns the result of the first attempt that is not rejected. If all are, throws the error of the first. */
export function firstAccepted<Choice, Result>(
  choices: readonly Choice[],
  attempt: (choice: Choice) => Result,
): Result {
  const errors: unknown[] = [];
  for (const choice of choices)
    try {
      return attempt(choice);
    } catch (error) {
      if (!REJECTIONS.some((kind) => error instanceof kind)) throw error;
      errors.push(error);
    }
  throw errors[0];
}

/** Writes the declarations of a model's names as text, without their descriptions. */
const readingOf = (declarations: unknown): string =>
  JSON.stringify(declarations, (key, value) => (key === "meaning" ? undefined : value));

/**
 * Returns the readings of a formula that differ in the dimensions of their settings. The first scope that accepts it
 * gives the first.
 */
export function readingsIn<Model extends ComparableModel>(
  scopes: readonly (readonly OwnProtocol[])[],
  read: () => Model,
): Model[] {
  const all = scopes.flatMap((scope) => orElse(REJECTIONS, [], () => [withProtocols(scope, read)]));
  const keys = all.map(({ inputs }) => readingOf(inputs));
  return all.length > 0
    ? all.filter((_, i) => keys.indexOf(keys[i]) === i)
    : [withProtocols(scopes[0], read)];
}

/** Returns a `formula` with the names of the protocols in scope. Any other model stays as it is, as does a formula that does not fit them. */
export function inScope(model: ComparableModel, units: Units): ComparableModel {
  const reread: ComparableModel = orElse(
    REJECTIONS,
    model,
    () => Reflect.get(Object(model), REREAD)?.(units) ?? model,
  );
  if (reread === model) return model;
  const [before, after] = [model, reread].map(({ inputs, outputs, predicts, unjudged }) =>
    readingOf([inputs, outputs, predicts, unjudged]),
  );
  return before === after ? model : reread;
}
