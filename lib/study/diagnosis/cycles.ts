/**
 * Detects runs that misrepresent a cycle: a recurring fault, stalls, a protocol's own cycle, or a repeating schedule.
 * Default runs cover these if they can afford to.
 */

import { sum } from "../../core/math/sum.ts";
import { changes } from "../../core/spec/features.ts";
import { formatQuantity } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { percent } from "../../core/words.ts";
import type { LoadProfile } from "../../simulation/timed/load-watch.ts";
import { LATENCY_NAMES, momentsAmong } from "../metrics/metrics.ts";
import { cyclesOf, secondsFor } from "../planning/cycles.ts";
import type { Cycle } from "../planning/fault-cycles.ts";
import { MIN_STEADY_OPERATIONS } from "../planning/options.ts";
import { mayLimit, measuredResources } from "./resources.ts";
import type { Runs } from "./state.ts";

/** Relative error in the time spent in a phase of a scheduled cycle above which a warning is given. */
const NOTABLE = 0.15;
/**
 * A random fault is adequately sampled only if it is expected to occur at least this many times, summed over
 * all runs.
 */
const MIN_EXPECTED_FAULTS = 10;

/** Fraction of a run's duration within which its last requests must end, if it has no backlog. */
const DRAINED = 0.002;

const timeText = (seconds: number): string => formatQuantity(seconds, "time", 2);

const CODES = {
  fault: "recurring-fault",
  stalls: "unseen-stalls",
  protocol: "partial-cycle",
  schedule: "partial-cycle",
} as const satisfies Record<Cycle["kind"], Warning["code"]>;

function cycleText({ kind, name, period, lasts, first }: Cycle): string {
  const every = timeText(period);
  if (kind === "protocol") return `the system's speed varies over a cycle of ${every}`;
  if (kind === "schedule") return `the schedule repeats every ${every}`;
  if (kind === "stalls") return `a node stalls about every ${every}`;
  return `the ${name} fault recurs ${first === null ? "about " : ""}every ${every} and lasts about ${timeText(lasts)}`;
}

/** Returns the mean time for which the runs measured, or NaN if none of them sent all its requests. */
export function measuredSeconds({ duration, summaries }: Runs): number {
  const loads = summaries.flatMap(({ load }) => load ?? []);
  return duration ?? sum(loads.map(({ from, to }) => to - from)) / loads.length;
}

export function unrepresentedCycles(runs: Runs): Warning[] {
  const { system, workload, measures, operations, summaries } = runs;
  const loads = summaries.flatMap(({ load }) => load ?? []);
  if (loads.length === 0 || operations < MIN_STEADY_OPERATIONS || momentsAmong(measures).length > 0)
    return [];
  const seconds = measuredSeconds(runs);
  // A changing load has no steady state, so its result describes the given schedule or trace alone.
  const cycles = cyclesOf(system, workload).filter(({ kind }) => kind === "schedule" || !changes(workload));
  return cycles.flatMap((cycle): Warning[] => {
    const { first, lasts, period } = cycle;
    const isShort =
      first === null
        ? isTooRare(cycle, seconds, loads.length)
        : lasts === 0 && !isWhole(seconds / period, NOTABLE);
    const cause = isShort
      ? `each run measures ${timeText(seconds)}, but ${cycleText(cycle)}`
      : first !== null && lasts > 0
        ? misweighted(cycle, first, loads)
        : null;
    if (cause === null) return [];
    const needed = first === null ? neededSeconds(cycle, loads.length) : period;
    const requests = Number(((needed * operations) / seconds).toPrecision(2)).toLocaleString("en-US");
    const advice = `set duration to ${first === null ? "at least" : "a multiple of"} ${timeText(needed)}, which takes about ${requests} requests per run`;
    const message = `${cause}, so the results do not hold in the long run; ${advice}`;
    // An open loop keeps its throughput through a stall or a slow phase.
    const onlyDelays = ["stalls", "protocol"].includes(cycle.kind) && workload.arrivals.process !== "closed";
    return [
      { kind: "short-run", code: CODES[cycle.kind], ...(onlyDelays && { metrics: LATENCY_NAMES }), message },
    ];
  });
}

/** Warns that a measured capacity leaves out a cycle. */
export const omittedCycleWarning = (cycle: Cycle): Warning => ({
  kind: "short-run",
  code: CODES[cycle.kind],
  metrics: ["capacity"],
  message: `the capacity may be too high: ${cycleText(cycle)}, and the runs at full load cannot cover that; measure the throughput with many users and a duration of ${timeText(secondsFor(cycle))}`,
});

/** Whether the runs last whole cycles of the protocol, so that a drift within a cycle does not bias their mean. */
export const coversCycles = (runs: Runs): boolean =>
  cyclesOf(runs.system).some(
    ({ kind, period }) => kind === "protocol" && isWhole(measuredSeconds(runs) / period, 0.02),
  );

/**
 * Whether the phases of the protocol's own cycle explain why runs differ, because no queue is busy and nothing else
 * recurs. A run draws those phases only once, so longer runs would differ as much.
 */
export const differsByPhases = (runs: Runs): boolean =>
  coversCycles(runs) &&
  cyclesOf(runs.system).length === 1 &&
  !measuredResources(runs).some((one) => !one.batches && mayLimit(one));

/** Whether every run that was measured by time ended with no backlog to speak of. */
export const hasDrained = ({ duration, summaries }: Runs): boolean =>
  duration !== undefined &&
  summaries.every(
    ({ cut, load, seconds }) => !cut && load && Number(seconds) - load.from < (1 + DRAINED) * duration,
  );

/** Returns how many periods of a repeating schedule the runs measured by time, or NaN if they did not. */
export const periodsOf = ({ duration, workload: { arrivals } }: Runs): number =>
  arrivals.process === "schedule" && arrivals.every !== null ? Number(duration) / arrivals.every : Number.NaN;

const isWhole = (count: number, tolerance: number): boolean =>
  Math.abs(count - Math.round(count)) < tolerance * count;

const neededSeconds = (cycle: Cycle, runs: number): number =>
  Math.max(secondsFor(cycle), (MIN_EXPECTED_FAULTS * cycle.period) / cycle.sources / runs);

function isTooRare(cycle: Cycle, seconds: number, runs: number): boolean {
  const { period, lasts, sources, isMemoryless } = cycle;
  return isMemoryless
    ? seconds < 5 * lasts || (runs * seconds * sources) / period < MIN_EXPECTED_FAULTS
    : seconds < secondsFor(cycle) / 2;
}

function misweighted(
  { name, period, lasts }: Cycle,
  first: number,
  loads: readonly LoadProfile[],
): string | null {
  const faultyUntil = (time: number): number => {
    const since = Math.max(0, time - first);
    return Math.floor(since / period) * lasts + Math.min(lasts, since % period);
  };
  const measured =
    sum(loads.map(({ from, to }) => faultyUntil(to) - faultyUntil(from))) /
    sum(loads.map(({ from, to }) => to - from));
  const expected = lasts / period;
  if (!(Math.abs(measured - expected) > NOTABLE * expected)) return null;
  return `the ${name} fault covers ${percent(measured)} of the measured time instead of ${percent(expected)}`;
}
