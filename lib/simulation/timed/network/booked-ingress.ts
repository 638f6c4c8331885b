/**
 * A node's incoming link, once its messages can no longer be treated as blocks of its time. That is so if a long
 * message arrives more slowly than the link could carry it, or if the link's speed changes during a message.
 *
 * A message's bytes arrive at an even rate. They take the capacity that earlier messages leave, and queue for the rest.
 */
import type { BandwidthChanges } from "./bandwidth-changes.ts";
import { bookPart, FifoLink } from "./fifo-rates.ts";
import type { IdleGaps } from "./idle-gaps.ts";
import { Bucket, ROUNDING } from "./limits.ts";

export class BookedIngress extends FifoLink {
  /** Continues a link that has been busy until `free`, apart from its gaps. */
  constructor(perByte: number, changes: BandwidthChanges, gaps: IdleGaps, free: number) {
    super(perByte, changes);
    let busyFrom = 0;
    for (const { from, to } of gaps.list()) {
      this.fill(busyFrom, from);
      busyFrom = to;
    }
    this.fill(busyFrom, free);
  }

  /**
   * Returns when a message has passed the link.
   *
   * @param longest the most seconds in which a message can arrive. If it took longer, it waited for a paused process.
   */
  receive(bytes: number, firstBit: number, lastBit: number, longest: number): number {
    const seconds = Math.min(lastBit - firstBit, longest);
    const rate = seconds > 0 && bytes > 0 ? bytes / seconds : Number.POSITIVE_INFINITY;
    const isInTime = seconds === lastBit - firstBit && rate <= this.capacityAt(firstBit);
    if (isInTime && this.free <= firstBit && this.steadyUntil(firstBit) >= lastBit) {
      // Most messages have the link to themselves.
      this.book(firstBit, lastBit, rate);
      return lastBit;
    }
    const arrived = new Bucket(Number.POSITIVE_INFINITY, firstBit);
    const end = bookPart([this], arrived, { start: firstBit, bytes, rate }, this.since);
    // The later messages that waited for the same pause pass only after it.
    if (lastBit - firstBit > longest + ROUNDING) this.fill(this.free, lastBit);
    return end > lastBit + ROUNDING ? end : lastBit;
  }

  /** Blocks the link between two times, after all bookings. That time does not count as `booked`. */
  fill(from: number, to: number): void {
    const { booked } = this;
    if (to > from) this.book(from, to, this.capacityAt(from));
    this.booked = booked;
  }
}
