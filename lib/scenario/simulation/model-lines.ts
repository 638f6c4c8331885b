/** Prints the analytical model's prediction and verdict below the simulated values. */

import { columns } from "../../core/text-table.ts";
import { formatQuantity } from "../../core/units.ts";
import { type Comparison, ignoredBy } from "../../study/estimation/comparison.ts";
import { signedPercent } from "../../study/results/result-table.ts";
import { DEFAULT_TOLERANCE } from "../default-models.ts";
import type { SimulateOutcome } from "./simulate.ts";

/**
 * Formats the model's predictions and their errors as lines of text. Returns no lines if no model applies to
 * the protocol.
 */
export function modelLines({ predictions: [prediction], comparisons, measures }: SimulateOutcome): string[] {
  if (prediction === undefined) return [];
  const row = ({ measure, prediction: value, error, verdict }: Comparison): string[] => [
    `  ${measures.find(({ name }) => name === measure)?.title ?? measure}`,
    value === null ? "unstable" : formatQuantity(value, "time", 4),
    error === null ? "" : `error ${signedPercent(error)}`,
    verdict ?? "",
  ];
  const ignored = ignoredBy(prediction);
  return [
    "",
    `model ${prediction.model}, tolerance ${100 * DEFAULT_TOLERANCE}%`,
    ...columns(comparisons.map(row)),
    ...(ignored.length === 0 ? [] : [`  not modeled: ${ignored.join(", ")}`]),
  ];
}
