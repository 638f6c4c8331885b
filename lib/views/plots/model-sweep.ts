/** Evaluates an analytical model over a grid of inputs, without a simulation. */

import type { Chart } from "../../charts/chart.ts";
import { withUnitTexts } from "../../core/cell-units.ts";
import { DomainError, orElse, show, UsageError } from "../../core/errors.ts";
import { HOW_TO_LIFT, LIMITS } from "../../core/limits.ts";
import { type Dimension, SI_UNIT } from "../../core/units.ts";
import type { AnyModel } from "../../formula/model-types.ts";
import type { ComparableModel } from "../../measure/comparison/comparison.ts";
import {
  expandPoints,
  gridFactors,
  gridSize,
  type PointShape,
  type PointValue,
} from "../../measure/planning/points.ts";
import { atOnce } from "../../runs/yielding.ts";
import { parameterTitle } from "./figure-text.ts";
import { type ModelValue, metricTable, type PlotRow, plainSource } from "./source.ts";
import type { AnyPoint, SweepPlotOptions } from "./sweep-options.ts";
import { sweepPlot } from "./sweep-plot.ts";

/** A model's outputs at one point, in SI units. */
export interface ModelSweepRow {
  readonly point: PointShape;
  /** Null if the model has no steady state. */
  readonly outputs: Readonly<Record<string, number>> | null;
}

/** The result of `sweepModel`. */
export interface ModelSweep {
  readonly rows: readonly ModelSweepRow[];
  /** Charts outputs over a parameter as smooth curves. Defaults to the model's first output. */
  plot(options?: SweepPlotOptions): Chart;
}

const WHERE = "sweepModel";

const dimensionOf = (quantity: { readonly dimension?: string } | undefined): Dimension =>
  Object.hasOwn(SI_UNIT, quantity?.dimension ?? "") ? (quantity?.dimension as Dimension) : "one";

/** Evaluates one output. The `table` method skips the equations of the others, which may be far slower. */
function outputOf(model: ComparableModel, inputs: object, output: string): ModelValue {
  const { table, inputs: declared = {} } = model as Partial<AnyModel>;
  const column = Object.entries(inputs).find(
    ([name, value]) => typeof value === "number" && name in declared && !("kind" in declared[name]),
  );
  if (table === undefined || column === undefined) {
    const evaluation = model.evaluate(inputs as never);
    return evaluation.stable ? evaluation.outputs[output] : "unstable";
  }
  const found = table({ ...inputs, [column[0]]: [column[1]] }, { outputs: [output], unstable: "skip" });
  return found.length === 0 ? "unstable" : found.columns[output][0];
}

/**
 * Evaluates a model at every combination of the given values.
 *
 * @param axes the values of each swept parameter, in SI units
 * @param inputs the inputs that are not swept, or a function that returns all inputs for a point
 * @returns a result whose rows and charts throw a DomainError if a swept point is outside the model's domain
 * @example
 * sweepModel(models.mm1, { arrivalRate: [500, 2000] }, { serviceTime: "1 ms" }).rows.map((row) => row.outputs?.utilisation); // => [0.5, undefined]
 */
export function sweepModel(
  model: ComparableModel,
  axes: Readonly<Record<string, readonly PointValue[]>>,
  inputs: AnyPoint | ((point: AnyPoint) => object) = {},
): ModelSweep {
  if (typeof model?.evaluate !== "function")
    throw new UsageError(`${WHERE} needs a model, got ${show(model)}`);
  const inputsAt = (point: PointShape): object =>
    typeof inputs === "function" ? inputs(point) : { ...withUnitTexts(inputs), ...point };
  const outputsAt = (point: PointShape): ModelSweepRow["outputs"] => {
    const evaluation = model.evaluate(inputsAt(point) as never);
    return evaluation.stable ? evaluation.outputs : null;
  };
  const between = (point: PointShape, output: string): ModelValue => {
    return orElse([DomainError], undefined, () => outputOf(model, inputsAt(point), output));
  };
  const factors = gridFactors(axes);
  if (gridSize(factors) > LIMITS.modelPoints)
    throw new DomainError(
      `${model.id}: grid must be <= ${LIMITS.modelPoints} points, got ${gridSize(factors)}${HOW_TO_LIFT}`,
    );
  const points = atOnce(expandPoints(factors, []));
  let rows: ModelSweepRow[] | undefined;
  const declared = (model as { inputs?: Readonly<Record<string, { dimension?: string }>> }).inputs ?? {};
  const curves = points.map(
    (point): PlotRow => ({
      point,
      estimate: () => undefined,
      modelTitle: () => model.title,
      predict: (output, changes) =>
        Object.keys(changes).length === 0
          ? outputOf(model, inputsAt(point), output)
          : between({ ...point, ...changes }, output),
    }),
  );
  const outputs = metricTable(Object.keys(model.outputs), (name) => [
    parameterTitle(name),
    dimensionOf(model.outputs[name]),
  ]);
  const unitOf = (parameter: string): Dimension => dimensionOf(declared[parameter]);
  const source = plainSource(curves, outputs, { title: model.title, unitOf }, "output");
  return {
    get rows() {
      rows ??= points.map((point) => ({ point, outputs: outputsAt(point) }));
      return rows;
    },
    plot: (options = {}) => sweepPlot(`${WHERE}: plot`, source, options),
  };
}
