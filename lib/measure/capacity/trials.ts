/** Plans and makes the runs with which a capacity is sought. */

import { mean } from "simple-statistics";
import { toDistribution } from "../../core/distributions.ts";
import { DomainError, LimitError, orElse } from "../../core/errors.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import type { ResourceUse } from "../../simulation/timed/load-watch.ts";
import type { RunResult } from "../../simulation/timed/run.ts";
import type { ObservedCycle } from "../planning/observed-cycle.ts";
import { startUpOf } from "../planning/run-lengths.ts";
import type { SaturatedResult, SaturatedRun } from "./saturated-run.ts";
import { runSaturated } from "./saturated-run.ts";
import type { Saturation } from "./saturation.ts";
import { overPeriods } from "./slow-events.ts";

export interface Subject {
  readonly protocol: AnyProtocol;
  readonly system: SystemSpec;
  readonly workload: Omit<WorkloadSpec, "arrivals">;
  /** The phase of the protocol's cycle at which the runs start, in seconds. */
  readonly idleUntil?: number;
  /** Factor by which the runs are lengthened, because few requests visit the bottleneck. */
  readonly scale?: number;
  /** Number of users with which the search begins. Defaults to 1. */
  readonly firstUsers?: number;
  readonly slow?: ObservedCycle;
  /** Whether users pause between their requests. Otherwise, one that takes no time lets them spend a run in one instant. */
  readonly pauses?: true;
  /** Whether the capacity only sets a rate. It then needs to be right only within 3%, and needs no interval. */
  readonly isForLoad?: true;
}

/** A run of the search, with its result. */
export interface Trial {
  readonly run: SaturatedRun;
  readonly result: SaturatedResult;
}

export const MAX_USERS = 2 ** 15;
/** With fewer users, a flat throughput may rise again once they fill a batch or a group commit. */
export const MIN_USERS = 64;
/** Ratios to the best throughput so far that count as a gain, and as a collapse. */
export const GAIN = 1.015;
export const COLLAPSE = 0.6;
/** Utilizations at which a resource is the limit, and at which it leaves no doubt about the capacity. */
export const BUSY = 0.9;
export const FULL = 0.97;
/** A run has collapsed if it needs this many times the events per request of the run before. */
export const EVENT_GROWTH = 6;
/** Number of events after which the runs with other seeds end. */
export const MAX_EVENTS = 2e6;
/** Number of events from which two runs that agree suffice for a `load`. Cheaper ones are repeated, to show their noise. */
export const COSTLY_EVENTS = 250_000;
export const MAX_OPERATIONS = 400_000;
export const MIN_OPERATIONS = 3000;
/** The most runs that refine one capacity. */
export const MAX_RUNS = 24;
/** Simulated seconds within which the first, short run must finish. */
const FIRST_SECONDS = 1e5;
export const longer = (run: SaturatedRun, factor: number): SaturatedRun => ({
  ...run,
  operations: factor * run.operations,
  maxSeconds: factor * run.maxSeconds,
  ...(run.duration !== undefined && { duration: factor * run.duration }),
});

/** Plans a run with a number of requests in flight. `rate` is the best throughput so far, or 0. */
export function closedLoop(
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

export function openLoop(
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

const eventsPerRequestIn = ({ events, operations }: RunResult): number => events / operations.issued;

/** Returns the number of events after which a run has collapsed. */
export const eventLimitOf = ({ warmUp, operations }: SaturatedRun, eventsPerRequest: number): number =>
  Math.ceil(EVENT_GROWTH * (warmUp + operations) * eventsPerRequest);

/** Returns the result of a run, or null if it collapses into retries and timeouts. */
export function attempt(
  { protocol, system }: Subject,
  run: SaturatedRun,
  before?: RunResult,
): SaturatedResult | null {
  if (before === undefined) return runSaturated(protocol, system, run, 0);
  const limit = eventLimitOf(run, eventsPerRequestIn(before));
  return orElse([LimitError], null, () => runSaturated(protocol, system, run, 0, limit));
}

/** Whether the latency of a run grows by less than 1% of the time that passes, and no further requests fail. */
export function keepsUp({ load }: RunResult, closed: RunResult): boolean {
  if (load === null) return false;
  const { latency, lost } = load.byArrival;
  const growth = mean(latency.slice(4)) - mean(latency.slice(0, 4));
  const { ok, failed } = closed.operations;
  return growth < (0.01 * (load.to - load.from)) / 2 && mean([...lost]) < failed / (ok + failed) + 0.01;
}

export const limitIn = ({ load }: Pick<RunResult, "load">): ResourceUse | null =>
  load?.resources.find(({ utilization }) => utilization >= BUSY) ?? null;
export type Costs = Pick<RunResult, "load" | "throughput">;
export const busiestIn = ({ load }: Costs): number => load?.resources[0]?.utilization ?? 0;

export const saturationIn = ({ run, result }: Trial): Saturation => ({
  run,
  capacity: result.throughput,
  limit: limitIn(result),
  eventsPerRequest: eventsPerRequestIn(result),
  ...(result.slowWait && { slowWait: result.slowWait }),
});

export const unlimited = ({ protocol }: Subject): DomainError =>
  new DomainError(
    `${protocol.name}: the capacity is unknown, because no rate that can be simulated saturates the system; give CPU time or bandwidth a higher cost, or set a rate`,
  );
