/**
 * Draws one frame of the message animation: nodes on a ring, messages in flight, queues, leaders, and faults.
 */
import type { SpaceTime, TraceMessage } from "../../core/trace.ts";

/** A colorblind-safe palette, based on Okabe and Ito (2008). */
const COLORS = ["#0072b2", "#e69f00", "#009e73", "#cc79a7", "#56b4e9", "#d55e00", "#8f7a00", "#6a5acd"];
const [NODE_RADIUS, DOT_RADIUS] = [24, 5];
/** How long the cross that marks a lost message stays visible, as a multiple of the median flight time. */
const CROSS_DURATION = 0.5;
/** Above this number of processes, links are not drawn, because they would merge into a gray area. */
const MAX_DETAILED_PROCESSES = 16;
/**
 * If more messages than this are visible, they are drawn as squares, which are faster to draw than circles.
 */
const MAX_ROUND_DOTS = 200;
/** The maximum distance between a click and a link for the click to select the link, in pixels. */
const CLICK_TOLERANCE = 8;

export interface Point {
  readonly x: number;
  readonly y: number;
}

type State = "leads" | "down" | "";
type Link = readonly [number, number];

export const isClient = (name: string): boolean => name.startsWith("client");
export const shortName = (name: string): string => name.replace(/ \(.*/, "").replace(/^node /, "");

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
  #places: { readonly key: string; readonly places: readonly Point[]; readonly radius: number } | undefined;

  constructor(trace: SpaceTime) {
    this.trace = trace;
    this.kinds = [...new Set(trace.messages.map(({ kind }) => kind))];
    const flights = trace.messages
      .flatMap(({ sent, arrived }) => (arrived === null ? [] : [arrived - sent]))
      .sort((a, b) => a - b);
    this.flight = flights[flights.length >> 1] || 1e-3;
    this.#sent = [...trace.messages].sort((a, b) => a.sent - b.sent);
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

  #after(time: number): number {
    let [low, high] = [0, this.#sent.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#sent[middle].sent > time) high = middle;
      else low = middle + 1;
    }
    return low;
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

  /** Returns the state of a process at `time`: "leads", "down", or "" for neither. */
  stateAt(process: number, time: number): State {
    let state: State = "";
    for (const { kind, from, to } of this.#spans[process]) {
      if (from > time || time >= to) continue;
      if (kind === "down") return "down";
      state = "leads";
    }
    return state;
  }

  /** Returns the links that are cut at `time`. */
  cutAt(time: number): Link[] {
    const now = this.trace.cuts.filter(({ from, to, disturbed }) => !disturbed && from <= time && time < to);
    return now.flatMap(({ links }) => links.filter(([a, b]) => a < b));
  }

  /** Returns the position of each process on the canvas, and the radius to draw it with. */
  places(width: number, height: number): { readonly places: readonly Point[]; readonly radius: number } {
    const key = `${width} ${height}`;
    if (this.#places?.key === key) return this.#places;
    const { processes } = this.trace;
    const [across, down] = [width / 2 - 2.4 * NODE_RADIUS, height / 2 - 2 * NODE_RADIUS];
    const places = processes.map((_, i) => {
      const angle = (2 * Math.PI * i) / processes.length - Math.PI / 2;
      return { x: width / 2 + across * Math.cos(angle), y: height / 2 + down * Math.sin(angle) };
    });
    const radius = Math.min(NODE_RADIUS, (0.42 * Math.PI * (across + down)) / processes.length);
    this.#places = { key, places, radius };
    return this.#places;
  }

  colour(kind: string): string {
    return COLORS[this.kinds.indexOf(kind) % COLORS.length];
  }

  /** Returns the node or link at a point, or null. Clients cannot be selected. */
  at({ x, y }: Point, width: number, height: number): number | Link | null {
    const { places, radius } = this.places(width, height);
    const found = places.findIndex((place) => Math.hypot(place.x - x, place.y - y) < 1.4 * radius);
    if (found >= 0) return isClient(this.trace.processes[found]) ? null : found;
    if (places.length > MAX_DETAILED_PROCESSES) return null;
    const near = this.links
      .map((link) => ({ link, distance: distanceTo({ x, y }, places[link[0]], places[link[1]]) }))
      .sort((a, b) => a.distance - b.distance)[0];
    return near !== undefined && near.distance < CLICK_TOLERANCE ? near.link : null;
  }
}

/** Returns the distance from a point to the line segment between `a` and `b`. */
function distanceTo({ x, y }: Point, a: Point, b: Point): number {
  const [dx, dy] = [b.x - a.x, b.y - a.y];
  const fraction = Math.max(0, Math.min(1, ((x - a.x) * dx + (y - a.y) * dy) / (dx * dx + dy * dy || 1)));
  return Math.hypot(a.x + fraction * dx - x, a.y + fraction * dy - y);
}

/** Draws the frame at `time`, in the given foreground and background colors. */
export function drawScene(
  to: CanvasRenderingContext2D,
  scene: Scene,
  time: number,
  [width, height]: readonly [number, number],
  [foreground, background]: readonly [string, string],
): void {
  to.fillStyle = background;
  to.fillRect(0, 0, width, height);
  const { places, radius } = scene.places(width, height);
  drawLinks(to, scene, time, places, foreground);
  const waiting = drawMessages(to, scene, time, places);
  if (places.length > MAX_DETAILED_PROCESSES) {
    to.drawImage(
      cachedProcesses(scene, time, [width, height], [foreground, background]),
      0,
      0,
      width,
      height,
    );
    to.fillStyle = COLORS[5];
    // Draw queue lengths as bars. With this many processes, text labels would take longer to draw than all
    // the messages.
    for (const [i, { x, y }] of places.entries()) {
      const length = Math.min(2 * radius, waiting[i]);
      if (length > 0) to.fillRect(x - radius, y + radius + 4, length, 4);
    }
    return;
  }
  for (const [i, place] of places.entries())
    drawProcess(to, scene, { process: i, place, radius, waits: waiting[i] }, time, [foreground, background]);
}

interface CachedImage {
  readonly key: string;
  readonly picture: OffscreenCanvas;
}
const imageCache = new WeakMap<Scene, CachedImage>();

/**
 * Returns a cached image of all processes, for large systems. The image is redrawn only when a process's
 * state, the canvas size, or the colors change.
 */
function cachedProcesses(
  scene: Scene,
  time: number,
  [width, height]: readonly [number, number],
  colours: readonly [string, string],
): OffscreenCanvas {
  const { places, radius } = scene.places(width, height);
  const key = JSON.stringify([width, height, colours, places.map((_, i) => scene.stateAt(i, time))]);
  const known = imageCache.get(scene);
  if (known?.key === key) return known.picture;
  const ratio = Math.ceil(devicePixelRatio);
  const picture = new OffscreenCanvas(ratio * width, ratio * height);
  const context = picture.getContext("2d");
  context?.scale(ratio, ratio);
  for (const [i, place] of places.entries())
    if (context !== null) drawProcess(context, scene, { process: i, place, radius, waits: 0 }, time, colours);
  imageCache.set(scene, { key, picture });
  return picture;
}

function drawLinks(
  to: CanvasRenderingContext2D,
  scene: Scene,
  time: number,
  places: readonly Point[],
  foreground: string,
): void {
  const line = (links: readonly Link[]): void => {
    to.beginPath();
    for (const [a, b] of links) {
      to.moveTo(places[a].x, places[a].y);
      to.lineTo(places[b].x, places[b].y);
    }
    to.stroke();
  };
  to.strokeStyle = foreground;
  to.lineWidth = 1;
  to.globalAlpha = 0.15;
  if (places.length <= MAX_DETAILED_PROCESSES) line(scene.links);
  to.globalAlpha = 1;
  const cut = scene.cutAt(time);
  if (cut.length === 0) return;
  to.strokeStyle = COLORS[5];
  to.lineWidth = 2;
  to.setLineDash([6, 6]);
  line(cut);
  to.setLineDash([]);
  to.beginPath();
  for (const [a, b] of cut)
    cross(to, (places[a].x + places[b].x) / 2, (places[a].y + places[b].y) / 2, 2 * DOT_RADIUS);
  to.stroke();
}

function cross(to: CanvasRenderingContext2D, x: number, y: number, size: number): void {
  to.moveTo(x - size, y - size);
  to.lineTo(x + size, y + size);
  to.moveTo(x + size, y - size);
  to.lineTo(x - size, y + size);
}

/** Draws the messages in flight. Returns the number of messages queued at each process. */
function drawMessages(
  to: CanvasRenderingContext2D,
  scene: Scene,
  time: number,
  places: readonly Point[],
): readonly number[] {
  const waiting = places.map(() => 0);
  /** For each color, a flat array of x, y pairs. */
  const [flying, lost] = [COLORS.map((): number[] => []), COLORS.map((): number[] => [])];
  let count = 0;
  scene.each(time, ({ from, to: receiver, left, arrived, handled }, colour) => {
    if (arrived !== null && handled !== null && time >= arrived) {
      waiting[receiver]++;
      return;
    }
    const [a, b] = [places[from], places[receiver]];
    // A message that never arrives stops halfway.
    const fraction = Math.max(0, (time - left) / ((arrived ?? left + scene.flight) - left));
    const isLost = handled === null && fraction > (arrived === null ? 0.5 : 1);
    const along = Math.min(fraction, handled === null && arrived === null ? 0.5 : 1);
    // Offset the message sideways, so that the two directions of a link do not overlap.
    const [dx, dy] = [b.x - a.x, b.y - a.y];
    const length = Math.sqrt(dx * dx + dy * dy) || 1;
    const side = DOT_RADIUS / length;
    (isLost ? lost : flying)[colour].push(a.x + dx * along - dy * side, a.y + dy * along + dx * side);
    count++;
  });
  for (const [i, colour] of COLORS.entries()) {
    to.fillStyle = to.strokeStyle = colour;
    drawDots(to, flying[i], count > MAX_ROUND_DOTS);
    if (lost[i].length === 0) continue;
    to.lineWidth = 1.5;
    to.beginPath();
    for (let at = 0; at < lost[i].length; at += 2) cross(to, lost[i][at], lost[i][at + 1], DOT_RADIUS);
    to.stroke();
  }
  return waiting;
}

/** Draws messages as circles or squares. Browsers draw squares six times as fast. */
function drawDots(to: CanvasRenderingContext2D, at: readonly number[], areSquare: boolean): void {
  for (let i = 0; i < at.length; i += 2) {
    if (areSquare)
      to.fillRect(at[i] - DOT_RADIUS + 1, at[i + 1] - DOT_RADIUS + 1, 2 * DOT_RADIUS - 2, 2 * DOT_RADIUS - 2);
    else {
      to.beginPath();
      to.arc(at[i], at[i + 1], DOT_RADIUS, 0, 2 * Math.PI);
      to.fill();
    }
  }
}

interface ProcessView {
  readonly process: number;
  readonly place: Point;
  readonly radius: number;
  /** The number of messages that have arrived but have not been handled yet. */
  readonly waits: number;
}

function drawProcess(
  to: CanvasRenderingContext2D | OffscreenCanvasRenderingContext2D,
  scene: Scene,
  { process, place: { x, y }, radius, waits }: ProcessView,
  time: number,
  [foreground, background]: readonly [string, string],
): void {
  const name = scene.trace.processes[process];
  const state = scene.stateAt(process, time);
  to.textAlign = "center";
  to.font = `${radius < 16 ? 10 : 13}px system-ui, sans-serif`;
  to.globalAlpha = state === "down" ? 0.45 : 1;
  to.strokeStyle = foreground;
  to.lineWidth = state === "leads" ? 5 : 1.5;
  to.setLineDash(state === "down" ? [4, 4] : []);
  to.fillStyle = background;
  to.beginPath();
  if (isClient(name)) to.rect(x - radius, y - 0.7 * radius, 2 * radius, 1.4 * radius);
  else to.arc(x, y, radius, 0, 2 * Math.PI);
  to.fill();
  to.stroke();
  to.setLineDash([]);
  to.fillStyle = foreground;
  to.fillText(shortName(name), x, y + 5);
  to.globalAlpha = 1;
  const place = /\((.*)\)/.exec(name)?.[1];
  const words = [state, place, waits > 1 ? `${waits} queued` : undefined].filter((word) => word);
  if (words.length > 0) to.fillText(words.join(", "), x, y + radius + 17);
}
