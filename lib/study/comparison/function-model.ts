/** Turns functions of a study's point into a model. */
import { DomainError } from "../../core/errors.ts";
import type { WorkloadSpec } from "../../core/spec/system.ts";
import { metricInfo, readMetric } from "../metrics/metrics.ts";
import type { ComparableModel } from "./comparison.ts";

/** A function of the point for each metric. It returns Infinity for overload, and null for no prediction. */
export type MetricFunctions<P> = Readonly<Record<string, (point: P) => number | null>>;

export const isMetricFunctions = (given: unknown): given is MetricFunctions<never> =>
  typeof given === "object" &&
  Object.keys(given ?? {}).length > 0 &&
  Object.entries(given ?? {}).every(([name, value]) => name !== "evaluate" && typeof value === "function");

/** Returns the rate and the capacity from which a `load` results, or nothing without that setting. */
export const rateOfLoad = ({ load, arrivals }: WorkloadSpec): { rate?: number; capacity?: number } =>
  load && "rate" in arrivals ? { rate: arrivals.rate, capacity: load.capacity } : {};

/** Creates a model whose input is the point. Its ID is `formula`, or `formula2` and so on if that is taken. */
export function functionModel(functions: MetricFunctions<never>, taken: readonly string[]): ComparableModel {
  let id = "formula";
  for (let count = 2; taken.includes(id); count++) id = `formula${count}`;
  const each = <Value>(valueFor: (metric: string) => Value): Record<string, Value> =>
    Object.fromEntries(Object.keys(functions).map((metric) => [metric, valueFor(metric)]));
  const described = each((metric) => {
    const { dimension } = metricInfo(readMetric("study: compareWith", metric).measure, []);
    return { dimension, meaning: metric, tex: `\\text{${metric}}` };
  });
  return {
    id,
    title: id,
    outputs: described,
    predicts: each(String),
    evaluate(point) {
      const outputs = each((metric) => functions[metric](point) ?? Number.NaN);
      const values = Object.values(outputs);
      if (values.includes(Infinity)) return { stable: false, reason: `unstable: ${id} is infinite` };
      // A queue's formula changes its sign at saturation.
      if (
        Object.keys(outputs).some((metric) => outputs[metric] < 0 && described[metric].dimension === "time")
      )
        return { stable: false, reason: `unstable: ${id} gives a negative time` };
      if (values.every(Number.isFinite)) return { stable: true, outputs };
      throw new DomainError(`${id} returns no number; its point has only the swept and the stated settings`);
    },
  };
}
