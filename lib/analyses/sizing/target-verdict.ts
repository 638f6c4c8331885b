/**
 * Decides whether a candidate's runs meet the targets, and estimates how likely that verdict is to be wrong.
 *
 * Each target is tested by comparing a mean with a limit. For example, "p99 is at most 100 ms" is tested as
 * "at most 1% of requests take longer than 100 ms." A few thousand requests are enough to decide that, unless
 * the p99 is close to the limit.
 */
import { studentCdf } from "../../core/math/special.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { levelFor } from "../../measure/estimation/added-runs.ts";
import { cautiousInterval } from "../../measure/estimation/brief-runs.ts";
import type { ControlVariates } from "../../measure/estimation/control-variates.ts";
import { intervalOf, isResult } from "../../measure/estimation/estimates.ts";
import { countRequests, requestsIn, unservedShare } from "../../measure/estimation/requests.ts";
import type { LatencySample, RunSummary } from "../../measure/estimation/task.ts";
import { isLatency, type LatencyName, metricInfo, quantileOfLabel } from "../../measure/metrics/metrics.ts";
import { endpointOfMeasure } from "../../simulation/deployment.ts";
import { BucketCounts } from "../../statistics/bucket-counts.ts";
import { controlledValues } from "../../statistics/control-variate.ts";
import { countedInterval, shareOfRuns } from "../../statistics/counted.ts";
import { criticalValue } from "../../statistics/critical-value.ts";
import type { Interval } from "../../statistics/interval.ts";
import { Moments } from "../../statistics/moments.ts";
import type { Requirement } from "./requirements.ts";

/** The verdict on one target. */
export interface TargetVerdict {
  readonly requirement: Requirement;
  readonly isMet: boolean;
  /** Estimated probability that `isMet` is wrong. */
  readonly doubt: number;
  /** The metric with its 95% confidence interval. Undefined if there are too few values. */
  readonly estimate: Interval | undefined;
  /**
   * For a latency percentile target, the fraction of requests that were late or lost. This decides the
   * verdict.
   */
  readonly late?: Interval;
}

/** The runs of one candidate, all of the same length. */
export interface Evidence {
  readonly summaries: readonly RunSummary[];
  readonly system: SystemSpec;
  /** Number of requests to measure in each run. */
  readonly operations: number;
  /** True if the runs were measured by time, so that `operations` is only their expected number. */
  readonly isTimed?: boolean;
  /** Control variates that reduce the sampling noise in mean latencies. */
  readonly control: ControlVariates | null;
  /**
   * Returns each run's fraction of service times above `limit`, minus the expected fraction. This is a
   * control variate for percentile targets.
   */
  readonly lateServices: (limit: number) => readonly number[] | null;
}

/**
 * Maximum number of times that a candidate system is checked against the targets while its runs accumulate.
 * Each check uses about twice as many runs as the previous check. The allowed error probability is split
 * evenly among the checks (Bonferroni correction).
 */
export const MAX_INTERIM_CHECKS = 8;
/** Name of the implicit target that limits lost requests when the user's targets do not. */
export const LOST = "lostShare";

const LEVEL = 0.95;
/**
 * Default limit on the fraction of lost requests if there is a target on the mean latency. The next constant
 * is the default limit otherwise.
 */
export const MAX_LOSS_WITH_MEAN_LATENCY = 0.005;
const MAX_LOSS_OTHERWISE = 0.01;
/** Minimum number of runs for estimating a control variate's coefficient. */
const MIN_RUNS_FOR_CONTROL = 8;

const hasUpperLimit = (
  requirements: readonly Requirement[],
  isAbout: (measure: string) => unknown,
): boolean => requirements.some(({ reference, isUpper }) => isUpper && isAbout(reference.measure));

/** Returns whether a target sets a limit on rejections. If so, latency targets exclude rejected requests. */
export const allowsRejections = (requirements: readonly Requirement[]): boolean =>
  hasUpperLimit(requirements, (measure) => metricInfo(measure, [])?.isRejection);

/**
 * Returns a verdict for each target. If no target limits lost requests, adds a verdict on lost requests.
 * Needs at least 2 runs.
 */
export function checkTargets(evidence: Evidence, requirements: readonly Requirement[]): TargetVerdict[] {
  const stated = requirements.map((requirement) => {
    const { measure, statistic } = requirement.reference;
    const p = quantileOfLabel(statistic);
    if (p !== undefined && isResult(evidence.summaries, measure)) return checkRuns(evidence, requirement, p);
    return (isLatency(measure) || endpointOfMeasure(measure) !== undefined) && p !== undefined
      ? checkPercentile(evidence, requirement, p, allowsRejections(requirements))
      : checkInterval(requirement, estimateOf(evidence, requirement));
  });
  return [...stated, ...checkLosses(evidence, requirements)];
}

function estimateOf({ summaries, control }: Evidence, { reference }: Requirement): Interval | undefined {
  if (!isLatency(reference.measure)) return intervalOf(summaries, reference, LEVEL);
  if (summaries.some(({ ok }) => ok === 0)) return undefined;
  if (reference.statistic !== "mean") return intervalOf(summaries, reference, LEVEL);
  return control?.intervalOf(summaries, reference, LEVEL) ?? cautiousInterval(summaries, reference, LEVEL);
}

export function checkInterval(requirement: Requirement, estimate: Interval | undefined): TargetVerdict {
  if (estimate === undefined) return { requirement, estimate, isMet: false, doubt: 0.5 };
  return { requirement, estimate, ...compare(estimate, requirement.limit, requirement.isUpper) };
}

export function compare(
  { mean, low, high, n, level }: Interval,
  limit: number,
  isUpper: boolean,
): Pick<TargetVerdict, "isMet" | "doubt"> {
  // Intervals for rare events are asymmetric, so take the standard error from the side that faces the limit.
  const error = (limit > mean ? high - mean : mean - low) / criticalValue(level, n - 1);
  const doubt = error === 0 ? 0 : studentCdf(-Math.abs(mean - limit) / error, n - 1);
  return { isMet: isUpper ? mean <= limit : mean >= limit, doubt };
}

/** Checks a percentile of a value per run, by the fraction of runs above the limit. */
function checkRuns(evidence: Evidence, requirement: Requirement, p: number): TargetVerdict {
  const { reference, limit, isUpper } = requirement;
  const values = evidence.summaries.map(({ own }) => own[reference.measure]);
  const above = shareOfRuns(
    values.map((value) => (isUpper ? !(value <= limit) : value >= limit)),
    LEVEL,
  ) as Interval;
  const estimate = estimateOf(evidence, requirement);
  return {
    requirement,
    estimate: Number.isFinite(estimate?.high) ? estimate : undefined,
    ...compare(above, 1 - p, isUpper),
  };
}

function checkPercentile(
  evidence: Evidence,
  requirement: Requirement,
  p: number,
  skipsRejected: boolean,
): TargetVerdict {
  const { summaries, operations, isTimed, lateServices } = evidence;
  const { reference, limit, isUpper } = requirement;
  const isEndpoint = !isLatency(reference.measure);
  const samples = summaries.map(({ observed }) => observed?.[reference.measure]);
  const fractions = summaries.map((run, i) => {
    const { latencies, ok, failed, cut } = run;
    // A run that was cut short may not have sent all its requests. Those are late, too.
    const planned = Math.max(requestsIn(run), cut || !isTimed ? operations : 0);
    if (isEndpoint) return lateOfEndpoint(samples[i], planned - ok - (skipsRejected ? failed : 0), limit);
    const { histogram } = latencies[reference.measure as LatencyName];
    const inTime = ok === 0 ? 0 : (1 - BucketCounts.fromJSON(histogram).fractionAbove(limit)) * ok;
    return 1 - inTime / Math.max(1, planned - (skipsRejected ? failed : 0));
  });
  const controlled = applyControlVariate(fractions, lateServices(limit));
  const { mean, variance, count } = Moments.of(controlled);
  const requests = isEndpoint ? Moments.of(samples.map((one) => one?.moments.count ?? 0)).mean : operations;
  // Without a control variate, apply a lower bound to the variance. The bound is the binomial variance of the
  // fraction of late requests, assuming that requests are independent and that the fraction is exactly at the
  // target's limit.
  const least = controlled === fractions || variance === 0 ? (p * (1 - p)) / Math.max(1, requests) : 0;
  const halfWidth =
    criticalValue(levelFor(summaries, LEVEL), count - 1) * Math.sqrt(Math.max(variance, least) / count);
  const late = { mean, low: mean - halfWidth, high: mean + halfWidth, halfWidth, level: LEVEL, n: count };
  return { requirement, estimate: estimateOf(evidence, requirement), late, ...compare(late, 1 - p, isUpper) };
}

/**
 * Returns the fraction of an endpoint's requests that were late. Runs do not record the endpoint of a lost
 * request, so all of them count against it.
 */
function lateOfEndpoint(sample: LatencySample | undefined, lost: number, limit: number): number {
  if (sample === undefined) return lost > 0 ? 1 : 0;
  const { count } = sample.moments;
  return 1 - ((1 - BucketCounts.fromJSON(sample.histogram).fractionAbove(limit)) * count) / (count + lost);
}

function applyControlVariate(
  fractions: readonly number[],
  noise: readonly number[] | null,
): readonly number[] {
  if (noise === null || fractions.length < MIN_RUNS_FOR_CONTROL || Moments.of(noise).variance === 0)
    return fractions;
  return controlledValues(
    fractions,
    fractions.map((fraction, i) => ({ values: [fraction], controls: [[noise[i]]] })),
  );
}

/**
 * Checks an implicit limit on lost requests, so that a candidate cannot pass by dropping its slow requests.
 * Latency percentile targets and minimum throughput targets already penalize losses, so they need no such
 * check.
 */
function checkLosses({ summaries, system }: Evidence, requirements: readonly Requirement[]): TargetVerdict[] {
  const latencies = requirements.filter(({ reference, isUpper }) => isUpper && isLatency(reference.measure));
  const hasGoodput = requirements.some(
    ({ reference, isUpper }) => !isUpper && reference.measure === "throughput",
  );
  if (hasGoodput || latencies.some(({ reference }) => reference.statistic !== "mean")) return [];
  const counts = countRequests(summaries);
  // Aborts and similar rejections are normal replies. If there is a target on the mean latency, count them as
  // failed requests, because leaving them out would make the mean look better than it is.
  const isFailure = latencies.length > 0 || unservedShare({ ...counts, unanswered: 0 }, system) > 0;
  const countsRejected = isFailure && !allowsRejections(requirements);
  const countsTimeouts = !hasUpperLimit(requirements, (measure) => measure === "unansweredShare");
  const runs = summaries.map((run) => ({
    events: (countsRejected ? run.failed : 0) + (countsTimeouts ? requestsIn(run) - run.ok - run.failed : 0),
    among: requestsIn(run),
  }));
  if (runs.every(({ events }) => events === 0)) return [];
  const limit = latencies.length > 0 ? MAX_LOSS_WITH_MEAN_LATENCY : MAX_LOSS_OTHERWISE;
  const requirement = {
    reference: { measure: LOST, statistic: "mean" },
    dimension: "one",
    isUpper: true,
    limit,
  } as const;
  return [checkInterval(requirement, countedInterval(runs, { isShare: true }, LEVEL))];
}
