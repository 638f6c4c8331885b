/** Turns functions of a study's point into a model. */
import { DomainError, unknownName } from "../../core/errors.ts";
import { latexInMath } from "../../core/latex-text.ts";
import { SETTING_VALUES } from "../../core/spec/setting-values.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { hasFlag } from "../../protocols/declarations.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { metricInfo, readMetric } from "../metrics/metrics.ts";
import type { ComparableModel } from "./comparison.ts";
import { isDuration } from "./negative-time.ts";

/** A function of the point for each metric. It returns Infinity for overload, and null for no prediction. */
export type MetricFunctions<P> = Readonly<Record<string, (point: P) => number | null>>;

export const isMetricFunctions = (given: unknown): given is MetricFunctions<never> =>
  typeof given === "object" &&
  Object.keys(given ?? {}).length > 0 &&
  Object.entries(given ?? {}).every(([name, value]) => name !== "evaluate" && typeof value === "function");

/** A function of the point for the study's main metric. */
export type MetricFunction<P> = (point: P) => number | null;

/** Returns the settings of a point that the user left at their defaults, and the capacity behind a `load`. */
export function defaultsAt(system: SystemSpec, workload: WorkloadSpec): Readonly<Record<string, unknown>> {
  const shared = Object.entries(SETTING_VALUES).map(([name, [, read]]) => [name, read(system, workload)]);
  const protocol = protocolNamed(system.protocol);
  const own = Object.entries(system.settings).filter(
    ([name, value]) => value !== 0 || !hasFlag(protocol, name, "zeroIsAutomatic"),
  );
  return {
    ...Object.fromEntries([...shared, ...own].filter(([, value]) => value !== undefined)),
    ...(workload.load && { capacity: workload.load.capacity }),
  };
}

/** Creates a model whose input is the point. */
export function functionModel(
  functions: MetricFunctions<never>,
  id: string,
  label?: string,
): ComparableModel {
  const each = <Value>(valueFor: (metric: string) => Value): Record<string, Value> =>
    Object.fromEntries(Object.keys(functions).map((metric) => [metric, valueFor(metric)]));
  const records = each((metric) => metricInfo(readMetric("study: compareWith", metric).measure, []));
  const described = each((metric) => ({
    dimension: records[metric].dimension,
    meaning: metric,
    tex: `\\text{${latexInMath(metric)}}`,
  }));
  const namesRead = (point: object): string[] => {
    const read = new Set<string>();
    const watched = new Proxy(point, {
      get: (target, name) => read.add(String(name)) && Reflect.get(target, name),
    });
    each((metric) => functions[metric](watched as never));
    return [...read];
  };
  return {
    id,
    title: label ?? id,
    label,
    outputs: described,
    predicts: each(String),
    namesRead,
    evaluate(point) {
      const outputs = each((metric) => functions[metric](point) ?? Number.NaN);
      const values = Object.values(outputs);
      if (values.includes(Infinity)) return { stable: false, reason: `unstable: ${id} is infinite` };
      if (Object.keys(outputs).some((metric) => outputs[metric] < 0 && isDuration(records[metric])))
        return { stable: false, reason: `unstable: ${id} gives a negative time` };
      if (values.every(Number.isFinite)) return { stable: true, outputs };
      const unknown = namesRead(point).find((name) => !(name in (point as object)));
      if (unknown !== undefined)
        throw new DomainError(unknownName(id, "setting", unknown, Object.keys(point)).message);
      throw new DomainError(`${id} returns no number; its point has the settings that have a single value`);
    },
  };
}
