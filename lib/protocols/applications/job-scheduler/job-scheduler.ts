/**
 * A batch job scheduler in the style of MapReduce and Spark, with task slots, speculative execution of
 * stragglers, and recomputation of lost outputs.
 *
 * Source: Dean and Ghemawat, OSDI 2004, §3; Spark's TaskSetManager.scala, DAGScheduler.scala, and
 * configuration guide.
 *
 * Promises: Each task's output comes from exactly one attempt at that task, even if workers fail. A job
 * finishes when its last task does.
 *
 * Assumes: A failed worker loses its outputs, except those of a final stage. A running task has already read
 * its input.
 *
 * Leaves out: Data locality, shuffle traffic between stages, task failures other than worker loss, and
 * scheduler recovery.
 *
 * Node 0 is the scheduler, and the rest are workers. Each operation submits one job.
 */

import { distributionFrom, exponential } from "../../../core/distributions.ts";
import { DomainError } from "../../../core/errors.ts";
import { HOW_TO_LIFT, LIMITS } from "../../../core/limits.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import { countOf, observed, perOther } from "../../../simulation/custom-metrics.ts";
import type { Context, Protocol, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { countSetting, type SettingWithDefault, timeSetting } from "../../setting-shapes.ts";
import { JobMaster } from "./master.ts";
import type { Attempt, Task } from "./state.ts";
import { JobWorker } from "./worker.ts";

const SPARK = "Spark 3, configuration";

const fractionSetting = (meaning: string, fallback: number): SettingWithDefault => ({
  dimension: "one",
  min: 0,
  max: 1,
  default: fallback,
  meaning,
});

const parameters = {
  stages: {
    kind: "table",
    fields: {
      tasks: countSetting("number of tasks in the stage", 1, 1),
      duration: {
        kind: "distribution",
        dimension: "time",
        default: "100 ms",
        meaning: "duration of one task attempt",
      },
      after: {
        kind: "list",
        of: { dimension: "one", integer: true, min: 1, meaning: "number of an earlier stage" },
        default: [],
        meaning: "stages that must finish before this one starts, numbered from 1",
      },
    },
    default: [],
    meaning:
      "stages of each job; if empty, a job has two stages: the first has two 10 ms tasks per worker, and the second has one task per worker",
  },
  slots: { ...countSetting("number of tasks that a worker can run concurrently", 1, 1), max: 64 },
  startUp: timeSetting("delay from a job's arrival until its first task can start", 0),
  launch: timeSetting("launch overhead of each task attempt, such as starting a process", 0),
  slowTasks: fractionSetting("fraction of attempts that are stragglers, regardless of the worker", 0),
  slowWorkers: fractionSetting("fraction of workers that run every attempt slowly", 0),
  slowFactor: {
    dimension: "one",
    min: 1,
    default: 5,
    meaning: "slowdown factor for stragglers and slow workers",
  },
  speculation: {
    kind: "boolean",
    default: true,
    meaning:
      "whether to use speculative execution: a free slot runs a second attempt of a slow task, and the attempt that finishes first is used",
  },
  doneShare: fractionSetting(
    "fraction of a stage's tasks that must finish before speculative execution starts",
    0.75,
  ),
  slowerThan: {
    dimension: "one",
    min: 0,
    default: 1.5,
    source: SPARK,
    meaning: "multiple of the stage's median task time after which a task gets a speculative attempt",
  },
  speculationInterval: {
    ...timeSetting("interval between checks for stragglers", 0.1, SPARK),
    above: 0,
  },
  heartbeat: timeSetting(
    "heartbeat interval of the workers; 0 means the mean task time of the slowest stage, limited to between 100 ms and 10 s",
    "automatic",
    SPARK,
  ),
  deadAfter: timeSetting(
    "time without a heartbeat after which a worker is considered lost; 0 means twelve heartbeat intervals, but at least four round trips",
    "automatic",
    SPARK,
  ),
  headerBytes: headerBytesSetting,
} as const;

export type JobSchedulerSettings = ValuesOf<typeof parameters>;
export type JobMessage =
  | {
      readonly kind: "run";
      readonly ticket: number;
      readonly stage: number;
      readonly task: number;
      /** The sending scheduler's start time, which identifies its incarnation. */
      readonly scheduler: number;
    }
  | { readonly kind: "stop"; readonly ticket: number; readonly scheduler: number }
  | {
      readonly kind: "ran";
      readonly ticket: number;
      readonly task: number;
      readonly scheduler: number;
      /** False if the attempt was canceled. */
      readonly isDone: boolean;
    }
  | {
      readonly kind: "beat";
      readonly since: number;
      readonly scheduler: number;
      /** IDs of the task attempts that are running or queued at the worker. */
      readonly held: readonly number[];
    };

export interface JobRules {
  /** Returns the attempt that a worker's report refers to. */
  attemptOf(
    open: ReadonlyMap<number, Attempt>,
    ran: { readonly ticket: number; readonly task: number },
  ): Attempt | undefined;
  /** Whether a finished attempt may commit its task's output. */
  mayCommit(task: Task): boolean;
}
export const jobRules: JobRules = {
  attemptOf: (open, { ticket }) => open.get(ticket),
  mayCommit: ({ isDone }) => !isDone,
};
export type JobContext = Context<JobSchedulerSettings, JobMessage, JobRules>;
type JobNode = JobMaster | JobWorker;

/** Returns a job's mean work in slot-seconds, excluding stragglers and repeated attempts. */
const workOf = ({ stages, launch }: JobSchedulerSettings): number =>
  stages.reduce((sum, { tasks, duration }) => sum + tasks * (launch + distributionFrom(duration).mean), 0);

/** Fills in a sample job if none is given, and derives the heartbeat and timeout from the task durations. */
function derive(given: JobSchedulerSettings, { nodes, longestRtt }: SystemFacts): JobSchedulerSettings {
  const workers = Math.max(1, nodes - 1);
  const duration = exponential(0.01).spec;
  const stages =
    given.stages.length > 0
      ? given.stages
      : [
          { tasks: 2 * workers, duration, after: [] },
          { tasks: workers, duration, after: [1] },
        ];
  const longest = Math.max(...stages.map((stage) => distributionFrom(stage.duration).mean));
  const heartbeat = given.heartbeat || Math.min(10, Math.max(0.1, longest));
  return {
    ...given,
    stages,
    heartbeat,
    deadAfter: given.deadAfter || Math.max(12 * heartbeat, 4 * longestRtt),
  };
}

function check({ stages, heartbeat, deadAfter }: JobSchedulerSettings, nodes: number): void {
  if (nodes < 2)
    throw new DomainError(
      `job-scheduler: nodes must be >= 2 (a scheduler and at least one worker), got ${nodes}`,
    );
  const tasks = stages.reduce((sum, stage) => sum + stage.tasks, 0);
  if (tasks > LIMITS.tasksPerJob)
    throw new DomainError(
      `job-scheduler: stages must have <= ${LIMITS.tasksPerJob} tasks in total, got ${tasks}${HOW_TO_LIFT}`,
    );
  for (const [i, { after, duration }] of stages.entries()) {
    const wrong = after.find((one) => one > i);
    if (wrong !== undefined)
      throw new DomainError(
        `job-scheduler: stages[${i}].after must list only earlier stages (1 to ${i}), got ${wrong}`,
      );
    if (distributionFrom(duration).minimum < 0)
      throw new DomainError(`job-scheduler: stages[${i}].duration must be >= 0 s`);
  }
  if (deadAfter <= heartbeat)
    throw new DomainError(`job-scheduler: deadAfter must be > heartbeat ${heartbeat} s, got ${deadAfter} s`);
}

/**
 * A batch job scheduler in the style of MapReduce and Spark, with stages, task slots, stragglers, and
 * speculative execution.
 *
 * @example jobScheduler({ network: network.lan({ nodes: 4, rtt: 0 }) }).settings.slowerThan; // => 1.5
 */
export const jobScheduler: Protocol<typeof parameters, JobNode, JobMessage, object, JobRules> = {
  name: "job-scheduler",
  title: "Job scheduler (MapReduce, Spark)",
  source: "Dean and Ghemawat, OSDI 2004; Spark, TaskSetManager.scala",
  promises:
    "each task's output comes from exactly one attempt at that task; a job finishes when its last task does",
  assumes:
    "a failed worker loses its outputs, except those of a final stage; a running task has already read its input",
  leavesOut:
    "data locality, data cached in memory (shorten the task durations instead), shuffle traffic between stages, scheduler recovery, coded computing",
  parameters,
  nodeLimit: "fleetNodes",
  defaults: { nodes: 11, arrivals: "closed", clients: "node 0", operations: 500 },
  rules: jobRules,
  entry: "any",
  answers: "none",
  commits: false,
  latencyTitle: "job time",
  noWriteRetry: true,
  durable: { empty: () => ({}), store: () => {} },
  timerSets: ({ slots }) => slots,
  derive,
  check,
  demands: (settings, { rate, rates, down }) => {
    const slots = settings.slots * Math.max(1, rates.length - 1 - down.filter((node) => node > 0).length);
    return [
      { resource: "pool of task slots", utilization: (rate * workOf(settings)) / slots, isConstant: true },
    ];
  },
  boot: (context) => (context.self === 0 ? new JobMaster(context) : new JobWorker(context)),
  ready: () => true,
  request(node, operation, context) {
    if (node.role === "scheduler") node.submit(operation, context);
    else context.refuse(operation, 0);
  },
  timers: {
    start: (node, context) => node.role === "scheduler" && node.start(context),
    look: (node, context) => node.role === "scheduler" && node.look(context),
    watch: (node, context) => node.role === "scheduler" && node.watch(context),
    beat: (node, context) => node.role === "worker" && node.beat(context),
    ended: (node, context, slot = 0) => node.role === "worker" && node.end(slot, true, context),
  },
  messages: {
    run: (node, run, _from, context) => node.role === "worker" && node.take(run, context),
    stop: (node, { ticket }, _from, context) => node.role === "worker" && node.stop(ticket, context),
    ran: (node, ran, _from, context) => node.role === "scheduler" && node.ran(ran, context),
    beat: (node, beat, from, context) => node.role === "scheduler" && node.beat(from, beat, context),
  },
  bytes: (message, { headerBytes }) => headerBytes + (message.kind === "beat" ? 8 * message.held.length : 0),
  role: (node) => (node === 0 ? "scheduler" : "worker"),
  always: {
    noTaskWaitsForAFreeSlot: ([first]) =>
      first?.role !== "scheduler" || first.freeCount === 0 || !first.isTaskWaiting,
  },
  sometimes: {
    jobDone: (nodes) => nodes.some((node) => node.role === "scheduler" && node.counts.jobs > 0),
    secondAttempt: (nodes) => nodes.some((node) => node.role === "scheduler" && node.counts.second > 0),
  },
  describe: (node) =>
    node.role === "worker"
      ? `${node.running} attempts running`
      : `${node.jobs.length} jobs, ${node.open.size} attempts in progress, ${node.freeCount} free slots`,
  counts: (node) => (node.role === "scheduler" ? node.counts : {}),
  measures: {
    slotWait: observed({
      title: "slot wait time",
      better: "lower",
      meaning: "time from when a task is ready to run until it gets a slot",
    }),
    firstStageTime: observed({
      title: "first stage duration",
      better: "lower",
      meaning: "time from when a job's first stage is ready to run until its last task finishes",
    }),
    lastStageTime: observed({
      title: "last stage duration",
      better: "lower",
      meaning: "time from when a job's last stage is ready to run until its last task finishes",
    }),
    wastedShare: {
      dimension: "one",
      title: "wasted work",
      better: "lower",
      meaning: "fraction of busy slot time spent on attempts whose output was discarded or lost",
      of: (nodes) => countOf(nodes, "wastedSeconds") / countOf(nodes, "slotSeconds"),
    },
    secondAttemptsPerTask: {
      dimension: "one",
      title: "speculative attempts per task",
      better: "lower",
      meaning: "number of speculative attempts per completed task",
      of: perOther("second", "tasks"),
    },
    remadePerTask: {
      dimension: "one",
      title: "recomputations per task",
      better: "lower",
      meaning: "number of outputs recomputed after a worker was lost, per completed task",
      of: perOther("remade", "tasks"),
    },
  },
};
