/**
 * Decides whether runs outlast the slow swings of their busiest queue, without looking at their latencies.
 *
 * A run that misses the long busy periods has a low mean and little spread, so a test on the latencies accepts the
 * very runs that are wrong. In heavy traffic, a queue forgets its state after about (ca² + cs²)/(1 − ρ)² requests, and the
 * relative variance of the mean wait is twice that number divided by the number of requests.
 *
 * Source: W. Whitt, Planning Queueing Simulations, Management Science 35(11), 1989.
 */

import { distributionFrom } from "../../core/distributions.ts";
import { ceiling } from "../../core/math/ceiling.ts";
import { changes } from "../../core/spec/features.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import type { Warning } from "../../core/warning.ts";
import { percent } from "../../core/words.ts";
import { intervalOf } from "../estimation/estimates.ts";
import { type Delay, delaysOf, operationsToSee, powerOf } from "../estimation/rare-tails.ts";
import { countRequests } from "../estimation/requests.ts";
import { relativeWidth, UNSEEN_SHIFT } from "../estimation/short-runs.ts";
import { LATENCY_NAMES } from "../metrics/metrics.ts";
import { MIN_RUNS, MIN_STEADY_OPERATIONS } from "../planning/options.ts";
import { queuesOf } from "../planning/run-lengths.ts";
import { demandsOf } from "./demand.ts";
import { isOverloaded, isSaturated, type MeasuredResource, measuredResources } from "./resources.ts";
import { hasMeans, isDisturbed, type Runs, type Steadiness } from "./state.ts";

/** Number of relaxation times that runs with batches must span together. The mean wait then has a standard error of 7%. */
const RELAXATIONS = 400;
/** Number that each independent run must span. With half as many, only 91% of the intervals of an M/M/1 queue's p99 cover. */
const RELAXATIONS_PER_RUN = RELAXATIONS / MIN_RUNS;
/** Standard error of the latency, as a fraction of the requested precision, below which the queue does not matter. */
export const NEGLIGIBLE_ERROR = 0.2;
/** Longest run that a warning about rare requests advises, in operations. */
const MOST_ADVISED = 1e7;

/**
 * Returns the squared coefficient of variation of the work per request, and the longest mean delay in seconds.
 *
 * @param rate requests per second at one queue
 * @param demand seconds for which a request occupies the busiest resource
 */
export function variabilityOf(
  { system, workload }: Runs,
  resource: MeasuredResource | undefined,
  rate: number,
  demand: number,
): [scv: number, delay: number] {
  let [scv, delay] = [0, longestRtt(system.network, "nodes")];
  for (const { law, chance, arriving } of delaysOf(system, workload, rate)) {
    const { mean, variance } = distributionFrom(law);
    const spread = chance * (variance + (1 - chance) * mean ** 2);
    if (arriving > 0 && spread > 0) scv = Math.max(scv, spread / Math.max(demand, chance * mean) ** 2);
    delay = Math.max(delay, chance * mean);
  }
  // Work that a protocol draws by itself is assumed to vary like an exponential time.
  const isDrawn = resource?.isSoftware && system.settings.serviceTime === undefined;
  return [isDrawn ? Math.max(scv, 1) : scv, delay];
}

const isPowerLaw = ({ law }: Delay): boolean => powerOf(distributionFrom(law)) !== null;

/** Whether independent runs are long enough to be judged, and will not be replaced by longer ones. */
const isFinalSample = (runs: Runs): boolean => !runs.canLengthen && runs.operations >= MIN_STEADY_OPERATIONS;

/** Returns the relative shift of the mean latency that goes unnoticed: within its interval, or in a study of medians. */
function hiddenShift({ summaries, measures, level }: Runs): number {
  if (measures.length > 0 && measures.every(({ statistic }) => statistic === "p50")) return 1;
  const interval = intervalOf(summaries, { measure: "clientLatency", statistic: "mean" }, level);
  return UNSEEN_SHIFT * relativeWidth(interval);
}

/** Returns the lowest of the mean latency and the requested statistics of latency, such as a median that faults leave alone. */
function lowestLatency({ summaries, measures, level }: Runs): number {
  const asked = measures.filter(({ measure }) => LATENCY_NAMES.some((name) => name === measure));
  const all = [{ measure: "clientLatency", statistic: "mean" }, ...asked];
  return Math.min(...all.map((one) => intervalOf(summaries, one, level)?.mean ?? 0));
}

/** The busiest queue of an open loop, in its steady state. Times are in seconds. */
interface BusiestQueue {
  readonly busy: number;
  /** The squared coefficient of variation of the work. */
  readonly scv: number;
  /** Number of its requests after which it forgets its state. Zero if nothing varies. */
  readonly relaxation: number;
  readonly wait: number;
  /** The longest other delay. */
  readonly delay: number;
  /** The latency in which an error of the wait would show. Faults raise it. */
  readonly latency: number;
  /** The random delays behind which its requests wait. */
  readonly queueing: readonly Delay[];
}

/** Returns the busiest queue, or null in a closed loop, or if the queue is idle or bounded. */
export function busiestQueue(runs: Runs): BusiestQueue | null {
  const { wholes, summaries, system, workload, precision } = runs;
  const { arrivals } = workload;
  if (arrivals.process === "closed") return null;
  const rate = arrivals.rate / queuesOf(system);
  // If latencies are steady beside an overloaded resource, such as a slow follower, clients do not wait for it.
  const busiest = measuredResources(runs).find((one) => !one.batches && !isOverloaded(one, runs.level));
  const declared = demandsOf(system, workload).find(({ isBounded, isEstimate }) => !isBounded && !isEstimate);
  // A lucky run also measures a low utilization, so the declared demand decides unless the run clearly exceeds it.
  // In a short run, the busiest of many queues is often never idle, so the whole pool stands in for it.
  const pooled = busiest && isSaturated(busiest) ? busiest.pool?.utilization : undefined;
  const { low = 0, mean = 0 } = pooled ? { low: pooled, mean: pooled } : (busiest?.utilization ?? {});
  const least = declared?.utilization ?? 0;
  const busy = low > least ? mean : least;
  const { requests, answers } = countRequests(wholes ?? summaries);
  // A queue that sheds load is bounded, so it forgets its state sooner.
  if (busy === 0 || answers < (1 - precision / 10) * requests) return null;
  const [scv, delay] = variabilityOf(runs, busiest, rate, busy / rate);
  const variability = scv + Number(arrivals.process !== "deterministic");
  const wait = (variability * busy ** 2) / (2 * rate * (1 - busy));
  return {
    busy,
    scv,
    relaxation: variability && variability / (1 - busy) ** 2,
    wait,
    delay,
    latency: Math.max(delay + wait, isDisturbed(runs) ? lowestLatency(runs) : 0),
    queueing: [...delaysOf(system, workload, rate)].filter(({ arriving }) => arriving > 0),
  };
}

/**
 * Warns if the runs are too short for an open loop's busiest queue. More independent runs are no remedy, because one that
 * meets a long busy period makes the point unsettled, so that only the points without such a run get an estimate. No such
 * test rejects runs with faults, so these count together.
 */
export function fewRelaxations(runs: Runs): Warning[] {
  const { wholes, summaries, workload, precision } = runs;
  const queue = wholes || isFinalSample(runs) ? busiestQueue(runs) : null;
  if (queue === null) return [];
  const { busy, scv, relaxation, wait, delay, latency, queueing } = queue;
  // A schedule has no steady state, but its runs can still miss the tail of a power law.
  if (!wholes && changes(workload) && !queueing.some(isPowerLaw)) return [];
  const measured = wholes ?? summaries;
  const { requests } = countRequests(measured);
  const error = (Math.sqrt((2 * relaxation) / requests) * wait) / latency;
  // The mean wait grows with the second moment of the work, which very rare requests dominate if its tail is heavy.
  const queued = Number.isFinite(wait) ? queueing : [];
  const matters = relaxation > 0 && !(error < NEGLIGIBLE_ERROR * precision);
  const spans = wholes || isDisturbed(runs) ? RELAXATIONS : RELAXATIONS_PER_RUN * measured.length;
  const forSwings = matters ? relaxation * spans : 0;
  const enoughFor = (shift: number): number => {
    const forTails = queued.map((one) => {
      // A backlog drains only with the spare capacity. For lighter tails, asking for ten events makes up for that.
      const value = (delay + wait) * (isPowerLaw(one) ? 1 - busy : 1);
      return operationsToSee({ ...one, isExact: false }, { value, precision: shift, level: runs.level });
    });
    return Math.round(Math.max(forSwings, ...forTails));
  };
  // With a power law, more requests shrink the interval as fast as the bias, so even a small bias stays outside it.
  const isLasting = runs.measures.some(({ statistic }) => statistic === "mean") && queued.some(isPowerLaw);
  const tolerated = isLasting ? NEGLIGIBLE_ERROR * precision : precision;
  if (requests >= enoughFor(wholes ? precision : Math.max(tolerated, hiddenShift(runs)))) return [];
  const needed = ceiling(enoughFor(tolerated) / measured.length, 2);
  const isForTails = requests >= forSwings;
  const otherwise = wholes ? "leave out runs" : "lower the rate";
  const advice = !Number.isFinite(scv)
    ? "the work has an infinite variance, so the mean wait may be infinite"
    : isForTails && needed > MOST_ADVISED
      ? "a percentile is more reliable than the mean"
      : Number.isFinite(needed)
        ? `measure about ${needed} operations`
        : otherwise;
  const missed = isForTails ? "the rare slow requests" : "the longest busy periods";
  const finding = `runs of this length may miss ${missed}, so latencies may be too low`;
  const message = `with a utilization of ${percent(busy)}, ${finding}; ${advice}`;
  return [{ kind: "short-run", code: "few-busy-periods", message, finding }];
}

/** Applies that check to runs of an automatic length that end before they have seen enough of the rare requests. */
export function withMissedTails<Found extends Steadiness & { readonly warnings: readonly Warning[] }>(
  found: Found,
  runs: Runs,
): Found {
  if (!hasMeans(found.state) || found.warnings.some(({ code }) => code === "few-busy-periods")) return found;
  return { ...found, warnings: [...found.warnings, ...fewRelaxations({ ...runs, canLengthen: false })] };
}
