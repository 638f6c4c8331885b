/**
 * A multi-server queue that a simulated node can embed, with a choice of scheduling disciplines.
 *
 * Source: Kleinrock, "Queueing Systems" vol. 2, 1976, ch. 3 (priorities) and ch. 4 (processor sharing).
 *
 * The station needs only one of the node's timers, which it sets for the next job to finish. Any protocol can
 * therefore use one alongside its own messages and timers.
 */
import type { Context, MessageShape } from "../../simulation/protocol.ts";
import { Fifo } from "./fifo.ts";

/** The scheduling disciplines that a `ServiceStation` supports. */
export const DISCIPLINES = ["fcfs", "sharing", "priority", "preemptive"] as const;

/**
 * The scheduling discipline of a `ServiceStation`.
 *
 * - `fcfs`: first come, first served.
 * - `sharing`: processor sharing. All jobs share the servers equally, and no job uses more than one server.
 * - `priority`: non-preemptive priority. A free server takes the job with the lowest rank and runs it to
 *   completion.
 * - `preemptive`: preemptive-resume priority. A lower rank interrupts a running job, which later resumes
 *   where it stopped.
 */
export type Discipline = (typeof DISCIPLINES)[number];

/** The parts of a node's context that a `ServiceStation` uses. */
export type StationHost = Pick<
  Context<object, MessageShape>,
  "runTime" | "setWorkTimer" | "queued" | "served"
>;

interface JobEntry<Job> {
  readonly job: Job;
  readonly rank: number;
  /** Arrival sequence number. */
  readonly order: number;
  /** Total service time in seconds. */
  readonly work: number;
  /**
   * Remaining service time. Under processor sharing, this field instead holds the virtual time at which the
   * job finishes.
   */
  left: number;
  /** The time at which the job last entered service. */
  since: number;
}

/**
 * A multi-server queue inside a simulated node. Add jobs with `arrive`. When the node's `timer` fires, call
 * `leave` to get the finished job.
 *
 * @example new ServiceStation("fcfs", 2, "served").length; // => 0
 */
export class ServiceStation<Job extends object> {
  private readonly discipline: Discipline;
  private readonly servers: number;
  private readonly timer: string;
  /**
   * Jobs in service. The last one is the next to be preempted. Under processor sharing, they are ordered by
   * completion time.
   */
  private readonly served: JobEntry<Job>[] = [];
  private readonly waiting: Fifo<JobEntry<Job>>[] = [];
  private arrived = 0;
  private waitingCount = 0;
  private next: JobEntry<Job> | null = null;
  /**
   * The virtual time for processor sharing, which advances by the seconds of service that each job receives.
   * `updatedAt` is the time of the last update.
   */
  private virtualTime = 0;
  private updatedAt = 0;
  private busy = 0;

  constructor(discipline: Discipline, servers: number, timer: string) {
    this.discipline = discipline;
    this.servers = servers;
    this.timer = timer;
  }

  /** Number of jobs queued or in service. */
  get length(): number {
    return this.served.length + this.waitingCount;
  }

  /** Total busy time of all servers in seconds, as of the last arrival or departure. */
  get busySeconds(): number {
    return this.busy;
  }

  /**
   * The values for a protocol's `resources` method to report. `waiting` is the number of jobs minus the
   * number of servers, but at least 0. `busy` is the mean busy time per server, in seconds.
   */
  get load(): { readonly waiting: number; readonly busy: number } {
    return { waiting: Math.max(0, this.length - this.servers), busy: this.busy / this.servers };
  }

  /**
   * Adds a job that needs `work` seconds of service. `rank` applies only to priority disciplines, where the
   * lowest is served first.
   */
  arrive(job: Job, work: number, rank: number, node: StationHost): void {
    const now = this.advanceClock(node);
    node.queued(job);
    const ranked = this.discipline === "priority" || this.discipline === "preemptive";
    const present: JobEntry<Job> = {
      job,
      rank: ranked ? rank : 0,
      order: this.arrived++,
      work,
      left: work,
      since: now,
    };
    if (this.discipline === "sharing") {
      present.left += this.virtualTime;
      this.insert(present, endsLater);
    } else if (this.served.length < this.servers) this.insert(present, servedLater);
    else if (this.discipline === "preemptive" && servedLater(this.last, present))
      this.interrupt(present, now);
    else this.wait(present);
    this.scheduleNext(node, now);
  }

  /** Removes and returns the finished job. Call this when the station's timer fires. */
  leave(node: StationHost): Job {
    const now = this.advanceClock(node);
    const done = this.next as JobEntry<Job>;
    this.served.splice(this.served.indexOf(done), 1);
    if (this.waitingCount > 0) this.begin(now);
    this.scheduleNext(node, now);
    node.served(done.job, done.work);
    return done.job;
  }

  private get last(): JobEntry<Job> {
    return this.served[this.served.length - 1];
  }

  /** Advances the busy time and virtual time to the present, and returns the current time. */
  private advanceClock(node: StationHost): number {
    const now = node.runTime();
    const passed = now - this.updatedAt;
    const { length } = this.served;
    this.busy += Math.min(this.servers, length) * passed;
    this.virtualTime = length === 0 ? 0 : this.virtualTime + passed * Math.min(1, this.servers / length);
    this.updatedAt = now;
    return now;
  }

  private insert(present: JobEntry<Job>, later: (a: JobEntry<Job>, b: JobEntry<Job>) => boolean): void {
    let at = this.served.length;
    while (at > 0 && later(this.served[at - 1], present)) at--;
    this.served.splice(at, 0, present);
  }

  private wait(present: JobEntry<Job>): void {
    this.queueFor(present.rank).push(present);
    this.waitingCount++;
  }

  /** Returns the waiting queue for a rank. */
  private queueFor(rank: number): Fifo<JobEntry<Job>> {
    while (this.waiting.length <= rank) this.waiting.push(new Fifo());
    return this.waiting[rank];
  }

  private interrupt(present: JobEntry<Job>, now: number): void {
    const stopped = this.served.pop() as JobEntry<Job>;
    stopped.left = Math.max(0, stopped.left - (now - stopped.since));
    // The preempted job arrived before every waiting job of its rank.
    this.queueFor(stopped.rank).unshift(stopped);
    this.waitingCount++;
    this.insert(present, servedLater);
  }

  private begin(now: number): void {
    const present = (this.waiting.find((queue) => queue.length > 0) as Fifo<JobEntry<Job>>).shift();
    this.waitingCount--;
    present.since = now;
    this.insert(present, servedLater);
  }

  /** Sets the timer for the next job to finish. */
  private scheduleNext(node: StationHost, now: number): void {
    const { served } = this;
    if (served.length === 0) {
      this.next = null;
      return;
    }
    let next = served[0];
    let seconds = 0;
    if (this.discipline === "sharing")
      seconds = (next.left - this.virtualTime) * Math.max(1, served.length / this.servers);
    else {
      for (const present of served) if (present.left + present.since < next.left + next.since) next = present;
      seconds = next.left + next.since - now;
    }
    this.next = next;
    node.setWorkTimer(this.timer, Math.max(0, seconds));
  }
}

const endsLater = <Job>(a: JobEntry<Job>, b: JobEntry<Job>): boolean => a.left > b.left;

const servedLater = <Job>(a: JobEntry<Job>, b: JobEntry<Job>): boolean =>
  a.rank > b.rank || (a.rank === b.rank && a.order > b.order);
