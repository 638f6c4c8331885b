/** Decides which requests of a run are measured, by their number or by the time at which they are sent. */
import { sum } from "../../../core/math/sum.ts";
import { LoadSchedule } from "../../../core/spec/load-schedule.ts";
import type { ArrivalSpec } from "../../../core/spec/system.ts";
import { type ArrivalParts, samplesFor } from "../load-watch.ts";
import { MeasuredParts } from "./measured-parts.ts";
import { throughputOf } from "./throughput.ts";

export interface MeasuringOptions {
  readonly warmUp: number;
  /** Virtual time, in seconds, before which no request is measured. */
  readonly warmUpUntil?: number;
  readonly measured: number;
  /** Seconds for which requests are measured. `measured` is then only the expected number. */
  readonly duration?: number | undefined;
  readonly idleUntil?: number | undefined;
  /** Number of consecutive batches into which the measured requests are divided. Defaults to 1. */
  readonly batches?: number | undefined;
}

/** Number of measured requests until a timed window ends. It is the largest that V8 always stores as an integer. */
const UNBOUNDED = 2 ** 30 - 1;
/**
 * A closed loop has no time limit, so a starved request would keep it running forever. It is checked whenever it has
 * sent this many times the planned requests.
 */
const OVERRUN = 10;

/** The part of `Clients` that starts and ends the measuring, and samples the load in between. */
export abstract class Measuring {
  issued = 0;
  /** Number of measured operations that the run still waits for. */
  measuredLeft: number;
  /** Whether the run may stop waiting for starved operations. During a fault, a long wait can still end. */
  protected mayGiveUp = false;
  private hasGivenUp = false;
  /** When the first measured operation was issued, or NaN during warm-up. */
  measuredFrom = Number.NaN;
  /** Number of operations that succeeded at or after `measuredFrom`. */
  protected endedInWindow = 0;
  /** Numbers of operations that were in flight, and that had ended without success, at `measuredFrom`. */
  private backlogBefore = 0;
  private lostBefore = 0;
  /** Sum of the latencies of the measured operations that did not succeed. */
  protected lostSeconds = 0;
  private readonly arrivals: ArrivalSpec;
  /**
   * End times of the operations that ended during the warm-up. A handler's local time can be ahead of the
   * event queue's time, so some of these times may turn out to be after `measuredFrom`.
   */
  protected earlyEnds: number[] = [];
  protected lastInvoked = 0;
  /** The latest end time of any operation. */
  lastEnd = 0;
  /**
   * ID of the first measured request. The ID is raised for as long as the virtual time is before
   * `warmUpUntil`, which extends the warm-up.
   */
  warmUp: number;
  /** Called when the run's load should be sampled. */
  onSample: ((time: number) => void) | null = null;
  private samplesTaken = 0;
  private readonly sampledAt: readonly number[];
  readonly batches: number;
  /** The ID of the first request of each batch that has begun, from the second batch on. */
  private readonly batchStarts: number[] = [];
  /** ID of the next request that ends the warm-up, or triggers a sample or a check for starvation. */
  protected nextMilestone: number;
  private readonly warmUpUntil: number;
  protected readonly parts: MeasuredParts;
  /** Number of measured requests. With a duration, it is known only once that has passed. */
  measured: number;
  /** Seconds for which requests are measured, or null if their number is given. */
  readonly duration: number | null;
  /** When the clients began to send, and when a timed window ended. */
  private startedAt = 0;
  windowEnd = 0;
  private endedByWindowEnd = 0;
  /** Virtual time before which the clients send nothing. */
  readonly idleUntil: number;

  constructor(arrivals: ArrivalSpec, options: MeasuringOptions) {
    this.arrivals = arrivals;
    this.warmUp = options.warmUp;
    this.nextMilestone = options.warmUp;
    this.warmUpUntil = options.warmUpUntil ?? 0;
    this.duration = options.duration ?? null;
    this.idleUntil = options.idleUntil ?? 0;
    this.measured = this.duration === null ? options.measured : UNBOUNDED;
    this.measuredLeft = this.measured;
    this.batches = options.batches ?? 1;
    this.sampledAt = samplesFor(this.batches);
    this.parts = new MeasuredParts(this.duration === null ? options.measured : null, this.batches);
  }

  abstract get inFlight(): number;
  /** Number of operations that ended without success. */
  protected abstract get lost(): number;
  /** Whether all the measured operations that the run waits for are starved. */
  protected abstract isStarved(time: number): boolean;

  /** Successful operations per second, from the first measured operation onward. */
  get throughput(): number {
    const successRate = this.parts.successes / this.measured;
    const meanLatency = (this.parts.totalSeconds + this.lostSeconds) / this.measured;
    const { latency } = this.byArrival;
    const latencyRise = (sum(latency.slice(4)) - sum(latency.slice(0, 4))) / 4;
    // After a warm-up, the backlog at the start of a timed window makes up for the one at its end.
    const isExact = this.windowEnd > 0 && this.warmUp > 0 && this.arrivals.process === "schedule";
    return throughputOf(this.arrivals, {
      seconds: isExact ? this.windowEnd - this.measuredFrom : this.measuredSeconds,
      succeeded: isExact ? this.endedByWindowEnd : this.endedInWindow,
      lost: this.lost - this.lostBefore,
      sent: this.issued - this.warmUp,
      sendingSeconds: Math.max(this.lastInvoked, this.windowEnd) - this.measuredFrom,
      backlog: this.backlogBefore + this.inFlight,
      warmUp: this.warmUp,
      measured: this.isCut ? null : { successRate, meanLatency, latencyRise },
    });
  }

  /** Time from the start of measuring until the last request or a timed window ended. */
  get measuredSeconds(): number {
    return Math.max(this.lastEnd, this.windowEnd) - this.measuredFrom;
  }

  /** Number of measured requests that have been sent. */
  get measuredSent(): number {
    return Math.min(this.measured, Math.max(0, this.issued - this.warmUp));
  }

  /** Whether some of the requests to be measured have not ended. */
  get isCut(): boolean {
    return this.measuredLeft > 0 || this.hasGivenUp;
  }

  /** Mean latency and failure rate for each eighth of the measured requests, in send order. */
  get byArrival(): ArrivalParts {
    return this.parts.eighths(this.measuredSent);
  }

  /** Like `byArrival`, for one batch. */
  byArrivalIn(batch: number): ArrivalParts {
    return this.parts.eighths(this.measuredSent, batch, this.batches);
  }

  /** Returns the number of requests that a batch has sent. */
  sentInBatch(batch: number): number {
    const starts = [this.warmUp, ...this.batchStarts, this.warmUp + this.measuredSent];
    return starts[batch + 1] - starts[batch];
  }

  /** Returns the batch of a measured request. */
  protected batchOf(id: number): number {
    let batch = this.batchStarts.length;
    while (batch > 0 && id < this.batchStarts[batch - 1]) batch--;
    return batch;
  }

  /** Returns whether an operation is among the measured ones. */
  isMeasured(id: number): boolean {
    return id >= this.warmUp && id < this.warmUp + this.measured;
  }

  /**
   * Ends the warm-up, takes a load sample, or checks for starvation. The tasks share this method so that
   * `issue`, which is on the hot path, needs only one comparison to detect that one is due.
   */
  protected onMilestone(id: number, time: number): void {
    if (time < this.warmUpUntil) {
      this.warmUp = id + 1;
      this.nextMilestone = id + 1;
      return;
    }
    if (Number.isNaN(this.measuredFrom)) this.beginMeasuring(time);
    if (this.samplesTaken === this.sampledAt.length && this.measuredLeft > 0 && this.isStarved(time)) {
      this.hasGivenUp = true;
      this.measuredLeft = 0;
    }
    while (this.nextSampleId() === id) this.takeSample(time, id);
    this.nextMilestone = this.nextSampleId();
    if (this.samplesTaken === this.sampledAt.length) this.planStarvationCheck(id);
  }

  private planStarvationCheck(id: number): void {
    if (this.mayGiveUp) this.nextMilestone = id + OVERRUN * (this.warmUp + this.measured);
  }

  /** @param next ID of the first request that belongs after the sample */
  private takeSample(time: number, next = this.issued): void {
    const index = this.samplesTaken++;
    if (index > 0 && index % 4 === 0 && index < this.sampledAt.length - 1) this.batchStarts.push(next);
    this.onSample?.(time);
  }

  /** Records that the clients begin to send. Returns when a timed window starts, if no request decides that. */
  start(time: number): number | null {
    this.startedAt = time;
    return this.duration !== null && this.warmUp === 0 ? Math.max(time, this.warmUpUntil) : null;
  }

  /** The times after `measuredFrom` at which the engine must call `onCheckpoint`. */
  get checkpoints(): number[] {
    const { arrivals, duration, measuredFrom, startedAt } = this;
    if (duration === null) return [];
    const times = checkpointsOf(arrivals, measuredFrom - startedAt, duration, this.sampledAt.slice(1));
    return times.map((time) => Math.max(measuredFrom, startedAt + time));
  }

  /** Starts a timed window, unless a request at the same instant has done so. */
  openWindow(time: number): void {
    if (!Number.isNaN(this.measuredFrom)) return;
    this.warmUp = this.issued;
    this.nextMilestone = -1;
    this.beginMeasuring(time);
  }

  /** Takes the next load sample of a timed window, or ends the window. */
  onCheckpoint(time: number): void {
    if (this.samplesTaken < this.sampledAt.length) {
      this.takeSample(time);
      return;
    }
    const sent = this.measuredSent;
    this.measuredLeft -= this.measured - sent;
    this.measured = sent;
    this.windowEnd = time;
    this.endedByWindowEnd = this.endedInWindow;
    this.planStarvationCheck(this.issued);
  }

  /** Returns the ID of the request that triggers the next load sample, or -1 if no request does. */
  private nextSampleId(): number {
    if (this.samplesTaken === this.sampledAt.length || this.duration !== null) return -1;
    const { measured } = this;
    const fraction = this.sampledAt[this.samplesTaken];
    // Batches must be equally long, so their borders divide the requests and not the gaps between them.
    const index =
      this.batches === 1 ? Math.floor(fraction * (measured - 1)) : Math.round(fraction * measured);
    return this.warmUp + Math.min(measured - 1, index);
  }

  private beginMeasuring(time: number): void {
    this.measuredFrom = time;
    this.backlogBefore = this.inFlight;
    this.lostBefore = this.lost;
    for (const end of this.earlyEnds) if (end >= time) this.endedInWindow++;
    this.earlyEnds = [];
    if (this.duration !== null) this.takeSample(time);
  }
}

/**
 * Returns the times of the load samples after the first, followed by the end of the window. Under a schedule, the
 * samples divide the expected requests and not the time, so that an idle phase cannot hide the busy one.
 *
 * @param from start of the window, in seconds since the clients began to send
 */
function checkpointsOf(
  arrivals: ArrivalSpec,
  from: number,
  duration: number,
  fractions: readonly number[],
): number[] {
  const end = from + duration;
  if (arrivals.process !== "schedule") return [...fractions.map((part) => from + part * duration), end];
  const schedule = new LoadSchedule(arrivals);
  const before = schedule.at(from).expected;
  // The last request is expected half a request early, which keeps it before an idle phase at the end.
  const requests = Math.max(0, schedule.at(end).expected - before - 0.5);
  const timeOf = (part: number): number => Math.max(from, schedule.timeOf(before + part * requests) || end);
  return [...fractions.map((part) => Math.min(end, timeOf(part))), end];
}
