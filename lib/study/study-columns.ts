/** Puts the computed columns of a study in scope, so that a sweep or an analysis can use them like any other metric. */
import { type ColumnScope, readColumns } from "../analyses/sweep/read-column.ts";
import type { Column, Computation } from "../measure/metrics/computed-metrics.ts";
import { computedMetrics, declaredColumns } from "../measure/metrics/computed-metrics.ts";
import { GENERAL_NAMES, isProtocolMetric, ownMetricsOf } from "../measure/metrics/metrics.ts";
import type { PointShape } from "../measure/planning/points.ts";
import { productIndex } from "../products/index.ts";
import type { OpenStudy } from "./sweep-run.ts";

/** Lists the protocols of a study. It is empty if a function builds its systems. */
function protocolsIn<P extends PointShape>({
  definition: { presets, system },
  parts,
}: OpenStudy<P>): string[] {
  const swept = parts.factors.flatMap(({ names, values }) => values[names.indexOf("system")] ?? []);
  const built = typeof system === "function" ? [] : [system.protocol];
  const named = [...(presets?.systems?.() ?? built), ...swept.map(String)];
  return named.map((name) => productIndex.get(name)?.protocol ?? name);
}

/** @param varied the parameters that an analysis varies, besides the swept ones */
export function withStudyColumns<P extends PointShape, Answer>(
  open: OpenStudy<P>,
  varied: readonly string[],
  call: () => Answer,
): Answer {
  const { study, parts } = open;
  if (parts.columns === undefined) return call();
  const parameters = [...parts.factors.flatMap(({ names }) => names), ...varied];
  const protocols = protocolsIn(open);
  const own = protocols.flatMap(ownMetricsOf);
  const scope: ColumnScope = {
    parameters,
    protocols,
    units: { ...Object.fromEntries(parameters.map((name) => [name, study.unitOf(name)])), ...study.units },
    metrics: [...GENERAL_NAMES, ...own],
    hasMetric: (measure) => protocols.length === 0 || own.includes(measure) || !isProtocolMetric(measure),
  };
  return computedMetrics.during(readColumns(scope, parts.columns), call);
}

/** Keeps the columns in scope for every method of an analysis's result, which names and formats them later. */
export function withColumnsInViews<Result extends object>(result: Result): Result {
  const columns = computedMetrics.value;
  if (columns === undefined) return result;
  for (
    let from = Object.getPrototypeOf(result);
    from !== Object.prototype;
    from = Object.getPrototypeOf(from)
  )
    for (const key of Reflect.ownKeys(from).filter(
      (one) => one !== "constructor" && !Object.hasOwn(result, one),
    )) {
      const member = Object.getOwnPropertyDescriptor(from, key) as PropertyDescriptor;
      const kind = member.get === undefined ? "value" : "get";
      const view = (...given: unknown[]): unknown =>
        computedMetrics.during(columns, () => member[kind].apply(result, given));
      Object.defineProperty(result, key, { [kind]: view });
    }
  return result;
}

/** Calls an analysis whose own points only stand for the study's, as the names of designs do. */
export function withColumnsAt<Answer>(
  pointOf: (point: PointShape) => PointShape,
  call: () => Answer,
): Answer {
  const columns = declaredColumns().map((column): [string, Column] => {
    const { computation } = column;
    const settingsAt: Computation["settingsAt"] = ({ point, system, workload }) =>
      computation.settingsAt({ point: pointOf(point), system, workload });
    return [column.name, { ...column, computation: { ...computation, settingsAt } }];
  });
  return columns.length === 0 ? call() : computedMetrics.during(new Map(columns), call);
}
