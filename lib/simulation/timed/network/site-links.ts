/**
 * The links between sites, if they have a bandwidth.
 *
 * Each link books whole messages in turn, from the time at which their first bit leaves the sender. The bookings give
 * its load and its backlog, and a FIFO link delivers no message before its booking ends. `JointLimits` sets the rates.
 */
import type { NetworkSpec, SiteLinksSpec } from "../../../core/spec/system.ts";
import { connectionKey, type Lane } from "./lanes.ts";

/**
 * One direction of a link. Handlers run ahead of the event clock, so a busy node can book the link for a later time
 * before another node books it for an earlier one.
 */
export class SiteLink {
  readonly label: string;
  /** The seconds that a byte takes. */
  readonly perByte: number;
  busy = 0;
  /** When the last booking ends. */
  free = 0;
  /** The idle periods before `free` that a message can still use, in order. */
  private gaps: { readonly from: number; to: number }[] = [];

  constructor(label: string, perByte: number) {
    this.label = label;
    this.perByte = perByte;
  }

  /** Books the earliest `seconds` of idle time from `start` on, and returns when they end. */
  book(start: number, seconds: number): number {
    const { gaps } = this;
    this.busy += seconds;
    let left = seconds;
    for (let at = firstAfter(gaps, start, (gap) => gap.to); at < gaps.length;) {
      const { from, to } = gaps[at];
      const begin = Math.max(from, start);
      const end = begin + left;
      if (from < start) gaps[at++].to = start;
      else gaps.splice(at, 1);
      if (end < to) gaps.splice(at, 0, { from: end, to });
      if (end <= to) return end;
      left = end - to;
    }
    if (start > this.free) gaps.push({ from: this.free, to: start });
    this.free = Math.max(this.free, start) + left;
    return this.free;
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
}

/** Returns the index of the first item whose time is after `time`, in a list that is ordered by time. */
function firstAfter<Item>(items: readonly Item[], time: number, timeOf: (item: Item) => number): number {
  let low = 0;
  for (let high = items.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (timeOf(items[middle]) > time) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** The traffic of one connection. */
export interface Route {
  readonly link: SiteLink;
  readonly from: number;
  /** The time that it has booked on the link. */
  busy: number;
  /** When its latest message starts. */
  start: number;
}

export class SiteLinks {
  /** The links that have carried a message. */
  readonly links = new Map<string, SiteLink>();
  /** By endpoint: when all of its messages are expected to have crossed their links. */
  readonly free: Float64Array;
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
  }

  /** Returns the seconds that a byte takes between two endpoints' sites, or 0 if there is no limit. */
  secondsPerByte(from: number, to: number): number {
    const bandwidth = this.spec.bandwidth[this.rows[from]]?.[this.rows[to]];
    return bandwidth ? 8 / bandwidth : 0;
  }

  /** Returns the same number for all endpoints that send over the same links. */
  groupOf(endpoint: number): number {
    return this.spec.sharing === "shared" ? this.rows[endpoint] : endpoint;
  }

  /** Returns the route of a connection, or null if no link between sites limits it. */
  routeOf(from: number, to: number, lane: Lane): Route | null {
    if (this.secondsPerByte(from, to) === 0) return null;
    const connection = connectionKey(from * this.rows.length + to, lane);
    const known = this.routes.get(connection);
    if (known !== undefined) return known;
    const route: Route = { link: this.linkOf(from, to, lane), from, busy: 0, start: 0 };
    this.routes.set(connection, route);
    return route;
  }

  /** Books a message that takes `seconds` on an idle link, and returns when the booking ends. */
  book(route: Route, start: number, seconds: number): number {
    route.busy += seconds;
    route.start = Math.max(route.start, start);
    const end = route.link.book(route.start, seconds);
    this.free[route.from] = Math.max(this.free[route.from], end);
    return end;
  }

  /** Returns each sender's bytes that have not crossed by `time`. A link's backlog is divided like its traffic. */
  queuedBytes(time: number): Float64Array {
    const queued = new Float64Array(this.rows.length);
    for (const { link, from, busy } of this.routes.values())
      if (busy > 0) queued[from] += ((busy / link.busy) * link.bookedAfter(time)) / link.perByte;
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
    const link =
      this.links.get(key) ??
      new SiteLink(`${kind} from ${source} to ${target}`, this.secondsPerByte(from, to));
    this.links.set(key, link);
    return link;
  }
}
