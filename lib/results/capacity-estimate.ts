/** Completes the measured capacity of a row. */

import { resolutionOf } from "../measure/capacity/saturation.ts";
import type { CompareSpec } from "../measure/comparison/comparison.ts";
import { compareAll, withDoubts } from "../measure/comparison/verdicts.ts";
import { omittedCycleWarning } from "../measure/diagnosis/cycles.ts";
import { nodeText } from "../measure/diagnosis/demand.ts";
import type { Estimates } from "../measure/estimation/estimates.ts";
import { capacityRunOf, saturationOf } from "../measure/execution/capacities.ts";
import { ownMetricsOf } from "../measure/metrics/metrics.ts";
import type { StudyRow } from "./row.ts";

/**
 * Widens the capacity's interval by the resolution of the search, and names the resource that limits it. The
 * capacity has a verdict even if the row's own rate overloads the system.
 */
export function withCapacity(row: StudyRow, compared: readonly CompareSpec[]): StudyRow {
  const { system, workload, measures, predictions } = row;
  if (!measures.capacity || ownMetricsOf(system.protocol).includes("capacity")) return row;
  const saturation = saturationOf(system, workload);
  const { mean } = measures.capacity;
  const halfWidth = Math.hypot(measures.capacity.halfWidth, resolutionOf(saturation) * mean);
  const capacity = { ...measures.capacity, halfWidth, low: mean - halfWidth, high: mean + halfWidth };
  const estimates = { capacity } as unknown as Estimates;
  const judged = compareAll(compared, predictions, { state: "steady", estimates, unserved: 0 });
  const { limit } = saturation;
  const { omits } = capacityRunOf(system, workload);
  const warnings = omits ? [...row.warnings, omittedCycleWarning(omits)] : row.warnings;
  return {
    ...row,
    warnings,
    limitedBy:
      limit === null
        ? "the protocol's locks, windows, or timers"
        : (limit.label ?? `${limit.name} of ${nodeText(limit.node, limit.role)}`),
    measures: { ...measures, capacity },
    comparisons: row.comparisons.map((one, i) =>
      one.measure === "capacity" ? withDoubts(judged[i], { warnings }) : one,
    ),
  };
}
