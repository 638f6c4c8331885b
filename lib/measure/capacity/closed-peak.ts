/**
 * Finds the peak throughput over the number of requests in flight. A closed loop keeps the bottleneck busy without
 * overloading it, so this needs no knowledge of the resource, which may be a lock or a window.
 */

import { DomainError } from "../../core/errors.ts";
import type { RunResult } from "../../simulation/timed/run.ts";
import { isGathering, luckOf, requestsPerVisit } from "./flow-balance.ts";
import { belowLimit, withoutLockstep } from "./open-peak.ts";
import { fallsBehind, runSaturated } from "./saturated-run.ts";
import type { Saturation } from "./saturation.ts";
import { TIE } from "./saturation.ts";
import { overPeriods } from "./slow-events.ts";
import type { Costs, Subject, Trial } from "./trials.ts";
import {
  attempt,
  busiestIn,
  COLLAPSE,
  COSTLY_EVENTS,
  closedLoop,
  FULL,
  GAIN,
  limitIn,
  MAX_EVENTS,
  MAX_OPERATIONS,
  MAX_USERS,
  MIN_OPERATIONS,
  MIN_USERS,
  saturationIn,
  unlimited,
} from "./trials.ts";
import { AGREEMENT, byLaw, isFarBelow, isLevel, mayEndEarly, nearLaw } from "./utilization-law.ts";

/** From this number on, the users double in each step. Below it, they quadruple. */
const MANY_USERS = 1024;
/** Number of visits by each user after which their moving to the bottleneck adds under 1% to a run's throughput. */
const SETTLED_ROUNDS = 100;

/** Repeats a trial over whole periods of the subject's slow event. */
function covered({ protocol, system, slow }: Subject, trial: Trial): Trial {
  const run = overPeriods(trial.run, slow, trial.result.throughput);
  return { run, result: run.duration === undefined ? trial.result : runSaturated(protocol, system, run, 0) };
}

/** Returns the factor by which a run can be lengthened. */
const roomOf = ({ run, result }: Trial): number =>
  Math.min(MAX_OPERATIONS / run.operations, MAX_EVENTS / result.events);

/** Runs a closed loop, and lengthens it while its users are still gathering at a queue. Returns null if it collapses. */
function balanced(subject: Subject, users: number, best: Trial | undefined): Trial | null {
  const { system, scale = 1 } = subject;
  const run = closedLoop(subject, users, best?.result.throughput ?? 0);
  const result = attempt(subject, run, best?.result);
  if (result === null) return null;
  // A small quota can run out during the warm-up. Its successes still give a first rate for the longer runs.
  if (subject.pauses && best === undefined && result.throughput === 0)
    return { run, result: { ...result, throughput: result.operations.ok / (result.load?.to ?? Infinity) } };
  // A full resource with a known work per request gives the capacity, wherever the users still gather.
  const isKnown = best && busiestIn(result) >= FULL && isLevel(subject, { run, result }, best.result);
  if (isKnown) return { run, result };
  const isLagging = result.load?.resources.some((resource) => fallsBehind(resource, result, users, system));
  // The queue of a few users changes by chance. So does a long run's, which cannot raise its throughput by much.
  const mayMislead =
    users >= MIN_USERS && run.operations < SETTLED_ROUNDS * users * requestsPerVisit(result, system);
  if (isLagging || !mayMislead || !isGathering(result, users, system)) return { run, result };
  return roomOf({ run, result }) < 2 ? null : balanced({ ...subject, scale: 4 * scale }, users, best);
}

/** Ratio of the busiest resource's time per request in two runs, below which batches are still growing. */
const CHEAPER = 0.9;

const isCheaper = (now: Costs, before: Costs): boolean =>
  busiestIn(now) / now.throughput < (CHEAPER * busiestIn(before)) / before.throughput;

/**
 * Whether more users made requests cheaper, and left every resource with spare time. The users then travel in a
 * few large batches, so a flat throughput may rise again.
 */
export const isStillBatching = (now: Costs, before: Costs): boolean =>
  limitIn(now) === null && isCheaper(now, before);

/** Ratio of throughputs that the brevity of a run with many users does not explain. */
const JUMP = 1.25;

/** Whether a user's own code serves far more under a long backlog, as a server does that only then begins to batch. */
function gainsFromBacklog(subject: Subject, users: number, best: Trial): boolean {
  const { protocol, pauses, slow, scale = 1 } = subject;
  if (!protocol.isUserDefined || pauses || slow || scale > 1 || users >= MANY_USERS) return false;
  const { throughput } = best.result;
  const crowded = attempt(subject, closedLoop(subject, MANY_USERS, throughput), best.result);
  return crowded !== null && crowded.operations.failed === 0 && crowded.throughput > JUMP * throughput;
}

/** Whether two runs are too costly to repeat for a `load`, and have the same throughput. */
const isCostlyPlateau = (subject: Subject, before: Trial, now: Trial): boolean =>
  mayEndEarly(subject, now) &&
  now.result.events > COSTLY_EVENTS &&
  Math.abs(now.result.throughput / before.result.throughput - 1) <= AGREEMENT;

/** Returns the mean of two such runs. Later runs follow the one with fewer users, which is shorter. */
function plateauOf(subject: Subject, before: Trial, now: RunResult): Saturation {
  const isFull = busiestIn(now) >= FULL;
  const found = isFull ? { ...saturationIn(before), limit: limitIn(now) } : withoutLockstep(subject, before);
  if (found.run !== before.run) return found;
  return { ...found, capacity: (found.capacity + now.throughput) / 2, isAgreed: true };
}

/** Returns the factor by which to lengthen runs if only one in `perVisit` requests visits the bottleneck. */
export function scaleFor(trial: Trial, perVisit: number): number {
  const affordable = (roomOf(trial) * trial.run.operations) / MIN_OPERATIONS;
  return Math.ceil(Math.min(perVisit, affordable) / 2);
}

/** Returns the fraction of the best throughput that a run with more users must reach to become the best run. */
export function ratioToWin(users: number, result: RunResult, best: Costs | undefined): number {
  // The first runs are too short to win narrowly against a longer one whose bottleneck is always busy.
  if (users <= MIN_USERS && busiestIn(result) >= FULL && result.operations.failed === 0) return 0.85;
  return best !== undefined && busiestIn(best) > 0.999 ? 1 : TIE;
}

/** Adds users until the throughput stops growing. It starts again with longer runs if few requests prove to decide that. */
export function peakOf(subject: Subject): Saturation {
  const { protocol, system, scale = 1 } = subject;
  let best: Trial | undefined;
  let previous: Trial | undefined;
  let mayExtrapolate = true;
  let isBatching = false;
  let users = subject.firstUsers ?? 1;
  for (; users <= MAX_USERS; users *= users < MANY_USERS ? 4 : 2) {
    const before = best?.result.throughput ?? 0;
    const trial = balanced(subject, users, best);
    if (trial === null) break;
    const wanted = scaleFor(trial, requestsPerVisit(trial.result, system));
    if (wanted > 2 * scale) return peakOf({ ...subject, scale: wanted });
    const { run, result } = covered(subject, trial);
    const { throughput, load, operations } = result;
    if (best === undefined && throughput === 0 && !subject.pauses)
      return peakOf({ ...subject, pauses: true });
    if (best === undefined && operations.ok === 0)
      throw new DomainError(`${protocol.name}: the capacity is unknown, because no request succeeds`);
    const lagging = load?.resources.find((resource) => fallsBehind(resource, result, users, system));
    const isPeak = throughput >= (scale > 1 ? COLLAPSE : TIE) * before;
    const limited = isPeak && lagging && belowLimit(subject, trial.run, lagging, throughput);
    if (limited) return limited;
    const isSteady = !lagging && throughput >= TIE * before;
    if (isSteady && previous && isLevel(subject, { run, result }, previous.result)) {
      if (busiestIn(result) >= FULL) return byLaw({ run, result });
      // One open run can replace all further users. If it fails, something that no run observes is the limit.
      const isWorthTrying: boolean = mayExtrapolate && isFarBelow(result, previous.result);
      const near = isWorthTrying ? nearLaw(subject, { run, result }, users) : null;
      if (near !== null) return near;
      mayExtrapolate &&= !isWorthTrying;
    }
    const needed = ratioToWin(users, result, best?.result);
    // With rare visits, or a queue that no run samples, only the noise of such a run shows that it was lucky.
    const mayBeLucky = users <= MIN_USERS && operations.failed === 0 && (scale > 1 || protocol.isUserDefined);
    const luck = best && mayBeLucky ? luckOf(best.result) : 0;
    if (throughput >= Math.min(needed, 1 - luck) * before) best = { run, result };
    const gain = subject.isForLoad && users > MIN_USERS ? 1 + AGREEMENT : GAIN;
    const isFlat = throughput < gain * before && !(previous && isStillBatching(result, previous.result));
    if (isFlat && isSteady && previous && isCostlyPlateau(subject, previous, { run, result }))
      return plateauOf(subject, previous, result);
    const isOver = users >= MIN_USERS ? isFlat : users > 4 && throughput < COLLAPSE * before;
    if (isOver && gainsFromBacklog(subject, users, best as Trial))
      return peakOf({ ...subject, firstUsers: MANY_USERS });
    if (isOver) break;
    // A large batch looks like a rare visit, but it makes requests cheaper.
    isBatching ||= previous !== undefined && isCheaper(result, previous.result);
    previous = { run, result };
    // Users that pause and are rejected only imitate the open arrivals of the confirmation.
    if (subject.pauses && operations.failed > operations.ok) break;
    if (scale > 1 && users >= MIN_USERS && busiestIn(result) > 0.999 && roomOf(trial) < 4 && !isBatching)
      break;
  }
  if (subject.pauses && users > MAX_USERS) throw unlimited(subject);
  // Users whose requests differ that much do not travel together.
  return scale > 1 && users <= MAX_USERS
    ? { ...saturationIn(best as Trial), isRare: true }
    : withoutLockstep(subject, best as Trial);
}
