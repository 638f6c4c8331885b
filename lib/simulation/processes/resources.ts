/** Resources and channels: the two places where processes queue. */

import { checkNames, show } from "../../core/errors.ts";
import type { ResourceState } from "../capacity.ts";
import type { Due } from "../timed/timers.ts";
import type { Amount, Draws } from "./draws.ts";
import { addHold, type Holds, kindOf } from "./holds.ts";
import { ProcessMistake, type QuantityInfo } from "./model.ts";
import { type Label, type Quantities, type Quantity, readQuantityName } from "./quantities.ts";
import type { Scheduler, Task } from "./scheduler.ts";
import { Action, type Awaitable, type Process, remove, type Waiter, type Work } from "./waits.ts";

/** The parts of a run that queues use. */
export interface QueueHost {
  readonly scheduler: Scheduler;
  readonly quantities: Quantities;
  readonly random: Draws;
  /** The holds of the resources whose queues have no limit, by their kind. */
  readonly holds: Record<string, Holds>;
  /** Draws a duration in seconds, and validates it. */
  seconds(method: string, amount: Amount): number;
}

/** A request in a resource's queue. */
export interface Queued<Job> {
  /** The value that was passed to `use` or `acquire`. */
  readonly job: Job;
  /** When it joined the queue. */
  readonly since: number;
}

export interface ResourceOptions<Job> {
  /** The most requests that may wait. Further ones are rejected. Unlimited by default. */
  readonly limit?: number;
  /** The order of service among jobs of equal `priority`. A lower priority goes first. Defaults to `fifo`. */
  readonly order?: string;
  /** Returns the position at which a request joins the queue, in place of the order. 0 is the front. */
  readonly enqueue?: (job: Job, queue: readonly Queued<Job>[]) => number;
  /** Returns the position of the request to serve next. Defaults to 0. */
  readonly dequeue?: (queue: readonly Queued<Job>[]) => number;
  /** Tells apart resources of one name. Defaults to `node` on a node, and otherwise to `index`. */
  readonly label?: Label;
}

const ORDERS = ["fifo", "lifo", "random"];
const LEVEL: QuantityInfo = { kind: "level", dimension: "one", isAutomatic: true };
const MINOR: QuantityInfo = { ...LEVEL, isMinor: true };

function checkCount(where: string, value: number): number {
  if (value >= 0 && (Number.isInteger(value) || value === Number.POSITIVE_INFINITY)) return value;
  throw new ProcessMistake(`${where} must be an integer >= 0, got ${show(value)}`);
}

/** Reports the length of a queue, and the time for which it is busy. */
export abstract class Monitored {
  readonly name: string;
  protected readonly host: QueueHost;
  protected readonly length: Quantity;
  protected readonly load: Quantity;

  constructor(host: QueueHost, name: string, label: Label | undefined) {
    this.host = host;
    this.name = readQuantityName(name).name;
    const isChannel = this instanceof Channel;
    const lengths = host.quantities.declare(`${name}.waiting`, isChannel ? LEVEL : MINOR);
    const node = host.scheduler.current?.node ?? -1;
    const own = label ?? (node >= 0 ? { node } : { index: lengths.parts.size });
    this.length = lengths.part(own);
    this.load = host.quantities.declare(`${name}.utilization`, isChannel ? MINOR : LEVEL).part(own);
  }

  abstract get waiting(): number;

  stateAt(now: number): ResourceState {
    return { name: `queue "${this.name}"`, waiting: this.waiting, busy: this.load.area(now) };
  }
}

/** A request for a slot. With a duration, it also holds the slot for that long. */
class Request<Job> extends Action<boolean> implements Queued<Job>, Due {
  readonly job: Job;
  since = 0;
  private readonly resource: Resource<Job>;
  readonly seconds: number | null;
  private task: Task | null = null;
  private isServed = false;

  constructor(host: QueueHost, resource: Resource<Job>, job: Job, seconds: number | null) {
    super(host.scheduler, seconds === null ? "acquire" : "use");
    this.resource = resource;
    this.job = job;
    this.seconds = seconds;
  }

  get what(): string {
    return `a slot of ${this.resource.name}`;
  }

  override isStalledSince(time: number): boolean {
    return !this.isServed && this.resource.lastGrant <= time;
  }

  begin(waiter: Waiter, task: Task): void {
    this.waiter = waiter;
    this.task = task;
    this.since = this.scheduler.now;
    this.isServed = false;
    this.resource.join(this);
  }

  grant(): void {
    if (this.seconds !== null) {
      this.isServed = true;
      this.scheduler.after(this.seconds, this);
      return;
    }
    const task = this.task as Task;
    task.held ??= [];
    task.held.push(this.resource);
    this.wake(true);
  }

  fire(): void {
    if (this.waiter === null) return;
    this.resource.free();
    this.wake(true);
  }

  override withdraw(): void {
    if (this.waiter === null) return;
    this.waiter = null;
    if (this.isServed) this.resource.free();
    else this.resource.leave(this);
  }
}

const priorityOf = (job: unknown): number => (job as { priority?: number } | undefined)?.priority ?? 0;

/** A number of slots with one queue, such as a pool of servers or a lock. */
export class Resource<Job = unknown> extends Monitored {
  /** Number of slots in use. */
  busy = 0;
  lastGrant = 0;
  private size: number;
  private readonly requests: Request<Job>[] = [];
  private readonly options: ResourceOptions<Job>;
  private readonly wait: Quantity;
  private readonly rejected: Quantity | null;
  private readonly holds: Holds | null = null;
  private lastWait = 0;

  constructor(host: QueueHost, name: string, slots: number, options: ResourceOptions<Job>) {
    super(host, name, options.label);
    const where = `resource ${name}`;
    checkNames(where, "option", Object.keys(options), ["limit", "order", "enqueue", "dequeue", "label"]);
    checkNames(where, "order", [options.order ?? "fifo"], ORDERS);
    checkCount(`the limit of ${name}`, options.limit ?? 0);
    this.size = checkCount(`the slots of ${name}`, slots);
    this.options = options;
    const { quantities } = host;
    this.wait = quantities.declare(`${name}.wait`, { ...MINOR, kind: "sample", dimension: "time" });
    this.rejected =
      options.limit === undefined
        ? null
        : quantities.declare(`${name}.rejected`, { ...LEVEL, kind: "ratio", isShare: true });
    if (Number.isFinite(options.limit) || slots === Number.POSITIVE_INFINITY) return;
    const kind = kindOf(this.name);
    host.holds[kind] ??= { peers: 0, slots, count: 0, held: 0, waited: 0, longest: [] };
    this.holds = host.holds[kind];
    this.holds.peers++;
  }

  /** Number of requests in the queue, without those in service. */
  get waiting(): number {
    return this.requests.length;
  }

  /** The waiting requests, from the front. */
  get queue(): readonly Queued<Job>[] {
    return this.requests;
  }

  /** Number of slots. It may be changed during a run. Slots that are in use are not taken away. */
  get slots(): number {
    return this.size;
  }

  set slots(count: number) {
    this.size = checkCount(`the slots of ${this.name}`, count);
    this.serve();
  }

  /**
   * Waits for a slot, and holds it for a time or until a process ends. Gives false if the queue was full.
   *
   * @param job any value, for the order of the queue. It may have a `priority`.
   */
  use(work: Amount | Work<unknown>, job?: Job): Awaitable<boolean> {
    const { host } = this;
    if (typeof work !== "function" && (typeof work !== "object" || "sample" in Object(work)))
      return new Request(host, this, job as Job, host.seconds("use", work as Amount));
    return this.during(host.scheduler.processOf("use", work as Work<unknown>), job);
  }

  private *during(process: Process<unknown>, job: Job | undefined): Process<boolean> {
    if (!(yield* this.acquire(job))) return false;
    yield* process;
    this.release();
    return true;
  }

  /** Waits for a slot, which `release` must return. Gives false if the queue was full. */
  acquire(job?: Job): Awaitable<boolean> {
    return new Request(this.host, this, job as Job, null);
  }

  release(): void {
    if (this.busy === 0) throw new ProcessMistake(`${this.name} was released, but no slot is in use`);
    remove<unknown>(this.host.scheduler.current?.held ?? [], this);
    // With several slots, the latest grant may be another request's.
    if (this.size === 1) this.noteHold(this.host.scheduler.now - this.lastGrant);
    this.free();
  }

  private noteHold(seconds: number): void {
    if (this.holds === null || !this.host.quantities.isMeasuring) return;
    this.holds.slots = this.size;
    addHold(this.holds, seconds, this.lastWait);
  }

  free(): void {
    if (this.busy > 0) this.busy--;
    this.serve();
  }

  join(request: Request<Job>): void {
    const { requests, rejected } = this;
    const isFree = this.busy < this.size;
    const isFull = !isFree && requests.length >= (this.options.limit ?? Number.POSITIVE_INFINITY);
    if (rejected !== null) this.host.quantities.add(rejected, Number(isFull));
    if (isFull) request.wake(false);
    else if (isFree) this.grant(request);
    else {
      const at = this.positionOf(request.job);
      if (at === requests.length) requests.push(request);
      else requests.splice(at, 0, request);
    }
    this.report();
  }

  leave(request: Request<Job>): void {
    remove(this.requests, request);
    this.report();
  }

  private positionOf(job: Job): number {
    const { requests } = this;
    const { enqueue, order = "fifo" } = this.options;
    if (enqueue !== undefined) return this.checked("enqueue", enqueue(job, requests), requests.length);
    const priority = priorityOf(job);
    let end = requests.length;
    while (end > 0 && priorityOf(requests[end - 1].job) > priority) end--;
    if (order === "fifo") return end;
    let start = 0;
    while (start < end && priorityOf(requests[start].job) < priority) start++;
    // Joining at a random position is equivalent to serving in random order.
    return order === "lifo" ? start : start + this.host.random.integer(end - start + 1);
  }

  private checked(option: string, position: number, last: number): number {
    if (Number.isInteger(position) && position >= 0 && position <= last) return position;
    throw new ProcessMistake(
      `${option} of ${this.name} must return a position from 0 to ${last}, got ${show(position)}`,
    );
  }

  private serve(): void {
    const { requests } = this;
    const { dequeue } = this.options;
    while (this.busy < this.size && requests.length > 0) {
      const at = dequeue === undefined ? 0 : this.checked("dequeue", dequeue(requests), requests.length - 1);
      this.grant((at === 0 ? requests.shift() : requests.splice(at, 1)[0]) as Request<Job>);
    }
    this.report();
  }

  private grant(request: Request<Job>): void {
    this.busy++;
    this.lastGrant = this.host.scheduler.now;
    this.lastWait = this.lastGrant - request.since;
    this.host.quantities.add(this.wait, this.lastWait);
    if (request.seconds !== null) this.noteHold(request.seconds);
    request.grant();
  }

  private report(): void {
    const { now } = this.host.scheduler;
    const { busy, size, waiting } = this;
    this.length.set(waiting, now);
    this.load.set(busy < size ? busy / size : Number(busy + waiting > 0), now);
  }
}

/** A process that waits to put or take an item. */
class Transfer<Item, Value> extends Action<Value> {
  readonly item: Item;
  readonly what: string;
  private readonly line: Transfer<Item, unknown>[];
  private readonly settle: () => void;

  constructor(
    scheduler: Scheduler,
    method: string,
    what: string,
    item: Item,
    line: Transfer<Item, unknown>[],
    settle: () => void,
  ) {
    super(scheduler, method);
    this.what = what;
    this.item = item;
    this.line = line;
    this.settle = settle;
  }

  override get isIdle(): boolean {
    return this.method !== "put";
  }

  begin(waiter: Waiter): void {
    this.waiter = waiter;
    this.line.push(this);
    this.settle();
  }

  override withdraw(): void {
    this.waiter = null;
    remove<unknown>(this.line, this);
  }
}

/** A queue of items that processes pass to each other, in order. */
export class Channel<Item> extends Monitored {
  /** The items that wait to be taken. */
  readonly items: Item[] = [];
  private readonly limit: number;
  private readonly putters: Transfer<Item, unknown>[] = [];
  private readonly takers: Transfer<Item, unknown>[] = [];

  constructor(host: QueueHost, name: string, options: Pick<ResourceOptions<never>, "limit" | "label">) {
    super(host, name, options.label);
    checkNames(`channel ${name}`, "option", Object.keys(options), ["limit", "label"]);
    this.limit = checkCount(`the limit of ${name}`, options.limit ?? Number.POSITIVE_INFINITY);
  }

  /** Number of items in the channel, and of those that wait to enter it. */
  get waiting(): number {
    return this.items.length + this.putters.length;
  }

  /** Waits until the channel has space, and adds an item. */
  put(item: Item): Awaitable<void> {
    return new Transfer(this.host.scheduler, "put", `space in ${this.name}`, item, this.putters, this.settle);
  }

  /** Adds an item at once. Returns false, and drops the item, if the channel is full. */
  offer(item: Item): boolean {
    if (this.items.length >= this.limit && this.takers.length === 0) return false;
    this.items.push(item);
    this.settle();
    return true;
  }

  /** Waits for an item, and gives it. */
  take(): Awaitable<Item> {
    const what = `an item of ${this.name}`;
    return new Transfer(this.host.scheduler, "take", what, undefined as Item, this.takers, this.settle);
  }

  /** Removes up to `count` items at once, without waiting, and returns them. */
  drain(count = Number.POSITIVE_INFINITY): Item[] {
    const taken = this.items.splice(0, count);
    this.settle();
    return taken;
  }

  private readonly settle = (): void => {
    const { items, putters, takers } = this;
    for (;;) {
      if (takers.length > 0 && items.length > 0) takers.shift()?.wake(items.shift());
      else if (putters.length > 0 && (items.length < this.limit || takers.length > 0)) {
        items.push(putters[0].item);
        putters.shift()?.wake(undefined);
      } else break;
    }
    const { now } = this.host.scheduler;
    this.length.set(this.waiting, now);
    this.load.set(Number(this.waiting > 0), now);
  };
}
