/**
 * Diagnoses a point's runs: tests for steady state, finds the bottleneck, and collects warnings.
 *
 * The diagnosis uses only the runs and the description of the system, never an analytical model.
 */

import { hasClients } from "../../core/spec/no-clients.ts";
import type { Warning } from "../../core/warning.ts";
import { percent } from "../../core/words.ts";
import { findProtocol } from "../../protocols/index.ts";
import type { Demand } from "../../simulation/capacity.ts";
import { profileOf } from "../../simulation/profile.ts";
import type { Interval } from "../../statistics/interval.ts";
import { utilizationWarnings } from "../capacity/utilization-law.ts";
import { hardwareWarnings } from "../costs/run-cost.ts";
import {
  countRequests,
  isIncomplete,
  lossWarning,
  requestsIn,
  unservedShare,
} from "../estimation/requests.ts";
import type { RunSummary } from "../estimation/task.ts";
import type { Trials } from "../estimation/transport-trials.ts";
import { MIN_STEADY_OPERATIONS } from "../planning/options.ts";
import { areCorrelated, CORRELATED_BATCHES, growthOverBatches, unsettledBatches } from "./batches.ts";
import { STATE_WARNINGS } from "./caveats.ts";
import { coversCycles, differsByPhases, hasDrained, periodsOf } from "./cycles.ts";
import { demandsOf, overloadText, provenOverload } from "./demand.ts";
import { deploymentWarnings, isolatedMetrics } from "./deployment.ts";
import { unseenHolds } from "./holds.ts";
import { staysFaulty } from "./lasting-faults.ts";
import * as latency from "./latency.ts";
import { stateByDemand } from "./measured-demand.ts";
import * as metrics from "./metrics.ts";
import { unfilledPool } from "./pools.ts";
import { driftingQuantity, unboundedQuantities } from "./processes.ts";
import { productCostWarnings } from "./product-costs.ts";
import { fewRelaxations } from "./relaxation.ts";
import {
  backlogText,
  busiestOf,
  causeText,
  grows,
  isBoundedByClients,
  isOverloaded,
  isSaturated,
  type MeasuredResource,
  mayLimit,
  measuredResources,
  neverRests,
  rootCause,
  undecidedResource,
  unsampledResources,
} from "./resources.ts";
import { setupWarnings, singleKey } from "./setup.ts";
import { endsOf, silenceOf } from "./silence.ts";
import { missesEvents, shortWarmUp } from "./start-up.ts";
import { starvationWarning, unmeasuredUsers } from "./starvation.ts";
import {
  hasConstantLoad,
  hasLongRun,
  hasMeans,
  isStationary,
  mayWarmUpLonger,
  type Runs,
  type Steadiness,
  unsettled,
  unstable,
} from "./state.ts";
import { transportTrials, transportWarnings } from "./transport.ts";
import { tooShortUnderFaults } from "./under-faults.ts";

/** The resource that is closest to its capacity. */
export interface Bottleneck {
  /** Name of the resource, such as "CPU of node 0 (dispatcher)". */
  readonly resource: string;
  /** Fraction of time that the resource was busy, or null if nothing was simulated. */
  readonly utilization: Interval | null;
  /** A lower bound on demand divided by capacity. Null unless the description of the system proves an overload. */
  readonly demand: number | null;
}

export interface Diagnosis extends Steadiness {
  /** Null if there are no clients or no resource was ever busy. */
  readonly bottleneck: Bottleneck | null;
  /** True if the runs show no spare capacity at some resource. */
  readonly isAtCapacity: boolean;
  /** Number of measurements still in progress when the runs ended, by metric. */
  readonly unfinished: Readonly<Record<string, number>>;
  readonly warnings: readonly Warning[];
  /** The trials that may add warnings. `withTrials` runs them once the point is finished. */
  readonly trials?: readonly Trials[];
  /** The metrics that have a steady mean although the point is unstable. */
  readonly isolated?: readonly string[];
  /** The quantities of processes that have no mean. Absent for a protocol. */
  readonly unbounded?: readonly string[];
  /** True if the runs end before events that would change the latency, such as a starved user's reply. */
  readonly missesEvents?: true;
  /** True if clients starve although nearly all requests succeed, so that no metric shows it. */
  readonly hidesStarvation?: true;
}

const STEADY: Steadiness = { state: "steady", reason: null };
/** The diagnosis of a point before its first run. */
export const UNDIAGNOSED: Diagnosis = {
  ...STEADY,
  bottleneck: null,
  isAtCapacity: false,
  unfinished: {},
  warnings: [],
};
const TOO_SHORT = { kind: "short-run", code: "too-short" } as const;
/** Fraction of lost requests above which a warning is given. */
const NOTABLE_LOSS = 0.001;
/**
 * Utilization from which a resource with a bounded queue counts as nearly saturated. Its queue may then take
 * a long time to fill.
 */
const NEARLY_FULL = 0.9;
/** Utilization from which no run of a practical length reaches a steady state. */
const ALWAYS_BUSY = 0.99;

/**
 * Diagnoses the runs of one point. Requires at least 2 runs, unless a run hit a limit or the overload is
 * proven.
 * @param limit error message of the limit that stopped a run, if any
 */
export function diagnose(runs: Runs, limit: string | null = null): Diagnosis {
  const resources = measuredResources(runs);
  const overloaded = resources.filter((resource) => isOverloaded(resource, runs.level));
  const busiest = overloaded[0] ?? resources[0];
  const proven = provenOverload(runs.system, runs.workload, staysFaulty(runs) ? "end" : "whole run");
  const steadiness = stateOf(runs, resources, busiest, proven && overloadText(proven), limit);
  const cause = busiest && rootCause(busiest, resources);
  const isMeasured =
    hasMeans(steadiness.state) && hasClients(runs.workload) && runs.operations >= MIN_STEADY_OPERATIONS;
  const trials = limit === null ? transportTrials(runs, steadiness.state === "unstable") : [];
  const unbounded = unboundedQuantities(runs, steadiness.state);
  return {
    ...steadiness,
    ...(trials.length > 0 && { trials }),
    bottleneck: bottleneckOf(runs, resources, cause, proven, steadiness),
    ...(steadiness.state === "unstable" ? { isolated: isolatedMetrics(runs, resources) } : {}),
    ...(((isMeasured && missesEvents(runs)) || hidesStarvation(runs)) && { missesEvents: true as const }),
    ...(hidesStarvation(runs) && { hidesStarvation: true as const }),
    ...(unbounded.length > 0 && { unbounded }),
    isAtCapacity: resources.some(neverRests),
    unfinished: metrics.unfinishedOf(runs),
    warnings: [
      ...runWarnings(runs, steadiness, overloaded),
      ...(hasMeans(steadiness.state) && areCorrelated(runs) ? [CORRELATED_BATCHES] : []),
      ...(hasMeans(steadiness.state) ? missedEpisodes(runs) : []),
      ...utilizationWarnings(runs.workload, resources.find(({ batches }) => !batches)?.utilization),
      ...(steadiness.state === "limit" || steadiness.state === "unstable" ? singleKey(runs) : []),
      ...setupWarnings(runs),
      ...hardwareWarnings(runs.system),
      ...(limit === null ? transportWarnings(runs) : []),
      ...productCostWarnings(runs),
      ...deploymentWarnings(runs, cause, steadiness.state),
    ],
  };
}

/** Warns if the runs may miss long busy periods. A heavy tail is the more specific cause, so it comes first. */
const missedEpisodes = (runs: Runs): Warning[] => [...unseenHolds(runs), ...fewRelaxations(runs)].slice(0, 1);

/** @param cause the sampled resource that is busiest, or that causes an overload */
function bottleneckOf(
  runs: Runs,
  resources: readonly MeasuredResource[],
  cause: MeasuredResource | undefined,
  proven: Demand | null,
  { state }: Steadiness,
): Bottleneck | null {
  if (proven !== null) {
    // The overloaded service need not be the busiest one, because its callers can saturate first.
    const isElsewhere = proven.role !== undefined && proven.role !== cause?.role;
    const sampled = isElsewhere
      ? resources.find(({ role, utilization }) => role === proven.role && utilization.mean > 0)
      : cause;
    const found = proven.isUnsampled
      ? unsampledResources(runs).find(({ resource }) => resource === proven.resource)
      : sampled;
    return { resource: proven.resource, utilization: found?.utilization ?? null, demand: proven.utilization };
  }
  const busiest = busiestOf(runs, cause);
  // If the system is overloaded while all known resources are mostly idle, the bottleneck is none of them.
  if (busiest === undefined || (state === "unstable" && !mayLimit(busiest))) return null;
  return { resource: busiest.resource, utilization: busiest.utilization, demand: null };
}

function stateOf(
  runs: Runs,
  resources: readonly MeasuredResource[],
  busiest: MeasuredResource | undefined,
  proven: string | null,
  limit: string | null,
): Steadiness {
  const isOneOff = runs.operations < MIN_STEADY_OPERATIONS;
  if (proven !== null && (!isOneOff || runs.summaries.length < 2 || limit !== null)) return unstable(proven);
  if (limit !== null) return { state: "limit", reason: limit };
  if (!hasClients(runs.workload))
    return !profileOf(findProtocol(runs.system.protocol)).hasArrivals &&
      busiest &&
      isOverloaded(busiest, runs.level)
      ? unstable(backlogText(busiest))
      : STEADY;
  const silence = silenceOf(runs.summaries, runs);
  if (silence !== null) return silence;
  const load =
    isOneOff || isBatch(runs) ? null : atCapacity(loadState(runs, resources, busiest), runs, busiest);
  const starved = starvationWarning(runs);
  // Longer runs would not serve a starved client.
  if (starved !== null && (load === null || load.state === "unsettled"))
    return { state: "partly answered", reason: starved.message };
  if (load?.state !== "unsettled") return load ?? partlyAnswered(runs) ?? STEADY;
  return (
    stateByDemand(runs, resources) ?? (runs.wholes ? { ...load, reason: tooShortForBatches(runs) } : load)
  );
}

/** The tests speak of runs where they mean batches, so one reason replaces all of theirs. */
const tooShortForBatches = ({ wholes = [] }: Runs): string =>
  `a run of ${requestsIn(wholes[0])} requests is too short for batches that are steady and independent; measure more operations after a longer warm-up`;

/** Adds to an unsettled state that an open loop keeps a resource busy all the time, so that longer runs may not help. */
function atCapacity(
  found: Steadiness | null,
  { workload }: Runs,
  busiest?: MeasuredResource,
): Steadiness | null {
  const isFull = busiest !== undefined && !busiest.batches && busiest.utilization.mean >= ALWAYS_BUSY;
  if (found?.state !== "unsettled" || !isFull || workload.arrivals.process === "closed") return found;
  const advice = `or lower the rate, because the ${busiest.resource} is at its capacity`;
  return { ...found, reason: `${found.reason}, ${advice}` };
}

/** Whether clients starve although nearly all requests succeed, as when the starved users send no more. */
function hidesStarvation({ summaries, system }: Runs): boolean {
  const { starved, ...counts } = countRequests(summaries);
  return starved !== undefined && !isIncomplete(unservedShare(counts, system), { statistic: "mean" });
}

/**
 * Tests whether the system sustains its load, and returns null if it does. If faults or the load change
 * during the run, drift is expected, so only sustained growth counts.
 */
function loadState(
  runs: Runs,
  resources: readonly MeasuredResource[],
  busiest: MeasuredResource | undefined,
): Steadiness | null {
  const cause = busiest && rootCause(busiest, resources);
  const overload = (symptom: string | null): Steadiness | null =>
    symptom === null ? null : unstable(`${symptom}${causeText(busiestOf(runs, cause))}`);
  const across = overload(growthOverBatches(runs));
  if (across !== null) return across;
  const silent = runs.summaries.findIndex(({ halves }) => halves === null);
  if (silent >= 0)
    return overload(latency.starvation(runs)) ?? collapse(runs) ?? noAnswers(runs, silent, cause);
  const isFull = resources.some(isSaturated);
  const isBacklogged = busiest !== undefined && isOverloaded(busiest, runs.level);
  const infinite = hasLongRun(runs) ? latency.infiniteWait(runs) : null;
  if (infinite !== null) return unstable(infinite);
  if (!isStationary(runs)) {
    const periods = periodsOf(runs);
    const growth =
      latency.starvation(runs) ??
      (isFull ? latency.manyTimeouts(runs) : null) ??
      (hasDrained(runs)
        ? null
        : periods >= 2
          ? latency.growingOverPeriods(runs, periods)
          : latency.growingThroughFaults(runs));
    if (periods < 2 && (growth !== null || (runs.canLengthen && !hasDrained(runs))))
      return unsettled(
        "a backlog remains after the schedule's first period, which cannot show whether it keeps growing",
      );
    const short =
      growth === null && runs.canLengthen && mayWarmUpLonger(runs) ? tooShortUnderFaults(runs) : null;
    if (short !== null) return short;
    if (growth !== null || !staysFaulty(runs)) return overload(growth);
    // These faults are permanent, so the degraded system must sustain the load.
    return isBacklogged ? overload(latency.risingLatency(runs)) : nearCapacity(runs, resources);
  }
  const losses = latency.lossDrift(runs);
  // Timeouts cap latency, so overload appears as timeouts at a saturated resource or as a rising timeout
  // rate.
  const isSwamped = isBacklogged || losses > 0 || (isFull && !isCapped(runs));
  const growth = (isSwamped ? latency.manyTimeouts(runs) : null) ?? latency.growingLatency(runs);
  if (growth !== null && runs.canLengthen && (isCapped(runs) || (!isFull && latency.oscillates(runs))))
    return unsettled(growth);
  if (growth !== null && !isSwamped && !isFull && latency.mayLevelOff(runs))
    return unsettled(`${growth}, which may level off in longer runs`);
  const backlog = isBacklogged && busiest.isSoftware ? backlogText(busiest, cause) : null;
  return (
    overload(growth ?? latency.starvation(runs)) ??
    metricState(runs, resources, overload) ??
    (backlog === null ? null : unstable(backlog)) ??
    latency.cutShort(runs) ??
    unsettledBatches(runs) ??
    (coversCycles(runs) ? null : latency.latencyDrift(runs)) ??
    (losses === 0
      ? null
      : unsettled(`the fraction of lost requests drifts by ${percent(losses)}`, losses < 0)) ??
    latency.fewIndependent(differsByPhases(runs) ? { ...runs, canLengthen: false } : runs) ??
    metrics.unsettledMetric(runs) ??
    nearCapacity(runs, resources) ??
    latency.suspectedGrowth(runs) ??
    (runs.canLengthen ? tooShort(runs, resources) : null)
  );
}

/**
 * Determines the state of a study point at which a metric keeps growing. The growth counts as overload if a
 * resource is saturated or the runs cannot be lengthened. Otherwise, the point is marked `unsettled` and
 * needs longer runs.
 */
function metricState(
  runs: Runs,
  resources: readonly MeasuredResource[],
  overload: (symptom: string) => Steadiness | null,
): Steadiness | null {
  const growth = metrics.growingMetric(
    runs,
    resources.some((one) => one.isSoftware && neverRests(one)),
  );
  if (growth === null) return null;
  return resources.some(isSaturated) || !runs.canLengthen ? overload(growth) : unsettled(growth);
}

const losesWork = (runs: Runs): boolean => metrics.lostWorkWarnings(runs).length > 0;

/**
 * Marks a point as unsettled if a resource is so close to capacity that the runs cannot show whether it keeps
 * up. Two cases are skipped. Clear overloads are reported elsewhere, and systems that drop requests have
 * bounded backlogs.
 */
function nearCapacity(runs: Runs, resources: readonly MeasuredResource[]): Steadiness | null {
  const { requests, answers } = countRequests(runs.summaries);
  if (requests - answers > NOTABLE_LOSS * requests || losesWork(runs)) return null;
  const found = undecidedResource(
    runs,
    resources.filter((one) => !isOverloaded(one, runs.level)),
  );
  if (found === undefined) return null;
  const busy = percent(found.utilization.mean);
  return unsettled(
    `the ${found.resource} is ${busy} busy, and the runs are too short to show whether it keeps up`,
  );
}

/**
 * Returns whether a busy resource has a bounded queue. If so, the backlog stops growing once that queue is
 * full.
 */
const isCapped = ({ system, workload }: Runs): boolean =>
  demandsOf(system, workload).some(({ isBounded, utilization }) => isBounded && utilization >= NEARLY_FULL);

/**
 * Checks for signs that the runs are too short. The caller then lengthens the runs, or warns if the user has
 * fixed their length.
 */
function tooShort(runs: Runs, resources: readonly MeasuredResource[]): Steadiness | null {
  const { requests, answers } = countRequests(runs.summaries);
  // With random arrivals, a worker that is never idle has a growing backlog unless requests are dropped.
  const mustIdle =
    ["poisson", "on-off"].includes(runs.workload.arrivals.process) &&
    answers === requests &&
    !losesWork(runs);
  const filling = resources.find(
    (one) =>
      !isOverloaded(one, runs.level) &&
      ((isSaturated(one) && grows(one.backlogs, runs.level, 0) && !isBoundedByClients(runs, one)) ||
        (mustIdle && one.isSoftware && neverRests(one))),
  );
  const cause =
    latency.stillFilling(runs) ??
    unfilledPool(runs) ??
    latency.hiddenFilling(runs) ??
    unmeasuredUsers(runs) ??
    metrics.outlastingMetric(runs) ??
    driftingQuantity(runs) ??
    (filling === undefined
      ? null
      : `the ${filling.resource} is saturated, and its backlog may still be growing`);
  return cause === null ? null : unsettled(cause);
}

/** Checks for runs that stopped serving requests at a saturated resource, while other runs kept serving them. */
function collapse(runs: Runs): Steadiness | null {
  const silent = runs.summaries.filter(({ halves }) => halves === null);
  const [{ length: some }, { length: all }] = [silent, runs.summaries];
  const isSwamped = ({ load }: RunSummary): boolean => (load?.resources[0]?.utilization ?? 0) >= NEARLY_FULL;
  if (some === all || !silent.every(isSwamped)) return null;
  const [busiest] = measuredResources({ ...runs, summaries: silent });
  return unstable(
    `${some} of ${all} runs collapsed, with fewer than 2 successful requests each${causeText(busiest)}`,
  );
}

function noAnswers(runs: Runs, silent: number, busiest: MeasuredResource | undefined): Steadiness {
  const ends = endsOf(runs.summaries[silent], runs.workload);
  const cause = busiest !== undefined && isSaturated(busiest) ? causeText(busiest) : "";
  const reason = `fewer than 2 requests succeeded in run ${silent}${ends && ` (${ends})`}${cause}`;
  return { state: "no answers", reason };
}

/**
 * Returns true if most requests of a replayed trace are served after the trace's last arrival. Such a trace
 * is a finite batch of work, so its backlog does not count as overload.
 */
function isBatch({ summaries, workload: { arrivals } }: Runs): boolean {
  if (arrivals.process !== "replay") return false;
  const { instants } = arrivals;
  return summaries.every(
    ({ cut, ok, unknown, failed, scalars }) =>
      !cut &&
      unknown === 0 &&
      ok > 0 &&
      ok + failed <= instants.length &&
      ok / scalars.throughput > 2 * instants[instants.length - 1],
  );
}

function partlyAnswered(runs: Runs): Steadiness | null {
  const counts = countRequests(runs.summaries);
  return isIncomplete(unservedShare(counts, runs.system), { statistic: "mean" })
    ? { state: "partly answered", reason: lossWarning(counts).message }
    : null;
}

/** Warns if the runs still reflect the state in which the system started. */
function startUpWarnings(runs: Runs): Warning[] {
  if (!hasConstantLoad(runs)) return [];
  const early = shortWarmUp(runs);
  const short = isStationary(runs) ? tooShort(runs, measuredResources(runs)) : tooShortUnderFaults(runs);
  const cause = early?.message ?? short?.reason;
  const advice = mayWarmUpLonger(runs) ? "" : ", and schedule the faults after that";
  return cause ? [{ ...(early ?? TOO_SHORT), message: cause + advice }] : [];
}

function runWarnings(
  runs: Runs,
  { state, reason }: Steadiness,
  overloaded: readonly MeasuredResource[],
): Warning[] {
  const warnings: Warning[] = [];
  const warn = (fields: Omit<Warning, "message"> | undefined, message: string | null | undefined): void => {
    if (fields !== undefined && message) warnings.push({ ...fields, message });
  };
  warn(STATE_WARNINGS[state], reason);
  if (runs.summaries.length < 2) return warnings;
  if (state !== "unstable" && hasClients(runs.workload) && !isBatch(runs)) {
    // Clients may not wait for this resource, as with a slow follower, so their latency can still be steady.
    for (const resource of overloaded.slice(0, 1))
      warn({ kind: "overload", code: "backlog" }, backlogText(resource));
    if (!isStationary(runs)) warn({ kind: "overload", code: "growing-metric" }, metrics.growingMetric(runs));
  }
  const starved = starvationWarning(runs);
  if (starved !== null) warnings.push(starved);
  else if (hasMeans(state) && runs.operations >= MIN_STEADY_OPERATIONS)
    warnings.push(...startUpWarnings(runs));
  const counts = countRequests(runs.summaries);
  // Requests from the warm-up are left to the warning about starvation.
  const lost = runs.summaries.reduce((sum, run) => sum + requestsIn(run) - run.ok, 0);
  if (state !== "no answers" && lost > NOTABLE_LOSS * counts.requests)
    warnings.push(lossWarning(counts, profileOf(findProtocol(runs.system.protocol)).main !== undefined));
  return [
    ...warnings,
    ...metrics.lostWorkWarnings(runs),
    ...metrics.unfinishedWarnings(runs, state !== "unstable"),
  ];
}
