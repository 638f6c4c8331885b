/** Draws one frame of the message animation: nodes and their state, messages in flight, and faults. */
import { drawCard } from "./card.ts";
import {
  COLORS,
  isClient,
  type Link,
  MAX_DETAILED_PROCESSES,
  type Point,
  type Scene,
  shortName,
} from "./scene.ts";

const DOT_RADIUS = 5;
/** Nodes with a smaller radius, in pixels, have no room for text. */
const MIN_LABELED_RADIUS = 6;
/**
 * If more messages than this are visible, they are drawn as squares, which are faster to draw than circles.
 */
const MAX_ROUND_DOTS = 200;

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
  const { places, radius, card } = scene.layout(width, height);
  drawLinks(to, scene, time, places, foreground);
  const waiting = drawMessages(to, scene, time, places, card);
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
  for (const [process, place] of places.entries()) {
    const view = { process, place, waits: waiting[process] };
    if (card === null || isClient(scene.trace.processes[process]))
      drawProcess(to, scene, { ...view, radius }, time, [foreground, background]);
    else drawCard(to, scene, { ...view, size: card }, time, [foreground, background]);
  }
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
  const { places, radius } = scene.layout(width, height);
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
  card: readonly [number, number] | null,
): readonly number[] {
  /** Returns the fraction of a link that a process's card hides. Messages travel between the cards' edges. */
  const hidden = (process: number, dx: number, dy: number): number =>
    card === null || isClient(scene.trace.processes[process])
      ? 0
      : Math.min(0.5, Math.abs(card[0] / 2 / dx), Math.abs(card[1] / 2 / dy));
  const waiting = places.map(() => 0);
  /** For each color, a flat array of x, y pairs. */
  const flying = COLORS.map((): number[] => []);
  const lost = COLORS.map((): number[] => []);
  let count = 0;
  scene.each(time, ({ from, to: receiver, left, arrived, handled }, colour) => {
    if (arrived !== null && handled !== null && time >= arrived) {
      waiting[receiver]++;
      return;
    }
    const a = places[from];
    const b = places[receiver];
    // A message that never arrives stops halfway.
    const fraction = Math.max(0, (time - left) / ((arrived ?? left + scene.flight) - left));
    const isLost = handled === null && fraction > (arrived === null ? 0.5 : 1);
    const dx = b.x - a.x;
    const dy = b.y - a.y;
    const length = Math.sqrt(dx * dx + dy * dy) || 1;
    const start = hidden(from, dx, dy);
    const end = 1 - hidden(receiver, dx, dy) - DOT_RADIUS / length;
    const along = start + (end - start) * Math.min(fraction, handled === null && arrived === null ? 0.5 : 1);
    // Offset the message sideways, so that the two directions of a link do not overlap.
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
  if (radius >= MIN_LABELED_RADIUS) to.fillText(shortName(name), x, y + 5);
  to.globalAlpha = 1;
  const place = /\((.*)\)/.exec(name)?.[1];
  const role = state === "down" ? state : (scene.snapshotAt(process, time)?.facts[0] ?? state);
  const words = [
    scene.trace.processes.length <= MAX_DETAILED_PROCESSES ? role : state,
    place,
    waits > 1 ? `${waits} queued` : undefined,
  ].filter((word) => word);
  if (words.length > 0 && radius >= MIN_LABELED_RADIUS)
    to.fillText([...new Set(words)].join(", "), x, y + radius + 17, 4.6 * radius);
}
