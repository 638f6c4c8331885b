/** Derives the workloads that sizing needs: the peak load, and a scaled load for the headroom check. */
import { inEveryRole } from "../../core/spec/load-roles.ts";
import { LoadSchedule } from "../../core/spec/load-schedule.ts";
import type { WorkloadSpec } from "../../core/spec/system.ts";

/** Multiplies a workload's arrival rate, or its number of closed-loop clients, by `factor`. */
export const scaled = (load: WorkloadSpec, factor: number): WorkloadSpec =>
  factor === 1 ? load : inEveryRole(load, (one) => scaledOne(one, factor));

function scaledOne(load: WorkloadSpec, factor: number): WorkloadSpec {
  const { arrivals } = load;
  if (arrivals.process === "mixed") return load; // The caller scales each client role separately.
  if (arrivals.process === "closed")
    return { ...load, arrivals: { ...arrivals, clients: Math.ceil(arrivals.clients * factor) } };
  const rate = arrivals.rate * factor;
  if (arrivals.process === "schedule")
    return {
      ...load,
      arrivals: {
        ...arrivals,
        rate,
        points: arrivals.points.map(([at, one]) => [at, one * factor] as const),
      },
    };
  if (arrivals.process === "replay")
    return { ...load, arrivals: { ...arrivals, rate, instants: arrivals.instants.map((at) => at / factor) } };
  return { ...load, arrivals: { ...arrivals, rate } };
}

/**
 * Minimum number of arrivals in the peak window of a trace. The window normally spans 1/24 of the trace's
 * duration.
 */
const MIN_PEAK_ARRIVALS = 1000;
const PEAK_FRACTION = 1 / 24;

/**
 * Returns a workload at its peak: a schedule's highest rate, or the busiest 1/24 of a replayed trace. Other
 * workloads are returned unchanged.
 */
export const atPeak = (load: WorkloadSpec): WorkloadSpec => inEveryRole(load, peakOf);

function peakOf(load: WorkloadSpec): WorkloadSpec {
  const { arrivals } = load;
  if (arrivals.process === "schedule")
    return {
      ...load,
      arrivals: { process: "poisson", rate: Math.max(...arrivals.points.map(([, rate]) => rate)) },
    };
  if (arrivals.process !== "replay") return load;
  const { instants } = arrivals;
  const span = (instants[instants.length - 1] - instants[0]) * PEAK_FRACTION;
  let from = 0;
  let to = instants.length - 1;
  let rate = 0;
  for (let first = 0, next = MIN_PEAK_ARRIVALS; next < instants.length; next++) {
    while (next - first > MIN_PEAK_ARRIVALS && instants[next] - instants[first] > span) first++;
    const here = (next - first) / (instants[next] - instants[first]);
    if (here > rate) {
      from = first;
      to = next;
      rate = here;
    }
  }
  if (rate === 0) return load; // The trace is too short to have a distinct peak.
  return {
    ...load,
    arrivals: {
      process: "replay",
      rate,
      instants: instants.slice(from, to + 1).map((at) => at - instants[from]),
    },
  };
}

/** A constant load that stands for a fraction of a schedule's requests. */
export interface LoadLevel {
  readonly workload: WorkloadSpec;
  readonly weight: number;
}

/** Number of steps from a schedule's lowest load level to its highest. */
const LEVEL_STEPS = 24;
const SAMPLES_PER_STEP = 100;

/**
 * Approximates a schedule by constant loads, from its lowest rate to its peak. Each step between two levels
 * covers the same number of requests. Returns null for other workloads, and for several client roles.
 */
export function loadLevels(load: WorkloadSpec): LoadLevel[] | null {
  const { arrivals } = load;
  if (arrivals.process !== "schedule" || load.roles !== undefined) return null;
  const schedule = new LoadSchedule(arrivals);
  const count = LEVEL_STEPS * SAMPLES_PER_STEP;
  const rates = Array.from(
    { length: count },
    (_, i) => schedule.at(schedule.timeOf(((i + 0.5) / count) * schedule.whole)).rate,
  ).sort((a, b) => a - b);
  const below = Array.from({ length: LEVEL_STEPS }, (_, step): LoadLevel => {
    const rate = rates[step * SAMPLES_PER_STEP];
    return {
      workload: { ...load, arrivals: { process: "poisson", rate } },
      weight: (step === 0 ? 0.5 : 1) / LEVEL_STEPS,
    };
  });
  return [{ workload: peakOf(load), weight: 0.5 / LEVEL_STEPS }, ...below];
}
