/** Variants of a workload that sizing asks about: its peak, and a multiple of it. */
import { inEveryRole } from "../../core/load-roles.ts";
import type { WorkloadSpec } from "../../core/system.ts";

/** Multiplies the rate of a load, or its number of closed-loop clients. */
export const scaled = (load: WorkloadSpec, factor: number): WorkloadSpec =>
  factor === 1 ? load : inEveryRole(load, (one) => scaledOne(one, factor));

function scaledOne(load: WorkloadSpec, factor: number): WorkloadSpec {
  const { arrivals } = load;
  if (arrivals.process === "mixed") return load; // its roles are scaled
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

/** Arrivals that a peak must hold at least, and the part of a record that counts as one. */
const LEAST_AT_PEAK = 1000;
const PEAK = 1 / 24;

/** The highest load of a day: its highest rate, or the recorded requests of its busiest hour. Other loads are always the same. */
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
  const span = (instants[instants.length - 1] - instants[0]) * PEAK;
  let [from, to, rate] = [0, instants.length - 1, 0];
  for (let first = 0, next = LEAST_AT_PEAK; next < instants.length; next++) {
    while (next - first > LEAST_AT_PEAK && instants[next] - instants[first] > span) first++;
    const here = (next - first) / (instants[next] - instants[first]);
    if (here > rate) [from, to, rate] = [first, next, here];
  }
  if (rate === 0) return load; // few requests are their own peak
  return {
    ...load,
    arrivals: {
      process: "replay",
      rate,
      instants: instants.slice(from, to + 1).map((at) => at - instants[from]),
    },
  };
}
