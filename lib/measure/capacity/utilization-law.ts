/**
 * Finds a capacity by the utilization law: the throughput divided by the utilization of the busiest resource. The law
 * holds if the work per request does not depend on the load, which two runs with different loads must show.
 */

import type { Saturation } from "./saturation.ts";
import type { Costs, Subject } from "./trials.ts";
import {
  attempt,
  busiestIn,
  COSTLY_EVENTS,
  FULL,
  keepsUp,
  MAX_USERS,
  MIN_OPERATIONS,
  MIN_USERS,
  openLoop,
  saturationIn,
  type Trial,
} from "./trials.ts";

/** Relative difference up to which two runs agree on the work per request. */
export const AGREEMENT = 0.03;
/** The fraction of the law's capacity at which an open run checks it. */
const NEAR = 0.975;
/** The length of that run, as a multiple of the requests in flight. */
const ROUNDS = 3;
/** Utilization below which four times the users would still leave the busiest resource some rest. */
const FAR_BELOW = 0.25;

/** Returns the seconds that the busiest resource spends on each request. */
const demandIn = (run: Costs): number => busiestIn(run) / run.throughput;

/** Whether the busiest resources of two runs spend the same time on each request. */
export const agrees = (one: Costs, other: Costs): boolean =>
  Math.abs(demandIn(one) / demandIn(other) - 1) <= AGREEMENT;

/** Whether a run that agrees with the one before it may end the search. */
export function mayEndEarly(
  { isForLoad, scale = 1, slow, pauses }: Subject,
  { run, result }: Trial,
): boolean {
  const { arrivals } = run.workload;
  // Rare visits and slow events make the work of a short run a matter of chance.
  if (!isForLoad || scale > 1 || slow || pauses) return false;
  const isLoaded = arrivals.process !== "closed" || arrivals.clients > MIN_USERS;
  return isLoaded && result.operations.failed === 0;
}

/** Whether the law may give the capacity, because more load left the work per request unchanged. */
export const isLevel = (subject: Subject, now: Trial, before: Costs): boolean =>
  mayEndEarly(subject, now) && !now.result.load?.resources[0]?.batches && agrees(now.result, before);

/** Whether the bottleneck is so busy that more load could add at most 3%. A `load` then needs no overloaded run. */
export const isNearlyFull = ({ limit }: Pick<Saturation, "limit">): boolean =>
  limit !== null && limit.utilization >= FULL && !limit.batches;

/** Whether saturating a system would take many more users, and nothing has slowed the present ones yet. */
export const isFarBelow = (now: Costs, before: Costs): boolean =>
  busiestIn(now) < FAR_BELOW && now.throughput > 2 * before.throughput;

/** Returns the capacity that the law gives for a run in which a resource is nearly full. */
export const byLaw = ({ run, result }: Trial): Saturation => ({
  ...saturationIn({ run: { ...run, isByLaw: true }, result }),
  capacity: 1 / demandIn(result),
  ...(result.events > COSTLY_EVENTS && { isAgreed: true }),
});

/** Offers nearly the capacity that the law gives for a closed run. Returns null if the system does not sustain it. */
export function nearLaw(subject: Subject, closed: Trial, users: number): Saturation | null {
  // By Little's law, this many requests are in flight at the capacity.
  const inFlight = users / busiestIn(closed.result);
  if (inFlight > MAX_USERS) return null;
  const operations = Math.max(MIN_OPERATIONS, Math.ceil(ROUNDS * inFlight));
  const like = { ...closed.run, warmUp: Math.ceil(2 * inFlight) };
  const run = openLoop(subject, NEAR / demandIn(closed.result), operations, like);
  const result = attempt(subject, run, closed.result);
  const holds = result !== null && keepsUp(result, closed.result) && agrees(result, closed.result);
  return holds && busiestIn(result) < 0.999 ? byLaw({ run, result }) : null;
}
