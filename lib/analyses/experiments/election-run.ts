/**
 * Simulates one election on a worker: the leader crashes, and a new leader is elected and commits an entry.
 */
import { DomainError } from "../../core/errors.ts";
import { RandomStream } from "../../core/random/random.ts";
import type { FaultSpec } from "../../core/spec/fault-types.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { outcomeOfTask, protocolOf, type SystemTask } from "../../measure/estimation/protocol-run.ts";
import { simulateOneOfMany } from "../../runs/long-runs.ts";
import { type Outcomes, runSeeds, type Work } from "../../runs/task.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import type { RunResult } from "../../simulation/timed/run.ts";

/** A batch of elections for one cluster. */
export interface ElectionTask extends SystemTask {
  readonly workload: WorkloadSpec | null;
  /** The leader crashes at a uniformly random time between `after` and `after + within` seconds. */
  readonly after: number;
  readonly within: number;
}

/** The outcome of one leader crash. Times are in seconds after the crash. */
export interface Election {
  readonly elected: number;
  readonly serves: number;
  readonly answered: number;
  readonly terms: number;
}

/**
 * Default number of heartbeat intervals before the crash. The wait lets heartbeats become regular, because a
 * new leader sends a log entry in place of its first heartbeat.
 */
export const HEARTBEATS_BEFORE_CRASH = 4;
/** Maximum number of times that the crash is postponed because there is no leader to crash. */
const MAX_POSTPONEMENTS = 50;
/**
 * Maximum number of times that a run is repeated to wait for a new leader's first commit. The first attempt
 * simulates about one election timeout after the crash, and each later attempt doubles that time.
 */
const MAX_DOUBLINGS = 12;

/** Simulates each election in a task. */
export const runElectionTask = (task: ElectionTask, protocol?: AnyProtocol): Outcomes<Election> =>
  runSeeds(task, (_, seed) =>
    outcomeOfTask(task, () => runElection(protocol ?? protocolOf(task), task, seed)),
  );

/** Worker entry point for elections. */
export const electionRuns: Work<ElectionTask, Election> = {
  module: "lib/analyses/experiments/election-run",
  name: "runElectionTask",
  where: "elections",
  run: (task) => runElectionTask(task),
};

/**
 * Returns the worker entry point for elections with a protocol that is not registered by name. Other threads
 * can run these elections only if `at` names an exported function that runs the same protocol.
 */
export const electionRunsOf = (
  protocol: AnyProtocol,
  at: Pick<typeof electionRuns, "module" | "name"> = electionRuns,
): typeof electionRuns => ({ ...electionRuns, ...at, run: (task) => runElectionTask(task, protocol) });

/**
 * Crashes the leader at a random time and measures the failover.
 * @throws DomainError if there is no leader to crash, or if no new leader commits an entry
 */
export function runElection(protocol: AnyProtocol, task: ElectionTask, seed: number): Election {
  const { after, within } = task;
  const random = new RandomStream(1, 2, 3, 4);
  random.restart(seed);
  let crash = after + within * random.uniform();
  // If there is no leader to crash, postpone the crash by whole heartbeat intervals. The crash time then
  // stays uniformly distributed between two heartbeats.
  for (let moved = 0; ; moved++, crash += HEARTBEATS_BEFORE_CRASH * within) {
    const election = electionOf(protocol, task.system, task.workload, seed, crash);
    if (election !== null) return election;
    if (moved === MAX_POSTPONEMENTS)
      throw new DomainError(
        `elections: there is no leader to crash, even after waiting ${crash} s (seed ${seed})`,
      );
  }
}

/**
 * Simulates one crash, rerunning the same seed for longer until a new leader serves requests. Returns null if
 * there was no leader at the time of the crash.
 */
function electionOf(
  protocol: AnyProtocol,
  system: SystemSpec,
  workload: WorkloadSpec | null,
  seed: number,
  crash: number,
): Election | null {
  const when = { times: "scheduled", at: crash, lasts: null, every: null, until: null } as const;
  const faults: FaultSpec[] = [...(system.faults ?? []), { fault: "crash", node: "leader", when }];
  let horizon = 1.1 * (Number(system.settings.electionTimeoutMax) || crash);
  for (let i = 0; i < MAX_DOUBLINGS; i++, horizon *= 2) {
    const run = simulateOneOfMany(protocol, { ...system, faults }, workload, {
      seed,
      operations: 1e9,
      maxSeconds: crash + horizon,
      history: workload === null ? "off" : "keep",
    });
    if (!run.faults.marks.some(({ kind, time }) => kind === "crash" && time === crash)) return null;
    const election = measureElection(run, crash, workload !== null);
    if (election !== null) return election;
  }
  // The loop doubled the horizon once more after the last attempt.
  throw new DomainError(
    `elections: ${protocol.name} committed nothing under a new leader within ${horizon / 2} s of the crash (seed ${seed}${workload === null ? "; without a workload" : ""})`,
  );
}

function measureElection(run: RunResult, crash: number, withClients: boolean): Election | null {
  const { leaders } = run.faults;
  const before = leaders.filter(({ from }) => from < crash).pop();
  const next = leaders.find(({ from }) => from >= crash);
  const serving = leaders.find(({ from, serves }) => from >= crash && serves < Number.POSITIVE_INFINITY);
  if (before === undefined || next === undefined || serving === undefined) return null;
  let answered = Number.POSITIVE_INFINITY;
  // Ignore replies that arrive before the new leader's first commit. The old leader sent them before it
  // crashed.
  for (const { outcome, completed } of run.history)
    if (outcome === "ok" && completed >= serving.serves && completed < answered) answered = completed;
  if (withClients && answered === Number.POSITIVE_INFINITY) return null;
  return {
    elected: next.from - crash,
    serves: serving.serves - crash,
    answered: answered - crash,
    terms: next.term - before.term,
  };
}
