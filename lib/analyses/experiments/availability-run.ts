/** Simulates one availability run on a worker: nodes crash and restart, and the uptime is measured. */
import { DomainError } from "../../core/errors.ts";
import { majority } from "../../core/spec/system.ts";
import { outcomeOfTask, protocolOf, type SystemTask } from "../../measure/estimation/protocol-run.ts";
import { simulateOneOfMany } from "../../runs/long-runs.ts";
import { type Outcomes, runSeeds, type Work } from "../../runs/task.ts";
import type { RunResult } from "../../simulation/timed/run.ts";

/** A batch of availability runs for one cluster. */
export interface AvailabilityTask extends SystemTask {
  /** Simulated duration of each run, in seconds. */
  readonly span: number;
}

/** One run's results: the fractions of time with a quorum and with service, and failovers per second. */
export interface RunAvailability {
  readonly quorum: number;
  readonly service: number;
  readonly failovers: number;
}

/** Fraction of each run that is discarded as warm-up. */
export const WARM_UP = 0.1;

/** Simulates each run in a task. */
export const runAvailabilityTask = (task: AvailabilityTask): Outcomes<RunAvailability> =>
  runSeeds(task, (_, seed) => outcomeOfTask(task, () => simulateAvailability(task, seed)));

/** Worker entry point for availability runs. */
export const availabilityRuns: Work<AvailabilityTask, RunAvailability> = {
  module: "lib/analyses/experiments/availability-run",
  name: "runAvailabilityTask",
  where: "availability",
  run: runAvailabilityTask,
};

/** Simulates one run and measures its availability. */
export function simulateAvailability(task: AvailabilityTask, seed: number): RunAvailability {
  const { system, span } = task;
  const nodes = system.network.placement.length;
  const quorum = Number(system.settings.quorum ?? majority(nodes));
  const run = simulateOneOfMany(protocolOf(task), system, null, { seed, maxSeconds: span, history: "off" });
  return measureAvailability(run, nodes, quorum, WARM_UP * span, span);
}

interface Change {
  readonly time: number;
  readonly up: number;
  /** +1 when a leader starts serving, and −1 when it stops. */
  readonly serving: number;
}

function measureAvailability(
  run: RunResult,
  nodes: number,
  quorum: number,
  from: number,
  to: number,
): RunAvailability {
  const { marks, leaders } = run.faults;
  const changes: Change[] = [];
  for (const { kind, time } of marks)
    if (kind !== "command") changes.push({ time, up: kind === "crash" ? -1 : 1, serving: 0 });
  for (const { serves, to: ceased } of leaders) {
    if (serves > to || ceased <= serves) continue;
    changes.push({ time: serves, up: 0, serving: 1 });
    if (ceased <= to) changes.push({ time: ceased, up: 0, serving: -1 });
  }
  changes.sort((a, b) => a.time - b.time);
  let up = nodes;
  let serving = 0;
  let at = 0;
  let quorumTime = 0;
  let serviceTime = 0;
  let failovers = 0;
  for (const { time, up: more, serving: leads } of [...changes, { time: to, up: 0, serving: 0 }]) {
    const passed = Math.max(0, Math.min(time, to) - Math.max(at, from));
    if (up >= quorum) quorumTime += passed;
    if (up >= quorum && serving > 0) serviceTime += passed;
    at = time;
    up += more;
    serving += leads;
    if (leads < 0 && up >= quorum && time >= from) failovers++;
  }
  if (serving > 1 || serving < 0)
    throw new DomainError(`availability: at most one leader may serve at a time, got ${serving}`);
  return {
    quorum: quorumTime / (to - from),
    service: serviceTime / (to - from),
    failovers: failovers / (to - from),
  };
}
