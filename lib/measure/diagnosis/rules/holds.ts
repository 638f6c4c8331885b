/**
 * Decides from the times for which processes hold a resource whether runs are long enough for its queue. Their code draws
 * these times, so unlike in `rare-tails.ts`, only the runs can show the distribution.
 *
 * Source: B. Hill, A Simple General Approach to Inference About the Tail of a Distribution, Annals of Statistics 3(5), 1975.
 */

import { average, sum } from "../../../core/math/sum.ts";
import { protocolNamed } from "../../../protocols/index.ts";
import { type Holds, LONGEST_HOLDS } from "../../../simulation/processes/holds.ts";
import { replicationInterval } from "../../../statistics/interval.ts";
import { MIN_TAIL_EVENTS } from "../../estimation/rare-tails.ts";
import { UNSEEN_SHIFT } from "../../estimation/short-runs.ts";
import { MIN_RUNS } from "../../planning/options.ts";
import type { Evidence } from "../evidence.ts";
import { loneTimes } from "../probe.ts";
import { type HeldQueue, heldQueues } from "../queues.ts";
import { COMPLETE, LOADED } from "../regime.ts";
import { advising, type Rule } from "../rule.ts";
import { NEGLIGIBLE } from "../state.ts";
import { GROWTH } from "../trend.ts";

/** The tail consists of at most this fraction of the holds. */
const TAIL = 0.01;
/** Limits on the number of holds in the tail. With fewer, the shape is too noisy. More would reach into the body. */
const FEWEST = 20;
const MOST = 200;
/** Number of holds that each run adds to the tail. It is so low that no run has more of them than it keeps. */
const PER_RUN = LONGEST_HOLDS / 5;
/** Pareto shape below which a tail is heavy. The longest 1% of exponential times give about 5.4. */
const HEAVY_SHAPE = 3.5;
/** Shape below which even long runs miss too much. Lognormal times with an SCV of 4 give about 3.2, and their means cover. */
const LASTING_SHAPE = 2.8;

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
  // If one gap makes most of that estimate, the holds above it are another kind of job, which the runs have seen.
  const gaps = longest.slice(0, size - 2).map((one, i) => (i + 1) * Math.log(one / longest[i + 1]));
  if (!(shape > 0 && shape < HEAVY_SHAPE) || 2 * Math.max(...gaps.slice(MIN_RUNS - 1)) > size / shape)
    return null;
  // The longest hold itself varies too much, so it is extrapolated from the tenth longest.
  const rarest = longest[MIN_TAIL_EVENTS - 1] * MIN_TAIL_EVENTS ** (1 / shape);
  return {
    shape,
    error: shape / Math.sqrt(size),
    unseen: (rarest ** 2 * shape) / Math.max(0, shape - 2) / count,
  };
}

const hasOpenMean = ({ measures, isOpen, regime }: Evidence): boolean =>
  (isOpen || regime === "ending") && measures.some(({ statistic }) => statistic === "mean");

/**
 * Lists the queues at which holds that are too rare for these runs add to a mean. The mean wait grows with the second
 * moment of the holds, so runs that miss the rarest ones agree closely on too low a value.
 */
export function heavyQueues(e: Evidence): (HeldQueue & Tail & { readonly added: number })[] {
  if (!hasOpenMean(e)) return [];
  return heldQueues(e).flatMap((queue) => {
    const { runs, slots, busy, hold, latency } = queue;
    const tail = heavyTailOf(runs);
    if (tail === null) return [];
    // A long hold only causes a backlog if the other slots cannot keep up.
    const spare = slots * (1 - busy);
    const added = (tail.unseen * (1 - spare)) / (2 * hold * spare);
    return added > NEGLIGIBLE * e.precision * latency ? { ...queue, ...tail, added } : [];
  });
}

/** The tail of such a queue may be a power law, and the confidence interval does not allow for the unseen holds. */
export const unseenHolds: Rule = {
  code: "few-busy-periods",
  regimes: COMPLETE,
  effect: "doubt",
  check: (e) =>
    heavyQueues(e).map(({ name, added, runs, shape, error }) => {
      const waits = runs.map(({ waited, count }) => waited / count);
      const isUnseen =
        runs.length < 2 || added > UNSEEN_SHIFT * replicationInterval(waits, e.level).halfWidth;
      const effect = shape <= 2 ? "infinite" : "higher than these runs show";
      const finding = `the times for which "${name}" is held have a heavy tail (Pareto shape about ${shape.toFixed(1)}), so the mean wait may be ${effect}`;
      return shape - error < LASTING_SHAPE && isUnseen && advising(finding, "a percentile is more reliable");
    }),
};

/**
 * A user's code may keep a queue in its variables. Requests that meet no other then show its work. Under a power law,
 * each tenfold rarer time is longer by the same factor, whereas a rare path makes only one such step.
 */
export const hiddenTail: Rule = {
  code: "few-busy-periods",
  regimes: LOADED,
  effect: "doubt",
  check(e) {
    const isHidden = protocolNamed(e.system.protocol).isUserDefined && heldQueues(e).length === 0;
    if (!isHidden || !hasOpenMean(e) || e.visits > 1 - NEGLIGIBLE) return null;
    const alone = loneTimes(e, MOST / TAIL).sort((a, b) => b - a);
    const [near, far] = [TAIL, TAIL / 10].map(
      (rare) =>
        1 / Math.log10(alone[Math.floor(rare * alone.length)] / alone[Math.floor(10 * rare * alone.length)]),
    );
    const isPowerLaw = near < LASTING_SHAPE && Math.abs(far / near - 1) < GROWTH;
    const finding = `the work of a request has a heavy tail (Pareto shape about ${near.toFixed(1)}), so the mean wait may be higher than these runs show`;
    return (
      isPowerLaw &&
      e.latency.mean > (1 + NEGLIGIBLE) * average(alone) &&
      advising(finding, "a percentile is more reliable")
    );
  },
};
