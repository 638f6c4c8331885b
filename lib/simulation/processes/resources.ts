/** A number of slots with one queue, such as a pool of servers or a lock. */
import { checkNames, show } from "../../core/errors.ts";
import type { ResourceState } from "../capacity.ts";
import type { Amount } from "./draws.ts";
import { Grant } from "./grant.ts";
import { addHold, type Holds, kindOf } from "./holds.ts";
import { comparePriorities, Line, type Priority } from "./line.ts";
import { ProcessMistake } from "./model.ts";
import { checkCount, LEVEL, Monitored, type QueueHost, WAIT } from "./monitored.ts";
import type { Label, Quantity } from "./quantities.ts";
import type { Step } from "./scheduler.ts";
import { Script } from "./script.ts";
import { firstUnreleased, type Task } from "./task.ts";
import { type Awaitable, type Process, Sleep, type Work } from "./waits.ts";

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
  /**
   * The order of service among jobs of equal `priority`, of which the lower goes first: `fifo` (the default), `lifo`,
   * or `random`. With `shared`, all jobs run at once, and share the slots equally.
   */
  readonly order?: string;
  /** Returns the position at which a request joins the queue, in place of the order. 0 is the front. */
  readonly enqueue?: (job: Job, queue: readonly Queued<Job>[]) => number;
  /** Returns the position of the request to serve next. Defaults to 0. */
  readonly dequeue?: (queue: readonly Queued<Job>[]) => number;
  /** Returns the number of slots that a job needs at once. Defaults to 1. */
  readonly amount?: (job: Job) => number;
  /**
   * Lets a job take the slots of one with a higher `priority` number. That one will later `resume` (also `true`) or
   * `restart`, or its process gets an `interrupt`.
   */
  readonly preempt?: boolean | string;
  /** Tells apart resources of one name. Defaults to `node` on a node, and otherwise to `index`. */
  readonly label?: Label;
}

const OPTIONS = ["limit", "order", "enqueue", "dequeue", "amount", "preempt", "label"];
const ORDERS = ["fifo", "lifo", "random", "shared"];

const priorityOf = ({ job }: Grant): Priority => (job as { priority?: Priority } | undefined)?.priority ?? 0;
export const byPriority = (a: Grant, b: Grant): number => comparePriorities(priorityOf(a), priorityOf(b));

export class Resource<Job = unknown> extends Monitored {
  lastGrant = 0;
  /** Whether a process has released a slot that it did not own. */
  hasHandovers = false;
  protected used = 0;
  protected size: number;
  /** The first number of slots, in which the work and the available slots are measured. */
  private readonly unit: number;
  protected readonly requests = new Line<Grant>();
  protected readonly options: ResourceOptions<Job>;
  private readonly wait: Quantity;
  private readonly rejected: Quantity | null;
  private readonly holds: Holds | null = null;
  /** The ends of the list of holders. */
  private oldest: Grant | null = null;
  private newest: Grant | null = null;
  /** The acquired slots whose owners have ended or passed something on, in that order. */
  private loose: Set<Grant> | null = null;

  constructor(host: QueueHost, name: string, slots: number, options: ResourceOptions<Job>) {
    super(host, name, options.label, "utilization");
    const where = `resource ${name}`;
    checkNames(where, "option", Object.keys(options), OPTIONS);
    checkNames(where, "order", [options.order ?? "fifo"], ORDERS);
    checkCount(`the limit of ${name}`, options.limit ?? 0);
    if (options.amount !== undefined && typeof options.amount !== "function")
      throw new ProcessMistake(
        `amount of ${name} must be a function, such as (job) => job.size, got ${show(options.amount)}`,
      );
    this.size = checkCount(`the slots of ${name}`, slots);
    this.unit = Math.max(1, slots);
    if (slots === 0) this.setAvailable(0);
    this.setUnlimited(slots === Number.POSITIVE_INFINITY);
    this.options = options;
    const { quantities } = host;
    this.wait = quantities.declare(`${name}.wait`, WAIT);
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

  /** Number of slots in use. */
  get busy(): number {
    return this.used;
  }

  /** Number of requests in the queue, without those in service. */
  get waiting(): number {
    return this.requests.length;
  }

  /** The waiting requests, from the front. */
  get queue(): readonly Queued<Job>[] {
    return this.requests.array;
  }

  /** Number of slots. It may be changed during a run. Slots that are in use are not taken away. */
  get slots(): number {
    return this.size;
  }

  set slots(count: number) {
    this.size = checkCount(`the slots of ${this.name}`, count);
    this.setUnlimited(count === Number.POSITIVE_INFINITY);
    this.serve();
  }

  /** Lists the grants that hold slots, oldest first. */
  get holders(): Grant[] {
    const holders: Grant[] = [];
    for (let grant = this.oldest; grant !== null; grant = grant.newer) holders.push(grant);
    return holders;
  }

  /** Says why the resource must know the length of each job, if it must. */
  protected get whyTimed(): string | null {
    return null;
  }

  /**
   * Waits for a slot, and holds it for a time or until some work ends. Gives false if the queue was full.
   *
   * @param job any value, for the order of the queue. It may have a `priority`.
   */
  use(work: Amount | Work<unknown>, job?: Job): Awaitable<boolean> {
    const { host } = this;
    if (typeof work !== "function" && (typeof work !== "object" || "sample" in Object(work)))
      return this.request("use", job, host.seconds("use", work as Amount));
    const step = host.scheduler.stepOf("use", work as Work<unknown>);
    if (this.whyTimed !== null) return this.request("use", job, step instanceof Sleep ? step.seconds : null);
    return new Script(host.scheduler, step, () => this.during(step, job));
  }

  private *during(step: Step, job: Job | undefined): Process<boolean> {
    const grant = this.request("use", job, null);
    try {
      if (!(yield* grant)) return false;
      yield* step;
      // The work may have released the slot, and acquired another.
      if (grant.state === "released")
        this.releaseGrant(
          this.grantIn(grant.owner, (one) => one.owner === grant.owner && one.since >= grant.grantedAt),
        );
      return true;
    } finally {
      this.releaseGrant(grant);
    }
  }

  /** Waits for a slot, which `release` must return. Gives false if the queue was full. */
  acquire(job?: Job): Awaitable<boolean> {
    return this.request("acquire", job, null);
  }

  private request(method: string, job: Job | undefined, seconds: number | null): Grant {
    const { amount: amountOf } = this.options;
    if (seconds === null && this.whyTimed !== null) throw new ProcessMistake(`${this.name} ${this.whyTimed}`);
    if (job !== undefined) this.noteIgnored(job);
    const amount =
      amountOf === undefined || job === undefined
        ? 1
        : checkCount(`the amount of a job of ${this.name}`, amountOf(job));
    return new Grant(this as Resource, method, job, seconds, amount);
  }

  /** Jobs are the user's own objects, so their fields mean nothing without an option. */
  private noteIgnored(job: Job): void {
    const { amount, preempt, enqueue, dequeue } = this.options;
    const fields = job as { readonly amount?: unknown; readonly preempt?: unknown } | null;
    const note = (what: string, option: string): unknown =>
      this.host.scheduler.findings.set(
        "ignored-job",
        `${this.name} ignores ${what}; to honor it, give the resource the option ${option}`,
      );
    if (preempt === undefined && fields?.preempt === true) note("a job's field preempt", "preempt: true");
    if (amount ?? enqueue ?? dequeue ?? this.size === 1) return;
    if (typeof job === "number") note("a number as a job, which takes 1 slot", "amount: (job) => job");
    else if (Number.isInteger(fields?.amount) && Number(fields?.amount) <= this.size)
      note("a job's field amount", "amount: (job) => job.amount");
  }

  /**
   * Returns an acquired slot: one of this process, or else of the process that spawned it or passed something on.
   *
   * @param job the value that was passed to `acquire`, if the choice matters
   */
  release(job?: Job): void {
    const task = this.host.scheduler.current;
    const grant =
      (job === undefined ? undefined : this.grantFor(task, (one) => one.job === job)) ??
      this.grantFor(task, () => true);
    if (grant === undefined)
      throw new ProcessMistake(
        `${this.name} was released, but no slot is in use${this.used > 0 ? " through acquire" : ""}`,
      );
    this.hasHandovers ||= grant.owner !== task;
    this.releaseGrant(grant);
  }

  private grantIn(task: Task | null, fits: (grant: Grant) => boolean): Grant | undefined {
    let found: Grant | undefined;
    for (
      let grant = firstUnreleased(task?.grants ?? null);
      grant !== null;
      grant = firstUnreleased(grant.earlier)
    ) {
      if (found !== undefined && grant.owner !== task) break;
      if (grant.resource !== this || !fits(grant)) continue;
      if (grant.state === "held") return grant;
      found ??= grant;
    }
    return found;
  }

  private grantFor(task: Task | null, fits: (grant: Grant) => boolean): Grant | undefined {
    const own = this.grantIn(task, fits);
    if (own !== undefined) return own;
    for (const grant of this.loose ?? []) if (fits(grant)) return grant;
    for (let grant = this.oldest; grant !== null; grant = grant.newer)
      if (grant.method === "acquire" && fits(grant)) return grant;
    return undefined;
  }

  private releaseGrant(grant: Grant | undefined): void {
    if (grant === undefined) return;
    if (this.size === 1 && grant.state === "held")
      this.noteHold(grant, this.host.scheduler.now - grant.grantedAt);
    this.end(grant, "released");
  }

  /** Lets any process release a grant. Returns false if that was already so. */
  loosen(grant: Grant): boolean {
    if (grant.method !== "acquire" || grant.state !== "held") return true;
    this.loose ??= new Set();
    this.host.lenders.add(this as Resource);
    return this.loose.size < this.loose.add(grant).size;
  }

  tighten(grant: Grant): void {
    if (this.loose?.delete(grant) && this.loose.size === 0) this.host.lenders.delete(this as Resource);
  }

  private noteHold(grant: Grant, seconds: number): void {
    if (this.holds === null || !this.host.quantities.isMeasuring) return;
    this.holds.slots = this.size;
    addHold(this.holds, seconds, grant.grantedAt - grant.since);
  }

  protected noteWait(grant: Grant, seconds: number): void {
    this.host.add(this.wait, seconds, grant.owner);
  }

  /** Takes a grant out of the queue, or frees its slots. Only the first call has that effect. */
  end(grant: Grant, state: "released" | "revoked"): void {
    const before = grant.state;
    if (before === "released") return;
    grant.state = state;
    if (state === "released" && grant.seconds === null) {
      this.tighten(grant);
      grant.earlier = firstUnreleased(grant.earlier);
    }
    if (before === "held") this.vacate(grant);
    else if (before === "queued") this.requests.remove(grant);
    else return;
    this.host.scheduler.tracer?.moves(grant, null);
    this.serve();
  }

  join(grant: Grant): void {
    const { requests } = this;
    const fits = this.used + grant.amount <= this.size;
    const isFree = fits && (requests.length === 0 || this.positionOf(grant) === 0);
    if (!this.admits(grant, isFree)) return;
    if (isFree) this.grant(grant);
    else this.enqueue(grant, this.positionOf(grant));
    if (fits && !isFree) this.serve();
    else this.update();
  }

  /** Rejects a request if the queue is full. */
  protected admits(grant: Grant, isFree: boolean): boolean {
    const { rejected, host } = this;
    this.arrived++;
    if (rejected === null) return true;
    const isFull = !isFree && this.waiting >= (this.options.limit as number);
    host.add(rejected, Number(isFull), grant.owner);
    if (!isFull) return true;
    grant.state = "released";
    host.setback(`rejections by ${this.name}`, grant.owner);
    host.scheduler.tracer?.moves(grant, "rejected");
    grant.wake(false);
    this.update();
    return false;
  }

  protected enqueue(grant: Grant, position: number): void {
    grant.state = "queued";
    this.requests.insert(position, grant);
    this.host.scheduler.tracer?.moves(grant, "queue");
  }

  private positionOf(grant: Grant): number {
    const { requests } = this;
    const { enqueue, order = "fifo" } = this.options;
    if (enqueue !== undefined)
      return this.checked("enqueue", enqueue(grant.job, requests.array), requests.length);
    const isLast = requests.length === 0 || byPriority(requests.last, grant) <= 0;
    const end = isLast ? requests.length : requests.countLeading((one) => byPriority(one, grant) <= 0);
    if (order === "fifo") return end;
    const start = requests.countLeading((one) => byPriority(one, grant) < 0);
    // Joining at a random position is equivalent to serving in random order.
    return order === "lifo" ? start : start + this.host.random.integer(end - start + 1);
  }

  private checked(option: string, position: number, last: number): number {
    if (Number.isInteger(position) && position >= 0 && position <= last) return position;
    throw new ProcessMistake(
      `${option} of ${this.name} must return a position from 0 to ${last}, got ${show(position)}`,
    );
  }

  /** Grants slots for as long as the next request fits. A smaller one behind it does not overtake. */
  protected serve(): void {
    const { requests } = this;
    const { dequeue } = this.options;
    while (this.used < this.size && requests.length > 0) {
      const at =
        dequeue === undefined ? 0 : this.checked("dequeue", dequeue(requests.array), requests.length - 1);
      if (this.used + (at === 0 ? requests.first : requests.array[at]).amount > this.size) break;
      this.grant(requests.takeAt(at));
    }
    this.update();
  }

  protected grant(grant: Grant): void {
    this.occupy(grant);
    this.noteWait(grant, grant.grantedAt - grant.since);
    if (grant.seconds !== null) {
      this.noteHold(grant, grant.seconds);
      this.host.scheduler.afterWait(grant.seconds, grant, grant.owner);
      return;
    }
    grant.owner.own(grant);
    grant.wake(true);
  }

  protected occupy(grant: Grant): void {
    const { scheduler } = this.host;
    this.used += grant.amount;
    this.lastGrant = grant.grantedAt = scheduler.now;
    grant.state = "held";
    grant.older = this.newest;
    if (this.newest === null) this.oldest = grant;
    else this.newest.newer = grant;
    this.newest = grant;
    scheduler.tracer?.moves(grant, "hold");
  }

  protected vacate(grant: Grant): void {
    const { older, newer } = grant;
    this.used -= grant.amount;
    if (older === null) this.oldest = newer;
    else older.newer = newer;
    if (newer === null) this.newest = older;
    else newer.older = older;
    grant.older = grant.newer = null;
  }

  protected update(): void {
    const { used, size } = this;
    if (this.isResized || size !== this.unit) this.reportResized();
    else this.report(Math.min(1, used / size));
  }

  /** Slots that are in use stay available until they are released, unless they were unlimited. Unlimited ones count as idle. */
  private reportResized(): void {
    const { busy, size, unit } = this;
    const used = Number.isFinite(unit) ? busy : Math.min(busy, size);
    const scale = Number.isFinite(unit) ? unit : Math.max(1, size);
    this.setAvailable(Number.isFinite(size) ? Math.max(used, size) / scale : 1);
    this.report(Number.isFinite(size) ? used / scale : 0);
  }

  override stateAt(now: number): ResourceState {
    return { ...super.stateAt(now), ...(Number.isFinite(this.options.limit) && { isBounded: true }) };
  }
}
