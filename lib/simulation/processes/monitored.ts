/** What resources, channels, and stocks have in common: a name, a queue, and the quantities that describe it. */
import { show } from "../../core/errors.ts";
import type { ResourceState } from "../capacity.ts";
import type { Amount, Draws } from "./draws.ts";
import type { Holds } from "./holds.ts";
import { ProcessMistake, type QuantityInfo } from "./model.ts";
import { type Label, MAX_PARTS, type Quantities, Quantity, readQuantityName } from "./quantities.ts";
import type { Resource } from "./resources.ts";
import type { Scheduler } from "./scheduler.ts";
import type { Task } from "./task.ts";

/** The parts of a run that queues use. */
export interface QueueHost {
  readonly scheduler: Scheduler;
  readonly quantities: Quantities;
  readonly random: Draws;
  /** The queues that the diagnosis reads. */
  readonly queues: Monitored[];
  /** The resources of which a slot may be released by another process than its owner. */
  readonly lenders: Set<Resource>;
  /** The holds of the resources whose queues have no limit, by their kind. */
  readonly holds: Record<string, Holds>;
  /** Whether the run goes on when no process is left. */
  readonly isOpenEnded: boolean;
  /** Number of crashes of each node. */
  readonly crashes: readonly number[];
  /** Draws a duration in seconds, and validates it. */
  seconds(method: string, amount: Amount): number;
  /** Adds a sample on behalf of a process. */
  add(quantity: Quantity, value: number, task: Task | null): void;
  /** Counts a rejection or a timeout, after which a request may have given up. */
  setback(what: string, task: Task | null): void;
}

export const LEVEL: QuantityInfo = { kind: "level", dimension: "one", isAutomatic: true };
export const MINOR: QuantityInfo = { ...LEVEL, isMinor: true };
export const WAIT: QuantityInfo = { ...MINOR, kind: "sample", dimension: "time" };

export function checkCount(where: string, value: number): number {
  if (value >= 0 && (Number.isInteger(value) || value === Number.POSITIVE_INFINITY)) return value;
  throw new ProcessMistake(`${where} must be an integer >= 0, got ${show(value)}`);
}

/** One queue's share of a level. Queues of one name and label add up to one part of it. */
export class Gauge {
  readonly whole: Quantity;
  private readonly part: Quantity;
  private readonly epoch: number;
  private value = 0;
  private slope = 0;
  private since = 0;

  constructor(
    { quantities, scheduler, crashes }: QueueHost,
    name: string,
    info: QuantityInfo,
    label: Label | undefined,
  ) {
    const node = scheduler.current?.node ?? -1;
    this.whole = quantities.declare(name, info);
    this.part = this.whole.part(label ?? (node >= 0 ? { node } : { index: this.whole.parts.size }));
    this.epoch = this.part.join(crashes[node] ?? 0, scheduler.now);
    this.whole.count++;
  }

  set(value: number, now: number): void {
    const { part } = this;
    if (part.epoch === this.epoch) part.set(part.value - this.value + value, now, value);
    this.value = value;
  }

  /** Changes the weight that time has in the mean of the level. */
  reweigh(change: number, now: number): void {
    for (const one of [this.whole, this.part]) {
      one.extra ??= new Quantity(`${one.name}+`, MINOR);
      one.extra.set(one.extra.value + change, now);
    }
  }

  /** Records whether the capacity behind a utilization is infinite from now on. */
  setUnlimited(isUnlimited: boolean, now: number): void {
    const { part } = this;
    if (isUnlimited) part.unlimited ??= new Quantity(`${part.name}∞`, MINOR);
    part.unlimited?.set(Number(isUnlimited), now);
  }

  /** Sets a value that then rises by `slope` per second. */
  slide(value: number, slope: number, now: number): void {
    const { part } = this;
    if (part.epoch !== this.epoch) return;
    const before = this.value + this.slope * (now - this.since);
    part.set(part.valueAt(now) - before + value, now, Math.max(before, value));
    part.slope += slope - this.slope;
    this.value = value;
    this.slope = slope;
    this.since = now;
  }
}

export abstract class Monitored {
  readonly name: string;
  readonly host: QueueHost;
  private readonly length: Gauge;
  private readonly load: Gauge;
  protected arrived = 0;
  /** Whether many jobs leave at once, so that a queue which is never empty may still have room. */
  protected batches = false;
  private title = "";
  private isListed = false;
  /** The busy fraction, the time of its last change, and its integral up to that time. */
  private fraction = 0;
  private since = 0;
  private busyTime = 0;
  /** The available capacity as a fraction of the first one, minus 1. Null until it changes. */
  private extra: Quantity | null = null;

  /** @param shown the quantity that tables show */
  constructor(host: QueueHost, name: string, label: Label | undefined, shown: "waiting" | "utilization") {
    const gauge = (suffix: string): Gauge =>
      new Gauge(host, `${name}.${suffix}`, suffix === shown ? LEVEL : MINOR, label);
    this.host = host;
    this.name = readQuantityName(name).name;
    this.length = gauge("waiting");
    this.load = gauge("utilization");
    if (this.length.whole.count <= MAX_PARTS || host.scheduler.now === 0) this.list();
  }

  abstract get waiting(): number;

  private list(): void {
    const previous = this.host.queues.at(-1);
    // Thousands of queues share one string, which makes their readings fast to group.
    this.title = previous?.name === this.name ? previous.title : `queue "${this.name}"`;
    this.isListed = true;
    this.host.queues.push(this);
  }

  protected report(fraction: number): void {
    const { now } = this.host.scheduler;
    const { waiting, length } = this;
    // Each request may make a queue of its own. The run keeps one of those only if it becomes the longest.
    if (waiting > length.whole.value) {
      length.whole.value = waiting;
      if (!this.isListed) this.list();
    }
    length.set(waiting, now);
    this.load.set(fraction, now);
    this.busyTime += this.fraction * (now - this.since);
    this.fraction = fraction;
    this.since = now;
  }

  protected get isResized(): boolean {
    return this.extra !== null;
  }

  protected setAvailable(fraction: number): void {
    const { now } = this.host.scheduler;
    this.extra ??= new Quantity("", MINOR);
    this.load.reweigh(fraction - 1 - this.extra.value, now);
    this.extra.set(fraction - 1, now);
  }

  protected setUnlimited(isUnlimited: boolean): void {
    this.load.setUnlimited(isUnlimited, this.host.scheduler.now);
  }

  stateAt(now: number): ResourceState {
    const busy = this.busyTime + this.fraction * (now - this.since);
    return {
      name: this.title,
      waiting: this.waiting,
      arrived: this.arrived,
      batches: this.batches,
      busy,
      ...(this.extra && { extra: this.extra.area(now) }),
    };
  }
}
