/** Worker entry points for a day's probes and runs. */

import { outcomeOfTask, type SystemTask } from "../../measure/estimation/protocol-run.ts";
import { type Outcomes, runSeeds, type Work } from "../../runs/task.ts";
import { type Probed, type ProbeTask, probeDay } from "./probe.ts";
import { type DayRun, type DayTask, runDay } from "./run.ts";

/** Calls `run` for each of the task's seeds, stopping after the first failure. */
function outcomesOf<Value>(task: SystemTask, run: (index: number, seed: number) => Value): Outcomes<Value> {
  return runSeeds(task, (_, seed, index) => outcomeOfTask(task, () => run(index, seed)));
}

export const runProbeTask = (task: ProbeTask): Outcomes<Probed> =>
  outcomesOf(task, (_index, seed) => probeDay(task, seed));

export const runDayTask = (task: DayTask): Outcomes<DayRun> =>
  outcomesOf(task, (index, seed) => runDay(task, index, seed));

export const dayProbes: Work<ProbeTask, Probed> = {
  module: "lib/analyses/day/task",
  name: "runProbeTask",
  where: "simulateDay",
  run: runProbeTask,
};

export const dayRuns: Work<DayTask, DayRun> = {
  module: "lib/analyses/day/task",
  name: "runDayTask",
  where: "simulateDay",
  run: runDayTask,
};
