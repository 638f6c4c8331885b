/**
 * Transfers that have more than one limit: the sender's link, a link between sites, and a TCP window.
 *
 * A transfer has one rate at a time, which keeps all of its limits at once. `FairJointLimits` and `FifoJointLimits`
 * differ only in how transfers share a link. Neither knows about faults, which only change a link's capacity.
 *
 * A node's link joins when a second limit first holds back one of its messages. Until then, it is the only limit,
 * and the plain arithmetic of `Network` and `SharedLink` gives the same times at a lower cost.
 */
import type { BandwidthChanges } from "./bandwidth-changes.ts";
import { type Alarm, FairFlow, FairLink, FairRates } from "./fair-rates.ts";
import { bookPart, FifoLink } from "./fifo-rates.ts";
import { Bucket, type Link, type LinkUse, type Part, ROUNDING } from "./limits.ts";
import type { Transmission } from "./shared-link.ts";
import type { SiteLink } from "./site-links.ts";
import type { TcpWindow } from "./tcp-window.ts";

/** A message, with its limits apart from the sender's link. */
export interface Transfer {
  readonly from: number;
  /** The `connectionKey` of the receiver. */
  readonly connection: number;
  /** The bytes on the wire. */
  readonly bytes: number;
  /** When the message is sent, and when its turn would come on a plain FIFO link. */
  readonly time: number;
  readonly turn: number;
  readonly site: SiteLink | null;
  /** The window that has just released the message. */
  readonly window: TcpWindow | null;
}

/** A node's outgoing link. Before the time `since`, it carried only messages that no other limit held back. */
interface OwnLink<Kind extends Link> {
  readonly link: Kind;
  since: number;
  /** The seconds that those messages took. */
  busyBefore: number;
}

/** The bucket of all connections without a window. Their parts have an infinite rate, so they take no tokens. */
const NO_WINDOW = new Bucket(Number.POSITIVE_INFINITY);

abstract class JointLimits<Kind extends Link> {
  protected readonly own: (OwnLink<Kind> | undefined)[] = [];
  protected readonly sites = new Map<SiteLink, Kind>();
  private readonly Kind: new (
    perByte: number,
    changes?: BandwidthChanges,
  ) => Kind;

  constructor(Kind: new (perByte: number, changes?: BandwidthChanges) => Kind) {
    this.Kind = Kind;
  }

  /** Returns whether a node's link has joined. */
  covers(node: number): boolean {
    return this.own[node] !== undefined;
  }

  /** Takes over a node's link from the time `since` on. */
  join(node: number, perByte: number, changes: BandwidthChanges, since: number, busyBefore: number): void {
    this.own[node] = { link: new this.Kind(perByte, changes), since, busyBefore };
  }

  /** Returns the use of a node's link up to a time, or null if it has not joined. */
  useAt(node: number, time: number): LinkUse | null {
    const own = this.own[node];
    if (own === undefined) return null;
    const { busy, queued } = this.useOf(own.link, time, node);
    const earlier = Math.max(0, own.since - time);
    return {
      busy: Math.max(0, own.busyBefore - earlier) + busy,
      queued: queued + earlier / own.link.perByte,
    };
  }

  protected abstract useOf(link: Kind, time: number, node: number): LinkUse;

  protected linksOf(from: number, site: SiteLink | null): Kind[] {
    const own = this.own[from];
    const links = own === undefined ? [] : [own.link];
    if (site === null) return links;
    const link = this.sites.get(site) ?? new this.Kind(site.perByte);
    this.sites.set(site, link);
    return [...links, link];
  }
}

/** Splits a message into the parts that its window releases, none of which starts before `start`. */
function partsOf({ bytes, window }: Transfer, start: number): Part[] {
  return window?.partsOf(bytes, start) ?? [{ start, bytes, rate: Number.POSITIVE_INFINITY }];
}

export class FifoJointLimits extends JointLimits<FifoLink> {
  /** By sender and connection: when the latest message leaves. */
  private readonly ends: number[][] = [];

  constructor() {
    super(FifoLink);
  }

  /**
   * Returns when a message's last bit leaves.
   *
   * @param whole when it would leave if each link carried whole messages in turn
   */
  send(transfer: Transfer, whole: number): number {
    const { from, connection, bytes, time, turn, site, window } = transfer;
    const own = this.own[from];
    const links = this.linksOf(from, site);
    this.ends[from] ??= [];
    const ends = this.ends[from];
    // A message waits for its turn only if it then has its full rate. Otherwise, it would pay twice for the earlier
    // messages that another limit still holds on the sender's link.
    const waits = site !== null && own?.link.hasSpare(whole - bytes * site.perByte, whole, 1 / site.perByte);
    let end = Math.max(waits ? turn : time, own?.since ?? 0, ends[connection] ?? 0);
    for (const part of partsOf(transfer, end)) end = bookPart(links, window?.bucket ?? NO_WINDOW, part, end);
    ends[connection] = end;
    return end;
  }

  /** Returns when the last booking on a node's link ends. */
  freeAt(node: number): number {
    return this.own[node]?.link.free ?? 0;
  }

  /** Declares that no future send is earlier than `now`. */
  pass(now: number): void {
    for (const own of this.own) own?.link.pass(now);
    for (const link of this.sites.values()) link.pass(now);
  }

  protected useOf(link: FifoLink, time: number): LinkUse {
    return link.useAt(time);
  }
}

export class FairJointLimits extends JointLimits<FairLink> {
  /** Must be set before the first message. */
  alarm: Alarm | null = null;
  /** By group of senders. */
  private readonly rates: FairRates[] = [];
  /** By sender and connection. */
  private readonly flows: FairFlow[][] = [];
  /** By node: when the messages that are too small to interleave have left, and whether the latest was larger. */
  private readonly unsplitUntil: number[] = [];
  private readonly isInterleaving: boolean[] = [];
  private readonly siteUnsplitUntil = new Map<SiteLink, number>();
  private readonly groupOf: (endpoint: number) => number;

  /** @param groupOf returns the same number for all senders that share a link */
  constructor(groupOf: (endpoint: number) => number) {
    super(FairLink);
    this.groupOf = groupOf;
  }

  /** Continues a message that was on a node's link when the link joined. No other limit holds it back. */
  adopt(from: number, connection: number, message: Transmission, seconds: number): void {
    const { link, since } = this.own[from] as OwnLink<FairLink>;
    const part = { start: since, bytes: seconds / link.perByte, rate: Number.POSITIVE_INFINITY };
    message.listeners = [];
    this.isInterleaving[from] = true;
    this.ratesOf(from).add(this.flowOf(from, connection, null), part, message);
  }

  /**
   * Queues a message. Returns it with the time at which its last bit would leave if it had its links to itself.
   *
   * @param isLarge whether the message is large enough to be interleaved on an idle link
   * @param after the same time for the connection's previous message
   * @param clearAt the transfer's `siteClearAt`
   */
  send(
    transfer: Transfer,
    isLarge: boolean,
    after: number,
    clearAt: number,
  ): { message: Transmission; earliest: number } {
    const { from, connection, site, window } = transfer;
    const start = Math.max(clearAt, this.startOf(transfer, isLarge));
    const flow = this.flowOf(from, connection, site);
    flow.bucket = window?.bucket ?? NO_WINDOW;
    const message: Transmission = { tag: 0, finishedAt: Number.NaN, next: null, listeners: [] };
    if (site !== null) message.startedAt = start;
    const parts = partsOf(transfer, start);
    for (const part of parts) this.ratesOf(from).add(flow, part, part === parts.at(-1) ? message : null);
    const begin = Math.max(start, after);
    const seconds = Math.max(...flow.links.map((link) => link.secondsFor(transfer.bytes, begin)));
    return { message, earliest: begin + seconds };
  }

  /** Returns whether none of a message's links is interleaving transfers. */
  isClear({ from, site }: Transfer): boolean {
    const ofSite = site === null ? undefined : this.sites.get(site);
    return (this.own[from]?.link.flows ?? 0) === 0 && (ofSite?.flows ?? 0) === 0;
  }

  /**
   * Lets a small message on clear links leave in its turn, if its window allows that. This spares a broadcast to n
   * nodes the n² steps of setting rates.
   *
   * @param inTurn when the message would then leave the sender's link
   * @param end when it would also have crossed the link between sites
   * @returns whether it does
   */
  tryInTurn({ from, site, turn, window }: Transfer, inTurn: number, end: number): boolean {
    if (window !== null && !window.bucket.tryTake(window.seconds, end)) return false;
    if (site !== null) this.siteUnsplitUntil.set(site, Math.max(end, this.siteUnsplitUntil.get(site) ?? 0));
    const own = this.own[from];
    if (own === undefined) return true;
    own.since = inTurn;
    own.busyBefore += inTurn - turn;
    this.isInterleaving[from] = false;
    return true;
  }

  /** Returns when the messages that left in their turn have cleared a transfer's link between sites. */
  siteClearAt({ site, time }: Transfer): number {
    const until = site === null ? 0 : (this.siteUnsplitUntil.get(site) ?? 0);
    // A busy node books for later times, and leaves the link idle until then.
    return site === null || until <= time ? time : Math.min(until, time + site.bookedAfter(time));
  }

  /** Sets the rates again, because the capacity of a node's link has changed. */
  replan(node: number, now: number): void {
    if (this.covers(node)) this.ratesOf(node).replanAt(now);
  }

  protected useOf(link: FairLink, time: number, node: number): LinkUse {
    return this.ratesOf(node).useAt(link, time);
  }

  /** Returns when a message starts. A small one waits for its turn, unless the link is already interleaving. */
  private startOf({ from, bytes, time, turn }: Transfer, isLarge: boolean): number {
    const own = this.own[from];
    if (own === undefined) return time;
    this.isInterleaving[from] = isLarge || (this.isInterleaving[from] === true && turn > time + ROUNDING);
    if (this.isInterleaving[from]) return Math.max(time, own.since, this.unsplitUntil[from] ?? 0);
    this.unsplitUntil[from] = turn + own.link.secondsFor(bytes, turn);
    return turn;
  }

  private flowOf(from: number, connection: number, site: SiteLink | null): FairFlow {
    this.flows[from] ??= [];
    this.flows[from][connection] ??= new FairFlow(this.linksOf(from, site), NO_WINDOW);
    return this.flows[from][connection];
  }

  private ratesOf(endpoint: number): FairRates {
    const group = this.groupOf(endpoint);
    this.rates[group] ??= new FairRates(this.alarm as Alarm);
    return this.rates[group];
  }
}
