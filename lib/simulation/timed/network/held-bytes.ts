/**
 * A node's outgoing link under a bandwidth fault, for bytes that a window or a link between sites can hold back.
 *
 * The link carries no byte before the other limit releases it. As on an incoming link, each period of constant
 * speed therefore gets only its own part of a message. Unlike there, a message is priced when it is queued, so its
 * parts are booked ahead of time, as on a link between sites.
 */
import type { BandwidthChanges } from "./bandwidth-changes.ts";
import { type Crossing, SiteLink } from "./site-links.ts";

/** How the limits other than the sender's link release one message. */
export interface Release {
  /** When they release the last byte. */
  end: number;
  /** The seconds that the slowest of them needs for the message. */
  seconds: number;
  /** The seconds by which a burst can be ahead of that rate. */
  lead: number;
}

/** When a connection's latest part was booked to start, and when a fault lets its latest byte be released. */
interface Progress {
  start: number;
  end: number;
}

export class HeldBytes {
  readonly link: SiteLink;
  /** The last part of the latest message, or null if the link is FIFO. */
  latest: Crossing | null = null;
  private readonly byConnection = new Map<number, Progress>();
  private readonly changes: BandwidthChanges;
  private readonly isFair: boolean;

  constructor(changes: BandwidthChanges, isFair: boolean) {
    this.link = new SiteLink("outgoing link", changes);
    this.changes = changes;
    this.isFair = isFair;
  }

  /**
   * Sends a message at `time`. Returns when its last bit leaves, or a lower bound (see `latest`).
   *
   * @param usual the seconds that the link would normally need for the message
   */
  send(connection: number, time: number, usual: number, { end, seconds, lead }: Release): number {
    const { changes } = this;
    const progress = this.byConnection.get(connection) ?? { start: 0, end: Number.NEGATIVE_INFINITY };
    this.byConnection.set(connection, progress);
    const isAffected = progress.end > time || changes.speedAt(time) !== 1 || changes.steadyUntil(time) < end;
    if (!isAffected || seconds === 0 || usual === 0) return this.book(connection, progress, time, usual);
    let [from, left, done] = [Math.max(progress.end, end - seconds - lead), usual, time];
    while (left > 0) {
      const start = Math.max(from, time);
      // The other limit cannot make up later for the time that it loses to a slower link.
      const [speed, until] = [Math.min(changes.speedAt(start), usual / seconds), changes.steadyUntil(start)];
      const part = Math.min(left, speed * (until - from));
      done = this.book(connection, progress, start, part);
      from = part < left ? until : from + part / speed;
      left -= part;
    }
    progress.end = from;
    return Math.max(from, done);
  }

  private book(connection: number, progress: Progress, start: number, usual: number): number {
    progress.start = Math.max(progress.start, start);
    if (!this.isFair) return this.link.book(progress.start, usual);
    this.latest = this.link.interleave(connection, progress.start, usual);
    return progress.start + this.changes.stretch(progress.start, usual);
  }
}
