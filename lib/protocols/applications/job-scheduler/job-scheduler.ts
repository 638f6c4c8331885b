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
import type { ValuesOf } from "../../../core/parameters.ts";
import { type Counts, observed, perOther } from "../../../simulation/own-measures.ts";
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
      tasks: countSetting("tasks of the stage", 1, 1),
      duration: {
        kind: "distribution",
        dimension: "time",
        default: "100 ms",
        meaning: "how long an attempt at one of its tasks takes",
      },
      after: {
        kind: "list",
        of: { dimension: "one", integer: true, min: 1, meaning: "number of an earlier stage" },
        default: [],
        meaning: "stages that it waits for, counted from 1",
      },
    },
    default: [],
    meaning: "what a job consists of; empty: two tasks of 10 ms per worker, and then one",
  },
  slots: { ...countSetting("tasks that a worker runs at the same time", 1, 1), max: 64 },
  startUp: timeSetting("time from a job's arrival to its first task", 0),
  launch: timeSetting("time that a slot needs before each attempt, such as the start of a process", 0),
  slowTasks: fractionSetting("share of the attempts that take longer, wherever they run", 0),
  slowWorkers: fractionSetting("share of the workers on which every attempt takes longer", 0),
  slowFactor: {
    dimension: "one",
    min: 1,
    default: 5,
    meaning: "how many times longer slow attempts and slow workers take",
  },
  secondAttempts: {
    kind: "boolean",
    default: true,
    meaning: "whether a free slot repeats a task that takes too long: the first attempt to finish wins",
  },
  doneShare: fractionSetting("share of a stage's tasks that must be done before second attempts", 0.75),
  slowerThan: {
    dimension: "one",
    min: 0,
    default: 1.5,
    source: SPARK,
    meaning: "how many times the median of its stage a task must have run before a second attempt",
  },
  lookEvery: { ...timeSetting("time between two searches for slow tasks", 0.1, SPARK), above: 0 },
  heartbeat: timeSetting(
    "time between two reports of a worker; 0: the mean time of the longest tasks, from 100 ms to 10 s",
    0,
    SPARK,
  ),
  deadAfter: timeSetting(
    "time without a report after which a worker is taken for lost; 0: twelve heartbeats, and at least four round trips",
    0,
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
      /** Tickets of the attempts that are running or queued at the worker. */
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
    throw new DomainError(`job-scheduler: nodes must be >= 2: a scheduler and workers, got ${nodes}`);
  for (const [i, { after, duration }] of stages.entries()) {
    const wrong = after.find((one) => one > i);
    if (wrong !== undefined)
      throw new DomainError(
        `job-scheduler: stages[${i}].after must have numbers of earlier stages, 1 to ${i}, got ${wrong}`,
      );
    if (distributionFrom(duration).minimum < 0)
      throw new DomainError(`job-scheduler: stages[${i}].duration must be >= 0 s`);
  }
  if (deadAfter <= heartbeat)
    throw new DomainError(`job-scheduler: deadAfter must be > heartbeat ${heartbeat} s, got ${deadAfter} s`);
}

const sum = (nodes: readonly Counts[], name: string): number =>
  nodes.reduce((all, counts) => all + (counts[name] ?? 0), 0);

/**
 * A batch job scheduler in the style of MapReduce and Spark, with stages, task slots, stragglers, and
 * speculative execution.
 *
 * @example jobScheduler({ network: network.lan({ nodes: 4, rtt: 0 }) }).settings.slowerThan; // => 1.5
 */
export const jobScheduler: Protocol<typeof parameters, JobNode, JobMessage, object, JobRules> = {
  name: "job-scheduler",
  title: "Scheduler of jobs (MapReduce, Spark)",
  source: "Dean and Ghemawat, OSDI 2004; Spark, TaskSetManager.scala",
  promises: "each task's output comes from one attempt at this task; a job ends with its last task",
  assumes:
    "a worker's outputs are gone with it, except those of a last stage; running tasks have read their input",
  leavesOut: "where data is, transfers between stages, a scheduler that survives its own crash",
  parameters,
  defaults: { nodes: 11, arrivals: "closed", clients: "node 0", operations: 500 },
  rules: jobRules,
  entry: "any",
  answers: "none",
  commits: false,
  latencyTitle: "job time",
  asksOnce: true,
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
      ? `${node.running} attempts in hand`
      : `${node.jobs.length} jobs, ${node.open.size} attempts in hand, ${node.freeCount} free slots`,
  counts: (node) => (node.role === "scheduler" ? node.counts : {}),
  measures: {
    slotWait: observed({
      title: "waiting for a slot",
      meaning: "from when a task could start to its first attempt",
    }),
    firstStageTime: observed({
      title: "time of the first stage",
      meaning: "from when it could start to the end of its last task",
    }),
    lastStageTime: observed({
      title: "time of the last stage",
      meaning: "from when it could start to the end of its last task",
    }),
    wastedShare: {
      dimension: "one",
      title: "wasted work",
      meaning: "share of the slots' time spent on attempts and outputs that no job used",
      of: (nodes) => sum(nodes, "wastedSeconds") / sum(nodes, "slotSeconds"),
    },
    secondAttemptsPerTask: {
      dimension: "one",
      title: "second attempts per task",
      meaning: "second attempts per task done",
      of: perOther("second", "tasks"),
    },
    remadePerTask: {
      dimension: "one",
      title: "outputs made again per task",
      meaning: "outputs that were lost with a worker and made again, per task done",
      of: perOther("remade", "tasks"),
    },
  },
};
