/** A queue of items that processes pass to each other. */
import { checkNames, show } from "../../core/errors.ts";
import { comparePriorities, Line, type Priority } from "./line.ts";
import { ProcessMistake } from "./model.ts";
import { checkCount, Monitored, type QueueHost } from "./monitored.ts";
import type { Label } from "./quantities.ts";
import type { Task } from "./task.ts";
import { type Store, Transfer } from "./transfer.ts";
import type { Awaitable } from "./waits.ts";

export interface ChannelOptions<Item> {
  /** The most items that it holds. Unlimited by default. */
  readonly limit?: number;
  /** Returns an item's rank. A lower one is taken first. By default, items keep their order. */
  readonly priority?: (item: Item) => Priority;
  /** Tells apart channels of one name. Defaults to `node` on a node, and otherwise to `index`. */
  readonly label?: Label;
}

const accepts = ({ given }: Transfer, item: unknown): boolean =>
  given === undefined || (given as (item: unknown) => boolean)(item);

export class Channel<Item> extends Monitored implements Store {
  readonly unit = "an item";
  readonly putters = new Line<Transfer>();
  readonly takers = new Line<Transfer>();
  private readonly line = new Line<Item>();
  private readonly limit: number;
  private readonly priority: ChannelOptions<Item>["priority"];

  constructor(host: QueueHost, name: string, options: ChannelOptions<Item>) {
    super(host, name, options.label, "waiting");
    checkNames(`channel ${name}`, "option", Object.keys(options), ["limit", "priority", "label"]);
    this.limit = checkCount(`the limit of ${name}`, options.limit ?? Number.POSITIVE_INFINITY);
    this.priority = this.checked("priority", options.priority);
  }

  private checked<Given>(what: string, given: Given): Given {
    if (given === undefined || typeof given === "function") return given;
    throw new ProcessMistake(`a ${what} of ${this.name} must be a function of an item, got ${show(given)}`);
  }

  /** The items that wait to be taken. */
  get items(): Item[] {
    return this.line.array;
  }

  /** Number of items in the channel, and of those that wait to enter it. */
  get waiting(): number {
    return this.line.length + this.putters.length;
  }

  /** Waits until the channel has space, and adds an item. */
  put(item: Item): Awaitable<void> {
    return new Transfer(this, "put", item);
  }

  /** Adds an item at once. Returns false, and drops the item, if the channel is full. */
  offer(item: Item): boolean {
    const { current } = this.host.scheduler;
    if (!this.hasRoomFor(item)) {
      this.host.setback(`rejections by ${this.name}`, current);
      return false;
    }
    this.arrived++;
    this.add(item, current);
    this.settle();
    return true;
  }

  /** Waits for an item, or for one that passes a filter, and gives it. */
  take(filter?: (item: Item) => boolean): Awaitable<Item> {
    return new Transfer(this, "take", this.checked("filter", filter));
  }

  /** Removes up to `count` items at once, without waiting, and returns them. */
  drain(count = Number.POSITIVE_INFINITY): Item[] {
    const { current } = this.host.scheduler;
    this.batches = count > this.line.length;
    const taken = Array.from({ length: Math.min(count, this.line.length) }, () => this.remove(0, current));
    this.settle();
    return taken;
  }

  join(transfer: Transfer): void {
    if (transfer.line === this.putters) this.arrived++;
    transfer.line.push(transfer);
    this.settle();
  }

  giveBack(item: unknown): void {
    this.insert(item as Item, -1);
    this.settle();
  }

  private hasRoomFor(item: unknown): boolean {
    return this.line.length < this.limit || this.takers.findIndex((taker) => accepts(taker, item)) >= 0;
  }

  /** @param side 0 to go behind the items of equal rank, or -1 to go before them */
  private insert(item: Item, side: 0 | -1): void {
    const { line, priority } = this;
    if (priority === undefined) line.insert(side === 0 ? line.length : 0, item);
    else
      line.insert(
        line.countLeading((one) => comparePriorities(priority(one), priority(item)) <= side),
        item,
      );
  }

  private add(item: Item, from: Task | null): void {
    from?.passOn();
    this.host.scheduler.tracer?.paths?.puts(this, item, from);
    this.insert(item, 0);
  }

  private remove(position: number, by: Task | null): Item {
    const item = this.line.takeAt(position);
    this.host.scheduler.tracer?.paths?.takes(this, item, by);
    return item;
  }

  /** Gives an item to the first taker that accepts one. Returns false if there is none. */
  private deliver(): boolean {
    const { takers, line } = this;
    if (takers.length === 0 || line.length === 0) return false;
    const itemFor = (taker: Transfer): number =>
      taker.given === undefined ? 0 : line.findIndex((item) => accepts(taker, item));
    let position = 0;
    const at = takers.findIndex((taker) => {
      position = itemFor(taker);
      return position >= 0;
    });
    if (at < 0) return false;
    const taker = takers.takeAt(at);
    taker.receive(this.remove(position, taker.task));
    return true;
  }

  settle(): void {
    const { putters } = this;
    for (;;) {
      if (this.deliver()) continue;
      if (putters.length === 0 || !this.hasRoomFor(putters.first.given)) break;
      const putter = putters.takeAt(0);
      this.add(putter.given as Item, putter.task);
      putter.wake(undefined);
    }
    this.report(Number(this.waiting > 0));
  }
}
