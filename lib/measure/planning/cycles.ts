/**
 * Chooses run lengths for systems that change over time. Recurring faults, stalls, and a protocol's own cycle are
 * part of the steady state, so a run must spend the same fraction of its time in each phase as the system does.
 */

import { meanOf } from "../../core/distributions.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { SpreadRun } from "../../simulation/settling.ts";
import { allRecur, type Cycle, faultCycles } from "./fault-cycles.ts";

/** The length of a run. `warmUp` and `operations` are numbers of requests. */
export interface RunLengths {
  readonly warmUp: number;
  readonly operations: number;
  /** Seconds for which the run measures. If present, `operations` is only the expected number. */
  readonly duration?: number;
  /** Simulated time in seconds before which nothing is measured, even if the warm-up requests are done. */
  readonly warmUpUntil?: number;
}

/** Number of requests that a run may always take to cover its cycles. */
export const CHEAP_REQUESTS = 200_000;
/** Upper limits for a small system: on the requests of a run, and on their product with the number of nodes. */
const MAX_REQUESTS = 2.5e6;
const MAX_COST = 5e6;
/** If a run spans this many periods, it does not matter that the last one is incomplete. */
export const MANY_PERIODS = 20;
/** Expected memoryless faults in a run. Five runs must see ten, also if they end a little early by chance. */
const FAULTS_PER_RUN = 2.2;

const periodic = (kind: Cycle["kind"], period: number): Cycle[] =>
  period > 0 ? [{ kind, name: kind, period, lasts: 0, first: 0, sources: 1, isMemoryless: false }] : [];

/** Lists everything that recurs in a system and, if it is given, in its workload. */
export function cyclesOf(system: SystemSpec, workload?: WorkloadSpec): Cycle[] {
  const { cpu, network, protocol, settings } = system;
  const stalls = (cpu.stalls ? [cpu.stalls] : []).map(
    ({ every, lasts }): Cycle => ({
      kind: "stalls",
      name: "stalls",
      period: every,
      lasts: meanOf(lasts),
      first: null,
      sources: network.placement.length,
      isMemoryless: true,
    }),
  );
  return [
    ...faultCycles(system),
    ...stalls,
    ...periodic("protocol", protocolNamed(protocol).cycle?.(settings) ?? 0),
    ...periodic("schedule", workload?.arrivals.process === "schedule" ? (workload.arrivals.every ?? 0) : 0),
  ];
}

/**
 * Returns the seconds that a run must measure to represent a cycle. Every run starts with all nodes up, which
 * biases the result of a random one. The run must be long enough to make that bias negligible.
 */
export const secondsFor = ({ period, lasts, first, sources, isMemoryless }: Cycle): number =>
  first !== null
    ? period
    : Math.max(10 * lasts, isMemoryless ? (FAULTS_PER_RUN * period) / sources : 3 * period);

/** Whether a run at a rate can cover a cycle within the limits on its requests. */
export function isAffordable(cycle: Cycle, { network }: SystemSpec, rate: number): boolean {
  const most = Math.max(CHEAP_REQUESTS, Math.min(MAX_REQUESTS, MAX_COST / network.placement.length));
  return rate * Math.max(secondsFor(cycle), startOf(cycle)) <= most;
}

/** Number of spread runs from which their pairs give the interval. Fewer runs count as independent, which is cautious. */
export const PAIRED_RUNS = 12;
/** Number of requests in a cycle above which spread runs cost less than runs that cover it after a warm-up of one. */
const SPREAD_REQUESTS = 10_000;

/**
 * Whether runs should start at different phases of the protocol's cycle, instead of covering it. A fault could act on the
 * part of the cycle that such a run skips, as a drifting clock does.
 *
 * @param prefersWhole whether the runs must cover the cycle if they can, as a point's only run must
 */
export function needsSpreading(
  system: SystemSpec,
  rate: number,
  asked: readonly { readonly measure: string; readonly statistic: string }[],
  prefersWhole: boolean,
): boolean {
  const { startsInCycle, measures } = protocolNamed(system.protocol);
  if (!startsInCycle || (system.faults ?? []).length > 0) return false;
  if (asked.some(({ measure }) => measures?.[measure]?.needsCycle)) return false;
  const cycles = cyclesOf(system);
  const own = cycles.find(({ kind }) => kind === "protocol");
  if (own === undefined) return false;
  // Pairs of runs narrow only the interval of a mean.
  const areMeans = asked.every(({ statistic }) => statistic === "mean");
  const isCheaper = areMeans && !prefersWhole && cycles.length === 1 && rate * own.period > SPREAD_REQUESTS;
  return isCheaper || !isAffordable(own, system, rate);
}

/** Describes one of the runs that are spread over the cycle of a system with open arrivals. */
export function spreadRun(
  {
    system,
    workload,
    warmUp,
    operations,
  }: RunLengths & { readonly system: SystemSpec; readonly workload: WorkloadSpec },
  index: number,
): SpreadRun {
  const period = protocolNamed(system.protocol).cycle?.(system.settings) ?? Number.POSITIVE_INFINITY;
  const { rate } = workload.arrivals as { readonly rate: number };
  return { index, middle: (warmUp + operations / 2) / rate / period };
}

/** Returns the factor by which a run that covers cycles is longer than a cheap one. Such runs must be fewer. */
export const costFactorOf = (system: SystemSpec, operations: number): number =>
  operations > CHEAP_REQUESTS && cyclesOf(system).length > 0 ? operations / CHEAP_REQUESTS : 1;

/**
 * Lengthens the warm-up and the run so that they represent the cycles, and measures whole periods of scheduled ones.
 *
 * @param rate requests per second
 * @param cycles by default, those of the system that are affordable. The diagnosis warns of the others.
 */
export function coveringCycles(
  lengths: RunLengths,
  system: SystemSpec,
  rate: number,
  cycles: readonly Cycle[] = cyclesOf(system).filter((cycle) => isAffordable(cycle, system, rate)),
): RunLengths {
  if (cycles.length === 0) return lengths;
  const warmUpUntil = allRecur(system) ? Math.max(...cycles.map(startOf)) : 0;
  const start = { warmUp: lengths.warmUp, ...(warmUpUntil > 0 && { warmUpUntil }) };
  const seconds = Math.max(lengths.operations / rate, ...cycles.map(secondsFor));
  const period = Math.max(0, ...cycles.map((one) => (one.first === null ? 0 : one.period)));
  if (seconds >= MANY_PERIODS * period)
    return { ...start, operations: Math.max(lengths.operations, Math.ceil(rate * seconds - 1e-6)) };
  const duration = Math.ceil(seconds / period - 1e-9) * period;
  return { ...start, operations: Math.ceil(rate * duration), duration };
}

/** Returns the time from which a run looks as it does in any later period. */
function startOf({ kind, first, period, lasts }: Cycle): number {
  if (first === null) return kind === "stalls" ? 0 : 2 * lasts;
  // All nodes boot in the same phase, and spread out during the first period.
  if (kind === "protocol") return period;
  // This instant lies three quarters of the way from the end of a fault to its next start.
  return Math.max(0, first - (period - lasts) / 4);
}
