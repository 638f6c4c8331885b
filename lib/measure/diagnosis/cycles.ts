/**
 * Detects runs that misrepresent a cycle: a recurring fault, stalls, a protocol's own cycle, or a repeating schedule.
 * Default runs cover these if they can afford to.
 */

import { sum } from "../../core/math/sum.ts";
import { changes } from "../../core/spec/features.ts";
import { formatQuantity } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { percent } from "../../core/words.ts";
import type { LoadProfile } from "../../simulation/timed/load-watch.ts";
import { MIN_TAIL_EVENTS } from "../estimation/rare-tails.ts";
import { LATENCY_NAMES, momentsAmong, ownMetricsOf } from "../metrics/metrics.ts";
import { cyclesOf, secondsFor } from "../planning/cycles.ts";
import type { Cycle } from "../planning/fault-cycles.ts";
import type { Evidence } from "./evidence.ts";
import { STREAMS } from "./regime.ts";
import type { Rule } from "./rule.ts";
import type { Runs } from "./state.ts";

/** Relative error in the time spent in a phase of a scheduled cycle above which a warning is given. */
const NOTABLE = 0.15;
/** Fraction of a run's duration within which its last requests must end, if it has no backlog. */
const DRAINED = 0.002;

const timeText = (seconds: number): string => formatQuantity(seconds, "time", 2);

const CODES = {
  fault: "recurring-fault",
  stalls: "unseen-stalls",
  protocol: "partial-cycle",
  schedule: "partial-cycle",
  wait: "slow-wait",
} as const satisfies Record<Cycle["kind"], Warning["code"]>;

function cycleText({ kind, name, period, lasts, first }: Cycle): string {
  const every = timeText(period);
  return {
    protocol: `the system's speed varies over a cycle of ${every}`,
    schedule: `the schedule repeats every ${every}`,
    stalls: `a node stalls about every ${every}`,
    fault: `the ${name} fault recurs ${first === null ? "about " : ""}every ${every} and lasts about ${timeText(lasts)}`,
    wait: `${name} lasts about ${every}`,
  }[kind];
}

/** Returns the time for which each run or batch measured. */
const secondsOf = ({ seconds, summaries, wholes = summaries }: Evidence): number =>
  (seconds * wholes.length) / summaries.length;

export function unrepresentedCycles(e: Evidence): Warning[] {
  const { system, workload, measures, operations, summaries } = e;
  const loads = summaries.flatMap(({ load }) => load ?? []);
  const seconds = secondsOf(e);
  if (loads.length === 0 || momentsAmong(measures).length > 0) return [];
  // A changing load has no steady state, so its result describes the given schedule or trace alone.
  const cycles = cyclesOf(system, workload).filter(
    ({ kind }) => kind === "schedule" || !(changes(workload) || (kind === "protocol" && e.isSpread)),
  );
  return cycles.flatMap((cycle) => {
    const { first, lasts, period, kind } = cycle;
    const short = `each run measures ${timeText(seconds)}, but ${cycleText(cycle)}`;
    const [cause, length, needed] =
      first === null
        ? [isTooRare(cycle, seconds, loads.length) && short, "at least", neededSeconds(cycle, loads.length)]
        : [
            lasts > 0 ? misweighted(cycle, first, loads) : !isWhole(seconds / period, NOTABLE) && short,
            "a multiple of",
            period,
          ];
    const requests = Number(((needed * operations) / seconds).toPrecision(2)).toLocaleString("en-US");
    const message = `${cause}, so the results do not hold in the long run; set duration to ${length} ${timeText(needed)}, which takes about ${requests} requests per run`;
    // An open loop keeps its throughput through a stall or a slow phase.
    const onlyDelays = ["stalls", "protocol"].includes(kind) && e.isOpen;
    const metrics =
      kind === "protocol" ? [...LATENCY_NAMES, ...ownMetricsOf(system.protocol)] : LATENCY_NAMES;
    return cause ? warningOf(CODES[kind], message, onlyDelays ? { metrics } : {}) : [];
  });
}

export const cycleRules: readonly Rule[] = [CODES.fault, CODES.stalls, CODES.protocol].map((code) => ({
  code,
  regimes: STREAMS,
  effect: "warn",
  check: (e) => unrepresentedCycles(e).filter((one) => one.code === code),
}));

/** Warns that a measured capacity leaves out a cycle. */
export const omittedCycleWarning = (cycle: Cycle): Warning =>
  warningOf(
    CODES[cycle.kind],
    `the capacity may be too high: ${cycleText(cycle)}, and the runs at full load cannot cover that; measure the throughput with many users and a duration of ${timeText(secondsFor(cycle))}`,
    { metrics: ["capacity"] },
  );

/** Whether the runs last whole cycles of the protocol, or are spread over one. A drift within it then biases no mean. */
export const coversCycles = (e: Evidence): boolean =>
  e.isSpread ??
  cyclesOf(e.system).some(({ kind, period }) => kind === "protocol" && isWhole(secondsOf(e) / period, 0.02));

/** Whether every run that was measured by time ended with no backlog to speak of. */
export const hasDrained = ({ duration, summaries }: Runs): boolean =>
  summaries.every(
    ({ cut, load, seconds }) =>
      !cut && Number(seconds) - Number(load?.from) < (1 + DRAINED) * Number(duration),
  );

/** Returns how many periods of a repeating schedule the runs measured by time, or NaN if they did not. */
export const periodsOf = ({ duration, workload: { arrivals } }: Runs): number =>
  arrivals.process === "schedule" && arrivals.every !== null ? Number(duration) / arrivals.every : Number.NaN;

export const isWhole = (count: number, tolerance: number): boolean =>
  Math.abs(count - Math.round(count)) < tolerance * count;

const neededSeconds = (cycle: Cycle, runs: number): number =>
  Math.max(secondsFor(cycle), (MIN_TAIL_EVENTS * cycle.period) / cycle.sources / runs);

function isTooRare(cycle: Cycle, seconds: number, runs: number): boolean {
  const { period, lasts, sources, isMemoryless } = cycle;
  return isMemoryless
    ? seconds < 5 * lasts || (runs * seconds * sources) / period < MIN_TAIL_EVENTS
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
