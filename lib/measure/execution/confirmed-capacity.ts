/**
 * Confirms the result of the search for a capacity with ordinary runs, which have Poisson arrivals and a diagnosis.
 *
 * The search's closed loops are short, so they can live on a reserve that runs out later. They also understate a system
 * that sheds load, because a rejected user returns at once. Such a system has the capacity of its highest sustained rate
 * of successes.
 */

import { LimitError, orElse } from "../../core/errors.ts";
import { average, sum } from "../../core/math/sum.ts";
import { errorOf } from "../../runs/task.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { isUneven, leadOf } from "../capacity/flow-balance.ts";
import { refined } from "../capacity/refinement.ts";
import { capacityIn, runSaturated, type SaturatedRun, withoutStalls } from "../capacity/saturated-run.ts";
import type { Saturation } from "../capacity/saturation.ts";
import { CAPACITY_LEVEL, isFull } from "../capacity/saturation.ts";
import type { CapacityTask } from "../capacity/saturation-search.ts";
import {
  EVENT_GROWTH,
  limitIn,
  longer,
  MAX_EVENTS,
  MAX_OPERATIONS,
  MIN_OPERATIONS,
} from "../capacity/trials.ts";
import { isNearlyFull } from "../capacity/utilization-law.ts";
import { stateOf } from "../diagnosis/diagnose.ts";
import { evidenceOf } from "../diagnosis/evidence.ts";
import { lossesDrift } from "../diagnosis/rules/overload.ts";
import { driftingIn } from "../diagnosis/rules/processes.ts";
import { protocolOf } from "../estimation/protocol-run.ts";
import { requestsIn } from "../estimation/requests.ts";
import type { RunSummary, StudyTask, TaskResult } from "../estimation/task.ts";
import { runTimeLimit } from "../planning/plan.ts";

/** The fraction of a capacity that the system must serve. */
const SERVED = 0.9;
/** The loads that are offered to a system that sheds load, as multiples of its best rate of successes so far. */
const OVERLOADS = [2, 8, 32, 128];
/** Relative difference between two throughputs that sampling noise does not explain. */
const NOISE = 0.03;
/** Fraction of a capacity below which open arrivals count as unable to reach it. */
const REACHED = 0.8;
/** Fraction of a capacity below which runs that fall behind have collapsed, and show no capacity of their own. */
const COLLAPSED = 0.7;
/** Fraction of lost requests above which a system sheds load. */
const NOTABLE_LOSS = 0.01;
/** Number of mean latencies for which an overloaded system warms up. */
const WARM_UP_LATENCIES = 5;
/** Confidence level at which a drift lengthens the runs. It is low, because a false alarm costs only time. */
const SUSPICION = 0.9;
/** Number of requests in a run of a user's own code, which may keep a quota in variables that no run observes. */
const OWN_CODE_OPERATIONS = 12_000;
/** The lowest rate that is offered, in requests per second. It is one request in 12 days. */
const MIN_RATE = 1e-6;
const SEEDS = [1, 2, 3];
const DIAGNOSIS = { measures: [], precision: 0.05, level: CAPACITY_LEVEL, canLengthen: false };

/** The ordinary runs at one rate. Their `capacity` is their rate of successes, or 0 if they do not sustain it. */
interface Probe extends Saturation {
  /** Offered requests per second. */
  readonly rate: number;
  /** Fraction of their requests that succeed. */
  readonly served?: number;
  /** Mean number of successful requests in the system. */
  readonly inFlight?: number;
  /** Number of events per request. */
  readonly events?: number;
  /** Requests per second that the runs serve, if they fall behind their arrivals at a full resource. */
  readonly behind?: number;
}

const loses = ({ served = 1 }: Probe): boolean => served < 1 - NOTABLE_LOSS;

/** A computation that yields the runs it needs, so that either this thread or a worker can make them. */
type Steps<Result> = Generator<StudyTask, Result, TaskResult>;

/** Plans runs with Poisson arrivals that cover the same cycles as `like`. */
function openRun({ system, workload: mix }: CapacityTask, like: SaturatedRun, rate: number): SaturatedRun {
  const workload = { ...mix, arrivals: { process: "poisson", rate } } as const;
  const { background: _, idleUntil: __, isByLaw: ___, ...lengths } = like;
  const limit = runTimeLimit({ system, workload, operations: like.operations }, like.warmUp);
  return { ...lengths, workload, maxSeconds: Number(limit) + (like.warmUpUntil ?? 0) + (like.duration ?? 0) };
}

/** The conditions under which ordinary runs have a capacity of 0, besides being unstable. */
interface Demands {
  /** Runs at a lower rate. The new runs have collapsed if they need far more events per request. */
  readonly before?: Probe;
  /** The least fraction of successful requests. */
  readonly leastServed?: number;
  /** Whether the first run leaves no need for the others. */
  readonly isHopeless?: (first: RunSummary) => boolean;
}

/** Returns the throughput of runs that lose no request, but serve less than their rate at a full resource. */
export function throughputBehind(runs: readonly RunSummary[], rate: number): number | undefined {
  const throughput = average(runs.map(({ scalars }) => scalars.throughput));
  const isBlocked = (run: RunSummary): boolean =>
    run.ok === requestsIn(run) &&
    (run.load?.resources ?? []).some(({ utilization, batches }) => !batches && utilization > 0.99);
  return throughput < (1 - NOISE) * rate && runs.every(isBlocked) ? throughput : undefined;
}

/**
 * Diagnoses ordinary runs at a rate, and lengthens them until their successes are steady. If most requests are lost,
 * it first lowers the rate to twice that of the successes, so that the same requests span more time.
 */
function* probe(task: CapacityTask, like: SaturatedRun, rate: number, demands: Demands = {}): Steps<Probe> {
  const { before, leastServed = 0, isHopeless } = demands;
  const run = openRun(task, like, rate);
  const { stalled, omits: _, ...lengths } = run;
  const system = stalled ? withoutStalls(task.system) : task.system;
  const requests = run.warmUp + run.operations;
  const maxEvents = Math.ceil(before?.events ? EVENT_GROWTH * before.events * requests : 100 * MAX_EVENTS);
  const plain = { kind: "measure", attribution: false, histories: false, maxEvents } as const;
  const summaries: RunSummary[] = [];
  for (const seeds of isHopeless ? [SEEDS.slice(0, 1), SEEDS.slice(1)] : [SEEDS]) {
    for (const outcome of yield { ...task, ...lengths, ...plain, system, first: summaries.length, seeds }) {
      if (outcome.is === "error") throw errorOf(outcome);
      if (outcome.is === "limit") return { run, rate, capacity: 0, limit: null };
      summaries.push(outcome.value as RunSummary);
    }
    if (isHopeless?.(summaries[0])) return { run, rate, capacity: 0, limit: null };
  }
  const e = evidenceOf({ ...lengths, ...DIAGNOSIS, system, summaries });
  const { state } = stateOf(e);
  const served = sum(summaries.map(({ ok }) => ok)) / e.counts.requests;
  const limit = limitIn({ load: summaries[0].load ?? null });
  const behind = throughputBehind(summaries, rate);
  if (behind !== undefined) return { run, rate, capacity: 0, limit, behind };
  if (state === "unstable" || served < leastServed) return { run, rate, capacity: 0, limit: null };
  const uneven = isUneven(summaries, e.counts.requests);
  const drifts = (level?: number): boolean => uneven || lossesDrift(e) || driftingIn(e, level).length > 0;
  if (drifts(SUSPICION) && 4 * summaries[0].events <= MAX_EVENTS) {
    const lower = rate * Math.max(1 / 16, 2 * average(summaries.map(({ successRate }) => successRate)));
    if (uneven && lower < REACHED * rate && lower > MIN_RATE) return yield* probe(task, run, lower);
    const long = { ...longer(run, 4), warmUp: 4 * run.operations + run.warmUp };
    if (long.operations <= MAX_OPERATIONS) return yield* probe(task, long, rate, { leastServed });
  }
  const { mean, halfWidth } = replicationInterval(
    summaries.map(({ scalars }) => scalars.throughput),
    DIAGNOSIS.level,
  );
  return {
    run,
    rate,
    capacity: mean * (1 - (stalled?.fraction ?? 0)),
    margin: halfWidth / mean,
    lead: leadOf(summaries),
    limit,
    served,
    events: summaries[0].events / requests,
    inFlight: mean * e.latency.mean || 0,
    ...(drifts() && { doubt: "drifts" }),
  };
}

/** Whether an overloaded run sheds no load, or serves clearly less than a known capacity although its successes are even. */
export function showsNoGain(run: RunSummary, capacity: number): boolean {
  const requests = requestsIn(run);
  const isLower = run.scalars.throughput < SERVED * capacity && (run.cut || !isUneven([run], requests));
  return run.ok === requests || isLower;
}

/**
 * Offers more and more load while the system sheds it and its rate of successes grows. Returns the best runs.
 *
 * @param closed the capacity that closed loops sustain
 * @param enough a rate of successes that needs no more load
 */
function* peakUnderOverload(task: CapacityTask, below: Probe, closed: number, enough: number): Steps<Probe> {
  let best = below;
  for (const factor of OVERLOADS) {
    if (best.capacity === 0 || best.capacity > enough) break;
    const operations = Math.max(below.run.operations, factor * MIN_OPERATIONS);
    const warmUp = Math.max(below.run.warmUp, Math.ceil(factor * WARM_UP_LATENCIES * (below.inFlight ?? 0)));
    const rate = factor * Math.max(best.capacity, closed);
    const { capacity } = best;
    const isHopeless = (run: RunSummary): boolean => showsNoGain(run, capacity);
    const next = yield* probe(task, { ...below.run, operations, warmUp }, rate, { before: best, isHopeless });
    const gain = next.capacity / best.capacity - 1;
    if (!loses(next) || gain < -NOISE) break;
    best = next;
    if (gain < NOISE) break;
  }
  return best;
}

/**
 * Looks for more successes at rates between the successes of `from` and the first rate that sheds load.
 * A system that punishes an overload has its peak there. Two probes rule that out for other systems.
 */
function* peakBeforeLosses(task: CapacityTask, from: Probe): Steps<Probe> {
  // Some requests may fail at any rate. A light load shows their fraction, up to three standard errors.
  const brief = { ...from.run, operations: MIN_OPERATIONS, warmUp: MIN_OPERATIONS };
  const usual = (yield* probe(task, brief, from.capacity / 2)).served || 1;
  const least = (1 - NOTABLE_LOSS) * usual - 3 * Math.sqrt((usual * (1 - usual)) / MIN_OPERATIONS);
  const sheds = ({ served = 1 }: Probe): boolean => served < least;
  const tooHigh = sheds(from) ? from.rate : Number.POSITIVE_INFINITY;
  const first = ((1 + 2 * NOISE) * from.capacity) / usual;
  if (first >= tooHigh) return from;
  let best = yield* probe(task, from.run, first, { before: from });
  if (best.doubt || best.capacity < (1 + NOISE) * from.capacity) return from;
  for (let high = tooHigh; high > (1 + NOISE) * best.rate;) {
    const rate = Math.min(2 * best.rate, Math.sqrt(best.rate * high));
    const next = yield* probe(task, from.run, rate, { before: best, leastServed: sheds(best) ? 0 : least });
    if (next.rate === rate && next.capacity > best.capacity && !next.doubt) best = next;
    else high = rate;
  }
  return best;
}

/** Repeats the search's run after as many requests as some ordinary runs had. Its capacity is 0 if it shows none. */
function sustained(task: CapacityTask, found: Saturation, like: SaturatedRun): Saturation {
  const subject = { ...task, protocol: protocolOf(task) };
  const run = {
    ...longer(found.run, Math.ceil(MIN_OPERATIONS / found.run.operations)),
    warmUp: like.warmUp + like.operations,
    maxSeconds: 100 * found.run.maxSeconds,
  };
  const result = orElse([LimitError], null, () => runSaturated(subject.protocol, task.system, run, 0));
  // Users that are rejected at once spend a run on that.
  if (result === null || isUneven([result], result.measured)) return { run, capacity: 0, limit: null };
  const long = { run, capacity: capacityIn(run, result), limit: limitIn(result) };
  return long.capacity >= SERVED * found.capacity ? found : refined(subject, long);
}

/** Corrects the capacity that a search found if no long run sustains it, or if a long run exceeds it. */
export function* confirming(task: CapacityTask, found: Saturation): Steps<Saturation> {
  const { isUserDefined } = protocolOf(task);
  const least = isUserDefined ? OWN_CODE_OPERATIONS : MIN_OPERATIONS;
  const operations = Math.max(least, Math.ceil(found.run.operations / SEEDS.length));
  const rate = SERVED * found.capacity;
  const first = yield* probe(task, { ...found.run, operations }, rate);
  // Batches that are still growing fall behind too, but not for long.
  const long = { ...longer(first.run, 2), warmUp: first.run.warmUp + 2 * first.run.operations };
  const below = first.behind === undefined ? first : yield* probe(task, long, rate);
  const { run, limit, behind = 0 } = below;
  if (behind > COLLAPSED * found.capacity) return { run, limit, capacity: behind, margin: NOISE };
  const reached = REACHED * found.capacity;
  const closed = below.capacity > reached && !loses(below) ? found : sustained(task, found, below.run);
  const isLimited = isFull(found) || found.run.isByLaw || (task.isForLoad && isNearlyFull(found));
  const enough = closed === found && isLimited ? reached : Number.POSITIVE_INFINITY;
  let open = yield* peakUnderOverload(task, below, closed.capacity, enough);
  // A probe lowers its rate only if it loses most requests.
  if ((loses(open) || open.rate < rate) && open.capacity > (1 + NOISE) * closed.capacity) {
    const peak = yield* peakBeforeLosses(task, open);
    // `leadOf` misses a window that is as long as a part of the runs. Doubling them keeps its bias within the noise.
    return loses(peak) && isUserDefined ? { ...peak, run: longer(peak.run, 2) } : peak;
  }
  if (closed.capacity === 0) return { ...found, doubt: below.doubt ?? "collapses" };
  if (closed !== found) return closed;
  // If a fixed fraction of the requests fails, the same successes take a higher rate.
  if (loses(below) && below.capacity > 0 && open.capacity <= reached)
    open = yield* probe(task, below.run, rate * (rate / below.capacity));
  const doubt = open.capacity > reached ? below.doubt : "collapses";
  const latency = Number(below.inFlight) / below.capacity;
  return { ...found, ...(doubt && { doubt }), ...(latency > 0 && { latency }) };
}
