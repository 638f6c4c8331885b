/** Chooses the analytical model with which a protocol is compared unless the user names one. */

import {
  type ComparableModel,
  type CompareOptions,
  type CompareSpec,
  ignoredBy,
  predict,
  readCompare,
} from "../study/estimation/comparison.ts";
import { LATENCY_NAMES } from "../study/estimation/measures.ts";
import type { PointPlan } from "../study/plan.ts";
import type { PointShape } from "../study/points.ts";
import { formulasReading } from "../study/sizing/protocol-formulas.ts";

type Case = Pick<PointPlan, "point" | "system" | "workload">;

/** Relative error within which such a model agrees with the simulation. */
export const DEFAULT_TOLERANCE = 0.1;
/** With more nodes, some models take longer than the simulation. */
const MOST_NODES = 50;

/** Returns one model for each protocol that has any. A model is never compared with another protocol's systems. */
export function ownModels(cases: readonly Case[]): CompareSpec[] {
  const chosen = new Map<string, CompareSpec>();
  for (const protocol of new Set(cases.map(({ system }) => system.protocol))) {
    const spec = bestModel(
      protocol,
      cases.filter(({ system }) => system.protocol === protocol),
    );
    if (spec === undefined) continue;
    const protocols = [...(chosen.get(spec.model.id)?.protocols ?? []), protocol];
    chosen.set(spec.model.id, { ...spec, protocols });
  }
  return [...chosen.values()];
}

/** Compares a model's latencies, and nothing else, at the default tolerance. */
export function ownComparison({ outputs }: ComparableModel): CompareOptions<PointShape> {
  const latencies = LATENCY_NAMES.filter((name) => Object.hasOwn(outputs, name));
  return { tolerance: DEFAULT_TOLERANCE, map: Object.fromEntries(latencies.map((name) => [name, name])) };
}

/** Among the models of a protocol's latency, prefers the one that applies most often, and then ignores the least. */
function bestModel(protocol: string, cases: readonly Case[]): CompareSpec | undefined {
  if (cases.some(({ system }) => system.network.placement.length > MOST_NODES)) return undefined;
  const scored = formulasReading(protocol).flatMap((model) => {
    if (!Object.hasOwn(model.outputs, "commitLatency")) return [];
    const spec = readCompare(model, ownComparison(model));
    const usable = cases.map((one) => predict(spec, one)).filter(({ inapplicable }) => inapplicable === null);
    return usable.length === 0
      ? []
      : [{ spec, applies: usable.length, ignores: usable.flatMap(ignoredBy).length }];
  });
  return scored.sort((a, b) => b.applies - a.applies || a.ignores - b.ignores)[0]?.spec;
}
