/** An amount that processes take and put back, such as the tokens of a bucket. */
import { checkNames, show } from "../../core/errors.ts";
import { Line } from "./line.ts";
import { ProcessMistake } from "./model.ts";
import { Gauge, LEVEL, Monitored, type QueueHost, WAIT } from "./monitored.ts";
import type { Label, Quantity } from "./quantities.ts";
import { type Store, Transfer } from "./transfer.ts";
import type { Awaitable } from "./waits.ts";

export interface StockOptions {
  /** The most that it holds. Unlimited by default. */
  readonly limit?: number;
  /** The amount that flows in per second, up to the limit. Defaults to 0. */
  readonly refill?: number;
  /** Tells apart stocks of one name. Defaults to `node` on a node, and otherwise to `index`. */
  readonly label?: Label;
}

/** Relative shortfall that is put down to rounding. */
const ROUNDING = 1e-9;

export class Stock extends Monitored implements Store {
  readonly unit = "an amount";
  readonly putters = new Line<Transfer>();
  readonly takers = new Line<Transfer>();
  private readonly limit: number;
  private readonly refill: number;
  private readonly gauge: Gauge;
  private readonly wait: Quantity;
  /** Whether an excess is lost, as in a bucket. Otherwise, an amount that is given back may exceed the limit. */
  private overflows: boolean;
  /** The level at the time of its last change. */
  private amount: number;
  private changedAt: number;
  /** The time of the next planned event, at which the first taker is served or the stock is full. */
  private dueAt = Number.POSITIVE_INFINITY;

  constructor(host: QueueHost, name: string, initial: number, options: StockOptions) {
    super(host, name, options.label, "waiting");
    checkNames(`stock ${name}`, "option", Object.keys(options), ["limit", "refill", "label"]);
    this.limit = this.checked(
      "the limit",
      options.limit ?? Number.POSITIVE_INFINITY,
      Number.POSITIVE_INFINITY,
    );
    this.refill = this.checked("the refill", options.refill ?? 0, Number.MAX_VALUE);
    this.amount = this.checked("the initial level", initial);
    this.overflows = this.refill > 0;
    this.changedAt = host.scheduler.now;
    this.gauge = new Gauge(host, `${name}.level`, LEVEL, options.label);
    this.wait = host.quantities.declare(`${name}.wait`, WAIT);
    this.settle();
  }

  private checked(what: string, value: number, most = this.limit): number {
    if (typeof value === "number" && value >= 0 && value <= most) return value;
    const range = most < Number.MAX_VALUE ? `from 0 to its limit of ${most}` : ">= 0";
    throw new ProcessMistake(`${what} of ${this.name} must be a number ${range}, got ${show(value)}`);
  }

  /** The present amount. */
  get level(): number {
    const { amount, limit } = this;
    return amount >= limit
      ? amount
      : Math.min(limit, amount + this.refill * Math.max(0, this.host.scheduler.now - this.changedAt));
  }

  /** Number of processes that wait to take or to put. */
  get waiting(): number {
    return this.takers.length + this.putters.length;
  }

  /** Waits until the earlier takers are served and the amount is there, and takes it. */
  take(amount = 1): Awaitable<number> {
    return new Transfer(this, "take", this.checked("an amount", amount));
  }

  /** Takes an amount at once. Returns false, and takes nothing, if it would have to wait. */
  tryTake(amount = 1): boolean {
    const isThere = this.has(this.checked("an amount", amount, Number.MAX_VALUE)) && this.takers.length === 0;
    if (isThere) this.giveBack(-amount);
    else this.host.setback(`rejections by ${this.name}`, this.host.scheduler.current);
    return isThere;
  }

  /** Waits until there is space for the amount, and adds it. */
  put(amount = 1): Awaitable<void> {
    return new Transfer(this, "put", this.checked("an amount", amount));
  }

  /** Adds an amount at once. Whatever exceeds the limit is lost. */
  add(amount = 1): void {
    this.overflows = true;
    this.giveBack(this.checked("an amount", amount, Number.MAX_VALUE));
  }

  join(transfer: Transfer): void {
    if (transfer.line === this.takers) this.arrived++;
    transfer.line.push(transfer);
    this.settle();
  }

  giveBack(amount: unknown): void {
    this.change(
      Math.min(
        amount as number,
        this.overflows ? Math.max(0, this.limit - this.level) : Number.POSITIVE_INFINITY,
      ),
    );
    this.settle();
  }

  /** The clock's own rounding hides some of the inflow. */
  private has(amount: number): boolean {
    return this.level >= amount * (1 - ROUNDING) - 4 * Number.EPSILON * this.refill * this.host.scheduler.now;
  }

  private change(by: number): void {
    this.amount = Math.max(0, this.level + by);
    this.changedAt = Math.max(this.changedAt, this.host.scheduler.now);
  }

  settle(): void {
    const { takers, putters, host } = this;
    for (;;) {
      if (takers.length > 0 && this.has(takers.first.given as number)) {
        const taker = takers.takeAt(0);
        this.change(-(taker.given as number));
        host.add(this.wait, host.scheduler.now - taker.since, taker.task);
        taker.receive(taker.given);
      } else if (
        putters.length > 0 &&
        this.level + (putters.first.given as number) <= this.limit * (1 + ROUNDING)
      ) {
        this.change(putters.first.given as number);
        putters.takeAt(0).wake(undefined);
      } else break;
    }
    this.report(Number(this.waiting > 0));
    this.plan();
  }

  private plan(): void {
    const { scheduler } = this.host;
    const { level, limit } = this;
    const slope = this.has(limit) ? 0 : this.refill;
    this.gauge.slide(level, slope, scheduler.now);
    const seconds = (((this.takers.first?.given ?? limit) as number) - level) / slope;
    const dueAt = scheduler.now + seconds;
    if (slope === 0 || dueAt >= this.dueAt) return;
    this.dueAt = dueAt;
    const fire = (): void => {
      if (this.dueAt !== dueAt) return;
      this.dueAt = Number.POSITIVE_INFINITY;
      // The end of the last process ends the measured time.
      if (scheduler.count > 0 || this.host.isOpenEnded) this.settle();
    };
    scheduler.after(seconds, { fire });
  }
}
