/**
 * Checks that runs with faults have left their initial state. A fault changes latency on purpose, so the tests for a steady
 * state do not apply. These checks rely on the description of the system, or on statistics that a fault hardly moves.
 */

import { average } from "../../core/math/sum.ts";
import { percent } from "../../core/words.ts";
import { protocolIndex } from "../../protocols/index.ts";
import { LatencyHistogram } from "../../statistics/histogram.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { Moments } from "../../statistics/moments.ts";
import { coversCycles, measuredSeconds } from "./cycles.ts";
import { eighthsOf, fewIndependent, MIN_EFFECTIVE_SIZE, meanLatency, stillFilling } from "./latency.ts";
import { outlastingMetric, requestedQuarters } from "./metrics.ts";
import { coldQueue, undisturbed, unfilledPool } from "./pools.ts";
import { unmeasuredUsers } from "./starvation.ts";
import { hasLongRun, isDisturbed, type Runs, type Steadiness, unsettled } from "./state.ts";

/** A backlog that drains through most of a run begins with a wait of at least this fraction of the run's length. */
const BACKLOG = 0.01;

/**
 * Checks for a trend through most parts of the runs. A fault makes a spike or a step, which leaves the median change
 * between neighboring parts at zero, or a sawtooth, which ends where it began.
 *
 * @param parts for each run, the means of its consecutive parts
 */
export function trendOf(
  title: string,
  parts: readonly (readonly number[])[],
  { level, precision }: Pick<Runs, "level" | "precision">,
): Steadiness | null {
  const means = parts[0].map((_, at) => average(parts.map((one) => one[at])));
  const steps = means.slice(1).map((mean, at) => mean - means[at]);
  const { low, high } = replicationInterval(
    parts.map((one) => (one[steps.length] - one[0]) / steps.length),
    level,
  );
  const typical = [...steps].sort((a, b) => a - b)[steps.length >> 1];
  const step = typical > 0 ? Math.min(typical, low) : Math.min(-typical, -high);
  // With a constant step, the mean of the second half is this far from the overall mean.
  const drift = (step * means.length) / 4 / Math.abs(average(means));
  if (!(drift > precision)) return null;
  const cause = `${title} ${typical > 0 ? "rises" : "falls"} throughout the run, which shifts the mean of the second half by at least ${percent(drift)}`;
  return unsettled(cause, typical < 0);
}

/** Checks for a trend of the latency, unless it belongs to the protocol's cycle or to the backlog of an early fault. */
function latencyTrend(runs: Runs): Steadiness | null {
  const parts = runs.summaries.map(eighthsOf);
  if (!parts.every((one): one is readonly number[] => one !== null) || coversCycles(runs)) return null;
  const [first, last] = [0, 7].map((at) => average(parts.map((one) => one[at])));
  const isDraining = first > 2 * last && first > BACKLOG * measuredSeconds(runs);
  return isDraining ? null : trendOf("latency", parts, runs);
}

/** A metric has only four parts, most of which the recovery from a single fault may span. */
function metricTrend(runs: Runs): Steadiness | null {
  const metrics = hasLongRun(runs) ? requestedQuarters(runs) : [];
  return metrics.map(({ title, quarters }) => trendOf(`the ${title}`, quarters, runs)).find(Boolean) ?? null;
}

/** Checks for a slow queue in the variables of a user's protocol. Unlike a fault, it also moves the median of a run. */
function hiddenSwings(runs: Runs): Steadiness | null {
  const found = protocolIndex.has(runs.system.protocol) ? null : fewIndependent(runs);
  if (found === null) return null;
  const { mean, variance } = Moments.of(
    runs.summaries.map(({ latencies }) =>
      LatencyHistogram.fromJSON(latencies.clientLatency.histogram).quantile(0.5),
    ),
  );
  return MIN_EFFECTIVE_SIZE * variance > mean ** 2 ? found : null;
}

/** Checks whether runs with faults are too short. Requires that each run has served some requests. */
export function tooShortUnderFaults(runs: Runs): Steadiness | null {
  if (!isDisturbed(runs)) return null;
  const cause =
    stillFilling(runs, undisturbed(runs, meanLatency(runs))) ??
    unfilledPool(runs) ??
    coldQueue(runs) ??
    unmeasuredUsers(runs) ??
    outlastingMetric(runs);
  return cause === null ? (latencyTrend(runs) ?? metricTrend(runs) ?? hiddenSwings(runs)) : unsettled(cause);
}
