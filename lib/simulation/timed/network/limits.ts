/** The two kinds of limit on a transfer's rate: a link's capacity, and a connection's window. */
import { BandwidthChanges } from "./bandwidth-changes.ts";

/** Times that differ by fewer seconds than this differ only by rounding. */
export const ROUNDING = 1e-9;

/** One direction of a link. */
export class Link {
  readonly perByte: number;
  private readonly changes: BandwidthChanges;

  /** @param perByte the seconds that a byte takes at the link's usual speed */
  constructor(perByte: number, changes: BandwidthChanges = new BandwidthChanges()) {
    this.perByte = perByte;
    this.changes = changes;
  }

  /** Returns the capacity in bytes per second. */
  capacityAt(time: number): number {
    return this.changes.speedAt(time) / this.perByte;
  }

  /** Returns the first time after `time` at which the capacity may change. */
  steadyUntil(time: number): number {
    return this.changes.steadyUntil(time);
  }

  /** Returns the seconds that some bytes take from `start` on, if they have the link to themselves. */
  secondsFor(bytes: number, start: number): number {
    return this.changes.stretch(start, bytes * this.perByte);
  }
}

/** A link's use up to some time. */
export interface LinkUse {
  /** The seconds that the link would have needed for its bytes at full capacity. */
  readonly busy: number;
  /** The bytes that have yet to pass. */
  readonly queued: number;
}

/** A part of a message, over which its window has about the same size. */
export interface Part {
  /** The earliest time at which the first byte can leave. */
  readonly start: number;
  readonly bytes: number;
  /** The bytes per second at one window per round trip. Infinite if there is no window. */
  readonly rate: number;
}

/**
 * A window as a token bucket that holds the bytes of one round trip. A connection can send that many at once, but
 * cannot make up later for any more of the time that it loses to a slow or busy link.
 */
export class Bucket {
  /** When the bucket would have been empty, given the bytes taken so far. */
  private emptyAt: number;
  private readonly rtt: number;

  constructor(rtt: number, emptyAt: number = Number.NEGATIVE_INFINITY) {
    this.emptyAt = emptyAt;
    this.rtt = rtt;
  }

  /** Takes the tokens of a whole message that leaves at `time`. Returns false, and takes none, if there are too few. */
  tryTake(seconds: number, time: number): boolean {
    const emptyAt = Math.max(this.emptyAt, time - this.rtt) + seconds;
    if (emptyAt > time + ROUNDING) return false;
    this.emptyAt = emptyAt;
    return true;
  }

  /** Takes the tokens of the bytes of a part that leave at an even rate from `time` on. */
  take(part: Part, bytes: number, time: number): void {
    if (part.rate === Number.POSITIVE_INFINITY) return;
    this.emptyAt = Math.max(this.emptyAt, time - this.rtt) + bytes / part.rate;
  }

  /** Returns the earliest time at which a part can begin. */
  startOf(part: Part): number {
    return part.rate === Number.POSITIVE_INFINITY
      ? part.start
      : Math.max(part.start, this.emptyAt - ROUNDING);
  }

  /** Returns the highest rate that the window allows at a time. */
  limitAt(part: Part, time: number): number {
    return time - this.emptyAt > ROUNDING ? Number.POSITIVE_INFINITY : part.rate;
  }

  /** Returns when the tokens run out, if a part leaves at `rate` from `time` on. */
  lastsUntil(part: Part, rate: number, time: number): number {
    if (rate <= part.rate) return Number.POSITIVE_INFINITY;
    const saved = Math.min(this.rtt, time - this.emptyAt);
    // The minimum keeps rounding from stopping the time.
    return (
      time + Math.max(ROUNDING * (part.rate / rate), saved / (rate / part.rate - 1), time * Number.EPSILON)
    );
  }
}
