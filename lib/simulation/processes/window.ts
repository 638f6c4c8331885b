/** The measured part of a run of processes: from the end of its warm-up to the end of its duration. */
import { DomainError } from "../../core/errors.ts";
import { sum } from "../../core/math/sum.ts";
import type { AnyProtocol } from "../protocol.ts";
import type { Clients } from "../timed/clients/clients.ts";
import type { TimedEngine } from "../timed/engine.ts";
import { type LoadProfile, type LoadSample, profileOf, SAMPLED_AT } from "../timed/load-watch.ts";
import { readingsOf } from "../timed/readings.ts";
import type { RunBreakdown } from "./critical-paths.ts";
import type { Holds } from "./holds.ts";
import type { FindingCode } from "./model.ts";
import type { QuantityValues, Totals } from "./quantities.ts";
import type { Task } from "./task.ts";
import type { World } from "./world.ts";

/** The findings of a run of processes. */
export interface ProcessReport extends QuantityValues {
  /** Each quantity in the first and in the second half of the measured window. */
  readonly drifts?: Readonly<Record<string, readonly [number, number]>>;
  /** How long requests held each kind of resource. */
  readonly holds?: Readonly<Record<string, Holds>>;
  /** Describes a process that waits forever, or for most of the run. */
  readonly stuck?: string;
  /** What the run did that may not be what the user meant. */
  readonly findings?: Readonly<Partial<Record<FindingCode, string>>>;
  /** The numbers of rejections and timeouts, if the model does not say which requests fail. */
  readonly setbacks?: Readonly<Record<string, number>>;
  /** Where the time went, if the run had the option `attribution`. */
  readonly breakdown?: RunBreakdown;
  /** The queues of a run that has no arrivals, and has processes left at the end of its duration. */
  readonly load?: LoadProfile;
}

const DAY = 86_400;
/** Ratio between the times of the marks of a run whose end is unknown. */
const MARK_RATIO = 1.25;

type Mark = readonly [time: number, totals: Totals];

export class Window {
  /** Without arrivals: the times at which the warm-up and the run end. */
  private warmUpEnd = 0;
  horizon = Number.POSITIVE_INFINITY;
  private readonly engine: TimedEngine & { readonly world: World };
  private readonly protocol: AnyProtocol;
  private readonly hasClients: boolean;
  /** The totals at the start, in the middle, and at the end. */
  private first: Mark = [0, new Map()];
  private middle: Mark | null = null;
  private last: Mark | null = null;
  /** Without arrivals or a duration: the latest marks, one of which will be near the middle. */
  private readonly marks: Mark[] = [];
  nextMark = Number.POSITIVE_INFINITY;
  /** Numbers of workers, and of processes or items, after the setup. */
  private workers = 0;
  private initial = 0;
  private atMiddle: readonly Task[] = [];
  private readonly samples: LoadSample[] = [];

  /** Called when the warm-up ends. */
  onOpen: (() => void) | undefined;

  constructor(engine: Window["engine"], protocol: AnyProtocol, clients: Clients | null) {
    this.engine = engine;
    this.protocol = protocol;
    this.hasClients = clients !== null;
  }

  /** Whether rates say more than totals. They do not in a run that ends by itself, or that lasts for days. */
  get showsRates(): boolean {
    return !this.engine.world.model.hasRounds && (this.hasClients || this.horizon < DAY);
  }

  /** Whether a run without arrivals lasts for its whole duration. Only `sim.stop` ends it sooner. */
  get hasLasted(): boolean {
    return !this.engine.world.scheduler.isStopped && Number.isFinite(this.horizon);
  }

  /** Plans the window of a run without arrivals. Returns the time of its end. */
  schedule(warmUp: number, duration: number): number {
    const { engine } = this;
    this.warmUpEnd = warmUp;
    this.horizon = warmUp + duration;
    if (!Number.isFinite(duration)) this.nextMark = warmUp;
    if (warmUp > 0) engine.at(warmUp, { fire: () => this.open() });
    else engine.world.quantities.isMeasuring = true;
    for (const part of Number.isFinite(duration) ? SAMPLED_AT.slice(0, -1) : [])
      engine.at(warmUp + part * duration, { fire: () => this.sample() });
    return this.horizon;
  }

  /** Takes a sample whenever the clients do. */
  follow(clients: Clients): void {
    const { onSample } = clients;
    clients.onSample = (time) => {
      onSample?.(time);
      this.sample();
    };
  }

  /** Counts what the setup has made. A process that begins by waiting for an item is a worker, and no user. */
  countInitial(): void {
    const { scheduler, queues } = this.engine.world;
    this.workers = scheduler.tasks.filter(({ wait }) => wait?.isIdle && wait.takes).length;
    this.initial = Math.max(scheduler.count, sum(queues.map(({ waiting }) => waiting)));
  }

  open(): void {
    this.onOpen?.();
    this.first = this.mark();
    this.engine.world.quantities.restartPeaks(this.first[0]);
    this.engine.world.quantities.isMeasuring = true;
  }

  close(): Mark {
    this.last ??= this.mark(true);
    this.engine.world.quantities.isMeasuring = false;
    return this.last;
  }

  /** Marks the present time in a run whose end is unknown. */
  passMark(): void {
    const mark = this.mark();
    if (this.marks.push(mark) > 4) this.marks.shift();
    this.nextMark = this.warmUpEnd + MARK_RATIO * (mark[0] - this.warmUpEnd);
  }

  private mark(isEnd = false): Mark {
    const { eventTime, world } = this.engine;
    return [eventTime, world.quantities.totals(eventTime, isEnd)];
  }

  private sample(): void {
    const time = this.engine.eventTime;
    const count = this.samples.push({
      time,
      readings: readingsOf(this.engine, this.protocol, time),
      open: {},
    });
    if (SAMPLED_AT[count - 1] !== 0.5) return;
    this.middle = this.mark();
    if (!this.hasClients) this.atMiddle = this.engine.world.scheduler.tasks;
  }

  private between([from, before]: Mark, [to, after]: Mark, isWhole = false): QuantityValues {
    return this.engine.world.quantities.between(
      before,
      after,
      Math.max(0, to - from),
      this.showsRates,
      isWhole,
    );
  }

  report(): ProcessReport {
    const { first, samples, hasLasted } = this;
    const { eventTime } = this.engine;
    if (eventTime < this.warmUpEnd)
      throw new DomainError(
        `${this.protocol.name}: a run must outlast its warmUp, but ended at ${eventTime} s`,
      );
    const last = this.close();
    const values = this.between(first, last, true);
    const middle =
      hasLasted || this.hasClients
        ? this.middle
        : this.marks.find(([time]) => 2 * time >= first[0] + last[0]);
    if (!middle) return values;
    const early = this.between(first, middle);
    const late = this.between(middle, last);
    const changing = Object.keys(values.own).filter(
      (name) => !["count", "result", "peak"].includes(values.quantities[name].kind),
    );
    const drifts = Object.fromEntries(
      changing.map((name) => [name, [early.own[name], late.own[name]] as const]),
    );
    if (hasLasted) this.sample();
    const isSampled =
      hasLasted && this.engine.world.scheduler.count > 0 && samples.length === SAMPLED_AT.length;
    const users =
      Math.max(
        this.initial,
        this.atMiddle.filter(({ isDone, since, wait }) => !isDone && (since > middle[0] || wait?.isIdle))
          .length,
      ) - this.workers;
    return {
      ...values,
      drifts,
      ...(isSampled && { load: { ...profileOf(samples, { latency: [], lost: [] }, () => null), users } }),
    };
  }
}
