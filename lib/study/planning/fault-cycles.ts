/**
 * Chooses run lengths for systems with recurring faults. Such faults are part of the steady state, so a run
 * must spend the same fraction of its time under them as the system does in the long run.
 */
import { meanOf } from "../../core/distributions.ts";
import type { FaultSpec } from "../../core/spec/fault-types.ts";
import type { SystemSpec } from "../../core/spec/system.ts";

/** Returns whether a fault, once started, lasts until the end of the run. */
export const neverEnds = ({ when }: FaultSpec): boolean =>
  when.times === "scheduled" && when.lasts === null && when.until === null;

/** Returns whether a fault is active for the whole run. */
export const isPermanent = (fault: FaultSpec): boolean =>
  neverEnds(fault) && fault.when.times === "scheduled" && fault.when.at === 0;

/** The timing of a recurring fault. Times are in seconds, and are means for a random fault. */
export interface FaultCycle {
  readonly name: string;
  /** Time from one start of the fault to the next. */
  readonly period: number;
  readonly lasts: number;
  /** Time of the first start. Null for a random fault. */
  readonly first: number | null;
  /** Number of nodes that fail independently. */
  readonly sources: number;
  /** True if the time to failure is exponential, so that a new node fails as often as an old one. */
  readonly isMemoryless: boolean;
}

interface Lengths {
  readonly warmUp: number;
  readonly operations: number;
}

/** Upper limit on the default run length for recurring faults, in requests. */
const MAX_REQUESTS = 200_000;
/**
 * If a run spans more than this many periods of a recurring fault, it does not matter that the last period is
 * incomplete.
 */
const MANY_PERIODS = 20;

export function faultCycles({ faults = [], network }: SystemSpec): FaultCycle[] {
  return faults.flatMap((fault) => cycleOf(fault, network.placement.length) ?? []);
}

function cycleOf(fault: FaultSpec, nodes: number): FaultCycle | null {
  const { fault: name, when } = fault;
  if (when.until !== null) return null;
  if (when.times === "scheduled") {
    const { every: period, lasts, at: first } = when;
    if (period === null || lasts === null) return null;
    return { name, period, lasts, first, sources: 1, isMemoryless: false };
  }
  const lasts = meanOf(when.mttr);
  const sources = "node" in fault && fault.node === "each" ? (fault.nodes?.length ?? nodes) : 1;
  const isMemoryless = when.mttf.distribution === "exponential";
  return { name, period: meanOf(when.mttf) + lasts, lasts, first: null, sources, isMemoryless };
}

/**
 * Returns the seconds that a run must measure to represent a recurring fault. Every run starts with all nodes
 * up, which biases the result. The run must be long enough to make that bias negligible.
 */
export const secondsFor = ({ period, lasts, first, sources, isMemoryless }: FaultCycle): number =>
  first !== null ? period : Math.max(10 * lasts, isMemoryless ? (2 * period) / sources : 3 * period);

/**
 * Lengthens the warm-up and the run so that they represent the recurring faults. For scheduled faults, the
 * run covers a whole number of periods. If the result would be too long, returns the lengths unchanged, and
 * the diagnosis warns later.
 *
 * @param rate requests per second
 */
export function coveringFaults(lengths: Lengths, system: SystemSpec, rate: number): Lengths {
  const cycles = faultCycles(system);
  if (cycles.length === 0) return lengths;
  // Extend the warm-up only if all faults recur. Otherwise, a one-time fault could fall inside the extended
  // warm-up and go unmeasured.
  const allRecur = cycles.length === system.faults?.filter((fault) => !isPermanent(fault)).length;
  const start = allRecur ? Math.max(...cycles.map(({ first, lasts }) => first ?? 2 * lasts)) : 0;
  let warmUp = Math.max(lengths.warmUp, rate * start);
  let operations = Math.max(lengths.operations, ...cycles.map((cycle) => rate * secondsFor(cycle)));
  const [slowest] = cycles.filter(({ first }) => first !== null).sort((a, b) => b.period - a.period);
  const period = rate * (slowest?.period ?? 0);
  if (operations < MANY_PERIODS * period) {
    operations = Math.ceil(operations / period) * period;
    if (allRecur) warmUp = rate * quietTimeAfter(warmUp / rate, slowest);
  }
  return Math.max(warmUp, operations) <= MAX_REQUESTS ? { warmUp, operations } : lengths;
}

/**
 * Returns the next quiet time after `time`. A quiet time lies three quarters of the way from the end of a
 * scheduled fault to the fault's next start. Measuring should start and end at such times. Run lengths are
 * counted in requests, so the actual start and end times vary. The margin keeps them clear of the fault and
 * its backlog.
 */
function quietTimeAfter(time: number, { first, period, lasts }: FaultCycle): number {
  const quiet = (first ?? 0) - (period - lasts) / 4;
  return quiet + Math.ceil((time - quiet) / period) * period;
}
