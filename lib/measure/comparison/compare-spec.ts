/** Reads the arguments of `compareWith`, in each form in which a user can state a model. */

import { show, UsageError } from "../../core/errors.ts";
import type { Dimension } from "../../core/units.ts";
import { type OwnProtocol, withProtocols } from "../../protocols/registry.ts";
import { LOAD_METRICS } from "../metrics/load-metrics.ts";
import type { PointShape } from "../planning/points.ts";
import type { ComparableModel, CompareOptions, CompareSpec } from "./comparison.ts";
import { firstAccepted, inScope, likelyScopes } from "./formula-scope.ts";
import {
  defaultsAt,
  functionModel,
  isMetricFunctions,
  type MetricFunction,
  type MetricFunctions,
} from "./function-model.ts";
import { readCompare } from "./read-compare.ts";
import { freeId, idOfName, judgedLoad, statedModel } from "./stated-model.ts";

/** A function of the point for the main metric, or one for each metric. */
export type PointFunctions<P> = MetricFunction<P> | MetricFunctions<P>;
export type Comparable<P> = ComparableModel | string | PointFunctions<P>;

/** The members of a study that a comparison reads. */
interface Compared<P> {
  readonly compared: readonly CompareSpec[];
  readonly units: Readonly<Record<string, Dimension>>;
  unitOf(parameter: string): Dimension;
  settingsAt(point: P): PointShape;
}

/**
 * Reads a model with the names of a study's systems. If those are not all known yet, it may also use the names of
 * other protocols, until the study runs.
 *
 * @param own the user's protocols among the systems, if they are known
 * @param declared the dimensions of the settings that the study declares
 */
export function compareSpec<P>(
  study: Compared<P>,
  given: Comparable<P>,
  options: CompareOptions<P>,
  own: readonly OwnProtocol[] | undefined,
  declared: Compared<P>["units"] = {},
): CompareSpec {
  const readWith = (load: readonly string[]): CompareSpec =>
    judgedLoad.during(load, () =>
      readSpec(
        study,
        typeof given === "string" ? given : inScope(given as ComparableModel, declared),
        options,
      ),
    );
  // Equations that predict nothing else are about the load.
  const reread = (measured: readonly string[] = []): CompareSpec =>
    firstAccepted([[...measured, ...Object.keys(options?.map ?? {})], Object.keys(LOAD_METRICS)], readWith);
  const text = typeof given === "string" ? given : (given as ComparableModel | undefined)?.text;
  if (text === undefined) return readSpec(study, given, options);
  const scopes = [...(own ? [own] : []), ...likelyScopes(text)];
  return { ...firstAccepted(scopes, (scope) => withProtocols(scope, () => reread())), reread };
}

function readSpec<P>(study: Compared<P>, given: Comparable<P>, options: CompareOptions<P>): CompareSpec {
  const ids = study.compared.map(({ model }) => model.id);
  const name = options?.name;
  if (name !== undefined && (typeof name !== "string" || name.trim() === ""))
    throw new UsageError(`study: compareWith: name must be a text, got ${show(name)}`);
  const read = (model: ComparableModel, all = options): CompareSpec =>
    readCompare(model, all, (parameter) => study.unitOf(parameter));
  const ofFunctions = (functions: MetricFunctions<P>): CompareSpec => {
    const model = functionModel(functions, freeId(idOfName(name ?? ""), ids), name);
    return read(model, {
      map: { ...model.predicts },
      inputs: (point, system, workload) => ({ ...defaultsAt(system, workload), ...study.settingsAt(point) }),
      ...options,
    });
  };
  if (isMetricFunctions(given)) return ofFunctions(given as MetricFunctions<P>);
  if (typeof given === "function" && !("evaluate" in given)) {
    const forMetric = (metric: string): CompareSpec => ofFunctions({ [metric]: given });
    return { ...forMetric("commitLatency"), forMetric };
  }
  const model =
    typeof given === "string" ? statedModel(given, study.units, ids, name) : (given as ComparableModel);
  const spec = read(model);
  if (name !== undefined && model.label !== name)
    throw new UsageError(
      `study: compareWith: name applies to equations and functions, but ${model.id} has its own`,
    );
  if (ids.includes(model.id))
    throw new UsageError(
      `study: compareWith must be called only once per model, got ${model.id} twice${model.text ? "; give each formula its own name" : ""}`,
    );
  return spec;
}
