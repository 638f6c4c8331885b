/** Validates a model and the options with which a study compares it. */
import { checkNames, show, UsageError, unknownName } from "../../core/errors.ts";
import type { Dimension } from "../../core/units.ts";
import { withoutMetric } from "../../formula/short-equations.ts";
import { type Tolerance, verdict } from "../../statistics/verdict.ts";
import { GENERAL_NAMES, isLatency, readMetric, referenceText } from "../metrics/metrics.ts";
import { readSelector } from "../planning/point-selector.ts";
import {
  type ComparableModel,
  type CompareOptions,
  type CompareSpec,
  DEFAULT_TOLERANCE,
} from "./comparison.ts";
import { usualMap } from "./predicted-metrics.ts";
import { isShipped } from "./protocol-formulas.ts";

/** Validates the arguments of a `compareWith` call. */
export function readCompare<P>(
  model: ComparableModel,
  options: CompareOptions<P>,
  unitOf: (parameter: string) => Dimension = () => "one",
): CompareSpec {
  if (typeof model?.evaluate !== "function" || typeof model.id !== "string")
    throw new UsageError(`study: compareWith needs a model, got ${show(model)}`);
  const where = `study: compareWith ${model.id}`;
  if (options === null || typeof options !== "object")
    throw new UsageError(
      `${where}: options must be an object such as { tolerance: 0.05 }, got ${show(options)}`,
    );
  checkNames(where, "option", Object.getOwnPropertyNames(options), [
    "name",
    "tolerance",
    "map",
    "inputs",
    "where",
    "closedLoop",
  ]);
  const { tolerance = DEFAULT_TOLERANCE } = options;
  checkTolerance(tolerance);
  if (options.inputs === undefined && model.fromSystem === undefined && model.inputs === undefined)
    throw new UsageError(
      `${where}: the inputs option is required, because this model cannot derive its inputs from a system. Pass { inputs: (p) => ({ … }) }`,
    );
  const map = readMap(where, model, tolerance, options.map);
  const odd = map.find(({ reference }) => !isLatency(reference.measure) || reference.statistic !== "mean");
  if (options.closedLoop && odd)
    throw new UsageError(
      `${where}: closedLoop needs the mean of the whole request, as in "responseTime = …", got ${referenceText(odd.reference)}`,
    );
  return {
    model,
    tolerance,
    map,
    ...(options.closedLoop && { closedLoop: true }),
    mapsByName: options.map === undefined,
    inputs: (options.inputs as CompareSpec["inputs"]) ?? null,
    ...(options.where === undefined ? {} : { where: readSelector(`${where}: where`, options.where, unitOf) }),
  };
}

/** Validates the options of `compareWith("derived")`. */
export function checkedForDerived<P>(options: CompareOptions<P>): CompareOptions<never> {
  const names = Object.keys(options ?? {});
  checkNames("study: compareWith derived", "option", names, ["name", "tolerance", "where"]);
  checkTolerance(options?.tolerance ?? DEFAULT_TOLERANCE);
  return { ...options } as CompareOptions<never>;
}

/** Validates a tolerance by passing it to `verdict`, which throws if it is invalid. */
function checkTolerance(tolerance: Tolerance): void {
  verdict({ low: 1, high: 1 }, 1, tolerance);
}

function readMap(
  where: string,
  model: ComparableModel,
  tolerance: Tolerance,
  given: CompareOptions<never>["map"],
): CompareSpec["map"] {
  const outputs = Object.keys(model.outputs);
  const named = given === undefined ? usualMap(model) : Object.entries(given);
  const advice =
    given === undefined && isShipped(model)
      ? `say which output predicts which metric, as in "commitLatency = ${model.id}.${outputs.at(-1)}"`
      : "the map option must say which output predicts which metric";
  if (named.length === 0 && given === undefined && model.text !== undefined) throw withoutMetric(model.text);
  if (named.length === 0)
    throw new UsageError(
      `${where}: ${advice} (metrics: ${GENERAL_NAMES.join(", ")}; outputs: ${outputs.join(", ")})`,
    );
  return named.map(([measure, by]) => {
    const predicted = typeof by === "object" && by !== null ? by : { output: by, tolerance };
    checkNames(where, `option of map.${measure}`, Object.keys(predicted), ["output", "tolerance"]);
    if (!outputs.includes(predicted.output))
      throw unknownName(where, "output", String(predicted.output), outputs);
    checkTolerance(predicted.tolerance);
    return { reference: readMetric(where, measure), ...predicted };
  });
}
