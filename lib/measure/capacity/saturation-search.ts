/**
 * Finds the capacity of a system, which is its peak throughput over the number of requests in flight.
 *
 * A closed loop keeps the bottleneck busy without overloading it, so the search needs no knowledge of the resource,
 * which may be a lock or a window. If no resource is then saturated, open-loop runs try higher rates. The seeds
 * are fixed, so that a `load` means the same rate in every study.
 */

import { mean, sampleStandardDeviation } from "simple-statistics";
import { meanOf, toDistribution } from "../../core/distributions.ts";
import { DomainError, LimitError, orElse } from "../../core/errors.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { type Outcomes, outcomeOf } from "../../runs/task.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import type { ResourceUse } from "../../simulation/timed/load-watch.ts";
import type { RunResult } from "../../simulation/timed/run.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { protocolOf, type SystemTask } from "../estimation/protocol-run.ts";
import type { ObservedCycle } from "../planning/observed-cycle.ts";
import { startUpOf } from "../planning/run-lengths.ts";
import { isGathering, luckOf, requestsPerVisit } from "./flow-balance.ts";
import {
  capacityIn,
  fallsBehind,
  overCycles,
  runSaturated,
  type SaturatedResult,
  type SaturatedRun,
  withoutStalls,
} from "./saturated-run.ts";
import { omitting, overPeriods, slowEventIn } from "./slow-events.ts";
import { capacityByUtilization } from "./utilization-law.ts";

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
  /** Present if the capacity follows from the utilization law, so that `run` need not reach it. */
  readonly isByLaw?: true;
  /** Present if few requests visit the bottleneck, so that a single run is imprecise. */
  readonly isRare?: true;
  readonly slowWait?: RunResult["slowWait"];
  /** The mean latency of the ordinary runs that confirmed the capacity, in seconds. */
  readonly latency?: number;
  /** Present if ordinary runs did not confirm the capacity. */
  readonly doubt?: NonNullable<NonNullable<WorkloadSpec["load"]>["doubt"]>;
}

interface Subject {
  readonly protocol: AnyProtocol;
  readonly system: SystemSpec;
  readonly workload: Omit<WorkloadSpec, "arrivals">;
  /** The phase of the protocol's cycle at which the runs start, in seconds. */
  readonly idleUntil?: number;
  /** Factor by which the runs are lengthened, because few requests visit the bottleneck. */
  readonly scale?: number;
  readonly slow?: ObservedCycle;
  /** Whether users pause between their requests. Otherwise, one that takes no time lets them spend a run in one instant. */
  readonly pauses?: true;
}

/** The confidence level of a capacity's `margin`. */
export const CAPACITY_LEVEL = 0.95;
const MAX_USERS = 2 ** 15;
/** With fewer users, a flat throughput may rise again once they fill a batch or a group commit. */
const MIN_USERS = 64;
/** From this number on, the users double in each step. Below it, they quadruple. */
const MANY_USERS = 1024;
/** Ratios to the best throughput so far that count as a gain, as no loss, and as a collapse. */
const GAIN = 1.015;
const TIE = 0.97;
const COLLAPSE = 0.6;
/** Utilizations at which a resource is the limit, and at which it leaves no doubt about the capacity. */
const BUSY = 0.9;
const FULL = 0.97;
/** A run has collapsed if it needs this many times the events per request of the run before. */
export const EVENT_GROWTH = 6;
/** Number of events after which the runs with other seeds end. */
export const MAX_EVENTS = 2e6;
export const MAX_OPERATIONS = 400_000;
export const MIN_OPERATIONS = 3000;
/** Number of visits by each user after which their moving to the bottleneck adds under 1% to a run's throughput. */
const SETTLED_ROUNDS = 100;
/** Standard error of the capacity, relative to its mean, at which the runs end. */
const STANDARD_ERROR = 0.004;
const MIN_RUNS = 5;
const MAX_RUNS = 24;
/** Relative excess of the mean rate of short runs over the true rate, above which they are lengthened. */
const MAX_BIAS = 0.002;
/** Number of stalls of each node that a run must span, and the most operations that it may take for that. */
const STALLS_PER_RUN = 20;
const MAX_STALLED_OPERATIONS = 50_000;
/** Simulated seconds within which the first, short run must finish. */
const FIRST_SECONDS = 1e5;
/** Fraction of a protocol's cycle after which it is probed again. */
const LATE_PHASE = 0.9;

/** A search that a worker can run. */
export interface CapacityTask extends SystemTask, Pick<Subject, "workload"> {
  /** Whether the utilization law may replace the search, which gives no confidence interval. */
  readonly mayUseLaw?: true;
}

/**
 * Searches for the capacity of a system without temporary faults. If stalls are too rare for a run to span many of
 * them, it measures without them, and deducts their fraction of the time.
 */
export function searchCapacity({ system, code, workload, mayUseLaw }: CapacityTask): Saturation {
  const subject = { protocol: protocolOf({ system, code }), system, workload };
  const byLaw = mayUseLaw && capacityByUtilization(system, (users) => closedLoop(subject, users, 0));
  if (byLaw) return byLaw;
  const { stalls } = system.cpu;
  const peak = peakOverCycle({ ...subject, system: withoutStalls(system) });
  if (stalls === undefined) return refined(subject, peak);
  const { operations } = peak.run;
  const factor = Math.ceil((STALLS_PER_RUN * stalls.every * peak.capacity) / operations);
  if (factor <= 1) return refined(subject, peakOverCycle(subject));
  if (factor * operations > MAX_STALLED_OPERATIONS) {
    const fraction = meanOf(stalls.lasts) / stalls.every;
    // With several nodes, the bottleneck may also wait for another node's stall, or not notice its own.
    const doubt = fraction * Math.min(1, system.network.placement.length - 1);
    const run = { ...peak.run, stalled: { fraction, doubt } };
    return refined(subject, { ...peak, run, capacity: peak.capacity * (1 - fraction) });
  }
  return refined(subject, { ...peak, run: longer(peak.run, factor) });
}

export const longer = (run: SaturatedRun, factor: number): SaturatedRun => ({
  ...run,
  operations: factor * run.operations,
  maxSeconds: factor * run.maxSeconds,
  ...(run.duration !== undefined && { duration: factor * run.duration }),
});

/**
 * Finds the peak of a protocol that slows down during its own cycle, as it does between two clock synchronizations.
 * If short runs find the same peak late in the cycle as at its start, the cycle does not limit the capacity.
 */
function peakOverCycle(subject: Subject): Saturation {
  const { protocol, system } = subject;
  const early = peakOf(subject);
  const period = protocol.cycle?.(system.settings) ?? 0;
  if (period === 0) return early.slowWait ? overSlowWait(subject, early) : early;
  const isBrief = early.run.warmUp + early.run.operations < (early.capacity * period * (1 - LATE_PHASE)) / 2;
  const late = isBrief ? peakOf({ ...subject, idleUntil: LATE_PHASE * period }) : early;
  if (isBrief && late.capacity >= TIE * early.capacity) return early;
  const { idleUntil: _, ...planned } = late.run;
  const run = overCycles(planned, system, early.capacity);
  if (run.omits !== undefined) return { ...early, run: { ...early.run, omits: run.omits } };
  return saturationIn({ run, result: runSaturated(protocol, system, run, 0) });
}

/** Searches again with runs that cover a slow event of the user's code. */
function overSlowWait(subject: Subject, found: Saturation): Saturation {
  const slow = slowEventIn(subject, found.run, found.capacity);
  if (slow === undefined) return found;
  const { run, slowWait, ...peak } =
    orElse([LimitError], null, () => peakOf({ ...subject, slow })) ??
    peakOf({ ...subject, slow, pauses: true });
  // An event that waits in a growing queue comes less and less often.
  const isDelayed = slow.isRegular && TIE * Number(slowWait?.period) > slow.period * (1 + 2 * slow.error);
  return { ...peak, run: isDelayed ? omitting(run, slow) : run };
}

/** Repeats a trial over whole periods of the subject's slow event. */
function covered({ protocol, system, slow }: Subject, trial: Trial): Trial {
  const run = overPeriods(trial.run, slow, trial.result.throughput);
  return { run, result: run.duration === undefined ? trial.result : runSaturated(protocol, system, run, 0) };
}

export const runCapacityTask = (task: CapacityTask): Outcomes<Saturation> => [
  outcomeOf(() => searchCapacity(task)),
];

/** Plans a run with a number of requests in flight. `rate` is the best throughput so far, or 0. */
function closedLoop(
  { system, workload: mix, idleUntil, scale = 1, pauses }: Subject,
  users: number,
  rate: number,
): SaturatedRun {
  // With such pauses, the users offer at most four times the best throughput so far.
  const pause = { distribution: "exponential", mean: users / (4 * rate || 1) } as const;
  const think = pauses ? pause : toDistribution("think", 0, "time").spec;
  const workload: WorkloadSpec = {
    ...mix,
    arrivals: { process: "closed", clients: users, think, roams: true },
  };
  const usual = users * Math.max(3, Math.min(100, Math.ceil(MIN_OPERATIONS / users)));
  const factor = Math.min(scale, Math.ceil((2 * MAX_OPERATIONS) / usual));
  const operations = factor * usual;
  const warmUp = Math.ceil(
    Math.max(2 * factor * users, operations / 4, startUpOf(system, workload).caches.warmUp),
  );
  const maxSeconds = rate === 0 ? scale * FIRST_SECONDS : 60 + (10 * (warmUp + operations)) / rate;
  return { workload, operations, warmUp, maxSeconds, ...(idleUntil && { idleUntil }) };
}

/** Returns the result of a run, or null if it collapses into retries and timeouts. */
function attempt(
  { protocol, system }: Subject,
  run: SaturatedRun,
  before?: RunResult,
): SaturatedResult | null {
  if (before === undefined) return runSaturated(protocol, system, run, 0);
  const expected = ((run.warmUp + run.operations) * before.events) / before.operations.issued;
  return orElse([LimitError], null, () =>
    runSaturated(protocol, system, run, 0, Math.ceil(EVENT_GROWTH * expected)),
  );
}

export const limitIn = ({ load }: Pick<RunResult, "load">): ResourceUse | null =>
  load?.resources.find(({ utilization }) => utilization >= BUSY) ?? null;
type Costs = Pick<RunResult, "load" | "throughput">;
const busiestIn = ({ load }: Costs): number => load?.resources[0]?.utilization ?? 0;

const unlimited = ({ protocol }: Subject): DomainError =>
  new DomainError(
    `${protocol.name}: the capacity is unknown, because no rate that can be simulated saturates the system; give CPU time or bandwidth a higher cost, or set a rate`,
  );

/** A run of the search, with its result. */
interface Trial {
  readonly run: SaturatedRun;
  readonly result: SaturatedResult;
}

const saturationIn = ({ run, result }: Trial): Saturation => ({
  run,
  capacity: result.throughput,
  limit: limitIn(result),
  ...(result.slowWait && { slowWait: result.slowWait }),
});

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
  const isLagging = result.load?.resources.some((resource) => fallsBehind(resource, result, users, system));
  // The queue of a few users changes by chance. So does a long run's, which cannot raise its throughput by much.
  const mayMislead =
    users >= MIN_USERS && run.operations < SETTLED_ROUNDS * users * requestsPerVisit(result, system);
  if (isLagging || !mayMislead || !isGathering(result, users, system)) return { run, result };
  return roomOf({ run, result }) < 2 ? null : balanced({ ...subject, scale: 4 * scale }, users, best);
}

/** Ratio of the busiest resource's time per request in two runs, below which batches are still growing. */
const CHEAPER = 0.9;

/**
 * Whether more users made requests cheaper, and left every resource with spare time. The users then travel in a
 * few large batches, so a flat throughput may rise again.
 */
export const isStillBatching = (now: Costs, before: Costs): boolean =>
  limitIn(now) === null &&
  busiestIn(now) / now.throughput < (CHEAPER * busiestIn(before)) / before.throughput;

/** Adds users until the throughput stops growing. It starts again with longer runs if few requests prove to decide that. */
function peakOf(subject: Subject): Saturation {
  const { protocol, system, scale = 1 } = subject;
  let best: Trial | undefined;
  let previous: RunResult | undefined;
  let users = 1;
  for (; users <= MAX_USERS; users *= users < MANY_USERS ? 4 : 2) {
    const before = best?.result.throughput ?? 0;
    const trial = balanced(subject, users, best);
    if (trial === null) break;
    const affordable = (roomOf(trial) * trial.run.operations) / MIN_OPERATIONS;
    const wanted = Math.ceil(Math.min(requestsPerVisit(trial.result, system), affordable) / 2);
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
    // The first runs are too short to win narrowly against a longer one whose bottleneck is always busy.
    const isFirstFull = users <= MIN_USERS && busiestIn(result) >= FULL && operations.failed === 0;
    const needed = isFirstFull ? 0.85 : best !== undefined && busiestIn(best.result) > 0.999 ? 1 : TIE;
    // With rare visits, or a queue that no run samples, only the noise of such a run shows that it was lucky.
    const mayBeLucky = users <= MIN_USERS && operations.failed === 0 && (scale > 1 || protocol.isUserDefined);
    const luck = best && mayBeLucky ? luckOf(best.result) : 0;
    if (throughput >= Math.min(needed, 1 - luck) * before) best = { run, result };
    const isFlat = throughput < GAIN * before && !(previous && isStillBatching(result, previous));
    if (users >= MIN_USERS ? isFlat : users > 4 && throughput < COLLAPSE * before) break;
    previous = result;
    // Users that pause and are rejected only imitate the open arrivals of the confirmation.
    if (subject.pauses && operations.failed > operations.ok) break;
    if (scale > 1 && users >= MIN_USERS && busiestIn(result) > 0.999 && roomOf(trial) < 4) break;
  }
  if (subject.pauses && users > MAX_USERS) throw unlimited(subject);
  // Users whose requests differ that much do not travel together.
  return scale > 1 && users <= MAX_USERS
    ? { ...saturationIn(best as Trial), isRare: true }
    : withoutLockstep(subject, best as Trial);
}

/** Whether the latency of a run grows by less than 1% of the time that passes, and no further requests fail. */
function keepsUp({ load }: RunResult, closed: RunResult): boolean {
  if (load === null) return false;
  const { latency, lost } = load.byArrival;
  const growth = mean(latency.slice(4)) - mean(latency.slice(0, 4));
  const { ok, failed } = closed.operations;
  return growth < (0.01 * (load.to - load.from)) / 2 && mean([...lost]) < failed / (ok + failed) + 0.01;
}

/** Number of operations from which a run is first tried at a fraction of its length. */
const LONG_RUN = 100_000;
const PREVIEW = 1 / 8;

/**
 * Returns a shorter run to try first, or null if the run is short or must cover a cycle. If the shorter run keeps up,
 * the search goes on. If not, its batches may still be growing, so only the whole run can reject the rate.
 */
export const previewOf = (run: SaturatedRun): SaturatedRun | null =>
  run.operations < LONG_RUN || run.duration !== undefined
    ? null
    : { ...run, operations: Math.ceil(PREVIEW * run.operations), warmUp: Math.ceil(PREVIEW * run.warmUp) };

/**
 * Bisects the rate of an open loop, if the closed loop saturated nothing. Users that travel in one batch leave the
 * stages of a pipeline idle, and so understate the capacity.
 */
function withoutLockstep(subject: Subject, closed: Trial): Saturation {
  const { throughput } = closed.result;
  const keptUp = (run: SaturatedRun): SaturatedResult | null => {
    const result = attempt(subject, run, closed.result);
    return result && busiestIn(result) < 0.999 && keepsUp(result, closed.result) ? result : null;
  };
  const sustained = (factor: number): Trial | null => {
    const wanted = Math.max(MIN_OPERATIONS, Math.ceil(3 * factor * closed.run.operations));
    const run = openLoop(subject, factor * throughput, Math.min(MAX_OPERATIONS, wanted), closed.run);
    const first = previewOf(run);
    const result = (first && keptUp(first)) ?? keptUp(run);
    return result && { run, result };
  };
  let low = 1.04;
  let high = Number.POSITIVE_INFINITY;
  let best = busiestIn(closed.result) < FULL ? sustained(low) : null;
  if (best === null) return saturationIn(closed);
  while (high / low > 1.025) {
    if (low > 16) throw unlimited(subject);
    const atFull = low * Math.max(1.02, FULL / busiestIn(best.result));
    // An overloaded run costs the more the higher its rate, so the steps start small.
    const factor: number = Math.min(Math.sqrt(low * high), low ** 3, 4 * low, atFull);
    const trial = sustained(factor);
    // A system that rejects the extra requests keeps up with any rate.
    if (trial === null || trial.result.throughput < (COLLAPSE * factor * best.result.throughput) / low)
      high = factor;
    else {
      low = factor;
      best = trial;
    }
  }
  return saturationIn(best);
}

function openLoop(
  { workload, idleUntil, slow }: Subject,
  rate: number,
  operations: number,
  closed: SaturatedRun,
): SaturatedRun {
  const warmUp = Math.max(closed.warmUp, Math.ceil(operations / 3));
  const maxSeconds = (1.5 * (warmUp + operations)) / rate;
  const even: WorkloadSpec = { ...workload, arrivals: { process: "deterministic", rate } };
  return overPeriods(
    { workload: even, warmUp, operations, maxSeconds, ...(idleUntil && { idleUntil }) },
    slow,
    rate,
  );
}

/** The load at which a background queue that counts its jobs is never idle, and hardly slows down the rest. */
const OVERLOAD = 1.25;

/** Finds the rate at which a background resource shows its capacity. Returns null if it keeps up after all. */
function belowLimit(
  subject: Subject,
  closed: SaturatedRun,
  limit: ResourceUse,
  tooHigh: number,
): Saturation | null {
  const { protocol, system } = subject;
  const operations = Math.max(MIN_OPERATIONS, closed.operations);
  for (let rate = tooHigh / 2, step = 0; ; step++) {
    const run: SaturatedRun = {
      ...openLoop(subject, rate, operations, closed),
      background: { name: limit.name, role: limit.role },
    };
    const result = runSaturated(protocol, system, run, 0);
    const capacity = capacityIn(run, result);
    const demand = result.throughput / capacity;
    const next = limit.arrived
      ? Math.min(OVERLOAD * capacity, TIE * tooHigh)
      : demand > BUSY
        ? rate / 3
        : BUSY * capacity;
    const isFound = Math.abs(limit.arrived ? next / rate - 1 : demand - BUSY) < 0.07;
    // A buffer that is flushed from time to time only seems to grow.
    if (isFound && limit.arrived && demand < GAIN) return null;
    if (isFound || step === MAX_RUNS)
      return { ...saturationIn({ run, result }), capacity, limit, ...(subject.scale && { isRare: true }) };
    rate = next;
  }
}

/** Returns null if a run ends in rejections, on which its users may even spend all events in one instant. */
function servingRun({ protocol, system }: Subject, run: SaturatedRun, seed: number): SaturatedResult | null {
  const result = orElse([LimitError], null, () => runSaturated(protocol, system, run, seed));
  return result?.load?.byArrival.lost.at(-1) === 1 ? null : result;
}

/**
 * Repeats the run with other seeds, because the search favors a run that was lucky.
 *
 * A run's rate is its requests over a random time, so the mean of the rates exceeds the total requests over the
 * total time by their relative variance. The runs are lengthened until that bias is negligible.
 */
export function refined(subject: Subject, found: Saturation): Saturation {
  const values: number[] = [];
  const errorOf = (all: number[]): number => sampleStandardDeviation(all) / mean(all) / Math.sqrt(all.length);
  // A few runs can agree by chance, so they must agree more closely.
  const target = (): number => STANDARD_ERROR * Math.min(1, values.length / MIN_RUNS);
  let events = 0;
  do {
    const result = servingRun(subject, found.run, values.length + 1);
    // More runs cannot refine a rate that ends in rejections. Its confirmation replaces it.
    if (result === null) return found;
    values.push(capacityIn(found.run, result));
    events += result.events;
  } while (
    (found.isRare && values.length < MIN_RUNS) ||
    (values.length < MAX_RUNS && events < MAX_EVENTS && errorOf([found.capacity, ...values]) > target())
  );
  const bias = errorOf([found.capacity, ...values]) ** 2 * (values.length + 1);
  const { operations } = found.run;
  const affordable = Math.min(MAX_OPERATIONS / operations, (values.length * MAX_EVENTS) / events / MIN_RUNS);
  const factor = Math.floor(Math.min((2 * bias) / MAX_BIAS, affordable));
  if (factor >= 2) {
    const run = longer(found.run, factor);
    const result = servingRun(subject, run, 0);
    return result === null ? found : refined(subject, { ...found, run, capacity: capacityIn(run, result) });
  }
  const { halfWidth } = replicationInterval([found.capacity, ...values], CAPACITY_LEVEL);
  return { ...found, capacity: mean(values), margin: halfWidth / mean(values) };
}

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
