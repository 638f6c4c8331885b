/**
 * Decides from the measured work per request what longer runs would show. If each request costs the same work at any
 * load, the demand is the utilization times the rate, divided by the throughput. The noise of the arrivals cancels in
 * that ratio, so the first runs give it far more precisely than they give the growth of a backlog.
 */

import { percent } from "../../core/words.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import type { RunSummary } from "../estimation/task.ts";
import type { ScalarName } from "../metrics/metrics.ts";
import { hasFixedDemand } from "../planning/fixed-demand.ts";
import type { Evidence } from "./evidence.ts";
import type { MeasuredResource } from "./resources.ts";
import { MIN_EFFECTIVE_SIZE } from "./rules/settling.ts";
import type { Steadiness } from "./state.ts";

/** Demand from which an overload is certain, although the work includes the requests in flight at the end of a run. */
const OVERLOADED = 1.01;
/** Effective sample size at which runs cannot settle. It lies below the minimum, because its estimate is noisy. */
const HOPELESS_SIZE = 0.8 * MIN_EFFECTIVE_SIZE;
/** The utilizations that cover the same time as the throughput: at the leader, and at the busiest node. */
const OVER_WHOLE_RUN: Readonly<Record<string, readonly [leader: ScalarName, busiest: ScalarName]>> = {
  CPU: ["cpuUtilisation", "cpuUtilisationMax"],
  "outgoing link": ["egressUtilisation", "egressUtilisationMax"],
};

/**
 * Returns a resource's utilization in each run. Unless the leader is always the busiest node, it covers only the second
 * half of the run, because the highest utilization among similar nodes would overstate their demand.
 */
function utilizationsOf({ name, role }: MeasuredResource, summaries: readonly RunSummary[]): number[] {
  const [leader, busiest] = OVER_WHOLE_RUN[name] ?? [];
  if (leader && summaries.every(({ scalars }) => scalars[leader] === scalars[busiest]))
    return summaries.map(({ scalars }) => scalars[leader]);
  return summaries.map(
    ({ load }) => load?.resources.find((one) => one.name === name && one.role === role)?.utilization ?? 0,
  );
}

/**
 * Whether even the longest runs would have too small an effective sample size. With constant work, a queue forgets its
 * state after 1/(1 − ρ)² requests (see `relaxation.ts`). That matters only if its wait is a large part of the latency.
 */
function staysCorrelated(
  { precision, longest = Number.NaN, rate, latency }: Evidence,
  demand: number,
): boolean {
  const spare = Math.max(0, 1 - demand);
  const effectiveSize = (longest * spare ** 2) / 2;
  const wait = demand ** 2 / (2 * rate * spare);
  return effectiveSize < HOPELESS_SIZE && wait / Math.sqrt(HOPELESS_SIZE) > precision * latency.mean;
}

/** Returns the state in which longer runs would end, for a point that has not settled. Returns null if they may settle it. */
export function stateByDemand(e: Evidence): Steadiness | null {
  const { system, workload, summaries, level, rate } = e;
  const busiest = e.resources.find(({ batches }) => !batches);
  // While a system is filling, its throughput lags behind its work.
  const isFilled =
    rate * e.latency.mean <= e.warmUp / 2 && summaries.every(({ scalars }) => scalars.throughput > 0);
  if (!e.canLengthen || !busiest?.isFull || !isFilled) return null;
  if (workload.arrivals.process !== "poisson" || !hasFixedDemand(system, workload)) return null;
  const { mean, low, high } = replicationInterval(
    utilizationsOf(busiest, summaries).map((busy, i) => (busy * rate) / summaries[i].scalars.throughput),
    level,
  );
  const cause = `demand on the ${busiest.resource} is ${percent(mean)} of its capacity`;
  if (low >= OVERLOADED) return { state: "unstable", reason: `${cause}, so the backlog grows without bound` };
  if (high >= OVERLOADED || !staysCorrelated(e, low)) return null;
  const reason = `${cause}, which is too close for runs of an automatic length to settle; lower the rate, or set operations`;
  return { state: "unsettled", reason, isFinal: true };
}
