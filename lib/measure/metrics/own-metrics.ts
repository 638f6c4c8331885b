/** Completes the records of the metrics that protocols declare, and of the quantities that processes report. */
import type { OwnMeasure, TalliedMeasure } from "../../simulation/custom-metrics.ts";
import type { QuantityInfo } from "../../simulation/processes/model.ts";
import type { Metric } from "./metric.ts";

/** Whether a quantity of processes can grow without bound. */
export const canGrow = (name: string, { kind }: Pick<QuantityInfo, "kind">): boolean =>
  ["sample", "peak", "level"].includes(kind) && !name.includes(".utilization");

/** @param quantity is present if processes report the metric */
export function ownMetric(name: string, measure: OwnMeasure, quantity?: QuantityInfo): Metric {
  const { of, moment, isObserved = false, isPerRun = false, ...declared } = measure;
  // An elapsed time should be short, and so should a queue. The direction of any other quantity is unknown.
  const isCost = quantity?.isElapsed || (quantity?.isAutomatic && !name.includes(".level"));
  const isOnce = moment !== undefined || isPerRun || quantity?.kind === "result";
  return {
    ...(isCost && { better: "lower" }),
    ...(quantity?.isAutomatic && name.includes(".utilization") && { inPercent: true }),
    ...(quantity && !quantity.isElapsed && !quantity.isAutomatic && { isSigned: true }),
    ...declared,
    source: isObserved ? "samples" : isOnce ? "run" : "counters",
    canGrow: quantity ? canGrow(name, quantity) : isObserved && measure.dimension === "time",
    hasQuantiles: isObserved || isPerRun,
    isShare: (of as Partial<TalliedMeasure>).isShare === true,
  };
}
