/**
 * Allows for many parallel queues, such as the replicas of a service. Each starts empty and sees only a few of a run's
 * requests. While they fill, latency grows as it does in an overload, and its mean is too low but has little spread.
 */

import { ceiling } from "../../core/math/ceiling.ts";
import { average, sum } from "../../core/math/sum.ts";
import { changes } from "../../core/spec/features.ts";
import { percent } from "../../core/words.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { STAY_KEY } from "../../protocols/process-protocol.ts";
import { profileOf } from "../../simulation/profile.ts";
import { MIN_POOL } from "../../simulation/timed/load-watch.ts";
import { intervalOf } from "../estimation/estimates.ts";
import { UNSEEN_SHIFT } from "../estimation/short-runs.ts";
import { queuesOf } from "../planning/run-lengths.ts";
import { loneLatency } from "./probe.ts";
import { busiestQueue, NEGLIGIBLE_ERROR, variabilityOf } from "./relaxation.ts";
import { isOverloaded, mayLimit, measuredResources } from "./resources.ts";
import { isStationary, type Runs } from "./state.ts";

/** One queue of a pool in its steady state. Times are in seconds. */
interface Queue {
  /** The size of its pool. */
  readonly peers: number;
  /** The mean wait with random routing, by the Pollaczek-Khinchine formula. */
  readonly wait: number;
  /** The standard deviation of a request's work. */
  readonly deviation: number;
  /** Number of requests to the whole system over which the queue forgets its state, per second of its mean wait. */
  readonly memory: number;
}

/** Returns a queue for each pool of an open loop, unless some resource is clearly overloaded. */
function queuesIn(runs: Runs): Queue[] {
  const { arrivals } = runs.workload;
  const resources = measuredResources(runs);
  if (arrivals.process === "closed" || resources.some((one) => isOverloaded(one, runs.level))) return [];
  const messages = average(runs.summaries.map(({ scalars }) => scalars.messagesPerOperation));
  return resources.flatMap((resource) => {
    const { size = 0, utilization = 1 } = resource.pool ?? {};
    // With as many messages as resources, as in a broadcast, each resource may see every request.
    if (resource.batches || size <= messages || utilization >= 1) return [];
    const rate = arrivals.rate / size;
    const demand = utilization / rate;
    const [scv] = variabilityOf(runs, resource, rate, demand);
    return {
      peers: size,
      wait: ((1 + scv) * utilization * demand) / (2 * (1 - utilization)),
      deviation: Math.sqrt(scv) * demand,
      memory: (2 * arrivals.rate) / (1 - utilization),
    };
  });
}

/**
 * Returns the queues that a user's code keeps in its own variables. They explain a wait for which no resource is
 * busy enough, and are assumed to behave like M/M/1 queues whose service time is that of a lone arrival.
 */
function hiddenQueues(runs: Runs, latency: number): Queue[] {
  const {
    system,
    workload: { arrivals },
  } = runs;
  // With fewer requests in flight, no pool qualifies below, so a protocol needs no probe.
  if (arrivals.process === "closed" || arrivals.rate * latency < 2 * MIN_POOL) return [];
  if (measuredResources(runs).some(mayLimit)) return [];
  const { hasUserHandlers } = profileOf(protocolNamed(system.protocol));
  const alone = hasUserHandlers ? loneLatency(runs) : Number(system.settings[STAY_KEY] ?? 0);
  const memory = (2 * arrivals.rate * latency) / alone;
  return [{ peers: arrivals.rate * alone, wait: latency - alone, deviation: 0, memory }].filter(
    ({ peers, wait }) => peers >= MIN_POOL && wait > alone,
  );
}

/** Returns the size of the largest pool, or 1 if the waits in all pools cannot explain this growth of latency, in seconds. */
export function fillingQueues(runs: Runs, growth: number): number {
  const queues = queuesIn(runs);
  return growth < sum(queues.map(({ wait }) => wait)) ? Math.max(1, ...queues.map(({ peers }) => peers)) : 1;
}

/**
 * Returns the amount by which an empty start lowers a mean wait. The other arguments share a unit: seconds or requests.
 *
 * A busy queue with the mean wait W forgets its empty start over the time T = 2W/(1 − ρ). The waits that it lacks add up to
 * W·T/2, the bias of reflected Brownian motion, and about the fraction e^(−t/T) of them comes after the time t.
 */
export function emptyStartBias(wait: number, relaxation: number, warmUp: number, length: number): number {
  const measured = Math.exp(-warmUp / relaxation) - Math.exp(-(warmUp + length) / relaxation);
  return (wait * relaxation * measured) / (2 * length);
}

/**
 * Returns the mean latency without what faults add to it, in seconds. That is at most the mean of the fastest eighth of
 * the runs, and the mean of M/M/1 queues with the same median.
 */
export function undisturbed(runs: Runs, mean: number): number {
  if (isStationary(runs)) return mean;
  const { summaries, level } = runs;
  const median = intervalOf(summaries, { measure: "clientLatency", statistic: "p50" }, level)?.mean ?? mean;
  const eighths = [0, 1, 2, 3, 4, 5, 6, 7].map((at) =>
    average(summaries.map(({ load }) => load?.byArrival.latency[at] || mean)),
  );
  return Math.min(mean, median / Math.LN2, ...eighths);
}

/** Describes a warm-up after which a pool is still so empty that the mean latency is too low, or returns null. */
export function unfilledPool(runs: Runs): string | null {
  const { summaries, wholes = summaries, warmUp, operations, precision, level } = runs;
  const latency = intervalOf(summaries, { measure: "clientLatency", statistic: "mean" }, level);
  // A schedule or a trace begins with an empty system on purpose.
  if (!latency || changes(runs.workload)) return null;
  const mean = undisturbed(runs, latency.mean);
  const queues = [...queuesIn(runs), ...hiddenQueues(runs, mean)];
  const fastest = average(summaries.map(({ latencies }) => latencies.clientLatency.moments.min ?? 0));
  const requests = (operations * summaries.length) / wholes.length;
  const negligible = NEGLIGIBLE_ERROR * precision;
  const unfilled = queues.filter(({ wait: random, deviation, memory }) => {
    // Routing that looks at the queues keeps them shorter than random routing does.
    const wait = Math.min(random, mean - fastest - deviation);
    const bias = emptyStartBias(wait, wait * memory, warmUp, requests);
    return wait > 0 && bias > Math.max(negligible * latency.mean, UNSEEN_SHIFT * latency.halfWidth);
  });
  if (unfilled.length === 0) return null;
  const slowest = Math.max(...unfilled.map(({ wait, memory }) => wait * memory));
  return `many parallel queues start empty, and ${warmUpText(slowest, negligible)}`;
}

/** Describes a warm-up after which the busiest queue is still so empty that the mean latency is too low, or returns null. */
export function coldQueue(runs: Runs): string | null {
  const queue = busiestQueue(runs);
  if (queue === null) return null;
  const relaxation = queue.relaxation * queuesOf(runs.system);
  const negligible = NEGLIGIBLE_ERROR * runs.precision;
  const bias = emptyStartBias(queue.wait, relaxation, runs.warmUp, runs.operations);
  if (!(bias > negligible * queue.latency)) return null;
  return `a queue with a utilization of ${percent(queue.busy)} starts empty, and ${warmUpText(relaxation, negligible)}`;
}

const warmUpText = (relaxation: number, negligible: number): string =>
  `may need a warm-up of ${ceiling(relaxation * Math.log(1 / (2 * negligible)), 2)} requests to fill`;
