/** The rules that find runs which are too short to show a steady state. */
import { average } from "../../../core/math/sum.ts";
import { formatQuantity } from "../../../core/units.ts";
import { percent } from "../../../core/words.ts";
import { Moments } from "../../../statistics/moments.ts";
import { varianceOfPart } from "../../../statistics/parts-spread.ts";
import { partsOf } from "../../estimation/estimates.ts";
import { phaseErrorOf } from "../../planning/batches.ts";
import { coversCycles, hasDrained, periodsOf } from "../cycles.ts";
import type { Evidence } from "../evidence.ts";
import { hasFreeQueues, hidesBusyQueue } from "../queues.ts";
import { FAULTY, LOADED, LOOPS } from "../regime.ts";
import { FULL, mayLimit } from "../resources.ts";
import type { Finding, Rule } from "../rule.ts";
import { type Series, trendText } from "../series.ts";
import { NEGLIGIBLE } from "../state.ts";
import { drifts, GROWTH, grows } from "../trend.ts";
import { criticalRise, lossesDrift } from "./overload.ts";

/** Smallest fraction of the runs that counts as nearly all. */
const NEARLY_ALL = 0.8;
/**
 * Minimum number of independent samples that would be as precise as a run. A queue's mean comes from a few long busy
 * periods, and with only a dozen of them, the variance between runs is often underestimated.
 */
export const MIN_EFFECTIVE_SIZE = 10;
/** That minimum while runs can grow. If there are many, more of them cost less than longer ones. */
const TARGET_SIZE = 100;
const TARGET_OF_MANY = 25;
/**
 * The standard deviation of the runs' means, in multiples of the precision, up to which 13 runs reach that precision.
 * If more are needed, stopping at the precision favors samples that lack congestion, so the runs are lengthened.
 */
const MILD_SPREAD = 1.5;
/** At capacity, a backlog after n random arrivals varies by at least 0.6 √n. Below this times √n, something holds it level. */
const LEVEL_SPREAD = 0.1;

const UNSETTLED = { code: "unsettled", effect: "unsettled" } as const;
const TOO_SHORT = { code: "too-short", effect: "lengthen" } as const;

export const firstPeriod: Rule = {
  ...UNSETTLED,
  regimes: ["changing"],
  check: (e) =>
    periodsOf(e) < 2 &&
    !hasDrained(e) &&
    (e.canLengthen || grows(e.latency, criticalRise(e))) &&
    "a backlog remains after the schedule's first period, which cannot show whether it keeps growing",
};

export const cutShort: Rule = {
  ...UNSETTLED,
  regimes: ["constant"],
  check({ summaries, system: { faults = [], cpu }, workload }) {
    // If even the earliest requests never ended, they were lost to a fault, and longer runs would not help.
    const cut = summaries.filter(({ cut, load }) => cut && !(faults.length > 0 && load?.byArrival.lost[0]));
    const remedy = cpu.stalls && !workload.retry ? "if stalls cause failovers, set retry; otherwise, " : "";
    const usual = `in ${cut.length} of ${summaries.length} runs, some requests were still in flight long after the last one had arrived; ${remedy}measure more operations`;
    return cut.map(({ hung = usual }) => ({ message: hung, advice: "" }));
  },
};

/** Lists the latency, unless it follows a cycle of the protocol, and the requested metrics. */
const watched = (e: Evidence): Series[] => [
  ...(coversCycles(e) ? [] : [e.latency]),
  ...e.observed.filter(({ isRequested }) => isRequested && e.mayWarmUpLonger),
];
/** Returns the change at which the second half differs from the whole by the precision. */
const bandOf = ({ precision }: Evidence, { first, second }: Series): number =>
  precision * Math.abs(first + second);
const drifting = (one: Series): Finding => ({
  message: trendText(one, "drifts"),
  isImproving: one.change.mean < 0,
});

/** Work that a crash held up arrives late, so its times rise and then fall, and the halves can look alike. */
const draining = (e: Evidence): Finding[] =>
  e.observed
    .filter((one) => one.isRequested && -one.late.high > bandOf(e, one) && -one.change.high <= bandOf(e, one))
    .map(({ title }) => ({ message: `the ${title} is still falling when the runs end`, isImproving: true }));

export const drift: Rule = {
  ...UNSETTLED,
  regimes: ["constant"],
  check: (e) => [
    ...draining(e),
    ...watched(e)
      .filter((one) => drifts(one, bandOf(e, one)))
      .map(drifting),
    lossesDrift(e) && {
      message: `the fraction of lost requests drifts by ${percent(e.losses.change.mean)}`,
      isImproving: e.losses.change.mean < 0,
    },
  ],
};

/** A fault changes values on purpose, so only a drift through most of the run counts, unless a backlog is draining. */
export const driftUnderFaults: Rule = {
  ...TOO_SHORT,
  regimes: FAULTY,
  check: (e) =>
    watched(e)
      .filter((one) => {
        const { means, sustained, change, swing } = one;
        // A sawtooth ends where it began.
        const moves = [sustained, Number(means.at(-1)) - means[0]].map(
          (move) => move * Math.sign(change.mean),
        );
        return drifts(one, bandOf(e, one)) && Math.min(...moves) > Math.max(bandOf(e, one), GROWTH * swing);
      })
      .filter(
        ({ means }) => means[0] <= Math.max(2 * Number(means.at(-1)), NEGLIGIBLE * e.precision * e.seconds),
      )
      .map(drifting),
};

const hasBusyQueue = (e: Evidence): boolean => e.resources.some((one) => !one.batches && mayLimit(one));

/** A time whose runs are too short for a few of them to give a reliable confidence interval. */
interface CorrelatedTime {
  /** The effective sample size: the variance of one request's time, divided by that of a run's mean. */
  readonly size: number;
  /** Whether many runs of this length suffice instead of longer ones. */
  readonly isMild: boolean;
}

function correlatedTimes(e: Evidence): CorrelatedTime[] {
  // Spread runs differ by design.
  if (e.isSpread || e.regime !== "constant") return [];
  // A run draws the phases of a protocol's cycle and of its disks only once, so longer runs would differ as much.
  const isCalm = !e.system.cpu.stalls && !hasBusyQueue(e);
  const differsByPhases = isCalm && coversCycles(e);
  const ofDisks = isCalm ? phaseErrorOf(e) : 0;
  const target = e.areMany ? TARGET_OF_MANY : TARGET_SIZE;
  const least = e.canLengthen && !differsByPhases ? target : MIN_EFFECTIVE_SIZE;
  return e.times
    .filter(({ samples }) => samples.length === e.summaries.length)
    .flatMap(({ samples, mean }) => {
      const { variance } = Moments.of(samples.map((one) => one.mean));
      const size = 1 + average(samples.map(({ m2, count }) => m2 / count)) / variance;
      const isTooSmall = size < least && variance > Math.max(e.precision * mean, ofDisks) ** 2;
      const isNarrow = variance <= (MILD_SPREAD * e.precision * mean) ** 2;
      return isTooSmall ? { size, isMild: e.mayBeMany === true && size >= TARGET_OF_MANY && isNarrow } : [];
    });
}

/**
 * Estimates the effective sample size at a busy queue from the parts of the runs, and the variance of a run's mean.
 * Returns null if the runs can neither grow nor be many.
 */
function noiseOfParts(e: Evidence): { readonly size: number; readonly variance: number } | null {
  const mayGrow = e.mayBeMany === true && e.canLengthen && e.regime === "constant" && !e.isSpread;
  const parts = mayGrow && hasBusyQueue(e) ? partsOf(e.summaries, "clientLatency") : null;
  if (parts === null) return null;
  const variance = varianceOfPart(parts) / parts[0].length;
  const moments = e.summaries.map(({ latencies }) => latencies.clientLatency.moments);
  return { size: average(moments.map(({ m2, count }) => m2 / count)) / variance, variance };
}

/**
 * Whether a point keeps its runs despite correlated latencies, and must therefore get many of them. A few runs can all
 * miss a queue's congestion, and then meet the precision with too low a mean.
 */
export function needsManyRuns(e: Evidence): boolean {
  const { size = Number.POSITIVE_INFINITY, variance = 0 } = noiseOfParts(e) ?? {};
  const isNoisy = variance > ((e.precision * e.latency.mean) / 2) ** 2;
  return (size < TARGET_SIZE && isNoisy) || correlatedTimes(e).some(({ isMild }) => isMild);
}

export const fewIndependent: Rule = {
  ...UNSETTLED,
  regimes: ["constant"],
  check(e) {
    const sizes = correlatedTimes(e).flatMap(({ size, isMild }) => (isMild ? [] : size));
    // A large fixed delay lets runs meet the precision although they end before their queue has settled.
    const { size = Number.POSITIVE_INFINITY } = noiseOfParts(e) ?? {};
    if (sizes.length === 0 && size < TARGET_OF_MANY && !e.areMany) sizes.push(size);
    return sizes.map(
      (one) =>
        `latencies are so correlated that a run has an effective sample size of only ${Number(one.toPrecision(2))}`,
    );
  },
};

/** At 100% utilization, the backlog after n requests is of the order √n, so one of that size may still be growing. */
export const nearCapacity: Rule = {
  ...UNSETTLED,
  regimes: ["constant", "recurring", "degraded", ...LOOPS],
  check: ({ resources, isOpen, sheds, rate, seconds, end, visits }) =>
    (isOpen && !sheds ? resources.filter(mayLimit) : []).map((one) => {
      const { resource, utilization, backlog, spread, arrived } = one;
      const scale = Math.sqrt(end * Math.min(rate * visits || Infinity, arrived / seconds));
      const isLong = Math.min(backlog.second / GROWTH, spread / LEVEL_SPREAD) > scale;
      const message = `the ${resource} is ${percent(utilization.mean)} busy, and the runs are too short to show whether it keeps up`;
      return !one.isOverloaded && !one.batches && utilization.high >= FULL && isLong && message;
    }),
};

/** The same test for a queue in the user's variables, whose backlog follows from Little's law. */
export const hiddenNearCapacity: Rule = {
  ...UNSETTLED,
  regimes: ["constant"],
  check(e) {
    const { latency, rate, end, visits } = e;
    const spread = Moments.of(latency.changes).standardDeviation;
    const isLong =
      rate * Math.min(latency.second / GROWTH, spread / LEVEL_SPREAD) > Math.sqrt(end * rate * visits);
    const message = "requests wait in a long queue, and the runs are too short to show whether it levels off";
    return isLong && hasFreeQueues(e) && hidesBusyQueue(e) && message;
  },
};

/**
 * A rise need not be significant, because failing to prove an overload does not rule one out. A confirmed capacity does,
 * and the rise must then matter for the precision.
 */
export const suspectedGrowth: Rule = {
  ...UNSETTLED,
  regimes: [...LOADED, ...LOOPS],
  check(e) {
    const { changes, change, isEven } = e.latency;
    const rising = changes.filter((one) => one > 0).length;
    const least = Math.max(criticalRise(e) / 2, e.isBelowCapacity ? e.precision * e.latency.mean : 0);
    const isSuspect = e.isOpen && rising >= NEARLY_ALL * changes.length && change.mean > least;
    const message = `latency rises in ${rising} of ${changes.length} runs, which are too short to show whether it levels off`;
    return isSuspect && (isEven || e.regime === "constant") && { message, isFinal: !e.mayWarmUpLonger };
  },
};

/** Durations that outlast the warm-up leave the system filling, and those of the background are missing at the end. */
export const longDurations: Rule = {
  ...TOO_SHORT,
  regimes: [...LOADED, ...LOOPS],
  check({ latency, observed, reported, isOpen, rate, from, seconds, precision, warmUp, system }) {
    // A mean lacks about that fraction of the run for which the slow samples are missing.
    const outlasts = ({ decisive, mean, change }: Series): boolean =>
      (decisive - mean - from) / seconds > Math.max(NEGLIGIBLE * precision, change.halfWidth / (4 * mean));
    // The fastest part of a run has the least of a fault.
    const usual = Math.min(latency.mean, ...latency.means);
    const long = [
      ...observed.filter((one) => one.isRequested && one.pending > 0 && one.mean > NEGLIGIBLE * seconds),
      ...reported.filter((one) => one.isElapsed && !system.faults?.length && outlasts(one)),
    ];
    return [
      isOpen &&
        usual > Math.max(from, 2 * precision * seconds) &&
        `about ${Math.round(rate * latency.mean)} requests are in flight at a time, more than the warm-up of ${warmUp || Math.round(rate * from)}`,
      ...long.map(
        ({ title }) =>
          `the runs last ${formatQuantity(seconds, "time", 2)} after a warm-up of ${formatQuantity(from, "time", 2)}, which is too short to measure the ${title}`,
      ),
    ];
  },
};
