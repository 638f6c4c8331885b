/**
 * The scheduler role. It assigns tasks to free slots, launches speculative attempts for stragglers, and
 * reruns the work of lost workers.
 *
 * Jobs run in FIFO order. Within a job, earlier stages take priority, so lost outputs are recomputed first.
 */
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { Fifo } from "../../balancing/fifo.ts";
import type { JobContext, JobMessage } from "./job-scheduler.ts";
import { type Attempt, type Job, Stage, type Task, type WorkerRecord } from "./state.ts";

type Ran = Extract<JobMessage, { kind: "ran" }>;
type Beat = Extract<JobMessage, { kind: "beat" }>;

export class JobMaster {
  readonly role = "scheduler";
  /**
   * The time at which this scheduler process started. Reports addressed to the scheduler before its last
   * restart are ignored.
   */
  readonly since: number;
  /** The names of this master's claims. They include `since`, because tickets start over after a restart. */
  private readonly facts: { readonly task: string; readonly output: string };
  readonly open = new Map<number, Attempt>();
  /** Running jobs, oldest first, and jobs that are still starting up. */
  readonly jobs: Job[] = [];
  private readonly starting = new Fifo<Job>();
  private readonly workers: WorkerRecord[];
  /** One entry per free slot, longest idle first. Entries for lost workers may be stale. */
  private readonly free = new Fifo<NodeId>();
  private freeSlots = 0;
  private nextId = 0;
  readonly counts = { jobs: 0, tasks: 0, second: 0, remade: 0, slotSeconds: 0, wastedSeconds: 0 };

  constructor(context: JobContext) {
    const { slots, heartbeat } = context.settings;
    this.since = context.localTime();
    this.facts = {
      task: `task of an attempt since ${this.since}`,
      output: `attempt that made an output, since ${this.since}`,
    };
    this.workers = Array.from({ length: context.nodes }, (_, node) => ({
      since: Number.NaN,
      beatAt: this.since,
      isUp: node > 0,
      free: 0,
      open: new Set<Attempt>(),
    }));
    for (let slot = 0; slot < slots; slot++)
      for (let worker = 1; worker < context.nodes; worker++) this.release(worker);
    context.setTimer("watch", heartbeat, "periodic");
  }

  get freeCount(): number {
    return this.freeSlots;
  }

  /** Whether any task is ready to run. */
  get isTaskWaiting(): boolean {
    return this.nextStage() !== null;
  }

  submit(operation: Operation, context: JobContext): void {
    const { stages, startUp } = context.settings;
    const job: Job = { operation, stages: [], startsAt: context.localTime() + startUp };
    for (const [number, { tasks, after }] of stages.entries()) {
      const stage = new Stage(
        job,
        number,
        after.map((one) => job.stages[one - 1]),
      );
      for (let i = 0; i < tasks; i++) {
        const task: Task = {
          id: this.nextId++,
          stage,
          number: i,
          output: this.nextId++,
          isDone: false,
          attempts: 0,
          holder: -1,
          seconds: 0,
          waitsSince: Number.NEGATIVE_INFINITY,
        };
        stage.tasks.push(task);
        stage.waiting.push(task);
      }
      stage.left = tasks;
      job.stages.push(stage);
    }
    this.starting.push(job);
    if (startUp === 0) this.start(context);
    else if (this.starting.length === 1) context.setTimer("start", startUp);
  }

  /** Starts the job whose start-up delay has just ended. */
  start(context: JobContext): void {
    if (this.starting.length === 0) return;
    const now = context.localTime();
    const job = this.starting.shift();
    this.jobs.push(job);
    this.openStages(job, now);
    const { speculation, speculationInterval } = context.settings;
    if (this.jobs.length === 1 && speculation) context.setTimer("look", speculationInterval);
    if (this.starting.length > 0) context.setTimer("start", Math.max(0, this.starting.first.startsAt - now));
    this.assign(context);
  }

  /** Records the start time of each stage that has just become ready. */
  private openStages(job: Job, now: number): void {
    for (const stage of job.stages)
      if (Number.isNaN(stage.startedAt) && stage.canStart) stage.startedAt = now;
  }

  private nextStage(): Stage | null {
    for (const { stages } of this.jobs)
      for (const stage of stages) if (stage.waiting.length > 0 && stage.canStart) return stage;
    return null;
  }

  /** Assigns waiting tasks to free slots. */
  private assign(context: JobContext): void {
    while (this.freeSlots > 0) {
      const stage = this.nextStage();
      if (stage === null) return;
      // The client has given up on this job, so free its slots.
      if (!context.isAwaited(stage.job.operation)) {
        this.drop(stage.job, context);
        continue;
      }
      const task = stage.waiting.shift();
      // The task may have finished or restarted since it was requeued.
      if (task.isDone || task.attempts > 0) continue;
      const since = Math.max(task.waitsSince, stage.startedAt);
      context.observed("slotWait", Math.max(0, context.localTime() - since));
      this.launchAttempt(task, this.takeFree(-1), context);
    }
  }

  /** Claims a free slot on any worker other than `but`. Returns that worker, or −1 if there is none. */
  private takeFree(but: NodeId): NodeId {
    for (let tries = this.free.length; tries > 0; tries--) {
      const worker = this.free.shift();
      const record = this.workers[worker];
      if (!record.isUp || record.free === 0) continue;
      if (worker !== but) {
        record.free--;
        this.freeSlots--;
        return worker;
      }
      this.free.push(worker);
    }
    return -1;
  }

  private release(worker: NodeId): void {
    this.workers[worker].free++;
    this.freeSlots++;
    this.free.push(worker);
  }

  private launchAttempt(task: Task, worker: NodeId, context: JobContext): void {
    const attempt: Attempt = { ticket: this.nextId++, task, worker, began: context.localTime() };
    task.attempts++;
    this.open.set(attempt.ticket, attempt);
    task.stage.open.set(attempt.ticket, attempt);
    this.workers[worker].open.add(attempt);
    context.claim(this.facts.task, attempt.ticket, task.id);
    const { ticket } = attempt;
    context.send(worker, {
      kind: "run",
      ticket,
      stage: task.stage.number,
      task: task.number,
      scheduler: this.since,
    });
  }

  /** Finds stragglers and launches a speculative attempt for each on another worker. */
  look(context: JobContext): void {
    if (this.jobs.length === 0) return;
    const { doneShare, slowerThan, speculationInterval } = context.settings;
    const now = context.localTime();
    for (const { stages } of this.jobs)
      for (const stage of stages) {
        if (this.freeSlots === 0) break;
        const { length } = stage.tasks;
        if (stage.left === 0 || length - stage.left < Math.max(1, Math.floor(doneShare * length))) continue;
        const limit = slowerThan * stage.medianTime;
        for (const { task, began, worker } of stage.open.values()) {
          if (!(now - began > limit)) break;
          if (task.isDone || task.attempts > 1) continue;
          const other = this.takeFree(worker);
          if (other < 0) break;
          this.counts.second++;
          this.launchAttempt(task, other, context);
        }
      }
    context.setTimer("look", speculationInterval);
  }

  /** Handles a report that an attempt has finished or was canceled. */
  ran(ran: Ran, context: JobContext): void {
    if (ran.scheduler !== this.since) return;
    const attempt = context.rules.attemptOf(this.open, ran);
    if (attempt === undefined) return;
    const { task, worker, began } = attempt;
    this.close(attempt);
    this.release(worker);
    const seconds = context.localTime() - began;
    this.counts.slotSeconds += seconds;
    if (ran.isDone && context.rules.mayCommit(task)) this.commit(task, ran, worker, seconds, context);
    else {
      this.counts.wastedSeconds += seconds;
      this.requeue(task, context);
    }
    this.assign(context);
  }

  private commit(task: Task, ran: Ran, worker: NodeId, seconds: number, context: JobContext): void {
    const { stage } = task;
    context.claim(this.facts.task, ran.ticket, task.id);
    context.claim(this.facts.output, task.output, ran.ticket);
    Object.assign(task, { isDone: true, holder: worker, seconds });
    stage.addTime(seconds);
    this.counts.tasks++;
    if (task.attempts > 0)
      for (const other of stage.open.values()) if (other.task === task) this.cancel(other, context);
    if (--stage.left > 0) return;
    const { job } = stage;
    const now = context.localTime();
    if (!stage.hasEnded) {
      stage.hasEnded = true;
      if (stage.number === 0) context.observed("firstStageTime", now - stage.startedAt);
      if (stage.number === job.stages.length - 1) context.observed("lastStageTime", now - stage.startedAt);
    }
    if (job.stages.every(({ left, readers }) => left === 0 || readers.length > 0)) this.finish(job, context);
    else this.openStages(job, now);
  }

  private cancel({ worker, ticket }: Attempt, context: JobContext): void {
    context.send(worker, { kind: "stop", ticket, scheduler: this.since });
  }

  private finish(job: Job, context: JobContext): void {
    this.counts.jobs++;
    this.drop(job, context);
    context.reply(job.operation, job.operation.id);
  }

  private drop(job: Job, context: JobContext): void {
    this.jobs.splice(this.jobs.indexOf(job), 1);
    for (const { open } of job.stages)
      for (const attempt of open.values()) if (!attempt.task.isDone) this.cancel(attempt, context);
  }

  private close(attempt: Attempt): void {
    const { ticket, task, worker } = attempt;
    task.attempts--;
    this.open.delete(ticket);
    task.stage.open.delete(ticket);
    this.workers[worker].open.delete(attempt);
  }

  /** Puts a task back in the queue, unless it is finished or another attempt is still running. */
  private requeue(task: Task, context: JobContext): void {
    if (task.isDone || task.attempts > 0 || !this.jobs.includes(task.stage.job)) return;
    task.waitsSince = context.localTime();
    task.stage.waiting.push(task);
  }

  /** Handles a worker's heartbeat. */
  beat(from: NodeId, { since, scheduler, held }: Beat, context: JobContext): void {
    const worker = this.workers[from];
    const now = context.localTime();
    if (since < worker.since) return;
    if (worker.since !== since) {
      if (!Number.isNaN(worker.since)) this.handleWorkerLoss(from, context);
      worker.since = since;
    }
    worker.beatAt = now;
    if (!worker.isUp) {
      // This worker was declared lost but is still alive. Its tasks have been reassigned, so stop the
      // attempts that it still holds.
      for (const ticket of scheduler === this.since ? held : [])
        context.send(from, { kind: "stop", ticket, scheduler: this.since });
      worker.isUp = true;
      for (let slot = 0; slot < context.settings.slots; slot++) this.release(from);
    }
    // Abandon any overdue attempt that the worker does not list in its heartbeat. Either the `run` message
    // that starts the attempt or the `ran` message that reports its end was lost.
    const timeout = adaptiveTimeout(context.settings.deadAfter, context);
    for (const attempt of worker.open)
      if (now - attempt.began > timeout && !held.includes(attempt.ticket))
        this.abandonAttempt(attempt, context);
    this.assign(context);
  }

  /** Detects workers whose heartbeats have stopped. */
  watch(context: JobContext): void {
    const { heartbeat, deadAfter } = context.settings;
    const now = context.localTime();
    const timeout = adaptiveTimeout(deadAfter, context);
    for (const [node, { isUp, beatAt }] of this.workers.entries())
      if (isUp && now - beatAt > timeout) this.handleWorkerLoss(node, context);
    context.setTimer("watch", heartbeat, "periodic");
    this.assign(context);
  }

  private abandonAttempt(attempt: Attempt, context: JobContext): void {
    const seconds = context.localTime() - attempt.began;
    this.counts.slotSeconds += seconds;
    this.counts.wastedSeconds += seconds;
    this.close(attempt);
    this.release(attempt.worker);
    this.requeue(attempt.task, context);
  }

  /** Marks a worker as lost, and reschedules its attempts and the outputs that were on its disk. */
  private handleWorkerLoss(node: NodeId, context: JobContext): void {
    const worker = this.workers[node];
    if (!worker.isUp) return;
    for (const attempt of worker.open) this.abandonAttempt(attempt, context);
    this.freeSlots -= worker.free;
    worker.free = 0;
    worker.isUp = false;
    for (const { stages } of this.jobs)
      for (const stage of stages)
        if (stage.isRead)
          for (const task of stage.tasks)
            if (task.isDone && task.holder === node) this.recompute(task, context);
  }

  private recompute(task: Task, context: JobContext): void {
    Object.assign(task, { isDone: false, output: this.nextId++ });
    task.stage.left++;
    this.counts.remade++;
    this.counts.wastedSeconds += task.seconds;
    this.requeue(task, context);
  }
}
