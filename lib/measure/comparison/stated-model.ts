/** Reads a model that a user states as the name of a shipped model or as equations. */

import { Ambient } from "../../core/ambient.ts";
import { mapValues } from "../../core/collections/records.ts";
import { DomainError, nearest, orElse, UsageError, unknownName } from "../../core/errors.ts";
import { SETTING_VALUES } from "../../core/spec/setting-values.ts";
import type { Dimension } from "../../core/units.ts";
import {
  type EquationModel,
  equationModel,
  isEquation,
  type Vocabulary,
} from "../../formula/short-equations.ts";
import { DERIVED } from "../../formula/solvers.ts";
import { SETUP_SYMBOLS } from "../../protocols/setup-symbols.ts";
import { isBare, isLoad, metricInfo, ownersOf, readMetric, referenceText } from "../metrics/metrics.ts";
import { readNodeSet } from "../metrics/node-sets.ts";
import type { ComparableModel } from "./comparison.ts";
import { functionNamed } from "./formula-functions.ts";
import { calledModel } from "./model-call.ts";
import { shippedModel, shippedModels } from "./protocol-formulas.ts";

export const ONLY_RUN_DERIVES = `study: only run, best, and crossover derive closed forms; call compareWith("${DERIVED}") before run, and pass result.closedForms[0].text to other analyses`;

/** Whether a text is the path of a file that exports a model. */
export const isModelFile = (text: string): boolean =>
  /\.[cm]?[jt]s$/.test(text) || (!isEquation(text) && /[\\/]/.test(text));

/** The metrics of load that equations predict. Any other is only shown, because it may mean one lock or server. */
export const judgedLoad = new Ambient<readonly string[]>();

/** Returns the metric of a name, or undefined if the name is free for an intermediate value. */
export function metricNamed(name: string): ReturnType<Vocabulary["metric"]> {
  try {
    const reference = readMetric("model", name);
    const names = [reference.measure, readNodeSet(reference.measure).stem];
    if (isLoad(reference.measure) && !names.some((one) => judgedLoad.value?.includes(one))) return undefined;
    const owners = ownersOf(reference.measure);
    const { dimension } = metricInfo(reference.measure, owners.slice(-1));
    return {
      reference: referenceText(reference),
      dimension,
      isOwn: owners.length > 0,
      isBare: isBare(reference.measure),
    };
  } catch (error) {
    if (!name.includes(".") && (error instanceof UsageError || error instanceof DomainError))
      return undefined;
    throw error;
  }
}

/** Returns the load of a name that a study's equations define, although they are not judged on it. */
function unjudgedLoad(name: string): string | undefined {
  if (judgedLoad.value === undefined) return undefined;
  const reference = orElse([UsageError, DomainError], undefined, () => readMetric("model", name));
  return reference && isLoad(reference.measure) ? referenceText(reference) : undefined;
}

/** Returns the names that equations can use, given the dimensions of a study's own settings and parameters. */
export function vocabularyWith(units: Readonly<Record<string, Dimension>>): Vocabulary {
  const shared = Object.entries(SETTING_VALUES).map(([name, [dimension]]) => [name, dimension]);
  const ofSetup = mapValues(SETUP_SYMBOLS, ({ dimension }) => dimension);
  return {
    settings: { ...ofSetup, ...Object.fromEntries(shared), ...units },
    metric: metricNamed,
    unjudged: unjudgedLoad,
    functionNamed,
  };
}

/** Turns a model's name into its ID, such as `withTheQueue`. A name without Latin letters gives `formula`. */
export function idOfName(name: string): string {
  const words = name.normalize("NFKD").match(/[A-Za-z0-9]+/g) ?? [];
  const id = words
    .map((word, i) => (i === 0 ? word[0].toLowerCase() : word[0].toUpperCase()) + word.slice(1))
    .join("");
  return /^[a-z]/.test(id) ? id : `formula${id}`;
}

/** Returns the first of `stem`, `stem2`, and so on that is not taken. */
export function freeId(stem: string, taken: readonly string[]): string {
  let id = stem;
  for (let count = 2; taken.includes(id); count++) id = `${stem}${count}`;
  return id;
}

/** Builds a model from equations. Its ID follows its name, if it has one. */
export function namedEquations(
  text: string,
  vocabulary: Vocabulary,
  taken: readonly string[],
  name?: string,
): EquationModel {
  const stem = name === undefined ? (/=\s*\?/.test(text) ? "fitted" : "formula") : idOfName(name);
  return equationModel(freeId(stem, taken), text, vocabulary, name);
}

/**
 * @param units the dimensions of the study's own settings and parameters
 * @param taken the IDs of the study's other models
 * @param name the name of equations
 */
export function statedModel(
  text: string,
  units: Readonly<Record<string, Dimension>>,
  taken: readonly string[] = [],
  name?: string,
): ComparableModel {
  if (text === DERIVED) throw new UsageError(ONLY_RUN_DERIVES);
  const vocabulary = vocabularyWith(units);
  const called = calledModel(text, vocabulary);
  if (called !== undefined) return called;
  if (isEquation(text)) return namedEquations(text, vocabulary, taken, name) as ComparableModel;
  const known = [DERIVED, ...shippedModels().map(({ id }) => id)];
  if (nearest(text, known) === DERIVED) throw unknownName("models", "model", text, known);
  return shippedModel(text);
}
