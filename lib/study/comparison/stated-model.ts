/** Reads a model that a user states as the name of a shipped model or as equations. */
import { DomainError, UsageError } from "../../core/errors.ts";
import { SETTING_VALUES } from "../../core/spec/setting-values.ts";
import type { Dimension } from "../../core/units.ts";
import { equationModel, isEquation, type Vocabulary } from "../../formula/short-equations.ts";
import { metricInfo, readMetric, referenceText } from "../metrics/metrics.ts";
import type { ComparableModel } from "./comparison.ts";
import { shippedModel } from "./protocol-formulas.ts";

/** Whether a text is the path of a file that exports a model. */
export const isModelFile = (text: string): boolean =>
  /\.[cm]?[jt]s$/.test(text) || (!isEquation(text) && /[\\/]/.test(text));

/** Returns the metric of a name, or undefined if the name is free for an intermediate value. */
export function metricNamed(name: string): ReturnType<Vocabulary["metric"]> {
  try {
    const reference = readMetric("model", name);
    return { reference: referenceText(reference), dimension: metricInfo(reference.measure).dimension };
  } catch (error) {
    if (!name.includes(".") && (error instanceof UsageError || error instanceof DomainError))
      return undefined;
    throw error;
  }
}

/**
 * @param units the dimensions of the study's own settings and parameters
 * @param taken the IDs of the study's other models
 */
export function statedModel(
  text: string,
  units: Readonly<Record<string, Dimension>>,
  taken: readonly string[] = [],
): ComparableModel {
  if (!isEquation(text)) return shippedModel(text);
  const shared = Object.entries(SETTING_VALUES).map(([name, [dimension]]) => [name, dimension]);
  const stem = /=\s*\?/.test(text) ? "fitted" : "formula";
  const before = taken.filter((id) => id.startsWith(stem)).length;
  const vocabulary = { settings: { ...Object.fromEntries(shared), ...units }, metric: metricNamed };
  return equationModel(before === 0 ? stem : `${stem}${before + 1}`, text, vocabulary) as ComparableModel;
}
