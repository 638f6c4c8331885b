/** Matches the outputs of a model with the metrics that they predict. */

import type { Quantity } from "../../formula/model-types.ts";
import { readRecoveryMetric } from "../../simulation/recovery-metric-names.ts";
import { UTILIZATION } from "../metrics/load-metrics.ts";
import { GENERAL_NAMES, isLoad, LATENCY_NAMES, metricIn, metricNames } from "../metrics/metrics.ts";

interface Predicting {
  readonly outputs: Readonly<Record<string, Quantity>>;
  readonly inputs?: object;
  readonly loads?: readonly string[];
  readonly predicts?: Readonly<Record<string, string>>;
}

/** Outputs that shipped models name differently from their metrics. */
const METRIC_OF: Readonly<Record<string, string>> = {
  busiestCpu: "cpuUtilisationMax",
  busiestEgress: "egressUtilisationMax",
  maxThroughput: "capacity",
};

/** Returns the output that predicts each metric, by references such as `commitLatency.p99`. */
export function predictedMetrics({ outputs, predicts }: Predicting): Readonly<Record<string, string>> {
  if (predicts !== undefined) return predicts;
  const names = metricNames();
  const pairs = Object.keys(outputs).flatMap((output) => {
    const text = names.includes(output) ? output : (METRIC_OF[output] ?? output.replace(/P(\d\d)$/, ".p$1"));
    const isMetric = names.includes(metricIn(text)) || readRecoveryMetric(metricIn(text)) !== undefined;
    // In some models, `capacity` is a number of slots.
    return isMetric && (text !== "capacity" || outputs[output].dimension === "rate") ? [[text, output]] : [];
  });
  return Object.fromEntries(pairs);
}

/** The output that a prediction gains if its model declares `loads`. It is the highest of them. */
export const IMPLIED_LOAD = "impliedUtilization";

const PERCENTILES = ["p50", "p75", "p90", "p95", "p99", "p99.9"];

/** Returns the output that gives any quantile of a latency, at the level of the input `probability`. */
export const quantileOutput = (latency: string): string => `${latency}Quantile`;

/**
 * Adds the metrics that follow from a model at other inputs. Any model of the latency under load gives the throughput and
 * the capacity. A model with `loads` gives the utilization. A model of one quantile gives the others.
 */
export function withImpliedMetrics(model: Predicting): Readonly<Record<string, string>> {
  const own = predictedMetrics(model);
  const hasLevel = "probability" in (model.inputs ?? {});
  const quantiles = LATENCY_NAMES.filter((name) => hasLevel && quantileOutput(name) in model.outputs).flatMap(
    (name) =>
      PERCENTILES.map((label) => [`${name}.${label}`, `${name}${label.toUpperCase().replace(".", "")}`]),
  );
  const isOfLatency = LATENCY_NAMES.some((name) => name in own);
  return {
    ...(isOfLatency && { throughput: "impliedThroughput", capacity: "impliedCapacity" }),
    ...Object.fromEntries(quantiles),
    ...own,
    ...(model.loads && { [UTILIZATION]: IMPLIED_LOAD }),
  };
}

/** Pairs metrics with outputs for a model that the user chose. Outputs that are named after general metrics win. */
export function usualMap(model: Predicting & { readonly text?: string }): [metric: string, output: string][] {
  const general = GENERAL_NAMES.filter((name) => Object.hasOwn(model.outputs, name));
  if (general.length > 0 && model.text === undefined) return general.map((name) => [name, name]);
  if (model.predicts === undefined && "responseTime" in model.outputs)
    return [["commitLatency", "responseTime"]];
  // An output named `utilization` may mean one lock or server, so it needs a request or a declaration.
  const named = Object.entries(predictedMetrics(model)).filter(
    ([metric]) => model.predicts !== undefined || !isLoad(metric),
  );
  const times = Object.keys(model.outputs).filter((name) => model.outputs[name].dimension === "time");
  const latency = times.length === 1 ? times[0] : times.find((name) => name === "latency");
  return named.length === 0 && latency !== undefined ? [["commitLatency", latency]] : named;
}
