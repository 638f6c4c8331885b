/** Steps the simulator through parts of a day, drains backlogs between them, and tracks cache warm-up. */

import { type RandomStream, randomStreams } from "../../core/random/random.ts";
import { LoadSchedule } from "../../core/spec/load-schedule.ts";
import type { ScheduleSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { protocolOf, type SystemTask } from "../../measure/estimation/protocol-run.ts";
import { watchRun } from "../../runs/run-progress.ts";
import type { Observation } from "../../simulation/observations.ts";
import { mainTimeOf } from "../../simulation/profile.ts";
import type { ArrivalProcess } from "../../simulation/timed/clients/arrivals.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import type { SteppedRun } from "../../simulation/timed/stepped-run.ts";

/** A system and its scheduled workload. */
export interface DaySystemTask extends SystemTask {
  readonly load: WorkloadSpec & { readonly arrivals: ScheduleSpec };
}

/** Callbacks for a run's finished requests and observed values. */
export interface Listener {
  /** Called when a request ends. `sentAt` is its send time on the simulator's clock, in seconds. */
  ended(sentAt: number, latency: number, outcome: number): void;
  readonly observed: Observation;
}

/** A running simulation that the caller advances step by step. */
export interface Session {
  /** The system's main quantity, if it is a user-recorded time. */
  readonly main?: string | undefined;
  readonly run: SteppedRun;
  /** Random stream for arrivals and for the choice of pieces. */
  readonly random: RandomStream;
  listener: Listener | null;
}

/**
 * The load that precedes a session: either a long period at a constant rate, or the day's schedule up to
 * `time` seconds.
 */
export type Start = { readonly rate: number } | { readonly time: number };

/**
 * Calls `use` with a session whose system has already adapted to the preceding load, such as by autoscaling.
 */
export type WithSession = <Value>(start: Start, use: (session: Session) => Value) => Value;

/** Disables the engine's request and event limits, because the caller decides when a stepped run ends. */
const UNLIMITED = 2 ** 50;
/** Waiting for a backlog to drain stops after this many seconds without progress. */
export const STUCK_SECONDS = 600;

const expiriesOf = (task: DaySystemTask): readonly number[] =>
  protocolOf(task).cacheExpiries?.(task.system.settings) ?? [];

/**
 * Calls `body` with a function that provides simulator sessions.
 *
 * A system with caches reuses a single session, so that its caches stay warm. Any other system gets a new
 * session each time, with its autoscaler already adapted to the preceding load.
 * @returns the result of `body`, and the protocol's metrics from the first session
 */
export function withSessions<Value>(
  task: DaySystemTask,
  seed: number,
  body: (withSession: WithSession) => Value,
): { readonly value: Value; readonly own: Readonly<Record<string, number>> } {
  const protocol = protocolOf(task);
  const seeds = randomStreams(seed).stream("sessions");
  let first: Readonly<Record<string, number>> | undefined;
  // The totals of the finished sessions, so that the pulses show the progress of the whole run.
  const past = { events: 0, now: 0, issued: 0 };
  const fresh: WithSession = (start, use) => {
    const adapted = adaptedSettings(task, start, seeds);
    const system = { ...task.system, settings: { ...task.system.settings, ...adapted } };
    const runSeed = Math.floor(seeds.uniform() * Number.MAX_SAFE_INTEGER);
    let session: Session | undefined;
    let value: ReturnType<typeof use> | undefined;
    const { own, events } = simulateRun(protocol, system, task.load, {
      seed: runSeed,
      operations: UNLIMITED,
      maxEvents: UNLIMITED,
      history: "off",
      watch: (handled, now, issued, inFlight) =>
        watchRun(past.events + handled, past.now + now, past.issued + issued, inFlight),
      completion: (_commit, latency, _isRead, outcome, _attribution, sentAt) =>
        session?.listener?.ended(sentAt, latency, outcome),
      observation: (name, observed) => session?.listener?.observed(name, observed),
      drive(run) {
        session = {
          main: mainTimeOf(protocol),
          run,
          random: randomStreams(runSeed).stream("day"),
          listener: null,
        };
        value = use(session);
        past.now += run.now;
        past.issued += run.issued;
      },
    });
    past.events += events;
    first ??= own;
    return value as ReturnType<typeof use>;
  };
  const shared = (session: Session): Value =>
    body((_start, use) => {
      drain(session.run);
      return use(session);
    });
  const value = expiriesOf(task).length === 0 ? body(fresh) : fresh({ time: 0 }, shared);
  return { value, own: first ?? {} };
}

function adaptedSettings(
  task: DaySystemTask,
  start: Start,
  random: RandomStream,
): Readonly<Record<string, number>> {
  const { adapts } = protocolOf(task);
  const { settings } = task.system;
  if (adapts === undefined) return {};
  if ("rate" in start) return adapts.to(settings, start.rate);
  if (start.time === 0) return {};
  const day = new LoadSchedule(task.load.arrivals);
  const rateAt = (time: number): number => day.at(time).rate;
  return (
    adapts.after?.(settings, { rateAt, seconds: start.time, random }) ??
    adapts.to(settings, rateAt(start.time))
  );
}

/** Stops arrivals and simulates until the backlog is empty or stops shrinking. */
function drain(run: SteppedRun): void {
  run.setArrivals(null);
  let least = run.backlog(1);
  let shrankAt = run.now;
  while (least > 0 && run.now - shrankAt < STUCK_SECONDS) {
    run.advance(run.now + 1);
    const backlog = run.backlog(1);
    if (backlog < least) {
      least = backlog;
      shrankAt = run.now;
    }
  }
}

/** Returns a Poisson arrival process that follows the schedule, beginning `start` seconds into the day. */
export function arrivalsFrom(schedule: ScheduleSpec, start: number, random: RandomStream): ArrivalProcess {
  const day = new LoadSchedule(schedule);
  let last = start;
  let { expected } = day.at(start);
  return {
    gap() {
      expected += random.exponential();
      const gap = Math.max(0, day.timeOf(expected) - last);
      last += gap;
      return gap;
    },
  };
}

/** Caches count as warm once they have not grown during the most recent 10% of requests. */
const QUIET_FRACTION = 0.1;
const MIN_QUIET_REQUESTS = 500;

/** Detects when initially empty caches have reached a steady state. */
export class CacheWatch {
  isWarm = false;
  private entries = 0;
  private grewAt = 0;
  private readonly expiry: number;

  /**
   * @param expiry the longest cache TTL, in seconds; Infinity if some entries never expire, and 0 without
   *   caches
   */
  constructor(expiry: number) {
    this.expiry = expiry;
    this.isWarm = expiry === 0;
  }

  check(run: SteppedRun): void {
    if (this.isWarm) return;
    const entries = run.cachedEntries();
    if (entries > this.entries) {
      this.entries = entries;
      this.grewAt = run.issued;
    }
    const quiet = Math.max(MIN_QUIET_REQUESTS, QUIET_FRACTION * run.issued);
    this.isWarm = run.now >= this.expiry || run.issued - this.grewAt >= quiet;
  }
}

/** Creates a `CacheWatch` for the task's system. */
export const cacheWatchOf = (task: DaySystemTask): CacheWatch =>
  new CacheWatch(Math.max(0, ...expiriesOf(task)));
