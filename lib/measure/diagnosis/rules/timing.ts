/** The rules on when things happen in a run: its start-up, its faults, and the slow events of a user's code. */
import { ceiling } from "../../../core/math/ceiling.ts";
import type { FaultSpec } from "../../../core/spec/fault-types.ts";
import { formatQuantity } from "../../../core/units.ts";
import { momentsAmong } from "../../metrics/metrics.ts";
import { cyclesOf, MANY_PERIODS } from "../../planning/cycles.ts";
import { allRecur, neverEnds, startOf } from "../../planning/fault-cycles.ts";
import {
  type Covering,
  canAfford,
  covering,
  type ObservedCycle,
  observedCycle,
  PERIODS,
} from "../../planning/observed-cycle.ts";
import { MIN_RUNS } from "../../planning/options.ts";
import { startUpOf } from "../../planning/run-lengths.ts";
import { isWhole, unrepresentedCycles } from "../cycles.ts";
import { ROUNDING } from "../demand.ts";
import type { Evidence } from "../evidence.ts";
import { CLIENTS, LOADED, LOOPS, STREAMS } from "../regime.ts";
import { advising, type Rule } from "../rule.ts";
import { NEGLIGIBLE } from "../state.ts";

const timeText = (seconds: number): string => formatQuantity(seconds, "time", 3);
const faultText = (fault: FaultSpec): string => `the ${fault.fault} fault at ${timeText(startOf(fault))}`;

const SHORT_WARM_UP = { code: "short-warm-up", regimes: LOADED, effect: "doubt" } as const;

export const coldStart: Rule = {
  ...SHORT_WARM_UP,
  check({ system, workload, warmUp }) {
    const { caches, autoscaler } = startUpOf(system, workload);
    const needed = Math.ceil(Math.max(caches.warmUp, autoscaler));
    const slowest = autoscaler > caches.warmUp ? "the autoscaler to settle" : "the caches to fill";
    const advice = `; set warmUp to ${needed} to measure the steady state`;
    return (
      warmUp < needed / 2 && {
        message: `the warm-up of ${warmUp} requests is too short for ${slowest}`,
        advice,
      }
    );
  },
};

/** The nodes have just booted in the first cycle of a protocol. */
export const firstCycle: Rule = {
  ...SHORT_WARM_UP,
  check: (e) =>
    cyclesOf(e.system)
      .filter(
        ({ kind, period }) =>
          kind === "protocol" &&
          !e.isSpread &&
          period - e.from > NEGLIGIBLE * Math.max(period, e.seconds) &&
          unrepresentedCycles(e).length === 0,
      )
      .map(({ period }) => ({
        message: `the warm-up ends within the first cycle of ${timeText(period)}, which is faster than later ones`,
        advice: allRecur(e.system)
          ? "; set duration, and leave out warmUp"
          : `; set warmUp to ${ceiling(period * e.rate, 2)}`,
      })),
};

export const missedFault: Rule = {
  code: "missed-fault",
  regimes: [...CLIENTS, ...LOOPS],
  effect: "warn",
  check({ system: { faults = [] }, summaries }) {
    const end = Math.max(...summaries.map(({ load, seconds }) => (load ? Number(seconds) : Infinity)));
    const late = faults.find((fault) => startOf(fault) > end);
    return (
      late &&
      `${faultText(late)} has no effect, because the runs end after ${timeText(end)}; set a longer duration`
    );
  },
};

/** Runs that measure a recovery time are placed around its fault on purpose. */
const firstFault = (
  { system: { faults = [] }, measures }: Evidence,
  test: (fault: FaultSpec) => boolean,
): FaultSpec[] => (momentsAmong(measures).length > 0 ? [] : faults.filter(test).slice(0, 1));

export const earlyFault: Rule = {
  code: "early-fault",
  regimes: CLIENTS,
  effect: "warn",
  check: (e) =>
    firstFault(
      e,
      ({ when }) =>
        when.times === "scheduled" && when.every === null && when.at + (when.lasts ?? Infinity) < e.from,
    ).map(
      (fault) =>
        `${faultText(fault)} ends during the warm-up, which lasts ${timeText(e.from)}, so the results show only its aftermath; to measure the fault, start it later or set warmUp to 0`,
    ),
};

export const lateFault: Rule = {
  code: "late-fault",
  regimes: LOADED,
  effect: "warn",
  check: (e) =>
    firstFault(
      e,
      (fault) => neverEnds(fault) && startOf(fault) < e.end && startOf(fault) > e.end - e.seconds / 2,
    ).map(
      (fault) =>
        `${faultText(fault)} begins in the second half of the runs, too late to show whether the system sustains its load afterward; set a longer duration`,
    ),
};

/** A number of periods that every cycle of up to six equal waits divides. */
const COMMON_PERIODS = 60;

/** Whether the second half of some whole periods differs from the first, as if several of them made up the cycle. */
function hasLongerCycle(
  { latency: { means, swing, late, isEven, change }, from, seconds }: Evidence,
  period: number,
): boolean {
  const half = means.length / 2;
  const gap = Math.max(...means.slice(half).map((mean, at) => Math.abs(mean - means[at])));
  return (
    Math.round(seconds / period) % PERIODS === 0 &&
    from >= period &&
    // Growth shifts all parts alike.
    !(isEven && 2 * change.mean > gap) &&
    gap > swing / 2 + 2 * (late.high - late.low) + ROUNDING * means[0]
  );
}

/**
 * Returns the lengths that a slow event needs, if the runs lack its long-run share. A regular one needs whole periods,
 * as far as they are known. Any other must fit twice into each of five runs.
 */
function needsOf(e: Evidence, slow: ObservedCycle): Covering | null {
  const { seconds, precision, rate, summaries, wholes = summaries } = e;
  const periods = seconds / slow.period;
  const fits = slow.isRegular
    ? isWhole(periods, NEGLIGIBLE * precision + slow.error * Math.min(1, periods / PERIODS) ** 2)
    : periods * Math.min(1, wholes.length / MIN_RUNS) >= 2;
  if (!fits) return covering(slow, seconds, rate);
  return hasLongerCycle(e, slow.period) ? covering(slow, COMMON_PERIODS * slow.period, rate) : null;
}

/** Whether the runs report only times, on which no event has left a mark. */
const isUnmarked = ({ times, reported, sheds, visits, precision }: Evidence): boolean =>
  !sheds &&
  2 * visits > 1 &&
  reported.filter((one) => !one.isAutomatic).every((one) => times.includes(one)) &&
  times.every(({ swing, first, late }) => swing <= precision * first + 2 * (late.high - late.low));

export const slowWait: Rule = {
  code: "slow-wait",
  regimes: [...STREAMS, ...LOOPS],
  effect: "warn",
  check(e) {
    const { seconds, reported, counts, summaries } = e;
    // No rate is cheap enough for a timeout, which never gets a warning.
    const slow = observedCycle(
      summaries.map((run) => run.slowWait),
      seconds / MANY_PERIODS,
      Infinity,
    );
    const needs = slow && needsOf(e, slow);
    if (!needs || (slow.isRegular && seconds > slow.period && isUnmarked(e))) return null;
    const { what, period, longest, isRegular } = slow;
    const event = isRegular
      ? `recurs every ${timeText(period)}`
      : `of ${timeText(longest)} is pending at their end`;
    // Without clients, a count or a level describes the declared duration, but a sample may be missing.
    const metrics = reported.filter(({ kind }) => ["sample", "ratio"].includes(kind)).map(({ name }) => name);
    const finding = `the runs measure ${timeText(seconds)}, and ${what} ${event}, which could change the answer`;
    const advice = `set duration to ${formatQuantity(needs.duration, "time", 4)}, after a warm-up of ${timeText(period)}`;
    return counts.requests > 0
      ? advising(finding, advice)
      : metrics.length > 0 && advising(finding, advice, { metrics });
  },
};

export const coveredWait: Rule = {
  code: "unsettled",
  regimes: ["constant", "recurring"],
  effect: "unsettled",
  check(e) {
    const needs = e.canLengthen && e.mayWarmUpLonger && e.slow && needsOf(e, e.slow);
    return (
      needs &&
      canAfford(needs) && { message: "the runs are too short for a slow event", needs, isImproving: true }
    );
  },
};
