/**
 * An outgoing link that is shared fairly by connections that have rate limits of their own.
 *
 * The shares are max-min fair: a connection that its own limit holds back leaves the rest to the others. That
 * limit is a token bucket, so a connection cannot make up later for the time that it loses on this link.
 */
import type { BandwidthChanges } from "./bandwidth-changes.ts";

/** How a connection's own limit releases a message. */
export interface Pace {
  /** The earliest time from which the bytes are released. */
  readonly from: number;
  /** The seconds that the limit needs for the message, or 0 if there is none. */
  readonly seconds: number;
  /** The seconds by which a burst can be ahead of that rate. */
  readonly lead: number;
}

/** A message on the link. Work is measured in the seconds that the link would normally need. */
export interface PacedMessage {
  readonly link: PacedLink;
  readonly flow: Flow;
  readonly pace: Pace;
  readonly start: number;
  readonly work: number;
  /** The sums of `work` and of `pace.seconds` over the connection's backlog, through this message. */
  readonly totalWork: number;
  readonly totalSeconds: number;
  /** The number of earlier messages on the connection. */
  readonly index: number;
  next: PacedMessage | null;
}

/** The state of one connection. */
interface Flow {
  /** The first and last unfinished messages, or null if the connection is idle. */
  first: PacedMessage | null;
  last: PacedMessage | null;
  finished: number;
  /** The work that remains of `first`. */
  left: number;
  /** When the connection's own limit releases the bytes carried so far. A past time allows a burst. */
  clock: number;
  /** The work per second until the link's next event, and the time at which that rate finishes `first`. */
  rate: number;
  finish: number;
}

/** Even an empty message takes this many seconds, so that a connection's messages finish in strict order. */
const SHORTEST = 1e-9;

export class PacedLink {
  /** The time of the latest event, and the busy seconds up to it. */
  private time = 0;
  private busy = 0;
  /** The time of the next event, or null if the rates are out of date. */
  private next: number | null = null;
  private active: Flow[] = [];
  private readonly flows = new Map<number, Flow>();
  private readonly changes: BandwidthChanges;

  constructor(changes: BandwidthChanges) {
    this.changes = changes;
  }

  add(connection: number, time: number, usual: number, pace: Pace): PacedMessage {
    const flow = this.flows.get(connection) ?? idleFlow();
    this.flows.set(connection, flow);
    const [{ last }, work] = [flow, Math.max(SHORTEST, usual)];
    const added: PacedMessage = {
      link: this,
      flow,
      pace,
      start: Math.max(time, pace.from),
      work,
      totalWork: (last?.totalWork ?? 0) + work,
      totalSeconds: (last?.totalSeconds ?? 0) + pace.seconds,
      index: last === null ? flow.finished : last.index + 1,
      next: null,
    };
    flow.last = added;
    if (last !== null) last.next = added;
    else {
      [flow.first, flow.left] = [added, work];
      this.active.push(flow);
      this.replan();
    }
    return added;
  }

  /** Discards the planned rates. Call it when the link's future speeds change. */
  replan(): void {
    this.next = null;
  }

  /** Returns whether a connection still has a backlog that its own limit paces. */
  isPacing(connection: number): boolean {
    return (this.flows.get(connection)?.last?.totalSeconds ?? 0) > 0;
  }

  /** Returns `now` if a message's last bit has left. Otherwise, returns a lower bound after `now`. */
  finishOf(message: PacedMessage, now: number): number {
    const next = this.advance(now);
    const { first, left } = message.flow;
    if (first === null || first.index > message.index) return now;
    const work = left + message.totalWork - first.totalWork;
    const seconds = (left / first.work) * first.pace.seconds + message.totalSeconds - first.totalSeconds;
    const rest = Math.max(this.changes.stretch(this.time, work), seconds - message.pace.lead);
    return Math.max(next, message.start, this.time + rest - SHORTEST);
  }

  /** Returns the busy seconds up to a time, and the work that then remains. Leaves the link unchanged. */
  readAt(time: number): { busy: number; left: number } {
    const copy = new PacedLink(this.changes);
    [copy.time, copy.busy, copy.active] = [this.time, this.busy, this.active.map((flow) => ({ ...flow }))];
    copy.advance(time);
    if (copy.active.length > 0 && time > copy.time) copy.carry(time);
    let work = 0;
    for (const { first, last, left } of copy.active)
      if (first !== null && last !== null) work += left + last.totalWork - first.totalWork;
    return { busy: copy.busy, left: work };
  }

  /** Handles the events up to `until`, and returns the time of the next one. */
  private advance(until: number): number {
    for (;;) {
      this.next ??= this.plan();
      if (this.next > until || this.active.length === 0) return this.next;
      this.carry(this.next);
    }
  }

  /** Sets each connection's rate, and returns the time until which the rates hold. */
  private plan(): number {
    const { time, changes } = this;
    const sending: { flow: Flow; most: number; limit: number }[] = [];
    let next = Number.POSITIVE_INFINITY;
    for (const flow of this.active) {
      const { start, work, pace } = flow.first as PacedMessage;
      [flow.rate, flow.finish] = [0, Number.POSITIVE_INFINITY];
      if (start > time) next = Math.min(next, start);
      else {
        flow.clock = Math.max(flow.clock, pace.from, time - pace.lead);
        const limit = work / pace.seconds;
        sending.push({ flow, limit, most: time - flow.clock > SHORTEST ? Number.MAX_VALUE : limit });
      }
    }
    if (sending.length === 0) return next;
    let spare = changes.speedAt(time);
    for (const [i, { flow, most, limit }] of sending.sort((a, b) => a.most - b.most || 0).entries()) {
      flow.rate = Math.min(most, spare / (sending.length - i));
      flow.finish = time + flow.left / flow.rate;
      spare -= flow.rate;
      next = Math.min(next, flow.finish);
      // A burst ends when the clock has caught up. The minimum keeps rounding from stopping the time.
      if (flow.rate > limit)
        next = Math.min(next, time + Math.max(SHORTEST, (time - flow.clock) / (flow.rate / limit - 1)));
    }
    return Math.min(next, changes.steadyUntil(time));
  }

  /** Transmits at the planned rates up to the time `until`. */
  private carry(until: number): void {
    const speed = this.changes.speedAt(this.time);
    for (const flow of this.active) {
      const { work, pace, next } = flow.first as PacedMessage;
      const carried = Math.min(flow.left, flow.rate * (until - this.time));
      this.busy += carried / speed;
      flow.clock += (carried / work) * pace.seconds;
      flow.left -= carried;
      if (flow.finish > until) continue;
      flow.finished++;
      [flow.first, flow.left] = [next, next?.work ?? 0];
      if (next === null) flow.last = null;
    }
    this.active = this.active.filter(({ first }) => first !== null);
    this.time = until;
    this.replan();
  }
}

const idleFlow = (): Flow => ({
  first: null,
  last: null,
  finished: 0,
  left: 0,
  clock: Number.NEGATIVE_INFINITY,
  rate: 0,
  finish: Number.POSITIVE_INFINITY,
});
