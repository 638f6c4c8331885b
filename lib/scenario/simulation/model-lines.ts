/** Prints the analytical model's prediction and verdict below the simulated values. */

import type { SimulateOutcome } from "../../analyses/experiments/single-system.ts";
import { readGraph } from "../../core/services/read-graph.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { columns, significant } from "../../core/terminal-text.ts";
import { formatInline } from "../../core/units.ts";
import { percent } from "../../core/words.ts";
import { type Comparison, DEFAULT_TOLERANCE, ignoredBy } from "../../measure/comparison/comparison.ts";
import { MAX_NODES } from "../../measure/comparison/model-answer.ts";
import { whyOverBudget } from "../../measure/comparison/model-choice.ts";
import { metricIn, metricInfo } from "../../measure/metrics/metrics.ts";
import { serviceCapacity, whyUnmodeled } from "../../models/services/service-capacity.ts";
import { signedPercent } from "../../views/tables/text-table.ts";
import { capacityCaveat } from "../capacity-caveat.ts";
import type { SimulateInput } from "../input.ts";

/**
 * Formats the model's predictions and their errors as lines of text. Returns no lines if no model applies to
 * the protocol.
 */
export function modelLines({ predictions, comparisons, measures }: SimulateOutcome): string[] {
  const row = ({ measure, prediction: value, error, verdict }: Comparison): string[] => {
    const name = metricIn(measure);
    const { title, dimension } = measures.find((one) => one.name === name) ?? metricInfo(name, []);
    return [
      `  ${title} ${measure.slice(name.length + 1)}`.trimEnd(),
      value === null ? "unstable" : formatInline(value, dimension, 4),
      error === null ? "" : `error ${signedPercent(error)}`,
      verdict ?? "",
    ];
  };
  return predictions.flatMap((prediction) => {
    const ignored = ignoredBy(prediction);
    return [
      "",
      `model ${prediction.model}, tolerance ${100 * DEFAULT_TOLERANCE}%`,
      ...columns(comparisons.filter(({ model }) => model === prediction.model).map(row)),
      ...(ignored.length === 0 ? [] : [`  not modeled: ${ignored.join(", ")}`]),
    ];
  });
}

/** Says why a deployment has no analytical estimate. */
function missingModelLines(system: SystemSpec): string[] {
  const reason =
    system.network.placement.length > MAX_NODES
      ? `it is skipped above ${MAX_NODES} nodes; call serviceCapacity to compute it`
      : whyUnmodeled(system);
  return reason === null ? [] : ["", `no analytical estimate: ${reason}`];
}

/** Formats the capacity and the highest utilization that the model of a deployment predicts. */
export function capacityLines(
  { protocol, system, workload }: SimulateInput,
  { predictions, measure }: SimulateOutcome,
): string[] {
  const { arrivals } = workload;
  if (protocol.deployment !== undefined && predictions.length === 0) return missingModelLines(system);
  const skipped =
    predictions.length === 0 && whyOverBudget({ system, workload, point: {} }, measure ?? "commitLatency");
  if (skipped) return ["", `no default model: ${skipped} in a sweep`];
  if (predictions[0]?.model !== "layeredServices" || arrivals.process === "closed") return [];
  const { services } = readGraph("services", String(system.settings.services));
  // The model ignores caches, so it would understate the capacity behind them.
  if (services.some(({ allSteps }) => [...allSteps.values()].some(({ kind }) => kind === "cache"))) return [];
  const model = serviceCapacity(system, arrivals.rate);
  const { capacity, bottleneck, resources } = model;
  if (bottleneck === null) return [];
  const busiest = resources.slice(0, 3).map((one) => `${one.resource} ${percent(one.utilization)}`);
  const scaled = services.flatMap(({ name, servers, autoscaler }) =>
    autoscaler ? `${name} ${servers}` : [],
  );
  return [
    `  capacity ${significant(capacity, 3)}/s, limited by the ${bottleneck}`,
    ...capacityCaveat(model, arrivals.rate).map((line) => `  ${line}`),
    `  utilization: ${busiest.join(", ")}`,
    ...(scaled.length === 0
      ? []
      : [`  the model assumes the autoscaler's maximum replicas: ${scaled.join(", ")}`]),
  ];
}
