/**
 * The rates of transfers on FIFO links. A message takes all the capacity that its window and the earlier messages on
 * its links leave. Later messages cannot change that, so its end is known when it is sent.
 */
import { type Bucket, Link, type LinkUse, type Part } from "./limits.ts";

/** A link counts as full if less than this fraction of its capacity is spare. */
const FULL = 1 - 1e-9;

/** The bytes per second that are booked from a time until the next step. Infinite if the link is full. */
interface Step {
  readonly from: number;
  used: number;
}

export class FifoLink extends Link {
  /** The last step is idle. */
  private readonly steps: Step[] = [{ from: 0, used: 0 }];
  /** The busy seconds before the first step. */
  private busy = 0;
  /** The result of the latest search among the steps. */
  private found = 0;
  /** The seconds that all bookings so far would need at full capacity. */
  booked = 0;

  /** The earliest time that can still be booked. */
  get since(): number {
    return this.steps[0].from;
  }

  /** When the last booking ends. */
  get free(): number {
    return this.steps[this.steps.length - 1].from;
  }

  spareAt(time: number): number {
    return Math.max(0, this.capacityAt(time) - this.steps[this.stepAt(time)].used);
  }

  /** Returns the first time after `time` at which the spare capacity may change. */
  spareUntil(time: number): number {
    const at = this.stepAt(time);
    const next = at === this.steps.length - 1 ? Number.POSITIVE_INFINITY : this.steps[at + 1].from;
    return this.steps[at].used === Number.POSITIVE_INFINITY ? next : Math.min(next, this.steadyUntil(time));
  }

  /** Returns whether a rate is spare at all times between two times. */
  hasSpare(from: number, to: number, rate: number): boolean {
    for (let time = from; time < to; time = this.spareUntil(time))
      if (this.spareAt(time) < rate) return false;
    return true;
  }

  /** Books a rate between two times, which must not reach beyond `spareUntil(from)`. */
  book(from: number, to: number, rate: number): void {
    const { steps } = this;
    let at = this.stepAt(from);
    const before = steps[at].used;
    const capacity = this.capacityAt(from);
    this.booked += (rate / capacity) * (to - from);
    const used = before + rate < FULL * capacity ? before + rate : Number.POSITIVE_INFINITY;
    if (at === steps.length - 1 || steps[at + 1].from !== to)
      insert(steps, at + 1, { from: to, used: before });
    if (steps[at].from < from) insert(steps, ++at, { from, used });
    else steps[at].used = used;
    if (steps[at + 1].used === used) remove(steps, at + 1);
    if (at > 0 && steps[at - 1].used === used) remove(steps, at);
  }

  useAt(time: number): LinkUse {
    return {
      busy: this.busy + this.between(0, time).seconds,
      queued: this.between(time, this.free).bytes,
    };
  }

  /** Declares that no message will start before `now`. */
  pass(now: number): void {
    this.busy += this.between(0, this.steps[this.stepAt(now)].from).seconds;
    this.forget(now);
  }

  /** Like `pass`, for a link whose use nobody reads. */
  forget(now: number): void {
    this.steps.splice(0, this.stepAt(now));
  }

  /** Returns the booked bytes between two times, and the seconds that they would need at full capacity. */
  private between(from: number, to: number): { bytes: number; seconds: number } {
    const total = { bytes: 0, seconds: 0 };
    const end = Math.min(to, this.free);
    for (let time = Math.max(from, this.since); time < end;) {
      const until = Math.min(end, this.spareUntil(time), this.steadyUntil(time));
      const capacity = this.capacityAt(time);
      const bytes = Math.min(capacity, this.steps[this.stepAt(time)].used) * (until - time);
      total.bytes += bytes;
      total.seconds += bytes / capacity;
      time = until;
    }
    return total;
  }

  /** Returns the index of the step that contains a time. Most times are in the last step, or in the one found last. */
  private stepAt(time: number): number {
    const { steps, found } = this;
    let high = steps.length - 1;
    if (steps[high].from <= time) return high;
    if (found < high && steps[found].from <= time && time < steps[found + 1].from) return found;
    let low = 0;
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if (steps[middle].from <= time) low = middle;
      else high = middle;
    }
    this.found = low;
    return low;
  }
}

/** Inserts a step. Near the end of a list, this is much faster than `splice`. */
function insert(steps: Step[], at: number, step: Step): void {
  for (let i = steps.length; i > at; i--) steps[i] = steps[i - 1];
  steps[at] = step;
}

function remove(steps: Step[], at: number): void {
  for (let i = at + 1; i < steps.length; i++) steps[i - 1] = steps[i];
  steps.pop();
}

/** Books a part of a message on all of its links at once, from `start` on. Returns when its last byte leaves. */
export function bookPart(links: readonly FifoLink[], bucket: Bucket, part: Part, start: number): number {
  let time = Math.max(start, bucket.startOf(part));
  for (let left = part.bytes; left > 0;) {
    let rate = bucket.limitAt(part, time);
    let until = Number.POSITIVE_INFINITY;
    let blockedUntil = time;
    for (const link of links) {
      const spare = link.spareAt(time);
      const steady = link.spareUntil(time);
      if (spare === 0) blockedUntil = Math.max(blockedUntil, steady);
      rate = Math.min(rate, spare);
      until = Math.min(until, steady);
    }
    if (blockedUntil > time) {
      time = blockedUntil;
      continue;
    }
    const end = time + left / rate;
    until = Math.min(until, end, bucket.lastsUntil(part, rate, time));
    const carried = until === end ? left : rate * (until - time);
    if (until > time) for (const link of links) link.book(time, until, rate);
    bucket.take(part, carried, time);
    left -= carried;
    time = until;
  }
  return time;
}
