/**
 * Tests whether client latency and losses have reached a steady state.
 *
 * The tests order requests by the time at which they were sent. In order of completion, slow requests come last,
 * which would look like growth.
 */

import { distributionFrom } from "../../core/distributions.ts";
import type { ArrivalSpec } from "../../core/spec/system.ts";
import { formatQuantity } from "../../core/units.ts";
import { percent } from "../../core/words.ts";
import { protocolIndex } from "../../protocols/index.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import { Moments } from "../../statistics/moments.ts";
import { requestsIn } from "../estimation/requests.ts";
import type { RunSummary } from "../estimation/task.ts";
import { LATENCY_NAMES } from "../metrics/metrics.ts";
import { queuesOf } from "../planning/run-lengths.ts";
import { demandsOf } from "./demand.ts";
import { fillingQueues } from "./pools.ts";
import { spanText } from "./span-text.ts";
import { type Runs, type Steadiness, unsettled } from "./state.ts";

/** Timeouts indicate overload only if more than this fraction of the requests time out. */
const FEW_TIMEOUTS = 0.02;
/**
 * At 100% utilization, a queue grows with the square root of time. Over n requests, its latency then grows by
 * about 1/√n seconds per second. A slope above this constant divided by √n indicates overload.
 */
const OVERLOAD_SLOPE = 1.4;
/**
 * Threshold for latency growth that is suspicious but does not prove overload. A point is marked `unsettled`
 * if latency rises in nearly all runs and the mean slope exceeds this constant divided by √n. Here, n is the
 * number of requests per run.
 */
const SUSPECT_SLOPE = 0.5;
/** Smallest fraction of the runs that counts as nearly all. */
const NEARLY_ALL = 0.8;
/**
 * Latency growth is meaningful only after each parallel queue has received this many requests. All queues
 * start empty, so latency always grows at first.
 */
const MIN_REQUESTS_PER_QUEUE = 200;
/**
 * Minimum effective sample size of a run. The effective sample size is the number of independent samples that
 * would give the same precision as the run's correlated latencies. A queue's mean latency is dominated by a
 * few long busy periods. With only a dozen such periods, the variance between runs is often underestimated.
 */
export const MIN_EFFECTIVE_SIZE = 10;
/**
 * Stricter minimum for a run's effective (independent) sample size. It applies while the runs can still be
 * lengthened.
 */
const TARGET_EFFECTIVE_SIZE = 100;
/** That minimum if there are many runs. More of them then cost less than discarding them for longer ones. */
const EFFECTIVE_SIZE_OF_MANY = 25;
/**
 * Largest tolerated drift of the latency during a run, as a fraction of the requested precision. This strict
 * limit applies only to systems with parallel queues, and only while the runs can still be lengthened.
 */
const NEGLIGIBLE_DRIFT = 0.1;
/**
 * Threshold for deciding whether latency rises evenly, as it does under sustained overload. Each increase
 * from one batch mean to the next must be at least this fraction of the average increase.
 */
const MIN_STEP_FRACTION = 1 / 3;
/** Smallest change in the fraction of lost requests that counts as drift. */
const LOSS_DRIFT = 0.005;

/** Fraction of an overload's growth below which latency may level off. That of filling queues is about a half. */
const SLOWER_GROWTH = 0.7;
/** Fraction of the warm-up's requests from which those that wait at one time may not have filled their queues. */
const MANY_WAITING = 0.05;

const intervalOverRuns = ({ summaries, level }: Runs, of: (run: RunSummary) => number): Interval =>
  replicationInterval(summaries.map(of), level);

/** Returns the mean of the runs' mean latencies, in seconds. */
export const meanLatency = ({ summaries }: Runs): number =>
  meanOf(summaries.map(({ latencies }) => latencies.clientLatency.moments.mean));

const meanOf = (values: readonly number[]): number => Moments.of(values).mean;

/**
 * Returns the mean latency of each eighth of a run, in arrival order. Uses completion order if the run was cut short or
 * an eighth has no successful request. Returns null if neither order was recorded.
 */
export function eighthsOf({ load, cut, eighths }: RunSummary): readonly number[] | null {
  return load && !cut && load.byArrival.lost.every((lost) => lost < 1)
    ? load.byArrival.latency
    : (eighths ?? null);
}

/** Returns the mean latency of a run's second half minus that of its first half, in seconds. */
function growthOf(run: RunSummary): number {
  const eighths = eighthsOf(run);
  if (eighths !== null) return meanOf(eighths.slice(4)) - meanOf(eighths.slice(0, 4));
  return run.halves === null ? 0 : run.halves[1] - run.halves[0];
}

/**
 * Returns the arrival rate in requests per second. If the load includes closed-loop clients, the rate equals
 * the throughput.
 */
const rateOf = (arrivals: Exclude<ArrivalSpec, { process: "closed" }>, { scalars }: RunSummary): number =>
  arrivals.process === "mixed" && arrivals.clients > 0 ? scalars.throughput : arrivals.rate;

/** Describes latency that grows faster than a stable queue can explain, or returns null. */
export function growingLatency(runs: Runs): string | null {
  const { arrivals } = runs.workload;
  if (arrivals.process === "closed") return null;
  // The midpoints of the two halves are `run.ok / 2` requests apart.
  const slope = intervalOverRuns(runs, (run) => (growthOf(run) * rateOf(arrivals, run)) / (run.ok / 2));
  const queues = Math.max(queuesOf(runs.system), fillingQueues(runs, meanOf(runs.summaries.map(growthOf))));
  const perQueue = Math.max(...runs.summaries.map(({ ok }) => ok)) / queues;
  if ((queues > 1 && perQueue < MIN_REQUESTS_PER_QUEUE) || slope.low <= OVERLOAD_SLOPE / Math.sqrt(perQueue))
    return null;
  return `latency grows by ${formatQuantity(slope.mean, "time")} per second (${spanText(slope.low, slope.high, "time")})`;
}

/** Returns the mean time by which requests exceed the fastest one, or 0 if the runs measure all of a system's queues. */
function hiddenWait({ system, summaries }: Runs): number {
  if (protocolIndex.has(system.protocol)) return 0;
  const samples = summaries.map(({ latencies }) => latencies.clientLatency.moments);
  return meanOf(samples.map(({ mean, min }) => mean - (min ?? mean)));
}

/**
 * Whether latency grows as it does while parallel queues fill, which a user's code may keep in variables of its own.
 * In an overload, the wait is proportional to the time since the start of the run.
 */
export function mayLevelOff(runs: Runs): boolean {
  const { summaries, operations, warmUp } = runs;
  // A run that a few very slow requests outlast is ordered by completion, in which the slow ones come last.
  const isOutlasted =
    summaries.some(({ cut }) => cut) &&
    summaries.every((run) => run.ok > (1 - FEW_TIMEOUTS) * requestsIn(run));
  if (isOutlasted && hiddenWait(runs) > 0) return true;
  const inOverload = (hiddenWait(runs) * operations) / (operations + 2 * warmUp);
  return meanOf(summaries.map(growthOf)) < SLOWER_GROWTH * inOverload;
}

/** Describes a slight rise of latency while many requests wait in such queues, or returns null. */
export function hiddenFilling(runs: Runs): string | null {
  const { arrivals } = runs.workload;
  if (arrivals.process === "closed" || !(arrivals.rate * hiddenWait(runs) > MANY_WAITING * runs.warmUp))
    return null;
  return intervalOverRuns(runs, growthOf).low / 2 > NEGLIGIBLE_DRIFT * runs.precision * meanLatency(runs)
    ? "latency still rises during a run, as it does while many parallel queues fill"
    : null;
}

/**
 * Whether latency falls clearly at some point of the runs. A periodic latency, as with a block interval, can then
 * look like growth, because all runs start in the same phase.
 */
export function oscillates(runs: Runs): boolean {
  if (!runs.summaries.every(eighthsOf)) return false;
  const stepAt = (at: number): Interval =>
    intervalOverRuns(runs, (run) => {
      const means = eighthsOf(run) as readonly number[];
      return means[at] / means[at - 1] - 1;
    });
  return [1, 2, 3, 4, 5, 6, 7].some((at) => stepAt(at).high < -runs.precision);
}

/**
 * Checks whether latency rises in nearly all runs, and rises as fast as it would at 100% utilization. The
 * rise need not be statistically significant, because failing to prove an overload does not rule one out.
 */
export function suspectedGrowth(runs: Runs): Steadiness | null {
  const {
    summaries,
    workload: { arrivals },
  } = runs;
  if (arrivals.process === "closed") return null;
  const slopes = summaries.map((run) => (growthOf(run) * rateOf(arrivals, run)) / (run.ok / 2));
  const rising = slopes.filter((slope) => slope > 0).length;
  if (rising < NEARLY_ALL * slopes.length || meanOf(slopes) <= SUSPECT_SLOPE / Math.sqrt(runs.operations))
    return null;
  return unsettled(
    `latency rises in ${rising} of ${slopes.length} runs, which are too short to show whether it levels off`,
  );
}

/** Describes latency that rises from the third quarter of the runs to the fourth, or returns null. */
export function risingLatency(runs: Runs): string | null {
  const rise = intervalOverRuns(runs, (run) => {
    const means = eighthsOf(run);
    return means === null ? 0 : meanOf(means.slice(6)) - meanOf(means.slice(4, 6));
  });
  return rise.low > 0 ? "latency keeps growing after a fault that does not end" : null;
}

/**
 * Describes latency growth that transient faults cannot explain, or returns null. Latency must rise evenly
 * through the second half. In contrast, the backlog from a single fault drains, and a recurring fault affects
 * all batches equally.
 */
export function growingThroughFaults(runs: Runs): string | null {
  const { arrivals } = runs.workload;
  if (arrivals.process === "closed" || !runs.summaries.every(eighthsOf)) return null;
  const steps = [5, 6, 7].map((at) =>
    intervalOverRuns(runs, (run) => {
      const means = eighthsOf(run) as readonly number[];
      return ((means[at] - means[at - 1]) * rateOf(arrivals, run)) / (run.ok / 8);
    }),
  );
  const slope = meanOf(steps.map(({ mean }) => mean));
  const least = OVERLOAD_SLOPE / Math.sqrt(Math.max(...runs.summaries.map(({ ok }) => ok / 2)));
  if (slope <= least || steps.some(({ low, mean }) => low <= 0 || mean < MIN_STEP_FRACTION * slope))
    return null;
  return `latency grows by ${formatQuantity(slope, "time")} per second${runs.system.faults?.length ? ", both during and between faults" : ""}`;
}

/**
 * Describes latency that grows from one period of a schedule to the next, or returns null. Unless each half of a run
 * has whole periods, the halves also differ by a part of the swing within a period.
 */
export function growingOverPeriods(runs: Runs, periods: number): string | null {
  const exceedsSwing = (run: RunSummary): boolean => {
    const eighths = eighthsOf(run) ?? [0];
    return growthOf(run) > (Math.max(...eighths) - Math.min(...eighths)) / periods;
  };
  return periods % 2 === 0 || runs.summaries.every(exceedsSwing) ? growingLatency(runs) : null;
}

/** Describes runs that hit their time limit after serving less than half of the load, or returns null. */
export function starvation(runs: Runs): string | null {
  const { arrivals } = runs.workload;
  if (arrivals.process === "closed" || !runs.summaries.every(({ cut }) => cut)) return null;
  const served = intervalOverRuns(runs, ({ scalars }) => scalars.throughput);
  if (served.high >= arrivals.rate / 2) return null;
  const [rate, offered] = [served.mean, arrivals.rate].map((value) => Number(value.toPrecision(4)));
  return `only ${rate}/s of the offered ${offered}/s are served`;
}

/** Describes the timeouts if their fraction is significantly above `FEW_TIMEOUTS`, or returns null. */
export function manyTimeouts(runs: Runs): string | null {
  const { mean, low, high } = intervalOverRuns(runs, (run) => run.unknown / Math.max(1, requestsIn(run)));
  if (low <= FEW_TIMEOUTS) return null;
  return `${percent(mean)} of the requests timed out (confidence interval ${percent(low)} to ${percent(Math.min(1, high))})`;
}

/**
 * Returns the change in the fraction of lost requests from the first half to the second, or 0 if it may be
 * noise.
 */
export function lossDrift(runs: Runs): number {
  const { mean, low, high } = intervalOverRuns(runs, ({ load }) =>
    load ? meanOf(load.byArrival.lost.slice(4)) - meanOf(load.byArrival.lost.slice(0, 4)) : 0,
  );
  const lost = intervalOverRuns(runs, (run) => 1 - run.ok / Math.max(1, requestsIn(run))).mean;
  const band = Math.max(LOSS_DRIFT, 2 * runs.precision * lost);
  return low > band || high < -band ? mean : 0;
}

/**
 * Describes a single server or core whose time per job has infinite variance, or returns null. The mean wait is
 * then infinite at any load (Kiefer and Wolfowitz 1956), unless clients time out or retry.
 */
export function infiniteWait({ system, workload, measures }: Runs): string | null {
  const [{ cpu }, { arrivals, timeout, retry }] = [system, workload];
  if (arrivals.process === "closed" || timeout !== null || retry !== undefined) return null;
  // Percentiles stay finite, so a study that asks only for those keeps its estimates.
  const asksMean = measures.some(
    ({ measure, statistic }) => statistic === "mean" && LATENCY_NAMES.some((name) => name === measure),
  );
  for (const { resource, isBounded, blocksFor } of asksMean ? demandsOf(system, workload) : [])
    if (!isBounded && blocksFor?.variance === Number.POSITIVE_INFINITY)
      return `the mean wait is infinite: the service time of the ${resource}, ${blocksFor.describe("time")}, has an infinite variance; measure a percentile instead`;
  for (const step of cpu.cores > 1 ? [] : (["receive", "send"] as const)) {
    const time = distributionFrom(cpu[step]);
    if (time.variance === Number.POSITIVE_INFINITY)
      return `the mean wait is infinite: the CPU time to ${step} a message, ${time.describe("time")}, has an infinite variance`;
  }
  return null;
}

/** Checks for runs that hit their time limit before all measured requests had ended. */
export function cutShort({ summaries, system: { faults = [], cpu }, workload }: Runs): Steadiness | null {
  // If even the earliest requests never completed, they were lost to a fault, and longer runs would not help.
  const isLostToFault = ({ load }: RunSummary): boolean =>
    faults.length > 0 && (load?.byArrival.lost[0] ?? 0) > 0;
  const cut = summaries.filter((run) => run.cut && !isLostToFault(run)).length;
  if (cut === 0) return null;
  const remedy =
    cpu.stalls && !workload.retry
      ? "if stalls cause failovers, set retry; otherwise, measure more operations"
      : "measure more operations";
  return {
    state: "unsettled",
    reason:
      summaries.find(({ hung }) => hung)?.hung ??
      `in ${cut} of ${summaries.length} runs, some requests were still in flight long after the last one had arrived; ${remedy}`,
  };
}

/**
 * Checks whether latency drifts between the first and second halves of the runs by enough to move the mean by
 * more than the requested precision. Systems with parallel queues get a stricter test. While their queues are
 * still filling, the mean has a narrow confidence interval but is too low.
 */
export function latencyDrift(runs: Runs): Steadiness | null {
  const mean = meanLatency(runs);
  const half = intervalOverRuns(runs, (run) => growthOf(run) / 2);
  const isStrict = runs.canLengthen && queuesOf(runs.system) > 1;
  const band = runs.precision * mean * (isStrict ? NEGLIGIBLE_DRIFT : 1);
  if (half.low <= band && half.high >= -band) return null;
  const cause = `latency drifts during the run: the mean of the second half differs from the overall mean by ${percent(half.mean / mean)}`;
  return unsettled(cause, half.mean < 0);
}

/**
 * Checks for runs that are short compared with the queue's relaxation time, so that starting empty biases
 * their means. The effective sample size is the variance of one request's latency divided by the variance of
 * a run's mean.
 */
export function fewIndependent({ summaries, precision, canLengthen, areMany }: Runs): Steadiness | null {
  const samples = summaries.map(({ latencies }) => latencies.clientLatency.moments);
  const means = Moments.of(samples.map(({ mean }) => mean));
  const effective = (meanOf(samples.map(({ m2, count }) => m2 / count)) + means.variance) / means.variance;
  if (means.standardDeviation <= precision * means.mean) return null;
  const target = areMany ? EFFECTIVE_SIZE_OF_MANY : TARGET_EFFECTIVE_SIZE;
  if (effective >= (canLengthen ? target : MIN_EFFECTIVE_SIZE)) return null;
  const size = Number(effective.toPrecision(2));
  return unsettled(`latencies are so correlated that a run has an effective sample size of only ${size}`);
}

/**
 * Describes a warm-up that ends before the first requests complete, or returns null. In that case,
 * measurement starts while the system is still filling.
 */
export function stillFilling(runs: Runs, latency: number = meanLatency(runs)): string | null {
  const { arrivals } = runs.workload;
  if (arrivals.process === "closed") return null;
  const inFlight = arrivals.rate * latency;
  if (!(inFlight > runs.warmUp && inFlight > runs.operations / 10)) return null;
  return `about ${Math.round(inFlight)} requests are in flight at a time, more than the warm-up of ${runs.warmUp}`;
}
