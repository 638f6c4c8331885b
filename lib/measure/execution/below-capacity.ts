/**
 * Tells a system that is overloaded from one whose batches are still growing.
 *
 * Both have a full resource and a rising latency in short runs. If requests share work under load, only the capacity
 * can tell them apart. A stated rate below it then gets the runs and the diagnosis of the same `load`.
 */

import { DomainError, LimitError } from "../../core/errors.ts";
import { average } from "../../core/math/sum.ts";
import { boundsOf } from "../capacity/saturation.ts";
import { provenOverload } from "../diagnosis/demand.ts";
import { probe } from "../diagnosis/probe.ts";
import { FULL } from "../diagnosis/resources.ts";
import type { RunSummary } from "../estimation/task.ts";
import { isPermanent } from "../planning/fault-cycles.ts";
import { hasFixedDemand } from "../planning/fixed-demand.ts";
import type { PointPlan } from "../planning/plan.ts";
import { plannedLengths } from "../planning/run-lengths.ts";
import { hasCapacity, loadAt, saturationOn } from "./capacities.ts";
import type { PointOutcome, RunContext } from "./point-run.ts";

/** Requests share work if each takes less than this fraction of a lone request's time at the busiest resource. */
const SHARED = 0.75;
const LONE_REQUESTS = 200;
const LONE_USER = {
  process: "closed",
  clients: 1,
  think: { distribution: "deterministic", value: 0 },
} as const;

/** Whether a point seems to be overloaded, or too close to that to settle. */
export const seemsOverloaded = ({
  state,
  bottleneck,
}: Pick<PointOutcome["diagnosis"], "state" | "bottleneck">): boolean =>
  state === "unstable" || (state === "unsettled" && Number(bottleneck?.utilization?.mean) >= FULL);

/** Whether the description of a point leaves open how its constant rate compares with the capacity. */
export function isUndecided({
  system,
  workload,
  belowCapacity,
}: Pick<PointPlan, "system" | "workload" | "belowCapacity">): boolean {
  const { arrivals, load, timeout, retry } = workload;
  return (
    (load ?? belowCapacity) === undefined &&
    ["poisson", "deterministic"].includes(arrivals.process) &&
    // Faults and timeouts can overload a system below its capacity.
    (retry ?? timeout) === null &&
    (system.faults ?? []).every(isPermanent) &&
    hasCapacity(system, workload) &&
    !hasFixedDemand(system, workload) &&
    provenOverload(system, workload) === null
  );
}

/**
 * Whether loaded runs took less work per request than lone requests do. It is true if no resource shows that work.
 *
 * @param alone the seconds of a lone request at the busiest resource, or NaN if they are unknown
 */
export function mayShareWork(runs: readonly RunSummary[], alone: number): boolean {
  const loaded = average(runs.map(({ load, scalars }) => Number(load?.busiest) / scalars.throughput));
  return !(alone > 0 && loaded >= SHARED * alone);
}

/** Plans a point anew if it only seems to be overloaded. Otherwise, returns `planned`. */
async function replanned(planned: PointPlan, outcome: PointOutcome, context: RunContext): Promise<PointPlan> {
  const { system, workload } = planned;
  const { settings } = context;
  if (!seemsOverloaded(outcome.diagnosis) || !isUndecided(planned)) return planned;
  const served: number[] = [];
  const lone = probe(planned, { arrivals: LONE_USER }, LONE_REQUESTS, 0, served);
  const alone = Number(lone?.load?.busiest) / Number(lone?.throughput);
  if (served.length === 0 || !mayShareWork(outcome.summaries, alone)) return planned;
  const found = await saturationOn(context, system, workload).catch((error: unknown) => {
    if (error instanceof DomainError || error instanceof LimitError) return null;
    throw error;
  });
  const { rate } = workload.arrivals as { readonly rate: number };
  if (found === null || found.doubt !== undefined || rate >= boundsOf(found).low) return planned;
  const load = loadAt(found, rate / found.capacity);
  const lengths = plannedLengths(
    { ...planned, workload: { ...workload, load } },
    settings,
    settings.quantiles,
    rate,
  );
  return {
    ...planned,
    ...lengths,
    operations: Math.max(planned.operations, lengths.operations),
    belowCapacity: load,
  };
}

/** Returns the new plans of a group if any of its points proves to be below its capacity, or else null. */
export async function plansBelowCapacity(
  planned: readonly PointPlan[],
  outcomes: readonly PointOutcome[],
  context: RunContext,
): Promise<PointPlan[] | null> {
  const plans = await Promise.all(planned.map((plan, i) => replanned(plan, outcomes[i], context)));
  return plans.some((plan, i) => plan !== planned[i]) ? plans : null;
}
