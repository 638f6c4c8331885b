/** Finds a request that a user's protocol has dropped, so that the diagnosis does not ask for longer runs. */
import { LimitError } from "../../core/errors.ts";
import { EventLog, pendingText } from "../../simulation/inspection/event-log.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { type RunResult, type SimulateOptions, simulateRun } from "../../simulation/timed/run.ts";
import type { ReplicationTask } from "./task.ts";

/** Repeats a run that ended with unanswered requests, and describes the first if nothing is under way for it. */
export function hungRequest(
  protocol: AnyProtocol,
  task: ReplicationTask,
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
  simulateRun(log.attach(protocol), system, workload, options);
  if (log.pending.length > 0 || log.isTruncated || log.events.length === 0) return {};
  if (eventsInLongerRun(protocol, task, options, run) > log.events.length) return {};
  const last = log.events.slice(-3).map(({ at, trigger }) => `${at} handled ${trigger}`);
  return {
    hung: `request ${firstOpen} was never answered, and ${pendingText(log)}; last, ${last.join(", then ")}; see protolab explain --request unanswered`,
  };
}

/** How many times longer the run may last that checks for a late reply. Its events are limited too. */
const LONGER = 1000;

/** Counts the events of the first open request in a longer run. It may only wait for another request's timer. */
function eventsInLongerRun(
  protocol: AnyProtocol,
  { system, workload }: ReplicationTask,
  options: SimulateOptions,
  run: RunResult,
): number {
  const log = new EventLog({ request: run.firstOpen as number });
  const limits = { maxSeconds: LONGER * run.seconds, maxEvents: 100_000 + 10 * run.events };
  try {
    simulateRun(log.attach(protocol), system, workload, { ...options, ...limits });
  } catch (error) {
    if (!(error instanceof LimitError)) throw error;
  }
  return log.events.length;
}
