/**
 * A fast simulator for a load-balancing policy in front of n FIFO queues with c workers each. It simulates
 * customers directly, with no messages.
 *
 * Source: Lindley, Proc. Cambridge Phil. Soc. 48, 1952; for c workers, Kiefer and Wolfowitz, Trans. AMS 78,
 * 1955. A customer starts service when the first worker becomes free, so its departure time is known on
 * arrival. Departure events are needed only for policies that use feedback from the servers.
 *
 * There is no network, and there are no crashes or retries. The policy code is the same as in the balancer's
 * dispatchers.
 */

import { EventQueue } from "../../core/collections/event-queue.ts";
import type { Distribution } from "../../core/distributions.ts";
import { UsageError } from "../../core/errors.ts";
import { type RandomStream, randomStreams } from "../../core/random/random.ts";
import type { Operation } from "../../simulation/protocol.ts";
import type { BalancerSettings } from "./balancer-settings.ts";
import { Fifo } from "./fifo.ts";
import { ServerView } from "./knowledge.ts";
import { policyNamed } from "./policies/index.ts";

/** The inputs of one simulation run. */
export interface QueueRun {
  readonly settings: BalancerSettings;
  readonly arrivalRate: number;
  readonly service: Distribution;
  /** Number of workers per queue. */
  readonly workers: number;
  /** Number of distinct request keys, for hash-affinity. */
  readonly keys: number;
  /** Number of initial customers excluded from the measurements. */
  readonly warmUp: number;
  readonly customers: number;
  readonly seed: number;
  readonly replication: number;
}

/**
 * The results of one queue simulation run: mean times in seconds over the measured customers, and mean worker
 * utilization.
 */
export interface QueueTotals {
  readonly responseTime: number;
  readonly waitingTime: number;
  readonly utilisation: number;
}

/** A mutable operation. One instance is reused for all customers, because no policy retains it. */
interface MutableOperation extends Operation {
  key: number;
}

const LITTLES_LAW_TOLERANCE = 1e-9;

/** The state of the queues during one run. */
class Queues {
  private readonly run: QueueRun;
  private readonly view: ServerView;
  /**
   * `reportsEveryChange` is true if queue lengths are reported after every change. The field after it holds
   * the interval between periodic load reports or between calls to the policy's `control`, or 0 if neither is
   * used.
   */
  private readonly reportsEveryChange: boolean;
  private readonly interval: number;
  private readonly hearsIdle: boolean;
  private readonly departures: EventQueue;
  private readonly gaps: RandomStream;
  private readonly services: RandomStream;
  private readonly keys: RandomStream;
  /** The time at which each worker becomes free, grouped by queue. */
  private readonly free: Float64Array;
  private readonly length: Int32Array;
  private readonly slowness: Float64Array;
  private readonly service: Distribution;
  private readonly workers: number;
  private readonly alone: boolean;
  /** Arrival and service times of the customers in each queue. Null if the policy does not use latencies. */
  private readonly arrivalTimes: readonly Fifo<number>[] | null;
  private readonly serviceTimes: readonly Fifo<number>[] | null;
  private readonly operation: MutableOperation = {
    id: 0,
    kind: "write",
    key: 0,
    bytes: 0,
    client: 0,
    handle: 0,
  };
  private readonly gap: number;
  private spent = 0;
  private served = 0;
  private waited = 0;
  private present = 0;
  private area = 0;
  private last = 0;

  constructor(run: QueueRun) {
    const { settings, workers } = run;
    const streams = randomStreams(run.seed).child(run.replication);
    this.run = run;
    this.view = new ServerView(settings, streams.stream("policy"), settings.servers);
    const reported = settings.information === "reported";
    this.reportsEveryChange = reported && settings.reportInterval === 0;
    this.interval = reported
      ? settings.reportInterval
      : this.view.policy.control
        ? settings.controlInterval
        : 0;
    this.hearsIdle = policyNamed(settings.policy).hearsIdle === true;
    this.departures = new EventQueue();
    this.gaps = streams.stream("arrivals");
    this.services = streams.stream("service");
    this.keys = streams.stream("keys");
    this.free = new Float64Array(settings.servers * workers);
    this.length = new Int32Array(settings.servers);
    this.slowness = Float64Array.from({ length: settings.servers }, (_, i) => 1 / this.view.speed(i));
    this.service = run.service;
    this.workers = workers;
    this.alone = settings.servers === 1;
    const fifos = (): Fifo<number>[] => Array.from({ length: settings.servers }, () => new Fifo<number>());
    const answers = this.view.policy.answered !== undefined;
    this.arrivalTimes = answers ? fifos() : null;
    this.serviceTimes = answers ? fifos() : null;
    this.gap = 1 / run.arrivalRate;
    if (this.hearsIdle)
      for (let server = 0; server < settings.servers; server++) this.view.policy.idle?.(server);
  }

  /** Whether the policy needs any feedback from the servers. */
  get needsFeedback(): boolean {
    const { reads } = policyNamed(this.run.settings.policy);
    return reads !== "nothing" || this.hearsIdle || this.arrivalTimes !== null;
  }

  /** Runs a policy that needs no feedback, so only arrivals are simulated. */
  runWithoutFeedback(): QueueTotals {
    const { warmUp, customers } = this.run;
    let now = 0;
    let begun = 0;
    for (let customer = 0; customer < warmUp + customers; customer++) {
      now += this.gap * this.gaps.exponential();
      if (customer === warmUp) begun = this.begin(now);
      this.join(now, this.choose());
    }
    return this.totals(now - begun);
  }

  /** Runs a policy that needs feedback, processing all earlier departures before each arrival. */
  runWithFeedback(): QueueTotals {
    const { warmUp, customers } = this.run;
    const { departures, view } = this;
    let now = 0;
    let begun = 0;
    let totalTimeInSystem = 0;
    let tick = this.interval > 0 ? this.interval : Number.POSITIVE_INFINITY;
    for (let customer = 0; customer < warmUp + customers; customer++) {
      now += this.gap * this.gaps.exponential();
      for (;;) {
        const until = tick < now ? tick : now;
        const server = departures.popBefore(until, until);
        if (server >= 0) this.depart(server);
        else if (tick < now) {
          this.tick(tick);
          tick += this.interval;
        } else break;
      }
      if (customer === warmUp) begun = this.begin(now);
      this.area += this.present++ * (now - this.last);
      this.last = now;
      view.time = now;
      const server = this.choose();
      this.length[server]++;
      view.sent(server);
      if (this.reportsEveryChange) view.report(server, this.length[server]);
      const leaves = this.join(now, server);
      totalTimeInSystem += leaves - now;
      departures.push(leaves, server);
    }
    const ends = now;
    while (departures.size > 0) this.depart(departures.pop());
    // Check Little's law for the whole run. The number of customers in the system, integrated over time, must
    // equal the sum of their times in the system.
    if (Math.abs(this.area - totalTimeInSystem) > LITTLES_LAW_TOLERANCE * totalTimeInSystem)
      throw new UsageError(
        `queues: area ${this.area} must be the sum of times in system, ${totalTimeInSystem}`,
      );
    return this.totals(ends - begun);
  }

  private begin(now: number): number {
    this.spent = 0;
    this.served = 0;
    this.waited = 0;
    return now;
  }

  private choose(): number {
    if (this.alone) return 0;
    if (this.run.keys > 1) this.operation.key = this.keys.integer(this.run.keys);
    return this.view.policy.choose(this.operation);
  }

  /** Assigns a customer to the worker that becomes free first, and returns the departure time. */
  private join(now: number, server: number): number {
    const { free, workers } = this;
    let worker = server * workers;
    for (let other = worker + 1, end = worker + workers; other < end; other++)
      if (free[other] < free[worker]) worker = other;
    const starts = free[worker] > now ? free[worker] : now;
    const work = this.service.sample(this.services) * this.slowness[server];
    const leaves = starts + work;
    free[worker] = leaves;
    this.served += work;
    this.waited += starts - now;
    this.spent += leaves - now;
    this.arrivalTimes?.[server].push(now);
    this.serviceTimes?.[server].push(work);
    return leaves;
  }

  /** Delivers periodic load reports from all servers, or runs the controller's update. */
  private tick(time: number): void {
    const { view, length } = this;
    view.time = time;
    if (view.policy.control !== undefined) view.policy.control();
    else for (let server = 0; server < length.length; server++) view.report(server, length[server]);
  }

  private depart(server: number): void {
    const now = this.departures.time;
    this.area += this.present-- * (now - this.last);
    this.last = now;
    const left = --this.length[server];
    this.view.time = now;
    this.view.over(server);
    if (this.arrivalTimes !== null && this.serviceTimes !== null)
      this.view.policy.answered?.(
        server,
        now - this.arrivalTimes[server].shift(),
        this.serviceTimes[server].shift(),
      );
    if (this.reportsEveryChange) this.view.report(server, left);
    if (this.hearsIdle && left === 0) this.view.policy.idle?.(server);
  }

  private totals(elapsed: number): QueueTotals {
    const { customers, settings, workers } = this.run;
    return {
      responseTime: this.spent / customers,
      waitingTime: this.waited / customers,
      utilisation: this.served / (elapsed * settings.servers * workers),
    };
  }
}

/** Runs one queue simulation. */
export function queueRun(run: QueueRun): QueueTotals {
  const queues = new Queues(run);
  return queues.needsFeedback ? queues.runWithFeedback() : queues.runWithoutFeedback();
}
