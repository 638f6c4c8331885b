/**
 * Decides from the times for which processes hold a resource whether runs are long enough for its queue. Their code draws
 * these times, so unlike in `rare-tails.ts`, only the runs can show the distribution.
 *
 * Source: B. Hill, A Simple General Approach to Inference About the Tail of a Distribution, Annals of Statistics 3(5), 1975.
 */

import { average, sum } from "../../core/math/sum.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { Warning } from "../../core/warning.ts";
import { percent } from "../../core/words.ts";
import { type Holds, LONGEST_HOLDS } from "../../simulation/processes/holds.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { MIN_TAIL_EVENTS } from "../estimation/rare-tails.ts";
import { UNSEEN_SHIFT } from "../estimation/short-runs.ts";
import type { RunSummary } from "../estimation/task.ts";
import { emptyStartBias } from "./pools.ts";
import { NEGLIGIBLE_ERROR } from "./relaxation.ts";
import type { Runs } from "./state.ts";

/** The tail consists of at most this fraction of the holds. */
const TAIL = 0.01;
/** Limits on the number of holds in the tail. With fewer, the shape is too noisy. More would reach into the body. */
const [FEWEST, MOST] = [20, 200];
/** Number of holds that each run adds to the tail. It is so low that no run has more of them than it keeps. */
const PER_RUN = LONGEST_HOLDS / 5;
/** Pareto shape below which a tail is heavy. The longest 1% of exponential times give about 5.4. */
const HEAVY_SHAPE = 3.5;
/** Shape below which even long runs miss too much. Lognormal times with an SCV of 4 give about 3.2, and their means cover. */
const LASTING_SHAPE = 2.8;
/** Utilization from which a resource has either an overload or a fixed number of users, whose waits are bounded. */
const ALWAYS_BUSY = 0.99;

/** One kind of resource over all runs. Times are means in seconds. */
interface Queue {
  readonly name: string;
  readonly runs: readonly Holds[];
  readonly count: number;
  readonly slots: number;
  /** Mean number of slots in use. */
  readonly busy: number;
  readonly hold: number;
  readonly wait: number;
}

/** Lists the kinds of resources that are sometimes idle. */
function queuesIn(summaries: readonly RunSummary[]): Queue[] {
  const names = new Set(summaries.flatMap(({ holds = {} }) => Object.keys(holds)));
  const seconds = average(summaries.map(({ measuredSeconds = 0 }) => measuredSeconds));
  return [...names].flatMap((name) => {
    const runs = summaries.flatMap(({ holds }) => holds?.[name] ?? []).filter(({ count }) => count > 0);
    const total = (of: "peers" | "slots" | "count" | "held" | "waited"): number =>
      sum(runs.map((run) => run[of]));
    const [count, slots, busy] = [
      total("count"),
      total("slots") / runs.length,
      total("held") / total("peers") / seconds,
    ];
    const [hold, wait] = [total("held") / count, total("waited") / count];
    return busy < ALWAYS_BUSY * slots ? { name, runs, count, slots, busy, hold, wait } : [];
  });
}

/** Returns the half-width of the confidence interval of the mean wait, in seconds, or 0 for a single run. */
const halfWidthOf = (runs: readonly Holds[], level: number): number =>
  runs.length < 2
    ? 0
    : replicationInterval(
        runs.map(({ waited, count }) => waited / count),
        level,
      ).halfWidth;

/** The Pareto tail that fits the longest holds. */
interface Tail {
  readonly shape: number;
  /** The standard error of that estimate. */
  readonly error: number;
  /** The part of the second moment that comes from holds which all runs together see less than once, in seconds squared. */
  readonly unseen: number;
}

/** Fits the tail with Hill's estimator. Returns null if it is light, or if there are too few holds. */
export function heavyTailOf(runs: readonly Pick<Holds, "count" | "longest">[]): Tail | null {
  const count = sum(runs.map((run) => run.count));
  const size = Math.min(Math.floor(TAIL * count), MOST, Math.max(LONGEST_HOLDS, PER_RUN * runs.length));
  if (size < FEWEST) return null;
  const longest = runs.flatMap((run) => run.longest).sort((a, b) => b - a);
  const shape = 1 / average(longest.slice(0, size - 1).map((one) => Math.log(one / longest[size - 1])));
  if (!(shape > 0 && shape < HEAVY_SHAPE)) return null;
  // The longest hold itself varies too much, so it is extrapolated from the tenth longest.
  const rarest = longest[MIN_TAIL_EVENTS - 1] * MIN_TAIL_EVENTS ** (1 / shape);
  return {
    shape,
    error: shape / Math.sqrt(size),
    unseen: (rarest ** 2 * shape) / Math.max(0, shape - 2) / count,
  };
}

/** A queue whose mean wait the rarest holds raise by the time `added`. */
type HeavyQueue = Queue & Tail & { readonly added: number };

/**
 * Lists the queues at which holds that are too rare for these runs affect a mean. The mean wait grows with the second
 * moment of the holds, so runs that miss the rarest ones agree closely on too low a value.
 */
export function heavyQueues({
  summaries,
  wholes = summaries,
  workload,
  measures,
  precision,
}: Runs): HeavyQueue[] {
  const hasRequests = hasClients(workload);
  if (hasRequests && workload.arrivals.process === "closed") return [];
  if (!measures.some(({ statistic }) => statistic === "mean")) return [];
  const latency = hasRequests
    ? sum(wholes.map((run) => run.ok * run.latencies.clientLatency.moments.mean))
    : 0;
  return queuesIn(wholes).flatMap((queue) => {
    const { runs, count, slots, busy, hold, wait } = queue;
    const tail = heavyTailOf(runs);
    if (tail === null) return [];
    // A long hold only causes a backlog if the other slots cannot keep up.
    const added = (tail.unseen * (busy - (slots - 1))) / (2 * hold * (slots - busy));
    return added > NEGLIGIBLE_ERROR * precision * Math.max(hold + wait, latency / count)
      ? { ...queue, ...tail, added }
      : [];
  });
}

/** Warns of such a queue if its tail may be a power law, unless the confidence interval allows for the unseen holds. */
export function unseenHolds(point: Runs): Warning[] {
  const found = heavyQueues(point).find(
    ({ added, runs, shape, error }) =>
      shape - error < LASTING_SHAPE && added > UNSEEN_SHIFT * halfWidthOf(runs, point.level),
  );
  if (found === undefined) return [];
  const effect = found.shape <= 2 ? "infinite" : "higher than these runs show";
  const finding = `the times for which "${found.name}" is held have a heavy tail (Pareto shape about ${found.shape.toFixed(1)}), so the mean wait may be ${effect}`;
  const message = `${finding}; a percentile is more reliable`;
  return [{ kind: "short-run", code: "few-busy-periods", message, finding }];
}

/** Describes a queue whose empty start lowers its mean wait in runs without arrivals, or returns null. */
export function unfilledResource({ summaries, system, precision, level }: Runs): string | null {
  const duration = average(summaries.map(({ measuredSeconds = 0 }) => measuredSeconds));
  const found = queuesIn(summaries).find(({ runs, slots, busy, hold, wait }) => {
    const bias = emptyStartBias(
      wait,
      (2 * wait) / (1 - busy / slots),
      Number(system.settings.warmUp ?? 0),
      duration,
    );
    return bias > UNSEEN_SHIFT * Math.max(precision * (hold + wait), halfWidthOf(runs, level));
  });
  return found === undefined
    ? null
    : `"${found.name}" is ${percent(found.busy / found.slots)} busy, and its empty start lowers the mean wait`;
}
