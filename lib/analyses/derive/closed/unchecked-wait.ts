/** Estimates how long a request waits behind others, which traces of single requests do not show. */
import { meanOf } from "../../../core/distributions.ts";
import type { ArrivalSpec } from "../../../core/spec/system.ts";

/** The costs of a request that is alone, in seconds. */
export interface Alone {
  readonly latency: number;
  /** The time at the busiest resource. */
  readonly demand: number;
}

/** Returns the rate at which a request meets others. Bursts and schedules have no such rate. */
function meetingRate(arrivals: ArrivalSpec, latency: number): number {
  switch (arrivals.process) {
    case "poisson":
      return arrivals.rate;
    case "deterministic":
      return arrivals.rate * latency < 1 ? 0 : arrivals.rate;
    case "closed":
      return (arrivals.clients - 1) / (latency + meanOf(arrivals.think));
    default:
      return Number.POSITIVE_INFINITY;
  }
}

/**
 * Returns the M/M/1 wait at the busiest resource. That is twice the wait of M/D/1, which leaves room for other queues.
 *
 * @param p the probability of a quantile, or nothing for the mean
 */
export function possibleWait(arrivals: ArrivalSpec, { latency, demand }: Alone, p?: number): number {
  if (demand === 0) return 0;
  const load = meetingRate(arrivals, latency) * demand;
  if (load >= 1) return Number.POSITIVE_INFINITY;
  return (demand / (1 - load)) * (p === undefined ? load : Math.max(0, Math.log(load / (1 - p))));
}
