/** The server role: a FIFO queue served by a pool of workers. */
import type { Context, NodeId } from "../../simulation/protocol.ts";
import type { BalancerMessage, Job } from "./balancer-messages.ts";
import type { BalancerSettings } from "./balancer-settings.ts";
import { Deadlines } from "./deadlines.ts";
import { Fifo } from "./fifo.ts";
import { policyNamed } from "./policies/index.ts";

export type BalancerContext = Context<BalancerSettings, BalancerMessage>;

/** Returns the speed of the server with the given index. */
export function speedOf(server: number, { fastServers, fastSpeed }: BalancerSettings): number {
  return server < fastServers ? fastSpeed : 1;
}

/** A job in service. */
interface RunningJob {
  readonly job: Job;
  readonly began: number;
  /** Completion time on the process's run-time clock, which stops during pauses. */
  readonly ends: number;
}

/** Fraction of the shortest timeout after which a server confirms the connection of an unfinished job. */
const CONFIRM_AFTER = 0.25;

export class ServerNode {
  readonly role = "server";
  readonly waiting = new Fifo<Job>();
  /** Jobs in service, ordered by completion time. */
  readonly serving: RunningJob[] = [];
  served = 0;
  rejected = 0;
  /** Total worker seconds spent on completed jobs. */
  private busy = 0;
  private readonly workers: number;
  private readonly speed: number;
  private readonly started: number;
  private readonly reportsLength: boolean;
  private readonly reportsIdle: boolean;
  /**
   * Unfinished jobs whose connection has not been confirmed to the dispatcher, and when to confirm them. Null
   * without a connect timeout.
   */
  private readonly unconfirmed: { readonly jobs: Set<Job>; readonly deadlines: Deadlines<Job> } | null = null;

  constructor(context: BalancerContext) {
    const { settings } = context;
    this.workers = settings.workers;
    this.speed = speedOf(context.self - settings.dispatchers, settings);
    this.started = context.localTime();
    // A reply also confirms its connection. Confirming only slow jobs keeps a connect timeout from adding a
    // message to every request.
    const { connectTimeout, tryTimeout } = settings;
    if (connectTimeout > 0) {
      const delay = Math.min(connectTimeout, tryTimeout || connectTimeout) * CONFIRM_AFTER;
      const jobs = new Set<Job>();
      this.unconfirmed = { jobs, deadlines: new Deadlines("confirm", delay, (job) => jobs.has(job)) };
    }
    const reported = settings.information === "reported";
    this.reportsLength = reported && settings.reportInterval === 0;
    this.reportsIdle = policyNamed(settings.policy).hearsIdle === true;
    // Send `hello` only after a restart. The message tells dispatchers that their earlier requests to this
    // server are lost. At first boot, `hello` could arrive after a dispatcher had sent its first requests,
    // and the dispatcher would wrongly treat those requests as lost.
    if (this.started > 0)
      for (let to = 0; to < settings.dispatchers; to++) context.send(to, { kind: "hello" });
    if (this.reportsIdle) for (let worker = 0; worker < this.workers; worker++) this.reportIdle(context);
    if (reported && settings.reportInterval > 0) context.setTimer("report", settings.reportInterval);
  }

  /** Number of requests queued or in service. */
  get length(): number {
    return this.waiting.length + this.serving.length;
  }

  /** Whether any worker is free. */
  get isIdle(): boolean {
    return this.serving.length < this.workers;
  }

  take(job: Job, context: BalancerContext): void {
    const { queueLimit } = context.settings;
    if (queueLimit > 0 && this.length >= queueLimit) {
      this.rejected++;
      context.send(job.asker, { kind: "dropped", ticket: job.ticket, full: true });
      return;
    }
    context.queued(job);
    this.unconfirmed?.jobs.add(job);
    this.unconfirmed?.deadlines.add(job, context);
    if (this.isIdle) this.serve(job, context);
    else this.waiting.push(job);
    if (this.reportsLength) this.reportLength(context);
  }

  finish(context: BalancerContext): void {
    const ended = this.serving.shift();
    if (ended === undefined) return;
    const { job, began } = ended;
    this.unconfirmed?.jobs.delete(job);
    this.served++;
    const spent = context.localTime() - began;
    this.busy += spent;
    if (this.workers > 1) {
      context.served(job, spent, this.workers);
      this.awaitNext(context);
    }
    context.send(job.asker, {
      kind: "done",
      ticket: job.ticket,
      spent,
      bytes: job.answerBytes,
    });
    if (this.waiting.length > 0) this.serve(this.waiting.shift(), context);
    else if (this.reportsIdle) this.reportIdle(context);
    if (this.reportsLength) this.reportLength(context);
  }

  /** Cancels an attempt if it is still in the queue. */
  cancel(asker: NodeId, ticket: number, context: BalancerContext): void {
    const job = this.waiting.remove((waits) => waits.asker === asker && waits.ticket === ticket);
    if (job === null) return;
    context.send(asker, { kind: "dropped", ticket, full: false });
    if (this.reportsLength) this.reportLength(context);
  }

  /** Tells the dispatchers which slow jobs this server has accepted. */
  confirm(context: BalancerContext): void {
    this.unconfirmed?.deadlines.expire(context, (job) => {
      this.unconfirmed?.jobs.delete(job);
      context.send(job.asker, { kind: "accepted", ticket: job.ticket });
    });
  }

  report(context: BalancerContext): void {
    this.reportLength(context);
    context.setTimer("report", context.settings.reportInterval);
  }

  /**
   * Reports the mean busy time per worker, including jobs in service and jobs whose clients have given up.
   */
  reportUsage(to: NodeId, context: BalancerContext): void {
    const at = context.localTime();
    const underWay = this.serving.reduce((sum, { began }) => sum + at - began, 0);
    context.send(to, { kind: "usage", busy: (this.busy + underWay) / this.workers, at });
  }

  private serve(job: Job, context: BalancerContext): void {
    const { coldTime, coldFactor } = context.settings;
    const began = context.localTime();
    const cold = coldTime > 0 && began - this.started < coldTime;
    const seconds = (job.work / this.speed) * (cold ? coldFactor : 1);
    if (job.twin >= 0) context.send(job.twin, { kind: "cancel", asker: job.asker, ticket: job.twinTicket });
    if (this.workers === 1) {
      this.serving.push({ job, began, ends: began + seconds });
      context.work("served", seconds, job);
      return;
    }
    const ends = context.runTime() + seconds * context.slowness();
    let at = this.serving.length;
    while (at > 0 && this.serving[at - 1].ends > ends) at--;
    this.serving.splice(at, 0, { job, began, ends });
    this.awaitNext(context);
  }

  /** Sets the timer for the job that finishes first. All workers share one timer. */
  private awaitNext(context: BalancerContext): void {
    if (this.serving.length === 0) return;
    const seconds = Math.max(0, this.serving[0].ends - context.runTime());
    context.setWorkTimer("served", seconds);
  }

  private reportLength(context: BalancerContext): void {
    const { length } = this;
    for (let to = 0; to < context.settings.dispatchers; to++) context.send(to, { kind: "length", length });
  }

  private reportIdle(context: BalancerContext): void {
    context.send(context.random.integer(context.settings.dispatchers), { kind: "idle" });
  }
}
