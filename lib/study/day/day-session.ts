/** Drives the simulator through stretches of a day, and watches the backlog and the caches. */
import { LoadSchedule } from "../../core/load-schedule.ts";
import { type RandomStream, randomStreams } from "../../core/random.ts";
import type { ScheduleSpec, WorkloadSpec } from "../../core/system.ts";
import type { Observation } from "../../simulation/observations.ts";
import type { ArrivalProcess } from "../../simulation/timed/arrivals.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import type { SteppedRun } from "../../simulation/timed/stepped-run.ts";
import { protocolOf, type SystemTask } from "../protocol-run.ts";

/** A system under the load of a day. */
export interface DaySystemTask extends SystemTask {
  readonly load: WorkloadSpec & { readonly arrivals: ScheduleSpec };
}

/** Receives what happens in a run. */
export interface Listener {
  /** @param sentAt the run's time at which the request was sent, in seconds */
  ended(sentAt: number, latency: number, outcome: number): void;
  readonly observed: Observation;
}

/** One run of the simulator. */
export interface Session {
  readonly run: SteppedRun;
  /** Random stream for arrivals and for the choice of pieces. */
  readonly random: RandomStream;
  listener: Listener | null;
}

/** The load before a session: a constant rate for a long time, or the day until a time in seconds. */
export type Start = { readonly rate: number } | { readonly time: number };

/** Provides a session whose system has adapted to the load before its start. */
export type WithSession = <Value>(start: Start, use: (session: Session) => Value) => Value;

/** The caller ends a stepped run, so the engine's own limits on requests and events must never do so. */
const UNLIMITED = 2 ** 50;
/** Draining stops if the backlog has not shrunk for this many seconds. */
export const STUCK_SECONDS = 600;

const expiriesOf = (task: DaySystemTask): readonly number[] =>
  protocolOf(task).cacheExpiries?.(task.system.settings) ?? [];

/**
 * Calls `body` with a source of sessions.
 *
 * A system with caches keeps one session for all stretches, so that its caches stay warm. Any other system starts each
 * stretch afresh, with an autoscaler adapted to the earlier load.
 *
 * @returns the value of `body`, and the protocol's metrics of the first session
 */
export function withSessions<Value>(
  task: DaySystemTask,
  seed: number,
  body: (withSession: WithSession) => Value,
): { readonly value: Value; readonly own: Readonly<Record<string, number>> } {
  const protocol = protocolOf(task);
  const seeds = randomStreams(seed).stream("sessions");
  let first: Readonly<Record<string, number>> | undefined;
  const fresh: WithSession = (start, use) => {
    const adapted = adaptedSettings(task, start, seeds);
    const system = { ...task.system, settings: { ...task.system.settings, ...adapted } };
    const runSeed = Math.floor(seeds.uniform() * Number.MAX_SAFE_INTEGER);
    let session: Session | undefined;
    let value: ReturnType<typeof use> | undefined;
    const { own } = simulateRun(protocol, system, task.load, {
      seed: runSeed,
      operations: UNLIMITED,
      maxEvents: UNLIMITED,
      history: "off",
      completion: (_commit, latency, _isRead, outcome, _attribution, sentAt) =>
        session?.listener?.ended(sentAt, latency, outcome),
      observation: (name, observed) => session?.listener?.observed(name, observed),
      drive(run) {
        session = { run, random: randomStreams(runSeed).stream("day"), listener: null };
        value = use(session);
      },
    });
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

/** Stops the arrivals and waits until the system is empty. */
function drain(run: SteppedRun): void {
  run.setArrivals(null);
  let [least, shrankAt] = [run.backlog(1), run.now];
  while (least > 0 && run.now - shrankAt < STUCK_SECONDS) {
    run.advance(run.now + 1);
    const backlog = run.backlog(1);
    if (backlog < least) [least, shrankAt] = [backlog, run.now];
  }
}

/** Poisson arrivals that follow the schedule from `start` seconds on. */
export function arrivalsFrom(schedule: ScheduleSpec, start: number, random: RandomStream): ArrivalProcess {
  const day = new LoadSchedule(schedule);
  let [last, { expected }] = [start, day.at(start)];
  return {
    gap() {
      expected += random.exponential();
      const gap = Math.max(0, day.timeOf(expected) - last);
      last += gap;
      return gap;
    },
  };
}

/** Caches are warm once they have not grown during this fraction of the requests so far. */
const QUIET_FRACTION = 0.1;
const LEAST_QUIET_REQUESTS = 500;

/** Decides when caches that started empty have reached their steady state. */
export class CacheWatch {
  isWarm = false;
  private entries = 0;
  private grewAt = 0;
  private readonly expiry: number;

  /** @param expiry seconds after which all cached entries have expired; Infinity if some never do */
  constructor(expiry: number) {
    this.expiry = expiry;
    this.isWarm = expiry === 0;
  }

  check(run: SteppedRun): void {
    if (this.isWarm) return;
    const entries = run.cachedEntries();
    if (entries > this.entries) [this.entries, this.grewAt] = [entries, run.issued];
    const quiet = Math.max(LEAST_QUIET_REQUESTS, QUIET_FRACTION * run.issued);
    this.isWarm = run.now >= this.expiry || run.issued - this.grewAt >= quiet;
  }
}

/** Returns a watch for the caches of a task's system. */
export const cacheWatchOf = (task: DaySystemTask): CacheWatch =>
  new CacheWatch(Math.max(0, ...expiriesOf(task)));
