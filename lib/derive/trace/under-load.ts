/** Measures the mean latency and the capacity of a point by simulation. */

import { linearRegression, mean, sampleVariance, shuffle } from "simple-statistics";
import { randomStreams } from "../../core/random/random.ts";
import type { ArrivalSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { OK } from "../../simulation/timed/history.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { DEFAULT_LEVEL, type Interval, studentInterval } from "../../statistics/interval.ts";
import { inTurns, type Probed, type ProbePlan, probe } from "./probe.ts";
import type { Screened } from "./screening.ts";
import { ifAllowed, type Point, protocolAt, type Subject, systemAt, turnsAt, workloadAt } from "./subject.ts";

/** The formula's values at a point, which determine how long to simulate. */
export interface Expected {
  readonly idleLatency: number;
  readonly capacity: number;
  /** The rate at a utilization of 1. It is below the capacity if batching takes over at higher rates. */
  readonly fullRate: number;
  /** Messages per request. */
  readonly messages: number;
}

const BATCHES = 8;
/** With fewer turns of the locations in a batch, each node would get its requests too evenly. */
const MIN_TURNS = 6;
const MAX_TURNS = 60;
const MAX_RUNS = 6;
/** Runs are added until the interval's half-width is at most this fraction of the mean. */
const PRECISION = 0.015;
/** Number of events after which no run is added. */
const EVENT_BUDGET = 1.5e5;

/** Returns the wait of each request in a single queue with a constant service time (Lindley's recursion). */
export function idealWaits(gaps: readonly number[], service: number): number[] {
  let wait = 0;
  return gaps.map((gap, i) => {
    wait = i === 0 ? 0 : Math.max(0, wait + service - gap);
    return wait;
  });
}

/** Gaps of up to this many seconds are never shortened, because few timers fire in them. */
const CHEAP_GAP = 0.05;

/**
 * Shortens the gaps in which the system has long been idle, so that a run does not consist of heartbeats. The
 * next request still finds every queue empty, and still arrives at a random phase of the timers.
 */
export function withoutIdleTime(gaps: readonly number[], { idleLatency, fullRate }: Expected): number[] {
  const waits = idealWaits(gaps, 1 / fullRate);
  return gaps.map((gap, i) => {
    const drained = 2 * ((waits[i - 1] ?? 0) + 1 / fullRate + idleLatency);
    return gap <= drained + CHEAP_GAP ? gap : drained + ((gap - drained) % CHEAP_GAP);
  });
}

/** Whether every earlier request had its reply by the end of each shortened gap, as the formula expected. */
function skippedOnlyIdleTime(
  gaps: readonly number[],
  shorter: readonly number[],
  latencies: readonly number[],
): boolean {
  let busy = 0;
  return shorter.every((gap, i) => {
    const isSafe = gap === gaps[i] || busy <= gap;
    busy = Math.max(busy - gap, latencies[i]);
    return isSafe;
  });
}

/** Sends requests at planned times, and skips the idle time where that changes nothing. Returns null if the run fails. */
export function probeUnderLoad(
  { subject, behavior, hasRareWork }: Screened,
  point: Point,
  expected: Expected,
  { gaps, ...others }: Pick<ProbePlan, "run" | "places"> & { readonly gaps: readonly number[] },
): Probed | null {
  const plan = { ...others, latency: expected.idleLatency + 1 / expected.fullRate };
  return ifAllowed(() => {
    const shorter = behavior === "same" && !hasRareWork ? withoutIdleTime(gaps, expected) : gaps;
    const quick = probe(subject, point, { ...plan, gaps: shorter });
    return skippedOnlyIdleTime(gaps, shorter, quick.latencies)
      ? quick
      : probe(subject, point, { ...plan, gaps });
  });
}

/**
 * Estimates the mean of `ys`, using `xs` as a control variate with mean `known`. The standard error includes the
 * uncertainty of the slope.
 */
export function controlled(xs: readonly number[], ys: readonly number[], known: number): Interval {
  const n = xs.length;
  const spread = sampleVariance([...xs]) * (n - 1);
  const { m, b } = spread > 0 ? linearRegression(xs.map((x, i) => [x, ys[i]])) : { m: 0, b: mean([...ys]) };
  const residual = ys.reduce((sum, y, i) => sum + (y - b - m * xs[i]) ** 2, 0) / (n - 2);
  const leverage = 1 / n + (spread > 0 ? (known - mean([...xs])) ** 2 / spread : 0);
  const estimate = { mean: b + m * known, standardError: Math.sqrt(residual * leverage), degrees: n - 2, n };
  return studentInterval("derive", estimate, DEFAULT_LEVEL);
}

/** Returns the number of requests in a run: many per idle latency, and more where queues are long. */
export function requestsFor({ idleLatency, fullRate, messages }: Expected, rate: number): number {
  const affordable = Math.max(160, EVENT_BUDGET / (messages + 1));
  return Math.ceil(
    Math.max(Math.min(affordable, 160 + 40 / (1 - rate / fullRate) ** 2), 10 * rate * idleLatency),
  );
}

/**
 * Returns the turns of the locations in a batch. They must outlast the memory of a node's queue, which is about
 * 4ρ/(1 − ρ)² of its requests. Otherwise the even counts of a batch would shorten the waits.
 */
export const turnsFor = (utilization: number): number =>
  Math.min(MAX_TURNS, Math.max(MIN_TURNS, Math.ceil((4 * utilization) / (1 - utilization) ** 2)));

/**
 * Groups the requests that succeeded into batches, leaving out the first two batches and the last.
 *
 * @param seconds if not null, requests are grouped by when they end, into periods of this length. Each batch
 *   then holds whole rounds.
 */
export function batchesOf(
  gaps: readonly number[],
  latencies: readonly number[],
  seconds: number | null,
): number[][] {
  const batches = Array.from({ length: BATCHES }, (): number[] => []);
  let sentAt = 0;
  for (const [i, latency] of latencies.entries()) {
    sentAt += gaps[i];
    const position = seconds === null ? (i * (BATCHES + 3)) / gaps.length : (sentAt + latency) / seconds;
    if (Number.isFinite(latency)) batches[Math.floor(position) - 2]?.push(i);
  }
  return batches.filter(({ length }) => length > 0);
}

/**
 * Estimates the mean commit latency under Poisson arrivals, from batch means. The same arrivals also pass
 * through an M/D/1 queue, whose mean wait is known, and that removes most of the sampling noise.
 *
 * @param precision the half-width to aim for, as a fraction of the mean
 * @param isAtClient whether to estimate the client latency instead
 * @returns null if most requests failed or got no reply
 */
export function meanLatency(
  screened: Screened,
  point: Point,
  rate: number,
  expected: Expected,
  run: number,
  { precision = PRECISION, isAtClient = false } = {},
): Interval | null {
  const { subject, behavior } = screened;
  const isTimed = behavior === "timed";
  const service = 1 / expected.fullRate;
  const isEven = point.real?.workload.arrivals.process === "deterministic";
  const known = isEven ? 0 : (rate * service * service) / (2 * (1 - rate * service));
  const turns = turnsAt(subject, point);
  const size = inTurns(
    requestsFor(expected, rate) / BATCHES,
    turns,
    turns > 1 ? turnsFor(rate * service) : 1,
  );
  const xs: number[] = [];
  const ys: number[] = [];
  let events: number = 0;
  let interval: Interval | null = null;
  for (let again = 0; again < MAX_RUNS && (events < EVENT_BUDGET || interval === null); again++) {
    const random = randomStreams(subject.seed).child(run).child(again).stream("arrivals");
    // The first two batches warm the system up. The last one keeps the load on until the others have ended.
    const gaps = Array.from(
      { length: (BATCHES + 3) * size },
      () => (isEven ? 1 : random.exponential()) / rate,
    );
    // Each batch has every location equally often, in a random order.
    const places = Array.from({ length: turns > 1 ? BATCHES + 3 : 0 }, () =>
      shuffle(
        Array.from({ length: size }, (_, i) => i % turns),
        () => random.uniform(),
      ),
    ).flat();
    const probed = probeUnderLoad(screened, point, expected, { gaps, places, run: run * MAX_RUNS + again });
    if (probed === null) return null;
    const waits = idealWaits(gaps, service);
    if (probed.latencies.filter(Number.isFinite).length < gaps.length / 2) return null;
    for (const batch of batchesOf(gaps, probed.latencies, isTimed ? size / rate : null)) {
      ys.push(mean(batch.map((i) => (isAtClient ? probed.clientLatencies : probed.latencies)[i])));
      xs.push(mean(batch.map((i) => waits[i])));
    }
    events += probed.events;
    if (ys.length < 4) continue;
    interval = controlled(xs, ys, known);
    // One run's batches say too little about queues that are rarely long.
    if (
      interval.halfWidth <= precision * interval.mean &&
      (again > 0 || precision > PRECISION || known < 0.05 * interval.mean)
    )
      break;
  }
  return interval;
}

export const LATENCY_JOB = { name: "latency", run: meanLatency };

/** The fewest requests in a run that measures a capacity. */
export const CYCLE_REQUESTS = 600;

type Users = Extract<ArrivalSpec, { readonly process: "closed" }>;

/** Returns the mean client latency of closed-loop users, counting only the requests that succeed. */
function latencyOf(subject: Subject, point: Point, arrivals: Users, run: number, rounds: number): number {
  const users = arrivals.clients;
  let seconds = 0;
  let served = 0;
  simulateRun(
    protocolAt(subject, point),
    systemAt(subject, point),
    { ...workloadAt(subject, point), arrivals },
    {
      seed: subject.seed + run,
      warmUp: (rounds - 1) * users,
      operations: users * Math.max(rounds, Math.ceil(CYCLE_REQUESTS / users)),
      history: "off",
      maxEvents: 2e7,
      completion(_commit, client, _isRead, outcome) {
        seconds += client;
        served += outcome === OK ? 1 : 0;
      },
    },
  );
  return seconds / served;
}

/** Measures the time per request of users who never pause. It is null if the run failed. */
function cycleTime({ subject }: Screened, point: Point, clients: number): number | null {
  const users: Users = { process: "closed", clients, think: { distribution: "deterministic", value: 0 } };
  // The first round of many users is long enough to fill every queue.
  return ifAllowed(() => latencyOf(subject, point, users, 0, clients < CYCLE_REQUESTS ? 3 : 2));
}

export const CYCLE_JOB = { name: "cycle", run: cycleTime };

/** Requests per user in a run of `closedLoopAt`, and about as many before it. Users need that long to spread out. */
const ROUNDS = 12;

/** Measures the mean client latency of some users. It is null if the run failed. */
function closedLoopAt({ subject }: Screened, point: Point, arrivals: Users, run: number): number | null {
  const latency = ifAllowed(() => latencyOf(subject, point, arrivals, run, ROUNDS));
  return latency !== null && latency > 0 && Number.isFinite(latency) ? latency : null;
}

export const USERS_JOB = { name: "users", run: closedLoopAt };

/** Requests in the run that measures a utilization. */
const LOAD_REQUESTS = 1000;

/** Measures the utilization of the busiest resource at a rate. It is undefined if the run failed. */
export function utilizationAt(subject: Subject, point: Point, rate: number): number | undefined {
  const found = ifAllowed(() => {
    const system = systemAt(subject, point);
    const workload: WorkloadSpec = { ...workloadAt(subject, point), arrivals: { process: "poisson", rate } };
    const run = simulateRun(protocolAt(subject, point), system, workload, {
      seed: subject.seed,
      warmUp: LOAD_REQUESTS / 5,
      operations: LOAD_REQUESTS,
      history: "off",
    });
    return Math.max(run.load?.busiest ?? Number.NaN, subject.unsampledUse?.(system, workload, run) ?? 0);
  });
  return found === null || Number.isNaN(found) ? undefined : found;
}
