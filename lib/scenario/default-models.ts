/** Chooses the analytical models that a scenario is compared with. */

import { defaultMetricsWithoutWorkload } from "../analyses/sweep/default-metrics.ts";
import { hasClients } from "../core/spec/no-clients.ts";
import type { Case } from "../measure/comparison/bound-inputs.ts";
import type { CompareSpec } from "../measure/comparison/comparison.ts";
import { choosingModels } from "../measure/comparison/model-choice.ts";
import { LATENCY_NAMES, readMetric, referenceText } from "../measure/metrics/metrics.ts";
import { atOnce } from "../runs/yielding.ts";

export { whyNoModel } from "../measure/comparison/model-choice.ts";

/**
 * Returns the default models of the protocols among `cases`, best first. Yields before each evaluation.
 *
 * @param measures the metrics that the user has named
 */
export const choosingDefaults = (
  cases: readonly Case[],
  measures: readonly string[] = [],
): Generator<void, CompareSpec[]> => choosingModels(cases, (own) => wantedMetrics(own, measures));

export const defaultModels = (cases: readonly Case[], measures?: readonly string[]): CompareSpec[] =>
  atOnce(choosingDefaults(cases, measures));

function wantedMetrics(cases: readonly Case[], measures: readonly string[]): string[] {
  const named = measures.map((text) => referenceText(readMetric("study", text)));
  const loads = cases.map(({ workload }) => workload).filter(hasClients);
  if (loads.length === 0)
    return named.length > 0
      ? named
      : defaultMetricsWithoutWorkload(cases[0].system.protocol).map(referenceText);
  const isClosed = loads.some(({ arrivals }) => arrivals.process === "closed");
  return [...new Set([...LATENCY_NAMES, ...named, ...(isClosed ? ["throughput"] : [])])];
}
