/** Collects what the rules know about a point. Protocols and processes give it in the same form. */
import { average } from "../../core/math/sum.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { Warning } from "../../core/warning.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { Demand } from "../../simulation/capacity.ts";
import { mainTimeOf } from "../../simulation/profile.ts";
import { countRequests, lostShare, type RequestCounts } from "../estimation/requests.ts";
import { momentsAmong } from "../metrics/metrics.ts";
import { MANY_PERIODS } from "../planning/cycles.ts";
import { type ObservedCycle, observedCycle } from "../planning/observed-cycle.ts";
import { demandsOf, provenOverload } from "./demand.ts";
import { lostWorkOf, NOTABLE_LOSS } from "./lost-work.ts";
import { type Regime, regimeOf } from "./regime.ts";
import { absorbsLoad, BUSY, type MeasuredResource, measuredResources, rootCause } from "./resources.ts";
import {
  latencyOf,
  type Observed,
  observedIn,
  partsIn,
  type Reported,
  reportedIn,
  type Series,
} from "./series.ts";
import type { Runs } from "./state.ts";
import { type Trend, trendOf } from "./trend.ts";

/** The requests of one whole run. Times are in seconds. */
interface Flow {
  /** The start and the length of the measured part, and its latest end in any run. */
  readonly from: number;
  readonly seconds: number;
  readonly end: number;
  /** The time of a request. Without clients, it is the main time that the processes record. */
  readonly latency: Series;
  /** The mean time by which requests exceed the fastest one. */
  readonly excess: number;
  /** Number of measured requests that were served, and the rate at which requests arrive. */
  readonly served: number;
  readonly rate: number;
  /** The most requests that can be in flight, which is infinite in an open loop. */
  readonly users: number;
  readonly isOpen: boolean;
}

export interface Evidence extends Runs, Flow {
  readonly regime: Regime;
  /** The message of the limit that stopped a run. */
  readonly limit: string | null;
  /** The latency, and the main time of a simulation that has both. */
  readonly times: readonly Series[];
  /** The fraction of the requests that decide those times, as when few visit the bottleneck. */
  readonly visits: number;
  readonly losses: Trend;
  readonly observed: readonly Observed[];
  readonly reported: readonly Reported[];
  readonly counts: RequestCounts;
  readonly lostWork: readonly Warning[];
  readonly slow: ObservedCycle | undefined;
  /** The resources, busiest first, and the first one that is overloaded. */
  readonly resources: readonly MeasuredResource[];
  readonly overloaded: MeasuredResource | undefined;
  /** The resource that causes that overload, or else the busiest one. */
  readonly cause: MeasuredResource | undefined;
  readonly isFull: boolean;
  /** Whether longer runs have sustained a higher rate. They had neither faults nor timeouts. */
  readonly isBelowCapacity: boolean;
  readonly demands: readonly Demand[];
  readonly proven: Demand | null;
  /** Whether a busy queue has a limit, and whether the system has dropped work. Either bounds a backlog. */
  readonly isCapped: boolean;
  readonly sheds: boolean;
  /** Whether a longer warm-up would swallow no fault that matters. A recovery time is that of the first fault. */
  readonly mayWarmUpLonger: boolean;
}

function flowOf({ summaries, wholes = summaries, workload, duration }: Runs, latency: Series): Flow {
  const loads = wholes.flatMap(({ load }) => load ?? []);
  const batches = summaries.length / wholes.length;
  const seconds = batches * Number(duration) || average(loads.map(({ from, to }) => to - from));
  const served = hasClients(workload)
    ? average(wholes.map(({ ok }) => ok))
    : average(latency.samples.map(({ count }) => count));
  const { rate: offered = 0, clients = 0 } = (hasClients(workload) ? workload.arrivals : {}) as Record<
    string,
    number
  >;
  const rate = offered > 0 && clients === 0 ? offered : served / (seconds || Number.NaN);
  // The lasting processes of a loop are its users if they account for all that waits. Each may wait for many jobs.
  const lasting = Math.max(clients, ...loads.map(({ users = 0 }) => users));
  const backlogs = loads.flatMap(({ resources }) => resources.flatMap(({ backlog }) => backlog));
  const inFlight = rate * latency.mean;
  const areWaiting = 2 * inFlight > lasting && lasting > 2;
  const isOpen = hasClients(workload)
    ? offered > 0
    : inFlight > 2 * lasting || (!areWaiting && backlogs.some((jobs) => jobs > lasting));
  return {
    latency,
    seconds,
    served,
    rate,
    isOpen,
    users: isOpen ? Number.POSITIVE_INFINITY : lasting,
    from: average(loads.map(({ from }) => from)),
    end: Math.max(0, ...loads.map(({ to }) => to)),
    excess: average(latency.samples.map(({ mean, min }) => mean - Number(min))),
  };
}

export function evidenceOf(runs: Runs, limit: string | null = null): Evidence {
  const { summaries, wholes = summaries, system, workload, measures, level } = runs;
  const reported = reportedIn(runs);
  const main = reported.filter(({ name }) => name === mainTimeOf(protocolNamed(system.protocol)));
  const waits = reported.filter(({ isAutomatic, kind }) => isAutomatic && kind === "sample");
  const ofClients = latencyOf(runs);
  const [latency] = hasClients(workload)
    ? [ofClients]
    : [...main.filter(({ isElapsed }) => isElapsed), ...waits, ofClients];
  const flow = flowOf(runs, latency);
  const times = [latency, ...main];
  const slow = observedCycle(
    wholes.map((run) => run.slowWait),
    flow.seconds / MANY_PERIODS,
    flow.rate,
  );
  const regime = regimeOf({ ...runs, limit, end: flow.end, hasSlowWait: Number(slow?.period) < flow.end });
  const { load, timeout, retry } = workload;
  const isBelowCapacity =
    Number(load?.fraction) < 1 &&
    load?.doubt === undefined &&
    (retry ?? timeout) === null &&
    regime === "constant";
  const resources = measuredResources(runs, flow).map((one) =>
    isBelowCapacity && absorbsLoad(one, Number(load?.fraction)) ? { ...one, batches: true } : one,
  );
  const overloaded = resources.find(({ isOverloaded }) => isOverloaded);
  const counts = countRequests(summaries);
  const demands = demandsOf(system, workload);
  const meanOf = (name: string): number => average(summaries.map(({ own }) => own[name] || 0));
  const lostWork = lostWorkOf(system, meanOf);
  const rejections = reported
    .filter(({ isAutomatic, isShare }) => isAutomatic && isShare)
    .map(({ name }) => meanOf(name));
  const setbacks = summaries.flatMap(({ setbacks = {}, ok }) =>
    Object.values(setbacks).map((count) => count / ok),
  );
  const bounded = [...demands, ...resources.map((one) => ({ ...one, utilization: one.utilization.mean }))];
  return {
    ...runs,
    ...flow,
    regime,
    limit,
    times,
    reported,
    counts,
    slow,
    resources,
    overloaded,
    demands,
    lostWork,
    // For exponential times, the decisive ones are twice as long as the mean.
    visits: Math.min(1, ...times.map(({ mean, decisive }) => (2 * mean) / decisive).filter((one) => one > 0)),
    losses: trendOf(
      partsIn(runs, (run) => run.load?.byArrival.lost),
      level,
    ),
    observed: observedIn(runs),
    cause: rootCause(overloaded ?? resources[0], resources),
    isFull: resources.some(({ isFull }) => isFull),
    isBelowCapacity,
    proven: provenOverload(system, workload, regime === "degraded" ? "end" : "whole run"),
    isCapped: bounded.some(({ isBounded, utilization }) => isBounded && utilization >= BUSY),
    sheds: Math.max(lostShare(counts), ...rejections, ...setbacks, lostWork.length) > NOTABLE_LOSS,
    mayWarmUpLonger: regime === "constant" || (regime === "recurring" && momentsAmong(measures).length === 0),
  };
}
