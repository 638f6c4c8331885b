/**
 * The links between sites, if they have a bandwidth.
 *
 * A message occupies such a link from the time at which its first bit leaves the sender, and has left once both
 * this link and the sender's own have carried it. The slower of the two therefore decides, as with packets.
 */
import type { NetworkSpec, SiteLinksSpec } from "../../../core/spec/system.ts";
import { sharesLinks } from "../../../core/spec/tcp.ts";
import type { BandwidthChanges } from "./bandwidth-changes.ts";
import { connectionKey, LANES, type Lane } from "./lanes.ts";
import { SharedLink, type Transmission } from "./shared-link.ts";

/** A message on a link whose connections are interleaved. */
export interface Crossing {
  readonly link: SiteLink;
  readonly connection: number;
  readonly start: number;
  readonly seconds: number;
  /** Null until the simulation has reached `start`. */
  transmission: Transmission | null;
}

/**
 * One direction of a link. Handlers run ahead of the event clock, so a busy node can book the link for a later time
 * before another node books it for an earlier one.
 */
export class SiteLink {
  readonly label: string;
  busy = 0;
  /** When the last booking ends. */
  free = 0;
  /** The idle periods before `free` that a message can still use, in order. */
  private gaps: { readonly from: number; to: number }[] = [];
  private readonly shared = new SharedLink();
  private readonly changes: BandwidthChanges | undefined;
  /** The interleaved messages that have not started, in the order in which they will. */
  private readonly waiting: Crossing[] = [];

  constructor(label: string, changes?: BandwidthChanges) {
    this.label = label;
    this.changes = changes;
  }

  /** Books the earliest `seconds` of idle time from `start` on, and returns when they end. */
  book(start: number, seconds: number): number {
    const { gaps, changes } = this;
    this.busy += seconds;
    let left = seconds;
    for (let at = firstAfter(gaps, start, (gap) => gap.to); at < gaps.length; ) {
      const { from, to } = gaps[at];
      const begin = Math.max(from, start);
      const end = begin + (changes?.stretch(begin, left) ?? left);
      if (from < start) gaps[at++].to = start;
      else gaps.splice(at, 1);
      if (end < to) gaps.splice(at, 0, { from: end, to });
      const rest = end <= to ? 0 : (changes?.carried(to, end) ?? end - to);
      if (changes !== undefined) this.busy += Math.min(end, to) - begin - (left - rest);
      if (end <= to) return end;
      left = rest;
    }
    if (start > this.free) gaps.push({ from: this.free, to: start });
    this.free = Math.max(this.free, start);
    const stretched = changes?.stretch(this.free, left) ?? left;
    this.busy += stretched - left;
    this.free += stretched;
    return this.free;
  }

  /** Returns the idle seconds between two times. Stops counting once there are `enough`. */
  idleBetween(start: number, end: number, enough: number): number {
    const { gaps } = this;
    let idle = Math.max(0, end - Math.max(start, this.free));
    for (let at = firstAfter(gaps, start, (gap) => gap.to); idle < enough && gaps[at]?.from < end; at++)
      idle += Math.min(gaps[at].to, end) - Math.max(gaps[at].from, start);
    return idle;
  }

  /** Returns the seconds that the link would normally need for the bytes that are booked after `time`. */
  workAfter(time: number): number {
    const work = (from: number, to: number): number =>
      this.changes?.carried(from, to) ?? Math.max(0, to - from);
    return this.gaps.reduce(
      (left, { from, to }) => left - work(Math.max(from, time), to),
      work(time, this.free),
    );
  }

  /** Returns the seconds that are booked after `time`. */
  bookedAfter(time: number): number {
    const idle = this.gaps.reduce((sum, { from, to }) => sum + Math.max(0, to - Math.max(from, time)), 0);
    return Math.max(0, this.free - time - idle);
  }

  /** Declares that no message will start before `now`. */
  pass(now: number): void {
    this.gaps = this.gaps.filter(({ to }) => to > now);
  }

  interleave(connection: number, start: number, seconds: number): Crossing {
    const added: Crossing = { link: this, connection, start, seconds, transmission: null };
    const at = firstAfter(this.waiting, start, (one) => one.start);
    this.waiting.splice(at, 0, added);
    return added;
  }

  /** Returns when an interleaved message's last bit leaves. A result after `now` is a lower bound. */
  finishOf(crossing: Crossing, now: number): number {
    const { waiting, shared } = this;
    const started = firstAfter(waiting, now, (one) => one.start);
    for (const one of waiting.splice(0, started))
      one.transmission = shared.start(one.connection, one.seconds, one.start);
    return crossing.transmission === null ? crossing.start : shared.finishOf(crossing.transmission, now);
  }
}

/** Returns the index of the first item whose time is after `time`, in a list that is ordered by time. */
function firstAfter<Item>(items: readonly Item[], time: number, timeOf: (item: Item) => number): number {
  let low = 0;
  for (let high = items.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if (timeOf(items[middle]) > time) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** The traffic of one connection. */
interface Route {
  readonly link: SiteLink;
  readonly from: number;
  readonly to: number;
  /** The time that it has booked on the link. */
  busy: number;
  /** When its latest message starts, and when that message would end if the link carried nothing else. */
  start: number;
  end: number;
}

export class SiteLinks {
  /** The links that have carried a message. */
  readonly links = new Map<string, SiteLink>();
  /** By endpoint: when all of its messages are expected to have crossed their links. */
  readonly free: Float64Array;
  /** Whether the connections between nodes share a link equally, instead of sending whole messages in turn. */
  readonly isFair: boolean;
  /** The message that was sent last, or null if the time at which it leaves is final. */
  latest: Crossing | null = null;
  /** The result of the last `send`. */
  crossed = 0;
  private readonly routes = new Map<number, Route>();
  private readonly spec: SiteLinksSpec;
  private readonly nodes: number;
  /** By endpoint: its row in the table of bandwidths, and the name of that row's site. */
  private readonly rows: readonly number[];
  private readonly names: readonly string[];

  /** @param siteOf the site of each node and client location */
  constructor(network: NetworkSpec, spec: SiteLinksSpec, siteOf: Int32Array) {
    const { origins = [...network.sites.keys()] } = spec;
    this.spec = spec;
    this.nodes = network.placement.length;
    this.rows = Array.from(siteOf, (site) => origins[site]);
    this.names = this.rows.map((row) => network.sites[origins.indexOf(row)]);
    this.free = new Float64Array(siteOf.length);
    this.isFair = spec.sharing === "shared" && sharesLinks(network);
  }

  /** Returns the seconds that a byte takes between two endpoints' sites, or 0 if there is no limit. */
  secondsPerByte(from: number, to: number): number {
    const bandwidth = this.spec.bandwidth[this.rows[from]]?.[this.rows[to]];
    return bandwidth ? 8 / bandwidth : 0;
  }

  /** Sends a message that takes `seconds` on an idle link. Returns when it leaves, or a lower bound (see `latest`). */
  send(from: number, to: number, start: number, seconds: number, lane: Lane): number {
    const connection = connectionKey(from * this.rows.length + to, lane);
    const route = this.routes.get(connection) ?? {
      link: this.linkOf(from, to, lane),
      from,
      to,
      busy: 0,
      start: 0,
      end: 0,
    };
    this.routes.set(connection, route);
    route.busy += seconds;
    route.start = Math.max(route.start, start);
    route.end = Math.max(route.end, route.start) + seconds;
    const inTurn = route.link.book(route.start, seconds);
    this.free[from] = Math.max(this.free[from], inTurn);
    const crossing = this.isFair ? route.link.interleave(connection, route.start, seconds) : null;
    // The messages of clients slow the others, but nothing corrects their own arrival times later.
    this.latest = from < this.nodes && to < this.nodes ? crossing : null;
    this.crossed = this.latest === null ? inTurn : route.end;
    return this.crossed;
  }

  /** Returns the seconds for which the link between two endpoints is idle between two times. */
  idleBetween(from: number, to: number, lane: Lane, start: number, end: number): number {
    return end > start ? this.linkOf(from, to, lane).idleBetween(start, end, end - start) : 0;
  }

  /** Estimates the bytes of a node that have yet to cross their links at `time`. */
  bytesAfter(from: number, time: number): number {
    let bytes = 0;
    for (const to of this.rows.keys())
      for (const lane of LANES) {
        const route = this.routes.get(connectionKey(from * this.rows.length + to, lane));
        if (route !== undefined) bytes += Math.max(0, route.end - time) / this.secondsPerByte(from, to);
      }
    return bytes;
  }

  /** Returns each sender's bytes that have not crossed by `time`. A link's backlog is divided like its traffic. */
  queuedBytes(time: number): Float64Array {
    const queued = new Float64Array(this.rows.length);
    for (const { link, from, to, busy } of this.routes.values())
      if (busy > 0)
        queued[from] += ((busy / link.busy) * link.bookedAfter(time)) / this.secondsPerByte(from, to);
    return queued;
  }

  private linkOf(from: number, to: number, lane: Lane): SiteLink {
    const { names, nodes, rows } = this;
    const isShared = this.spec.sharing === "shared";
    const [source, target] = [from, to].map((end) =>
      isShared ? names[end] : `${end < nodes ? `node ${end}` : "clients"} in ${names[end]}`,
    );
    const key = isShared ? `${rows[from]} ${rows[to]}` : `${from} ${to} ${lane}`;
    const kind = isShared || lane === 0 ? "link" : "second connection";
    const link = this.links.get(key) ?? new SiteLink(`${kind} from ${source} to ${target}`);
    this.links.set(key, link);
    return link;
  }
}
