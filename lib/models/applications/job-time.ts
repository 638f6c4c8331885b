/** Completion time of a batch job whose stages run in sequence on an otherwise idle cluster. */

import { type DistributionSpec, meanOf } from "../../core/distributions.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { defineModel } from "../../formula/model.ts";
import { harmonic } from "../membership/rumour-spread.ts";
import { listInput, type Numbers, sameLength } from "../queueing/queue-symbols.ts";
import { dataOf, numbersOf, requireSystem, requireThat } from "../readers/settings.ts";
import {
  CLIENT_LATENCY,
  clientDelayOf,
  clusterOf,
  duration,
  firstNodes,
  LOAD_INPUTS,
  Traffic,
} from "../readers/traffic.ts";

interface Stage {
  readonly tasks: number;
  readonly duration: DistributionSpec;
  readonly after: readonly number[];
}

/**
 * Returns the total time of the stages. While tasks are queued, all s slots are busy. The last s tasks then
 * take as long as the maximum of s exponential times.
 */
function stagesTime(tasks: Numbers, taskTimes: Numbers, slots: number, overhead: number): number {
  sameLength("jobTime", { tasks, taskTimes });
  return tasks.reduce((sum, count, i) => {
    const last = Math.min(count, slots);
    return (
      sum + ((count - last) * (taskTimes[i] + overhead)) / slots + taskTimes[i] * harmonic(last) + overhead
    );
  }, 0);
}

function fromSystem(system: SystemSpec, workload: WorkloadSpec) {
  const where = "jobTime";
  requireSystem(where, system, ["job-scheduler"], { slowTasks: 0, slowWorkers: 0 });
  const { arrivals } = workload;
  requireThat(
    where,
    arrivals.process === "closed" && arrivals.clients === 1,
    "jobs must run one at a time (arrivals=closed:1)",
  );
  const stages = dataOf<readonly Stage[]>(system, "stages");
  requireThat(
    where,
    stages.every(
      (one, i) => one.duration.distribution === "exponential" && (i === 0 || one.after.includes(i)),
    ),
    "stages must run in sequence and have exponential task times",
  );
  const { launch, startUp, speculationInterval } = numbersOf(
    system,
    "launch",
    "startUp",
    "speculationInterval",
  );
  const workers = system.network.placement.length - 1;
  const slots = workers * Number(system.settings.slots);
  const traffic = new Traffic(clusterOf(where, system, workload));
  const overhead = firstNodes(workers).reduce((sum, i) => sum + traffic.call(0, i + 1, 1) / workers, launch);
  const tasks = stages.map((one) => one.tasks);
  const taskTimes = stages.map((one) => meanOf(one.duration));
  // A scheduler that checks for stragglers less often than a stage's tail lasts rarely shortens that tail.
  requireThat(
    where,
    !system.settings.speculation || Math.max(...taskTimes) * harmonic(slots) < speculationInterval,
    "speculative execution must be off for tasks this long",
  );
  return { tasks, taskTimes, slots, overhead, startUp, clientDelay: clientDelayOf(where, system, workload) };
}

/**
 * Predicts the completion time of a job with exponential task times.
 *
 * @example
 * models.jobTime({ tasks: [4, 1], taskTimes: [1, 2], slots: 2 }).commitLatency; // => 4.5
 */
export const jobTime = defineModel({
  id: "jobTime",
  title: "Completion time of a job with sequential stages",
  cites: ["Dean, Ghemawat 2004"],
  assumes: ["one job runs at a time, task times are exponential, and no task is executed speculatively"],
  // The overhead is that of an idle scheduler. On a slow CPU or link, the launches of a stage queue.
  covers: [
    ...(["client distance", "unequal links", "in-order links", "delay of messages", "payload size"] as const),
    ...(["non-Poisson arrivals", "requests timed by replies"] as const),
  ],
  inputs: {
    tasks: listInput("counts", "n", "1", {
      dimension: "one",
      integer: true,
      min: 1,
      meaning: "number of tasks in each stage",
    }),
    taskTimes: listInput("times", "m", "s", {
      dimension: "time",
      min: 0,
      meaning: "mean task time in each stage",
    }),
    slots: {
      tex: "s",
      dimension: "one",
      integer: true,
      min: 1,
      meaning: "total number of slots on all workers",
    },
    overhead: { ...duration("o", "time to launch a task and report its end"), default: 0 },
    startUp: { ...duration("u", "time until a job's first task can start"), default: 0 },
    clientDelay: LOAD_INPUTS.clientDelay,
  },
  outputs: { commitLatency: duration("T", "mean completion time of a job"), clientLatency: CLIENT_LATENCY },
  functions: {
    stages: {
      tex: "\\Sigma",
      arguments: ["counts", "times", "one", "time"],
      result: "time",
      meaning: "sum over the stages of (n − k)(m + o)/s + m (1 + 1/2 + … + 1/k) + o, where k = min(n, s)",
      compute: stagesTime,
    },
  },
  equations: [
    "commitLatency = startUp + stages(tasks, taskTimes, slots, overhead)",
    "clientLatency = commitLatency + clientDelay",
  ],
  reads: ["job-scheduler"],
  fromSystem,
});
