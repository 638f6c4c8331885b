/** Prints the analytical model's prediction and verdict below the simulated values. */

import { formatQuantity } from "../../lib/core/units.ts";
import { DEFAULT_TOLERANCE } from "../../lib/scenario/own-models.ts";
import { type Comparison, ignoredBy } from "../../lib/study/estimation/comparison.ts";
import { signedPercent } from "../../lib/study/results/result-table.ts";
import type { SimulateOutcome } from "./simulate-run.ts";
import { columns } from "./text-table.ts";

/** Returns no lines if the protocol has no model that applies. */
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
    ...(ignored.length === 0 ? [] : [`  it ignores ${ignored.join(", ")}`]),
  ];
}
