/** Finds the loads that a user's model states beside the metrics on which it is judged. Tables and figures show them. */
import { readDimension, unitText } from "../../formula/dimension.ts";
import { UTILIZATION } from "../metrics/load-metrics.ts";
import { isLoad, type MeasureReference, metricInfo, readMetric, referenceText } from "../metrics/metrics.ts";
import type { ComparableModel, CompareSpec } from "./comparison.ts";
import { isShipped } from "./protocol-formulas.ts";

type Outputs = Readonly<Record<string, number>>;

interface StatedLoad {
  readonly reference: MeasureReference;
  /** Returns the load in its metric's unit. */
  valueIn(outputs: Outputs): number;
}

const unitOf = (dimension: ComparableModel["outputs"][string]["dimension"]): string =>
  unitText(readDimension("model", dimension));

/** An output in another unit only shares the metric's name. */
function fromOutput({ outputs }: ComparableModel, name: string, output: string): StatedLoad[] {
  const reference = readMetric("model", name);
  const wanted = unitOf(metricInfo(reference.measure, []).dimension);
  const unit = unitOf(outputs[output].dimension);
  const factor = unit === "B/s" && wanted === "bit/s" ? 8 : 1;
  return unit === wanted || factor === 8 ? [{ reference, valueIn: (values) => factor * values[output] }] : [];
}

function loadsOf(model: ComparableModel): StatedLoad[] {
  const { loads, outputs } = model;
  const named =
    model.unjudged ??
    Object.fromEntries(
      Object.keys(outputs)
        .filter(isLoad)
        .map((name) => [name, name]),
    );
  const stated = Object.entries(named).flatMap(([name, output]) => fromOutput(model, name, output));
  if (loads === undefined || !isLoad(UTILIZATION)) return stated;
  const highest = (values: Outputs): number => Math.max(...loads.map((name) => values[name]));
  return [
    { reference: { measure: UTILIZATION, statistic: "mean" }, valueIn: highest },
    ...stated.filter(({ reference }) => reference.measure !== UTILIZATION),
  ];
}

export function statedLoads({ model, map, protocols }: CompareSpec): StatedLoad[] {
  if (protocols !== undefined || isShipped(model)) return [];
  const judged = map.map(({ reference }) => referenceText(reference));
  return loadsOf(model).filter(({ reference }) => !judged.includes(referenceText(reference)));
}

/** Returns the values of a model's stated loads, or undefined if it has none. */
export function loadsIn(spec: CompareSpec, outputs: Outputs): Outputs | undefined {
  const values = statedLoads(spec)
    .map(({ reference, valueIn }) => [referenceText(reference), valueIn(outputs)] as const)
    .filter(([, value]) => Number.isFinite(value));
  return values.length === 0 ? undefined : Object.fromEntries(values);
}
