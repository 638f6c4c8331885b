/** Describes a capacity that was found, and how precise it is. */

import type { WorkloadSpec } from "../../core/spec/system.ts";
import type { ResourceUse } from "../../simulation/timed/load-watch.ts";
import type { RunResult } from "../../simulation/timed/run.ts";
import type { SaturatedRun } from "./saturated-run.ts";

/** A run at the capacity, and what it found. */
export interface Saturation {
  readonly run: SaturatedRun;
  /** Successful requests per second. */
  readonly capacity: number;
  /** Relative half-width of the 95% confidence interval of the capacity. Absent until other seeds have been run. */
  readonly margin?: number;
  /** Fraction of the successes by which `run` leads a constant rate, as when it ends inside a quota's window. */
  readonly lead?: number;
  /** The resource that limits the capacity, or null if it is none that runs observe, as with a lock. */
  readonly limit: ResourceUse | null;
  /** Events per request in `run`. It sets the event limit for repeats with other seeds. */
  readonly eventsPerRequest?: number;
  /** Present if two costly runs agree so well that a `load` needs no other seeds. */
  readonly isAgreed?: true;
  /** Present if few requests visit the bottleneck, so that a single run is imprecise. */
  readonly isRare?: true;
  readonly slowWait?: RunResult["slowWait"];
  /** The mean latency of the ordinary runs that confirmed the capacity, in seconds. */
  readonly latency?: number;
  /** Present if ordinary runs did not confirm the capacity. */
  readonly doubt?: NonNullable<NonNullable<WorkloadSpec["load"]>["doubt"]>;
}

/** The confidence level of a capacity's `margin`. */
export const CAPACITY_LEVEL = 0.95;
/** Ratio to the best throughput so far that counts as no loss. */
export const TIE = 0.97;

/** Whether a closed loop keeps a resource always busy. */
export const isFull = ({ run, limit }: Saturation): boolean =>
  run.workload.arrivals.process === "closed" && (limit?.utilization ?? 0) > 0.99;

/** Returns the relative error of the search itself, which more runs do not reduce. */
export const resolutionOf = (found: Saturation): number =>
  (isFull(found) ? 0.01 : 1 - TIE) + (found.run.stalled?.doubt ?? 0) + (found.lead ?? 0);

/** Returns a capacity with the bounds that its noise and the resolution of the search allow. */
export function boundsOf(found: Saturation): Record<"mean" | "low" | "high", number> {
  const error = found.capacity * Math.hypot(resolutionOf(found), found.margin ?? 0);
  return { mean: found.capacity, low: found.capacity - error, high: found.capacity + error };
}
