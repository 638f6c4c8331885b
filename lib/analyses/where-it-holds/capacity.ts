/** Finds the highest request rate that a system sustains, by simulation or from a model. */

import { DomainError, UsageError } from "../../core/errors.ts";
import { type CompareSpec, predict } from "../../measure/comparison/comparison.ts";
import { type Metrics, stabilityLimit, UNLIMITED } from "../../measure/comparison/operational-laws.ts";
import { demandsOf, offeredLoad } from "../../measure/diagnosis/demand.ts";
import type { RunSummary } from "../../measure/estimation/task.ts";
import { withOperations } from "../../measure/planning/plan.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import type { PairedSystems } from "../difference/session.ts";
import { quantityText } from "./axis.ts";
import type { Sampled, Simulator } from "./simulator.ts";
import { caseAt } from "./subject.ts";

/** A capacity in requests per second, with its confidence interval or the two rates that bracket it. */
export type Capacity = Pick<Interval, "mean" | "low" | "high">;

/** The rate at which a system is first built if the study does not set one. */
export const FIRST_RATE = 100;
const RUNS = 5;
/** Minimum number of operations per run of a probe. */
const PROBE_OPERATIONS = 2000;
/** Utilization that probes aim for, and the lowest one from which the capacity is extrapolated. */
const [AIM, BUSY] = [0.85, 0.75];
/** An extrapolated capacity is accepted only if the system cannot sustain this multiple of it. */
const BEYOND = 1.2;
/** Ratio of the rates that bracket a capacity at which bisection ends. */
const BRACKET = 1.03;
const MAX_PROBES = 40;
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

/** Returns the utilization of a run's busiest resource. One that batches can be always busy at any load. */
const busiestIn = ({ load }: RunSummary): number =>
  Math.max(0, ...(load?.resources ?? []).flatMap(({ batches, utilization }) => (batches ? [] : utilization)));

const isSustained = ({ diagnosis: { state, isAtCapacity } }: Sampled): boolean =>
  state === "steady" || (state === "unsettled" && !isAtCapacity);

/**
 * Measures the capacity at a point. If a resource saturates, the capacity is the throughput divided by that
 * resource's utilization at high load (the utilization law). If the limit lies in the protocol, or if batching
 * makes requests cheaper under load, the rate is bisected instead.
 * @throws DomainError if the system sustains every rate, or none
 */
export async function simulatedCapacity(
  where: string,
  on: Simulator,
  from: PairedSystems,
  point: PointShape,
): Promise<Capacity> {
  const probe = (rate: number): Promise<Sampled> => {
    const plan = on.plan({ ...point, rate }, withRate(from));
    const operations = Math.min(plan.operations, Math.max(PROBE_OPERATIONS, 2 * (plan.warmUp ?? 0)));
    return on.sample(withOperations(plan, operations), RUNS);
  };
  const first = caseAt(withRate(from), { ...point, rate: FIRST_RATE });
  const [demand] = demandsOf(first.system, first.workload);
  let rate = demand === undefined ? FIRST_RATE : (0.1 * FIRST_RATE) / demand.utilization;
  let [low, high] = [0, Number.POSITIVE_INFINITY];
  let extrapolated: Capacity | null = null;
  for (let probes = 0; probes < MAX_PROBES && rate < UNLIMITED; probes++) {
    const found = await probe(rate);
    if (!isSustained(found)) {
      if (extrapolated !== null) return extrapolated;
      high = rate;
      rate = low === 0 ? rate / 4 : Math.sqrt(low * high);
    } else {
      low = rate;
      const busy = found.summaries.reduce((sum, run) => sum + busiestIn(run), 0) / RUNS;
      const each = found.summaries.map((run) => run.scalars.throughput / busiestIn(run));
      const isFirst: boolean = extrapolated === null && busy >= BUSY && each.every(Number.isFinite);
      extrapolated = isFirst ? replicationInterval(each, on.context.settings.level) : null;
      if (extrapolated !== null && extrapolated.mean * BEYOND >= high && extrapolated.mean <= high)
        return extrapolated;
      const aimed = extrapolated
        ? extrapolated.mean * BEYOND
        : rate * Math.min(30, Math.max(AIM / busy, 1.1));
      rate = aimed < high ? aimed : Math.sqrt(low * high);
      if (aimed >= high) extrapolated = null;
    }
    if (high / low <= BRACKET) return { mean: Math.sqrt(low * high), low, high };
    if (low === 0 && probes >= 6) break;
  }
  throw new DomainError(
    low === 0
      ? `${where}: the capacity is unknown, because the system has no steady state even at ${quantityText(high, "rate")}`
      : `${where}: the capacity is unknown, because no resource limits the system at ${quantityText(low, "rate")}; give CPU time or bandwidth a cost`,
  );
}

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
