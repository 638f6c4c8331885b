/**
 * The rates of transfers on links that their connections share fairly.
 *
 * The rates are max-min fair: all rise together, and each stops at its window or when one of its links is full. So a
 * connection that one limit holds back leaves the rest of its other links to the others. The rates hold until a
 * message starts or ends, a window's burst is used up, or a capacity changes.
 *
 * Source: Bertsekas and Gallager, Data Networks, §6.5.2. SimGrid shares its links in the same way.
 */
import { type Bucket, Link, type LinkUse, type Part } from "./limits.ts";
import type { Transmission } from "./shared-link.ts";

export class FairLink extends Link {
  /** The use up to the latest event of the link's `FairRates`. */
  busy = 0;
  queued = 0;
  /** The number of connections that have bytes to send, now or later. */
  flows = 0;
  /** The capacity since that event, and the part of it that no connection has. */
  capacity = 0;
  spare = 0;
  /** While rates are set: the connections without one, their equal share of `spare`, and how many can use it all. */
  open = 0;
  share = 0;
  wanting = 0;
  isBottleneck = false;
}

/** A part in a connection's queue. */
interface Queued {
  readonly part: Part;
  /** The message that ends with this part, or null if more parts follow. */
  readonly ends: Transmission | null;
  next: Queued | null;
}

/** The state of one connection. */
export class FairFlow {
  readonly links: readonly FairLink[];
  bucket: Bucket;
  first: Queued | null = null;
  last: Queued | null = null;
  /** The bytes that remain of `first`. */
  left = 0;
  /** The bytes per second until the next event, and the time at which that rate finishes `first`. */
  rate = 0;
  finish = Number.POSITIVE_INFINITY;
  /** The highest rate that the window allows. */
  limit = 0;
  /** When the first bit of the current message left, or infinity if none has. */
  startedAt = Number.POSITIVE_INFINITY;

  constructor(links: readonly FairLink[], bucket: Bucket) {
    this.links = links;
    this.bucket = bucket;
  }
}

/** Calls `rates.advance` at a time. */
export type Alarm = (time: number, rates: FairRates) => void;

/** The connections that can affect each other's rates. */
export class FairRates {
  /** The times of the latest event and of the next one. */
  private time = 0;
  private next = Number.POSITIVE_INFINITY;
  /** The connections that have bytes to send, now or later. */
  private readonly active: FairFlow[] = [];
  /** The links that carry bytes now. */
  private links: FairLink[] = [];
  private readonly alarm: Alarm;

  constructor(alarm: Alarm) {
    this.alarm = alarm;
  }

  /** Queues a part. It must not start before the simulation's present time. */
  add(flow: FairFlow, part: Part, ends: Transmission | null): void {
    const added: Queued = { part, ends, next: null };
    for (const link of flow.links) link.queued += part.bytes;
    const { last } = flow;
    flow.last = added;
    if (last !== null) {
      last.next = added;
      return;
    }
    flow.first = added;
    flow.left = part.bytes;
    this.active.push(flow);
    for (const link of flow.links) link.flows++;
    this.replanAt(part.start);
  }

  /** Sets the rates again at a time, unless an earlier event does. */
  replanAt(time: number): void {
    if (time >= this.next) return;
    this.next = Math.max(this.time, time);
    this.alarm(this.next, this);
  }

  /** Handles the event that is due, unless another alarm has handled it. */
  advance(now: number): void {
    if (now < this.next) return;
    const ended = this.carry(now);
    this.next = this.plan();
    if (this.next < Number.POSITIVE_INFINITY) this.alarm(this.next, this);
    for (const message of ended) {
      message.finishedAt = now;
      for (const listener of message.listeners ?? []) listener();
    }
  }

  /** Returns a link's use up to a time, assuming that its rate holds until then. */
  useAt(link: FairLink, time: number): LinkUse {
    if (time === Number.POSITIVE_INFINITY) return { busy: link.busy + link.queued * link.perByte, queued: 0 };
    const bytes = Math.min(link.queued, (link.capacity - link.spare) * (time - this.time));
    return { busy: link.busy + (bytes === 0 ? 0 : bytes / link.capacity), queued: link.queued - bytes };
  }

  /** Transmits at the planned rates up to a time, and returns the messages that end then. */
  private carry(until: number): Transmission[] {
    const { active, time } = this;
    const ended: Transmission[] = [];
    for (const link of this.links) {
      const bytes = (link.capacity - link.spare) * (until - time);
      link.busy += bytes / link.capacity;
      link.queued = Math.max(0, link.queued - bytes);
      link.spare = link.capacity;
    }
    let kept = 0;
    for (const flow of active) {
      const { part, ends, next } = flow.first as Queued;
      const isDone = flow.finish <= until;
      if (flow.rate > 0) {
        const bytes = isDone ? flow.left : Math.min(flow.left, flow.rate * (until - time));
        flow.bucket.take(part, bytes, time);
        flow.startedAt = Math.min(flow.startedAt, time);
        flow.left -= bytes;
      }
      flow.rate = 0;
      flow.finish = Number.POSITIVE_INFINITY;
      if (isDone) {
        if (ends !== null) {
          if (ends.startedAt !== undefined) ends.startedAt = flow.startedAt;
          flow.startedAt = Number.POSITIVE_INFINITY;
          ended.push(ends);
        }
        flow.first = next;
        flow.left = next?.part.bytes ?? 0;
      }
      if (flow.first !== null) active[kept++] = flow;
      else {
        flow.last = null;
        for (const link of flow.links) link.flows--;
      }
    }
    active.length = kept;
    this.time = until;
    return ended;
  }

  /** Sets each connection's rate, and returns the time until which the rates hold. */
  private plan(): number {
    const { time } = this;
    const sending: FairFlow[] = [];
    const links: FairLink[] = [];
    let next = Number.POSITIVE_INFINITY;
    for (const flow of this.active) {
      const { part } = flow.first as Queued;
      const start = flow.bucket.startOf(part);
      if (start > time) {
        next = Math.min(next, start);
        continue;
      }
      flow.limit = flow.bucket.limitAt(part, time);
      sending.push(flow);
      for (const link of flow.links) if (link.open++ === 0) links.push(link);
    }
    for (const link of links) {
      link.capacity = link.capacityAt(time);
      link.spare = link.capacity;
      next = Math.min(next, link.steadyUntil(time));
    }
    this.links = links;
    for (let open = sending; open.length > 0;) open = settle(open, links);
    for (const flow of sending) {
      flow.finish = time + flow.left / flow.rate;
      next = Math.min(
        next,
        flow.finish,
        flow.bucket.lastsUntil((flow.first as Queued).part, flow.rate, time),
      );
    }
    return next;
  }
}

/**
 * Sets the rates that can rise no further, and returns the other connections. Such a rate is at the connection's
 * window, or at the equal share of a link on which no connection has a lower limit. The lowest rate always is.
 */
function settle(flows: readonly FairFlow[], links: readonly FairLink[]): FairFlow[] {
  for (const link of links) {
    link.share = link.spare / link.open;
    link.wanting = 0;
  }
  for (const flow of flows) {
    let rate = flow.limit;
    for (const { share } of flow.links) if (share < rate) rate = share;
    for (const link of flow.links) if (link.share === rate) link.wanting++;
    flow.rate = rate;
  }
  for (const link of links) link.isBottleneck = link.wanting === link.open;
  const open: FairFlow[] = [];
  for (const flow of flows) {
    let isSettled = flow.rate === flow.limit;
    for (const link of flow.links) isSettled ||= link.isBottleneck;
    if (!isSettled) open.push(flow);
    else
      for (const link of flow.links) {
        link.spare -= flow.rate;
        link.open--;
      }
  }
  return open;
}
