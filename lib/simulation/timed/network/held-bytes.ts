/**
 * A node's outgoing link under a bandwidth fault, for bytes that a window or a link between sites can hold back.
 *
 * The link carries no byte before the other limit releases it. As on an incoming link, each period of constant
 * speed therefore gets only its own part of a message. Unlike there, a message is priced when it is queued, so its
 * parts are booked ahead of time, as on a link between sites. On a fair link, the price is a lower bound
 * that `PacedLink` corrects later.
 */
import type { BandwidthChanges } from "./bandwidth-changes.ts";
import { type Pace, PacedLink, type PacedMessage } from "./paced-link.ts";
import { SiteLink } from "./site-links.ts";

/** How the limits other than the sender's link release one message. */
export interface Release {
  /** When they release the last byte. */
  end: number;
  /** The seconds that the slowest of them needs for the message. */
  seconds: number;
  /** The seconds by which a burst can be ahead of that rate. */
  lead: number;
  /** The seconds for which a link between sites stays idle while the message waits at the sender. */
  unused?: number;
}

/** When a connection's latest part was booked to start, and when a fault lets its latest byte be released. */
interface Progress {
  start: number;
  end: number;
}

const UNPACED: Pace = { from: Number.NEGATIVE_INFINITY, seconds: 0, lead: Number.POSITIVE_INFINITY };

/** The connection that stands for the bytes that were queued before a fault was known. */
const EARLIER = -1;

export class HeldBytes {
  readonly link: SiteLink | PacedLink;
  /** The latest message, or null if the link is FIFO. */
  latest: PacedMessage | null = null;
  /** When a FIFO link would have sent all messages at its usual speed, if nothing held them back. */
  usualFree = 0;
  private readonly byConnection = new Map<number, Progress>();
  private readonly changes: BandwidthChanges;
  private readonly busyBefore: number;
  /** The seconds that the link would normally need for all of its bytes so far. */
  private work: number;

  /** @param busyBefore the link's busy seconds so far, without its queue */
  constructor(changes: BandwidthChanges, isFair: boolean, busyBefore: number) {
    this.link = isFair ? new PacedLink(changes) : new SiteLink("outgoing link", changes);
    this.changes = changes;
    this.busyBefore = busyBefore;
    this.work = busyBefore;
  }

  /**
   * Sends a message at `time`. Returns when its last bit leaves, or a lower bound (see `latest`).
   *
   * @param usual the seconds that the link would normally need for the message
   */
  send(connection: number, time: number, usual: number, { end, seconds, lead, unused = 0 }: Release): number {
    const { changes, link } = this;
    const progress = this.byConnection.get(connection) ?? { start: 0, end: Number.NEGATIVE_INFINITY };
    this.byConnection.set(connection, progress);
    this.work += usual;
    this.usualFree = Math.max(this.usualFree, time) + usual;
    const isBehind = progress.end > time || (link instanceof PacedLink && link.isPacing(connection));
    const isAffected = isBehind || changes.speedAt(time) !== 1 || changes.steadyUntil(time) < end;
    const pace =
      isAffected && seconds > 0 && usual > 0 ? { from: end - seconds - lead, seconds, lead } : UNPACED;
    if (link instanceof PacedLink) this.latest = link.add(connection, time, usual, pace);
    if (pace === UNPACED) return this.book(progress, time, usual);
    let [from, left, done] = [Math.max(progress.end, pace.from), usual, time];
    const ready = Math.max(progress.end, time);
    let spare = (Math.min(unused, from - ready) * usual) / seconds;
    while (left > 0) {
      const start = Math.max(from, time, progress.start);
      // The other limit cannot make up later for the time that it loses to a slow or busy link.
      const [full, until] = [changes.speedAt(start), changes.steadyUntil(start)];
      const speed = Math.min(full, usual / seconds);
      const released = Math.min(left, speed * (until - from));
      const idle = link instanceof SiteLink ? link.idleBetween(start, until, released / full) : Infinity;
      let part = idle < released / full ? idle * full : released;
      if (part > 0) done = this.book(progress, start, part);
      if (spare > 0 && part < released) {
        // A FIFO link favors the earlier message. In return, this one can use the time that it left idle.
        const early = this.bookBetween(ready, pace.from, Math.min(spare, released - part));
        spare -= early;
        part = early < released - part ? part + early : released;
      }
      from = part < left ? until : from + part / speed;
      left -= part;
    }
    progress.end = from;
    return Math.max(from, done);
  }

  /** Takes over the queue from `now` until `free`, when the first fault of the link becomes known. */
  inherit(now: number, free: number): void {
    const usual = this.changes.carried(now, free);
    if (usual > 0) this.send(EARLIER, now, usual, { end: now, seconds: 0, lead: 0 });
  }

  /** Adapts to a further fault, which moves the end of the link's own queue from `before` to `after`. */
  extend(before: number, after: number): void {
    if (this.link instanceof PacedLink) this.link.replan();
    else if (after > before) this.link.book(before, this.changes.carried(before, after));
  }

  /** Declares that no future send is earlier than `now`. */
  pass(now: number): void {
    if (this.link instanceof SiteLink) this.link.pass(now);
  }

  /** Returns the link's busy seconds up to `time`. */
  busyUntil(time: number): number {
    const { link, busyBefore } = this;
    return (
      busyBefore + (link instanceof PacedLink ? link.readAt(time).busy : link.busy - link.bookedAfter(time))
    );
  }

  /** Returns the fraction of the link's bytes that have left by `time`. */
  fractionSent(time: number): number {
    const { link, work } = this;
    const left = link instanceof PacedLink ? link.readAt(time).left : link.workAfter(time);
    return work > 0 ? Math.max(0, 1 - left / work) : 1;
  }

  /** Books as much of some work as fits between two times on a FIFO link, and returns that amount. */
  private bookBetween(from: number, to: number, usual: number): number {
    const link = this.link as SiteLink;
    const fitting = Math.min(
      usual,
      this.changes.carried(from, to) - link.workAfter(from) + link.workAfter(to),
    );
    if (fitting > 0) link.book(from, fitting);
    return Math.max(0, fitting);
  }

  /** Returns when a part ends. On a fair link, this is a lower bound. */
  private book(progress: Progress, start: number, usual: number): number {
    progress.start = Math.max(progress.start, start);
    if (this.link instanceof SiteLink) return this.link.book(progress.start, usual);
    return progress.start + this.changes.stretch(progress.start, usual);
  }
}
