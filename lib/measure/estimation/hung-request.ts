/** Finds a request that a user's protocol has dropped, so that the diagnosis does not ask for longer runs. */
import { orElse } from "../../core/errors.ts";
import { EventLog, type LoggedEvent, pendingText } from "../../simulation/inspection/event-log.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { type RunResult, type SimulateOptions, simulateRun } from "../../simulation/timed/run.ts";
import type { StudyTask } from "./task.ts";

/** Repeats a run that ended with unanswered requests, and describes the first if nothing is under way for it. */
export function hungRequest(
  protocol: AnyProtocol,
  task: StudyTask,
  seed: number,
  run: RunResult,
): { readonly hung?: string } {
  const { system, workload, operations, duration } = task;
  const { firstOpen } = run;
  if (firstOpen === undefined || system.faults?.length) return {};
  // In a backlog, the oldest request is one that has not had its turn. A dropped request has been overtaken.
  const { issued, inProgress } = run.operations;
  if (2 * firstOpen > issued - inProgress && workload.arrivals.process !== "closed") return {};
  const log = new EventLog({ request: firstOpen });
  const options: SimulateOptions = {
    seed,
    warmUp: run.warmUp,
    operations,
    duration,
    maxSeconds: task.maxSeconds ?? run.seconds,
  };
  const rerun = (logged: AnyProtocol, limits: Partial<SimulateOptions> = {}): RunResult =>
    simulateRun(logged, system, workload, { ...options, ...limits });
  rerun(log.attach(protocol));
  if (log.pending.length > 0 || log.isTruncated || log.events.length === 0) return {};
  if (laterEvent(protocol, rerun, log, run) !== undefined) return {};
  const last = log.events.slice(-3).map(({ at, trigger }) => `${at} handled ${trigger}`);
  return {
    hung: `request ${firstOpen} was never answered, and ${pendingText(log)}; last, ${last.join(", then ")}; see protolab explain --request unanswered`,
  };
}

/** How many times longer the run may last that checks for a late reply. Its events are limited too. */
const LONGER = 1000;

/**
 * Returns the next event of a logged request in a longer run, if there is one. A request in a queue waits for
 * another request's timer, so its own log has nothing pending.
 */
export function laterEvent(
  protocol: AnyProtocol,
  rerun: (protocol: AnyProtocol, limits: Partial<SimulateOptions>) => RunResult,
  { options, events }: EventLog,
  run: RunResult,
): LoggedEvent | undefined {
  const log = new EventLog({ ...options, to: Number.POSITIVE_INFINITY });
  const limits = { maxSeconds: LONGER * run.seconds, maxEvents: 500_000 + 10 * run.events };
  // A limit or a failure after the end of the original run leaves the earlier events valid.
  orElse([Error], null, () => rerun(log.attach(protocol), limits));
  return log.events[events.length];
}
