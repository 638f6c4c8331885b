/**
 * Computes the pixel geometry of message arrows.
 *
 * Time runs left to right, and each process is a horizontal line. A message starts on its sender's line when
 * the handler finishes. While it is in the send queue, it runs alongside that line until its last bit is
 * transmitted. While it waits for the receiver's CPU, it runs alongside the receiver's line until it is
 * handled.
 */

import type { Point } from "../svg/marks.ts";
import type { Arrow } from "./bundles.ts";
import { isLost } from "./input.ts";

/** Maps times and processes to pixels. `left` and `right` are the edges of the plot. */
export interface Projection {
  readonly x: (time: number) => number;
  readonly y: (process: number) => number;
  readonly left: number;
  readonly right: number;
}

/** The strokes of one message, clipped to the window. */
export interface ArrowStrokes {
  /** The path from the send, through the send queue, to the arrival or loss. */
  readonly path: readonly Point[];
  /** The path alongside the receiver's line, from arrival until the message is handled. */
  readonly wait: readonly Point[];
  /**
   * The arrowhead's position and angle in degrees. Absent if it is outside the window or the message was
   * lost.
   */
  readonly tip?: { readonly at: Point; readonly angle: number };
  /** Position of the cross that marks a lost message. */
  readonly cross?: Point;
}

/** Pixels between a process's line and a message that waits alongside it. */
export const LANE = 5;
/** Waits shorter than this many pixels are not drawn, because they would only show as a kink. */
const MIN_WAIT_PIXELS = 1.5;
/** Fraction of the path at which a lost message is crossed out. The real point of loss is unknown. */
const LOST_AT = 0.6;

/** Computes the strokes of an arrow. */
export function strokesOf(arrow: Arrow, projection: Projection): ArrowStrokes {
  if (arrow.from === arrow.to) return loop(arrow, projection);
  const y0 = projection.y(arrow.from);
  const y1 = projection.y(arrow.to);
  const down = y1 > y0 ? 1 : -1;
  const [sent, left, end] = [arrow.sent, arrow.left, arrow.end].map(projection.x);
  const handled = arrow.handled === null ? end : projection.x(arrow.handled);
  const queues = left - sent >= MIN_WAIT_PIXELS;
  const waits = handled - end >= MIN_WAIT_PIXELS;
  const start: Point = queues ? [left, y0 + down * LANE] : [sent, y0];
  const goal: Point = waits ? [end, y1 - down * LANE] : [end, y1];
  const reaches = !isLostOnTheWay(arrow);
  const stop: Point = reaches ? goal : between(start, goal, LOST_AT);
  const queue: Point[] = queues ? [[sent, y0], [sent, y0 + down * LANE], start] : [start];
  const path = clip([...queue, stop], projection);
  const wait: Point[] = waits ? [goal, [handled, y1 - down * LANE], [handled, y1]] : [];
  const inside = stop[0] >= projection.left && stop[0] <= projection.right;
  const angle = (Math.atan2(goal[1] - start[1], goal[0] - start[0]) * 180) / Math.PI;
  const lost = isLost(arrow);
  return {
    path,
    wait: clip(wait, projection),
    ...(inside && !lost && arrow.arrived ? { tip: { at: stop, angle } } : {}),
    ...(inside && lost ? { cross: stop } : {}),
  };
}

function isLostOnTheWay(arrow: Arrow): boolean {
  return isLost(arrow) && !arrow.arrived && arrow.fate !== "receiver down";
}

/** Draws a message from a process to itself as an arc above the process's line. */
function loop(arrow: Arrow, projection: Projection): ArrowStrokes {
  const y = projection.y(arrow.from);
  const from = projection.x(arrow.sent);
  const to = projection.x(arrow.handled ?? arrow.end);
  const height = 3 * LANE;
  const arc: Point[] = Array.from({ length: 9 }, (_, i) => {
    const t = i / 8;
    return [from + (to - from) * t, y - 4 * height * t * (1 - t)];
  });
  const inside = to >= projection.left && to <= projection.right;
  const [before, at] = arc.slice(-2);
  const angle = (Math.atan2(at[1] - before[1], at[0] - before[0]) * 180) / Math.PI;
  const lost = isLost(arrow);
  return {
    path: clip(arc, projection),
    wait: [],
    ...(inside && !lost && arrow.arrived ? { tip: { at, angle } } : {}),
    ...(inside && lost ? { cross: at } : {}),
  };
}

function between(a: Point, b: Point, part: number): Point {
  return [a[0] + (b[0] - a[0]) * part, a[1] + (b[1] - a[1]) * part];
}

/** Clips a polyline with increasing x to the plot. */
function clip(points: readonly Point[], { left, right }: Projection): Point[] {
  const inside: Point[] = [];
  const push = (point: Point) => {
    const last = inside[inside.length - 1];
    if (last === undefined || last[0] !== point[0] || last[1] !== point[1]) inside.push(point);
  };
  for (let i = 1; i < points.length; i++) {
    const a = points[i - 1];
    const b = points[i];
    if (b[0] < left || a[0] > right) continue;
    const at = (x: number): Point => between(a, b, (x - a[0]) / (b[0] - a[0]));
    push(a[0] < left ? at(left) : a);
    push(b[0] > right ? at(right) : b);
  }
  return inside;
}
