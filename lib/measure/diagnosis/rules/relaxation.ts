/**
 * The rules that compare runs with the time over which their queues forget a state.
 *
 * Source: W. Whitt, Planning Queueing Simulations, Management Science 35(11), 1989.
 */
import { distributionFrom } from "../../../core/distributions.ts";
import { ceiling } from "../../../core/math/ceiling.ts";
import { percent } from "../../../core/words.ts";
import { intervalOf } from "../../estimation/estimates.ts";
import { type Delay, operationsToSee, powerOf } from "../../estimation/rare-tails.ts";
import { relativeWidth, UNSEEN_SHIFT } from "../../estimation/short-runs.ts";
import { LATENCY_NAMES } from "../../metrics/metrics.ts";
import { MIN_RUNS } from "../../planning/options.ts";
import type { Evidence } from "../evidence.ts";
import { busiestQueue, type Queue, queuesIn } from "../queues.ts";
import { LOADED, LOOPS, STREAMS } from "../regime.ts";
import type { Finding, Rule } from "../rule.ts";
import { NEGLIGIBLE } from "../state.ts";

/**
 * Number of relaxation times that the runs must span together. The mean wait then has a standard error of 7%. With half
 * as many, only 91% of the intervals of an M/M/1 queue's p99 cover.
 */
const RELAXATIONS = 400;
/** Longest run that a warning advises, in operations. */
const MOST_ADVISED = 1e7;

/** Returns the seconds over which a busy queue forgets its state. */
const relaxationOf = ({ wait, busy }: Queue): number => (2 * wait) / (1 - busy);

/** Returns the relative shift of the mean latency that its confidence interval allows for. */
const hiddenShift = ({ summaries, latency, level }: Evidence): number =>
  UNSEEN_SHIFT * relativeWidth(intervalOf(summaries, { measure: latency.name, statistic: "mean" }, level));

/**
 * The waits that a queue lacks after an empty start add up to W·T/2, the bias of reflected Brownian motion. About the
 * fraction e^(−t/T) of them comes after the time t.
 */
export const coldQueue: Rule = {
  code: "too-short",
  regimes: [...LOADED, ...LOOPS],
  effect: "lengthen",
  check: (e) =>
    queuesIn(e).map((queue) => {
      const { from, seconds, rate } = e;
      const time = relaxationOf(queue);
      const negligible = NEGLIGIBLE * e.precision;
      const bias =
        (queue.wait * time * (Math.exp(-from / time) - Math.exp(-(from + seconds) / time))) / (2 * seconds);
      if (
        !(
          bias >
          Math.max(negligible * Math.max(queue.latency, lowestLatency(e)), hiddenShift(e) * e.latency.mean)
        )
      )
        return null;
      const start =
        queue.peers > 2
          ? "many parallel queues start"
          : `a queue with a utilization of ${percent(queue.busy)} starts`;
      return `${start} empty, and may need a warm-up of ${ceiling(rate * time * Math.log(1 / (2 * negligible)), 2)} requests to fill`;
    }),
};

/** @param requests those that all runs need together */
function missing(
  { summaries, wholes = summaries }: Evidence,
  { busy }: Queue,
  missed: string,
  requests: number,
  otherwise: string,
): Finding {
  const needed = ceiling(Math.round(requests) / wholes.length, 2);
  const finding = `runs of this length may miss ${missed}, so latencies may be too low`;
  const advice = needed <= MOST_ADVISED ? `measure about ${needed} operations` : otherwise;
  return { message: `with a utilization of ${percent(busy)}, ${finding}; ${advice}`, finding };
}

/** Independent runs are judged once no longer ones will replace them. Batches have no other test of their length. */
const isJudged = ({ wholes, canLengthen }: Evidence): boolean => wholes !== undefined || !canLengthen;

/** Returns the lowest of the mean and the requested statistics of latency, such as a median that faults leave alone. */
function lowestLatency({ summaries, measures, level, latency }: Evidence): number {
  const asked = measures.filter(({ measure }) => LATENCY_NAMES.some((name) => name === measure));
  return Math.min(latency.mean, ...asked.map((one) => intervalOf(summaries, one, level)?.mean ?? 0));
}

/**
 * Under a constant load, more runs are no remedy. One that meets a long busy period makes the point unsettled, so that
 * only the points without such a run get an estimate.
 */
export const fewBusyPeriods: Rule = {
  code: "few-busy-periods",
  regimes: LOADED,
  effect: "lengthen",
  check(e) {
    const { summaries, wholes = summaries, served, rate, regime, precision } = e;
    const [runs, raised] =
      regime === "constant" ? [Math.max(MIN_RUNS, wholes.length), 0] : [MIN_RUNS, lowestLatency(e)];
    const requests = served * wholes.length;
    const queues = isJudged(e) ? [...busiestQueue(e), ...queuesIn(e)] : [];
    return queues.map((queue) => {
      const relaxation = (rate * relaxationOf(queue)) / (queue.peers * queue.busy ** 2);
      const error = (Math.sqrt((2 * relaxation) / requests) * queue.wait) / Math.max(queue.latency, raised);
      const needed = (relaxation * RELAXATIONS * runs) / MIN_RUNS;
      const otherwise =
        queue.busy < 1 && relaxation === Infinity
          ? "the work has an infinite variance, so the mean wait may be infinite"
          : "lower the rate";
      return (
        requests < Math.round(needed) &&
        !(error < NEGLIGIBLE * precision) &&
        missing(e, queue, "the longest busy periods", needed, otherwise)
      );
    });
  },
};

const isPowerLaw = ({ law }: Delay): boolean => powerOf(distributionFrom(law)) !== null;

/** The mean wait grows with the second moment of the work, which very rare requests dominate if its tail is heavy. */
export const rareWork: Rule = {
  code: "few-busy-periods",
  regimes: STREAMS,
  effect: "lengthen",
  check(e) {
    const { measures, wholes, precision, level, served, summaries } = e;
    const asked = new Set(measures.map(({ statistic }) => statistic));
    return (isJudged(e) ? busiestQueue(e) : []).flatMap((queue) =>
      queue.queueing.map((delay) => {
        // A schedule has no steady state, but its runs can still miss the tail of a power law.
        const isHeavy = isPowerLaw(delay);
        if (!isHeavy && e.regime === "changing") return null;
        // A backlog drains only with the spare capacity. For lighter tails, asking for ten events makes up for that.
        const value = queue.latency * (isHeavy ? 1 - queue.busy : 1);
        const enoughFor = (shift: number): number =>
          operationsToSee({ ...delay, isExact: false }, { value, precision: shift, level });
        // With a power law, more requests shrink the interval as fast as the bias, so even a small bias stays outside it.
        const tolerated = isHeavy && asked.has("mean") ? NEGLIGIBLE * precision : precision;
        const unnoticed = Math.max(tolerated, hiddenShift(e), Number(String([...asked]) === "p50"));
        const isMissed =
          served * (wholes ?? summaries).length < Math.round(enoughFor(wholes ? precision : unnoticed));
        return (
          isMissed &&
          missing(
            e,
            queue,
            "the rare slow requests",
            enoughFor(tolerated),
            "a percentile is more reliable than the mean",
          )
        );
      }),
    );
  },
};
