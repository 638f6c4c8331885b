/** Measures the capacity of a system in one run. Workers execute this module. */
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { MACHINE_RESOURCES, type ResourceUse } from "../../simulation/timed/load-watch.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { coveringCycles, cyclesOf, isAffordable } from "../planning/cycles.ts";
import { type Cycle, faultCycles, isPermanent } from "../planning/fault-cycles.ts";

/** A run that reveals the capacity of a system. */
export interface SaturatedRun {
  readonly workload: WorkloadSpec;
  readonly warmUp: number;
  readonly operations: number;
  /** Seconds for which the run measures, if it covers the system's cycles. `operations` is then an estimate. */
  readonly duration?: number;
  /** Time in seconds before which nothing is measured. */
  readonly warmUpUntil?: number;
  /** Time in seconds before which the clients send nothing, so that the run meets a later phase of a cycle. */
  readonly idleUntil?: number;
  /** Present if the run is only close to the capacity, which follows from the utilization of its busiest resource. */
  readonly isByLaw?: true;
  /** Present if the run includes the recurring faults. */
  readonly recurs?: true;
  /** A cycle that could lower the capacity, but that is too long for a run to cover. */
  readonly omits?: Cycle;
  /** Limit on the simulated time, in seconds. */
  readonly maxSeconds: number;
  /**
   * A resource that limits the capacity although replies do not wait for it, such as the CPU of a slow follower.
   * If it counts its jobs, the run overloads it. Otherwise, the run stays below the capacity, and the utilization law
   * extrapolates.
   */
  readonly background?: Pick<ResourceUse, "name" | "role">;
  /**
   * Present if the run leaves out the stalls. It gives their fraction of the time, which the capacity loses, and
   * the relative error that this deduction may have.
   */
  readonly stalled?: { readonly fraction: number; readonly doubt: number };
}

const MAX_EVENTS = 2e8;

/** Keeps only the faults that last for the whole run, because a capacity describes a steady state. */
export function steadySystem({ faults = [], ...system }: SystemSpec): SystemSpec {
  return faults.some(isPermanent) ? { ...system, faults: faults.filter(isPermanent) } : system;
}

/** Keeps the faults that are part of a steady state, because they last or recur for the whole run. */
export const recurringSystem = (system: SystemSpec): SystemSpec => ({
  ...system,
  faults: (system.faults ?? []).filter(
    (fault) => isPermanent(fault) || faultCycles({ ...system, faults: [fault] }).length > 0,
  ),
});

export const withoutStalls = ({ cpu: { stalls: _, ...cpu }, ...system }: SystemSpec): SystemSpec => ({
  ...system,
  cpu,
});

export interface SaturatedResult extends RunResult {
  /** The mean latency, and the mean if each request is weighted by its latency. Users spend their time in such requests. */
  readonly latency: { readonly mean: number; readonly decisive: number };
}

export function runSaturated(
  protocol: AnyProtocol,
  system: SystemSpec,
  run: SaturatedRun,
  seed: number,
  maxEvents = MAX_EVENTS,
): SaturatedResult {
  const { workload, stalled, recurs, omits: _, background: __, isByLaw: ___, ...lengths } = run;
  const maxSeconds = run.maxSeconds + (run.idleUntil ?? 0);
  const steady = recurs ? recurringSystem(system) : steadySystem(system);
  const sums = new Float64Array(3);
  const completion = (_commit: number, latency: number): void => {
    sums[0]++;
    sums[1] += latency;
    sums[2] += latency ** 2;
  };
  const options = { seed, ...lengths, maxSeconds, maxEvents, completion, history: "off" } as const;
  const result = simulateRun(protocol, stalled ? withoutStalls(steady) : steady, workload, options);
  return { ...result, latency: { mean: sums[1] / sums[0], decisive: sums[2] / sums[1] } };
}

/** Returns the capacity that a run shows, in successful requests per second. */
export function capacityIn(
  { background, stalled, isByLaw }: SaturatedRun,
  { throughput, load }: RunResult,
): number {
  if (isByLaw) return throughput / (load?.resources[0]?.utilization || 1);
  const used = load?.resources.find(
    ({ name, role }) => name === background?.name && role === background.role,
  );
  // Of the jobs that arrive at an overloaded queue, the capacity is the part that leaves it.
  const demand = used?.arrived
    ? used.arrived / Math.max(1, used.arrived - used.backlog[2] + Number(used.initial))
    : used?.utilization || 1;
  return (throughput * (1 - (stalled?.fraction ?? 0))) / demand;
}

/**
 * Lengthens a run so that it covers whole cycles of a system, apart from stalls. If one of them would take too many
 * requests, the run stays as it is and names that cycle.
 *
 * @param rate the highest throughput during a cycle, in requests per second
 */
export function overCycles(run: SaturatedRun, given: SystemSpec, rate: number): SaturatedRun {
  const system = withoutStalls(given);
  const cycles = cyclesOf(system);
  // A run that extrapolates from a background resource stays below the capacity, so it would hide the loss.
  const omits = cycles.find((cycle) => run.background !== undefined || !isAffordable(cycle, system, rate));
  if (omits !== undefined) return { ...run, omits };
  const { operations, warmUpUntil = 0, duration = operations / rate } = coveringCycles(run, system, rate);
  const maxSeconds = run.maxSeconds + 2 * (duration + warmUpUntil);
  const recurs = faultCycles(system).length > 0;
  return { ...run, warmUpUntil, operations, duration, maxSeconds, ...(recurs && { recurs }) };
}

/** Returns the jobs in one unit of a resource's backlog. A machine reports seconds of work, unless its CPU queues jobs. */
export function jobsPerUnit(name: string, { cpu, machines = [] }: SystemSpec, rate: number): number {
  const queuesJobs = [{ cpu }, ...machines].some((one) => (one.cpu?.cores ?? 1) > 1 || one.cpu?.stalls);
  return (name === "CPU" ? !queuesJobs : MACHINE_RESOURCES.includes(name)) ? rate : 1;
}

/** Whether a resource's backlog grows beyond the work of the requests that are still in flight. */
export function fallsBehind(
  { name, utilization, backlog: [middle, late, end] }: ResourceUse,
  { throughput }: RunResult,
  users: number,
  system: SystemSpec,
): boolean {
  const unit = jobsPerUnit(name, system, throughput);
  const inFlight = unit === 1 ? users * system.network.placement.length : users / unit;
  return utilization > 0.99 && middle < late && late < end && end > 1.25 * middle && end > 1.5 * inFlight;
}
