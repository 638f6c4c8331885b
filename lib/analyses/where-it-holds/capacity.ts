/** Finds the highest request rate that a system sustains, by simulation or from a model. */

import { DomainError, UsageError } from "../../core/errors.ts";
import { type CompareSpec, predict } from "../../measure/comparison/comparison.ts";
import { type Metrics, stabilityLimit } from "../../measure/comparison/operational-laws.ts";
import { offeredLoad } from "../../measure/planning/offered-load.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import type { PairedSystems } from "../difference/session.ts";
import type { Capacity, Simulator } from "./simulator.ts";
import { caseAt } from "./subject.ts";

/** The rate at which a system is first built if the study does not set one. */
export const FIRST_RATE = 100;
/** Model outputs that state a capacity. */
const CAPACITY_OUTPUTS = ["capacity", "maxThroughput"];

/** Throws unless the workload has a constant request rate, which a search can vary. */
export function requireRate(where: string, from: PairedSystems, point: PointShape): void {
  if (offeredLoad(from.systemAt(point), from.workloadAt(point)) === null)
    throw new UsageError(`${where}: a search for capacity needs an open-loop workload with a constant rate`);
}

/** Returns a view in which the parameter `rate` sets the request rate, even if the study has no such parameter. */
const withRate = (from: PairedSystems): PairedSystems => ({
  systemAt: from.systemAt,
  workloadAt(point) {
    const workload = from.workloadAt(point);
    return { ...workload, arrivals: { ...workload.arrivals, rate: point.rate } } as typeof workload;
  },
});

/** Measures the capacity at a point, whatever its rate. */
export const simulatedCapacity = (on: Simulator, from: PairedSystems, point: PointShape): Promise<Capacity> =>
  on.capacity(on.plan({ ...point, rate: FIRST_RATE }, withRate(from)));

/**
 * Returns a model's capacity at a point: its `capacity` or `maxThroughput` output, or else the rate at which it
 * becomes unstable. The result is Infinity if the model is always stable.
 * @returns the capacity, or the reason why the model does not apply
 */
export function modeledCapacity(spec: CompareSpec, from: PairedSystems, point: PointShape): number | string {
  const output = CAPACITY_OUTPUTS.find((name) => Object.hasOwn(spec.model.outputs, name));
  try {
    return stabilityLimit((rate): Metrics | null => {
      const { outputs, inapplicable } = predict(spec, caseAt(withRate(from), { ...point, rate }));
      if (inapplicable !== null) throw new DomainError(inapplicable);
      if (outputs === null) return null;
      if (output === undefined) return {};
      return { capacity: outputs[output] };
    });
  } catch (error) {
    if (error instanceof DomainError) return error.message;
    throw error;
  }
}
