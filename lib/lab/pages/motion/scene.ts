/** Indexes a recorded run, and lays out its nodes on a ring for the message animation. */
import type { SpaceTime, TraceMessage } from "../../../core/trace.ts";
import type { Motion, NodeSnapshot } from "../../messages.ts";

/** A colorblind-safe palette, based on Okabe and Ito (2008). */
export const COLORS = [
  "#0072b2",
  "#e69f00",
  "#009e73",
  "#cc79a7",
  "#56b4e9",
  "#d55e00",
  "#8f7a00",
  "#6a5acd",
];
const NODE_RADIUS = 24;
/** The sizes of a node's card in pixels, largest first. The first size at which no cards overlap is used. */
const CARD_SIZES = [
  [168, 108],
  [136, 108],
  [112, 94],
] as const;
/** The smallest distance between cards, in pixels. */
const CARD_GAP = 12;
/** How long the cross that marks a lost message stays visible, as a multiple of the median flight time. */
const CROSS_DURATION = 0.5;
/** Above this number of processes, links are not drawn, because they would merge into a gray area. */
export const MAX_DETAILED_PROCESSES = 16;
/** The maximum distance between a click and a link for the click to select the link, in pixels. */
const CLICK_TOLERANCE = 8;

export interface Point {
  readonly x: number;
  readonly y: number;
}

type State = "leads" | "down" | "";
export type Link = readonly [number, number];

export const isClient = (name: string): boolean => name.startsWith("client");
export const shortName = (name: string): string => name.replace(/ \(.*/, "").replace(/^node /, "");

export interface Layout {
  readonly places: readonly Point[];
  /** The radius of a process that is drawn without its state. */
  readonly radius: number;
  /** The width and height of a node's card, or null if there is no room for cards. */
  readonly card: readonly [number, number] | null;
}

/** Indexes a trace once, so that each frame can be drawn quickly. */
export class Scene {
  readonly trace: SpaceTime;
  readonly kinds: readonly string[];
  /** The median flight time of a message, in seconds. */
  readonly flight: number;
  /** The pairs of nodes that exchange messages. */
  readonly links: readonly Link[];
  readonly #longest: number;
  readonly #sent: readonly TraceMessage[];
  readonly #ends: Float64Array;
  readonly #kindOf: Uint8Array;
  /** For each process, the intervals during which it is the leader or is down. */
  readonly #spans: readonly SpaceTime["spans"][];
  readonly #nodes: Motion["nodes"];
  #layout: (Layout & { readonly key: string }) | undefined;

  constructor({ trace, nodes, latency }: Motion) {
    this.#nodes = nodes;
    this.trace = trace;
    this.kinds = [...new Set(trace.messages.map(({ kind }) => kind))];
    const flights = trace.messages
      .flatMap(({ sent, arrived }) => (arrived === null || arrived === sent ? [] : [arrived - sent]))
      .sort((a, b) => a - b);
    this.flight = flights[flights.length >> 1] || latency / 4 || 1e-3;
    // A message that takes no time would never be visible, so it is drawn for a moment after it was handled.
    const visible = (message: TraceMessage): TraceMessage => {
      const end = message.sent + this.flight / 2;
      if (message.arrived !== message.sent) return message;
      return {
        ...message,
        arrived: end,
        handled: message.handled === null ? null : Math.max(end, message.handled),
      };
    };
    this.#sent = trace.messages.map(visible).sort((a, b) => a.sent - b.sent);
    this.#ends = Float64Array.from(this.#sent, (message) => this.end(message));
    this.#kindOf = Uint8Array.from(this.#sent, ({ kind }) => this.kinds.indexOf(kind) % COLORS.length);
    this.#longest = this.#sent.reduce(
      (most, { sent }, i) => Math.max(most, this.#ends[i] - sent),
      this.flight,
    );
    this.#spans = trace.processes.map((_, process) =>
      trace.spans.filter(
        (span) => span.process === process && (span.kind === "leads" || span.kind === "down"),
      ),
    );
    const pairs = trace.messages
      .filter(({ from, to }) => !isClient(trace.processes[from]) && !isClient(trace.processes[to]))
      .map(({ from, to }) => `${Math.min(from, to)} ${Math.max(from, to)}`);
    this.links = [...new Set(pairs)].map((pair) => pair.split(" ").map(Number) as unknown as Link);
  }

  /** Returns the time at which a message disappears: when it is handled, or shortly after it is lost. */
  end({ sent, arrived, handled }: TraceMessage): number {
    return handled ?? (arrived ?? sent + this.flight) + CROSS_DURATION * this.flight;
  }

  /** Calls `visit` for each message that is visible at `time`, with the index of its color. */
  each(time: number, visit: (message: TraceMessage, colour: number) => void): void {
    for (let i = this.#after(time - this.#longest); i < this.#sent.length && this.#sent[i].sent <= time; i++)
      if (this.#ends[i] >= time) visit(this.#sent[i], this.#kindOf[i]);
  }

  /**
   * Returns the next time at which a currently visible message disappears, or Infinity if none is visible.
   */
  nextEnd(time: number): number {
    let next = Number.POSITIVE_INFINITY;
    this.each(time, (message) => {
      const end = this.end(message);
      if (end > time && end < next) next = end;
    });
    return next;
  }

  /** Returns the time at which the next message is sent, or the end of the trace. */
  nextSent(time: number): number {
    return this.#sent[this.#after(time)]?.sent ?? this.trace.to;
  }

  /** Returns the length of the interval between two sends that contains `time`. */
  gapAt(time: number): number {
    return this.nextSent(time) - (this.#sent[this.#after(time) - 1]?.sent ?? this.trace.from);
  }

  #after(time: number): number {
    return firstAfter(this.#sent, ({ sent }) => sent > time);
  }

  /** Returns a node's latest snapshot at `time`, or its first one before that. Clients have none. */
  snapshotAt(process: number, time: number): NodeSnapshot | undefined {
    const snapshots = this.#nodes[process] ?? [];
    return snapshots[Math.max(0, firstAfter(snapshots, (one) => one.time > time) - 1)];
  }

  /**
   * Returns the sorted times of all leadership changes, crashes, recoveries, link failures, and link repairs.
   */
  changes(): number[] {
    const times = [...this.#spans.flat(), ...this.trace.cuts]
      .flatMap(({ from, to }) => [from, to])
      .filter((time) => time < this.trace.to);
    return [...new Set(times)].sort((a, b) => a - b);
  }

  /** Whether a span includes a time. One that the end of the recording has cut off also includes that end. */
  #holds({ from, to }: { readonly from: number; readonly to: number }, time: number): boolean {
    return from <= time && (time < to || to >= this.trace.to);
  }

  /** Returns the time at which a message of each kind is next sent. */
  firstOfEachKind(time: number): number[] {
    const times = new Map<string, number>();
    for (let i = this.#after(time); i < this.#sent.length && times.size < this.kinds.length; i++)
      if (!times.has(this.#sent[i].kind)) times.set(this.#sent[i].kind, this.#sent[i].sent);
    return [...times.values()];
  }

  /** Returns the state of a process at `time`: "leads", "down", or "" for neither. */
  stateAt(process: number, time: number): State {
    let state: State = "";
    for (const { kind, from, to } of this.#spans[process]) {
      if (!this.#holds({ from, to }, time)) continue;
      if (kind === "down") return "down";
      state = "leads";
    }
    return state;
  }

  /** Returns the links that are cut at `time`. */
  cutAt(time: number): Link[] {
    const now = this.trace.cuts.filter((cut) => !cut.disturbed && this.#holds(cut, time));
    return now.flatMap(({ links }) => links.filter(([a, b]) => a < b));
  }

  /** Returns the position and size of each process on the canvas. */
  layout(width: number, height: number): Layout {
    const key = `${width} ${height}`;
    if (this.#layout?.key === key) return this.#layout;
    const count = this.trace.processes.length;
    const ring = (across: number, down: number): Point[] =>
      Array.from({ length: count }, (_, i) => {
        const angle = (2 * Math.PI * i) / count - Math.PI / 2;
        return { x: width / 2 + across * Math.cos(angle), y: height / 2 + down * Math.sin(angle) };
      });
    const across = width / 2 - 2.4 * NODE_RADIUS;
    const down = height / 2 - 2 * NODE_RADIUS;
    const radius = Math.min(NODE_RADIUS, (0.42 * Math.PI * (across + down)) / count);
    const withCards = (this.#nodes.length === 0 ? [] : CARD_SIZES)
      .map((card) => ({
        card,
        places: ring((width - card[0] - CARD_GAP) / 2, (height - card[1] - CARD_GAP) / 2),
      }))
      .find(({ card, places }) => !overlap(places, card));
    this.#layout = { key, radius, ...(withCards ?? { card: null, places: ring(across, down) }) };
    return this.#layout;
  }

  colour(kind: string): string {
    return COLORS[this.kinds.indexOf(kind) % COLORS.length];
  }

  /** Returns the node or link at a point, or null. Clients cannot be selected. */
  at({ x, y }: Point, width: number, height: number): number | Link | null {
    const { places, radius, card } = this.layout(width, height);
    const [across, down] = card ?? [2.4 * radius, 2.4 * radius];
    const found = places.findIndex(
      (place) => Math.abs(place.x - x) < across / 2 && Math.abs(place.y - y) < down / 2,
    );
    if (found >= 0) return isClient(this.trace.processes[found]) ? null : found;
    if (places.length > MAX_DETAILED_PROCESSES) return null;
    const near = this.links
      .map((link) => ({ link, distance: distanceTo({ x, y }, places[link[0]], places[link[1]]) }))
      .sort((a, b) => a.distance - b.distance)[0];
    return near !== undefined && near.distance < CLICK_TOLERANCE ? near.link : null;
  }
}

/** Returns the index of the first item that `isLater`, in a list that is sorted by time. */
function firstAfter<Item>(list: readonly Item[], isLater: (item: Item) => boolean): number {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isLater(list[middle])) high = middle;
    else low = middle + 1;
  }
  return low;
}

const overlap = (places: readonly Point[], [across, down]: readonly [number, number]): boolean =>
  places.some((a, i) =>
    places
      .slice(0, i)
      .some((b) => Math.abs(a.x - b.x) < across + CARD_GAP && Math.abs(a.y - b.y) < down + CARD_GAP),
  );

/** Returns the distance from a point to the line segment between `a` and `b`. */
function distanceTo({ x, y }: Point, a: Point, b: Point): number {
  const dx = b.x - a.x;
  const dy = b.y - a.y;
  const fraction = Math.max(0, Math.min(1, ((x - a.x) * dx + (y - a.y) * dy) / (dx * dx + dy * dy || 1)));
  return Math.hypot(a.x + fraction * dx - x, a.y + fraction * dy - y);
}
